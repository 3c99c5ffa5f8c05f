//! Checks the free space on the disks of the server, of Docker and of the apps' data.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use hearth_api::doctor::Check;
use hearth_backends::containers::EngineInfo;
use hearth_backends::volumes::DataDirState;
use hearth_backends::{BackendError, Backends, FileSystems};
use hearth_engine::store::DiskSpace;
use hearth_kinds::paths::{mount_point, split_path};
use hearth_meta::{Text, text};

/// A typical image needs up to 2 GiB.
const MIN_FREE_BYTES: u64 = 2 << 30;
/// On small disks, one part in this many must be free instead.
const MIN_FREE_SHARE: u64 = 20;

/// Checks the disk of the data directory.
pub(super) fn check_disk(name: &str, folder: &Path) -> Check {
    match DiskSpace::of(folder) {
        Ok(space) if space.is_low() => {
            let message = text!(
                ChangesRejected,
                "{space}; changes are rejected below {floor}",
                space = describe(folder, space),
                floor = space.floor_text()
            );
            Check::failure(name, message, free_space_advice())
        }
        Ok(space) if DiskSpace::lacks_inodes(folder) => Check::warning(
            name,
            text!(OutOfInodes, "running out of inodes: {space}", space = describe(folder, space)),
            free_space_advice(),
        ),
        Ok(space) if space.is_running_out() => Check::warning(
            name,
            text!(OutOfSpace, "low disk space: {space}", space = describe(folder, space)),
            free_space_advice(),
        ),
        Ok(space) => Check::ok(name, describe(folder, space)),
        Err(error) => {
            let message = text!(
                FreeSpaceUnreadable,
                "cannot determine the free space in {folder}: {error}",
                folder = folder.display(),
                error = Text::detail(error)
            );
            Check::warning(
                name,
                message,
                text!(CheckWithDf, "run `df {path}` as root", path = folder.display()),
            )
        }
    }
}

/// Checks Docker's disk, if Docker has reported its folder.
pub(super) async fn check_docker_disk(
    docker: Option<EngineInfo>,
    file_systems: &dyn FileSystems,
) -> Option<Check> {
    let root = docker.map(|docker| docker.data_root).filter(|root| !root.is_empty())?;
    Some(check_docker_space(root.as_ref(), read_space(file_systems, &root).await))
}

async fn read_space(file_systems: &dyn FileSystems, path: &str) -> Result<DiskSpace, BackendError> {
    file_systems.space(path).await.map(crate::used_disks::to_disk_space)
}

pub(super) fn check_docker_space(root: &Path, space: Result<DiskSpace, BackendError>) -> Check {
    match space {
        Ok(space) if space.is_low() => {
            let message =
                text!(NoImageFits, "{space}: not enough space to pull images", space = describe(root, space));
            Check::failure(
                "docker-disk",
                message,
                text!(
                    PruneImages,
                    "remove unused images with `docker image prune`; `docker system df` shows what is using the space"
                ),
            )
        }
        Ok(space) => check_space("docker-disk", root, space),
        Err(error) => {
            let message = text!(
                DockerFolderUnreadable,
                "cannot read Docker's data directory {root}: {error}",
                root = root.display(),
                error = Text::detail(error)
            );
            Check::warning(
                "docker-disk",
                message,
                text!(CheckWithDf, "run `df {path}` as root", path = root.display()),
            )
            .unknown()
        }
    }
}

/// Checks every disk with data of apps, except the server's, which has a check of its own.
pub(super) async fn check_data_disks(backends: &Backends, server_folder: &Path) -> Vec<Check> {
    let server_device = std::fs::metadata(server_folder).map(|found| found.dev().to_string());
    match data_disks(backends).await {
        Ok(disks) => {
            let others = disks.into_iter().filter(|(device, _)| server_device.as_ref().ok() != Some(device));
            others.map(|(_, (path, space))| check_data_disk(&path, space)).collect()
        }
        Err(error) => {
            let message = text!(
                DataDisksUnchecked,
                "cannot check the disks that hold app data: {error}",
                error = Text::detail(error)
            );
            vec![Check::warning("data-disk", message, text!(CheckAllWithDf, "run `df` as root"))]
        }
    }
}

/// By device: its Disk or one data directory on it, and its free space.
async fn data_disks(
    Backends { volumes, file_systems, moves, .. }: &Backends,
) -> Result<BTreeMap<String, (String, DiskSpace)>, BackendError> {
    let mut disks: BTreeMap<String, (String, DiskSpace)> = BTreeMap::new();
    for listed in volumes.list().await? {
        let DataDirState::Present(dir) = volumes.inspect(&listed.data_dir).await? else { continue };
        let space = read_space(&**file_systems, &dir.host_path).await?;
        let device = dir.id.split(':').next().unwrap_or_default().to_owned();
        let is_lowest = disks.get(&device).is_none_or(|(_, known)| space.free_bytes < known.free_bytes);
        if is_lowest {
            let place = moves.find_placement(&listed.data_dir.instance).await?.place;
            disks.insert(device, (place.disk().map_or(dir.host_path, mount_point), space));
        }
    }
    Ok(disks)
}

pub(super) fn check_data_disk(path: &str, space: DiskSpace) -> Check {
    let message = match split_path(path) {
        Some((name, _)) => text!(SpaceOnDisk, "{space} on disk {name}"),
        None => text!(SpaceOnDiskOf, "{space} on the disk that holds {path}"),
    };
    let advice = text!(
        DeleteOrMoveData,
        "delete files you no longer need from this disk, or move the data to a larger disk"
    );
    if space.is_low() {
        let message = text!(AppsCannotSave, "{message}: apps on this disk can no longer write data");
        Check::failure("data-disk", message, advice)
    } else if space.is_running_out() {
        Check::warning("data-disk", message, advice)
    } else {
        Check::ok("data-disk", message)
    }
}

fn check_space(name: &str, folder: &Path, space: DiskSpace) -> Check {
    let message = describe(folder, space);
    if space.free_bytes < MIN_FREE_BYTES.min(space.total_bytes / MIN_FREE_SHARE) {
        return Check::warning(
            name,
            message,
            text!(
                ImageMayNotFit,
                "there may not be enough space for new images; delete files you no longer need"
            ),
        );
    }
    Check::ok(name, message)
}

fn describe(folder: &Path, space: DiskSpace) -> Text {
    text!(SpaceOnDiskOf, "{space} on the disk that holds {path}", path = folder.display())
}

fn free_space_advice() -> Text {
    text!(
        FreeSpace,
        "use {command} to find files you can delete, or switch to a larger disk; you can still delete, pause and stop apps",
        command = "`hearth disk`"
    )
}
