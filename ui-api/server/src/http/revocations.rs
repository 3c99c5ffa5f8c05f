//! Starts the task that closes the proxy's connections whose permits are no longer valid.

use std::sync::Arc;

use hearth_engine::Store;
use tokio_util::sync::CancellationToken;

use super::middleware::outsiders::Outsiders;
use crate::auth::app_sessions::AppSessions;
use crate::auth::connections::Permit;
use crate::machine::MachineAccess;

/// Returns the rules by which the task judges visitors behind another proxy.
pub(super) fn start(
    store: &Store,
    sessions: &Arc<AppSessions>,
    machine: Option<&MachineAccess>,
    closing: &CancellationToken,
) -> Outsiders {
    let outsiders = Outsiders::new(store.clone(), sessions.connections.clone());
    if let Some(machine) = machine {
        let (host, sessions, rules) = (machine.backends.host.clone(), sessions.clone(), outsiders.clone());
        tokio::spawn(closing.clone().run_until_cancelled_owned(async move {
            let is_valid = |permit: &Permit| match permit {
                Permit::Forwarded { addresses, host } => rules.admits(addresses, host.as_deref()),
                Permit::Session { .. } | Permit::Anonymous { .. } => sessions.still_allows(permit),
            };
            sessions.connections.close_revoked(&*host, is_valid).await;
        }));
    }
    outsiders
}
