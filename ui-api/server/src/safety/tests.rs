use hearth_api::safety::Rating::{self, *};
use hearth_backends::repositories;
use hearth_backends::sensors::{Mount, MountAccess};
use hearth_kinds::hardware::{Hardware, HardwareClass};
use serde_json::{Value, json};

use super::site::Site;
use super::{Data, Inclusion, Place, Situation};

fn drive(class: HardwareClass, id: &str) -> Hardware {
    Hardware { class, name: id.into(), ids: vec![id.into()] }
}

fn usb() -> Hardware {
    drive(HardwareClass::External, "usb")
}

fn attach(uuid: &str, hardware: Hardware) -> repositories::Disk {
    let disk = json!({ "uuid": uuid, "file_system": "ext4", "bytes": 1, "is_removable": true, "hardware": [hardware] });
    serde_json::from_value(disk).unwrap()
}

/// Photos on the system's drive, backed up to a USB disk this morning.
fn home(change: impl FnOnce(&mut Value)) -> Situation {
    let mut target = json!({
        "apiVersion": "hearth.dev/v1", "kind": "BackupTarget", "metadata": { "name": "usb" },
        "spec": { "disk": { "uuid": "1" } },
        "status": {
            "hardware": [usb()],
            "lastAttempt": { "backup": "usb-1", "time": "2026-03-02T03:30:00Z" },
            "nextBackupAt": "2026-03-03T03:30:00Z",
            "latest": [{
                "item": "folder/photos", "uid": "photos", "backup": "usb-1", "snapshot": "a",
                "time": "2026-03-02T03:30:00Z", "overdueAt": "2026-03-04T03:30:00Z",
            }],
        },
    });
    change(&mut target);
    let system = vec![drive(HardwareClass::Internal, "system")];
    let photos = Data {
        item: "folder/photos".into(),
        uid: Some("photos".into()),
        created_at: "2026-01-01T00:00:00Z".parse().ok(),
        sources: ["first".into()].into(),
        path_changed_at: None,
        site: Site::on("main", system.clone()),
        folders: Vec::new(),
        inclusion: Inclusion::Always,
    };
    Situation {
        now: "2026-03-02T12:00:00Z".parse().unwrap(),
        items: vec![photos],
        outside_volumes: [].into(),
        targets: vec![serde_json::from_value(target).unwrap()],
        disks: vec![(Some("safe".into()), Site::on("main", vec![usb()]))],
        mounts: vec![Mount {
            point: "/".into(),
            device: "1".into(),
            access: MountAccess::Writable,
            hardware: system,
        }],
        attached: vec![attach("1", usb())],
    }
}

fn rating(mut home: Situation, change: impl FnOnce(&mut Situation)) -> Rating {
    change(&mut home);
    home.assess().rating
}

#[test]
fn data_outside_volumes_is_not_safe_and_hides_no_fault() {
    let outside = |it: &mut Situation| it.outside_volumes = ["folder/photos".into()].into();
    assert_eq!(rating(home(|_| {}), outside), Rating::OutsideVolumes);
    assert_eq!(rating(home(|it| it["status"]["latest"] = json!([])), outside), NoBackup);
}

#[test]
fn green_needs_a_good_backup_that_is_not_overdue() {
    let finding = json!({ "id": "1", "since": "2026-03-02T04:00:00Z", "cause": "", "snapshots": 1, "items": ["folder/photos"] });
    let change = json!([{
        "id": "1", "item": "folder/photos", "since": "2026-03-02T04:00:00Z", "files": 9, "filesBefore": 9,
        "keptBackup": "usb-0", "keptSnapshot": "0",
    }]);
    let tests = json!([{ "restore": "test", "time": "2026-03-01T04:00:00Z", "item": "folder/photos", "result": "Failed" }]);
    for (status, expected) in [
        (json!({ "failedTests": tests }), TestFailed),
        (json!({}), Safe),
        (json!({ "latest": [] }), NoBackup),
        (json!({ "latest": [], "lastAttempt": null }), Pending),
        (json!({ "latest": [], "damage": finding }), Damaged),
        (json!({ "latest": [], "vanished": finding }), Missing),
        (json!({ "unusable": "The key does not open it" }), Unusable),
        (json!({ "massChanges": change }), Changed),
    ] {
        let home = home(|target| {
            target["status"].as_object_mut().unwrap().extend(status.as_object().unwrap().clone())
        });
        assert_eq!(home.assess().rating, expected, "{status}");
    }
    assert_eq!(rating(home(|_| {}), |it| it.now = "2026-03-04T03:30:00Z".parse().unwrap()), Overdue);
    assert_eq!(rating(home(|_| {}), |it| it.items[0].uid = Some("its successor".into())), NoBackup);
    assert_eq!(rating(home(|_| {}), |it| it.targets.clear()), NoBackup);
    assert_eq!(
        home(|it| it["spec"]["exclude"] = json!(["folder/household/photos"])).assess().rating,
        Excluded
    );
}

