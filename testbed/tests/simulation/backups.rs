//! Backups and restores of the app of `updates::ledger`, whose data shows which versions ran on it.

use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::volumes::DataDir;
use hearth_engine::store::EventQuery;
use hearth_fake::Op;
use hearth_simulation::crash::{self, Change, CrashPoint};
use hearth_simulation::invariants::all_containers;
use hearth_simulation::random::Random;
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use crate::seeds::for_each_seed;
use crate::simulation::Simulation;
use crate::updates::ledger::{self, Ledger, NEW, OLD, PHOTOS, STATE};

mod after_restore;
mod current_data;
mod databases;
mod disks;
mod failures;
mod findings;
mod git_keys;
mod freeze;
mod growth;
mod hooks;
mod kept_files;
mod lost_disks;
mod machines;
mod network;
mod new_machine;
mod pruning;
mod removed_apps;
mod renames;
mod repairs;
mod retention;
mod revoked;
mod sharing;
mod unreported;
mod vpn;

type Running = hearth_simulation::Simulation;

const PAUSE: Duration = Duration::from_secs(8);
const NOTE: &str = "note";

fn cluster_object(kind: &str, name: &str, spec: &Value) -> Value {
    json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": { "name": name }, "spec": spec })
}

/// It makes no backup by itself.
fn target() -> Value {
    cluster_object("BackupTarget", "nas", &json!({ "folder": "/mnt/nas", "suspend": true }))
}

fn backup(name: &str) -> Value {
    cluster_object("Backup", name, &json!({ "target": "nas" }))
}

fn restore(name: &str, mut spec: Value) -> Value {
    spec["target"] = "nas".into();
    cluster_object("Restore", name, &spec)
}

fn status(simulation: &Running, kind: &str, name: &str) -> Value {
    simulation.store().get(&key(kind, name)).map(|object| object.status().clone()).unwrap_or_default()
}

fn wait_until(simulation: &mut Running, what: &str, is_done: impl Fn(&Running) -> bool) {
    for seconds in [1, 1, 2, 4, 8, 16, 30, 60, 120, 240, 480, 960, 1] {
        if is_done(simulation) {
            return;
        }
        simulation.wait(Duration::from_secs(seconds)).unwrap();
    }
    panic!("{what} did not happen\n{}\n{}", simulation.describe_objects(), simulation.trace.tail(100));
}

/// Creates a Backup or a Restore unless it exists, and returns its final status.
fn complete(simulation: &mut Running, run: &Value) -> Value {
    let (kind, name) =
        (run["kind"].as_str().unwrap(), format!("/{}", run["metadata"]["name"].as_str().unwrap()));
    simulation.apply(run).unwrap();
    wait_until(simulation, &format!("the end of {name}"), |it| {
        status(it, kind, &name)["finishedAt"].is_string()
    });
    status(simulation, kind, &name)
}

fn succeed(simulation: &mut Running, run: &Value) -> Value {
    let status = complete(simulation, run);
    assert_eq!(status["phase"], "Succeeded", "{status:#}");
    status
}

/// Makes a backup, and returns the new machine on which it was restored.
pub(crate) fn back_up_and_recover(lost: &mut Simulation) -> Simulation {
    lost.apply(&target());
    succeed(lost, &backup("last"));
    let mut new = new_machine::open_backups_of(lost);
    succeed(&mut new, &restore("recovery", json!({ "item": "home" })));
    new
}

fn wait_until_ready(simulation: &mut Running, app: &str) {
    wait_until(simulation, &format!("the start of {app}"), |it| {
        status(it, "App", app)["reason"] == "AllServicesHealthy"
            && status(it, "App", app)["stoppedFor"].is_null()
    });
}

fn directory(simulation: &Running, app: &str, path: &str) -> DataDir {
    DataDir { instance: simulation.store().get(&key("App", app)).unwrap().uid().into(), path: path.into() }
}

fn machine_of(simulation: &Running, app: &str) -> hearth_fake::Machine {
    simulation.machine_of(simulation.store().get(&key("App", app)).unwrap().node())
}

fn write_notes(simulation: &Running, text: &str) {
    for path in STATE.into_iter().chain([PHOTOS]) {
        machine_of(simulation, "ledger").write_data(&directory(simulation, "ledger", path), NOTE, text);
    }
}

