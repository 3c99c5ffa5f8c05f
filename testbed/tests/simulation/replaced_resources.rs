//! A new resource with the name of a removed one is not deleted in its place.

use std::sync::Arc;

use futures::FutureExt;
use hearth_backends::{Backends, Networks};
use hearth_controllers::apps::app::AppStep;
use hearth_controllers::{AppController, ContainerController, LanAccess, Naming, NetworkController};
use hearth_engine::Clock;
use hearth_engine::controller::{Controller, Desired, ExternalResource, StepContext};
use hearth_kinds::App;
use hearth_kinds::network::Pool;
use hearth_meta::labels;
use hearth_simulation::invariants::all_containers;
use hearth_simulation::settle::key;

use crate::foreign::now;
use crate::mounted_files::{check_mounted_files, containers_with_files, with_shop};
use crate::simulation::Simulation;

const WEB: &str = "hearth_household_shop-web";
const NETWORK: &str = "hearth_household_shop";
/// UID of a deleted object.
const OLD_UID: &str = "5ef1b2f0-0000-4000-8000-000000000017";

/// An orphan of this name, as an earlier listing found it.
fn orphan(simulation: &Simulation, name: &str) -> ExternalResource {
    ExternalResource {
        uid: OLD_UID.into(),
        lineage: simulation.store().lineage().into(),
        name: name.into(),
        fingerprint: String::new(),
        store_version: 0,
        keep_until: None,
    }
}

fn container_controller(simulation: &Simulation) -> ContainerController {
    let backends = Backends::of(simulation.machine.clone());
    ContainerController::new(simulation.store(), backends, Naming::new("hearth"))
}

fn remove_orphan<C: Controller>(controller: &C, orphan: &ExternalResource) {
    controller.remove_orphan(orphan).now_or_never().expect("the machine has no latency").unwrap();
}

#[test]
fn keeps_new_resources_with_name_of_orphan() {
    let simulation = with_shop(86);
    remove_orphan(&container_controller(&simulation), &orphan(&simulation, WEB));
    let web =
        all_containers(&simulation.machine).into_iter().find(|container| container.name == WEB).unwrap();
    assert!(web.state.running, "{:?}", web.state);
    check_mounted_files(&simulation.machine, "after the removal of an orphan");
    let network = || now(Networks::inspect(&simulation.machine, NETWORK)).unwrap();
    let before = network();
    let machine = Arc::new(simulation.machine.clone());
    let (naming, pool) = (Naming::new("hearth"), Pool::DEFAULT);
    let lan = LanAccess { filter: machine.clone(), proxy_ports: [80, 443] };
    let controller = NetworkController::new(simulation.store(), machine.clone(), machine, naming, pool, lan);
    remove_orphan(&controller, &orphan(&simulation, NETWORK));
    assert_eq!(network(), before);
}

/// The new container of the same name has its files in the same folder.
#[test]
fn removing_orphan_keeps_files_of_new_container() {
    let simulation = with_shop(88);
    simulation.machine.edit_container(WEB, |web| drop(web.labels.insert(labels::UID.into(), OLD_UID.into())));
    remove_orphan(&container_controller(&simulation), &orphan(&simulation, WEB));
    assert!(all_containers(&simulation.machine).iter().all(|container| container.name != WEB));
    assert_eq!(containers_with_files(&simulation.machine), ["shop-migrate", "shop-web"]);
}

#[test]
fn delete_step_with_old_uid_keeps_recreated_child() {
    let mut simulation = with_shop(89);
    let (store, machine) = (simulation.store(), simulation.machine.clone());
    let uid_of = |simulation: &Simulation| {
        simulation.store().get(&key("Container", "shop-web")).unwrap().uid().to_owned()
    };
    let before = uid_of(&simulation);
    let app: App = store.get(&key("App", "shop")).unwrap().typed().unwrap();
    let desired = Desired {
        object: Arc::new(app),
        deleting: false,
        now: simulation.clock.now(),
        steady_since: hearth_meta::Timestamp::MIN,
        is_held: false,
    };
    let step =
        |uid: &str| AppStep::Delete { kind: "Container".into(), name: "shop-web".into(), uid: uid.into() };
    let mut act = |step: AppStep| {
        let (store, desired) = (store.clone(), desired.clone());
        let controller = AppController::new(store.clone(), &hearth_backends::Backends::of(machine.clone()));
        let cx = StepContext { store, cancel: Default::default(), progress: Arc::new(|_| {}) };
        simulation.run_task(async move { controller.act(&step, &desired, &cx).await }).unwrap().unwrap();
        simulation.settle();
        uid_of(&simulation)
    };
    assert_eq!(act(step(OLD_UID)), before);
    assert_ne!(act(step(&before)), before, "the part with this UID must be replaced");
}
