//! Serves the history of [`crate::usage`].

use axum::extract::{Query as Parameters, State};
use axum::{Extension, Json};
use hearth_api::List;
use hearth_api::resource::kind_by_name;
use hearth_api::usage::{AppUsage, AppUsageQuery, MachineUsage, MachineUsageQuery};
use hearth_engine::{Object, Query};
use hearth_kinds::App;
use hearth_wire::{AccessRequest, ApiError, Caller};

use crate::http::state::{Authorized, ServerAuthorizer};
use crate::http::{machine_backends, machine_names};

pub(super) async fn show_machine(
    Authorized(access): Authorized,
    Parameters(query): Parameters<MachineUsageQuery>,
) -> Result<Json<MachineUsage>, ApiError> {
    let node = machine_names::requested_node(&access, query.node)?;
    access.state().usage.refresh(access.store(), &machine_backends::joined_machines(&access), &node).await;
    Ok(Json(access.state().usage.on_node(&node).of_machine(query.period, access.store().clock().now())))
}

pub(super) async fn list_apps(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Parameters(AppUsageQuery { period, namespace, name }): Parameters<AppUsageQuery>,
) -> Result<Json<List<AppUsage>>, ApiError> {
    let (namespace, name) = (namespace.unwrap_or_default(), name.unwrap_or_default());
    let kind = kind_by_name("App").ok_or_else(ApiError::path_not_found)?;
    let access = authorizer.authorize(&caller, &AccessRequest::for_kind("list", &kind, &namespace, ""))?;
    let (store, namespace) = (access.store(), Some(namespace).filter(|namespace| !namespace.is_empty()));
    let describe = |app: &Object| {
        let history = access.state().usage.of(app.uid(), period, store.clock().now());
        let averages = history.averages();
        let history = (!name.is_empty()).then_some(history);
        AppUsage { namespace: app.key().namespace, name: app.name().to_owned(), averages, history }
    };
    let apps = store.list(&Query { namespace, ..Query::of::<App>() }).items;
    Ok(Json(
        apps.iter().filter(|app| name.is_empty() || app.name() == name).map(|app| describe(app)).collect(),
    ))
}
