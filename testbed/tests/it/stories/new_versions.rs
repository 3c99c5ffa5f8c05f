//! New versions are found without pulling them: behind a tag in a registry, and in the catalog.

use std::fs;
use std::path::Path;
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_engine::{Object, WriteOptions};
use hearth_fake::ImageStore;
use hearth_meta::labels::{CHECK_REQUESTED_AT, PULL_REQUESTED_AT};
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::test_server::{PrivateRegistry, TestServer, app, on_fake, on_real};

pub(super) async fn edit(server: &TestServer, change: impl Fn(&mut Value) + Send + Sync + 'static) {
    let edit = move |stored: &Object| {
        let mut app = stored.to_value();
        change(&mut app);
        Ok(Object::from_value(app).unwrap())
    };
    server.store().update(&key("App", "notes"), &WriteOptions::controller("test"), edit).await.unwrap();
}

pub(super) async fn wait_for_status(server: &TestServer, field: &str, value: &str) -> Value {
    let status = || Some(server.get("App", "notes")["status"].take());
    let has_value = |status: &Value| status.pointer(field).is_some_and(|found| found == value);
    server.wait_for(&format!("{field} is {value}"), async || status().filter(has_value)).await
}

/// Requests a check, and returns `status.available` without its times, and the error, if any.
pub(super) async fn check(server: &TestServer) -> (Value, String) {
    let request = server.store().resource_version().to_string();
    let value = json!(request);
    edit(server, move |app| app["metadata"]["annotations"][CHECK_REQUESTED_AT] = value.clone()).await;
    let mut status = wait_for_status(server, "/updateCheck/requestedAt", &request).await;
    if let Some(available) = status["available"].as_object_mut() {
        available.remove("since");
        available.remove("installAt");
    }
    (status["available"].clone(), status["updateCheck"]["error"].as_str().unwrap_or_default().to_owned())
}

