//! Many apps at once are deleted if a user requests it, and kept if they are only missing in an older store.

use std::collections::BTreeMap;

use hearth_engine::Query;
use hearth_kinds::App;
use serde_json::json;

use crate::test_server::{TestServer, app, on_fake, on_real};

const APPS: usize = 12;

#[test]
fn fake_twelve_apps_are_deleted_without_confirmation() {
    on_fake(twelve_apps_are_deleted_without_confirmation);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_twelve_apps_are_deleted_without_confirmation() {
    on_real(twelve_apps_are_deleted_without_confirmation);
}

async fn twelve_apps_are_deleted_without_confirmation(server: &TestServer) {
    let file = install(server).await;
    server.cli(&["delete", "-f", &file, "--yes", "--timeout", "150s"]).await;
    server.wait_until_idle().await;
    for kind in ["App", "Container", "Network", "Volume", "Route", "Revision"] {
        let left = server.store().list(&Query::of_kind(kind).in_namespace("household")).items;
        assert!(left.is_empty(), "{kind}: {}", left.len());
    }
    let (containers, networks) = server.machine.resource_names().await;
    assert_eq!((containers.len(), networks.len()), (1, 0), "{containers:?} {networks:?}");
    for name in names() {
        assert_eq!(server.get_page(&name).await.status, 404);
    }
    server.advance_minutes(3).await;
    let tripped: Vec<_> =
        server.engine().diagnostics().iter().filter_map(|each| each.breaker.clone()).collect();
    assert_eq!(tripped, Vec::<String>::new(), "the breaker for mass deletions did not trip");
}

#[test]
fn fake_apps_missing_in_older_store_keep_running() {
    on_fake(apps_missing_in_older_store_keep_running);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_apps_missing_in_older_store_keep_running() {
    on_real(apps_missing_in_older_store_keep_running);
}

async fn apps_missing_in_older_store_keep_running(server: &TestServer) {
    server.wait_until_idle().await;
    server.stop().await;
    let older = read_store_files(server);
    server.start().await;
    install(server).await;
    let before = ids(server).await;
    assert_eq!(before.len(), APPS + 1);
    server.stop().await;
    write_store_files(server, &older);
    server.machine.start_recording().await;
    server.start().await;
    assert_eq!(server.store().list(&Query::of::<App>()).items.len(), 0, "the older store has no apps");
    for _ in 0..4 {
        server.resync().await;
        server.advance_minutes(1).await;
    }
    assert_eq!(ids(server).await, before, "every container keeps running");
    let (_, networks) = server.machine.resource_names().await;
    assert_eq!(networks.len(), APPS);
    assert_eq!(server.backends.volumes.list().await.unwrap().len(), APPS + 2);
    let changes = server.machine.recorded_changes().await;
    assert_eq!(changes, Vec::<String>::new());
}

/// Installs twelve apps with one service and one volume each, and returns their manifest file.
async fn install(server: &TestServer) -> String {
    let image = server.machine.pulled_image("web:1").await;
    let mut objects = Vec::new();
    for name in names() {
        let web = json!({
            "image": image, "environment": { "NAME": name }, "expose": ["8080"], "stop_grace_period": "1s",
            "volumes": ["./pages:/data"],
        });
        objects.push(app(&name, &json!({ "web": web })).to_string());
    }
    let file = server.write_file("apps.yaml", &objects.join("\n---\n"));
    server.cli(&["apply", "-f", &file]).await;
    for name in names() {
        server.wait_for_summary("App", &name, "Ready").await;
    }
    server.wait_until_idle().await;
    file
}

fn names() -> impl Iterator<Item = String> {
    (1..=APPS).map(|number| format!("app-{number}"))
}

async fn ids(server: &TestServer) -> BTreeMap<String, String> {
    let mut ids = BTreeMap::new();
    for name in server.machine.resource_names().await.0 {
        let observed = server.backends.containers.inspect(&name).await.unwrap().unwrap();
        assert!(observed.state.running, "{name}");
        ids.insert(name, observed.id);
    }
    ids
}

/// The files of the store without its high-water mark, so that the server recognizes the copy as an older one. The
/// server must be stopped.
fn read_store_files(server: &TestServer) -> BTreeMap<String, Vec<u8>> {
    let files = std::fs::read_dir(&server.config.data_dir).unwrap().map(|entry| entry.unwrap());
    let files = files.filter(|file| file.file_name().to_string_lossy().starts_with("store."));
    let read = |file: std::fs::DirEntry| {
        (file.file_name().to_string_lossy().into_owned(), std::fs::read(file.path()).unwrap())
    };
    files.map(read).collect()
}

fn write_store_files(server: &TestServer, files: &BTreeMap<String, Vec<u8>>) {
    for name in read_store_files(server).into_keys() {
        std::fs::remove_file(server.config.data_dir.join(name)).unwrap();
    }
    for (name, bytes) in files {
        std::fs::write(server.config.data_dir.join(name), bytes).unwrap();
    }
}
