//! The Route controller configures the proxy (Caddy) to serve exactly the declared routes, and 404 for every other
//! host. Requests of one app to another are refused unless an admin granted them. For a Route that needs a sign-in, the
//! proxy checks each request with the server (forward auth). The HomeNetwork and the Exposures decide which clients are
//! served at all.
//!
//! A Route maps hostnames to an app's container, to another LAN device or to a placeholder page. The HomeNetwork holds
//! the LAN settings, an Exposure opens a hostname to the internet, and the Domain is the user's DNS domain. A joined
//! machine is an additional computer that runs apps.
//!
//! - **Reads** the whole configuration of the proxy, once for all routes, and the addresses of the containers
//!   that Routes lead to. It never uses their names, because apps choose names on their networks themselves.
//! - **Owns** the whole configuration. All routes are written in one request.
//! - **Holds** the requests of a Route in mode `Hold` with a flag, which needs no reload (`holds`).
//! - **Triggered by** changes of Routes, Exposures and the Domain, of the addresses and permissions of apps, and of the
//!   proxy's own Container, which starts without routes.
//! - **Never** writes a configuration that is already in place, because reloading may close connections, or
//!   changes a route that is paused, except to take access away (`restriction`).
//! - **Reports** to the HomeNetwork when the proxy has applied its restrictions, or why it has not.
//! - **When another program has a port**, only that port is left out, and the status says so.
//! - **When the proxy does not respond** the status shows `BackendUnavailable`. The proxy keeps serving its last
//!   routes.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{Ipv4Addr, SocketAddrV4};
use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::notice::Notice;
use hearth_backends::proxy::{Listeners, ObservedProxy, ObservedRoute, ProxyRoute, RouteAction};
use hearth_backends::{Host, Proxy};
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusReport, Step, StepContext,
    StepError, Unavailable, Watch, Watches, spec_hash,
};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::network::{Pool, Subnet};
use hearth_kinds::route::{Device, OwnAddresses, RouteMode, Upstream};
use hearth_kinds::{App, Container, Domain, Exposure, HomeNetwork, Network, Route, SYSTEM};
use hearth_meta::node::MAIN;
use hearth_meta::{Text, text};

use crate::network::home::load;
use crate::network::own_addresses;
use crate::network::proxy_report::{ProxyReporter, is_confirmed};
use crate::network::public_names::{PublicNames, uses_issuer};
use crate::support::errors::{step_error, unavailable};
use crate::support::triggers::listing_entry;

mod aliases;
pub(crate) mod app_access;
mod describe;
mod holds;
mod listeners;
mod plan;
mod proxy_start;
pub mod remote;
mod restriction;
pub mod splash;
mod status;

use describe::describe;
use plan::plan;
use status::report;

/// The id of the dashboard's route.
const DASHBOARD: &str = "hearth-dashboard";
/// The id of a Route's entry in the proxy is this prefix and the Route's UID.
pub const ROUTE_ID_PREFIX: &str = "route-";
/// The version of the proxy configuration that Hearth generates. Increase it when the same Route is written
/// differently, so that an upgrade is not mistaken for a manual change (drift).
const FORMAT: u32 = 5;
/// The name of the proxy's own Container, in the namespace `system`.
pub const PROXY: &str = "caddy";

pub struct RouteController {
    store: Store,
    proxy: Arc<dyn Proxy>,
    host: Arc<dyn Host>,
    /// The address range of all app networks.
    pool: Pool,
    dashboard: Option<ProxyRoute>,
    http_port: u16,
    reporter: ProxyReporter,
    drain_deadlines: holds::DrainDeadlines,
}

