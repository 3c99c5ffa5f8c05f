//! The record of a case: for each object the sequence of its summaries and the writes on the machine.
//!
//! It contains no times, messages, reads or generated names, so that it changes only if the behaviour does.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use hearth_engine::store::Query;
use hearth_engine::{Key, Object, Store};
use hearth_fake::Op;

use super::machine::short_name;
use super::timeline::{object_name, readable_target};
use super::tracker::ChangeTracker;
use crate::crash::is_repeatable;
use crate::scheduler::{Fault, Operation};
use crate::{Observation, Simulation};

#[derive(Clone, Default)]
pub(super) struct Record(Rc<RefCell<State>>);

#[derive(Default)]
struct State {
    /// Label and last summary of each existing object.
    objects: BTreeMap<Key, (String, String)>,
    tracker: ChangeTracker,
    names: BTreeMap<String, String>,
    /// By label.
    entries: BTreeMap<String, Entry>,
}

#[derive(Default)]
struct Entry {
    summaries: Vec<String>,
    writes: Vec<String>,
}

impl Record {
    /// Objects that exist already are recorded only if they change.
    pub(super) fn begin(&self, simulation: &Simulation) {
        let state = &mut *self.0.borrow_mut();
        for object in state.tracker.advance(&simulation.store()).0 {
            state.names.insert(object.uid().to_owned(), object.name().to_owned());
            state.objects.insert(object.key(), (label(&object), summary(&object)));
        }
    }

    pub(super) fn observe(&self, observation: &Observation<'_>) {
        let state = &mut *self.0.borrow_mut();
        match (observation.operation, observation.fault) {
            (Operation::Committed(_), _) => state.record_summaries(observation.store),
            (Operation::Call(..), Fault::Error(_) | Fault::Timeout(_)) => {}
            (Operation::Call(op, target), _) => state.record_write(observation.store, *op, target),
            _ => {}
        }
    }

    pub(super) fn lines(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for (label, entry) in &self.0.borrow().entries {
            lines.push(format!("{label}: {}", entry.summaries.join(", ")).trim_end().to_owned());
            if !entry.writes.is_empty() {
                lines.push(format!("  {}", entry.writes.join(", ")));
            }
        }
        lines
    }
}

/// The backends whose writes case files and their records name. Users keep records beside their cases, so a further
/// backend here would fail their tests.
const RECORDED_BACKENDS: [&str; 9] = [
    "Containers",
    "Networks",
    "Images",
    "Proxy",
    "Shares",
    "Volumes",
    "InstanceFiles",
    "Snapshots",
    "Accounts",
];

/// The name of a write in case files and their records.
pub(super) fn recorded_write(op: Op) -> Option<&'static str> {
    op.write_name().filter(|_| RECORDED_BACKENDS.contains(&op.trait_name()))
}

impl State {
    fn record_summaries(&mut self, store: &Store) {
        let (objects, deleted) = self.tracker.advance(store);
        for object in &objects {
            let (key, summary) = (object.key(), summary(object));
            let last = self.objects.get(&key).map(|(_, last)| last.as_str()).unwrap_or_default();
            if !summary.is_empty() && summary != last {
                self.entries.entry(label(object)).or_default().summaries.push(summary.clone());
            }
            self.names.entry(object.uid().to_owned()).or_insert_with(|| object.name().to_owned());
            self.objects.insert(key, (label(object), summary));
        }
        for key in deleted {
            // Objects without a summary, such as Revisions, are not recorded at all.
            if let Some((label, summary)) = self.objects.remove(&key)
                && !summary.is_empty()
            {
                self.entries.entry(label).or_default().summaries.push("deleted".to_owned());
            }
        }
    }

    fn record_write(&mut self, store: &Store, op: Op, target: &str) {
        let Some(name) = recorded_write(op) else { return };
        // It only saves time, and leaves nothing on the fake machine.
        if op == Op::PrepareSnapshot {
            return;
        }
        let write = format!("{name} {}", readable_target(target, &self.names)).trim_end().to_owned();
        let writes = &mut self.entries.entry(written_object(store, op, target)).or_default().writes;
        // How often such writes are repeated depends on the order of operations.
        if !is_repeatable(&write) || !writes.contains(&write) {
            writes.push(write);
        }
    }
}

/// An object that is not ready yet may report Waiting or Progressing first, depending on the order of
/// operations. Both are recorded as Progressing.
fn summary(object: &Object) -> String {
    match object.status()["summary"].as_str().unwrap_or_default() {
        "Waiting" => "Progressing".to_owned(),
        summary => summary.to_owned(),
    }
}

/// The name of an object as in case files. Names of Images contain a hash, which is replaced by the
/// reference.
fn label(object: &Object) -> String {
    let name = object_name(&object.key());
    match object.spec()["reference"].as_str() {
        Some(reference) if object.kind == "Image" => {
            let name = name.rsplit_once('-').map_or(name.as_str(), |(name, _)| name);
            format!("{name} ({reference})")
        }
        _ => name,
    }
}

/// The label of the object that a write is made for, or a similar one if it does not exist.
fn written_object(store: &Store, op: Op, target: &str) -> String {
    let find = |kind: &str, is_target: &dyn Fn(&Object) -> bool| {
        store
            .list(&Query::of_kind(kind))
            .items
            .iter()
            .find(|object| is_target(object))
            .map(|object| label(object))
    };
    let first = target.split(' ').next().unwrap_or_default();
    let (instance, path) = target.split_once('/').unwrap_or((target, ""));
    let found = match op {
        Op::PullImage | Op::RemoveImage => find("Image", &|image| image.spec()["reference"] == target),
        Op::CreateDataDir | Op::SetDataDirPermissions | Op::RemoveDataDir | Op::AdoptDataDir => {
            find("Volume", &|volume| volume.spec()["instance"] == instance && volume.spec()["path"] == path)
        }
        Op::SaveFiles | Op::RemoveFiles => find("App", &|app| app.uid() == target),
        Op::CreateSnapshot | Op::RestoreSnapshot | Op::RemoveSnapshot => {
            find("Snapshot", &|snapshot| snapshot.uid() == target)
        }
        Op::WriteMountedFiles | Op::RemoveMountedFiles => find("Container", &|container| {
            container.name() == path && container.owners().any(|uid| uid == instance)
        }),
        _ => None,
    };
    found.unwrap_or_else(|| match op {
        Op::CreateContainer | Op::StartContainer | Op::StopContainer | Op::RemoveContainer => {
            format!("container/{}", short_name(target))
        }
        Op::CreateNetwork
        | Op::RemoveNetwork
        | Op::ConnectNetwork
        | Op::DisconnectNetwork
        | Op::WriteLanBlock
        | Op::RemoveLanBlock => {
            format!("network/{}", short_name(first))
        }
        Op::WriteProxy | Op::ResetProxy | Op::SetHolds => "proxy".to_owned(),
        _ => "deleted objects".to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::cases::Why;
    use crate::cases::environment::Environment;

    #[test]
    fn lists_summaries_and_machine_writes_by_object() {
        let why: Why = |_, _, _| Box::pin(async { String::new() });
        let mut environment = Environment::new(1, why).unwrap();
        let compose = json!({ "services": { "web": { "image": "registry.home/web:1" } } }).to_string();
        let app = json!({
            "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": { "name": "page", "namespace": "household" },
            "spec": { "slug": "page", "compose": compose },
        });
        environment.simulation.apply(&app).unwrap();
        environment.simulation.settle().unwrap();
        let record = environment.record.lines().join("\n");
        assert!(record.contains("Ready\n  create container page-web, start container page-web"), "{record}");
    }
}
