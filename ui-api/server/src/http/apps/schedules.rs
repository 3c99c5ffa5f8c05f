//! Runs an app's schedule on request. The store allows that to those who may change the schedule.

use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::{Extension, Json};
use hearth_api::jobs::RequestedRun;
use hearth_controllers::apps::app::request_run;
use hearth_engine::{Key, Object, WriteError};
use hearth_kinds::{App, Power};
use hearth_meta::labels::REQUESTED_RUNS;
use hearth_meta::text;
use hearth_wire::{AccessRequest, ApiError, Caller};

use crate::http::state::ServerAuthorizer;

pub(super) async fn run(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Path((namespace, name, schedule)): Path<(String, String, String)>,
) -> Result<Json<RequestedRun>, ApiError> {
    let kind = authorizer.kinds().find(|kind| kind.kind == "App").ok_or_else(ApiError::path_not_found)?;
    let access = authorizer.authorize(&caller, &AccessRequest::for_kind("patch", kind, &namespace, &name))?;
    let (store, now) = (access.store(), access.store().clock().now());
    let app = store.find::<App>(&namespace, &name).ok_or_else(|| ApiError::not_found(kind, &name))?;
    if app.spec.schedules.iter().all(|it| it.name != schedule) {
        let message = text!(
            ScheduleUnknown,
            "{name} has no schedule named {schedule}; list them with `hearth schedule list {name}`"
        );
        return Err(ApiError::new(StatusCode::NOT_FOUND, "NotFound", message));
    }
    if app.spec.state == Power::Stopped {
        let message = text!(ScheduleNeedsRunningApp, "{name} is stopped; start it, and try again");
        return Err(ApiError::new(StatusCode::CONFLICT, "Conflict", message));
    }
    // If a run ends during this request, that run fulfills it.
    let (_, number) = request_run(&app, &schedule, now);
    let request = move |stored: &Object| {
        let (requests, _) = request_run(stored.read::<App>().map_err(WriteError::Conflict)?, &schedule, now);
        let mut new = stored.clone();
        new.metadata.annotations.get_or_insert_default().insert(REQUESTED_RUNS.into(), requests);
        Ok(new)
    };
    let written =
        store.update(&Key::of::<App>(&namespace, &name), &access.write_options(false), request).await;
    written.map_err(|error| ApiError::from_write_error(error, kind, &name))?;
    Ok(Json(RequestedRun { number }))
}
