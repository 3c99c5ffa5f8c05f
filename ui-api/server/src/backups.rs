//! What the dashboard, the command line and the first-run screen ask of a BackupTarget.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::http::StatusCode;
use hearth_api::List;
use hearth_api::backups::{BackupDisk, SavedBackup, SavedBackupItem, SavedDirectory, SavedEntry};
use hearth_backends::repositories::{Connection, Disk, MAX_ENTRIES, SavedFile, Target};
use hearth_backends::restore_space::RequiredSpace;
use hearth_backends::saved_item::{SavedItem, is_future};
use hearth_backends::{BackendError, Repositories};
use hearth_controllers::operations::backups::{
    check_restore, find_target, list_saved, list_saved_items, measure_space, request_reconcile,
};
use hearth_controllers::support::machines::Machines;
use hearth_engine::{Key, Store};
use hearth_kinds::{BackupTarget, Restore};
use hearth_meta::{Text, Time, Timestamp, text};
use hearth_wire::ApiError;
use tokio::sync::Semaphore;

/// Each request starts restic, which needs a core and up to some hundred megabytes.
static READERS: Semaphore = Semaphore::const_new(2);
const MAX_KEY_BYTES: usize = 1024;

pub(crate) struct OpenTarget {
    store: Store,
    repositories: Arc<dyn Repositories>,
    name: String,
    target: Target,
}

pub(crate) async fn list_disks(repositories: &dyn Repositories) -> Result<List<BackupDisk>, ApiError> {
    let disk = |Disk { uuid, label, model, file_system, bytes, is_removable, mount_point, .. }| BackupDisk {
        uuid,
        label,
        model,
        file_system,
        bytes,
        is_removable,
        mount_point,
        holds: Vec::new(),
    };
    Ok(repositories.list_disks().await.map_err(api_error)?.into_iter().map(disk).collect())
}

impl OpenTarget {
    pub(crate) fn find(
        store: &Store,
        repositories: Arc<dyn Repositories>,
        name: &str,
    ) -> Result<Self, ApiError> {
        let (_, target) = find_target(store, name).map_err(not_found)?;
        Ok(Self { store: store.clone(), repositories, name: name.to_owned(), target })
    }

    /// Newest first.
    pub(crate) async fn list_backups(&self) -> Result<Vec<SavedBackup>, BackendError> {
        let saved = self.list_items(None).await?;
        let defaults = crate::restore_choice::list_defaults(&self.store, &saved);
        let mut backups = group(saved, self.store.lineage(), self.store.clock().now());
        for item in backups.iter_mut().flat_map(|backup| &mut backup.items) {
            item.is_default = defaults.contains(&item.snapshot);
        }
        Ok(backups)
    }

    /// The backups of one item, or of all items, oldest first.
    pub(crate) async fn list_items(&self, only: Option<&str>) -> Result<Vec<SavedItem>, BackendError> {
        let _turn = READERS.acquire().await;
        let items = list_saved(&self.store, &*self.repositories, &self.target, only).await?;
        self.report_missing(only, &items).await;
        Ok(items)
    }

    /// The machine has recorded what the list lacks, and the status must not go on counting on it.
    async fn report_missing(&self, only: Option<&str>, items: &[SavedItem]) {
        let status = find_target(&self.store, &self.name).ok().and_then(|(target, _)| target.status);
        let latest = status.into_iter().flat_map(|status| status.latest);
        let mut expected = latest.filter(|latest| only.is_none_or(|item| item == latest.item));
        if expected.any(|latest| items.iter().all(|item| item.snapshot != latest.snapshot))
            && let Err(error) = request_reconcile(&self.store, &Key::of::<BackupTarget>("", &self.name)).await
        {
            tracing::debug!(%error, "the status shows the missing backups after the next resync");
        }
    }

    pub(crate) async fn browse(&self, snapshot: &str, path: &str) -> Result<SavedDirectory, BackendError> {
        let _turn = READERS.acquire().await;
        let files = self.repositories.browse(&self.target, snapshot, path.trim_matches('/')).await?;
        let entry = |SavedFile { name, is_directory, bytes, modified_at, .. }| SavedEntry {
            name,
            is_directory,
            bytes,
            modified_at: modified_at.0.to_string(),
        };
        Ok(SavedDirectory {
            is_truncated: files.len() > MAX_ENTRIES,
            entries: files.into_iter().take(MAX_ENTRIES).map(entry).collect(),
        })
    }

    /// The space that restoring this snapshot needs, by machine.
    pub(crate) async fn measure_space(
        &self,
        machines: &dyn Machines,
        restore: &Restore,
        (item, snapshot): (&str, &str),
    ) -> Result<Vec<(String, RequiredSpace)>, BackendError> {
        let _turn = READERS.acquire().await;
        measure_space(&self.store, machines, restore, (&self.target, item, snapshot)).await
    }

