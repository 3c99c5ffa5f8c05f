//! What the backup of an app holds, and the hook that it runs first.

use std::collections::BTreeSet;

use hearth_backends::volumes::{DataDirState, ListedDataDir};
use hearth_engine::controller::{Desired, Wait};
use hearth_engine::{Key, Object, Store};
use hearth_kinds::app::{DataClass, HookEvent, HookResult};
use hearth_kinds::backup::{ItemPhase, ItemStatus, Run};
use hearth_kinds::core::Secret;
use hearth_kinds::{App, Backup, Power, Revision, Volume};
use hearth_meta::node::MAIN;
use hearth_meta::{Reason, SignedDuration, Summary, Text, text};

use crate::apps::app::databases::list_containers;
use crate::apps::app::hooks::has_job;
use crate::apps::app::storage::summarize_without_move;
use crate::apps::app::{RECORD, Record};
use crate::apps::volume::{data_dir, describe_missing_disk, find_missing_disk};
use crate::operations::backups::Home;
use crate::operations::backups::description::{Description, SavedDirectory, find_class};
use crate::operations::backups::procedure::Halt;
use crate::support::typed::ResourceExt;

/// How earlier releases recorded a failed hook in a backup that is still running.
const FORMER_HOOK_FAILURE: &str = "Its data was saved, but its hook beforeBackup failed";
/// How long a hook waits for its app to work.
const HOOK_START_DEADLINE: SignedDuration = SignedDuration::from_mins(10);
const HOOK_DEADLINE: SignedDuration = SignedDuration::from_hours(1);

pub(super) struct AppContents {
    pub(super) instance: String,
    pub(super) description: Description,
    pub(super) left_out: Vec<Text>,
}

impl AppContents {
    /// Fails if any data is missing, so that no empty backup takes the place of a full one.
    pub(super) async fn read(home: &Home, object: &Object) -> Result<Self, Halt> {
        let (app, store, namespace) = (object.typed::<App>()?, &home.store, object.key().namespace);
        let status = app.status.clone().unwrap_or_default();
        if !status.kept_data.is_empty() {
            let message = text!(KeptDataUndecided, "It is waiting for a decision about its kept data");
            return Err(message.into());
        }
        let (mut data, mut left_out) = (Vec::new(), Vec::new());
        let mut volumes = store.dependents(app.uid());
        volumes.retain(|child| child.is::<Volume>() && !child.is_terminating());
        for volume in &volumes {
            let volume = volume.typed::<Volume>()?;
            let path = volume.spec.path.clone();
            let class = find_class(&app, &path).unwrap_or_default();
            match home.backends.volumes.inspect(&data_dir(&volume)).await? {
                _ if class == DataClass::Cache => {
                    left_out.push(text!(LeftOutAsCache, "{path}: the app creates it again"))
                }
                DataDirState::Absent if volume.spec.folder.is_some() => {
                    let folder = volume.spec.folder.unwrap_or_default();
                    left_out
                        .push(text!(LeftOutWithFolder, "{path}: it is backed up with the folder {folder}"));
                }
                DataDirState::Present(found) if found.marker.as_deref() == Some(volume.uid()) => data
                    .push(SavedDirectory { path, class, uid: found.uid, gid: found.gid, mode: found.mode }),
                DataDirState::DiskMissing(disk) => return Err(describe_missing_disk(&disk).into()),
                DataDirState::Absent
                    if volume.status.as_ref().is_none_or(|status| status.made_at.is_none()) => {}
                _ => {
                    return Err(text!(
                        DataDirectoryLost,
                        "Its data directory {path} is missing or was replaced; mount its disk, or restore the app"
                    ).into());
                }
            }
        }
        // A restored app has its data before it has its Volumes.
        let is_loose =
            |it: &ListedDataDir| it.data_dir.instance == app.uid() && store.by_uid(&it.marker).is_none();
        for loose in home.backends.volumes.list().await?.into_iter().filter(is_loose) {
            if summarize_without_move(&app) != Some(Summary::Ready) {
                return Err(text!(
                    DataNotTakenOver,
                    "It has not taken over its data directory {path} yet",
                    path = loose.data_dir.path
                )
                .into());
            }
            left_out.push(text!(
                LeftOutAsUnused,
                "{path}: the app does not use it",
                path = loose.data_dir.path
            ));
        }
        if volumes.is_empty()
            && app.spec.storage.is_some()
            && let Some(problem) = find_missing_disk(&home.backends, app.uid()).await?
        {
            return Err(problem.into());
        }
        data.sort_by(|one, other| one.path.cmp(&other.path));
        let files = home.backends.instance_files.load_files(app.uid()).await?.unwrap_or_default();
        // The record may also have containers of another version, but a joined machine must not choose the Secrets.
        let recorded = files.get(RECORD).filter(|_| object.node() == MAIN);
        let mut children = Vec::from_iter(store.dependents(app.uid()).iter().map(|it| Object::clone(it)));
        children
            .extend(recorded.into_iter().flat_map(|bytes| Record::parse(bytes)).flat_map(|it| it.children));
        let record = Record { app: object.clone(), lineage: None, is_deleted: false, children };
        let used = record.secrets().into_iter().map(|(name, _)| name);
        let names = BTreeSet::from_iter(
            used.chain(app.spec.image_pull_secrets.iter().map(|secret| secret.name.clone())),
        );
        let secrets =
            Vec::from_iter(names.iter().filter_map(|name| store.get(&Key::of::<Secret>(&namespace, name))));
        let mut description =
            Description::new([object].into_iter().chain(secrets.iter().map(AsRef::as_ref)), files);
        let revision = status.revision.and_then(|name| store.get(&Key::of::<Revision>(&namespace, name)));
        description.images =
            revision.and_then(|it| it.typed::<Revision>().ok()).map(|it| it.spec.images).unwrap_or_default();
        description.data = data;
        Ok(Self { instance: app.uid().to_owned(), description, left_out })
    }
}

