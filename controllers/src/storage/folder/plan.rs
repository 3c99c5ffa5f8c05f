//! Plans the steps that make a Folder (a named directory of user files) available to apps and SMB shares: creating the
//! directory, securing it, and mounting the subfolders that are in use.
//!
//! The Folder's status remembers the mount point of the disk on which the directory was found. If the directory is no
//! longer on that mount, the disk counts as missing. This avoids writing a marker file to users' disks, but doesn't
//! notice a different disk at the same mount point.

use std::path::Path;
use std::time::Duration;

use hearth_backends::folders::{APP_USER, FolderState, ObservedFolder};
use hearth_backends::moves::MoveWork;
use hearth_backends::placement::Place;
use hearth_engine::controller::{Blocked, DEFAULT_STEP_TIMEOUT, Desired, Plan, Step};
use hearth_kinds::paths::split_path;
use hearth_kinds::{Folder, FolderStatus};
use hearth_meta::{ObjectRef, Reason, Text, text};

use super::{FolderObservation, moving};
use crate::support::approval;
use crate::support::triggers::wait_for_machine;
use crate::support::typed::ResourceExt;

/// Enough for millions of files on a slow disk. The next attempt continues the work.
const SLOW_TIMEOUT: Duration = Duration::from_secs(2 * 3600);

#[derive(Clone, Debug, PartialEq)]
pub enum FolderStep {
    /// Creates the directory at this path.
    Create(String),
    /// Changes the owner of the files at this path to the Linux user that apps run as.
    HandOver(String),
    /// Disables setuid programs at this path.
    Protect(String),
    /// Mounts a Folder or a subfolder, named like `media` or `media/movies`, for containers and shares.
    Mount(String),
    Unmount(String),
    /// One phase of moving the files to another disk.
    Move(MoveWork),
}

pub(super) fn plan(desired: &Desired<Folder>, observation: &FolderObservation) -> Plan<FolderStep> {
    let observed = &observation.folder;
    let reference =
        |subfolder: &String| format!("{}/{subfolder}", desired.name()).trim_end_matches('/').to_owned();
    let problem = find_problem(&desired.object, observed);
    // While a NAS is unreachable, its mounts stay in place so that apps keep running.
    let is_needed = |subfolder: &String| {
        let is_usable = problem.is_none() && observed.subfolders.contains(subfolder);
        !desired.deleting && (is_usable || observed.state == FolderState::Unreachable)
    };
    let obsolete =
        observed.mounts.iter().filter(|(subfolder, is_current)| !(**is_current && is_needed(subfolder)));
    let mut steps: Vec<_> =
        obsolete.map(|(subfolder, _)| FolderStep::Unmount(reference(subfolder))).collect();
    if !steps.is_empty() {
        return Plan::steps(steps);
    }
    let moving = moving::plan(desired, observation);
    // A move may be the reason why the Folder cannot be used.
    if desired.deleting || problem.is_some() && moving != Plan::nothing() {
        return moving;
    }
    if let Some(problem) = problem {
        let disk = find_disk(observed).filter(|disk| !observation.usable_disks.contains(*disk));
        let wait = wait_for_machine(problem.reason, problem.message, desired.now);
        return Plan::wait(wait.on(disk.map(|name| ObjectRef::cluster("Disk", name)).into_iter().collect()));
    }
    match observed.state {
        FolderState::Absent => steps.push(FolderStep::Create(observed.path.clone())),
        FolderState::Present { is_protected: false, .. } => {
            steps.push(FolderStep::Protect(observed.path.clone()))
        }
        FolderState::Present { .. }
        | FolderState::Unsafe(_)
        | FolderState::Unapproved(_)
        | FolderState::Unreachable => {}
    }
    let unmounted = observed.subfolders.iter().filter(|subfolder| !observed.mounts.contains_key(*subfolder));
    steps.extend(unmounted.chain(&observed.incomplete_mounts).map(reference).map(FolderStep::Mount));
    // Last, because it may take long and no app has to wait for it.
    steps.extend(observed.needs_hand_over.then(|| FolderStep::HandOver(observed.path.clone())));
    if steps.is_empty() { moving } else { Plan::steps(steps) }
}

/// Returns the name of the Disk that holds the folder.
fn find_disk(observed: &ObservedFolder) -> Option<&str> {
    split_path(&observed.path).map(|(name, _)| name)
}

/// Whether Hearth still has to create the directory.
pub(super) fn is_new(folder: &Folder, observed: &ObservedFolder) -> bool {
    observed.state == FolderState::Absent
        && folder.spec.path.is_none()
        && observed.placement.place == Place::DataDirectory
        && last_found(folder, observed).is_none()
}

/// The status, if the directory was ever found at its current path.
fn last_found<'a>(folder: &'a Folder, observed: &ObservedFolder) -> Option<&'a FolderStatus> {
    folder.status.as_ref().filter(|status| status.path.as_ref() == Some(&observed.path))
}

