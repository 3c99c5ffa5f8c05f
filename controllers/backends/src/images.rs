//! The backend that pulls, inspects and removes Docker images, and checks their registries for newer versions.
//!
//! A `reference` is an image name as Docker accepts it, such as `postgres:17` or `postgres@sha256:...`.
//!
//! `#[backend(Engine)]` marks these as calls to Docker. `#[read]` and `#[write]` name each call for traces and tests.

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

    /// Returns the digest that the tag now has in its registry, or `None` if that is the same image as `current` for
    /// this machine's platform. Nothing is pulled. A reference with a digest has no newer version. The errors are those
    /// of [`Images::pull`].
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

    /// Returns whether the local image `digest` came from the registry of `reference`. Having a digest doesn't prove
    /// that, because the containerd image store also gives one to locally built images. In the registry, the name of
    /// such an image may belong to someone else.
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

/// The default registry, for image names that don't specify one.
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
    /// The value of [`SOURCE_LABEL`], which is untrusted text.
    pub source: Option<String>,
}

/// The OCI label with the URL of an image's source code.
pub const SOURCE_LABEL: &str = "org.opencontainers.image.source";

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
