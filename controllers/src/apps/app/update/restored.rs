//! Prepares the files in an app's directory when the app is restored from a backup, so that it runs the version that
//! wrote the restored data.
//!
//! Those files are the journal (which version the data belongs to), the sources (each version's compose file and spec),
//! and the recovery record (the app's objects). In each function, `saved` holds the files from the backup, and `live`
//! the current ones.

use std::sync::Arc;

use hearth_engine::controller::Desired;
use hearth_kinds::App;
use hearth_kinds::app::HookEvent;
use hearth_meta::Text;
use hearth_meta::labels::PACKAGE_VERSION;

use super::journal::{Hold, Journal};
use super::logs::SavedLogs;
use super::sources::Sources;
use crate::apps::app::AppSettings;
use crate::apps::app::observe::{Files, last_admitted};
use crate::apps::app::record::{Origin, RECORD, record};
use crate::apps::completed_jobs::COMPLETED_JOBS_FILE;

/// Returns the files for restoring into an existing App. As after a rollback, the spec stays unchanged, and a version
/// newer than the backup is put on hold, so that Hearth does not reinstall it automatically.
pub(crate) fn in_place(app: &App, mut live: Files, saved: &Files) -> Result<Files, String> {
    let (mut journal, mut sources) = (Journal::parse(&live)?, Sources::read(&live));
    let Some(restored) = Journal::parse(saved)?.current else { return Ok(live) };
    sources.extend(Sources::read(saved));
    // Find the version that the spec declares, with its newest known digests.
    let updating =
        journal.transaction.take().map(|transaction| (transaction.declared.source, transaction.to));
    let running = journal.current.take().map(|version| (version.source.clone(), version));
    let held = journal
        .hold
        .take()
        .zip(running.clone())
        .map(|(hold, (source, _))| (hold.source.unwrap_or(source), hold.version));
    let known = updating.or(held).or(running);
    // Its update may not have begun yet.
    let waiting = last_admitted(&Desired::timeless(Arc::new(app.clone())), &live, &AppSettings::default())
        .map(|source| sources.keep(&source, &live))
        .filter(|declared| known.as_ref().is_some_and(|(_, version)| declared.is_other_release(version)))
        .map(|declared| (declared.source.clone(), declared));
    journal.hold = waiting.or(known).and_then(|(source, version)| {
        let source = version.is_other_release(&restored).then_some(source);
        let has_newer_digests = version.is_pinned() && !version.has_same_images(&restored);
        (source.is_some() || has_newer_digests).then_some(Hold {
            version,
            source,
            is_undone: true,
            failures: 0,
        })
    });
    journal.revisions.extend(restored.revision.clone().map(|name| (name, restored.clone())));
    journal.current = Some(restored);
    journal.write(&sources, &mut live);
    live.remove(COMPLETED_JOBS_FILE);
    live.extend(saved.get(COMPLETED_JOBS_FILE).map(|jobs| (COMPLETED_JOBS_FILE.to_owned(), jobs.clone())));
    Ok(live)
}

/// Returns the files for an App that is recreated from the backup.
pub(crate) fn recreated(app: &App, origin: &Origin, mut saved: Files) -> Result<Files, String> {
    let journal = Journal {
        transaction: None,
        last: None,
        failed_logs: SavedLogs::default(),
        ..Journal::parse(&saved)?
    };
    journal.write(&Sources::read(&saved), &mut saved);
    saved.insert(RECORD.to_owned(), record(app, origin, &[]));
    Ok(saved)
}

/// Ends the hold on the version that a removed app's spec declared, and returns whether there was one. A damaged journal
/// is left for the App to report.
pub(in crate::apps::app) fn release_held_source(files: &mut Files) -> bool {
    let Ok(mut journal) = Journal::parse(files) else { return false };
    let was_held = journal.hold.take_if(|hold| hold.source.is_some()).is_some();
    if was_held {
        journal.write(&Sources::read(files), files);
    }
    was_held
}

/// Records in the journal that the app's repair commands and its `afterRestore` hook must run, if it has any.
/// `occasion` identifies the restore.
pub(crate) fn request_hook(app: &App, occasion: &str, files: &mut Files) -> Result<(), Text> {
    let has_hook = app.spec.hooks.iter().any(|hook| hook.on == HookEvent::AfterRestore);
    let due_hook = has_hook.then(|| (HookEvent::AfterRestore, occasion.to_owned()));
    Journal { due_hook, last_hook: None, needs_repair: true, ..Journal::parse(files)? }
        .write(&Sources::read(files), files);
    Ok(())
}

/// Gives an App the spec of the version that was running, and returns only that version's files. This is for a copy of
/// an app, whose spec changes further and so must not depend on a kept version.
pub(crate) fn as_it_ran(app: &mut App, saved: Files) -> Result<Files, String> {
    let Some(current) = Journal::parse(&saved)?.current else { return Ok(saved) };
    let desired = Desired::timeless(Arc::new(app.clone()));
    let sources = Sources::read(&saved);
    let (source, mut files) = sources.admit(&current, &desired, &AppSettings::default())?;
    app.spec = source.desired.object.spec.clone();
    let annotations = app.metadata.annotations.get_or_insert_default();
    annotations.remove(PACKAGE_VERSION);
    annotations.extend(current.package_version.clone().map(|version| (PACKAGE_VERSION.to_owned(), version)));
    Journal { current: Some(current), ..Journal::default() }.write(&sources, &mut files);
    Ok(files)
}
