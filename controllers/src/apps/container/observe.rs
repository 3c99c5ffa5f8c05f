//! Gathers everything that the Container controller needs before it plans: Docker's inspection of one container, and
//! the state of the image, secrets, volumes, networks and other containers that it depends on.
//!
//! "The object" is the Container object, which declares the desired state, and "the container" is the real one in
//! Docker. Secret values are replaced by keyed hashes, so an observation never contains a secret.

use std::collections::{BTreeMap, BTreeSet};

use futures::future::try_join3;
use hearth_backends::containers::{Health, HostInfo, ImageDefaults, ListedContainer, ObservedContainer};
use hearth_backends::images::ObservedImage;
use hearth_backends::volumes::DataDirState;
use hearth_engine::controller::{Desired, Unavailable};
use hearth_engine::{Key, Store};
use hearth_kinds::baseline::Baseline;
use hearth_kinds::container::{
    ContainerType, DependencyCondition, EnvVar, InitialSecret, LastExit, LastRun, NameServers,
};
use hearth_kinds::fields::SecretKeyRef;
use hearth_kinds::mail_server::password_reference;
use hearth_kinds::{Container, Network, Volume};
use hearth_meta::{ObjectRef, Resource, Summary, Text, labels, text};

use super::ContainerController;
use super::crashes::{CrashHistory, crash_history};
use super::grants::ResolvedGrants;
use super::known_images::FoundImage;
use super::mounted_files::{Blocker, MountedFilesState};
use super::outside_data::OutsideData;
use super::own_hosts::needs_new_hosts;
use super::readiness::Readiness;
use super::runs::may_complete;
use super::stack::StackOwner;
use super::user::UserProblem;
use crate::apps::app::Journal;
use crate::apps::completed_jobs::{self, CompletedJob};
use crate::apps::mail_server;
use crate::apps::volume::data_dir;
use crate::support::errors::unavailable;
use crate::support::naming::{Ownership, ownership};
use crate::support::secrets::secret_value;
use crate::support::typed::ResourceExt;

/// Observed state of a container.
#[derive(Debug)]
pub struct ContainerObservation {
    /// The container with the name of this object. Secret values in its environment are replaced by keyed
    /// hashes.
    pub(super) container: Option<ObservedContainer>,
    /// Whether Hearth created the container for this object, or something else has taken the name.
    pub(super) ownership: Ownership,
    /// The settings that Docker altered when it created or started the container. They don't count as manual changes.
    pub(super) baseline: Option<Baseline>,
    /// The image with the spec's digest, if Docker has it.
    pub(super) image: Option<ObservedImage>,
    /// The reference of the image, for messages.
    pub(super) image_reference: String,
    /// The image's default settings, such as its command. They are known only if the container exists.
    pub(super) image_defaults: Option<ImageDefaults>,
    /// Desired environment variables by name, or why a value is missing.
    pub(super) env: BTreeMap<String, Result<EnvValue, Text>>,
    /// Hashes of the Secret values that the container stores on its first start, if it is a database server.
    pub(super) initial_secrets: Vec<InitialSecret>,
    /// Host paths of the mounted Volumes by name, or why the container must not start with a Volume.
    pub(super) volumes: BTreeMap<String, Result<String, Text>>,
    /// Paths in the container that still show a directory or file that is no longer at its host path.
    pub(super) replaced_mounts: Vec<String>,
    /// The mounted files, or why they cannot be written yet.
    pub(super) files: Result<MountedFilesState, Blocker>,
    /// Whether mounted files remain on the host although the object has no container.
    pub(super) has_leftover_files: bool,
    /// The files that the container wrote outside its volumes.
    pub(super) outside_data: OutsideData,
    /// The shared folders, devices and host ports that the container may use.
    pub(super) grants: ResolvedGrants,
    /// Networks by the name of their Network object.
    pub(super) networks: BTreeMap<String, NetworkRef>,
    /// The container whose network this one shares (`network_mode: service:…`).
    pub(super) stack_owner: Option<StackOwner>,
    /// Whether the container is stopped, and has to be recreated to get its app's current hostnames in `/etc/hosts`.
    pub(super) needs_new_hosts: bool,
    pub(super) name_servers: Option<NameServers>,
    pub(super) unmet_dependencies: Vec<UnmetDependency>,
    /// The names of the container's environment variables whose values were replaced by hashes.
    pub(super) hidden_variables: BTreeSet<String>,
    /// Set if the container's user doesn't exist in the image, or cannot write to a volume.
    pub(super) user_problem: Option<UserProblem>,
    pub(super) host: HostInfo,
    pub(super) crashes: CrashHistory,
    pub(super) last_exit: Option<LastExit>,
    pub(super) readiness: Readiness,
    /// The grace period that replaces the default while a backup or an update stops the app.
    pub(super) maintenance_grace: Option<std::time::Duration>,
    /// Whether the app's requests have to be held before the container is replaced.
    pub(super) needs_hold: bool,
    /// How the container last exited. Only set for a container that is done once it exits successfully, such as a job.
    pub(super) last_run: Option<LastRun>,
    /// The job's entry in the app's on-disk record of completed jobs. Only read if the status shows no completion.
    pub(super) recorded_completion: Option<CompletedJob>,
    /// Containers that Hearth created for this object and a user has renamed. Only listed if none has the right name.
    pub(super) renamed_containers: Vec<ListedContainer>,
}

