//! Every way back for a removed app gets its data, and does what its plan says.

use hearth_backends::Volumes as _;
use hearth_backends::volumes::DataDir;
use hearth_cli::exit::Exit;
use hearth_engine::{Key, Object, WriteOptions};
use serde_json::json;

use super::full_server::FullServer;

const TARGET: &str = "{ apiVersion: hearth.dev/v1, kind: BackupTarget, metadata: { name: nas }, spec: { folder: /mnt/nas, suspend: true } }";

fn compose(version: u32) -> String {
    format!(
        "services: {{ web: {{ image: \"example/notes:{version}\", expose: [80], volumes: [./rows:/rows] }} }}"
    )
}

fn manifest(name: &str, version: u32, more: &str) -> String {
    let compose = compose(version);
    format!(
        "{{ apiVersion: hearth.dev/v1, kind: App, metadata: {{ name: {name} }}, spec: {{ compose: '{compose}', {more} }} }}"
    )
}

async fn run(server: &FullServer, line: &str) -> String {
    let output = server.run(&Vec::from_iter(line.split(' '))).await;
    assert_eq!(output.exit, Exit::Done, "{line}: {output:?}");
    output.stdout + &output.stderr
}

async fn apply(server: &FullServer, text: &str) {
    let output = server.apply(text, &["--wait", "--timeout", "60s"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
}

async fn write_note(server: &FullServer) -> DataDir {
    let listed = server.machine.list().await.unwrap().into_iter().find(|it| it.data_dir.path == "rows");
    let data_dir = listed.unwrap().data_dir;
    server.machine.write_data(&data_dir, "note", "kept");
    data_dir
}

/// Checks that the app runs this version on the data in `data_dir`, and that nothing has reported missing data.
async fn assert_is_back(server: &FullServer, data_dir: &DataDir, version: u32) {
    server.until(&["get", "app/notes", "-o", "jsonpath=v{.status.version}"], &format!("v{version}")).await;
    run(server, "wait app/notes --for=Ready --timeout 60s").await;
    let store = &server.running.store;
    let app = store.get(&Key::new("App", "household", "notes")).unwrap();
    assert_eq!(app.uid(), data_dir.instance);
    let revision = store.get(&Key::new("Revision", "household", app.status()["revision"].as_str().unwrap()));
    assert_eq!(revision.unwrap().spec()["images"][0]["reference"], format!("example/notes:{version}"));
    assert_eq!(server.machine.read_data(data_dir)["note"], "kept");
    let on_disk = hearth_backends::Snapshots::list(&server.machine).await.unwrap();
    for snapshot in store.all().iter().filter(|it| it.kind == "Snapshot") {
        assert!(on_disk.iter().any(|(id, _)| id.uid == snapshot.uid()), "{} has no data", snapshot.name());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn restored_app_has_no_deleted_snapshots() {
    let server = FullServer::start().await;
    apply(&server, &manifest("notes", 1, "")).await;
    let data_dir = write_note(&server).await;
    apply(&server, &manifest("notes", 2, "")).await;
    assert!(run(&server, "get snapshots").await.contains("notes-"));
    run(&server, "uninstall notes").await;
    run(&server, "configuration adopt app/notes").await;
    assert_is_back(&server, &data_dir, 2).await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn rollback_lasts_until_the_app_is_declared_again() {
    let server = FullServer::start().await;
    apply(&server, &manifest("notes", 1, "")).await;
    let data_dir = write_note(&server).await;
    apply(&server, &manifest("notes", 2, "")).await;
    run(&server, "rollback notes --yes").await;
    run(&server, "uninstall notes").await;
    run(&server, "configuration adopt app/notes").await;
    assert_is_back(&server, &data_dir, 1).await;
    run(&server, "uninstall notes").await;
    apply(&server, &manifest("notes", 2, "")).await;
    assert_is_back(&server, &data_dir, 2).await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn reinstall_starts_the_version_of_its_plan() {
    let server = FullServer::start().await;
    let project = tempfile::tempdir().unwrap();
    let file = project.path().join("compose.yaml");
    let (path, write) = (file.display(), |version| std::fs::write(&file, compose(version)).unwrap());
    write(1);
    run(&server, &format!("install {path} --name notes --yes")).await;
    let data_dir = write_note(&server).await;
    write(2);
    run(&server, &format!("upgrade notes --compose {path} --yes")).await;
    run(&server, "rollback notes --yes").await;
    run(&server, "uninstall notes").await;
    assert!(
        run(&server, &format!("install {path} --name notes --yes")).await.contains("will reuse the data")
    );
    assert_is_back(&server, &data_dir, 2).await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn dry_run_and_restore_agree_about_a_removed_app() {
    let server = FullServer::start().await;
    let address = "slug: diary";
    apply(&server, &manifest("notes", 1, address)).await;
    server.apply(TARGET, &[]).await;
    let data_dir = write_note(&server).await;
    run(&server, "backup now notes").await;
    run(&server, "uninstall notes").await;

    apply(&server, &manifest("other", 1, address)).await;
    for flag in ["--dry-run", "--yes"] {
        let output = server.run(&["backup", "restore", "notes", flag]).await;
        let text = format!("{}{}", output.stdout, output.stderr);
        assert!(output.exit != Exit::Done && text.contains("diary"), "{output:?}");
        assert!(!text.contains("would be restored"), "{output:?}");
    }

    run(&server, "uninstall other").await;
    assert!(run(&server, "backup restore notes --dry-run").await.contains("kept as a snapshot"));
    assert!(server.running.store.get(&Key::new("App", "household", "notes")).is_none());
    assert!(run(&server, "backup restore notes --yes").await.contains("kept as snapshot"));
    assert_is_back(&server, &data_dir, 1).await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn deleted_user_is_not_listed_when_the_app_returns() {
    let server = FullServer::start().await;
    let project = tempfile::tempdir().unwrap();
    let file = project.path().join("compose.yaml");
    std::fs::write(&file, compose(1)).unwrap();
    let install = format!("install {} --name notes --yes", file.display());
    let user = |name: &str| {
        format!("{{ apiVersion: hearth.dev/v1, kind: User, metadata: {{ name: {name} }}, spec: {{}} }}")
    };
    let store = &server.running.store;
    let key = Key::new("App", "household", "notes");
    apply(&server, &user("anna")).await;
    run(&server, &install).await;
    for (name, way_back) in [("ben", "configuration adopt app/notes"), ("cleo", install.as_str())] {
        apply(&server, &user(name)).await;
        let share = move |stored: &Object| {
            let (mut app, mut spec) = (stored.clone(), stored.spec().clone());
            spec["access"] = json!({ "who": "People", "people": ["anna", name], "setup": { "done": true } });
            app.body.insert("spec".into(), spec);
            Ok(app)
        };
        store.update(&key, &WriteOptions::controller("test"), share).await.unwrap();
        run(&server, "wait app/notes --for=Ready --timeout 60s").await;
        run(&server, "uninstall notes").await;
        run(&server, &format!("delete user/{name} --yes")).await;
        run(&server, way_back).await;
        assert_eq!(store.get(&key).unwrap().spec()["access"]["people"], json!(["anna"]), "{way_back}");
    }
    server.running.stop().await;
}
