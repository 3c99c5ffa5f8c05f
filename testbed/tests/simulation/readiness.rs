//! An app is ready when it works: soon after its health check passes or its port answers, and not before.

use std::collections::BTreeMap;
use std::time::Duration;

use hearth_backends::containers::ImageDefaults;
use hearth_fake::{Backend, Behaviour, Op};
use hearth_kinds::container::HealthCheck;
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use crate::manifests::{app, page, with};
use crate::simulation::Simulation;

mod deadlines;
mod diagnosis;

const WEB: &str = "hearth_household_notes-web";

fn started(seed: u64) -> Simulation {
    let mut simulation = Simulation::new(seed);
    simulation.start();
    wait(&mut simulation, 30);
    simulation
}

fn wait(simulation: &mut Simulation, seconds: u64) {
    simulation.wait(Duration::from_secs(seconds)).unwrap();
}

fn image(version: u8) -> String {
    format!("registry.home/web:{version}")
}

/// A service without a health check.
fn unchecked(version: u8) -> Value {
    json!({ "image": image(version), "expose": ["8080"], "volumes": ["./data:/data"] })
}

fn checked_every(interval: &str, version: u8) -> Value {
    let mut service = unchecked(version);
    service["healthcheck"] = json!({ "test": ["CMD", "check"], "interval": interval });
    service
}

fn notes(web: &Value) -> Value {
    app("notes", &json!({ "web": web }))
}

fn listens_after(seconds: u64) -> Behaviour {
    Behaviour::ListensAfter { after: Duration::from_secs(seconds) }
}

fn status(simulation: &Simulation, kind: &str, name: &str) -> Value {
    simulation.store().get(&key(kind, name)).unwrap().status().clone()
}

fn visit(simulation: &Simulation) -> u16 {
    simulation.machine.http_get("notes.local").status
}

/// After this time the app has this summary, and its address this status code.
#[track_caller]
fn expect_after(simulation: &mut Simulation, seconds: u64, summary: &str, code: u16) {
    wait(simulation, seconds);
    let found = (status(simulation, "App", "notes")["summary"].clone(), visit(simulation));
    assert_eq!(found, (summary.into(), code), "{}", simulation.describe_objects());
}

/// After this time the update is in this phase. Returns its message.
#[track_caller]
fn expect_update(simulation: &mut Simulation, seconds: u64, phase: &str) -> String {
    wait(simulation, seconds);
    let update = status(simulation, "App", "notes")["update"].take();
    assert_eq!(update["phase"], phase, "{update}\n{}", simulation.describe_objects());
    update["message"].as_str().unwrap_or_default().to_owned()
}

fn installed(seed: u64, app: &Value) -> Simulation {
    let mut simulation = started(seed);
    simulation.apply(app);
    expect_after(&mut simulation, 20, "Ready", 200);
    simulation
}

/// The different status codes that visitors get during this time, in their order.
fn watch_visits(simulation: &mut Simulation, seconds: u64) -> Vec<u16> {
    let mut codes = Vec::new();
    simulation.after(Duration::from_secs(seconds), |_| {});
    while simulation.has_timers() {
        simulation.step();
        codes.push(visit(simulation));
    }
    codes.dedup();
    codes
}

#[test]
fn rare_check_delays_no_install_restart_or_reboot() {
    let mut simulation = installed(1, &notes(&checked_every("15m", 1)));
    simulation.machine.set_behaviour(WEB, listens_after(20));
    simulation.machine.kill(WEB);
    expect_after(&mut simulation, 15, "Progressing", 503);
    expect_after(&mut simulation, 10, "Ready", 200);

    simulation.crash();
    simulation.machine.cut_power();
    simulation.start();
    expect_after(&mut simulation, 15, "Progressing", 503);
    expect_after(&mut simulation, 15, "Ready", 200);

    // A restart of the server alone does not close the app.
    simulation.crash();
    simulation.start();
    assert_eq!(watch_visits(&mut simulation, 20), [200]);
}