/// The desired value of an environment variable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum EnvValue {
    Plain(String),
    /// A keyed hash.
    Secret(String),
}

/// A network that the container should be connected to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct NetworkRef {
    pub(super) backend_name: String,
    /// Its id in Docker; `None` while it does not exist.
    pub(super) id: Option<String>,
}

/// A dependency whose condition is not met yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct UnmetDependency {
    pub(super) container: String,
    pub(super) condition: DependencyCondition,
    /// The dependency has to become healthy but has no health check, so it never will.
    pub(super) lacks_health_check: bool,
}

impl UnmetDependency {
    pub(super) fn reference(&self, namespace: &str) -> ObjectRef {
        ObjectRef::namespaced("Container", namespace, &self.container)
    }
}

impl ContainerController {
    pub(super) async fn observe_with_image(
        &self,
        desired: &Desired<Container>,
        image: impl Future<Output = Result<FoundImage, Unavailable>>,
    ) -> Result<ContainerObservation, Unavailable> {
        let spec = &desired.object.spec;
        let name = self.backend_name(desired);
        let container = async { self.backends.containers.inspect(&name).await.map_err(unavailable) };
        // These run in parallel, because Docker responds slowly for a container that has just exited.
        let (mut container, (image, image_reference), mut volumes) =
            try_join3(container, image, self.volumes(desired)).await?;
        let env = spec.env.iter().map(|env| (env.name.clone(), self.desired_env(desired, env))).collect();
        let hidden_variables =
            container.as_mut().map(|container| self.hide_secrets(&env, container)).unwrap_or_default();
        let baseline = container.as_mut().and_then(|container| self.apply_baseline(desired, container));
        let renamed_containers =
            if container.is_none() { self.renamed_containers(desired).await? } else { Vec::new() };
        let ownership = container
            .as_ref()
            .map_or(Ownership::Foreign, |container| ownership(&container.labels, desired.uid(), &self.store));
        // The container of an earlier object with this name mounts its files from the same place.
        let exists =
            matches!(ownership, Ownership::Current | Ownership::Previous) || !renamed_containers.is_empty();
        let probed = container.as_mut().filter(|_| ownership == Ownership::Current);
        let readiness = self.observe_readiness(desired, probed).await?;
        let own_container = container.as_ref().filter(|_| ownership == Ownership::Current);
        let has_image =
            own_container.zip(image.as_ref()).is_some_and(|(own, image)| own.image_id == image.id);
        if !has_image && self.is_other_version(desired).await? {
            let message =
                text!(DataOfOtherVersion, "The container's data belongs to a different version of the app");
            volumes.values_mut().for_each(|volume| *volume = Err(message.clone()));
        }
        let grants = self.resolve_grants(desired, container.as_ref().filter(|_| exists)).await?;
        let history = own_container.map(|container| crash_history(desired, container, grants.is_lost));
        let mut crashes = history.unwrap_or_default();
        crashes.is_recovering &= readiness.awaited_port().is_none();
        let observed = ContainerObservation {
            needs_hold: false,
            maintenance_grace: own_container
                .and_then(|_| super::grace::find_maintenance_grace(&self.store, desired, !has_image)),
            last_exit: self.last_exit(desired, own_container).await,
            last_run: self.last_run(desired, own_container).await?,
            replaced_mounts: self.find_replaced_mounts(own_container).await,
            outside_data: self.observe_outside_data(desired, own_container).await,
            user_problem: self.find_user_problem(desired, image.as_ref(), own_container).await?,
            needs_new_hosts: own_container.is_some_and(|own| needs_new_hosts(&self.store, desired, own)),
            name_servers: self.observe_name_servers(desired, own_container).await,
            host: self.host_info().await?,
            ownership,
            baseline,
            image_defaults: container.as_ref().map(|container| container.image.clone()),
            image,
            image_reference,
            env,
            initial_secrets: super::initial_secrets::observe(&self.store, desired),
            volumes,
            files: self.observe_mounted_files(desired).await?,
            has_leftover_files: !exists && self.has_mounted_files(desired).await?,
            grants,
            networks: self.networks(desired)?,
            stack_owner: self.find_stack_owner(desired).await?,
            unmet_dependencies: unmet_dependencies(&self.store, desired)?,
            hidden_variables,
            renamed_containers,
            crashes,
            readiness,
            recorded_completion: self.recorded_completion(desired, own_container).await?,
            container,
        };
        Ok(ContainerObservation { needs_hold: self.needs_hold(desired, &observed), ..observed })
    }

