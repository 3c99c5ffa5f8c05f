//! `hearth serve` on a real disk that an app keeps full. The machine is simulated.
#![expect(clippy::disallowed_methods, reason = "tests the program itself")]

use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use serde_json::{Value, json};

#[path = "../../../engine/tests/it/store/small_disk.rs"]
mod small_disk;

use small_disk::SmallDisk;

const HEARTH: &str = env!("CARGO_BIN_EXE_hearth");

struct Server(Child);

impl Server {
    /// Like the server of the package, it gets none of the blocks that ext4 reserves.
    fn start(data_dir: &Path) -> Self {
        let mut command = Command::new("setpriv");
        command.args(["--bounding-set=-sys_resource", HEARTH]);
        command
            .args(["serve", "--fake", "--listen", "127.0.0.1:0", "--log", "warn", "--data-dir"])
            .arg(data_dir);
        let mut server = Self(command.stdout(Stdio::piped()).spawn().unwrap());
        let line = BufReader::new(server.0.stdout.take().unwrap()).lines().next();
        assert_eq!(line.map(Result::unwrap).as_deref(), Some("ready"));
        server
    }

    fn stop(mut self) {
        rustix::process::kill_process(
            rustix::process::Pid::from_child(&self.0),
            rustix::process::Signal::TERM,
        )
        .unwrap();
        assert!(self.0.wait().unwrap().success());
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

fn hearth(data_dir: &Path, words: &[&str]) -> String {
    // Not the kubeconfig file: the port changes with each start, and the simulated machine uses up the reserve for files.
    let kubeconfig = data_dir.join("hearth.sock");
    let ended = Command::new(HEARTH).arg("--kubeconfig").arg(kubeconfig).args(words).output().unwrap();
    assert!(ended.status.success(), "{words:?}: {}", String::from_utf8_lossy(&ended.stderr));
    String::from_utf8(ended.stdout).unwrap()
}

fn install(data_dir: &Path, name: &str) {
    let compose = "services: { web: { image: 'example/web:1', expose: ['80'], volumes: ['./data:/data'] } }";
    let app = json!({ "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": { "name": name }, "spec": { "compose": compose } });
    let file = tempfile::NamedTempFile::with_suffix(".json").unwrap();
    std::fs::write(&file, app.to_string()).unwrap();
    hearth(data_dir, &["apply", "-f", file.path().to_str().unwrap()]);
    hearth(data_dir, &["wait", &format!("app/{name}")]);
}

fn restarts_and_deletes(disk: SmallDisk) {
    let data_dir = disk.data();
    let server = Server::start(&data_dir);
    install(&data_dir, "wiki");

    let _app = disk.keep_full();
    hearth(&data_dir, &["stop", "app/wiki"]);
    // Once killed as by a power cut, and once in order.
    drop(server);
    Server::start(&data_dir).stop();
    let _server = Server::start(&data_dir);
    hearth(&data_dir, &["uninstall", "wiki", "--data", "--yes"]);
    assert!(!hearth(&data_dir, &["get", "apps", "-o", "json"]).contains("wiki"));
}

#[test]
#[ignore = "needs the real machine"]
fn server_restarts_and_deletes_on_full_ext4() {
    restarts_and_deletes(SmallDisk::ext4());
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_server_restarts_and_deletes_without_inodes() {
    restarts_and_deletes(SmallDisk::in_memory("size=96m,nr_inodes=500"));
}

#[test]
#[ignore = "needs the real machine"]
fn warns_early_and_shows_what_is_large() {
    let disk = SmallDisk::in_memory("size=128m");
    let data_dir = disk.data();
    let _server = Server::start(&data_dir);
    assert!(!hearth(&data_dir, &["status"]).contains("hearth disk"));
    let free = hearth_engine::store::DiskSpace::of(&data_dir).unwrap().free_bytes;
    for (folder, bytes) in [("household/media", free - (13 << 20)), ("anna/anna", 1 << 20)] {
        let folder = data_dir.join("folders").join(folder);
        std::fs::create_dir_all(&folder).unwrap();
        std::fs::write(folder.join("film"), vec![7; bytes.try_into().unwrap()]).unwrap();
    }

    let status = hearth(&data_dir, &["status"]);
    assert!(status.contains("running out of space"), "{status}");
    let usage: Value = serde_json::from_str(&hearth(&data_dir, &["disk", "-o", "json"])).unwrap();
    let names: Vec<_> = usage["items"].as_array().unwrap().iter().map(|item| &item["name"]).collect();
    assert_eq!(
        (names, &usage["items"][1]["bytes"]),
        (vec![&json!("media"), &json!("anna")], &json!(1 << 20))
    );
    let table = hearth(&data_dir, &["disk"]);
    assert!(table.lines().nth(2).is_some_and(|line| line.ends_with("household/media")), "{table}");
}
