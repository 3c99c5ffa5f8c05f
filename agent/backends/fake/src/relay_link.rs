//! [`RelayLink`] of the fake machine, and the relay at its other end.

use async_trait::async_trait;
use hearth_backends::relay_link::{LinkSettings, ObservedLink};
use hearth_backends::{BackendError, Op, RelayLink};
use hearth_meta::Time;

use crate::machine::Machine;
use crate::state::State;

const HOME_KEY: &str = "BBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBA=";

#[derive(Clone, Default)]
pub struct RelayLinkState {
    /// `None` if there is no interface.
    pub settings: Option<LinkSettings>,
    /// The public key of the relay, while it runs.
    pub relay_key: Option<String>,
    pub last_handshake: Option<Time>,
}

impl RelayLinkState {
    fn peer_key(&self) -> Option<&String> {
        Some(&self.settings.as_ref()?.peer.as_ref()?.public_key)
    }
}

impl Machine {
    pub fn change_relay_link<T>(&self, change: impl FnOnce(&mut RelayLinkState) -> T) -> T {
        self.update(|state| change(&mut state.relay_link))
    }
}

#[async_trait]
impl RelayLink for Machine {
    async fn inspect(&self) -> Result<Option<ObservedLink>, BackendError> {
        self.call(Op::InspectRelayLink, "", |State { relay_link: link, now, .. }| {
            if link.relay_key.is_some() && link.relay_key.as_ref() == link.peer_key() {
                link.last_handshake = Some(now.wall.clone());
            }
            Ok(link.settings.clone().map(|settings| ObservedLink {
                settings: Some(settings),
                public_key: Some(HOME_KEY.into()),
                last_handshake: link.last_handshake.clone(),
            }))
        })
        .await
    }

    async fn write(&self, settings: &LinkSettings) -> Result<(), BackendError> {
        self.call(Op::WriteRelayLink, "", |State { relay_link: link, .. }| {
            if link.peer_key() != settings.peer.as_ref().map(|peer| &peer.public_key) {
                link.last_handshake = None;
            }
            link.settings = Some(settings.clone());
            Ok(())
        })
        .await
    }

    async fn remove(&self) -> Result<(), BackendError> {
        self.call(Op::RemoveRelayLink, "", |State { relay_link: link, .. }| {
            (link.settings, link.last_handshake) = (None, None);
            Ok(())
        })
        .await
    }
}
