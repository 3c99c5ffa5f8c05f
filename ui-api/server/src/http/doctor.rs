//! Diagnosis of the server and everything it depends on.

use axum::Json;
use hearth_api::doctor::Report;
use hearth_kinds::SYSTEM;
use hearth_wire::ApiError;
use serde_json::{Value, json};

use super::state::Authorized;
use crate::VERSION;
use crate::diagnose::doctor::{ServerParts, check_server, confirm_clock};
use crate::resource::kind_by_name;

/// `GET /hearth/v1/doctor`
pub(super) async fn diagnose(Authorized(access): Authorized) -> Json<Report> {
    let state = access.state();
    let parts = ServerParts {
        store: access.store(),
        machine: state.machine.as_ref(),
        engine: state.engine.as_ref(),
        manifests: state.manifests.as_ref(),
        started: state.started,
    };
    Json(Report { version: Some(VERSION.into()), ..check_server(&parts).await.into() })
}

/// `POST /hearth/v1/doctor/time`: an admin confirms that the clock is right.
pub(super) async fn confirm_time(Authorized(access): Authorized) -> Result<Json<Value>, ApiError> {
    let kind = kind_by_name("Namespace").ok_or_else(ApiError::path_not_found)?;
    let written = confirm_clock(access.store(), &access.write_options(false)).await;
    written.map_err(|error| ApiError::from_write_error(error, &kind, SYSTEM))?;
    Ok(Json(json!({ "time": access.store().clock().now() })))
}
