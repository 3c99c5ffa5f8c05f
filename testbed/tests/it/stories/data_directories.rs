//! Data directories: a changed mode is restored, and no container starts if its data is missing or replaced.

use std::collections::BTreeMap;

use hearth_backends::containers::ImageDefaults;
use hearth_backends::volumes::{DataDir, DataDirState};
use serde_json::{Value, json};

use crate::test_server::{TestServer, app, on_fake, on_real};

#[test]
fn fake_changed_volume_mode_is_restored() {
    on_fake(changed_volume_mode_is_restored);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_changed_volume_mode_is_restored() {
    on_real(changed_volume_mode_is_restored);
}

async fn changed_volume_mode_is_restored(server: &TestServer) {
    let volume = json!({
        "apiVersion": "hearth.dev/v1", "kind": "Volume", "metadata": { "name": "shelf", "namespace": "household" },
        "spec": { "instance": "shelf", "path": "photos" },
    });
    server.apply(&volume).await;
    server.wait_for_summary("Volume", "shelf", "Ready").await;
    let data_dir = DataDir { instance: "shelf".into(), path: "photos".into() };
    let mode = async || match server.data_dir_state(&data_dir).await {
        DataDirState::Present(observed) => observed.mode,
        other => panic!("{other:?}"),
    };

    let mut with_mode = volume.clone();
    with_mode["spec"]["mode"] = "0750".into();
    server.apply(&with_mode).await;
    server.wait_for("the new mode is set", async || (mode().await == 0o750).then_some(())).await;
    server.wait_for_summary("Volume", "shelf", "Ready").await;
    server.wait_until_idle().await;
    assert_eq!(
        server.count_events("Volume", "shelf", "Drifted", "").await,
        0,
        "a changed spec is no manual change"
    );

    server.machine.chmod(&data_dir, 0o777).await;
    server.resync().await;
    server.wait_for_event("Volume", "shelf", "Drifted", "spec.mode: observed 0777, desired 0750", 0).await;
    server.wait_for("the mode is restored", async || (mode().await == 0o750).then_some(())).await;
    server.wait_for_summary("Volume", "shelf", "Ready").await;
}

#[test]
fn fake_copied_data_directory_is_mounted() {
    on_fake(copied_data_directory_is_mounted);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_copied_data_directory_is_mounted() {
    on_real(copied_data_directory_is_mounted);
}

/// A running container keeps the directory that it was started with, and would write to it for ever.
async fn copied_data_directory_is_mounted(server: &TestServer) {
    server.install(&database_app(server).await).await;
    let id = server.container_id("vault-db").await;
    server.machine.copy_data_dir(&server.data_dir("vault", "rows")).await;
    let is_replaced = async || {
        let container = server.container("vault-db").await?;
        let replaced = server.machine.backends().file_systems.replaced_mounts(&container).await.ok()?;
        Some(container.state.running && !replaced.is_empty())
    };
    assert_eq!(is_replaced().await, Some(true));
    server.resync().await;
    server.wait_for_summary("Container", "vault-db", "NeedsYou").await;
    assert_eq!(is_replaced().await, Some(true), "nothing restarts while somebody may still be copying");
    server.cli(&["reconcile", "container/vault-db"]).await;
    server
        .wait_for("the copy is mounted", async || {
            let is_running = server.container("vault-db").await?.state.running;
            (is_running && is_replaced().await == Some(false)).then_some(())
        })
        .await;
    server.wait_until_ready("vault").await;
    assert_eq!(server.container_id("vault-db").await, id, "a restart is enough");
}

#[test]
fn fake_unknown_user_is_reported_with_fix() {
    on_fake(async |server| {
        let web =
            json!({ "image": "registry.test/page:1", "user": "nobody-here", "volumes": ["./rows:/data"] });
        server.apply(&app("page", &json!({ "web": web }))).await;
        server.wait_for_summary("App", "page", "Failed").await;
        let status = server.get("Volume", "page-rows")["status"].clone();
        assert_eq!(status["reason"], "InvalidSpec");
        let message = status["message"].as_str().unwrap();
        assert!(
            message.contains("user \"nobody-here\" of page-web") && message.contains("1000:1000"),
            "{message}"
        );
    });
}

#[test]
#[ignore = "needs the real machine"]
fn real_missing_data_prevents_container_start() {
    on_real(missing_data_prevents_container_start);
}

async fn missing_data_prevents_container_start(server: &TestServer) {
    server.install(&database_app(server).await).await;
    let data_dir = server.data_dir("vault", "rows");
    server.machine.delete_data_dir(&data_dir).await;
    server.resync().await;
    server.wait_for_summary("Volume", "vault-rows", "NeedsYou").await;
    assert_eq!(server.get("Volume", "vault-rows")["status"]["reason"], "DataMissing");
    server.wait_for_summary("App", "vault", "NeedsYou").await;
    server.wait_for_why("app/vault", "volume/vault-rows: The data directory is missing").await;

    assert_nothing_starts(server).await;
    assert_eq!(
        server.data_dir_state(&data_dir).await,
        DataDirState::Absent,
        "no empty directory replaces the data"
    );
    server.wait_for_summary("App", "vault", "NeedsYou").await;

    // As `hearth why` advises to start without the data.
    server.cli(&["delete", "volume/vault-rows"]).await;
    server.wait_until_ready("vault").await;
    assert!(matches!(server.data_dir_state(&data_dir).await, DataDirState::Present(_)));
}

#[test]
fn fake_symlink_instead_of_data_prevents_start() {
    on_fake(symlink_instead_of_data_prevents_start);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_symlink_instead_of_data_prevents_start() {
    on_real(symlink_instead_of_data_prevents_start);
}

async fn symlink_instead_of_data_prevents_start(server: &TestServer) {
    server.install(&database_app(server).await).await;
    let data_dir = server.data_dir("vault", "rows");
    server.machine.replace_data_dir_with_link(&data_dir).await;
    server.resync().await;
    server.wait_for_summary("Volume", "vault-rows", "NeedsYou").await;
    assert_eq!(server.get("Volume", "vault-rows")["status"]["reason"], "UnsafePath");
    server.wait_for_why("app/vault", "volume/vault-rows").await;

    assert_nothing_starts(server).await;
    assert!(matches!(server.data_dir_state(&data_dir).await, DataDirState::Unsafe(_)));
    server.wait_for_summary("App", "vault", "NeedsYou").await;
}

#[test]
fn fake_unmounted_image_volume_becomes_data_directory() {
    on_fake(async |server| {
        let defaults = ImageDefaults {
            volumes: vec!["/cache/tiles".into(), "/data".into(), "/state".into()],
            ..ImageDefaults::default()
        };
        let image = "registry.test/sample/with-volumes:1";
        let machine = server.machine.fake().unwrap();
        machine.add_image(image, defaults, BTreeMap::new()).unwrap();
        let services = json!({ "web": {
            "image": image, "expose": ["8080"], "volumes": ["./rows:/data"], "tmpfs": ["/cache"],
        } });
        server.install(&app("keeper", &services)).await;
        // As in Docker, a mount of the parent does not cover a volume.
        let container = server.get("Container", "keeper-web");
        let mounts = container["spec"]["mounts"].as_array().unwrap();
        assert_eq!(
            mounts.iter().map(|mount| &mount["path"]).collect::<Vec<_>>(),
            ["/data", "/cache/tiles", "/state"]
        );
    });
}

/// A stopped container is not started again, and a removed one is not recreated.
async fn assert_nothing_starts(server: &TestServer) {
    let name = server.docker_name("vault-db");
    let starts = server.count_events("Container", "vault-db", "Started", "").await;
    server.machine.kill(&name).await;
    for remove in [false, true] {
        if remove {
            server.machine.remove(&name).await;
        }
        server
            .wait_for("the container is reported as stopped", async || {
                let status = server.get("Container", "vault-db")["status"].clone();
                (status["state"] != "running" && status["summary"] != "Ready").then_some(())
            })
            .await;
        server.resync().await;
        server.wait_until_idle().await;
        assert!(!server.container("vault-db").await.is_some_and(|container| container.state.running));
    }
    assert_eq!(server.count_events("Container", "vault-db", "Started", "").await, starts);
    assert_eq!(server.container("vault-db").await.map(|container| container.id), None);
}

/// An app with only a database.
async fn database_app(server: &TestServer) -> Value {
    let db = json!({
        "image": server.machine.image("db:1").await, "volumes": ["./rows:/data"], "stop_grace_period": "1s",
        "healthcheck": { "test": ["CMD", "check", "db"], "interval": "1s", "timeout": "5s", "retries": 30 },
    });
    app("vault", &json!({ "db": db }))
}
