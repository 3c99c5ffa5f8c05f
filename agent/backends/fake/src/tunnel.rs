//! [`Tunnel`] of the fake machine, and its state of remote access.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr};

use async_trait::async_trait;
use hearth_backends::tailnet::ObservedTailnet;
use hearth_backends::tunnel::{ObservedTunnel, Peer, TunnelRules, TunnelSettings};
use hearth_backends::uplink::{UplinkAnswers, UplinkWatch};
use hearth_backends::{BackendError, Op, Tunnel};
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::State;
use crate::uplink::SampleLine;

#[derive(Clone, Serialize, Deserialize)]
#[serde(default)]
pub struct RemoteState {
    pub tunnel: Option<ObservedTunnel>,
    /// It stands for the whole key pair.
    pub public_key: String,
    /// Whether the key has been created or restored.
    pub has_key: bool,
    /// Where peers connect from, by their address in the tunnel.
    pub endpoints: BTreeMap<Ipv4Addr, IpAddr>,
    /// The rules as they are printed for debugging.
    pub rules: Option<String>,
    pub watch: Option<UplinkWatch>,
    pub exposure_watch: Option<UplinkWatch>,
    /// The router forwards a port only if it is asked to.
    pub answers: UplinkAnswers,
    /// Replaces the facts in `answers`.
    pub line: Option<SampleLine>,
    pub tailnet: ObservedTailnet,
}

impl Default for RemoteState {
    fn default() -> Self {
        Self {
            tunnel: None,
            public_key: format!("{}=", "A".repeat(43)),
            has_key: false,
            endpoints: BTreeMap::new(),
            rules: None,
            watch: None,
            tailnet: crate::tailnet::signed_out(),
            exposure_watch: None,
            answers: UplinkAnswers { facts: SampleLine::PublicAddress.facts(), is_forwarded: true },
            line: None,
        }
    }
}

impl RemoteState {
    pub(crate) fn export_key(&self) -> Option<String> {
        self.has_key.then(|| self.public_key.clone())
    }

    pub(crate) fn import_key(&mut self, key: String, may_replace: bool) {
        let has_peers = self.tunnel.as_ref().is_some_and(|tunnel| !tunnel.peers.is_empty());
        if !self.has_key || may_replace && !has_peers {
            self.tunnel.iter_mut().for_each(|tunnel| tunnel.public_key = Some(key.clone()));
            (self.public_key, self.has_key) = (key, true);
        }
    }
}

impl Machine {
    pub fn change_remote<T>(&self, change: impl FnOnce(&mut RemoteState) -> T) -> T {
        self.update(|state| change(&mut state.remote))
    }

    /// Returns whether the tunnel accepts the device with this key.
    pub fn connect_device(&self, key: &str) -> bool {
        self.update(|State { remote, now, .. }| {
            let peer = remote.tunnel.as_mut().and_then(|tunnel| tunnel.peers.get_mut(key));
            peer.map(|peer| peer.last_handshake = Some(now.wall.clone())).is_some()
        })
    }
}

#[async_trait]
impl Tunnel for Machine {
    async fn inspect(&self) -> Result<Option<ObservedTunnel>, BackendError> {
        self.call(Op::InspectTunnel, "", |state| Ok(state.remote.tunnel.clone())).await
    }

    async fn find_endpoint(&self, peer: Ipv4Addr) -> Result<Option<IpAddr>, BackendError> {
        self.call(Op::InspectTunnel, "", |state| Ok(state.remote.endpoints.get(&peer).copied())).await
    }

    async fn start(&self, settings: &TunnelSettings) -> Result<(), BackendError> {
        self.call(Op::StartTunnel, "", |State { remote, .. }| {
            remote.has_key = true;
            let tunnel = remote.tunnel.get_or_insert_default();
            (tunnel.settings, tunnel.public_key) = (Some(settings.clone()), Some(remote.public_key.clone()));
            Ok(())
        })
        .await
    }

    async fn stop(&self) -> Result<(), BackendError> {
        self.call(Op::StopTunnel, "", |State { remote, .. }| {
            (remote.tunnel, remote.rules) = (None, None);
            Ok(())
        })
        .await
    }

    async fn has_rules(&self, rules: &TunnelRules) -> Result<bool, BackendError> {
        self.call(Op::InspectTunnelRules, "", |state| Ok(state.remote.rules == Some(format!("{rules:?}"))))
            .await
    }

    async fn write_peers(
        &self,
        peers: &BTreeMap<String, Ipv4Addr>,
        rules: &TunnelRules,
    ) -> Result<(), BackendError> {
        self.call(Op::WritePeers, "", |State { remote, .. }| {
            let tunnel =
                remote.tunnel.as_mut().ok_or_else(|| BackendError::NotFound("there is no tunnel".into()))?;
            let peer = |(key, address): (&String, &Ipv4Addr)| {
                (
                    key.clone(),
                    Peer { address: Some(*address), ..tunnel.peers.get(key).cloned().unwrap_or_default() },
                )
            };
            tunnel.peers = peers.iter().map(peer).collect();
            remote.rules = Some(format!("{rules:?}"));
            Ok(())
        })
        .await
    }
}
