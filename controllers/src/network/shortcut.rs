//! A Shortcut is a dashboard tile that links to something outside Hearth, such as a printer's web UI. If it has a slug
//! such as `printer`, this controller also serves the device at `printer.local`. It creates two dependent objects for
//! that: a Route (the entry in the reverse proxy) and an MdnsName (which announces the hostname on the LAN).
//!
//! - **Reads** its dependents, and the addresses of Hearth's own machines and containers.
//! - **Owns** a Route and an MdnsName, which are deleted with the Shortcut.
//! - **Triggered by** changes to any of these. The addresses of joined machines are checked once a minute.
//! - **When the device's address is one of Hearth's own** the Shortcut has failed, and its Route shows a status page.
//!   The Route controller checks the same, so the refusal does not depend on this controller.
//! - **Never** calls the device, so `Ready` does not mean that the device is switched on.

use std::sync::Arc;

use async_trait::async_trait;
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusReport, Step, StepContext,
    StepError, Unavailable, Wait, Watch, Watches,
};
use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Key, Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::home_network::ProxyUrl;
use hearth_kinds::network::Pool;
use hearth_kinds::route::{OwnAddresses, RouteMode, Splash};
use hearth_kinds::{
    HomeNetwork, MdnsName, MdnsNameSpec, Network, Route, RouteSpec, Shortcut, ShortcutStatus,
};
use hearth_meta::{ObjectMeta, OwnerReference, Reason, Summary, Text, labels, text};

use crate::network::{home, own_addresses};
use crate::support::access::restrict_route;
use crate::support::naming::child_name;
use crate::support::ready::ready_by_summary;
use crate::support::route_swap::release_old_addresses;
use crate::support::triggers::{all_keys, fingerprinted};

pub struct ShortcutController {
    pub store: Store,
    /// The address pool of all apps.
    pub pool: Pool,
    pub http_port: u16,
    pub https_port: u16,
}

