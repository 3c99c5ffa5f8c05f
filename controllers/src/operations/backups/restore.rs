//! Runs a Restore, which restores files, an app or the whole server from a backup, or only tests that this would work.
//! It works through *items* (the server configuration, apps and folders), and its progress is its *run*.
//!
//! - **Reads** the repository, and the objects that it restores into.
//! - **Triggered by** its own status, by other runs and by the App that it waits for.
//! - **Never** deletes a file, unless an admin discards the versions that a restore set aside; see [`kept_files`].
//! - **Replaces** an app's state, such as its database, only after downloading it completely; see [`app`].
//! - **Stops** file sync apps while it changes their files; see [`sync_apps`].
//! - **Waits** for the disks and folders of a full server restore; see [`parking`].
//! - **When an item fails** the other items continue. A full server restore can be repeated: it adds what is still
//!   missing.

use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::BackendError;
use hearth_backends::repositories::Target;
use hearth_backends::saved_item::SavedItem;
use hearth_backends::transfers::{Lane, Saved, Work};
use hearth_engine::controller::{Desired, Wait};
use hearth_engine::{Key, Object};
use hearth_kinds::backup::{Item, ItemPhase, ItemStatus, Run, RunPhase};
use hearth_kinds::{App, Backup, Restore, RestoreSpec, RestoreStatus};
use hearth_meta::{CommonStatus, Reason, Text, text};

use super::choice::{self, Chosen, Installation};
use super::description::Description;
use super::procedure::{Halt, Phase, Procedure};
use super::waits::{check_not_importing, wait_for_stop, wait_for_target};
use super::{BackupContext, find_target, home, joined, joined_transfer, missing_files};
use crate::hold::Holder;
use crate::support::errors::step_error;
use crate::support::runs::{current_item, has_begun, phase_of, run_of, unfinished};
use crate::support::typed::ResourceExt;

mod app;
mod copy;
mod exchange;
mod files;
mod first_backup;
mod kept_files;
mod later;
mod lost_disks;
mod machine;
mod parking;
mod removed;
mod revoked;
mod secrets;
mod space;
mod storage;
mod start;
mod superseded;
mod survivor;
mod sync_apps;

use later::LaterBackups;

pub(super) use first_backup::wait_for_home;
pub(super) use lost_disks::relocate;
pub(super) use parking::is_parked;
pub use removed::check_restore;
pub use space::{list_saved_items, measure_space};
pub(super) use superseded::list_superseded;

/// The name of a restore test's first item, which checks the repository itself.
pub(super) const REPOSITORY: &str = "repository";

pub(super) struct RestoreProcedure(pub(super) BackupContext);

#[async_trait]
impl Procedure for RestoreProcedure {
    type Kind = Restore;
    const NAME: &'static str = "restore";
    const LANE: Lane = Lane::Restore;
    const FAILED: Reason = Reason::RestoreFailed;

    fn home(&self) -> &BackupContext {
        &self.0
    }

    fn run_of(status: &RestoreStatus) -> &Run {
        &status.run
    }

    fn status(run: Run) -> RestoreStatus {
        RestoreStatus { common: CommonStatus::default(), run }
    }

    fn describe(run: &Run) -> Text {
        let Some((_, ItemStatus { item, phase, .. })) = run.current() else {
            return if run.phase == RunPhase::Pending {
                text!(FindBackup, "Find the backup")
            } else {
                text!(RemoveTemporaryFiles, "Remove temporary files")
            };
        };
        match phase {
            _ if item == REPOSITORY => text!(ReadBackRepository, "Verify a sample of the backup data"),
            ItemPhase::RestoringFiles => text!(RestoreItemFiles, "Restore files for {item}"),
            ItemPhase::Replacing => text!(ReplaceItemData, "Move the restored data for {item} into place"),
            ItemPhase::Starting => text!(CheckItemRuns, "Check that {item} starts"),
            _ => text!(RestoreItem, "Restore {item}"),
        }
    }

