//! Chooses the machine (`node`) that an app or folder is restored to, on a server with several machines, and decides
//! what the restore waits for there. The *main machine* runs the server, and the others have *joined* it. An *item* is
//! an app, a folder or the server configuration (`home`).

use std::sync::Arc;
use std::time::Duration;

use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::backup::{ItemPhase, ItemStatus, Run, RunPhase};
use hearth_kinds::machine::Connection;
use hearth_kinds::{Backup, Machine, Restore, RestoreSpec};
use hearth_meta::node::MAIN;
use hearth_meta::{Text, text};

use super::copy::is_copy;
use crate::operations::backups::BackupContext;
use crate::operations::backups::description::Description;
use crate::operations::backups::joined::{find_object, find_outage, is_downloading, node_of_item};
use crate::operations::backups::procedure::{Halt, Phase};
use crate::support::runs::{current_item, unfinished};
use crate::support::silence::connection_of;

/// How long a restore waits for joined machines to reconnect. They retry on their own, and the server accepts them as
/// soon as its configuration is restored.
const RETURN_DEADLINE: Duration = Duration::from_secs(90);

/// Records the item's machine in `item`, and returns a context with that machine's backends. After the first phase, the
/// recorded machine is used.
pub(super) fn choose(
    home: &BackupContext,
    restore: &Restore,
    saved: &Description,
    item: &mut ItemStatus,
) -> Result<BackupContext, Halt> {
    if item.item == "home" || item.phase != ItemPhase::Pending {
        return home.on(node_of_item(item));
    }
    let live = find_object(&home.store, &item.item);
    let node = &find_node(&home.store, restore, live.as_deref(), saved);
    home.assign_machine(item, node).map_err(|halt| match halt {
        Halt::Failed(outage) => unreachable(restore, &item.item, outage),
        other => other,
    })
}

/// The failure of an item whose machine is disconnected.
pub(super) fn unreachable(restore: &Restore, item: &str, outage: Text) -> Halt {
    if restore.spec.node.is_some() || restore.spec.test {
        return Halt::Failed(outage);
    }
    Halt::Failed(text!(
        RestoreWhenBack,
        "{outage}; restore again once it is back online. If the machine is permanently lost, run `hearth backup \
         restore {item} --node {main}`",
        main = MAIN
    ))
}

/// Returns the machine that the Restore names. The fallbacks, in order, are the machine of the existing object
/// (`live`), the machine in the backup if it still exists, and the main machine.
pub(super) fn find_node(
    store: &Store,
    restore: &Restore,
    live: Option<&Object>,
    saved: &Description,
) -> String {
    let former = saved.objects.first().map(Object::node).filter(|node| has_machine(store, node));
    restore.spec.node.as_deref().or(live.map(Object::node)).or(former).unwrap_or(MAIN).to_owned()
}

pub(super) fn has_machine(store: &Store, node: &str) -> bool {
    store.get(&Key::of::<Machine>("", node)).is_some()
}

/// Whether the Restore names a destination machine for the original item, as the recovery of a lost machine does.
pub(super) fn is_recovery(restore: &Restore) -> bool {
    restore.spec.node.is_some() && !is_copy(restore)
}

/// Whether the App of an item is on another machine than the one that gets the data.
pub(super) fn is_elsewhere(store: &Store, item: &ItemStatus) -> bool {
    item.instance
        .as_ref()
        .and_then(|uid| store.by_uid(uid))
        .is_some_and(|app| app.node() != node_of_item(item))
}

/// Whether the app's machine disconnected while its data was being replaced. The replacement may be half done, so the
/// app stays stopped until the machine reconnects, and other restores go ahead meanwhile.
pub(super) fn is_suspended(store: &Store, item: &ItemStatus) -> bool {
    let node = node_of_item(item);
    let is_there =
        item.instance.as_ref().and_then(|uid| store.by_uid(uid)).is_some_and(|app| app.node() == node);
    item.phase == ItemPhase::Replacing
        && is_there
        && has_machine(store, node)
        && find_outage(store, node).is_some()
}

/// Returns a Restore or Backup that must finish first. An app's recovery waits for the recovery of folders, which it
/// may need. A download for a joined machine waits for a backup of the same item, because both use the same copy on the
/// main machine.
pub(super) fn find_run_to_wait_for(store: &Store, restore: &Restore, run: &Run) -> Option<Arc<Object>> {
    if run.phase == RunPhase::Pending && is_recovery(restore) && restore.spec.item.starts_with("app/") {
        let recovers_folder = |spec: &RestoreSpec| spec.node.is_some() && spec.item.starts_with("folder/");
        return unfinished::<Restore>(store).find(|it| it.spec_of::<Restore>().is_some_and(recovers_folder));
    }
    let (_, item) = run.current().filter(|(_, item)| is_downloading(item) && !is_copy(restore))?;
    find_object(store, &item.item).filter(|live| live.node() != MAIN)?;
    unfinished::<Backup>(store).find(|backup| current_item(backup).is_some_and(|it| it.item == item.item))
}

pub(super) async fn wait_for_return(store: &Store, phase: &Phase<'_>) {
    let is_back = |machine: &Arc<Object>| {
        machine.name() == MAIN || connection_of(machine) == Some(Connection::Connected)
    };
    let are_back = || store.list(&Query::of::<Machine>()).items.iter().all(is_back).then_some(());
    if are_back().is_none() {
        phase.wait_for(RETURN_DEADLINE, are_back).await;
    }
}
