//! The audit log of one object or of all: every write of a spec, by whom, and the changed fields.

use axum::extract::rejection::QueryRejection;
use axum::extract::{Path, Query, State};
use axum::{Extension, Json};
use hearth_api::List;
use hearth_api::changes::{Change, ChangeOfObject, ChangeWithSpec, HistoryPage, HistoryPageQuery};
use hearth_engine::Key;
use hearth_engine::store::{HistoryEntry, HistoryQuery, HistoryRow};
use hearth_meta::{FieldDiff, KindInfo, text};
use hearth_wire::{AccessRequest, ApiError, Caller};
use serde_json::json;

use crate::endpoint::request_invalid;
use crate::http::state::{ServerAccess, ServerAuthorizer};

const DEFAULT_LIMIT: usize = 100;
const MAX_LIMIT: usize = 500;
/// Entries per read of the store.
const BATCH_SIZE: u32 = 200;
/// Limits the work for a caller who may see few entries. Their page is then short, and has a `continue`.
const MAX_BATCHES: usize = 25;

pub(super) async fn of_all_objects(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    page: Result<Query<HistoryPageQuery>, QueryRejection>,
) -> Result<Json<HistoryPage>, ApiError> {
    let access = authorize_any_namespace(&authorizer, &caller)?;
    let Query(page) = page.map_err(|error| ApiError::bad_request(request_invalid(&error.body_text())))?;
    let (mut query, limit) = check_page(page)?;
    let mut items = Vec::new();
    'page: for _ in 0..MAX_BATCHES {
        let entries = access.store().history_page(query).await;
        let entries = entries.map_err(ApiError::internal)?;
        if entries.is_empty() {
            return Ok(Json(HistoryPage { items, next: None }));
        }
        let namespaces = entries.iter().map(|entry| entry.object.namespace.clone()).collect();
        let pasts = access.store().visible_pasts(namespaces).await.map_err(ApiError::internal)?;
        for entry in entries {
            let is_visible = pasts[&entry.object.namespace].includes_version(entry.row.resource_version);
            let item = visible_item(&entry, &access).filter(|_| is_visible);
            if item.is_some() && items.len() == limit {
                break 'page;
            }
            items.extend(item);
            query.before = Some(entry.position);
        }
    }
    Ok(Json(HistoryPage { items, next: query.before.map(|position| position.to_string()) }))
}

/// The caller needs the history of apps in some namespace. Each entry is then checked on its own.
fn authorize_any_namespace(authorizer: &ServerAuthorizer, caller: &Caller) -> Result<ServerAccess, ApiError> {
    let right =
        |namespace: &str| AccessRequest::resource("get", ("hearth.dev", "apps", "history"), namespace, "");
    let namespaces = caller.grants.iter().filter_map(|grant| grant.namespace.as_deref());
    let granted = namespaces.map(right).find(|request| caller.is_allowed(request));
    authorizer.authorize(caller, &granted.unwrap_or_else(|| right("")))
}

fn check_page(page: HistoryPageQuery) -> Result<(HistoryQuery, usize), ApiError> {
    let limit = page.limit.unwrap_or(DEFAULT_LIMIT);
    if !(1..=MAX_LIMIT).contains(&limit) {
        let message = text!(HistoryLimitInvalid, "limit: use a number from 1 to {max}", max = MAX_LIMIT);
        return Err(ApiError::bad_request(message));
    }
    let before =
        page.next.filter(|next| !next.is_empty()).map(|next| next.parse()).transpose().map_err(|_| {
            ApiError::bad_request(text!(
                HistoryContinueInvalid,
                "continue: use the value from the previous page"
            ))
        })?;
    Ok((HistoryQuery { before, limit: BATCH_SIZE, with_controllers: page.controllers }, limit))
}

fn visible_item(
    HistoryEntry { object, row, .. }: &HistoryEntry,
    access: &ServerAccess,
) -> Option<ChangeOfObject> {
    let kind = access.store().kinds().find(|kind| kind.kind == object.kind)?;
    let right = AccessRequest::for_kind("get", kind, &object.namespace, &object.name).subresource("history");
    access.caller().check(&right).ok()?;
    Some(ChangeOfObject { change: change_of(row, kind, access.caller()), object: object.reference() })
}

pub(super) async fn of_cluster_object(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Path((plural, name)): Path<(String, String)>,
) -> Result<Json<List<ChangeWithSpec>>, ApiError> {
    history(&authorizer, &caller, &plural, (String::new(), name)).await
}

pub(super) async fn of_namespaced_object(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Path((plural, namespace, name)): Path<(String, String, String)>,
) -> Result<Json<List<ChangeWithSpec>>, ApiError> {
    history(&authorizer, &caller, &plural, (namespace, name)).await
}

/// Deleted objects keep their history. So the response is 404 only if there is no history.
async fn history(
    authorizer: &ServerAuthorizer,
    caller: &Caller,
    plural: &str,
    (namespace, name): (String, String),
) -> Result<Json<List<ChangeWithSpec>>, ApiError> {
    let kind = authorizer.kinds().find(|kind| kind.plural == plural).ok_or_else(ApiError::path_not_found)?;
    let access = authorizer
        .authorize(caller, &AccessRequest::for_kind("get", kind, &namespace, &name).subresource("history"))?;
    let key = Key::new(kind.kind, namespace, name);
    let mut rows = access.store().history(&key).await.map_err(ApiError::internal)?;
    let past = access.store().visible_past(&key.namespace).await.map_err(ApiError::internal)?;
    rows.retain(|row| past.includes_version(row.resource_version));
    if rows.is_empty() {
        return Err(ApiError::not_found(kind, &key.name));
    }
    let with_spec = |row: &HistoryRow| {
        let mut object = json!({ "spec": row.spec });
        kind.remove_write_only_fields(&mut object);
        let mut object = caller.redact.map(|redact| redact(&object)).unwrap_or(object);
        ChangeWithSpec { change: change_of(row, kind, caller), spec: object["spec"].take() }
    };
    Ok(Json(rows.iter().map(with_spec).collect()))
}

fn change_of(row: &HistoryRow, kind: &KindInfo, caller: &Caller) -> Change {
    let is_visible = |difference: &&FieldDiff| !kind.write_only_fields.contains(&difference.field.as_str());
    let readable = |difference: &FieldDiff| match caller.redact {
        Some(redact) => serde_json::from_value(redact(&json!(difference))).ok(),
        None => Some(difference.clone()),
    };
    Change {
        resource_version: row.resource_version.to_string(),
        at: row.at.to_string(),
        generation: row.generation,
        verb: row.verb.clone(),
        actor: row.actor.clone(),
        source: row.source.clone(),
        differences: row.differences.iter().filter(is_visible).filter_map(readable).collect(),
    }
}
