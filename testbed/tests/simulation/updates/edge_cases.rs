//! Ways around the transaction, and transactions that lack something.

use std::collections::BTreeMap;
use std::time::Duration;

use hearth_backends::containers::ImageDefaults;
use hearth_backends::{BackendError, InstanceFiles};
use hearth_fake::Op;
use hearth_fake::manual_changes::Behaviour;
use hearth_kinds::container::HealthCheck;
use hearth_meta::{SignedDuration, labels};
use hearth_simulation::random::Random;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use super::ledger::{
    BROKEN, Ledger, NEW, OLD, SERVICES, image, last_update, manifest, manifest_of, request, services, undo,
};
use super::{QUIET, expect_version, installed};
use crate::manifests::with;
use crate::restored_store::replace_store;
use crate::seeds::for_each_seed;
use crate::simulation::Simulation;

const SEED: u64 = 32;

#[track_caller]
fn leads_to(simulation: &mut Simulation, ledger: &Ledger, app: &Value, version: char) {
    simulation.apply(app);
    expect_version(simulation, ledger, version).map_err(|error| error.message).unwrap();
}

fn updated() -> (Simulation, Ledger) {
    let (mut simulation, ledger) = installed(SEED);
    leads_to(&mut simulation, &ledger, &manifest(NEW), NEW);
    (simulation, ledger)
}

/// An update that has changed all data and has not failed yet.
fn about_to_fail() -> (Simulation, Ledger) {
    let (mut simulation, ledger) = installed(SEED);
    simulation.apply(&manifest(BROKEN));
    simulation.wait(Duration::from_secs(30)).unwrap();
    assert_eq!(last_update(&simulation)["phase"], "Starting");
    (simulation, ledger)
}

#[test]
fn clock_jump_neither_ends_nor_stalls_an_update() {
    let ((mut simulation, ledger), years) = (about_to_fail(), SignedDuration::from_hours(5 * 365 * 24));
    simulation.jump_clock(years);
    simulation.engine().reconcile_all();
    simulation.wait(Duration::from_secs(20)).unwrap();
    assert_eq!(last_update(&simulation)["phase"], "Starting");
    simulation.correct_clock();
    expect_version(&mut simulation, &ledger, OLD).map_err(|error| error.message).unwrap();
}

#[test]
fn old_manifest_does_not_run_on_migrated_data() {
    let (mut simulation, ledger) = updated();
    leads_to(&mut simulation, &ledger, &manifest(OLD), NEW);
}

#[test]
fn older_store_does_not_run_old_code_on_migrated_data() {
    for_each_seed(&[3, 4, 5, 6], |seed| {
        let (mut simulation, ledger) = installed(seed);
        let backup = simulation.fork(seed);
        leads_to(&mut simulation, &ledger, &manifest(NEW), NEW);
        simulation.crash();
        replace_store(&simulation, &backup);
        simulation.start();
        simulation.settle_for(QUIET).unwrap();
        let store = simulation.store();
        simulation.run_task(async move { store.accept("admin").await }).unwrap().unwrap();
        simulation.engine().reconcile_all();
        expect_version(&mut simulation, &ledger, NEW).unwrap();
    });
}

#[test]
fn added_service_that_destroys_data_is_rolled_back() {
    let (mut simulation, ledger) = installed(SEED);
    let mut more = services(OLD);
    more["tool"] = more["db"].clone();
    more["tool"]["image"] = image("web", BROKEN).into();
    leads_to(&mut simulation, &ledger, &manifest_of(&more), OLD);
}

#[test]
fn service_added_again_with_other_image_is_rolled_back() {
    let (mut simulation, ledger) = installed(SEED);
    let with_tool = |version| {
        let mut more = services(OLD);
        more["tool"] = more["db"].clone();
        more["tool"]["image"] = image("web", version).into();
        more["tool"]["volumes"] = json!(["./tool:/data"]);
        manifest_of(&more)
    };
    // With the same image these are ordinary edits.
    for app in [with_tool(OLD), manifest(OLD), with_tool(OLD), manifest(OLD)] {
        leads_to(&mut simulation, &ledger, &app, OLD);
    }
    assert_eq!(last_update(&simulation), Value::Null);
    let data = ledger.read(&simulation.machine, "tool");
    leads_to(&mut simulation, &ledger, &with_tool(BROKEN), OLD);
    assert_eq!(ledger.read(&simulation.machine, "tool"), data);
    assert_eq!(last_update(&simulation)["phase"], "RolledBack");
}

