//! Restores an app from a backup as a second app beside the original. A user requests that with `spec.as`, and an
//! automatic restore test does it to prove that the backup works.
//!
//! The copy has the original's identity, such as its keys and external accounts. It therefore gets no internet access
//! and no permissions for folders or devices, and a test copy doesn't even get a URL.

use std::time::Duration;

use hearth_engine::WriteError;
use hearth_engine::store::{Deletion, Preconditions};
use hearth_kinds::{DataPolicy, Restore};
use hearth_meta::labels::RESTORE_TEST;
use hearth_meta::node::MAIN;
use hearth_meta::text;

use super::app::{Restored, derive_uid, snapshot_id};
use crate::apps::app::isolation::{isolate, secret_for_copy};
use crate::apps::app::restored;
use crate::operations::backups::BackupContext;
use crate::operations::backups::joined::{find_outage, node_of_item};
use crate::operations::backups::procedure::{Halt, Phase, write_options};
use crate::support::naming::dns_label;
use crate::support::typed::ResourceExt;

const REMOVAL_DEADLINE: Duration = Duration::from_mins(20);

pub(super) fn is_copy(restore: &Restore) -> bool {
    restore.spec.test || restore.spec.r#as.is_some()
}

fn copy_uid(restore: &Restore) -> String {
    derive_uid(restore, "copy")
}

/// Turns the backed-up app into the copy: renames it and its Secrets, and removes its hostnames, ports and permissions.
pub(super) fn make(
    restore: &Restore,
    Restored { mut app, files, secrets }: Restored,
) -> Result<Restored, String> {
    let files = restored::as_it_ran(&mut app, files)?;
    let uid = copy_uid(restore);
    let name = restore
        .spec
        .r#as
        .clone()
        .unwrap_or_else(|| format!("{}-test-{}", dns_label(app.name(), 20), &uid[..4]));
    let secrets = secrets.into_iter().map(|secret| secret_for_copy(secret, (&name, &uid))).collect();
    let data_policy = if restore.spec.test { DataPolicy::Delete } else { DataPolicy::Retain };
    let mut app = isolate(app, (&name, &uid), data_policy);
    app.metadata.labels =
        restore.spec.test.then(|| [(RESTORE_TEST.to_owned(), dns_label(restore.name(), 63))].into());
    Ok(Restored { app, files, secrets })
}

/// Removes a restore test's copy, even if it was only partly restored.
pub(super) async fn remove(home: &BackupContext, restore: &Restore, phase: &Phase<'_>) -> Result<(), Halt> {
    let (store, instance) = (&home.store, copy_uid(restore));
    let node = phase.run.items.last().map_or(MAIN, node_of_item);
    if let Some(app) = store.by_uid(&instance) {
        let preconditions = Preconditions { uid: Some(instance.clone()), resource_version: None };
        match store.delete(Deletion { key: app.key(), preconditions }, &write_options()).await {
            Ok(_) | Err(WriteError::NotFound(_)) => {}
            Err(error) => return Err(error.into()),
        }
        let has_ended = || store.by_uid(&instance).is_none() || find_outage(store, node).is_some();
        let removed = phase.wait_for(REMOVAL_DEADLINE, || has_ended().then_some(())).await;
        removed
            .ok_or_else(|| text!(CopyStillBeingDeleted, "{key} is still being deleted", key = app.key()))?;
    }
    let backends = home.on(node)?.backends;
    backends.snapshots.remove(&snapshot_id(restore, &instance)).await?;
    for left in backends.volumes.list().await?.iter().filter(|it| it.data_dir.instance == instance) {
        backends.volumes.remove(&left.data_dir, &left.marker).await?;
        store.release_uid(&left.marker).await?;
    }
    Ok(backends.instance_files.remove_files(&instance).await?)
}
