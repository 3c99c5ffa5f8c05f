//! An agent on a fake machine and the store of a server, each of which a test can stop and start.

use std::sync::Arc;
use std::time::Duration;

use hearth_agent::peer::Peer;
use hearth_agent::{Agent, api, socket};
use hearth_agent_client::Client;
use hearth_agent_client::mirror::Mirror;
use hearth_backends::Backends;
use hearth_engine::store::{Deletion, EventQuery, Preconditions};
use hearth_engine::{Key, Object, Store, SystemClock, WriteOptions};
use hearth_fake::Machine;
use hearth_server::config::{Config, ServeOptions};
use hearth_server::store::open_store;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use crate::test_server::memory::memory_dir;
use crate::test_server::polling::poll;

pub(super) struct Host {
    pub(super) machine: Machine,
    pub(super) config: hearth_agent::Config,
    folder: TempDir,
}

/// The agent, or the store and the mirror of a server.
pub(super) struct Process<M> {
    pub(super) store: Store,
    pub(super) mirror: M,
    stop: CancellationToken,
    tasks: JoinSet<()>,
}

impl Host {
    pub(super) fn new() -> Self {
        let (folder, machine) = (memory_dir(), Machine::new(Arc::new(SystemClock::start())));
        Self { machine, config: hearth_agent::Config::in_folder(folder.path()), folder }
    }

    pub(super) async fn start_agent(&self) -> Process<hearth_agent::mirror::Mirror> {
        let agent = Agent::open(self.config.clone(), Backends::of(self.machine.clone())).await.unwrap();
        let listener = socket::bind(&self.config.agent_socket(), self.config.account.gid).unwrap();
        let (stop, mut tasks) = (CancellationToken::new(), JoinSet::new());
        tasks.spawn(agent.mirror.clone().run(stop.clone()));
        tasks.spawn(api::serve(api::router(agent.clone()), listener, Peer::Server, stop.clone()));
        let listener = socket::bind(&self.config.root_socket(), self.config.account.gid).unwrap();
        tasks.spawn(api::serve(api::router(agent.clone()), listener, Peer::Root, stop.clone()));
        Process { store: agent.store.clone(), mirror: agent.mirror.clone(), stop, tasks }
    }

    /// Servers of the same name have the same store.
    pub(super) fn server_config(&self, name: &str) -> Config {
        Config::resolve(ServeOptions {
            data_dir: Some(self.folder.path().join(name)),
            listen: Some("127.0.0.1:0".into()),
            agent: Some(self.config.agent_socket()),
            ..ServeOptions::default()
        })
        .unwrap()
    }

    pub(super) async fn start_server(&self, name: &str) -> Process<Mirror> {
        let store = open_store(&self.server_config(name), Arc::new(SystemClock::start())).await.unwrap();
        let mirror = Mirror::new(store.clone(), Client::new(self.config.agent_socket()));
        let (stop, mut tasks) = (CancellationToken::new(), JoinSet::new());
        tasks.spawn(mirror.clone().run(stop.clone()));
        Process { store, mirror, stop, tasks }
    }

    /// A server that shares films with Anna and publishes a name.
    pub(super) async fn start_sharing(&self) -> Process<Mirror> {
        let server = self.start_server("server").await;
        let anna = create(&server.store, "User", "anna", json!({})).await;
        server.store.update_status(&anna.key(), anna.uid(), json!({ "uid": 2000 })).await.unwrap();
        create(&server.store, "Folder", "films", json!({})).await;
        create(&server.store, "Share", "films", json!({ "folder": "films", "write": ["anna"] })).await;
        create(&server.store, "MdnsName", "films", json!({ "host": "films.local" })).await;
        for kind in ["Folder", "Share", "MdnsName"] {
            expect_reason(&server.store, kind, "InSync").await;
        }
        server
    }

    pub(super) fn is_sharing(&self) -> bool {
        self.machine.connect_to_share("films", "anna") == Some(true)
            && self.machine.resolve_on_local_network("films.local").is_some()
    }

    pub(super) fn copy_store(&self, from: &str, to: &str) {
        let [from, to] = [from, to].map(|name| self.folder.path().join(name));
        std::fs::create_dir(&to).unwrap();
        for file in std::fs::read_dir(from).unwrap().map(Result::unwrap) {
            std::fs::copy(file.path(), to.join(file.file_name())).unwrap();
        }
    }
}

impl<M> Process<M> {
    pub(super) async fn stop(self) {
        self.stop.cancel();
        self.tasks.join_all().await;
        self.store.close().await;
    }
}

pub(super) fn key(kind: &str, name: &str) -> Key {
    Key::new(kind, if ["User", "HomeNetwork"].contains(&kind) { "" } else { "household" }, name)
}

pub(super) fn manifest(kind: &str, name: &str, spec: Value) -> Value {
    let metadata = json!({ "name": name, "namespace": key(kind, name).reference().namespace });
    json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": metadata, "spec": spec })
}

pub(super) async fn create(store: &Store, kind: &str, name: &str, spec: Value) -> Arc<Object> {
    store
        .create(Object::from_value(manifest(kind, name, spec)).unwrap(), &WriteOptions::default())
        .await
        .unwrap()
}

pub(super) async fn delete(store: &Store, kind: &str, name: &str) -> Arc<Object> {
    let deletion = Deletion { key: key(kind, name), preconditions: Preconditions::default() };
    store.delete(deletion, &WriteOptions::default()).await.unwrap()
}

pub(super) async fn count_events(store: &Store, reason: &str) -> i64 {
    let records = store.events(&EventQuery::default()).await.unwrap();
    records.iter().filter(|record| record.event.reason == reason).map(|record| record.count).sum()
}

/// Waits until the current status of the object named films has this reason, and returns the status.
pub(super) async fn expect_reason(store: &Store, kind: &str, reason: &str) -> Value {
    let read = || store.get(&key(kind, "films")).unwrap();
    eventually(&format!("{kind} is {reason}"), async || {
        let object = read();
        object.status()["reason"] == reason
            && object.status()["observedGeneration"].as_i64() == object.metadata.generation
    })
    .await;
    read().status().clone()
}

pub(super) async fn eventually(what: &str, is_true: impl AsyncFn() -> bool) {
    let attempt = async || is_true().await.then_some(());
    let result = poll(Duration::from_secs(45), Duration::from_millis(10), attempt).await;
    assert!(result.is_some(), "timed out waiting until {what}");
}
