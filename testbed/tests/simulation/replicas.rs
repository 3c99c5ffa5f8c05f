//! Apps with `node: Any`: the swarm forms after root's approvals, and the app behaves like any other.

use std::net::Ipv4Addr;
use std::time::Duration;

use futures::FutureExt;
use hearth_backends::swarm::{SwarmState, Worker};
use hearth_backends::{Images, Perimeter, Services, Swarm};
use hearth_contracts::swarm::manager_runs_and_replaces_replicas;
use hearth_fake::Behaviour;
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::machines::{home, wait_until_ready};
use crate::mail::{mail_server, password, sender};
use crate::manifests::{app, secret, with};
use crate::remote::pause_namespace;
use crate::simulation::Simulation;

mod backups;

const MOMENT: Duration = Duration::from_secs(20);
const MAIN_ADDRESS: Ipv4Addr = Ipv4Addr::new(192, 168, 1, 5);
const NEAR_ADDRESS: Ipv4Addr = Ipv4Addr::new(192, 168, 1, 6);

fn pages(version: u32, fields: &Value) -> Value {
    let image = format!("registry.home/web:{version}");
    let web = json!({ "image": image, "expose": ["8080"], "environment": { "WORD": "${WORD}" } });
    let values =
        json!([{ "name": "WORD", "valueFrom": { "secretKeyRef": { "name": "door", "key": "word" } } }]);
    with(
        with(
            app("pages", &json!({ "web": web })),
            &json!({ "node": "Any", "replicas": 2, "values": values, "permissions": { "lan": true } }),
        ),
        fields,
    )
}

fn status(simulation: &Simulation, kind: &str, name: &str) -> Value {
    simulation.store().get(&key(kind, name)).unwrap().status().clone()
}

fn swarm_state(simulation: &Simulation, node: &str) -> SwarmState {
    Swarm::inspect(&simulation.machine_of(node)).now_or_never().unwrap().unwrap().state
}

/// Applies an object, and returns the containers of the replicas after a moment.
fn change(simulation: &mut Simulation, object: &Value) -> Vec<String> {
    simulation.apply(object);
    simulation.wait(MOMENT).unwrap();
    let services = Services::list(&simulation.machine_of("main")).now_or_never().unwrap().unwrap();
    services.into_iter().flat_map(|service| service.tasks).filter_map(|task| task.container_id).collect()
}

#[test]
fn swarm_forms_after_approvals_and_ends_with_last_app() {
    let mut simulation = Simulation::split(1);
    simulation.start();
    simulation.check_invariants();
    simulation.add_machine("attic").unwrap();
    simulation.apply(&secret("sesame"));
    assert!(change(&mut simulation, &pages(1, &json!({}))).is_empty());
    for node in ["main", "attic"] {
        assert_eq!(status(&simulation, "SwarmMember", &format!("/{node}"))["reason"], "ApprovalRequired");
        assert_eq!(swarm_state(&simulation, node), SwarmState::Outside);
        simulation.approve_grants_on(node).unwrap();
        simulation.wait(MOMENT).unwrap();
        assert_eq!(swarm_state(&simulation, node), SwarmState::Active);
    }
    let member = status(&simulation, "SwarmMember", "/attic");
    let worker: Worker =
        serde_json::from_value(json!({ "id": member["nodeId"], "address": member["address"] })).unwrap();
    for (is_ready, nodes) in [(true, ["attic", "main"]), (false, ["main", "main"]), (true, ["attic", "main"])]
    {
        simulation.machine_of("main").set_worker(&worker, is_ready);
        wait_until_ready(&mut simulation);
        assert_eq!(
            status(&simulation, "App", "pages")["replicas"],
            json!({ "desired": 2, "ready": 2, "nodes": nodes })
        );
    }
    simulation.check_restart_after(MOMENT).unwrap();

    simulation.delete("App", "pages");
    simulation.wait(MOMENT * 2).unwrap();
    for node in ["main", "attic"] {
        assert_eq!(swarm_state(&simulation, node), SwarmState::Outside);
    }
}

#[test]
fn replicas_follow_scale_secret_state_and_updates() {
    let mut simulation = home(2, &[]);
    simulation.apply(&secret("sesame"));
    let first = change(&mut simulation, &pages(1, &json!({})));
    let revision = status(&simulation, "App", "pages")["revision"].clone();
    let scaled = change(&mut simulation, &pages(1, &json!({ "replicas": 3 })));
    assert_eq!((scaled.len(), &scaled[..2]), (3, &first[..]));
    assert_eq!(status(&simulation, "App", "pages")["revision"], revision);

    let replaced = change(&mut simulation, &secret("other"));
    assert!(replaced.len() == 3 && replaced.iter().all(|id| !scaled.contains(id)));
    assert!(change(&mut simulation, &pages(1, &json!({ "state": "Stopped" }))).is_empty());
    assert_eq!(change(&mut simulation, &pages(1, &json!({}))).len(), 2);

    let updated = change(&mut simulation, &pages(2, &json!({})));
    assert_eq!(status(&simulation, "App", "pages")["update"]["phase"], "Succeeded");
    simulation.machine_of("main").set_behaviour("registry.home/web:3", Behaviour::Unhealthy);
    for _ in 0..10 {
        assert_eq!(change(&mut simulation, &pages(3, &json!({}))), updated);
        assert_eq!(simulation.store().get(&key("Route", "pages")).unwrap().spec()["mode"], "Upstream");
    }
    assert_eq!(status(&simulation, "App", "pages")["update"]["phase"], "RolledBack");
}

