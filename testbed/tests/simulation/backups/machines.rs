//! The ledger on the joined machine `attic`: its backups, the loss of that machine, and the loss of the first one.

use std::time::Duration;

use hearth_backends::{BackendError, InstanceFiles, Repositories};
use hearth_contracts::disks::photos;
use hearth_controllers::apps::app::RECORD;
use hearth_fake::{Behaviour, FILMS_UUID, Machine, Op};
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use super::failures::item;
use super::{
    NOTE, Running, backup, check_restored, complete, directory, kill_during, machine_of, read_state, restore,
    restore_ledger, status, succeed, target, wait_until, wait_until_ready, write_notes,
};
use crate::manifests::{object, page, secret, with};
use crate::simulation::Simulation;
use crate::updates::ledger::{self, NEW, OLD, PHOTOS, SERVICES};

mod discarding;
mod releasing;

const RECOVERING_FROM: &str = "hearth.dev/recovering-from";

fn record_starts(machine: &Machine) {
    for (service, version) in SERVICES.iter().flat_map(|service| [(service, OLD), (service, NEW)]) {
        machine.write_on_start(&ledger::image(service, version), "starts", &version.to_string());
    }
}

fn on_attic(app: Value) -> Value {
    with(app, &json!({ "node": "attic" }))
}

/// After the backup `first` of the note `saved`, with further changes.
fn home(seed: u64, objects: &[Value]) -> Simulation {
    let mut simulation = Simulation::split(seed);
    simulation.start();
    record_starts(&simulation.machine);
    record_starts(&simulation.add_machine("attic").unwrap());
    for object in objects.iter().chain(&[on_attic(ledger::manifest(OLD)), target()]) {
        simulation.apply(object);
    }
    wait_until_ready(&mut simulation, "ledger");
    write_notes(&simulation, "saved");
    succeed(&mut simulation, &backup("first"));
    wait_until_ready(&mut simulation, "ledger");
    write_notes(&simulation, "changed");
    simulation
}

fn update(simulation: &mut Simulation) {
    simulation.apply(&on_attic(ledger::manifest(NEW)));
    wait_until(simulation, "the update", |it| ledger::last_update(it)["phase"] == "Succeeded");
    wait_until_ready(simulation, "ledger");
    simulation.machine_of("attic").write_data(&directory(simulation, "ledger", PHOTOS), "new", "photo");
}

fn move_until_start(simulation: &mut Simulation) {
    simulation.apply(&with(ledger::manifest(OLD), &json!({ "node": "cellar" })));
    while !simulation.store().all().iter().any(|it| it.kind == "Move" && it.status()["phase"] == "Starting") {
        simulation.step();
    }
}

fn cut_off(simulation: &mut Running) {
    simulation.partition("attic");
    wait_until(simulation, "the outage", |it| {
        status(it, "Machine", "/attic")["connection"] == "Disconnected"
    });
}

fn recovery(name: &str, item: &str) -> Value {
    restore(name, json!({ "item": item, "node": "main" }))
}

fn check_recovered(simulation: &mut Running) {
    succeed(simulation, &recovery("recover", "app/ledger"));
    wait_until_ready(simulation, "ledger");
    assert_eq!(simulation.store().get(&key("App", "ledger")).unwrap().node(), "main");
    assert_eq!(read_state(simulation, "ledger").0, "saved");
    assert_eq!(simulation.machine.read_data(&directory(simulation, "ledger", PHOTOS))[NOTE], "saved");
}

/// Cuts the link when the run asks for some work.
fn cut_off_at(simulation: &mut Simulation, run: &Value, work: &'static str) {
    let is_reached = std::rc::Rc::new(std::cell::Cell::new(false));
    let flag = is_reached.clone();
    simulation.faults = Box::new(move |operation| {
        flag.set(flag.get() || matches!(operation, Operation::Call(Op::RunTransfer, name) if name == work));
        Fault::None
    });
    simulation.apply(run);
    while !is_reached.get() {
        simulation.step();
    }
    cut_off(simulation);
}

