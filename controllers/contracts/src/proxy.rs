//! Contract tests of the backend that configures the reverse proxy (Caddy).
//!
//! The configuration consists of *base* settings, one route per app, and a final *catch-all* route for unknown hosts.
//! `reset` replaces all of it. `write` replaces the routes, but only if their `etag` is unchanged.
//!
//! An implementation provides a [`ProxyFixture`] and generates one test for each name of
//! [`proxy_contract_tests`](crate::proxy_contract_tests).
//!
//! Contract tests run against both the real backend and its in-memory fake.

use async_trait::async_trait;
use hearth_backends::proxy::{
    AllowedHosts, Listeners, ObservedProxy, ObservedRoute, ProxyRoute, RouteAction,
};
use hearth_backends::{BackendError, Proxy};

mod access;
mod holds;
mod ports;

use access::protected_route_is_closed_without_server;
use holds::{hold_closes_one_route_without_a_reload, hold_outlasts_the_configuration};
use ports::{port_answers_visitors_and_allowed_apps, taken_port_is_found_and_fails_write};

/// A reverse proxy without any configuration, and ways to tamper with it.
#[async_trait]
pub trait ProxyFixture: Send + Sync {
    fn proxy(&self) -> &dyn Proxy;

    /// Starts an HTTP server that responds to every request with [`UPSTREAM_BODY`], and returns its `host:port`.
    async fn start_upstream(&self) -> String;

    /// An address where nothing listens.
    async fn unreachable_address(&self) -> String;

    /// Requests `/` of a host through the proxy; returns the status and the body.
    async fn http_get(&self, host: &str) -> (u16, String);

    /// A port on which nothing listens.
    fn free_port(&self) -> u16;

    /// Makes another program listen on a port, and returns the port.
    async fn take_port(&self) -> u16;

    /// Requests `/` at a port of the proxy; returns the status.
    async fn status_at_port(&self, port: u16) -> u16;

    /// Changes the response of a route outside Hearth.
    async fn edit_route(&self, id: &str);

    /// Inserts a route that Hearth did not create before all others.
    async fn add_foreign_route(&self);

    /// Removes the whole configuration, as after a restart of the proxy.
    async fn clear_configuration(&self);

    async fn stop_proxy(&self);
}

pub const UPSTREAM_BODY: &str = "upstream here";

/// Calls a macro with the names of all tests.
#[macro_export]
macro_rules! proxy_contract_tests {
    ($callback:ident) => {
        $callback! {
            unconfigured_proxy_reports_base_problem
            reset_writes_base_and_routes
            reset_keeps_order_with_catch_all_last
            reset_without_routes_keeps_catch_all
            reset_restores_cleared_configuration
            reset_is_repeatable
            write_replaces_all_routes
            write_keeps_catch_all_last
            write_with_stale_etag_conflicts_and_changes_nothing
            write_after_manual_edit_conflicts
            etag_is_stable_without_changes
            etag_changes_with_routes
            write_of_same_routes_succeeds
            consecutive_writes_succeed
            static_page_returns_status_and_html
            static_page_keeps_template_braces
            route_matches_all_its_hosts
            host_match_ignores_case
            unknown_host_returns_not_found_page
            reverse_proxy_route_reaches_upstream
            unreachable_upstream_returns_bad_gateway
            reads_back_balanced_routes
            reads_back_routes_to_devices
            refuses_requests_of_apps_unless_allowed
            dashboard_route_matches_names_and_every_address
            port_answers_visitors_and_allowed_apps
            taken_port_is_found_and_fails_write
            protected_route_is_closed_without_server
            hold_closes_one_route_without_a_reload
            hold_outlasts_the_configuration
            edited_route_is_reported_as_other
            foreign_route_is_reported_as_other
            edited_route_can_be_kept
            rejects_invalid_routes_and_keeps_existing
            stopped_proxy_is_unavailable
        }
    };
}

use self::ProxyFixture as Fixture;
proxy_contract_tests!(define_suite);

