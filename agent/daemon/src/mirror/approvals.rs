//! Lets the caller who has approved a grant wait until the server's statuses no longer ask for that approval.
//!
//! The agent names the objects in its reports, and the server answers for each one. A server can only end such a wait early
//! or let it run to its limit; what is approved does not depend on it.

use std::collections::BTreeSet;
use std::time::Duration;

use hearth_agent_client::mirror::messages::HEARTBEAT_INTERVAL;
use tokio::sync::watch;

use super::Mirror;

/// Shorter than a request of the `hearth` command may take.
const WAIT_LIMIT: Duration = Duration::from_secs(20);
/// A server that has not called for this long is away.
const CONTACT_LIMIT: Duration = HEARTBEAT_INTERVAL.saturating_mul(3);

/// Withdraws the question, also if the caller hangs up.
struct Question<'a> {
    awaited: &'a watch::Sender<BTreeSet<String>>,
    uids: &'a BTreeSet<String>,
}

impl Drop for Question<'_> {
    fn drop(&mut self) {
        self.awaited.send_modify(|awaited| awaited.retain(|uid| !self.uids.contains(uid)));
    }
}

impl Mirror {
    /// Returns whether the server has seen the approvals of these objects.
    pub(crate) async fn wait_until_seen(&self, uids: &BTreeSet<String>) -> bool {
        let clock = self.store.clock();
        let is_recent = |at| clock.now().duration_since(at).unsigned_abs() < CONTACT_LIMIT;
        if uids.is_empty() || !self.last_contact().is_some_and(is_recent) {
            return uids.is_empty();
        }
        let question = Question { awaited: &self.awaited_approvals, uids };
        question.awaited.send_modify(|awaited| awaited.extend(uids.iter().cloned()));
        let mut answers = question.awaited.subscribe();
        let seen = async { answers.wait_for(|awaited| awaited.is_disjoint(uids)).await.is_ok() };
        clock.patient_timeout(WAIT_LIMIT, seen).await.unwrap_or(false)
    }

    pub(super) fn record_seen(&self, uids: &BTreeSet<String>) {
        drop(Question { awaited: &self.awaited_approvals, uids });
    }
}
