//! Closes the connections that a new configuration of the proxy would refuse. Caddy only checks new requests.
//!
//! Every write passes through here, also those during a pause. The closings are saved before the write and removed when
//! they are done, so a crash or an unavailable agent only delays them. Connections of single users, and of visitors behind
//! another proxy, are closed by `auth::connections`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Weak};
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::proxy::{Listeners, ObservedProxy, ObservedRoute, ProxyRoute, RouteAction};
use hearth_backends::{BackendError, Host, Proxy};
use tokio::sync::Mutex;

use crate::private_file;

mod closings;

use closings::{Closing, Rules};

/// In the data directory.
pub(crate) const FILE: &str = "proxy-closings.json";
const RETRY_INTERVAL: Duration = Duration::from_secs(2);

pub(crate) struct ClosingProxy {
    proxy: Arc<dyn Proxy>,
    host: Arc<dyn Host>,
    file: PathBuf,
    /// Locked during a write, since a client that is closed before the write would reconnect.
    pending: Mutex<Vec<Closing>>,
    /// The last action of each route that led to its app, by id.
    upstreams: Mutex<BTreeMap<String, RouteAction>>,
}

impl ClosingProxy {
    /// Also starts to retry the closings in `file`, until the result is dropped.
    pub(crate) fn start(proxy: Arc<dyn Proxy>, host: Arc<dyn Host>, file: PathBuf) -> Arc<Self> {
        let load =
            || anyhow::Ok(private_file::read(&file)?.map(|text| serde_json::from_str(&text)).transpose()?);
        let pending: Option<Vec<Closing>> = load().unwrap_or_else(|error| {
            tracing::warn!(error = format!("{error:#}"), "cannot read which connections must be closed");
            None
        });
        let this = Arc::new(Self {
            proxy,
            host,
            file,
            pending: Mutex::new(pending.unwrap_or_default()),
            upstreams: Mutex::default(),
        });
        tokio::spawn(retry(Arc::downgrade(&this)));
        this
    }

    async fn apply(
        &self,
        new: Rules<'_>,
        write: impl Future<Output = Result<(), BackendError>>,
    ) -> Result<(), BackendError> {
        let mut pending = self.pending.lock().await;
        let old = self.proxy.read().await?;
        let routes = self.list_routes(&old).await;
        let rules = Rules { routes: &routes, listeners: &old.listeners };
        let earlier = pending.clone();
        let mut all = earlier.clone();
        all.extend(closings::plan(&rules, &new).into_iter().filter(|it| !earlier.contains(it)));
        self.replace(&mut pending, all);
        let result = write.await;
        // A write that keeps failing must not close connections each time.
        if result.is_err() && self.proxy.read().await.is_ok_and(|now| now.etag == old.etag) {
            self.replace(&mut pending, earlier);
        }
        if let Err(error) = self.close(&mut pending).await {
            tracing::warn!(%error, "cannot close the connections that have lost access; retrying");
        }
        result
    }

    /// An app's connections stay open while its route shows a page, so such a route keeps its last upstream here.
    async fn list_routes(&self, observed: &ObservedProxy) -> Vec<ProxyRoute> {
        let mut upstreams = self.upstreams.lock().await;
        let (earlier, mut routes) = (std::mem::take(&mut *upstreams), Vec::new());
        for route in &observed.routes {
            let ObservedRoute::Managed(route) = route else { continue };
            let mut route = route.clone();
            let action = match &mut route.action {
                RouteAction::Protected { action, .. } => &mut **action,
                action => action,
            };
            if let (RouteAction::StaticPage { .. }, Some(upstream)) = (&*action, earlier.get(&route.id)) {
                action.clone_from(upstream);
            }
            upstreams.insert(route.id.clone(), action.clone());
            routes.push(route);
        }
        routes
    }

    async fn close(&self, pending: &mut Vec<Closing>) -> Result<(), BackendError> {
        if pending.is_empty() {
            return Ok(());
        }
        let open = self.host.list_proxy_connections().await?;
        let lost = Vec::from_iter(pending.iter().flat_map(|closing| closing.select(&open)));
        if !lost.is_empty() {
            self.host.close_proxy_connections(&lost).await?;
        }
        self.replace(pending, Vec::new());
        Ok(())
    }

    /// A full disk must not delay a restriction, so the list is kept in memory in any case.
    fn replace(&self, pending: &mut Vec<Closing>, new: Vec<Closing>) {
        if *pending == new {
            return;
        }
        *pending = new;
        if let Err(error) = private_file::write(&self.file, &serde_json::json!(pending).to_string()) {
            tracing::warn!(error = format!("{error:#}"), "cannot save which connections must be closed");
        }
    }
}

async fn retry(proxy: Weak<ClosingProxy>) {
    while let Some(proxy) = proxy.upgrade() {
        if let Err(error) = proxy.close(&mut *proxy.pending.lock().await).await {
            tracing::debug!(%error, "cannot close the connections that have lost access");
        }
        drop(proxy);
        tokio::time::sleep(RETRY_INTERVAL).await;
    }
}

#[async_trait]
impl Proxy for ClosingProxy {
    async fn read(&self) -> Result<ObservedProxy, BackendError> {
        self.proxy.read().await
    }

    async fn find_taken_ports(&self, ports: &[u16]) -> Result<Vec<u16>, BackendError> {
        self.proxy.find_taken_ports(ports).await
    }

    async fn set_holds(&self, route_ids: &BTreeSet<String>) -> Result<(), BackendError> {
        self.proxy.set_holds(route_ids).await
    }

    async fn list_busy_upstreams(&self) -> Result<Vec<String>, BackendError> {
        self.proxy.list_busy_upstreams().await
    }

    async fn reset(&self, routes: &[ProxyRoute], listeners: &Listeners) -> Result<(), BackendError> {
        let new = Rules { routes, listeners };
        self.apply(new, self.proxy.reset(routes, listeners)).await
    }

    async fn write(
        &self,
        routes: &[ProxyRoute],
        listeners: &Listeners,
        etag: &str,
    ) -> Result<(), BackendError> {
        let new = Rules { routes, listeners };
        self.apply(new, self.proxy.write(routes, listeners, etag)).await
    }
}

#[cfg(test)]
mod tests;