fn page(id: &str, status: u16, html: &str) -> ProxyRoute {
    ProxyRoute {
        id: id.to_owned(),
        hosts: vec![format!("{id}.local")],
        action: RouteAction::StaticPage { status, html: html.to_owned() },
    }
}

fn forward(id: &str, address: &str) -> ProxyRoute {
    let action = RouteAction::ReverseProxy { address: address.to_owned() };
    ProxyRoute { id: id.to_owned(), hosts: vec![format!("{id}.local")], action }
}

/// Returns the routes that the proxy should report: the written routes, followed by the catch-all route.
fn expected_routes(routes: &[ProxyRoute]) -> Vec<ObservedRoute> {
    routes.iter().cloned().map(ObservedRoute::Managed).chain([ObservedRoute::CatchAll]).collect()
}

async fn read(fixture: &dyn ProxyFixture) -> ObservedProxy {
    fixture.proxy().read().await.expect("read succeeds")
}

async fn reset(fixture: &dyn ProxyFixture, routes: &[ProxyRoute]) -> ObservedProxy {
    fixture.proxy().reset(routes, &Listeners::default()).await.expect("reset succeeds");
    let observed = read(fixture).await;
    assert_eq!(observed.base_problem, None);
    assert_eq!(observed.routes, expected_routes(routes));
    observed
}

async fn write(fixture: &dyn ProxyFixture, routes: &[ProxyRoute], etag: &str) -> ObservedProxy {
    fixture.proxy().write(routes, &Listeners::default(), etag).await.expect("write succeeds");
    let observed = read(fixture).await;
    assert_eq!(observed.base_problem, None);
    assert_eq!(observed.routes, expected_routes(routes));
    observed
}

async fn unconfigured_proxy_reports_base_problem(fixture: &dyn ProxyFixture) {
    let observed = read(fixture).await;
    assert!(observed.base_problem.is_some(), "{observed:?}");
    assert_eq!(observed.routes, Vec::new());
}

async fn reset_writes_base_and_routes(fixture: &dyn ProxyFixture) {
    reset(fixture, &[page("a", 503, "soon")]).await;
}

async fn reset_keeps_order_with_catch_all_last(fixture: &dyn ProxyFixture) {
    reset(fixture, &[page("c", 200, "c"), page("a", 200, "a"), forward("b", "b:80")]).await;
}

async fn reset_without_routes_keeps_catch_all(fixture: &dyn ProxyFixture) {
    reset(fixture, &[]).await;
    assert_eq!(fixture.http_get("a.local").await.0, 404);
}

async fn reset_restores_cleared_configuration(fixture: &dyn ProxyFixture) {
    let routes = [page("a", 200, "a")];
    reset(fixture, &routes).await;
    fixture.clear_configuration().await;
    let observed = read(fixture).await;
    assert!(observed.base_problem.is_some(), "{observed:?}");
    assert_eq!(observed.routes, Vec::new());
    reset(fixture, &routes).await;
    assert_eq!(fixture.http_get("a.local").await, (200, "a".to_owned()));
}

async fn reset_is_repeatable(fixture: &dyn ProxyFixture) {
    let routes = [page("a", 200, "a")];
    let first = reset(fixture, &routes).await;
    let second = reset(fixture, &routes).await;
    assert_eq!(first, second);
}

async fn write_replaces_all_routes(fixture: &dyn ProxyFixture) {
    let observed = reset(fixture, &[page("a", 200, "a"), page("b", 200, "b")]).await;
    write(fixture, &[page("b", 503, "b updated"), page("c", 200, "c")], &observed.etag).await;
    assert_eq!(fixture.http_get("a.local").await.0, 404);
    assert_eq!(fixture.http_get("b.local").await, (503, "b updated".to_owned()));
    assert_eq!(fixture.http_get("c.local").await, (200, "c".to_owned()));
}

async fn write_keeps_catch_all_last(fixture: &dyn ProxyFixture) {
    let mut observed = reset(fixture, &[]).await;
    for count in [1, 3, 2, 0] {
        let routes: Vec<ProxyRoute> = (0..count).map(|n| page(&format!("r{n}"), 200, "here")).collect();
        observed = write(fixture, &routes, &observed.etag).await;
        assert_eq!(observed.routes.last(), Some(&ObservedRoute::CatchAll));
    }
}

