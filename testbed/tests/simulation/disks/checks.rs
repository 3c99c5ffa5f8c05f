//! Checks of a Disk's file system, with an app that has its data on it.

use hearth_backends::sensors::{Drive, DriveHealth};
use hearth_fake::FILMS_UUID;
use serde_json::{Value, json};

use super::{NOTICE, album_on, apply_and_wait, check_app_on, home, is_running, status};
use crate::manifests::object;
use crate::simulation::Simulation;

fn request(name: &str, despite_failing_drive: bool) -> Value {
    let spec = json!({ "disk": "tank", "uuid": FILMS_UUID, "despiteFailingDrive": despite_failing_drive });
    object("DiskCheck", name, &spec)
}

fn damaged_home(seed: u64) -> Simulation {
    let mut simulation = home(seed);
    apply_and_wait(&mut simulation, &[album_on(Some("tank"))]);
    simulation.machine.damage_file_system(FILMS_UUID, false);
    simulation.wait(NOTICE).unwrap();
    assert_eq!(status(&simulation, "Disk", "/tank")["reason"], "FileSystemDamaged");
    simulation
}

#[test]
fn approved_check_stops_apps_until_it_has_ended() {
    let mut simulation = damaged_home(68);
    let health = DriveHealth::Failing("expects to fail".into());
    let (id, device) = ("FAKE-7F2K".into(), "/dev/sdb".into());
    let drive = Drive { id, device, model: None, serial: None, temperature_celsius: None, health };
    simulation.machine.set_drives(&[drive]);
    apply_and_wait(&mut simulation, &[request("first", false)]);
    assert_eq!(status(&simulation, "DiskCheck", "/first")["result"], "DriveFailing");

    simulation.machine.hold_repairs(true);
    apply_and_wait(&mut simulation, &[request("second", true)]);
    assert_eq!(status(&simulation, "DiskCheck", "/second")["reason"], "ApprovalRequired");
    assert!(is_running(&simulation, "album"));
    simulation.approve_grants().unwrap();
    simulation.wait(NOTICE).unwrap();
    simulation.crash();
    simulation.machine.interrupt_repairs();
    simulation.start();
    simulation.wait(NOTICE).unwrap();
    assert_eq!(status(&simulation, "DiskCheck", "/second")["summary"], "Progressing");
    assert!(
        status(&simulation, "Disk", "/tank")["mountPoint"].is_null() && !is_running(&simulation, "album")
    );

    simulation.machine.hold_repairs(false);
    simulation.wait(NOTICE).unwrap();
    let ended = status(&simulation, "DiskCheck", "/second");
    assert_eq!((&ended["result"], &ended["lostFiles"]), (&json!("Repaired"), &json!(1)));
    assert_eq!(status(&simulation, "Disk", "/tank")["summary"], "Ready");
    check_app_on(&simulation, Some("tank"));
}
