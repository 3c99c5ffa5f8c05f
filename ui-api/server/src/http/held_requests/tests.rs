//! Tests when a held request is released, redirected or refused, with a fake proxy.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use axum::http::header::{ACCEPT, CONTENT_TYPE, RETRY_AFTER};
use axum::http::{HeaderMap, HeaderValue};
use hearth_backends::Proxy;
use hearth_backends::proxy::{Listeners, MAX_WAIT};
use hearth_engine::store::OpenOptions;
use hearth_engine::{Object, Store, SystemClock, WriteOptions};
use hearth_kinds::Route;
use hearth_kinds::route::RouteMode;
use serde_json::json;
use tempfile::TempDir;

use super::{Decision, HeldRequests, MAX_WAITING_PER_ROUTE};

const BRIEFLY: Duration = Duration::from_millis(50);

/// Returns the endpoint's state, and a Route in mode `Hold`.
async fn held(max_wait: Duration) -> (HeldRequests, Arc<Object>, TempDir) {
    let (folder, kinds) =
        (tempfile::tempdir().unwrap(), hearth_kinds::all(&hearth_kinds::Settings::default()));
    let options =
        OpenOptions { data_dir: folder.path().into(), kinds, clock: Arc::new(SystemClock::start()) };
    let store = Store::open(options).await.unwrap();
    crate::store::create_namespaces(&store).await.unwrap();
    let upstream = json!({ "container": "web", "port": 80 });
    let route = json!({
        "apiVersion": "hearth.dev/v1",
        "kind": "Route",
        "metadata": { "name": "photos", "namespace": "household" },
        "spec": { "hosts": ["photos.local"], "mode": "Hold", "splash": "Updating", "upstream": upstream },
    });
    let options = WriteOptions::controller("test");
    let route = store.create(serde_json::from_value(route).unwrap(), &options).await.unwrap();
    let proxy: Arc<dyn Proxy> = Arc::new(hearth_fake::Machine::new(Arc::new(SystemClock::start())));
    (HeldRequests::new(store, Some(proxy), max_wait), route, folder)
}

async fn set_mode(store: &Store, route: &Object, mode: RouteMode) -> Arc<Object> {
    let options = WriteOptions::controller("test");
    store.update_spec::<Route>(&route.key(), &options, move |spec| spec.mode = mode).await.unwrap()
}

#[tokio::test]
async fn request_waits_until_the_proxy_has_the_open_route() {
    for (has_reloaded, expected) in [(false, Decision::Forward), (true, Decision::Repeat)] {
        let (requests, route, _folder) = held(MAX_WAIT).await;
        let mut waiting = pin!(requests.wait(route.uid()));
        assert!(tokio::time::timeout(BRIEFLY, &mut waiting).await.is_err());
        let opened = set_mode(&requests.store, &route, RouteMode::Upstream).await;
        assert!(tokio::time::timeout(BRIEFLY, &mut waiting).await.is_err());
        if has_reloaded {
            requests.proxy.as_ref().unwrap().reset(&[], &Listeners::default()).await.unwrap();
        }
        let status =
            json!({ "summary": "Ready", "applied": true, "observedGeneration": opened.metadata.generation });
        requests.store.update_status(&route.key(), route.uid(), status).await.unwrap();
        assert_eq!(waiting.await, expected);
    }
}

#[tokio::test]
async fn stopping_the_app_ends_the_wait() {
    let (requests, route, _folder) = held(Duration::from_secs(3600)).await;
    let mut waiting = pin!(requests.wait(route.uid()));
    assert!(tokio::time::timeout(BRIEFLY, &mut waiting).await.is_err());
    set_mode(&requests.store, &route, RouteMode::Splash).await;
    assert_eq!(waiting.await, Decision::Refuse);
    assert_eq!(requests.wait("unknown").await, Decision::Refuse);
}

#[tokio::test]
async fn expired_wait_ends_with_a_page_only_for_browsers() {
    let (requests, route, _folder) = held(BRIEFLY).await;
    assert_eq!(requests.wait(route.uid()).await, Decision::Refuse);
    for (accepted, has_page) in [("text/html,*/*", true), ("application/json", false)] {
        let headers = HeaderMap::from_iter([(ACCEPT, HeaderValue::from_static(accepted))]);
        let response = requests.refuse(route.uid(), &headers);
        assert_eq!(response.status().as_u16(), 503);
        assert_eq!(response.headers()[RETRY_AFTER], "5");
        assert_eq!(response.headers().contains_key(CONTENT_TYPE), has_page);
    }
}

#[tokio::test]
async fn requests_beyond_the_limit_are_refused_at_once() {
    let (requests, route, _folder) = held(Duration::from_secs(3600)).await;
    let slots = Vec::from_iter((0..MAX_WAITING_PER_ROUTE).map(|_| requests.take_slot(route.uid()).unwrap()));
    assert_eq!(requests.wait(route.uid()).await, Decision::Refuse);
    assert!(requests.take_slot("other").is_some());
    drop(slots);
    assert!(requests.waiting.lock().unwrap().is_empty());
}