#[test]
fn green_refers_to_the_current_data() {
    let with = |field: &str, value: Value| home(|it| it["status"]["latest"][0][field] = value);
    let rate = |field, value| with(field, value).assess().rating;
    assert_eq!(rate("newerIsDamaged", json!(true)), Damaged);
    assert_eq!(rate("time", json!("2027-03-02T03:30:00Z")), Overdue);
    assert_eq!(rate("sources", json!(["first", "removed"])), Safe);
    assert_eq!(rate("sources", json!(["former"])), Pending);
    let late = |it: &mut Situation| it.now = "2026-03-04T03:30:00Z".parse().unwrap();
    assert_eq!(rating(with("sources", json!(["former"])), late), NoBackup);
    // A file system that is unknown on either side has not changed.
    for (saved, current, expected) in [
        (json!(["first", "fs-a"]), Some("fs-a"), Safe),
        (json!(["first", "fs-a"]), Some("fs-b"), Pending),
        (json!(["first", "fs-a"]), None, Safe),
        (json!(["first"]), Some("fs-b"), Safe),
        (json!([]), Some("fs-b"), Safe),
        (json!(["former"]), Some("fs-b"), Pending),
    ] {
        let mount = |it: &mut Situation| it.items[0].sources.extend(current.map(str::to_owned));
        assert_eq!(rating(with("sources", saved.clone()), mount), expected, "{saved} {current:?}");
    }
    // The backup of an earlier release has no sources.
    for (time, expected) in [("2026-03-01T12:00:00Z", Safe), ("2026-03-02T11:00:00Z", Pending)] {
        assert_eq!(rating(home(|_| {}), |it| it.items[0].path_changed_at = time.parse().ok()), expected);
    }
    for (since, expected) in [("2026-03-02T03:29:00Z", Safe), ("2026-03-02T11:00:00Z", Missing)] {
        let vanished = json!({ "id": "1", "since": since, "snapshots": 1, "items": ["folder/photos"] });
        assert_eq!(home(|it| it["status"]["vanished"] = vanished).assess().rating, expected);
    }
}

#[test]
fn green_needs_other_hardware() {
    use HardwareClass::{Internal, Server, Virtual};
    let (unknown, nas) = (Hardware::unknown("overlay"), drive(Server, "192.0.2.7"));
    for (node, data, target, expected) in [
        ("main", vec![usb()], usb(), SameHardware),
        ("main", vec![drive(Internal, "a"), usb()], usb(), SameHardware),
        ("main", vec![unknown.clone()], usb(), UnknownHardware),
        ("main", vec![drive(Internal, "a")], unknown.clone(), UnknownHardware),
        ("main", vec![drive(Virtual, "a")], drive(Virtual, "b"), UnknownHardware),
        ("main", vec![drive(Virtual, "a")], usb(), Safe),
        ("main", vec![unknown], nas.clone(), UnknownHardware),
        ("main", vec![usb()], nas.clone(), Safe),
        ("main", vec![nas.clone()], nas.clone(), SameHardware),
        ("attic", vec![usb()], usb(), Safe),
        ("attic", vec![drive(Internal, "a")], nas, SameHardware),
    ] {
        let found = rating(home(|_| {}), |it| {
            let address = (node == "attic").then(|| "192.0.2.7".to_owned());
            it.items[0].site = Site { address, ..Site::on(node, data.clone()) };
            it.attached = vec![attach("1", target.clone())];
        });
        assert_eq!(found, expected, "{node} {data:?} {target:?}");
    }
}

