//! Where the containerd image store, the default from Docker 29 on, differs from the classic one.
//!
//! - The id of an image is the digest of its manifest or index, and every tag implies `repository@id`.
//! - When its last tag moves on, an image has no name at all, and is found only by its id.
//! - Removing `repository@digest` also removes the tags of that repository.
//! - Nothing says whether an image was pulled or built.

use bollard::models::{ImageInspect, SystemInfo};
use bollard::query_parameters::InspectImageOptions;
use futures::FutureExt;
use hearth_backends::BackendError;
use hearth_backends::images::{DOCKER_HUB, split_registry};

use crate::client::Docker;
use crate::error::none_if_absent;
use crate::names::{Reference, shorten};

const CONTAINERD_DRIVER: &str = "io.containerd.snapshotter.v1";
/// Docker does not report it. It is the default of the system's containerd.
const CONTAINERD_ROOT: &str = "/var/lib/containerd";
/// Set by `docker load`, and never by a pull.
const NAME_ANNOTATION: &str = "io.containerd.image.name";

impl Docker {
    pub(super) async fn has_containerd_store(&self) -> Result<bool, BackendError> {
        Ok(is_containerd(&self.read(self.api.info()).await?))
    }

    pub(crate) async fn find_image(&self, name: &str) -> Result<Option<ImageInspect>, BackendError> {
        self.read(self.api.inspect_image(name, None::<InspectImageOptions>).map(none_if_absent)).await
    }

    /// The image that `repository@digest` named until its tag moved on.
    pub(super) async fn find_nameless(
        &self,
        reference: &Reference<'_>,
    ) -> Result<Option<ImageInspect>, BackendError> {
        let (Some(_), Some(digest)) = (reference.repository, reference.digest) else { return Ok(None) };
        let is_nameless = |image: &ImageInspect| {
            let has_name = image.repo_tags.iter().chain(&image.repo_digests).flatten().next().is_some();
            image.id.as_deref() == Some(digest) && !has_name
        };
        Ok(self.find_image(digest).await?.filter(is_nameless))
    }

    /// What to ask Docker to remove for a reference; `None` if it is absent.
    pub(super) async fn name_to_remove<'a>(
        &self,
        reference: &Reference<'a>,
    ) -> Result<Option<&'a str>, BackendError> {
        let (Some(repository), Some(digest)) = (reference.short_repository(), reference.digest) else {
            return Ok(Some(reference.text));
        };
        let Some(image) = self.find_image(reference.text).await? else {
            return Ok(self.find_nameless(reference).await?.map(|_| digest));
        };
        let is_tag_of_repository = |name: &&String| {
            !name.contains('@') && name.rsplit_once(':').is_some_and(|(name, _)| shorten(name) == repository)
        };
        match image.repo_tags.iter().flatten().find(is_tag_of_repository) {
            Some(tag) if image.id.as_deref() == Some(digest) => {
                Err(BackendError::Conflict(format!("it also has the tag {tag}")))
            }
            _ => Ok(Some(reference.text)),
        }
    }
}

fn is_containerd(info: &SystemInfo) -> bool {
    info.driver_status.iter().flatten().flatten().any(|value| value == CONTAINERD_DRIVER)
}

/// The directory of the host that holds images and containers.
pub(crate) fn data_root(info: &SystemInfo) -> String {
    // A containerd that Docker starts itself keeps its data in Docker's directory.
    let socket = info.containerd.as_ref().and_then(|containerd| containerd.address.as_deref());
    let is_own = socket.is_some_and(|socket| socket.contains("/docker/containerd/"));
    match is_containerd(info) && !is_own {
        true => CONTAINERD_ROOT.to_owned(),
        false => info.docker_root_dir.clone().unwrap_or_default(),
    }
}

/// Whether the image itself shows that it was not pulled from this repository, so that no registry has to be asked.
pub(super) fn is_made_here(repository: &str, image: &ImageInspect) -> bool {
    let Some(descriptor) = &image.descriptor else { return false };
    let is_loaded = descriptor.annotations.as_ref().is_some_and(|all| all.contains_key(NAME_ANNOTATION));
    // Docker Hub publishes its official images as an index of platforms.
    let (registry, path) = split_registry(repository);
    let is_official = registry == DOCKER_HUB && path.starts_with("library/");
    let is_index =
        descriptor.media_type.as_ref().is_some_and(|it| it.contains("index") || it.contains("list"));
    is_loaded || is_official && !is_index
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::{data_root, is_made_here};

    #[test]
    fn data_root_is_where_the_images_are() {
        let containerd = json!([["driver-type", "io.containerd.snapshotter.v1"]]);
        for (status, socket, expected) in [
            (&json!([["Backing Filesystem", "extfs"]]), "/run/containerd/containerd.sock", "/srv/docker"),
            (&containerd, "/run/containerd/containerd.sock", "/var/lib/containerd"),
            (&containerd, "/var/run/docker/containerd/containerd.sock", "/srv/docker"),
        ] {
            let info = json!({
                "DockerRootDir": "/srv/docker", "DriverStatus": status, "Containerd": { "Address": socket },
            });
            assert_eq!(data_root(&from_value(info).unwrap()), expected, "{status} {socket}");
        }
    }

    #[test]
    fn recognizes_loaded_images_and_builds_under_official_names() {
        let manifest = json!({ "mediaType": "application/vnd.oci.image.manifest.v1+json" });
        let index = json!({ "mediaType": "application/vnd.oci.image.index.v1+json" });
        let loaded = json!({ "annotations": { "io.containerd.image.name": "docker.io/anna/blog:1" } });
        for (repository, descriptor, expected) in [
            ("blog", &manifest, true),
            ("postgres", &index, false),
            ("anna/blog", &manifest, false),
            ("anna/blog", &loaded, true),
            ("blog", &json!(null), false),
        ] {
            let image = from_value(json!({ "Descriptor": descriptor })).unwrap();
            assert_eq!(is_made_here(repository, &image), expected, "{repository} {descriptor}");
        }
    }
}
