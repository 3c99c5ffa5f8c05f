//! Reads what a repository holds. That takes no lock, so it also works on a full or read-only target.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::repositories::{MAX_ENTRIES, SavedFile};
use hearth_backends::saved_item::{self, ItemLabel, SavedItem};
use hearth_backends::snapshot_index::{Entry, LabelPool};
use hearth_kinds::backup::FileChanges;
use hearth_meta::Time;
use serde::Deserialize;

use super::diagnosis::Failure;
use super::footprint::SIZE_TAG;
use super::keys::TargetFiles;
use super::record::now;
use super::restic::{Call, Line, Restic, Summary};
use super::upload::{
    AFTER_TAG, BACKUP_TAG, FAILED_HOOK_TAG, HELD_TAG, HOST_PREFIX, INCOMPLETE_TAG, ITEM_TAG, MACHINE_TAG,
    SEQUENCE_TAG, SOURCE_TAG, UID_TAG,
};

/// The first call on a machine downloads the index of the repository.
pub(super) const READ_TIME: Duration = Duration::from_mins(10);
/// restic gives it to what a repair has left of a snapshot.
const REPAIRED_TAG: &str = "repaired";
const MARKER_FILE: &str = "marker";

#[derive(Deserialize)]
struct Snapshot {
    id: String,
    /// With the offset of the machine's clock.
    time: String,
    #[serde(default)]
    hostname: String,
    tags: Option<Vec<String>>,
    parent: Option<String>,
    /// The snapshot that it is a changed copy of.
    original: Option<String>,
    #[serde(default)]
    summary: Summary,
}

/// The snapshots of Hearth in a repository.
pub(super) struct Listing {
    /// Oldest first.
    pub(super) items: Vec<Entry>,
    markers: Vec<Marker>,
    /// The copies that a repair has made, by the IDs of their originals, where those still exist.
    pub(super) repaired: BTreeMap<String, String>,
}

/// A small snapshot that says something about another one, since no tag can be added on a target that refuses deletions.
struct Marker {
    id: String,
    home: String,
    /// The ID of the other snapshot.
    subject: String,
    /// The snapshot that was held when the subject was saved. Without one, the subject is incomplete.
    held: Option<String>,
}

#[derive(Deserialize)]
pub(super) struct Node {
    pub(super) path: String,
    r#type: String,
    #[serde(default)]
    size: u64,
    mtime: Time,
}

