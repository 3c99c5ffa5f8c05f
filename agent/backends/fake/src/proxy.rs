//! [`Proxy`] of the fake machine.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddrV4;

use async_trait::async_trait;
use hearth_backends::proxy::{
    AccessCheck, AllowedHosts, Forwarding, Gate, HomeOnly, Listeners, ObservedProxy, ObservedRoute,
    PortRoute, Proxy, ProxyRoute, RouteAction,
};
use hearth_backends::{BackendError, Op};
use hearth_kinds::permissions::Protocol;
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::State;

/// The id of the route for all hosts that have no route of their own.
const CATCH_ALL: &str = "hearth-catchall";

pub(crate) const CATCH_ALL_PAGE: &str = "<h1>Nothing here</h1>";

/// The proxy's configuration.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct ProxyState {
    is_configured: bool,
    /// What differs outside the routes.
    pub(crate) base_problem: Option<String>,
    pub(crate) routes: Vec<StoredRoute>,
    #[serde(default)]
    https_hosts: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    wildcard: Option<hearth_backends::proxy::Wildcard>,
    #[serde(default)]
    pub(crate) ports: Vec<StoredPort>,
    #[serde(default)]
    route_hosts: Vec<String>,
    #[serde(default)]
    pub(crate) home_only: Option<HomeOnly>,
    #[serde(default)]
    underscore_headers: Vec<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    trusted_proxies: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    forwarding: Option<Forwarding>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    call_socket_folder: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) gates: Vec<Gate>,
    /// The ids of the routes whose requests wait. They are not part of the configuration, and outlast a restart.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) holds: BTreeSet<String>,
    /// The upstreams that a test has given running requests.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) busy_upstreams: Vec<String>,
    /// Incremented by each actual change.
    pub(crate) version: u64,
    /// HTTP servers other than containers: address and response body.
    #[serde(default)]
    pub(crate) servers: BTreeMap<String, String>,
    /// The container in which the proxy runs; `None` if it always runs.
    #[serde(default)]
    pub(crate) container: Option<String>,
}

/// A stored [`PortRoute`].
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct StoredPort {
    pub(crate) port: u16,
    pub(crate) route: StoredRoute,
    pub(crate) refused: Vec<String>,
    pub(crate) allowed: Vec<String>,
    #[serde(default)]
    hosts: Vec<String>,
}

impl StoredPort {
    fn new(PortRoute { port, action, refused, allowed, hosts }: PortRoute) -> Self {
        let route = ProxyRoute { id: String::new(), hosts: Vec::new(), action };
        Self { port, route: ObservedRoute::Managed(route).into(), refused, allowed, hosts }
    }

    fn to_route(&self) -> Option<PortRoute> {
        let ObservedRoute::Managed(ProxyRoute { action, .. }) = self.route.to_route() else { return None };
        Some(PortRoute {
            port: self.port,
            action,
            refused: self.refused.clone(),
            allowed: self.allowed.clone(),
            hosts: self.hosts.clone(),
        })
    }
}

/// A stored route.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) enum StoredRoute {
    /// Id, hosts, status, HTML.
    Page(String, Vec<String>, u16, String),
    /// Id, hosts, address.
    Forward(String, Vec<String>, String),
    /// Id, hosts, address, and whether the device speaks HTTPS.
    Device(String, Vec<String>, SocketAddrV4, bool),
    /// Id, hosts, sockets, HTML.
    Balanced(String, Vec<String>, Vec<String>, String),
    /// Id, address ranges, and each subnet with its allowed hosts.
    RefuseApps(String, Vec<String>, Vec<(String, Vec<String>)>),
    /// Id, hosts, socket.
    Dashboard(String, Vec<String>, String),
    /// Id, hosts, socket.
    Issuer(String, Vec<String>, String),
    /// Socket, uid of the Route, exempt subnets, and the route for allowed requests.
    Protected(String, String, Vec<String>, Box<StoredRoute>),
    CatchAll,
    /// Id, description.
    Other(Option<String>, String),
}

