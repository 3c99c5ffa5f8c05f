//! The backend that configures the reverse proxy. All routes are read and written as one set.
//!
//! Before it forwards a request to a protected app, the proxy checks with Hearth's server whether the visitor is signed
//! in (forward auth). The constants are the paths and headers of such requests from the proxy to the server. A Route is
//! Hearth's object for one proxied app, and a *relay* is a VPS that forwards visitors from the internet.
//!
//! `#[backend(Proxy)]` marks these as calls to the proxy. `#[read]` and `#[write]` name each call for traces and tests.

use std::collections::BTreeSet;
use std::time::Duration;

use hearth_backend_macros::backend;
use serde::{Deserialize, Serialize};

use crate::BackendError;
use crate::layer::Observation;

/// The forward-auth path, to which the proxy appends a Route's UID. A 204 response allows the request; any other
/// response is sent to the visitor.
pub const CHECK_PATH: &str = "/hearth/v1/app-access/";
/// Follows [`CHECK_PATH`] and the id of a route in the path at which a held request waits. A 204 response releases the
/// request; any other response is sent to the visitor.
pub const WAIT_SUFFIX: &str = "/wait";
/// How long a held request waits at most.
pub const MAX_WAIT: Duration = Duration::from_secs(30);
/// The `Retry-After` header of a held request that is refused.
pub const RETRY_AFTER_SECONDS: u32 = 5;
/// The forward-auth header that holds the path and query of the visitor's request.
pub const CHECKED_URI: &str = "x-forwarded-uri";
/// The headers of a 204 that the app receives: user name, display name and role.
pub const IDENTITY_HEADERS: [&str; 3] = ["Remote-User", "Remote-Name", "Remote-Groups"];
/// The path at which the proxy notifies the server of a visitor whom it has refused.
pub const REFUSED_PATH: &str = "/hearth/v1/refused-visitor";
/// The header that the proxy sets for a visitor who has come through a relay, and so never counts as local, whatever
/// the address.
pub const RELAY_HEADER: &str = "hearth-relayed";
/// The path at which the proxy notifies the server of a visitor behind another proxy. 403 refuses the visitor.
pub const FORWARDED_PATH: &str = "/hearth/v1/forwarded-visitor";
/// The header with the values of a request's forwarding headers, joined by commas.
pub const FORWARDED_HEADER: &str = "hearth-forwarded";
/// The header with the client's address and port, the proxy's port and the HTTP version, separated by spaces.
pub const CONNECTION_HEADER: &str = "hearth-connection";

/// Returns the name of the UNIX socket on which the proxy receives requests from apps on the server's other machines.
/// The socket is in [`Listeners::call_socket_folder`].
pub fn call_socket_name(is_https: bool) -> &'static str {
    if is_https { "https.sock" } else { "http.sock" }
}

#[backend(Proxy)]
pub trait Proxy: Send + Sync {
    /// Reads the configuration in one request.
    #[read(ReadProxy)]
    async fn read(&self) -> Result<ObservedProxy, BackendError>;

    /// Replaces the whole configuration: Hearth's base settings, these routes in this order, and the catch-all last.
    #[write(ResetProxy)]
    async fn reset(&self, routes: &[ProxyRoute], listeners: &Listeners) -> Result<(), BackendError>;

    /// Replaces all routes and listeners in one request; the catch-all stays last. `etag` comes from the read on which
    /// the change is based. Returns [`BackendError::Conflict`] and writes nothing if the routes have changed since.
    #[write(WriteProxy)]
    async fn write(
        &self,
        routes: &[ProxyRoute],
        listeners: &Listeners,
        etag: &str,
    ) -> Result<(), BackendError>;

    /// Returns which of these ports are in use. A write with a new listener on one of them would fail as a whole.
    #[read(FindTakenPorts)]
    async fn find_taken_ports(&self, ports: &[u16]) -> Result<Vec<u16>, BackendError>;

    /// Makes requests wait at the [`Gate`]s of exactly these routes. This changes neither the configuration nor its etag,
    /// and outlasts a restart of the proxy or the machine.
    #[write(SetHolds)]
    async fn set_holds(&self, route_ids: &BTreeSet<String>) -> Result<(), BackendError>;

