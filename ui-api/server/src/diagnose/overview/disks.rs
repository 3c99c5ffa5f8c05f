//! Makes a Disk that is ejected, removed or unplugged the one issue of everything that waits for it.

use hearth_api::overview::{Diagnosis, Issue, Link, Severity};
use hearth_engine::Object;
use hearth_kinds::backup::{Item, ItemPhase};
use hearth_kinds::{Backup, BackupTarget, Disk, DiskCheck, Volume};
use hearth_meta::text::ErrorText;
use hearth_meta::{ObjectRef, Reason, text};
use hearth_wire::{AccessRequest, Caller};
use serde_json::Value;

use super::causes::{Objects, Step, needs_action, reason_of};
use super::fixes::Situation;
use super::{diagnosis, issue_of_chain, link_of, machines, merge, new_issue, subject_of};

/// Whether the cause is a Disk that is being mounted or checked, and so is not missing.
pub(super) fn is_on_its_way(cause: &Object) -> bool {
    (cause.is::<Disk>() || cause.is::<DiskCheck>()) && !needs_action(cause)
}

/// Whether the cause is a Volume on a full Disk. The check of that Disk names it, and lists all that is on it.
pub(super) fn is_reported_by_check(cause: &Object) -> bool {
    reason_of(cause) == Some(Reason::DiskFull)
        && cause.status_of::<Volume>().is_some_and(|status| !status.disk_uuids.is_empty())
}

/// Returns the issue of a chain that waits for a Disk which reports no fault itself, because it is ejected or gone.
pub(super) fn find_issue(
    root: &Step<'_>,
    chain: &[&Object],
    objects: &Objects,
    caller: &Caller,
) -> Option<Issue> {
    let (disk, subject, last) = (&root.reference, *chain.first()?, *chain.last()?);
    if disk.kind != "Disk" || subject.is::<DiskCheck>() || !needs_disk(chain) {
        return None;
    }
    let (reason, message, cause) = match root.object {
        Some(object) if root.is_ejected_cause() => {
            let message = text!(DiskIsEjected, "The disk stays unmounted until an admin mounts it again");
            (Diagnosis::DiskEjected, message, link_of(object))
        }
        Some(_) => return None,
        None if can_read(caller, disk) => {
            let message = text!(DiskIsRemoved, "The disk was removed from Hearth, or has not been added yet");
            (Diagnosis::DiskRemoved, message, link_of_absent(disk))
        }
        // The caller cannot tell why the disk is unavailable, and cannot bring it back.
        None => {
            let advice = text!(AskAdminForDisk, "Ask an admin to connect or mount the disk");
            return Some(machines::locate(Issue { advice, ..issue_of_chain(chain, objects, caller) }, last));
        }
    };
    let issue = Issue {
        id: disk.to_string(),
        severity: Severity::NeedsYou,
        advice: diagnosis::advice(reason, Some(disk)).into_text(),
        cause: Some(Link { reason: Some(reason), ..cause }),
        affected: vec![subject_of(chain)],
        fixes: Situation { subject, cause: last, objects, caller }.fixes(reason),
        ..new_issue(reason, message)
    };
    Some(machines::locate(issue, last))
}

fn needs_disk(chain: &[&Object]) -> bool {
    chain.iter().any(|object| {
        object.kind == "Restore"
            || matches!(reason_of(object), Some(Reason::DiskMissing | Reason::FolderMissing))
    })
}

fn can_read(caller: &Caller, disk: &ObjectRef) -> bool {
    caller.is_allowed(&AccessRequest::resource("get", ("hearth.dev", "disks", ""), "", &disk.name))
}

fn link_of_absent(disk: &ObjectRef) -> Link {
    Link {
        object: disk.clone(),
        summary: None,
        reason: None,
        label: None,
        since: None,
        next_try_at: None,
        progress: Value::Null,
        differences: Value::Null,
    }
}

/// A backup that lacks only what is on an unavailable Disk is a consequence of that Disk.
pub(super) fn absorb_failed_backups(issues: &mut Vec<Issue>, objects: &Objects) {
    let find_pair = |issues: &[Issue]| {
        issues.iter().enumerate().find_map(|(index, issue)| {
            let failed = list_failed_items(issue, objects)?;
            let disk =
                issues.iter().find(|disk| is_of_disk(disk) && failed.iter().all(|it| affects(disk, it)))?;
            Some((index, disk.id.clone()))
        })
    };
    while let Some((index, id)) = find_pair(issues.as_slice()) {
        let backup = issues.remove(index);
        merge(issues, Issue { id, ..backup });
    }
}

pub(super) fn is_of_disk(issue: &Issue) -> bool {
    issue.cause.as_ref().is_some_and(|cause| cause.object.kind == "Disk")
        && matches!(
            issue.reason,
            Diagnosis::DiskEjected
                | Diagnosis::DiskRemoved
                | Diagnosis::Status(Reason::DiskMissing | Reason::DiskLocked | Reason::NasUnreachable)
        )
}

fn affects(issue: &Issue, object: &ObjectRef) -> bool {
    issue.affected.iter().flat_map(|subject| &subject.chain).any(|link| link.object == *object)
}

/// `None` unless the issue is an incomplete backup in which only apps and Folders have failed.
fn list_failed_items(issue: &Issue, objects: &Objects) -> Option<Vec<ObjectRef>> {
    let target = issue.cause.as_ref().filter(|_| issue.message.code() == Some("LastBackupIncomplete"))?;
    let attempt = objects.find(&target.object)?.status_of::<BackupTarget>()?.last_attempt.as_ref()?;
    let run = &objects.find(&ObjectRef::cluster("Backup", &attempt.backup))?.status_of::<Backup>()?.run;
    let failed = run.items.iter().filter(|item| item.phase != ItemPhase::Succeeded).map(|item| {
        match item.item.parse::<Item>().ok()? {
            Item::Home => None,
            Item::Folder { namespace, name } => Some(ObjectRef::namespaced("Folder", &namespace, &name)),
            Item::App { namespace, name } => Some(ObjectRef::namespaced("App", &namespace, &name)),
        }
    });
    failed.collect::<Option<Vec<_>>>().filter(|failed| !failed.is_empty())
}