#[test]
fn only_a_disk_with_nothing_but_backups_may_be_away() {
    let unplug = |it: &mut Situation| it.attached.clear();
    assert_eq!(rating(home(|_| {}), unplug), Safe);
    let built_in = home(|it| it["status"]["hardware"] = json!([drive(HardwareClass::Internal, "second")]));
    assert_eq!(rating(built_in, unplug), Rating::Disconnected);
    let lose_photos =
        |it: &mut Situation| it.items[0].site = Site { is_missing: true, ..Site::on("main", Vec::new()) };
    assert_eq!(rating(home(|_| {}), lose_photos), Safe);
    assert_eq!(
        rating(home(|_| {}), |it| [unplug, lose_photos].iter().for_each(|change| change(it))),
        Rating::Disconnected
    );
    // The same drive has another file system.
    assert_eq!(rating(home(|_| {}), |it| it.attached = vec![attach("2", usb())]), Missing);
    let in_folder = home(|it| it["spec"] = json!({ "folder": "/mnt/usb/backups" }));
    assert_eq!(
        in_folder.assess().targets.iter().map(|it| (it.rating, it.is_unplugged)).next(),
        Some((Safe, true))
    );
}

#[test]
fn folder_that_is_missing_may_have_been_on_the_server() {
    let on_nas = home(|it| {
        it["spec"] = json!({ "folder": "/mnt/nas/backups" });
        it["status"]["hardware"] = json!([drive(HardwareClass::Server, "192.0.2.7")]);
    });
    let lose_photos = |it: &mut Situation| {
        it.items[0].site = Site { is_missing: true, may_be_remote: true, ..Site::on("main", Vec::new()) }
    };
    assert_eq!(rating(on_nas, lose_photos), UnknownHardware);
    assert_eq!(rating(home(|_| {}), lose_photos), Safe);
}

#[test]
fn names_what_a_move_or_a_new_target_would_endanger() {
    let home = home(|_| {});
    let disk = home.assess().disks.remove(0);
    assert_eq!((disk.targets, disk.endangers), (vec!["usb".into()], vec!["folder/photos".into()]));
    assert_eq!(home.assess_place(&Place::Folder("/srv/backups".into())).holds, ["folder/photos"]);
    assert!(home.assess_place(&Place::Disk("1".into())).holds.is_empty());
}

#[test]
fn folder_and_backup_on_one_nas_share_their_hardware() {
    let server = |ids: &[&str]| Hardware {
        class: HardwareClass::Server,
        name: ids[0].into(),
        ids: ids.iter().map(|id| (*id).to_owned()).collect(),
    };
    let (mounted, bare) = (server(&["192.0.2.5"]), drive(HardwareClass::Internal, "system"));
    for (name, at_mount_point, of_target, expected) in [
        ("NAS.local", &mounted, server(&["192.0.2.5"]), SameHardware),
        ("NAS.local", &bare, server(&["nas.local", "192.0.2.5"]), SameHardware),
        ("192.0.2.5", &bare, server(&["nas.local", "192.0.2.5"]), SameHardware),
        ("nas.local", &bare, server(&["192.0.2.5"]), UnknownHardware),
        ("nas.local", &mounted, server(&["192.0.2.6"]), Safe),
    ] {
        let on_server = home(|target| {
            target["spec"] = json!({ "sftp": { "host": of_target.name, "user": "anna" } });
            target["status"]["hardware"] = json!([of_target]);
        });
        let site = || Site::on("main", vec![at_mount_point.clone()]).served_by(name);
        assert_eq!(rating(on_server, |it| it.items[0].site = site()), expected, "{name} and {of_target:?}");
        assert_eq!(rating(home(|_| {}), |it| it.items[0].site = site()), Safe, "{name} and a USB disk");
    }
}

#[test]
fn files_that_were_on_a_nas_are_named_but_no_alarm() {
    let mut home = home(|_| {});
    home.items.push(Data {
        item: "folder/films".into(),
        uid: Some("films".into()),
        created_at: None,
        sources: [].into(),
        path_changed_at: None,
        site: Site::on("main", vec![usb()]),
        folders: Vec::new(),
        inclusion: Inclusion::NotRequested,
    });
    let safety = home.assess();
    assert_eq!((safety.rating, safety.items[1].rating), (Safe, Excluded));
    assert!(safety.message.ends_with("except folder/films"), "{}", safety.message);
    assert!(home.assess_place(&Place::Disk("1".into())).holds.is_empty());
    assert_eq!(rating(home, |it| it.items[1].inclusion = Inclusion::Requested), NoBackup);
}

#[test]
fn writable_nas_folder_is_not_green_until_decided() {
    let undecided = |home: &mut Situation| home.items[0].inclusion = Inclusion::Undecided;
    // Its earlier backups are good, but lack what is written from here on.
    assert_eq!(rating(home(|_| {}), undecided), Rating::Undecided);
    let excluding = home(|target| target["spec"]["exclude"] = json!(["folder/photos"]));
    assert_eq!(rating(excluding, undecided), Excluded);
}
