//! Files that an app writes outside its volumes follow it, are reported, and can move into a data directory.

use async_trait::async_trait;
use hearth_backends::Backends;
use hearth_contracts::writable_layers::{self, LayerFixture};
use serde_json::{Value, json};

use crate::test_server::{TestServer, app, on_docker_with, on_fake, on_real};

const PHOTO: &str = "/uploads/photo";

#[async_trait]
impl LayerFixture for TestServer {
    fn backends(&self) -> &Backends {
        &self.backends
    }

    fn name_prefix(&self) -> String {
        self.config.name_prefix.clone()
    }

    async fn image(&self) -> String {
        self.machine.pulled_image("web:1").await
    }

    async fn write(&self, container: &str, path: &str, text: &str) {
        self.machine.write_in_container(container, path, text).await;
    }

    async fn read(&self, container: &str, path: &str) -> Option<String> {
        self.machine.read_in_container(container, path).await
    }
}

#[test]
fn fake_writable_layers_keep_their_contract() {
    on_fake(async |server| writable_layers::run(server).await);
}

#[test]
#[ignore = "needs the real machine"]
fn real_writable_layers_keep_their_contract() {
    on_real(async |server| writable_layers::run(server).await);
}

/// As with containerd's image store, Docker then reports no directory for a layer.
#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_layers_without_overlay_keep_their_contract() {
    on_docker_with(&json!({ "storage-driver": "vfs" }), async |server, dockerd| {
        dockerd.run(&format!("docker pull {}", server.image().await));
        writable_layers::run(server).await;
    });
}

#[test]
fn fake_uploads_follow_and_become_a_data_directory() {
    on_fake(uploads_follow_and_become_a_data_directory);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_uploads_follow_and_become_a_data_directory() {
    on_real(uploads_follow_and_become_a_data_directory);
}

/// The start script generates two files unless they exist, and rewrites the saved settings with their own content.
#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_settings_follow_and_generated_files_do_not() {
    const GENERATED: [&str; 2] = ["/etc/wiki/wiki.conf", "/config.json"];
    const SAVED: [&str; 2] = ["/etc/wiki/users", "/settings.json"];
    on_real(async |server| {
        let script = format!(
            "mkdir -p /etc/wiki; for f in {}; do [ -f $$f ] || printf $$NAME >$$f; done; touch -c {}; touch /tmp/up; \
             exec sleep 999",
            GENERATED.join(" "),
            SAVED.join(" ")
        );
        let name = server.docker_name("wiki-web");
        for value in ["first", "second", "third"] {
            let web = json!({
                "image": server.machine.image("web:1").await, "environment": { "NAME": value }, "stop_grace_period": "1s",
                "entrypoint": ["sh", "-c", script], "healthcheck": { "test": "test -f /tmp/up" },
            });
            let wiki = app("wiki", &json!({ "web": web }));
            if value == "first" {
                server.install(&wiki).await;
                // Readiness is recorded in whole seconds.
                tokio::time::sleep(std::time::Duration::from_millis(1100)).await;
                for path in SAVED.into_iter().chain([PHOTO]) {
                    server.write(&name, path, "cat").await;
                }
            } else {
                expect_photo_after(server, server.apply(&wiki)).await;
            }
            for (paths, expected) in [(GENERATED, value), (SAVED, "cat")] {
                for path in paths {
                    assert_eq!(
                        server.read(&name, path).await.as_deref(),
                        Some(expected),
                        "{path} in the {value} container"
                    );
                }
            }
        }
    });
}

async fn wiki(server: &TestServer, name: &str) -> Value {
    let web = json!({
        "image": server.machine.image("web:1").await, "environment": { "NAME": name }, "expose": ["8080"],
        "volumes": ["./pages:/pages"], "stop_grace_period": "1s",
    });
    app("wiki", &json!({ "web": web }))
}

/// Waits until another container runs, and checks that it has the photo.
async fn expect_photo_after(server: &TestServer, change: impl Future<Output: Sized>) {
    let before = server.container_id("wiki-web").await;
    change.await;
    let is_replaced =
        async || server.container("wiki-web").await.filter(|it| it.id != before && it.state.running);
    server.wait_for("the container is replaced", is_replaced).await;
    server.wait_until_ready("wiki").await;
    assert_eq!(server.read(&server.docker_name("wiki-web"), PHOTO).await.as_deref(), Some("cat"));
}

async fn wait_for_paths(server: &TestServer, expected: Value) {
    server.cli(&["reconcile", "container/wiki-web"]).await;
    let paths = || server.get("App", "wiki")["status"]["services"][0]["outsideData"].take();
    server.wait_for("the app reports its paths", async || (paths() == expected).then_some(())).await;
}

async fn uploads_follow_and_become_a_data_directory(server: &TestServer) {
    server.install(&wiki(server, "first").await).await;
    server.write(&server.docker_name("wiki-web"), PHOTO, "cat").await;
    expect_photo_after(server, server.apply(&wiki(server, "second").await)).await;

    wait_for_paths(server, json!([{ "path": "/uploads", "isDirectory": true }])).await;
    let third = server.write_file("third.json", &wiki(server, "third").await.to_string());
    let preview = server.try_cli(&["diff", "-f", &third]).await.stdout;
    assert!(preview.contains("not backed up: /uploads") && !preview.contains("data is kept"), "{preview}");
    let doctor = server.try_cli(&["doctor"]).await.stdout;
    assert!(doctor.contains("add-volume"), "{doctor}");

    let refusal = server.try_cli(&["add-volume", "wiki", "/proc/1"]).await.stderr;
    assert!(refusal.contains("cannot be in /dev"), "{refusal}");
    expect_photo_after(server, server.cli(&["add-volume", "wiki"])).await;
    wait_for_paths(server, Value::Null).await;
    // The manifest does not know about the new directory.
    expect_photo_after(server, server.apply(&wiki(server, "third").await)).await;
    let mounts = server.container("wiki-web").await.unwrap().mounts;
    assert!(mounts.iter().any(|mount| mount.path == "/uploads"), "{mounts:?}");
}
