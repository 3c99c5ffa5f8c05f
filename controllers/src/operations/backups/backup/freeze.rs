//! Backs up an app without restarting it, for `backup.mode: Freeze`. The phase `Copying` copies the data while the app
//! runs. The phase `Freezing` then pauses its containers briefly, copies the remaining changes, and has its databases
//! dumped by jobs. On any failure, the backup falls back to stopping the app. `item` is the app's entry in the Backup's
//! status.

use std::time::Duration;

use hearth_backends::transfers::{DumpJob, FREEZE_LIMIT, FreezeFailure, FreezeReport, Seal, Transfer, Work};
use hearth_engine::Store;
use hearth_engine::store::EventKind;
use hearth_kinds::app::UpdatePhase;
use hearth_kinds::backup::{ItemPhase, ItemStatus};
use hearth_kinds::container::ContainerType;
use hearth_kinds::{App, Backup, Container, Power};
use hearth_meta::backup_mode::BackupMode;
use hearth_meta::{Text, text};

use super::app::{check_may_stay_stopped, record_event, warn};
use crate::apps::app::database_directory;
use crate::apps::app::databases::{is_job, is_save, is_trial_dump, list_containers};
use crate::apps::app::freeze::find_dumped_database;
use crate::apps::app::hold::is_running;
use crate::apps::app::tasks::Task;
use crate::hold::Requests;
use crate::operations::backups::procedure::{Halt, Phase};
use crate::support::typed::ResourceExt;

/// How long the App controller may take to create the dump jobs.
const JOB_CREATION_LIMIT: Duration = Duration::from_secs(60);

/// How long the freeze waits for a scheduled command that is running.
const COMMAND_LIMIT: Duration = Duration::from_mins(5);

/// Whether [`advance`] must run the item's current phase, instead of the code that stops the app.
pub(super) fn handles_phase(app: &App, item: &ItemStatus) -> bool {
    let is_wanted = app.spec.backup.is_some_and(|backup| backup.mode == BackupMode::Freeze)
        && app.spec.state == Power::Running
        && !item.freeze_failed;
    item.phase == ItemPhase::Freezing
        || is_wanted && matches!(item.phase, ItemPhase::Pending | ItemPhase::Copying)
}

/// Runs the `Copying` or `Freezing` phase, and records the next phase in the item.
pub(super) async fn advance(
    app: &App,
    backup: &Backup,
    paths: Vec<String>,
    seal: Seal,
    phase: &mut Phase<'_>,
) -> Result<(), Halt> {
    let store = phase.home.store.clone();
    let is_final = phase.item.phase == ItemPhase::Freezing;
    let result = copy(app, backup, paths, is_final.then_some(seal), phase).await;
    let report = match result {
        Ok(Some(report)) => report,
        Ok(None) => {
            check_may_stay_stopped(app)?;
            let cause = text!(FreezeWithoutRoom, "there was not enough disk space for a temporary copy");
            fall_back(&store, app, cause, &mut phase.item).await;
            return Ok(());
        }
        // The machine's agent may be restarting. Stopping the app would need the agent too, so falling back is no help.
        Err(retry @ Halt::Retry(_)) => return Err(retry),
        Err(Halt::Failed(cause) | Halt::TargetFailed(cause)) => {
            fall_back(&store, app, cause, &mut phase.item).await;
            return Ok(());
        }
    };
    if is_final {
        *phase.item.frozen_milliseconds.get_or_insert(0) += i64::from(report.frozen_milliseconds);
    }
    match report.failure {
        Some(failure) => fall_back(&store, app, describe(failure), &mut phase.item).await,
        None if is_final => {
            let message = text!(FrozenForBackup, "Frozen briefly for a backup");
            record_event(&store, app, EventKind::Normal, "FrozenForBackup", message).await;
            phase.item.phase = ItemPhase::Uploading;
        }
        None => phase.item.phase = ItemPhase::Freezing,
    }
    Ok(())
}

