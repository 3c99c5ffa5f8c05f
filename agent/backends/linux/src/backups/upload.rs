//! Saves items in a repository, and removes old ones. Each item is one snapshot of restic.

use std::fs;
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::relay::MAX_UNREADABLE;
use hearth_backends::repositories::ItemLabel;
use hearth_backends::transfers::{MAX_DESCRIPTION_BYTES, Report, Source, Transfer};
use hearth_kinds::backup::Item;
use hearth_kinds::backup_target::Retention;
use hearth_meta::name::{check_dns_label, check_dns_subdomain};

use super::Machine;
use super::diagnosis::{Failure, shorten};
use super::restic::{Call, Ending, Line, Message, Restic};
use crate::accounts::hashes;
use crate::folders::mounts::mount_points;
use crate::volumes::directory::Directory;

pub(super) const DESCRIPTION: &str = "hearth/backup.json";
pub(super) const PASSWORDS: &str = "hearth/accounts.json";
pub(super) const HOST_PREFIX: &str = "hearth-";
pub(super) const BACKUP_TAG: &str = "backup=";
pub(super) const ITEM_TAG: &str = "item=";
pub(super) const UID_TAG: &str = "uid=";
pub(super) const MACHINE_TAG: &str = "machine=";
/// With the ID of a snapshot that lacks files, on a small snapshot that exists only to say so.
pub(super) const INCOMPLETE_TAG: &str = "incomplete=";

/// A disk or a network that hangs must not keep an app stopped.
const UPLOAD_PATIENCE: Duration = Duration::from_mins(10);

/// With their paths in the item.
type Directories = Vec<(Directory, String)>;

impl Machine {
    pub(super) fn upload(
        &self,
        restic: &Restic<'_>,
        label: &ItemLabel,
        source: &Source,
    ) -> Result<Transfer, Failure> {
        check_dns_label(&label.home)
            .and(check_dns_subdomain(&label.backup))
            .map_err(BackendError::Rejected)?;
        check_item(&label.item)?;
        let Some((description, directories)) = self.open_source(source, &label.backup)? else {
            return Ok(Transfer::CopyLost);
        };
        if description.len() > MAX_DESCRIPTION_BYTES {
            return Err(Failure::Other(format!(
                "its settings have more than {} MiB",
                MAX_DESCRIPTION_BYTES >> 20
            )));
        }
        let view = self.views.of_item(&label.item)?;
        let top = view.path();
        fs::create_dir(top.join("hearth")).and(fs::create_dir(top.join("data")))?;
        fs::write(top.join(DESCRIPTION), &description)?;
        if matches!(source, Source::Home { .. }) {
            fs::write(top.join(PASSWORDS), serde_json::json!(hashes::export()?).to_string())?;
        }
        for (directory, path) in &directories {
            check_source(directory, restic)?;
            view.add(format!("data/{path}").trim_end_matches('/'), directory)?;
        }
        let host = format!("--host={HOST_PREFIX}{}", label.home);
        let tags = format_tags(label)?;
        let call = Call { directory: Some(&top), ..Call::new(&["backup", &host, &tags, "data", "hearth"]) };
        let mut report = Report::default();
        if let Source::Kept { unreadable, .. } = source {
            report.unreadable.clone_from(unreadable);
        }
        let ending = restic.run(&call.within(UPLOAD_PATIENCE), |line| {
            match line {
                Line::Message(summary) if summary.message_type == "summary" => {
                    report.snapshot.clone_from(&summary.snapshot_id);
                    (report.bytes, report.added_bytes) = (
                        summary.total_bytes_processed.saturating_sub(description.len() as u64),
                        summary.data_added_packed,
                    );
                }
                Line::Message(error) if error.message_type == "error" => note_unreadable(&mut report, error),
                _ => {}
            }
            Ok(())
        })?;
        match (&report.snapshot, ending) {
            (Some(_), Ending::Complete) if report.unreadable.is_empty() => Ok(Transfer::Done(report)),
            (Some(id), _) if !report.unreadable.is_empty() => {
                // A tag cannot be added to a snapshot on a target that refuses deletions.
                let mark = Call::new(&["backup", &host, &format!("--tag={INCOMPLETE_TAG}{id}"), DESCRIPTION]);
                restic.run(&Call { directory: Some(&top), ..mark }.within(UPLOAD_PATIENCE), |_| Ok(()))?;
                Ok(Transfer::Done(report))
            }
            _ => Err(Failure::Other("restic saved no complete snapshot".into())),
        }
    }