#[test]
fn joined_app_is_restored_copied_and_tested() {
    let mut simulation = home(71, &[]);
    succeed(&mut simulation, &restore("copy", json!({ "item": "app/ledger", "as": "copy" })));
    assert_eq!(read_state(&simulation, "copy"), ("saved".into(), OLD));
    assert_eq!(simulation.machines_running("household", "copy"), ["attic"]);
    let test = succeed(&mut simulation, &restore("test", json!({ "item": "app/ledger", "test": true })));
    assert_eq!((&test["items"][1]["phase"], &test["warning"]), (&json!("Succeeded"), &Value::Null));
    update(&mut simulation);
    check_restored(&mut simulation);
}

#[test]
fn machine_that_is_cut_off_fails_only_its_items() {
    let mut simulation = home(72, &[page("wiki"), object("Folder", "films", &json!({ "node": "attic" }))]);
    cut_off_at(&mut simulation, &backup("second"), "copy");
    Running::wait(&mut simulation, Duration::from_mins(1)).unwrap();
    let second = status(&simulation, "Backup", "/second");
    assert_eq!(
        [&second["phase"], &item(&second, "app/wiki")["phase"]],
        ["Failed", "Succeeded"],
        "{second:#}"
    );
    for name in ["app/ledger", "folder/films"] {
        assert!(
            item(&second, name)["message"].as_str().unwrap().contains("attic has not responded"),
            "{second:#}"
        );
    }
    assert_eq!(simulation.machines_running("household", "ledger"), ["attic"]);
}

#[test]
#[ignore = "long"]
fn long_unreadable_file_is_named_and_the_rest_is_saved() {
    let mut simulation = home(84, &[]);
    let (attic, album) = (simulation.machine_of("attic"), directory(&simulation, "ledger", PHOTOS));
    attic.write_data(&album, "bad", "photo");
    attic.set_unreadable_file("bad");
    let saved = item(&complete(&mut simulation, &backup("second")), "app/ledger");
    assert_eq!(saved["phase"], "Failed", "{saved:#}");
    assert_eq!(saved["leftOut"], json!(["photos/bad: Input/output error"]));

    wait_until_ready(&mut simulation, "ledger");
    write_notes(&simulation, "later");
    let restored = complete(&mut simulation, &restore_ledger());
    assert!(restored.to_string().contains("backup first is complete"), "{restored:#}");
    assert_eq!(read_state(&simulation, "ledger").0, "changed");
    assert_eq!(attic.read_data(&album)[NOTE], "changed");
}

#[test]
fn lost_app_is_restored_and_its_old_copy_stops() {
    let mut simulation = home(73, &[]);
    let copies = simulation.agent_store_of("attic").unwrap().all();
    assert!(copies.iter().all(|it| !["BackupTarget", "Secret"].contains(&&*it.kind)), "it knows no target");
    update(&mut simulation);
    let refused = complete(&mut simulation, &recovery("early", "app/ledger"));
    assert!(refused.to_string().contains("which is still connected"), "{refused:#}");
    cut_off(&mut simulation);
    simulation.give_up("attic");
    check_recovered(&mut simulation);
    simulation.heal("attic");
    wait_until(&mut simulation, "the stop", |it| it.machines_running("household", "ledger") == ["main"]);
    assert_eq!(
        simulation.machine_of("attic").read_data(&directory(&simulation, "ledger", "rows"))[NOTE],
        "changed"
    );
}

#[test]
#[ignore = "long"]
fn long_lost_app_waits_for_its_folder_and_a_sound_backup() {
    let grant = json!({ "permissions": { "folders": [{ "folder": "films", "path": "/films" }] } });
    let services = json!({ "web": { "image": "registry.home/player:1", "volumes": ["./cache:/cache"] } });
    let player = with(
        crate::manifests::app("player", &services),
        &json!({ "data": [{ "path": "./cache", "class": "Cache" }] }),
    );
    let mut simulation =
        home(74, &[object("Folder", "films", &json!({ "node": "attic" })), on_attic(with(player, &grant))]);
    cut_off(&mut simulation);
    simulation.destroy("attic");
    assert!(
        complete(&mut simulation, &recovery("early", "app/player")).to_string().contains("uses folder/films")
    );
    simulation.apply(&recovery("films", "folder/films"));
    succeed(&mut simulation, &recovery("player", "app/player"));
    assert_eq!(simulation.machines_running("household", "player"), ["main"]);
    simulation.machine.damage_backups();
    assert_eq!(complete(&mut simulation, &recovery("damaged", "app/ledger"))["phase"], "Failed");
    assert_eq!(simulation.store().get(&key("App", "ledger")).unwrap().node(), "attic");
}

