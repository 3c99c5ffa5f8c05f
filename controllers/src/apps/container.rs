//! The Container controller runs the containers of installed apps. A Container object in the store (the configuration
//! database) declares one Docker container, and the controller keeps that container as declared, running or stopped. A
//! container is either a service, which keeps running, or a job, which runs once.
//!
//! - **Reads** Docker's inspection of the container, the objects that it refers to (Image, Secrets, Volumes, Networks
//!   and other Containers), and its data directories and mounted config files on disk.
//! - **Owns** the container, its mounted files and its connections to networks.
//! - **Triggered by** changes of the Container and of the objects it refers to, and by Docker events.
//! - **Restarts** a container whose data directory was replaced by a copy, once a user confirms that the copy is
//!   complete. It also restarts a container that shares the network of another container after that one has restarted,
//!   and runs an interrupted job again.
//! - **Adds** the app's own hostnames to `/etc/hosts` in a new container, and reports outdated DNS servers.
//! - **Stops** a container while one of its folders or required devices is missing.
//! - **Replaces** a container when an optional device is unplugged, and again when the device is back.
//! - **Copies** files that a service wrote outside its volumes into the container that replaces it.
//! - **Accepts** settings that Docker altered during creation, unless they give the container more access than
//!   declared.
//! - **Never** restarts a container that Docker itself restarts, starts one whose data is missing, runs a
//!   completed job again, or removes a container before its replacement can be created.
//! - **When it cannot continue** the status says what the container waits for. The status is `NeedsYou` (a user must
//!   act) if a secret or the data is missing or the name is taken, and `Degraded` with the last log lines in a crash
//!   loop. It is `Failed` if a service did not become ready in time, or if a job failed or did not finish in time.

use std::sync::OnceLock;

use async_trait::async_trait;
use futures::stream::BoxStream;
use hearth_backends::containers::HostInfo;
use hearth_backends::{BackendEvent, Backends};
use hearth_engine::Store;
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Guarantee, Outcome, Plan, StatusEvent, StatusReport,
    StepContext, StepError, Trigger, Unavailable, Watches,
};
use hearth_kinds::{Container, ContainerStatus};
use hearth_meta::{FieldDiff, labels};
use serde_json::Value;

use crate::support::backend_events;
use crate::support::errors::{step_error, unavailable};
use crate::support::naming::{Naming, store_version};

mod watches;
mod observe;
mod initial_secrets;
mod known_images;
mod mounted_files;
mod mounts;
mod outside_data;
mod grants;
mod optional_devices;
mod stack;
mod own_hosts;
mod name_servers;
mod user;
mod limits;
mod listening;
mod crashes;
mod last_exit;
mod runs;
mod readiness;
mod deadlines;
mod grace;
mod request_holds;
mod diff;
mod sandbox;
mod deviations;
mod accept_change;
mod plan;
mod restriction;
mod act;
mod status;
mod replicas;

pub use observe::ContainerObservation;
pub use plan::{ContainerAction, ContainerStep};
pub use replicas::WithReplicas;

pub struct ContainerController {
    store: Store,
    backends: Backends,
    naming: Naming,
    /// Caches the machine's memory size and the resource limits that its kernel supports.
    host: OnceLock<HostInfo>,
    known_images: known_images::KnownImages,
    /// Caches the machine's DNS configuration.
    resolver: name_servers::KnownResolver,
    hold_waits: request_holds::HoldWaits,
}

impl ContainerController {
    pub fn new(store: Store, backends: Backends, naming: Naming) -> Self {
        let (known_images, resolver, hold_waits) = Default::default();
        Self { store, backends, naming, host: OnceLock::new(), known_images, resolver, hold_waits }
    }

    /// Returns the container's name in Docker.
    fn backend_name(&self, desired: &Desired<Container>) -> String {
        self.naming.backend_name(desired.namespace(), desired.name())
    }
}

#[async_trait]
impl Controller for ContainerController {
    type Kind = Container;
    type Subject = Desired<Container>;
    type Observed = ContainerObservation;
    type Step = ContainerStep;

    const NAME: &'static str = "container";
    const RECORDS_STORE_VERSION: bool = true;
    /// A container that takes long to stop uses no machine resources meanwhile.
    const GUARANTEE: Guarantee = Guarantee::OnePerOwner;

    fn watches(&self) -> Watches {
        watches::watches()
    }