/// The proxy's configuration, and what the routes have to contain.
pub struct RouteObservation {
    proxy: ObservedProxy,
    /// The address that each Route leads to, by its uid. Missing while the container has none.
    upstreams: BTreeMap<String, Ipv4Addr>,
    /// The action of each Route that leads to a joined machine or to replicas, by UID.
    remote: BTreeMap<String, RouteAction>,
    /// The folder of the sockets on which the proxy accepts requests from apps on joined machines, if there are any.
    call_socket_folder: Option<String>,
    /// The ids of the routes that hold new requests while earlier ones are still running.
    draining: BTreeSet<String>,
    /// Hearth's own addresses, which a Route to a LAN device must not point to.
    own: OwnAddresses,
    /// The built-in routes, which come first: the OpenID Connect issuer if an app uses it, the route that blocks apps
    /// from calling each other and the dashboard, and the dashboard.
    system_routes: Vec<ProxyRoute>,
    /// The subnets of the apps that are open to the internet.
    public_app_subnets: Vec<String>,
    blocked_ports: listeners::BlockedPorts,
    home: HomeNetwork,
    public: PublicNames,
    aliases: aliases::Aliases,
    http_port: u16,
}

#[derive(Clone, Debug, PartialEq)]
pub enum RouteStep {
    /// Replaces the whole configuration, because something outside the routes differs.
    Reset { problem: String, routes: Vec<ProxyRoute>, listeners: Listeners },
    /// Replaces the routes if they still have this etag.
    Update { routes: Vec<ProxyRoute>, listeners: Listeners, etag: String, change: Text },
    /// Makes the requests of exactly these routes wait.
    SetHolds(BTreeSet<String>),
    /// One of the other steps, when it takes access away. No Route is ready while it fails.
    Restrict(Box<RouteStep>),
}

impl RouteController {
    /// `pool` contains the addresses of all apps.
    pub fn new(
        store: Store,
        proxy: Arc<dyn Proxy>,
        host: Arc<dyn Host>,
        pool: Pool,
        reporter: ProxyReporter,
    ) -> Self {
        let drain_deadlines = holds::DrainDeadlines::default();
        Self { store, proxy, host, pool, dashboard: None, http_port: 80, reporter, drain_deadlines }
    }

    /// For links to the dashboard.
    #[must_use]
    pub fn with_http_port(self, http_port: u16) -> Self {
        Self { http_port, ..self }
    }

    /// Also serves the dashboard, at these hosts and at every address of the machine. `socket` is the server's
    /// socket, as a path in the file system of the proxy.
    #[must_use]
    pub fn with_dashboard(mut self, hosts: BTreeSet<String>, socket: &str) -> Self {
        let action = RouteAction::Dashboard { socket: socket.to_owned() };
        let (id, hosts) = (DASHBOARD.to_owned(), hosts.into_iter().collect());
        self.dashboard = Some(ProxyRoute { id, hosts, action });
        self
    }

    /// The address of a container on a network of its namespace: the one that Hearth assigned to it, or else
    /// the current one.
    fn find_address(&self, namespace: &str, upstream: &Upstream) -> Result<Option<Ipv4Addr>, Unavailable> {
        // The addresses of a joined machine mean nothing here, and it could report any.
        let store = self.store.on_node(MAIN);
        let find = |kind: &str, name: &str| store.get(&Key::new(kind, namespace, name));
        let Some(container) = find("Container", &upstream.container) else { return Ok(None) };
        let mut container = container.read::<Container>().map_err(Unavailable)?.clone();
        if container.spec.host_network {
            return Ok(Some(Ipv4Addr::LOCALHOST));
        }
        if let Some(owner) = container.spec.network_of.as_ref().and_then(|name| find("Container", name)) {
            container = owner.read::<Container>().map_err(Unavailable)?.clone();
        }
        let current = container.status.iter().flat_map(|status| &status.addresses);
        for link in &container.spec.networks {
            let Some(network) = find("Network", &link.name) else { continue };
            let network = network.read::<Network>().map_err(Unavailable)?.clone();
            let subnet = network.spec.subnet.as_ref().and_then(|subnet| subnet.parse::<Subnet>().ok());
            let mut current = current.clone().filter(|address| address.network == link.name);
            let address = link.address.or_else(|| current.next()?.ip.parse().ok());
            // Otherwise a Container could send visitors to any machine that the proxy reaches.
            let is_own = |address: &Ipv4Addr| subnet.is_some_and(|subnet| subnet.contains(*address));
            if let Some(address) = address.filter(is_own) {
                return Ok(Some(address));
            }
        }
        Ok(None)
    }
}

