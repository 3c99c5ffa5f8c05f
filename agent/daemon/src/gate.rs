//! Serves the Docker gate, and tells it what the agent's store declares and where that is on this machine.

mod mounts;
pub(crate) mod proxy;
mod refusals;
pub(crate) mod services;
#[cfg(test)]
mod tests;

use std::net::Ipv4Addr;
use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::BackendError;
use hearth_backends::commands::Command;
use hearth_backends::containers::remapping::Remapping;
use hearth_controllers::Naming;
use hearth_engine::{Object, Query};
use hearth_gate::{
    Connection, Declarations, DeclaredContainer, DeclaredNetwork, Gate, GateError, Rule, Running, Settings,
};
use hearth_kinds::network::Subnet;
use hearth_kinds::{Container, Network, SYSTEM};
use hearth_meta::DeviceClass;
use hearth_meta::labels::OWNER_UID;
use tokio::net::UnixListener;
use tokio_util::sync::CancellationToken;

use crate::Agent;
use refusals::Refusals;

/// Serves until cancelled.
pub async fn serve(
    agent: Arc<Agent>,
    remapping: Arc<dyn Remapping>,
    listener: UnixListener,
    stop: CancellationToken,
) {
    let config = &agent.config;
    let settings = Settings {
        docker: config.docker.trim_start_matches("unix://").into(),
        bind_roots: vec![config.instances_dir(), config.folder_mounts()],
        reserved_ports: config.lan_listen.iter().chain([&config.listen]).map(|api| api.port()).collect(),
    };
    let declarations = StoredDeclarations { remapping: Some(remapping), ..StoredDeclarations::new(agent) };
    let gate = Gate::new(settings, Arc::new(declarations));
    stop.run_until_cancelled(gate.serve(listener)).await;
}

struct StoredDeclarations {
    agent: Arc<Agent>,
    naming: Naming,
    refusals: Refusals,
    remapping: Option<Arc<dyn Remapping>>,
}

#[async_trait]
impl Declarations for StoredDeclarations {
    fn check_server(&self) -> Result<(), GateError> {
        self.agent.mirror.check_server().map_err(GateError::Unavailable)
    }

    fn lineage(&self) -> Option<String> {
        self.agent.mirror.lineage()
    }

    fn is_managed_name(&self, name: &str) -> bool {
        self.naming.key("Container", name).is_some()
    }

    fn is_app_container(&self, name: &str) -> bool {
        self.naming.key("Container", name).is_some_and(|key| key.namespace != SYSTEM)
    }

    fn run_command(&self, id: String, command: Command, connection: Connection) -> Running {
        let commands = self.agent.backends.commands.clone();
        Box::pin(
            async move { hearth_docker::commands::gate::serve(&*commands, &id, command, connection).await },
        )
    }

    async fn prepare_stop(&self, id: &str) {
        if let Ok(docker) = hearth_docker::Docker::connect(&self.agent.config.docker) {
            docker.prepare_stop(id).await;
        }
    }

    async fn container(&self, name: &str) -> Result<DeclaredContainer, GateError> {
        let object = self.find("Container", name)?;
        let container = object.typed::<Container>().map_err(|why| GateError::Unavailable(why.into()))?;
        let mut spec = container.spec.clone();
        // An agent that launches nothing has no image of its own.
        if proxy::is_proxy(&object) && self.agent.config.launches_server {
            proxy::check(&self.agent, &spec)?;
        } else {
            self.agent.approvals.check(&object).map_err(gate_error)?;
        }
        let binds = mounts::resolve(&self.agent, &object, &spec).await?;
        let (devices, device_groups) = self.find_devices(&container).await?;
        spec.devices = devices;
        for link in &mut spec.networks {
            link.name = self.naming.network_name(&object.key().namespace, link);
        }
        spec.network_of =
            spec.network_of.map(|name| self.naming.backend_name(&object.key().namespace, &name));
        let gateways = self.list_gateways(&object);
        Ok(DeclaredContainer { uid: object.uid().to_owned(), spec, binds, device_groups, gateways })
    }

    async fn ensure_mapped(
        &self,
        sources: &[String],
        devices: &[String],
    ) -> Result<Option<Vec<String>>, GateError> {
        let Some(remapping) = &self.remapping else { return Ok(None) };
        let devices = Vec::from_iter(devices.iter().filter(|path| !DeviceClass::is_cdi_name(path)).cloned());
        remapping.ensure_mapped(sources, &devices).await.map_err(|error| match error {
            BackendError::NotFound(message) => GateError::NotFound(message),
            error => gate_error(error),
        })
    }

