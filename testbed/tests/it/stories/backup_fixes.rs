//! The overview's fixes for unused data and lost images work when their requests are sent as the dashboard sends them.

use std::time::Duration;

use hearth_backends::snapshots::{Creation, NewSnapshot, SnapshotId};
use hearth_engine::{Object, WriteOptions};
use hearth_fake::Machine;
use hearth_meta::Time;
use serde_json::{Value, json};

use super::grants::folder_at;
use crate::test_server::{TestServer, app, on_fake, web_app};
use crate::third_party_controller::client;

fn machine(server: &TestServer) -> &Machine {
    server.machine.fake().expect("runs on the fake machine")
}

pub(super) async fn find_issue(server: &TestServer, reason: &str) -> Option<Value> {
    let request = http::Request::get("/hearth/v1/overview").body(Vec::new()).unwrap();
    let overview: Value = client(server).await.request(request).await.unwrap();
    overview["issues"].as_array().unwrap().iter().find(|issue| issue["reason"] == reason).cloned()
}

/// Waits until an issue offers this fix, sends its request, and waits until the issue has ended.
pub(super) async fn apply_fix(server: &TestServer, reason: &str, id: &str) {
    let find_fix = async || {
        let issue = find_issue(server, reason).await?;
        issue["fixes"].as_array()?.iter().find(|fix| fix["id"] == id).cloned()
    };
    let fix = server.wait_for(&format!("{reason} offers {id}"), find_fix).await;
    let field = |name: &str| fix["request"][name].as_str().unwrap();
    let request = http::Request::builder().method(field("method")).uri(field("path"));
    let request = request.header("content-type", field("contentType"));
    let request = request.body(fix["request"]["body"].to_string().into_bytes()).unwrap();
    client(server).await.request::<Value>(request).await.unwrap();
    let has_ended = async || find_issue(server, reason).await.is_none().then_some(());
    server.wait_for(&format!("{reason} has ended"), has_ended).await;
}

/// Leaves the app `notes` as a restore does that has found data on a surviving disk. Returns the name of the Snapshot.
async fn restore_over_found_data(server: &TestServer) -> &'static str {
    let (name, uid) = ("notes-restore-1", "0b6f1c52-7d1e-4c0a-8f55-3a9e2d4b6c70");
    let web = json!({ "image": server.machine.image("web:1").await, "volumes": ["./data:/data"] });
    server.install(&app("notes", &json!({ "web": web }))).await;
    let (data, taken_at) = (server.data_dir("notes", "data"), Time(server.now()));
    machine(server).write_data(&data, "note", "found");
    server.cli(&["stop", "app/notes"]).await;
    server.wait_until_idle().await;
    let id = SnapshotId { instance: data.instance.clone(), uid: uid.into() };
    let new = NewSnapshot { id, paths: vec!["data".into()], restore_from: None, taken_at: taken_at.clone() };
    while server.backends.snapshots.create(&new).await.unwrap() != Creation::Complete {}
    let owner = json!({ "apiVersion": "hearth.dev/v1", "kind": "App", "name": "notes", "uid": data.instance, "controller": true });
    let snapshot = json!({
        "apiVersion": "hearth.dev/v1", "kind": "Snapshot",
        "metadata": { "name": name, "namespace": "household", "uid": uid, "ownerReferences": [owner] },
        "spec": { "app": "notes", "instance": data.instance, "reason": "FoundOnDisk", "revision": "", "paths": ["data"] },
        "status": { "takenAt": taken_at },
    });
    let options = WriteOptions::controller("restore");
    server.store().restore(Object::from_value(snapshot).unwrap(), &options).await.unwrap();
    machine(server).write_data(&data, "note", "restored");
    server.cli(&["start", "app/notes"]).await;
    server.wait_until_ready("notes").await;
    name
}

#[test]
fn fixes_for_found_data_choose_the_data_of_the_app() {
    for (fix, note) in [("UseFoundData", "found"), ("KeepRestoredData", "restored")] {
        on_fake(async |server: &TestServer| {
            let snapshot = restore_over_found_data(server).await;
            apply_fix(server, "NewerDataFound", fix).await;
            let expires = async || server.get("Snapshot", snapshot)["status"]["expiresAt"].as_str().map(drop);
            server.wait_for("the snapshot has an expiry date", expires).await;
            server.wait_until_ready("notes").await;
            assert_eq!(machine(server).read_data(&server.data_dir("notes", "data"))["note"], note);
        });
    }
}

#[test]
fn dismissing_left_files_covers_no_later_path_change() {
    on_fake(async |server: &TestServer| {
        for (index, path) in ["/mnt/first", "/mnt/second", "/mnt/third"].into_iter().enumerate() {
            machine(server).mount_disk(path);
            server.apply(&folder_at(path)).await;
            server.wait_for_summary("Folder", "films", "Ready").await;
            if index > 0 {
                apply_fix(server, "FilesLeftBehind", "Dismiss").await;
            }
        }
    });
}

#[test]
#[ignore = "long"]
fn long_fix_for_a_lost_image_installs_the_available_build() {
    on_fake(async |server: &TestServer| {
        server.install(&web_app(server, "page").await).await;
        let digest = || server.get("Container", "page-web")["spec"]["image"]["digest"].take();
        let (image, lost) = (server.machine.image("web:1").await, digest());
        let repository = image.strip_suffix(":1").unwrap();
        machine(server).set_image_unknown(&format!("{repository}@{}", lost.as_str().unwrap()), true);
        machine(server).publish(&image).unwrap();
        machine(server).lose_docker_state();
        server.advance_clock(Duration::from_mins(10));
        apply_fix(server, "ImageGone", "InstallAvailable").await;
        server.wait_until_ready("page").await;
        assert_ne!(digest(), lost);
    });
}