    /// A restored store has Containers from before an update, until the App controller corrects them.
    async fn is_other_version(&self, desired: &Desired<Container>) -> Result<bool, Unavailable> {
        let (metadata, spec) = (&desired.object.metadata, &desired.object.spec);
        let has_app = metadata.owner_references.iter().flatten().any(|owner| owner.kind == "App");
        let service = metadata.labels.as_ref().and_then(|labels| labels.get(labels::SERVICE));
        let Some(service) = service.filter(|_| has_app && !desired.deleting && !spec.mounts.is_empty())
        else {
            return Ok(false);
        };
        let files =
            self.backends.instance_files.load_files(desired.owner_uid()).await.map_err(unavailable)?;
        let journal = Journal::parse(&files.unwrap_or_default()).map_err(Unavailable)?;
        Ok(journal.required_digest(service).is_some_and(|digest| *digest != spec.image.digest))
    }

    /// A damaged file in the instance folder is an error. If it were ignored, a completed job would run
    /// again.
    async fn recorded_completion(
        &self,
        desired: &Desired<Container>,
        container: Option<&ObservedContainer>,
    ) -> Result<Option<CompletedJob>, Unavailable> {
        let is_running_service = desired.object.spec.r#type == ContainerType::Service
            && container.is_some_and(|container| container.state.running);
        let status = desired.object.status.as_ref();
        let is_completed = status.is_some_and(|status| status.completed_for.is_some());
        if desired.deleting || !may_complete(&desired.object.spec) || is_completed || is_running_service {
            return Ok(None);
        }
        let files =
            self.backends.instance_files.load_files(desired.owner_uid()).await.map_err(unavailable)?;
        let mut jobs = completed_jobs::parse(&files.unwrap_or_default()).map_err(Unavailable)?;
        Ok(jobs.remove(desired.name()))
    }