    fn wait(&self, desired: &Desired<Restore>, run: &Run) -> Option<Wait> {
        let store = &self.0.store;
        let current = run.current().map(|(_, item)| item);
        if current.is_some_and(|item| machine::is_suspended(store, item)) {
            return None;
        }
        let is_parked = current.is_some_and(|item| item.waiting_for.is_some());
        if let Some(wait) = is_parked.then(|| parking::wait(store, &desired.object, run)).flatten() {
            return Some(wait);
        }
        let pruning = || unfinished::<Backup>(store).find(|it| phase_of(it) == RunPhase::CleaningUp);
        let other =
            if run.phase == RunPhase::Pending { pruning() } else { self.find_earlier(&desired.object) };
        let other = other.or_else(|| machine::find_run_to_wait_for(store, &desired.object, run));
        match other.map(|other| other.key().reference()) {
            Some(other) => Some(Wait::new(
                Reason::DependencyNotReady,
                text!(EndAwaited, "Waiting for {other} to finish"),
            )),
            None if run.phase == RunPhase::Pending => wait_for_target(store, &desired.object.spec.target),
            None if joined::is_current_machine_offline(store, run)
                || current.is_some_and(|it| machine::is_elsewhere(store, it)) =>
            {
                None
            }
            None => wait_for_stop(store, run, &Holder::Restore(desired.name().into()), desired)
                .or_else(|| start::wait_for_start(store, run, desired)),
        }
    }

    async fn advance(&self, restore: &Restore, phase: &mut Phase<'_>) -> Result<(), Halt> {
        // These phases don't need the target, which may be unreachable by then.
        match (phase.run.phase, phase.item.phase) {
            (RunPhase::CleaningUp, _) => {
                if restore.spec.is_whole_home() {
                    first_backup::request(&self.0.store, restore, &phase.run).await?;
                    if phase.run.problem().is_none() {
                        home::finish_return(&self.0.store).await?;
                    }
                }
                self.clean_up(restore, phase).await?;
                phase.run.phase = RunPhase::Succeeded;
                return Ok(());
            }
            _ if phase.item.waiting_for.is_some() => return parking::resume(&self.0, restore, phase).await,
            (_, ItemPhase::Replacing) => return exchange::replace(&self.0, restore, phase).await,
            (_, ItemPhase::Starting) => return start::record_start_result(&self.0.store, restore, phase),
            _ => {}
        }
        super::personal::check_permission(&self.0.store, restore)?;
        let (settings, target) =
            find_target(&self.0.store, &restore.spec.target).map_err(Halt::TargetFailed)?;
        if phase.run.phase == RunPhase::Pending {
            return self.choose_items(restore, &target, phase).await;
        }
        if phase.item.item == REPOSITORY {
            phase
                .complete(Work::Check {
                    target,
                    percent: settings.spec.restore_test.read_percent,
                    every_days: settings.spec.restore_test.every_days,
                })
                .await?;
            phase.item.phase = ItemPhase::Succeeded;
            return Ok(());
        }
        self.restore_item(
            restore,
            Saved { target, snapshot: phase.item.snapshot.clone().unwrap_or_default() },
            phase,
        )
        .await
    }

    fn describe_follow_up(&self, restore: &Restore, run: &Run) -> Option<Text> {
        kept_files::describe_follow_up(&self.0.store, restore, run)
    }

    async fn follow_up(&self, restore: &Restore, phase: &mut Phase<'_>) -> Result<(), Halt> {
        kept_files::settle(restore, phase).await
    }

    async fn abandon(&self, restore: &Restore, phase: &mut Phase<'_>) -> Result<(), Halt> {
        match phase.run.phase == RunPhase::Pending || self.find_earlier(restore).is_some() {
            // The lane belongs to another restore.
            true => Ok(()),
            false => self.clean_up(restore, phase).await,
        }
    }
}

impl RestoreProcedure {
    /// Returns the Restore that has to run before this one.
    fn find_earlier(&self, restore: &Restore) -> Option<Arc<Object>> {
        let is_suspended = |it: &Object| {
            is_parked(it) || current_item(it).is_some_and(|item| machine::is_suspended(&self.0.store, item))
        };
        let begun = unfinished::<Restore>(&self.0.store).filter(|it| has_begun(it) && !is_suspended(it));
        let first = begun.min_by_key(|it| {
            let run = run_of(it);
            let is_untouched = run.and_then(|run| run.items.first()).is_none_or(|item| item.since.is_none());
            (run.and_then(|run| run.started_at.clone()), is_untouched, it.key())
        });
        first.filter(|first| first.uid() != restore.uid())
    }

