//! Builds the reverse proxy rules that control which apps may send HTTP requests to which other apps. A calling app is
//! identified by the subnet of its container network. A Route is an app's entry in the proxy, and a grant is an admin's
//! permission for one app to call another.
//!
//! Apps run on separate networks, but can reach the proxy like any other client. An app may call itself and the apps
//! that it was granted, even if those require users to sign in. On the dashboard, apps can reach only the OpenID
//! Connect issuer.

use std::collections::BTreeSet;
use std::sync::Arc;

use hearth_backends::proxy::{AccessCheck, AllowedHosts, ProxyRoute, RouteAction};
use hearth_engine::controller::{Desired, Unavailable};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::network::{Pool, Subnet};
use hearth_kinds::route::host_claim;
use hearth_kinds::{App, HOUSEHOLD, HomeNetworkSpec, Network, Route};
use hearth_meta::labels;
use hearth_meta::name::check_host_name;

use super::RouteObservation;
use super::aliases::Aliases;
use crate::network::public_names::PublicNames;
use crate::network::public_names::uses_issuer;

/// The id of the route that refuses all other requests of apps.
const ID: &str = "hearth-app-access";

const ISSUER_ID: &str = "hearth-issuer";

/// Without a dashboard nobody can sign in, so the proxy checks requests against a socket that never responds.
pub(super) const NO_SERVER: &str = "/dev/null";

/// Wraps a Route's proxy action in a sign-in check (forward auth), if the Route needs one. Apps with a grant are
/// exempt.
pub(super) fn protect(
    action: RouteAction,
    desired: &Desired<Route>,
    observed: &RouteObservation,
) -> RouteAction {
    let spec = &desired.object.spec;
    if !observed.public.restrict(desired.uid(), spec.access.clone().unwrap_or_default()).needs_sign_in() {
        return action;
    }
    let mut check =
        AccessCheck { socket: NO_SERVER.into(), route_uid: desired.uid().into(), exempt: Vec::new() };
    for route in &observed.system_routes {
        match &route.action {
            RouteAction::Dashboard { socket } => check.socket.clone_from(socket),
            RouteAction::RefuseApps { allowed, .. } => check.exempt = callers(allowed, &spec.hosts),
            _ => {}
        }
    }
    // An app such as Cloudflare Tunnel forwards visitors from the internet, so its requests are never exempt.
    check.exempt.retain(|subnet| !observed.home.spec.has_proxy_in(subnet));
    RouteAction::Protected { check, action: Box::new(action) }
}

/// Allows apps that the LAN settings list as trusted proxies, such as Cloudflare Tunnel, to call all public hostnames
/// without a grant for each. `refusing_route` is the route that blocks calls between apps.
pub(super) fn admit_tunnels(refusing_route: &mut ProxyRoute, home: &HomeNetworkSpec, public: &PublicNames) {
    let RouteAction::RefuseApps { allowed, .. } = &mut refusing_route.action else { return };
    for app in allowed.iter_mut().filter(|app| home.has_proxy_in(&app.subnet)) {
        app.hosts =
            BTreeSet::from_iter(app.hosts.iter().chain(public.hosts.keys()).cloned()).into_iter().collect();
    }
}

/// The subnets of the apps that may call one of these hosts.
pub(super) fn callers(allowed: &[AllowedHosts], hosts: &[String]) -> Vec<String> {
    let callers = allowed.iter().filter(|app| app.hosts.iter().any(|host| hosts.contains(host)));
    callers.map(|app| app.subnet.clone()).collect()
}

/// Whether the host name in the URL of an App has changed.
pub(crate) fn has_new_host(old: &Object, new: &Object) -> bool {
    host(old) != host(new)
}

fn host(app: &Object) -> Option<String> {
    let spec = app.spec_of::<App>()?;
    let name = spec.local_name.as_ref().or(spec.slug.as_ref())?;
    Some(format!("{name}.local"))
}

/// The host names of the apps that an app may call.
pub(crate) fn granted_hosts(store: &Store, namespace: &str, app: &App) -> Vec<String> {
    granted_apps(store, namespace, app).iter().filter_map(|app| host(app)).collect()
}

/// The apps that an app may call. An app in its own namespace takes precedence over one in the shared
/// namespace `household`.
pub(crate) fn granted_apps(store: &Store, namespace: &str, app: &App) -> Vec<Arc<Object>> {
    let find = |name: &String| -> Option<Arc<Object>> {
        [namespace, HOUSEHOLD].iter().find_map(|namespace| store.get(&Key::of::<App>(*namespace, name)))
    };
    app.spec.permissions.apps.iter().filter_map(find).collect()
}

/// Returns the hostnames of an app's web UIs. They come from its Routes, because its spec may request a name that is
/// taken.
fn routed_hosts(store: &Store, app: &App) -> Vec<String> {
    let children = store.dependents(app.metadata.uid.as_deref().unwrap_or_default());
    children
        .iter()
        .filter_map(|child| child.spec_of::<Route>())
        .flat_map(|route| route.hosts.clone())
        .collect()
}

