//! [`Swarm`] and [`Services`] of the fake machine.
//!
//! Fake machines do not reach each other, so a test reports each worker to the manager with [`Machine::set_worker`]. Replicas
//! are only tasks of the manager, and start at once unless their image has a behaviour.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use async_trait::async_trait;
use hearth_backends::services::{NewService, ObservedService, Task, TaskState};
use hearth_backends::swarm::{
    ImageUsage, Membership, ObservedSwarm, SwarmState, UntaggedImage, Worker, check_token,
};
use hearth_backends::{BackendError, Op, Services, Swarm};
use hearth_meta::labels::APPLIED_HASH;
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::{State, fingerprint};

#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Cluster {
    membership: Option<Membership>,
    node_id: String,
    offered_token: Option<String>,
    workers: Vec<Worker>,
    ready_nodes: BTreeMap<String, u64>,
    services: BTreeMap<String, FakeService>,
    /// On a worker: the images of its replicas, as `repository@digest`.
    #[serde(default)]
    replica_images: Vec<String>,
    /// The addresses that pass the packet filter.
    pub(crate) filter: Vec<Ipv4Addr>,
}

#[derive(Clone, Default, Serialize, Deserialize)]
struct FakeService {
    observed: ObservedService,
    port: Option<i32>,
    never_starts: bool,
}

impl Cluster {
    /// `None` unless it is the manager.
    fn fingerprint(&self) -> Option<String> {
        self.membership
            .as_ref()
            .filter(|it| it.manager.is_none())
            .map(|_| format!("{:.50}", fingerprint(&self.node_id)))
    }
}

impl Machine {
    /// On the manager: a worker has joined, failed or returned.
    pub fn set_worker(&self, worker: &Worker, is_ready: bool) {
        self.update(|state| {
            state.swarm.workers.retain(|known| known.id != worker.id);
            state.swarm.workers.push(worker.clone());
            state.swarm.ready_nodes.remove(&worker.id);
            state.swarm.ready_nodes.extend(is_ready.then(|| (worker.id.clone(), state.last_id)));
            schedule(state);
        });
    }

    /// On a worker: Swarm has replaced its replicas with those of these images, which the test has pulled by digest.
    pub fn set_replica_images(&self, references: &[String]) {
        self.update(|state| state.swarm.replica_images = references.to_vec());
    }
}

/// As Swarm does, it adds a replica where the fewest are, removes one where the most are, and moves none.
fn schedule(state: &mut State) {
    let mut services = std::mem::take(&mut state.swarm.services);
    for FakeService { observed, never_starts, .. } in services.values_mut() {
        observed.nodes.clone_from(&state.swarm.ready_nodes);
        let (hash, count) =
            (observed.label(APPLIED_HASH).to_owned(), usize::try_from(observed.replicas).unwrap_or(0));
        let ObservedService { tasks, nodes, .. } = observed;
        tasks.retain(|it| nodes.keys().any(|id| Some(id) == it.node_id.as_ref()));
        tasks.retain(|it| it.hash == hash || *never_starts && count > 0);
        let load =
            |tasks: &[Task], id: Option<&String>| tasks.iter().filter(|it| it.node_id.as_ref() == id).count();
        while tasks.len() > count {
            let fullest = (0..tasks.len()).max_by_key(|index| load(tasks, tasks[*index].node_id.as_ref()));
            tasks.remove(fullest.unwrap_or_default());
        }
        while tasks.len() < count {
            tasks.push(Task {
                slot: state.last_id,
                node_id: nodes.keys().min_by_key(|id| load(tasks, Some(id))).cloned(),
                container_id: Some(state.new_id("replica")),
                hash: hash.clone(),
                state: if *never_starts { TaskState::Starting } else { TaskState::Running },
                since: state.now.wall.clone(),
                error: None,
            });
        }
    }
    state.swarm.services = services;
}

#[async_trait]
impl Swarm for Machine {
    async fn inspect(&self) -> Result<ObservedSwarm, BackendError> {
        self.call(Op::InspectSwarm, "", |State { swarm, .. }| {
            let is_member = swarm.membership.is_some();
            Ok(ObservedSwarm {
                obstacle: None,
                membership: swarm.membership.clone(),
                state: if is_member { SwarmState::Active } else { SwarmState::Outside },
                node_id: is_member.then(|| swarm.node_id.clone()),
                has_token: swarm.offered_token.is_some(),
                fingerprint: swarm.fingerprint(),
                workers: swarm.workers.clone(),
            })
        })
        .await
    }

