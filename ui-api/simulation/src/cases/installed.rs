//! Prepares the simulated server for a whole repository, and applies it with the server's own reconciler.
//!
//! A repository describes a server that is already installed: it has the standard folders, the disks, machines and
//! subfolders that the files name, and the Secrets that they leave out. Case files start from a bare server instead.

use std::collections::BTreeSet;
use std::time::Duration;

use hearth_engine::{Key, Store, WriteError, WriteOptions};
use hearth_fake::Machine;
use hearth_meta::Reason;
use hearth_meta::labels::PAUSED_UNTIL;
use hearth_meta::node::MAIN;
use hearth_server::loader::{Loaded, Manifest};
use hearth_server::manifests::{self, Declarations, Source, SyncOptions, Verdict};
use serde_json::Value;

use super::case::{Edit, ObjectRef};
use super::environment::connect_devices;
use super::objects::Objects;
use super::{health_checks, placeholders};
use crate::settle::SHORT_QUIET_PERIOD;
use crate::{ErrorKind, Simulation, SimulationError};

/// An installed server has these before anything is placed on them or in them.
const PLACES: [&str; 4] = ["Namespace", "Machine", "Disk", "User"];
/// An object that fails is retried forever, so the wait for a quiet server has a limit.
const MAX_ROUND: Duration = Duration::from_secs(10 * 60);
const MAX_ROUNDS: usize = 3;
/// Only a user or an outside service can end these states, and no manifest causes them.
const NOT_SIMULATED: [Reason; 3] =
    [Reason::BackupKeyUnconfirmed, Reason::TailscaleNeedsSignIn, Reason::RelayAway];

/// Gives a new server everything that the objects expect to exist.
pub(super) fn prepare(
    simulation: &mut Simulation,
    objects: &Objects,
    source: &Source,
) -> Result<(), SimulationError> {
    // The invariants test Hearth rather than the user's files, and they take most of the time.
    simulation.checker = None;
    let store = simulation.store();
    let defaults =
        simulation.run_task(async move { hearth_server::system::ensure_defaults(&store).await })?;
    defaults.map_err(SimulationError::setup)?;
    connect_hardware(simulation, objects, &Objects::default())?;
    let mut places = objects.manifests();
    places.retain(|manifest| PLACES.iter().any(|kind| manifest.value["kind"] == *kind));
    if !places.is_empty() {
        let (store, source) = (simulation.store(), source.clone());
        // Applying all objects reports the same problems, together with the others.
        let _ = simulation.run_task(async move { install(store, places, source, false).await })?;
        simulation.settle_within(SHORT_QUIET_PERIOD, MAX_ROUND)?;
    }
    add_placeholders(simulation, objects, &BTreeSet::new())
}

/// Creates the Secrets that the objects use without declaring them, except those in `deleted`.
pub(super) fn add_placeholders(
    simulation: &mut Simulation,
    objects: &Objects,
    deleted: &BTreeSet<Key>,
) -> Result<(), SimulationError> {
    for (key, fields) in
        placeholders::missing_secrets(objects).iter().filter(|(key, _)| !deleted.contains(*key))
    {
        match simulation.apply(&placeholders::secret(key, fields)) {
            // The object that uses the Secret reports an invalid name or a missing namespace.
            Err(error) if error.kind == ErrorKind::Rejected => {}
            other => other?,
        }
    }
    Ok(())
}

/// Connects the machines, disks, devices and package directories of the objects that differ from `known`.
pub(super) fn connect_hardware(
    simulation: &mut Simulation,
    objects: &Objects,
    known: &Objects,
) -> Result<(), SimulationError> {
    for item in objects.items().filter(|item| item.object.key.kind == "Machine") {
        if !simulation.machine_names().contains(&item.object.key.name) {
            simulation.connect_machine(&item.object.key.name)?;
        }
    }
    let machines = Vec::from_iter(simulation.machine_names().iter().map(|name| simulation.machine_of(name)));
    machines.iter().for_each(Machine::assume_subfolders);
    for item in objects.items().filter(|item| known.find(&item.object.key) != Some(&item.manifest.value)) {
        let value = &item.manifest.value;
        let node = value["spec"]["node"]
            .as_str()
            .filter(|node| simulation.machine_names().iter().any(|name| name == node));
        let machine = simulation.machine_of(node.unwrap_or(MAIN));
        connect_devices(&machine, value);
        provide(&machine, &item.object.key, &value["spec"]);
        for (_, image) in health_checks::find_assumed(value) {
            machines.iter().for_each(|machine| machine.publish_with_health_check(&image));
        }
    }
    for edit in objects.packages() {
        if let Edit::Package(path, files) = edit {
            simulation.machine.add_package(path, files.clone());
        }
    }
    Ok(())
}

