//! No app runs on two machines, and the agent of a joined machine holds only its own objects.

use std::collections::BTreeSet;

use futures::FutureExt;
use hearth_backends::Containers;
use hearth_engine::{Object, Store};
use hearth_fake::{Machine, Op};
use hearth_meta::labels::OWNER_UID;
use hearth_meta::node::{ANY, MAIN};

use crate::{ErrorKind, Observation, Operation, Simulation, SimulationError};

/// A joined machine gets these although they belong to the whole home.
const COMMON_KINDS: &[&str] = &["Namespace", "HomeNetwork"];

pub(super) fn check(observation: &Observation<'_>) -> Result<(), String> {
    let Observation { node, joined, .. } = *observation;
    match observation.operation {
        _ if joined.is_empty() => Ok(()),
        Operation::Reply(Op::StartContainer, _) => check_single_copies(observation),
        Operation::Committed(_) => match joined.get(node).and_then(|it| it.agent.socket.store()) {
            Some(copies) => check_copies(node, &copies, |copy| copy.node() == node),
            None => Ok(()),
        },
        _ => Ok(()),
    }
}

/// The UIDs of the owners of running containers.
pub(crate) fn running_owners(machine: &Machine) -> BTreeSet<String> {
    let listed = Containers::list(machine, None).now_or_never().and_then(Result::ok).unwrap_or_default();
    listed
        .into_iter()
        .filter(|it| it.state == "running")
        .filter_map(|mut it| it.labels.remove(OWNER_UID))
        .collect()
}

pub(super) fn check_single_copies(observation: &Observation<'_>) -> Result<(), String> {
    let counted = observation.joined.iter().filter(|(_, it)| !it.is_given_up && !it.is_destroyed);
    let mut running = BTreeSet::new();
    for node in counted.map(|(name, _)| name.as_str()).chain([MAIN]) {
        for uid in running_owners(observation.on(node).machine) {
            let app = running.replace(uid).and_then(|uid| observation.store.by_uid(&uid));
            if let Some(app) = app.filter(|app| app.spec()["node"] != ANY) {
                return Err(format!("{} runs on {node} and on another machine", app.key()));
            }
        }
    }
    Ok(())
}

fn check_copies(node: &str, copies: &Store, is_own: impl Fn(&Object) -> bool) -> Result<(), String> {
    match copies.all().iter().find(|copy| !COMMON_KINDS.contains(&copy.kind.as_str()) && !is_own(copy)) {
        Some(copy) => Err(format!("the agent of {node} holds {}, which is not on that machine", copy.key())),
        None => Ok(()),
    }
}

impl Simulation {
    /// Once the system has settled, a reachable agent has no copy of what has moved away.
    pub(crate) fn check_settled_agents(&self) -> Result<(), SimulationError> {
        for (node, joined) in self.joined.iter().filter(|_| self.is_running() && self.checker.is_some()) {
            let (store, socket) = (self.store(), &joined.agent.socket);
            let is_mirrored =
                !socket.is_cut() && store.observe_only().is_none() && self.engines().contains_key(node);
            let Some(copies) = socket.store().filter(|_| is_mirrored) else { continue };
            check_copies(node, &copies, |copy| store.by_uid(copy.uid()).is_none_or(|it| it.node() == node))
                .map_err(|message| self.error(ErrorKind::InvariantViolated, message))?;
        }
        Ok(())
    }
}
