//! Passes approvals to the agent, and lets approved objects continue.

use hearth_backends::BackendError;
use hearth_engine::store::NewEvent;
use hearth_engine::{Object, Store, WriteOptions};
use hearth_meta::labels::RECONCILE_REQUESTED_AT;

use super::Mirror;
use crate::approvals::{APPROVE_PATH, APPROVED, Approval, Grant};

impl Mirror {
    /// See [`APPROVE_PATH`].
    pub async fn approve(&self, grants: Vec<Grant>, password: String) -> Result<(), BackendError> {
        // A joined machine could use the password to approve anything on the first one.
        if let Some(node) = self.store.joined_node() {
            return Err(BackendError::ApprovalRequired(crate::approvals::how_to_approve_on(node)));
        }
        self.delivered().await?;
        self.client.post(APPROVE_PATH, &Approval { grants, password: Some(password) }).await
    }
}

/// Only saves time: without it, the object continues at its next attempt.
pub(super) async fn reconcile_if_approved(store: &Store, event: &NewEvent) {
    let Some(object) = store.by_uid(&event.uid).filter(|_| event.reason == APPROVED) else { return };
    let now = store.clock().now().to_string();
    let request = move |old: &Object| {
        let mut new = old.clone();
        new.metadata.annotations.get_or_insert_default().insert(RECONCILE_REQUESTED_AT.into(), now.clone());
        Ok(new)
    };
    if let Err(error) = store.update(&object.key(), &WriteOptions::controller("mirror"), request).await {
        tracing::debug!(%error, "cannot request a reconcile after an approval");
    }
}
