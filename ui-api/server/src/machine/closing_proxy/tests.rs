use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::containers::ObservedContainer;
use hearth_backends::host::{ClientConnection, Device, Listener, ProxyConnection};
use hearth_backends::proxy::{AccessCheck, AllowedHosts, HomeOnly, Listeners, ProxyRoute, RouteAction};
use hearth_backends::{BackendError, Host, Proxy};
use hearth_kinds::permissions::Protocol;
use tokio::sync::mpsc;

use super::ClosingProxy;
use super::closings::{Rules, plan};

type Config = (Vec<ProxyRoute>, Listeners);

const CLIENTS: [(&str, &str); 4] = [
    ("lan", "192.168.1.9"),
    ("office", "198.51.100.9"),
    ("stranger", "203.0.113.9"),
    ("caller", "10.89.3.2"),
];

/// `photos` is public, `notes` is on a joined machine, and `caller` may call both.
fn config() -> Config {
    let route = |id: &str, action| ProxyRoute { id: id.into(), hosts: vec![id.into()], action };
    let hosts = ["caller", "notes", "photos"].map(String::from).into();
    let allowed = vec![AllowedHosts { subnet: "10.89.3.0/24".into(), hosts }];
    let routes = vec![
        route("apps", RouteAction::RefuseApps { ranges: vec!["10.89.0.0/16".into()], allowed }),
        route("photos", RouteAction::ReverseProxy { address: "10.89.1.2:80".into() }),
        route(
            "notes",
            RouteAction::Balanced { sockets: vec!["/run/hearth/notes".into()], html: String::new() },
        ),
        route("caller", RouteAction::ReverseProxy { address: "10.89.3.2:80".into() }),
    ];
    let home = HomeOnly {
        networks: ["10.0.0.0/8", "192.168.0.0/16", "198.51.100.0/24"].map(String::from).into(),
        public_hosts: vec!["photos".into()],
        socket: None,
        is_hosted: false,
        issuer: None,
    };
    (routes, Listeners { home_only: Some(home), ..Listeners::default() })
}

fn changed(change: impl FnOnce(&mut Vec<ProxyRoute>, &mut Option<HomeOnly>)) -> Config {
    let (mut routes, mut listeners) = config();
    change(&mut routes, &mut listeners.home_only);
    (routes, listeners)
}

/// The names of the clients and upstreams whose connections are closed.
fn closed(old: &Config, new: &Config) -> String {
    let client = |(name, address): (&'static str, &str)| {
        let peer = SocketAddr::new(address.parse().unwrap(), 50_000);
        (name, ProxyConnection::Client(ClientConnection { peer, port: 443 }))
    };
    let mut open = Vec::from(CLIENTS.map(client));
    open.push(("photos", ProxyConnection::Upstream("10.89.1.2:80".parse().unwrap())));
    open.push(("notes", ProxyConnection::Socket("notes".into())));
    let connections = Vec::from_iter(open.iter().map(|(_, connection)| connection.clone()));
    let closings =
        plan(&Rules { routes: &old.0, listeners: &old.1 }, &Rules { routes: &new.0, listeners: &new.1 });
    let lost = Vec::from_iter(closings.iter().flat_map(|closing| closing.select(&connections)));
    Vec::from_iter(open.iter().filter(|(_, it)| lost.contains(it)).map(|(name, _)| *name)).join(" ")
}

fn protect(route: &mut ProxyRoute) {
    let check = AccessCheck { socket: "/api".into(), route_uid: route.id.clone(), exempt: Vec::new() };
    route.action = RouteAction::Protected { check, action: Box::new(route.action.clone()) };
}

fn keep_grants(routes: &mut [ProxyRoute], kept: &[&str]) {
    if let RouteAction::RefuseApps { allowed, .. } = &mut routes[0].action {
        allowed[0].hosts.retain(|host| kept.contains(&host.as_str()));
    }
}