/// Why apps must not use the directory.
pub(crate) fn find_problem(folder: &Folder, observed: &ObservedFolder) -> Option<Blocked> {
    let placement = &observed.placement;
    let missing = match &observed.state {
        FolderState::Unsafe(message) => {
            return Some(Blocked { reason: Reason::UnsafePath, message: Text::detail(message) });
        }
        FolderState::Unapproved(message) => {
            return Some(Blocked { reason: Reason::ApprovalRequired, message: approval::awaited(message) });
        }
        FolderState::Unreachable => {
            let message = text!(
                FolderServerAwaited,
                "Waiting for the NAS that holds {path} to respond",
                path = observed.path
            );
            return Some(Blocked { reason: Reason::FolderMissing, message });
        }
        FolderState::Absent if is_new(folder, observed) => return None,
        FolderState::Absent => match find_disk(observed) {
            Some(disk) => text!(DirectoryOnDisk, "the folder's directory on disk {disk}"),
            None => text!(DirectoryAtPath, "directory {path}", path = observed.path),
        },
        // The files of an empty Folder may be on that Disk already, as after a new installation.
        FolderState::Present { .. }
            if placement.closed_for.is_some()
                || placement.is_empty && moving::is_misplaced(folder, placement) =>
        {
            let message = text!(
                FolderMoveAwaited,
                "Waiting for the folder to be moved to {place}",
                place = moving::desired_place(folder)
            );
            return Some(Blocked { reason: Reason::DependencyNotReady, message });
        }
        FolderState::Present { disk, .. } => {
            let before = last_found(folder, observed)?.disk.as_ref()?;
            // The mount point of a missing disk is a directory of the disk above it.
            (!Path::new(disk).starts_with(before))
                .then(|| text!(DiskAtPath, "the disk mounted at {before}"))?
        }
    };
    let message = text!(
        FolderPlaceAwaited,
        "Waiting for {missing}; if it is permanently gone, set a different path, or start over with `hearth delete \
         folder/{name}`",
        name = folder.name()
    );
    Some(Blocked { reason: Reason::FolderMissing, message })
}

impl Step for FolderStep {
    fn description(&self) -> Text {
        match self {
            Self::Create(path) => text!(CreateDirectory, "Create directory {path}"),
            Self::HandOver(path) => text!(
                HandOverDirectory,
                "Change the owner of {path} to {app_user}, the user that apps run as",
                app_user = APP_USER
            ),
            Self::Protect(path) => text!(ProtectDirectory, "Disable setuid programs in {path}"),
            Self::Mount(folder) => text!(MountFolder, "Mount folder {folder}"),
            Self::Unmount(folder) => text!(UnmountFolder, "Unmount folder {folder}"),
            Self::Move(work) => crate::storage::moves::describe(work).0,
        }
    }

    fn is_slow(&self) -> bool {
        matches!(self, Self::HandOver(_) | Self::Move(_))
    }

    fn timeout(&self) -> Duration {
        match self {
            Self::HandOver(_) => SLOW_TIMEOUT,
            Self::Move(_) => crate::storage::moves::TIMEOUT,
            _ => DEFAULT_STEP_TIMEOUT,
        }
    }

    fn event(&self) -> (&'static str, Text) {
        match self {
            Self::Create(path) => ("Created", text!(DirectoryCreated, "Created directory {path}")),
            Self::HandOver(path) => (
                "HandedOver",
                text!(
                    DirectoryHandedOver,
                    "Changed the owner of {path} to {app_user}, the user that apps run as",
                    app_user = APP_USER
                ),
            ),
            Self::Protect(path) => {
                ("Protected", text!(DirectoryProtected, "Disabled setuid programs in {path}"))
            }
            Self::Mount(folder) => ("Mounted", text!(FolderMounted, "Mounted folder {folder}")),
            Self::Unmount(folder) => ("Unmounted", text!(FolderUnmounted, "Unmounted folder {folder}")),
            Self::Move(work) => {
                let (_, reason, message) = crate::storage::moves::describe(work);
                (reason, message)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use hearth_backends::folders::FileSystem;
    use hearth_backends::placement::Placement;
    use hearth_kinds::FolderSpec;

    use super::*;

    /// Plans a Folder that has never been found, so that an absent directory would be created.
    fn plan_while_unreachable(is_current: bool) -> Plan<FolderStep> {
        let object = Arc::new(Folder::new("films", FolderSpec::default()));
        let desired = Desired::timeless(object);
        let folder = ObservedFolder {
            path: "/var/lib/hearth/folders/household/films".into(),
            state: FolderState::Unreachable,
            subfolders: [].into(),
            mounts: [(String::new(), is_current)].into(),
            incomplete_mounts: [].into(),
            needs_hand_over: false,
            file_system: FileSystem::Full,
            file_system_uuid: None,
            placement: Placement::default(),
        };
        plan(
            &desired,
            &FolderObservation {
                folder,
                used_by: [].into(),
                usable_disks: [].into(),
                left_behind: None,
                disk_uuids: None,
            },
        )
    }

    #[test]
    fn silent_nas_is_awaited_and_unmounted_only_later() {
        let short = plan_while_unreachable(true);
        assert_eq!((short.steps, short.wait.map(|wait| wait.reason)), (vec![], Some(Reason::FolderMissing)));
        assert_eq!(plan_while_unreachable(false).steps, [FolderStep::Unmount("films".into())]);
    }
}
