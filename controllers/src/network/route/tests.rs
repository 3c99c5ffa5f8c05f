//! Tests the status of a Route (an app's entry in the reverse proxy), and the pages that Hearth serves itself. The
//! catch-all is the proxy's 404 route, so any route after it is unreachable. Updates of several Routes are tested in
//! the `testbed` crate.

use std::collections::BTreeMap;
use std::sync::Arc;

use hearth_backends::proxy::{
    AllowedHosts, Listeners, ObservedProxy, ObservedRoute, ProxyRoute, RouteAction,
};
use hearth_engine::controller::{Desired, Outcome, StepError, Unavailable};
use hearth_kinds::route::{Device, OwnAddresses, RouteMode, Splash, Upstream};
use hearth_kinds::{Route, RouteSpec};
use hearth_meta::condition::ConditionStatus;
use hearth_meta::{Reason, Summary, Text, Timestamp};

use super::describe::describe_change;
use super::splash::page;
use super::{RouteObservation, RouteStep, plan, proxy_route, report};

/// Builds a Route for `photos.local` with the UID `uid-1`.
fn desired(spec: RouteSpec) -> Desired<Route> {
    let mut route = Route::new("photos", RouteSpec { hosts: vec!["photos.local".into()], ..spec });
    route.metadata.namespace = Some("household".into());
    route.metadata.uid = Some("uid-1".into());
    Desired::timeless(Arc::new(route))
}

/// Builds the state of a proxy that has these routes. The only desired built-in route blocks calls between apps.
fn observe(routes: Vec<ObservedRoute>) -> RouteObservation {
    let action = RouteAction::RefuseApps { ranges: vec!["10.89.0.0/16".into()], allowed: Vec::new() };
    RouteObservation {
        proxy: ObservedProxy { etag: "t".into(), routes, ..ObservedProxy::default() },
        blocked_ports: super::listeners::BlockedPorts::default(),
        upstreams: BTreeMap::new(),
        remote: BTreeMap::new(),
        call_socket_folder: None,
        draining: Default::default(),
        own: OwnAddresses::new(None, [], []),
        home: hearth_kinds::HomeNetwork::new("home", hearth_kinds::HomeNetworkSpec::default()),
        aliases: Default::default(),
        public: Default::default(),
        http_port: 80,
        public_app_subnets: Vec::new(),
        system_routes: vec![ProxyRoute { id: "apps".into(), hosts: Vec::new(), action }],
    }
}

#[test]
fn served_route_is_ready_although_update_fails() {
    let mut desired = desired(RouteSpec::default());
    let step = RouteStep::Update {
        routes: Vec::new(),
        listeners: Listeners::default(),
        etag: "t".into(),
        change: Text::detail("changed"),
    };
    let error = StepError::new(Reason::StepFailed, Text::detail("the proxy rejected it"));
    let failed = Outcome::Failed { step, error, attempts: 9, next_try: Timestamp::UNIX_EPOCH };
    let status = |desired: &Desired<Route>, observed: Result<&RouteObservation, &Unavailable>| {
        let report = report(desired, observed, &failed);
        (report.conditions[0].status, report.status.common.summary)
    };

    let route = ObservedRoute::Managed(proxy_route(&desired, &observe(Vec::new())));
    let served = observe(vec![route.clone(), ObservedRoute::CatchAll]);
    let missing = observe(vec![ObservedRoute::CatchAll]);
    let unreachable = observe(vec![ObservedRoute::CatchAll, route]);
    let unavailable = Unavailable(Text::detail("no answer"));
    assert_eq!(status(&desired, Ok(&served)), (ConditionStatus::True, Some(Summary::Ready)));
    assert_eq!(status(&desired, Ok(&missing)), (ConditionStatus::False, Some(Summary::Failed)));
    assert_eq!(status(&desired, Ok(&unreachable)), (ConditionStatus::False, Some(Summary::Failed)));
    assert_eq!(status(&desired, Err(&unavailable)), (ConditionStatus::Unknown, Some(Summary::Degraded)));
    let Outcome::Failed { step, error, attempts, next_try } = failed.clone() else { return };
    let too_open = Outcome::Failed { step: RouteStep::Restrict(Box::new(step)), error, attempts, next_try };
    assert_eq!(report(&desired, Ok(&served), &too_open).conditions[0].status, ConditionStatus::False);
    desired.deleting = true;
    assert_eq!(status(&desired, Ok(&served)), (ConditionStatus::False, Some(Summary::Removing)));
}

#[test]
fn proxies_to_container_ip_after_route_that_blocks_apps() {
    let upstream = Upstream { container: "photos-web".into(), port: 8080 };
    let desired =
        [desired(RouteSpec { mode: RouteMode::Upstream, upstream: Some(upstream), ..RouteSpec::default() })];
    let mut observed = observe(Vec::new());
    let written = |observed: &RouteObservation| match plan(&desired, observed).steps.remove(0) {
        RouteStep::Update { routes, .. } => routes.into_iter().map(|route| route.action).collect::<Vec<_>>(),
        step => panic!("{step:?}"),
    };
    assert!(matches!(written(&observed)[1], RouteAction::StaticPage { .. }), "nothing to dial yet");
    observed.upstreams.insert("uid-1".into(), "10.89.4.2".parse().unwrap());
    let dialled = RouteAction::ReverseProxy { address: "10.89.4.2:8080".into() };
    assert_eq!(written(&observed), [observed.system_routes[0].action.clone(), dialled]);
}

