//! Files, units and packages follow their objects, also after manual changes.

use std::time::Duration;

use hearth_engine::Key;
use hearth_meta::FieldDiff;
use hearth_meta::labels::RECONCILE_REQUESTED_AT;
use serde_json::{Value, json};

use crate::manifests::with;
use crate::settling::settled;
use crate::simulation::Simulation;

const JOURNAL: &str = "/etc/systemd/journald.conf.d/60-hearth.conf";

fn object(kind: &str, name: &str, spec: &Value) -> Value {
    json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": { "name": name }, "spec": spec })
}

fn key(object: &Value) -> Key {
    Key::new(object["kind"].as_str().unwrap(), "", object["metadata"]["name"].as_str().unwrap())
}

/// Returns the status after the next periodic check.
#[track_caller]
fn expect(simulation: &mut Simulation, object: &Value, reason: &str) -> Value {
    simulation.wait(Duration::from_secs(75)).unwrap();
    let status = simulation.store().get(&key(object)).unwrap().status().clone();
    assert_eq!(status["reason"], reason, "{status}");
    status
}

#[track_caller]
fn apply(simulation: &mut Simulation, object: &Value, reason: &str) -> Value {
    simulation.apply(object);
    expect(simulation, object, reason)
}

/// The spec after a decision to keep the reported change.
fn keep(simulation: &mut Simulation, object: &Value) -> Option<Value> {
    let differences = expect(simulation, object, "Drifted")["differences"].take();
    let differences: Vec<FieldDiff> = serde_json::from_value(differences).unwrap();
    let stored = simulation.store().get(&key(object)).unwrap();
    simulation.engine().accept_changes(&stored, &differences).unwrap().ok()
}

#[test]
fn edited_file_is_repaired_or_reported() {
    let mut simulation = settled(31);
    let file = object("HostFile", "journal-size", &json!({ "maxMebibytes": 256 }));
    apply(&mut simulation, &file, "InSync");
    let content = simulation.machine.host_file(JOURNAL).unwrap();
    for _ in 0..2 {
        simulation.machine.edit_host_file(JOURNAL, "edited");
        expect(&mut simulation, &file, "InSync");
        assert_eq!(simulation.machine.host_file(JOURNAL).unwrap(), content);
    }
    simulation.check_resync();

    apply(&mut simulation, &with(file.clone(), &json!({ "driftPolicy": "Report" })), "InSync");
    simulation.machine.edit_host_file(JOURNAL, &content.replace("256", "512"));
    assert_eq!(keep(&mut simulation, &file).unwrap()["maxMebibytes"], 512);
    simulation.machine.edit_host_file(JOURNAL, "edited");
    assert_eq!(keep(&mut simulation, &file), None);

    simulation.delete("HostFile", "/journal-size");
    simulation.settle();
    assert_eq!(simulation.machine.host_file(JOURNAL), None);
}

#[test]
fn unit_waits_for_package_and_respects_manual_changes() {
    let mut simulation = settled(32);
    let unit = object("HostUnit", "smbd.service", &json!({ "enabled": true }));
    apply(&mut simulation, &unit, "DependencyNotReady");
    apply(&mut simulation, &object("HostPackage", "samba", &json!({})), "InSync");
    simulation.delete("HostPackage", "/samba");
    assert_eq!(expect(&mut simulation, &unit, "InSync")["active"], true);
    simulation.machine.switch_unit("smbd.service", false);
    assert_eq!(keep(&mut simulation, &unit).unwrap()["enabled"], false);
    simulation.machine.mask_unit("smbd.service");
    expect(&mut simulation, &unit, "NotManaged");
}

#[test]
fn each_interruption_of_dpkg_needs_its_own_request() {
    let mut simulation = settled(33);
    let mut package = object("HostPackage", "hearth", &json!({}));
    for version in ["1.0", "2.0"] {
        simulation.machine.offer_package("hearth", version);
        simulation.machine.interrupt_dpkg();
        package["spec"]["minVersion"] = version.into();
        apply(&mut simulation, &package, "Interrupted");
        package["metadata"]["annotations"][RECONCILE_REQUESTED_AT] = json!(simulation.store().clock().now());
        assert_eq!(apply(&mut simulation, &package, "InSync")["version"], version);
    }
    package["spec"]["minVersion"] = "1.0".into();
    assert_eq!(apply(&mut simulation, &package, "InSync")["version"], "2.0");
}
