//! Invariants that are checked after every operation, whatever faults are injected.
//!
//! - `status`: an object reports Ready only if its last read of the machine confirmed it, and never longer
//!   than `MAX_STATUS_LAG` after it stopped being true. An app is Ready only if all its parts are.
//! - `data`: missing data is reported only after a read found it missing. Data is removed only for a deleted
//!   Volume with the policy Delete, and never while a running container uses it.
//! - Two containers of one object never run at the same time.
//! - `machines`: no app runs on two machines, and an agent holds only its own objects.
//!
//! The machine is read directly and not through the scheduler, so that the checks do not influence the run.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use data::Data;
use hearth_backends::containers::ObservedContainer;
use hearth_controllers::Naming;
use hearth_engine::store::Query;
use hearth_engine::{Key, Object, Store};
use hearth_fake::{Machine, Op};
use hearth_meta::labels;
use hearth_meta::node::MAIN;
use status::matches_machine;

use super::scheduler::{Fault, Operation};
use super::{Observation, Simulation};

mod status;
mod data;
mod machines;

pub(crate) use machines::running_owners;
pub use status::all_containers;

/// Kinds whose Ready status can be compared with the machine.
const CHECKED_KINDS: &[&str] = &["Container", "Route", "Network", "Image", "Volume", "App"];
/// Interval of the checks for outdated statuses.
const CHECK_INTERVAL: Duration = Duration::from_secs(30);
/// Maximum time after which a status is corrected even if all events were lost: a full resync takes at most
/// 12 minutes, a read that gets no reply half a minute, and a retry may be a minute and a half later.
const MAX_STATUS_LAG: Duration = Duration::from_secs(15 * 60);
/// Maximum age of the read that a status is based on. Reads time out after half a minute.
const MAX_READ_AGE: Duration = Duration::from_secs(2 * 60);
/// The agent of a joined machine also reads, so the last read may have followed that of the controller by this much.
const MAX_AGENT_READ_LAG: Duration = Duration::from_secs(1);

#[derive(Clone, Debug, Default)]
struct ObjectHistory {
    /// Operation and time at which the machine last confirmed a Ready status.
    confirmed_at: u64,
    confirmed_time: Duration,
    /// The operations of the last read, and of the one before it.
    read_at: u64,
    earlier_read_at: u64,
    /// The operation of the last new status.
    written_at: u64,
    /// Operation and time of the last read with a falsified reply.
    falsified: Option<(u64, Duration)>,
}

impl ObjectHistory {
    fn confirm(&mut self, observation: &Observation<'_>) {
        (self.confirmed_at, self.confirmed_time) = (observation.count, observation.now);
    }
}

#[derive(Default)]
struct InvariantChecker {
    objects: BTreeMap<String, ObjectHistory>,
    next_check: Duration,
    data: Data,
    skips_routes: bool,
}

impl Simulation {
    /// Checks all invariants from now on.
    pub fn check_invariants(&mut self) {
        let mut checker = InvariantChecker::default();
        self.checker = Some(Box::new(move |observation| checker.check(observation)));
    }

    /// Like [`Self::check_invariants`], without the status of Routes, whose check costs the square of their number.
    pub fn check_invariants_except_routes(&mut self) {
        let mut checker = InvariantChecker { skips_routes: true, ..InvariantChecker::default() };
        self.checker = Some(Box::new(move |observation| checker.check(observation)));
    }
}

impl InvariantChecker {
    fn check(&mut self, observation: &mut Observation<'_>) -> Result<(), String> {
        let observation = &observation.on(observation.node);
        machines::check(observation)?;
        if matches!(observation.operation, Operation::Commit) && *observation.fault != Fault::None {
            // No status can be corrected while commits fail.
            self.objects.values_mut().for_each(|history| history.confirm(observation));
        }
        if observation.now >= self.next_check {
            self.next_check = observation.now + CHECK_INTERVAL;
            self.check_outdated_statuses(observation)?;
            if !observation.joined.is_empty() {
                // Docker also starts containers by itself.
                machines::check_single_copies(observation)?;
            }
        }
        match observation.operation {
            Operation::Committed(changes) => self.check_commit(observation, changes)?,
            Operation::Call(Op::ReadProxy, _) | Operation::Reply(Op::ReadProxy, _) if self.skips_routes => {}
            Operation::Call(op, target) => self.record_read(observation, *op, target),
            Operation::Reply(op, target) => self.record_reply(observation, *op, target),
            _ => {}
        }
        self.data.check(observation)?;
        if matches!(observation.operation, Operation::Call(Op::StartContainer, _)) {
            check_single_containers(observation.machine)?;
        }
        Ok(())
    }

