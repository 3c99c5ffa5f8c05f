//! The one way back for a removed app. Reinstalling, reapplying a manifest, "Restore app" and a restore from a backup
//! all use [`KeptApp`], and differ only in where the App's spec comes from.
//!
//! The App gets its old UID, and its Volumes get the UIDs that mark their directories. The App controller declares
//! everything else again, and recovers the Snapshots that are still on disk. The other objects in the recovery record
//! are never restored, because the removal has deleted what they describe.

use hearth_backends::volumes::ListedDataDir;
use hearth_backends::{BackendError, Backends};
use hearth_engine::{Key, Object, Store, WriteError, WriteOptions};
use hearth_kinds::{Database, Volume};
use hearth_meta::labels::{OWNER_UID, PACKAGE};
use hearth_meta::node::{MAIN, set_node};
use hearth_meta::text;

use super::search::{DataOwner, find_data_owner};
use crate::apps::app::update::restored::release_held_source;
use crate::apps::app::{RECORD, Record};
use crate::support::naming::child_name;
use crate::support::past_specs::find_past_node;

/// What an app without an App object has left on a machine.
pub struct KeptApp {
    pub record: Record,
    node: String,
    backends: Backends,
    data_dirs: Vec<ListedDataDir>,
}

impl KeptApp {
    /// Reads the app with this UID from the machine `node`. Returns `None` if it has no valid record there.
    ///
    /// # Errors
    /// If the machine cannot be read.
    pub async fn load(backends: &Backends, node: &str, uid: &str) -> Result<Option<Self>, BackendError> {
        let files = backends.instance_files.load_files(uid).await?;
        let record = files.and_then(|files| Record::parse(files.get(RECORD)?).ok());
        let Some(record) = record.filter(|record| record.app.uid() == uid) else { return Ok(None) };
        let mut data_dirs = backends.volumes.list().await?;
        data_dirs.retain(|listed| listed.data_dir.instance == uid);
        Ok(Some(Self { record, node: node.to_owned(), backends: backends.clone(), data_dirs }))
    }

    /// # Errors
    /// [`WriteError::Conflict`] if the data belonged to an earlier user with the same username.
    pub async fn check_owner(&self, store: &Store) -> Result<(), WriteError> {
        if find_data_owner(store, &self.record).await? != DataOwner::Other {
            return Ok(());
        }
        Err(WriteError::Conflict(text!(
            KeptDataOfEarlierUser,
            "the removed app belonged to an earlier user named {user}, and the current user must not get its data; if \
             both are the same person, set spec.adopt to true in User {user}",
            user = self.record.app.key().namespace
        )))
    }

    /// Returns the App as it was when it was removed. A joined machine could forge a record to obtain Secrets or
    /// permissions, so the spec then comes from the audit log. Returns `None` if the log doesn't have it.
    ///
    /// # Errors
    /// If the audit log cannot be read.
    pub async fn find_last_app(&self, store: &Store) -> Result<Option<Object>, WriteError> {
        let mut app = self.record.app.clone();
        if self.node == MAIN {
            return Ok(Some(app));
        }
        let history = store.history(&app.key()).await?;
        let last = history.into_iter().rfind(|row| row.uid == app.uid() && row.spec.is_object());
        let Some(last) = last.filter(|row| find_past_node(row).as_ref() == Some(&self.node)) else {
            return Ok(None);
        };
        app.body.insert("spec".into(), last.spec);
        app.body.remove("status");
        (app.metadata.owner_references, app.metadata.finalizers) = (None, None);
        app.metadata.labels.iter_mut().for_each(|all| all.retain(|name, _| name == PACKAGE));
        set_node(&mut app.metadata, &self.node);
        Ok(Some(app))
    }

    /// Prepares for the App to be created with its old UID. It can be repeated.
    ///
    /// # Errors
    /// Those of [`Self::check_owner`], or a storage error.
    pub async fn attach(&self, store: &Store) -> Result<(), WriteError> {
        self.attach_as(store, self.record.app.name()).await
    }

    /// `app` is the name of the App that gets the data.
    pub(super) async fn attach_as(&self, store: &Store, app: &str) -> Result<(), WriteError> {
        self.check_owner(store).await?;
        let volume = |path: &str| Key::of::<Volume>(self.record.app.key().namespace, child_name(app, path));
        let reserve =
            |child: &Object| Some((volume(&child.spec_of::<Volume>()?.path), child.uid().to_owned()));
        let mut uids = Vec::from_iter(self.record.children.iter().filter_map(reserve));
        for listed in &self.data_dirs {
            if uids.iter().all(|(_, uid)| *uid != listed.marker) {
                uids.push((volume(&listed.data_dir.path), listed.marker.clone()));
            }
        }
        uids.retain(|(_, uid)| store.by_uid(uid).is_none());
        store.reserve_uids(uids).await
    }

    /// Lets the App update to the version that it declares, even if that version was rolled back before the removal.
    /// This is for an App that a user declares again, because its plan names the declared version.
    ///
    /// # Errors
    /// If the machine cannot be read or changed.
    pub async fn allow_declared_version(&self, store: &Store) -> Result<(), BackendError> {
        let (files, uid) = (&self.backends.instance_files, self.record.app.uid());
        let mut saved = files.load_files(uid).await?.unwrap_or_default();
        // Once the App exists, only its controller writes these files.
        if release_held_source(&mut saved) && store.by_uid(uid).is_none() {
            files.save_files(uid, &saved).await?;
        }
        Ok(())
    }

    /// Creates `app`, which has the removed app's UID, with the kept data. Users who were deleted since get no access.
    ///
    /// # Errors
    /// Those of [`Self::attach`], or why the App is rejected.
    pub async fn bring_back(
        &self,
        store: &Store,
        app: Object,
        options: &WriteOptions,
    ) -> Result<(), WriteError> {
        self.attach(store).await?;
        let app = self.record.restrict_users(store, &app).await?;
        store.restore(app, options).await?;
        // The spec may no longer declare some of the data, which must still be backed up and moved with the app.
        for part in Vec::from_iter(self.record.children.iter().filter(|part| self.has_data(part))) {
            match store.restore(part.clone(), options).await {
                // The App controller may have been faster.
                Ok(_)
                | Err(WriteError::AlreadyExists(_) | WriteError::Conflict(_) | WriteError::Invalid(_)) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    fn has_data(&self, part: &Object) -> bool {
        let Some(volume) = part.spec_of::<Volume>() else {
            return part.is::<Database>() && self.node == MAIN;
        };
        let uid = self.record.app.uid();
        let owner = part.metadata.labels.as_ref().and_then(|all| all.get(OWNER_UID));
        volume.instance == uid
            && owner.is_none_or(|owner| owner == uid)
            && part.spec()["node"].is_null()
            && self.data_dirs.iter().any(|listed| listed.marker == part.uid())
    }
}
