//! Backups from and to another NAS, which may be off or hang.

use std::time::Duration;

use hearth_backends::Repositories;
use hearth_backends::disks::MountFault;
use hearth_controllers::operations::backups::find_target;
use hearth_fake::Op;
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use super::failures::item;
use super::lost_disks::approve;
use super::{
    Running, backup, cluster_object, complete, directory, home, read_state, restore, status, succeed, target,
    wait_until, wait_until_ready,
};
use crate::manifests::{object, with};
use crate::simulation::Simulation;
use crate::updates::ledger::{self, OLD, SERVICES};

const SERVER: &str = "attic.local";

fn disk(name: &str) -> Value {
    cluster_object("Disk", name, &json!({ "nfs": { "server": SERVER, "path": "/family" } }))
}

fn films(is_requested: bool) -> Value {
    object("Folder", "films", &json!({ "path": "/mnt/hearth-disks/attic/Films", "backUp": is_requested }))
}

fn target_on(name: &str, disk: &str) -> Value {
    let spec = json!({ "folder": format!("/mnt/hearth-disks/{disk}/hearth"), "suspend": true });
    cluster_object("BackupTarget", name, &spec)
}

fn backup_to_attic(name: &str) -> Value {
    cluster_object("Backup", name, &json!({ "target": "attic" }))
}

/// The folder `photos` has moved to the NAS.
fn move_photos(home: &mut Simulation) {
    home.apply(&object("Folder", "photos", &json!({ "storage": "attic" })));
    wait_until(home, "the move", |it| {
        let photos = status(it, "Folder", "photos");
        photos["summary"] == "Ready" && photos["storage"] == "attic"
    });
}

fn home_with_nas(seed: u64) -> Simulation {
    let mut home = home(Simulation::new(seed));
    home.apply(&disk("attic"));
    move_photos(&mut home);
    home
}

fn hang_at_first_upload(home: &mut Running) {
    let machine = home.machine.clone();
    home.faults = Box::new(move |operation| {
        if matches!(operation, Operation::Call(Op::RunTransfer, work) if work == "upload") {
            machine.set_nas_fault(SERVER, Some(MountFault::NoAnswer));
        }
        Fault::None
    });
}

fn bring_back(home: &mut Running) {
    home.faults = Box::new(|_| Fault::None);
    home.machine.set_nas_fault(SERVER, None);
    home.wait(Duration::from_secs(120)).unwrap();
    wait_until(home, "the return", |it| status(it, "Folder", "photos")["summary"] == "Ready");
}

fn has_item(run: &Value, name: &str) -> bool {
    run["items"].as_array().unwrap().iter().any(|item| item["item"] == name)
}

#[test]
fn files_that_were_on_the_nas_are_backed_up_on_request() {
    let mut home = home_with_nas(601);
    home.apply(&films(false));
    wait_until(&mut home, "the films", |it| status(it, "Folder", "films")["summary"] == "Ready");
    let first = succeed(&mut home, &backup("first"));
    assert!(has_item(&first, "folder/photos") && !has_item(&first, "folder/films"), "{first:#}");
    assert!(first["leftOut"].to_string().contains("folder/films"), "{first:#}");
    home.apply(&films(true));
    assert!(has_item(&succeed(&mut home, &backup("second")), "folder/films"));
}

#[test]
#[ignore = "long"]
fn long_state_is_neither_moved_nor_restored_to_a_nas() {
    let mut home = home_with_nas(602);
    succeed(&mut home, &backup("first"));
    let refusal = Running::apply(&mut home, &with(ledger::manifest(OLD), &json!({ "storage": "attic" })));
    assert!(format!("{refusal:?}").contains("another NAS"), "{refusal:?}");
    let spec = json!({ "item": "app/ledger", "lostDisks": [{ "name": "tank", "to": "attic" }] });
    let run = complete(&mut home, &restore("back", spec));
    assert!(run["phase"] == "Failed" && run.to_string().contains("AppNotOnNas"), "{run:#}");
    assert!(status(&home, "App", "ledger")["storage"].is_null());
}

#[test]
#[ignore = "long"]
fn long_nas_that_hangs_fails_only_its_folder() {
    let mut home = home_with_nas(603);
    let mut short = target();
    short["spec"]["keep"] = json!({ "daily": 1, "weekly": 0, "monthly": 0 });
    home.apply(&short);
    succeed(&mut home, &backup("first"));
    hang_at_first_upload(&mut home);
    // It hangs during the first of them, and is known to be away at the second.
    for name in ["during", "after"] {
        let run = complete(&mut home, &backup(name));
        let phases = ["home", "app/ledger", "folder/photos"].map(|name| item(&run, name)["phase"].clone());
        assert_eq!(phases, ["Succeeded", "Succeeded", "Failed"], "{run:#}");
        assert!(run["phase"] == "Failed" && run["targetFailed"] != true, "{run:#}");
        wait_until_ready(&mut home, "ledger");
        home.wait(Duration::from_secs(300)).unwrap();
    }
    assert_eq!(status(&home, "BackupTarget", "/nas")["lastSuccess"]["backup"], "first");
    let (_, target) = find_target(&home.store(), "nas").unwrap();
    let saved = home.block_on(Repositories::list_page(&home.machine, &target, None, None)).unwrap().items;
    let of_photos = saved.iter().filter(|it| it.label.item == "folder/photos");
    assert_eq!(Vec::from_iter(of_photos.map(|it| it.label.backup.as_str())), ["first"]);
    bring_back(&mut home);
    succeed(&mut home, &backup("again"));
}

