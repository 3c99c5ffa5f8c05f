//! The shared test server, with what only the command line tests need: commands, files and statuses.

use std::ffi::OsString;
use std::sync::Arc;
use std::time::Duration;

use hearth_cli::exit::Exit;
use hearth_cli::output::{CapturedOutput, Output};
use hearth_engine::store::{EventKind, NewEvent};
use hearth_engine::{Key, Object, SystemClock, WriteOptions};
use hearth_meta::{ObjectRef, Text};
use serde_json::{Value, json};
use tempfile::TempDir;

#[path = "../../../../testbed/tests/fixtures/api_client.rs"]
#[allow(dead_code, reason = "the tests of hearth-server use the rest")]
pub(crate) mod api_client;
#[path = "../../../../testbed/tests/fixtures/api_server.rs"]
#[allow(dead_code, reason = "the tests of hearth-server use the rest")]
pub(crate) mod api_server;
#[path = "../../../../testbed/tests/fixtures/memory.rs"]
pub(crate) mod memory;
#[path = "../../../../testbed/tests/fixtures/polling.rs"]
pub(crate) mod polling;

pub(crate) use api_server::TestServer;

#[derive(Debug)]
pub(crate) struct CommandOutput {
    pub(crate) exit: Exit,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

/// The output of a command that is still running.
pub(crate) struct RunningCommand(CapturedOutput);

impl RunningCommand {
    /// Waits until the output contains a text.
    pub(crate) async fn wait_for(&self, part: &str) {
        let attempt = async || self.0.stdout().contains(part).then_some(());
        let result = polling::poll(Duration::from_secs(60), Duration::from_millis(10), attempt).await;
        assert!(
            result.is_some(),
            "the output never contained {part:?}: {} {}",
            self.0.stdout(),
            self.0.stderr()
        );
    }
}

impl TestServer {
    pub(crate) async fn start() -> Self {
        let folder = memory::memory_dir();
        let data_dir = folder.path().join("data");
        Self::serve(folder, &data_dir, Arc::new(SystemClock::start()), |_| {}).await
    }

    /// The admin's kubeconfig file.
    pub(crate) fn kubeconfig(&self) -> &str {
        self.api.kubeconfig().to_str().unwrap()
    }

    /// Writes a kubeconfig file for an address.
    pub(crate) fn kubeconfig_for(&self, address: &str) -> String {
        let file = json!({
            "apiVersion": "v1", "kind": "Config", "current-context": "home",
            "clusters": [{ "name": "home", "cluster": { "server": address } }],
            "users": [{ "name": "admin", "user": {} }],
            "contexts": [{ "name": "home", "context": { "cluster": "home", "user": "admin" } }],
        });
        self.file(&format!("{}.kubeconfig", address.replace(['/', ':'], "_")), &file.to_string())
    }

    /// Writes a file and returns its path.
    pub(crate) fn file(&self, name: &str, text: &str) -> String {
        let path = self.folder.path().join(name);
        std::fs::write(&path, text).unwrap();
        path.display().to_string()
    }

    /// Runs a command with its output in a pipe.
    pub(crate) async fn run(&self, words: &[&str]) -> CommandOutput {
        self.run_with(self.kubeconfig(), words).await
    }

    pub(crate) async fn run_with(&self, kubeconfig: &str, words: &[&str]) -> CommandOutput {
        run_in(&self.folder, None, kubeconfig, words).await
    }

    /// Runs a command on a terminal of this width.
    pub(crate) async fn run_wide(&self, width: usize, words: &[&str]) -> CommandOutput {
        run_in(&self.folder, Some(width), self.kubeconfig(), words).await
    }

    /// Runs an endless command until `script` is done, which gets its output. Returns both streams.
    pub(crate) async fn follow(
        &self,
        words: &[&str],
        script: impl AsyncFnOnce(&RunningCommand),
    ) -> (String, String) {
        self.follow_with(self.kubeconfig(), words, script).await
    }

    /// The same with another kubeconfig file.
    pub(crate) async fn follow_with(
        &self,
        kubeconfig: &str,
        words: &[&str],
        script: impl AsyncFnOnce(&RunningCommand),
    ) -> (String, String) {
        let (out, captured) = Output::captured(None);
        let first = ["hearth", "--kubeconfig", kubeconfig];
        let args = first.iter().chain(words).map(OsString::from);
        let output = RunningCommand(captured);
        tokio::select! {
            ended = hearth_cli::run_captured(args, &out) => {
                panic!("the command ended by itself: {ended:?} {} {}", output.0.stdout(), output.0.stderr());
            }
            () = script(&output) => {}
        }
        (output.0.stdout(), output.0.stderr())
    }