    fn is_checked(&self, kind: &str) -> bool {
        CHECKED_KINDS.contains(&kind) && !(self.skips_routes && kind == "Route")
    }

    /// An object without a history had its status before the checks began.
    fn history(&mut self, observation: &Observation<'_>, object: &Object) -> &mut ObjectHistory {
        let first = || ObjectHistory {
            confirmed_at: observation.count,
            confirmed_time: observation.now,
            written_at: observation.count,
            ..ObjectHistory::default()
        };
        self.objects.entry(object.uid().to_owned()).or_insert_with(first)
    }

    fn check_outdated_statuses(&mut self, observation: &Observation<'_>) -> Result<(), String> {
        let kinds = Vec::from_iter(CHECKED_KINDS.iter().filter(|kind| self.is_checked(kind)));
        let objects = kinds.into_iter().flat_map(|kind| observation.store.list(&Query::of_kind(kind)).items);
        for object in objects {
            let is_correct = is_ready(&object) && matches_machine(observation, &object);
            let history = self.history(observation, &object);
            if is_correct {
                history.confirm(observation);
            } else if is_ready(&object)
                && observation.now.saturating_sub(history.confirmed_time) > MAX_STATUS_LAG
            {
                return Err(format!(
                    "{} still reports Ready, but has not been ready since {:?}",
                    object.key(),
                    history.confirmed_time
                ));
            }
        }
        Ok(())
    }

    fn check_commit(&mut self, observation: &Observation<'_>, changes: &str) -> Result<(), String> {
        for (verb, object) in changed_objects(observation.store, changes) {
            // This change may have made the app ready.
            for app in owners(&object).filter_map(|owner| observation.store.by_uid(owner)) {
                if app.kind == "App" && matches_machine(observation, &app) {
                    self.history(observation, &app).confirm(observation);
                }
            }
            if !self.is_checked(&object.kind) {
                continue;
            }
            if verb == "status" {
                self.check_new_status(observation, &object)?;
            } else {
                self.history(observation, &object);
            }
        }
        Ok(())
    }

    /// A new Ready status must agree with the read that it is based on.
    fn check_new_status(&mut self, observation: &Observation<'_>, object: &Object) -> Result<(), String> {
        let (is_correct, now) = (matches_machine(observation, object), observation.now);
        let history = self.history(observation, object);
        let written_before = std::mem::replace(&mut history.written_at, observation.count);
        if is_correct || !is_ready(object) {
            if is_correct {
                history.confirm(observation);
            }
            return Ok(());
        }
        // Several controllers read the same directories, images and routes, so the last read may be another
        // one's.
        let has_own_reads = ["Container", "Network", "App"].contains(&object.kind.as_str());
        let is_recent = |time: Duration| now.saturating_sub(time) <= MAX_READ_AGE;
        let (is_wrong, was_falsified) = if has_own_reads {
            let is_agent_ahead =
                object.node() != MAIN && now.saturating_sub(history.confirmed_time) <= MAX_AGENT_READ_LAG;
            // Its containers load the files of an app too, so any read since its former status may be its own.
            let is_container_ahead = object.kind == "App"
                && history.earlier_read_at.min(history.confirmed_at) > written_before
                && is_recent(history.confirmed_time);
            (
                history.confirmed_at < history.read_at && !is_agent_ahead && !is_container_ahead,
                history.falsified.is_some_and(|(count, _)| count == history.read_at),
            )
        } else {
            (!is_recent(history.confirmed_time), history.falsified.is_some_and(|(_, time)| is_recent(time)))
        };
        if was_falsified {
            // The next read corrects the status.
            history.confirmed_time = now;
        } else if is_wrong {
            return Err(format!(
                "{} reports Ready, but was not ready at the last read (operation {}, now {}, last ready at {}): {}",
                object.key(),
                history.read_at,
                observation.count,
                history.confirmed_at,
                object.status()
            ));
        }
        Ok(())
    }

