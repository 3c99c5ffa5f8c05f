//! Chooses which version of an app should run now. That is normally the version in the spec. It is an earlier one
//! during parts of an update or a rollback (a transaction), and after the spec's version has failed or was rolled back.
//!
//! The journal is the file that records the app's versions and the transaction. A source is one version's compose file
//! and spec, and the sources of earlier versions are kept on disk.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use hearth_engine::controller::{Desired, Unavailable};
use hearth_kinds::{App, Power};
use hearth_meta::labels::PULL_REQUESTED_AT;
use hearth_meta::{Problem, Text, Timestamp, text};

use super::health::is_suspended;
use super::journal::Journal;
use super::machine::Stage;
use super::ports::closed_services;
use super::sources::Sources;
use super::trial::TrialObservation;
use super::version::Version;
use crate::apps::app::AppController;
use crate::apps::app::data_changes::{Baseline, find_unaccepted};
use crate::apps::app::image_pins::image_pins;
use crate::apps::app::observe::{AppObservation, Files, Source, add_completed_jobs, last_admitted};
use crate::apps::app::record::has_same_source;
use crate::apps::completed_jobs;

#[derive(Debug, Default)]
pub(in crate::apps::app) struct UpdateObservation {
    pub(in crate::apps::app) journal: Journal,
    pub(in crate::apps::app) sources: Sources,
    /// The source in the spec or, if that is invalid, the last valid one.
    pub(in crate::apps::app) declared: Option<Source>,
    /// The source that the transaction leads to.
    pub(in crate::apps::app) target: Option<Source>,
    /// The source that the transaction returns to if it fails.
    pub(super) fallback: Option<Source>,
    /// Why a kept source cannot run.
    pub(super) problem: Option<Text>,
    /// The services whose ports stay unpublished until the update can no longer be rolled back automatically.
    pub(in crate::apps::app) closed_services: Vec<String>,
    /// The Containers that wrote the existing data, for checking that the new version still finds that data.
    pub(in crate::apps::app) baseline: Baseline,
    pub(super) notes: StageNotes,
    pub(super) trial: TrialObservation,
}

/// What this process has observed during the current stage. After a restart it is observed again.
#[derive(Clone, Debug, Default)]
pub(super) struct StageNotes {
    /// Identifies the stage: the transaction's number, its stage, and whether a data repair is due. The notes are reset
    /// when any of these changes, so services get their full deadline after a repair.
    stage: (u64, Stage, bool),
    /// The time from which deadlines count. It is reset during an outage, so that the outage does not use them up.
    pub(super) since: Timestamp,
    /// Whether the app was stopped, or its containers could not be observed or started, at the last reconcile.
    was_suspended: bool,
    /// Whether there is disk space for a snapshot; `None` until it is measured.
    pub(super) space: Option<Result<(), Text>>,
    /// The PostgreSQL services whose collation may change, once their images have been compared.
    pub(super) collation: Option<Vec<String>>,
}

/// The stage notes of each App, by its UID.
#[derive(Default)]
pub(in crate::apps::app) struct NotesByApp(Mutex<BTreeMap<String, StageNotes>>);

impl NotesByApp {
    pub(in crate::apps::app) fn record_space(&self, uid: &str, space: Result<(), Text>) {
        if let Some(notes) = self.lock().get_mut(uid) {
            notes.space = Some(space);
        }
    }

    pub(super) fn record_collation(&self, uid: &str, services: Vec<String>) {
        if let Some(notes) = self.lock().get_mut(uid) {
            notes.collation = Some(services);
        }
    }

    pub(in crate::apps::app) fn forget(&self, uid: &str) {
        self.lock().remove(uid);
    }

