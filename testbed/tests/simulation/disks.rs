//! Disks and moves with server and agent as two processes: approvals, missing drives, and crashes in the middle of a move.

use std::time::Duration;

use hearth_backends::placement::{Place, Placement};
use hearth_backends::volumes::DataDir;
use hearth_backends::{BackendError, Backends, Moves};
use hearth_contracts::disks::{disk, erasure, photos};
use hearth_engine::Clock;
use hearth_fake::{FILMS_UUID, Op};
use hearth_simulation::crash::{self, Change, CrashPoint};
use hearth_simulation::invariants::all_containers;
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use crate::manifests::{app, object, page, with};
use crate::simulation::Simulation;

mod checks;

type Running = hearth_simulation::Simulation;

const ON_TANK: &str = "/mnt/hearth-disks/tank/hearth-data/folders/household/photos";
/// Drives are read once a minute.
const NOTICE: Duration = Duration::from_secs(90);

fn album(folder: Option<&str>) -> Value {
    let services = json!({ "web": { "image": "registry.home/web:1", "expose": ["8080"], "volumes": ["./library:/library"] } });
    let mut data = json!({ "path": "./library", "class": "Files" });
    folder.into_iter().for_each(|folder| data["folder"] = folder.into());
    with(app("album", &services), &json!({ "data": [data] }))
}

fn photos_on_tank() -> Value {
    object("Folder", "photos", &json!({ "storage": "tank" }))
}

fn status(simulation: &Running, kind: &str, name: &str) -> Value {
    simulation.store().get(&key(kind, name)).unwrap().status().clone()
}

fn is_running(simulation: &Running, app: &str) -> bool {
    all_containers(&simulation.machine).iter().any(|it| it.state.running && it.name.contains(app))
}

fn apply_and_wait(simulation: &mut Simulation, objects: &[Value]) {
    objects.iter().for_each(|object| simulation.apply(object));
    simulation.wait(NOTICE).unwrap();
}

/// An approved Disk, and an app with one photo in its data directory.
fn home(seed: u64) -> Simulation {
    let mut simulation = Simulation::split(seed);
    simulation.start();
    apply_and_wait(&mut simulation, &[object("Disk", "tank", &json!({ "uuid": FILMS_UUID })), album(None)]);
    assert_eq!(status(&simulation, "Disk", "/tank")["reason"], "ApprovalRequired");
    simulation.approve_grants().unwrap();
    let instance = simulation.store().get(&key("App", "album")).unwrap().uid().into();
    simulation.machine.write_data(&DataDir { instance, path: "library".into() }, "beach", "sand");
    simulation.wait(NOTICE).unwrap();
    simulation.check_all_ready();
    simulation
}

/// The photo is on the Disk and nowhere else.
fn check_moved(simulation: &Running) {
    let files = Vec::from_iter(simulation.machine.folder_files());
    assert_eq!(files, [(format!("{ON_TANK}/beach"), "sand".into())], "{}", simulation.describe_objects());
    assert_eq!(status(simulation, "App", "album")["summary"], "Ready", "{}", simulation.describe_objects());
    assert_eq!(status(simulation, "Folder", "photos")["storage"], "tank");
}

#[test]
fn only_apps_on_a_missing_disk_wait_for_it() {
    let mut simulation = home(61);
    apply_and_wait(&mut simulation, &[photos_on_tank(), page("page")]);
    apply_and_wait(&mut simulation, &[album(Some("photos"))]);
    check_moved(&simulation);

    simulation.machine.plug_drive("FAKE-7F2K", None);
    simulation.machine.plug_drive("ANOTHER", Some("/dev/sdb"));
    simulation.wait(NOTICE).unwrap();
    assert_eq!(
        status(&simulation, "Folder", "photos")["blockedBy"],
        json!([{ "kind": "Disk", "name": "tank" }])
    );
    assert!(!is_running(&simulation, "album") && is_running(&simulation, "page"));
    simulation.machine.plug_drive("FAKE-7F2K", Some("/dev/sdf"));
    simulation.wait(NOTICE).unwrap();
    check_moved(&simulation);
    simulation.settle();
    simulation.check_resync();

    // A manifest that omits the locations leaves the files where they are.
    apply_and_wait(&mut simulation, &[album(None), object("Folder", "photos", &json!({}))]);
    check_moved(&simulation);

    // It never starts on an empty directory instead.
    apply_and_wait(&mut simulation, &[album(Some(""))]);
    assert_eq!(status(&simulation, "Volume", "album-library")["reason"], "DataMissing");
    apply_and_wait(&mut simulation, &[object("Folder", "empty", &json!({})), album(Some("empty"))]);
    assert_eq!(status(&simulation, "Volume", "album-library")["reason"], "DataMissing");
}

#[test]
fn mirror_is_erased_once_approved_and_scrubbed_monthly() {
    let mut simulation = home(62);
    let backends = Backends::of(simulation.machine.clone());
    let spec = simulation.block_on(erasure(&backends, &disk("safe"), &["/dev/sdc", "/dev/sdd"]));
    apply_and_wait(
        &mut simulation,
        &[object("Disk", "safe", &json!({ "uuid": spec.uuid })), object("Erasure", "safe", &json!(spec))],
    );
    assert_eq!(status(&simulation, "Erasure", "/safe")["reason"], "ApprovalRequired");
    assert_eq!(
        simulation.block_on(erasure(&backends, &disk("safe"), &["/dev/sdc", "/dev/sdd"])),
        spec,
        "nothing was erased"
    );
    simulation.approve_grants().unwrap();
    simulation.wait(NOTICE).unwrap();
    simulation.check_all_ready();
    let first = status(&simulation, "Disk", "/safe")["scrubbedAt"].clone();
    assert!(first.is_string());
    simulation.clock.set_wall(simulation.clock.now() + hearth_meta::SignedDuration::from_hours(31 * 24));
    simulation.wait(Duration::from_mins(20)).unwrap();
    assert_ne!(status(&simulation, "Disk", "/safe")["scrubbedAt"], first);
}