/// The route that lets apps through to the issuer; `None` while no app uses it.
pub(super) fn issuer_route(store: &Store, dashboard: &ProxyRoute) -> Option<ProxyRoute> {
    let RouteAction::Dashboard { socket } = &dashboard.action else { return None };
    store.list(&Query::of::<App>()).items.iter().any(|app| uses_issuer(app)).then(|| ProxyRoute {
        id: ISSUER_ID.to_owned(),
        hosts: dashboard.hosts.clone(),
        action: RouteAction::Issuer { socket: socket.clone() },
    })
}

/// The subnets of the apps that are open to the internet, sorted.
pub(super) fn list_public_subnets(store: &Store) -> Vec<String> {
    let subnet_if_public = |network: &Arc<Object>| {
        let app = network.metadata.labels.as_ref()?.get(labels::APP)?;
        let app = store.get(&Key::of::<App>(network.key().namespace, app))?;
        let is_public = !app.spec_of::<App>()?.exposure.is_home();
        network.spec_of::<Network>()?.subnet.clone().filter(|_| is_public)
    };
    let subnets =
        BTreeSet::from_iter(store.list(&Query::of::<Network>()).items.iter().filter_map(subnet_if_public));
    Vec::from_iter(subnets)
}

/// The route that refuses the requests of apps that were not granted.
pub(super) fn refusing_route(
    store: &Store,
    pool: Pool,
    aliases: &Aliases,
) -> Result<ProxyRoute, Unavailable> {
    let mut networks = Vec::new();
    for network in store.read_all::<Network>(&Query::of::<Network>()).map_err(Unavailable)? {
        let Some(subnet) = network.spec.subnet.clone() else { continue };
        let namespace = network.metadata.namespace.as_deref().unwrap_or_default();
        let app = network.metadata.labels.as_ref().and_then(|labels| labels.get(labels::APP));
        let app = app.and_then(|app| store.get(&Key::of::<App>(namespace, app)));
        let hosts = match app {
            Some(app) => {
                let app = app.read::<App>().map_err(Unavailable)?.clone();
                // A member could name an app after a Route of somebody else.
                let own = app.spec.host().filter(|host| {
                    store.holder(&host_claim(host)).is_none_or(|route| route.key().namespace == namespace)
                });
                let hosts = own.into_iter().chain(
                    routed_hosts(store, &app).into_iter().chain(granted_hosts(store, namespace, &app)),
                );
                // The proxy would reject the routes of all apps because of one invalid name.
                aliases
                    .extend(&Vec::from_iter(hosts.filter(|host| check_host_name(host).is_ok())))
                    .into_iter()
                    .collect()
            }
            None => BTreeSet::new(),
        };
        networks.push((subnet, hosts));
    }
    Ok(route_for(pool, networks))
}

/// `networks` are the subnets with the hosts that may be called from there.
fn route_for(pool: Pool, mut networks: Vec<(String, BTreeSet<String>)>) -> ProxyRoute {
    networks.sort();
    let pool = pool.to_string();
    let is_in_pool = |subnet: &str| {
        let (subnet, pool) = (subnet.parse::<Subnet>(), pool.parse::<Subnet>());
        matches!((subnet, pool), (Ok(subnet), Ok(pool)) if pool.overlaps(subnet))
    };
    // The whole pool is included, because containers of deleted apps may still run.
    let mut ranges = vec![pool.clone()];
    ranges.extend(networks.iter().map(|(subnet, _)| subnet.clone()).filter(|subnet| !is_in_pool(subnet)));
    let allowed = networks.into_iter().filter(|(_, hosts)| !hosts.is_empty());
    let allowed = allowed.map(|(subnet, hosts)| AllowedHosts { subnet, hosts: hosts.into_iter().collect() });
    let action = RouteAction::RefuseApps { ranges, allowed: allowed.collect() };
    ProxyRoute { id: ID.to_owned(), hosts: Vec::new(), action }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use hearth_backends::proxy::RouteAction;
    use hearth_kinds::network::Pool;

    use super::route_for;

    #[test]
    fn refuses_whole_pool_and_declared_subnets() {
        let hosts = BTreeSet::from(["photos.local".to_owned()]);
        let networks =
            vec![("172.30.1.0/24".to_owned(), BTreeSet::new()), ("10.89.4.0/24".to_owned(), hosts)];
        let RouteAction::RefuseApps { ranges, allowed } = route_for(Pool::DEFAULT, networks).action else {
            panic!("the route refuses apps")
        };
        assert_eq!(ranges, ["10.89.0.0/16", "172.30.1.0/24"]);
        assert_eq!((allowed.len(), allowed[0].subnet.as_str()), (1, "10.89.4.0/24"));
    }
}
