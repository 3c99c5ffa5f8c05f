//! Mounted files, which include secrets, exist exactly as long as their container, also if it is removed
//! manually or the server crashes.

use std::sync::Arc;

use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Object, Store, WriteOptions};
use hearth_fake::Machine;
use hearth_simulation::crash::{self, Change};
use hearth_simulation::invariants::all_containers;
use hearth_simulation::settle::key;
use hearth_simulation::snapshot::Snapshot;
use serde_json::{Value, json};

use crate::manifests::{secret, shop, with};
use crate::settling::settled;
use crate::simulation::Simulation;

/// A settled server with a shop, two of whose containers have mounted files.
pub(crate) fn with_shop(seed: u64) -> Simulation {
    let mut simulation = settled(seed);
    simulation.apply(&secret("sesame"));
    simulation.apply(&shop("shop", "1"));
    simulation.settle();
    simulation.check_all_ready();
    assert_eq!(containers_with_files(&simulation.machine), ["shop-migrate", "shop-web"]);
    simulation
}

/// Names of the containers that have files on the host, whether they exist or not.
pub(crate) fn containers_with_files(machine: &Machine) -> Vec<String> {
    let instances = machine.as_value()["disk"]["instances"].take();
    let instances = instances.as_object().cloned().unwrap_or_default();
    let files =
        instances.into_iter().filter_map(|(_, instance)| instance["mounted_files"].as_object().cloned());
    files.flat_map(|containers| containers.into_iter().map(|(container, _)| container)).collect()
}

/// The mounted files of a snapshot, with an entry for each container.
pub(crate) fn in_snapshot(snapshot: &Snapshot) -> Snapshot {
    let instances = snapshot.get("disk instances").and_then(Value::as_object).into_iter().flatten();
    let entries = instances.flat_map(|(instance, content)| {
        let containers = content["mounted_files"].as_object().into_iter().flatten();
        containers
            .map(move |(container, files)| (format!("mounted {container} of {instance}"), files.clone()))
    });
    entries.collect()
}

/// All files that containers have mounted must exist.
pub(crate) fn check_mounted_files(machine: &Machine, context: &str) {
    for container in all_containers(machine) {
        for mount in container.mounts.iter().filter(|mount| mount.host_path.contains("/given/")) {
            let exists = machine.read_mounted_file(&mount.host_path).is_some();
            assert!(exists, "{} has lost {} {context}", container.name, mount.path);
        }
    }
}

#[test]
#[ignore = "long"]
fn long_mounted_files_match_containers_after_any_crash() {
    let without_files = || {
        let mut app = shop("shop", "1");
        let mut compose: Value = serde_json::from_str(app["spec"]["compose"].as_str().unwrap()).unwrap();
        let web = compose["services"]["web"].as_object_mut().unwrap();
        web.remove("secrets");
        web.remove("configs");
        app["spec"]["compose"] = compose.to_string().into();
        app
    };
    let changes = [
        ("other secret", Change::apply(secret("close")), &["shop-migrate", "shop-web"][..]),
        ("no files", Change::apply(without_files()), &["shop-migrate"]),
        ("deletion", Change::delete("App", "shop"), &[]),
    ];
    for (name, change, expected) in changes {
        let mut simulation = with_shop(81);
        let crashes = crash::for_each_crash(&mut simulation, &change, |crash_point| {
            let context = format!("({name}, crashed after {})", crash_point.after.trim());
            let mut simulation = crash_point.simulation;
            check_mounted_files(&simulation.machine, &context);
            simulation.start()?;
            change.complete(&mut simulation)?;
            simulation.settle()?;
            check_mounted_files(&simulation.machine, &context);
            assert_eq!(containers_with_files(&simulation.machine), expected, "{context}");
            Ok(())
        });
        let crashes = crashes.unwrap_or_else(|error| panic!("{error}"));
        assert!(crashes > 10, "only {crashes} crashes");
    }
}

