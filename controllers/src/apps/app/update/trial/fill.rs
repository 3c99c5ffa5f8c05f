//! Gives the copy of a trial its files, Secrets and data, from the App whose update it tries (its "origin").
//!
//! The copy's own controller does this before it creates any child. So the origin stays responsive, and the copy cannot be
//! deleted halfway through. Every part may be repeated, and the result is recorded last, in an annotation on the copy.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use hearth_backends::BackendError;
use hearth_backends::snapshots::{
    Creation, LiveDirectory, LiveSource, NewSnapshot, RestoreSource, SnapshotId,
};
use hearth_engine::controller::{Desired, StepError, Unavailable};
use hearth_engine::{Key, Object, WriteOptions};
use hearth_kinds::app::{DataClass, TrialPhase};
use hearth_kinds::core::Secret;
use hearth_kinds::{App, Volume};
use hearth_meta::{Reason, Text, Time, text};

use super::copies::{base_uid, derive_uid, origin_of, wanted_uid};
use super::{dumps, is_in_phase};
use crate::apps::app::AppController;
use crate::apps::app::act::write_failed;
use crate::apps::app::children::Children;
use crate::apps::app::isolation::{secret_for_copy, secret_names};
use crate::apps::app::observe::list_children;
use crate::apps::app::record::{Origin, RECORD, record};
use crate::apps::app::update::journal::Journal;
use crate::apps::app::update::sources::Sources;
use crate::apps::app::update::version::Version;
use crate::support::errors::step_error;
use crate::support::naming::child_name;
use crate::support::typed::ResourceExt;

/// Annotation on a copy: [`COPIED`], [`NO_ROOM`] or [`FAILED`]. It is absent until the data was copied or that has failed.
const RESULT: &str = "hearth.dev/trial-data";
/// Annotation on a copy: why its data could not be copied.
const ERROR: &str = "hearth.dev/trial-error";
const COPIED: &str = "Copied";
const NO_ROOM: &str = "NoRoom";
const FAILED: &str = "Failed";
pub(super) const BASE_DELETED: &str = "the current version's copy was deleted";

enum Filling {
    Copied,
    NoRoom,
    Failed(String),
}

fn annotation<'a>(copy: &'a App, name: &str) -> Option<&'a str> {
    copy.metadata.annotations.as_ref()?.get(name).map(String::as_str)
}

pub(super) fn is_filled(copy: &App) -> bool {
    annotation(copy, RESULT) == Some(COPIED)
}

/// Returns why the copy will never get its data.
pub(super) fn find_failure(copy: &App) -> Option<Text> {
    match annotation(copy, RESULT)? {
        COPIED => None,
        NO_ROOM => Some(text!(TrialWithoutRoom, "there is not enough disk space")),
        _ => Some(describe_error(annotation(copy, ERROR).unwrap_or_default())),
    }
}

pub(super) fn describe_error(error: &str) -> Text {
    text!(TrialDataNotCopied, "the data could not be copied: {error}", error = Text::detail(error))
}

impl AppController {
    pub(in crate::apps::app) async fn fill_trial_copy(&self, copy: &Desired<App>) -> Result<(), StepError> {
        let (result, error) = match Box::pin(self.fill(copy)).await? {
            Filling::Copied => (COPIED, None),
            Filling::NoRoom => (NO_ROOM, None),
            Filling::Failed(error) => (FAILED, Some(error)),
        };
        let change = move |stored: &Object| {
            let mut new = stored.clone();
            let annotations = new.metadata.annotations.get_or_insert_default();
            annotations.insert(RESULT.to_owned(), result.to_owned());
            annotations.extend(error.clone().map(|error| (ERROR.to_owned(), error)));
            Ok(new)
        };
        let key = Key::of::<App>(copy.namespace(), copy.name());
        self.store
            .update(&key, &WriteOptions::controller("app"), change)
            .await
            .map(drop)
            .map_err(write_failed)
    }

