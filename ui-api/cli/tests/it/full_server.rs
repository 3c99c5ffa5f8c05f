//! The command line against a complete server with controllers and a fake machine.

use std::ffi::OsString;
use std::sync::Arc;
use std::time::Duration;

use hearth_backends::Backends;
use hearth_cli::exit::Exit;
use hearth_cli::output::Output;
use hearth_engine::{Clock, Engine, SystemClock};
use hearth_fake::Machine;
use hearth_server::config::Config;
use hearth_server::start::RunningServer;
use tempfile::TempDir;

use super::test_server::CommandOutput;
use super::test_server::memory::memory_dir;

pub(crate) const PHOTOS: &str = r#"
apiVersion: hearth.dev/v1
kind: App
metadata: { name: photos }
spec:
  slug: photos
  mainService: web
  compose: |
    services:
      web:
        image: ghcr.io/example/photos:2.1
        expose: ["8080"]
        depends_on: { db: { condition: service_healthy }, migrate: { condition: service_completed_successfully } }
      db:
        image: database:17
        volumes: ["./pgdata:/var/lib/postgresql/data"]
        healthcheck: { test: [CMD, /ok], interval: 1s }
      migrate:
        image: ghcr.io/example/photos:2.1
        command: [migrate]
"#;

/// A complete server over a fake machine, in which tests can cause faults.
pub(crate) struct FullServer {
    pub(crate) running: RunningServer,
    pub(crate) folder: TempDir,
    pub(crate) machine: Machine,
}

impl FullServer {
    pub(crate) async fn start() -> Self {
        Self::start_with(None).await
    }

    /// Optionally with a manifests folder of this name.
    pub(crate) async fn start_with(manifests: Option<&str>) -> Self {
        let clock: Arc<dyn Clock> = Arc::new(SystemClock::start());
        Self::serve(memory_dir(), Machine::new(clock), manifests).await
    }

    pub(crate) fn config(folder: &TempDir) -> Config {
        Config {
            edge_http_port: 18080,
            edge_https_port: 18443,
            caddy_image: None,
            ..Config::for_fake_machine(folder.path())
        }
    }

    /// With an existing data directory and machine.
    pub(crate) async fn serve(folder: TempDir, machine: Machine, manifests: Option<&str>) -> Self {
        let config =
            Config { manifests: manifests.map(|name| folder.path().join(name)), ..Self::config(&folder) };
        if let Some(folder) = &config.manifests {
            std::fs::create_dir(folder).unwrap();
        }
        let clock: Arc<dyn Clock> = Arc::new(SystemClock::start());
        let running = RunningServer::start_with(&config, clock, Backends::of(machine.clone())).await.unwrap();
        Self { running, folder, machine }
    }

    pub(crate) async fn run(&self, words: &[&str]) -> CommandOutput {
        self.run_wide(None, words).await
    }

    /// Simulates a terminal of this width.
    pub(crate) async fn run_wide(&self, width: Option<usize>, words: &[&str]) -> CommandOutput {
        let (out, captured) = Output::captured(width);
        let kubeconfig = self.running.server.kubeconfig().display().to_string();
        let reads_bundle = words.first() == Some(&"--from");
        let first = if reads_bundle { vec!["hearth"] } else { vec!["hearth", "--kubeconfig", &kubeconfig] };
        let args = first.iter().chain(words).map(OsString::from);
        let exit = hearth_cli::run_captured(args, &out).await;
        CommandOutput { exit, stdout: captured.stdout(), stderr: captured.stderr() }
    }

    /// Simulates a terminal that supports cursor movement.
    pub(crate) async fn run_live(&self, words: &[&str]) -> CommandOutput {
        let (out, captured) = Output::captured_terminal(100, 40);
        let kubeconfig = self.running.server.kubeconfig().display().to_string();
        let args = ["hearth", "--kubeconfig", &kubeconfig].into_iter().chain(words.iter().copied());
        let exit = hearth_cli::run_captured(args.map(OsString::from), &out).await;
        CommandOutput { exit, stdout: captured.stdout(), stderr: captured.stderr() }
    }

