//! One connection to the agent. It wakes for a commit of the store or a report of the agent, and never polls.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::pin::pin;
use std::time::Duration;

use hearth_backends::BackendError;

use super::delivery::Delivery;
use super::messages::{CONNECT, Connect, Heartbeat, Report, STATUS, WATCH};
use super::{Mirror, approvals, events, status};

/// Runs until a call fails.
pub(super) async fn run(mirror: &Mirror, last_report: &mut Duration) -> Result<Infallible, BackendError> {
    let store = &mirror.store;
    // First, so that attempts to reach an absent agent cost nothing.
    let heartbeat: Heartbeat = mirror.call(STATUS, &()).await?;
    let events_after = events::find_last_time(store, heartbeat.at).await?;
    mirror.state.send_modify(|state| state.heartbeat = Some(heartbeat));
    let request = Connect { lineage: store.lineage().to_owned(), events_after };
    let mut delivery = Delivery::new(mirror, mirror.call(CONNECT, &request).await?);
    let (mut commits, mut statuses) = (store.watch_commits(), BTreeMap::new());
    let mut awaited_approvals = BTreeSet::new();
    let mut next_report = pin!(mirror.call::<Report>(WATCH, &()));
    loop {
        if store.observe_only().is_none() {
            delivery.send_changes().await?;
        }
        status::set_problem(mirror, None).await;
        status::write_statuses(store, &statuses, &delivery.rejected).await;
        approvals::confirm_seen(mirror, &mut awaited_approvals).await?;
        let report = tokio::select! { biased;
            report = &mut next_report => report?,
            _ = commits.changed() => continue,
        };
        next_report.set(mirror.call::<Report>(WATCH, &()));
        *last_report = store.clock().elapsed();
        mirror.state.send_modify(|state| state.heartbeat = Some(report.heartbeat));
        events::record(store, report.events).await;
        statuses = report.statuses.unwrap_or(statuses);
        awaited_approvals = report.awaited_approvals;
        delivery.retry();
    }
}
