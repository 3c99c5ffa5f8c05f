//! The file `record.json` of a target: what the machine knows about its backups, and where its checks have got to.
//!
//! The record lists every snapshot, so it can be large. In that case, uploads add their routine events to the small
//! `journal.json`, which is applied when the record is read, and becomes obsolete when the record is next written.
//!
//! Release 0.2.0 ignores the journal, and may run again after a rollback. Its next survey finds the new snapshots, but
//! not what their uploads have found, so findings always go into the record. That release also drops the record's
//! revision, which makes a leftover journal obsolete.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::fs::{self, File};
use std::io::{BufReader, ErrorKind};
use std::os::unix::fs::MetadataExt as _;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use hearth_backends::BackendError;
use hearth_backends::saved_item::{ItemLabel, SavedItem};
use hearth_backends::target_record::{Contents, TargetRecord};
use hearth_kinds::backup_target::MassChange;
use hearth_meta::{Time, Timestamp};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::damage::Faults;
use super::keys::TargetFiles;
use super::samples::Samples;
use crate::base::private_files;

#[cfg(test)]
mod tests;

const RECORD: &str = "record.json";
const JOURNAL: &str = "journal.json";
const FORMAT: u32 = 1;
/// The survey after each backup empties the journal. This bounds it even if those surveys fail.
const MAX_EVENTS: usize = 1000;
/// A record with fewer snapshots is about 1 MB at most, and is cheap enough to write for every event.
const MIN_JOURNALED_SNAPSHOTS: usize = 2000;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Record {
    format: u32,
    /// Changes with every write of the file. A journal applies only to the revision that it names.
    revision: Option<String>,
    pub(super) known: TargetRecord,
    /// The hash of the names of the snapshots when they were last listed. Listing them again takes a start of restic.
    pub(super) listed: Option<String>,
    /// The markers of incomplete snapshots that no longer exist.
    pub(super) stale_markers: Vec<String>,
    pub(super) faults: Faults,
    pub(super) samples: Samples,
    /// The backup and the process that have uploaded since the last survey.
    pub(super) uploader: Option<String>,
    /// Whether files may have vanished that no survey has seen, so that the next one checks the repository.
    pub(super) is_unverified: bool,
    /// Whether the repository may hold data that no snapshot uses.
    pub(super) has_waste: bool,
    /// By item, the snapshot before its last mass change. Returning to those files is no further one.
    pub(super) before_change: BTreeMap<String, String>,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub(super) enum UploadEvent {
    Started {
        label: ItemLabel,
        uploader: String,
    },
    Saved {
        item: Box<SavedItem>,
        change: Option<MassChange>,
        /// Whether the files have returned to their state before a mass change.
        is_undone: bool,
        /// Whether restic has failed to read a pack. The new snapshot may use a directory in it.
        has_suspects: bool,
    },
}

impl Record {
    /// Whether the event may be left to the journal, which already has the events `pending`.
    fn may_journal(&self, event: &UploadEvent, pending: &[UploadEvent]) -> bool {
        let is_routine = match event {
            UploadEvent::Started { uploader, .. } => {
                self.uploader.as_ref().is_none_or(|earlier| earlier == uploader)
            }
            UploadEvent::Saved { item, change, has_suspects, .. } => {
                let has_finding = change.is_some() || item.is_incomplete || *has_suspects;
                // If the start is in the record, the snapshot would count as incomplete without this event.
                let is_start_pending = matches!(pending.last(), Some(UploadEvent::Started { .. }));
                is_start_pending && !has_finding && !self.before_change.contains_key(&item.label.item)
            }
        };
        is_routine
            && self.revision.is_some()
            && self.known.index().len() >= MIN_JOURNALED_SNAPSHOTS
            && pending.len() < MAX_EVENTS
    }

    fn apply(&mut self, event: UploadEvent) {
        match event {
            UploadEvent::Started { label, uploader } => {
                self.known.begin_upload(&label);
                self.is_unverified |= self.uploader.as_ref().is_some_and(|earlier| *earlier != uploader);
                (self.uploader, self.listed) = (Some(uploader), None);
            }
            UploadEvent::Saved { item, change, is_undone, has_suspects } => {
                self.is_unverified |= has_suspects;
                // The files may have been restored just before the answer, so it lasts for one more backup.
                let is_answered = !item.is_incomplete && !self.known.has_mass_change(&item.label.item);
                if is_undone || is_answered {
                    self.before_change.remove(&item.label.item);
                }
                if let Some(change) = &change {
                    self.before_change.insert(change.item.clone(), change.kept_snapshot.clone());
                }
                self.known.finish_upload(*item, change);
            }
        }
    }
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct Journal {
    format: u32,
    revision: Option<String>,
    events: Vec<UploadEvent>,
}

/// The inode, size and change time of the record and of the journal.
type Stamp = [Option<(u64, u64, i64, i64)>; 2];
type CachedRecords = BTreeMap<PathBuf, (Stamp, Arc<Record>)>;

/// The records that were last read or written, by their directories. Its lock also serializes the writers.
#[derive(Default)]
pub(super) struct RecordCache(Mutex<CachedRecords>);

impl RecordCache {
    fn lock(&self) -> MutexGuard<'_, CachedRecords> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Frees the records of all targets but those with these UIDs.
    pub(super) fn retain(&self, uids: &[String]) {
        self.lock().retain(|directory, _| uids.iter().any(|uid| directory.ends_with(uid)));
    }
}

pub(super) struct RecordFile(pub(super) TargetFiles, pub(super) Arc<RecordCache>);

impl RecordFile {
    pub(super) fn load(&self) -> Result<Arc<Record>, BackendError> {
        self.load_into(&mut self.1.lock())
    }

    pub(super) fn load_contents(&self) -> Result<Contents, BackendError> {
        Ok(self.load()?.known.contents())
    }

    /// Writes the whole record if it has changed.
    pub(super) fn update(&self, change: impl FnOnce(&mut Record)) -> Result<Arc<Record>, BackendError> {
        let mut cache = self.1.lock();
        let before = self.load_into(&mut cache)?;
        let mut record = Record::clone(&before);
        change(&mut record);
        if record == *before {
            return Ok(before);
        }
        self.save(&mut record)?;
        Ok(self.remember(&mut cache, record))
    }

    /// Writes only the journal if it can.
    pub(super) fn append(&self, event: UploadEvent) -> Result<(), BackendError> {
        let mut cache = self.1.lock();
        let mut record = Record::clone(&*self.load_into(&mut cache)?);
        let mut events = self.read_events(&record)?;
        let may_journal = record.may_journal(&event, &events);
        events.push(event.clone());
        record.apply(event);
        if may_journal {
            self.write(JOURNAL, &Journal { format: FORMAT, revision: record.revision.clone(), events })?;
        } else {
            self.save(&mut record)?;
        }
        self.remember(&mut cache, record);
        Ok(())
    }

    fn load_into(&self, cache: &mut CachedRecords) -> Result<Arc<Record>, BackendError> {
        if let Some((stamp, record)) = cache.get(&self.0.directory)
            && *stamp == self.stamp()
        {
            return Ok(record.clone());
        }
        let (stamp, mut record) = (self.stamp(), self.read::<Record>(RECORD)?);
        for event in self.read_events(&record)? {
            record.apply(event);
        }
        let record = Arc::new(record);
        cache.insert(self.0.directory.clone(), (stamp, record.clone()));
        Ok(record)
    }

    fn remember(&self, cache: &mut CachedRecords, record: Record) -> Arc<Record> {
        let record = Arc::new(record);
        cache.insert(self.0.directory.clone(), (self.stamp(), record.clone()));
        record
    }

    fn stamp(&self) -> Stamp {
        [RECORD, JOURNAL].map(|name| {
            let file = fs::metadata(self.0.directory.join(name)).ok()?;
            Some((file.ino(), file.len(), file.ctime(), file.ctime_nsec()))
        })
    }

    fn save(&self, record: &mut Record) -> Result<(), BackendError> {
        (record.format, record.revision) = (FORMAT, Some(private_files::random_id()?));
        self.write(RECORD, &*record)?;
        private_files::remove(&self.0.directory.join(JOURNAL))
    }

    fn read_events(&self, record: &Record) -> Result<Vec<UploadEvent>, BackendError> {
        if record.revision.is_none() {
            return Ok(Vec::new());
        }
        let journal: Journal = self.read(JOURNAL)?;
        Ok(if journal.revision == record.revision { journal.events } else { Vec::new() })
    }

    fn read<T: DeserializeOwned + Default>(&self, name: &str) -> Result<T, BackendError> {
        let path = self.0.directory.join(name);
        let unreadable = |error: &dyn Display| format!("cannot read {}: {error}", path.display());
        let file = match File::open(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(T::default()),
            opened => opened.map_err(|error| BackendError::Unavailable(unreadable(&error)))?,
        };
        serde_json::from_reader(BufReader::new(file)).map_err(|error| {
            BackendError::Unavailable(if error.is_io() {
                unreadable(&error)
            } else {
                format!("{} is damaged ({error}); delete it", path.display())
            })
        })
    }

    fn write(&self, name: &str, value: &impl Serialize) -> Result<(), BackendError> {
        private_files::save_with(&self.0.directory.join(name), 0o600, |file| {
            serde_json::to_writer(file, value).map_err(std::io::Error::from)
        })
    }
}

/// Tells the uploads of one backup in this process from all others.
pub(super) fn name_uploader(backup: &str) -> String {
    static STARTED_AT: std::sync::LazyLock<Timestamp> = std::sync::LazyLock::new(Timestamp::now);
    format!("{backup} {}", *STARTED_AT)
}

pub(super) fn now() -> Time {
    Time(Timestamp::now())
}