    async fn fill(&self, copy: &Desired<App>) -> Result<Filling, StepError> {
        let ended = || Ok(Filling::Failed("the trial has ended".to_owned()));
        let origin = origin_of(&copy.object.metadata).and_then(|uid| self.store.by_uid(uid));
        let origin = origin.filter(|origin| origin.key().namespace == copy.namespace());
        let Some(origin) = origin.and_then(|origin| origin.typed::<App>().ok()) else { return ended() };
        let origin = Desired::timeless(Arc::new(origin));
        let saved = self.files.load_files(origin.uid()).await.map_err(step_error)?.unwrap_or_default();
        // A label alone gives no App the data of another.
        let transaction = Journal::parse(&saved).ok().and_then(|journal| journal.transaction);
        let Some(transaction) = transaction.filter(|it| wanted_uid(it).as_deref() == Some(copy.uid())) else {
            return ended();
        };
        let version = if is_in_phase(&transaction, TrialPhase::OldVersion) {
            &transaction.from
        } else {
            &transaction.to
        };
        let (sources, settings) = (Sources::read(&saved), self.settings.for_app(&self.store, &origin.object));
        let (source, mut files) = match sources.admit(version, &origin, &settings) {
            Ok(admitted) => admitted,
            Err(problem) => return Ok(Filling::Failed(problem.as_str().to_owned())),
        };
        // The journal pins the copy's images. The files come first, because only an app with files deletes its directory.
        Journal { current: Some(version.clone()), ..Journal::default() }.write(&sources, &mut files);
        files.insert(RECORD.to_owned(), record(&copy.object, &Origin::of(&self.store, &copy.object), &[]));
        self.files.save_files(copy.uid(), &files).await.map_err(step_error)?;
        self.copy_secrets(&source.desired.object, copy).await?;
        let base = match base_uid(&transaction) {
            None => origin.clone(),
            Some(uid) => match self.store.by_uid(&uid).and_then(|base| base.typed::<App>().ok()) {
                Some(base) => Desired::timeless(Arc::new(base)),
                None => return Ok(Filling::Failed(BASE_DELETED.to_owned())),
            },
        };
        self.copy_directories(version, (&origin, &base), copy).await
    }

    /// Gives the copy the origin's database dumps, and the other data directories of `base`.
    async fn copy_directories(
        &self,
        version: &Version,
        (origin, base): (&Desired<App>, &Desired<App>),
        copy: &Desired<App>,
    ) -> Result<Filling, StepError> {
        let unavailable = |error: Unavailable| StepError::new(Reason::BackendUnavailable, error.0);
        let children = Children::read(list_children(&self.store, base)).map_err(unavailable)?;
        let directories = list_directories(version, &children, copy);
        let volume = |it: &LiveDirectory| {
            (Key::of::<Volume>(copy.namespace(), child_name(copy.name(), &it.path)), it.marker.clone())
        };
        let volumes = Vec::from_iter(directories.iter().map(volume));
        let (dumped, others): (Vec<_>, Vec<_>) =
            directories.into_iter().partition(|it| base.uid() != origin.uid() && it.source_path != it.path);
        // A snapshot is no orphan while an object has its UID, so these take the UIDs of the copy and of a dump's Volume.
        let mut result = self.copy_data(copy.uid(), (base.uid(), others), copy).await;
        if !dumped.is_empty() && matches!(result, Ok(Filling::Copied)) {
            let own = Children::read(list_children(&self.store, origin)).map_err(unavailable)?;
            let Some(dump) = own.volumes.iter().find(|it| dumps::is_dump(it)) else {
                return Ok(Filling::Failed("the database dump was deleted".to_owned()));
            };
            result = self.copy_data(dump.uid(), (origin.uid(), dumped), copy).await;
        }
        match result {
            Ok(Filling::Copied) => {
                // The Volumes that the copy creates must be those that the markers name.
                let unowned = volumes.into_iter().filter(|(_, uid)| self.store.by_uid(uid).is_none());
                let unowned = Vec::from_iter(unowned);
                self.store.reserve_uids(unowned).await.map_err(write_failed)?;
                Ok(Filling::Copied)
            }
            Ok(other) => Ok(other),
            Err(error @ BackendError::Unavailable(_)) if !error.is_unknown_request() => {
                Err(step_error(error))
            }
            Err(error) => Ok(Filling::Failed(error.message().to_owned())),
        }
    }

