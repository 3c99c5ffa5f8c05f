//! Executes the actions that the Container controller has planned, such as creating, starting or removing a Docker
//! container. Each action is safe to repeat. If the machine has changed since planning, the action fails and the next
//! reconcile observes the change.
//!
//! "Mounted files" are the configs and secrets that Hearth writes to the host and mounts into a container. "Outside
//! data" means files that a container wrote outside its volumes, which are saved before a removal and restored before a
//! start.

use std::collections::BTreeMap;
use std::time::Duration;

use hearth_backends::containers::{BindMount, LimitKind, NetworkAttachment, NewContainer, ObservedContainer};
use hearth_charts::admit::MAX_STOP_GRACE;
use hearth_engine::Object;
use hearth_engine::controller::{Desired, StepContext, StepError, Unavailable, spec_hash};
use hearth_kinds::container::{NetworkLink, RuntimeOptions};
use hearth_kinds::{Container, SYSTEM};
use hearth_meta::labels::{DEVICE_NUMBERS, OWNER_UID, SECRET_ENV, TYPE, ULIMITS};
use hearth_meta::{Reason, text};

use super::mounts::{file_mounts, tmpfs_mount};
use super::observe::{ContainerObservation, resolve_env};
use super::{ContainerAction, ContainerController, diff, limits};
use crate::apps::image::pinned;
use crate::support::errors::step_error;
use crate::support::saved_layers::save_outside_data;

/// Docker's default for containers without a stop timeout.
const DEFAULT_GRACE: Duration = Duration::from_secs(10);

impl ContainerController {
    /// Removes an orphan (a container whose Container object no longer exists) and its mounted files.
    ///
    /// The files are removed first, because they can only be found through the container's name and labels. If this is
    /// interrupted, the container is still listed as an orphan and the removal is repeated.
    pub(super) async fn remove_with_files(&self, container: &ObservedContainer) -> Result<(), StepError> {
        let containers = &self.backends.containers;
        containers.stop(&container.id, allowed_grace(container.stop_grace)).await.map_err(step_error)?;
        save_outside_data(&self.backends, &container.id).await.map_err(step_error)?;
        let key = self.naming.key("Container", &container.name);
        if let (Some(key), Some(instance)) = (key, container.labels.get(OWNER_UID)) {
            let successor = self.store.get(&key).filter(|object| owner_uid(object) == instance);
            // If the app has a new Container of the same name, the files at this location now belong to that Container.
            if successor.is_none() {
                let files = &self.backends.instance_files;
                files.remove_mounted_files(instance, &key.name).await.map_err(step_error)?;
            }
        }
        containers.remove(&container.id).await.map_err(step_error)
    }

    pub(super) async fn execute(
        &self,
        action: &ContainerAction,
        desired: &Desired<Container>,
        cx: &StepContext,
    ) -> Result<(), StepError> {
        let containers = &self.backends.containers;
        match action {
            ContainerAction::Create => {
                let observed = self.observe_container(desired).await.map_err(unavailable_step)?;
                let new = self.build_create_request(desired, &observed).await?;
                let id = self.create_with_own_hosts(desired, &new).await?;
                self.record_creation(desired, &id, &diff::desired_hash(desired, &observed)).await
            }
            ContainerAction::Replicas(action) => self.change_service(action, desired).await,
            ContainerAction::Connect(network) => self.connect(desired, network).await,
            ContainerAction::Disconnect(network) => {
                let name = self.backend_name(desired);
                self.backends.networks.disconnect(network, &name).await.map_err(step_error)
            }
            ContainerAction::Start(id) => {
                self.restore_outside_data(desired, id, cx).await?;
                containers.start(id).await.map_err(step_error)?;
                self.record_start(desired, id).await
            }
            ContainerAction::Stop { id, grace } => containers.stop(id, *grace).await.map_err(step_error),
            ContainerAction::Remove(id) => self.save_and_remove(desired, id, cx).await,
            ContainerAction::RemoveMountedFiles => {
                let files = &self.backends.instance_files;
                files.remove_mounted_files(desired.owner_uid(), desired.name()).await.map_err(step_error)
            }
        }
    }

    async fn connect(&self, desired: &Desired<Container>, network: &str) -> Result<(), StepError> {
        let Some(link) = desired.object.spec.networks.iter().find(|link| link.name == network) else {
            return Ok(());
        };
        let (attachment, container) = (self.attachment(desired, link), self.backend_name(desired));
        // Disconnect first. Otherwise Docker would keep a stale connection to a deleted network, or the old aliases and
        // IP address on an existing network.
        self.backends.networks.disconnect(&attachment.name, &container).await.map_err(step_error)?;
        self.backends.networks.connect(&attachment, &container).await.map_err(step_error)
    }

    fn attachment(&self, desired: &Desired<Container>, link: &NetworkLink) -> NetworkAttachment {
        let name = self.naming.network_name(desired.namespace(), link);
        NetworkAttachment { name, aliases: link.aliases.clone(), address: link.address }
    }