pub struct ShortcutObservation {
    dependents: Vec<Arc<Object>>,
    /// The addresses of Hearth's machines and containers, which a Shortcut must not point to.
    own: OwnAddresses,
    /// Whether the server is a VPS, where mDNS is not used.
    is_hosted: bool,
    /// The URL of the user's own reverse proxy in front of Hearth, if there is one.
    own_proxy: Option<ProxyUrl>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum ShortcutStep {
    Apply(Box<Object>),
    Delete(Key),
}

impl ShortcutObservation {
    fn find(&self, kind: &str) -> Option<&Object> {
        self.dependents.iter().map(|it| &**it).find(|object| object.kind == kind)
    }
}

/// Returns the Route and MdnsName that the Shortcut should own.
fn render(desired: &Desired<Shortcut>, observed: &ShortcutObservation) -> Vec<Object> {
    let spec = &desired.object.spec;
    let Some((host, device)) = spec.host().zip(spec.device()) else { return Vec::new() };
    // The Route shows a placeholder (splash) page if the address is forbidden, or cannot be checked yet.
    let splash = match observed.own.find_refusal(device.address) {
        Some(_) => Some(Splash::Failed),
        None => (!observed.own.is_complete).then_some(Splash::Starting),
    };
    let route = RouteSpec {
        hosts: [&host].into_iter().chain(&spec.host_names).cloned().collect(),
        // The store allocates a port for a new Route.
        port: observed.find("Route").and_then(|route| route.spec_of::<Route>()?.port),
        access: spec.access.clone(),
        title: Some(spec.display_name.clone().unwrap_or_else(|| desired.name().to_owned())),
        mode: if splash.is_some() { RouteMode::Splash } else { RouteMode::Upstream },
        splash,
        upstream: None,
        device: splash.is_none().then_some(device),
    };
    let metadata = dependent_metadata(desired);
    let route = Object::from_typed(&Route { metadata: metadata.clone(), spec: route, status: None });
    let name = Object::from_typed(&MdnsName { metadata, spec: MdnsNameSpec { host }, status: None });
    if observed.is_hosted { vec![route] } else { vec![route, name] }
}

fn dependent_metadata(desired: &Desired<Shortcut>) -> ObjectMeta {
    let owner = OwnerReference {
        api_version: labels::API_VERSION.to_owned(),
        kind: "Shortcut".to_owned(),
        name: desired.name().to_owned(),
        uid: desired.uid().to_owned(),
        controller: Some(true),
        block_owner_deletion: Some(true),
    };
    ObjectMeta {
        // An App's dependents are named after the App, which may have the same name as this Shortcut.
        name: Some(child_name(desired.name(), "shortcut")),
        namespace: Some(desired.namespace().to_owned()),
        owner_references: Some(vec![owner]),
        ..ObjectMeta::default()
    }
}

fn plan(desired: &Desired<Shortcut>, observed: &ShortcutObservation) -> Plan<ShortcutStep> {
    let declared = render(desired, observed);
    let is_declared = |stored: &Object| declared.iter().any(|it| it.key() == stored.key());
    let is_applied = |it: &Object| observed.find(&it.kind).is_some_and(|stored| stored.has_spec(it.spec()));
    let unused = observed.dependents.iter().filter(|it| !it.is_terminating() && !is_declared(it));
    let mut steps = Vec::from_iter(unused.map(|it| ShortcutStep::Delete(it.key())));
    let terminating = observed.dependents.iter().find(|it| it.is_terminating());
    let changed = declared.iter().filter(|it| terminating.is_none() && !is_applied(it));
    steps.extend(changed.map(|it| ShortcutStep::Apply(Box::new(it.clone()))));
    if !steps.is_empty() {
        return Plan::steps(steps);
    }
    if let Some(terminating) = terminating {
        // The dependent is recreated afterward if it is still needed.
        let message = text!(DeletionAwaited, "Waiting for {key} to be deleted", key = terminating.key());
        return Plan::wait(Wait::new(Reason::Removing, message).on(vec![terminating.key().reference()]));
    }
    let Some(device) = desired.object.spec.device() else { return Plan::nothing() };
    if let Some(refusal) = observed.own.find_refusal(device.address) {
        return Plan::blocked(Reason::InvalidSpec, refusal);
    }
    // Until the machine has reported its addresses, the device could be the machine itself. The Shortcut does not wait
    // for its name, since it also answers at a port.
    let route = observed.find("Route").filter(|route| !(route.is_observed() && route.is_ready()));
    let awaited = (!observed.own.is_complete).then(home::key).or_else(|| route.map(Object::key));
    awaited.map_or_else(Plan::nothing, |key| {
        let message = text!(ShortcutAddressAwaited, "Waiting for the shortcut's URL to be set up");
        Plan::wait(Wait::new(Reason::DependencyNotReady, message).on(vec![key.reference()]))
    })
}

impl ShortcutController {
    fn report_addresses(
        &self,
        desired: &Desired<Shortcut>,
        observed: &ShortcutObservation,
    ) -> ShortcutStatus {
        let spec = &desired.object.spec;
        let Some(host) = spec.host() else {
            return ShortcutStatus { url: spec.target(), ..ShortcutStatus::default() };
        };
        let url = |scheme: &str, host: &str, (port, usual): (u16, u16)| {
            let port = if port == usual { String::new() } else { format!(":{port}") };
            format!("{scheme}://{host}{port}{}", spec.path())
        };
        let route = observed.find("Route").and_then(Object::status_of::<Route>);
        let domain_host = route.and_then(|route| route.domain_host.as_deref());
        let at_proxy = observed.own_proxy.as_ref().zip(spec.host_names.first());
        let at_proxy = at_proxy.map(|(proxy, name)| format!("{}{}", proxy.origin_of(name), spec.path()));
        let domain_url = domain_host.map(|host| url("https", host, (self.https_port, 443))).or(at_proxy);
        let name = observed.find("MdnsName").and_then(|name| name.common().summary);
        ShortcutStatus {
            url: if observed.is_hosted {
                domain_url.clone()
            } else {
                Some(url("http", &host, (self.http_port, 80)))
            },
            domain_url,
            port: route.and_then(|route| route.port),
            name_unpublished: matches!(name, Some(Summary::Degraded | Summary::NeedsYou | Summary::Failed)),
            ..ShortcutStatus::default()
        }
    }

    async fn apply(&self, declared: Object, owner_uid: &str) -> Result<(), StepError> {
        let (key, options) = (declared.key(), WriteOptions::controller(Self::NAME));
        let written = match self.store.get(&key) {
            None => self.store.create(declared, &options).await.map(drop),
            Some(stored) if !stored.owners().any(|uid| uid == owner_uid) => {
                let message = text!(ChildHasOtherOwner, "{key} already exists and belongs to another owner");
                return Err(StepError::new(Reason::NameConflict, message));
            }
            Some(_) => {
                let spec = declared.spec().clone();
                let change = move |stored: &Object| {
                    let mut new = stored.clone();
                    new.body.insert("spec".into(), spec.clone());
                    Ok(new)
                };
                let written = self.store.update(&key, &options, change).await.map(drop);
                if matches!(written, Err(WriteError::Invalid(_))) {
                    // The rejection is reported in any case, and the step is retried.
                    let _ = release_old_addresses(&self.store, &declared, &options).await;
                }
                written
            }
        };
        written.map_err(write_failed)
    }

    async fn delete(&self, key: Key) -> Result<(), StepError> {
        let deletion = Deletion { key, preconditions: Preconditions::default() };
        match self.store.delete(deletion, &WriteOptions::controller(Self::NAME)).await {
            Ok(_) | Err(WriteError::NotFound(_)) => Ok(()),
            Err(error) => Err(write_failed(error)),
        }
    }
}

fn write_failed(error: WriteError) -> StepError {
    let reason =
        if matches!(error, WriteError::Invalid(_)) { Reason::InvalidSpec } else { Reason::StepFailed };
    StepError::new(reason, Text::detail(error))
}

#[async_trait]
impl Controller for ShortcutController {
    type Kind = Shortcut;
    type Subject = Desired<Shortcut>;
    type Observed = ShortcutObservation;
    type Step = ShortcutStep;

