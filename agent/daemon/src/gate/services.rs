//! What the server may ask of Docker Swarm. The agent's own controller enters and leaves the swarm.

use std::sync::Arc;

use hearth_agent_client::approvals::Grant;
use hearth_backends::services::ServicesRequest;
use hearth_backends::swarm::SwarmRequest;
use hearth_backends::{BackendError, Request};
use hearth_engine::Key;
use hearth_gate::check_service;
use hearth_kinds::SwarmMember;
use hearth_kinds::container::MAX_REPLICAS;
use hearth_meta::labels::UID;
use hearth_meta::node::MAIN;

use super::StoredDeclarations;
use crate::Agent;

pub(crate) async fn check(agent: &Arc<Agent>, request: &Request) -> Result<(), BackendError> {
    match request {
        Request::Services(ServicesRequest::ApplyService(service)) => {
            require_manager(agent)?;
            let checked = check_service(service, &StoredDeclarations::new(agent.clone())).await;
            checked.map_err(|error| BackendError::Rejected(error.to_string()))?;
            for link in &service.spec.networks {
                let network = agent.backends.networks.inspect(&link.name).await?;
                if network.is_some_and(|network| !network.labels.contains_key(UID)) {
                    return Err(BackendError::Rejected(format!("network {} is not the server's", link.name)));
                }
            }
            Ok(())
        }
        Request::Services(ServicesRequest::ScaleService { uid, replicas, .. }) if *replicas != 0 => {
            require_manager(agent)?;
            // One more runs while the replicas are spread.
            let declared =
                agent.store.by_uid(uid).and_then(|container| container.spec()["replicas"].as_i64());
            let is_declared = declared
                .is_some_and(|count| (1..=count.min(MAX_REPLICAS.into()) + 1).contains(&(*replicas).into()));
            is_declared
                .then_some(())
                .ok_or_else(|| BackendError::Rejected(format!("no Container declares {replicas} replicas")))
        }
        Request::Swarm(SwarmRequest::WorkerToken) => require_manager(agent),
        _ => Ok(()),
    }
}

/// Fails unless root has approved that this machine manages a swarm.
pub(super) fn require_manager(agent: &Agent) -> Result<(), BackendError> {
    let member = agent.store.get(&Key::of::<SwarmMember>("", MAIN)).filter(|it| !Grant::list(it).is_empty());
    let member = member.ok_or_else(|| BackendError::Rejected("this machine manages no swarm".into()))?;
    agent.approvals.check(&member)
}
