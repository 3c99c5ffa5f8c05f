//! The ten most important screens at 80 columns, compared with `tests/golden`.
//!
//! `HEARTH_ACCEPT=1 cargo nextest run -p hearth-cli golden` rewrites the files.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use hearth_backends::Backends;
use hearth_backends::volumes::DataDir;
use hearth_cli::output::Output;
use hearth_engine::{Clock, ManualClock};
use hearth_fake::Machine;
use hearth_server::config::Config;
use hearth_server::start::RunningServer;
use hearth_simulation::Simulation;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::full_server::wait_until_idle;

/// File names and commands. The server has a healthy app, one with a missing secret, and a volume with a changed mode.
const SCREENS: [(&str, &str); 10] = [
    ("get", "get apps"),
    ("describe", "describe app/vault"),
    ("status", "status"),
    ("why", "why app/vault"),
    ("events", "events app/vault"),
    ("tree", "tree app/vault"),
    ("diff", "diff -f changed.yaml"),
    ("install", "install album --compose compose.yaml --set TITLE=two --dry-run"),
    ("doctor", "doctor"),
    ("error", "apply -f invalid.yaml"),
];

/// Checks of `hearth doctor` whose results depend on the machine that runs the test.
const MACHINE_CHECKS: [&str; 8] =
    ["server", "disk", "data-disk", "docker", "docker-disk", "network", "proxy", "certificates"];

const INVALID: &str = "apiVersion: hearth.dev/v1
kind: App
metadata: { name: album }
spec:
  compose: 'services: { web: { image: x } }'
  stte: Running
";

const VAULT: &str = r#"services:
  web:
    image: ghcr.io/example/vault:1
    expose: ["8080"]
    environment: { TITLE: "${TITLE}" }
"#;

const PHOTOS: &str = r#"services:
  web:
    image: ghcr.io/example/photos:2.1
    expose: ["8080"]
    depends_on: [db]
  db:
    image: database:17
    volumes: ["./pgdata:/var/lib/postgresql/data"]
    healthcheck: { test: [CMD, /ok], interval: 1s }
"#;

#[tokio::test(flavor = "multi_thread")]
async fn screens_match_golden_files() {
    let server = StoppedClockServer::start().await;
    let is_accepting = std::env::var_os("HEARTH_ACCEPT").is_some();
    let mut differences = Vec::new();
    for (name, command) in SCREENS {
        let screen = server.screen(command).await;
        let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/golden").join(format!("{name}.out"));
        if is_accepting {
            std::fs::write(&file, &screen).unwrap();
        }
        let golden = std::fs::read_to_string(&file).unwrap_or_default();
        if screen != golden {
            differences.push(format!("{}:\n{screen}", file.display()));
        }
    }
    server.running.stop().await;
    assert!(differences.is_empty(), "HEARTH_ACCEPT=1 accepts these screens:\n{}", differences.join("\n"));
}

/// A server whose clock stands still, so that ages are the same in every run.
struct StoppedClockServer {
    running: RunningServer,
    clock: ManualClock,
    folder: TempDir,
}

impl StoppedClockServer {
    async fn start() -> Self {
        // The simulation starts its own runtime, which needs its own thread.
        let (folder, clock, machine) = std::thread::spawn(simulate).join().unwrap();
        let config = Config::for_fake_machine(folder.path());
        let running =
            RunningServer::start_with(&config, Arc::new(clock.clone()), Backends::of(machine)).await.unwrap();
        let changed = app("photos", &PHOTOS.replace("database:17", "database:18"), &json!([])).to_string();
        for (name, text) in [("changed.yaml", &*changed), ("compose.yaml", VAULT), ("invalid.yaml", INVALID)]
        {
            std::fs::write(folder.path().join(name), text).unwrap();
        }
        wait_until_idle(&running.engine()).await;
        Self { running, clock, folder }
    }