#[test]
fn move_completes_despite_failing_calls() {
    for fault in [Fault::Error(BackendError::Unavailable("connection refused".into())), Fault::ReplyLost] {
        let (mut simulation, mut count) = (home(63), 0);
        simulation.faults = Box::new(move |operation| {
            let is_of_move = matches!(operation, Operation::Call(Op::MoveFiles | Op::TakeOverDataDir, _));
            count += usize::from(is_of_move);
            if is_of_move && count % 2 == 1 && count < 12 { fault.clone() } else { Fault::None }
        });
        apply_and_wait(&mut simulation, &[object("Folder", "photos", &json!({}))]);
        simulation.machine.write_to_folder(&photos(), "other/older", "kept");
        apply_and_wait(&mut simulation, &[album(Some("photos/album"))]);
        // An answer that is lost is waited for until the step's time is up.
        simulation.wait(4 * NOTICE).unwrap();
        apply_and_wait(&mut simulation, &[photos_on_tank()]);
        simulation.wait(NOTICE).unwrap();
        simulation.check_all_ready();
        let paths = Vec::from_iter(simulation.machine.folder_files().into_keys());
        assert_eq!(paths, ["album/beach", "other/older"].map(|name| format!("{ON_TANK}/{name}")));
    }
}

fn album_on(disk: Option<&str>) -> Value {
    with(album(None), &json!({ "storage": disk.unwrap_or_default() }))
}

/// The app runs on its data, which is in this place and nowhere else.
fn check_app_on(simulation: &Running, disk: Option<&str>) {
    let instance = simulation.store().get(&key("App", "album")).unwrap().uid().to_owned();
    let placement = simulation.block_on(Moves::find_placement(&simulation.machine, &instance)).unwrap();
    assert_eq!(placement, Placement { place: Place::of(disk), ..Placement::default() });
    let app = status(simulation, "App", "album");
    assert_eq!(
        (&app["summary"], &app["storage"]),
        (&json!("Ready"), &json!(disk)),
        "{}",
        simulation.describe_objects()
    );
    assert!(is_running(simulation, "album"));
}

#[test]
fn app_moves_waits_for_its_disk_and_outlives_it() {
    let mut simulation = home(65);
    apply_and_wait(&mut simulation, &[album_on(Some("tank"))]);
    check_app_on(&simulation, Some("tank"));

    simulation.machine.plug_drive("FAKE-7F2K", None);
    simulation.wait(NOTICE).unwrap();
    let app = status(&simulation, "App", "album");
    assert_eq!((&app["summary"], &app["reason"]), (&json!("Waiting"), &json!("DiskMissing")));
    assert!(!is_running(&simulation, "album"));
    simulation.machine.plug_drive("FAKE-7F2K", Some("/dev/sdz"));
    simulation.wait(NOTICE).unwrap();
    check_app_on(&simulation, Some("tank"));

    // A removed Disk may be added again, so the app gets no empty directory, and waits for the Disk or a restore.
    simulation.machine.plug_drive("FAKE-7F2K", None);
    simulation.wait(NOTICE).unwrap();
    apply_and_wait(&mut simulation, &[album_on(None)]);
    assert_eq!(status(&simulation, "App", "album")["reason"], "DiskMissing");
    simulation.delete("Disk", "/tank");
    simulation.wait(NOTICE).unwrap();
    assert_eq!(status(&simulation, "App", "album")["reason"], "DiskMissing");
    assert!(!is_running(&simulation, "album"));
}

#[test]
fn new_app_starts_only_on_its_disk() {
    let mut simulation = Simulation::split(66);
    simulation.start();
    apply_and_wait(
        &mut simulation,
        &[object("Disk", "tank", &json!({ "uuid": FILMS_UUID })), album_on(Some("tank"))],
    );
    assert!(simulation.store().get(&key("Volume", "album-library")).is_none());
    simulation.approve_grants().unwrap();
    simulation.wait(NOTICE).unwrap();
    check_app_on(&simulation, Some("tank"));
}

#[test]
#[ignore = "long"]
fn long_app_move_survives_a_kill_after_every_change() {
    let moved = album_on(Some("tank"));
    let crashes = crash::for_each_crash(
        &mut home(67),
        &Change::apply(moved.clone()),
        |CrashPoint { mut simulation, .. }| {
            simulation.start()?;
            simulation.apply(&moved)?;
            simulation.wait(2 * NOTICE)?;
            check_app_on(&simulation, Some("tank"));
            Ok(())
        },
    );
    assert!(crashes.unwrap() >= 10);
}

#[test]
#[ignore = "long"]
fn long_move_survives_a_kill_after_every_change() {
    for (first, then) in
        [(album(Some("photos")), photos_on_tank()), (photos_on_tank(), album(Some("photos")))]
    {
        let mut base = home(64);
        apply_and_wait(&mut base, &[first]);
        let crashes = crash::for_each_crash(
            &mut base,
            &Change::apply(then.clone()),
            |CrashPoint { mut simulation, .. }| {
                simulation.start()?;
                simulation.apply(&then)?;
                simulation.wait(2 * NOTICE)?;
                check_moved(&simulation);
                Ok(())
            },
        );
        assert!(crashes.unwrap() >= 20);
    }
}