    /// Builds the creation request, reading the current state of every object that the spec refers to.
    async fn build_create_request(
        &self,
        desired: &Desired<Container>,
        observed: &ContainerObservation,
    ) -> Result<NewContainer, StepError> {
        let spec = &desired.object.spec;
        let Some(image) = &observed.image else {
            let message = text!(
                ImageAbsent,
                "image {image_reference} is not present",
                image_reference = observed.image_reference
            );
            return Err(StepError::new(Reason::DependencyNotReady, message));
        };
        let grants = &observed.grants;
        if let Some(problem) = grants.problems.first() {
            return Err(StepError::new(problem.reason, problem.message.clone()));
        }
        if let Some(wait) = super::stack::wait_for_owner(desired, observed) {
            return Err(StepError::new(wait.reason, wait.message));
        }
        let mut labels = self.labels(desired);
        labels.extend(grants.device_label().map(|numbers| (DEVICE_NUMBERS.to_owned(), numbers)));
        let mut mounts = data_mounts(desired, observed)?;
        mounts.extend(grants.mounts.iter().cloned());
        mounts.extend(self.write_files(desired).await?);
        if desired.namespace() != SYSTEM {
            labels.extend(limits::default_labels(&observed.host));
        }
        let limit = |kind| limits::effective(kind, spec, &labels, &observed.host);
        Ok(NewContainer {
            name: self.backend_name(desired),
            image_id: image.id.clone(),
            image_reference: pinned(&observed.image_reference, &spec.image.digest),
            command: spec.command.clone(),
            entrypoint: spec.entrypoint.clone(),
            working_dir: spec.working_dir.clone(),
            user: spec.user.clone(),
            env: self.environment(desired)?,
            mounts,
            tmpfs: spec.tmpfs.iter().map(tmpfs_mount).collect(),
            read_only_root: spec.read_only_root,
            network: spec.networks.first().map(|link| self.attachment(desired, link)),
            host_network: spec.host_network,
            network_of: observed.stack_owner.as_ref().map(|owner| owner.id.clone()),
            health: spec.health.clone(),
            restart: spec.restart,
            stop_grace: grace(desired),
            stop_signal: spec.stop.signal.clone(),
            memory_bytes: limit(LimitKind::Memory),
            millicpus: limit(LimitKind::Cpu),
            runtime_options: RuntimeOptions {
                pids_limit: limit(LimitKind::Processes),
                ..grants.with_groups(&spec.runtime_options)
            },
            devices: grants.devices(spec),
            capabilities: spec.capabilities.clone(),
            ports: grants.ports.clone(),
            labels,
            init: spec.init,
            hostname: spec.hostname.clone(),
        })
    }

    /// Writes the mounted files and returns their mounts.
    async fn write_files(&self, desired: &Desired<Container>) -> Result<Vec<BindMount>, StepError> {
        let spec = &desired.object.spec;
        if spec.files.is_empty() {
            return Ok(Vec::new());
        }
        let files = self.desired_files(desired).await.map_err(unavailable_step)?;
        let files = files.map_err(|(reason, message)| StepError::new(reason, message))?;
        let paths = self.backends.instance_files.write_mounted_files(&files).await.map_err(step_error)?;
        Ok(file_mounts(spec, &paths))
    }

    pub(super) fn environment(
        &self,
        desired: &Desired<Container>,
    ) -> Result<BTreeMap<String, String>, StepError> {
        let resolve = |variable| match resolve_env(&self.store, desired, variable) {
            Ok((value, _)) => Ok((variable.name.clone(), value)),
            Err(message) => Err(StepError::new(Reason::SecretNotFound, message)),
        };
        desired.object.spec.env.iter().map(resolve).collect()
    }

    /// Hearth's own labels replace labels of the same name from the compose file.
    fn labels(&self, desired: &Desired<Container>) -> BTreeMap<String, String> {
        let spec = &desired.object.spec;
        let mut labels: BTreeMap<String, String> =
            spec.labels.iter().map(|label| (label.name.clone(), label.value.clone())).collect();
        labels.extend(self.naming.labels(desired, &self.store, &spec_hash(spec)));
        let secret = spec.env.iter().filter(|variable| variable.secrets().next().is_some());
        let names: Vec<&str> = secret.map(|variable| variable.name.as_str()).collect();
        labels.insert(SECRET_ENV.to_owned(), names.join(" "));
        let ulimits: Vec<&str> =
            spec.runtime_options.ulimits.iter().map(|limit| limit.name.as_str()).collect();
        labels.insert(ULIMITS.to_owned(), ulimits.join(" "));
        labels.insert(TYPE.to_owned(), format!("{:?}", spec.r#type));
        labels
    }
}

fn data_mounts(
    desired: &Desired<Container>,
    observed: &ContainerObservation,
) -> Result<Vec<BindMount>, StepError> {
    let mount = |mount: &hearth_kinds::container::Mount| {
        let path = observed.volumes.get(&mount.volume).cloned();
        let path = path.unwrap_or_else(|| {
            Err(text!(VolumeNotObserved, "The state of volume {volume} is unknown", volume = mount.volume))
        });
        let host_path = path.map_err(|message| StepError::new(Reason::DependencyNotReady, message))?;
        Ok(BindMount { host_path, path: mount.path.clone(), read_only: mount.read_only })
    };
    desired.object.spec.mounts.iter().map(mount).collect()
}

pub(super) fn unavailable_step(error: Unavailable) -> StepError {
    StepError::new(Reason::BackendUnavailable, error.0)
}

/// The same uid as [`Desired::owner_uid`], for a stored object.
fn owner_uid(object: &Object) -> &str {
    let label = object.metadata.labels.as_ref().and_then(|labels| labels.get(OWNER_UID));
    object.owners().next().or(label.map(String::as_str)).unwrap_or_else(|| object.uid())
}

/// How long to wait for a container to stop. It may have been created with a longer grace period than allowed, for
/// example by an earlier version.
pub(super) fn allowed_grace(created_with: Option<Duration>) -> Duration {
    created_with.unwrap_or(DEFAULT_GRACE).min(MAX_STOP_GRACE)
}

pub(super) fn grace(desired: &Desired<Container>) -> Duration {
    u64::try_from(desired.object.spec.stop.grace_seconds).map_or(DEFAULT_GRACE, Duration::from_secs)
}