impl StoredRoute {
    pub(crate) fn to_route(&self) -> ObservedRoute {
        let managed = |id: &String, hosts: &[String], action| {
            ObservedRoute::Managed(ProxyRoute { id: id.clone(), hosts: hosts.to_vec(), action })
        };
        match self {
            Self::Page(id, hosts, status, html) => {
                managed(id, hosts, RouteAction::StaticPage { status: *status, html: html.clone() })
            }
            Self::Forward(id, hosts, address) => {
                managed(id, hosts, RouteAction::ReverseProxy { address: address.clone() })
            }
            Self::Device(id, hosts, address, is_https) => {
                managed(id, hosts, RouteAction::Device { address: *address, is_https: *is_https })
            }
            Self::Balanced(id, hosts, sockets, html) => {
                managed(id, hosts, RouteAction::Balanced { sockets: sockets.clone(), html: html.clone() })
            }
            Self::RefuseApps(id, ranges, allowed) => {
                let allowed = allowed.iter().cloned().map(|(subnet, hosts)| AllowedHosts { subnet, hosts });
                let action = RouteAction::RefuseApps { ranges: ranges.clone(), allowed: allowed.collect() };
                managed(id, &[], action)
            }
            Self::Dashboard(id, hosts, socket) => {
                managed(id, hosts, RouteAction::Dashboard { socket: socket.clone() })
            }
            Self::Issuer(id, hosts, socket) => {
                managed(id, hosts, RouteAction::Issuer { socket: socket.clone() })
            }
            Self::Protected(socket, uid, exempt, route) => {
                let ObservedRoute::Managed(route) = route.to_route() else { return route.to_route() };
                let check =
                    AccessCheck { socket: socket.clone(), route_uid: uid.clone(), exempt: exempt.clone() };
                managed(
                    &route.id,
                    &route.hosts,
                    RouteAction::Protected { check, action: Box::new(route.action) },
                )
            }
            Self::CatchAll => ObservedRoute::CatchAll,
            Self::Other(id, description) => {
                let (id, description) = (id.clone(), description.clone());
                ObservedRoute::Other { id, config: description.clone(), description }
            }
        }
    }
}

impl From<ObservedRoute> for StoredRoute {
    fn from(route: ObservedRoute) -> Self {
        match route {
            ObservedRoute::Managed(ProxyRoute {
                id,
                hosts,
                action: RouteAction::StaticPage { status, html },
            }) => Self::Page(id, hosts, status, html),
            ObservedRoute::Managed(ProxyRoute {
                id,
                hosts,
                action: RouteAction::ReverseProxy { address },
            }) => Self::Forward(id, hosts, address),
            ObservedRoute::Managed(ProxyRoute {
                id,
                hosts,
                action: RouteAction::Device { address, is_https },
            }) => Self::Device(id, hosts, address, is_https),
            ObservedRoute::Managed(ProxyRoute {
                id,
                hosts,
                action: RouteAction::Balanced { sockets, html },
            }) => Self::Balanced(id, hosts, sockets, html),
            ObservedRoute::Managed(ProxyRoute {
                id,
                action: RouteAction::RefuseApps { ranges, allowed },
                ..
            }) => {
                let allowed = allowed.into_iter().map(|allowed| (allowed.subnet, allowed.hosts));
                Self::RefuseApps(id, ranges, allowed.collect())
            }
            ObservedRoute::Managed(ProxyRoute { id, action: RouteAction::Unchanged { config }, .. }) => {
                Self::Other(Some(id), config)
            }
            ObservedRoute::Managed(ProxyRoute { id, hosts, action: RouteAction::Dashboard { socket } }) => {
                Self::Dashboard(id, hosts, socket)
            }
            ObservedRoute::Managed(ProxyRoute { id, hosts, action: RouteAction::Issuer { socket } }) => {
                Self::Issuer(id, hosts, socket)
            }
            ObservedRoute::Managed(ProxyRoute {
                id,
                hosts,
                action: RouteAction::Protected { check, action },
            }) => {
                let route = ObservedRoute::Managed(ProxyRoute { id, hosts, action: *action });
                Self::Protected(check.socket, check.route_uid, check.exempt, Box::new(route.into()))
            }
            ObservedRoute::CatchAll => Self::CatchAll,
            ObservedRoute::Other { id, description, .. } => Self::Other(id, description),
        }
    }
}

