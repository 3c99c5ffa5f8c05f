//! Endpoints for the overview, history, usage, probes and metrics.

use axum::{Json, Router};
use hearth_api::endpoints::diagnose;

use super::state::{ProbeState, ServerAuthorizer};
use crate::endpoint::Routes;

mod disk_usage;
mod doctor;
mod history;
mod jobs;
mod manifests;
mod monitoring;
pub(super) mod overview;
mod resync;
pub(super) mod support;
mod tree;
mod usage;
mod usage_history;

pub(super) fn routes() -> Router<ServerAuthorizer> {
    Router::new()
        .endpoint::<diagnose::ShowOverview, _>(overview::show)
        .endpoint::<diagnose::ListProblems, _>(overview::list_problems)
        .endpoint::<diagnose::RunDoctor, _>(doctor::diagnose)
        .endpoint::<diagnose::ListJobs, _>(jobs::list)
        .endpoint::<diagnose::ConfirmTime, _>(doctor::confirm_time)
        .endpoint::<diagnose::ListHistory, _>(history::of_all_objects)
        .endpoint::<diagnose::ListClusterObjectHistory, _>(history::of_cluster_object)
        .endpoint::<diagnose::ListObjectHistory, _>(history::of_namespaced_object)
        .endpoint::<diagnose::ShowClusterObjectTree, _>(tree::of_cluster_object)
        .endpoint::<diagnose::ShowObjectTree, _>(tree::of_namespaced_object)
        .endpoint::<diagnose::ListContainerUsage, _>(usage::list)
        .endpoint::<diagnose::ShowMachineUsage, _>(usage_history::show_machine)
        .endpoint::<diagnose::ListAppUsage, _>(usage_history::list_apps)
        .endpoint::<diagnose::ShowDiskUsage, _>(disk_usage::show)
        .endpoint::<diagnose::ListControllers, _>(monitoring::controllers)
        .endpoint::<diagnose::ReconcileAll, _>(resync::reconcile_all)
        .endpoint::<diagnose::ShowManifests, _>(manifests::status)
        .endpoint::<diagnose::DecideManifestRemoval, _>(manifests::decide)
        .endpoint::<diagnose::ShowSupportReport, _>(support::show_report)
        .endpoint::<diagnose::AdoptDeclaredObjects, _>(manifests::adopt)
        .endpoint::<diagnose::ShowRollout, _>(manifests::show_rollout)
        .endpoint::<diagnose::ShowMetrics, _>(monitoring::metrics)
        .endpoint::<diagnose::ShowOpenApi, _>(|| async { Json(hearth_api::openapi::document()) })
}

pub(super) fn probes(state: ProbeState) -> Router {
    Router::new()
        .endpoint::<diagnose::CheckHealth, _>(monitoring::alive)
        .endpoint::<diagnose::CheckLiveness, _>(monitoring::alive)
        .endpoint::<diagnose::CheckReadiness, _>(monitoring::ready)
        .with_state(state)
}