async fn write_with_stale_etag_conflicts_and_changes_nothing(fixture: &dyn ProxyFixture) {
    let old = reset(fixture, &[]).await;
    let now = write(fixture, &[page("a", 200, "a")], &old.etag).await;
    let result = fixture.proxy().write(&[page("b", 200, "b")], &Listeners::default(), &old.etag).await;
    assert!(matches!(result, Err(BackendError::Conflict(_))), "{result:?}");
    assert_eq!(read(fixture).await, now);
}

async fn write_after_manual_edit_conflicts(fixture: &dyn ProxyFixture) {
    let routes = [page("a", 200, "a")];
    let old = reset(fixture, &routes).await;
    fixture.edit_route("a").await;
    let result = fixture.proxy().write(&routes, &Listeners::default(), &old.etag).await;
    assert!(matches!(result, Err(BackendError::Conflict(_))), "{result:?}");
    let now = read(fixture).await;
    write(fixture, &routes, &now.etag).await;
}

async fn etag_is_stable_without_changes(fixture: &dyn ProxyFixture) {
    let observed = reset(fixture, &[page("a", 200, "a")]).await;
    fixture.http_get("a.local").await;
    assert_eq!(read(fixture).await.etag, observed.etag);
}

async fn etag_changes_with_routes(fixture: &dyn ProxyFixture) {
    let old = reset(fixture, &[page("a", 200, "a")]).await;
    let now = write(fixture, &[page("a", 200, "b")], &old.etag).await;
    assert_ne!(now.etag, old.etag);
    fixture.edit_route("a").await;
    assert_ne!(read(fixture).await.etag, now.etag);
}

async fn write_of_same_routes_succeeds(fixture: &dyn ProxyFixture) {
    let routes = [page("a", 200, "a")];
    let observed = reset(fixture, &routes).await;
    write(fixture, &routes, &observed.etag).await;
}

async fn consecutive_writes_succeed(fixture: &dyn ProxyFixture) {
    let mut observed = reset(fixture, &[]).await;
    for n in 0..20_u16 {
        observed = write(fixture, &[page("a", 200, &format!("page {n}"))], &observed.etag).await;
        assert_eq!(fixture.http_get("a.local").await, (200, format!("page {n}")));
    }
}

async fn static_page_returns_status_and_html(fixture: &dyn ProxyFixture) {
    reset(fixture, &[page("a", 503, "<p>starting</p>"), page("b", 200, "<p>stopped</p>")]).await;
    assert_eq!(fixture.http_get("a.local").await, (503, "<p>starting</p>".to_owned()));
    assert_eq!(fixture.http_get("b.local").await, (200, "<p>stopped</p>".to_owned()));
}

async fn static_page_keeps_template_braces(fixture: &dyn ProxyFixture) {
    let html = r#"<style>p{color:red}</style>{env.PATH} {http.request.host} \{a\} \\ "quoted" ü {"#;
    reset(fixture, &[page("a", 200, html)]).await;
    assert_eq!(fixture.http_get("a.local").await, (200, html.to_owned()));
}

async fn route_matches_all_its_hosts(fixture: &dyn ProxyFixture) {
    let mut route = page("a", 200, "a");
    route.hosts = vec!["one.local".into(), "two.example.org".into()];
    reset(fixture, &[route]).await;
    for host in ["one.local", "two.example.org"] {
        assert_eq!(fixture.http_get(host).await, (200, "a".to_owned()));
    }
    assert_eq!(fixture.http_get("a.local").await.0, 404);
}

async fn host_match_ignores_case(fixture: &dyn ProxyFixture) {
    reset(fixture, &[page("a", 200, "a")]).await;
    assert_eq!(fixture.http_get("A.LOCAL").await, (200, "a".to_owned()));
}

