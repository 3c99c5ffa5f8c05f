//! Serves the report of [`crate::diagnose::disk_usage`]. The disk is measured only on request.

use axum::Json;
use axum::http::StatusCode;
use hearth_api::usage::DiskUsage;
use hearth_wire::ApiError;

use super::state::Authorized;
use crate::diagnose::disk_usage::describe;

/// `GET /hearth/v1/disk`
pub(super) async fn show(Authorized(access): Authorized) -> Result<Json<DiskUsage>, ApiError> {
    let Some(machine) = &access.state().machine else { return Err(ApiError::path_not_found()) };
    let unavailable = |error| {
        let message = format!("the disk cannot be measured: {error}");
        ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "ServiceUnavailable", message)
    };
    let uses = match &machine.agent {
        Some(agent) => agent.disk_usage().await,
        None => hearth_linux::disk_usage::measure(access.store().data_dir()).await,
    };
    let usage = describe(uses.map_err(unavailable)?, access.store(), &*machine.backends.instance_files).await;
    usage.map(Json).map_err(unavailable)
}
