//! Plans the ports on which the reverse proxy listens besides HTTP: HTTPS, and a dedicated port for each Route (an
//! app's entry in the proxy), at which the app opens as `IP:PORT` without a hostname. A held Route is one whose
//! reconciliation is paused, and "hosted" means that the server is a VPS.
//!
//! The proxy rejects all routes if it cannot listen on one port, so ports of other programs are left out.
//!
//! The dedicated port differs from the app's usual port, which another app may need to publish later. It rejects the
//! hostnames of other Routes: cookies are not separated by port, so browsers would send it the other apps' cookies.

use std::collections::BTreeSet;

use hearth_backends::proxy::{
    Forwarding, HomeOnly, IssuerCallers, Listeners, ObservedProxy, PortRoute, RouteAction,
};
use hearth_engine::controller::{Comparison, Desired, Unavailable};
use hearth_kinds::exposure::DASHBOARD_HOST;
use hearth_kinds::home_network::{IpNet, parse_network};
use hearth_kinds::permissions::Protocol;
use hearth_kinds::{Route, RouteStatus};
use hearth_meta::{Text, text};

use super::plan::compare;
use super::{RouteController, RouteObservation, app_access, holds, proxy_route};
use crate::support::errors::unavailable;

/// The dedicated ports at which other devices cannot reach the proxy.
#[derive(Debug, Default)]
pub(super) struct BlockedPorts {
    /// Other programs listen on them.
    pub(super) taken: Vec<u16>,
    firewalled: Vec<u16>,
}

impl RouteController {
    pub(super) async fn find_blocked_ports(
        &self,
        mut ports: Vec<u16>,
        proxy: &ObservedProxy,
    ) -> Result<BlockedPorts, Unavailable> {
        let mut firewalled = Vec::new();
        for port in &ports {
            // It only leads to a warning, so an unreadable firewall must not stop the routes.
            if matches!(self.host.is_firewalled(*port, Protocol::Tcp).await, Ok(true)) {
                firewalled.push(*port);
            }
        }
        // A port on which the proxy already listens is not taken by another program.
        ports.retain(|port| find(proxy, *port).is_none());
        Ok(BlockedPorts {
            taken: self.proxy.find_taken_ports(&ports).await.map_err(unavailable)?,
            firewalled,
        })
    }
}

pub(super) fn port(route: &Route) -> Option<u16> {
    u16::try_from(route.spec.port?).ok().filter(|port| *port > 0)
}

fn find(proxy: &ObservedProxy, port: u16) -> Option<&PortRoute> {
    proxy.listeners.ports.iter().find(|route| route.port == port)
}

pub(super) fn plan(desired: &[Desired<Route>], observed: &RouteObservation) -> Listeners {
    let routes = || desired.iter().filter(|route| !route.deleting || route.is_held);
    let of_routes =
        Vec::from_iter(routes().flat_map(|route| observed.aliases.extend(&route.object.spec.hosts)));
    let mut hosts: BTreeSet<&String> = of_routes.iter().collect();
    // A VPS gets no dedicated ports, because they would serve unencrypted HTTP on the internet.
    let mut ports: Vec<PortRoute> = routes()
        .filter(|_| !observed.public.is_hosted)
        .filter_map(|route| port_route(route, observed))
        .collect();
    ports.sort_by_key(|route| route.port);
    let route_hosts = hosts.iter().copied().filter(|_| !ports.is_empty()).cloned().collect();
    hosts.extend(observed.system_routes.iter().flat_map(|route| &route.hosts));
    // Hearth's local CA is valid only for `.local` names.
    let has_https = |host: &&String| host.ends_with(".local") && observed.proxy.https_problem.is_none();
    let home_only = home_only(desired, observed);
    let gates = holds::plan_gates(desired, &ports, observed);
    Listeners {
        gates,
        https_hosts: hosts.into_iter().filter(has_https).cloned().collect(),
        wildcard: observed.aliases.wildcard.clone().filter(|_| observed.proxy.https_problem.is_none()),
        ports,
        route_hosts,
        forwarding: Some(forwarding(home_only.as_ref(), observed)),
        home_only,
        trusted_proxies: trusted_proxies(observed),
        underscore_headers: observed.home.spec.underscore_headers.clone(),
        call_socket_folder: observed.call_socket_folder.clone(),
    }
}

/// Returns the rule that limits access to local clients; `None` if everybody is allowed.
fn home_only(desired: &[Desired<Route>], observed: &RouteObservation) -> Option<HomeOnly> {
    let mut networks = Vec::from_iter(observed.home.admitted_networks()?.iter().map(ToString::to_string));
    networks.extend(observed.public.router_address.map(|address| address.to_string()));
    // A paused route stays as it is, which may be without its sign-in.
    let is_outdated = |route: &&Desired<Route>| {
        route.is_held
            && compare(&proxy_route(route, observed), &observed.proxy) != Comparison::Owned(Vec::new())
    };
    let outdated =
        desired.iter().filter(is_outdated).flat_map(|it| observed.aliases.extend(&it.object.spec.hosts));
    let outdated = BTreeSet::from_iter(outdated);
    if observed.public.is_hosted {
        return Some(hosted(desired, observed, networks, &outdated));
    }
    let public_hosts =
        observed.public.hosts.keys().filter(|host| !outdated.contains(*host)).cloned().collect();
    let socket = find_server_socket(observed);
    Some(HomeOnly { networks, public_hosts, socket, is_hosted: false, issuer: issuer_callers(observed) })
}

