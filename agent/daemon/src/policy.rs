//! What the server may ask of the backends. The backends check names and paths for every caller; this module adds the
//! limits that only a caller without root needs. `agent/SECURITY.md` has the reasons.

use std::sync::Arc;

use crate::Backends;
use crate::approvals::Approvals;

mod accounts;
mod folders;
pub(crate) mod paths;
pub(crate) mod probes;
mod throttle;

pub(crate) use throttle::Throttle;

pub(crate) fn guard(backends: Backends, approvals: &Approvals) -> Backends {
    Backends {
        accounts: Arc::new(accounts::GuardedAccounts::new(backends.accounts, approvals.clone())),
        folders: Arc::new(folders::GuardedFolders { inner: backends.folders, approvals: approvals.clone() }),
        ..backends
    }
}