#[test]
fn restrictions_close_only_their_connections() {
    for (restricted, expected) in [
        (changed(|_, home| drop(home.as_mut().unwrap().networks.pop())), "office"),
        (changed(|_, home| home.as_mut().unwrap().public_hosts.clear()), "photos"),
        (changed(|routes, _| protect(&mut routes[1])), "photos"),
        (changed(|routes, _| protect(&mut routes[2])), "notes"),
        (changed(|routes, _| drop(routes.remove(2))), "notes"),
        (changed(|routes, _| keep_grants(routes, &["caller", "photos"])), "notes"),
        (changed(|routes, _| keep_grants(routes, &["caller"])), "caller"),
    ] {
        assert_eq!(closed(&config(), &restricted), expected);
        assert_eq!(closed(&restricted, &config()), "", "the reverse only adds access");
        assert_eq!(closed(&restricted, &restricted), "");
    }
    let everybody = changed(|_, home| *home = None);
    assert_eq!(
        (closed(&everybody, &config()), closed(&config(), &everybody)),
        ("stranger".into(), String::new())
    );
}

/// A proxy with one client of `notes`. It reports what is closed, and is unavailable without a receiver for that.
struct Sockets(mpsc::UnboundedSender<Vec<ProxyConnection>>);

#[async_trait]
impl Host for Sockets {
    async fn list_proxy_connections(&self) -> Result<Vec<ProxyConnection>, BackendError> {
        let client = ClientConnection { peer: ([192, 168, 1, 9], 50_000).into(), port: 80 };
        Ok(vec![ProxyConnection::Client(client), ProxyConnection::Socket("notes".into())])
    }

    async fn close_proxy_connections(&self, connections: &[ProxyConnection]) -> Result<(), BackendError> {
        self.0.send(connections.to_vec()).map_err(|_| BackendError::Unavailable("no agent".into()))
    }

    async fn listeners(&self) -> Result<Vec<Listener>, BackendError> {
        Ok(Vec::new())
    }

    async fn container_listeners(&self, _: &ObservedContainer) -> Result<Vec<Listener>, BackendError> {
        Ok(Vec::new())
    }

    async fn find_program(&self, _: u16, _: Protocol) -> Result<Option<String>, BackendError> {
        Ok(None)
    }

    async fn is_firewalled(&self, _: u16, _: Protocol) -> Result<bool, BackendError> {
        Ok(false)
    }

    async fn lan_addresses(&self) -> Result<Vec<Ipv4Addr>, BackendError> {
        Ok(Vec::new())
    }

    async fn find_devices(&self, _: &str) -> Result<Vec<Device>, BackendError> {
        Ok(Vec::new())
    }
}

#[tokio::test]
async fn next_server_completes_an_interrupted_closing() {
    let folder = tempfile::tempdir().unwrap();
    let machine = Arc::new(hearth_fake::Machine::new(Arc::new(hearth_engine::SystemClock::start())));
    let start = || {
        let (sender, closed) = mpsc::unbounded_channel();
        (ClosingProxy::start(machine.clone(), Arc::new(Sockets(sender)), folder.path().join("file")), closed)
    };
    let (first, unavailable) = start();
    drop(unavailable);
    // The app shows a page when it is restricted, but its connections are still open.
    let page = |routes: &mut Vec<ProxyRoute>| {
        routes[2].action = RouteAction::StaticPage { status: 503, html: String::new() }
    };
    let restricted = changed(|routes, _| {
        page(routes);
        protect(&mut routes[2]);
    });
    for (routes, listeners) in [config(), changed(|routes, _| page(routes)), restricted] {
        first.reset(&routes, &listeners).await.unwrap();
    }
    drop(first);
    let (_next, mut closed) = start();
    let closed = tokio::time::timeout(std::time::Duration::from_secs(20), closed.recv()).await.unwrap();
    assert_eq!(closed, Some(vec![ProxyConnection::Socket("notes".into())]));
}
