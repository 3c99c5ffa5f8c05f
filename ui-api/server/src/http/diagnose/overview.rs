//! Serves the overview of [`crate::diagnose::overview`], once or whenever it changes, and the problems of the last days.

use std::time::Duration;

use axum::response::{IntoResponse, Response};
use axum::{Extension, Json};
use futures::{FutureExt, Stream, stream};
use hearth_api::overview::Overview;
use hearth_api::problems::ProblemHistory;
use hearth_engine::store::Watch;
use hearth_engine::{Query, Store};
use hearth_kinds::core::Namespace;
use hearth_meta::ObjectRef;
use hearth_wire::{AccessRequest, ApiError, Caller};
use serde_json::{Value, json};

use crate::diagnose::overview::{read, unapplied};
use crate::endpoint::Returns;
use crate::health::Reader;
use crate::http::state::{Authorized, ServerState};

/// A change moves from object to object. This saves most of the states in between.
const SETTLE_TIME: Duration = Duration::from_millis(50);
/// Free disk space and the end of a pause change no object.
const RECHECK_INTERVAL: Duration = Duration::from_secs(10);

pub(super) async fn show(
    Authorized(access): Authorized,
    Extension(caller): Extension<Caller>,
) -> Redacted<Overview> {
    Redacted(read_for(access.store(), access.state(), &caller), caller)
}

pub(super) fn read_for(store: &Store, state: &ServerState, caller: &Caller) -> Overview {
    let folder = state.manifests.as_ref().map(|folder| folder.status());
    Overview {
        unapplied: unapplied::list(store, folder.as_ref(), caller),
        ..read(store, state.mirror(), state.issues.list_open(store), caller)
    }
}

pub(super) async fn list_problems(
    Authorized(access): Authorized,
    Extension(caller): Extension<Caller>,
) -> Result<Redacted<ProblemHistory>, ApiError> {
    let store = access.store();
    let namespaces =
        store.list(&Query::of::<Namespace>()).items.iter().map(|it| it.name().to_owned()).collect();
    let pasts = store.visible_pasts(namespaces).await.map_err(ApiError::internal)?;
    let could_read = |object: &ObjectRef, namespace_uids: &[String]| {
        let namespace = object.namespace.as_deref().unwrap_or_default();
        let request = store
            .kind(&object.kind)
            .map(|kind| AccessRequest::for_kind("get", kind, namespace, &object.name));
        let is_visible = store.can_see_all_namespaces()
            || pasts.get(namespace).is_some_and(|past| past.includes_namespace(namespace_uids));
        request.is_some_and(|request| caller.is_allowed(&request)) && is_visible
    };
    let is_admin =
        caller.is_allowed(&AccessRequest::resource("list", ("hearth.dev", "healthissues", ""), "", ""));
    let reader = if is_admin { Reader::Admin } else { Reader::Other(&could_read) };
    let items = access.state().issues.list_problems(&reader, store.clock().now());
    Ok(Redacted(ProblemHistory { items }, caller))
}

/// A JSON response without the credentials that the caller may not read.
pub(super) struct Redacted<T>(T, Caller);

impl<T> Returns<T> for Redacted<T> {}

impl<T: serde::Serialize> IntoResponse for Redacted<T> {
    fn into_response(self) -> Response {
        Json(for_caller(self.0, &self.1)).into_response()
    }
}

/// These responses repeat the messages of statuses, which may quote a credential.
fn for_caller(response: impl serde::Serialize, caller: &Caller) -> Value {
    let response = json!(response);
    caller.redact.map(|redact| redact(&response)).unwrap_or(response)
}

/// The current overview, and then every different one, until the store closes.
pub(in crate::http) fn changes(
    store: Store,
    state: ServerState,
    caller: Caller,
) -> impl Stream<Item = Value> + Send {
    stream::unfold(
        (store, state, caller, None, Value::Null),
        |(store, state, caller, mut watch, last)| async move {
            while !store.is_closed() {
                if let Some(running) = &mut watch
                    && wait_for_changes(running, &store).await.is_none()
                {
                    watch = None;
                }
                // Started before the read, so that no change is missed.
                if watch.is_none() {
                    watch = Some(store.watch(Query::of_kind(Query::EVERY_KIND), None).ok()?);
                }
                let current = for_caller(read_for(&store, &state, &caller), &caller);
                if current != last {
                    return Some((current.clone(), (store, state, caller, watch, current)));
                }
            }
            None
        },
    )
}

/// Returns after a burst of changes. `None` if the watch has ended, for example because it fell behind.
async fn wait_for_changes(watch: &mut Watch, store: &Store) -> Option<()> {
    tokio::select! { biased;
        change = watch.next_change() => change?,
        () = store.clock().sleep(RECHECK_INTERVAL) => return Some(()),
    };
    store.clock().sleep(SETTLE_TIME).await;
    while let Some(change) = watch.next_change().now_or_never() {
        change?;
    }
    Some(())
}
