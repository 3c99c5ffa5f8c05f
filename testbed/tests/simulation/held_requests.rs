//! Requests wait during maintenance. The fake proxy has no server to wait for, so it responds to a held request with 503,
//! and with 502 to a request that reaches no container.

use std::time::Duration;

use hearth_backends::proxy::RouteAction;
use hearth_backends::volumes::DataDir;
use hearth_engine::Clock;
use hearth_fake::{Behaviour, FILMS_UUID};
use hearth_meta::labels::{RESTART_REQUESTED_AT, ROLLBACK};
use hearth_simulation::crash::{Change, CrashPoint, for_each_crash};
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::addresses::action;
use crate::machines::{home, on, wait_until_ready};
use crate::manifests::{app, object, secret, with};
use crate::simulation::Simulation;

const HOST: &str = "notes.local";
const BROKEN_IMAGE: &str = "registry.home/web:3";
/// The broken version writes this file into its data directory.
const BROKEN_FILE: &str = "broken";
/// Longer than any operation takes, including the rollback of a broken update.
const OPERATION_SECONDS: u64 = 150;

fn notes(version: u32, theme: &str) -> Value {
    let check = json!({ "test": ["CMD", "check"], "interval": "2s", "timeout": "5s", "retries": 3 });
    let web = json!({
        "image": format!("registry.home/web:{version}"),
        "expose": ["8080"],
        "environment": { "THEME": theme, "DOOR": "${DOOR}" },
        "volumes": ["./data:/data"],
        "healthcheck": check,
    });
    let values =
        json!([{ "name": "DOOR", "valueFrom": { "secretKeyRef": { "name": "door", "key": "word" } } }]);
    with(app("notes", &json!({ "web": web })), &json!({ "values": values, "healthDeadlineSeconds": 60 }))
}

fn restarted() -> Value {
    let mut app = notes(1, "light");
    app["metadata"]["annotations"] = json!({ RESTART_REQUESTED_AT: "1" });
    app
}

fn installed() -> Simulation {
    install(home(1, &[]))
}

