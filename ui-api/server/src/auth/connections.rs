//! Closes a connection of the proxy when the reason for which the server admitted its requests no longer holds.
//!
//! The proxy names the connection in each sign-in check, and for each visitor behind another proxy. The server records why it
//! admitted the request, and compares that with the current objects every second. That needs no controller and no reload of
//! the proxy, so it also works during a pause. The journal carries the records over a restart of the server.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use axum::http::HeaderMap;
use hearth_backends::host::{ClientConnection, ProxyConnection};
use hearth_backends::proxy::CONNECTION_HEADER;
use hearth_backends::{BackendError, Host};
use serde::{Deserialize, Serialize};
use tokio::sync::Notify;
use tokio::time::Instant;

mod journal;

use journal::{Journal, Record};

const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// How often the records of connections that have ended are removed.
const PRUNE_INTERVAL: Duration = Duration::from_secs(30);

/// Why a request was admitted.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub(crate) enum Permit {
    /// A user's session opens a Route. Both are named by UID.
    Session {
        route: String,
        token: String,
        /// Changes when the Token gets another secret.
        fingerprint: String,
        /// Whether the app received the user as an admin.
        is_admin: bool,
    },
    /// The request needed no sign-in: because of one of these public paths, or without any because the Route was open.
    Anonymous { route: String, public_paths: Vec<String> },
    /// Another proxy has reported these addresses. `host` is the requested hostname, if the request used HTTPS.
    Forwarded { addresses: Vec<IpAddr>, host: Option<String> },
}

/// The permits of the proxy's open connections.
pub(crate) struct Connections {
    journal: Mutex<Journal>,
    recorded: Notify,
}

impl Connections {
    pub(crate) fn open(data_dir: &Path) -> Arc<Self> {
        Arc::new(Self { journal: Mutex::new(Journal::open(data_dir)), recorded: Notify::new() })
    }

    /// Records the permit of a request that the proxy has sent.
    pub(crate) fn record(&self, headers: &HeaderMap, permit: Permit) {
        let Some((connection, is_multiplexed)) = find_connection(headers) else { return };
        self.journal().add(Record { connection, is_multiplexed, permit });
        self.recorded.notify_one();
    }

    /// Runs until it is dropped.
    pub(crate) async fn close_revoked(&self, host: &dyn Host, is_valid: impl Fn(&Permit) -> bool) {
        let (mut pruned_at, mut has_failed) = (Instant::now(), false);
        loop {
            if self.journal().is_empty() {
                self.recorded.notified().await;
            }
            tokio::time::sleep(CHECK_INTERVAL).await;
            let mut result = self.close(host, &is_valid).await;
            if pruned_at.elapsed() >= PRUNE_INTERVAL || self.journal().is_crowded() {
                pruned_at = Instant::now();
                result = result.and(self.prune(host).await);
            }
            if let (Err(error), false) = (&result, has_failed) {
                tracing::warn!(%error, "cannot close the connections that have lost access; retrying");
            }
            has_failed = result.is_err();
        }
    }

    async fn close(&self, host: &dyn Host, is_valid: &impl Fn(&Permit) -> bool) -> Result<(), BackendError> {
        let permits = self.journal().permits();
        let revoked = BTreeSet::from_iter(permits.into_iter().filter(|permit| !is_valid(permit)));
        if revoked.is_empty() {
            return Ok(());
        }
        let lost = self.journal().select(|permits| permits.iter().any(|it| revoked.contains(it)));
        let connections = Vec::from_iter(lost.keys().copied().map(ProxyConnection::Client));
        host.close_proxy_connections(&connections).await?;
        self.journal().remove(&lost);
        Ok(())
    }

    async fn prune(&self, host: &dyn Host) -> Result<(), BackendError> {
        // Selected first, since a connection may open while the list is on its way.
        let mut ended: BTreeMap<ClientConnection, u64> = self.journal().select(|_| true);
        for connection in host.list_proxy_connections().await? {
            if let ProxyConnection::Client(client) = connection {
                ended.remove(&client);
            }
        }
        self.journal().remove(&ended);
        Ok(())
    }

    fn journal(&self) -> MutexGuard<'_, Journal> {
        self.journal.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns the connection of a request, and whether it carries several requests at once.
pub(crate) fn find_connection(headers: &HeaderMap) -> Option<(ClientConnection, bool)> {
    let words = Vec::from_iter(headers.get(CONNECTION_HEADER)?.to_str().ok()?.split(' '));
    let [address, peer_port, port, protocol] = words[..] else { return None };
    let address: IpAddr = address.split('%').next()?.parse().ok()?;
    let peer = (address.to_canonical(), peer_port.parse::<u16>().ok()?).into();
    Some((ClientConnection { peer, port: port.parse().ok()? }, !protocol.starts_with("HTTP/1")))
}
