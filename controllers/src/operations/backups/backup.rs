//! Runs a Backup, which saves the server configuration, then each app, then each folder to a backup target. Each of
//! these is an *item*, and the Backup's progress is its *run*. To keep downtime short, an app's data is first copied
//! locally, and uploaded from that copy. An app goes through these phases:
//!
//! ```text
//! Preparing    runs the app's `beforeBackup` hook, if it has one
//! Copying      copies the data locally while the app runs
//! Stopping     stops the app, and copies what has changed since
//! Uploading    uploads the copy while the app runs again
//! ```
//!
//! If the disk has no room for a copy, the phase UploadingStopped uploads directly from the stopped app, but a DNS
//! server's backup fails. With `backup.mode: Freeze`, the containers are paused instead of stopped; see [`freeze`].
//! Backups that are due together upload the same copy; see [`sharing`].
//!
//! - **Reads** Apps with their Volumes and Secrets, Folders, and the configuration's objects.
//! - **Triggered by** its own status, by other runs and by the App that it waits for.
//! - **Checks** the target for missing data before and after, and repairs it if the Backup requests that; see
//!   [`finish`].
//! - **Waits** for other Backups, because only one runs at a time; see [`order`].
//! - **When an item fails** the other items continue, and the failed item's older backups are all kept.

use std::collections::BTreeSet;
use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::folders::FolderState;
use hearth_backends::repositories::Target;
use hearth_backends::saved_item::ItemLabel;
use hearth_backends::transfers::{Lane, Report, Seal, Source, Transfer, Work};
use hearth_engine::controller::{Desired, Wait};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::app::DataClass;
use hearth_kinds::backup::{Item, ItemPhase, ItemStatus, Run, RunPhase};
use hearth_kinds::{App, Backup, BackupStatus, BackupTarget, Folder, Restore, SYSTEM, Volume};
use hearth_meta::labels::RESTORE_TEST;
use hearth_meta::{CommonStatus, ObjectRef, Reason, Text, text};

use super::description::Description;
use super::procedure::{Halt, Phase, Procedure};
use super::waits::{check_not_importing, is_stopped, not_stopped, wait_for_stop, wait_for_target};
use super::{
    BackupContext, find_inclusion, find_target, home, joined, joined_transfer, missing_files, network,
};
use crate::apps::app::databases::find_unsaved;
use crate::hold::Holder;
use crate::storage::folder::{find_problem, folder_ref};
use crate::support::runs::{current_item, has_begun, item_of, unfinished};
use crate::support::typed::ResourceExt;

mod app;
mod finish;
mod freeze;
pub(super) mod order;
mod sharing;

use app::AppContents;

pub(super) struct BackupProcedure(pub(super) BackupContext);

#[async_trait]
impl Procedure for BackupProcedure {
    type Kind = Backup;
    const NAME: &'static str = "backup";
    const LANE: Lane = Lane::Backup;
    const FAILED: Reason = Reason::BackupFailed;

    fn home(&self) -> &BackupContext {
        &self.0
    }

    fn run_of(status: &BackupStatus) -> &Run {
        &status.run
    }

    fn status(run: Run) -> BackupStatus {
        BackupStatus { common: CommonStatus::default(), run }
    }

    fn describe(run: &Run) -> Text {
        match (run.phase, run.current()) {
            (RunPhase::Pending, _) => text!(OpenTarget, "Open the backup target"),
            (_, Some((_, item))) if item.phase == ItemPhase::Stopping => {
                text!(CopyStoppedItem, "Copy {item} while it is stopped", item = item.item)
            }
            (_, Some((_, item))) if item.phase == ItemPhase::Freezing => {
                text!(CopyFrozenItem, "Copy {item} while it is frozen", item = item.item)
            }
            (_, Some((_, item)))
                if matches!(item.phase, ItemPhase::Pending | ItemPhase::Preparing | ItemPhase::Copying) =>
            {
                text!(BackUpItem, "Back up {item}", item = item.item)
            }
            (_, Some((_, item))) => text!(SendItem, "Upload {item} to the backup target", item = item.item),
            (_, None) => text!(RemoveOldBackups, "Remove old backups"),
        }
    }

