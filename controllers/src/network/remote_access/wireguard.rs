//! Reads and plans the tunnel of WireGuard, and its port at the router.

use std::net::IpAddr;
use std::time::Duration;

use hearth_backends::Backends;
use hearth_backends::tunnel::{ObservedTunnel, TunnelSettings};
use hearth_backends::uplink::{ObservedUplink, Purpose, UplinkWatch};
use hearth_engine::controller::{Unavailable, Wait};
use hearth_kinds::permissions::Protocol;
use hearth_kinds::remote_access::WireGuardSettings;
use hearth_kinds::{RemoteAccess, RemoteAccessSpec};
use hearth_meta::{Reason, text};

use super::{Need, RemoteAccessController, RemoteObservation, RemoteStep, reach};
use crate::support::errors::unavailable;

const POLL_INTERVAL: Duration = Duration::from_secs(2);

#[derive(Debug, Default)]
pub(super) struct Observed {
    /// Devices must reach these through the tunnel too, or they would not count as being at home.
    public_names: Vec<String>,
    /// Why there must be no tunnel.
    pub(super) refusal: Option<Wait>,
    /// Why the router must not be asked for the port.
    port_refusal: Option<Wait>,
    /// Without its peers, which change all the time.
    pub(super) tunnel: Option<ObservedTunnel>,
    pub(super) uplink: Option<ObservedUplink>,
    pub(super) is_firewalled: bool,
    /// As it was last known. An address that cannot be looked up has probably not changed.
    pub(super) public_address: Option<String>,
}

impl Observed {
    pub(super) fn is_absent(&self) -> bool {
        self.tunnel.is_none() && self.uplink.is_none()
    }
}

impl RemoteAccessController {
    pub(super) async fn read_wireguard(&self, access: &RemoteAccess) -> Result<Observed, Unavailable> {
        let Backends { tunnel, uplink, host, perimeter, .. } = &self.backends;
        let (mut tunnel, uplink) = (
            tunnel.inspect().await.map_err(unavailable)?,
            uplink.latest(Purpose::Tunnel).await.map_err(unavailable)?,
        );
        tunnel.iter_mut().for_each(|tunnel| tunnel.peers.clear());
        let Some(spec) = &access.spec.wireguard else {
            return Ok(Observed { tunnel, uplink, ..Observed::default() });
        };
        let addresses = perimeter.surroundings().await.map_err(unavailable)?.addresses;
        let is_in_network = |address| matches!(address, IpAddr::V4(it) if spec.parse_network().is_some_and(|own| own.contains(&it)));
        let conflict = addresses.iter().find(|it| !it.is_virtual && is_in_network(it.address)).map(|it| {
            let message = text!(
                TunnelNetworkTaken,
                "The machine has {address} already; choose another spec.wireguard.network",
                address = it.address
            );
            Wait::new(Reason::RemoteAccessBlocked, message)
        });
        let find_unapproved = |open_port| {
            let wireguard = Some(WireGuardSettings { open_port, ..spec.clone() });
            self.find_unapproved(access, RemoteAccessSpec { wireguard, tailscale: None })
        };
        let answer = uplink.as_ref().and_then(|uplink| uplink.answers?.public_address());
        let earlier = || access.status.as_ref()?.public_address.clone();
        Ok(Observed {
            public_address: answer.map(|address| address.to_string()).or_else(earlier),
            public_names: crate::network::public_names::list_possible_names(&self.store),
            refusal: conflict.or(find_unapproved(false)?),
            port_refusal: find_unapproved(spec.open_port)?,
            tunnel,
            uplink,
            is_firewalled: host.is_firewalled(spec.port, Protocol::Udp).await.unwrap_or_default(),
        })
    }
}

pub(super) fn plan(spec: Option<&WireGuardSettings>, all: &RemoteObservation) -> Need {
    let (observed, lan_address) = (&all.wireguard, all.lan_address);
    let Some((spec, address)) =
        spec.filter(|_| observed.refusal.is_none()).and_then(|it| Some((it, it.address(1)?)))
    else {
        return match (&observed.tunnel, &observed.uplink, spec.and(observed.refusal.clone())) {
            (Some(_), ..) => Need::Step(RemoteStep::Stop),
            (_, Some(_), _) => Need::Step(RemoteStep::Watch(None)),
            (.., refusal) => refusal.map_or(Need::Nothing, |wait| Need::Wait(wait, None)),
        };
    };
    let settings =
        TunnelSettings { port: spec.port, address, lan_address, public_names: observed.public_names.clone() };
    if observed.tunnel.as_ref().and_then(|tunnel| tunnel.settings.as_ref()) != Some(&settings) {
        return Need::Step(RemoteStep::Start(settings));
    }
    let forward = lan_address.filter(|_| spec.open_port && observed.port_refusal.is_none());
    let watch =
        UplinkWatch { forward: forward.map(|to| (spec.port, to)), stun_servers: spec.stun_servers.clone() };
    match observed.uplink.as_ref().filter(|uplink| uplink.watch == watch).map(|uplink| uplink.answers) {
        None => Need::Step(RemoteStep::Watch(Some(watch))),
        Some(None) => Need::Wait(
            Wait::new(Reason::Applying, text!(AskingRouter, "Asking the router")),
            Some(POLL_INTERVAL),
        ),
        Some(Some(answers)) => {
            let problem = || {
                Some(Wait::new(Reason::RemoteAccessBlocked, reach::find_problem(spec, observed, answers)?))
            };
            observed
                .port_refusal
                .clone()
                .or_else(problem)
                .map_or(Need::Nothing, |wait| Need::Wait(wait, None))
        }
    }
}
