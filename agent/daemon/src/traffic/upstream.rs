//! Connects a visitor to an app. The server names only a declared container, and the address comes from Docker. So it
//! reaches neither other programs of this machine nor its neighbours.

use std::net::Ipv4Addr;

use hearth_backends::BackendError;
use hearth_controllers::Naming;
use hearth_engine::Key;
use hearth_kinds::Container;
use hearth_link::{AppPort, Io};
use hearth_meta::labels;
use tokio::net::TcpStream;

use crate::Agent;

pub(crate) async fn dial(agent: &Agent, target: &AppPort) -> Result<Box<dyn Io>, String> {
    let address = find_address(agent, target).await.map_err(|error| error.to_string())?;
    let failed = |error| format!("cannot connect to port {} of {}: {error}", target.port, target.container);
    let stream = TcpStream::connect((address, target.port)).await.map_err(failed)?;
    stream.set_nodelay(true).map_err(failed)?;
    Ok(Box::new(stream))
}

pub(super) async fn find_address(agent: &Agent, target: &AppPort) -> Result<Ipv4Addr, BackendError> {
    let AppPort { namespace, container: name, port, .. } = target;
    if let Some(id) = &target.replica {
        let address = agent.backends.services.find_replica(id, *port).await?;
        return address.ok_or_else(|| BackendError::NotFound(format!("no replica {id} has port {port}")));
    }
    let declared = agent.store.get(&Key::of::<Container>(namespace, name));
    let declared = declared
        .ok_or_else(|| BackendError::Rejected(format!("no Container declares {namespace}/{name}")))?;
    let (containers, naming) = (&agent.backends.containers, Naming::new(&agent.config.name_prefix));
    let not_running = || BackendError::NotFound(format!("container {name} is not running"));
    let mut container = containers
        .inspect(&naming.backend_name(namespace, name))
        .await?
        .filter(|it| it.state.running && it.labels.get(labels::UID).is_some_and(|uid| uid == declared.uid()))
        .ok_or_else(not_running)?;
    if container.host_network {
        agent.approvals.check(&declared)?;
        let spec = declared.typed::<Container>().map_err(|why| BackendError::Unavailable(why.into()))?.spec;
        let has_port = spec.readiness_port == Some(i32::from(*port))
            || spec.ports.iter().any(|it| it.host_port == i32::from(*port) && it.protocol.is_tcp());
        return match spec.host_network && has_port {
            true => Ok(Ipv4Addr::LOCALHOST),
            false => Err(BackendError::Rejected(format!("container {name} does not declare port {port}"))),
        };
    }
    if let Some(owner) = &container.network_of {
        container = containers.inspect(owner).await?.ok_or_else(not_running)?;
    }
    // No other container can get a fixed address meanwhile.
    container.networks.sort_by_key(|network| network.address.is_none());
    container.networks.iter().find_map(|network| network.ip.parse().ok()).ok_or_else(not_running)
}