/// The note in all State of an app, and the newest version that has run on it.
fn read_state(simulation: &Running, app: &str) -> (String, char) {
    let read = |path| {
        let mut files = machine_of(simulation, app).read_data(&directory(simulation, app, path));
        let starts = files.remove("starts").unwrap_or_default();
        assert!(starts.chars().is_sorted(), "old code ran on newer data: {path} saw {starts}");
        (files.remove(NOTE).unwrap_or_default(), starts.chars().last().unwrap_or('-'))
    };
    let all = STATE.map(read);
    assert!(all.iter().all(|it| *it == all[0]), "the State is mixed: {all:?}");
    all[0].clone()
}

/// Nothing runs on State while it is copied or exchanged.
fn watch(simulation: &mut Running) {
    simulation.checker = Some(Box::new(|observation| {
        let is_critical = matches!(observation.operation, Operation::Call(Op::RunTransfer, work) if ["seal", "exchange"].contains(&work.as_str()));
        // A full server restore starts each app while it restores the next.
        let is_of_other_app = || {
            let restores = observation.store.all_of::<hearth_kinds::Restore>();
            let mut items = restores.iter().filter_map(|it| it.status.as_ref()?.run.current());
            items.any(|(_, current)| current.item == "app/wiki")
        };
        let is_critical = is_critical && !is_of_other_app();
        let mut running = all_containers(observation.machine).into_iter().filter(|it| it.state.running);
        running
            .find(|it| is_critical && it.name.contains("ledger"))
            .map_or(Ok(()), |it| Err(format!("{} runs", it.name)))
    }));
}

/// The old version with the note `saved`, and a target.
fn home(mut simulation: Simulation) -> Simulation {
    simulation.start();
    Ledger::install(&mut simulation);
    simulation.checker = None;
    write_notes(&simulation, "saved");
    simulation.apply(&target());
    wait_until_ready(&mut simulation, "ledger");
    simulation
}

/// The same after the backup `first`, an update, and further changes.
fn changed_home(seed: u64) -> Simulation {
    let mut simulation = home(Simulation::new(seed));
    succeed(&mut simulation, &backup("first"));
    wait_until_ready(&mut simulation, "ledger");
    simulation.apply(&ledger::manifest(NEW));
    wait_until(&mut simulation, "the update", |it| ledger::last_update(it)["phase"] == "Succeeded");
    simulation.settle_for(PAUSE).unwrap();
    write_notes(&simulation, "changed");
    simulation.machine.write_data(&directory(&simulation, "ledger", PHOTOS), "new", "photo");
    simulation
}

fn restore_ledger() -> Value {
    restore("back", json!({ "item": "app/ledger" }))
}

/// State and version are those of the backup, no photo is lost, and a rollback undoes the restore.
fn check_restored(simulation: &mut Running) {
    succeed(simulation, &restore_ledger());
    wait_until_ready(simulation, "ledger");
    assert_eq!(read_state(simulation, "ledger"), ("saved".into(), OLD));
    let photos = machine_of(simulation, "ledger").read_data(&directory(simulation, "ledger", PHOTOS));
    assert_eq!((&*photos[NOTE], &*photos["new"]), ("saved", "photo"));
    assert!(
        photos.iter().any(|(name, text)| name.contains("before-restore") && text == "changed"),
        "{photos:?}"
    );
    let snapshots = simulation.store().all().into_iter().filter(|it| it.kind == "Snapshot");
    let replaced = snapshots.map(|it| it.name().to_owned()).find(|name| name.contains("restore")).unwrap();
    simulation.apply(&ledger::request(simulation, hearth_meta::labels::ROLLBACK, &replaced)).unwrap();
    wait_until(simulation, "the rollback", |it| {
        (&ledger::last_update(it)["trigger"], &ledger::last_update(it)["phase"])
            == (&json!("Rollback"), &json!("Succeeded"))
    });
    assert_eq!(read_state(simulation, "ledger"), ("changed".into(), NEW));
}

