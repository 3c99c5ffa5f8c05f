//! The file `record.json` of a target: what the machine knows about its backups, and where its checks have got to.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Mutex, PoisonError};

use hearth_backends::BackendError;
use hearth_backends::target_record::{Contents, TargetRecord};
use hearth_meta::{Time, Timestamp};
use serde::{Deserialize, Serialize};

use super::damage::Faults;
use super::keys::TargetFiles;
use super::samples::Samples;

const RECORD: &str = "record.json";
const FORMAT: u32 = 1;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Record {
    format: u32,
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

pub(super) struct RecordFile(pub(super) TargetFiles);

impl RecordFile {
    pub(super) fn new(state_dir: &Path, uid: &str) -> Result<Self, BackendError> {
        TargetFiles::new(state_dir, uid).map(Self)
    }

    pub(super) fn load(&self) -> Result<Record, BackendError> {
        let Some(text) = self.0.load(RECORD)? else { return Ok(Record::default()) };
        serde_json::from_str(&text).map_err(|error| {
            let path = self.0.directory.join(RECORD);
            BackendError::Unavailable(format!("{} is damaged ({error}); delete it", path.display()))
        })
    }

    pub(super) fn load_contents(&self) -> Result<Contents, BackendError> {
        Ok(self.load()?.known.contents())
    }

    pub(super) fn update(&self, change: impl FnOnce(&mut Record)) -> Result<Record, BackendError> {
        static WRITING: Mutex<()> = Mutex::new(());
        let _lock = WRITING.lock().unwrap_or_else(PoisonError::into_inner);
        let before = self.load()?;
        let mut record = before.clone();
        change(&mut record);
        if record != before {
            record.format = FORMAT;
            self.0.save(RECORD, &serde_json::json!(record).to_string(), 0o600)?;
        }
        Ok(record)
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