async fn unknown_host_returns_not_found_page(fixture: &dyn ProxyFixture) {
    reset(fixture, &[page("a", 200, "a")]).await;
    let (status, html) = fixture.http_get("other.local").await;
    assert_eq!(status, 404);
    assert!(html.contains("<h1>"), "{html}");
}

async fn reverse_proxy_route_reaches_upstream(fixture: &dyn ProxyFixture) {
    let address = fixture.start_upstream().await;
    reset(fixture, &[page("b", 200, "b"), forward("a", &address)]).await;
    let (status, text) = fixture.http_get("a.local").await;
    assert_eq!(status, 200);
    assert!(text.contains(UPSTREAM_BODY), "{text}");
}

async fn unreachable_upstream_returns_bad_gateway(fixture: &dyn ProxyFixture) {
    let address = fixture.unreachable_address().await;
    reset(fixture, &[forward("a", &address)]).await;
    assert_eq!(fixture.http_get("a.local").await.0, 502);
}

async fn reads_back_routes_to_devices(fixture: &dyn ProxyFixture) {
    for (address, is_https) in [("127.0.0.2:80", false), ("127.0.0.2:5001", true)] {
        let action = RouteAction::Device { address: address.parse().expect("it is an address"), is_https };
        let route = ProxyRoute { action, ..forward("a", "") };
        reset(fixture, std::slice::from_ref(&route)).await;
        let observed = fixture.proxy().read().await.expect("the proxy answers");
        assert_eq!(observed.routes, [ObservedRoute::Managed(route), ObservedRoute::CatchAll]);
    }
}

async fn reads_back_balanced_routes(fixture: &dyn ProxyFixture) {
    for count in [1, 3] {
        let sockets = (0..count).map(|index| format!("/nowhere/app-{index}")).collect();
        let action = RouteAction::Balanced { sockets, html: "<p>{away}".into() };
        let route = ProxyRoute { action, ..forward("a", "") };
        reset(fixture, std::slice::from_ref(&route)).await;
        let observed = fixture.proxy().read().await.expect("the proxy answers");
        assert_eq!(observed.routes, [ObservedRoute::Managed(route), ObservedRoute::CatchAll]);
    }
}

/// The fixture's requests come from a loopback address, so the test treats loopback as an app's subnet.
async fn refuses_requests_of_apps_unless_allowed(fixture: &dyn ProxyFixture) {
    let refuse = |range: &str, hosts: &[&str]| {
        let hosts: Vec<String> = hosts.iter().map(|&host| host.to_owned()).collect();
        let allowed = vec![AllowedHosts { subnet: "127.0.0.0/24".to_owned(), hosts }];
        let action = RouteAction::RefuseApps { ranges: vec![range.to_owned()], allowed };
        ProxyRoute { id: "apps".to_owned(), hosts: Vec::new(), action }
    };
    let (a, b) = (page("a", 200, "a"), page("b", 200, "b"));
    reset(fixture, &[refuse("127.0.0.0/16", &["a.local"]), a.clone(), b.clone()]).await;
    let status = async |host: &str| fixture.http_get(host).await.0;
    assert_eq!([status("a.local").await, status("b.local").await, status("c.local").await], [200, 403, 403]);
    reset(fixture, &[refuse("10.89.0.0/16", &["a.local"]), a, b]).await;
    assert_eq!([status("a.local").await, status("b.local").await, status("c.local").await], [200, 200, 404]);
}

/// Nothing listens on the dashboard's socket, so requests that match its route fail.
async fn dashboard_route_matches_names_and_every_address(fixture: &dyn ProxyFixture) {
    let action = RouteAction::Dashboard { socket: "/run/hearth/none.sock".to_owned() };
    let dashboard = ProxyRoute { id: "home".to_owned(), hosts: vec!["home.local".to_owned()], action };
    reset(fixture, &[dashboard, page("a", 200, "a")]).await;
    for (host, status) in
        [("home.local", 502), ("192.0.2.7", 502), ("[2001:db8::7]", 502), ("a.local", 200), ("c.local", 404)]
    {
        assert_eq!(fixture.http_get(host).await.0, status, "{host}");
    }
}