impl RouteObservation {
    /// Whether an action leads to a device that is, or may be, one of Hearth's machines or containers.
    fn is_refused(&self, action: &RouteAction) -> bool {
        let RouteAction::Device { address, .. } = action.unprotected() else { return false };
        !self.own.is_complete || self.own.find_refusal(*address.ip()).is_some()
    }
}

fn device_action(device: Device, observed: &RouteObservation) -> RouteAction {
    let address = SocketAddrV4::new(device.address, device.port);
    let action = RouteAction::Device { address, is_https: device.https };
    match observed.is_refused(&action) {
        true => RouteAction::StaticPage { status: 503, html: Notice::DeviceAway.page("", None) },
        false => action,
    }
}

fn proxy_route(desired: &Desired<Route>, observed: &RouteObservation) -> ProxyRoute {
    let spec = &desired.object.spec;
    let hosts = observed.aliases.extend(&spec.hosts);
    let upstream = spec.upstream.as_ref().filter(|_| spec.mode != RouteMode::Splash);
    let device =
        spec.device.filter(|_| spec.mode == RouteMode::Upstream).map(|it| device_action(it, observed));
    // The container may be deleted and recreated during a hold, which must not reload the proxy.
    let kept =
        holds::find_upstream(&observed.proxy, &route_id(desired)).filter(|_| spec.mode == RouteMode::Hold);
    let elsewhere = kept.cloned().or(device).or_else(|| observed.remote.get(desired.uid()).cloned());
    let action = match (elsewhere, upstream, observed.upstreams.get(desired.uid())) {
        (Some(action), ..) => action,
        (None, Some(upstream), Some(address)) => {
            RouteAction::ReverseProxy { address: format!("{address}:{}", upstream.port) }
        }
        _ => {
            let logs = splash::logs_link(&desired.object, observed.http_port);
            splash::page(spec.title.as_deref().unwrap_or(desired.name()), spec.splash, logs.as_deref())
        }
    };
    ProxyRoute { id: route_id(desired), hosts, action: app_access::protect(action, desired, observed) }
}

#[async_trait]
impl Controller for RouteController {
    type Kind = Route;
    type Subject = [Desired<Route>];
    type Observed = RouteObservation;
    type Step = RouteStep;

    const NAME: &'static str = "route";

    fn watches(&self) -> Watches {
        let addresses = |old: &Object, new: &Object| {
            is_proxy(new)
                || old.node() != new.node()
                || old.spec_differs::<Container, _>(new, |it| &it.networks)
                || old.status_differs::<Container, _>(new, |it| (&it.addresses, &it.replicas))
        };
        let related = vec![
            Watch::of::<Container>(routes_of_container).if_changed(addresses),
            Watch::of::<Network>(all_routes).if_changed(|old, new| {
                old.spec_differs::<Network, _>(new, |it| &it.subnet) || old.node() != new.node()
            }),
            Watch::of::<HomeNetwork>(all_routes),
            Watch::of::<Exposure>(all_routes),
            Watch::of::<Domain>(all_routes)
                .if_changed(|old, new| old.status_differs::<Domain, _>(new, |it| &it.certificate)),
            Watch::of::<App>(all_routes).if_changed(|old, new| {
                app_access::has_new_host(old, new)
                    || old.spec_differs::<App, _>(new, |it| (it.exposure, &it.access, &it.permissions.apps))
                    || uses_issuer(old) != uses_issuer(new)
            }),
        ];
        Watches { owned: Vec::new(), related }
    }

