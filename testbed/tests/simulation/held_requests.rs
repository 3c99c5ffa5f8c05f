//! Requests wait during maintenance. The fake proxy has no server to wait for, so it responds to a held request with 503,
//! and with 502 to a request that reaches no container.

use std::time::Duration;

use hearth_backends::proxy::RouteAction;
use hearth_fake::Behaviour;
use hearth_meta::labels::RESTART_REQUESTED_AT;
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::addresses::action;
use crate::machines::{home, wait_until_ready};
use crate::manifests::{app, with};
use crate::simulation::Simulation;

const HOST: &str = "notes.local";

fn notes(version: u32, theme: &str) -> Value {
    let check = json!({ "test": ["CMD", "check"], "interval": "2s", "timeout": "5s", "retries": 3 });
    let web = json!({
        "image": format!("registry.home/web:{version}"),
        "expose": ["8080"],
        "environment": { "THEME": theme },
        "volumes": ["./data:/data"],
        "healthcheck": check,
    });
    app("notes", &json!({ "web": web }))
}

fn restarted() -> Value {
    let mut app = notes(1, "light");
    app["metadata"]["annotations"] = json!({ RESTART_REQUESTED_AT: "1" });
    app
}

fn installed() -> Simulation {
    let mut simulation = home(1, &[]);
    simulation.apply(&notes(1, "light"));
    wait_until_ready(&mut simulation);
    simulation
}

fn count_reloads(simulation: &Simulation) -> u64 {
    let writes = simulation.machine.writes();
    ["write proxy routes", "reset proxy routes"].iter().filter_map(|name| writes.get(*name)).sum()
}

fn is_held(simulation: &Simulation) -> bool {
    let route = simulation.store().get(&key("Route", "notes")).unwrap();
    simulation.machine.holds_requests(&format!("route-{}", route.uid()))
}

/// Returns the different status codes that visitors get during this time, in their order.
fn watch_visits(simulation: &mut Simulation, seconds: u64) -> Vec<u16> {
    let mut codes = vec![simulation.machine.http_get(HOST).status];
    simulation.after(Duration::from_secs(seconds), |_| {});
    while simulation.has_timers() {
        simulation.step();
        codes.push(simulation.machine.http_get(HOST).status);
    }
    codes.dedup();
    codes
}

#[test]
fn maintenance_holds_requests_without_a_reload() {
    let operations = [
        ("restart", restarted(), 30),
        ("settings change", notes(1, "dark"), 30),
        ("update", notes(2, "light"), 120),
        ("broken update", notes(3, "light"), 600),
    ];
    for (name, app, seconds) in operations {
        let mut simulation = installed();
        simulation.machine.set_behaviour("registry.home/web:3", Behaviour::Unhealthy);
        let reloads = count_reloads(&simulation);
        simulation.apply(&app);
        assert_eq!(watch_visits(&mut simulation, seconds), [200, 503, 200], "{name}");
        assert_eq!(count_reloads(&simulation), reloads, "{name}");
    }
}

#[test]
fn running_requests_delay_a_stop_only_briefly() {
    let mut simulation = installed();
    let Some(RouteAction::ReverseProxy { address }) = action(&simulation, HOST) else {
        panic!("no upstream")
    };
    simulation.machine.set_busy_upstreams(vec![address]);
    simulation.apply(&restarted());
    assert_eq!(watch_visits(&mut simulation, 3), [200, 503]);
    assert_eq!(simulation.store().get(&key("Container", "notes-web")).unwrap().spec()["power"], "Running");
    assert_eq!(watch_visits(&mut simulation, 30), [503, 200]);
}

#[test]
fn stopped_or_broken_app_holds_no_requests() {
    for app in [with(notes(1, "light"), &json!({ "state": "Stopped" })), restarted()] {
        let mut simulation = installed();
        let crash = Behaviour::Exits { after: Duration::ZERO, code: 1 };
        simulation.machine.set_behaviour("registry.home/web:1", crash);
        simulation.apply(&app);
        simulation.wait(Duration::from_secs(600)).unwrap();
        assert!(matches!(action(&simulation, HOST), Some(RouteAction::StaticPage { .. })));
        assert!(!is_held(&simulation));
    }
}
