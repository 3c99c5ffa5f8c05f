//! [`Images`] of the fake machine, and its registry.
//!
//! The registry has every image by default. An image depends only on its reference and on how often a new version was
//! published.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;
use hearth_backends::archive::{Archive, empty_directory};
use hearth_backends::containers::ImageDefaults;
use hearth_backends::images::{
    Images, ObservedImage, PullProgress, RegistryCredentials, RunUser, SOURCE_LABEL,
};
use hearth_backends::{Backend, BackendError, BackendEvent, Op};
use hearth_kinds::container::HealthCheck;
use serde::{Deserialize, Serialize};

use crate::families::{Family, find_account};
use crate::machine::Machine;
use crate::state::{State, fingerprint};

mod registry;
mod store;

pub(crate) use registry::Registry;
pub use store::ImageStore;

const PULL_STEPS: i64 = 5;
const DEFAULT_SYSTEM: &str = "ID=debian\nVERSION_ID=\"12\"\n";

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Image {
    pub(crate) id: String,
    /// Such as `postgres:17`.
    tags: BTreeSet<String>,
    /// By repository.
    digests: BTreeMap<String, String>,
    size_bytes: i64,
    /// The name and tag under which it was pulled first.
    #[serde(default)]
    origin: String,
    /// No registry has it.
    #[serde(default)]
    is_built: bool,
    defaults: Defaults,
    pub(crate) labels: BTreeMap<String, String>,
}

impl Image {
    pub(crate) fn family(&self) -> Option<Family> {
        Family::of_image(&self.origin)
    }

    pub(crate) fn has_tag(&self, tag: &str) -> bool {
        self.tags.contains(tag)
    }

    /// The image's `repository@digest` names, unless it has a tag.
    pub(crate) fn list_untagged_names(&self) -> impl Iterator<Item = String> {
        let digests = self.digests.iter().filter(|_| self.tags.is_empty());
        digests.map(|(repository, digest)| format!("{repository}@{digest}"))
    }
}

/// What the image sets for its containers.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Defaults {
    command: Vec<String>,
    entrypoint: Vec<String>,
    working_dir: String,
    user: String,
    env: BTreeMap<String, String>,
    health_check: Option<HealthCheck>,
    stop_signal: String,
    volumes: Vec<String>,
    #[serde(default)]
    exposed_ports: Vec<u16>,
}

/// A parsed reference, shortened like Docker does.
struct Reference {
    /// Empty for an id.
    repository: String,
    tag: Option<String>,
    /// A digest or an image id.
    digest: Option<String>,
}

impl Reference {
    fn parse(text: &str) -> Result<Self, BackendError> {
        let invalid =
            || BackendError::Rejected(format!("{text:?} is not an image reference, such as postgres:17"));
        let is_plain = |c: char| c.is_ascii_alphanumeric() || "_.-/:@".contains(c);
        if text.is_empty() || !text.chars().all(is_plain) || text.contains("..") || text.starts_with('/') {
            return Err(invalid());
        }
        if is_digest(text) {
            return Ok(Self { repository: String::new(), tag: None, digest: Some(text.to_owned()) });
        }
        let (name, digest) = match text.split_once('@') {
            Some((name, digest)) if is_digest(digest) => (name, Some(digest.to_owned())),
            Some(_) => return Err(invalid()),
            None => (text, None),
        };
        let after_path = name.rfind('/').map_or(0, |slash| slash + 1);
        let (repository, tag) = match name[after_path..].rfind(':') {
            Some(colon) => (&name[..after_path + colon], Some(name[after_path + colon + 1..].to_owned())),
            None => (name, None),
        };
        let short = repository.strip_prefix("docker.io/").unwrap_or(repository);
        let short = short.strip_prefix("library/").unwrap_or(short);
        if short.is_empty() || short == "sha256" || tag.as_deref() == Some("") {
            return Err(invalid());
        }
        Ok(Self { repository: short.to_owned(), tag, digest })
    }

    /// The name with its tag, by default `latest`.
    fn tagged(&self) -> String {
        format!("{}:{}", self.repository, self.tag.as_deref().unwrap_or("latest"))
    }
}

impl Image {
    pub(crate) fn defaults(&self) -> ImageDefaults {
        let defaults = self.defaults.clone();
        ImageDefaults {
            command: defaults.command,
            entrypoint: defaults.entrypoint,
            working_dir: defaults.working_dir,
            user: defaults.user,
            env: defaults.env,
            health_check: defaults.health_check,
            stop_signal: defaults.stop_signal,
            volumes: defaults.volumes,
            exposed_ports: defaults.exposed_ports,
            labels: BTreeMap::new(),
        }
    }

