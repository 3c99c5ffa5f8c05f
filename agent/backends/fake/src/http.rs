//! HTTP requests through the proxy to containers, from a browser in the household or from another container.

use std::net::{IpAddr, Ipv4Addr};

use hearth_backends::proxy::{Gate, ObservedRoute, ProxyRoute, RouteAction};
use hearth_kinds::home_network::parse_network;
use hearth_kinds::network::Subnet;
use hearth_meta::labels;

use crate::containers::record::Container;
use crate::machine::Machine;
use crate::manual_changes::Behaviour;
use crate::proxy::{CATCH_ALL_PAGE, StoredRoute};
use crate::state::State;

/// A browser on the machine itself.
const LOOPBACK: Ipv4Addr = Ipv4Addr::LOCALHOST;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HttpResponse {
    /// 0 if the proxy does not run.
    pub status: u16,
    /// The page, or the name of the container that responded.
    pub body: String,
    /// The name of the container that responded.
    pub container: Option<String>,
}

impl Machine {
    /// Adds an HTTP server outside of containers that answers every request with this body.
    pub fn add_http_server(&self, address: &str, body: &str) {
        self.update(|state| state.proxy.servers.insert(address.to_owned(), body.to_owned()));
    }

    /// Makes the proxy run in this container, like Hearth's Caddy: it responds only while the container runs, and loses its
    /// configuration on a restart. By default it always runs.
    pub fn set_proxy_container(&self, name: &str) {
        self.update(|state| state.proxy.container = Some(name.to_owned()));
    }

    /// Requests the page of a host through the proxy. The first matching route responds; a reverse proxy route forwards to
    /// the running container with this address.
    pub fn http_get(&self, host: &str) -> HttpResponse {
        self.read_state(|state| respond(state, host, LOOPBACK))
    }

    /// Requests the page at a port of the proxy, from this address.
    pub fn http_get_at_port(&self, port: u16, client: Ipv4Addr) -> HttpResponse {
        let is_from = |ranges: &[String]| ranges.iter().any(|range| contains(range, client));
        self.read_state(|state| {
            match state.proxy.ports.iter().find(|stored| stored.port == port && state.proxy_runs()) {
                None => page(0, ""),
                Some(stored) if is_from(&stored.refused) && !is_from(&stored.allowed) => page(403, ""),
                Some(_) if is_held(state, |gate| gate.port == Some(port)) => page(503, ""),
                Some(stored) => response_of(state, Some(stored.route.to_route()), client),
            }
        })
    }

    /// Like [`Machine::http_get`], but sent by a running container.
    pub fn http_get_from(&self, container: &str, host: &str) -> HttpResponse {
        self.read_state(|state| {
            let endpoints = state.container(container).map(|container| container.endpoints.values());
            let mut addresses =
                endpoints.into_iter().flatten().filter_map(|endpoint| endpoint.ip.parse().ok());
            respond(state, host, addresses.next().unwrap_or(LOOPBACK))
        })
    }

    /// Whether the requests at the hosts of this route wait.
    pub fn holds_requests(&self, route_id: &str) -> bool {
        self.read_state(|state| is_held(state, |gate| gate.port.is_none() && gate.route_id == route_id))
    }

    /// Gives exactly these upstreams, such as `10.89.1.2:80`, running requests.
    pub fn set_busy_upstreams(&self, upstreams: Vec<String>) {
        self.update(|state| state.proxy.busy_upstreams = upstreams);
    }

    /// The first route that matches a host, which may be the catch-all; `None` if there is none or the proxy does not run.
    pub fn route_for(&self, host: &str) -> Option<ObservedRoute> {
        self.read_state(|state| state.proxy_runs().then(|| find_route(state, host, LOOPBACK))?)
    }
}

fn page(status: u16, body: &str) -> HttpResponse {
    HttpResponse { status, body: body.to_owned(), container: None }
}

/// The fake machine has no server at which a request could wait, so a held request gets status 503.
fn is_held(state: &State, is_passed: impl Fn(&Gate) -> bool) -> bool {
    state.proxy.gates.iter().any(|gate| is_passed(gate) && state.proxy.holds.contains(&gate.route_id))
}

fn respond(state: &State, host: &str, client: Ipv4Addr) -> HttpResponse {
    if !state.proxy_runs() {
        // The connection is refused.
        return page(0, "");
    }
    response_of(state, find_route(state, host, client), client)
}

fn contains(range: &str, address: Ipv4Addr) -> bool {
    range.parse().is_ok_and(|range: Subnet| range.contains(address))
}