    async fn enter(&self, membership: &Membership) -> Result<(), BackendError> {
        self.call(Op::EnterSwarm, "", |state| {
            if let Some(present) = &state.swarm.membership {
                return (present == membership)
                    .then_some(())
                    .ok_or(BackendError::Conflict("it is in another swarm".into()));
            }
            if let Some(manager) = &membership.manager {
                check_token(state.swarm.offered_token.clone(), manager)?;
            }
            state.swarm.node_id = format!("{:.25}", state.new_id(&membership.subnet));
            state.swarm.ready_nodes = [(state.swarm.node_id.clone(), 0)].into();
            state.swarm.membership = Some(membership.clone());
            Ok(())
        })
        .await
    }

    async fn leave(&self) -> Result<(), BackendError> {
        self.call(Op::LeaveSwarm, "", |state| {
            state.swarm = Cluster { filter: state.swarm.filter.clone(), ..Cluster::default() };
            state.networks.edit_all().retain(|_, network| !network.overlay);
            Ok(())
        })
        .await
    }

    async fn remove_worker(&self, id: &str) -> Result<(), BackendError> {
        self.call(Op::RemoveWorker, id, |state| {
            state.swarm.workers.retain(|worker| worker.id != id);
            state.swarm.ready_nodes.remove(id);
            schedule(state);
            Ok(())
        })
        .await
    }

    async fn list_untagged_images(&self) -> Result<Vec<UntaggedImage>, BackendError> {
        self.call(Op::InspectSwarm, "", |state| {
            let mut untagged = Vec::new();
            for image in state.images.values() {
                for reference in image.list_untagged_names() {
                    let usage = if state.swarm.replica_images.contains(&reference) {
                        ImageUsage::Replica
                    } else if state.containers.values().any(|container| container.image_id == image.id) {
                        ImageUsage::OtherContainer
                    } else {
                        ImageUsage::Unused
                    };
                    untagged.push(UntaggedImage { reference, usage });
                }
            }
            Ok(untagged)
        })
        .await
    }

    async fn find_worker_token(&self) -> Result<Option<String>, BackendError> {
        self.call(Op::ReadWorkerToken, "", |state| {
            Ok(state.swarm.fingerprint().map(|it| format!("SWMTKN-1-{it}-worker")))
        })
        .await
    }

    async fn offer_token(&self, token: &str) -> Result<(), BackendError> {
        self.call(Op::OfferWorkerToken, "", |state| {
            state.swarm.offered_token = Some(token.into());
            Ok(())
        })
        .await
    }
}

#[async_trait]
impl Services for Machine {
    async fn list(&self) -> Result<Vec<ObservedService>, BackendError> {
        self.call(Op::ListServices, "", |state| {
            Ok(state.swarm.services.values().map(|it| it.observed.clone()).collect())
        })
        .await
    }

    async fn apply(&self, new: &NewService) -> Result<(), BackendError> {
        self.call(Op::ApplyService, &new.name, |state| {
            if state.swarm.fingerprint().is_none() {
                return Err(BackendError::NotFound("this machine does not manage Hearth's swarm".into()));
            }
            let image = crate::images::find_image(state, &new.image);
            let never_starts =
                state.behaviours.keys().any(|tag| image.is_some_and(|image| image.has_tag(tag)));
            let service = state.swarm.services.entry(new.uid().into()).or_default();
            let observed = ObservedService {
                name: new.name.clone(),
                labels: new.labels.clone(),
                replicas: new.spec.replicas.unwrap_or_default(),
                tasks: service.observed.tasks.clone(),
                ..ObservedService::default()
            };
            *service = FakeService { observed, port: new.spec.readiness_port, never_starts };
            schedule(state);
            Ok(())
        })
        .await
    }

    async fn scale(&self, uid: &str, replicas: i32, note: &str) -> Result<(), BackendError> {
        self.call(Op::ScaleService, uid, |state| {
            let service =
                state.swarm.services.get_mut(uid).ok_or(BackendError::NotFound("no such service".into()))?;
            (service.observed.replicas, service.observed.note) = (replicas, note.into());
            schedule(state);
            Ok(())
        })
        .await
    }

    async fn remove(&self, uid: &str) -> Result<(), BackendError> {
        self.call(Op::RemoveService, uid, |state| Ok(state.swarm.services.remove(uid))).await.map(drop)
    }

    async fn find_replica(&self, id: &str, port: u16) -> Result<Option<Ipv4Addr>, BackendError> {
        self.call(Op::FindReplica, id, |state| {
            let services = state.swarm.services.values().filter(|service| service.port == Some(port.into()));
            let mut tasks = services.flat_map(|service| &service.observed.tasks);
            // An address for documentation, which leads nowhere.
            Ok(tasks
                .any(|task| task.container_id.as_deref() == Some(id))
                .then_some(Ipv4Addr::new(192, 0, 2, 1)))
        })
        .await
    }

    async fn is_listening(&self, id: &str, _port: u16) -> Result<bool, BackendError> {
        self.call(Op::ProbeReplica, id, |state| Ok(state.swarm.membership.is_some())).await
    }
}
