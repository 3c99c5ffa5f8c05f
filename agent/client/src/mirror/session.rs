//! One connection to the agent. It wakes for a commit of the store or a report of the agent, and never polls.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::pin::pin;
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_engine::Store;
use hearth_engine::store::{EventQuery, NewEvent};
use hearth_meta::Timestamp;

use super::delivery::Delivery;
use super::messages::{CONNECT, Connect, Heartbeat, Report, STATUS, WATCH};
use super::{Mirror, status, store_error};

/// Starts the reporter of every event that came from the agent.
const REPORTER_PREFIX: &str = "agent/";

/// Runs until a call fails.
pub(super) async fn run(mirror: &Mirror, last_report: &mut Duration) -> Result<Infallible, BackendError> {
    let store = &mirror.store;
    // First, so that attempts to reach an absent agent cost nothing.
    let heartbeat: Heartbeat = mirror.call(STATUS, &()).await?;
    mirror.state.send_modify(|state| state.heartbeat = Some(heartbeat));
    let request =
        Connect { lineage: store.lineage().to_owned(), events_after: last_agent_event(store).await? };
    let mut delivery = Delivery::new(mirror, mirror.call(CONNECT, &request).await?);
    let (mut commits, mut statuses) = (store.watch_commits(), BTreeMap::new());
    let mut next_report = pin!(mirror.call::<Report>(WATCH, &()));
    loop {
        if store.observe_only().is_none() {
            delivery.send_changes().await?;
        }
        status::set_problem(mirror, None).await;
        status::write_statuses(store, &statuses, &delivery.rejected).await;
        let report = tokio::select! { biased;
            report = &mut next_report => report?,
            _ = commits.changed() => continue,
        };
        next_report.set(mirror.call::<Report>(WATCH, &()));
        *last_report = store.clock().elapsed();
        mirror.state.send_modify(|state| state.heartbeat = Some(report.heartbeat));
        for event in report.events {
            super::approvals::reconcile_if_approved(store, &event).await;
            let reporter = format!("{REPORTER_PREFIX}{}", event.reporter);
            store.record_event(NewEvent { reporter, ..event }).await;
        }
        statuses = report.statuses.unwrap_or(statuses);
        delivery.retry();
    }
}

/// Both processes use the clock of the same machine.
async fn last_agent_event(store: &Store) -> Result<Timestamp, BackendError> {
    let records = store.events(&EventQuery::default()).await.map_err(store_error)?;
    let forwarded = records.iter().filter(|record| record.event.reporter.starts_with(REPORTER_PREFIX));
    Ok(forwarded.map(|record| record.last_at).max().unwrap_or_default())
}