/// Email is the only permission that replicas can have.
#[test]
fn pause_does_not_keep_replicas_with_a_revoked_grant() {
    let mut simulation = home(8, &[]);
    let mailer = |mail: bool| {
        with(sender("pages", &json!({ "mail": mail, "lan": true })), &json!({ "node": "Any", "replicas": 2 }))
    };
    simulation.apply(&password("sesame"));
    simulation.apply(&mail_server("mail.example.org"));
    assert_eq!(change(&mut simulation, &mailer(true)).len(), 2);
    pause_namespace(&mut simulation, "system", true);
    assert_eq!(change(&mut simulation, &mailer(false)), [""; 0]);
    pause_namespace(&mut simulation, "system", false);
    assert_eq!(change(&mut simulation, &mailer(false)).len(), 2);
}

/// Runs the app on a swarm that root has approved on `main`, and on `attic` with this address.
fn approved_home(seed: u64, address: Ipv4Addr) -> Simulation {
    let mut simulation = Simulation::split(seed);
    simulation.start();
    simulation.check_invariants();
    simulation.add_machine("attic").unwrap().set_lan_address(address);
    simulation.apply(&secret("sesame"));
    change(&mut simulation, &pages(1, &json!({})));
    for node in ["main", "attic"] {
        simulation.approve_grants_on(node).unwrap();
        simulation.wait(MOMENT).unwrap();
    }
    simulation
}

#[test]
fn worker_removes_only_obsolete_images_of_replicas() {
    let mut simulation = approved_home(11, NEAR_ADDRESS);
    let attic = simulation.machine_of("attic");
    let pull =
        |reference: &str| Images::pull(&attic, reference, None, &|_| {}).now_or_never().unwrap().unwrap();
    let find = |reference: &str| Images::inspect(&attic, reference).now_or_never().unwrap().unwrap();
    let pinned = |digest: &str| format!("registry.home/web@{digest}");
    let container = simulation.store().get(&key("Container", "pages-web")).unwrap();
    let previous = pinned(container.spec()["image"]["digest"].as_str().unwrap());
    let [obsolete, running, foreign] =
        ["a", "b", "c"].map(|digit| pinned(&format!("sha256:{}", digit.repeat(64))));
    pull("registry.home/web:9");
    let tagged = pinned(&find("registry.home/web:9").unwrap().digest.unwrap());
    // A replica has used every image except `foreign`.
    let images = [obsolete, previous, running, tagged, foreign];
    images.iter().for_each(|reference| pull(reference));
    let list_present = || images.each_ref().map(|reference| find(reference).is_some());
    attic.set_replica_images(&images[..4]);
    change(&mut simulation, &pages(2, &json!({})));
    simulation.wait(MOMENT * 4).unwrap();

    attic.set_replica_images(&images[2..3]);
    simulation.wait(MOMENT * 4).unwrap();
    assert_eq!(list_present(), [false, true, true, true, true]);

    simulation.delete("App", "pages");
    simulation.wait(MOMENT * 2).unwrap();
    assert_eq!(list_present(), [false, false, false, true, true]);
    assert!(simulation.store().get(&key("SwarmMember", "/attic")).is_none());
}

/// Reports `attic` to the fake manager, and waits until it has a replica.
fn connect_worker(simulation: &mut Simulation) -> Worker {
    let id = status(simulation, "SwarmMember", "/attic")["nodeId"].as_str().unwrap().to_owned();
    let worker = Worker { id, address: NEAR_ADDRESS };
    simulation.machine_of("main").set_worker(&worker, true);
    wait_until_ready(simulation);
    assert_eq!(status(simulation, "App", "pages")["replicas"]["nodes"], json!(["attic", "main"]));
    worker
}

fn check_manager_is_alone(simulation: &Simulation) {
    let main = simulation.machine_of("main");
    assert!(Swarm::inspect(&main).now_or_never().unwrap().unwrap().workers.is_empty());
    assert!(main.has_swarm_filter(&[MAIN_ADDRESS]).now_or_never().unwrap().unwrap());
    let app = status(simulation, "App", "pages");
    assert_eq!(app["summary"], "Ready", "{app}");
    assert_eq!(app["replicas"]["nodes"], json!(["main", "main"]));
}

fn cluster_object(kind: &str, name: &str, spec: &Value) -> Value {
    json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": { "name": name }, "spec": spec })
}

