//! The RemoteAccess controller runs the machine's end of the private networks, and finds out how devices reach it.
//!
//! - **Reads** the tunnel, the machine's addresses, what the router and the internet have last answered, and Tailscale.
//! - **Owns** the interface with its resolver, the port at the router, and Tailscale unless it was set up by hand. The
//!   RemoteDevice controller owns the peers.
//! - **Triggered by** RemoteAccess and its approvals, and every few seconds during a sign-in. The rest is checked once a
//!   minute.
//! - **Each part needs its own approval**, so that an admin who adds one from outside is not cut off meanwhile.
//! - **When devices cannot connect**, `reach` and `tailscale` say why, as far as that can be known from inside.

use std::net::Ipv4Addr;
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::Backends;
use hearth_backends::tailnet::TailnetSettings;
use hearth_backends::tunnel::TunnelSettings;
use hearth_backends::uplink::{Purpose, UplinkWatch};
use hearth_engine::Store;
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusReport, Step, StepContext,
    StepError, Unavailable, Wait,
};
use hearth_kinds::remote_access::NAME;
use hearth_kinds::{RemoteAccess, RemoteAccessSpec, RemoteAccessStatus};
use hearth_meta::{Reason, Summary, Text, Timestamp, text};

use crate::network::tunnel::find;
use crate::support::approval::CheckApproval;
use crate::support::errors::{step_error, unavailable};
use crate::support::ready::ready_condition;

mod reach;
mod tailscale;
mod wireguard;

pub struct RemoteAccessController {
    pub(crate) store: Store,
    pub(crate) backends: Backends,
    pub(crate) check_approval: CheckApproval,
}

#[derive(Debug)]
pub struct RemoteObservation {
    wireguard: wireguard::Observed,
    tailscale: tailscale::Observed,
    lan_address: Option<Ipv4Addr>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum RemoteStep {
    Start(TunnelSettings),
    Stop,
    Watch(Option<UplinkWatch>),
    Join(TailnetSettings),
    Leave,
}

/// What one of the two networks needs next.
enum Need {
    Step(RemoteStep),
    /// With the time until it is read again, if the resync is too late.
    Wait(Wait, Option<Duration>),
    Nothing,
}

impl RemoteAccessController {
    /// Asks about the grants of one part of the spec.
    fn find_unapproved(
        &self,
        access: &RemoteAccess,
        spec: RemoteAccessSpec,
    ) -> Result<Option<Wait>, Unavailable> {
        let part = RemoteAccess { metadata: access.metadata.clone(), spec, status: None };
        Ok(self
            .check_approval
            .find_missing(&part)?
            .map(|message| Wait::new(Reason::ApprovalRequired, message)))
    }

    async fn read(&self, access: &RemoteAccess) -> Result<RemoteObservation, Unavailable> {
        Ok(RemoteObservation {
            wireguard: self.read_wireguard(access).await?,
            tailscale: self.read_tailscale(access).await?,
            lan_address: self.backends.host.lan_addresses().await.map_err(unavailable)?.first().copied(),
        })
    }
}

fn plan(spec: &RemoteAccessSpec, observed: &RemoteObservation, now: Timestamp) -> Plan<RemoteStep> {
    let (mut waits, mut delays) = (Vec::new(), Vec::new());
    for need in [
        wireguard::plan(spec.wireguard.as_ref(), observed),
        tailscale::plan(spec.tailscale.as_ref(), observed, now),
    ] {
        match need {
            Need::Step(step) => return Plan::steps(vec![step]),
            Need::Wait(wait, delay) => {
                waits.push(wait);
                delays.extend(delay);
            }
            Need::Nothing => {}
        }
    }
    // Only the reason of the status offers the approval.
    let wait = waits.into_iter().min_by_key(|wait| wait.reason != Reason::ApprovalRequired);
    match (wait, delays.into_iter().min().and_then(|delay| now.checked_add(delay).ok())) {
        (Some(wait), Some(time)) => Plan::wait(wait.until(time)),
        (Some(wait), None) => Plan::wait(wait),
        (None, _) => Plan::nothing(),
    }
}

#[async_trait]
impl Controller for RemoteAccessController {
    type Kind = RemoteAccess;
    type Subject = Desired<RemoteAccess>;
    type Observed = RemoteObservation;
    type Step = RemoteStep;