    fn wait(&self, desired: &Desired<Backup>, run: &Run) -> Option<Wait> {
        let store = &self.0.store;
        let waiting_for = |other: ObjectRef| {
            Wait::new(Reason::DependencyNotReady, text!(EndAwaited, "Waiting for {other} to finish"))
        };
        if joined::is_current_machine_offline(store, run) {
            return None;
        }
        if let Some(other) = order::find_earlier(store, &desired.object) {
            return Some(waiting_for(other));
        }
        if run.phase != RunPhase::Pending {
            return wait_for_stop(store, run, &Holder::Backup(desired.name().into()), desired)
                .or_else(|| app::wait_for_hook(store, desired, run));
        }
        // A repair moves data that a restore reads.
        let is_in_the_way = |it: &Arc<Object>| has_begun(it) && desired.object.spec.repair;
        match unfinished::<Restore>(store).find(is_in_the_way) {
            Some(restore) => Some(waiting_for(restore.key().reference())),
            None => super::restore::wait_for_home(store, desired.now)
                .or_else(|| wait_for_target(store, &desired.object.spec.target)),
        }
    }

    /// A new limit also applies to an upload that would otherwise go on for days.
    fn settings(&self, backup: &Backup) -> String {
        let limit =
            find_target(&self.0.store, &backup.spec.target).ok().and_then(|(_, target)| target.upload_limit);
        limit.map(|limit| limit.to_string()).unwrap_or_default()
    }

    async fn advance(&self, backup: &Backup, phase: &mut Phase<'_>) -> Result<(), Halt> {
        let (settings, target) =
            find_target(&self.0.store, &backup.spec.target).map_err(Halt::TargetFailed)?;
        match phase.run.phase {
            RunPhase::Pending => {
                network::await_target(&settings, phase).await?;
                finish::begin(backup, &settings, target, phase).await?;
                (phase.run.items, phase.run.left_out) = self.choose_items(backup, &settings).await?;
                phase.run.phase = RunPhase::Running;
                Ok(())
            }
            RunPhase::Running => {
                let label = ItemLabel {
                    home: self.0.store.lineage().to_owned(),
                    backup: backup.name().to_owned(),
                    item: phase.item.item.clone(),
                    uid: super::find_series(&self.0.store, &phase.item.item).and_then(|series| series.uid),
                    machine: super::home::machine_name(&self.0).await,
                    has_failed_hook: app::find_hook_failure(&phase.item).is_some(),
                    sources: super::sources::list_fingerprints(&self.0.store, &phase.item.item),
                };
                self.back_up_item(backup, Upload { target, label }, phase).await
            }
            _ => finish::clean_up(backup, &settings, target, phase).await,
        }
    }

    async fn abandon(&self, backup: &Backup, phase: &mut Phase<'_>) -> Result<(), Halt> {
        // Otherwise the lane belongs to another backup.
        if order::find_earlier(&self.0.store, backup).is_none() {
            let lane = if phase.run.phase == RunPhase::Pending { Lane::Survey } else { Lane::Backup };
            self.0.backends.transfers.cancel(lane).await?;
        }
        Ok(())
    }
}

/// Where an item goes.
struct Upload {
    target: Target,
    label: ItemLabel,
}

impl BackupProcedure {
    /// The items, and what is left out.
    async fn choose_items(
        &self,
        backup: &Backup,
        target: &BackupTarget,
    ) -> Result<(Vec<ItemStatus>, Vec<Text>), Halt> {
        let store = &self.0.store;
        let parse =
            |items: &[String]| BTreeSet::from_iter(items.iter().filter_map(|item| item.parse::<Item>().ok()));
        let (mut items, mut left_out) = (parse(&backup.spec.items), Vec::new());
        if items.is_empty() {
            let (all, excluded) = (all_items(store), parse(&target.spec.exclude));
            items = &all - &excluded;
            left_out.extend(
                (&all & &excluded)
                    .iter()
                    .map(|item| text!(LeftOutAsExcluded, "{item}: excluded in the backup settings")),
            );
            let is_included = |item: &Item| find_inclusion(store, &item.to_string()).is_included();
            left_out.extend(items.iter().filter(|item| !is_included(item)).map(|item| {
                text!(LeftOutOnNas, "{item}: already stored on a NAS and not selected for backup")
            }));
            items.retain(is_included);
            let volumes = store.list(&Query::of::<Volume>()).items;
            let loose =
                volumes.iter().filter(|it| it.owners().next().is_none() && it.key().namespace != SYSTEM);
            left_out.extend(loose.map(|volume| {
                text!(LeftOutWithoutApp, "{key}: does not belong to any app", key = volume.key())
            }));
            let kept = self
                .0
                .backends
                .volumes
                .list()
                .await?
                .into_iter()
                .filter(|it| store.by_uid(&it.marker).is_none());
            if kept.count() > 0 {
                left_out.push(text!(LeftOutKeptData, "data left behind by removed apps"));
            }
        }
        let mut items = Vec::from_iter(items);
        // Apps are stopped close to the scheduled time, and folders may take days.
        items.sort_by_key(|item| matches!(item, Item::Folder { .. }));
        Ok((
            items.iter().map(|item| ItemStatus { item: item.to_string(), ..ItemStatus::default() }).collect(),
            left_out,
        ))
    }

