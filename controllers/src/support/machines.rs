//! [`Machines`] gives access to every machine's *backends*, the interfaces to its Docker, disks and so on. Only the few
//! controllers whose work spans several machines need it, such as backups and app migrations.

use hearth_backends::{BackendError, Backends};
use hearth_meta::node::MAIN;

pub trait Machines: Send + Sync {
    /// Returns the named Machine's backends. Their calls fail as unavailable while the machine is disconnected.
    ///
    /// # Errors
    /// [`BackendError::Unavailable`] if no such machine has joined.
    fn backends(&self, node: &str) -> Result<Backends, BackendError>;
}

/// A single-machine installation.
impl Machines for Backends {
    fn backends(&self, node: &str) -> Result<Backends, BackendError> {
        if node == MAIN { Ok(self.clone()) } else { Err(not_joined(node)) }
    }
}

pub fn not_joined(node: &str) -> BackendError {
    BackendError::Unavailable(format!(
        "the machine {node} has not joined this server; see `hearth machine list`"
    ))
}