    fn desired_env(&self, desired: &Desired<Container>, env: &EnvVar) -> Result<EnvValue, Text> {
        match resolve_env(&self.store, desired, env)? {
            (value, false) => Ok(EnvValue::Plain(value)),
            (value, true) => Ok(EnvValue::Secret(self.store.keyed_hash(value.as_bytes()))),
        }
    }

    /// Hashes the value of every variable that is or was secret: in the current spec, in the spec that the
    /// container was created from, or unknown to both the spec and the image.
    fn hide_secrets(
        &self,
        env: &BTreeMap<String, Result<EnvValue, Text>>,
        container: &mut ObservedContainer,
    ) -> BTreeSet<String> {
        let was_secret: BTreeSet<&str> = container
            .labels
            .get(labels::SECRET_ENV)
            .map(|names| names.split(' ').collect())
            .unwrap_or_default();
        let mut hidden = BTreeSet::new();
        for (name, value) in &mut container.env {
            let is_plain = match env.get(name) {
                Some(Ok(EnvValue::Plain(_))) => true,
                Some(_) => false,
                None => container.image.env.contains_key(name),
            };
            if !is_plain || was_secret.contains(name.as_str()) {
                *value = self.store.keyed_hash(value.as_bytes());
                hidden.insert(name.clone());
            }
        }
        hidden
    }

    /// A renamed container still runs on the same data. A second container beside it would damage that data.
    async fn renamed_containers(
        &self,
        desired: &Desired<Container>,
    ) -> Result<Vec<ListedContainer>, Unavailable> {
        let name = self.backend_name(desired);
        let listed = self.backends.containers.list(Some(desired.uid())).await.map_err(unavailable)?;
        let is_own = |container: &ListedContainer| {
            ownership(&container.labels, desired.uid(), &self.store) == Ownership::Current
        };
        let (with_name, renamed): (Vec<_>, Vec<_>) =
            listed.into_iter().filter(is_own).partition(|container| container.name == name);
        // The inspection found none. One of the two answers is outdated, so the state is unknown.
        if !with_name.is_empty() {
            return Err(Unavailable(text!(
                ContainerNotInspectable,
                "Docker lists container {name} but cannot inspect it"
            )));
        }
        Ok(renamed)
    }

    async fn volumes(
        &self,
        desired: &Desired<Container>,
    ) -> Result<BTreeMap<String, Result<String, Text>>, Unavailable> {
        let mut volumes = BTreeMap::new();
        for mount in &desired.object.spec.mounts {
            volumes.insert(mount.volume.clone(), self.volume(desired, &mount.volume).await?);
        }
        Ok(volumes)
    }

    /// The host path of a Volume, read from the disk because the status in the store may be outdated.
    async fn volume(
        &self,
        desired: &Desired<Container>,
        name: &str,
    ) -> Result<Result<String, Text>, Unavailable> {
        let Some(volume) = find_object::<Volume>(&self.store, desired.namespace(), name)? else {
            return Ok(Err(text!(VolumeDoesNotExist, "Volume {name} does not exist")));
        };
        // Until the status records that the directory was created, data that is written to it and lost in a
        // crash would look like a directory that was never created.
        let is_recorded = volume.status.as_ref().is_some_and(|status| status.made_at.is_some());
        Ok(match self.backends.volumes.inspect(&data_dir(&volume)).await.map_err(unavailable)? {
            DataDirState::Present(dir) if dir.marker.as_deref() == Some(volume.uid()) => {
                if is_recorded {
                    Ok(dir.host_path)
                } else {
                    Err(text!(VolumeAwaited, "Waiting for volume {name}"))
                }
            }
            DataDirState::Absent if !is_recorded => Err(text!(VolumeAwaited, "Waiting for volume {name}")),
            DataDirState::Present(_) | DataDirState::Absent => {
                Err(text!(VolumeDataMissing, "The data directory for volume {name} is missing"))
            }
            DataDirState::DiskMissing(disk) => Err(text!(DiskAwaited, "Waiting for disk {disk}")),
            DataDirState::Unsafe(found) => Err(text!(
                VolumeDataUnsafe,
                "The data directory for volume {name} is unsafe: found {found} in its place",
                found = Text::detail(found)
            )),
        })
    }