/// The shop with only these services.
fn shop_with_services(names: &[&str]) -> Value {
    let mut app = shop("shop", "1");
    let mut compose: Value = serde_json::from_str(app["spec"]["compose"].as_str().unwrap()).unwrap();
    let services = compose["services"].as_object_mut().unwrap();
    services.retain(|name, _| names.contains(&name.as_str()));
    for service in services.values_mut() {
        if let Some(order) = service.get_mut("depends_on").and_then(Value::as_object_mut) {
            order.retain(|name, _| names.contains(&name.as_str()));
        }
    }
    app["spec"]["compose"] = compose.to_string().into();
    app
}

/// For example with `docker rm` or `docker system prune`.
#[test]
fn files_are_removed_if_container_was_removed_manually() {
    let without_web = || with(shop_with_services(&["db", "migrate"]), &json!({ "mainService": "db" }));
    // The completed migration does not run again, so in both cases no container with files remains.
    for change in [Change::delete("App", "shop"), Change::apply(without_web())] {
        let mut simulation = with_shop(82);
        change.complete(&mut simulation).unwrap_or_else(|error| panic!("{error}"));
        let is_terminating = |simulation: &Simulation| {
            simulation
                .store()
                .get(&key("Container", "shop-web"))
                .is_some_and(|container| container.is_terminating())
        };
        let mut steps = 0;
        while !is_terminating(&simulation) {
            simulation.step();
            steps += 1;
            assert!(steps < 2000, "the container is not deleted:\n{}", simulation.describe_objects());
        }
        for container in all_containers(&simulation.machine) {
            simulation.machine.docker_rm(&container.name);
        }
        simulation.settle();
        assert!(simulation.store().get(&key("Container", "shop-web")).is_none());
        assert_eq!(containers_with_files(&simulation.machine), [""; 0]);
    }
}

#[test]
fn stopped_app_with_pruned_containers_keeps_no_files() {
    let mut simulation = with_shop(83);
    simulation.apply(&with(shop("shop", "1"), &json!({ "state": "Stopped" })));
    simulation.settle();
    assert_eq!(containers_with_files(&simulation.machine), ["shop-migrate", "shop-web"]);
    simulation.machine.prune_containers();
    simulation.settle();
    assert_eq!(containers_with_files(&simulation.machine), [""; 0]);
    simulation.check_all_ready();
    simulation.apply(&shop("shop", "1"));
    simulation.settle();
    simulation.check_all_ready();
    check_mounted_files(&simulation.machine, "after the restart of the app");
}

#[test]
fn files_of_orphaned_container_are_removed() {
    let mut simulation = settled(84);
    simulation.apply(&secret("sesame"));
    // Only one container, because the removal of many orphans needs an approval.
    simulation.apply(&shop_with_services(&["web"]));
    simulation.settle();
    simulation.check_all_ready();
    let store = simulation.store();
    simulation.run_task(async move { remove_from_store(&store).await }).unwrap().unwrap();
    assert_eq!(containers_with_files(&simulation.machine), ["shop-web"]);
    simulation.settle();
    assert!(all_containers(&simulation.machine).iter().all(|container| !container.name.contains("shop")));
    assert_eq!(containers_with_files(&simulation.machine), [""; 0]);
}

/// Removes the objects of the shop from the store without cleaning up the machine. All at once, so that no
/// controller creates them again.
async fn remove_from_store(store: &Store) -> Result<(), hearth_engine::WriteError> {
    let app = store.get(&key("App", "shop")).unwrap();
    let parts = store.dependents(app.uid());
    let objects = parts.iter().chain([&app]).filter(|part| part.kind != "Image");
    let removals = objects.map(|object: &Arc<Object>| async {
        for finalizer in object.metadata.finalizers.iter().flatten() {
            store.remove_finalizer(&object.key(), object.uid(), finalizer).await?;
        }
        let deletion = Deletion { key: object.key(), preconditions: Preconditions::default() };
        store.delete(deletion, &WriteOptions::controller("test")).await.map(drop)
    });
    futures::future::try_join_all(removals).await.map(drop)
}
