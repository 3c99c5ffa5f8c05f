//! The Exposure controller records which names are approved for the internet, and finds out how visitors reach them.
//!
//! - **Reads** the approvals, the HomeNetwork, and what the router and the internet have last answered.
//! - **Owns** only the questions for the public address. The proxy, the Domain's records and the server follow its statuses,
//!   as [`PublicNames`](super::public_names::PublicNames) reads them.
//! - **Triggered by** Exposures, their approval and the HomeNetwork. The rest is checked once a minute.
//! - **Never** asks the router for the port: many refuse those below 1024, and another server at home may have it.
//! - **When visitors cannot come**, the status says why, as far as that can be known from inside.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::Backends;
use hearth_backends::uplink::{ObservedUplink, Purpose, UplinkAnswers, UplinkWatch};
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusReport, Step, StepContext,
    StepError, Unavailable, Wait, Watch, Watches,
};
use hearth_engine::{Query, Store};
use hearth_kinds::home_network::Reach;
use hearth_kinds::permissions::Protocol;
use hearth_kinds::{Exposure, ExposureStatus, HomeNetwork, HomeNetworkSpec};
use hearth_meta::{Reason, Summary, Text, text};

use crate::network::home::load;
use crate::network::tunnel::find;
use crate::support::approval::CheckApproval;
use crate::support::errors::{step_error, unavailable};
use crate::support::ready::ready_condition;
use crate::support::triggers::all_keys;

const POLL_INTERVAL: Duration = Duration::from_secs(2);

pub struct ExposureController {
    pub(crate) store: Store,
    pub(crate) backends: Backends,
    pub(crate) check_approval: CheckApproval,
    pub(crate) https_port: u16,
}

#[derive(Debug)]
pub struct ExposureObservation {
    /// Why an Exposure must not take effect, by its UID.
    refusals: BTreeMap<String, Wait>,
    home: HomeNetworkSpec,
    /// `None` if nobody needs to be asked for the public address.
    needed_watch: Option<UplinkWatch>,
    uplink: Option<ObservedUplink>,
    earlier_address: Option<String>,
    lan_address: Option<Ipv4Addr>,
    https_port: u16,
    is_firewalled: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub struct WatchAddress(Option<UplinkWatch>);

impl ExposureController {
    fn find_refusal(&self, exposure: &Exposure, reach: Reach) -> Result<Option<Wait>, Unavailable> {
        if reach != Reach::Home {
            let message = text!(
                ExposureWouldOpenAll,
                "Hearth answers everybody, so forwarding a port would open all apps; run `hearth set \
                           homenetwork/home reach=Home`"
            );
            return Ok(Some(Wait::new(Reason::ExposureBlocked, message)));
        }
        Ok(self.check_approval.find_missing(exposure)?.map(|it| Wait::new(Reason::ApprovalRequired, it)))
    }

    async fn read(&self, exposures: &[&Exposure]) -> Result<ExposureObservation, Unavailable> {
        let (Backends { uplink, host, .. }, home) = (&self.backends, load(&self.store).spec);
        let (mut refusals, mut is_any_approved) = (BTreeMap::new(), false);
        for exposure in exposures.iter().filter(|it| it.metadata.deletion_timestamp.is_none()) {
            let refusal = self.find_refusal(exposure, home.reach)?;
            is_any_approved |= refusal.is_none();
            refusals.extend(exposure.metadata.uid.clone().zip(refusal));
        }
        let is_behind_router = home.profile.is_appliance() && home.proxies.is_empty();
        let needs_address = is_any_approved && is_behind_router && home.public_address.is_none();
        let wireguard = find(&self.store).and_then(|access| access.spec.wireguard);
        let stun_servers = wireguard.unwrap_or_default().stun_servers;
        let (mut lan_address, mut is_firewalled) = (None, false);
        if !exposures.is_empty() {
            lan_address = host.lan_addresses().await.unwrap_or_default().first().copied();
            is_firewalled = host.is_firewalled(self.https_port, Protocol::Tcp).await.unwrap_or_default();
        }
        Ok(ExposureObservation {
            refusals,
            home,
            needed_watch: needs_address.then_some(UplinkWatch { forward: None, stun_servers }),
            uplink: uplink.latest(Purpose::Exposure).await.map_err(unavailable)?,
            earlier_address: exposures.iter().find_map(|it| it.status.as_ref()?.public_address.clone()),
            lan_address,
            https_port: self.https_port,
            is_firewalled,
        })
    }
}

impl ExposureObservation {
    fn is_watch_current(&self) -> bool {
        self.uplink.as_ref().map(|uplink| &uplink.watch) == self.needed_watch.as_ref()
    }