impl ProxyState {
    fn observed(&self) -> ObservedProxy {
        let problem = (!self.is_configured).then(|| "there is no configuration".to_owned());
        ObservedProxy {
            base_problem: problem.or_else(|| self.base_problem.clone()),
            routes: self.routes.iter().map(StoredRoute::to_route).collect(),
            listeners: Listeners {
                https_hosts: self.https_hosts.clone(),
                wildcard: self.wildcard.clone(),
                ports: self.ports.iter().filter_map(StoredPort::to_route).collect(),
                route_hosts: self.route_hosts.clone(),
                home_only: self.home_only.clone(),
                underscore_headers: self.underscore_headers.clone(),
                trusted_proxies: self.trusted_proxies.clone(),
                forwarding: self.forwarding.clone(),
                call_socket_folder: self.call_socket_folder.clone(),
                gates: self.gates.clone(),
            },
            holds: self.holds.clone(),
            https_problem: None,
            etag: self.etag(),
        }
    }

    fn etag(&self) -> String {
        format!("state {}", self.version)
    }

    /// Changes the configuration. Writing the same configuration is no change, as in Caddy (observed).
    pub(crate) fn set(&mut self, change: impl FnOnce(&mut Self)) {
        let before = self.clone();
        change(self);
        if before != *self {
            self.version += 1;
        }
    }

    fn configure(&mut self, routes: &[ProxyRoute], listeners: &Listeners) {
        self.is_configured = true;
        self.base_problem = None;
        self.set_routes(routes, listeners);
    }

    fn set_routes(&mut self, routes: &[ProxyRoute], listeners: &Listeners) {
        let managed = routes.iter().cloned().map(|route| StoredRoute::from(ObservedRoute::Managed(route)));
        self.routes = managed.chain([StoredRoute::CatchAll]).collect();
        self.https_hosts.clone_from(&listeners.https_hosts);
        self.wildcard.clone_from(&listeners.wildcard);
        self.home_only.clone_from(&listeners.home_only);
        self.underscore_headers.clone_from(&listeners.underscore_headers);
        self.trusted_proxies.clone_from(&listeners.trusted_proxies);
        self.forwarding.clone_from(&listeners.forwarding);
        self.call_socket_folder.clone_from(&listeners.call_socket_folder);
        self.gates.clone_from(&listeners.gates);
        self.ports = listeners.ports.iter().cloned().map(StoredPort::new).collect();
        self.route_hosts.clone_from(&listeners.route_hosts);
    }

    /// Removes the configuration, like a restart.
    pub(crate) fn clear(&mut self) {
        self.is_configured = false;
        self.base_problem = None;
        self.routes.clear();
        self.https_hosts.clear();
        self.ports.clear();
        self.home_only = None;
        self.underscore_headers.clear();
        self.trusted_proxies.clear();
        self.forwarding = None;
        self.call_socket_folder = None;
        self.gates.clear();
    }
}

#[async_trait]
impl Proxy for Machine {
    async fn read(&self) -> Result<ObservedProxy, BackendError> {
        self.call(Op::ReadProxy, "", |state| {
            check_proxy_runs(state)?;
            Ok(state.proxy.observed())
        })
        .await
    }

    async fn reset(&self, routes: &[ProxyRoute], listeners: &Listeners) -> Result<(), BackendError> {
        check(routes)?;
        self.call(Op::ResetProxy, "routes", |state| {
            check_proxy_runs(state)?;
            check_ports(state, listeners)?;
            state.proxy.set(|proxy| proxy.configure(routes, listeners));
            Ok(())
        })
        .await
    }

