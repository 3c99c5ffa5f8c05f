//! Updates keep arriving: corrected packages, old major versions, failing pulls, and what a plan has to warn of.

use std::fs;
use std::path::Path;
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_engine::Query;
use hearth_fake::Op;
use hearth_kinds::Image;
use serde_json::{Value, json};

use super::new_versions::{check, edit, wait_for_status};
use crate::test_server::{TestServer, app, on_fake, web_app};

mod busy_registry;
mod collation;
mod confirmations;

const REPOSITORY: &str = "registry.home/notes";

/// Puts the package `notes` into a catalog. `settings` replace fields of its spec, and `NAME` identifies its compose file.
async fn publish(server: &TestServer, folder: &Path, image: &str, settings: Value) {
    let mut spec = json!({
        "follow": "*.*.*", "title": "Notes", "summary": "Keeps notes", "description": "Keeps notes.", "icon": "notes",
        "categories": ["Tools"], "memory": "64Mi", "data": [], "mainService": "web", "mainPort": 8080,
        "links": { "homepage": "https://example.org", "documentation": "https://example.org" },
    });
    spec.as_object_mut().unwrap().extend(settings.as_object().unwrap().clone());
    let mut web = json!({
        "image": image, "restart": "unless-stopped", "ports": ["8080:8080"], "stop_grace_period": "1s",
        "environment": { "NAME": format!("package {}", spec["version"].as_str().unwrap()) },
        "healthcheck": { "test": ["CMD", "true"], "interval": "1s" },
    });
    if spec["data"] != json!([]) {
        web["volumes"] = json!(["./data:/data"]);
    }
    let package = json!({ "apiVersion": "hearth.dev/v1", "kind": "Package", "metadata": { "name": "notes" }, "spec": spec });
    fs::create_dir_all(folder.join("notes")).unwrap();
    fs::write(folder.join("notes/package.yaml"), package.to_string()).unwrap();
    fs::write(folder.join("notes/compose.yaml"), json!({ "services": { "web": web } }).to_string()).unwrap();
    // A changed spec makes the server read the folder again.
    let minutes = 100_000 + server.store().resource_version();
    let source = json!({
        "apiVersion": "hearth.dev/v1", "kind": "CatalogSource", "metadata": { "name": "club" },
        "spec": { "folder": folder, "refreshMinutes": minutes },
    });
    server.cli(&["apply", "--wait", "-f", &server.write_file("source.json", &source.to_string())]).await;
}

/// Installs the offered version, and returns the resulting compose file.
async fn upgrade_to(server: &TestServer, version: &str) -> String {
    let (available, error) = check(server).await;
    assert_eq!(available["version"], version, "{available} {error}");
    let upgrade = server.cli(&["upgrade", "notes", "--yes"]);
    let waiting = server.wait_for("the update has succeeded", async || {
        if server.machine.fake().is_some() {
            server.advance_clock(Duration::from_secs(1));
        }
        let app = server.get("App", "notes");
        let is_written = app["metadata"]["annotations"]["hearth.dev/package-version"] == version;
        (is_written && server.summary("App", "notes") == "Ready").then_some(app)
    });
    let (_, app) = tokio::join!(upgrade, waiting);
    app["spec"]["compose"].as_str().unwrap().to_owned()
}

#[test]
fn fake_correction_reaches_followed_tag_but_not_old_major() {
    on_fake(async |server| {
        let (folder, machine) = (tempfile::tempdir().unwrap(), server.machine.fake().unwrap());
        let image = |tag: &str| format!("{REPOSITORY}:{tag}");
        publish(server, folder.path(), &image("1.0.0"), json!({ "version": "1.0.0" })).await;
        server.cli(&["install", "notes", "--yes"]).await;
        machine.publish(&image("1.0.5")).unwrap();
        upgrade_to(server, "1.0.5").await;
        assert_eq!(check(server).await.0, Value::Null);

        publish(server, folder.path(), &image("1.0.0"), json!({ "version": "1.0.0-2" })).await;
        let compose = upgrade_to(server, "1.0.5-2").await;
        assert!(compose.contains("package 1.0.0-2") && compose.contains("notes:1.0.5"), "{compose}");
        assert_eq!(check(server).await.0, Value::Null);

        let next_major = json!({ "version": "2.0.0", "healthDeadlineSeconds": 777 });
        publish(server, folder.path(), &image("2.0.0"), next_major).await;
        machine.publish(&image("1.0.6")).unwrap();
        assert_eq!(upgrade_to(server, "1.0.6").await, compose.replace("notes:1.0.5", "notes:1.0.6"));
        assert_ne!(server.get("App", "notes")["spec"]["healthDeadlineSeconds"], 777);
        assert_eq!(
            check(server).await.0["message"],
            "This is a new major version.",
            "the file is not edited"
        );
    });
}