    pub(super) fn networks(
        &self,
        desired: &Desired<Container>,
    ) -> Result<BTreeMap<String, NetworkRef>, Unavailable> {
        let mut networks = BTreeMap::new();
        for link in &desired.object.spec.networks {
            let (namespace, name) = link.target(desired.namespace());
            let network = find_object::<Network>(&self.store, namespace, name)?;
            let id = network.filter(|network| !network.is_terminating()).and_then(|n| n.status?.network_id);
            let backend_name = self.naming.network_name(desired.namespace(), link);
            networks.insert(link.name.clone(), NetworkRef { backend_name, id });
        }
        Ok(networks)
    }
}

pub(super) fn find_object<K: Resource>(
    store: &Store,
    namespace: &str,
    name: &str,
) -> Result<Option<K>, Unavailable> {
    let object = store.get(&Key::new(K::kind(&()), namespace, name));
    object.map(|object| object.typed::<K>()).transpose().map_err(Unavailable)
}

/// The value of a variable, and whether it contains a secret.
///
/// # Errors
/// Which secret is missing.
pub(super) fn resolve_env(
    store: &Store,
    desired: &Desired<Container>,
    env: &EnvVar,
) -> Result<(String, bool), Text> {
    let Some(source) = &env.value_from else { return Ok((env.value.clone().unwrap_or_default(), false)) };
    if let Some(secret) = &source.secret_key_ref {
        return Ok((resolve_secret(store, desired, secret)?, true));
    }
    let mut value = String::new();
    for part in &source.parts {
        match &part.secret_key_ref {
            Some(secret) => value.push_str(&resolve_secret(store, desired, secret)?),
            None => value.push_str(part.text.as_deref().unwrap_or_default()),
        }
    }
    Ok((value, true))
}

/// The permission is checked here, because a member or a joined machine could write a reference to the mail password.
///
/// # Errors
/// Why the container does not get the value.
pub(super) fn resolve_secret(
    store: &Store,
    desired: &Desired<Container>,
    secret: &SecretKeyRef,
) -> Result<String, Text> {
    if *secret != password_reference() {
        return secret_value(store, desired.namespace(), secret);
    }
    let app = store.by_uid(desired.owner_uid()).filter(|app| mail_server::is_granted(app));
    app.and_then(|_| mail_server::find_password(store)).ok_or_else(|| {
        text!(
            MailPasswordWithheld,
            "The app does not have permission to send email, or no password is set for the SMTP server"
        )
    })
}

pub(super) fn unmet_dependencies(
    store: &Store,
    desired: &Desired<Container>,
) -> Result<Vec<UnmetDependency>, Unavailable> {
    let mut unmet = Vec::new();
    for dependency in &desired.object.spec.depends_on {
        let container = find_object::<Container>(store, desired.namespace(), &dependency.container)?;
        if !is_met(container.as_ref(), dependency.condition) {
            let is_started = is_met(container.as_ref(), DependencyCondition::Started);
            let health = container.and_then(|container| container.status?.health);
            let needs_health = dependency.condition == DependencyCondition::Healthy;
            unmet.push(UnmetDependency {
                container: dependency.container.clone(),
                condition: dependency.condition,
                lacks_health_check: needs_health && is_started && health.is_none(),
            });
        }
    }
    Ok(unmet)
}

fn is_met(container: Option<&Container>, condition: DependencyCondition) -> bool {
    let Some(status) = container.and_then(ResourceExt::current_status) else { return false };
    let is_running = status.state.as_deref() == Some("running");
    let is_completed = status.completed_at.is_some();
    match condition {
        DependencyCondition::Started => is_running || is_completed,
        DependencyCondition::Healthy => {
            is_running && status.health.as_deref() == Some(Health::Healthy.as_str())
        }
        DependencyCondition::Completed => is_completed && status.common.summary == Some(Summary::Ready),
    }
}
