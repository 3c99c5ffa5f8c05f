//! The store is lost, older than the machine, new, or from another server. Nothing on the machine is changed,
//! `hearth configuration status` explains the situation, and recovery recreates no container.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use hearth_backends::volumes::DataDirState;
use hearth_cli::exit::Exit;
use hearth_engine::SystemClock;
use hearth_server::config::Config;
use serde_json::json;

use crate::test_server::{TestServer, app, on_fake, on_real, sample_services, web_app};

/// All files of a store.
const STORE_FILES: [&str; 5] = ["store.db", "store.db-wal", "store.db-shm", "high-water", "store.key"];

const CONTAINERS: [&str; 4] = ["system/caddy", "trio-web", "trio-db", "trio-migrate"];

/// Container ids and data of the sample app, to detect recreated containers.
#[derive(Debug, PartialEq)]
struct SampleApp {
    ids: BTreeMap<String, String>,
    data_dir: DataDirState,
}

async fn observe_sample_app(server: &TestServer) -> SampleApp {
    let mut ids = BTreeMap::new();
    for name in CONTAINERS {
        ids.insert(name.to_owned(), server.container_id(name).await);
    }
    SampleApp { ids, data_dir: server.data_dir_state(&server.data_dir("trio", "rows")).await }
}

fn store_path(server: &TestServer, name: &str) -> PathBuf {
    server.config.data_dir.join(name)
}

/// Deletes every file of the store except `kept`.
fn delete_store_files(server: &TestServer, kept: &[&str]) {
    for name in STORE_FILES.iter().filter(|name| !kept.contains(name)) {
        let _ = fs::remove_file(store_path(server, name));
    }
}

/// Copies the files of a store to another directory.
fn copy_files(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for name in STORE_FILES {
        let _ = fs::remove_file(to.join(name));
        if from.join(name).exists() {
            fs::copy(from.join(name), to.join(name)).unwrap();
        }
    }
}

/// Asserts that no container, network or directory was created, changed or removed.
async fn assert_machine_unchanged(server: &TestServer, case: &str) {
    assert_unchanged_except(server, &[], case).await;
}

async fn assert_unchanged_except(server: &TestServer, allowed: &[&str], case: &str) {
    // Hearth may always update its own files and the proxy's routes.
    let ignored = [&["save files", "write proxy"], allowed].concat();
    let is_relevant = |change: &String| !ignored.iter().any(|ignored| change.starts_with(ignored));
    let changes: Vec<String> =
        server.machine.recorded_changes().await.into_iter().filter(is_relevant).collect();
    assert_eq!(changes, Vec::<String>::new(), "{case}");
}

/// Asserts that the server only observes, and returns the output of `hearth configuration status`.
async fn observe_only_report(server: &TestServer, case: &str) -> String {
    server.wait_until_idle().await;
    server.resync().await;
    server.wait_until_idle().await;
    assert_machine_unchanged(server, case).await;
    let output = server.try_cli(&["configuration", "status"]).await;
    assert_eq!(output.exit, Exit::Unhealthy, "{case}: {}{}", output.stdout, output.stderr);
    assert!(output.stdout.lines().count() < 30, "fits on one screen: {}", output.stdout);
    output.stdout
}

/// Accepts the store, and asserts that the app is ready and unchanged.
async fn accept_and_assert_unchanged(server: &TestServer, before: &SampleApp, case: &str) {
    server.cli(&["configuration", "accept"]).await;
    server.wait_until_ready("trio").await;
    server.wait_until_served("trio").await;
    server.wait_until_idle().await;
    assert_machine_unchanged(server, case).await;
    assert_eq!(observe_sample_app(server).await, *before, "{case}: no container was recreated");
    let folder = server.data_path("trio", "migrations");
    assert_eq!(server.machine.count_runs(&server.docker_name("trio-migrate"), &folder).await, 1, "{case}");
    let output = server.try_cli(&["configuration", "status"]).await;
    assert_eq!(output.exit, Exit::Done, "{case}: {}", output.stdout);
}

#[test]
#[ignore = "needs the real machine"]
fn real_lost_store_is_rebuilt_without_new_containers() {
    on_real(lost_store_is_rebuilt_without_new_containers);
}

