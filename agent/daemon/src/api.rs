//! The API on the agent's sockets.

use std::sync::Arc;

use axum::body::HttpBody;
use axum::extract::{DefaultBodyLimit, Request, State};
use axum::middleware::{Next, from_fn_with_state, map_request};
use axum::response::Response;
use axum::routing::get;
use axum::{Json, Router};
use hearth_agent_client::{HEALTH_PATH, MAX_BODY_BYTES, PROTOCOL, PROTOCOL_HEADER};
use hearth_backends::BackendError;
use tokio::sync::Semaphore;

use crate::Agent;
use crate::reply::ApiError;

mod backends;
mod connections;

pub use connections::serve;

/// Requests above this size, or of unknown size, take turns. That bounds the memory and the threads that they hold.
const LARGE_BODY_BYTES: u64 = 256 << 10;
const MAX_LARGE_REQUESTS: usize = 4;

/// All routes.
pub fn router(agent: Arc<Agent>) -> Router {
    Router::new()
        .merge(backends::routes())
        .merge(crate::mirror::routes())
        .merge(crate::joined::api::routes())
        .merge(crate::approvals::api::routes())
        .merge(crate::outage::alerts::channels::routes())
        .layer(from_fn_with_state(Arc::new(Semaphore::new(MAX_LARGE_REQUESTS)), limit_large_requests))
        .layer(map_request(check_protocol))
        .layer(DefaultBodyLimit::max(MAX_BODY_BYTES))
        .route(HEALTH_PATH, get(async || Json("ok")))
        .route(crate::upgrade::READY_PATH, get(crate::upgrade::ready))
        .with_state(agent)
}

/// A request without the header, such as one from curl, is taken as one of this protocol.
async fn check_protocol(request: Request) -> Result<Request, ApiError> {
    match request.headers().get(PROTOCOL_HEADER) {
        Some(other) if *other != PROTOCOL.to_string() => Err(ApiError(BackendError::Unavailable(format!(
            "the agent uses protocol {PROTOCOL}, not {other:?}; run the same version of Hearth on both sides"
        )))),
        _ => Ok(request),
    }
}

async fn limit_large_requests(State(slots): State<Arc<Semaphore>>, request: Request, next: Next) -> Response {
    let is_large = request.body().size_hint().upper().is_none_or(|bytes| bytes > LARGE_BODY_BYTES);
    let _slot = if is_large { slots.acquire().await.ok() } else { None };
    next.run(request).await
}
