//! The share of another NAS, with server and agent as two processes: its approval, its password, and a NAS that is away.

use std::time::Duration;

use hearth_backends::disks::{DiskRef, DiskSource, MountFault, NetworkShare, NetworkSource};
use hearth_backends::{DiskKeys, Disks};
use hearth_fake::{FILMS_UUID, WRONG_NAS_PASSWORD};
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::manifests::object;
use crate::simulation::Simulation;

const PASSWORD: &str = ", \"süß\" $HOME\\\n";
/// Disks are read once a minute.
const NOTICE: Duration = Duration::from_secs(90);

fn share() -> Value {
    json!({ "server": "nas.local", "share": "Films", "credentials": "nas" })
}

fn set_password(simulation: &mut Simulation, password: &str) {
    simulation.apply(&json!({
        "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "nas", "namespace": "system" },
        "stringData": { "username": "anna", "password": password },
    }));
}

/// Waits, and returns the summary and the reason of the Disk.
fn state_after(simulation: &mut Simulation, time: Duration) -> String {
    simulation.wait(time).unwrap();
    let status = simulation.store().get(&key("Disk", "/films")).unwrap().status().clone();
    ["summary", "reason"].map(|field| status[field].as_str().unwrap_or_default()).join(" ")
}

fn home(seed: u64) -> Simulation {
    let mut simulation = Simulation::split(seed);
    simulation.start();
    simulation.apply(&object("Disk", "films", &json!({ "smb": share() })));
    simulation
}

#[test]
fn password_is_sent_once_approved_and_not_repeated() {
    let mut simulation = home(71);
    set_password(&mut simulation, WRONG_NAS_PASSWORD);
    assert_eq!(state_after(&mut simulation, NOTICE), "NeedsYou ApprovalRequired");
    assert!(simulation.machine.nas_attempts().is_empty());
    simulation.approve_grants().unwrap();
    assert_eq!(state_after(&mut simulation, Duration::from_mins(6)), "NeedsYou NasSignInRefused");
    assert_eq!(simulation.machine.nas_attempts().len(), 1);

    set_password(&mut simulation, &"long".repeat(33));
    assert_eq!(state_after(&mut simulation, NOTICE), "NeedsYou SecretNotFound");
    set_password(&mut simulation, PASSWORD);
    assert_eq!(state_after(&mut simulation, NOTICE), "Ready InSync");
    assert_eq!(simulation.machine.nas_attempts()[1..], [Some(PASSWORD.to_owned())]);
    assert!(!format!("{:?}", simulation.agent_store().unwrap().all()).contains("süß"));

    let (uid, machine) = (
        simulation.store().get(&key("Disk", "/films")).unwrap().uid().to_owned(),
        simulation.machine.clone(),
    );
    simulation.delete("Disk", "/films");
    simulation.wait(NOTICE).unwrap();
    assert_eq!(simulation.block_on(machine.find_credentials_version(&uid)), Ok(None));
}

#[test]
fn share_returns_with_its_nas_and_without_the_server() {
    let mut simulation = home(72);
    set_password(&mut simulation, PASSWORD);
    simulation.apply(&object("Disk", "tank", &json!({ "uuid": FILMS_UUID })));
    simulation.machine.set_nas_fault("nas.local", Some(MountFault::NoAnswer));
    simulation.wait(NOTICE).unwrap();
    simulation.approve_grants().unwrap();
    assert_eq!(state_after(&mut simulation, NOTICE), "Waiting NasUnreachable");
    assert_eq!(simulation.store().get(&key("Disk", "/tank")).unwrap().status()["summary"], "Ready");
    simulation.machine.set_nas_fault("nas.local", None);
    assert_eq!(state_after(&mut simulation, NOTICE), "Ready InSync");

    // A short silence needs no new mount.
    let attempts = simulation.machine.nas_attempts().len();
    simulation.machine.set_nas_fault("nas.local", Some(MountFault::NoAnswer));
    assert_eq!(state_after(&mut simulation, Duration::from_mins(2)), "Waiting NasUnreachable");
    simulation.machine.set_nas_fault("nas.local", None);
    assert_eq!(state_after(&mut simulation, NOTICE), "Ready InSync");
    assert_eq!(simulation.machine.nas_attempts().len(), attempts);

    // A reboot ends both processes and the mount, and only the agent starts again.
    let uid = simulation.store().get(&key("Disk", "/films")).unwrap().uid().to_owned();
    let share = NetworkShare::Smb(serde_json::from_value(share()).unwrap());
    let source = DiskSource::Network(NetworkSource { share, request: String::new() });
    let (films, machine) = (DiskRef { uid, name: "films".into(), source }, simulation.machine.clone());
    simulation.crash_agent();
    simulation.block_on(Disks::unmount(&machine, &films, false)).unwrap();
    simulation.crash_server();
    simulation.start_agent().unwrap();
    simulation.wait(NOTICE).unwrap();
    assert_eq!(machine.nas_attempts()[attempts..], [Some(PASSWORD.to_owned())]);
}
