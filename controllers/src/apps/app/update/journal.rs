//! Defines the update journal, in which the App controller records an app's versions and the update or rollback in
//! progress (the transaction).
//!
//! The journal is a file in the app's directory, not part of the App's status. It says which version the data belongs
//! to, so it has to stay with the data when Hearth's object database is lost or restored from an older copy.

use std::collections::BTreeMap;

use hearth_kinds::App;
use hearth_kinds::app::{
    HookEvent, HookResult, ImageUpdate, TrialStatus, UpdateHazard, UpdateStatus, UpdateTrigger,
};
use hearth_kinds::revision::RevisionImage;
use hearth_meta::labels::{
    MIGRATION_REQUESTED_AT, PULL_REQUESTED_AT, RETRY_REQUESTED_AT, ROLLBACK, TRIAL_REQUESTED_AT,
};
use hearth_meta::text::field;
use hearth_meta::{Text, Time, text};
use serde::{Deserialize, Serialize};

use super::logs::SavedLogs;
use super::machine::{Cancellation, Ending, Event, Stage};
use super::sources::{SOURCES_DIR, Sources};
use super::version::Version;
use crate::apps::app::observe::Files;
use crate::apps::app::schedules::ScheduleRecords;

/// The journal's path. Files are saved in alphabetical order, so it is saved after the files in `.hearth/sources/` that
/// it refers to.
const JOURNAL_FILE: &str = ".hearth/updates.json";
/// The annotations on an App that request an update or a rollback. Each new value is one request.
const REQUEST_ANNOTATIONS: [&str; 5] =
    [PULL_REQUESTED_AT, RETRY_REQUESTED_AT, MIGRATION_REQUESTED_AT, TRIAL_REQUESTED_AT, ROLLBACK];
/// How many finished requests are remembered, so that applying an old manifest does not repeat the rollback that it
/// requests.
const REMEMBERED_REQUESTS: usize = 20;

/// Maps each request annotation to its value.
pub(super) type Requests = BTreeMap<String, String>;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Journal {
    /// The version that the data belongs to; `None` until the app has containers.
    pub(in crate::apps::app) current: Option<Version>,
    /// The version of each kept Revision, by its name.
    pub(in crate::apps::app) revisions: BTreeMap<String, Version>,
    pub(in crate::apps::app) transaction: Option<Transaction>,
    /// How many transactions have begun.
    pub(in crate::apps::app) transactions: u64,
    /// The version that is not installed again automatically, because it failed or was rolled back.
    pub(in crate::apps::app) hold: Option<Hold>,
    /// The result of the last finished update or rollback.
    pub(in crate::apps::app) last: Option<UpdateStatus>,
    /// The logs of the update in `last` if it failed, or of the update that `last` has canceled or skipped.
    #[serde(skip_serializing_if = "SavedLogs::is_empty")]
    pub(in crate::apps::app) failed_logs: SavedLogs,
    pub(in crate::apps::app) image_update: Option<ImageUpdate>,
    /// The requests that were already carried out: the values of each annotation, newest first.
    pub(in crate::apps::app) closed_requests: BTreeMap<String, Vec<String>>,
    /// The hook that has to run once the app is running, and the occasion that it runs for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::apps::app) due_hook: Option<(HookEvent, String)>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::apps::app) last_hook: Option<HookResult>,
    /// Whether the data was replaced, and has to be repaired before clients connect.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(in crate::apps::app) needs_repair: bool,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(in crate::apps::app) schedules: ScheduleRecords,
    /// The log of each schedule's last run.
    #[serde(skip_serializing_if = "SavedLogs::is_empty")]
    pub(in crate::apps::app) schedule_logs: SavedLogs,
}

