//! Images of a container engine: inspect, pull, remove, and find newer versions.

use std::collections::BTreeMap;

use hearth_backend_macros::backend;

use crate::BackendError;
use crate::archive::Archive;

#[backend(Engine)]
pub trait Images: Send + Sync {
    /// The local image for a reference (tag, `name@digest` or id); `None` if there is none. An earlier version of a tag
    /// is still found as `name@digest`.
    #[read(InspectImage, target = reference)]
    async fn inspect(&self, reference: &str) -> Result<Option<ObservedImage>, BackendError>;

    /// Pulls an image and reports progress. A pull may take long, has no timeout of its own, and is cancelled by dropping
    /// the future.
    ///
    /// Returns [`BackendError::Rejected`] if the registry does not know the image, and [`BackendError::Failed`] if the
    /// registry cannot be reached.
    #[write(PullImage, target = reference)]
    async fn pull(
        &self,
        reference: &str,
        credentials: Option<&RegistryCredentials>,
        progress: &(dyn Fn(PullProgress) + Send + Sync),
    ) -> Result<(), BackendError>;

    /// The digest that a tag has in its registry, if that is another image for this machine than the digest `current`.
    /// Nothing is pulled. A reference with a digest has no newer version. The errors are those of [`Images::pull`].
    #[read(FindNewerImage, target = reference, needs_declaration)]
    async fn find_newer(
        &self,
        reference: &str,
        current: &str,
        credentials: Option<&RegistryCredentials>,
    ) -> Result<Option<String>, BackendError>;

    /// All tags in the repository of `reference`, in no order. The errors are those of [`Images::pull`].
    #[read(FindNewerImage, target = reference)]
    async fn list_tags(
        &self,
        reference: &str,
        credentials: Option<&RegistryCredentials>,
    ) -> Result<Vec<String>, BackendError>;

    /// Whether the local image `digest` came from the registry of `reference`. The containerd image store gives every
    /// image a digest, also one that was built on this machine under a name that belongs to a stranger in the registry.
    #[read(FindNewerImage, target = digest, needs_declaration)]
    async fn is_published(
        &self,
        reference: &str,
        digest: &str,
        credentials: Option<&RegistryCredentials>,
    ) -> Result<bool, BackendError>;

    /// User and group id of a container's first process; `None` if the image is absent.
    ///
    /// `user` overrides the image's user, as in `docker run --user`. Names are resolved with the image's `/etc/passwd`
    /// and `/etc/group`; an unknown name returns [`BackendError::Rejected`].
    #[read(FindRunUser, target = reference, needs_declaration)]
    async fn run_user(&self, reference: &str, user: Option<&str>) -> Result<Option<RunUser>, BackendError>;

    /// The text of an image's `/etc/os-release`; `None` if the image or the file is absent.
    #[read(ReadOsRelease, target = reference, needs_declaration)]
    async fn read_os_release(&self, reference: &str) -> Result<Option<String>, BackendError>;

    /// A directory of an image; `None` if the image has no directory at this path. Returns
    /// [`BackendError::NotFound`] if the image is absent.
    #[read(ReadImageDirectory, target = image_id, needs_declaration, stream)]
    async fn read_directory(&self, image_id: &str, path: &str) -> Result<Option<Archive>, BackendError>;

    /// Removes a local reference, and the image with its last reference. Returns [`BackendError::Conflict`] while a
    /// container uses the image, and if a digest cannot be removed without a tag.
    #[write(RemoveImage, target = reference)]
    async fn remove(&self, reference: &str) -> Result<(), BackendError>;
}

/// An account at a registry. Without `Debug`, so that it cannot be logged.
#[derive(Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct RegistryCredentials {
    pub username: String,
    pub password: String,
}

/// The registry of names without one.
pub const DOCKER_HUB: &str = "docker.io";

/// Splits a name into its registry and the full path in it, by Docker's rules.
pub fn split_registry(name: &str) -> (&str, String) {
    let (registry, path) = match name.split_once('/') {
        Some(("index.docker.io", path)) => (DOCKER_HUB, path),
        Some((host, path)) if host.contains(['.', ':']) || host == "localhost" => (host, path),
        _ => (DOCKER_HUB, name),
    };
    let official = if registry == DOCKER_HUB && !path.contains('/') { "library/" } else { "" };
    (registry, format!("{official}{path}"))
}

/// Whether the error of a pull says that the registry limits the rate of requests.
pub fn is_rate_limited(message: &str) -> bool {
    message.to_lowercase().replace(' ', "").contains("toomanyrequests")
}

/// A local image.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ObservedImage {
    /// `sha256:` and hexadecimal digits.
    pub id: String,
    /// The manifest digest in the reference's repository; `None` if the image was neither pulled nor pushed. In the
    /// containerd image store every image has one, and it equals the id.
    pub digest: Option<String>,
    pub size_bytes: i64,
    /// Paths declared as volumes, sorted. Without a mount, data written there is deleted with the container.
    pub volumes: Vec<String>,
    /// Exposed TCP ports, sorted.
    pub exposed_ports: Vec<u16>,
    /// `false` also if it disables the health check of its base image.
    pub has_health_check: bool,
    pub command: Vec<String>,
    pub env: BTreeMap<String, String>,
}

/// The user of a container's first process.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct RunUser {
    pub uid: u32,
    pub gid: u32,
}

/// Progress of a pull.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PullProgress {
    pub done_bytes: i64,
    /// Grows while the pull learns the sizes of further layers.
    pub total_bytes: i64,
}
