//! Keeps an app's requests waiting while its Route is in mode `Hold`. The proxy calls this endpoint for each such
//! request before it reads the body. After a 204 the request goes on to the sign-in check and the app, and every other
//! response is sent to the visitor.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use axum::Router;
use axum::extract::{Path, State};
use axum::http::header::{ACCEPT, CACHE_CONTROL, HOST, LOCATION, RETRY_AFTER};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{Html, IntoResponse, Response};
use axum::routing::get;
use hearth_backends::Proxy;
use hearth_backends::proxy::{CHECK_PATH, CHECKED_URI, MAX_WAIT, RETRY_AFTER_SECONDS, WAIT_SUFFIX};
use hearth_controllers::network::route::{ROUTE_ID_PREFIX, splash};
use hearth_engine::Store;
use hearth_kinds::Route;
use hearth_kinds::route::RouteMode;
use hearth_meta::Summary;
use tokio::time::Instant;

/// Half of the connections that the proxy's socket accepts, so that the dashboard and sign-in checks keep working.
const MAX_WAITING: usize = 512;
/// One busy app must leave room for the others.
const MAX_WAITING_PER_ROUTE: usize = 256;

struct HeldRequests {
    store: Store,
    /// `None` in a server without a machine.
    proxy: Option<Arc<dyn Proxy>>,
    max_wait: Duration,
    /// The number of waiting requests, by the UID of their Route.
    waiting: Mutex<BTreeMap<String, usize>>,
    /// When the last read of the proxy's configuration began, and the version that it returned.
    last_read: tokio::sync::Mutex<Option<(Instant, Option<String>)>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Decision {
    Forward,
    /// The proxy would finish the request with the configuration under which it arrived. The upstream or the access
    /// rules may have changed since, so the client has to send it again.
    Repeat,
    Refuse,
}

/// Counts one waiting request until it is dropped, which also happens when the client disconnects.
struct Slot<'a> {
    requests: &'a HeldRequests,
    route_uid: &'a str,
}

impl Drop for Slot<'_> {
    fn drop(&mut self) {
        let mut waiting = self.requests.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(count) = waiting.get_mut(self.route_uid) {
            *count -= 1;
        }
        waiting.retain(|_, count| *count > 0);
    }
}

pub(super) fn routes(store: Store, proxy: Option<Arc<dyn Proxy>>) -> Router {
    Router::new()
        .route(&format!("{CHECK_PATH}{{route}}{WAIT_SUFFIX}"), get(respond))
        .with_state(Arc::new(HeldRequests::new(store, proxy, MAX_WAIT)))
}

async fn respond(
    State(requests): State<Arc<HeldRequests>>,
    Path(route_id): Path<String>,
    headers: HeaderMap,
) -> Response {
    let route_uid = route_id.strip_prefix(ROUTE_ID_PREFIX).unwrap_or_default();
    match (requests.wait(route_uid).await, find_url(&headers)) {
        (Decision::Forward, _) => StatusCode::NO_CONTENT.into_response(),
        (Decision::Repeat, Some(url)) => {
            (StatusCode::TEMPORARY_REDIRECT, [(LOCATION, url.as_str()), (CACHE_CONTROL, "no-store")])
                .into_response()
        }
        _ => requests.refuse(route_uid, &headers),
    }
}

/// Returns the visitor's URL. It is absolute, because a path such as `//example.org` would lead to another site.
fn find_url(headers: &HeaderMap) -> Option<String> {
    let text = |name: &str| headers.get(name)?.to_str().ok();
    let uri = text(CHECKED_URI).filter(|uri| uri.starts_with('/'))?;
    Some(format!("{}://{}{uri}", text("x-forwarded-proto")?, text(HOST.as_str())?))
}

impl HeldRequests {
    fn new(store: Store, proxy: Option<Arc<dyn Proxy>>, max_wait: Duration) -> Self {
        Self { store, proxy, max_wait, waiting: Mutex::default(), last_read: tokio::sync::Mutex::default() }
    }

    async fn wait(&self, route_uid: &str) -> Decision {
        let mut commits = self.store.watch_commits();
        if let Some(decision) = self.decide(route_uid) {
            return decision;
        }
        let Some(_slot) = self.take_slot(route_uid) else { return Decision::Refuse };
        let waiting = async {
            let before = self.read_proxy_version().await;
            loop {
                match self.decide(route_uid) {
                    Some(Decision::Forward) => break,
                    Some(decision) => return decision,
                    None => {}
                }
                if commits.changed().await.is_err() {
                    return Decision::Refuse;
                }
            }
            let after = self.read_proxy_version().await;
            if after.is_some() && after == before { Decision::Forward } else { Decision::Repeat }
        };
        tokio::time::timeout(self.max_wait, waiting).await.unwrap_or(Decision::Refuse)
    }

    /// Returns `None` while the request has to wait.
    fn decide(&self, route_uid: &str) -> Option<Decision> {
        let Some(route) = self.store.by_uid(route_uid) else { return Some(Decision::Refuse) };
        match route.spec_of::<Route>().map(|spec| spec.mode) {
            Some(RouteMode::Hold) => None,
            // Until the Route controller is done, the proxy may still get a new upstream.
            Some(RouteMode::Upstream) => {
                let is_settled = route.is_observed() && route.common().summary != Some(Summary::Progressing);
                is_settled.then_some(Decision::Forward)
            }
            Some(RouteMode::Splash) | None => Some(Decision::Refuse),
        }
    }

    fn take_slot<'a>(&'a self, route_uid: &'a str) -> Option<Slot<'a>> {
        let mut waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        let own = waiting.get(route_uid).copied().unwrap_or_default();
        if own >= MAX_WAITING_PER_ROUTE || waiting.values().sum::<usize>() >= MAX_WAITING {
            return None;
        }
        waiting.insert(route_uid.to_owned(), own + 1);
        Some(Slot { requests: self, route_uid })
    }

    /// Returns the version of the proxy's configuration, or `None` if it is unknown. Callers that queue up behind one
    /// read share the next read.
    async fn read_proxy_version(&self) -> Option<String> {
        let Some(proxy) = &self.proxy else { return Some(String::new()) };
        let requested_at = Instant::now();
        let mut last_read = self.last_read.lock().await;
        if last_read.as_ref().is_none_or(|(began_at, _)| *began_at <= requested_at) {
            let began_at = Instant::now();
            *last_read = Some((began_at, proxy.read().await.ok().map(|observed| observed.etag)));
        }
        last_read.as_ref().and_then(|(_, version)| version.clone())
    }

    /// Only browsers get a page, since other clients would show its HTML as the error's message.
    fn refuse(&self, route_uid: &str, headers: &HeaderMap) -> Response {
        let accepted = headers.get(ACCEPT).and_then(|value| value.to_str().ok());
        let route =
            self.store.by_uid(route_uid).filter(|_| accepted.is_some_and(|it| it.contains("text/html")));
        let page = route.as_ref().and_then(|route| {
            let spec = route.spec_of::<Route>()?;
            Some(splash::notice(spec.splash).page(spec.title.as_deref().unwrap_or(route.name()), None))
        });
        let headers =
            [(RETRY_AFTER, RETRY_AFTER_SECONDS.to_string()), (CACHE_CONTROL, "no-store".to_owned())];
        match page {
            Some(page) => (StatusCode::SERVICE_UNAVAILABLE, headers, Html(page)).into_response(),
            None => (StatusCode::SERVICE_UNAVAILABLE, headers).into_response(),
        }
    }
}

#[cfg(test)]
mod tests;