fn response_of(state: &State, route: Option<ObservedRoute>, client: Ipv4Addr) -> HttpResponse {
    let home = state.proxy.home_only.as_ref();
    let has_client =
        |network: &String| parse_network(network).is_some_and(|it| it.contains(&IpAddr::V4(client)));
    if home.is_some_and(|home| !home.networks.iter().any(has_client)) {
        return page(403, "");
    }
    match route {
        Some(ObservedRoute::Managed(route))
            if is_held(state, |gate| gate.port.is_none() && gate.route_id == route.id) =>
        {
            page(503, "")
        }
        Some(ObservedRoute::Managed(route)) => match route.action {
            RouteAction::StaticPage { status, html } => page(status, &html),
            RouteAction::ReverseProxy { address } => forward(state, &address),
            RouteAction::Device { address, .. } => match forward(state, &address.to_string()) {
                HttpResponse { status: 502, .. } => page(503, ""),
                response => response,
            },
            // A fake machine knows no other, so that always answers.
            RouteAction::Balanced { .. } => page(200, ""),
            RouteAction::Protected { check, action }
                if check.exempt.iter().any(|it| contains(it, client)) =>
            {
                response_of(
                    state,
                    Some(ObservedRoute::Managed(ProxyRoute { action: *action, ..route })),
                    client,
                )
            }
            // The fake machine has no server of Hearth.
            RouteAction::Protected { .. } => page(503, ""),
            RouteAction::Dashboard { .. } | RouteAction::Issuer { .. } => page(502, ""),
            RouteAction::RefuseApps { .. } => page(403, ""),
            RouteAction::Unchanged { .. } => page(200, ""),
        },
        Some(ObservedRoute::CatchAll) => page(404, CATCH_ALL_PAGE),
        // Without a matching route, Caddy returns 200 and an empty body (observed).
        Some(ObservedRoute::Other { .. }) | None => page(200, ""),
    }
}

fn find_route(state: &State, host: &str, client: Ipv4Addr) -> Option<ObservedRoute> {
    let is_for = |hosts: &[String]| hosts.iter().any(|own_host| own_host.eq_ignore_ascii_case(host));
    let is_from = |range: &String| contains(range, client);
    let answers = |route: &&StoredRoute| match route {
        StoredRoute::Page(_, hosts, ..)
        | StoredRoute::Forward(_, hosts, _)
        | StoredRoute::Device(_, hosts, ..)
        | StoredRoute::Balanced(_, hosts, ..) => is_for(hosts),
        StoredRoute::RefuseApps(_, ranges, allowed) => {
            ranges.iter().any(is_from)
                && !allowed.iter().any(|(subnet, hosts)| is_from(subnet) && is_for(hosts))
        }
        StoredRoute::Dashboard(_, hosts, _) => {
            is_for(hosts) || host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok()
        }
        StoredRoute::Protected(.., route) => {
            matches!(route.to_route(), ObservedRoute::Managed(route) if is_for(&route.hosts))
        }
        StoredRoute::CatchAll => true,
        // The fake's requests are all for the path `/`.
        StoredRoute::Issuer(..) | StoredRoute::Other(..) => false,
    };
    state.proxy.routes.iter().find(answers).map(StoredRoute::to_route)
}

fn forward(state: &State, address: &str) -> HttpResponse {
    if let Some(body) = state.proxy.servers.get(address) {
        return page(200, body);
    }
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host);
    let has_address = |container: &&Container| {
        // The fake does not know which ports a program opens, so any app on the host's network responds.
        let is_on_host =
            container.settings.host_network && container.settings.labels.contains_key(labels::APP);
        is_on_host && host == LOOPBACK.to_string()
            || container.endpoints.values().any(|endpoint| endpoint.ip == host)
    };
    let running = || state.containers.values().filter(|container| container.run.is_running());
    // Of the containers that share a network stack, one that joined it responds. A restart of the owner makes a new stack.
    let responder = running().find(has_address).and_then(|owner| {
        match running().find(|other| other.settings.network_of.as_ref() == Some(&owner.id)) {
            Some(user) => Some(user).filter(|user| user.run.running_since >= owner.run.running_since),
            None => Some(owner),
        }
    });
    match responder.filter(|container| !is_unresponsive(state, container)) {
        Some(container) => HttpResponse {
            status: 200,
            body: container.name.clone(),
            container: Some(container.name.clone()),
        },
        None => page(502, ""),
    }
}

pub(crate) fn is_unresponsive(state: &State, container: &Container) -> bool {
    let is_affected = |name_or_tag: &str| state.matches_name(container, name_or_tag);
    let age = state.now.elapsed.saturating_sub(container.run.running_since);
    state.behaviours.iter().any(|(name_or_tag, behaviour)| match behaviour {
        Behaviour::Unresponsive => is_affected(name_or_tag),
        Behaviour::ListensAfter { after } => age < *after && is_affected(name_or_tag),
        _ => false,
    })
}