    fn matches(&self, reference: &Reference) -> bool {
        match (&reference.digest, reference.repository.as_str()) {
            (Some(id), "") => self.id == *id,
            (Some(digest), repository) => self.digests.get(repository) == Some(digest),
            (None, _) => self.tags.contains(&reference.tagged()),
        }
    }

    /// Whether all names belong to one repository with at most one tag. Then removing a name removes the image, which
    /// Docker refuses while a container uses it.
    fn has_single_name(&self) -> bool {
        let repositories: BTreeSet<&str> =
            self.tags.iter().filter_map(|tag| Some(tag.rsplit_once(':')?.0)).collect();
        let is_same =
            |repository: &String| repositories.is_empty() || repositories.contains(repository.as_str());
        self.tags.len() <= 1 && self.digests.len() <= 1 && self.digests.keys().all(is_same)
    }
}

impl Defaults {
    pub(crate) fn from(defaults: ImageDefaults) -> Self {
        Self {
            command: defaults.command,
            entrypoint: defaults.entrypoint,
            working_dir: defaults.working_dir,
            user: defaults.user,
            env: defaults.env,
            health_check: defaults.health_check,
            stop_signal: defaults.stop_signal,
            volumes: defaults.volumes,
            exposed_ports: defaults.exposed_ports,
        }
    }

    /// The defaults of an image in the registry.
    fn of_registry(reference: &Reference) -> Self {
        let family = Family::of_image(&reference.tagged()).unwrap_or_default();
        let version = family.major_version.map(|major| ("PG_MAJOR".into(), major.to_string()));
        Self {
            user: if family.starts_as_root { String::new() } else { family.uid.to_string() },
            volumes: family.data.filter(|_| family.declares_volume).map(str::to_owned).into_iter().collect(),
            exposed_ports: family.port.into_iter().collect(),
            command: vec!["run".into()],
            working_dir: "/".into(),
            env: [("PATH".into(), "/usr/bin:/bin".into())].into_iter().chain(version).collect(),
            ..Self::default()
        }
    }
}

impl Machine {
    /// Publishes a new build of a tag whose `/etc/os-release` has this text.
    ///
    /// # Errors
    /// If the reference is invalid.
    pub fn publish_on_system(&self, reference: &str, os_release: &str) -> Result<(), BackendError> {
        let parsed = Reference::parse(reference)?;
        self.update(|state| {
            *state.registry.versions.entry(parsed.tagged()).or_default() += 1;
            let digest = state.registry.digest_of(&parsed);
            state.registry.systems.insert(digest, os_release.to_owned());
        });
        Ok(())
    }

    /// Gives the image a `HEALTHCHECK` that passes, once it is pulled. An invalid reference cannot be pulled, and is ignored.
    pub fn publish_with_health_check(&self, reference: &str) {
        self.update(|state| {
            state.registry.health_checks.extend(Reference::parse(reference).map(|it| it.tagged()))
        });
    }
}

#[async_trait]
impl Images for Machine {
    async fn inspect(&self, reference: &str) -> Result<Option<ObservedImage>, BackendError> {
        let parsed = Reference::parse(reference)?;
        self.call(Op::InspectImage, reference, |state| {
            let image = state.images.values().find(|image| image.matches(&parsed));
            Ok(image.map(|image| ObservedImage {
                id: image.id.clone(),
                digest: image.digests.get(&parsed.repository).cloned(),
                size_bytes: image.size_bytes,
                volumes: image.defaults.volumes.clone(),
                exposed_ports: image.defaults.exposed_ports.clone(),
                has_health_check: image.defaults.health_check.as_ref().is_some_and(HealthCheck::is_enabled),
                command: image.defaults.command.clone(),
                env: image.defaults.env.clone(),
                source: image.labels.get(SOURCE_LABEL).cloned(),
            }))
        })
        .await
    }

    async fn pull(
        &self,
        reference: &str,
        credentials: Option<&RegistryCredentials>,
        progress: &(dyn Fn(PullProgress) + Send + Sync),
    ) -> Result<(), BackendError> {
        let parsed = Reference::parse(reference)?;
        if parsed.repository.is_empty() {
            return Err(BackendError::Rejected(format!(
                "{reference} is an image id; only names can be pulled"
            )));
        }
        let delivery = self.begin_call(Op::PullImage).await?;
        let digest = self.update(|state| {
            state.count_write(Op::PullImage, reference);
            state.registry.check_available(reference, credentials).map(|()| state.registry.digest_of(&parsed))
        })?;
        let total_bytes = size_of(&digest);
        for step in 1..=PULL_STEPS {
            self.clock().sleep(self.pull_step()).await;
            progress(PullProgress { done_bytes: total_bytes * step / PULL_STEPS, total_bytes });
        }
        self.update(|state| store_image(state, &parsed, &digest, None));
        self.deliver(delivery, Ok(())).await
    }

