//! The disks of an earlier release: one with a moved folder and app, and one with backups, which real restic reads.

use std::fs::File;
use std::os::fd::AsFd as _;
use std::os::unix::fs::MetadataExt as _;
use std::sync::Arc;

use hearth_backends::disks::{DiskRef, DiskSource, DiskState, NetworkShare, NetworkSource};
use hearth_backends::folders::FolderRef;
use hearth_backends::repositories::{Connection, Target};
use hearth_backends::saved_item::SavedItem;
use hearth_backends::snapshots::SnapshotId;
use hearth_backends::transfers::{Destination, Saved, Selection, Work};
use hearth_backends::volumes::{DataDir, DataDirState};
use hearth_backends::{Backends, Repositories};
use hearth_contracts::backups::complete;
use hearth_contracts::disks::{inspect, mount};
use hearth_linux::{LinuxBackups, LinuxFolders, LinuxVolumes};
use hearth_meta::{Time, Timestamp};
use hearth_trees::mark;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::{Fixture, shell};
use crate::record::{listed, unpack};

/// For the shell: the directory on the disk is `hearth` in 80deae0f, and `hearth-data` in later releases.
const DOCUMENTS: &str = "/mnt/hearth-disks/tank/hearth*/folders/household/documents";

fn find(record: &TempDir, plural: &str, name: &str) -> Value {
    let all = listed(record.path(), &format!("apis+hearth.dev+v1+{plural}"));
    all.into_iter().find(|object| object["metadata"]["name"] == name).unwrap()
}

fn text(value: &Value) -> String {
    value.as_str().unwrap().to_owned()
}

fn disk_of(record: &TempDir, name: &str) -> DiskRef {
    let disk = find(record, "disks", name);
    DiskRef {
        uid: text(&disk["metadata"]["uid"]),
        name: name.into(),
        source: DiskSource::Uuid(text(&disk["spec"]["uuid"])),
    }
}

fn plug_in(fixture: &Fixture, record: &TempDir, name: &str, uuid: &Value) {
    fixture.attach(&format!("mkfs.ext4 -q -U {uuid} -d {}/disks/{name} $1 200M", record.path().display()));
}

/// The machine of the record, with its disk `tank` mounted.
async fn upgraded_machine(release: &str) -> Option<(Fixture, TempDir)> {
    let (mut fixture, record) = (Fixture::new()?, unpack(release));
    let data = fixture.path("data").display().to_string();
    shell(&format!("rm -r {data}; mv {}/data {data}; mv {data}/agent/disks {data}", record.path().display()));
    fixture.restart();
    plug_in(&fixture, &record, "tank", &find(&record, "disks", "tank")["spec"]["uuid"]);
    mount(&fixture.backends, &disk_of(&record, "tank")).await;
    Some((fixture, record))
}

fn folder(name: &str) -> FolderRef {
    FolderRef { namespace: "household".into(), name: name.into(), path: None }
}

