//! Each invariant rejects a violation and accepts correct behaviour.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use hearth_backends::containers::{BindMount, ImageDefaults, NewContainer};
use hearth_backends::proxy::{ObservedRoute, RouteAction};
use hearth_backends::volumes::DataDir;
use hearth_backends::{Containers, Volumes};
use hearth_engine::Object;
use hearth_engine::store::Query;
use hearth_fake::{Backend, Machine, Op};
use serde_json::json;

use super::{InvariantChecker, is_ready};
use crate::settle::key;
use crate::{ErrorKind, Fault, Operation, Simulation, backends};

const WEB: &str = "hearth_household_page-web";
const NETWORK: &str = "hearth_household_page";
const CADDY: &str = "hearth-system_caddy";
/// Longer than `MAX_READ_AGE`.
const LATER: Duration = Duration::from_secs(3 * 60);
/// Longer than `MAX_STATUS_LAG`.
const MUCH_LATER: Duration = Duration::from_secs(16 * 60);

fn settled() -> Simulation {
    let mut simulation = Simulation::new(1).unwrap();
    simulation.start().unwrap();
    simulation.settle().unwrap();
    simulation
}

/// A settled app with one container and one volume.
fn with_page() -> Simulation {
    let mut simulation = settled();
    let web = json!({
        "image": "registry.home/web:1", "expose": ["8080"], "environment": { "NAME": "page" },
        "volumes": ["./rows:/rows"],
    });
    let app = json!({
        "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": { "name": "page", "namespace": "household" },
        "spec": { "slug": "page", "compose": json!({ "services": { "web": web } }).to_string() },
    });
    simulation.apply(&app).unwrap();
    simulation.settle().unwrap();
    simulation.check_all_ready().unwrap();
    simulation
}

/// The app itself, or its dependent of this kind.
fn app_object(simulation: &Simulation, kind: &str) -> Object {
    let app = simulation.store().get(&key("App", "page")).unwrap();
    let belongs_to_app = |object: &&Arc<Object>| {
        object.uid() == app.uid() || super::owners(object).any(|uid| uid == app.uid())
    };
    (**simulation.store().list(&Query::of_kind(kind)).items.iter().find(belongs_to_app).unwrap()).clone()
}

/// The call that reads the state of an object.
fn read_of(object: &Object) -> Operation {
    let word = |field: &str| object.spec()[field].as_str().unwrap().to_owned();
    match object.kind.as_str() {
        "Container" => Operation::Call(Op::InspectContainer, WEB.into()),
        "Network" => Operation::Call(Op::InspectNetwork, NETWORK.into()),
        "Image" => Operation::Call(Op::InspectImage, word("reference")),
        "Volume" => Operation::Call(Op::InspectDataDir, super::data::data_dir_of(object)),
        "Route" => Operation::Call(Op::ReadProxy, String::new()),
        _ => Operation::Call(Op::LoadFiles, object.uid().to_owned()),
    }
}

/// Changes the machine, lets the object be read with this fault, and commits a Ready status. Returns the
/// result of the check of that commit, and of a later check if the status is never corrected.
fn check_ready_status(
    simulation: &Simulation,
    object: &Object,
    read_fault: &Fault,
    manual_change: impl FnOnce(&Simulation),
) -> [Result<(), String>; 2] {
    let mut checker = InvariantChecker::default();
    let status_commit = Operation::Committed(format!("status {}", object.key()));
    let check = |checker: &mut InvariantChecker, count, now, operation: &Operation, fault: &Fault| {
        checker.check(&mut simulation.observation(operation, fault, count, now))
    };
    check(&mut checker, 1, Duration::ZERO, &status_commit, &Fault::None).unwrap();
    manual_change(simulation);
    check(&mut checker, 2, LATER, &read_of(object), read_fault).unwrap();
    let new_status = check(&mut checker, 3, LATER, &status_commit, &Fault::None);
    [new_status, check(&mut checker, 4, LATER + MUCH_LATER, &Operation::StreamEnd(1), &Fault::None)]
}

fn data_dir(simulation: &Simulation) -> DataDir {
    let volume = app_object(simulation, "Volume");
    let word = |field: &str| volume.spec()[field].as_str().unwrap().to_owned();
    DataDir { instance: word("instance"), path: word("path") }
}

/// A kind, and a manual change after which an object of that kind is no longer ready.
type ManualChange = (&'static str, &'static str, fn(&Simulation));

fn edit_route(machine: &Machine, edit: fn(&mut Vec<ObservedRoute>)) {
    machine.edit_proxy(edit);
}