#[test]
#[ignore = "long"]
fn long_fake_old_docker_is_refused_and_wait_is_reported() {
    on_fake(async |server| {
        let (folder, machine) = (tempfile::tempdir().unwrap(), server.machine.fake().unwrap());
        machine.set_docker_version("20.10.24+dfsg1");
        publish(server, folder.path(), &format!("{REPOSITORY}:1.0.0"), json!({ "version": "1.0.0" })).await;
        server.cli(&["install", "notes", "--yes"]).await;
        let demanding = json!({ "version": "1.1.0", "minDockerVersion": "23" });
        publish(server, folder.path(), &format!("{REPOSITORY}:1.1.0"), demanding).await;
        for command in
            [&["install", "notes", "--name", "second", "--yes"][..], &["upgrade", "notes", "--yes"][..]]
        {
            let refusal = server.try_cli(command).await.stderr;
            assert!(refusal.contains("needs Docker 23 or later"), "{refusal}");
        }

        edit(server, |app| app["spec"]["updates"] = json!({ "policy": "Auto" })).await;
        check(server).await;
        assert!(!server.try_cli(&["doctor"]).await.stdout.contains("app-update"));
        server.advance_clock(Duration::from_hours(22 * 24));
        check(server).await;
        let report = server.try_cli(&["doctor"]).await.stdout;
        assert!(report.contains("app-update") && report.contains("Docker 23"), "{report}");

        edit(server, |app| app["spec"]["updates"] = json!({ "policy": "Manual" })).await;
        machine.set_docker_version("26.1.5");
        assert_eq!(check(server).await.0["message"], Value::Null);
        upgrade_to(server, "1.1.0").await;
    });
}