    async fn find_newer(
        &self,
        reference: &str,
        current: &str,
        credentials: Option<&RegistryCredentials>,
    ) -> Result<Option<String>, BackendError> {
        let parsed = Reference::parse(reference)?;
        if parsed.digest.is_some() {
            return Ok(None);
        }
        self.call(Op::FindNewerImage, reference, |state| {
            if state.images.get(current).is_some_and(|image| image.is_built && image.digests.is_empty()) {
                return Ok(None);
            }
            state.registry.check_available(reference, credentials)?;
            Ok(Some(state.registry.digest_of(&parsed)).filter(|digest| digest != current))
        })
        .await
    }

    async fn list_tags(
        &self,
        reference: &str,
        credentials: Option<&RegistryCredentials>,
    ) -> Result<Vec<String>, BackendError> {
        let Reference { repository, tag, .. } = Reference::parse(reference)?;
        self.call(Op::FindNewerImage, reference, |state| {
            state.registry.check_available(reference, credentials)?;
            let published = state.registry.versions.keys().filter_map(|known| Reference::parse(known).ok());
            let others = published.filter(|known| known.repository == repository && known.tag != tag);
            Ok(others.filter_map(|known| known.tag).chain(tag.clone()).collect())
        })
        .await
    }

    async fn is_published(
        &self,
        reference: &str,
        digest: &str,
        credentials: Option<&RegistryCredentials>,
    ) -> Result<bool, BackendError> {
        let pinned = format!("{}@{digest}", Reference::parse(reference)?.repository);
        self.call(Op::FindNewerImage, reference, |state| {
            state.registry.check_available(reference, credentials)?;
            let is_built = state.images.get(digest).is_some_and(|image| image.is_built);
            Ok(!is_built && !state.registry.unknown.contains(&pinned))
        })
        .await
    }

    async fn run_user(&self, reference: &str, user: Option<&str>) -> Result<Option<RunUser>, BackendError> {
        let parsed = Reference::parse(reference)?;
        self.call(Op::FindRunUser, reference, |state| {
            let image = state.images.values().find(|image| image.matches(&parsed));
            image.map(|image| run_user(user.unwrap_or(&image.defaults.user))).transpose()
        })
        .await
    }

    async fn read_os_release(&self, reference: &str) -> Result<Option<String>, BackendError> {
        let parsed = Reference::parse(reference)?;
        self.call(Op::ReadOsRelease, reference, |state| {
            let Some(image) = state.images.values().find(|image| image.matches(&parsed)) else {
                return Ok(None);
            };
            let own = image.digests.values().find_map(|digest| state.registry.systems.get(digest));
            Ok(Some(own.map_or(DEFAULT_SYSTEM, String::as_str).to_owned()))
        })
        .await
    }

    async fn read_directory(&self, image_id: &str, path: &str) -> Result<Option<Archive>, BackendError> {
        self.check_reachable(Backend::Engine)?;
        let family = self.read_state(|state| state.images.get(image_id).map(Image::family));
        Ok(match family.ok_or_else(|| BackendError::NotFound(format!("no such image: {image_id}")))? {
            Some(Family { data, uid, .. }) if data == Some(path) => Some(empty_directory((uid, uid), 0o755)),
            _ => (path == "/tmp").then(|| empty_directory((0, 0), 0o1777)),
        })
    }

    async fn remove(&self, reference: &str) -> Result<(), BackendError> {
        let parsed = Reference::parse(reference)?;
        self.call(Op::RemoveImage, reference, |state| remove(state, &parsed)).await
    }
}

pub(crate) fn run_user(user: &str) -> Result<RunUser, BackendError> {
    let (user, group) = user.split_once(':').map_or((user, None), |(user, group)| (user, Some(group)));
    let id = |name: &str| {
        let id = find_account(name).or_else(|| name.parse().ok());
        id.ok_or_else(|| BackendError::Rejected(format!("the image has no user or group {name:?}")))
    };
    let uid = id(user)?;
    // Without a group, Docker uses the user's group in /etc/passwd, or 0.
    Ok(RunUser {
        uid,
        gid: group.map_or(Ok(if uid == 1000 || find_account(user).is_some() { uid } else { 0 }), id)?,
    })
}

pub(crate) fn find_image<'a>(state: &'a State, reference: &str) -> Option<&'a Image> {
    let reference = Reference::parse(reference).ok()?;
    state.images.values().find(|image| image.matches(&reference))
}