/// The result of the hook `beforeBackup` for this backup.
fn find_hook_result<'a>(app: &'a App, backup: &Backup) -> Option<&'a HookResult> {
    app.status.as_ref()?.last_hook.as_ref().filter(|last| last.occasion == backup.uid())
}

pub(super) fn find_hook_failure(item: &ItemStatus) -> Option<&Text> {
    let is_former = |message: &Text| message.as_coded().is_none() && message.starts_with(FORMER_HOOK_FAILURE);
    item.message.as_ref().filter(|message| item.hook_failed || is_former(message))
}

/// `None` also after the deadline.
pub(super) fn wait_for_hook(store: &Store, desired: &Desired<Backup>, run: &Run) -> Option<Wait> {
    let (_, item) = run.current().filter(|(_, item)| item.phase == ItemPhase::Preparing)?;
    let app: App = store.by_uid(item.instance.as_ref()?)?.typed().ok()?;
    let limit = if has_job(store, &app, desired.uid()) { HOOK_DEADLINE } else { HOOK_START_DEADLINE };
    let deadline =
        item.since.as_ref()?.0.checked_add(limit).ok().filter(|deadline| desired.now < *deadline)?;
    let wait =
        Wait::new(Reason::Applying, text!(HookAwaited, "Waiting for the hook of {item}", item = item.item))
            .until(deadline);
    find_hook_result(&app, &desired.object).is_none().then_some(wait)
}

/// An overdue backup begins right after a boot, when nobody knows yet whether the app works. Its controller finds that out.
fn may_run_hook(store: &Store, app: &App) -> bool {
    let is_installed = app.status.as_ref().is_some_and(|status| status.revision.is_some());
    let containers = list_containers(store, app.uid());
    let may_work = match summarize_without_move(app) {
        Some(Summary::Ready) => true,
        Some(Summary::Progressing | Summary::Degraded) => is_installed,
        // Its services may work although a move of its data has failed.
        Some(Summary::Failed | Summary::NeedsYou) => {
            !containers.is_empty() && containers.iter().all(|it| it.summary() == Some(Summary::Ready))
        }
        _ => false,
    };
    may_work && app.spec.state == Power::Running
}

/// The phases of the hook. Returns whether it has ended one of them.
pub(super) fn run_hook(store: &Store, app: &App, backup: &Backup, item: &mut ItemStatus) -> bool {
    let is_skipped =
        || find_hook_result(app, backup).map_or_else(|| !has_job(store, app, backup.uid()), |it| it.skipped);
    let skipped = || Some(text!(HookSkipped, "Its hook did not run, because the app was not ready"));
    match item.phase {
        ItemPhase::Pending if app.spec.hooks.iter().all(|hook| hook.on != HookEvent::BeforeBackup) => {
            return false;
        }
        ItemPhase::Pending if may_run_hook(store, app) => item.phase = ItemPhase::Preparing,
        ItemPhase::Pending => (item.phase, item.message) = (ItemPhase::Copying, skipped()),
        ItemPhase::Preparing if is_skipped() => (item.phase, item.message) = (ItemPhase::Copying, skipped()),
        ItemPhase::Preparing => {
            let failure = find_hook_result(app, backup)
                .map_or(Some(text!(HookTimedOut, "it did not end within an hour")), |it| it.failure.clone());
            (item.phase, item.hook_failed) = (ItemPhase::Copying, failure.is_some());
            item.message = failure.map(|failure| {
                text!(BackupHookFailed, "Its data was saved, but its hook beforeBackup failed: {failure}")
            });
        }
        _ => return false,
    }
    item.instance = Some(app.uid().to_owned());
    true
}