#[test]
fn update_keeps_held_routes_as_they_are() {
    let named = |name: &str, is_held: bool| {
        let mut desired = Desired { is_held, ..desired(RouteSpec::default()) };
        Arc::make_mut(&mut desired.object).metadata.uid = Some(name.into());
        desired
    };
    let members = [named("edited", true), named("new", false), named("removed", true)];
    let edited = ObservedRoute::Other {
        id: Some("route-edited".into()),
        description: "by hand".into(),
        config: "{}".into(),
    };
    let mut observed = observe(vec![edited, ObservedRoute::CatchAll]);
    let written = |observed: &RouteObservation| match plan(&members, observed).steps.remove(0) {
        RouteStep::Update { routes, .. } | RouteStep::Reset { routes, .. } => routes,
        step @ (RouteStep::Restrict(_) | RouteStep::SetHolds(_)) => panic!("{step:?}"),
    };
    let action = RouteAction::Unchanged { config: "{}".into() };
    let kept = ProxyRoute { id: "route-edited".into(), hosts: Vec::new(), action };
    let refusing = observed.system_routes[0].clone();
    let (new, removed) = (proxy_route(&members[1], &observed), proxy_route(&members[2], &observed));
    assert_eq!(written(&observed), [refusing.clone(), kept.clone(), new.clone()]);
    // An upgrade may need other settings, and that ends no pause.
    observed.proxy.base_problem = Some("a setting is missing".into());
    assert_eq!(written(&observed), [refusing.clone(), kept, new.clone()]);
    // After a restart the proxy has no routes, which nobody wanted.
    observed.proxy.routes.clear();
    assert_eq!(written(&observed), [refusing, proxy_route(&members[0], &observed), new, removed]);
}

#[test]
fn leaves_out_only_listeners_whose_port_is_taken() {
    let routes = [19_001, 19_002].map(|port| desired(RouteSpec { port: Some(port), ..RouteSpec::default() }));
    let mut observed = observe(Vec::new());
    observed.blocked_ports.taken = vec![19_001];
    let all = super::listeners::plan(&routes, &observed);
    let Listeners { https_hosts, ports, .. } = &all;
    assert_eq!((https_hosts.len(), ports.len(), ports[0].port), (1, 1, 19_002));
    observed.proxy.https_problem = Some("another program uses port 443".into());
    assert_eq!(super::listeners::plan(&routes, &observed), Listeners { https_hosts: Vec::new(), ..all });
}

#[test]
fn describes_changes_of_routes() {
    let route = |id: &str, status| {
        let action = RouteAction::StaticPage { status, html: String::new() };
        ObservedRoute::Managed(ProxyRoute { id: id.into(), hosts: Vec::new(), action })
    };
    let desired = [route("a", 503), route("b", 503), ObservedRoute::CatchAll];
    let cases = [
        (vec![route("a", 503), ObservedRoute::CatchAll], "1 added"),
        (vec![route("c", 503), ObservedRoute::CatchAll], "2 added, 1 removed"),
        (vec![route("a", 503), route("b", 404), ObservedRoute::CatchAll], "changed"),
        (vec![ObservedRoute::CatchAll, route("a", 503)], "moved the catch-all route to the end"),
    ];
    for (observed, expected) in cases {
        assert_eq!(describe_change(&desired, &observed), expected);
    }
}

#[test]
fn pages_are_self_contained_and_escape_titles() {
    for splash in [Splash::Starting, Splash::Stopped, Splash::Failed] {
        let RouteAction::StaticPage { status, html } = page("<b>Photos</b>", Some(splash), None) else {
            panic!("a splash is a static page")
        };
        assert_eq!(status, 503);
        assert!(html.contains("http-equiv=\"refresh\""));
        assert!(!html.contains("http://") && !html.contains("https://"));
        assert!(!html.contains("<b>"), "{html}");
    }
}

#[test]
fn only_granted_apps_skip_the_sign_in() {
    let access = serde_json::from_value(serde_json::json!({ "who": "Household" })).unwrap();
    let mut observed = observe(Vec::new());
    let allowed = [("10.89.1.0/24", "photos.local"), ("10.89.2.0/24", "notes.local")]
        .map(|(subnet, host)| AllowedHosts { subnet: subnet.into(), hosts: vec![host.into()] });
    observed.system_routes[0].action =
        RouteAction::RefuseApps { ranges: Vec::new(), allowed: allowed.into() };
    let action = proxy_route(&desired(RouteSpec { access, ..RouteSpec::default() }), &observed).action;
    assert!(matches!(action, RouteAction::Protected { check, .. } if check.exempt == ["10.89.1.0/24"]));
}

#[test]
fn route_leads_to_a_device_only_if_that_is_another_one() {
    let device = Device { address: [192, 168, 1, 30].into(), port: 443, https: true };
    let route =
        desired(RouteSpec { mode: RouteMode::Upstream, device: Some(device), ..RouteSpec::default() });
    let with_addresses = |addresses: &[&str], routes: Vec<ObservedRoute>| {
        let mut observed = observe(routes);
        let status = observed.home.status.get_or_insert_default();
        status.machine_addresses = addresses.iter().map(ToString::to_string).collect();
        observed.own = OwnAddresses::new(Some(&observed.home), [], []);
        observed
    };
    let served = proxy_route(&route, &with_addresses(&["192.168.1.5/32"], Vec::new()));
    let address = "192.168.1.30:443".parse().unwrap();
    assert_eq!(served.action, RouteAction::Device { address, is_https: true });
    // The addresses of the machine are unknown, or the device's is one of them.
    for addresses in [&[][..], &["192.168.1.30/32"]] {
        let observed = with_addresses(addresses, vec![ObservedRoute::Managed(served.clone())]);
        for is_held in [false, true] {
            let planned =
                super::plan::planned_route(&Desired { is_held, ..route.clone() }, &observed).unwrap();
            assert!(matches!(planned.action, RouteAction::StaticPage { status: 503, .. }), "{addresses:?}");
        }
    }
}