/// Kills the server after one in `stride` durable changes of a run.
fn kill_during(mut base: Simulation, run: &Value, stride: u64, check: impl Fn(&mut Running)) {
    let (seed, mut count) = (base.seed, 0);
    let crashes = crash::for_each_crash(
        &mut base,
        &Change::apply(run.clone()),
        |CrashPoint { mut simulation, after, .. }| {
            count += 1;
            if (seed + count).is_multiple_of(stride) {
                println!("killed after {count}: {}", after.trim());
                watch(&mut simulation);
                simulation.start()?;
                check(&mut simulation);
            }
            Ok(())
        },
    );
    assert!(crashes.unwrap() >= 40);
}

fn kill_during_backup(seed: u64, stride: u64) {
    kill_during(home(Simulation::new(seed)), &backup("first"), stride, |simulation| {
        succeed(simulation, &backup("first"));
        wait_until_ready(simulation, "ledger");
        write_notes(simulation, "changed");
        succeed(simulation, &restore_ledger());
        wait_until_ready(simulation, "ledger");
        assert_eq!(read_state(simulation, "ledger"), ("saved".into(), OLD));
    });
}

#[test]
fn runs_wait_for_trial_of_hearth_but_not_for_ever() {
    let mut simulation = home(Simulation::new(1));
    for (run, trial_ends) in
        [(backup("first"), true), (restore("first", json!({ "item": "app/ledger" })), false)]
    {
        simulation.machine.change_releases(|it| it.is_on_trial = true);
        simulation.apply(&run);
        if trial_ends {
            // A clock jump doesn't use up the time limit.
            simulation.jump_clock(hearth_meta::SignedDuration::from_hours(24));
        }
        Running::wait(&mut simulation, Duration::from_mins(if trial_ends { 2 } else { 59 })).unwrap();
        let waiting = status(&simulation, run["kind"].as_str().unwrap(), "/first");
        assert_eq!(waiting["message"], "Waiting for the machine's update to finish", "{waiting:#}");
        simulation.machine.change_releases(|it| it.is_on_trial = !trial_ends);
        succeed(&mut simulation, &run);
    }
}