pub(super) fn find_server_socket(observed: &RouteObservation) -> Option<String> {
    observed.system_routes.iter().find_map(|route| match &route.action {
        RouteAction::Dashboard { socket } => Some(socket.clone()),
        _ => None,
    })
}

fn app_ranges(observed: &RouteObservation) -> &[String] {
    let ranges = observed.system_routes.iter().find_map(|route| match &route.action {
        RouteAction::RefuseApps { ranges, .. } => Some(ranges.as_slice()),
        _ => None,
    });
    ranges.unwrap_or_default()
}

fn forwarding(home_only: Option<&HomeOnly>, observed: &RouteObservation) -> Forwarding {
    // An app that has no visitors from the internet and still reports one is a tunnel.
    let are_all_public = home_only.is_none() || observed.public.is_hosted;
    Forwarding {
        local: home_only.map(|home| home.networks.clone()),
        apps: if are_all_public {
            app_ranges(observed).to_vec()
        } else {
            observed.public_app_subnets.clone()
        },
        // A VPS treats every visitor as coming from the internet.
        socket: find_server_socket(observed).filter(|_| !observed.public.is_hosted),
    }
}

fn trusted_proxies(observed: &RouteObservation) -> Vec<String> {
    let of_apps = Vec::from_iter(app_ranges(observed).iter().filter_map(|range| parse_network(range)));
    observed.home.spec.trusted_networks_without(&of_apps).iter().map(ToString::to_string).collect()
}

/// `None` unless the issuer is served through the user's own reverse proxy.
fn issuer_callers(observed: &RouteObservation) -> Option<IssuerCallers> {
    let host = observed.home.spec.own_proxy()?.host;
    let mut routes = observed.system_routes.iter();
    let is_served =
        routes.any(|route| matches!(route.action, RouteAction::Issuer { .. }) && route.hosts.contains(&host));
    is_served.then(|| IssuerCallers { networks: trusted_proxies(observed), host })
}

/// On a VPS, every name in the Domain is served. Apps still need HTTP and `.local` names for their granted calls.
fn hosted(
    desired: &[Desired<Route>],
    observed: &RouteObservation,
    mut networks: Vec<String>,
    outdated: &BTreeSet<String>,
) -> HomeOnly {
    networks.extend_from_slice(app_ranges(observed));
    let networks = IpNet::aggregate(&networks.iter().filter_map(|it| parse_network(it)).collect());
    let of_routes = desired.iter().filter_map(|route| observed.aliases.find(&route.object.spec.hosts));
    let hosts = BTreeSet::from_iter(of_routes.chain(observed.aliases.find(&[DASHBOARD_HOST.into()])));
    HomeOnly {
        networks: networks.iter().map(ToString::to_string).collect(),
        public_hosts: hosts.difference(outdated).cloned().collect(),
        socket: None,
        is_hosted: true,
        issuer: None,
    }
}

/// An app may use the port of a route if it may call one of its hosts.
fn port_route(desired: &Desired<Route>, observed: &RouteObservation) -> Option<PortRoute> {
    let port = port(&desired.object).filter(|port| !observed.blocked_ports.taken.contains(port))?;
    let action = match desired.is_held && !observed.proxy.has_lost_routes() {
        true => find(&observed.proxy, port).filter(|it| !observed.is_refused(&it.action))?.action.clone(),
        false => proxy_route(desired, observed).action,
    };
    let (ranges, allowed) = observed.system_routes.iter().find_map(|route| match &route.action {
        RouteAction::RefuseApps { ranges, allowed } => Some((ranges, allowed)),
        _ => None,
    })?;
    let hosts = observed.aliases.extend(&desired.object.spec.hosts);
    Some(PortRoute {
        port,
        action,
        refused: ranges.clone(),
        allowed: app_access::callers(allowed, &hosts),
        hosts,
    })
}

pub(super) fn report(status: &mut RouteStatus, route: &Route, observed: &RouteObservation) {
    let port = port(route).filter(|_| !observed.public.is_hosted);
    let BlockedPorts { taken, firewalled } = &observed.blocked_ports;
    status.port_problem = match port {
        Some(port) if taken.contains(&port) => {
            Some(text!(WebPortTaken, "port {port} is in use by another program; stop that program"))
        }
        Some(port) if firewalled.contains(&port) => {
            Some(text!(WebPortFirewalled, "the firewall is blocking port {port}; run `ufw allow {port}/tcp`"))
        }
        _ => None,
    };
    let is_served = |port: &u16| status.port_problem.is_none() && find(&observed.proxy, *port).is_some();
    status.port = port.filter(is_served).map(i32::from);
    status.domain_host =
        observed.aliases.find(&route.spec.hosts).filter(|_| observed.proxy.listeners.wildcard.is_some());
    let home_only = observed.proxy.listeners.home_only.as_ref();
    let host = status.domain_host.as_ref().filter(|host| observed.public.hosts.contains_key(*host));
    status.exposed = home_only.zip(host).is_some_and(|(it, host)| it.public_hosts.contains(host));
    status.at_home_only = home_only.is_some_and(|it| !it.is_hosted) && !status.exposed;
    status.https_problem = observed.proxy.https_problem.as_ref().map(Text::detail);
}