#[test]
fn state_that_new_version_calls_cache_is_restored() {
    let (mut simulation, ledger) = installed(SEED);
    let mut app = manifest(BROKEN);
    app["spec"]["data"].as_array_mut().unwrap().push(json!({ "path": "./rows", "class": "Cache" }));
    leads_to(&mut simulation, &ledger, &app, OLD);
}

/// Opening the port replaces the container, and only a health check shows that no migration runs any more.
#[test]
fn port_waits_for_commit_only_with_a_health_check() {
    for image_has_check in [true, false] {
        let (mut simulation, ledger) = installed(SEED);
        let check = HealthCheck { test: vec!["CMD".into(), "check".into()], ..HealthCheck::disabled() };
        let defaults = ImageDefaults {
            command: vec!["run".into()],
            health_check: image_has_check.then_some(check),
            ..ImageDefaults::default()
        };
        simulation.machine.add_image(&image("web", NEW), defaults, BTreeMap::new()).unwrap();
        let mut new = services(NEW);
        new["web"].as_object_mut().unwrap().remove("healthcheck");
        leads_to(&mut simulation, &ledger, &manifest_of(&new), NEW);
        let starts = if image_has_check { "122" } else { "12" };
        assert_eq!(ledger.read(&simulation.machine, "config")["starts"], starts);
    }
}

#[test]
fn service_is_not_replaced_while_another_may_migrate() {
    let (mut unchecked, mut unawaited) = (services(NEW), services(NEW));
    unchecked["worker"] = json!({ "image": image("web", NEW) });
    unawaited["web"]["depends_on"] = json!({});
    for new in [unchecked, unawaited] {
        let (mut simulation, ledger) = installed(SEED);
        leads_to(&mut simulation, &ledger, &manifest_of(&new), NEW);
        assert_eq!(ledger.read(&simulation.machine, "config")["starts"], "12");
    }
}

#[test]
fn version_without_health_check_that_exits_is_rolled_back() {
    let (mut simulation, ledger) = installed(SEED);
    let exits = Behaviour::Exits { after: Duration::from_secs(3), code: 1 };
    simulation.machine.set_behaviour(&image("web", BROKEN), exits);
    let mut unchecked = services(BROKEN);
    unchecked["web"].as_object_mut().unwrap().remove("healthcheck");
    leads_to(&mut simulation, &ledger, &manifest_of(&unchecked), OLD);
}

#[test]
fn retry_runs_migration_again_on_restored_data() {
    let (mut simulation, ledger) = installed(SEED);
    simulation.machine.set_behaviour(&image("web", NEW), Behaviour::Unhealthy);
    leads_to(&mut simulation, &ledger, &manifest(NEW), OLD);
    simulation.check_resync();
    simulation.machine.reset_behaviour(&image("web", NEW));
    let retry = request(&simulation, labels::RETRY_REQUESTED_AT, "now");
    leads_to(&mut simulation, &ledger, &retry, NEW);
}

#[test]
fn stopped_app_is_protected_when_started_weeks_later() {
    let (mut simulation, ledger) = installed(SEED);
    simulation.apply(&with(manifest(BROKEN), &json!({ "state": "Stopped" })));
    simulation.settle_for(QUIET).unwrap();
    simulation.crash();
    simulation.advance_stopped(Duration::from_hours(20 * 24));
    simulation.start();
    simulation.settle_for(QUIET).unwrap();
    leads_to(&mut simulation, &ledger, &manifest(BROKEN), OLD);
}

#[test]
fn rollback_finds_its_snapshot_after_the_revision_was_deleted() {
    let (mut simulation, ledger) = updated();
    let undo = undo(&simulation);
    simulation.delete("Revision", &ledger.first_revision);
    leads_to(&mut simulation, &ledger, &undo, OLD);
}

#[test]
fn rollback_on_full_disk_leaves_app_running() {
    let (mut simulation, ledger) = updated();
    simulation.machine.set_disk_full(&ledger.directory("rows"), true);
    let undo = undo(&simulation);
    leads_to(&mut simulation, &ledger, &undo, NEW);
}