#[test]
fn restored_copy_of_app_with_secret_becomes_ready() {
    let (mut simulation, mut app) = (home(Simulation::new(1)), ledger::manifest(OLD));
    let metadata = json!({ "name": "word", "namespace": "household" });
    simulation.apply(&json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": { "word": "sesame" } }));
    app["spec"]["values"] =
        json!([{ "name": "WORD", "valueFrom": { "secretKeyRef": { "name": "word", "key": "word" } } }]);
    simulation.apply(&app);
    simulation.settle_for(PAUSE).unwrap();
    succeed(&mut simulation, &backup("first"));
    succeed(&mut simulation, &restore("copy", json!({ "item": "app/ledger", "as": "copy" })));
    wait_until_ready(&mut simulation, "copy");
    assert!(simulation.store().get(&key("Secret", "copy-word")).is_some());
}

#[test]
fn restored_app_has_its_version_and_can_be_undone() {
    let mut simulation = changed_home(41);
    watch(&mut simulation);
    check_restored(&mut simulation);
}

#[test]
#[ignore = "long"]
fn long_backup_survives_kill_after_every_change() {
    for_each_seed(&[42], |seed| kill_during_backup(seed, 1));
}

#[test]
#[ignore = "long"]
fn long_restore_survives_kill_after_every_change() {
    for_each_seed(&[43], |seed| kill_during(changed_home(seed), &restore_ledger(), 1, check_restored));
}

#[test]
#[ignore = "long"]
fn long_restore_is_whole_although_calls_fail() {
    for_each_seed(&[44, 45, 46], |seed| {
        let (mut simulation, mut random, mut left) = (changed_home(seed), Random::new(seed), 25);
        watch(&mut simulation);
        simulation.faults = Box::new(move |operation| {
            let is_hit = matches!(operation, Operation::Call(op, _) if ["Transfers", "Repositories", "Volumes", "InstanceFiles"].contains(&op.trait_name()))
                && left > 0
                && random.below(6) == 0;
            left -= usize::from(is_hit);
            match random.below(2) {
                _ if !is_hit => Fault::None,
                0 => Fault::ReplyLost,
                _ => Fault::Error(BackendError::Unavailable("injected".into())),
            }
        });
        succeed(&mut simulation, &restore_ledger());
        simulation.faults = Box::new(|_| Fault::None);
        check_restored(&mut simulation);
    });
}

#[test]
#[ignore = "long"]
fn long_cancelled_restore_leaves_one_version_running() {
    let base = changed_home(47);
    kill_during(base, &restore_ledger(), 3, |simulation| {
        if simulation.store().get(&key("Restore", "/back")).is_some() {
            simulation.delete("Restore", "/back").unwrap();
        }
        wait_until(simulation, "the deletion", |it| it.store().get(&key("Restore", "/back")).is_none());
        simulation.settle_for(PAUSE).unwrap();
        wait_until_ready(simulation, "ledger");
        let state = read_state(simulation, "ledger");
        assert!([("saved".into(), OLD), ("changed".into(), NEW)].contains(&state), "{state:?}");
    });
}

#[test]
fn copy_has_old_state_but_no_grants_and_no_files() {
    let mut simulation = changed_home(48);
    let running = all_containers(&simulation.machine);
    succeed(&mut simulation, &restore("beside", json!({ "item": "app/ledger", "as": "old" })));
    wait_until_ready(&mut simulation, "old");
    assert_eq!(read_state(&simulation, "old"), ("saved".into(), OLD));
    assert!(!simulation.machine.read_data(&directory(&simulation, "old", PHOTOS)).contains_key(NOTE));
    let copy = simulation.store().get(&key("App", "old")).unwrap();
    assert_eq!(copy.spec()["permissions"], json!({ "internet": false }));
    assert_eq!(read_state(&simulation, "ledger"), ("changed".into(), NEW));
    let now = all_containers(&simulation.machine);
    assert!(running.iter().all(|before| {
        now.iter().any(|it| it.id == before.id && it.state.started_at == before.state.started_at)
    }));
}

#[test]
fn target_backs_up_and_tests_by_itself() {
    let mut simulation = home(Simulation::new(49));
    simulation.apply(&cluster_object("BackupTarget", "nas", &json!({ "folder": "/mnt/nas" })));
    let of_target = |it: &Running| status(it, "BackupTarget", "/nas");
    wait_until(&mut simulation, "the first backup", |it| of_target(it)["lastSuccess"].is_object());
    assert_eq!(of_target(&simulation)["reason"], "BackupKeyUnconfirmed");
    wait_until_ready(&mut simulation, "ledger");
    let first = of_target(&simulation)["lastSuccess"].clone();
    simulation.crash();
    simulation.advance_stopped(Duration::from_secs(25 * 3600));
    simulation.start();
    wait_until(&mut simulation, "the restore test", |it| of_target(it)["lastRestoreTest"].is_object());
    let target = of_target(&simulation);
    assert_ne!(target["lastSuccess"], first);
    assert_eq!(
        (&target["lastRestoreTest"]["item"], &target["lastRestoreTest"]["result"]),
        (&json!("app/ledger"), &json!("Started"))
    );
    simulation.settle_for(PAUSE).unwrap();
    let left = Vec::from_iter(
        simulation
            .store()
            .all()
            .into_iter()
            .filter(|it| it.name().starts_with("ledger-test") && it.kind != "Event"),
    );
    assert!(left.is_empty(), "{left:#?}");
    let listed = simulation.block_on(hearth_backends::Volumes::list(&simulation.machine)).unwrap();
    assert!(listed.iter().all(|it| simulation.store().by_uid(&it.marker).is_some()), "{listed:?}");
}

/// A single step stops an app with one container, and the app is in sync until then.
#[test]
fn stop_for_a_backup_is_not_reported_as_drift() {
    let mut simulation = Simulation::new(50);
    simulation.start();
    simulation.apply(&crate::machines::notes("notes"));
    simulation.apply(&target());
    wait_until_ready(&mut simulation, "notes");
    succeed(&mut simulation, &backup("first"));
    wait_until_ready(&mut simulation, "notes");
    let mut drifts = simulation.store().all();
    drifts.retain(|it| it.kind == "Event" && it.to_value()["reason"] == "Drifted");
    assert!(drifts.is_empty(), "{drifts:#?}");
    let store = simulation.store();
    let events = simulation.run_task(async move { store.events(&EventQuery::default()).await });
    let events = events.unwrap().unwrap().into_iter().map(|record| record.event);
    let stopped = events.filter(|event| event.reason == "StoppedForBackup").map(|event| event.about.name);
    assert_eq!(Vec::from_iter(stopped), ["notes"]);
}
