//! A container as Docker describes it, and whose it is.
//!
//! A renamed container is recognized by the ID of the store, which a server chooses. So two servers on one Docker are
//! not protected from each other.

use std::collections::BTreeMap;

use bytes::Bytes;
use hearth_backends::containers::remapping::original_source;
use hearth_meta::labels::{REPLICA_OF, UID};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{HOST_NETWORK, TEMPORARY_COMMAND};
use crate::container_body::{Access, Bind, TEMPORARY_LABEL};
use crate::declarations::reserved_labels;
use crate::exchange::Exchange;
use crate::upstream::if_exists;
use crate::{GateError, Labels, Rule, call};

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Owner {
    Server,
    /// Created for reading an image, and never started.
    Temporary,
    /// A user's or the agent's, such as the container of the server itself.
    Other,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ExistingContainer {
    pub(crate) id: String,
    name: String,
    image: String,
    state: State,
    config: Config,
    host_config: HostConfig,
    mounts: Option<Vec<MountPoint>>,
    network_settings: Option<NetworkSettings>,
}

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "PascalCase")]
struct State {
    status: String,
    running: bool,
}

/// Of a container or an image.
#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Config {
    #[serde(default, deserialize_with = "reserved_labels")]
    labels: Labels,
    cmd: Option<Vec<String>>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct HostConfig {
    privileged: bool,
    network_mode: String,
    pid_mode: String,
    ipc_mode: String,
    userns_mode: String,
    cap_add: Option<Vec<String>>,
    cap_drop: Option<Vec<String>>,
    security_opt: Option<Vec<String>>,
    devices: Option<Vec<Device>>,
    device_requests: Option<Vec<DeviceRequest>>,
    device_cgroup_rules: Option<Vec<String>>,
}

#[derive(Deserialize)]
struct DeviceRequest {
    #[serde(rename = "Driver")]
    driver: String,
    #[serde(rename = "DeviceIDs")]
    names: Option<Vec<String>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Device {
    path_on_host: String,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
struct MountPoint {
    r#type: String,
    source: String,
    destination: String,
    #[serde(rename = "RW")]
    is_writable: bool,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct NetworkSettings {
    networks: Option<BTreeMap<String, IgnoredAny>>,
}

impl Exchange<'_> {
    /// Docker also accepts the prefix of an ID, with which all containers could be found.
    pub(crate) async fn load_container(
        &self,
        name: &str,
    ) -> Result<(ExistingContainer, Owner, Bytes), GateError> {
        let target = format!("/containers/{}/json", call::name(name)?);
        let (container, complete) = self.docker.load::<ExistingContainer>(&target).await?;
        if container.name() != name && container.id != name {
            return Err(GateError::NotFound(format!("No such container: {name}")));
        }
        let owner = self.find_owner(&container).await?;
        Ok((container, owner, complete))
    }

    /// Whether Swarm has created it for a service of the server, which may only read its log.
    pub(super) fn is_replica(&self, container: &ExistingContainer) -> bool {
        container.config.labels.contains_key(REPLICA_OF)
            && self.declarations.is_managed_name(container.name())
    }

    /// Labels alone prove nothing, since a container inherits those of its image.
    async fn find_owner(&self, container: &ExistingContainer) -> Result<Owner, GateError> {
        let labels = &container.config.labels;
        if labels.contains_key(UID) && self.declarations.is_managed_name(container.name()) {
            return Ok(Owner::Server);
        }
        if container.is_temporary() {
            return Ok(Owner::Temporary);
        }
        if !labels.contains_key(UID) || !self.has_lineage(labels) {
            return Ok(Owner::Other);
        }
        let image = if_exists(self.load_image(&container.image).await)?;
        let is_renamed = image
            .is_some_and(|image| image.config.is_none_or(|config| config.labels.get(UID) != labels.get(UID)));
        Ok(if is_renamed { Owner::Server } else { Owner::Other })
    }
}

impl ExistingContainer {
    pub(crate) fn name(&self) -> &str {
        self.name.trim_start_matches('/')
    }

    pub(crate) fn require_owner(&self, is_allowed: bool) -> Result<(), GateError> {
        Rule::Foreign
            .require(is_allowed, || format!("the server may not do this with container {}", self.name()))
    }

    /// Enough to report that its name is taken, and by whom.
    pub(super) fn summary(&self) -> Value {
        let Self { id, name, image, state, config, .. } = self;
        json!({ "Id": id, "Name": name, "Image": image, "State": state, "Config": { "Labels": config.labels } })
    }

    fn is_temporary(&self) -> bool {
        self.config.labels.contains_key(TEMPORARY_LABEL)
            && self.config.cmd.as_ref().is_some_and(|command| *command == TEMPORARY_COMMAND)
            && self.state.status == "created"
            && self.binds().is_empty()
    }

    /// A user may have replaced the container. The server controls its data, and so what it would run.
    pub(super) fn is_confined(&self) -> bool {
        let host = &self.host_config;
        !host.privileged
            && host.pid_mode.is_empty()
            && host.ipc_mode != "host"
            && host.cap_drop.iter().flatten().any(|name| name.eq_ignore_ascii_case("ALL"))
            && host.security_opt.iter().flatten().all(|option| !option.contains("unconfined"))
            && host
                .device_requests
                .iter()
                .flatten()
                .all(|request| request.driver == super::limits::CDI_DRIVER)
            && host.device_cgroup_rules.as_ref().is_none_or(Vec::is_empty)
    }

    pub(super) fn is_unmapped(&self) -> bool {
        !self.host_config.userns_mode.is_empty()
    }

    pub(super) fn has_host_network(&self) -> bool {
        self.host_config.network_mode == HOST_NETWORK
    }

    pub(super) fn has_own_stack(&self) -> bool {
        let mode = &self.host_config.network_mode;
        mode != HOST_NETWORK && !mode.contains(':')
    }

    pub(super) fn access(&self) -> Access<'_> {
        let host = &self.host_config;
        let connected = self.network_settings.iter().flat_map(|settings| settings.networks.iter().flatten());
        // Any other mode is the name of its first network, which it may have left since.
        let mode = (!self.has_own_stack()).then_some(host.network_mode.as_str());
        Access {
            labels: &self.config.labels,
            image: &self.image,
            networks: connected.map(|(name, _)| name.as_str()).chain(mode).collect(),
            capabilities: host.cap_add.as_deref().unwrap_or_default(),
            devices: (host.devices.iter().flatten().map(|device| &device.path_on_host))
                .chain(
                    host.device_requests.iter().flatten().flat_map(|request| request.names.iter().flatten()),
                )
                .map(String::as_str)
                .collect(),
            binds: self.binds(),
        }
    }

    fn binds(&self) -> Vec<Bind> {
        let bind = |mount: &MountPoint| Bind {
            source: original_source(&mount.source).unwrap_or(&mount.source).to_owned(),
            target: mount.destination.clone(),
            read_only: !mount.is_writable,
        };
        self.mounts.iter().flatten().filter(|mount| mount.r#type == "bind").map(bind).collect()
    }
}
