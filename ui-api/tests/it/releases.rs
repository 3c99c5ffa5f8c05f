//! What earlier releases stored opens whole.
#![expect(clippy::disallowed_methods, reason = "tests the program itself")]

#[path = "../../../testbed/released/unpack.rs"]
mod record;

mod migration;

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;

use hearth_engine::{Key, OpenOptions, Store, SystemClock};
use hearth_kinds::migrations::ObjectFormat;
use serde_json::{Value, json};

use self::record::{listed, since, unpack};

const HEARTH: &str = env!("CARGO_BIN_EXE_hearth");
/// The releases that stored objects in format 4. Later ones use format 5.
const FORMAT_4_RELEASES: [&str; 5] = ["aa934a7", "62fcddb", "80deae0f", "7b08db05", "06ecc917"];

fn server_directory(release: &str) -> &'static str {
    if release == "aa934a7" { "data" } else { "data/server" }
}

fn run(command: &mut Command) -> String {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

fn answers(record: &Path, start: &str) -> Vec<String> {
    let names = std::fs::read_dir(record.join("answers")).unwrap().map(|entry| entry.unwrap().file_name());
    names.map(|name| name.into_string().unwrap()).filter(|name| name.starts_with(start)).collect()
}

fn contains(whole: &Value, part: &Value) -> bool {
    match (whole, part) {
        (_, Value::Object(fields)) => fields.iter().all(|(name, field)| contains(&whole[name], field)),
        (Value::Array(all), Value::Array(items)) => {
            all.len() == items.len() && all.iter().zip(items).all(|(whole, part)| contains(whole, part))
        }
        _ => whole == part,
    }
}

async fn assert_whole(release: &str, record: &Path, data_dir: PathBuf) {
    let kinds = hearth_kinds::all(&hearth_kinds::Settings::default());
    let options = OpenOptions { data_dir, kinds: kinds.clone(), clock: Arc::new(SystemClock::start()) };
    let store = Store::open(options).await.unwrap();
    let objects = Vec::from_iter(answers(record, "api").iter().flat_map(|path| listed(record, path)));
    assert!(objects.len() > 10, "{objects:?}");
    for mut object in objects {
        let uid = object["metadata"]["uid"].as_str().unwrap();
        let stored = store.by_uid(uid).unwrap_or_else(|| panic!("lost: {object}")).to_value();
        ObjectFormat(if FORMAT_4_RELEASES.contains(&release) { 4 } else { 5 }).migrate(&mut object);
        // The store adds defaults.
        for (name, field) in object["spec"].as_object().into_iter().flatten() {
            assert!(contains(&stored["spec"][name], field), "spec.{name} is lost: {stored}");
        }
        for name in ["labels", "annotations"] {
            let recorded = &object["metadata"][name];
            assert!(
                recorded.is_null() || contains(&stored["metadata"][name], recorded),
                "{recorded} is lost: {stored}"
            );
        }
        let kind = kinds.iter().find(|kind| stored["kind"] == kind.kind).unwrap();
        assert_eq!(stored["metadata"]["generation"], object["metadata"]["generation"], "{stored}");
        assert_eq!(kind.validate_fully(&stored), [], "cannot be changed any more: {stored}");
    }
    let secret = store.get(&Key::new("Secret", "household", "ledger")).unwrap();
    assert_eq!(secret.to_value()["data"]["password"], "a2VwdA==");
    store.close().await;
}

#[tokio::test]
async fn stores_and_backups_open_whole() {
    for release in since("aa934a7") {
        let record = unpack(&release);
        assert_whole(&release, record.path(), record.path().join(server_directory(&release))).await;
        let restore = ["configuration", "restore", "backup.tar", "--data-dir", "restored", "--yes"];
        run(Command::new(HEARTH).args(restore).current_dir(&record));
        assert_whole(&release, record.path(), record.path().join("restored")).await;
    }
}

#[tokio::test]
async fn objects_and_their_history_are_migrated() {
    let record = unpack("aa934a7");
    let (data_dir, kinds) =
        (record.path().join("data"), hearth_kinds::all(&hearth_kinds::Settings::default()));
    let store =
        Store::open(OpenOptions { data_dir, kinds, clock: Arc::new(SystemClock::start()) }).await.unwrap();
    let key = Key::new("Container", "household", "ledger-db");
    let (container, history) = (store.get(&key).unwrap(), store.history(&key).await.unwrap());
    for spec in [container.spec(), &history.last().unwrap().spec] {
        assert!(spec["runtimeOptions"].is_object() && spec["surroundings"].is_null(), "{spec}");
    }
    store.close().await;
    // The schema version is what makes an older program refuse the migrated objects.
    let [file, key] = ["data/store.db", "data/store.key"].map(|name| record.path().join(name));
    let schema = hearth_engine::store::verify(&file, &key).await.unwrap().schema;
    assert_eq!(schema, i64::from(ObjectFormat::CURRENT.0));
}

#[test]
fn packages_are_valid_and_have_the_same_index() {
    for release in since("62fcddb") {
        let record = unpack(&release);
        let index = run(Command::new(HEARTH).args(["package", "index", "packages"]).current_dir(&record));
        assert_eq!(index, std::fs::read_to_string(record.path().join("index.json")).unwrap());
    }
}

/// An installed appliance keeps its partitions, and finds the files of its successor by their names.
#[test]
fn appliance_keeps_its_layout() {
    let system = Path::new(env!("CARGO_MANIFEST_DIR")).join("../agent/appliance/system");
    let settings = |path: &Path| {
        let text = std::fs::read_to_string(path).ok()?;
        Some(Vec::from_iter(text.lines().filter(|line| !line.starts_with('#')).map(str::to_owned)))
    };
    let folders = ["mkosi.repart", "mkosi.extra/usr/lib/repart.d", "mkosi.extra/usr/lib/sysupdate.d"];
    for record in since("80deae0f").iter().map(|it| unpack(it)) {
        for recorded in std::fs::read_dir(record.path().join("appliance")).unwrap().map(Result::unwrap) {
            let current = folders.iter().find_map(|it| settings(&system.join(it).join(recorded.file_name())));
            assert_eq!(current, settings(&recorded.path()), "{:?}", recorded.file_name());
        }
    }
}

/// An encrypted appliance finds its data partition by these values, and opens it with the keys that it enrolled.
#[test]
fn appliance_keeps_its_encryption_settings() {
    let settings = |path: PathBuf| {
        let names = ["ENCRYPTED=", "DATA_TYPE=", "KEY_LETTERS=", "TPM_OPTIONS=", "tidy_key()", "attach()"];
        let script = std::fs::read_to_string(path).unwrap();
        names.map(|name| script.lines().find(|line| line.starts_with(name)).expect(name).to_owned())
    };
    let current = Path::new(env!("CARGO_MANIFEST_DIR")).join("../agent/appliance/encryption");
    assert_eq!(settings(current), settings(unpack("7b08db05").path().join("encryption")));
}

/// A server on a fake machine.
struct Server {
    process: Child,
    data_dir: PathBuf,
}

impl Server {
    fn start(data_dir: PathBuf) -> Self {
        let mut command = Command::new(HEARTH);
        command.args(["serve", "--listen", "127.0.0.1:0", "--log", "error", "--docker", "unix:///absent"]);
        command.arg("--data-dir").arg(&data_dir).arg("--fake");
        let mut server = Self { process: command.stdout(Stdio::piped()).spawn().unwrap(), data_dir };
        let line = BufReader::new(server.process.stdout.take().unwrap()).lines().next();
        assert_eq!(line.map(Result::unwrap).as_deref(), Some("ready"));
        server
    }

    fn hearth(&self, words: &[&str]) -> Command {
        let mut command = Command::new(HEARTH);
        command.arg("--kubeconfig").arg(self.data_dir.join("admin.kubeconfig")).args(words);
        command.current_dir(&self.data_dir);
        command
    }

    fn curl(&self, path: &str, arguments: &[&str]) -> String {
        // Only root may use the socket without a token.
        let kubeconfig = std::fs::read_to_string(self.data_dir.join("admin.kubeconfig")).unwrap();
        let token = kubeconfig.lines().find_map(|line| line.trim().strip_prefix("token: ")).unwrap();
        let mut command = Command::new("curl");
        command.args(["--header", &format!("Authorization: Bearer {token}")]);
        command.args(["--silent", "--unix-socket"]).arg(self.data_dir.join("hearth.sock"));
        run(command.args(arguments).arg(format!("http://hearth/{path}")))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.process.kill().unwrap();
        self.process.wait().unwrap();
    }
}

#[test]
fn git_source_keeps_its_commit_and_overrides() {
    for release in since("06ecc917") {
        assert_git_source_opens(&release);
    }
}

fn assert_git_source_opens(release: &str) {
    let record = unpack(release);
    // Away from the directory of the agent, which would launch this server itself.
    std::fs::rename(record.path().join("data/server"), record.path().join("alone")).unwrap();
    let server = Server::start(record.path().join("alone"));
    let field =
        |object, path| run(&mut server.hearth(&["get", object, "-o", &format!("jsonpath={{{path}}}")]));
    // The fake machine has no such repository, so only the saved commit can revert this.
    run(&mut server.hearth(&["set", "app/site", "backup.mode=Stop"]));
    let is_reverted = (0..600).any(|_| {
        std::thread::sleep(std::time::Duration::from_millis(100));
        field("app/site", ".spec.backup.mode").trim() == "Freeze"
    });
    assert!(is_reverted, "{}", field("gitsource/homelab", ".status"));
    assert_eq!(field("app/wiki", ".spec.state").trim(), "Stopped");
    assert_eq!(field("user/ben", ".spec.enabled").trim(), "false");
    assert!(!run(&mut server.hearth(&["get", "shares"])).contains("media"));
    let overrides = run(&mut server.hearth(&["overrides"]));
    assert!(["wiki", "ben", "media"].iter().all(|name| overrides.contains(name)), "{overrides}");
    // Changed defaults wait for an admin, also after Git has applied a file without them.
    let is_migrated = FORMAT_4_RELEASES.contains(&release);
    assert_eq!(field("app/site", ".spec.permissions").contains("lanUndecided"), is_migrated);
    let updates = run(&mut server.hearth(&["machine", "updates", "-o", "json"]));
    assert_eq!(serde_json::from_str::<Value>(&updates).unwrap()["isSecurityUndecided"] == true, is_migrated);
}

#[test]
fn share_link_keeps_its_secret_and_password() {
    for release in since("7b08db05") {
        assert_share_link_opens(&release);
    }
}

fn assert_share_link_opens(release: &str) {
    let record = unpack(release);
    let url = std::fs::read_to_string(record.path().join("share-link")).unwrap();
    let (_, secret) = url.trim().rsplit_once('#').unwrap();
    std::fs::rename(record.path().join("data/server"), record.path().join("alone")).unwrap();
    let server = Server::start(record.path().join("alone"));
    let reason = |password: &str| {
        let body = json!({ "secret": secret, "password": password }).to_string();
        let response = server.curl("hearth/v1/visits", &["--json", &body]);
        serde_json::from_str::<Value>(&response).unwrap()["reason"].take()
    };
    assert_eq!(reason("another password"), "WrongPassword");
    // The link and its password are accepted, but the fake machine lacks the shared file, and at first also its share.
    let accepted = reason("open sesame");
    assert!(accepted == "NotFound" || accepted == "ServiceUnavailable", "{accepted}");
}