fn set_excluded(simulation: &mut Simulation, excluded: bool) {
    let stored = simulation.store().get(&key("SwarmMember", "/attic")).unwrap().spec().clone();
    let spec = json!({ "excluded": excluded, "manager": stored["manager"], "peers": stored["peers"] });
    change(simulation, &cluster_object("SwarmMember", "attic", &spec));
}

#[test]
#[ignore = "long"]
fn long_excluded_machine_leaves_swarm_and_can_return() {
    let mut simulation = approved_home(5, NEAR_ADDRESS);
    connect_worker(&mut simulation);
    set_excluded(&mut simulation, true);
    assert_eq!(swarm_state(&simulation, "attic"), SwarmState::Outside);
    check_manager_is_alone(&simulation);

    set_excluded(&mut simulation, false);
    simulation.approve_grants_on("attic").unwrap();
    simulation.wait(MOMENT).unwrap();
    connect_worker(&mut simulation);
}

#[test]
fn pause_does_not_delay_excluding_a_machine() {
    let mut simulation = approved_home(9, NEAR_ADDRESS);
    connect_worker(&mut simulation);
    pause_namespace(&mut simulation, "system", true);
    set_excluded(&mut simulation, true);
    assert_eq!(swarm_state(&simulation, "attic"), SwarmState::Outside);
    let main = simulation.machine_of("main");
    assert!(Swarm::inspect(&main).now_or_never().unwrap().unwrap().workers.is_empty());
    assert!(main.has_swarm_filter(&[MAIN_ADDRESS]).now_or_never().unwrap().unwrap());
}

#[test]
#[ignore = "long"]
fn long_dead_member_leaves_swarm_with_its_machine() {
    let mut simulation = approved_home(6, NEAR_ADDRESS);
    let (worker, main) = (connect_worker(&mut simulation), simulation.machine_of("main"));
    simulation.destroy("attic");
    main.set_worker(&worker, false);
    simulation.wait(MOMENT * 4).unwrap();
    // Until a user removes it, it may return.
    assert_eq!(Swarm::inspect(&main).now_or_never().unwrap().unwrap().workers, [worker]);

    simulation.delete("Machine", "/attic");
    simulation.wait(MOMENT).unwrap();
    check_manager_is_alone(&simulation);
}

#[test]
fn machine_behind_nat_is_left_out_with_reason() {
    let simulation = approved_home(7, Ipv4Addr::new(192, 168, 77, 6));
    assert_eq!(swarm_state(&simulation, "attic"), SwarmState::Outside);
    check_manager_is_alone(&simulation);
    for (kind, name, field) in [("SwarmMember", "/attic", "message"), ("Container", "pages-web", "warnings")]
    {
        let reported = status(&simulation, kind, name);
        assert!(reported[field].to_string().contains("through a NAT"), "{reported}");
    }
}

#[test]
fn what_replicas_cannot_have_is_refused_with_reason() {
    let mut simulation = home(4, &[]);
    let mut write = |fields: &Value| {
        let task = simulation.start_apply(&pages(1, fields));
        simulation.join(task).map_err(|error| format!("{error:?}"))
    };
    let with_data = "services: { web: { image: 'web:1', volumes: ['./data:/data'] } }";
    for (fields, reason) in [
        (json!({ "compose": with_data }), "a data directory is on one machine"),
        (json!({ "permissions": { "devices": [{ "path": "/dev/dri" }] } }), "a device is on one machine"),
        (json!({ "permissions": { "hostNetwork": true } }), "share the ports of a machine"),
        (json!({ "permissions": {} }), "cannot block local network access for replicas"),
        (json!({ "node": "main" }), "needs an app that was created with node: Any"),
    ] {
        let refusal = write(&fields).unwrap_err();
        assert!(refusal.contains(reason), "{refusal}");
    }
    write(&json!({})).unwrap();
    assert!(write(&json!({ "node": "main" })).unwrap_err().contains("cannot change between Any"));
}

#[test]
fn upgraded_replicas_keep_running_but_cannot_be_blocked() {
    let mut simulation = home(5, &[]);
    simulation.apply(&secret("sesame"));
    let with_permissions = |permissions: Value| pages(1, &json!({ "permissions": permissions }));
    let replicas = change(&mut simulation, &with_permissions(json!({ "lanUndecided": true })));
    assert_eq!(replicas.len(), 2);
    assert_eq!(change(&mut simulation, &with_permissions(json!({}))), replicas);
    let task = simulation.start_apply(&with_permissions(json!({ "lan": false })));
    let refusal = format!("{:?}", simulation.join(task).unwrap_err());
    assert!(refusal.contains("run the app on one machine"), "{refusal}");
    assert_eq!(change(&mut simulation, &with_permissions(json!({ "lan": true }))), replicas);
    assert!(status(&simulation, "App", "pages")["lanEnforcement"].is_null());
}

#[test]
fn fake_swarm_keeps_its_contract() {
    let machine = Simulation::new(3).machine_of("main");
    let contract = manager_runs_and_replaces_replicas(&machine, (Ipv4Addr::LOCALHOST, "web:1"), async || {});
    contract.now_or_never().unwrap();
}