async fn edited_route_is_reported_as_other(fixture: &dyn ProxyFixture) {
    reset(fixture, &[page("a", 200, "a"), page("b", 200, "b")]).await;
    fixture.edit_route("a").await;
    let observed = read(fixture).await;
    assert_eq!(observed.base_problem, None);
    let is_a =
        |route: &&ObservedRoute| matches!(route, ObservedRoute::Other { id: Some(id), .. } if id == "a");
    assert_eq!(observed.routes.iter().filter(is_a).count(), 1, "{observed:?}");
    assert!(observed.routes.contains(&ObservedRoute::Managed(page("b", 200, "b"))), "{observed:?}");
}

async fn foreign_route_is_reported_as_other(fixture: &dyn ProxyFixture) {
    let routes = [page("a", 200, "a")];
    reset(fixture, &routes).await;
    fixture.add_foreign_route().await;
    let observed = read(fixture).await;
    assert!(matches!(observed.routes.first(), Some(ObservedRoute::Other { .. })), "{observed:?}");
    assert_eq!(observed.routes.get(1..), Some(expected_routes(&routes).as_slice()));
    write(fixture, &routes, &observed.etag).await;
}

async fn edited_route_can_be_kept(fixture: &dyn ProxyFixture) {
    reset(fixture, &[page("a", 200, "a")]).await;
    fixture.edit_route("a").await;
    let edited = read(fixture).await;
    let Some(ObservedRoute::Other { config, .. }) = edited.routes.first() else { panic!("{edited:?}") };
    let action = RouteAction::Unchanged { config: config.clone() };
    let kept = ProxyRoute { id: "a".into(), hosts: Vec::new(), action };
    let routes = [kept, page("b", 200, "b")];
    fixture.proxy().write(&routes, &Listeners::default(), &edited.etag).await.expect("write succeeds");
    let expected =
        [edited.routes[0].clone(), ObservedRoute::Managed(page("b", 200, "b")), ObservedRoute::CatchAll];
    assert_eq!(read(fixture).await.routes, expected);
    fixture.proxy().reset(&routes, &Listeners::default()).await.expect("reset succeeds");
    assert_eq!(read(fixture).await.routes, expected);
}

async fn rejects_invalid_routes_and_keeps_existing(fixture: &dyn ProxyFixture) {
    let observed = reset(fixture, &[page("good", 200, "good")]).await;
    let mut hostless = page("a", 200, "a");
    hostless.hosts.clear();
    let mut placeholder = page("a", 200, "a");
    placeholder.hosts = vec!["{env.HOME}".into()];
    for routes in [
        vec![page("a", 200, "a"), page("a", 200, "b")],
        vec![hostless],
        vec![placeholder],
        vec![forward("a", "unix//run/other.sock")],
        vec![forward("a", "no-port")],
    ] {
        let result = fixture.proxy().write(&routes, &Listeners::default(), &observed.etag).await;
        assert!(matches!(result, Err(BackendError::Rejected(_))), "{routes:?}: {result:?}");
        let reset = fixture.proxy().reset(&routes, &Listeners::default()).await;
        assert!(matches!(reset, Err(BackendError::Rejected(_))), "{routes:?}: {reset:?}");
    }
    assert_eq!(read(fixture).await, observed);
    assert_eq!(fixture.http_get("good.local").await, (200, "good".to_owned()));
}

async fn stopped_proxy_is_unavailable(fixture: &dyn ProxyFixture) {
    let observed = reset(fixture, &[]).await;
    fixture.stop_proxy().await;
    let result = fixture.proxy().read().await;
    assert!(matches!(result, Err(BackendError::Unavailable(_))), "{result:?}");
    let result = fixture.proxy().write(&[], &Listeners::default(), &observed.etag).await;
    assert!(matches!(result, Err(BackendError::Unavailable(_))), "{result:?}");
    let reset = fixture.proxy().reset(&[], &Listeners::default()).await;
    assert!(matches!(reset, Err(BackendError::Unavailable(_))), "{reset:?}");
}