/// An update or a rollback that is in progress.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(in crate::apps::app) struct Transaction {
    pub(in crate::apps::app) stage: Stage,
    pub(super) trigger: UpdateTrigger,
    /// The request annotations that this transaction carries out.
    pub(super) requests: Requests,
    /// The builds that the pull request installs, whichever builds their tags point to.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) builds: Vec<RevisionImage>,
    pub(super) from: Version,
    pub(super) to: Version,
    /// The version that the spec declared when the transaction began.
    pub(super) declared: Version,
    pub(super) started_at: Time,
    /// When the app stopped serving.
    pub(super) closed_at: Option<Time>,
    /// The Snapshot with the data of `from`; `None` if the transaction needs no copy of the data.
    pub(super) snapshot: Option<String>,
    /// The Snapshot that a rollback restores.
    pub(super) restore_from: Option<String>,
    /// Whether the data in `snapshot` needs a repair if it is put back.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(in crate::apps::app) needs_repair_if_reverted: bool,
    /// The trial of `to` on a copy of the data; `None` if the transaction has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) trial: Option<TrialStatus>,
    /// Whether the trial repeats the new version, on the data that the old version has worked with.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_second_attempt: bool,
    /// The database changes that the existing data would not survive without a migration.
    pub(super) hazards: Vec<UpdateHazard>,
    /// The PostgreSQL services whose indexes are rebuilt, because their base system changes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) reindexed: Vec<String>,
    /// Unchanged services that were failing before, and so say nothing about the new version.
    pub(super) failing_before: Vec<String>,
    /// Whether there is nothing to update, because the pull found only images that already run or are in `hold`.
    pub(super) is_needless: bool,
    pub(super) cancellation: Option<Cancellation>,
    /// Whether clients could connect to the new version before the commit, bypassing the proxy.
    #[serde(default = "assume_reachable")]
    pub(super) was_reachable: bool,
    /// What the new version logged before it failed.
    #[serde(default, skip_serializing_if = "SavedLogs::is_empty")]
    pub(super) logs: SavedLogs,
    #[serde(flatten, with = "field::warnings", default, skip_serializing_if = "Vec::is_empty")]
    pub(super) warnings: Vec<Text>,
    #[serde(flatten, with = "field::message")]
    pub(super) message: Option<Text>,
}

/// A version that failed or was undone, and is not installed again until it changes or a retry is requested.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(in crate::apps::app) struct Hold {
    pub(super) version: Version,
    /// The source in the spec; `None` if that runs and only newer digests of its tags are held.
    pub(super) source: Option<String>,
    pub(super) is_undone: bool,
    pub(super) failures: i32,
}

/// The default for `was_reachable`: a journal without the field cannot rule out that clients connected.
fn assume_reachable() -> bool {
    true
}

impl Transaction {
    pub(super) fn new(trigger: UpdateTrigger, from: &Version, declared: &Version, started_at: Time) -> Self {
        Self {
            stage: Stage::Pulling,
            trigger,
            requests: Requests::new(),
            builds: Vec::new(),
            from: from.clone(),
            to: declared.clone().with_digests_of(from),
            declared: declared.clone(),
            started_at,
            closed_at: None,
            snapshot: None,
            restore_from: None,
            needs_repair_if_reverted: false,
            trial: None,
            is_second_attempt: false,
            hazards: Vec::new(),
            reindexed: Vec::new(),
            failing_before: Vec::new(),
            is_needless: false,
            cancellation: None,
            was_reachable: false,
            logs: SavedLogs::default(),
            warnings: Vec::new(),
            message: None,
        }
    }

    pub(super) fn record(&mut self, event: Event) {
        match event {
            Event::Done => {}
            Event::Failed(message) => self.message = Some(message),
            Event::Cancelled(cause) => {
                let message = match cause {
                    Cancellation::Deleted => text!(UpdateCancelledByDeletion, "The app was deleted"),
                    Cancellation::Undone => text!(UpdateCancelledByRollback, "A rollback was requested"),
                    Cancellation::Edited => {
                        text!(UpdateCancelledByEdit, "The app was changed during the update")
                    }
                };
                (self.cancellation, self.message) = (Some(cause), Some(message));
            }
        }
    }

    pub(super) fn is_rollback(&self) -> bool {
        self.trigger == UpdateTrigger::Rollback
    }

    /// The Snapshot that the app reopens with, if files may have been added since it was taken. `imports_files` is whether
    /// the app adds files even while no client can connect.
    pub(in crate::apps::app) fn snapshot_older_than_files(&self, imports_files: bool) -> Option<&str> {
        match self.stage {
            Stage::Reopening(Ending::Succeeded) => self.restore_from.as_deref(),
            Stage::Reopening(Ending::RolledBack) if imports_files || self.was_reachable => {
                self.snapshot.as_deref()
            }
            _ => None,
        }
    }

    pub(super) fn is_retry(&self) -> bool {
        self.requests.contains_key(RETRY_REQUESTED_AT) || self.may_migrate()
    }

    /// Whether a user agreed to dump and restore the app's databases.
    pub(super) fn may_migrate(&self) -> bool {
        self.requests.contains_key(MIGRATION_REQUESTED_AT)
    }
}

