//! The controllers that back up and restore the server with restic. A BackupTarget is a place that stores backups, and
//! a Backup or Restore object is one *run*. A run works through *items*: each app, each Folder, and the item `home`,
//! which is the server's configuration. The *main machine* runs the server, and other machines have *joined* it.
//!
//! - `target` connects a BackupTarget, schedules its Backups and restore tests, and reports whether the backups are
//!   healthy.
//! - `backup` and `restore` define the phases of a run, and `procedure` is the state machine that executes them.
//! - `description` defines the metadata file in each item's backup, and `home` saves and restores the configuration.
//! - `access` saves VPN devices and share links with the configuration, and restores them disabled.
//! - `choice` selects the backup that a restore uses. `missing_files` skips the backup of items that still await a
//!   restore.
//! - `sources` detects whether an item's backups were made from the directories that it uses now.
//! - `joined`, `joined_transfer`, `lost` and `recovery` are for items on joined machines, and `network` for NAS shares.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use hearth_backends::Backends;
use hearth_backends::repositories::Target;
use hearth_backends::saved_item::Series;
use hearth_engine::{Engine, Key, Store};
use hearth_kinds::core::Secret;
use hearth_kinds::{BackupTarget, SYSTEM};
use hearth_meta::{Text, text};
use k8s_openapi::jiff::tz::TimeZone;

use crate::operations::driver::Driver;
use crate::support::machines::Machines;
use crate::support::naming::Naming;
use crate::support::secrets::secret_data;
use crate::support::typed::ResourceExt;

mod access;
mod backup;
pub mod choice;
mod description;
mod home;
mod joined;
mod lost;
mod missing_files;
mod network;
pub mod personal;
mod procedure;
pub mod recovery;
mod joined_transfer;
mod renamed;
mod restore;
pub mod sources;
mod target;
mod waits;

pub use home::{dismiss_checklist, read_checklist, request_reconcile};
pub use joined::find_outage;
pub use lost::{LostItem, list_lost};
pub use network::{Inclusion, find_inclusion};
use procedure::RunOperation;
pub use renamed::list_saved;
pub use restore::{check_restore, list_saved_items, measure_space};
pub use target::describe_findings;

/// The server's own files in a configuration backup, such as the local CA that phones trust.
pub trait HomeFiles: Send + Sync {
    /// Returns the files by name.
    fn load(&self) -> Result<BTreeMap<String, Vec<u8>>, String>;

    /// Writes the files back. They come from a backup, so neither their names nor their contents can be trusted.
    fn restore(&self, files: &BTreeMap<String, Vec<u8>>) -> Result<(), String>;
}

/// The store, backends and shared state that the backup and restore procedures use.
#[derive(Clone)]
struct BackupContext {
    store: Store,
    /// The main machine's backends, unless this value comes from [`BackupContext::on`].
    backends: Backends,
    machines: Arc<dyn Machines>,
    naming: Naming,
    /// The latest consistent copy of each app on a joined machine, by the App's UID.
    sealed: Arc<Mutex<BTreeMap<String, joined_transfer::Sealed>>>,
    /// Lets only one Restore at a time measure or delete the changed files that it set aside.
    kept_files_lock: Arc<futures::lock::Mutex<()>>,
    files: Arc<dyn HomeFiles>,
}

pub fn add_controllers(
    engine: &mut Engine,
    store: &Store,
    (backends, machines): (&Backends, Arc<dyn Machines>),
    naming: Naming,
    files: Arc<dyn HomeFiles>,
    time_zone: TimeZone,
) {
    let home = BackupContext {
        store: store.clone(),
        backends: backends.clone(),
        machines,
        naming,
        sealed: Arc::default(),
        kept_files_lock: Arc::default(),
        files,
    };
    engine.add(target::TargetController::new(home.clone(), time_zone));
    engine.add(Driver::new(store.clone(), RunOperation::new(backup::BackupProcedure(home.clone()))));
    engine.add(Driver::new(store.clone(), RunOperation::new(restore::RestoreProcedure(home))));
}

/// Returns the named BackupTarget, and its backend form with the credentials.
///
/// # Errors
/// Describes what is missing.
pub fn find_target(store: &Store, name: &str) -> Result<(BackupTarget, Target), Text> {
    let object = store.get(&Key::of::<BackupTarget>("", name));
    let object: BackupTarget = object
        .ok_or_else(|| text!(TargetDoesNotExist, "Backup target {name} does not exist"))?
        .typed()
        .map_err(Text::detail)?;
    let data = match &object.spec.credentials {
        Some(name) => {
            let secret = store.get(&Key::of::<Secret>(SYSTEM, name));
            let secret = secret.ok_or_else(|| {
                text!(CredentialsMissing, "Secret {system}/{name} does not exist", system = SYSTEM)
            })?;
            secret_data(&secret).unwrap_or_default()
        }
        None => BTreeMap::new(),
    };
    // A file that a Secret was made from usually ends with a line break.
    let text = |key: &str| {
        Some(String::from_utf8_lossy(&data.get(key)?.0).trim_end_matches(['\r', '\n']).to_owned())
    };
    let target = Target {
        uid: object.uid().to_owned(),
        location: object.spec.location.clone(),
        username: text("username"),
        password: text("password"),
        may_create: !object.spec.existing,
        upload_limit: object.spec.upload_limit_kilobits_per_second.and_then(|limit| limit.try_into().ok()),
    };
    Ok((object, target))
}

/// The backups of the present app or Folder of an item, or of the home; `None` if there is no such object.
pub fn find_series(store: &Store, item: &str) -> Option<Series> {
    let object = if item == "home" { None } else { Some(joined::find_object(store, item)?) };
    Some(Series {
        home: store.lineage().to_owned(),
        item: item.to_owned(),
        uid: object.as_ref().map(|object| object.uid().to_owned()),
        since: object.and_then(|object| object.metadata.creation_timestamp.clone()),
    })
}

/// Lists every item that a backup can contain: the server configuration, each app and each Folder.
pub fn list_items(store: &Store) -> Vec<String> {
    backup::all_items(store).iter().map(ToString::to_string).collect()
}
