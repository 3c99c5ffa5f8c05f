//! Defines the write operations that callers can send to the store's writer.

use std::sync::Arc;

use serde_json::Value;

use super::{Deletion, PropagationPolicy};
use crate::object::{Key, Object};
use crate::store::error::WriteError;

/// Returns the new object for the current one.
pub(in crate::store) type Edit = Arc<dyn Fn(&Object) -> Result<Object, WriteError> + Send + Sync>;

/// Returns the whole new status for the current object.
pub(in crate::store) type StatusEdit = Box<dyn FnOnce(&Object) -> Result<Value, WriteError> + Send>;

/// A requested write.
pub(in crate::store) enum Write {
    Create(Box<Object>),
    /// Creates an object with its previous UID, generation and status.
    Restore(Box<Object>),
    /// Creates or replaces the copy of an object of another store.
    Mirror(Box<Object>),
    Update {
        key: Key,
        change: Edit,
    },
    /// Replaces the object that has the UID `from` with an edited copy that has the UID `to`.
    ReplaceUid {
        key: Key,
        from: String,
        to: String,
        change: Edit,
    },
    /// Edits the object that has this UID, and gives it the name `to`.
    Rename {
        key: Key,
        uid: String,
        to: String,
        change: Edit,
    },
    UpdateStatus {
        key: Key,
        change: StatusEdit,
    },
    AssignNode {
        key: Key,
        uid: String,
        node: String,
    },
    Delete {
        deletion: Deletion,
        /// `None` keeps the policy of an earlier deletion request.
        policy: Option<PropagationPolicy>,
    },
    /// Does nothing if the object has another UID.
    RemoveFinalizer {
        key: Key,
        uid: String,
        finalizer: String,
    },
}

impl Write {
    pub(in crate::store) fn kind(&self) -> &str {
        match self {
            Self::Create(object) | Self::Restore(object) | Self::Mirror(object) => &object.kind,
            Self::Update { key, .. }
            | Self::ReplaceUid { key, .. }
            | Self::Rename { key, .. }
            | Self::UpdateStatus { key, .. }
            | Self::AssignNode { key, .. }
            | Self::RemoveFinalizer { key, .. } => &key.kind,
            Self::Delete { deletion, .. } => &deletion.key.kind,
        }
    }

    /// Clones the write, to resend it after slow validation. Returns `None` unless the write changes desired state.
    pub(in crate::store) fn to_repeat(&self) -> Option<Self> {
        match self {
            Self::Create(object) => Some(Self::Create(object.clone())),
            Self::Restore(object) => Some(Self::Restore(object.clone())),
            Self::Mirror(copy) => Some(Self::Mirror(copy.clone())),
            Self::Update { key, change } => Some(Self::Update { key: key.clone(), change: change.clone() }),
            Self::ReplaceUid { key, from, to, change } => Some(Self::ReplaceUid {
                key: key.clone(),
                from: from.clone(),
                to: to.clone(),
                change: change.clone(),
            }),
            Self::Rename { key, uid, to, change } => Some(Self::Rename {
                key: key.clone(),
                uid: uid.clone(),
                to: to.clone(),
                change: change.clone(),
            }),
            Self::UpdateStatus { .. }
            | Self::AssignNode { .. }
            | Self::Delete { .. }
            | Self::RemoveFinalizer { .. } => None,
        }
    }
}