#[test]
fn rare_check_of_an_image_delays_no_dependent_service() {
    let mut simulation = started(2);
    let check = HealthCheck {
        test: vec!["CMD".into(), "check".into()],
        interval_seconds: 900,
        ..HealthCheck::disabled()
    };
    let defaults =
        ImageDefaults { command: vec!["run".into()], health_check: Some(check), ..ImageDefaults::default() };
    simulation.machine.add_image("registry.home/db:1", defaults, BTreeMap::new()).unwrap();
    simulation.machine.set_behaviour("registry.home/db:1", listens_after(30));
    let mut web = unchecked(1);
    web["depends_on"] = json!({ "db": { "condition": "service_healthy" } });
    simulation.apply(&app("notes", &json!({ "web": web, "db": { "image": "registry.home/db:1" } })));
    expect_after(&mut simulation, 25, "Progressing", 503);
    expect_after(&mut simulation, 20, "Ready", 200);
}

#[test]
fn docker_still_reports_a_failure_after_an_early_check() {
    let mut simulation = installed(3, &notes(&checked_every("1m", 1)));
    simulation.machine.set_behaviour(WEB, Behaviour::Unhealthy);
    expect_after(&mut simulation, 240, "Degraded", 200);
}

#[test]
#[ignore = "long"]
fn long_late_app_opens_before_docker_checks_again() {
    let mut web = checked_every("5m", 1);
    web["healthcheck"]["retries"] = 1.into();
    let mut simulation = started(4);
    simulation.machine.set_behaviour(WEB, listens_after(330));
    simulation.apply(&notes(&web));
    expect_after(&mut simulation, 320, "Failed", 503);
    expect_after(&mut simulation, 30, "Ready", 200);
    expect_after(&mut simulation, 900, "Ready", 200);
}

#[test]
fn update_is_committed_only_if_its_rare_check_passes() {
    let mut simulation = installed(5, &notes(&checked_every("15m", 1)));
    simulation.apply(&notes(&checked_every("15m", 2)));
    expect_update(&mut simulation, 30, "Succeeded");
    // Its port answers, which must not count.
    simulation.machine.set_behaviour(&image(3), Behaviour::Unhealthy);
    simulation.apply(&notes(&checked_every("15m", 3)));
    expect_update(&mut simulation, 160, "RolledBack");
    // Its check passes just before each crash.
    simulation.machine.set_behaviour(&image(4), Behaviour::Exits { after: Duration::from_secs(3), code: 1 });
    simulation.apply(&notes(&checked_every("15m", 4)));
    expect_update(&mut simulation, 160, "RolledBack");
    assert_eq!(visit(&simulation), 200);
}

#[test]
fn replaced_container_is_not_closed_once_it_answers() {
    for seed in 1..=2 {
        let mut web = checked_every("15m", 1);
        let mut simulation = installed(seed, &notes(&web));
        simulation.machine.set_behaviour(WEB, Behaviour::HealthyAfter { after: Duration::from_secs(10) });
        web["environment"] = json!({ "THEME": "dark" });
        simulation.apply(&notes(&web));
        assert_eq!(watch_visits(&mut simulation, 30), [200, 503, 200], "seed {seed}");

        // Requests also wait for a container that takes longer to open its port.
        simulation.machine.set_behaviour(WEB, listens_after(15));
        web["environment"] = json!({ "THEME": "light" });
        simulation.apply(&notes(&web));
        assert_eq!(watch_visits(&mut simulation, 30), [200, 503, 200], "seed {seed}");
    }
}

#[test]
fn app_without_a_check_is_ready_when_its_port_answers() {
    let mut simulation = started(6);
    simulation.machine.set_behaviour(WEB, listens_after(200));
    simulation.apply(&notes(&unchecked(1)));
    expect_after(&mut simulation, 60, "Progressing", 503);
    expect_after(&mut simulation, 100, "Failed", 503);
    let message = status(&simulation, "App", "notes")["message"].to_string();
    assert!(message.contains("port 8080"), "{message}");
    expect_after(&mut simulation, 60, "Ready", 200);
}