    fn find_machine(&self, item: &mut ItemStatus) -> Result<BackupContext, Halt> {
        let Some(object) = joined::find_object(&self.0.store, &item.item) else { return Ok(self.0.clone()) };
        let machine = self.0.assign_machine(item, object.node())?;
        // Both would write to the main machine's copy.
        let restores_it = |restore: Arc<Object>| {
            let is_copy = restore.spec_of::<Restore>().is_some_and(|spec| spec.test || spec.r#as.is_some());
            !is_copy
                && current_item(&restore).is_some_and(|it| it.item == item.item && joined::is_downloading(it))
        };
        match item.node.is_some() && unfinished::<Restore>(&self.0.store).any(restores_it) {
            true => Err(text!(ItemIsBeingRestored, "This app or folder is being restored").into()),
            false => Ok(machine),
        }
    }

    fn describe_running(&self, item: &ItemStatus) -> Halt {
        network::find_offline_nas_of_app(&self.0.store, item).map_or_else(not_stopped, |disk| {
            text!(AppHangsOnNas, "The app did not stop; it uses disk {disk}, which is on a disconnected NAS")
                .into()
        })
    }

    async fn back_up_item(&self, backup: &Backup, upload: Upload, phase: &mut Phase<'_>) -> Result<(), Halt> {
        let absent = || text!(ItemDoesNotExist, "This app or folder does not exist");
        let machine = self.find_machine(&mut phase.item)?;
        network::check_folder(&self.0.store, &phase.item.item)?;
        missing_files::check(&self.0, &upload.target, &phase.item.item).await?;
        let source = match phase.item.item.parse().map_err(Text::detail)? {
            Item::Home => {
                let mut description = home::describe(&self.0).await.map_err(Text::detail)?;
                description.items = all_items(&self.0.store).iter().map(Item::to_string).collect();
                Source::Home { description: description.render() }
            }
            Item::Folder { namespace, name } => {
                let object = self.0.store.get(&Key::of::<Folder>(&namespace, &name)).ok_or_else(absent)?;
                let (folder, description) =
                    (object.typed::<Folder>()?, Description::new([&*object], [].into()).render());
                let observed = network::inspect_folder(&machine, &folder).await?;
                match find_problem(&folder, &observed) {
                    Some(problem) => return Err(problem.message.into()),
                    None if observed.state == FolderState::Absent => return Err(absent().into()),
                    None => Source::Folder { folder: folder_ref(&folder), description },
                }
            }
            Item::App { namespace, name } => {
                let app = self.0.store.get(&Key::of::<App>(&namespace, &name));
                let is_same =
                    |app: &Arc<Object>| phase.item.instance.as_deref().is_none_or(|uid| uid == app.uid());
                let app = app.filter(|app| is_same(app) && !app.is_terminating()).ok_or_else(absent)?;
                check_not_importing(&self.0.store, &phase.item, app.uid())?;
                if phase.item.phase.stops_app()
                    && !is_stopped(&self.0.store, &phase.item, &Holder::Backup(backup.name().into()))
                {
                    return Err(self.describe_running(&phase.item));
                }
                if let Some(failure) =
                    find_unsaved(&self.0.store, app.uid()).filter(|_| phase.item.phase.stops_app())
                {
                    return Err(failure.into());
                }
                let typed: App = app.typed()?;
                app::note_kills(&self.0.store, &typed, &mut phase.item).await;
                if phase.item.phase == ItemPhase::Pending
                    && sharing::begin(&self.0.store, &typed, backup, &mut phase.item)
                {
                    return Ok(());
                }
                if app::run_hook(&self.0.store, &typed, backup, &mut phase.item) {
                    // The hook has failed or was skipped, and may work for the next Backup.
                    if phase.item.message.is_some() {
                        phase.item.shared_copy = None;
                    }
                    return Ok(());
                }
                let contents = AppContents::read(&machine, &app).await.map_err(Halt::for_item_only)?;
                match copy_state(&typed, contents, backup, phase).await? {
                    Some(source) => source,
                    None => return Ok(()),
                }
            }
        };
        Box::pin(upload_item(backup, upload, source, phase)).await
    }
}

/// Uploads the item, or returns it to an earlier phase if its local copy is lost.
async fn upload_item(
    backup: &Backup,
    upload: Upload,
    source: Source,
    phase: &mut Phase<'_>,
) -> Result<(), Halt> {
    let uses_other_copy = sharing::find_owner(backup, &phase.item).is_some();
    let result = phase.transfer(Work::Upload { target: upload.target, label: upload.label, source }).await;
    phase.item.phase = match result {
        Ok(Transfer::Done(report)) => return note_upload(phase, report),
        // A joined machine reports a lost copy as a failure. The item starts over, so that its hook runs too.
        Ok(_) | Err(Halt::Failed(_)) if uses_other_copy => ItemPhase::Pending,
        Ok(_) => ItemPhase::Copying,
        Err(halt) => return Err(halt),
    };
    Ok(())
}

/// Runs an app's phases before the upload. Returns what to upload once the upload is due.
async fn copy_state(
    app: &App,
    contents: AppContents,
    backup: &Backup,
    phase: &mut Phase<'_>,
) -> Result<Option<Source>, Halt> {
    let AppContents { instance, description, left_out } = contents;
    let (state, files) = (description.paths(DataClass::State), description.paths(DataClass::Files));
    (phase.item.instance, phase.item.left_out) = (Some(instance.clone()), left_out);
    if freeze::handles_phase(app, &phase.item) && !state.is_empty() {
        let seal = Seal { backup: backup.name().to_owned(), description: description.render() };
        return Box::pin(freeze::advance(app, backup, state, seal, phase)).await.map(|()| None);
    }
    if phase.item.phase == ItemPhase::UploadingStopped {
        // The app may have become a DNS server since this phase was chosen.
        app::check_may_stay_stopped(app)?;
    }
    let seal = match phase.item.phase {
        ItemPhase::Uploading => {
            let sealed_for = sharing::find_owner(backup, &phase.item);
            return Ok(Some(Source::SealedApp { instance, live_paths: files, sealed_for }));
        }
        ItemPhase::Stopping => {
            Some(Seal { backup: backup.name().to_owned(), description: description.render() })
        }
        ItemPhase::Pending | ItemPhase::Copying if !state.is_empty() => None,
        _ => {
            return Ok(Some(Source::LiveApp {
                instance,
                live_paths: [state, files].concat(),
                description: description.render(),
            }));
        }
    };
    let next = match (phase.transfer(Work::Copy { instance, paths: state, seal }).await?, phase.item.phase) {
        (Transfer::Done(_), ItemPhase::Pending | ItemPhase::Copying) => ItemPhase::Stopping,
        (Transfer::Done(_), _) => ItemPhase::Uploading,
        _ => {
            app::check_may_stay_stopped(app)?;
            let message = text!(
                StoppedForUpload,
                "The app was stopped for the entire upload because there was not enough disk space for a temporary copy"
            );
            phase.item.message.get_or_insert(message);
            ItemPhase::UploadingStopped
        }
    };
    end_phase(phase, next);
    Ok(None)
}

fn end_phase(phase: &mut Phase<'_>, next: ItemPhase) {
    if let Some(since) = phase.item.since.as_ref().filter(|_| phase.item.phase.stops_app()) {
        let stopped = i64::try_from(phase.now().duration_since(since.0).as_millis()).unwrap_or_default();
        *phase.item.stopped_milliseconds.get_or_insert(0) += stopped.max(0);
    }
    phase.item.phase = next;
}

fn note_upload(phase: &mut Phase<'_>, report: Report) -> Result<(), Halt> {
    end_phase(phase, ItemPhase::Succeeded);
    let item = &mut phase.item;
    item.changes = report.changes;
    (item.snapshot, item.bytes, item.added_bytes) =
        (report.snapshot, report.bytes.try_into().ok(), report.added_bytes.try_into().ok());
    let Some(first) = report.unreadable.first().cloned() else {
        return app::find_hook_failure(item).map_or(Ok(()), |it| Err(it.clone().into()));
    };
    item.left_out = report.unreadable.iter().map(Text::detail).collect();
    Err(text!(
        FilesUnreadable,
        "Some files could not be read and are missing from the backup, such as {first}",
        first = Text::detail(first)
    )
    .into())
}

pub(super) fn all_items(store: &Store) -> BTreeSet<Item> {
    let objects = joined_transfer::apps_and_folders(store).into_iter();
    let is_test = |object: &Object| object.metadata.labels.iter().any(|all| all.contains_key(RESTORE_TEST));
    objects
        .filter(|it| !it.is_terminating() && !is_test(it))
        .map(|object| item_of(&object))
        .chain([Item::Home])
        .collect()
}