    fn backend_events(&self) -> Option<BoxStream<'static, Trigger>> {
        let (naming, store) = (self.naming.clone(), self.store.clone());
        Some(backend_events::triggers(&self.backends.events, move |event| match event {
            BackendEvent::Container { name, uid, .. } => {
                let by_name = naming.key("Container", &name).map(Trigger::Key);
                uid.map(Trigger::Uid).into_iter().chain(by_name).collect()
            }
            // Events of Hearth's own networks arrive through their Network objects.
            BackendEvent::Network { name, container: Some(id), .. }
                if naming.key("Network", &name).is_none() =>
            {
                watches::container_with_id(&store, &id).map(Trigger::Key).into_iter().collect()
            }
            _ => Vec::new(),
        }))
    }

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        let containers = self.backends.containers.list(None).await.map_err(unavailable)?;
        // A change of the machine's DNS servers causes no event.
        let resolver = self.read_resolver().await;
        let resources = containers.into_iter().map(|container| ExternalResource {
            uid: container.labels.get(labels::UID).cloned().unwrap_or_default(),
            lineage: container.labels.get(labels::LINEAGE).cloned().unwrap_or_default(),
            store_version: store_version(&container.labels),
            name: container.name,
            fingerprint: format!("{} {} {resolver:?}", container.id, container.state),
            keep_until: None,
        });
        let mut resources: Vec<ExternalResource> = resources.collect();
        for resource in &mut resources {
            resource.fingerprint.extend(self.host_fingerprint(&resource.uid).await);
        }
        Ok(resources)
    }

    async fn observe(&self, desired: &Desired<Container>) -> Result<ContainerObservation, Unavailable> {
        self.observe_container(desired).await
    }

    fn desired_hash(&self, desired: &Desired<Container>, observed: &ContainerObservation) -> Option<String> {
        let hash = diff::desired_hash(desired, observed);
        // A revocation is a new desired state, even for a container that was started by hand.
        Some(if restriction::is_revoked(desired) { format!("{hash} revoked") } else { hash })
    }

    fn is_diff_complete(&self, desired: &Desired<Container>, observed: &ContainerObservation) -> bool {
        diff::is_complete(desired, observed)
    }

    fn diff(&self, desired: &Desired<Container>, observed: &ContainerObservation) -> Comparison {
        diff::compare(desired, observed)
    }

    fn accept_change(&self, spec: &mut Value, difference: &FieldDiff) -> Result<(), String> {
        accept_change::accept_change(spec, difference)
    }

    fn plan(&self, desired: &Desired<Container>, observed: &ContainerObservation) -> Plan<ContainerStep> {
        let Plan { steps, wait, blocked, holds_slot, recheck_after } = plan::plan(desired, observed);
        Plan {
            steps: outside_data::steps(desired, observed, steps),
            wait,
            blocked,
            holds_slot,
            recheck_after,
        }
    }

    fn preview(&self, desired: &Desired<Container>, observed: &ContainerObservation) -> Vec<ContainerStep> {
        outside_data::steps(desired, observed, plan::preview(desired, observed))
    }

    fn restriction(
        &self,
        desired: &Desired<Container>,
        observed: &ContainerObservation,
    ) -> Option<ContainerStep> {
        ContainerStep::for_container(desired, Vec::from_iter(restriction::plan(desired, observed))).pop()
    }

    async fn act(
        &self,
        step: &ContainerStep,
        desired: &Desired<Container>,
        cx: &StepContext,
    ) -> Result<(), StepError> {
        if let Some(killed_at) = step.killed_at.clone() {
            self.record_kill(desired, killed_at).await?;
        }
        self.execute(&step.action, desired, cx).await
    }

    fn status(
        &self,
        desired: &Desired<Container>,
        observed: Result<&ContainerObservation, &Unavailable>,
        outcome: &Outcome<ContainerStep>,
    ) -> StatusReport<Container> {
        status::report(desired, observed, outcome)
    }

    fn status_events(&self, before: Option<&ContainerStatus>, after: &ContainerStatus) -> Vec<StatusEvent> {
        last_exit::status_event(before, after)
            .into_iter()
            .chain(crashes::status_events(before, after))
            .chain(grants::status_event(before, after))
            .chain(optional_devices::status_events(before, after))
            .collect()
    }

    async fn remove_orphan(&self, orphan: &ExternalResource) -> Result<(), StepError> {
        let container = self.backends.containers.inspect(&orphan.name).await.map_err(step_error)?;
        match container {
            // Since the orphan was listed, a new container may have taken its name.
            Some(container) if container.labels.get(labels::UID) == Some(&orphan.uid) => {
                self.remove_with_files(&container).await
            }
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests;