#[test]
#[ignore = "long"]
fn long_hung_target_frees_its_app_and_other_targets() {
    let mut home = home_with_nas(604);
    home.apply(&target_on("attic", "attic"));
    succeed(&mut home, &backup_to_attic("first"));
    wait_until_ready(&mut home, "ledger");
    // Without room for a copy, the app is stopped for the whole upload.
    home.machine.set_disk_full(&directory(&home, "ledger", "rows"), true);
    hang_at_first_upload(&mut home);
    let of_app = |name: &str, target: &str| {
        cluster_object("Backup", name, &json!({ "target": target, "items": ["app/ledger"] }))
    };
    let run = complete(&mut home, &of_app("during", "attic"));
    assert!(run["phase"] == "Failed" && run["targetFailed"] == true, "{run:#}");
    wait_until(&mut home, "the start", |it| it.machine.http_get("ledger.local").container.is_some());
    home.apply(&backup_to_attic("after"));
    succeed(&mut home, &of_app("elsewhere", "nas"));
    assert_eq!(complete(&mut home, &backup_to_attic("after"))["targetFailed"], true);
    let target = status(&home, "BackupTarget", "/attic");
    assert!(target["lastSuccess"]["backup"] == "first" && target["unusable"].is_null(), "{target:#}");
    bring_back(&mut home);
    succeed(&mut home, &backup_to_attic("again"));
}

// Nobody could approve the NAS yet, and nobody remembers the name that it had.
#[test]
#[ignore = "long"]
fn long_new_machine_restores_from_a_nas_of_another_name() {
    let mut lost = home(Simulation::split(605));
    lost.apply(&disk("attic"));
    approve(&mut lost, "Disk", "/attic");
    move_photos(&mut lost);
    lost.delete("BackupTarget", "/nas");
    wait_until(&mut lost, "the removal", |it| status(it, "BackupTarget", "/nas").is_null());
    // The fake machine finds a repository by its path, which is that of the new machine.
    lost.apply(&target_on("nas", "restored"));
    lost.wait(Duration::from_secs(30)).unwrap();
    lost.approve_grants().unwrap();
    succeed(&mut lost, &backup("first"));
    let (_, old) = find_target(&lost.store(), "nas").unwrap();
    let secret = lost.block_on(lost.machine.show_key(&old.uid, None)).unwrap();

    let mut new = Simulation::split(1605);
    new.use_other_uids();
    new.machine.attach_backups_of(&lost.machine);
    SERVICES
        .iter()
        .for_each(|service| new.machine.write_on_start(&ledger::image(service, OLD), "starts", "1"));
    new.start();
    let mut place = target_on("rescue", "restored");
    place["spec"]["existing"] = true.into();
    new.apply(&place);
    new.apply(&disk("restored"));
    wait_until(&mut new, "the mount", |it| status(it, "Disk", "/restored")["mountPoint"].is_string());
    wait_until(&mut new, "the question", |it| {
        status(it, "BackupTarget", "/rescue")["reason"] == "BackupKeyRequired"
    });
    let (_, target) = find_target(&new.store(), "rescue").unwrap();
    new.block_on(new.machine.connect(&target, Some(&secret))).unwrap();
    let mut request = restore("move", json!({ "item": "home" }));
    request["spec"]["target"] = "rescue".into();
    succeed(&mut new, &request);
    wait_until_ready(&mut new, "ledger");
    assert_eq!(read_state(&new, "ledger"), ("saved".into(), OLD));
    assert_eq!(status(&new, "Folder", "photos")["storage"], "restored");
    let target = new.store().get(&key("BackupTarget", "/rescue")).unwrap();
    assert_eq!(target.annotation(hearth_meta::labels::FORMER_NAME), Some("nas"));
    assert!(new.store().get(&key("Disk", "/attic")).is_none());

    new.apply(&cluster_object("Disk", "other", &json!({ "nfs": { "server": SERVER, "path": "/other" } })));
    wait_until(&mut new, "the approval", |it| status(it, "Disk", "/other")["reason"] == "ApprovalRequired");
}