    fn observe(&self, desired: &Desired<App>, observed: &AppObservation) -> StageNotes {
        let journal = &observed.updates.journal;
        let mut all = self.lock();
        let before = all.remove(desired.uid());
        let Some(transaction) = journal.transaction.as_ref().filter(|_| !desired.deleting) else {
            return StageNotes::default();
        };
        let stage = (journal.transactions, transaction.stage, journal.needs_repair);
        let new = StageNotes { stage, since: desired.now, ..StageNotes::default() };
        let mut notes = before.filter(|notes| notes.stage == stage).unwrap_or(new);
        notes.since = desired.counted_from(notes.since);
        let is_suspended = desired.object.spec.state == Power::Stopped || is_suspended(&observed.children);
        if is_suspended || notes.was_suspended {
            (notes.since, notes.was_suspended) = (desired.now, is_suspended);
        }
        all.insert(desired.uid().to_owned(), notes.clone());
        notes
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<String, StageNotes>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl AppController {
    /// Adds the update state to an observation whose source is still the declared one.
    pub(in crate::apps::app) fn observe_updates(
        &self,
        desired: &Desired<App>,
        saved: &Files,
        observed: &mut AppObservation,
    ) -> Result<(), Unavailable> {
        observed.updates.journal = Journal::parse(saved).map_err(Unavailable)?;
        observed.updates.sources = Sources::read(saved);
        observed.updates.notes = self.notes.observe(desired, observed);
        if desired.deleting {
            return Ok(());
        }
        observed.updates.trial = TrialObservation::load(&self.store, desired, &observed.updates.journal)?;
        if observed.updates.journal.current.is_none() {
            self.begin_journal(desired, saved, observed);
        }
        let edited = keep_declared(observed);
        self.choose_source(desired, observed);
        let admit = |version: &Version| self.admit_kept(desired, observed, version);
        observed.updates.baseline = Baseline::load(&self.store, desired, observed, admit);
        if let Some(before) = edited {
            self.apply_held_edit(&before, desired, observed);
        }
        self.hold_back_data_change(desired, observed);
        crate::apps::app::repair::observe(observed);
        observed.updates.closed_services = closed_services(observed);
        if let Some(source) = observed.source.as_ref().filter(|source| source.is_kept) {
            add_completed_jobs(&mut observed.files, Some(saved), source, &observed.children);
            observed.files_saved = has_same_source(saved, &observed.files);
        }
        record_applied_version(observed);
        observed.updates.journal.write(&observed.updates.sources, &mut observed.files);
        observed.record_saved = *saved == observed.files;
        Ok(())
    }

    /// Starts the journal. The first version is the saved source once that has containers, even if the spec has changed
    /// since.
    fn begin_journal(
        &self,
        desired: &Desired<App>,
        saved: &Files,
        observed: &mut AppObservation,
    ) -> Option<()> {
        observed.children.containers.first()?;
        let mut source = last_admitted(desired, saved, &observed.settings)?;
        source.version = observed.updates.sources.keep(&source, saved);
        self.hash_mounted_files(&mut source, saved);
        let rendering = observed.render(&source);
        let pins = image_pins(&rendering, &observed.children).ok()?;
        let revision = rendering.revision_name(&pins, &rendering.containers(&pins));
        let version = Version::rendered(&rendering, &pins, revision.clone());
        let journal = &mut observed.updates.journal;
        journal.revisions.insert(revision, version.clone());
        journal.current = Some(version);
        // An App that was created from an exported file has the requests of another installation.
        let mut requests = journal.open_requests(&desired.object);
        journal.image_update = desired.object.status.as_ref().and_then(|status| status.image_update.clone());
        let last_pull = journal.image_update.as_ref().map(|update| &update.requested_at);
        requests.retain(|name, value| name != PULL_REQUESTED_AT || Some(&*value) == last_pull);
        journal.close_requests(requests);
        Some(())
    }

    fn choose_source(&self, desired: &Desired<App>, observed: &mut AppObservation) {
        let UpdateObservation { journal, sources, declared, target, fallback, problem, .. } =
            &mut observed.updates;
        let Some(current) = &journal.current else { return };
        *declared = observed.source.take();
        let mut admit = |version: &Version| {
            let admitted = sources.admit(version, desired, &observed.settings);
            let name =
                version.revision.as_ref().map(Text::verbatim).unwrap_or(text!(NewVersion, "The new version"));
            let (mut source, files) = admitted
                .map_err(|it| *problem = Some(text!(VersionCannotRun, "{name} cannot run: {it}")))
                .ok()?;
            self.hash_mounted_files(&mut source, &files);
            Some(source)
        };
        observed.source = match (&journal.transaction, &*declared) {
            (Some(transaction), _) => {
                (*fallback, *target) = (admit(current), admit(&transaction.to));
                if transaction.stage == Stage::Starting { target.clone() } else { fallback.clone() }
            }
            (None, Some(it))
                if !it.version.is_other_release(current) && !journal.holds_source(&it.version) =>
            {
                Some(Source { version: it.version.clone().with_digests_of(current), ..it.clone() })
            }
            (None, _) => admit(current),
        };
        if observed.source.is_none() {
            observed.problems.extend(problem.clone().map(|problem| Problem::new("status.revision", problem)));
        }
    }

    /// The current version runs in place of an edit that is refused, so that the app still starts after a backup, and
    /// without a permission that was revoked.
    fn hold_back_data_change(&self, desired: &Desired<App>, observed: &mut AppObservation) -> Option<()> {
        let rendering = observed.render(observed.source.as_ref().filter(|source| !source.is_kept)?);
        // A kept version is not checked, but would get the replicas of the spec.
        let cause = find_unaccepted(&rendering, observed).filter(|_| !rendering.has_replicas())?;
        observed.source =
            Some(self.admit_kept(desired, observed, observed.updates.journal.current.as_ref()?)?);
        observed.problems.push(Problem::new("", cause));
        Some(())
    }

    fn admit_kept(
        &self,
        desired: &Desired<App>,
        observed: &AppObservation,
        version: &Version,
    ) -> Option<Source> {
        let (mut source, files) =
            observed.updates.sources.admit(version, desired, &observed.settings).ok()?;
        self.hash_mounted_files(&mut source, &files);
        Some(source)
    }
}

/// Keeps the declared source. If it was edited while it is on hold, returns the source from before the edit.
fn keep_declared(observed: &mut AppObservation) -> Option<String> {
    let UpdateObservation { journal, sources, .. } = &mut observed.updates;
    let source = observed.source.as_mut()?;
    source.version = sources.keep(source, &observed.files);
    source.version.mounts_directories = journal.current.as_ref().is_none_or(|current| {
        current.mounts_directories || !sources.have_same_files(&current.source, &source.version.source)
    });
    if journal.transaction.is_some() { None } else { journal.follow_edit(&source.version) }
}

/// Keeps the version that is applied for a later rollback. Outside a transaction it becomes the current one.
fn record_applied_version(observed: &mut AppObservation) -> Option<()> {
    let children = &observed.children;
    let rendering = observed.rendering()?;
    let pins = image_pins(&rendering, children).ok()?;
    let containers =
        Some(rendering.containers(&pins)).filter(|containers| children.are_applied(containers))?;
    let revision = rendering.revision_name(&pins, &containers);
    let jobs = completed_jobs::parse(&observed.files).unwrap_or_default();
    let version = Version { jobs, ..Version::rendered(&rendering, &pins, revision.clone()) };
    let journal = &mut observed.updates.journal;
    if journal.transaction.is_none() {
        journal.current = Some(version.clone());
        journal
            .revisions
            .retain(|name, _| children.find("Revision", name).is_some() || children.has_snapshot_of(name));
    }
    journal.revisions.insert(revision, version);
    Some(())
}