fn install(mut simulation: Simulation) -> Simulation {
    simulation.apply(&secret("sesame"));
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
fn hold_ends_without_waiting_for_other_route_changes() {
    let mut simulation = installed();
    simulation.apply(&restarted());
    let mode = |it: &Simulation| it.store().get(&key("Route", "notes")).unwrap().spec()["mode"].clone();
    while !is_held(&simulation) || mode(&simulation) == "Hold" {
        simulation.step();
    }
    let reopened_at = simulation.clock.elapsed();
    while is_held(&simulation) {
        simulation.step();
    }
    let delay = simulation.clock.elapsed().saturating_sub(reopened_at);
    assert!(delay < Duration::from_millis(150), "{delay:?}");
}

#[derive(Clone, Copy, Debug)]
enum Maintenance {
    Restart,
    SettingsChange,
    SecretChange,
    Update,
    BrokenUpdate,
    Rollback,
    Backup,
    DiskMove,
}

impl Maintenance {
    const ALL: [Self; 8] = [
        Self::Restart,
        Self::SettingsChange,
        Self::SecretChange,
        Self::Update,
        Self::BrokenUpdate,
        Self::Rollback,
        Self::Backup,
        Self::DiskMove,
    ];

    /// Returns a server with the app, and the object that starts the operation.
    fn prepare(self) -> (Simulation, Value) {
        let mut simulation =
            if matches!(self, Self::DiskMove) { install(home_with_disk()) } else { installed() };
        simulation.machine.set_behaviour(BROKEN_IMAGE, Behaviour::Unhealthy);
        simulation.machine.write_on_start(BROKEN_IMAGE, BROKEN_FILE, "yes");
        let request = match self {
            Self::Restart => restarted(),
            Self::SettingsChange => notes(1, "dark"),
            Self::SecretChange => secret("changed"),
            Self::Update => notes(2, "light"),
            Self::BrokenUpdate => notes(3, "light"),
            Self::Rollback => {
                let mut app = notes(2, "light");
                simulation.apply(&app);
                simulation.wait(Duration::from_secs(OPERATION_SECONDS)).unwrap();
                let updated = simulation.store().get(&key("App", "notes")).unwrap();
                app["metadata"]["annotations"] =
                    json!({ ROLLBACK: updated.status()["update"]["fromRevision"] });
                app
            }
            Self::Backup => {
                let target = json!({ "folder": "/mnt/nas", "suspend": true });
                simulation.apply(&object("BackupTarget", "nas", &target));
                simulation.wait(Duration::from_secs(10)).unwrap();
                object("Backup", "first", &json!({ "target": "nas" }))
            }
            Self::DiskMove => with(notes(1, "light"), &json!({ "storage": "tank" })),
        };
        (simulation, request)
    }
}

fn home_with_disk() -> Simulation {
    let mut simulation = Simulation::split(1);
    simulation.start();
    simulation.apply(&object("Disk", "tank", &json!({ "uuid": FILMS_UUID })));
    simulation.wait(Duration::from_secs(90)).unwrap();
    simulation.approve_grants().unwrap();
    simulation.wait(Duration::from_secs(90)).unwrap();
    simulation
}

#[test]
fn maintenance_holds_requests_without_a_reload() {
    for maintenance in Maintenance::ALL {
        let (mut simulation, request) = maintenance.prepare();
        let reloads = count_reloads(&simulation);
        simulation.apply(&request);
        assert_eq!(watch_visits(&mut simulation, OPERATION_SECONDS), [200, 503, 200], "{maintenance:?}");
        assert_eq!(count_reloads(&simulation), reloads, "{maintenance:?}");
    }
}

#[test]
fn requests_wait_during_a_move_and_on_a_joined_machine() {
    let mut simulation = install(home(1, &["attic"]));
    for (node, app) in [("attic", notes(1, "light")), ("attic", restarted()), ("main", restarted())] {
        simulation.apply(&on(node, app));
        let deadline = simulation.clock.elapsed() + Duration::from_secs(OPERATION_SECONDS);
        let mut was_held = false;
        while !was_held || is_held(&simulation) {
            assert!(simulation.clock.elapsed() < deadline, "{}", simulation.describe_objects());
            simulation.step();
            was_held |= is_held(&simulation);
            let status = simulation.machine.http_get(HOST).status;
            assert_eq!(status, if is_held(&simulation) { 503 } else { 200 }, "{node}");
        }
        assert_eq!(watch_visits(&mut simulation, 30), [200], "{node}");
        assert_eq!(simulation.machines_running("household", "notes"), [node]);
    }
}

/// Kills the server after one in `stride` durable changes. No request may reach the broken version, and the app must
/// end up open.
fn crash_during(maintenance: Maintenance, stride: usize) {
    let (mut base, request) = maintenance.prepare();
    let instance = base.store().get(&key("App", "notes")).unwrap().uid().to_owned();
    let (change, mut count) = (Change::apply(request), 0_usize);
    let crashes = for_each_crash(&mut base, &change, |CrashPoint { mut simulation, was_answered, after }| {
        count += 1;
        if !count.is_multiple_of(stride) {
            return Ok(());
        }
        let data = DataDir { instance: instance.clone(), path: "data".into() };
        simulation.checker = Some(Box::new(move |observation| {
            let is_served = observation.machine.http_get(HOST).container.is_some();
            if is_served && observation.machine.read_data(&data).contains_key(BROKEN_FILE) {
                return Err("a request reached the broken version".to_owned());
            }
            Ok(())
        }));
        simulation.start()?;
        if !was_answered {
            change.complete(&mut simulation)?;
        }
        simulation.wait(Duration::from_secs(2 * OPERATION_SECONDS))?;
        assert_eq!(simulation.machine.http_get(HOST).status, 200, "{maintenance:?} after {after}");
        Ok(())
    });
    assert!(crashes.unwrap() >= stride, "{maintenance:?}");
}

#[test]
fn hold_survives_a_sample_of_kills() {
    crash_during(Maintenance::BrokenUpdate, 13);
}

#[test]
#[ignore = "long"]
fn long_hold_survives_a_kill_after_every_change() {
    for maintenance in Maintenance::ALL {
        crash_during(maintenance, 1);
    }
}

#[test]
fn restarting_a_failed_app_does_not_reload_the_proxy() {
    let (mut simulation, mut app) = (installed(), restarted());
    let crash = Behaviour::Exits { after: Duration::ZERO, code: 1 };
    simulation.machine.set_behaviour("registry.home/web:1", crash);
    simulation.apply(&app);
    simulation.wait(Duration::from_secs(OPERATION_SECONDS)).unwrap();
    let reloads = count_reloads(&simulation);
    app["metadata"]["annotations"][RESTART_REQUESTED_AT] = "2".into();
    simulation.apply(&app);
    assert_eq!(watch_visits(&mut simulation, OPERATION_SECONDS), [503]);
    let status = simulation.store().get(&key("App", "notes")).unwrap().status().clone();
    assert_eq!(status["restartedFor"], "2");
    assert_eq!(count_reloads(&simulation), reloads);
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
