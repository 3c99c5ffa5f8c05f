//! Tracks the store's recovery state after a restore or data loss: whether controllers may act, and which existing
//! resources belong to the store.
//!
//! - *Observe-only*: the store is an older copy or another server's. Controllers observe and report, and change
//!   nothing until a user accepts the store.
//! - *Reserved UIDs*: external resources exist whose objects were lost. An object that is declared again under its
//!   old name gets its old UID and so owns its resources again; until then they are not orphans.
//! - *Adopted lineages*: resources that another store created belong to this one if their object was taken over.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use sqlx::SqliteConnection;
use tokio::sync::oneshot;

use super::error::WriteError;
use super::meta::Metadata;
use super::stage::Write;
use super::state::State;
use super::writer::Request;
use super::{Inner, Store, WriteOptions, meta};
use crate::object::{Key, Object};

/// Prefix of the metadata keys of reserved UIDs.
const UID_PREFIX: &str = "uid of ";
/// Prefix of the metadata keys of adopted lineages. A lineage is a store's permanent ID, which its resources carry.
const LINEAGE_PREFIX: &str = "adopted ";

/// How many resourceVersions to skip after the newest one that a lost or replaced store is known to have used. That
/// store may have used further versions, and none may be used twice.
pub const LOST_HISTORY_GAP: u64 = 1_000_000;

#[derive(Default)]
pub(super) struct RecoveryState {
    pub(super) reserved_uids: BTreeMap<Key, String>,
    pub(super) adopted_lineages: BTreeSet<String>,
    /// A lost history used versions up to this one; none of them is used again.
    pub(super) lost_version: u64,
}

/// A change of the [`RecoveryState`] or of the observe-only mode.
#[derive(Clone, Debug)]
pub(super) enum RecoveryChange {
    /// A user accepted the store, which ends the observe-only mode.
    Accept,
    /// An external resource is newer than the store, which starts the observe-only mode.
    ObserveOnly {
        reason: String,
        newest_version: u64,
    },
    ReserveUid(Key, String),
    ReleaseUid(String),
    AdoptLineage(String),
}

impl RecoveryChange {
    pub(super) async fn write(&self, connection: &mut SqliteConnection) -> Result<(), sqlx::Error> {
        match self {
            Self::Accept => {
                remove(connection, meta::COPY_VERSION).await?;
                remove(connection, meta::REPLACED_VERSION).await?;
                remove(connection, meta::OBSERVE_ONLY).await
            }
            Self::ObserveOnly { reason, newest_version } => {
                let stored = |key: &'static str| {
                    sqlx::query_scalar::<_, String>("SELECT value FROM meta WHERE key = ?").bind(key)
                };
                // The first reason is kept, and the version never decreases.
                if stored(meta::OBSERVE_ONLY).fetch_optional(&mut *connection).await?.is_none() {
                    meta::set(connection, meta::OBSERVE_ONLY, reason).await?;
                }
                let from = stored(meta::MIN_WATCH_VERSION).fetch_optional(&mut *connection).await?;
                let from = from.and_then(|from| from.parse().ok()).unwrap_or(0);
                let from = end_of_lost_history(*newest_version).max(from);
                meta::set(connection, meta::MIN_WATCH_VERSION, &from.to_string()).await
            }
            Self::ReserveUid(key, uid) => meta::set(connection, &uid_key(key), uid).await,
            Self::ReleaseUid(uid) => {
                let sql = "DELETE FROM meta WHERE substr(key, 1, length(?1)) = ?1 AND value = ?2";
                sqlx::query(sql).bind(UID_PREFIX).bind(uid).execute(connection).await.map(|_| ())
            }
            Self::AdoptLineage(lineage) => {
                meta::set(connection, &format!("{LINEAGE_PREFIX}{lineage}"), "yes").await
            }
        }
    }

    pub(super) fn apply(self, state: &mut State, inner: &Inner) {
        let recovery = &mut state.recovery;
        match self {
            Self::Accept => *inner.observe_only.write().expect("nobody panics while holding it") = None,
            // The reason was set before the commit, since controllers must stop at once.
            Self::ObserveOnly { newest_version, .. } => {
                recovery.lost_version = recovery.lost_version.max(end_of_lost_history(newest_version));
            }
            Self::ReserveUid(key, uid) => drop(recovery.reserved_uids.insert(key, uid)),
            Self::ReleaseUid(uid) => recovery.reserved_uids.retain(|_, reserved| *reserved != uid),
            Self::AdoptLineage(lineage) => drop(recovery.adopted_lineages.insert(lineage)),
        }
    }
}

/// Returns the last version that the lost history may have used, or 0 if none of its versions is known.
fn end_of_lost_history(newest_version: u64) -> u64 {
    if newest_version == 0 { 0 } else { newest_version + LOST_HISTORY_GAP }
}

fn uid_key(key: &Key) -> String {
    format!("{UID_PREFIX}{}/{}/{}", key.kind, key.namespace, key.name)
}

async fn remove(connection: &mut SqliteConnection, key: &str) -> Result<(), sqlx::Error> {
    sqlx::query("DELETE FROM meta WHERE key = ?1").bind(key).execute(connection).await.map(|_| ())
}

/// Removes the reserved UID of a key, in the transaction that creates its object.
pub(super) async fn remove_reserved_uid(
    connection: &mut SqliteConnection,
    key: &Key,
) -> Result<(), sqlx::Error> {
    remove(connection, &uid_key(key)).await
}