#[test]
#[ignore = "long"]
fn long_interrupted_exchange_holds_up_no_other_restore() {
    for returns in [true, false] {
        let mut simulation = home(75, &[page("wiki")]);
        cut_off_at(&mut simulation, &restore_ledger(), "exchange");
        succeed(&mut simulation, &restore("wiki", json!({ "item": "app/wiki" })));
        if returns {
            simulation.heal("attic");
            succeed(&mut simulation, &restore_ledger());
            assert_eq!(read_state(&simulation, "ledger"), ("saved".into(), OLD));
        } else {
            simulation.destroy("attic");
            check_recovered(&mut simulation);
        }
    }
}

#[test]
#[ignore = "long"]
fn long_new_main_machine_keeps_newer_data_of_joined_one() {
    let mut lost =
        home(76, &[secret("sesame"), on_attic(crate::shared_databases::user("feeds", "PostgreSQL", 17))]);
    // It is restored first, and may get a subnet that is in use on the joined machine.
    lost.apply(&page("agenda"));
    wait_until(&mut lost, "the app", |it| status(it, "App", "agenda")["summary"] == "Ready");
    succeed(&mut lost, &backup("second"));
    wait_until_ready(&mut lost, "ledger");
    write_notes(&lost, "newest");
    update(&mut lost);
    let mut new = super::new_machine::open_backups_of(&lost);
    let away = complete(&mut new, &restore("away", json!({ "item": "home" })));
    assert!(item(&away, "app/ledger").to_string().contains("once it is back"), "{away:#}");
    assert!(new.store().get(&key("App", "ledger")).is_none());

    new.crash();
    new.take_machine_of(&lost, "attic");
    new.start();
    wait_until(&mut new, "the link", |it| status(it, "Machine", "/attic")["connection"] == "Connected");
    succeed(&mut new, &restore("again", json!({ "item": "home" })));
    wait_until_ready(&mut new, "feeds");
    Running::wait(&mut new, Duration::from_mins(1)).unwrap();
    assert_eq!(read_state(&new, "ledger"), ("newest".into(), NEW));
    assert_eq!(new.machines_running("household", "ledger"), ["attic"]);
    for (kind, name) in [("Network", "ledger"), ("Container", "ledger-web"), ("Route", "ledger")] {
        wait_until(&mut new, kind, |it| status(it, kind, name)["summary"] == "Ready");
    }
    succeed(&mut new, &backup("afterwards"));
    let uid = new.store().get(&key("BackupTarget", "/nas")).unwrap().uid().to_owned();
    assert!(new.block_on(machine_of(&new, "ledger").show_key(&uid, None)).is_err());
}

#[test]
#[ignore = "long"]
fn long_recovery_survives_kills() {
    let mut simulation = home(77, &[]);
    cut_off(&mut simulation);
    simulation.destroy("attic");
    kill_during(simulation, &recovery("recover", "app/ledger"), 3, check_recovered);
}

#[test]
#[ignore = "long"]
fn long_backup_of_joined_app_survives_kills() {
    kill_during(home(78, &[]), &backup("second"), 7, |simulation| {
        succeed(simulation, &backup("second"));
        wait_until_ready(simulation, "ledger");
        write_notes(simulation, "later");
        succeed(simulation, &restore_ledger());
        assert_eq!(read_state(simulation, "ledger"), ("changed".into(), OLD));
    });
}

#[test]
#[ignore = "long"]
fn long_recovery_during_a_move_keeps_the_newer_original() {
    let mut simulation = home(78, &[]);
    simulation.add_machine("cellar").unwrap();
    move_until_start(&mut simulation);
    simulation.destroy("cellar");
    wait_until(&mut simulation, "the outage", |it| {
        status(it, "Machine", "/cellar")["connection"] == "Disconnected"
    });
    succeed(&mut simulation, &restore("recover", json!({ "item": "app/ledger", "node": "attic" })));
    wait_until_ready(&mut simulation, "ledger");
    assert_eq!(read_state(&simulation, "ledger").0, "changed");
}

