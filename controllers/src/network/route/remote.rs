//! Lets the reverse proxy reach containers that it cannot connect to directly: those on joined machines (additional
//! computers that run apps), and replicas (multiple copies of one container). A Route is an app's entry in the proxy.
//!
//! For each such container, Hearth's server process offers a UNIX socket and forwards its connections to the right
//! machine. The socket's name is a hash, so a compromised machine cannot direct the proxy to a path of its choice.

use hearth_backends::notice::Notice;
use hearth_backends::proxy::RouteAction;
use hearth_engine::controller::{Desired, spec_hash};
use hearth_engine::{Key, Query, Store};
use hearth_kinds::route::{RouteMode, RouteSpec};
use hearth_kinds::{Container, Network, Route};
use hearth_meta::node::MAIN;

/// The folder that the server shares with the proxy, as the proxy sees it.
const SOCKET_FOLDER: &str = "/run/hearth";
/// Begins the file name of the socket of each [`RemoteUpstream`].
pub const SOCKET_PREFIX: &str = "app-";

/// A port of a container on a joined machine, or of a replica on any machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RemoteUpstream {
    pub node: String,
    pub namespace: String,
    pub container: String,
    pub port: u16,
    pub replica: Option<String>,
}

impl RemoteUpstream {
    pub fn socket_name(&self) -> String {
        let Self { node, namespace, container, port, replica } = self;
        format!("{SOCKET_PREFIX}{:.24}", spec_hash(&(node, namespace, container, port, replica)))
    }
}

/// Lists the containers of a Route that the proxy reaches through a socket. That includes replicas on the main machine,
/// because a stopped replica's IP address may be reassigned to another app.
pub fn list_upstreams(store: &Store, namespace: &str, spec: &RouteSpec) -> Vec<RemoteUpstream> {
    let Some(upstream) = spec.upstream.as_ref().filter(|_| spec.mode != RouteMode::Splash) else {
        return Vec::new();
    };
    let upstream_on = |node: &str, replica: Option<String>| RemoteUpstream {
        node: node.into(),
        namespace: namespace.into(),
        container: upstream.container.clone(),
        port: upstream.port.try_into().unwrap_or_default(),
        replica,
    };
    let Some(container) = store.get(&Key::of::<Container>(namespace, &upstream.container)) else {
        return Vec::new();
    };
    if container.node() != MAIN {
        return vec![upstream_on(container.node(), None)];
    }
    let replicas = container.status_of::<Container>().into_iter().flat_map(|status| &status.replicas);
    replicas.filter(|it| it.ready).map(|it| upstream_on(&it.node, Some(it.container_id.clone()))).collect()
}

/// Returns the proxy action that balances requests over the Route's sockets. `None` if the Route needs no socket,
/// because it leads to a static page or to a single container on the main machine.
pub(super) fn find_action(store: &Store, route: &Desired<Route>) -> Option<RouteAction> {
    let upstreams = list_upstreams(store, route.namespace(), &route.object.spec);
    let mut sockets =
        Vec::from_iter(upstreams.iter().map(|it| format!("{SOCKET_FOLDER}/{}", it.socket_name())));
    sockets.sort();
    let title = route.object.spec.title.as_deref().unwrap_or(route.name());
    (!sockets.is_empty())
        .then(|| RouteAction::Balanced { sockets, html: Notice::MachineAway.page(title, None) })
}

/// Where the proxy accepts the calls of apps on joined machines; `None` while there is no such app.
pub(super) fn find_call_socket_folder(store: &Store) -> Option<String> {
    let networks = store.list(&Query::of::<Network>()).items;
    networks.iter().any(|network| network.node() != MAIN).then(|| SOCKET_FOLDER.into())
}
