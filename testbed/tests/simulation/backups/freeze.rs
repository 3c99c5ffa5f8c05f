//! Backups that freeze an app instead of stopping it, and stops that have to kill a service.

use std::time::Duration;

use hearth_backends::BackendError;
use hearth_engine::store::EventQuery;
use hearth_fake::Op;
use hearth_meta::labels::TRIAL_REQUESTED_AT;
use hearth_simulation::crash::{self, Change, CrashPoint};
use hearth_simulation::invariants::all_containers;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use super::failures::item;
use super::{
    PAUSE, Running, backup, complete, directory, home, read_state, restore_ledger, status, succeed, target,
    wait_until, wait_until_ready, write_notes,
};
use crate::manifests::{app, secret, with};
use crate::shared_databases::user;
use crate::simulation::Simulation;
use crate::updates::ledger::{self, NEW, OLD};

fn frozen(app: Value) -> Value {
    with(app, &json!({ "backup": { "mode": "Freeze" } }))
}

/// The ledger, and the app `one` with a shared database.
fn frozen_home(simulation: Simulation) -> Simulation {
    let mut simulation = home(simulation);
    for object in [frozen(ledger::manifest(OLD)), secret("sesame"), frozen(user("one", "PostgreSQL", 17))] {
        simulation.apply(&object);
    }
    wait_until_ready(&mut simulation, "one");
    simulation.settle_for(PAUSE).unwrap();
    simulation
}

/// Changes when a container is started, stopped, created or removed.
fn runs(simulation: &Running) -> Vec<String> {
    let containers = all_containers(&simulation.machine).into_iter();
    containers
        .map(|it| format!("{} {} {:?} {}", it.name, it.id, it.state.started_at, it.state.running))
        .collect()
}

fn events(simulation: &mut Running, app: &str) -> Vec<String> {
    let store = simulation.store();
    let events = simulation.run_task(async move { store.events(&EventQuery::default()).await });
    let events = events.unwrap().unwrap().into_iter().map(|record| record.event);
    events
        .filter(|event| event.about.kind == "App" && event.about.name == app)
        .map(|event| event.reason)
        .collect()
}

fn has_event(simulation: &mut Running, app: &str, reason: &str) -> bool {
    events(simulation, app).iter().any(|found| found == reason)
}

/// Both apps were frozen and have kept their containers, and the backup restores.
fn check_frozen_backup(simulation: &mut Running, before: &[String]) {
    let run = succeed(simulation, &backup("first"));
    for name in ["ledger", "one"] {
        let item = item(&run, &format!("app/{name}"));
        assert!(item["frozenMilliseconds"].is_number() && item["stoppedMilliseconds"].is_null(), "{item:#}");
    }
    simulation.settle_for(PAUSE).unwrap();
    assert_eq!(runs(simulation), before);
    write_notes(simulation, "changed");
    succeed(simulation, &restore_ledger());
    wait_until_ready(simulation, "ledger");
    assert_eq!(read_state(simulation, "ledger"), ("saved".into(), OLD));
}

#[test]
fn frozen_apps_keep_their_containers_and_restore() {
    let mut simulation = frozen_home(Simulation::new(101));
    let before = runs(&simulation);
    check_frozen_backup(&mut simulation, &before);
    for (reason, expected) in [
        ("FrozenForBackup", true),
        ("StoppedForRestore", true),
        ("StoppedForBackup", false),
        ("Drifted", false),
    ] {
        assert_eq!(has_event(&mut simulation, "ledger", reason), expected, "{reason}");
    }
}

#[test]
fn failed_freeze_falls_back_to_a_stop() {
    let mut simulation = frozen_home(Simulation::new(102));
    simulation.faults = Box::new(|operation| match operation {
        Operation::Call(Op::RunTransfer, work) if work == "freeze" => {
            Fault::Error(BackendError::Failed("no freezer".into()))
        }
        _ => Fault::None,
    });
    let run = succeed(&mut simulation, &backup("first"));
    for name in ["ledger", "one"] {
        let item = item(&run, &format!("app/{name}"));
        assert!(item["freezeFailed"] == true && item["stoppedMilliseconds"].is_number(), "{item:#}");
        assert!(item["warnings"].to_string().contains("no freezer"), "{item:#}");
        wait_until_ready(&mut simulation, name);
    }
}

