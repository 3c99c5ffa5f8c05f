//! Images of a container engine: inspect, pull and remove.

use std::collections::BTreeMap;

use async_trait::async_trait;

use crate::BackendError;
use crate::archive::Archive;

#[async_trait]
pub trait Images: Send + Sync {
    /// The local image for a reference (tag, `name@digest` or id); `None` if there is none.
    async fn inspect(&self, reference: &str) -> Result<Option<ObservedImage>, BackendError>;

    /// Pulls an image and reports progress. A pull may take long, has no timeout of its own, and is cancelled by dropping
    /// the future.
    ///
    /// Returns [`BackendError::Rejected`] if the registry does not know the image, and [`BackendError::Failed`] if the
    /// registry cannot be reached.
    async fn pull(
        &self,
        reference: &str,
        progress: &(dyn Fn(PullProgress) + Send + Sync),
    ) -> Result<(), BackendError>;

    /// User and group id of a container's first process; `None` if the image is absent.
    ///
    /// `user` overrides the image's user, as in `docker run --user`. Names are resolved with the image's `/etc/passwd`
    /// and `/etc/group`; an unknown name returns [`BackendError::Rejected`].
    async fn run_user(&self, reference: &str, user: Option<&str>) -> Result<Option<RunUser>, BackendError>;

    /// A directory of an image; `None` if the image has no directory at this path. Returns
    /// [`BackendError::NotFound`] if the image is absent.
    async fn read_directory(&self, image_id: &str, path: &str) -> Result<Option<Archive>, BackendError>;

    /// Removes a local reference, and the image with its last reference. Returns [`BackendError::Conflict`] while a
    /// container uses the image.
    async fn remove(&self, reference: &str) -> Result<(), BackendError>;
}

/// A local image.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ObservedImage {
    /// `sha256:` and hexadecimal digits.
    pub id: String,
    /// The manifest digest in the reference's repository; `None` if the image was neither pulled nor pushed.
    pub digest: Option<String>,
    pub size_bytes: i64,
    /// Paths declared as volumes, sorted. Without a mount, data written there is deleted with the container.
    pub volumes: Vec<String>,
    /// Exposed TCP ports, sorted.
    pub exposed_ports: Vec<u16>,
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
