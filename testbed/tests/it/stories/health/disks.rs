//! A disk with an app, a share, a share link and a camera folder is taken away or fills up.

use hearth_backends::Backends;
use hearth_contracts::disks::{disk, erasure};
use hearth_engine::Query;
use hearth_kinds::ShareLink;
use serde_json::{Value, json};

use super::{open_issue, pass_minutes, until};
use crate::test_server::{TestServer, on_fake};

async fn run(server: &TestServer, command: &str) -> String {
    server.cli(&Vec::from_iter(command.split(' '))).await
}

async fn install_on(server: &TestServer, storage: &str) {
    let compose = "services: { web: { image: registry.home/web:1, volumes: [./library:/library] } }";
    let spec = json!({ "storage": storage, "compose": compose });
    let metadata = json!({ "name": "album" });
    server
        .install(&json!({ "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": metadata, "spec": spec }))
        .await;
}

/// The titles of the issues that are about a disk or a phone, or that affect something.
async fn list_titles(server: &TestServer) -> Vec<String> {
    let health: Value =
        serde_json::from_str(&server.try_cli(&["health", "-o", "json"]).await.stdout).unwrap();
    let issues = health["items"].as_array().unwrap().iter().filter(|issue| issue["affected"] != json!([]));
    issues.map(|issue| issue["title"].as_str().unwrap().to_owned()).collect()
}

/// Whether the share is available, and the states of the link and of the phone backup.
async fn read_states(server: &TestServer) -> Value {
    let phones: Value = serde_json::from_str(&run(server, "files phone-backup anna -o json").await).unwrap();
    let link = server.store().list(&Query::of::<ShareLink>()).items.remove(0);
    let available = server.get("Share", "family")["status"]["available"].clone();
    json!([available, link.status()["state"], phones["items"][0]["state"]])
}

#[test]
fn fake_absent_disk_is_one_issue_and_stops_its_users() {
    on_fake(async |server| {
        for command in [
            "user invite anna",
            "disk add tank /dev/sdb",
            "disk folder family tank",
            "share family --write anna --link anna",
            "wait share/family",
            "files phone-backup anna --folder family/Camera",
            "link create family/Camera --user anna",
        ] {
            run(server, command).await;
        }
        install_on(server, "tank").await;
        server.start_observers().await;
        for (away, back, title) in [
            ("disk eject tank", "disk mount tank", "Disk tank is ejected"),
            ("delete disk/tank", "disk add tank /dev/sdb", "Disk tank is needed, but is not in Hearth"),
        ] {
            run(server, away).await;
            pass_minutes(server, 3).await;
            assert_eq!(list_titles(server).await, [title]);
            run(server, "link list").await;
            assert_eq!(read_states(server).await, json!([false, "Unavailable", "Blocked"]));

            run(server, back).await;
            pass_minutes(server, 2).await;
            assert_eq!(list_titles(server).await, [""; 0]);
            run(server, "link list").await;
            assert_eq!(read_states(server).await, json!([true, "Active", "Waiting"]));
        }
    });
}

#[test]
fn fake_full_disk_with_an_app_is_one_issue() {
    on_fake(async |server| {
        run(server, "disk add tank /dev/sdb").await;
        run(server, "disk folder clips tank").await;
        install_on(server, "tank").await;
        server.start_observers().await;
        server.machine.fake().unwrap().fill_disk("tank", true);
        until(server, "the app is warned", || server.get("App", "album")["status"]["reason"] == "DiskFull")
            .await;
        until(server, "it is an issue", || open_issue(server, "data-disk").is_some()).await;
        assert_eq!(list_titles(server).await, ["Disk tank is full"]);
    });
}

#[test]
fn fake_declared_erasure_spares_a_removed_disk() {
    on_fake(async |server| {
        run(server, "disk add tank /dev/sdb").await;
        install_on(server, "tank").await;
        let is_recorded = || server.get("Volume", "album-library")["status"]["diskUuids"].is_object();
        until(server, "the drive is recorded", is_recorded).await;
        run(server, "delete disk/tank").await;
        let backends = Backends::of(server.machine.fake().unwrap().clone());
        let spec = erasure(&backends, &disk("new"), &["/dev/sdb"]).await;
        let metadata = json!({ "name": "new" });
        server.apply(&json!({ "apiVersion": "hearth.dev/v1", "kind": "Erasure", "metadata": metadata, "spec": spec })).await;
        let status = || server.get("Erasure", "/new")["status"].clone();
        until(server, "it is refused", || status()["reason"] == "EraseFailed").await;
        assert!(status()["message"].to_string().contains("the data of an app"), "{}", status());
    });
}