    /// Why restoring an app from this snapshot would be refused.
    pub(crate) async fn check_restore(
        &self,
        machines: &dyn Machines,
        restore: &Restore,
        (item, snapshot): (&str, &str),
    ) -> Result<Option<Text>, BackendError> {
        let _turn = READERS.acquire().await;
        check_restore(&self.store, machines, restore, (&self.target, item, snapshot)).await
    }

    /// The items of the server whose configuration is in this snapshot.
    pub(crate) async fn list_saved_items(
        &self,
        machines: &dyn Machines,
        snapshot: &str,
    ) -> Result<Vec<String>, BackendError> {
        let _turn = READERS.acquire().await;
        list_saved_items(machines, (&self.target, snapshot)).await
    }

    pub(crate) async fn show_key(&self, password: Option<&str>) -> Result<String, BackendError> {
        self.repositories.show_key(&self.target.uid, password).await
    }

    /// Returns whether it opens the repository. Having it then also counts as its confirmation.
    pub(crate) async fn enter_key(&self, key: &str) -> Result<bool, BackendError> {
        let key = key.trim_end_matches(['\r', '\n']);
        if key.is_empty() || key.len() > MAX_KEY_BYTES || key.contains('\0') {
            return Ok(false);
        }
        Ok(self.repositories.connect(&self.target, Some(key)).await? == Connection::Open
            && self.confirm_key(key).await?)
    }

    pub(crate) async fn confirm_key(&self, text: &str) -> Result<bool, BackendError> {
        let is_proved =
            self.repositories.confirm_key(&self.target.uid, text, &Time(self.store.clock().now())).await?;
        if is_proved
            && let Err(error) = request_reconcile(&self.store, &Key::of::<BackupTarget>("", &self.name)).await
        {
            tracing::debug!(%error, "the status shows the confirmation after the next resync");
        }
        Ok(is_proved)
    }
}

/// `items` begins with the oldest. An item that was saved twice after a crash is listed once.
fn group(items: Vec<SavedItem>, lineage: &str, now: Timestamp) -> Vec<SavedBackup> {
    let mut backups = BTreeMap::new();
    for (index, item) in items.into_iter().enumerate() {
        let SavedItem {
            label,
            snapshot,
            time,
            bytes,
            files,
            changes,
            is_incomplete,
            is_damaged,
            is_held,
            ..
        } = item;
        let is_future_dated = is_future(&time, now);
        let (is_own, name) = (label.home == lineage, label.backup);
        let new = SavedBackup {
            name: name.clone(),
            time: time.0.to_string(),
            is_own,
            machine: label.machine,
            installation: hearth_controllers::operations::backups::choice::installation_id(&label.home),
            items: Vec::new(),
        };
        let (position, backup) = backups.entry((label.home, name)).or_insert((index, new));
        if !is_future_dated && backup.items.iter().all(|earlier| earlier.is_future_dated) {
            (*position, backup.time) = (index, time.0.to_string());
        }
        backup.items.retain(|earlier| earlier.item != label.item);
        backup.items.push(SavedBackupItem {
            item: label.item,
            snapshot,
            bytes,
            files,
            changes,
            is_incomplete,
            is_damaged,
            is_held,
            is_future_dated,
            is_default: false,
        });
    }
    let mut backups = Vec::from_iter(backups.into_values());
    backups.sort_by_key(|(position, _)| std::cmp::Reverse(*position));
    backups.into_iter().map(|(_, backup)| backup).collect()
}

pub(crate) fn api_error(error: BackendError) -> ApiError {
    let (status, reason) = match error {
        BackendError::NotFound(_) => (StatusCode::NOT_FOUND, "NotFound"),
        BackendError::Rejected(_) => (StatusCode::BAD_REQUEST, "BadRequest"),
        BackendError::ApprovalRequired(_) | BackendError::Conflict(_) | BackendError::Failed(_) => {
            (StatusCode::CONFLICT, "Conflict")
        }
        BackendError::Unavailable(_) => (StatusCode::SERVICE_UNAVAILABLE, "ServiceUnavailable"),
    };
    ApiError::new(status, reason, Text::detail(error.message()))
}

pub(crate) fn not_found(message: Text) -> ApiError {
    ApiError::new(StatusCode::NOT_FOUND, "NotFound", message)
}

pub(crate) fn conflict(message: Text) -> ApiError {
    ApiError::new(StatusCode::CONFLICT, "Conflict", message)
}

/// Backup targets and encrypted Disks confirm their keys in the same way.
pub(crate) fn wrong_key_groups() -> Text {
    text!(KeyGroupsWrong, "this does not match the last two groups of the backup recovery key")
}