const MANUAL_CHANGES: &[ManualChange] = &[
    ("Container", "stopped", |simulation| simulation.machine.docker_stop(WEB)),
    ("Container", "removed", |simulation| simulation.machine.docker_rm(WEB)),
    ("Container", "other image", |simulation| {
        let other =
            simulation.machine.add_image("another:1", ImageDefaults::default(), BTreeMap::new()).unwrap();
        simulation.machine.edit_container(WEB, |container| container.image_id = other);
    }),
    ("Container", "additional variable", |simulation| {
        simulation
            .machine
            .edit_container(WEB, |container| drop(container.env.insert("BY_HAND".into(), "yes".into())));
    }),
    ("Container", "changed variable", |simulation| {
        simulation
            .machine
            .edit_container(WEB, |container| drop(container.env.insert("NAME".into(), "another".into())));
    }),
    ("Container", "missing variable", |simulation| {
        simulation.machine.edit_container(WEB, |container| drop(container.env.remove("NAME")));
    }),
    ("Container", "other mount", |simulation| {
        simulation.machine.edit_container(WEB, |container| container.mounts[0].host_path = "/tmp".into());
    }),
    ("Container", "additional mount", |simulation| {
        simulation.machine.edit_container(WEB, |container| {
            let more = BindMount { path: "/more".into(), ..container.mounts[0].clone() };
            container.mounts.push(more);
        });
    }),
    ("Route", "proxy cleared", |simulation| simulation.machine.clear_proxy()),
    ("Route", "proxy stopped", |simulation| simulation.machine.docker_stop(CADDY)),
    ("Route", "catch-all route first", |simulation| {
        edit_route(&simulation.machine, |routes| routes.reverse())
    }),
    ("Route", "other upstream", |simulation| {
        edit_route(&simulation.machine, |routes| {
            for route in routes {
                if let ObservedRoute::Managed(route) = route {
                    route.action = RouteAction::ReverseProxy { address: "elsewhere:80".into() };
                }
            }
        });
    }),
    ("Network", "removed", |simulation| simulation.machine.remove_network(NETWORK)),
    ("Network", "edited", |simulation| simulation.machine.edit_network(NETWORK, "attachable")),
    ("Image", "removed", |simulation| simulation.machine.lose_docker_state()),
    ("Volume", "directory removed", |simulation| simulation.machine.delete_data_dir(&data_dir(simulation))),
    ("Volume", "marker removed", |simulation| {
        simulation.machine.replace_data_dir_with_empty(&data_dir(simulation))
    }),
    ("Volume", "other data in its place", |simulation| {
        simulation.machine.delete_data_dir(&data_dir(simulation));
        simulation
            .block_on(Volumes::create(
                &simulation.machine.clone(),
                &data_dir(simulation),
                "another's",
                None,
                None,
                None,
            ))
            .unwrap();
    }),
    ("Volume", "disk unavailable", |simulation| {
        simulation.machine.set_backend_unreachable(Backend::Disk, true)
    }),
];

#[test]
fn rejects_ready_status_after_manual_change() {
    let mut base = with_page();
    base.crash();
    for (kind, name, change) in MANUAL_CHANGES {
        let mut simulation = base.fork(1).unwrap();
        simulation.start().unwrap();
        let object = app_object(&simulation, kind);
        let [new_status, later] = check_ready_status(&simulation, &object, &Fault::None, change);
        let new_status = new_status.expect_err(&format!("{kind}: {name}"));
        assert!(
            new_status.contains("reports Ready, but was not ready at the last read"),
            "{kind}, {name}: {new_status}"
        );
        let later = later.expect_err(&format!("{kind}: {name}"));
        assert!(later.contains("still reports Ready"), "{kind}, {name}: {later}");
    }
}

#[test]
fn allows_correct_status_and_status_after_stale_read() {
    let mut base = with_page();
    base.crash();
    for kind in super::CHECKED_KINDS {
        let mut simulation = base.fork(1).unwrap();
        simulation.start().unwrap();
        let object = app_object(&simulation, kind);
        assert_eq!(
            check_ready_status(&simulation, &object, &Fault::None, |_| {}),
            [Ok(()), Ok(())],
            "{kind}"
        );
    }
    for (kind, name, change) in MANUAL_CHANGES {
        let mut simulation = base.fork(1).unwrap();
        simulation.start().unwrap();
        let object = app_object(&simulation, kind);
        let [new_status, later] = check_ready_status(&simulation, &object, &Fault::Stale(1), change);
        assert_eq!(new_status, Ok(()), "{kind}: {name}");
        assert!(later.is_err(), "{kind}, {name}: the status must be corrected in time");
    }
}