    /// `None` while they are awaited, and if nobody is asked.
    fn answers(&self) -> Option<UplinkAnswers> {
        self.uplink.as_ref().filter(|_| self.is_watch_current())?.answers
    }

    fn public_address(&self) -> Option<String> {
        let found = self.answers().and_then(UplinkAnswers::public_address).map(|it| it.to_string());
        // An address that cannot be looked up has probably not changed.
        let found = found.or_else(|| self.earlier_address.clone()).filter(|_| self.needed_watch.is_some());
        self.home.public_address.clone().or(found)
    }

    /// What is known to keep visitors out.
    fn find_obstacle(&self) -> Option<Wait> {
        let port = self.https_port;
        let message = match self.answers() {
            _ if self.is_firewalled => {
                text!(FirewallBlocksTcp, "The firewall blocks port {port}; run `ufw allow {port}/tcp`")
            }
            _ if self.needed_watch.is_none() => return None,
            None => {
                return Some(Wait::new(
                    Reason::Applying,
                    text!(AskingPublicAddress, "Asking for the public address"),
                ));
            }
            Some(answers) if answers.has_provider_nat() => {
                text!(
                    ProviderNatBlocksExposure,
                    "Your provider shares one address among many homes, so nobody reaches yours. Ask it for a public IPv4 \
                 address, or use a tunnel"
                )
            }
            Some(_) if self.public_address().is_some() => return None,
            Some(_) => text!(
                PublicAddressUnknownForExposure,
                "The public address cannot be looked up; check the connection, or set spec.publicAddress of \
                        homenetwork/home"
            ),
        };
        Some(Wait::new(Reason::ExposureBlocked, message))
    }

    fn advice(&self) -> Vec<Text> {
        let (port, own) = (self.https_port, self.lan_address.map(|address| address.to_string()));
        let machine = own.as_ref().map(Text::verbatim).unwrap_or(text!(ThisMachine, "this machine"));
        let way = match self.public_address() {
            _ if !self.home.proxies.is_empty() => {
                Some(text!(LeadTunnel, "Lead your tunnel or proxy to https://{machine}:{port}"))
            }
            public if public == own || self.home.profile.is_hosted() => None,
            _ => Some(text!(
                ForwardTcpPortOnly,
                "In your router, forward TCP port {port} to {machine}, and no other port"
            )),
        };
        let second_router = self.answers().filter(|it| it.has_second_router());
        let second_router = second_router.map(|_| {
            text!(
                ForwardTcpInSecondRouter,
                "Another router is in front of yours. Forward TCP port {port} there too"
            )
        });
        way.into_iter().chain(second_router).collect()
    }

    fn status_of(&self, exposure: &Desired<Exposure>) -> ExposureStatus {
        if exposure.deleting || self.refusals.contains_key(exposure.uid()) {
            return ExposureStatus::default();
        }
        // A server on the internet must not decide who is at home.
        let of_router =
            self.answers().and_then(|it| UplinkAnswers { seen_address: None, ..it }.public_address());
        ExposureStatus {
            approved: Some(exposure.object.spec.clone()),
            public_address: self.public_address(),
            router_address: of_router.map(|address| address.to_string()),
            advice: self.advice(),
            ..ExposureStatus::default()
        }
    }
}

#[async_trait]
impl Controller for ExposureController {
    type Kind = Exposure;
    type Subject = [Desired<Exposure>];
    type Observed = ExposureObservation;
    type Step = WatchAddress;

    const NAME: &'static str = "exposure";