/// A data directory of an app, with its marker.
async fn find_data(backends: &Backends, record: &TempDir, app: &str, path: &str) -> (String, Option<String>) {
    let instance = text(&find(record, "apps", app)["metadata"]["uid"]);
    match backends.volumes.inspect(&DataDir { instance, path: path.into() }).await.unwrap() {
        DataDirState::Present(found) => (found.host_path, found.marker),
        other => panic!("{other:?}"),
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn moved_data_of_80deae0f_is_found() {
    assert_moved_folder_and_app_are_found("80deae0f").await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn moved_data_of_7b08db05_is_found() {
    assert_moved_folder_and_app_are_found("7b08db05").await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn moved_data_of_06ecc917_is_found() {
    assert_moved_folder_and_app_are_found("06ecc917").await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn moved_data_of_6feb8e34_is_found() {
    assert_moved_folder_and_app_are_found("6feb8e34").await;
}

async fn assert_moved_folder_and_app_are_found(release: &str) {
    let Some((fixture, record)) = upgraded_machine(release).await else { return };
    let documents = fixture.backends.folders.inspect(&folder("documents"), &[].into()).await.unwrap();
    assert_eq!(shell(&format!("cat {}/letter.txt", documents.path)), "third");
    let (library, marker) = find_data(&fixture.backends, &record, "album", "library").await;
    assert_eq!(marker, Some(text(&find(&record, "volumes", "album-library")["metadata"]["uid"])));
    assert_eq!(shell(&format!("cat {library}/beach.jpg")), "beach");

    // The record of the mirror is read even without its drives.
    assert_eq!(inspect(&fixture.backends, &disk_of(&record, "safe")).await.devices, [""; 0]);
}

async fn open_target(fixture: &Fixture, record: &TempDir) -> (Arc<LinuxBackups>, Target, Vec<SavedItem>) {
    let (data, usb) = (fixture.path("data"), find(record, "backuptargets", "usb"));
    plug_in(fixture, record, "usb", &usb["spec"]["disk"]["uuid"]);
    let folders = LinuxFolders::new(data.clone(), "/run/hearth-folders/test".into());
    let volumes = LinuxVolumes::new(data.join("instances")).unwrap().with_mounts_of(&folders);
    let backups =
        Arc::new(LinuxBackups::new(data.join("agent/backups"), "test", volumes, folders, None, None));
    let location = serde_json::from_value(json!({ "disk": usb["spec"]["disk"] })).unwrap();
    let uid = text(&usb["metadata"]["uid"]);
    let target =
        Target { uid, location, username: None, password: None, may_create: false, upload_limit: None };
    assert!(backups.inspect(&target.uid).await.unwrap().key_confirmed_at.is_some());
    assert_eq!(backups.connect(&target, None).await, Ok(Connection::Open));
    let saved = backups.list_page(&target, None, None).await.unwrap().items;
    (backups, target, saved)
}

fn restore_folder(name: &str, target: &Target, item: &SavedItem) -> Work {
    Work::RestoreFiles {
        from: Saved { target: target.clone(), snapshot: item.snapshot.clone() },
        into: Destination::Folder(folder(name)),
        selection: Selection::All,
        keep_changed_as: None,
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn backups_of_80deae0f_are_restored() {
    assert_backups_are_listed_and_restored("80deae0f").await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn backups_of_7b08db05_are_restored() {
    assert_backups_are_listed_and_restored("7b08db05").await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn backups_of_06ecc917_are_restored() {
    assert_backups_are_listed_and_restored("06ecc917").await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn backups_of_6feb8e34_are_restored() {
    assert_backups_are_listed_and_restored("6feb8e34").await;
}

async fn assert_backups_are_listed_and_restored(release: &str) {
    let Some((fixture, record)) = upgraded_machine(release).await else { return };
    let (backups, target, saved) = open_target(&fixture, &record).await;
    let answer: Value =
        serde_json::from_slice(&std::fs::read(record.path().join("backups.json")).unwrap()).unwrap();
    for backup in answer["items"].as_array().unwrap() {
        for item in backup["items"].as_array().unwrap() {
            let found = saved.iter().find(|it| item["snapshot"] == it.snapshot).unwrap();
            let listed = json!([found.label.backup, found.time, found.label.item, found.files]);
            assert_eq!(listed, json!([backup["name"], backup["time"], item["item"], item["files"]]));
        }
    }
    let versions = Vec::from_iter(saved.iter().filter(|it| it.label.item == "folder/documents"));
    // The first of these releases kept no record of its targets.
    let contents = backups.inspect(&target.uid).await.unwrap().contents.unwrap();
    let is_recorded = contents.newest.iter().any(|it| it.snapshot == versions[3].snapshot);
    assert_eq!((is_recorded, contents.vanished), (release != "80deae0f", None));
    assert_eq!(Vec::from_iter(versions.iter().map(|it| it.is_good())), [true, true, false, true]);
    complete(&*backups, &restore_folder("documents", &target, versions[1])).await;
    assert_eq!(shell(&format!("cd {DOCUMENTS}; cat letter.txt thesis.txt")), "second\nthesis");
}

/// Without its mark, the restored file would lose its share link.
#[tokio::test]
#[ignore = "needs the real machine"]
async fn marks_and_holes_of_6feb8e34_are_restored() {
    let Some((fixture, record)) = upgraded_machine("6feb8e34").await else { return };
    let (backups, target, saved) = open_target(&fixture, &record).await;
    let photos = fixture.path("data/folders/household/photos");
    shell(&format!("cd {}; rm sunset.txt sparse.img", photos.display()));
    let item = saved.iter().rfind(|it| it.label.item == "folder/photos").unwrap();
    assert!(item.bytes < 100 << 10, "holes take no space: {}", item.bytes);
    complete(&*backups, &restore_folder("photos", &target, item)).await;

    let mark = mark::find(File::open(photos.join("sunset.txt")).unwrap().as_fd()).unwrap().unwrap();
    let links = json!(listed(record.path(), "apis+hearth.dev+v1+sharelinks"));
    assert!(links.to_string().contains(&mark.id), "{mark:?} is not in {links}");
    let sparse = photos.join("sparse.img").metadata().unwrap();
    assert_eq!((sparse.len(), sparse.blocks() * 512 < 100 << 10), (500 << 10, true));
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_app_state_of_80deae0f_is_restored() {
    assert_app_state_is_restored("80deae0f", "album", "rows").await;
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_app_state_of_7b08db05_is_restored() {
    assert_app_state_is_restored("7b08db05", "album", "rows").await;
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_frozen_app_state_of_06ecc917_is_restored() {
    assert_app_state_is_restored("06ecc917", "site", "visits").await;
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_frozen_app_state_of_6feb8e34_is_restored() {
    assert_app_state_is_restored("6feb8e34", "site", "visits").await;
}

async fn assert_app_state_is_restored(release: &str, app: &str, path: &str) {
    let Some((fixture, record)) = upgraded_machine(release).await else { return };
    let (backups, target, saved) = open_target(&fixture, &record).await;
    let (rows, marker) = find_data(&fixture.backends, &record, app, path).await;
    let born = shell(&format!("cat {rows}/born; echo later >{rows}/born"));
    let snapshot = saved.into_iter().find(|it| it.label.item == format!("app/{app}")).unwrap().snapshot;
    let (from, instance) = (Saved { target, snapshot }, text(&find(&record, "apps", app)["metadata"]["uid"]));
    let description = complete(&*backups, &Work::Describe { from: from.clone() }).await.description.unwrap();
    assert!(description.contains(&instance), "{description}");
    let id = SnapshotId { instance, uid: "replaced".into() };
    complete(&*backups, &Work::Download { from, id: id.clone(), paths: vec![path.into()] }).await;
    let markers = [(path.into(), marker.unwrap())].into();
    complete(&*backups, &Work::Exchange { id, markers, taken_at: Time(Timestamp::UNIX_EPOCH) }).await;
    assert_eq!(
        shell(&format!("cat {}/born", find_data(&fixture.backends, &record, app, path).await.0)),
        born
    );
}

/// Without its record, the machine would forget which backups are incomplete or damaged until the next survey.
#[tokio::test]
#[ignore = "needs the real machine"]
async fn target_record_and_nas_of_7b08db05_open() {
    assert_target_record_and_nas_credentials_open("7b08db05").await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn target_record_and_nas_of_06ecc917_open() {
    assert_target_record_and_nas_credentials_open("06ecc917").await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn target_record_and_nas_of_6feb8e34_open() {
    assert_target_record_and_nas_credentials_open("6feb8e34").await;
}

async fn assert_target_record_and_nas_credentials_open(release: &str) {
    let Some((fixture, record)) = upgraded_machine(release).await else { return };
    let data = fixture.path("data");
    let folders = LinuxFolders::new(data.clone(), "/run/hearth-folders/test".into());
    let volumes = LinuxVolumes::new(data.join("instances")).unwrap();
    let backups = LinuxBackups::new(data.join("agent/backups"), "test", volumes, folders, None, None);
    let usb = text(&find(&record, "backuptargets", "usb")["metadata"]["uid"]);
    let contents = backups.inspect(&usb).await.unwrap().contents.unwrap();
    let documents = contents.newest.iter().find(|saved| saved.label.item == "folder/documents").unwrap();
    assert_eq!(documents.label.uid, Some(text(&find(&record, "folders", "documents")["metadata"]["uid"])));

    let nas = find(&record, "disks", "nas");
    let share = NetworkShare::Smb(serde_json::from_value(nas["spec"]["smb"].clone()).unwrap());
    let source = DiskSource::Network(NetworkSource { share, request: String::new() });
    let disk = DiskRef { uid: text(&nas["metadata"]["uid"]), name: "nas".into(), source };
    // Unreadable credentials would make the disk wait for them.
    assert_eq!(inspect(&fixture.backends, &disk).await.state, DiskState::Unmounted);
}
