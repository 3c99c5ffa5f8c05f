//! Fills in the part of a BackupTarget's status that says what the target contains: the latest backup of each app and
//! folder (*item*), and *findings* such as damaged or vanished snapshots. The source is a local record that each backup
//! updates when it *surveys* (lists) the target. A `Series` identifies the backups of one item.

use hearth_backends::saved_item::{Series, is_future};
use hearth_backends::target_record::Contents;
use hearth_engine::controller::Desired;
use hearth_kinds::backup::{Item, ItemPhase};
use hearth_kinds::backup_target::{FutureDated, LatestBackup, MassChange, TestResult};
use hearth_kinds::{BackupTarget, BackupTargetStatus};
use hearth_meta::labels::ACCEPTED;
use hearth_meta::{Reason, SignedDuration, Text, Time, Timestamp, text};
use k8s_openapi::jiff::tz::TimeZone;

use super::TargetObservation;
use super::history::{later, next_scheduled};
use super::plan::is_connected;
use crate::support::typed::ResourceExt;

/// How long after its scheduled time a missing backup counts as overdue.
const GRACE: SignedDuration = SignedDuration::from_hours(24);

pub(super) fn add_to_status(
    status: &mut BackupTargetStatus,
    desired: &Desired<BackupTarget>,
    observed: &TargetObservation,
    zone: &TimeZone,
) {
    let (target, contents) = (&desired.object, observed.repository.contents.clone().unwrap_or_default());
    let has_failed_test =
        status.last_restore_test.as_ref().is_some_and(|test| test.result == TestResult::Failed);
    let find_latest = |series: &Series| {
        let (backup, snapshot, time) = match contents.is_surveyed {
            true => find_in_record(&contents, series)?,
            false => find_in_runs(observed, series).filter(|_| !has_failed_test)?,
        };
        // A backup that is dated in the future would never become overdue, so it counts as overdue at once.
        let due =
            next_scheduled(&target.spec.schedule, time.0, zone).filter(|_| !is_future(&time, desired.now));
        let overdue_at = Time(due.map_or(Timestamp::UNIX_EPOCH, |due| later(due, GRACE)));
        let saved = contents.newest.iter().find(|item| item.snapshot == snapshot);
        Some(LatestBackup {
            newer_is_damaged: contents.followed_by_damage.contains(&snapshot),
            sources: saved.map(|item| item.label.sources.clone()).unwrap_or_default(),
            item: series.item.clone(),
            uid: series.uid.clone(),
            backup,
            snapshot,
            time,
            overdue_at,
        })
    };
    // After the target's location has changed, the record describes the old location, whose backups don't count.
    if is_connected(target, observed) {
        status.latest = observed.series.iter().filter_map(find_latest).collect();
    }
    let Contents { unusable, damage, vanished, mut mass_changes, latest_dated, .. } = contents;
    status.future_dated = latest_dated.filter(|latest| is_future(&latest.time, desired.now));
    mass_changes.retain(|change| !is_expected(target, change));
    (status.unusable, status.damage, status.vanished, status.mass_changes) =
        (unusable, damage, vanished, mass_changes);
}

/// Returns the Backup name, snapshot ID and time of the newest good snapshot in the series.
fn find_in_record(contents: &Contents, series: &Series) -> Option<(String, String, Time)> {
    let newest = contents
        .newest
        .iter()
        .filter(|item| series.contains(item))
        .max_by_key(|item| (item.sequence, item.time.0))?;
    Some((newest.label.backup.clone(), newest.snapshot.clone(), newest.time.clone()))
}

/// Like [`find_in_record`], but reads the Backup objects. After a Hearth upgrade, the record may be empty until the
/// next backup has surveyed the target.
fn find_in_runs(observed: &TargetObservation, series: &Series) -> Option<(String, String, Time)> {
    let saved = observed.backups.iter().filter_map(|backup| {
        let items = &backup.status.as_ref()?.run.items;
        let item =
            items.iter().find(|item| item.item == series.item && item.phase == ItemPhase::Succeeded)?;
        let time =
            item.since.clone().filter(|time| series.since.as_ref().is_none_or(|since| since <= time))?;
        Some((backup.name().to_owned(), item.snapshot.clone()?, time))
    });
    saved.max_by_key(|(_, _, time)| time.0)
}

/// Whether the spec says that it is normal for most of this item's files to change between backups.
fn is_expected(target: &BackupTarget, change: &MassChange) -> bool {
    target.spec.expect_changes.iter().any(|item| item.parse::<Item>() == change.item.parse())
}

/// Returns the IDs of the findings to clear from the record, because an admin has accepted them or the spec expects
/// them.
pub(super) fn find_accepted(target: &BackupTarget, observed: &TargetObservation) -> Vec<String> {
    let Some(contents) = &observed.repository.contents else { return Vec::new() };
    let answer = target.metadata.annotations.as_ref().and_then(|all| all.get(ACCEPTED));
    let is_accepted = |id: &str| answer.is_some_and(|ids| ids.split(',').any(|it| it.trim() == id));
    let changes =
        contents.mass_changes.iter().filter(|change| is_accepted(&change.id) || is_expected(target, change));
    let vanished = contents.vanished.iter().map(|vanished| &vanished.id).filter(|id| is_accepted(id));
    let dated = contents.latest_dated.iter().map(|latest| &latest.id).filter(|id| is_accepted(id));
    changes.map(|change| &change.id).chain(vanished).chain(dated).cloned().collect()
}

/// The reason and the message of each finding: damage, then vanished backups, then each of `mass_changes`, then a
/// future date.
pub fn describe_findings(status: &BackupTargetStatus) -> Vec<(Reason, Text)> {
    let damage = status.damage.iter().map(|damage| {
        let message = match (damage.files.as_slice(), damage.file_count) {
            ([], _) => {
                text!(BackupsDamaged, "The backups are damaged: {cause}", cause = Text::detail(&damage.cause))
            }
            ([only], _) => text!(FileBackupDamaged, "The backup of {only} is damaged"),
            (files, count) => {
                text!(
                    FileBackupsDamaged,
                    "The backups of {count} files may be damaged, such as {files}",
                    files = files[..files.len().min(3)].join(", ")
                )
            }
        };
        (Reason::BackupDamaged, message)
    });
    let vanished = status.vanished.iter().map(|vanished| {
        let items = vanished.items[..vanished.items.len().min(5)].join(", ");
        let message = text!(
            BackupsVanished,
            "Backups are missing, but Hearth did not delete them. Affected data includes {items} \
             ({count} missing in total)",
            count = vanished.snapshots
        );
        (Reason::BackupsVanished, message)
    });
    let changes = status.mass_changes.iter().map(|MassChange { item, directory, files, files_before, kept_backup, .. }| {
        let place = directory.as_ref().map_or_else(|| item.clone(), |directory| format!("{item}/{directory}"));
        let message = text!(MassChange, "{files} of {files_before} files in {place} have changed or disappeared; the earlier backup {kept_backup} is \
             being kept");
        (Reason::FilesChanged, message)
    });
    let dated = status.future_dated.iter().map(|FutureDated { backup, time, .. }| {
        let message = text!(
            BackupDatedInFuture,
            "Backup {backup} is dated {date}, which is in the future. Either the clock is behind now, or it was ahead when \
             the backup was made",
            date = time.0
        );
        (Reason::BackupDatedInFuture, message)
    });
    damage.chain(vanished).chain(changes).chain(dated).collect()
}
