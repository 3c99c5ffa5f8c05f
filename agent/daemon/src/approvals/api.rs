//! The routes for approvals.

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::extract::State;
use axum::routing::{get, post};
use axum::{Extension, Json, Router};
use hearth_agent_client::approvals::{
    APPROVE_PATH, APPROVER_PATH, Approval, ApproverChange, LIST_PATH, Listing, WAIT_PATH,
};
use hearth_kinds::SYSTEM;

use crate::Agent;
use crate::peer::Peer;
use crate::reply::Reply;

pub(crate) fn routes() -> Router<Arc<Agent>> {
    Router::new()
        .route(LIST_PATH, get(list))
        .route(APPROVE_PATH, post(approve))
        .route(WAIT_PATH, post(wait))
        .route(APPROVER_PATH, post(change_approver))
}

async fn list(State(agent): State<Arc<Agent>>) -> Json<Listing> {
    let mut listing = agent.approvals.list();
    // The gate has its own rule for a proxy whose image is the agent's.
    if agent.config.launches_server {
        listing.pending.retain(|grant| {
            grant.object.kind != "Container" || grant.object.namespace.as_deref() != Some(SYSTEM)
        });
    }
    Json(listing)
}

async fn approve(
    State(agent): State<Arc<Agent>>,
    Extension(peer): Extension<Peer>,
    Json(approval): Json<Approval>,
) -> Reply<()> {
    match &approval.password {
        Some(password) => agent.approvals.approve_with_password(&approval.grants, password).await?,
        None => {
            peer.require_root()?;
            agent.approvals.approve(&approval.grants, "root").await?;
        }
    }
    Ok(Json(()))
}

/// An object with a further grant that is not approved is right to go on asking.
async fn wait(State(agent): State<Arc<Agent>>, Json(mut uids): Json<BTreeSet<String>>) -> Json<bool> {
    let Listing { approved, pending, .. } = agent.approvals.list();
    uids.retain(|uid| approved.iter().any(|it| it.uid == *uid) && !pending.iter().any(|it| it.uid == *uid));
    Json(agent.mirror.wait_until_seen(&uids).await)
}

async fn change_approver(
    State(agent): State<Arc<Agent>>,
    Extension(peer): Extension<Peer>,
    Json(ApproverChange { name, password }): Json<ApproverChange>,
) -> Reply<()> {
    peer.require_root()?;
    match password {
        Some(password) => agent.approvals.set_approver(&name, &password).await?,
        None => agent.approvals.remove_approver(&name)?,
    }
    Ok(Json(()))
}