impl RecoveryState {
    pub(super) fn load(stored: &Metadata) -> Self {
        let mut recovery = Self::default();
        for (key, value) in stored.iter() {
            if let Some(lineage) = key.strip_prefix(LINEAGE_PREFIX) {
                recovery.adopted_lineages.insert(lineage.to_owned());
            } else if let Some(object) = key.strip_prefix(UID_PREFIX) {
                let mut parts = object.splitn(3, '/').map(str::to_owned);
                if let (Some(kind), Some(namespace), Some(name)) = (parts.next(), parts.next(), parts.next())
                {
                    recovery.reserved_uids.insert(Key::new(kind, namespace, name), value.clone());
                }
            }
        }
        recovery
    }
}

impl Store {
    /// Returns the reason if the store is in observe-only mode, because it is an older copy or belongs to another
    /// server. Only [`Store::accept`] ends this mode.
    pub fn observe_only(&self) -> Option<String> {
        self.inner.observe_only.read().expect("nobody panics while holding it").clone()
    }

    /// Ends the observe-only mode, because a user checked the store.
    ///
    /// # Errors
    /// A storage error; the mode then continues.
    pub async fn accept(&self, actor: &str) -> Result<(), WriteError> {
        self.change_recovery(vec![RecoveryChange::Accept]).await?;
        tracing::warn!(actor, "the store was accepted; controllers act again");
        Ok(())
    }

    /// Starts the observe-only mode, because an external resource was created at `newest_version`, which this store
    /// never reached. The next change gets a version far above it.
    ///
    /// # Errors
    /// A storage error. Even then this process is observe-only.
    pub async fn enter_observe_only(&self, reason: &str, newest_version: u64) -> Result<(), WriteError> {
        self.inner
            .observe_only
            .write()
            .expect("nobody panics while holding it")
            .get_or_insert_with(|| reason.to_owned());
        self.change_recovery(vec![RecoveryChange::ObserveOnly { reason: reason.to_owned(), newest_version }])
            .await
    }

    /// The newest resourceVersion when the store was opened. An external resource with a later one shows that the
    /// store is an older copy.
    pub fn initial_resource_version(&self) -> u64 {
        self.inner.initial_resource_version
    }

    /// The last resourceVersion of a history that is known to be lost; 0 without one.
    pub fn lost_resource_version(&self) -> u64 {
        self.state().recovery.lost_version
    }

    /// Reserves the UIDs of lost objects: an object that is declared again under its old name gets its old UID.
    ///
    /// # Errors
    /// A storage error; then none is reserved.
    pub async fn reserve_uids(&self, uids: Vec<(Key, String)>) -> Result<(), WriteError> {
        let reserve = |(key, uid)| RecoveryChange::ReserveUid(key, uid);
        self.change_recovery(uids.into_iter().map(reserve).collect()).await
    }

    /// Gives a new object the UID of an earlier one, so that it owns the resources that the earlier object left behind.
    /// The object is edited, deleted and created again atomically, without finalizers running and without its status.
    ///
    /// # Errors
    /// [`WriteError::NotFound`] unless the object has the UID `from`, or [`WriteError::Conflict`] if `to` is in use.
    pub async fn replace_uid(
        &self,
        key: &Key,
        (from, to): (&str, &str),
        options: &WriteOptions,
        change: impl Fn(&Object) -> Result<Object, WriteError> + Send + Sync + 'static,
    ) -> Result<Arc<Object>, WriteError> {
        let (key, from, to) = (key.clone(), from.to_owned(), to.to_owned());
        self.write(Write::ReplaceUid { key, from, to, change: Arc::new(change) }, options).await
    }

    /// Edits an object and gives it another name, atomically. It keeps its UID and its status, and gets a new generation.
    ///
    /// # Errors
    /// [`WriteError::NotFound`] unless the object has this UID, or [`WriteError::AlreadyExists`] if the name is taken.
    pub async fn rename(
        &self,
        (key, uid): (&Key, &str),
        to: &str,
        options: &WriteOptions,
        change: impl Fn(&Object) -> Result<Object, WriteError> + Send + Sync + 'static,
    ) -> Result<Arc<Object>, WriteError> {
        let (key, uid, to) = (key.clone(), uid.to_owned(), to.to_owned());
        self.write(Write::Rename { key, uid, to, change: Arc::new(change) }, options).await
    }

    /// Releases a reserved UID: the external resources of its object are orphans from now on.
    ///
    /// # Errors
    /// A storage error.
    pub async fn release_uid(&self, uid: &str) -> Result<(), WriteError> {
        self.change_recovery(vec![RecoveryChange::ReleaseUid(uid.to_owned())]).await
    }

    pub fn reserved_uids(&self) -> Vec<(Key, String)> {
        self.state().recovery.reserved_uids.iter().map(|(key, uid)| (key.clone(), uid.clone())).collect()
    }

    pub fn is_uid_reserved(&self, uid: &str) -> bool {
        self.state().recovery.reserved_uids.values().any(|reserved| reserved == uid)
    }

    /// Treats resources that a store of this lineage created as ours, if their object was taken over with its UID.
    /// Other resources of that lineage are never changed.
    ///
    /// # Errors
    /// A storage error.
    pub async fn adopt_lineage(&self, lineage: &str) -> Result<(), WriteError> {
        self.change_recovery(vec![RecoveryChange::AdoptLineage(lineage.to_owned())]).await
    }

    /// Whether objects of a store of this lineage were taken over.
    pub fn is_adopted(&self, lineage: &str) -> bool {
        self.state().recovery.adopted_lineages.contains(lineage)
    }

    async fn change_recovery(&self, changes: Vec<RecoveryChange>) -> Result<(), WriteError> {
        let (reply, replied) = oneshot::channel();
        self.send(Request::Recovery(changes, reply)).await?;
        replied.await.unwrap_or(Err(WriteError::Closed))
    }
}
