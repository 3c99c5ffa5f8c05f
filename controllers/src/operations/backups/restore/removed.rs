//! Restores an app whose data is still on its machine, because the app was removed with its data kept, or is missing
//! from an older or new configuration database. The app first comes back as it was, like any removed app. The backup is
//! then restored over it, so the kept data becomes a Snapshot that a user can roll back to.
//!
//! A full server restore replaces nothing, so it ends after the first part. The dry run makes the same checks as the
//! restore, in [`check_restore`].

use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::repositories::Target;
use hearth_engine::{Object, Store, WriteOptions};
use hearth_kinds::backup::{ItemPhase, ItemStatus};
use hearth_kinds::{App, Restore};
use hearth_meta::node::MAIN;
use hearth_meta::{Reason, Summary, Text, text};

use super::{app, copy, lost_disks, machine, revoked, secrets, storage, survivor};
use crate::apps::app::{KeptApp, check_kept_passwords, has_kept_data};
use crate::operations::backups::BackupContext;
use crate::operations::backups::description::Description;
use crate::operations::backups::joined::{find_object, find_outage};
use crate::operations::backups::procedure::{Halt, Phase, write_options};
use crate::support::machines::Machines;
use crate::support::past_specs::find_past_node;
use crate::support::typed::ResourceExt;

/// Annotation on an App that was removed: the UID of the Restore that brought it back.
const BROUGHT_BACK_BY: &str = "hearth.dev/brought-back-by";
/// How long the restore waits for the app to report the version of its kept data.
const VERSION_DEADLINE: Duration = Duration::from_mins(5);
/// How long the restore waits for the removal of the app to end.
const REMOVAL_DEADLINE: Duration = Duration::from_mins(5);

/// Brings the current item back if it is a removed app with kept data. Returns whether that completes the item.
pub(super) async fn bring_back(
    home: &BackupContext,
    restore: &Restore,
    description: &Description,
    phase: &mut Phase<'_>,
) -> Result<bool, Halt> {
    if phase.item.phase != ItemPhase::Pending {
        return Ok(false);
    }
    let (store, item) = (&home.store, phase.item.item.clone());
    if restore.spec.paths.is_empty() && !copy::is_copy(restore) {
        wait_for_removal(store, phase).await?;
    }
    if let Some((kept, mut app)) = find(store, &*home.machines, restore, (&item, description)).await? {
        if !kept.record.is_deleted {
            let saved = app::read(restore, &phase.item, description)?;
            survivor::check_not_moved(home, &saved, &mut phase.item).await?;
            // Its containers may still be running.
            survivor::reserve_uids(home, &app, MAIN).await?;
        }
        for secret in secrets::list_saved(description, &app.key().namespace) {
            if store.get(&secret.key()).is_none() {
                store.create(secret, &write_options()).await?;
            }
        }
        app.metadata.annotations.get_or_insert_default().insert(BROUGHT_BACK_BY.into(), restore.uid().into());
        kept.bring_back(store, app, &write_options()).await?;
    }
    let app = find_object(store, &item).filter(|app| app.annotation(BROUGHT_BACK_BY) == Some(restore.uid()));
    let Some(app) = app else { return Ok(false) };
    if restore.spec.is_whole_home() {
        let node = app.node();
        phase.item.message = Some(text!(KeepsNewerData, "The app keeps its newer data on {node}"));
        return Ok(true);
    }
    let is_settled = || store.by_uid(app.uid()).is_none_or(|app| has_settled(&app)).then_some(());
    phase.wait_for(VERSION_DEADLINE, is_settled).await;
    Ok(false)
}

/// An app that is being removed is neither installed nor gone, so its restore begins when the removal has ended.
async fn wait_for_removal(store: &Store, phase: &Phase<'_>) -> Result<(), Halt> {
    let has_ended = || {
        let app = find_object(store, &phase.item.item).filter(|it| it.is::<App>());
        app.is_none_or(|app| !app.is_terminating()).then_some(())
    };
    phase.wait_for(REMOVAL_DEADLINE, has_ended).await.ok_or_else(|| describe_removal().into())
}

fn describe_removal() -> Text {
    text!(RestoreAwaitsRemoval, "The app is still being removed; restore it when the removal has finished")
}

/// Whether the App reports the version of its data, or will not get that far without help.
fn has_settled(app: &Object) -> bool {
    app.status_of::<App>().is_some_and(|status| status.revision.is_some())
        || matches!(app.common().summary, Some(Summary::Ready | Summary::Failed | Summary::NeedsYou))
}

/// Returns the backed-up app if this restore is for the whole of it, under its own name, and it is not installed.
fn find_absent<'a>(store: &Store, restore: &Restore, description: &'a Description) -> Option<&'a Object> {
    let saved = description.objects.first().filter(|object| object.is::<App>())?;
    let is_whole = restore.spec.paths.is_empty() && !copy::is_copy(restore);
    (is_whole && store.get(&saved.key()).is_none()).then_some(saved)
}

