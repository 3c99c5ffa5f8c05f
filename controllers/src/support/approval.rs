//! [`CheckApproval`]: whether an admin has approved what an object asks for.

use std::sync::Arc;

use hearth_backends::BackendError;
use hearth_engine::Object;
use hearth_engine::controller::Unavailable;
use hearth_meta::{Resource, Text, text};

use crate::support::errors::unavailable;

pub(crate) type Check = dyn Fn(&Object) -> Result<(), BackendError> + Send + Sync;

/// Asks the agent whether the grants of an object are approved. By default there is no agent, and they are.
#[derive(Clone, Default)]
pub struct CheckApproval(pub Option<Arc<Check>>);

impl CheckApproval {
    /// What a person has to do, if anything.
    pub(crate) fn find_missing<K: Resource>(&self, object: &K) -> Result<Option<Text>, Unavailable> {
        match self.0.as_ref().map_or(Ok(()), |check| check(&Object::from_typed(object))) {
            Err(BackendError::ApprovalRequired(message)) => Ok(Some(awaited(message))),
            other => other.map(|()| None).map_err(unavailable),
        }
    }
}

/// The agent's own words say in English what to approve. Translations put a sentence of their own before them.
pub(crate) fn awaited(request: impl std::fmt::Display) -> Text {
    text!(ApprovalAwaited, "{request}", request = Text::detail(request))
}