#[test]
#[ignore = "long"]
fn long_restore_of_paths_is_refused_during_a_move() {
    let mut simulation = home(79, &[]);
    simulation.add_machine("cellar").unwrap().set_behaviour(&ledger::image("web", OLD), Behaviour::Unhealthy);
    move_until_start(&mut simulation);
    let run = restore("photo", json!({ "item": "app/ledger", "paths": ["photos/note"] }));
    let refused = complete(&mut simulation, &run);
    assert!(refused.to_string().contains("is being migrated to another machine"), "{refused:#}");
}

#[test]
#[ignore = "long"]
fn long_record_of_a_joined_machine_chooses_no_secrets() {
    let web =
        json!({ "image": "registry.home/wiki:1", "expose": ["8080"], "environment": { "DOOR": "${DOOR}" } });
    let value = json!({ "name": "DOOR", "valueFrom": { "secretKeyRef": { "name": "door", "key": "word" } } });
    let wiki = with(crate::manifests::app("wiki", &json!({ "web": web })), &json!({ "values": [value] }));
    let mut safe = secret("gold");
    safe["metadata"]["name"] = "safe".into();
    let mut simulation = home(80, &[secret("sesame"), safe, on_attic(wiki)]);
    simulation.delete("App", "ledger");
    wait_until(&mut simulation, "the deletion", |it| status(it, "App", "ledger").is_null());

    let (attic, instance) = (simulation.machine_of("attic"), directory(&simulation, "wiki", "").instance);
    let mut files = simulation.block_on(attic.load_files(&instance)).unwrap().unwrap();
    let mut record: Value = serde_json::from_slice(&files[RECORD]).unwrap();
    let parts = record["parts"].to_string().replace(r#""door""#, r#""safe""#);
    assert!(parts.contains(r#""safe""#), "{parts}");
    record["parts"] = serde_json::from_str(&parts).unwrap();
    files.insert(RECORD.to_owned(), record.to_string().into_bytes());
    simulation.block_on(attic.save_files(&instance, &files)).unwrap();
    // The App controller would repair the record.
    simulation.faults = Box::new(|operation| match operation {
        Operation::Call(Op::SaveFiles, _) => Fault::Error(BackendError::Unavailable("injected".into())),
        _ => Fault::None,
    });
    succeed(&mut simulation, &backup("second"));
    simulation.faults = Box::new(|_| Fault::None);

    succeed(&mut simulation, &restore("copy", json!({ "item": "app/wiki", "as": "copy" })));
    let exists = |name| simulation.store().get(&key("Secret", name)).is_some();
    assert_eq!(["copy-door", "copy-safe"].map(exists), [true, false]);
}

fn recovering_from_attic(mut object: Value) -> Value {
    object["metadata"]["annotations"][RECOVERING_FROM] = "attic".into();
    object
}

#[test]
fn only_a_folder_counts_as_partly_recovered() {
    let mut simulation = Simulation::new(81);
    simulation.start();
    simulation.apply(&target());
    simulation.apply(&recovering_from_attic(page("wiki")));
    simulation.apply(&recovering_from_attic(object("Folder", "photos", &json!({}))));
    wait_until(&mut simulation, "the app", |it| status(it, "App", "wiki")["summary"] == "Ready");
    let first = complete(&mut simulation, &backup("first"));
    assert_eq!(item(&first, "app/wiki")["phase"], "Succeeded", "{first:#}");
    assert!(item(&first, "folder/photos").to_string().contains("files from attic"), "{first:#}");
}

#[test]
#[ignore = "long"]
fn long_partly_recovered_folder_returns_to_its_machine() {
    let mut simulation = home(82, &[object("Folder", "photos", &json!({ "node": "attic" }))]);
    simulation.machine_of("attic").write_to_folder(&photos(), "late", "in no backup");
    cut_off(&mut simulation);
    succeed(&mut simulation, &recovery("recover", "folder/photos"));
    // As if some files were missing.
    simulation.apply(&recovering_from_attic(object("Folder", "photos", &json!({}))));
    simulation.heal("attic");
    wait_until(&mut simulation, "the link", |it| {
        status(it, "Machine", "/attic")["connection"] == "Connected"
    });
    succeed(&mut simulation, &restore("undo", json!({ "item": "folder/photos", "node": "attic" })));
    let folder = simulation.store().get(&key("Folder", "photos")).unwrap();
    assert_eq!((folder.node(), folder.annotation(RECOVERING_FROM)), ("attic", None));
    assert!(simulation.machine_of("attic").folder_files().values().any(|text| text == "in no backup"));
}

#[test]
#[ignore = "long"]
fn long_folder_that_was_given_up_stays_where_it_is_used() {
    let mut simulation = home(85, &[object("Folder", "photos", &json!({ "node": "attic" }))]);
    simulation.add_machine("cellar").unwrap();
    cut_off(&mut simulation);
    succeed(&mut simulation, &recovery("recover", "folder/photos"));
    let mut folder = recovering_from_attic(object("Folder", "photos", &json!({})));
    folder["metadata"]["annotations"][hearth_meta::labels::AWAITS_FILES] = "false".into();
    simulation.apply(&folder);
    let refused =
        complete(&mut simulation, &restore("again", json!({ "item": "folder/photos", "node": "cellar" })));
    assert!(refused.to_string().contains("main, which is still connected"), "{refused:#}");
    assert_eq!(simulation.store().get(&key("Folder", "photos")).unwrap().node(), "main");
}

#[test]
#[ignore = "long"]
fn long_app_on_a_joined_disk_is_restored_and_recovered() {
    let mut simulation = home(83, &[]);
    simulation.apply(&object("Disk", "tank", &json!({ "uuid": FILMS_UUID, "node": "attic" })));
    wait_until(&mut simulation, "the request", |it| {
        status(it, "Disk", "/tank")["reason"] == "ApprovalRequired"
    });
    simulation.approve_grants_on("attic").unwrap();
    simulation.apply(&on_attic(with(ledger::manifest(OLD), &json!({ "storage": "tank" }))));
    wait_until(&mut simulation, "the move", |it| status(it, "App", "ledger")["storage"] == "tank");
    wait_until_ready(&mut simulation, "ledger");
    write_notes(&simulation, "on the disk");
    succeed(&mut simulation, &backup("second"));
    wait_until_ready(&mut simulation, "ledger");
    let check = |simulation: &mut Running, run: Value, node: &str, disk: Option<&str>| {
        succeed(simulation, &run);
        wait_until_ready(simulation, "ledger");
        let app = simulation.store().get(&key("App", "ledger")).unwrap();
        assert_eq!(app.node(), node);
        assert_eq!([app.spec(), app.status()].map(|it| it["storage"].as_str()), [disk; 2]);
        assert_eq!(read_state(simulation, "ledger").0, "on the disk");
        let files = machine_of(simulation, "ledger").read_data(&directory(simulation, "ledger", PHOTOS));
        assert_eq!(files[NOTE], "on the disk");
    };
    write_notes(&simulation, "later");
    check(&mut simulation, restore_ledger(), "attic", Some("tank"));
    cut_off(&mut simulation);
    simulation.destroy("attic");
    check(&mut simulation, recovery("recover", "app/ledger"), "main", None);
}

#[test]
fn joined_app_is_frozen_and_restored() {
    let mut simulation = home(79, &[]);
    simulation.apply(&with(on_attic(ledger::manifest(OLD)), &json!({ "backup": { "mode": "Freeze" } })));
    let item = super::failures::item(&succeed(&mut simulation, &backup("second")), "app/ledger");
    assert!(item["frozenMilliseconds"].is_number() && item["stoppedMilliseconds"].is_null(), "{item:#}");
    write_notes(&simulation, "later");
    succeed(&mut simulation, &restore_ledger());
    assert_eq!(read_state(&simulation, "ledger"), ("changed".into(), OLD));
}
