//! The home's connection to the internet: its public address, and a port that the router forwards.
//!
//! Routers answer slowly or never, and forget what they have agreed to. So the backend asks in the background, again and again.

use std::net::Ipv4Addr;

use hearth_backend_macros::backend;
use serde::{Deserialize, Serialize};

use crate::BackendError;
use crate::layer::Observation;

#[backend(Disk)]
pub trait Uplink: Send + Sync {
    /// Returns the latest answers at once; `None` while nothing is watched.
    #[read(ReadUplink)]
    async fn latest(&self, purpose: Purpose) -> Result<Option<ObservedUplink>, BackendError>;

    /// Replaces what is watched, until this process ends. A port that was forwarded is given up first.
    #[write(WatchUplink)]
    async fn watch(&self, purpose: Purpose, watch: Option<&UplinkWatch>) -> Result<(), BackendError>;
}

/// Each purpose has a watch of its own, since either can be turned on without the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    Tunnel,
    Exposure,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UplinkWatch {
    /// The router is asked to forward this UDP port to this address.
    pub forward: Option<(u16, Ipv4Addr)>,
    /// Only asked if the router has no public address.
    pub stun_servers: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObservedUplink {
    pub watch: UplinkWatch,
    /// `None` until everybody has been asked once.
    pub answers: Option<UplinkAnswers>,
}

impl Observation for ObservedUplink {}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UplinkAnswers {
    /// What the router calls its outer address. It is 0.0.0.0 if the router is offline, or hides a private one.
    pub router_address: Option<Ipv4Addr>,
    /// Where a server on the internet sees the machine.
    pub seen_address: Option<Ipv4Addr>,
    pub is_forwarded: bool,
}

impl UplinkAnswers {
    pub fn public_address(self) -> Option<Ipv4Addr> {
        [self.router_address, self.seen_address].into_iter().flatten().find(|address| is_public(*address))
    }

    /// Whether the router is behind another one, which may be the provider's.
    pub fn has_second_router(self) -> bool {
        self.router_address
            .is_some_and(|it| it.is_private() || it.is_unspecified() && self.seen_address.is_some())
    }

    /// Whether the provider shares one public address among its customers.
    pub fn has_provider_nat(self) -> bool {
        self.router_address.is_some_and(is_of_provider)
    }
}

/// The ranges for carrier-grade NAT and for DS-Lite.
fn is_of_provider(address: Ipv4Addr) -> bool {
    matches!(address.octets(), [100, 64..=127, ..] | [192, 0, 0, _])
}

fn is_public(address: Ipv4Addr) -> bool {
    !(hearth_kinds::home_network::is_private(address.into())
        || is_of_provider(address)
        || address.is_unspecified())
}