    const NAME: &'static str = "shortcut";

    fn watches(&self) -> Watches {
        let related = vec![
            Watch::of::<HomeNetwork>(all_keys::<Shortcut>),
            Watch::of::<Network>(all_keys::<Shortcut>)
                .if_changed(|old, new| old.spec_differs::<Network, _>(new, |it| &it.subnet)),
        ];
        Watches { owned: vec!["Route", "MdnsName"], related }
    }

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        let shortcuts = self.store.list(&Query::of::<Shortcut>()).items;
        let own = own_addresses::load(&self.store, self.pool);
        let refusal = |it: &Object| own.find_refusal(it.spec_of::<Shortcut>()?.device()?.address);
        Ok(shortcuts.iter().map(|shortcut| fingerprinted(shortcut, &refusal(shortcut))).collect())
    }

    async fn observe(&self, desired: &Desired<Shortcut>) -> Result<ShortcutObservation, Unavailable> {
        let mut dependents = self.store.dependents(desired.uid());
        dependents.retain(|object| object.is::<Route>() || object.is::<MdnsName>());
        let own = own_addresses::load(&self.store, self.pool);
        let own_proxy = home::load(&self.store).spec.own_proxy();
        Ok(ShortcutObservation { dependents, own, is_hosted: home::is_hosted(&self.store), own_proxy })
    }

    /// Its dependents follow the addresses of the machine, so their changes are not drift.
    fn diff(&self, desired: &Desired<Shortcut>, _: &ShortcutObservation) -> Comparison {
        if desired.deleting { Comparison::Absent } else { Comparison::Owned(Vec::new()) }
    }

    fn plan(&self, desired: &Desired<Shortcut>, observed: &ShortcutObservation) -> Plan<ShortcutStep> {
        if desired.deleting { Plan::nothing() } else { plan(desired, observed) }
    }

    fn restriction(
        &self,
        desired: &Desired<Shortcut>,
        observed: &ShortcutObservation,
    ) -> Option<ShortcutStep> {
        // The garbage collector removes the Route of a deleted Shortcut.
        let route = observed.find("Route").filter(|route| !route.is_terminating() && !desired.deleting)?;
        let spec = &desired.object.spec;
        if spec.host().zip(spec.device()).is_none() {
            return Some(ShortcutStep::Delete(route.key()));
        }
        let restricted = restrict_route(route.spec_of::<Route>()?, spec.access.as_ref(), &spec.host_names)?;
        let route = route.with_spec::<Route>(|spec| *spec = restricted).ok()?;
        Some(ShortcutStep::Apply(Box::new(route)))
    }

    async fn act(
        &self,
        step: &ShortcutStep,
        desired: &Desired<Shortcut>,
        _: &StepContext,
    ) -> Result<(), StepError> {
        match step.clone() {
            ShortcutStep::Apply(declared) => self.apply(*declared, desired.uid()).await,
            ShortcutStep::Delete(key) => self.delete(key).await,
        }
    }

    fn status(
        &self,
        desired: &Desired<Shortcut>,
        observed: Result<&ShortcutObservation, &Unavailable>,
        outcome: &Outcome<ShortcutStep>,
    ) -> StatusReport<Shortcut> {
        let common = outcome.common_status(desired.deleting, observed.map(|_| ()), Reason::InSync);
        let conditions = vec![ready_by_summary(observed, &common)];
        let addresses = match observed {
            Ok(observed) => self.report_addresses(desired, observed),
            Err(_) => desired.object.status.clone().unwrap_or_default(),
        };
        StatusReport { status: ShortcutStatus { common, ..addresses }, conditions }
    }
}

impl Step for ShortcutStep {
    fn description(&self) -> Text {
        match self {
            Self::Apply(object) => {
                text!(ApplyObject, "Apply {kind} {name}", kind = object.kind, name = object.name())
            }
            Self::Delete(key) => {
                text!(DeleteObject, "Delete {kind} {name}", kind = key.kind, name = key.name)
            }
        }
    }

    fn event(&self) -> (&'static str, Text) {
        match self {
            Self::Apply(object) => (
                "Applied",
                text!(ObjectApplied, "Applied {kind} {name}", kind = object.kind, name = object.name()),
            ),
            Self::Delete(key) => {
                ("Deleted", text!(ObjectDeleted, "Deleted {kind} {name}", kind = key.kind, name = key.name))
            }
        }
    }

    fn writes(&self) -> &[Object] {
        match self {
            Self::Apply(object) => std::slice::from_ref(&**object),
            Self::Delete(_) => &[],
        }
    }
}