    /// The output of a command on a terminal with 80 columns.
    async fn screen(&self, command: &str) -> String {
        let (out, captured) = Output::captured(Some(80));
        let kubeconfig = self.running.server.kubeconfig().display().to_string();
        let folder = format!("{}/", self.folder.path().display());
        let words = command.split(' ').map(|word| match word.ends_with(".yaml") {
            true => format!("{folder}{word}"),
            false => word.to_owned(),
        });
        let args = ["hearth".to_owned(), "--kubeconfig".to_owned(), kubeconfig].into_iter().chain(words);
        let exit = hearth_cli::run_captured_at(args.map(OsString::from), Some(self.clock.now()), &out).await;
        let (stdout, stderr) =
            (captured.stdout().replace(&folder, ""), captured.stderr().replace(&folder, ""));
        let screen = format!("$ hearth {command}\n{stdout}--- stderr\n{stderr}--- exit {}\n", exit.code());
        without_machine_checks(&screen)
    }
}

fn without_machine_checks(screen: &str) -> String {
    let (mut text, mut is_skipping) = (String::new(), false);
    for line in screen.lines() {
        let check = line.strip_prefix(['✓', '!', '✗']).and_then(|line| line.split_whitespace().next());
        is_skipping = check.is_some_and(|check| MACHINE_CHECKS.contains(&check))
            || (is_skipping && line.starts_with("   "));
        if !is_skipping {
            text.push_str(line);
            text.push('\n');
        }
    }
    text
}

/// Creates the objects in a simulation, and returns a copy of its data directory.
fn simulate() -> (TempDir, ManualClock, Machine) {
    let mut simulation = Simulation::new(7).unwrap();
    simulation.start().unwrap();
    let title =
        json!([{ "name": "TITLE", "valueFrom": { "secretKeyRef": { "name": "door", "key": "word" } } }]);
    let shelf = json!({
        "apiVersion": "hearth.dev/v1", "kind": "Volume", "metadata": { "name": "shelf", "namespace": "household" },
        "spec": { "instance": "shelf", "path": "films", "mode": "0750", "driftPolicy": "Report" },
    });
    for object in [app("photos", PHOTOS, &json!([])), shelf, app("vault", VAULT, &title)] {
        simulation.apply(&object).unwrap();
        simulation.wait(Duration::from_secs(90)).unwrap();
    }
    simulation.settle().unwrap();
    simulation.machine.chmod_data_dir(&DataDir { instance: "shelf".into(), path: "films".into() }, 0o777);
    simulation.settle().unwrap();
    simulation.crash();
    let folder = tempfile::tempdir().unwrap();
    let (from, to) = (&simulation.config.data_dir, folder.path().join("data"));
    // The store's threads close its files shortly after the crash.
    while !is_unchanging(from) || copy(from, &to).is_err() {
        let _ = std::fs::remove_dir_all(&to);
    }
    (folder, simulation.clock.clone(), simulation.machine.clone())
}

fn app(name: &str, compose: &str, values: &Value) -> Value {
    json!({
        "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": { "name": name, "namespace": "household" },
        "spec": { "slug": name, "state": "Running", "mainService": "web", "values": values, "compose": compose },
    })
}

fn is_unchanging(folder: &Path) -> bool {
    let files = || -> std::io::Result<BTreeSet<(OsString, u64)>> {
        std::fs::read_dir(folder)?
            .map(|entry| entry.and_then(|entry| Ok((entry.file_name(), entry.metadata()?.len()))))
            .collect()
    };
    let before = files().ok();
    std::thread::sleep(Duration::from_millis(200));
    before.is_some() && before == files().ok()
}

fn copy(from: &Path, to: &Path) -> std::io::Result<()> {
    std::fs::create_dir(to)?;
    for entry in std::fs::read_dir(from)? {
        let entry = entry?;
        let to = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            copy(&entry.path(), &to)?;
        } else {
            std::fs::copy(entry.path(), &to)?;
        }
    }
    Ok(())
}