    fn watches(&self) -> Watches {
        let home =
            Watch::of::<HomeNetwork>(all_keys::<Exposure>).if_changed(|old, new| old.spec() != new.spec());
        Watches { owned: Vec::new(), related: vec![home] }
    }

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        let objects = self.store.list(&Query::of::<Exposure>()).items;
        let exposures = Vec::from_iter(objects.iter().filter_map(|object| object.typed::<Exposure>().ok()));
        let Some(uid) = exposures.first().and_then(|it| it.metadata.uid.clone()) else {
            return Ok(Vec::new());
        };
        let fingerprint = format!("{:?}", self.read(&Vec::from_iter(&exposures)).await?);
        let (name, lineage) = (uid.clone(), String::new());
        Ok(vec![ExternalResource { uid, lineage, name, fingerprint, store_version: 0, keep_until: None }])
    }

    async fn observe(&self, desired: &[Desired<Exposure>]) -> Result<ExposureObservation, Unavailable> {
        self.read(&Vec::from_iter(desired.iter().map(|it| &*it.object))).await
    }

    /// The questions end with each restart, which is no drift.
    fn diff(&self, desired: &Desired<Exposure>, observed: &ExposureObservation) -> Comparison {
        let is_removed = desired.deleting && observed.is_watch_current();
        if is_removed { Comparison::Absent } else { Comparison::Owned(Vec::new()) }
    }

    fn plan(&self, desired: &[Desired<Exposure>], observed: &ExposureObservation) -> Plan<WatchAddress> {
        if !observed.is_watch_current() {
            return Plan::steps(vec![WatchAddress(observed.needed_watch.clone())]);
        }
        let soon = desired.first().and_then(|it| it.now.saturating_add(POLL_INTERVAL).ok());
        match observed.find_obstacle().filter(|wait| wait.reason == Reason::Applying).zip(soon) {
            Some((wait, soon)) => Plan::wait(wait.until(soon)),
            None => Plan::nothing(),
        }
    }

    async fn act(
        &self,
        step: &WatchAddress,
        _: &[Desired<Exposure>],
        _: &StepContext,
    ) -> Result<(), StepError> {
        self.backends.uplink.watch(Purpose::Exposure, step.0.as_ref()).await.map_err(step_error)
    }

    fn status(
        &self,
        desired: &Desired<Exposure>,
        observed: Result<&ExposureObservation, &Unavailable>,
        outcome: &Outcome<WatchAddress>,
    ) -> StatusReport<Exposure> {
        let is_settled = !desired.deleting && matches!(outcome, Outcome::InSync | Outcome::Waiting(_));
        let find_wait =
            |it: &ExposureObservation| it.refusals.get(desired.uid()).cloned().or_else(|| it.find_obstacle());
        let own = observed.ok().filter(|_| is_settled).and_then(find_wait).map(Outcome::Waiting);
        let common = own.as_ref().unwrap_or(outcome).common_status(
            desired.deleting,
            observed.map(|_| ()),
            Reason::InSync,
        );
        let conditions =
            vec![ready_condition(observed.map(|_| common.summary == Some(Summary::Ready)), &common)];
        let before = || desired.object.status.clone().unwrap_or_default();
        let status = observed.map_or_else(|_| before(), |observed| observed.status_of(desired));
        StatusReport { status: ExposureStatus { common, ..status }, conditions }
    }
}

impl Step for WatchAddress {
    fn description(&self) -> Text {
        if self.0.is_some() {
            text!(WatchPublicAddress, "Ask for the public address")
        } else {
            text!(StopWatchingPublicAddress, "Stop asking for the public address")
        }
    }

    fn event(&self) -> (&'static str, Text) {
        match self.0 {
            Some(_) => ("RouterAsked", text!(PublicAddressFollowed, "Began to follow the public address")),
            None => ("RouterReleased", text!(PublicAddressReleased, "Stopped following the public address")),
        }
    }

    /// It waits for the answers to the earlier questions.
    fn is_slow(&self) -> bool {
        true
    }

    fn timeout(&self) -> Duration {
        Duration::from_mins(2)
    }
}