    const NAME: &'static str = "remoteaccess";

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        let Some(access) = find(&self.store) else { return Ok(Vec::new()) };
        Ok(vec![ExternalResource {
            uid: access.metadata.uid.clone().unwrap_or_default(),
            lineage: String::new(),
            name: NAME.into(),
            fingerprint: format!("{:?}", self.read(&access).await?),
            store_version: 0,
            keep_until: None,
        }])
    }

    async fn observe(&self, desired: &Desired<RemoteAccess>) -> Result<RemoteObservation, Unavailable> {
        self.read(&desired.object).await
    }

    /// A tunnel ends with each restart of the machine, which is no drift.
    fn diff(&self, desired: &Desired<RemoteAccess>, observed: &RemoteObservation) -> Comparison {
        let is_removed =
            desired.deleting && observed.wireguard.is_absent() && !observed.tailscale.tailnet.is_ours;
        if is_removed { Comparison::Absent } else { Comparison::Owned(Vec::new()) }
    }

    fn plan(&self, desired: &Desired<RemoteAccess>, observed: &RemoteObservation) -> Plan<RemoteStep> {
        let turned_off = RemoteAccessSpec::default();
        plan(if desired.deleting { &turned_off } else { &desired.object.spec }, observed, desired.now)
    }

    async fn act(
        &self,
        step: &RemoteStep,
        _: &Desired<RemoteAccess>,
        _: &StepContext,
    ) -> Result<(), StepError> {
        match step {
            RemoteStep::Start(settings) => self.backends.tunnel.start(settings).await,
            RemoteStep::Stop => self.backends.tunnel.stop().await,
            RemoteStep::Watch(watch) => self.backends.uplink.watch(Purpose::Tunnel, watch.as_ref()).await,
            RemoteStep::Join(settings) => self.backends.tailnet.join(settings).await,
            RemoteStep::Leave => self.backends.tailnet.leave().await,
        }
        .map_err(step_error)
    }

    fn status(
        &self,
        desired: &Desired<RemoteAccess>,
        observed: Result<&RemoteObservation, &Unavailable>,
        outcome: &Outcome<RemoteStep>,
    ) -> StatusReport<RemoteAccess> {
        let common = outcome.common_status(desired.deleting, observed.map(|_| ()), Reason::InSync);
        let conditions =
            vec![ready_condition(observed.map(|_| common.summary == Some(Summary::Ready)), &common)];
        let status = match observed {
            Ok(observed) => RemoteAccessStatus {
                tailscale: desired.object.spec.tailscale.as_ref().map(|_| tailscale::status(observed)),
                ..reach::status(&desired.object, observed)
            },
            Err(_) => desired.object.status.clone().unwrap_or_default(),
        };
        StatusReport { status: RemoteAccessStatus { common, ..status }, conditions }
    }
}

impl Step for RemoteStep {
    fn description(&self) -> Text {
        match self {
            Self::Start(_) => text!(StartTunnel, "Start WireGuard"),
            Self::Stop => text!(StopTunnel, "Stop WireGuard"),
            Self::Watch(Some(_)) => text!(AskRouter, "Ask the router"),
            Self::Watch(None) => text!(StopAskingRouter, "Stop asking the router"),
            Self::Join(_) => text!(SetUpTailscale, "Set up Tailscale"),
            Self::Leave => text!(LeaveTailscale, "Sign out of Tailscale"),
        }
    }

    fn event(&self) -> (&'static str, Text) {
        match self {
            Self::Start(settings) => (
                "TunnelStarted",
                text!(TunnelStarted, "Started WireGuard on UDP port {port}", port = settings.port),
            ),
            Self::Stop => ("TunnelStopped", text!(TunnelStopped, "Stopped WireGuard")),
            Self::Watch(Some(_)) => {
                ("RouterAsked", text!(PublicAddressFollowed, "Began to follow the public address"))
            }
            Self::Watch(None) => {
                ("RouterReleased", text!(RouterReleased, "Stopped asking the router, and gave up its port"))
            }
            Self::Join(settings) => (
                "TailscaleSetUp",
                text!(
                    TailscaleSetUp,
                    "Set up Tailscale for {login_server}",
                    login_server = settings.login_server
                ),
            ),
            Self::Leave => ("TailscaleSignedOut", text!(TailscaleLeft, "Signed out of Tailscale")),
        }
    }

    /// These wait for a router or a login server.
    fn is_slow(&self) -> bool {
        matches!(self, Self::Watch(_) | Self::Join(_) | Self::Leave)
    }

    fn timeout(&self) -> Duration {
        Duration::from_mins(2)
    }
}
