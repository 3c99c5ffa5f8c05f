//! [`Pinholes`] and the IPv6 addresses of the fake machine, which has none at first.

use std::collections::BTreeSet;
use std::net::Ipv6Addr;

use async_trait::async_trait;
use hearth_backends::perimeter::AddressState;
use hearth_backends::pinholes::{ObservedPinholes, PinholeRequest};
use hearth_backends::{BackendError, Op, Pinholes};
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::State;

/// Like miniupnpd, the router opens no port below this one.
const FIRST_PORT: u16 = 1024;

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Ipv6State {
    /// The newest is the first.
    pub addresses: Vec<(Ipv6Addr, AddressState)>,
    pub request: Option<PinholeRequest>,
    pub is_router_silent: bool,
}

impl Machine {
    pub fn change_ipv6<T>(&self, change: impl FnOnce(&mut Ipv6State) -> T) -> T {
        self.update(|state| change(&mut state.ipv6))
    }
}

#[async_trait]
impl Pinholes for Machine {
    async fn inspect_pinholes(&self) -> Result<Option<ObservedPinholes>, BackendError> {
        self.call(Op::InspectPinholes, "", |State { ipv6, .. }| {
            Ok(ipv6.request.clone().map(|request| {
                let is_own = ipv6.addresses.iter().any(|(address, _)| *address == request.address);
                let is_answered = is_own && !ipv6.is_router_silent;
                let granted = request.ports.iter().filter(|it| is_answered && it.port >= FIRST_PORT);
                let opened = Some(BTreeSet::from_iter(granted.copied()));
                ObservedPinholes { request, opened }
            }))
        })
        .await
    }

    async fn request_pinholes(&self, request: Option<&PinholeRequest>) -> Result<(), BackendError> {
        self.call(Op::RequestPinholes, "", |state| {
            state.ipv6.request = request.cloned();
            Ok(())
        })
        .await
    }
}