impl Journal {
    /// # Errors
    /// The file is damaged, so it is unknown which version may run on the data.
    pub(crate) fn parse(files: &Files) -> Result<Self, Text> {
        let Some(bytes) = files.get(JOURNAL_FILE) else { return Ok(Self::default()) };
        serde_json::from_slice(bytes).map_err(|error| {
            text!(JournalInvalid, "{journal_file} in the instance folder is invalid: {error}; repair the file, or delete it to run the \
                 version in the spec with the current data", journal_file = JOURNAL_FILE, error = Text::detail(error))
        })
    }

    /// Puts the journal and the sources that it names into the files of an instance.
    pub(in crate::apps::app) fn write(&self, sources: &Sources, files: &mut Files) {
        files.retain(|path, _| !is_journal_file(path));
        if self.current.is_none() {
            return;
        }
        let in_transaction = self.transaction.iter().flat_map(|it| [&it.from, &it.to, &it.declared]);
        let versions = self.current.iter().chain(self.revisions.values()).chain(in_transaction);
        let held =
            self.hold.iter().filter_map(|hold| Some([hold.source.as_ref()?, &hold.version.source])).flatten();
        sources.copy(versions.flat_map(Version::sources).chain(held).collect(), files);
        files.insert(JOURNAL_FILE.to_owned(), serde_json::json!(self).to_string().into_bytes());
    }

    /// The requests on the App that were not carried out yet.
    pub(super) fn open_requests(&self, app: &App) -> Requests {
        let open = |name: &str| {
            let value = app.metadata.annotations.as_ref()?.get(name)?;
            let is_closed = self.closed_requests.get(name).is_some_and(|closed| closed.contains(value));
            (!is_closed).then(|| (name.to_owned(), value.clone()))
        };
        REQUEST_ANNOTATIONS.into_iter().filter_map(open).collect()
    }

    pub(super) fn close_requests(&mut self, requests: Requests) {
        for (name, value) in requests {
            let closed = self.closed_requests.entry(name).or_default();
            closed.insert(0, value);
            closed.truncate(REMEMBERED_REQUESTS);
        }
    }

    pub(in crate::apps::app) fn holds_source(&self, declared: &Version) -> bool {
        self.hold.as_ref().is_some_and(|hold| hold.source.as_ref() == Some(&declared.source))
    }

    /// The only image with which a service may use the app's data now.
    pub(crate) fn required_digest(&self, service: &str) -> Option<&String> {
        match &self.transaction {
            // One job reads the database with the old image, and another writes it with the new one.
            Some(Transaction { stage: Stage::Migrating, .. }) => None,
            Some(Transaction { stage: Stage::Starting, to, .. }) => to.digest(service),
            _ => self.current.as_ref()?.digest(service),
        }
    }

    /// Whether an update or a rollback is in progress, with or without a snapshot.
    pub(in crate::apps) fn has_transaction(&self) -> bool {
        self.transaction.is_some()
    }

    /// Whether an update is being tried on a copy. The app itself then works as if there were no update.
    pub(in crate::apps::app) fn is_trying(&self) -> bool {
        self.transaction.as_ref().is_some_and(|it| it.stage == Stage::Trying)
    }

    /// Whether users are kept out of the app, because its data may still be rolled back.
    pub(in crate::apps::app) fn keeps_app_closed(&self) -> bool {
        self.transaction.as_ref().is_some_and(|it| it.closed_at.is_some() && it.stage.ending().is_none())
    }

    /// Whether a new version starts for the first time.
    pub(in crate::apps::app) fn is_migrating(&self) -> bool {
        self.transaction.as_ref().is_some_and(|it| it.stage == Stage::Starting && !it.is_rollback())
    }

    /// Adjusts the hold to an edit of the spec. Returns the source from before the edit if the hold remains, so that the
    /// edit has to be applied to the running version.
    pub(super) fn follow_edit(&mut self, declared: &Version) -> Option<String> {
        let (hold, current) = (self.hold.as_mut()?, self.current.as_ref()?);
        hold.source.as_ref().filter(|held| **held != declared.source)?;
        let is_held_release = !declared.is_other_release(&hold.version);
        if !declared.is_other_release(current) {
            // The spec names the release that runs. Newer digests of its tags stay held.
            hold.source = None;
            if !is_held_release || hold.version.has_same_images(current) {
                self.hold = None;
            }
        } else if is_held_release && hold.is_undone {
            // A changed setting is no reason to reinstall a version that a user has rolled back. It may fix a version
            // that failed, though.
            return hold.source.replace(declared.source.clone());
        }
        None
    }
}

/// Whether a path in the instance folder is the journal or a kept source.
pub(in crate::apps::app) fn is_journal_file(path: &str) -> bool {
    path == JOURNAL_FILE || path.starts_with(SOURCES_DIR)
}
