//! Diagnosis of the server and everything it depends on.

use axum::Json;
use hearth_api::VERSION;
use hearth_api::doctor::{Check, ConfirmedTime, ISSUE_CHECK, Report};
use hearth_api::resource::kind_by_name;
use hearth_kinds::SYSTEM;
use hearth_wire::{AccessRequest, ApiError};

use crate::diagnose::doctor::{ServerParts, check_server, confirm_clock};
use crate::diagnose::verdict::report_with_issues;
use crate::http::state::{Authorized, ServerAccess};

pub(super) async fn run_checks(access: &ServerAccess) -> Vec<Check> {
    let state = access.state();
    let parts = ServerParts {
        store: access.store(),
        machine: state.machine.as_ref(),
        engine: state.engine.as_ref(),
        manifests: state.manifests.as_ref(),
        usage: &state.usage,
        started: state.started,
    };
    check_server(&parts).await
}

pub(super) async fn diagnose(Authorized(access): Authorized) -> Json<Report> {
    let state = access.state();
    let mut checks = run_checks(&access).await;
    checks.retain(|check| {
        !crate::jobs::is_about_storage(&check.name)
            || check.affects.iter().all(|object| super::jobs::can_read(&access, object))
    });
    state.issues.request_check();
    let overview = super::overview::read_for(access.store(), state, access.caller());
    // A root cause may name what only admins can read.
    let request = AccessRequest::resource("list", ("hearth.dev", "healthissues", ""), "", "");
    let names_causes = access.caller().is_allowed(&request);
    let mut report = report_with_issues(checks, &overview);
    report.checks.retain(|check| names_causes || check.name != ISSUE_CHECK);
    Json(Report { version: Some(VERSION.into()), ..report })
}

pub(super) async fn confirm_time(Authorized(access): Authorized) -> Result<Json<ConfirmedTime>, ApiError> {
    let kind = kind_by_name("Namespace").ok_or_else(ApiError::path_not_found)?;
    let written = confirm_clock(access.store(), &access.write_options(false)).await;
    written.map_err(|error| ApiError::from_write_error(error, &kind, SYSTEM))?;
    Ok(Json(ConfirmedTime { time: access.store().clock().now().to_string() }))
}