    /// Returns the addresses and socket paths of the upstreams that have running requests. WebSockets that passed a
    /// [`Gate`] count only at socket paths.
    #[read(ListBusyUpstreams)]
    async fn list_busy_upstreams(&self) -> Result<Vec<String>, BackendError>;
}

/// The proxy's configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ObservedProxy {
    /// What differs outside the routes and listeners (admin, other servers); `None` if nothing does.
    pub base_problem: Option<String>,
    /// In matching order, including the catch-all.
    pub routes: Vec<ObservedRoute>,
    /// Without the hosts whose certificates are due for renewal.
    pub listeners: Listeners,
    /// Why the proxy cannot serve HTTPS, and what a user can do about it.
    pub https_problem: Option<String>,
    /// The ids of the routes whose requests wait; see [`Proxy::set_holds`].
    pub holds: BTreeSet<String>,
    /// Version of the routes, for [`Proxy::write`].
    pub etag: String,
}

impl ObservedProxy {
    /// Returns whether the proxy has no configuration, as after a restart. Otherwise, routes that the controller
    /// currently must not rewrite still exist as last written, even if `base_problem` is set.
    pub fn has_lost_routes(&self) -> bool {
        self.base_problem.is_some() && self.routes.is_empty()
    }
}

impl Observation for ObservedProxy {}

/// The proxy's listeners other than its HTTP port, and the settings that apply to all ports.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Listeners {
    /// The hosts that have a certificate, sorted. HTTPS serves the same routes as HTTP.
    pub https_hosts: Vec<String>,
    /// HTTP requests for the names in this domain are redirected to HTTPS.
    pub wildcard: Option<Wildcard>,
    /// Sorted by port.
    pub ports: Vec<PortRoute>,
    /// Each port refuses those of these hosts that are not its own, since browsers send the cookies of a host to all its
    /// ports. Sorted, and empty without ports.
    pub route_hosts: Vec<String>,
    /// `None` if requests from any network are allowed.
    pub home_only: Option<HomeOnly>,
    /// The networks of proxies that report the address and the scheme of their visitors. Refusals then follow that
    /// address, but exemptions from the sign-in never do. Sorted.
    pub trusted_proxies: Vec<String>,
    /// `None` ignores the forwarding headers of other clients.
    pub forwarding: Option<Forwarding>,
    /// The request headers with `_` in their name that reach apps.
    pub underscore_headers: Vec<String>,
    /// The folder, in the proxy's own file system, with the sockets for calls of apps on joined machines. Each connection
    /// begins with the caller's address in the PROXY protocol.
    pub call_socket_folder: Option<String>,
    /// Sorted.
    pub gates: Vec<Gate>,
}

/// The point before a route's action at which requests wait for Hearth's server during a hold. They are refused if the
/// server is not responding. Without a hold, the server is not involved.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Gate {
    pub route_id: String,
    /// The port of the route's [`PortRoute`], or `None` for the gate at the route's hosts.
    pub port: Option<u16>,
    /// The UNIX socket of the server, as a path in the proxy's own file system.
    pub socket: String,
}

/// The certificate for all names directly in a domain.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Wildcard {
    pub domain: String,
    /// The chain and its private key.
    pub pem: String,
}

impl std::fmt::Debug for Wildcard {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "certificate of *.{}", self.domain)
    }
}

/// Refuses requests from other networks, before any route.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HomeOnly {
    /// IPv4 and IPv6 networks, such as `fc00::/7`.
    pub networks: Vec<String>,
    /// The hostnames that are public, over HTTPS only. Sorted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub public_hosts: Vec<String>,
    /// The UNIX socket of the server that is notified of refusals, as a path in the proxy's own file system.
    pub socket: Option<String>,
    /// Whether the machine's addresses are also public over HTTPS, with the certificate of `hearth.local`. Other
    /// requests over HTTP are then sent to HTTPS.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_hosted: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub issuer: Option<IssuerCallers>,
}