    /// The description and the directories. `None` if the sealed copy is lost.
    fn open_source(
        &self,
        source: &Source,
        backup: &str,
    ) -> Result<Option<(String, Directories)>, BackendError> {
        let disk = &self.volumes.disk;
        let open_live = |instance: &str, paths: &[String]| -> Result<Vec<_>, BackendError> {
            paths.iter().map(|path| Ok((disk.open_marked(instance, path)?, path.clone()))).collect()
        };
        Ok(Some(match source {
            Source::Home { description } => (description.clone(), Vec::new()),
            Source::Folder { folder, description } => {
                (description.clone(), vec![(self.folders.open_for_backup(folder)?, String::new())])
            }
            Source::LiveApp { instance, live_paths, description } => {
                (description.clone(), open_live(instance, live_paths)?)
            }
            Source::Kept { owner, paths, description, .. } => {
                (description.clone(), self.open_kept(owner, paths)?)
            }
            Source::SealedApp { instance, live_paths } => {
                let Some(mut copy) = disk.open_sealed_copy(instance, backup)? else { return Ok(None) };
                copy.directories.extend(open_live(instance, live_paths)?);
                (copy.description, copy.directories)
            }
        }))
    }
}

fn format_tags(label: &ItemLabel) -> Result<String, BackendError> {
    let mut tags = format!("--tag={BACKUP_TAG}{},{ITEM_TAG}{}", label.backup, label.item);
    for (prefix, value) in [(UID_TAG, &label.uid), (MACHINE_TAG, &label.machine)] {
        if let Some(value) = value {
            check_dns_label(value).map_err(BackendError::Rejected)?;
            tags.push_str(&format!(",{prefix}{value}"));
        }
    }
    Ok(tags)
}

fn check_item(item: &str) -> Result<(), BackendError> {
    item.parse::<Item>().map(drop).map_err(BackendError::Rejected)
}

fn check_source(directory: &Directory, restic: &Restic<'_>) -> Result<(), Failure> {
    let (stat, path) = (directory.stat()?, directory.path());
    if restic.ancestors.contains(&(stat.st_dev, stat.st_ino)) {
        return Err(Failure::Other(
            "It contains the backups themselves; exclude it, or choose another target".into(),
        ));
    }
    let is_other_disk = |inner: &std::path::PathBuf| {
        inner.starts_with(path) && rustix::fs::stat(inner).is_ok_and(|found| found.st_dev != stat.st_dev)
    };
    match mount_points()?.into_iter().find(is_other_disk) {
        Some(inner) => Err(Failure::Other(format!(
            "Another file system is mounted at {}, which the backup would hold as empty; unmount it",
            inner.display()
        ))),
        None => Ok(()),
    }
}

pub(super) fn note_unreadable(report: &mut Report, error: &Message) {
    if report.unreadable.len() < MAX_UNREADABLE {
        let name = error.item.split_once("/data/").map_or(error.item.as_str(), |(_, name)| name);
        let cause = error.error.message.rsplit(": ").next().unwrap_or_default();
        report.unreadable.push(shorten(&format!("{}: {cause}", name.trim_start_matches('/'))));
    }
}

/// restic counts only the periods in which an item has a snapshot, so a long failure removes nothing.
pub(super) fn prune(
    restic: &Restic<'_>,
    home: &str,
    items: &[String],
    keep: &Retention,
) -> Result<(), Failure> {
    check_dns_label(home).map_err(BackendError::Rejected)?;
    items.iter().try_for_each(|item| check_item(item))?;
    if items.is_empty() {
        return Ok(());
    }
    // Otherwise a backup after a mistake would replace the good one of the same day.
    let mut call = Call::new(&["forget", "--prune", "--quiet", "--keep-within=2d"]);
    call.arguments.extend([
        format!("--host={HOST_PREFIX}{home}"),
        format!("--keep-daily={}", keep.daily.max(1)),
        format!("--keep-weekly={}", keep.weekly.max(0)),
        format!("--keep-monthly={}", keep.monthly.max(0)),
    ]);
    call.arguments.extend(items.iter().map(|item| format!("--tag={ITEM_TAG}{item}")));
    match restic.run(&call, |_| Ok(()))? {
        Ending::Complete => Ok(()),
        Ending::Incomplete => {
            Err(Failure::Other("The target refuses deletions; if it should, set spec.appendOnly".into()))
        }
    }
}
