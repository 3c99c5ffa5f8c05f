//! Reads what a repository holds. It takes no lock, so it also works on a full or read-only target.

use std::collections::BTreeSet;
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::repositories::{ItemLabel, MAX_ENTRIES, SavedFile, SavedItem};
use hearth_meta::Time;
use serde::Deserialize;

use super::diagnosis::Failure;
use super::restic::{Call, Line, Restic};
use super::upload::{BACKUP_TAG, HOST_PREFIX, INCOMPLETE_TAG, ITEM_TAG, MACHINE_TAG, UID_TAG};

/// The first call on a machine downloads the index of the repository.
const READ_TIME: Duration = Duration::from_mins(10);

#[derive(Deserialize)]
struct Snapshot {
    id: String,
    time: Time,
    #[serde(default)]
    hostname: String,
    tags: Option<Vec<String>>,
    #[serde(default)]
    summary: Summary,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Summary {
    total_bytes_processed: u64,
    total_files_processed: u64,
}

#[derive(Deserialize)]
struct Node {
    name: String,
    path: String,
    r#type: String,
    #[serde(default)]
    size: u64,
    mtime: Time,
}

pub(super) fn is_id(text: &str) -> bool {
    text.len() == 64 && text.bytes().all(|digit| digit.is_ascii_hexdigit())
}

/// restic's name for a directory in the data of an item. Nothing else of a snapshot can be named with it.
pub(super) fn data_of(snapshot: &str, path: &str) -> Result<String, BackendError> {
    let is_name = |name: &str| !["", ".", ".."].contains(&name);
    match is_id(snapshot) && (path.is_empty() || path.split('/').all(is_name)) {
        true => Ok(format!("{snapshot}:/data/{path}")),
        false => {
            Err(BackendError::Rejected(format!("{snapshot:?} and {path:?} name no directory of a backup")))
        }
    }
}

/// Leaves out the snapshots of other programs.
pub(super) fn list(restic: &Restic<'_>) -> Result<Vec<SavedItem>, Failure> {
    let output = restic.output(&Call::new(&["snapshots", "--no-lock"]).within(READ_TIME))?;
    let snapshots: Vec<Snapshot> = serde_json::from_slice(&output)
        .map_err(|error| Failure::Other(format!("cannot read the list of backups: {error}")))?;
    let tags = snapshots.iter().flat_map(|snapshot| snapshot.tags.iter().flatten());
    let incomplete =
        BTreeSet::from_iter(tags.filter_map(|tag| tag.strip_prefix(INCOMPLETE_TAG)).map(str::to_owned));
    let item = |snapshot: Snapshot| {
        let tag = |prefix| {
            snapshot.tags.iter().flatten().find_map(|tag| tag.strip_prefix(prefix)).map(str::to_owned)
        };
        let home = snapshot.hostname.strip_prefix(HOST_PREFIX)?.to_owned();
        // Its description is no file of the item.
        let files = snapshot.summary.total_files_processed.saturating_sub(1);
        Some(SavedItem {
            label: ItemLabel {
                home,
                backup: tag(BACKUP_TAG)?,
                item: tag(ITEM_TAG)?,
                uid: tag(UID_TAG),
                machine: tag(MACHINE_TAG),
            },
            is_damaged: false,
            is_held: false,
            changes: None,
            utc_offset_seconds: 0,
            is_incomplete: incomplete.contains(&snapshot.id),
            snapshot: snapshot.id,
            time: snapshot.time,
            bytes: if files == 0 { 0 } else { snapshot.summary.total_bytes_processed },
            files,
        })
    };
    let mut items = Vec::from_iter(snapshots.into_iter().filter_map(item));
    items.sort_by_key(|item| item.time.0);
    Ok(items)
}

pub(super) fn browse(restic: &Restic<'_>, snapshot: &str, path: &str) -> Result<Vec<SavedFile>, Failure> {
    let mut files = Vec::new();
    restic.run(
        &Call::new(&["ls", "--no-lock", &data_of(snapshot, path)?, "/"]).within(READ_TIME),
        |line| {
            if let Line::Text(text) = line
                && let Ok(node) = serde_json::from_slice::<Node>(text)
                && node.path != "/"
                && files.len() <= MAX_ENTRIES
            {
                let is_directory = node.r#type == "dir";
                files.push(SavedFile {
                    name: node.name,
                    is_directory,
                    bytes: node.size,
                    modified_at: node.mtime,
                });
            }
            Ok(())
        },
    )?;
    Ok(files)
}

/// A file of Hearth's own in an item.
pub(super) fn read(restic: &Restic<'_>, snapshot: &str, file: &str) -> Result<String, Failure> {
    data_of(snapshot, "")?;
    let output =
        restic.output(&Call::new(&["dump", "--no-lock", snapshot, &format!("/{file}")]).within(READ_TIME))?;
    String::from_utf8(output).map_err(|_| Failure::Other(format!("{file} in the backup is damaged")))
}

pub(super) fn check(restic: &Restic<'_>, percent: i32) -> Result<(), Failure> {
    let share = format!("--read-data-subset={}%", percent.clamp(1, 100));
    // Its own temporary cache would be in `/tmp`, which may be in memory.
    match restic.output(&Call::new(&["check", "--no-lock", "--no-cache", &share])) {
        Err(Failure::Other(message)) => Err(Failure::Other(format!(
            "The backups are damaged ({message}); add another target, or repair them with restic"
        ))),
        result => result.map(drop),
    }
}
