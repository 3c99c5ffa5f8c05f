//! Data is removed only on request, never while it is in use, and reported as missing only if a read found it
//! missing.

use std::collections::{BTreeMap, BTreeSet};

use futures::FutureExt;
use hearth_backends::Volumes;
use hearth_backends::containers::ObservedContainer;
use hearth_backends::volumes::{DataDir, DataDirState};
use hearth_engine::Object;
use hearth_engine::store::Query;
use hearth_fake::Op;
use hearth_kinds::Volume;
use hearth_meta::Reason;

use super::{all_containers, changed_objects};
use crate::Observation;
use crate::scheduler::{Fault, Operation};
use crate::snapshot::with_node;

/// What is known of data directories, by `INSTANCE/PATH` and machine.
#[derive(Default)]
pub(super) struct Data {
    /// Whether a read since the last good status found the data missing or got a falsified reply.
    may_be_missing: BTreeMap<String, bool>,
    /// Directories with a slow removal that is not finished.
    removing: BTreeSet<String>,
}

impl Data {
    pub(super) fn check(&mut self, observation: &Observation<'_>) -> Result<(), String> {
        match (observation.operation, observation.fault) {
            (Operation::Committed(changes), _) => self.check_statuses(observation, changes),
            (Operation::Call(Op::InspectDataDir, data_dir), _) => {
                self.record_read(observation, data_dir);
                Ok(())
            }
            (Operation::Call(Op::RemoveDataDir, data_dir), Fault::None | Fault::ReplyLost) => {
                check_removal(observation, data_dir)
            }
            // The removal happens later, so its conditions must hold at both times.
            (Operation::Call(Op::RemoveDataDir, data_dir), Fault::Slow(_)) => {
                check_removal(observation, data_dir)?;
                self.removing.insert(data_dir.clone());
                Ok(())
            }
            (Operation::Reply(Op::RemoveDataDir, data_dir), _) if self.removing.remove(data_dir) => {
                check_removal(observation, data_dir)
            }
            _ => Ok(()),
        }
    }

    fn record_read(&mut self, observation: &Observation<'_>, target: &str) {
        let Some((instance, path)) = target.split_once('/') else { return };
        let data_dir = DataDir { instance: instance.to_owned(), path: path.to_owned() };
        // An unavailable disk gives no reply.
        let Some(Ok(state)) = Volumes::inspect(observation.machine, &data_dir).now_or_never() else { return };
        if matches!(observation.fault, Fault::Error(_) | Fault::Timeout(_) | Fault::ReplyLost) {
            return;
        }
        let volumes = observation.store.on_node(observation.node).list(&Query::of::<Volume>()).items;
        let volume = volumes.iter().find(|volume| data_dir_of(volume) == *target);
        let uid = volume.map(|volume| volume.uid().to_owned());
        let is_present =
            matches!(state, DataDirState::Present(dir) if dir.marker.is_some() && dir.marker == uid);
        *self.may_be_missing.entry(with_node(observation.node, target.to_owned())).or_default() |=
            !is_present || *observation.fault != Fault::None;
    }

    fn check_statuses(&mut self, observation: &Observation<'_>, changes: &str) -> Result<(), String> {
        let changes = changed_objects(observation.store, changes);
        for (_, volume) in changes.filter(|(verb, object)| *verb == "status" && object.kind == "Volume") {
            let may_be_missing =
                self.may_be_missing.entry(with_node(volume.node(), data_dir_of(&volume))).or_default();
            if volume.status()["reason"] != Reason::DataMissing.as_str() {
                *may_be_missing = false;
            } else if !*may_be_missing {
                return Err(format!(
                    "{} reports missing data, but no read found it missing (operation {})",
                    volume.key(),
                    observation.count
                ));
            }
        }
        Ok(())
    }
}

/// The data directory of a Volume as the target of a call.
pub(super) fn data_dir_of(volume: &Object) -> String {
    let word = |field: &str| volume.spec()[field].as_str().unwrap_or_default().to_owned();
    format!("{}/{}", word("instance"), word("path"))
}

fn check_removal(observation: &Observation<'_>, data_dir: &str) -> Result<(), String> {
    let volumes = observation.store.list(&Query::of::<Volume>()).items;
    let volume = volumes.iter().find(|volume| data_dir_of(volume) == data_dir);
    let is_requested =
        volume.is_some_and(|volume| volume.is_terminating() && volume.spec()["dataPolicy"] == "Delete");
    let has_moved = volume.filter(|volume| volume.node() != observation.node);
    if !is_requested && !has_moved.is_some_and(|volume| super::matches_machine(observation, volume)) {
        return Err(format!("the data in {data_dir} is removed without a request"));
    }
    // On the host, the data directories of an instance are in its folder `data`.
    let suffix = data_dir.split_once('/').map(|(instance, path)| format!("/{instance}/data/{path}"));
    let is_same = |host_path: &str| suffix.as_ref().is_some_and(|suffix| host_path.ends_with(suffix));
    let uses_it = |container: &&ObservedContainer| {
        container.state.running && container.mounts.iter().any(|mount| is_same(&mount.host_path))
    };
    match all_containers(observation.machine).iter().find(uses_it) {
        Some(user) => Err(format!("the data in {data_dir} is removed while {} uses it", user.name)),
        None => Ok(()),
    }
}
