//! [`Perimeter`] of the fake machine, which is named `attic` and is in one private network.

use std::collections::BTreeSet;
use std::net::IpAddr;

use async_trait::async_trait;
use hearth_backends::perimeter::{AddressState, FilterState, InterfaceAddress, PortFilter, Surroundings};
use hearth_backends::{BackendError, Perimeter};

use crate::machine::Machine;

/// The networks and then the ports.
fn rules(filter: &PortFilter) -> Vec<String> {
    let networks = filter.networks.iter().filter(|_| !filter.ports.is_empty()).map(ToString::to_string);
    let metadata = filter.blocks_metadata.then(|| "metadata".to_owned());
    metadata.into_iter().chain(networks).chain(filter.ports.iter().map(ToString::to_string)).collect()
}

impl Machine {
    /// The networks that pass the packet filter, and the ports that it guards, such as `445/tcp`.
    pub fn filter_rules(&self) -> Vec<String> {
        self.read_state(|state| state.filter_rules.clone())
    }

    /// As a firewall does that replaces all rules.
    pub fn flush_filter(&self) {
        self.update(|state| state.filter_rules.clear());
    }
}

#[async_trait]
impl Perimeter for Machine {
    async fn surroundings(&self) -> Result<Surroundings, BackendError> {
        let address = self.read_state(|state| state.local_network.address).into();
        let own = |address: IpAddr, prefix_length, state| InterfaceAddress {
            address,
            prefix_length,
            is_virtual: false,
            state,
        };
        let mut addresses = vec![own(address, 24, AddressState::Stable)];
        let ipv6 = self.read_state(|state| state.ipv6.addresses.clone());
        addresses.extend(ipv6.into_iter().map(|(address, state)| own(address.into(), 64, state)));
        Ok(Surroundings { addresses, host_name: "attic".into(), search_domains: Vec::new() })
    }

    async fn has_swarm_filter(&self, members: &[std::net::Ipv4Addr]) -> Result<bool, BackendError> {
        Ok(self.read_state(|state| state.swarm.filter == members))
    }

    async fn write_swarm_filter(&self, members: &[std::net::Ipv4Addr]) -> Result<(), BackendError> {
        self.update(|state| state.swarm.filter = members.to_vec());
        Ok(())
    }

    async fn inspect_filter(&self, filter: &PortFilter) -> Result<FilterState, BackendError> {
        Ok(FilterState { is_in_effect: self.filter_rules() == rules(filter), refused_at: BTreeSet::new() })
    }

    async fn write_filter(&self, filter: &PortFilter) -> Result<(), BackendError> {
        self.update(|state| state.filter_rules = rules(filter));
        Ok(())
    }
}