async fn lost_store_is_rebuilt_without_new_containers(server: &TestServer) {
    server.install(&app("trio", &sample_services(server).await)).await;
    server.wait_until_served("trio").await;
    server.advance_minutes(2).await;
    let before = observe_sample_app(server).await;
    let dir = server.config.data_dir.display().to_string();
    type Loss = (&'static str, fn(&TestServer), &'static str);
    let losses: [Loss; 5] = [
        ("missing file", |server| delete_store_files(server, &["store.key", "high-water"]), "Lost"),
        ("empty file", |server| fs::write(store_path(server, "store.db"), "").unwrap(), "Lost"),
        (
            "truncated file",
            |server| {
                let bytes = fs::read(store_path(server, "whole.db")).unwrap();
                delete_store_files(server, &["store.key", "high-water"]);
                fs::write(store_path(server, "store.db"), &bytes[..bytes.len() / 2]).unwrap();
            },
            "Damaged",
        ),
        ("wrong key", |server| fs::write(store_path(server, "store.key"), [7; 32]).unwrap(), "WrongKey"),
        ("all files missing", |server| delete_store_files(server, &[]), "None"),
    ];
    for (case, lose, state) in losses {
        let lineage = server.store().lineage().to_owned();
        let version = server.store().resource_version();
        let whole = store_path(server, "whole.db");
        let _ = fs::remove_file(&whole);
        server.store().copy_to(&whole).await.unwrap();
        server.stop().await;
        server.machine.start_recording().await;
        lose(server);
        let output = server.try_cli(&["configuration", "status", "--data-dir", &dir]).await;
        assert_eq!(output.exit, Exit::Unhealthy, "{case}");
        assert!(
            output.stdout.starts_with(state) && output.stdout.contains("hearth configuration rebuild"),
            "{case}: {}",
            output.stdout
        );
        if state != "None" {
            server.start_error().await;
        }
        let rebuilt = server.rebuild().await.unwrap();
        assert_eq!(
            (rebuilt.apps.as_slice(), &rebuilt.lineage),
            (&["household/trio".to_owned()][..], &lineage),
            "{case}"
        );
        assert!(rebuilt.aside.is_none_or(|aside| aside.is_dir()), "the old files are kept");
        server.start().await;
        assert_eq!(server.store().lineage(), lineage);
        // Without the high-water file, the last version is unknown.
        if state != "None" {
            assert!(server.store().resource_version() > version, "{case}: no resource version is used twice");
        }
        let screen = observe_only_report(server, case).await;
        assert!(screen.contains("rebuilt from 1 apps"), "{case}: {screen}");
        accept_and_assert_unchanged(server, &before, case).await;
    }
    server.advance_minutes(3).await;
    assert_machine_unchanged(server, "after the recovery").await;
    assert!(
        server.rebuild().await.unwrap_err().to_string().contains("open"),
        "a running server's store cannot be rebuilt"
    );
}