    async fn write(
        &self,
        routes: &[ProxyRoute],
        listeners: &Listeners,
        etag: &str,
    ) -> Result<(), BackendError> {
        check(routes)?;
        self.call(Op::WriteProxy, "routes", |state| {
            check_proxy_runs(state)?;
            if state.proxy.etag() != etag {
                return Err(BackendError::Conflict(
                    "the proxy's routes have changed since they were read".into(),
                ));
            }
            check_ports(state, listeners)?;
            state.proxy.set(|proxy| proxy.set_routes(routes, listeners));
            Ok(())
        })
        .await
    }

    async fn find_taken_ports(&self, ports: &[u16]) -> Result<Vec<u16>, BackendError> {
        let taken = self.read_state(taken_ports);
        Ok(ports.iter().copied().filter(|port| taken.contains(port)).collect())
    }

    async fn set_holds(&self, route_ids: &BTreeSet<String>) -> Result<(), BackendError> {
        if let Some(id) = route_ids.iter().find(|id| !is_valid_name(id)) {
            return Err(BackendError::Rejected(format!("{id:?} is not the id of a route")));
        }
        self.call(Op::SetHolds, "routes", |state| {
            state.proxy.holds.clone_from(route_ids);
            Ok(())
        })
        .await
    }

    async fn list_busy_upstreams(&self) -> Result<Vec<String>, BackendError> {
        self.call(Op::ListBusyUpstreams, "", |state| {
            check_proxy_runs(state)?;
            Ok(state.proxy.busy_upstreams.clone())
        })
        .await
    }
}

fn taken_ports(state: &State) -> BTreeSet<u16> {
    let others = crate::host::listeners(state).into_iter().map(|(_, other)| other);
    others.filter(|other| other.protocol == Protocol::Tcp).map(|other| other.port).chain([80, 443]).collect()
}

fn check_ports(state: &State, listeners: &Listeners) -> Result<(), BackendError> {
    let others = taken_ports(state);
    let taken = listeners.ports.iter().map(|route| route.port).find(|port| others.contains(port));
    taken.map_or(Ok(()), |port| {
        Err(BackendError::Rejected(format!("listen tcp :{port}: address already in use")))
    })
}

fn check_proxy_runs(state: &State) -> Result<(), BackendError> {
    if state.proxy_runs() {
        Ok(())
    } else {
        Err(BackendError::Unavailable("the proxy does not respond: connection refused".into()))
    }
}

fn is_valid_name(name: &str) -> bool {
    !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c))
}

/// Rejects what the real backend and Caddy reject.
fn check(routes: &[ProxyRoute]) -> Result<(), BackendError> {
    let is_address = |address: &str| {
        address
            .rsplit_once(':')
            .is_some_and(|(host, port)| is_valid_name(host) && port.parse::<u16>().is_ok_and(|p| p > 0))
    };
    let mut ids = BTreeSet::from([CATCH_ALL]);
    let mut problems = Vec::new();
    for route in routes {
        let is_unique = ids.insert(&route.id);
        let is_action_valid = match route.action.unprotected() {
            RouteAction::Protected { .. } => false,
            RouteAction::StaticPage { status, .. } => (200..600).contains(status),
            RouteAction::ReverseProxy { address } => is_address(address),
            RouteAction::Balanced { sockets, .. } => sockets.iter().all(|path| path.starts_with('/')),
            RouteAction::Dashboard { socket } | RouteAction::Issuer { socket } => socket.starts_with('/'),
            RouteAction::Device { .. } | RouteAction::RefuseApps { .. } | RouteAction::Unchanged { .. } => {
                true
            }
        };
        let needs_no_host =
            matches!(route.action, RouteAction::RefuseApps { .. } | RouteAction::Unchanged { .. });
        let are_hosts_valid =
            (needs_no_host || !route.hosts.is_empty()) && route.hosts.iter().all(|host| is_valid_name(host));
        if !is_unique || !is_action_valid || !are_hosts_valid || route.id.is_empty() || route.id.contains('/')
        {
            problems.push(format!("route {:?} is invalid or not unique", route.id));
        }
    }
    if problems.is_empty() { Ok(()) } else { Err(BackendError::Rejected(problems.join("; "))) }
}
