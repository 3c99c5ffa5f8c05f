//! [`Names`] of the fake machine. Names are published without delay.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use async_trait::async_trait;
use futures::stream::{self, BoxStream, StreamExt};
use hearth_backends::names::{ObservedNames, PublishedName};
use hearth_backends::{BackendError, Names};
use serde::{Deserialize, Serialize};

use crate::machine::Machine;

const NOT_RUNNING: &str =
    "Avahi does not run on this machine; install it with `apt-get install avahi-daemon`";

/// The names on the local network.
#[derive(Clone, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct LocalNetwork {
    /// The address of this machine.
    pub(crate) address: Ipv4Addr,
    /// The names of this machine, with the address at the time when they were published.
    published: BTreeMap<String, Ipv4Addr>,
    /// The names of other devices, with their addresses.
    others: BTreeMap<String, String>,
    /// Names that this machine tried to publish although another device has them.
    conflicts: BTreeMap<String, String>,
    is_service_missing: bool,
}

impl Default for LocalNetwork {
    fn default() -> Self {
        Self {
            address: Ipv4Addr::new(192, 168, 1, 5),
            published: BTreeMap::new(),
            others: BTreeMap::new(),
            conflicts: BTreeMap::new(),
            is_service_missing: false,
        }
    }
}

impl LocalNetwork {
    fn observed(&self) -> ObservedNames {
        let address = |address: &Ipv4Addr| (*address == self.address).then_some(*address);
        let published = self.published.iter().map(|(host, published)| {
            (host.clone(), PublishedName::Published(address(published).into_iter().collect()))
        });
        let conflicts = self
            .conflicts
            .iter()
            .map(|(host, holder)| (host.clone(), PublishedName::Conflict { holder: Some(holder.clone()) }));
        ObservedNames {
            problem: self.is_service_missing.then(|| NOT_RUNNING.to_owned()),
            addresses: vec![self.address],
            names: published.chain(conflicts).collect(),
        }
    }

    fn publish(&mut self, host: &str) {
        self.withdraw(host);
        match self.others.get(host) {
            Some(holder) => drop(self.conflicts.insert(host.to_owned(), holder.clone())),
            None => drop(self.published.insert(host.to_owned(), self.address)),
        }
    }

    fn withdraw(&mut self, host: &str) {
        self.published.remove(host);
        self.conflicts.remove(host);
    }

    fn lose_names(&mut self) {
        self.published.clear();
        self.conflicts.clear();
    }
}

#[async_trait]
impl Names for Machine {
    async fn read(&self) -> Result<ObservedNames, BackendError> {
        Ok(self.read_state(|state| state.local_network.observed()))
    }

    async fn publish(&self, hosts: &[String]) -> Result<(), BackendError> {
        self.update(|state| {
            if state.local_network.is_service_missing {
                return Err(BackendError::Unavailable(NOT_RUNNING.to_owned()));
            }
            hosts.iter().for_each(|host| state.local_network.publish(host));
            Ok(())
        })
    }

    async fn withdraw(&self, hosts: &[String]) -> Result<(), BackendError> {
        self.update(|state| hosts.iter().for_each(|host| state.local_network.withdraw(host)));
        Ok(())
    }

    fn changes(&self) -> BoxStream<'static, ()> {
        let changes = self.local_network_changes();
        stream::unfold(changes, async |mut changes| {
            changes.changed().await.ok()?;
            Some(((), changes))
        })
        .boxed()
    }
}

/// Changes of the local network.
impl Machine {
    /// The address of this machine or of another device that answers to a name.
    pub fn resolve_on_local_network(&self, host: &str) -> Option<String> {
        self.read_state(|state| {
            let network = &state.local_network;
            let own = network.published.get(host).map(ToString::to_string);
            own.or_else(|| network.others.get(host).cloned())
        })
    }

    /// Lets another device take a name, even from this machine.
    pub fn take_name_on_local_network(&self, host: &str, address: &str) {
        self.change_local_network(|network| {
            network.others.insert(host.to_owned(), address.to_owned());
            if network.published.remove(host).is_some() {
                network.conflicts.insert(host.to_owned(), address.to_owned());
            }
        });
    }

    /// Restarts the service that publishes names, or starts it.
    pub fn restart_avahi(&self) {
        self.change_local_network(|network| {
            network.lose_names();
            network.is_service_missing = false;
        });
    }

    pub fn remove_avahi(&self) {
        self.change_local_network(|network| {
            network.lose_names();
            network.is_service_missing = true;
        });
    }

    /// Gives this machine another address on the local network.
    pub fn set_lan_address(&self, address: Ipv4Addr) {
        self.change_local_network(|network| network.address = address);
    }

    fn change_local_network(&self, change: impl FnOnce(&mut LocalNetwork)) {
        self.update(|state| change(&mut state.local_network));
        self.notify_local_network();
    }
}