#[test]
fn update_that_never_listens_is_rolled_back() {
    let mut simulation = installed(7, &notes(&unchecked(1)));
    for version in [2, 3] {
        simulation.machine.set_behaviour(&image(version), Behaviour::Unresponsive);
    }
    simulation.apply(&notes(&unchecked(2)));
    assert!(expect_update(&mut simulation, 160, "RolledBack").contains("port 8080"));
    assert_eq!(visit(&simulation), 200);

    // It also exits now and then, too rarely for a crash loop. That does not use the time for migrations.
    simulation.apply(&with(notes(&unchecked(3)), &json!({ "migrationDeadlineSeconds": 7200 })));
    for _ in 0..8 {
        wait(&mut simulation, 25);
        simulation.machine.exit(WEB, 1);
    }
    assert!(expect_update(&mut simulation, 30, "RolledBack").contains("port 8080"));
    assert_eq!(visit(&simulation), 200);
}

#[test]
fn app_that_ran_before_its_port_was_known_keeps_working() {
    let mut simulation = started(8);
    simulation.machine.set_behaviour(WEB, Behaviour::Unresponsive);
    let bot = |version| notes(&json!({ "image": image(version), "volumes": ["./data:/data"] }));
    simulation.apply(&bot(1));
    expect_after(&mut simulation, 20, "Ready", 404);

    // After an upgrade of Hearth, every running app gets its port in the same way.
    let before = status(&simulation, "Container", "notes-web")["containerId"].take();
    let revision = status(&simulation, "App", "notes")["revision"].take();
    simulation.apply(&with(bot(1), &json!({ "mainPort": 8080 })));
    expect_after(&mut simulation, 200, "Ready", 502);
    assert_eq!(status(&simulation, "Container", "notes-web")["containerId"], before);
    let app = status(&simulation, "App", "notes");
    assert_eq!(app["revision"], revision);
    assert!(app["warnings"].to_string().contains("Port 8080"), "{app}");

    simulation.apply(&with(bot(2), &json!({ "mainPort": 8080 })));
    expect_update(&mut simulation, 30, "Succeeded");
}

#[test]
fn failed_app_recovers_by_a_stop_and_a_start() {
    let mut simulation = started(9);
    let app = notes(&checked_every("2s", 1));
    simulation.machine.set_behaviour(WEB, Behaviour::Unhealthy);
    simulation.apply(&app);
    expect_after(&mut simulation, 150, "Failed", 503);
    simulation.apply(&with(app.clone(), &json!({ "state": "Stopped" })));
    wait(&mut simulation, 10);
    simulation.machine.set_behaviour(WEB, listens_after(60));
    simulation.apply(&app);
    // The deadline starts again.
    expect_after(&mut simulation, 40, "Progressing", 503);
    expect_after(&mut simulation, 40, "Ready", 200);
}

#[test]
fn first_app_is_not_degraded_while_the_proxy_starts() {
    let mut simulation = Simulation::new(10);
    simulation.faults = Box::new(|operation| match operation {
        Operation::Call(Op::CreateContainer, name) if name.ends_with("caddy") => {
            Fault::Slow(Duration::from_secs(15))
        }
        _ => Fault::None,
    });
    simulation.start();
    simulation.apply(&page("notes"));
    simulation.checker = Some(Box::new(|observation| {
        let app = observation.store.get(&key("App", "notes")).unwrap();
        if app.status()["summary"] == "Degraded" { Err(app.status().to_string()) } else { Ok(()) }
    }));
    wait(&mut simulation, 10);
    assert_eq!(status(&simulation, "Route", "notes")["message"], "Waiting for the reverse proxy to start");
    expect_after(&mut simulation, 30, "Ready", 200);

    // One that has had its time is reported.
    simulation.checker = None;
    simulation.machine.set_backend_unreachable(Backend::Proxy, true);
    simulation.apply(&page("second"));
    wait(&mut simulation, 30);
    assert_eq!(status(&simulation, "App", "second")["summary"], "Degraded");
}