#[test]
fn app_is_frozen_while_its_update_is_tried() {
    let mut simulation = frozen_home(Simulation::new(104));
    let mut update = frozen(ledger::manifest(NEW));
    update["metadata"]["annotations"] = json!({ TRIAL_REQUESTED_AT: "now" });
    simulation.apply(&update);
    wait_until(&mut simulation, "the trial", |it| {
        ledger::last_update(it)["trial"]["awaitsDecisionSince"].is_string()
    });
    let run = succeed(&mut simulation, &backup("first"));
    let item = item(&run, "app/ledger");
    assert!(item["frozenMilliseconds"].is_number() && item["stoppedMilliseconds"].is_null(), "{item:#}");
    assert_eq!(ledger::last_update(&simulation)["phase"], "Trying");
}

#[test]
fn update_waits_for_the_end_of_a_freeze() {
    let mut simulation = frozen_home(Simulation::new(103));
    simulation.faults = Box::new(|operation| match operation {
        Operation::Call(Op::RunTransfer, work) if work == "freeze" => Fault::Slow(Duration::from_secs(25)),
        _ => Fault::None,
    });
    simulation.apply(&backup("first"));
    wait_until(&mut simulation, "the freeze", |it| {
        status(it, "Backup", "/first")["items"].to_string().contains("Freezing")
    });
    let before = runs(&simulation);
    simulation.apply(&frozen(ledger::manifest(NEW)));
    Running::wait(&mut simulation, Duration::from_secs(10)).unwrap();
    assert_eq!(runs(&simulation), before);
    assert!(ledger::last_update(&simulation).is_null());
    succeed(&mut simulation, &backup("first"));
    wait_until(&mut simulation, "the update", |it| ledger::last_update(it)["phase"] == "Succeeded");
}

#[test]
#[ignore = "long"]
fn long_freeze_survives_kill_after_every_change() {
    let mut base = frozen_home(Simulation::new(104));
    let before = runs(&base);
    let change = Change::apply(backup("first"));
    let crashes =
        crash::for_each_crash(&mut base, &change, |CrashPoint { mut simulation, after, .. }| {
            println!("killed after {}", after.trim());
            simulation.start()?;
            check_frozen_backup(&mut simulation, &before);
            Ok(())
        });
    assert!(crashes.unwrap() >= 15);
}

#[test]
#[ignore = "long"]
fn long_freeze_survives_agent_kill_after_every_change() {
    for changes in 0.. {
        let mut simulation = frozen_home(Simulation::split(105));
        let before = runs(&simulation);
        simulation.apply(&backup("first"));
        let target = simulation.durable_changes() + changes;
        while simulation.durable_changes() < target {
            if status(&simulation, "Backup", "/first")["finishedAt"].is_string() {
                assert!(changes >= 15, "only {changes} kills");
                return;
            }
            simulation.step();
        }
        simulation.crash_agent();
        Running::wait(&mut simulation, Duration::from_secs(5)).unwrap();
        simulation.start_agent().unwrap();
        check_frozen_backup(&mut simulation, &before);
    }
}

/// An app that ignores the stop signal.
fn stubborn(name: &str, version: u8, more: &Value) -> Value {
    let mut web = json!({ "image": format!("registry.home/web:{version}"), "command": ["stubborn"], "expose": ["8080"] });
    web.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    with(app(name, &json!({ "web": web })), &json!({ "healthDeadlineSeconds": 20 }))
}