impl From<Node> for SavedFile {
    fn from(node: Node) -> Self {
        Self {
            name: node.path.rsplit('/').next().unwrap_or_default().to_owned(),
            is_directory: node.r#type == "dir",
            is_special: !["dir", "file"].contains(&node.r#type.as_str()),
            bytes: node.size,
            modified_at: node.mtime,
        }
    }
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

impl Snapshot {
    fn find_tag(&self, prefix: &str) -> Option<String> {
        self.list_tags(prefix).next()
    }

    fn list_tags(&self, prefix: &str) -> impl Iterator<Item = String> {
        self.tags.iter().flatten().filter_map(move |tag| tag.strip_prefix(prefix)).map(str::to_owned)
    }

    fn find_home(&self) -> Option<String> {
        self.hostname.strip_prefix(HOST_PREFIX).map(str::to_owned)
    }

    fn is_repaired(&self) -> bool {
        self.tags.iter().flatten().any(|tag| tag == REPAIRED_TAG)
    }

    fn find_marker(&self) -> Option<Marker> {
        let subject = self.find_tag(INCOMPLETE_TAG).or_else(|| self.find_tag(AFTER_TAG))?;
        Some(Marker { id: self.id.clone(), home: self.find_home()?, subject, held: self.find_tag(HELD_TAG) })
    }

    /// Its changes count no removed files yet, since that takes the size of its parent.
    fn find_item(&self) -> Option<SavedItem> {
        let item = describe(self.find_label()?, &self.id, &self.time, &self.summary)?;
        let size = self.find_tag(SIZE_TAG).and_then(|bytes| bytes.parse().ok());
        Some(SavedItem {
            bytes: item.bytes.min(size.unwrap_or(u64::MAX)),
            is_incomplete: item.is_incomplete || self.is_repaired(),
            sequence: self.find_tag(SEQUENCE_TAG).and_then(|number| number.parse().ok()),
            changes: Some(count_changes(&item, &self.summary, 0)),
            ..item
        })
    }

    fn find_label(&self) -> Option<ItemLabel> {
        Some(ItemLabel {
            home: self.find_home()?,
            backup: self.find_tag(BACKUP_TAG)?,
            item: self.find_tag(ITEM_TAG)?,
            uid: self.find_tag(UID_TAG),
            machine: self.find_tag(MACHINE_TAG),
            has_failed_hook: self.find_tag(FAILED_HOOK_TAG).is_some(),
            sources: self.list_tags(SOURCE_TAG).collect(),
        })
    }
}

impl Listing {
    pub(super) fn stale_markers(&self, home: &str) -> Vec<String> {
        let present = BTreeSet::from_iter(self.items.iter().map(|item| &item.snapshot));
        let stale = self.markers.iter().filter(|it| it.home == home && !present.contains(&it.subject));
        stale.map(|marker| marker.id.clone()).collect()
    }

    fn apply_markers(&mut self) {
        let Self { items, markers, .. } = self;
        let incomplete =
            BTreeSet::from_iter(markers.iter().filter(|it| it.held.is_none()).map(|it| &it.subject));
        // A hold lasts while the newest snapshot of its item repeats it, so ending one deletes nothing.
        let mut newest = BTreeMap::new();
        for item in items.iter() {
            newest.insert((&item.label.object.home, &item.label.object.item), &item.snapshot);
        }
        let newest = BTreeSet::from_iter(newest.into_values());
        let current = markers.iter().filter(|marker| newest.contains(&marker.subject));
        let held = BTreeSet::from_iter(current.filter_map(|marker| marker.held.as_ref()));
        for item in items.iter_mut() {
            item.is_incomplete |= incomplete.contains(&item.snapshot);
            item.is_held = held.contains(&item.snapshot);
        }
    }
}

/// The first 128 bits of an ID, which need no allocation.
fn short_id(id: &str) -> Option<u128> {
    u128::from_str_radix(id.get(..32)?, 16).ok()
}

/// Leaves out the snapshots of other programs.
pub(super) fn list(restic: &Restic<'_>) -> Result<Listing, Failure> {
    let mut listing = Listing { items: Vec::new(), markers: Vec::new(), repaired: BTreeMap::new() };
    let (mut pool, mut sizes, mut parents) =
        (LabelPool::default(), BTreeMap::<u128, u64>::new(), Vec::<(usize, Option<u128>, u64)>::new());
    restic.read_array(Call::new(&["snapshots", "--no-lock"]).within(READ_TIME), |snapshot: Snapshot| {
        sizes.extend(short_id(&snapshot.id).map(|id| (id, snapshot.summary.total_files_processed)));
        listing.markers.extend(snapshot.find_marker());
        if let Some(original) = snapshot.original.clone().filter(|_| snapshot.is_repaired()) {
            listing.repaired.insert(original, snapshot.id.clone());
        }
        if let Some(item) = snapshot.find_item() {
            let remaining = snapshot.summary.files_changed + snapshot.summary.files_unmodified;
            let parent = snapshot.parent.as_deref().filter(|_| item.label.item != "home");
            parents.extend(parent.map(|parent| (listing.items.len(), short_id(parent), remaining)));
            listing.items.push(pool.compact(item));
        }
    })?;
    let find_size = |id: Option<u128>| sizes.get(&id?).copied();
    // With a wrong date, a parent may be listed after its child.
    for (index, parent, remaining) in parents {
        let removed =
            find_size(parent).map(|files| files.saturating_sub(remaining).try_into().unwrap_or(i64::MAX));
        let item = &mut listing.items[index];
        item.changes = item.changes.zip(removed).map(|(changes, removed)| FileChanges { removed, ..changes });
    }
    listing.repaired.retain(|original, _| find_size(short_id(original)).is_some());
    saved_item::sort(&mut listing.items, now().0);
    listing.apply_markers();
    Ok(listing)
}

/// `time` is written as restic does, such as `2026-03-01T03:30:00+01:00`.
pub(super) fn describe(label: ItemLabel, id: &str, time: &str, summary: &Summary) -> Option<SavedItem> {
    let instant: hearth_meta::Timestamp = time.parse().ok()?;
    let local: hearth_meta::Timestamp = format!("{}Z", time.get(..19)?).parse().ok()?;
    // Its description is no file of the item.
    let files = summary.total_files_processed.saturating_sub(1);
    Some(SavedItem {
        is_incomplete: label.has_failed_hook,
        label,
        snapshot: id.to_owned(),
        time: Time(instant),
        sequence: None,
        bytes: if files == 0 { 0 } else { summary.total_bytes_processed },
        files,
        is_damaged: false,
        is_held: false,
        changes: None,
        utc_offset_seconds: (local.as_second() - instant.as_second()).try_into().ok()?,
    })
}

/// By restic's count, in which a new owner or another disk is a change too. `files_before` includes Hearth's own files.
pub(super) fn count_changes(item: &SavedItem, summary: &Summary, files_before: u64) -> FileChanges {
    if item.label.item == "home" {
        return FileChanges::default();
    }
    let count = |files: u64| files.try_into().unwrap_or(i64::MAX);
    let is_first = summary.files_changed + summary.files_unmodified == 0;
    FileChanges {
        added: count(summary.files_new.saturating_sub(is_first.into())),
        changed: count(summary.files_changed.saturating_sub(1)),
        removed: count(files_before.saturating_sub(summary.files_changed + summary.files_unmodified)),
    }
}

pub(super) fn mark_incomplete(
    restic: &Restic<'_>,
    files: &TargetFiles,
    item: &SavedItem,
) -> Result<(), Failure> {
    let text = "The snapshot that the tag names lacks files.\n";
    save_marker(restic, files, item, (&format!("{INCOMPLETE_TAG}{}", item.snapshot), text))
}

/// `newest` is the last snapshot of the same item.
pub(super) fn mark_held(
    restic: &Restic<'_>,
    files: &TargetFiles,
    held: &SavedItem,
    newest: &SavedItem,
) -> Result<(), Failure> {
    let tags = format!("{AFTER_TAG}{},{HELD_TAG}{}", newest.snapshot, held.snapshot);
    save_marker(
        restic,
        files,
        held,
        (&tags, "Many files have changed or vanished since the held snapshot.\n"),
    )
}

fn save_marker(
    restic: &Restic<'_>,
    files: &TargetFiles,
    item: &SavedItem,
    (tags, text): (&str, &str),
) -> Result<(), Failure> {
    files.save(MARKER_FILE, text, 0o600)?;
    let (host, tags) = (format!("--host={HOST_PREFIX}{}", item.label.home), format!("--tag={tags}"));
    let call =
        Call { directory: Some(&files.directory), ..Call::new(&["backup", &host, &tags, MARKER_FILE]) };
    restic.run(&call.within(READ_TIME), |_| Ok(())).map(drop)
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
                files.push(node.into());
            }
            Ok(())
        },
    )?;
    Ok(files)
}

/// Whether an item has this file of Hearth's own.
pub(super) fn contains(restic: &Restic<'_>, snapshot: &str, file: &str) -> Result<bool, Failure> {
    data_of(snapshot, "")?;
    let (path, mut is_found) = (format!("/{file}"), false);
    restic.run(&Call::new(&["ls", "--no-lock", snapshot, &path]).within(READ_TIME), |line| {
        if let Line::Text(text) = line {
            is_found |= serde_json::from_slice::<Node>(text).is_ok_and(|node| node.path == path);
        }
        Ok(())
    })?;
    Ok(is_found)
}

/// A file of Hearth's own in an item.
pub(super) fn read(restic: &Restic<'_>, snapshot: &str, file: &str) -> Result<String, Failure> {
    data_of(snapshot, "")?;
    let output =
        restic.output(&Call::new(&["dump", "--no-lock", snapshot, &format!("/{file}")]).within(READ_TIME))?;
    String::from_utf8(output).map_err(|_| Failure::Other(format!("{file} in the backup is damaged")))
}
