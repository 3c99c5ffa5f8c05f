//! Serves the overview of [`crate::diagnose::overview`], once or whenever it changes.

use std::time::Duration;

use axum::{Extension, Json};
use futures::{FutureExt, Stream, stream};
use hearth_agent_client::mirror::Mirror;
use hearth_api::overview::Overview;
use hearth_engine::store::Watch;
use hearth_engine::{Key, Query, Store, pause};
use hearth_kinds::core::Namespace;
use hearth_wire::{AccessRequest, Caller};
use serde_json::{Value, json};

use super::state::Authorized;
use crate::apps::shared_apps;
use crate::diagnose::overview::{ServerConditions, summarize};

/// A change moves from object to object. This saves most of the states in between.
const SETTLE_TIME: Duration = Duration::from_millis(50);
/// Free disk space and the end of a pause change no object.
const RECHECK_INTERVAL: Duration = Duration::from_secs(10);

/// `GET /hearth/v1/overview`
pub(super) async fn show(
    Authorized(access): Authorized,
    Extension(caller): Extension<Caller>,
) -> Json<Overview> {
    Json(read(access.store(), access.state().mirror(), &caller))
}

/// The current overview, and then every different one, until the store closes.
pub(super) fn changes(
    store: Store,
    mirror: Option<Mirror>,
    caller: Caller,
) -> impl Stream<Item = Value> + Send {
    stream::unfold(
        (store, mirror, caller, None, Value::Null),
        |(store, mirror, caller, mut watch, last)| async move {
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
                let current = json!(read(&store, mirror.as_ref(), &caller));
                if current != last {
                    return Some((current.clone(), (store, mirror, caller, watch, current)));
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

fn read(store: &Store, mirror: Option<&Mirror>, caller: &Caller) -> Overview {
    let can_read = |key: &Key| {
        let request =
            store.kind(&key.kind).map(|kind| AccessRequest::for_kind("get", kind, &key.namespace, &key.name));
        request.is_some_and(|request| caller.is_allowed(&request))
    };
    // Everybody learns that the server has a problem. The message names paths and the apps of others.
    let can_diagnose = caller.is_allowed(&AccessRequest::path("get", "/hearth/v1/doctor"));
    let redact = |message| if can_diagnose { message } else { String::new() };
    let mut pauses = pause::active_pauses(store);
    pauses.retain(|pause| pause.is_global || can_read(&Key::of::<Namespace>("", &pause.namespace)));
    let held = mirror.filter(|_| can_diagnose).and_then(|mirror| mirror.state().heartbeat?.held);
    let server = ServerConditions {
        observe_only: store.observe_only().map(redact),
        low_disk_space: store.low_disk_space().map(redact),
        disk_space_warning: store.disk_space_warning().map(redact),
        pauses,
        failed_upgrade: held.map(|held| format!("Hearth {} failed: {}", held.version, held.reason)),
    };
    let objects = store.all().into_iter().filter(|object| can_read(&object.key())).collect();
    summarize(&objects, &server, caller).with_shared_apps(shared_apps::list(store, caller))
}