/// Makes one copy pass. Only the final, paused pass has a `seal`, which marks the copy as consistent and ready to
/// upload. Returns `None` if the disk has no room for the copy.
async fn copy(
    app: &App,
    backup: &Backup,
    paths: Vec<String>,
    seal: Option<Seal>,
    phase: &Phase<'_>,
) -> Result<Option<FreezeReport>, Halt> {
    let (store, is_final) = (&phase.home.store, seal.is_some());
    let mut dumps = Vec::new();
    if is_final {
        // No scheduled command starts in this phase. If one keeps running, the app is stopped instead.
        let is_command = |it: &Container| Task::of(&it.metadata) == Some(Task::Schedule);
        let have_ended = || (!list_containers(store, app.uid()).iter().any(is_command)).then_some(());
        phase.wait_for(COMMAND_LIMIT, have_ended).await;
        if is_busy(store, app, backup) {
            return Err(text!(FreezeAppBusy, "it was busy with an update, a job or another operation").into());
        }
        let found = phase.wait_for(JOB_CREATION_LIMIT, || find_dump_jobs(store, app, backup)).await;
        dumps = found.ok_or_else(|| describe(FreezeFailure::DumpFailed))?;
    }
    match phase.transfer(Work::Freeze { instance: app.uid().to_owned(), paths, seal, dumps }).await? {
        Transfer::Done(report) if report.freeze.is_some() || !is_final => {
            Ok(Some(report.freeze.unwrap_or_default()))
        }
        _ => Ok(None),
    }
}

/// Half of a migration must not become a backup. A stop waits for all of these to finish.
fn is_busy(store: &Store, app: &App, backup: &Backup) -> bool {
    let update = app.status.as_ref().and_then(|status| status.update.as_ref());
    let is_unfinished = |container: &Container| match is_job(container) {
        true => {
            is_save(container)
                || container.current_status().is_none_or(|status| status.completed_at.is_none())
        }
        false => {
            container.spec.r#type == ContainerType::Job
                && is_running(container)
                && !is_trial_dump(container)
                && find_dumped_database(container, backup.uid()).is_none()
        }
    };
    update.is_some_and(|update| !update.phase.is_finished() && update.phase != UpdatePhase::Trying)
        || !Requests::load(store, app.uid()).are_only_live_backups()
        || list_containers(store, app.uid()).iter().any(is_unfinished)
}

/// `None` until every shared database has its job.
fn find_dump_jobs(store: &Store, app: &App, backup: &Backup) -> Option<Vec<DumpJob>> {
    let containers = list_containers(store, app.uid());
    let shared = app.spec.databases.iter().filter(|request| request.engine.is_shared());
    let dumps = shared.map(|request| {
        let job = containers
            .iter()
            .find(|it| find_dumped_database(it, backup.uid()) == Some(request.name.as_str()))?;
        Some(DumpJob { uid: job.uid().to_owned(), path: database_directory(request) })
    });
    let dumps = dumps.collect::<Option<Vec<_>>>()?;
    // The running version may still have a database that the spec no longer lists.
    (dumps.len() == containers.iter().filter(|it| is_job(it)).count()).then_some(dumps)
}

async fn fall_back(store: &Store, app: &App, cause: Text, item: &mut ItemStatus) {
    (item.phase, item.freeze_failed) = (ItemPhase::Copying, true);
    let message = text!(StoppedInsteadOfFrozen, "The app was stopped instead of frozen: {cause}");
    warn(store, app, item, "FreezeFailed", message).await;
}

fn describe(failure: FreezeFailure) -> Text {
    match failure {
        FreezeFailure::TimedOut => {
            text!(
                FreezeTimedOut,
                "the copy did not finish within {seconds} s",
                seconds = FREEZE_LIMIT.as_secs()
            )
        }
        FreezeFailure::Interrupted => {
            text!(FreezeInterrupted, "one of its containers was thawed, started or stopped during the copy")
        }
        FreezeFailure::Rewriting => text!(FreezeRewriting, "it was rewriting a file during every attempt"),
        FreezeFailure::DumpFailed => {
            text!(
                FreezeDumpFailed,
                "its database could not be dumped, possibly because the app was holding a lock"
            )
        }
    }
}