    async fn choose_items(
        &self,
        restore: &Restore,
        target: &Target,
        phase: &mut Phase<'_>,
    ) -> Result<(), Halt> {
        match self.0.backends.host.check_approval(restore.uid()).await {
            Err(error @ BackendError::ApprovalRequired(_)) => return Err(Halt::Retry(step_error(error))),
            other => other?,
        }
        let item = choice::find_only_item(&restore.spec);
        let repositories = &*self.0.backends.repositories;
        let saved = match super::list_saved(&self.0.store, repositories, target, item.as_deref()).await {
            Err(BackendError::Failed(message)) => return Err(Halt::TargetFailed(Text::detail(message))),
            other => other?,
        };
        phase.run.items =
            list_items(&restore.spec, &saved, &Installation::read(&self.0.store, &restore.spec.item))?;
        phase.run.phase = RunPhase::Running;
        Ok(())
    }

    async fn restore_item(&self, restore: &Restore, from: Saved, phase: &mut Phase<'_>) -> Result<(), Halt> {
        let (mut description, revoked_later) = match Box::pin(describe(restore, phase)).await {
            // Without the server configuration, it is unknown which other items to restore.
            Err(Halt::Failed(problem)) if phase.item.item == "home" => {
                return Err(Halt::TargetFailed(problem));
            }
            parsed => parsed?,
        };
        if Box::pin(removed::bring_back(&self.0, restore, &description, phase)).await? {
            return files::finish(phase);
        }
        app::check_fits_replicas(&self.0.store, restore, &description, &phase.item)?;
        let is_in_place = restore.spec.r#as.is_none() && !restore.spec.test;
        if let Some(object) = joined::find_object(&self.0.store, &phase.item.item).filter(|_| is_in_place) {
            check_not_importing(&self.0.store, &phase.item, object.uid())?;
        }
        let on = &machine::choose(&self.0, restore, &description, &mut phase.item)?;
        if !restore.spec.is_whole_home() {
            lost_disks::apply_lost_disks_now(&on.store, restore).await?;
        }
        if Box::pin(parking::park(on, restore, &description, phase)).await? {
            return Ok(());
        }
        match phase.item.item.parse().map_err(Text::detail)? {
            Item::Home => {
                self.narrow_items(&description.items, &mut phase.run);
                phase.run.left_out.extend(revoked_later);
                phase
                    .run
                    .left_out
                    .extend(Box::pin(revoked::restrict_home(&on.store, &mut description)).await?);
                let restored = home::restore(on, restore, (from, description), phase).await;
                machine::wait_for_return(&on.store, phase).await;
                restored?
            }
            Item::Folder { .. } if restore.spec.is_whole_home() && phase.item.node.is_some() => {
                let node = joined::node_of_item(&phase.item);
                phase.item.message = Some(text!(
                    FilesLeftOnMachine,
                    "The folder's files on {node} were left unchanged; if any are missing, restore the folder separately"
                ));
            }
            Item::Folder { .. } => {
                let folder = Box::pin(files::ensure_folder(on, restore, &description, phase)).await?;
                files::inherit_history(&on.store, restore, &folder, &description).await?;
                if sync_apps::request_stop(restore, (&from, &description), phase).await? {
                    return Ok(());
                }
                missing_files::wait_for_apps(&on.store, phase).await;
                files::restore_folder(folder, restore, from, phase).await?;
                if restore.spec.paths.is_empty() && files::has_all_files(&phase.item) {
                    missing_files::release(&on.store, &phase.item.item).await?;
                }
            }
            Item::App { .. } if restore.spec.paths.is_empty() => {
                return Box::pin(app::prepare(on, restore, (from, description), phase)).await;
            }
            Item::App { namespace, name } => {
                let app = self.0.store.get(&Key::of::<App>(namespace, name));
                let app = app.ok_or_else(|| {
                    text!(RestoreWholeApp, "The app does not exist; restore the entire app")
                })?;
                // The files could arrive after the last copy, and would be deleted with the original.
                if crate::support::moves::find_closing_move(&self.0.store, app.uid()).is_some() {
                    return Err(text!(
                        AppIsMoving,
                        "The app is being migrated to another machine; restore again when the migration finishes"
                    )
                    .into());
                }
                if sync_apps::request_stop(restore, (&from, &description), phase).await? {
                    return Ok(());
                }
                missing_files::wait_for_apps(&on.store, phase).await;
                files::restore_app_paths(app.uid(), restore, (from, &description), phase).await?
            }
        }
        files::finish(phase)
    }