    /// Creates an object as a controller does.
    pub(crate) async fn create(&self, object: Value) -> Value {
        let object = Object::from_value(object).unwrap();
        self.store.create(object, &WriteOptions::controller("app")).await.unwrap().to_value()
    }

    /// Creates an app.
    pub(crate) async fn create_app(&self, name: &str) -> Value {
        self.create(json!({
            "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": { "name": name, "namespace": "household" },
            "spec": { "compose": "services: { web: { image: x } }" },
        }))
        .await
    }

    /// Writes a status for the current generation, as a controller does.
    pub(crate) async fn set_status(&self, kind: &str, name: &str, mut status: Value) {
        let key = Key::new(kind, "household", name);
        let object = self.store.get(&key).unwrap();
        status["observedGeneration"] = object.metadata.generation.into();
        self.store.update_status(&key, object.uid(), status).await.unwrap();
    }

    /// The same after a delay, while a command runs.
    pub(crate) fn set_status_later(
        &self,
        after: Duration,
        kind: &'static str,
        name: &'static str,
        status: Value,
    ) {
        let store = self.store.clone();
        tokio::spawn(async move {
            tokio::time::sleep(after).await;
            let key = Key::new(kind, "household", name);
            loop {
                if let Some(object) = store.get(&key) {
                    let mut status = status;
                    status["observedGeneration"] = object.metadata.generation.into();
                    store.update_status(&key, object.uid(), status).await.unwrap();
                    return;
                }
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        });
    }

    /// Removes the finalizers of an object once it is deleted, as its controller does.
    pub(crate) fn finalize_later(&self, kind: &'static str, name: &'static str) {
        let store = self.store.clone();
        tokio::spawn(async move {
            let key = Key::new(kind, "household", name);
            loop {
                tokio::time::sleep(Duration::from_millis(50)).await;
                let Some(object) = store.get(&key).filter(|object| object.is_terminating()) else { continue };
                for finalizer in object.metadata.finalizers.iter().flatten() {
                    store.remove_finalizer(&key, object.uid(), finalizer).await.unwrap();
                }
                return;
            }
        });
    }

    /// Records an event of an app.
    pub(crate) async fn record_event(&self, name: &str, kind: EventKind, reason: &str, message: &str) {
        let about = ObjectRef::namespaced("App", "household", name);
        let object = self.store.get(&Key::new("App", "household", name)).unwrap();
        let event = NewEvent {
            about,
            uid: object.uid().to_owned(),
            kind,
            reason: reason.to_owned(),
            message: Text::detail(message),
            reporter: "controller/app".to_owned(),
        };
        self.store.record_event(event).await;
        // Writes are processed in order, so after this one the event is stored.
        self.store.update_status(&object.key(), object.uid(), object.status().clone()).await.unwrap();
    }
}

/// Runs a command, and removes the path of `folder` from its output.
pub(crate) async fn run_in(
    folder: &TempDir,
    width: Option<usize>,
    kubeconfig: &str,
    words: &[&str],
) -> CommandOutput {
    let (out, captured) = Output::captured(width);
    let first = ["hearth", "--kubeconfig", kubeconfig];
    let args = first.iter().chain(words).map(OsString::from);
    let exit = hearth_cli::run_captured(args, &out).await;
    let folder = format!("{}/", folder.path().display());
    CommandOutput {
        exit,
        stdout: captured.stdout().replace(&folder, ""),
        stderr: captured.stderr().replace(&folder, ""),
    }
}

/// An object that an owner controls.
pub(crate) fn dependent_of(owner: &Value, kind: &str, name: &str, spec: Value) -> Value {
    json!({
        "apiVersion": "hearth.dev/v1", "kind": kind,
        "metadata": {
            "name": name, "namespace": owner["metadata"]["namespace"],
            "labels": { "hearth.dev/app": owner["metadata"]["name"] },
            "ownerReferences": [{
                "apiVersion": "hearth.dev/v1", "kind": owner["kind"],
                "name": owner["metadata"]["name"], "uid": owner["metadata"]["uid"], "controller": true,
            }],
        },
        "spec": spec,
    })
}
