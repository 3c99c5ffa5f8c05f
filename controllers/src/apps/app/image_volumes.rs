//! Gives an app a persistent data directory for each path that its image declares with `VOLUME` and its compose file
//! does not mount, and for each path in `spec.extraVolumes`.
//!
//! Docker would keep that data in an anonymous volume, which is deleted with the container. It does so even if a parent
//! directory is mounted, so only a mount at exactly that path counts.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use hearth_charts::admit::{DataMount, Service};
use hearth_kinds::ImageStatus;
use hearth_meta::{Text, text};

use super::children::Children;
use super::grants::applies_to;
use super::image_pins::known_image_pins;
use super::render::Rendering;
use crate::apps::image::is_data_path;
use crate::support::naming::dns_label;

const MAX_LABEL_LENGTH: usize = 63;
/// The limit per service. Other apps wait while directories are created, so further paths only get a warning.
const MAX_DIRECTORIES: usize = 20;

/// Labels the Volumes of `spec.extraVolumes`, whose files existed before the Volume did.
pub(super) const EXTRA_VOLUME: &str = "hearth.dev/extra-volume";

/// Additional mounts by service.
pub(super) type ImageMounts = BTreeMap<String, Vec<DataMount>>;

/// Returns the data directory's name, such as `cache@data` for `/data` of the service `cache`.
pub(super) fn directory_name(service: &Service, path: &str) -> String {
    format!("{}@{}", service.name, dns_label(path.trim_matches('/'), MAX_LABEL_LENGTH))
}

/// Returns the mounts to add to each service.
pub(super) fn image_mounts(rendering: &Rendering<'_>, children: &Children) -> ImageMounts {
    let pins = known_image_pins(rendering, children).0;
    let mounts_of = |service: &Service| {
        let mut paths = declared_paths(rendering, children, service);
        // Until its image changes, an existing container gets no new mounts for the image's paths. If an earlier
        // version of Hearth created it, it has data in an anonymous volume, which a new mount would delete.
        if let Some(stored) = children.container(&rendering.container_name(&service.name))
            && pins.get(&service.name).is_none_or(|pin| *pin == stored.spec.image.digest)
        {
            let kept = stored.spec.mounts.iter().filter(|mount| {
                paths.contains(&mount.path)
                    || mount.volume == rendering.volume_name(&directory_name(service, &mount.path))
            });
            let folders = stored.spec.folders.iter().map(|folder| &folder.path);
            let others = folders
                .chain(stored.spec.tmpfs.iter().map(|tmpfs| &tmpfs.path))
                .filter(|path| paths.contains(*path));
            paths = kept.map(|mount| &mount.path).chain(others).cloned().collect();
        }
        paths.extend(extra_paths(rendering, service).cloned());
        let unmounted = paths.into_iter().filter(|path| !is_mounted(rendering, service, path));
        let mount =
            |target: String| DataMount { source: directory_name(service, &target), target, read_only: false };
        (service.name.clone(), unmounted.take(MAX_DIRECTORIES).map(mount).collect())
    };
    rendering.services().iter().map(mounts_of).collect()
}

fn extra_paths<'a>(
    rendering: &Rendering<'a>,
    service: &'a Service,
) -> impl Iterator<Item = &'a String> + use<'a> {
    let volumes = rendering.app().spec.extra_volumes.iter();
    volumes.filter(|volume| volume.service == service.name && !service.job).map(|volume| &volume.path)
}

/// Whether a data directory is one of `spec.extraVolumes`.
pub(super) fn is_extra(rendering: &Rendering<'_>, directory: &str) -> bool {
    let uses_directory =
        |service| extra_paths(rendering, service).any(|path| directory_name(service, path) == directory);
    rendering.services().iter().any(uses_directory)
}

/// Warnings about data that is still in an anonymous volume.
pub(super) fn unmounted_data(rendering: &Rendering<'_>, children: &Children, service: &Service) -> Vec<Text> {
    let is_kept = |path: &String| {
        is_mounted(rendering, service, path)
            || rendering.data_mounts(service).any(|mount| mount.target == *path)
    };
    let warning = |path: String| {
        text!(
            ImageDataUnmounted,
            "services.{name}: the image stores data in {path}, but nothing is mounted there, so the data is lost when the \
             container is recreated; add a volume, for example ./data:{path}",
            name = service.name
        )
    };
    declared_paths(rendering, children, service)
        .into_iter()
        .filter(|path| !is_kept(path))
        .map(warning)
        .collect()
}

/// The paths at which the image of a service keeps data. A job keeps none.
fn declared_paths(rendering: &Rendering<'_>, children: &Children, service: &Service) -> BTreeSet<String> {
    let image = children.image(&rendering.image_name(service)).filter(|_| !service.job);
    let status = image.and_then(|image| image.status.as_ref());
    if let Some(pinned) = rendering.version.pinned_image(&service.name)
        && pinned.digest.as_deref() != status.and_then(ImageStatus::pinned_id)
    {
        // The tag names another image by now.
        return pinned.volumes.iter().cloned().collect();
    }
    status.into_iter().flat_map(data_paths_of).collect()
}

/// Returns the `VOLUME` paths of an image that need a data directory.
pub(super) fn data_paths_of(image: &ImageStatus) -> impl Iterator<Item = String> {
    let paths = image.volumes.iter().map(|path| Path::new(path).components().collect::<PathBuf>());
    paths.filter(|path| is_data_path(path)).map(|path| path.display().to_string())
}

fn is_mounted(rendering: &Rendering<'_>, service: &Service, path: &str) -> bool {
    let mounts = service.mounts.iter().map(|mount| &mount.target);
    let grants = rendering.app().spec.permissions.folders.iter();
    let folders = grants
        .filter(|grant| applies_to(rendering.admitted, &grant.service, service))
        .map(|grant| &grant.path);
    let tmpfs = service.tmpfs.iter().map(|tmpfs| &tmpfs.target);
    let files = service.files.iter().map(|file| &file.target).chain(rendering.directories(service));
    mounts.chain(folders).chain(tmpfs).chain(files).any(|target| Path::new(target) == Path::new(path))
}
