//! Cleans up after a deleted Machine, without needing it: its key is revoked, and its objects are deleted.
//!
//! The link ends before those deletions, so none of them reaches the data on the machine.

use std::sync::Arc;

use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Key, Object, Query, Store, WriteError};
use hearth_kinds::machine::check_unused;
use hearth_kinds::{Database, Machine};
use hearth_meta::SignedDuration;
use hearth_meta::node::Locality;

use super::{Links, invitation, keys, write_options};

pub(super) const FINALIZER: &str = "hearth.dev/link";
/// How long a connected machine may clean up. A compromised one must not keep its link by never finishing.
const PATIENCE: SignedDuration = SignedDuration::from_secs(60);

impl Links {
    /// Takes the next step. It has to be called until the Machine has lost its finalizer.
    pub(super) async fn continue_removal(&self, machine: &Object) -> Result<(), WriteError> {
        let (store, name) = (&self.store, machine.name());
        let list =
            |kind: &str| store.list(&Query::of_kind(kind)).items.iter().map(|it| it.to_value()).collect();
        if store.observe_only().is_some() || check_unused(&machine.to_value(), &list).is_some() {
            return Ok(());
        }
        // Settings of the machine itself, such as its place in a swarm, are undone while it still listens.
        for object in list_objects(store, name) {
            if store.kind(&object.kind).is_some_and(|kind| kind.locality == Locality::Machine) {
                delete(store, object.key()).await?;
            }
        }
        let objects = list_objects(store, name);
        let is_recent = machine
            .metadata
            .deletion_timestamp
            .iter()
            .any(|at| store.clock().now().duration_since(at.0).abs() < PATIENCE);
        if is_recent && self.session(name).is_ok() && objects.iter().any(|it| it.is_terminating()) {
            return Ok(());
        }
        self.revoke(machine).await?;
        for object in &objects {
            delete(store, object.key()).await?;
            for finalizer in object.metadata.finalizers.iter().flatten() {
                store.remove_finalizer(&object.key(), object.uid(), finalizer).await?;
            }
        }
        // Its controllers still run, and may have created more.
        if objects.is_empty() {
            let _ = std::fs::remove_file(self.docker_socket(name));
            store.remove_finalizer(&machine.key(), machine.uid(), FINALIZER).await?;
        }
        Ok(())
    }

    async fn revoke(&self, machine: &Object) -> Result<(), WriteError> {
        let _admitting = self.admitting.lock().await;
        delete(&self.store, keys::secret_of(machine)).await?;
        self.close(machine.name());
        delete(&self.store, invitation::device_of(machine)).await
    }
}

/// The objects whose cleanup needs the machine.
fn list_objects(store: &Store, node: &str) -> Vec<Arc<Object>> {
    let mut objects = store.all();
    objects.retain(|it| {
        it.node() == node && !it.is::<Machine>() && (store.is_placed(&it.kind) || it.is::<Database>())
    });
    objects
}

pub(super) async fn delete(store: &Store, key: Key) -> Result<(), WriteError> {
    match store.delete(Deletion { key, preconditions: Preconditions::default() }, &write_options()).await {
        Ok(_) | Err(WriteError::NotFound(_)) => Ok(()),
        Err(error) => Err(error),
    }
}