    async fn copy_secrets(&self, original: &App, copy: &Desired<App>) -> Result<(), StepError> {
        let mut spec = original.spec.clone();
        let names = BTreeSet::from_iter(secret_names(&mut spec).map(|name| name.clone()));
        for name in names {
            let Some(secret) = self.store.get(&Key::of::<Secret>(copy.namespace(), name)) else { continue };
            let secret = secret_for_copy(Object::clone(&secret), (copy.name(), copy.uid()));
            if self.store.get(&secret.key()).is_none() {
                self.store.create(secret, &WriteOptions::controller("app")).await.map_err(write_failed)?;
            }
        }
        Ok(())
    }

    async fn copy_data(
        &self,
        snapshot: &str,
        (instance, directories): (&str, Vec<LiveDirectory>),
        copy: &Desired<App>,
    ) -> Result<Filling, BackendError> {
        if directories.is_empty() {
            return Ok(Filling::Copied);
        }
        let source = LiveSource { instance: instance.to_owned(), directories };
        let id = SnapshotId { instance: copy.uid().to_owned(), uid: snapshot.to_owned() };
        if self.snapshots.inspect(&id).await?.is_none() {
            let whole = source.directories.iter().filter(|directory| directory.only.is_empty());
            let paths = Vec::from_iter(whole.map(|directory| directory.source_path.clone()));
            // This requires room for two copies, so the app keeps room for its own writes.
            if self.snapshots.measure(&source.instance, &paths).await?.shortage().is_some() {
                return Ok(Filling::NoRoom);
            }
        }
        let paths = source.directories.iter().map(|directory| directory.path.clone()).collect();
        let new = NewSnapshot {
            id,
            paths,
            restore_from: Some(RestoreSource::Live(source)),
            taken_at: Time(copy.now),
        };
        loop {
            match self.snapshots.create(&new).await? {
                Creation::Running(_)
                    if self.store.by_uid(copy.uid()).is_none_or(|it| it.is_terminating()) =>
                {
                    self.snapshots.cancel(&new.id).await?;
                    return Ok(Filling::Failed("the trial has ended".to_owned()));
                }
                Creation::Running(_) => {}
                Creation::Complete => return Ok(Filling::Copied),
                Creation::NoSpace(_) => return Ok(Filling::NoRoom),
                Creation::SourceUnusable(why) => return Ok(Filling::Failed(why)),
            }
        }
    }
}

/// Lists what the copy gets of the origin's data directories: all `State`, and the `neededFiles` of the class `Files`.
fn list_directories(version: &Version, origin: &Children, copy: &Desired<App>) -> Vec<LiveDirectory> {
    let directory = |volume: &Arc<Volume>| {
        let path = &volume.spec.path;
        volume.status.as_ref()?.made_at.as_ref()?;
        let only = match version.data.get(path).filter(|_| volume.spec.folder.is_none())? {
            DataClass::State => Vec::new(),
            DataClass::Files => select(&copy.object.spec.needed_files, path)?,
            DataClass::Cache => return None,
        };
        let marker = derive_uid(&format!("{} {path}", copy.uid()));
        Some(LiveDirectory { path: path.clone(), source_path: dumps::source_path(path), marker, only })
    };
    origin.volumes.iter().filter(|volume| !volume.is_terminating()).filter_map(directory).collect()
}

/// Returns the needed paths inside a data directory, as in [`LiveDirectory::only`], or `None` if none of it is needed.
fn select(needed: &[String], directory: &str) -> Option<Vec<String>> {
    let paths = || needed.iter().map(|path| Path::new(path.trim_start_matches("./")));
    if paths().any(|path| Path::new(directory).starts_with(path)) {
        return Some(Vec::new());
    }
    let inside = paths().filter_map(|path| Some(path.strip_prefix(directory).ok()?.to_str()?.to_owned()));
    Some(Vec::from_iter(inside)).filter(|inside| !inside.is_empty())
}