    /// A bridge with the addresses of the home network would receive what the host sends to its router.
    async fn network(&self, name: &str) -> Result<DeclaredNetwork, GateError> {
        let object = self.find("Network", name)?;
        let spec = object.typed::<Network>().map_err(|why| GateError::Unavailable(why.into()))?.spec;
        if spec.overlay {
            services::require_manager(&self.agent).map_err(gate_error)?;
        }
        let subnet: Subnet = spec.subnet.unwrap_or_default().parse().map_err(GateError::Unavailable)?;
        let pool: Subnet =
            self.agent.config.network_pool.to_string().parse().map_err(GateError::Unavailable)?;
        let mut used = self.agent.backends.networks.used_ranges().await.map_err(gate_error)?;
        // A route for more than the whole pool, such as that of a VPN, cannot be avoided.
        used.retain(|used| !(used.range.includes(pool) && pool.includes(subnet)));
        match used.iter().find(|used| used.range.overlaps(subnet)) {
            Some(used) => Err(GateError::Conflict(format!(
                "subnet {subnet} overlaps {} ({}), which already exists",
                used.user.to_text(),
                used.range
            ))),
            None => Ok(DeclaredNetwork {
                uid: object.uid().to_owned(),
                subnet,
                internal: spec.internal,
                overlay: spec.overlay,
            }),
        }
    }

    fn images(&self) -> Vec<String> {
        let values = |kind, field: &'static str| {
            let objects = self.agent.store.list(&Query::of_kind(kind)).items.into_iter();
            objects.filter_map(move |object| Some(object.spec().pointer(field)?.as_str()?.to_owned()))
        };
        values("Image", "/reference").chain(values("Container", "/image/digest")).collect()
    }

    async fn report(&self, rule: Rule, message: &str) {
        self.refusals.report(&self.agent, rule, message).await;
    }
}

impl StoredDeclarations {
    fn new(agent: Arc<Agent>) -> Self {
        Self {
            naming: Naming::new(&agent.config.name_prefix),
            refusals: Refusals::default(),
            remapping: None,
            agent,
        }
    }

    /// An object has exactly one name in Docker.
    fn find(&self, kind: &str, name: &str) -> Result<Arc<Object>, GateError> {
        let key = self
            .naming
            .key(kind, name)
            .filter(|key| self.naming.backend_name(&key.namespace, &key.name) == name);
        let object = key.and_then(|key| self.agent.store.get(&key));
        object.ok_or_else(|| Rule::Undeclared.refuse(format!("no {kind} declares {name}")))
    }

    /// Those of all Networks with the same owner, since a container on the host's network is connected to none.
    fn list_gateways(&self, container: &Object) -> Vec<Ipv4Addr> {
        let labels = container.metadata.labels.as_ref();
        let Some(owner) = labels.and_then(|labels| labels.get(OWNER_UID)) else { return Vec::new() };
        let networks =
            self.agent.store.list(&Query::of::<Network>().with_label(OWNER_UID, owner.as_str())).items;
        let subnets = networks.iter().filter_map(|it| it.spec_of::<Network>()?.subnet.as_ref()?.parse().ok());
        subnets.map(Subnet::gateway).collect()
    }

    /// Returns the paths and groups of the devices that the container may have now. The backend finds only character
    /// devices, wherever a link leads, so an optional path that it does not find is left out.
    async fn find_devices(&self, container: &Container) -> Result<(Vec<String>, Vec<u32>), GateError> {
        let (mut paths, mut groups) = (Vec::new(), Vec::new());
        for path in &container.spec.devices {
            Rule::Forbidden
                .require(DeviceClass::of(path).is_some(), || format!("{path} is never granted"))?;
            match self.agent.backends.host.find_devices(path).await.map_err(gate_error)?.pop() {
                Some(device) => {
                    paths.push(path.clone());
                    groups.extend(device.groups);
                }
                None if container.is_device_optional(path) => {}
                None => return Err(GateError::NotFound(format!("device {path} is not plugged in"))),
            }
        }
        Ok((paths, groups))
    }
}

fn gate_error(error: BackendError) -> GateError {
    match error {
        BackendError::ApprovalRequired(message) => Rule::Unapproved.refuse(message),
        BackendError::Rejected(message) => Rule::Forbidden.refuse(message),
        error => GateError::Unavailable(error.to_string()),
    }
}