/// The output of a command on one line.
async fn read_output(server: &TestServer, command: &[&str]) -> String {
    let output = server.try_cli(command).await;
    format!("{}{}", output.stdout, output.stderr).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn fake_restore_notes_are_in_plans_that_replace_data() {
    const NOTE: &str = "Rescan the library afterward.";
    on_fake(async |server| {
        let folder = tempfile::tempdir().unwrap();
        let data = json!([{ "path": "./data", "class": "State" }]);
        let package = |version: &str| json!({ "version": version, "data": data, "restoreNotes": [NOTE] });
        publish(server, folder.path(), &format!("{REPOSITORY}:1.0.0"), package("1.0.0")).await;
        server.cli(&["install", "notes", "--yes"]).await;
        server.cli(&["backup", "add", "nas", "--folder", "/mnt/nas"]).await;
        server.cli(&["backup", "now", "app/notes"]).await;
        server.wait_until_ready("notes").await;
        publish(server, folder.path(), &format!("{REPOSITORY}:1.1.0"), package("1.1.0")).await;
        upgrade_to(server, "1.1.0").await;

        for (command, expected) in [
            ("rollback notes", true),
            ("rollback notes --keep-data", false),
            ("backup restore app/notes", true),
            ("backup restore app/notes --as copy", false),
        ] {
            let words = Vec::from_iter(command.split(' ').chain(["--dry-run"]));
            let plan = read_output(server, &words).await;
            let is_plan = plan.contains("Roll back app/notes") || plan.contains("would be restored");
            assert!(is_plan && plan.contains(NOTE) == expected, "{command}: {plan}");
        }

        server.cli(&["uninstall", "notes", "--data", "--yes"]).await;
        let report = read_output(server, &["backup", "restore", "home", "--yes"]).await;
        assert!(report.contains("notes: Rescan the library afterward"), "{report}");
    });
}

fn count_pulls(server: &TestServer) -> u64 {
    let writes = server.machine.fake().unwrap().writes();
    writes.iter().filter(|(call, _)| call.starts_with("pull image")).map(|(_, count)| *count).sum()
}

async fn wait_for_reason(server: &TestServer, app: &str, reason: &str) {
    let has_reason = async || (server.get("App", app)["status"]["reason"] == reason).then_some(());
    server.wait_for(&format!("{app} has the reason {reason}"), has_reason).await;
}

#[test]
fn fake_hopeless_pull_waits_for_a_request_or_new_docker() {
    on_fake(async |server| {
        let machine = server.machine.fake().unwrap();
        let fail = || {
            machine.fail_next(Op::PullImage, BackendError::Failed("archive/tar: invalid tar header".into()))
        };
        server.wait_for("the proxy runs", async || server.container("system/caddy").await).await;
        machine.set_docker_version("20.10.24");
        fail();
        server.apply(&web_app(server, "page").await).await;
        wait_for_reason(server, "page", "ImageUnsupported").await;
        // Another attempt would succeed.
        let pulls = count_pulls(server);
        server.restart().await;
        server.advance_clock(Duration::from_hours(2));
        server.resync().await;
        assert_eq!(count_pulls(server), pulls);
        server.wait_for_why("app/page", "Docker 23 or later").await;

        fail();
        let images = server.store().list(&Query::of::<Image>()).items;
        let image = images.iter().find(|image| image.status()["reason"] == "ImageUnsupported").unwrap();
        server.cli(&["reconcile", &format!("image/{}", image.name())]).await;
        let record = |image: &hearth_engine::Object| {
            image.metadata.annotations.as_ref().unwrap()[hearth_meta::labels::UNSUPPORTED_PULL].clone()
        };
        let is_tried = async || (record(&*server.store().get(&image.key())?) != record(image)).then_some(());
        server.wait_for("the pull has failed again", is_tried).await;

        machine.set_docker_version("26.1.5");
        server.advance_clock(Duration::from_secs(60));
        server.resync().await;
        server.wait_until_ready("page").await;
    });
}

#[test]
#[ignore = "long"]
fn long_fake_dns_server_is_updated_without_the_registry() {
    on_fake(async |server| {
        let machine = server.machine.fake().unwrap();
        let mut notes = app(
            "notes",
            &json!({
                "web": { "image": server.machine.image("web:1").await, "expose": ["8080"] },
                "db": {
                    "image": "postgres:17", "environment": ["POSTGRES_PASSWORD=secret"],
                    "volumes": ["./db:/var/lib/postgresql/data"],
                },
            }),
        );
        notes["spec"]["mainService"] = "web".into();
        notes["spec"]["permissions"]["ports"] =
            json!([{ "name": "dns", "containerPort": 53, "hostPort": 53, "protocol": "UDP" }]);
        server.install(&notes).await;
        machine.publish("postgres:17").unwrap();
        machine.publish(&server.machine.image("web:1").await).unwrap();
        check(server).await;
        let plan = read_output(server, &["upgrade", "notes", "--dry-run"]).await;
        assert!(plan.contains("DNS is interrupted") && plan.contains("rebuilds the indexes"), "{plan}");

        // From the first stop on, no name resolves. That also holds for the way back.
        machine.hang(Op::StopContainer);
        edit(server, |app| {
            app["metadata"]["annotations"][hearth_meta::labels::PULL_REQUESTED_AT] = "now".into()
        })
        .await;
        let is_stopping =
            async || (server.get("Container", "notes-web")["spec"]["power"] == "Stopped").then_some(());
        server.wait_for("the app is being stopped", is_stopping).await;
        machine.set_registry_down(true);
        let pulls = count_pulls(server);
        machine.release(Op::StopContainer);
        wait_for_status(server, "/update/phase", "Succeeded").await;
        server.cli(&["rollback", "notes", "--yes"]).await;
        server.wait_until_ready("notes").await;
        assert!(pulls > 0 && count_pulls(server) == pulls);
    });
}