/// How forwarding headers reduce the trust in a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Forwarding {
    /// [`HomeOnly`] treats a request that reports any other address as one from the internet. `None` without it.
    pub local: Option<Vec<String>>,
    /// The networks of public apps, whose headers are ignored: they may pass on those of a visitor to a granted app.
    pub apps: Vec<String>,
    /// The UNIX socket of the server that is notified at [`FORWARDED_PATH`].
    pub socket: Option<String>,
}

/// The clients outside the LAN that may call the OpenID Connect endpoints. Apps that call a trusted proxy on this
/// machine arrive there from that proxy's own network.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IssuerCallers {
    pub networks: Vec<String>,
    /// The name of the dashboard at that proxy.
    pub host: String,
}

/// A port of the machine with one action for all hostnames except those of other routes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PortRoute {
    pub port: u16,
    /// A page or a reverse proxy.
    pub action: RouteAction,
    /// Requests from these address ranges are refused.
    pub refused: Vec<String>,
    /// The subnets that are exempt from `refused`.
    pub allowed: Vec<String>,
    /// The hosts of this route, which are among [`Listeners::route_hosts`].
    pub hosts: Vec<String>,
}

/// A route in the proxy's configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ObservedRoute {
    /// Exactly as Hearth writes it.
    Managed(ProxyRoute),
    /// The catch-all, exactly as Hearth writes it.
    CatchAll,
    /// Any other route: edited, or not created by Hearth.
    Other {
        id: Option<String>,
        /// For display.
        description: String,
        /// In the proxy's own format, for [`RouteAction::Unchanged`].
        config: String,
    },
}

/// A route to configure.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProxyRoute {
    /// Unique in the proxy.
    pub id: String,
    /// Host names, sorted. Only [`RouteAction::RefuseApps`] has none.
    pub hosts: Vec<String>,
    pub action: RouteAction,
}

/// How a route answers a request.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RouteAction {
    StaticPage {
        status: u16,
        /// Self-contained: it cannot load styles, scripts or images from this host.
        html: String,
    },
    ReverseProxy {
        /// `host:port`, reachable from the proxy.
        address: String,
    },
    /// A reverse proxy to another device, whose certificate is not verified. If the device does not respond, or has the
    /// address at which the visitor reached the proxy, a page is sent with status 503.
    Device { address: std::net::SocketAddrV4, is_https: bool },
    /// A reverse proxy to whichever socket responds. If none does, the page is sent with status 503.
    Balanced {
        /// As paths in the proxy's own file system.
        sockets: Vec<String>,
        html: String,
    },
    /// A page or a reverse proxy, only for requests that Hearth's server allows. No request passes while the server is
    /// not responding.
    Protected { check: AccessCheck, action: Box<RouteAction> },
    /// Leads to Hearth's own server, at the route's hosts and at every address of this machine.
    Dashboard {
        /// The UNIX socket of the server, as a path in the proxy's own file system.
        socket: String,
    },
    /// Like [`Self::Dashboard`], but only for the endpoints of OpenID Connect. All other requests go on to the next route.
    Issuer { socket: String },
    /// Refuses requests for any host that come from apps, except those that each app may send. All other requests go on
    /// to the next route.
    RefuseApps {
        /// The address ranges of all apps, such as `10.89.0.0/16`.
        ranges: Vec<String>,
        /// Sorted by subnet.
        allowed: Vec<AllowedHosts>,
    },
    /// Keeps an edited route as it is, with its own hosts: the configuration of an [`ObservedRoute::Other`].
    Unchanged { config: String },
}

impl RouteAction {
    /// The answer to a request that is allowed.
    pub fn unprotected(&self) -> &Self {
        match self {
            Self::Protected { action, .. } => action,
            action => action,
        }
    }
}

/// The forward-auth settings with which the proxy checks a request.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct AccessCheck {
    /// The UNIX socket of the server, as a path in the proxy's own file system.
    pub socket: String,
    pub route_uid: String,
    /// Requests from these subnets pass unchecked.
    pub exempt: Vec<String>,
}

/// The hosts that an app may call.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct AllowedHosts {
    /// The subnet of the app.
    pub subnet: String,
    /// Sorted.
    pub hosts: Vec<String>,
}