fn is_digest(text: &str) -> bool {
    text.strip_prefix("sha256:")
        .is_some_and(|hex| hex.len() == 64 && hex.chars().all(|c| c.is_ascii_hexdigit()))
}

/// Between 8 and 72 MiB, derived from the digest.
fn size_of(digest: &str) -> i64 {
    let mebibytes = digest.bytes().fold(0_i64, |sum, byte| sum + i64::from(byte)) % 64 + 8;
    mebibytes * 1024 * 1024
}

/// Adds an image like a completed pull.
pub(crate) fn store_image_as(
    state: &mut State,
    reference: &str,
    defaults: Option<(Defaults, BTreeMap<String, String>)>,
) -> Result<String, BackendError> {
    let parsed = Reference::parse(reference)?;
    let digest = state.registry.digest_of(&parsed);
    Ok(store_image(state, &parsed, &digest, defaults))
}

/// The tag under which the registry counts versions.
pub(crate) fn tagged(reference: &str) -> Result<String, BackendError> {
    Ok(Reference::parse(reference)?.tagged())
}

fn store_image(
    state: &mut State,
    reference: &Reference,
    digest: &str,
    defaults: Option<(Defaults, BTreeMap<String, String>)>,
) -> String {
    // All references with the same digest are the same image.
    let id = match state.image_store {
        ImageStore::Classic => format!("sha256:{}", fingerprint(&format!("image {digest}"))),
        ImageStore::Containerd => digest.to_owned(),
    };
    if reference.digest.is_none() {
        // The tag moves to the new image; the old one remains under its digest.
        for image in state.images.values_mut() {
            image.tags.remove(&reference.tagged());
        }
    }
    let health_check = serde_json::from_value(serde_json::json!({ "test": ["CMD", "true"] })).ok();
    let health_check = health_check.filter(|_| state.registry.health_checks.contains(&reference.tagged()));
    let image = state.images.entry(id.clone()).or_insert_with(|| Image {
        id: id.clone(),
        tags: BTreeSet::new(),
        digests: BTreeMap::new(),
        size_bytes: size_of(digest),
        origin: reference.tagged(),
        is_built: false,
        defaults: Defaults { health_check, ..Defaults::of_registry(reference) },
        labels: BTreeMap::new(),
    });
    image.digests.insert(reference.repository.clone(), digest.to_owned());
    if reference.digest.is_none() {
        image.tags.insert(reference.tagged());
    }
    if let Some((defaults, labels)) = defaults {
        (image.defaults, image.labels) = (defaults, labels);
    }
    let name = match &reference.digest {
        Some(digest) => format!("{}@{digest}", reference.repository),
        None => reference.tagged(),
    };
    state.emit(BackendEvent::Image { reference: name, action: "pull".into() });
    id
}

fn remove(state: &mut State, reference: &Reference) -> Result<(), BackendError> {
    let Some(image) = state.images.values().find(|image| image.matches(reference)).cloned() else {
        return Ok(());
    };
    let is_of_repository = |tag: &&String| tag.starts_with(&format!("{}:", reference.repository));
    if let Some(tag) = image.tags.iter().find(is_of_repository)
        && reference.digest.as_ref() == Some(&image.id)
    {
        return Err(BackendError::Conflict(format!("it also has the tag {tag}")));
    }
    let user = state.containers.values().find(|container| container.image_id == image.id);
    let is_last = reference.repository.is_empty() || image.has_single_name();
    if let Some(user) = user.filter(|_| is_last) {
        return Err(BackendError::Conflict(format!(
            "container {} is using its image {}",
            user.name, image.id
        )));
    }
    if reference.repository.is_empty() && !image.has_single_name() {
        return Err(BackendError::Conflict(format!(
            "image {} is referenced in several repositories",
            image.id
        )));
    }
    let Some(kept) = state.images.get_mut(&image.id) else { return Ok(()) };
    if reference.repository.is_empty() {
        (kept.tags, kept.digests) = Default::default();
    } else if reference.digest.is_some() {
        kept.digests.remove(&reference.repository);
    } else {
        kept.tags.remove(&reference.tagged());
        // Removing the last tag of a repository also removes its digest.
        let prefix = format!("{}:", reference.repository);
        if !kept.tags.iter().any(|tag| tag.starts_with(&prefix)) {
            kept.digests.remove(&reference.repository);
        }
    }
    let is_unreferenced = kept.tags.is_empty() && kept.digests.is_empty();
    state.emit(BackendEvent::Image { reference: image.id.clone(), action: "untag".into() });
    if is_unreferenced {
        state.images.remove(&image.id);
        state.emit(BackendEvent::Image { reference: image.id, action: "delete".into() });
    }
    Ok(())
}
