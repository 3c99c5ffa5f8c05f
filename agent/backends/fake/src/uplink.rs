//! [`Uplink`] of the fake machine. By default its router has a public address and forwards ports.

use std::net::{Ipv4Addr, Ipv6Addr};

use async_trait::async_trait;
use hearth_backends::uplink::{ObservedUplink, Purpose, UplinkAnswers, UplinkWatch};
use hearth_backends::{BackendError, Op, Uplink};
use hearth_kinds::line::LineFacts;
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::State;
use crate::tunnel::RemoteState;

const PUBLIC: Ipv4Addr = Ipv4Addr::new(203, 0, 113, 7);
const AT_HOME: Ipv4Addr = Ipv4Addr::new(192, 168, 1, 5);
const IPV6: Ipv6Addr = Ipv6Addr::new(0x2001, 0xdb8, 1, 0, 0, 0, 0, 5);

/// The answers on a typical line. For `hearth serve --fake`, `fake.json` can begin as `{"remote": {"line": "DsLite"}}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SampleLine {
    PublicAddress,
    /// The machine has the public address itself.
    NoRouter,
    TwoRouters,
    SharedAddress,
    DsLite,
    Ipv6Only,
    SilentRouter,
    Offline,
}

impl SampleLine {
    pub(crate) fn facts(self) -> LineFacts {
        let silent =
            LineFacts { own_address: Some(AT_HOME), seen_address: Some(PUBLIC), ..LineFacts::default() };
        let behind = |router: [u8; 4]| LineFacts { router_address: Some(router.into()), ..silent };
        match self {
            Self::PublicAddress => LineFacts { seen_address: None, ..behind(PUBLIC.octets()) },
            Self::NoRouter => LineFacts { own_address: Some(PUBLIC), ..silent },
            Self::TwoRouters => behind([192, 168, 0, 2]),
            Self::SharedAddress => behind([100, 72, 0, 9]),
            Self::DsLite => LineFacts { ipv6_address: Some(IPV6), ..behind([192, 0, 0, 2]) },
            Self::Ipv6Only => {
                LineFacts { seen_address: None, ipv6_address: Some(IPV6), is_seen_over_ipv6: true, ..silent }
            }
            Self::SilentRouter => silent,
            Self::Offline => LineFacts { seen_address: None, ..silent },
        }
    }
}

impl RemoteState {
    fn watch_for(&mut self, purpose: Purpose) -> &mut Option<UplinkWatch> {
        match purpose {
            Purpose::Tunnel => &mut self.watch,
            Purpose::Exposure => &mut self.exposure_watch,
        }
    }

    fn facts(&self, stun_servers: &[String]) -> LineFacts {
        let facts = self.line.map_or(self.answers.facts, SampleLine::facts);
        if stun_servers.is_empty() {
            return LineFacts { seen_address: None, is_seen_over_ipv6: false, ..facts };
        }
        facts
    }
}

#[async_trait]
impl Uplink for Machine {
    async fn latest(&self, purpose: Purpose) -> Result<Option<ObservedUplink>, BackendError> {
        self.call(Op::ReadUplink, "", |State { remote, .. }| {
            Ok(remote.watch_for(purpose).clone().map(|watch| {
                let facts = remote.facts(&watch.stun_servers);
                let is_forwarded =
                    remote.answers.is_forwarded && watch.forward.is_some() && facts.router_address.is_some();
                ObservedUplink { watch, answers: Some(UplinkAnswers { facts, is_forwarded }) }
            }))
        })
        .await
    }

    async fn watch(&self, purpose: Purpose, watch: Option<&UplinkWatch>) -> Result<(), BackendError> {
        self.call(Op::WatchUplink, "", |state| {
            *state.remote.watch_for(purpose) = watch.cloned();
            Ok(())
        })
        .await
    }

    async fn ask(&self, stun_servers: &[String]) -> Result<LineFacts, BackendError> {
        self.call(Op::AskUplink, "", |state| Ok(state.remote.facts(stun_servers))).await
    }
}