    /// Keeps the items that the backed-up server had and this machine lacks, and reports the others. The item `home`
    /// stays first.
    fn narrow_items(&self, had: &[String], run: &mut Run) {
        run.items.retain(|status| status.item == "home" || had.contains(&status.item));
        let absent = had.iter().filter(|item| run.items.iter().all(|status| status.item != **item));
        run.left_out = absent.map(|item| text!(LeftOutWithoutBackup, "{item}: not in any backup")).collect();
        let exists = |status: &mut ItemStatus| match status.item.parse() {
            Ok(Item::App { namespace, name }) => self.0.store.get(&Key::of::<App>(namespace, name)).is_some(),
            _ => false,
        };
        let existing = run.items.extract_if(.., exists);
        run.left_out.extend(existing.map(|it| {
            text!(
                LeftOutAsExisting,
                "{item}: already exists; to replace it, restore it separately",
                item = it.item
            )
        }));
    }

    async fn clean_up(&self, restore: &Restore, phase: &mut Phase<'_>) -> Result<(), Halt> {
        phase.complete(Work::RemoveDownload).await?;
        joined_transfer::clean_up(&self.0, Lane::Restore, |_| Work::RemoveDownload).await;
        if restore.spec.test { copy::remove(&self.0, restore, phase).await } else { Ok(()) }
    }
}

/// The description of the current item, and notes on the access that later backups have removed from it. Only the item's
/// first phase needs the target, unless another restore has run since.
async fn describe(restore: &Restore, phase: &Phase<'_>) -> Result<(Description, Vec<Text>), Halt> {
    let (store, later) = (&phase.home.store, LaterBackups::read(restore, phase).await?);
    let snapshot = phase.item.snapshot.clone().unwrap_or_default();
    let kept = match phase.item.phase {
        ItemPhase::Pending => None,
        _ => Some(phase.complete(Work::DescribeAgain { snapshot: snapshot.clone() }).await),
    };
    let report = match kept {
        None | Some(Err(Halt::Failed(_))) => {
            let (_, target) = find_target(&phase.home.store, &restore.spec.target)?;
            phase.complete(Work::Describe { from: Saved { target, snapshot } }).await?
        }
        Some(kept) => kept?,
    };
    let mut description = Description::parse(&report.description.unwrap_or_default())?;
    super::renamed::follow_rename(store, &mut description);
    Box::pin(revoked::restrict_app(store, restore, &mut description, later.newest.as_ref())).await?;
    let notes =
        if phase.item.item == "home" { later.restrict_home(store, &mut description) } else { Vec::new() };
    Ok((description, notes))
}

/// The items of a restore with their snapshots.
fn list_items(spec: &RestoreSpec, saved: &[SavedItem], own: &Installation) -> Result<Vec<ItemStatus>, Text> {
    let is_whole = spec.paths.is_empty() && spec.r#as.is_none() && !spec.test;
    let status = |Chosen { saved: it, source }| ItemStatus {
        item: it.label.item.clone(),
        snapshot: Some(it.snapshot.clone()),
        source: Some(source),
        bytes: it.bytes.try_into().ok(),
        left_out: Vec::from_iter(describe_gap(it, saved).filter(|_| is_whole)),
        ..ItemStatus::default()
    };
    let items = choice::choose(spec, saved, own)?.into_iter().map(status);
    if spec.test {
        let repository = ItemStatus { item: REPOSITORY.into(), ..ItemStatus::default() };
        return Ok([repository].into_iter().chain(items.filter(|it| it.item != "home")).collect());
    }
    Ok(items.collect())
}

/// An incomplete snapshot is still restored, since the last complete one may be months older.
fn describe_gap(item: &SavedItem, saved: &[SavedItem]) -> Option<Text> {
    let is_complete = |it: &&SavedItem| {
        !it.is_incomplete && it.label.is_same_item(&item.label) && it.position() < item.position()
    };
    let advice = saved
        .iter()
        .rfind(is_complete)
        .map(|it| text!(CompleteBackupIs, "backup {backup} is complete", backup = it.label.backup));
    let gap = match item.label.has_failed_hook {
        true => text!(GapOfHook, "files that the beforeBackup hook failed to write"),
        false => text!(GapOfUnreadable, "files that could not be read during the backup"),
    };
    item.is_incomplete.then(|| gap.followed_by("; ", advice.unwrap_or_default()))
}