#[test]
fn rejects_ready_app_with_dependent_that_is_not_ready() {
    let mut base = with_page();
    base.crash();
    let proxy_unavailable: fn(&Simulation) =
        |simulation| simulation.machine.set_backend_unreachable(Backend::Proxy, true);
    let engine_unavailable: fn(&Simulation) =
        |simulation| simulation.machine.set_backend_unreachable(Backend::Engine, true);
    for (kind, change) in [("Route", proxy_unavailable), ("Container", engine_unavailable)] {
        let mut simulation = base.fork(1).unwrap();
        simulation.start().unwrap();
        simulation.settle().unwrap();
        let app = app_object(&simulation, "App");
        let (read, status_commit) = (read_of(&app), Operation::Committed(format!("status {}", app.key())));
        let check = |simulation: &Simulation, checker: &mut InvariantChecker, operation, count| {
            checker.check(&mut simulation.observation(operation, &Fault::None, count, Duration::ZERO))
        };
        let [mut checker, mut after_early_read] = [(); 2].map(|()| InvariantChecker::default());
        check(&simulation, &mut checker, &status_commit, 1).unwrap();
        check(&simulation, &mut after_early_read, &status_commit, 1).unwrap();
        check(&simulation, &mut after_early_read, &read, 2).unwrap();
        change(&simulation);
        // The dependent reports it before the app does.
        while is_ready(&app_object(&simulation, kind)) {
            simulation.step().unwrap();
        }
        assert!(is_ready(&app_object(&simulation, "App")), "{kind}");
        check(&simulation, &mut checker, &read, 3).unwrap();
        let error = check(&simulation, &mut checker, &status_commit, 4).unwrap_err();
        assert!(error.contains("App household/page reports Ready"), "{kind}: {error}");
        // The later read may be that of a container, but only for one status.
        check(&simulation, &mut after_early_read, &read, 3).unwrap();
        check(&simulation, &mut after_early_read, &status_commit, 4).unwrap();
        check(&simulation, &mut after_early_read, &status_commit, 5).unwrap_err();
    }
}

#[test]
fn finds_object_of_inspected_container_in_any_namespace() {
    let mut simulation = settled();
    simulation
        .apply(&json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": "kids" } }))
        .unwrap();
    let compose = json!({ "services": { "web": { "image": "registry.home/web:1" } } }).to_string();
    let app = json!({
        "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": { "name": "page", "namespace": "kids" },
        "spec": { "slug": "page", "compose": compose },
    });
    simulation.apply(&app).unwrap();
    simulation.settle().unwrap();
    let objects_read = |name: &str| {
        let objects = super::objects_read(&simulation.store(), Op::InspectContainer, name);
        objects.iter().map(|object| object.key()).collect::<Vec<_>>()
    };
    assert_eq!(objects_read("hearth_kids_page-web"), [key("Container", "kids/page-web")]);
    assert_eq!(objects_read(CADDY), [key("Container", "system/caddy")]);
    assert_eq!(objects_read("unmanaged"), []);
}

#[test]
fn rejects_unrequested_data_removal_even_if_slow() {
    for fault in [Fault::None, Fault::Slow(Duration::from_secs(5))] {
        let mut simulation = settled();
        let data_dir = DataDir { instance: "unmanaged".into(), path: "letters".into() };
        let machine = simulation.machine.clone();
        simulation.block_on(Volumes::create(&machine, &data_dir, "marker", None, None, None)).unwrap();
        simulation.check_invariants();
        let injected = fault.clone();
        simulation.faults = Box::new(move |operation| match operation {
            Operation::Call(Op::RemoveDataDir, _) => injected.clone(),
            _ => Fault::None,
        });
        let backends = backends::scheduled(&simulation.machine, &simulation.scheduler, &simulation.clock);
        let removed = simulation.spawn(async move { backends.volumes.remove(&data_dir, "marker").await });
        let error = simulation.join(removed).unwrap_err();
        assert_eq!(error.kind, ErrorKind::InvariantViolated, "{fault:?}: {error}");
        assert!(error.message.contains("without a request"), "{fault:?}: {error}");
    }
}

#[test]
fn rejects_data_removal_while_container_uses_it() {
    let mut simulation = with_page();
    let volume = app_object(&simulation, "Volume");
    let host_path = volume.status()["hostPath"].as_str().unwrap().to_owned();
    let mut app = app_object(&simulation, "App").to_value();
    app["spec"]["dataPolicy"] = "Delete".into();
    simulation.apply(&app).unwrap();
    simulation.settle().unwrap();
    simulation.delete("App", "page").unwrap();
    while !app_object(&simulation, "Volume").is_terminating() {
        simulation.step().unwrap();
    }
    let image = simulation.machine.add_image("another:1", ImageDefaults::default(), BTreeMap::new()).unwrap();
    let mount = BindMount { host_path: host_path.clone(), path: "/rows".into(), read_only: false };
    let labels = BTreeMap::from([(hearth_meta::labels::UID.to_owned(), "other-uid".to_owned())]);
    let user = NewContainer { mounts: vec![mount], labels, ..NewContainer::new("user", image, "another:1") };
    simulation.block_on(Containers::create(&simulation.machine.clone(), &user)).unwrap();
    let data_dir = super::data::data_dir_of(&app_object(&simulation, "Volume"));
    let removal = Operation::Call(Op::RemoveDataDir, data_dir);
    let check = |simulation: &Simulation| {
        InvariantChecker::default().check(&mut simulation.observation(
            &removal,
            &Fault::None,
            1,
            Duration::ZERO,
        ))
    };
    check(&simulation).unwrap();
    simulation.machine.docker_start("user").unwrap();
    let error = check(&simulation).unwrap_err();
    assert!(error.contains("while user uses it"), "{error}");
}
