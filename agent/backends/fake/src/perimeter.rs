//! [`Perimeter`] of the fake machine, which is named `attic` and is in one private network.

use std::collections::BTreeSet;
use std::net::IpAddr;

use async_trait::async_trait;
use hearth_backends::perimeter::{
    AddressState, FilterState, InterfaceAddress, PortFilter, PortHolder, Surroundings,
};
use hearth_backends::{BackendError, Perimeter};
use hearth_kinds::permissions::{HostPort, Protocol};

use crate::containers::program::only_socket;
use crate::host::listeners;
use crate::machine::Machine;

const HOLD: &str = "hold ";

/// The held ports with their sources, the networks, and then the ports.
fn rules(filter: &PortFilter) -> Vec<String> {
    let networks = filter.networks.iter().filter(|_| !filter.ports.is_empty()).map(ToString::to_string);
    let metadata = filter.blocks_metadata.then(|| "metadata".to_owned());
    let held = filter.held_ports.iter().map(|(port, sources)| format!("{HOLD}{port} {sources:?}"));
    let ports = filter.ports.iter().map(ToString::to_string);
    metadata.into_iter().chain(held).chain(networks).chain(ports).collect()
}

impl Machine {
    /// The networks that pass the packet filter, and the ports that it guards, such as `445/tcp`.
    pub fn filter_rules(&self) -> Vec<String> {
        self.read_state(|state| state.filter_rules.clone())
    }

    /// As a firewall does that replaces all rules.
    pub fn flush_filter(&self) {
        self.update(|state| {
            state.filter_rules.clear();
            state.lan_blocks.values_mut().for_each(|block| block.is_in_effect = false);
        });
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

    async fn held_ports(&self) -> Result<Vec<u16>, BackendError> {
        let rules = self.filter_rules();
        Ok(rules.iter().filter_map(|rule| rule.strip_prefix(HOLD)?.split(' ').next()?.parse().ok()).collect())
    }

    async fn port_holders(&self) -> Result<Vec<PortHolder>, BackendError> {
        Ok(self.read_state(|state| {
            let programs = listeners(state).into_iter().filter(|(_, it)| !it.address.is_loopback());
            let programs = programs.map(|(_, it)| (it.port, it.protocol, None));
            let containers =
                state.containers.values().filter(|it| it.run.is_running() && it.settings.host_network);
            let containers = containers.filter_map(|it| {
                let socket = only_socket(&it.settings).filter(|socket| !socket.ip().is_loopback())?;
                Some((socket.port(), Protocol::Tcp, Some(it.id.clone())))
            });
            let holder =
                |(port, protocol, container)| PortHolder { port: HostPort { port, protocol }, container };
            programs.chain(containers).map(holder).collect()
        }))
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
