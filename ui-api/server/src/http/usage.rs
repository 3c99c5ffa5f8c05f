//! Current CPU time and memory of containers. Clients calculate the CPU load from two responses.

use std::collections::HashMap;

use axum::extract::{Query as Parameters, State};
use axum::http::StatusCode;
use axum::{Extension, Json};
use futures::StreamExt;
use hearth_backends::containers::Usage;
use hearth_engine::{Object, Query};
use hearth_kinds::Container;
use hearth_wire::{AccessRequest, ApiError, Caller};
use serde_json::{Value, json};

use super::state::ServerAuthorizer;

/// Concurrent requests to Docker.
const CONCURRENCY: usize = 16;

/// `GET /hearth/v1/usage?namespace=NAMESPACE`: every running container. One that cannot be read has the reason in `unknown`.
///
/// The caller needs the right to list these containers.
pub(super) async fn list(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Parameters(mut parameters): Parameters<HashMap<String, String>>,
) -> Result<Json<Value>, ApiError> {
    let kind =
        authorizer.kinds().find(|kind| kind.kind == "Container").ok_or_else(ApiError::path_not_found)?;
    let namespace = parameters.remove("namespace").filter(|namespace| !namespace.is_empty());
    let right = AccessRequest::for_kind("list", kind, namespace.as_deref().unwrap_or_default(), "");
    let access = authorizer.authorize(&caller, &right)?;
    let Some(machine) = &access.state().machine else { return Err(ApiError::path_not_found()) };
    let containers = &*machine.backends.containers;
    let listed = containers.list().await.map_err(|error| {
        ApiError::new(
            StatusCode::SERVICE_UNAVAILABLE,
            "ServiceUnavailable",
            format!("Docker does not answer: {error}"),
        )
    })?;
    let clock = access.store().clock();
    let objects = access.store().list(&Query { namespace, ..Query::of::<Container>() }).items;
    let mut running = Vec::new();
    for object in objects {
        let name = machine
            .naming
            .backend_name(object.metadata.namespace.as_deref().unwrap_or_default(), object.name());
        running.extend(
            listed
                .iter()
                .find(|container| container.name == name)
                .map(|container| (object, container.id.clone())),
        );
    }
    let read = running.into_iter().map(|(object, id)| async move {
        let usage = containers.usage(&id).await;
        to_json(&object, usage.map_err(|error| error.to_string()), clock.elapsed().as_nanos())
    });
    let items: Vec<Option<Value>> = futures::stream::iter(read).buffered(CONCURRENCY).collect().await;
    Ok(Json(json!({ "items": items.into_iter().flatten().collect::<Vec<_>>() })))
}

fn to_json(object: &Object, usage: Result<Option<Usage>, String>, at: u128) -> Option<Value> {
    let mut value = json!({
        "namespace": object.metadata.namespace,
        "name": object.name(),
        "app": object.metadata.labels.as_ref().and_then(|labels| labels.get(hearth_meta::labels::APP)),
        "atNanos": u64::try_from(at).unwrap_or(u64::MAX),
    });
    match usage {
        // It stopped in the meantime.
        Ok(None) => return None,
        Ok(Some(usage)) => {
            value["processorNanos"] = u64::try_from(usage.cpu_time.as_nanos()).unwrap_or(u64::MAX).into();
            value["memoryBytes"] = usage.memory_bytes.into();
        }
        Err(reason) => value["unknown"] = reason.into(),
    }
    Some(value)
}