async fn sign_in(server: &TestServer, registry: &PrivateRegistry, password: &str) {
    let config = json!({ "auths": { &registry.address: { "username": "ana", "password": password } } });
    let secret = json!({
        "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "registry" },
        "type": "kubernetes.io/dockerconfigjson", "stringData": { ".dockerconfigjson": config.to_string() },
    });
    server.apply(&secret).await;
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_private_multi_platform_image_is_updated() {
    on_real(async |server| {
        let registry = PrivateRegistry::start(server, false).await;
        let (reference, password) = (registry.reference(), PrivateRegistry::credentials().password);
        let (first, up_to_date) = (registry.push_index("1", "1").await, (Value::Null, String::new()));
        sign_in(server, &registry, &password).await;
        let web = json!({ "image": reference, "expose": ["8080"], "stop_grace_period": "1s" });
        let mut notes = app("notes", &json!({ "web": web }));
        notes["spec"]["imagePullSecrets"] = json!([{ "name": "registry" }]);
        server.install(&notes).await;
        registry.push_index("1", "2").await;
        assert_eq!(check(server).await, up_to_date, "only another platform has changed");

        let digest = registry.push_index("2", "2").await;
        let available = json!({ "images": [{ "service": "web", "reference": reference, "digest": digest }] });
        assert_eq!(check(server).await, (available.clone(), String::new()));
        let local = server.backends.images.inspect(&reference).await.unwrap().unwrap();
        assert_eq!(local.digest, Some(first), "nothing was pulled");

        sign_in(server, &registry, "wrong").await;
        let (known, error) = check(server).await;
        assert!(known == available && error.contains("does not accept the user name"), "{known} {error}");

        sign_in(server, &registry, &password).await;
        edit(server, |app| app["metadata"]["annotations"][PULL_REQUESTED_AT] = "now".into()).await;
        wait_for_status(server, "/update/phase", "Succeeded").await;
        assert_eq!(server.get("Container", "notes-web")["spec"]["image"]["digest"], digest);
        assert_eq!(check(server).await, up_to_date);

        drop(registry);
        assert!(check(server).await.1.contains("connection refused"));
        server.cli(&["delete", "app/notes", "--yes"]).await;
        server.wait_until_deleted("App", "notes").await;
    });
}

#[test]
fn fake_image_built_here_is_never_replaced_by_a_strangers() {
    for store in [ImageStore::Classic, ImageStore::Containerd] {
        on_fake(async |server| {
            let machine = server.machine.fake().unwrap();
            machine.set_image_store(store);
            machine.build_image("anna/notes:1").unwrap();
            let pulled_by_hand = server.machine.pulled_image("db:1").await;
            let web = json!({ "image": "anna/notes:1", "expose": ["8080"] });
            server.install(&app("notes", &json!({ "web": web, "db": { "image": pulled_by_hand } }))).await;
            assert_eq!(check(server).await, (Value::Null, String::new()), "{store:?}");

            machine.publish(&pulled_by_hand).unwrap();
            let (available, _) = check(server).await;
            let services: Vec<_> =
                available["images"].as_array().unwrap().iter().map(|it| &it["service"]).collect();
            assert_eq!(services, ["db"], "{store:?}");
        });
    }
}

#[test]
#[ignore = "needs the real machine"]
fn real_private_registry_is_asked_directly_or_by_docker() {
    on_real(async |server| {
        for only_by_docker in [false, true] {
            let registry = PrivateRegistry::start(server, only_by_docker).await;
            let (reference, credentials) = (registry.reference(), PrivateRegistry::credentials());
            let current = registry.push_index("1", "1").await;
            let find = |credentials| server.backends.images.find_newer(&reference, &current, credentials);
            let anonymous = find(None).await;
            assert!(matches!(anonymous, Err(BackendError::Rejected(_))), "{anonymous:?}");
            assert_eq!(find(Some(&credentials)).await, Ok(None));
            // Docker does not say which platform has changed.
            let other_platform = registry.push_index("1", "2").await;
            assert_eq!(find(Some(&credentials)).await, Ok(only_by_docker.then_some(other_platform)));
            let own_platform = registry.push_index("2", "2").await;
            assert_eq!(find(Some(&credentials)).await, Ok(Some(own_platform)));
        }
    });
}

/// Puts a version into the catalog. Each one needs a password of its own. 12 is version 1.2.
async fn publish(server: &TestServer, folder: &Path, version: u8, permissions: Value) {
    let dotted = format!("{}.{}", version / 10, version % 10);
    let package = json!({
        "apiVersion": "hearth.dev/v1", "kind": "Package", "metadata": { "name": "notes" },
        "spec": {
            "version": dotted, "releaseNotes": "Faster.", "title": "Notes", "summary": "Keeps notes",
            "description": "Keeps notes.", "icon": "notes", "categories": ["Tools"], "memory": "64Mi", "data": [],
            "links": { "homepage": "https://example.org", "documentation": "https://example.org" },
            "mainService": "web", "mainPort": 8080, "permissions": permissions,
            "secrets": [{ "name": format!("KEY{version}") }],
        },
    });
    let web = json!({
        "image": format!("registry.home/notes:{dotted}"), "restart": "unless-stopped", "ports": ["8080:8080"],
        "environment": { "KEY": format!("${{KEY{version}:?}}") },
        "healthcheck": { "test": ["CMD", "true"], "interval": "1s" },
    });
    fs::create_dir_all(folder.join("notes")).unwrap();
    fs::write(folder.join("notes/package.yaml"), package.to_string()).unwrap();
    fs::write(folder.join("notes/compose.yaml"), json!({ "services": { "web": web } }).to_string()).unwrap();
    let source = json!({
        "apiVersion": "hearth.dev/v1", "kind": "CatalogSource", "metadata": { "name": "club" },
        "spec": { "folder": folder, "refreshMinutes": 10_000 + i64::from(version) },
    });
    server.cli(&["apply", "--wait", "-f", &server.write_file("source.json", &source.to_string())]).await;
}

/// Moves the clock to 03:10 of the next day.
fn begin_night(server: &TestServer) {
    let since_midnight = server.store().clock().now().as_second().unsigned_abs() % 86_400;
    server.advance_clock(Duration::from_secs(86_400 - since_midnight + 190 * 60));
}

#[test]
fn fake_new_package_is_installed_unless_it_asks_for_more() {
    on_fake(async |server| {
        let folder = tempfile::tempdir().unwrap();
        publish(server, folder.path(), 11, json!({})).await;
        server.cli(&["install", "notes", "--yes"]).await;
        let first_key = server.get("Secret", "notes-secrets")["data"]["KEY11"].take();
        publish(server, folder.path(), 12, json!({})).await;
        assert_eq!(check(server).await, (json!({ "version": "1.2", "notes": "Faster." }), String::new()));

        // The window is open in whatever time zone this machine is.
        begin_night(server);
        let auto =
            json!({ "policy": "Auto", "minimumAgeDays": 0, "window": { "start": "00:00", "end": "23:59" } });
        edit(server, move |app| app["spec"]["updates"] = auto.clone()).await;
        let update = &wait_for_status(server, "/update/phase", "Succeeded").await["update"];
        assert_eq!(
            [&update["trigger"], &update["fromVersion"], &update["toVersion"]],
            ["Auto", "1.1", "1.2"]
        );
        let keys = &server.get("Secret", "notes-secrets")["data"];
        assert!(keys["KEY11"] == first_key && keys["KEY12"].is_string());

        let call = json!({ "name": "photos", "need": "Required", "reason": "To show your photos" });
        publish(server, folder.path(), 13, json!({ "apps": [call] })).await;
        begin_night(server);
        // The policy runs between two checks.
        check(server).await;
        assert_eq!(
            check(server).await.0["newPermissions"],
            json!(["The app can connect to the app photos."])
        );
        assert!(server.get("App", "notes")["spec"]["compose"].to_string().contains("notes:1.2"));

        publish(server, folder.path(), 20, json!({})).await;
        begin_night(server);
        check(server).await;
        assert_eq!(check(server).await.0["message"], "This is a new major version.");
        assert!(server.get("App", "notes")["spec"]["compose"].to_string().contains("notes:1.2"));
    });
}