#[test]
fn fake_older_store_changes_nothing_until_accepted() {
    on_fake(older_store_changes_nothing_until_accepted);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_older_store_changes_nothing_until_accepted() {
    on_real(older_store_changes_nothing_until_accepted);
}

async fn older_store_changes_nothing_until_accepted(server: &TestServer) {
    server.install(&app("trio", &sample_services(server).await)).await;
    server.stop().await;
    let copy = PathBuf::from(server.write_file("older", "")).with_extension("copy");
    copy_files(&server.config.data_dir, &copy);
    server.start().await;
    server.install(&web_app(server, "late").await).await;
    let mut services = sample_services(server).await;
    services["web"]["environment"]["NAME"] = json!("newer");
    server.install(&app("trio", &services)).await;
    server.wait_until_served("late").await;
    let (late, web) = (server.container_id("late-web").await, server.container_id("trio-web").await);

    server.stop().await;
    copy_files(&copy, &server.config.data_dir);
    server.machine.start_recording().await;
    server.start().await;
    let screen = observe_only_report(server, "older").await;
    assert!(screen.contains("older copy") && screen.contains("was created at version"), "{screen}");
    assert!(screen.contains("hearth configuration adopt app/household/late"), "{screen}");
    server.advance_minutes(5).await;
    assert_machine_unchanged(server, "older store after five minutes").await;
    assert_eq!(server.container_id("trio-web").await, web, "the newer container keeps running");
    let page = server.get_page("late").await;
    assert!(page.is_from_app(), "{page:?}");

    server.cli(&["configuration", "adopt", "app/late"]).await;
    server.cli(&["configuration", "accept"]).await;
    server.wait_until_ready("trio").await;
    server.wait_until_ready("late").await;
    server.advance_minutes(5).await;
    assert_eq!(server.container_id("late-web").await, late, "the container was not recreated");
    assert_ne!(server.container_id("trio-web").await, web, "the older spec is applied after it was accepted");
    server.wait_until_served("late").await;
}

#[test]
fn fake_new_store_adopts_existing_apps_on_request() {
    on_fake(new_store_adopts_existing_apps_on_request);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_new_store_adopts_existing_apps_on_request() {
    on_real(new_store_adopts_existing_apps_on_request);
}

async fn new_store_adopts_existing_apps_on_request(server: &TestServer) {
    server.install(&app("trio", &sample_services(server).await)).await;
    let before = observe_sample_app(server).await;
    server.stop().await;
    server.machine.start_recording().await;
    delete_store_files(server, &[]);
    server.start().await;
    let screen = observe_only_report(server, "new").await;
    assert!(screen.contains("The configuration database is new, but this machine has 1 apps"), "{screen}");
    assert!(screen.contains("resources belong to another"), "{screen}");
    server.restart().await;
    observe_only_report(server, "new store after a restart").await;
    let output = server.cli(&["configuration", "adopt", "--all"]).await;
    assert!(output.contains("app/household/trio") && output.contains("system"), "{output}");
    accept_and_assert_unchanged(server, &before, "adopted").await;
    server.restart().await;
    server.wait_until_ready("trio").await;
    server.advance_minutes(5).await;
    assert_machine_unchanged(server, "adopted, after five minutes").await;
}

#[test]
fn fake_foreign_store_changes_nothing() {
    on_fake(foreign_store_changes_nothing);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_foreign_store_changes_nothing() {
    on_real(foreign_store_changes_nothing);
}

async fn foreign_store_changes_nothing(server: &TestServer) {
    server.install(&app("trio", &sample_services(server).await)).await;
    let before = observe_sample_app(server).await;
    server.stop().await;
    let other = PathBuf::from(server.write_file("other", "")).with_extension("store");
    let config = Config { data_dir: other.clone(), ..server.config.clone() };
    let store = hearth_server::store::open_store(&config, Arc::new(SystemClock::start())).await.unwrap();
    store.close().await;
    let own = PathBuf::from(server.write_file("own", "")).with_extension("store");
    copy_files(&server.config.data_dir, &own);
    fs::copy(own.join("high-water"), other.join("high-water")).unwrap();
    copy_files(&other, &server.config.data_dir);
    server.machine.start_recording().await;
    server.start().await;
    let screen = observe_only_report(server, "foreign store").await;
    assert!(screen.contains("belongs to another server"), "{screen}");

    // An accepted foreign store leaves the existing resources to their owner.
    server.cli(&["configuration", "accept"]).await;
    server.advance_minutes(10).await;
    assert_machine_unchanged(server, "accepted").await;
    let output = server.cli(&["configuration", "status"]).await;
    assert!(output.contains("belong to another") && output.contains("adopt app/household/trio"), "{output}");

    // The original store is restored.
    server.stop().await;
    copy_files(&own, &server.config.data_dir);
    server.start().await;
    server.wait_until_ready("trio").await;
    server.advance_minutes(3).await;
    // The firewall follows the ports of the proxy's routes, which the other store has replaced.
    assert_unchanged_except(server, &["write lan block"], "original store").await;
    assert_eq!(observe_sample_app(server).await, before);
}

#[test]
fn fake_store_of_newer_version_is_not_opened() {
    on_fake(store_of_newer_version_is_not_opened);
}

async fn store_of_newer_version_is_not_opened(server: &TestServer) {
    server.install(&web_app(server, "site").await).await;
    let path = store_path(server, "store.db");
    server.store().copy_to(&store_path(server, "whole.db")).await.unwrap();
    server.stop().await;
    server.machine.start_recording().await;
    let whole = fs::read(store_path(server, "whole.db")).unwrap();
    delete_store_files(server, &["store.key", "high-water"]);
    let mut bytes = whole.clone();
    // The position of SQLite's `user_version`.
    bytes[60..64].copy_from_slice(&99_u32.to_be_bytes());
    fs::write(&path, &bytes).unwrap();
    assert!(server.start_error().await.contains("schema version 99"));
    let dir = server.config.data_dir.display().to_string();
    let output = server.try_cli(&["configuration", "status", "--data-dir", &dir]).await;
    assert!(
        output.stdout.starts_with("Newer") && output.stdout.contains("run the newer program"),
        "{}",
        output.stdout
    );
    assert!(!output.stdout.contains("rebuild"), "the store is not lost: {}", output.stdout);
    assert!(server.rebuild().await.is_err());
    let left = fs::read(&path).unwrap();
    assert!(left.len() == bytes.len() && left[60..64] == bytes[60..64], "the file is not changed");
    fs::write(&path, whole).unwrap();
    server.start().await;
    server.wait_until_ready("site").await;
    assert_machine_unchanged(server, "newer").await;
}

#[test]
fn fake_retained_data_is_adopted_on_request() {
    on_fake(retained_data_is_adopted_on_request);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_retained_data_is_adopted_on_request() {
    on_real(retained_data_is_adopted_on_request);
}

async fn retained_data_is_adopted_on_request(server: &TestServer) {
    let shelf = json!({
        "apiVersion": "hearth.dev/v1", "kind": "Volume", "metadata": { "name": "shelf", "namespace": "household" },
        "spec": { "instance": "shelf", "path": "photos" },
    });
    server.apply(&shelf).await;
    server.wait_for_summary("Volume", "shelf", "Ready").await;
    server.cli(&["delete", "volume/shelf", "--yes"]).await;
    server.wait_until_deleted("Volume", "shelf").await;
    server.apply(&shelf).await;
    server.wait_for_summary("Volume", "shelf", "NeedsYou").await;
    let output = server.cli(&["configuration", "status"]).await;
    assert!(output.contains("hearth configuration adopt volume/household/shelf"), "{output}");
    server.cli(&["configuration", "adopt", "volume/shelf"]).await;
    server.wait_for_summary("Volume", "shelf", "Ready").await;
    let missing = server.try_cli(&["configuration", "adopt", "volume/nowhere"]).await;
    assert!(
        missing.exit == Exit::Conflict && missing.stderr.contains("create it first"),
        "{}",
        missing.stderr
    );

    // A deleted app is restored with its data only on request.
    server.install(&app("trio", &sample_services(server).await)).await;
    let data_dir = server.data_dir("trio", "rows");
    let before = server.data_dir_state(&data_dir).await;
    server.cli(&["delete", "app/trio", "--yes", "--timeout", "140s"]).await;
    server.wait_until_deleted("App", "trio").await;
    server.wait_until_idle().await;
    let output = server.cli(&["configuration", "status"]).await;
    assert!(output.contains("App household/trio was deleted, but its data was kept"), "{output}");
    server.cli(&["configuration", "adopt", "--all"]).await;
    assert!(server.find("App", "trio").is_none(), "a deleted app is not restored automatically");
    server.stop().await;
    delete_store_files(server, &["store.key", "high-water"]);
    assert_eq!(
        server.rebuild().await.unwrap().apps,
        Vec::<String>::new(),
        "a rebuilt store does not contain deleted apps"
    );
    server.start().await;
    server.cli(&["configuration", "accept"]).await;
    server.cli(&["configuration", "adopt", "app/trio"]).await;
    server.wait_until_ready("trio").await;
    server.wait_until_served("trio").await;
    assert_eq!(server.data_dir_state(&data_dir).await, before, "the data is unchanged");
}
