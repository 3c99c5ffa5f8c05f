//! An agent on a fake machine, to which a test declares objects as a hostile server would.

use std::sync::Arc;

use hearth_backends::Backends;
use hearth_engine::store::StoreHooks;
use hearth_engine::{Object, SystemClock, WriteOptions};
use hearth_fake::{Latency, Machine};
use hearth_meta::labels::LINEAGE;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{Agent, Config, StateOptions};

pub(super) struct TestAgent {
    pub(super) agent: Arc<Agent>,
    pub(super) machine: Machine,
    directory: TempDir,
}

impl TestAgent {
    pub(super) async fn start() -> Self {
        let machine = Machine::new(Arc::new(SystemClock::start()));
        machine.set_latency(Latency::NONE);
        Self::open(TempDir::new().unwrap(), machine).await
    }

    async fn open(directory: TempDir, machine: Machine) -> Self {
        let (clock, hooks) = (Arc::new(SystemClock::start()), StoreHooks::default());
        let state = StateOptions { directory: directory.path().into(), clock, hooks, is_new_machine: false };
        let config = Config::in_folder(directory.path());
        let agent = Agent::open_with(config, Backends::of(machine.clone()), &state).await.unwrap();
        Self { agent, machine, directory }
    }

    /// Starts again with only those fields of the approvals that 80deae0f wrote.
    pub(super) async fn upgrade(self) -> Self {
        let Self { agent, machine, directory } = self;
        agent.store.close().await;
        drop(agent);
        let path = directory.path().join("approvals.json");
        let mut record: serde_json::Map<String, Value> =
            serde_json::from_slice(&std::fs::read(&path).unwrap()).unwrap();
        record.retain(|field, _| ["approved", "approvers", "awaitsFirstApprover"].contains(&field.as_str()));
        std::fs::write(path, json!(record).to_string()).unwrap();
        Self::open(directory, machine).await
    }

    /// The object has its kind in lower case as name and UID. `body` has its spec and its status.
    pub(super) async fn declare(&self, kind: &str, lineage: &str, mut body: Value) {
        let name = kind.to_lowercase();
        (body["apiVersion"], body["kind"]) = ("hearth.dev/v1".into(), kind.into());
        body["metadata"] = json!({ "name": name, "uid": name, "annotations": { LINEAGE: lineage } });
        if kind == "Folder" {
            let namespace = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": "household", "uid": "1" } });
            self.agent
                .store
                .mirror(Object::from_typed(&namespace), &WriteOptions::controller("test"))
                .await
                .unwrap();
            body["metadata"]["namespace"] = "household".into();
        }
        self.agent.store.mirror(Object::from_typed(&body), &WriteOptions::controller("test")).await.unwrap();
        self.agent.approvals.revoke_undeclared().unwrap();
    }

    pub(super) fn count_pending(&self) -> usize {
        self.agent.approvals.list().pending.len()
    }

    /// Approves every grant, also those that are approved already.
    pub(super) async fn approve(&self) {
        let listing = self.agent.approvals.list();
        self.agent.approvals.approve(&[listing.approved, listing.pending].concat(), "root").await.unwrap();
    }
}