    fn is_urgent(old: &Object, new: &Object) -> bool {
        holds::is_switched(old, new)
    }

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        let observed = self.proxy.read().await.map_err(unavailable)?;
        let routes = self.store.read_all::<Route>(&Query::of::<Route>()).map_err(Unavailable)?;
        let ports = routes.iter().filter_map(|route| listeners::port(route)).collect();
        // A port that becomes free and a certificate that becomes due are changes too.
        let blocked = self.find_blocked_ports(ports, &observed).await?;
        let https = (&observed.https_problem, observed.listeners.https_hosts.len());
        let own = own_addresses::load(&self.store, self.pool);
        let refused =
            Vec::from_iter(routes.iter().filter_map(|it| own.find_refusal(it.spec.device?.address)));
        let ObservedProxy { etag, base_problem, holds, .. } = &observed;
        let fingerprint = format!("{etag} {base_problem:?} {holds:?} {blocked:?} {https:?} {refused:?}");
        let uids = observed.routes.iter().filter_map(|route| match route {
            ObservedRoute::Managed(route) => route.id.strip_prefix(ROUTE_ID_PREFIX).map(str::to_owned),
            ObservedRoute::CatchAll | ObservedRoute::Other { .. } => None,
        });
        // A route is never removed as an orphan; the next update removes it.
        let resource = |uid: String| listing_entry(&uid, &uid, fingerprint.clone());
        Ok(uids.map(resource).collect())
    }

    async fn observe(&self, desired: &[Desired<Route>]) -> Result<RouteObservation, Unavailable> {
        let (mut upstreams, mut remote) = (BTreeMap::new(), BTreeMap::new());
        for route in desired {
            let Some(upstream) = &route.object.spec.upstream else { continue };
            let address = self.find_address(route.namespace(), upstream)?;
            upstreams.extend(address.map(|address| (route.uid().to_owned(), address)));
            let action = remote::find_action(&self.store, route);
            remote.extend(action.map(|action| (route.uid().to_owned(), action)));
        }
        let aliases = aliases::Aliases::load(&self.store);
        let (mut dashboard, home) = (self.dashboard.clone(), load(&self.store));
        let public = PublicNames::load(&self.store);
        let mut refusing_route = app_access::refusing_route(&self.store, self.pool, &aliases)?;
        app_access::admit_tunnels(&mut refusing_route, &home.spec, &public);
        if let Some(route) = &mut dashboard {
            route.hosts.extend(home.host_names().cloned());
            route.hosts.sort();
            route.hosts.dedup();
            // An app keeps its address if the machine is renamed to it later.
            let is_taken = |host: &String| desired.iter().any(|other| other.object.spec.hosts.contains(host));
            route.hosts.retain(|host| host == "hearth.local" || !is_taken(host));
            route.hosts = aliases.extend(&route.hosts);
        }
        let issuer = dashboard.as_ref().and_then(|route| app_access::issuer_route(&self.store, route));
        if let Some((route, host)) = dashboard.as_mut().zip(public.links_host()) {
            route.hosts.push(host.to_owned());
            route.hosts.sort();
        }
        let system_routes = issuer.into_iter().chain([refusing_route]).chain(dashboard).collect();
        let proxy = self.proxy.read().await.map_err(unavailable)?;
        let ports = desired.iter().filter_map(|route| listeners::port(&route.object)).collect();
        let blocked_ports = self.find_blocked_ports(ports, &proxy).await?;
        let draining = self.find_draining(&proxy).await;
        let observed = RouteObservation {
            proxy,
            draining,
            upstreams,
            remote,
            call_socket_folder: remote::find_call_socket_folder(&self.store),
            own: own_addresses::load(&self.store, self.pool),
            system_routes,
            public_app_subnets: app_access::list_public_subnets(&self.store),
            blocked_ports,
            home,
            public,
            aliases,
            http_port: self.http_port,
        };
        if !is_confirmed(&observed.home.metadata) && !restriction::has_wider_settings(desired, &observed) {
            self.reporter.send(&observed.home, None);
        }
        Ok(observed)
    }

    /// Includes the address, so that another one is a new desired state and not drift.
    fn desired_hash(&self, desired: &Desired<Route>, observed: &RouteObservation) -> Option<String> {
        if observed.proxy.has_lost_routes() {
            // The proxy starts without routes, so that is not drift either.
            return Some(spec_hash(&desired.object.spec));
        }
        let (spec, action) = (&desired.object.spec, describe(&proxy_route(desired, observed).action));
        Some(match observed.aliases.find(&spec.hosts) {
            Some(alias) => spec_hash(&(spec, action, FORMAT, alias)),
            None => spec_hash(&(spec, action, FORMAT)),
        })
    }

    fn diff(&self, desired: &Desired<Route>, observed: &RouteObservation) -> Comparison {
        holds::compare_route(desired, observed)
    }

    fn plan(&self, desired: &[Desired<Route>], observed: &RouteObservation) -> Plan<RouteStep> {
        plan(desired, observed)
    }

    fn restriction(&self, desired: &[Desired<Route>], observed: &RouteObservation) -> Option<RouteStep> {
        restriction::plan(desired, observed)
    }

    async fn act(
        &self,
        step: &RouteStep,
        desired: &[Desired<Route>],
        cx: &StepContext,
    ) -> Result<(), StepError> {
        match step {
            RouteStep::Restrict(write) => {
                let report =
                    |error: &StepError| self.reporter.send(&load(&self.store), Some(error.message.as_str()));
                return self.act(write, desired, cx).await.inspect_err(report);
            }
            RouteStep::SetHolds(route_ids) => self.proxy.set_holds(route_ids).await,
            RouteStep::Reset { routes, listeners, .. } => self.proxy.reset(routes, listeners).await,
            RouteStep::Update { routes, listeners, etag, .. } => {
                self.proxy.write(routes, listeners, etag).await
            }
        }
        .map_err(step_error)
    }

    fn status(
        &self,
        desired: &Desired<Route>,
        observed: Result<&RouteObservation, &Unavailable>,
        outcome: &Outcome<RouteStep>,
    ) -> StatusReport<Route> {
        let mut report = report(desired, observed, outcome);
        proxy_start::report_starting(&mut report, desired, &self.store);
        report
    }
}

