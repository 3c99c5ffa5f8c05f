//! Plans the directory and the mounts of a Folder.
//!
//! A disk counts as missing if the directory is not below the mount point in the Folder's status. That needs no marker
//! on people's disks, but accepts another disk at the same mount point.

use std::path::Path;
use std::time::Duration;

use hearth_backends::folders::{APP_USER, FolderState, ObservedFolder};
use hearth_engine::controller::{Blocked, DEFAULT_STEP_TIMEOUT, Desired, Plan, Step, Wait};
use hearth_kinds::{Folder, FolderStatus};
use hearth_meta::{Reason, SignedDuration, Timestamp};

use crate::typed::ResourceExt;

const RECHECK_INTERVAL: SignedDuration = SignedDuration::from_secs(10);
/// Enough for millions of files on a slow disk. The next attempt continues the work.
const HAND_OVER_TIMEOUT: Duration = Duration::from_secs(2 * 3600);

#[derive(Clone, Debug, PartialEq)]
pub enum FolderStep {
    /// Creates the directory at this path.
    Create(String),
    /// Gives the files at this path to the user that apps run as.
    HandOver(String),
    /// Disables setuid programs at this path.
    Protect(String),
    /// Mounts `media` or `media/movies` for containers and shares.
    Mount(String),
    Unmount(String),
}

pub(super) fn plan(desired: &Desired<Folder>, observed: &ObservedFolder) -> Plan<FolderStep> {
    let reference =
        |subfolder: &String| format!("{}/{subfolder}", desired.name()).trim_end_matches('/').to_owned();
    let problem = find_problem(&desired.object, observed);
    let is_needed = |subfolder: &String| {
        !desired.deleting && problem.is_none() && observed.subfolders.contains(subfolder)
    };
    let obsolete =
        observed.mounts.iter().filter(|(subfolder, is_current)| !(**is_current && is_needed(subfolder)));
    let mut steps: Vec<_> =
        obsolete.map(|(subfolder, _)| FolderStep::Unmount(reference(subfolder))).collect();
    if desired.deleting || !steps.is_empty() {
        return Plan::steps(steps);
    }
    if let Some(problem) = problem {
        return Plan::wait(wait_for_machine(problem.reason, problem.message, desired.now));
    }
    match observed.state {
        FolderState::Absent => steps.push(FolderStep::Create(observed.path.clone())),
        FolderState::Present { is_protected: false, .. } => {
            steps.push(FolderStep::Protect(observed.path.clone()))
        }
        FolderState::Present { .. } | FolderState::Unsafe(_) | FolderState::Unapproved(_) => {}
    }
    let unmounted = observed.subfolders.iter().filter(|subfolder| !observed.mounts.contains_key(*subfolder));
    steps.extend(unmounted.chain(&observed.incomplete_mounts).map(reference).map(FolderStep::Mount));
    // Last, because it may take long and no app has to wait for it.
    steps.extend(observed.needs_hand_over.then(|| FolderStep::HandOver(observed.path.clone())));
    Plan::steps(steps)
}

/// No event reports that a disk, a device or a port is available again.
pub(crate) fn wait_for_machine(reason: Reason, message: String, now: Timestamp) -> Wait {
    Wait::new(reason, message).until(now.saturating_add(RECHECK_INTERVAL).unwrap_or(Timestamp::MAX))
}

/// Whether Hearth still has to create the directory.
pub(super) fn is_new(folder: &Folder, observed: &ObservedFolder) -> bool {
    observed.state == FolderState::Absent
        && folder.spec.path.is_none()
        && last_found(folder, observed).is_none()
}

/// The status, if the directory was ever found at its current path.
fn last_found<'a>(folder: &'a Folder, observed: &ObservedFolder) -> Option<&'a FolderStatus> {
    folder.status.as_ref().filter(|status| status.path.as_ref() == Some(&observed.path))
}

/// Why apps must not use the directory.
pub(crate) fn find_problem(folder: &Folder, observed: &ObservedFolder) -> Option<Blocked> {
    let missing = match &observed.state {
        FolderState::Unsafe(message) => {
            return Some(Blocked { reason: Reason::UnsafePath, message: message.clone() });
        }
        FolderState::Unapproved(message) => {
            return Some(Blocked { reason: Reason::ApprovalRequired, message: message.clone() });
        }
        FolderState::Absent if is_new(folder, observed) => return None,
        FolderState::Absent => format!("the directory {}", observed.path),
        FolderState::Present { disk, .. } => {
            let before = last_found(folder, observed)?.disk.as_ref()?;
            // The mount point of a missing disk is a directory of the disk above it.
            (!Path::new(disk).starts_with(before)).then(|| format!("the disk at {before}"))?
        }
    };
    let message = format!(
        "Waiting for {missing}; if it will not return, set another path, or start again with `hearth delete folder/{}`",
        folder.name()
    );
    Some(Blocked { reason: Reason::FolderMissing, message })
}

impl Step for FolderStep {
    fn description(&self) -> String {
        match self {
            Self::Create(path) => format!("Create directory {path}"),
            Self::HandOver(path) => format!("Give {path} to user {APP_USER}, which apps run as"),
            Self::Protect(path) => format!("Disable setuid programs in {path}"),
            Self::Mount(folder) => format!("Mount folder {folder}"),
            Self::Unmount(folder) => format!("Unmount folder {folder}"),
        }
    }

    fn is_slow(&self) -> bool {
        matches!(self, Self::HandOver(_))
    }

    fn timeout(&self) -> Duration {
        if self.is_slow() { HAND_OVER_TIMEOUT } else { DEFAULT_STEP_TIMEOUT }
    }

    fn event(&self) -> (&'static str, String) {
        match self {
            Self::Create(path) => ("Created", format!("Created directory {path}")),
            Self::HandOver(path) => {
                ("HandedOver", format!("Gave {path} to user {APP_USER}, which apps run as"))
            }
            Self::Protect(path) => ("Protected", format!("Disabled setuid programs in {path}")),
            Self::Mount(folder) => ("Mounted", format!("Mounted folder {folder}")),
            Self::Unmount(folder) => ("Unmounted", format!("Unmounted folder {folder}")),
        }
    }
}
