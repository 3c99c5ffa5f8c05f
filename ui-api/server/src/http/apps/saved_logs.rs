//! The saved logs of an app's failed update and of its scheduled commands. They need the same permission as container logs, and are redacted in the same way.

use std::collections::BTreeMap;

use axum::Extension;
use axum::extract::{Path, RawQuery, State};
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use hearth_api::endpoints::apps::{ReadFailedUpdateLog, ReadScheduleLog};
use hearth_controllers::apps::app::{failed_update_log, schedule_log};
use hearth_controllers::support::naming::child_name;
use hearth_engine::Key;
use hearth_kinds::{App, Container};
use hearth_meta::{Text, text};
use hearth_wire::{AccessRequest, ApiError, Caller};

use super::logs::{app_redactor, unreadable};
use crate::auth::sign_in::unavailable;
use crate::endpoint::Reads;
use crate::http::machine_backends;
use crate::http::state::ServerAuthorizer;
use crate::log_query::LogQuery;

impl Reads<ReadFailedUpdateLog> for RawQuery {}
impl Reads<ReadScheduleLog> for RawQuery {}

type FindLog = fn(&BTreeMap<String, Vec<u8>>, &str) -> Result<Option<String>, Text>;

/// One of the logs in an app's files.
struct SavedLog {
    namespace: String,
    app: String,
    /// The name of the service or the schedule.
    part: String,
    find: FindLog,
    /// The error if there is no such log.
    absence: Text,
}

pub(super) async fn show_schedule(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Path((namespace, name, schedule)): Path<(String, String, String)>,
    RawQuery(query): RawQuery,
) -> Result<Response, ApiError> {
    let absence = text!(ScheduleLogMissing, "{name} has no finished run of a schedule named {schedule}");
    show(
        &authorizer,
        &caller,
        SavedLog { namespace, app: name, part: schedule, find: schedule_log, absence },
        query,
    )
    .await
}

pub(super) async fn show_failed_update(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Path((namespace, name, service)): Path<(String, String, String)>,
    RawQuery(query): RawQuery,
) -> Result<Response, ApiError> {
    let absence =
        text!(FailedUpdateLogMissing, "{name} has no saved log of a failed update for service {service}");
    show(
        &authorizer,
        &caller,
        SavedLog { namespace, app: name, part: service, find: failed_update_log, absence },
        query,
    )
    .await
}

async fn show(
    authorizer: &ServerAuthorizer,
    caller: &Caller,
    log: SavedLog,
    query: Option<String>,
) -> Result<Response, ApiError> {
    let SavedLog { namespace, app: name, part, find, absence } = log;
    let kind =
        authorizer.kinds().find(|kind| kind.kind == "Container").ok_or_else(ApiError::path_not_found)?;
    let container = Key::of::<Container>(&namespace, child_name(&name, &part));
    let request = AccessRequest::for_kind("get", kind, &namespace, &container.name).subresource("log");
    let access = authorizer.authorize(caller, &request)?;
    let store = access.store();
    let query =
        LogQuery::parse(&query.unwrap_or_default(), store.clock().now()).map_err(ApiError::bad_request)?;
    let not_saved = || ApiError::new(StatusCode::NOT_FOUND, "NotFound", absence.clone());
    let app = store.get(&Key::of::<App>(&namespace, &name)).ok_or_else(not_saved)?;
    let files = machine_backends::backends(&access, app.node())?.instance_files.load_files(app.uid()).await;
    let files = files.map_err(|error| unreadable(&app.key(), &error))?.unwrap_or_default();
    let mut log = find(&files, &part).map_err(unavailable)?.ok_or_else(not_saved)?;

    // Redacting before the search keeps a search from confirming a guess at a credential.
    let mut redactor = app_redactor(store, &namespace, Some(&app));
    if caller.redact.is_some() {
        for object in store.dependents(app.uid()).iter().filter(|it| it.is::<Container>()).chain([&app]) {
            redactor.find_secrets(&object.spec_value());
        }
        let lines = log.lines().filter_map(|line| line.split_once(' '));
        log = lines.map(|(at, text)| [at, " ", &redactor.log_line(text), "\n"].concat()).collect();
    } else if query.redact {
        log = redactor.without_known_secrets(&log);
    }
    Ok(([(CONTENT_TYPE, "text/plain; charset=utf-8")], query.select(&log)).into_response())
}
