//! Reconciles every object now, on request.

use std::time::Duration;

use axum::Json;
use hearth_engine::engine::Resync;
use serde_json::{Value, json};

use super::state::Authorized;

/// Shorter than the timeout of clients, which is one minute.
const TIMEOUT: Duration = Duration::from_secs(50);

/// Queues every object for its controller, also in the agent, waits until all are reconciled, and returns the counts.
pub(super) async fn reconcile_all(Authorized(access): Authorized) -> Json<Value> {
    let Some(engine) = &access.state().engine else {
        return Json(json!({ "isIdle": true, "reconciles": 0, "steps": 0, "milliseconds": 0 }));
    };
    let clock = access.store().clock();
    let started = clock.elapsed();
    let agent = async {
        match access.state().mirror() {
            // An agent that does not answer is not idle.
            Some(mirror) => mirror.resync().await.unwrap_or_default(),
            None => Resync { is_idle: true, ..Resync::default() },
        }
    };
    let (own, agent) = tokio::join!(engine.resync(TIMEOUT), agent);
    Json(json!({
        "isIdle": own.is_idle && agent.is_idle,
        "reconciles": own.reconciles + agent.reconciles,
        "steps": own.steps + agent.steps,
        "milliseconds": u64::try_from(clock.elapsed().saturating_sub(started).as_millis()).unwrap_or(u64::MAX),
    }))
}