    fn record_read(&mut self, observation: &Observation<'_>, op: Op, target: &str) {
        if matches!(observation.fault, Fault::Error(_) | Fault::Timeout(_) | Fault::ReplyLost) {
            return;
        }
        let is_falsified = matches!(observation.fault, Fault::Stale(_) | Fault::Empty | Fault::Slow(_));
        for object in objects_read(&observation.store.on_node(observation.node), op, target) {
            let is_correct = matches_machine(observation, &object);
            let history = self.history(observation, &object);
            history.earlier_read_at = std::mem::replace(&mut history.read_at, observation.count);
            if is_falsified {
                history.falsified = Some((observation.count, observation.now));
            }
            if is_correct {
                history.confirm(observation);
            }
        }
    }

    /// A slow call is carried out between the call and its reply.
    fn record_reply(&mut self, observation: &Observation<'_>, op: Op, target: &str) {
        for object in objects_read(&observation.store.on_node(observation.node), op, target) {
            if matches_machine(observation, &object) {
                self.history(observation, &object).confirm(observation);
            }
        }
    }
}

/// The objects whose status depends on this read.
fn objects_read(store: &Store, op: Op, target: &str) -> Vec<Arc<Object>> {
    let filtered = |kind: &str, is_read: &dyn Fn(&Object) -> bool| {
        store.list(&Query::of_kind(kind)).items.into_iter().filter(|object| is_read(object)).collect()
    };
    let by_name =
        |kind: &str| naming().key(kind, target).and_then(|key| store.get(&key)).into_iter().collect();
    match op {
        Op::InspectContainer => by_name("Container"),
        Op::InspectNetwork => by_name("Network"),
        Op::InspectImage => filtered("Image", &|image| image.spec()["reference"] == target),
        Op::InspectDataDir => filtered("Volume", &|volume| data::data_dir_of(volume) == target),
        Op::ReadProxy => filtered("Route", &|_| true),
        Op::LoadFiles => store.by_uid(target).filter(|app| store.is_in_view(app)).into_iter().collect(),
        _ => Vec::new(),
    }
}

/// The changes of a commit as verb and object, without deleted objects.
pub(crate) fn changed_objects<'a>(
    store: &'a Store,
    changes: &'a str,
) -> impl Iterator<Item = (&'a str, Arc<Object>)> {
    changes.split(", ").filter_map(|change| {
        let (verb, key) = change.split_once(' ')?;
        let (kind, name) = key.split_once(' ')?;
        let (namespace, name) = name.split_once('/').unwrap_or(("", name));
        Some((verb, store.get(&Key::new(kind, namespace, name))?))
    })
}

/// UIDs of the owners. An Image has no namespace and therefore names its owner only in a label.
fn owners(object: &Object) -> impl Iterator<Item = &str> {
    let label = object.metadata.labels.as_ref().and_then(|all| all.get(labels::OWNER_UID));
    object.owners().chain(label.map(String::as_str))
}

fn is_ready(object: &Object) -> bool {
    object.status()["summary"] == "Ready"
        && object.status()["observedGeneration"].as_i64() == object.metadata.generation
        && !object.is_terminating()
}

fn naming() -> Naming {
    Naming::new(super::PREFIX)
}

fn check_single_containers(machine: &Machine) -> Result<(), String> {
    let mut running: BTreeMap<String, String> = BTreeMap::new();
    let is_running = |container: &ObservedContainer| container.state.running;
    for container in all_containers(machine).into_iter().filter(is_running) {
        let Some(uid) = container.labels.get(labels::UID) else { continue };
        if let Some(other) = running.insert(uid.clone(), container.name.clone()) {
            return Err(format!("{other} and {} run for the same object", container.name));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests;