fn route_id(desired: &Desired<Route>) -> String {
    format!("{ROUTE_ID_PREFIX}{}", desired.uid())
}

impl Step for RouteStep {
    fn description(&self) -> Text {
        match self {
            Self::Restrict(write) => write.description(),
            Self::Reset { .. } => text!(ResetProxy, "Reset proxy configuration"),
            Self::SetHolds(_) => text!(SetRequestHolds, "Hold or release requests"),
            Self::Update { .. } => text!(UpdateRoutes, "Update proxy routes"),
        }
    }

    fn event(&self) -> (&'static str, Text) {
        match self {
            Self::Restrict(write) => write.event(),
            Self::Reset { problem, .. } => (
                "ProxyReset",
                text!(ProxyReset, "Reset proxy configuration ({problem})", problem = Text::detail(problem)),
            ),
            Self::SetHolds(_) => {
                ("HoldsUpdated", text!(RequestHoldsSet, "Updated which routes hold requests for maintenance"))
            }
            Self::Update { change, .. } => {
                ("RoutesUpdated", text!(RoutesUpdated, "Updated proxy routes ({change})"))
            }
        }
    }
}

/// Routes are written as one set, so any key triggers all of them.
fn all_routes(_changed: &Object, _store: &Store) -> Vec<Key> {
    vec![Key::of::<Route>("", "*")]
}

fn routes_of_container(container: &Object, store: &Store) -> Vec<Key> {
    let is_upstream =
        |route: &Route| route.spec.upstream.as_ref().is_some_and(|it| it.container == container.name());
    if is_proxy(container)
        || !store.keys_where(container.metadata.namespace.as_deref(), is_upstream).is_empty()
    {
        all_routes(container, store)
    } else {
        Vec::new()
    }
}

fn is_proxy(container: &Object) -> bool {
    container.metadata.namespace.as_deref() == Some(SYSTEM) && container.name() == PROXY
}

#[cfg(test)]
mod tests;