fn provide(machine: &Machine, key: &Key, spec: &Value) {
    match key.kind.as_str() {
        "Disk" | "BackupTarget" => {
            if let Some(uuid) = spec["uuid"].as_str().or(spec["disk"]["uuid"].as_str()) {
                machine.plug_file_system(uuid);
            }
        }
        "HostPackage" => {
            if let Some(version) = spec["minVersion"].as_str() {
                machine.offer_package(&key.name, version);
            }
        }
        _ => {}
    }
}

fn declarations(store: &Store, mut manifests: Vec<Manifest>) -> Declarations {
    for manifest in manifests.iter_mut().filter(|manifest| manifest.value["kind"] == "BackupTarget") {
        // A scheduled backup would stop apps in the middle of the test, and a simulated target has no earlier backups.
        manifest.value["spec"]["suspend"] = true.into();
        manifest.value["spec"]["existing"] = false.into();
    }
    for annotations in
        manifests.iter_mut().filter_map(|it| it.value.pointer_mut("/metadata/annotations")?.as_object_mut())
    {
        // The test is about the time after a pause.
        annotations.remove(PAUSED_UNTIL);
    }
    Declarations::new(Loaded { manifests, ..Loaded::default() }, store)
}

/// Does what the server does with a new commit.
pub(super) async fn sync(store: Store, manifests: Vec<Manifest>, source: Source) -> Verdict {
    let tree = declarations(&store, manifests);
    manifests::sync_once(&store, &tree, &SyncOptions { source, commit: None, prune: true }).await
}

/// Adopts the objects that exist already, and applies all of them.
///
/// # Errors
/// Every problem for which the server rejects the files.
pub(super) async fn install(
    store: Store,
    manifests: Vec<Manifest>,
    source: Source,
    prune: bool,
) -> Result<(), WriteError> {
    let tree = declarations(&store, manifests);
    let write = WriteOptions { actor: "admin".into(), source: "api".into(), dry_run: false };
    manifests::adopt(&store, &tree, &source, &write).await?;
    let verdict = manifests::sync_once(&store, &tree, &SyncOptions { source, commit: None, prune }).await;
    if verdict.problems.is_empty() { Ok(()) } else { Err(WriteError::Invalid(verdict.problems)) }
}

/// Runs until the server is quiet and the objects are ready, or until they have had enough time.
pub(super) fn await_ready(simulation: &mut Simulation, objects: &[ObjectRef]) -> Result<(), SimulationError> {
    for _ in 0..MAX_ROUNDS {
        let is_quiet = simulation.settle_within(SHORT_QUIET_PERIOD, MAX_ROUND)?;
        let store = simulation.store();
        if is_quiet && objects.iter().all(|object| why_unready(&store, object).is_none()) {
            break;
        }
        for node in simulation.machine_names().iter().filter(|node| *node != MAIN) {
            // An agent rejects the request if nothing waits for approval.
            let _ = simulation.approve_grants_on(node);
        }
    }
    Ok(())
}

/// The state of an object that is not ready, with its reason. An object without a controller only has to exist.
pub(super) fn why_unready(store: &Store, object: &ObjectRef) -> Option<String> {
    let Some(stored) = store.get(&object.key) else { return Some("does not exist".to_owned()) };
    let status = stored.status();
    let has_summary = object.kind.has_status && !object.kind.finalizers.is_empty();
    // No relay ever connects to the simulated server.
    let awaits_relay =
        stored.spec()["relay"].is_object() && status["reason"] == Reason::RemoteAccessBlocked.as_str();
    let is_not_simulated =
        awaits_relay || NOT_SIMULATED.iter().any(|reason| status["reason"] == reason.as_str());
    (has_summary && status["summary"] != "Ready" && !is_not_simulated).then(|| describe_status(status))
}

/// For example `is NeedsYou (SecretNotFound): Secret photos has no key password`.
pub(super) fn describe_status(status: &Value) -> String {
    match [&status["summary"], &status["reason"], &status["message"]].map(Value::as_str) {
        [None, ..] => "has no status".to_owned(),
        [Some(summary), reason, message] => {
            let reason = reason.map(|reason| format!(" ({reason})")).unwrap_or_default();
            format!(
                "is {summary}{reason}{}",
                message.map(|message| format!(": {message}")).unwrap_or_default()
            )
        }
    }
}
