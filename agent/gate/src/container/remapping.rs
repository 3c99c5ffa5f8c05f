//! Adapts checked containers to a Docker with `userns-remap`. The server can ask for neither a user namespace nor an
//! ID-mapped mount: only the host's network, which needs an approval, leaves a container unmapped.

use hearth_backends::containers::remapping::UNMAPPED;
use serde_json::{Value, json};

use super::HOST_NETWORK;
use super::existing::ExistingContainer;
use crate::container_body::{ContainerBody, Mount};
use crate::exchange::Exchange;
use crate::{GateError, Rule};

impl Exchange<'_> {
    /// Returns the request for Docker.
    pub(super) async fn remap_new(&self, body: &ContainerBody) -> Result<Value, GateError> {
        if body.host_config.network_mode == HOST_NETWORK {
            let mut request = json!(body);
            if self.is_remapping().await? {
                request["HostConfig"]["UsernsMode"] = UNMAPPED.into();
            }
            return Ok(request);
        }
        let sources = Vec::from_iter(body.access().binds.into_iter().map(|bind| bind.source));
        let mapped = self.declarations.ensure_mapped(&sources, &[]).await?.unwrap_or(sources);
        let mut body = body.clone();
        let mounts = body.host_config.mounts.iter_mut();
        let binds = mounts.filter_map(|mount| if let Mount::Bind(bind) = mount { Some(bind) } else { None });
        binds.zip(mapped).for_each(|(bind, mapped)| bind.source = mapped);
        Ok(json!(body))
    }

    pub(super) async fn remap_for_start(&self, container: &ExistingContainer) -> Result<(), GateError> {
        if container.is_unmapped() {
            let is_allowed = container.has_host_network() || !self.is_remapping().await?;
            return Rule::Forbidden.require(is_allowed, || {
                format!("container {} has the user namespace of the host; remove it", container.name())
            });
        }
        let access = container.access();
        let sources = Vec::from_iter(access.binds.into_iter().map(|bind| bind.source));
        let devices = Vec::from_iter(access.devices.into_iter().map(str::to_owned));
        self.declarations.ensure_mapped(&sources, &devices).await.map(drop)
    }

    async fn is_remapping(&self) -> Result<bool, GateError> {
        Ok(self.declarations.ensure_mapped(&[], &[]).await?.is_some())
    }
}