#[test]
fn backup_waits_longer_for_a_stop_and_reports_the_kill() {
    let mut simulation = Simulation::new(106);
    simulation.start();
    simulation.apply(&target());
    simulation.apply(&stubborn("default", 1, &json!({ "volumes": ["./rows:/data"] })));
    simulation.apply(&stubborn(
        "own",
        1,
        &json!({ "volumes": ["./rows:/data"], "stop_grace_period": "10s" }),
    ));
    for name in ["default", "own"] {
        wait_until_ready(&mut simulation, name);
    }
    let ids = |it: &Running| Vec::from_iter(all_containers(&it.machine).into_iter().map(|it| it.id));
    let before = ids(&simulation);
    let run = succeed(&mut simulation, &backup("first"));
    for (name, seconds) in [("default", 60), ("own", 10)] {
        let item = item(&run, &format!("app/{name}"));
        let stopped = item["stoppedMilliseconds"].as_i64().unwrap() / 1000;
        assert!((seconds..seconds + 10).contains(&stopped), "{item:#}");
        assert!(item["warningsCoded"].to_string().contains("ServiceWasKilled"), "{item:#}");
        wait_until_ready(&mut simulation, name);
        assert!(has_event(&mut simulation, name, "KilledForBackup"));
    }
    assert_eq!(ids(&simulation), before);
}

#[test]
fn update_reports_the_kill_with_and_without_state() {
    let mut simulation = Simulation::new(107);
    simulation.start();
    for (name, more) in [("state", json!({ "volumes": ["./rows:/data"] })), ("stateless", json!({}))] {
        simulation.apply(&stubborn(name, 1, &more));
        wait_until_ready(&mut simulation, name);
        simulation.apply(&stubborn(name, 2, &more));
        Running::wait(&mut simulation, Duration::from_secs(50)).unwrap();
        let update = |it: &Running| status(it, "App", name)["update"].take();
        assert!(update(&simulation)["finishedAt"].is_null(), "{name} was killed early");
        wait_until(&mut simulation, "the update", |it| update(it)["phase"] == "Succeeded");
        assert!(update(&simulation)["warningsCoded"].to_string().contains("ServiceWasKilled"), "{name}");
    }
}

#[test]
fn added_grace_period_applies_to_the_old_container() {
    let mut simulation = Simulation::new(109);
    simulation.start();
    simulation.apply(&stubborn("slow", 1, &json!({})));
    wait_until_ready(&mut simulation, "slow");
    simulation.apply(&stubborn("slow", 2, &json!({ "stop_grace_period": "60s" })));
    Running::wait(&mut simulation, Duration::from_secs(50)).unwrap();
    let update = |it: &Running| status(it, "App", "slow")["update"].take();
    assert!(update(&simulation)["finishedAt"].is_null(), "the old container was killed early");
    wait_until(&mut simulation, "the update", |it| update(it)["phase"] == "Succeeded");
}

#[test]
fn dns_app_without_room_keeps_running_and_fails_backup() {
    let ports = json!([{ "name": "dns", "containerPort": 53, "hostPort": 53, "protocol": "UDP" }]);
    let web = json!({ "image": "registry.home/web:1", "expose": ["8080"], "volumes": ["./rows:/data"] });
    for mode in ["Stop", "Freeze"] {
        let mut simulation = Simulation::new(110);
        simulation.start();
        simulation.apply(&target());
        let spec = json!({ "backup": { "mode": mode }, "permissions": { "ports": ports } });
        simulation.apply(&with(app("dns", &json!({ "web": web })), &spec));
        wait_until_ready(&mut simulation, "dns");
        simulation.settle_for(PAUSE).unwrap();
        simulation.machine.set_disk_full(&directory(&simulation, "dns", "rows"), true);
        let before = runs(&simulation);
        let run = complete(&mut simulation, &backup("first"));
        let item = item(&run, "app/dns");
        assert!(item["phase"] == "Failed" && item["snapshot"].is_null(), "{mode}: {item:#}");
        assert!(item["warnings"].is_null(), "{mode}: {item:#}");
        wait_until(&mut simulation, "the issue", |it| {
            let target = status(it, "BackupTarget", "/nas");
            target["reason"] == "BackupFailed" && target["message"].to_string().contains("interrupt DNS")
        });
        assert_eq!(runs(&simulation), before, "{mode}");
    }
}