    /// Writes the manifest to a file and applies it.
    pub(crate) async fn apply(&self, text: &str, more: &[&str]) -> CommandOutput {
        let file = self.folder.path().join("applied.yaml");
        std::fs::write(&file, text).unwrap();
        let file = file.display().to_string();
        let words: Vec<&str> = ["apply", "-f", &file].into_iter().chain(more.iter().copied()).collect();
        self.run(&words).await
    }

    /// Repeats a command until its output contains this text.
    pub(crate) async fn until(&self, words: &[&str], part: &str) -> CommandOutput {
        let mut output = self.run(words).await;
        for _ in 0..600 {
            if output.stdout.contains(part) {
                return output;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
            output = self.run(words).await;
        }
        panic!("the output never contained {part:?}: {output:?}");
    }
}

/// Waits until the engine has been idle for a moment, because events of a backend can arrive late.
pub(crate) async fn wait_until_idle(engine: &Engine) {
    let mut idle_checks = 0;
    while idle_checks < 10 {
        idle_checks = if engine.is_idle() { idle_checks + 1 } else { 0 };
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn app_is_applied_inspected_stopped_and_deleted() {
    let server = FullServer::start().await;
    let file = server.folder.path().join("photos.yaml");
    std::fs::write(&file, PHOTOS).unwrap();
    let file = file.display().to_string();

    let output = server.run(&["apply", "-f", &file, "--wait", "--timeout", "60s"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert!(output.stdout.contains("app/photos ✓ Ready at http://photos.local:18080 after "), "{output:?}");
    let output = server.run(&["apply", "-f", &file, "--wait", "--timeout", "60s"]).await;
    assert!(output.exit == Exit::Done && output.stdout.starts_with("app/photos unchanged\n"), "{output:?}");

    let output = server.run(&["get", "app/photos", "-o", "jsonpath={.status.summary} {.status.url}"]).await;
    assert_eq!(output.stdout, "Ready http://photos.local:18080\n");
    let output = server.run(&["diff", "app/photos"]).await;
    assert_eq!((output.exit, output.stdout.as_str()), (Exit::Done, ""), "{output:?}");
    let output = server.run(&["tree", "app/photos"]).await;
    assert!(
        output.stdout.contains("container/photos-web") && output.stdout.contains("route/photos"),
        "{output:?}"
    );

    let output = server.run(&["logs", "app/photos"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    for lead in ["web     | ", "db      | ", "migrate | "] {
        assert!(output.stdout.lines().any(|line| line.starts_with(lead)), "{lead} in {output:?}");
    }
    let output = server.run(&["logs", "app/photos", "--service", "web", "--tail", "1"]).await;
    assert!(output.stdout.lines().count() == 1 && !output.stdout.contains('|'), "{output:?}");
    let output = server.run(&["logs", "app/photos", "--service", "wbe"]).await;
    assert!(output.exit == Exit::NotFound && output.stderr.contains("available services: "), "{output:?}");

    let output = server.run(&["stop", "app/photos", "--wait", "--timeout", "60s"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let output = server.run(&["get", "container/photos-web", "-o", "jsonpath={.spec.power}"]).await;
    assert_eq!(output.stdout, "Stopped\n");
    let output = server.run(&["start", "app/photos", "--wait", "--timeout", "60s"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");

    let output = server.run(&["delete", "app/photos", "--timeout", "60s"]).await;
    assert_eq!((output.exit, output.stdout.as_str()), (Exit::Done, "app/photos deleted\n"), "{output:?}");
    assert_eq!(server.run(&["get", "containers", "-o", "name"]).await.stdout, "");
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn missing_secret_is_root_cause_until_created() {
    let server = FullServer::start().await;
    let file = server.folder.path().join("vault.yaml");
    std::fs::write(
        &file,
        "apiVersion: hearth.dev/v1\nkind: App\nmetadata: { name: vault }\nspec:\n  compose: |\n    services: { web: { image: \"x/y:1\", expose: [\"80\"], environment: { PW: \"${PW}\" } } }\n  values: [{ name: PW, valueFrom: { secretKeyRef: { name: vault, key: pw } } }]\n",
    )
    .unwrap();
    let file = file.display().to_string();
    let output = server.run(&["apply", "-f", &file, "--wait", "--timeout", "60s"]).await;
    assert_eq!(output.exit, Exit::Unhealthy, "{output:?}");
    let output = server.run(&["why", "app/vault"]).await;
    assert!(
        output.stdout.contains("Secret vault does not exist") && output.stdout.contains("← root cause"),
        "{output:?}"
    );
    assert!(output.stdout.contains("Next step: Create the Secret named in the message"), "{output:?}");
    let secret = server.folder.path().join("secret.yaml");
    std::fs::write(
        &secret,
        "apiVersion: v1\nkind: Secret\nmetadata: { name: vault }\nstringData: { pw: x }\n",
    )
    .unwrap();
    assert_eq!(server.run(&["apply", "-f", &secret.display().to_string()]).await.exit, Exit::Done);
    let output = server.run(&["wait", "app/vault", "--for=Ready", "--timeout", "60s"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");

    // A running app only warns.
    assert_eq!(server.run(&["delete", "secret/vault", "--yes"]).await.exit, Exit::Done);
    server.until(&["describe", "app/vault"], "the previous value is still in use").await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn wait_shows_steps_and_only_on_terminal_a_bar() {
    let server = FullServer::start().await;
    let web = "hearth_household_photos-web";
    let slow_start = hearth_fake::Behaviour::HealthyAfter { after: Duration::from_secs(4) };
    server.machine.set_behaviour(web, slow_start);
    let with_check = PHOTOS.replace(
        "expose: [\"8080\"]",
        "expose: [\"8080\"]\n        healthcheck: { test: [CMD, /ok], interval: 1s }",
    );
    let file = server.folder.path().join("live.yaml");
    std::fs::write(&file, &with_check).unwrap();
    let file = file.display().to_string();
    let output = server.run_live(&["apply", "-f", &file, "--wait", "--timeout", "60s"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert_eq!(output.stderr.matches("Starting web\n").count(), 1, "{output:?}");
    assert!(output.stderr.contains("[===") && output.stderr.contains("\x1b[2K"), "{output:?}");
    assert!(!["Route", "MdnsName", "Container"].iter().any(|it| output.stderr.contains(it)), "{output:?}");
    let output = server
        .apply(&with_check.replace("[migrate]", "[migrate, again]"), &["--wait", "--timeout", "60s"])
        .await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert!(!output.stderr.contains('\x1b') && !output.stdout.contains('\x1b'), "{output:?}");
    assert!(output.stderr.contains("undo: hearth rollback app/photos --to 1"), "{output:?}");
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn apply_says_what_has_no_effect() {
    let server = FullServer::start().await;
    let published = PHOTOS.replace("expose: [\"8080\"]", "ports: [\"80:8080\"]");
    let output = server.apply(&published, &[]).await;
    let warning = "services.web.ports[0]: host port 80 is not published";
    assert_eq!(output.stderr.matches(warning).count(), 1, "{output:?}");
    let output = server.run(&["stop", "app/photos"]).await;
    assert!(!output.stderr.contains("host port"), "only new warnings of a patch are shown: {output:?}");
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn why_shows_output_of_failing_containers() {
    let server = FullServer::start().await;
    let failing = PHOTOS
        .replace("[CMD, /ok]", "[CMD, sh, -c, \"echo connection refused; exit 1\"]")
        .replace("[migrate]", "[sh, -c, \"echo no such table; exit 2\"]");
    assert_eq!(server.apply(&failing, &[]).await.exit, Exit::Done);
    server
        .until(
            &["why", "container/photos-db"],
            "Health check for container/photos-db:\n  connection refused\n",
        )
        .await;
    server
        .until(&["why", "container/photos-migrate"], "logs for container/photos-migrate:\n  no such table\n")
        .await;
    server.running.stop().await;
}
