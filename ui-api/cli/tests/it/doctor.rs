//! `hearth doctor` against real problems.

use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;
use std::sync::Arc;

use hearth_cli::exit::Exit;
use hearth_engine::{Clock, Key, ManualClock, Object, OpenOptions, Store, WriteOptions};
use hearth_fake::{Backend, Op};
use hearth_meta::Timestamp;
use hearth_server::http::{Server, ServerOptions};
use serde_json::{Value, json};

use super::full_server::{FullServer, PHOTOS};
use super::test_server::TestServer;

/// A server without problems: its proxy is running.
async fn healthy_server() -> FullServer {
    let server = FullServer::start_with(Some("manifests")).await;
    server.until(&["doctor"], "✓ network").await;
    server.until(&["doctor"], "✓ manifests").await;
    server
}

/// Status, message and hint of a check.
fn find_check<'a>(report: &'a Value, name: &str) -> (&'a str, &'a str, &'a str) {
    let mut checks = report["checks"].as_array().unwrap().iter();
    let check =
        checks.find(|check| check["name"] == name).unwrap_or_else(|| panic!("no {name} in {report:#}"));
    let text = |field: &str| check[field].as_str().unwrap_or_default();
    (text("status"), text("message"), text("next"))
}

#[tokio::test(flavor = "multi_thread")]
async fn hints_name_namespace_of_object() {
    let server = TestServer::start().await;
    server.create(json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": "kids" } })).await;
    for (namespace, hint) in
        [("kids", "`hearth why app/page -n kids`"), ("household", "`hearth why app/album`")]
    {
        let name = if namespace == "kids" { "page" } else { "album" };
        let app = server
            .create(json!({
                "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": { "name": name, "namespace": namespace },
                "spec": { "compose": "services: { web: { image: x } }" },
            }))
            .await;
        let (key, uid) = (Key::new("App", namespace, name), app["metadata"]["uid"].as_str().unwrap());
        let status = |text: &str| json!({ "summary": text, "reason": "Stalled", "observedGeneration": 1 });
        server.store.update_status(&key, uid, status("Failed")).await.unwrap();
        let output = server.run(&["status"]).await;
        assert!(output.stderr.contains(hint), "{output:?}");
        let output = server.run(&["doctor"]).await;
        assert!(output.stdout.contains(&format!("{name} is not working")), "{output:?}");
        server.store.update_status(&key, uid, status("Ready")).await.unwrap();
    }
}

async fn run_doctor(server: &FullServer) -> (Exit, Value) {
    let output = server.run(&["doctor", "-o", "json"]).await;
    (output.exit, serde_json::from_str(&output.stdout).unwrap())
}

#[tokio::test(flavor = "multi_thread")]
async fn healthy_server_passes_all_checks() {
    let server = healthy_server().await;
    let output = server.run_wide(Some(80), &["doctor"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    for part in [
        "✓ server",
        "✓ docker",
        "✓ proxy",
        "✓ hostnames",
        "✓ network",
        "✓ disk",
        "✓ time",
        "✓ database",
        "✓ certificates",
    ] {
        assert!(output.stdout.contains(part), "{part} in {output:?}");
    }
    for word in ["store", "lineage", "edge", "controller", "objects", "rejected"] {
        // The manifests folder counts the objects that it declares.
        let mut checks = output.stdout.split("\n✓ ").filter(|check| !check.starts_with("manifests"));
        assert!(checks.all(|check| !check.contains(word)), "{word} in {}", output.stdout);
    }
    assert!(output.stdout.lines().all(|line| line.chars().count() <= 80), "{}", output.stdout);
    let (exit, report) = run_doctor(&server).await;
    assert_eq!((exit, &report["isHealthy"]), (Exit::Done, &json!(true)));
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_unavailable_backends_separately() {
    let server = healthy_server().await;
    server.machine.remove_avahi();
    let (exit, report) = run_doctor(&server).await;
    let (status, _, next) = find_check(&report, "names");
    assert_eq!(
        (exit, status, next),
        (
            Exit::Done,
            "Warning",
            "install Avahi with `apt-get install avahi-daemon`, or start it with `systemctl start avahi-daemon`"
        )
    );
    server.machine.set_backend_unreachable(Backend::Engine, true);
    let (exit, report) = run_doctor(&server).await;
    assert_eq!((exit, &report["isHealthy"]), (Exit::Differs, &json!(false)));
    let (status, message, next) = find_check(&report, "docker");
    assert!(
        status == "Failure" && message.contains("connection refused") && next.contains("systemctl"),
        "{report:#}"
    );
    assert_eq!(find_check(&report, "proxy").0, "Ok");
    server.machine.set_backend_unreachable(Backend::Engine, false);
    server.machine.set_backend_unreachable(Backend::Proxy, true);
    let (_, report) = run_doctor(&server).await;
    assert_eq!((find_check(&report, "docker").0, find_check(&report, "proxy").0), ("Ok", "Failure"));
    assert!(find_check(&report, "proxy").2.contains("hearth why container/caddy -n system"), "{report:#}");
    server.machine.set_backend_unreachable(Backend::Proxy, false);
    // A backend that does not answer at all.
    server.machine.hang(Op::ReadEngineInfo);
    let (_, report) = run_doctor(&server).await;
    assert!(find_check(&report, "docker").1.contains("no response within"), "{report:#}");
    server.machine.release(Op::ReadEngineInfo);
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_manual_change_of_proxy_configuration() {
    let server = healthy_server().await;
    assert_eq!(server.run(&["pause", "--all", "--for", "1h"]).await.exit, Exit::Done);
    // A pause protects only the routes of apps, so the repair has to be held up.
    server.machine.hang(Op::ResetProxy);
    server.machine.break_proxy_base("it listens on port 99");
    let (exit, report) = run_doctor(&server).await;
    let (status, message, _) = find_check(&report, "proxy");
    assert!(exit == Exit::Differs && status == "Failure" && message.contains("port 99"), "{report:#}");
    let (status, message, next) = find_check(&report, "paused");
    assert!(status == "Warning" && message.contains("everything is paused until"), "{report:#}");
    assert!(next.contains("hearth resume --all"), "{report:#}");
    server.machine.release(Op::ResetProxy);
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_invalid_manifest_and_key_readable_by_all() {
    let server = healthy_server().await;
    let bad = "kind: App\nspec: {}\n";
    std::fs::write(server.folder.path().join("manifests/bad.yaml"), bad).unwrap();
    server.until(&["doctor"], "✗ manifests").await;
    let output = server.run(&["doctor"]).await;
    assert!(
        output.stdout.contains("bad.yaml") && output.stdout.contains("hearth configuration status"),
        "{output:?}"
    );
    let key = server.folder.path().join("data/pki/ca.key");
    std::fs::set_permissions(&key, std::fs::Permissions::from_mode(0o644)).unwrap();
    server.machine.set_image_unknown("ghcr.io/example/photos:2.1", true);
    server.apply(PHOTOS, &[]).await;
    server.until(&["get", "app/photos"], "✗").await;
    let (exit, report) = run_doctor(&server).await;
    let (status, message, next) = find_check(&report, "keys");
    assert_eq!((exit, status), (Exit::Differs, "Failure"));
    assert!(message.contains("ca.key") && next.starts_with("chmod 600 "), "{report:#}");
    std::fs::remove_file(&key).unwrap();
    let (_, report) = run_doctor(&server).await;
    assert!(
        find_check(&report, "certificates").1.contains("cannot read the certificate authority"),
        "{report:#}"
    );
    server.running.stop().await;
}

fn namespace(name: &str) -> Object {
    let namespace = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name } });
    Object::from_value(namespace).unwrap()
}

/// A server without backends, whose store and clock the test controls.
async fn start_server(folder: &Path, clock: &ManualClock) -> (Store, Server) {
    let options = OpenOptions {
        data_dir: folder.join("data"),
        kinds: hearth_kinds::all(&hearth_kinds::Settings::default()),
        clock: Arc::new(clock.clone()),
    };
    let store = Store::open(options).await.unwrap();
    store.create(namespace("household"), &WriteOptions::default()).await.unwrap();
    let server = ServerOptions::new(store.clone(), folder.join("data"));
    (store, Server::start(server).await.unwrap())
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_clock_jump_observe_only_store_and_failed_copy() {
    let server = TestServer::start().await;
    let folder = tempfile::tempdir().unwrap();
    let clock = ManualClock::new(Timestamp::now());
    let (store, observed) = start_server(folder.path(), &clock).await;
    let kubeconfig = observed.kubeconfig().display().to_string();
    let run_doctor = async || {
        let output = server.run_with(&kubeconfig, &["doctor", "-o", "json"]).await;
        (output.exit, serde_json::from_str::<Value>(&output.stdout).unwrap())
    };
    let (exit, report) = run_doctor().await;
    assert_eq!(exit, Exit::Done, "{report:#}");
    let hour = |hours: i64| clock.now().checked_add(hearth_meta::SignedDuration::from_hours(hours)).unwrap();
    clock.set_wall(hour(3));
    let (exit, report) = run_doctor().await;
    let (status, message, _) = find_check(&report, "time");
    assert!(
        exit == Exit::Done && status == "Warning" && message.contains("jumped forward by 10800 s"),
        "{report:#}"
    );
    clock.set_wall(hour(-48));
    let (_, report) = run_doctor().await;
    let (status, message, next) = find_check(&report, "time");
    assert!(
        status == "Failure" && message.contains("is dated") && next.contains("timedatectl"),
        "{report:#}"
    );
    clock.set_wall("2001-01-01T00:00:00Z".parse().unwrap());
    let (_, report) = run_doctor().await;
    assert!(find_check(&report, "time").1.contains("earlier than the release date"), "{report:#}");
    clock.set_wall(Timestamp::now());
    store.enter_observe_only("This store is an older copy", 5).await.unwrap();
    let (_, report) = run_doctor().await;
    let (status, message, next) = find_check(&report, "store");
    assert!(
        status == "Failure" && message.contains("an older copy") && next.contains("configuration status"),
        "{report:#}"
    );
    std::fs::write(folder.path().join("data/copies"), "no folder").unwrap();
    store.copy_if_due().await;
    let (_, report) = run_doctor().await;
    let (status, message, _) = find_check(&report, "copies");
    assert!(
        status == "Warning" && message.contains("the last copy of the configuration database failed"),
        "{report:#}"
    );
    clock.set_wall(hour(500 * 24));
    let (_, report) = run_doctor().await;
    assert!(find_check(&report, "certificates").1.contains("certificate expired at"), "{report:#}");
}

#[tokio::test(flavor = "multi_thread")]
async fn confirmed_clock_is_blamed_only_for_a_new_error() {
    let server = TestServer::start().await;
    let folder = tempfile::tempdir().unwrap();
    let now = Timestamp::now();
    let day = |days: i64| now.checked_add(hearth_meta::SignedDuration::from_hours(24 * days)).unwrap();
    let clock = ManualClock::new(now);
    let (store, observed) = start_server(folder.path(), &clock).await;
    let kubeconfig = observed.kubeconfig().display().to_string();
    let check_time = async |flags: &[&str]| {
        let output = server.run_with(&kubeconfig, &[&["doctor", "-o", "json"], flags].concat()).await;
        let report = serde_json::from_str::<Value>(&output.stdout).unwrap();
        let (status, _, next) = find_check(&report, "time");
        (status.to_string(), next.to_string())
    };
    clock.set_wall(day(3650));
    store.create(namespace("system"), &WriteOptions::default()).await.unwrap();
    clock.set_wall(now);
    let (status, next) = check_time(&[]).await;
    assert!(status == "Failure" && next.contains("--confirm-time"), "{status}: {next}");
    assert_eq!(check_time(&["--confirm-time"]).await.0, "Ok");
    assert_eq!(check_time(&[]).await.0, "Ok");

    clock.set_wall(day(2));
    store.create(namespace("anna"), &WriteOptions::default()).await.unwrap();
    clock.set_wall(day(1));
    assert_eq!(check_time(&[]).await.0, "Failure");
}

#[tokio::test(flavor = "multi_thread")]
async fn checks_data_directory_without_server() {
    let server = TestServer::start().await;
    let output = server.run_with("/nowhere/admin.kubeconfig", &["doctor"]).await;
    assert_eq!(output.exit, Exit::Unreachable);
    assert!(output.stderr.contains("hearth doctor --data-dir DIR"), "{output:?}");
    let data = server.folder.path().join("data").display().to_string();
    let socket = server.folder.path().join("no.sock").display().to_string();
    let docker = format!("unix://{socket}");
    let words = ["doctor", "--data-dir", &data, "--docker", &docker, "-o", "json"];
    let output = server.run(&words).await;
    let report: Value = serde_json::from_str(&output.stdout).unwrap();
    assert_eq!(output.exit, Exit::Differs, "{report:#}");
    assert_eq!(
        (find_check(&report, "docker").0, find_check(&report, "proxy").0),
        ("Failure", "Failure"),
        "{report:#}"
    );
    let (status, _, next) = find_check(&report, "store");
    assert!(status == "Warning" && next.contains("check it with `hearth doctor`"), "{report:#}");
    // A damaged store.
    let broken = tempfile::tempdir().unwrap();
    std::fs::write(broken.path().join("store.db"), vec![7; 8192]).unwrap();
    let data = broken.path().display().to_string();
    let output = server.run(&["doctor", "--data-dir", &data, "--docker", &docker]).await;
    assert_eq!(output.exit, Exit::Differs, "{output:?}");
    assert!(
        output.stdout.contains("✗ database") && output.stdout.contains("hearth configuration restore BACKUP"),
        "{output:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn joined_machine_gets_no_advice_for_a_server() {
    let (server, folder) = (TestServer::start().await, tempfile::tempdir().unwrap());
    std::fs::create_dir(folder.path().join("agent")).unwrap();
    std::fs::write(folder.path().join("agent/membership.json"), "").unwrap();
    let data = folder.path().display().to_string();
    let output = server.run_with(&format!("{data}/admin.kubeconfig"), &["doctor"]).await;
    assert!(output.stderr.contains("damaged") && !output.stderr.contains("--data-dir"), "{output:?}");
    let output = server.run(&["doctor", "--data-dir", &data, "-o", "json"]).await;
    let report: Value = serde_json::from_str(&output.stdout).unwrap();
    assert_eq!((output.exit, report["checks"].as_array().unwrap().len()), (Exit::Differs, 1));
    let (_, message, next) = find_check(&report, "machine");
    assert!(message.contains("membership.json is damaged") && next.contains("agent status"), "{report:#}");
}

/// A small file system in memory. Only root can mount it.
struct SmallDisk(tempfile::TempDir);

impl SmallDisk {
    fn mount() -> Self {
        let folder = tempfile::tempdir().unwrap();
        #[expect(clippy::disallowed_methods, reason = "the disk is what is tested")]
        let mounted = Command::new("mount")
            .args(["-t", "tmpfs", "-o", "size=48m", "tmpfs"])
            .arg(folder.path())
            .output();
        assert!(mounted.is_ok_and(|ended| ended.status.success()), "no small disk can be mounted");
        Self(folder)
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        #[expect(clippy::disallowed_methods, reason = "the disk is what is tested")]
        let _ = Command::new("umount").arg("-l").arg(self.0.path()).status();
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the real machine"]
async fn reports_full_disk() {
    let disk = SmallDisk::mount();
    let server = TestServer::start().await;
    let (_store, observed) = start_server(disk.0.path(), &ManualClock::new(Timestamp::now())).await;
    let kubeconfig = observed.kubeconfig().display().to_string();
    let mut file = std::fs::File::create(disk.0.path().join("large-file")).unwrap();
    while file.write_all(&[7; 65_536]).is_ok() {}
    let report = async || {
        let output = server.run_with(&kubeconfig, &["doctor", "-o", "json"]).await;
        (output.exit, serde_json::from_str::<Value>(&output.stdout).unwrap())
    };
    let (exit, findings) = report().await;
    let (status, message, next) = find_check(&findings, "disk");
    assert_eq!((exit, status), (Exit::Differs, "Failure"), "{findings:#}");
    assert!(message.contains("changes are rejected below") && next.contains("a larger disk"), "{findings:#}");
    // An open file still occupies disk space.
    drop(file);
    std::fs::remove_file(disk.0.path().join("large-file")).unwrap();
    let (_, findings) = report().await;
    assert_ne!(find_check(&findings, "disk").0, "Failure", "{findings:#}");
}
