//! Containers. A new one must fit the types of `body`, stay within the `limits`, and be in `agreement` with its
//! declaration. What it can reach on the host is checked again at every start.

pub(crate) mod existing;
mod limits;
mod agreement;
mod remapping;
pub(crate) mod service;

use http::{Method, StatusCode};
use serde_json::json;

use crate::call::{Action, Query};
use crate::container_body::{Access, ContainerBody, TEMPORARY_LABEL, TemporaryBody};
use crate::error::require_declared;
use crate::exchange::Exchange;
use crate::upstream::{Reply, if_exists, json_reply, reply};
use crate::{DeclaredContainer, GateError, Labels, Rule};
use existing::{ExistingContainer, Owner};

const TEMPORARY_COMMAND: [&str; 1] = ["true"];
const HOST_NETWORK: &str = "host";
const NO_NETWORK: &str = "none";
/// The beginning of the network mode of a container that uses the network stack of another.
const NETWORK_OF: &str = "container:";

impl Exchange<'_> {
    pub(crate) async fn create_container(
        &self,
        name: &str,
        body: &ContainerBody,
    ) -> Result<Reply, GateError> {
        limits::check_body(body, self.settings)?;
        let declared = self.check_access(name, body.access()).await?;
        require_declared(name, &[("Labels", self.has_lineage(&body.labels))])?;
        agreement::check_body(name, body, &declared)?;
        self.docker.post(&format!("/containers/create?name={name}"), &self.remap_new(body).await?).await
    }

    pub(crate) async fn create_temporary(&self, body: &TemporaryBody) -> Result<Reply, GateError> {
        let labels = Labels::from([(TEMPORARY_LABEL.to_owned(), String::new())]);
        Rule::Forbidden.require(body.cmd == TEMPORARY_COMMAND && body.labels == labels, || {
            "a container without a name is only for reading an image".into()
        })?;
        let is_declared = self.load_image(&body.image).await?.is_declared(&self.declarations.images());
        Rule::Undeclared.require(is_declared, || format!("no Image declares {}", body.image))?;
        // The gate never starts it, but a user might.
        let mut body = json!(body);
        body["HostConfig"] = json!({ "NetworkMode": NO_NETWORK, "CapDrop": ["ALL"], "SecurityOpt": [limits::NO_NEW_PRIVILEGES] });
        self.docker.post("/containers/create", &body).await
    }

    pub(crate) async fn use_container(
        &self,
        name: &str,
        action: Action,
        query: &Query,
    ) -> Result<Reply, GateError> {
        let (container, owner, complete) = self.load_container(name).await?;
        let is_own = owner == Owner::Server;
        let (method, path, is_allowed) = match action {
            Action::Inspect if is_own => return Ok(reply(complete)),
            Action::Inspect => return Ok(json_reply(StatusCode::OK, &container.summary())),
            Action::Start => (Method::POST, "/start", is_own),
            Action::Stop => (Method::POST, "/stop", is_own),
            Action::Logs => (Method::GET, "/logs", is_own || self.is_replica(&container)),
            Action::Stats => (Method::GET, "/stats", is_own),
            Action::Remove => (Method::DELETE, "", owner != Owner::Other),
            // Docker reads as root, so never through mounts or while a process can swap a path for a link.
            Action::Archive => (Method::GET, "/archive", owner == Owner::Temporary),
        };
        container.require_owner(is_allowed)?;
        if matches!(action, Action::Start) {
            self.check_running(&container).await?;
            self.remap_for_start(&container).await?;
        }
        if matches!(action, Action::Stop) {
            self.declarations.prepare_stop(&container.id).await;
        }
        self.docker.forward(method, &format!("/containers/{}{path}{query}", container.id)).await
    }

    /// Fails unless the server may have programs of its choice run in this container.
    pub(crate) async fn check_running(&self, container: &ExistingContainer) -> Result<(), GateError> {
        Rule::Forbidden.require(container.is_confined(), || {
            format!("container {} has privileges that Hearth never gives; remove it", container.name())
        })?;
        self.check_access(container.name(), container.access()).await.map(drop)
    }

    async fn check_access(&self, name: &str, mut access: Access<'_>) -> Result<DeclaredContainer, GateError> {
        self.require_managed_name(name)?;
        limits::check_access(&access, self.settings).await?;
        access.networks.dedup();
        let stack_owner = access.networks.iter().find_map(|mode| mode.strip_prefix(NETWORK_OF));
        let stack_owner = match stack_owner {
            Some(id) => Some((id, self.check_stack_owner(id).await?)),
            None => None,
        };
        if let Some((id, _)) = stack_owner {
            access.networks.retain(|mode| mode.strip_prefix(NETWORK_OF) != Some(id));
        }
        for network in access.networks.iter().filter(|name| ![HOST_NETWORK, NO_NETWORK].contains(name)) {
            self.require_managed_name(network)?;
            if_exists(self.own_network_id(network).await)?;
        }
        let declared = self.declarations.container(name).await?;
        agreement::check_access(name, &access, &declared)?;
        let has_stack = stack_owner.is_none_or(|(_, owner)| declared.spec.network_of == Some(owner));
        require_declared(name, &[("HostConfig.NetworkMode", has_stack)])?;
        let is_pinned = self.load_image(access.image).await?.has_pin(&declared.spec.image.digest);
        require_declared(name, &[("Image", is_pinned)])?;
        Ok(declared)
    }

    /// Returns the name of the container. Its ID is required, because a name may pass to another container before the start.
    async fn check_stack_owner(&self, id: &str) -> Result<String, GateError> {
        let (container, owner, _) = self.load_container(id).await?;
        container.require_owner(owner == Owner::Server && container.id == id)?;
        // The approval of the host's network is for that container alone.
        Rule::Forbidden.require(container.has_own_stack(), || {
            format!("HostConfig.NetworkMode: container {} has no network stack of its own", container.name())
        })?;
        Ok(container.name().to_owned())
    }
}