/// Returns the kept data that the restore must not overwrite, and the App to bring it back with. Changes nothing.
async fn find(
    store: &Store,
    machines: &dyn Machines,
    restore: &Restore,
    (item, description): (&str, &Description),
) -> Result<Option<(KeptApp, Object)>, Halt> {
    let Some(saved) = find_absent(store, restore, description) else { return Ok(None) };
    let node = find_last_node(store, restore, saved, description).await?;
    if let Some(outage) = find_outage(store, &node) {
        return Err(machine::unreachable(restore, item, outage));
    }
    let backends = machines.backends(&node)?;
    let kept = KeptApp::load(&backends, &node, saved.uid()).await.map_err(Halt::for_item_only)?;
    let Some(kept) = kept.filter(|it| it.record.app.key() == saved.key()) else { return Ok(None) };
    let has_data = if kept.record.is_deleted {
        has_kept_data(&backends, &kept.record).await?
    } else {
        // `survivor` handles an app that kept running on a joined machine.
        node == MAIN
            && !machine::is_recovery(restore)
            && app::has_state(&backends, saved.uid(), description).await?
    };
    if !has_data {
        return Ok(None);
    }
    kept.check_owner(store).await?;
    if let Some(disk) = backends.moves.find_placement(saved.uid()).await?.place.disk()
        && !crate::storage::disk::is_usable(store, disk)
    {
        let is_lost = !lost_disks::exists_for_apps(store, disk)
            || restore.spec.lost_disks.iter().any(|lost| lost.name == disk);
        // A full server restore waits for the disk, and then looks again.
        return if is_lost || restore.spec.is_whole_home() {
            Ok(None)
        } else {
            Err(storage::not_mounted(disk))
        };
    }
    let Some(app) = kept.find_last_app(store).await? else { return Ok(None) };
    if machine::is_recovery(restore) {
        return Err(text!(
            KeptDataNeedsNoNode,
            "The app's data was kept on {node} when the app was removed; restore the app without --node"
        )
        .into());
    }
    // Otherwise the backup's passwords are restored together with its data.
    if let Some(cause) = check_kept_passwords(store, &kept.record).filter(|_| restore.spec.is_whole_home()) {
        return Err(cause.into());
    }
    store.restore(app.clone(), &WriteOptions { dry_run: true, ..write_options() }).await?;
    Ok(Some((kept, app)))
}

/// The machine on which the app was removed. It may have moved there after the backup.
async fn find_last_node(
    store: &Store,
    restore: &Restore,
    saved: &Object,
    description: &Description,
) -> Result<String, Halt> {
    let history = store.history(&saved.key()).await?;
    let last = history.iter().rfind(|row| row.uid == saved.uid() && row.spec.is_object());
    let node = last.map(|row| find_past_node(row).unwrap_or_else(|| MAIN.to_owned()));
    let node = node
        .as_deref()
        .filter(|node| restore.spec.node.is_none() && (*node == MAIN || machine::has_machine(store, node)));
    Ok(node.map_or_else(|| machine::find_node(store, restore, None, description), str::to_owned))
}

/// Returns why the restore of one app from this snapshot would be refused. A cause that the restore would wait out is
/// no refusal.
///
/// # Errors
/// If the backup cannot be read.
pub async fn check_restore(
    store: &Store,
    machines: &dyn Machines,
    restore: &Restore,
    (target, item, snapshot): (&Target, &str, &str),
) -> Result<Option<Text>, BackendError> {
    let text = machines.backends(MAIN)?.repositories.read_description(target, snapshot).await?;
    let check = async {
        let is_stuck = |app: &Object| app.is_terminating() && app.common().reason == Some(Reason::Paused);
        if !copy::is_copy(restore)
            && find_object(store, item).is_some_and(|it| it.is::<App>() && is_stuck(&it))
        {
            return Err(describe_removal().into());
        }
        let mut description = Description::parse(&text)?;
        crate::operations::backups::renamed::follow_rename(store, &mut description);
        revoked::restrict_app(store, restore, &mut description, None).await?;
        let status = ItemStatus { item: item.to_owned(), ..ItemStatus::default() };
        app::check_fits_replicas(store, restore, &description, &status)?;
        // An app on a joined machine may have survived there, and a lost disk changes the App first.
        if find(store, machines, restore, (item, &description)).await?.is_none()
            && find_absent(store, restore, &description).is_some()
            && machine::find_node(store, restore, None, &description) == MAIN
            && restore.spec.lost_disks.is_empty()
        {
            let new = Object::from_typed(&app::read(restore, &status, &description)?.app);
            app::check_new(store, &machines.backends(MAIN)?, new, &description).await?;
        }
        Ok::<(), Halt>(())
    };
    Ok(match Box::pin(check).await {
        Ok(()) | Err(Halt::Retry(_)) => None,
        Err(Halt::Failed(cause) | Halt::TargetFailed(cause)) => Some(cause),
    })
}
