//! Lists a repository in pages, since a long list does not fit into one response of the agent.
//!
//! The repository is read once, for the first page. The list then stays in memory until its last page has been requested.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use hearth_backends::BackendError;
use hearth_backends::repositories::SavedPage;
use hearth_backends::snapshot_index::{Entry, SnapshotIndex};

use super::diagnosis::Failure;
use super::record::{Record, RecordFile, now};
use super::restic::Restic;
use super::{catalog, inventory};
use crate::base::private_files::random_id;

/// About 1 MB of JSON.
const PAGE_LENGTH: usize = 2000;
/// With fewer snapshots, restic reads them about as quickly as it lists their names.
const MANY_SNAPSHOTS: usize = 2000;
const MAX_OPEN_LISTS: usize = 8;
/// After this time, the caller is assumed to have given up.
const OPEN_TIME: Duration = Duration::from_mins(10);

#[derive(Clone)]
pub(super) struct List {
    id: String,
    target_uid: String,
    opened_at: Instant,
    entries: SnapshotIndex,
    /// The source of the findings about the entries.
    record: Arc<Record>,
}

impl List {
    /// Reads the repository, and records what has vanished from it.
    pub(super) fn read(
        restic: &Restic<'_>,
        file: &RecordFile,
        target_uid: &str,
        item: Option<&str>,
    ) -> Result<Self, Failure> {
        let (mut record, now) = (file.load()?, now());
        let mut entries = record.known.index().clone();
        let is_current = entries.len() >= MANY_SNAPSHOTS
            && record.listed.is_some()
            && record.listed == Some(inventory::hash_snapshot_names(restic)?);
        if !is_current {
            let listed = catalog::list(restic)?.items;
            // A restore has to work while the machine's own disk is full.
            record = file
                .update(|record| {
                    if record.known.note_missing(&entries, &listed, &now) {
                        record.listed = None;
                    }
                })
                .or_else(|_| file.load())?;
            entries = record.known.complete(listed);
        }
        if item.is_some() || !entries.is_sorted_by_key(|entry| entry.rank(now.0)) {
            let is_selected = |entry: &&Entry| item.is_none_or(|item| entry.label.object.item == item);
            let mut selected = Vec::from_iter(entries.iter().filter(is_selected).cloned());
            hearth_backends::saved_item::sort(&mut selected, now.0);
            entries = selected.into();
        }
        Ok(Self {
            id: random_id()?,
            target_uid: target_uid.into(),
            opened_at: Instant::now(),
            entries,
            record,
        })
    }

    fn page(&self, start: usize) -> SavedPage {
        let entries = self.entries.iter().skip(start).take(PAGE_LENGTH);
        let end = start.saturating_add(PAGE_LENGTH);
        SavedPage {
            items: self.record.known.add_findings(entries).map(Entry::expand).collect(),
            next: (end < self.entries.len()).then(|| format!("{}:{end}", self.id)),
        }
    }
}

/// The lists whose last page has not been requested yet, oldest first.
#[derive(Default)]
pub(super) struct OpenLists(Mutex<VecDeque<List>>);

impl OpenLists {
    pub(super) fn first_page(&self, list: List) -> SavedPage {
        let page = list.page(0);
        let mut open = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        open.retain(|list| list.opened_at.elapsed() < OPEN_TIME);
        if page.next.is_some() {
            if open.len() == MAX_OPEN_LISTS {
                open.pop_front();
            }
            open.push_back(list);
        }
        page
    }

    pub(super) fn next_page(&self, target_uid: &str, cursor: &str) -> Result<SavedPage, BackendError> {
        let expired =
            || BackendError::Unavailable("reading the list of backups was interrupted; try again".into());
        let (id, start) = cursor.split_once(':').ok_or_else(expired)?;
        let mut open = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let list = open.iter().find(|list| list.id == id && list.target_uid == target_uid);
        let page = list.ok_or_else(expired)?.page(start.parse().map_err(|_| expired())?);
        if page.next.is_none() {
            open.retain(|list| list.id != id);
        }
        Ok(page)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use hearth_backends::BackendError;
    use serde_json::{Value, json};

    use super::{List, OpenLists, PAGE_LENGTH};

    #[test]
    fn pages_cover_the_list_and_the_last_one_closes_it() {
        let snapshot = |number: usize| {
            json!({
                "label": { "home": "home", "backup": "nightly", "item": "home" }, "snapshot": number.to_string(),
                "time": "2026-01-01T00:00:00Z", "bytes": 0, "files": 0, "is_incomplete": false,
            })
        };
        let entries = serde_json::from_value(Value::from_iter((0..=PAGE_LENGTH).map(snapshot))).unwrap();
        let (id, target_uid, lists) = ("list".to_owned(), "usb".to_owned(), OpenLists::default());
        let first = lists.first_page(List {
            id,
            target_uid,
            opened_at: Instant::now(),
            entries,
            record: Default::default(),
        });
        let cursor = first.next.unwrap();
        assert!(lists.next_page("nas", &cursor).is_err());
        let last = lists.next_page("usb", &cursor).unwrap();
        let ids = first.items.iter().chain(&last.items).map(|item| item.snapshot.parse::<usize>().unwrap());
        assert!(ids.eq(0..=PAGE_LENGTH) && last.next.is_none());
        assert!(matches!(lists.next_page("usb", &cursor), Err(BackendError::Unavailable(_))));
    }
}