#[test]
fn rollback_that_cannot_write_leaves_app_running() {
    let (mut simulation, ledger) = updated();
    simulation.faults = Box::new(|operation| match operation {
        Operation::Call(Op::RestoreSnapshot, _) => {
            Fault::Error(BackendError::Rejected("it is a mount point".into()))
        }
        _ => Fault::None,
    });
    let undo = undo(&simulation);
    leads_to(&mut simulation, &ledger, &undo, NEW);
    assert!(last_update(&simulation)["message"].as_str().unwrap().contains("mount point"));
}

#[test]
fn rollback_to_damaged_snapshot_leaves_app_running() {
    let (mut simulation, ledger) = updated();
    simulation.machine.damage_snapshots();
    let undo = undo(&simulation);
    leads_to(&mut simulation, &ledger, &undo, NEW);
}

#[test]
fn failed_update_with_damaged_snapshot_stays_closed() {
    let (mut simulation, ledger) = about_to_fail();
    simulation.machine.damage_snapshots();
    simulation.settle();
    assert_eq!(ledger.visit(&simulation.machine), Ok(None));

    // A plain rollback needs the same Snapshot.
    let undo = undo(&simulation);
    simulation.apply(&undo);
    simulation.settle();
    assert_eq!(last_update(&simulation)["phase"], "Restoring");

    simulation.checker = None;
    let keep_data = request(&simulation, labels::ROLLBACK, &format!("{},keep-data", ledger.first_revision));
    simulation.apply(&keep_data);
    simulation.settle();
    assert_eq!(super::ledger::stored(&simulation)["status"]["revision"], ledger.first_revision);
    assert!(simulation.machine.http_get("ledger.local").container.is_some());
}

#[test]
fn update_after_loss_of_journal_takes_new_snapshot() {
    let (mut simulation, ledger) = updated();
    let (machine, instance) = (simulation.machine.clone(), ledger.directory("").instance);
    let delete_journal = async move {
        let mut files = machine.load_files(&instance).await?.unwrap();
        files.remove(".hearth/updates.json").unwrap();
        machine.save_files(&instance, &files).await
    };
    simulation.run_task(delete_journal).unwrap().unwrap();
    simulation.engine().reconcile_all();
    expect_version(&mut simulation, &ledger, NEW).unwrap();
    leads_to(&mut simulation, &ledger, &manifest(BROKEN), NEW);
}

#[test]
fn app_deleted_during_update_leaves_old_data() {
    let (mut simulation, ledger) = about_to_fail();
    simulation.delete("App", "ledger");
    simulation.settle_for(QUIET).unwrap();
    assert!(!simulation.describe_objects().contains("App household/ledger"));
    ledger.check_data(&simulation.machine, OLD).unwrap();
}

#[test]
#[ignore = "long"]
fn long_old_image_that_was_pruned_during_update_is_pulled() {
    let (mut simulation, ledger) = about_to_fail();
    SERVICES.iter().for_each(|service| simulation.machine.publish(&image(service, OLD)).unwrap());
    simulation.machine.prune_images();
    // Only tags make the fake containers write, so the visitor cannot tell this version.
    simulation.checker = None;
    simulation.settle();
    assert!(
        simulation.machine.http_get("ledger.local").container.is_some(),
        "{}",
        simulation.describe_objects()
    );
    assert_eq!(super::ledger::stored(&simulation)["status"]["revision"], ledger.first_revision);
    ledger.check_data(&simulation.machine, OLD).unwrap();
}

#[test]
#[ignore = "long"]
fn long_data_survives_lost_and_late_replies() {
    for_each_seed(&[1, 2, 3], |seed| {
        let (mut simulation, ledger) = installed(seed);
        let mut random = Random::new(seed);
        simulation.faults = Box::new(move |operation| match (operation, random.below(60)) {
            (Operation::Call(..), 0) => Fault::ReplyLost,
            (Operation::Call(..), 1) => Fault::Slow(Duration::from_secs(3)),
            (Operation::Call(..), 2) => Fault::Error(BackendError::Unavailable("no connection".into())),
            (Operation::Event(..), 0..4) => Fault::Delayed(Duration::from_secs(5)),
            _ => Fault::None,
        });
        for (version, outcome) in [(Some(BROKEN), OLD), (Some(NEW), NEW), (None, OLD), (None, NEW)] {
            simulation.apply(&version.map_or_else(|| undo(&simulation), manifest));
            simulation.wait(3 * QUIET).unwrap();
            let faults = std::mem::replace(&mut simulation.faults, Box::new(|_| Fault::None));
            expect_version(&mut simulation, &ledger, outcome).unwrap();
            simulation.faults = faults;
        }
    });
}
