//! Networks: plain bridges and overlays with one private subnet, which only the containers that declare them can join.

use bytes::Bytes;
use hearth_kinds::container::is_reserved;
use hearth_kinds::network::Subnet;
use hearth_meta::labels::{LINEAGE, UID};
use http::{Method, StatusCode};
use serde::{Deserialize, Serialize};

use crate::container::existing::Owner;
use crate::declarations::reserved_labels;
use crate::error::require_declared;
use crate::exchange::Exchange;
use crate::network_body::{ConnectBody, DisconnectBody, NetworkBody};
use crate::upstream::{Reply, if_exists, json_reply, reply};
use crate::{GateError, Labels, Rule, call};

/// A bridge with public addresses would receive what the host sends to them, such as requests for updates.
const PRIVATE_RANGES: &[&str] =
    &["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "198.18.0.0/15"];
const MIN_PREFIX_LEN: u8 = 24;
const OVERLAY: &str = "overlay";

/// What the server may know of any network: enough to find conflicts of names and addresses.
#[derive(Deserialize, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ExistingNetwork {
    id: String,
    name: String,
    driver: String,
    #[serde(rename = "IPAM")]
    ipam: Option<ExistingIpam>,
    #[serde(default, deserialize_with = "reserved_labels")]
    labels: Labels,
}

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "PascalCase")]
struct ExistingIpam {
    config: Option<serde_json::Value>,
}

impl ExistingNetwork {
    /// A stopped container keeps an overlay under what the request called it, so that has to be its name.
    fn key(&self) -> &str {
        if self.driver == OVERLAY { &self.name } else { &self.id }
    }
}

impl Exchange<'_> {
    pub(crate) async fn inspect_network(&self, name: &str) -> Result<Reply, GateError> {
        let (network, complete) = self.load_network(name).await?;
        Ok(if self.is_own(&network) { reply(complete) } else { json_reply(StatusCode::OK, &network) })
    }

    pub(crate) async fn create_network(&self, body: &NetworkBody) -> Result<Reply, GateError> {
        let [addresses] = &body.ipam.config;
        self.require_managed_name(&body.name)?;
        let driver = if body.attachable { OVERLAY } else { "bridge" };
        Rule::Forbidden
            .require(body.driver == driver, || "Driver: must be bridge, or overlay with Attachable".into())?;
        Rule::Forbidden.require(!body.enable_ipv6, || "EnableIPv6: must be false".into())?;
        Rule::Forbidden.require(body.check_duplicate, || "CheckDuplicate: must be true".into())?;
        Rule::Forbidden.require(addresses.subnet.parse().is_ok_and(is_private), || {
            format!("IPAM.Config.Subnet: must be a /{MIN_PREFIX_LEN} in {}", PRIVATE_RANGES.join(", "))
        })?;
        let declared = self.declarations.network(&body.name).await?;
        let matches = [
            ("Driver", body.attachable == declared.overlay),
            ("Internal", body.internal == declared.internal),
            ("IPAM.Config.Subnet", addresses.subnet == declared.subnet.to_string()),
            ("IPAM.Config.IPRange", addresses.range == declared.subnet.dynamic_range().to_string()),
            ("IPAM.Config.Gateway", addresses.gateway == declared.subnet.gateway()),
            ("Labels", self.names_owner(&body.labels, &declared.uid)),
            ("Labels", body.labels.keys().all(|name| is_reserved(name))),
        ];
        require_declared(&body.name, &matches)?;
        self.docker.post("/networks/create", body).await
    }

    pub(crate) async fn remove_network(&self, name: &str) -> Result<Reply, GateError> {
        let id = self.own_network_id(name).await?;
        self.docker.forward(Method::DELETE, &format!("/networks/{id}")).await
    }

    pub(crate) async fn connect(&self, network: &str, body: ConnectBody) -> Result<Reply, GateError> {
        let own = self.load_own_network(network).await?;
        let id = own.key();
        let (container, owner, _) = self.load_container(&body.container).await?;
        container.require_owner(owner == Owner::Server)?;
        let links = self.declarations.container(container.name()).await?.spec.networks;
        let is_declared = links.iter().any(|link| link.name == network && body.endpoint_config.matches(link));
        require_declared(container.name(), &[("EndpointConfig", is_declared)])?;
        self.docker
            .post(&format!("/networks/{id}/connect"), &ConnectBody { container: container.id, ..body })
            .await
    }

    /// One side must be the server's: it undoes manual connections of its containers, and empties its networks before it
    /// removes them. The other side may no longer exist.
    pub(crate) async fn disconnect(&self, name: &str, mut body: DisconnectBody) -> Result<Reply, GateError> {
        let network = if_exists(self.load_network(name).await)?.map(|(network, _)| network);
        if network.as_ref().is_some_and(|network| self.is_own(network)) {
            let container = if_exists(self.load_container(&body.container).await)?;
            body.container = container.map_or(body.container, |(container, ..)| container.id);
        } else {
            let (container, owner, _) = self.load_container(&body.container).await?;
            container.require_owner(owner == Owner::Server)?;
            body.container = container.id;
        }
        let id = network.as_ref().map_or(name, ExistingNetwork::key);
        self.docker.post(&format!("/networks/{id}/disconnect"), &body).await
    }

    pub(crate) async fn own_network_id(&self, name: &str) -> Result<String, GateError> {
        Ok(self.load_own_network(name).await?.id)
    }

    async fn load_own_network(&self, name: &str) -> Result<ExistingNetwork, GateError> {
        let (network, _) = self.load_network(name).await?;
        Rule::Foreign.require(self.is_own(&network), || format!("network {name} is not the server's"))?;
        Ok(network)
    }

    /// Docker also accepts the prefix of an ID, with which all networks could be found.
    async fn load_network(&self, name: &str) -> Result<(ExistingNetwork, Bytes), GateError> {
        let found: (ExistingNetwork, _) =
            self.docker.load(&format!("/networks/{}", call::name(name)?)).await?;
        let is_exact = found.0.name == name || found.0.id == name;
        is_exact.then_some(found).ok_or_else(|| GateError::NotFound(format!("network {name} not found")))
    }

    fn is_own(&self, network: &ExistingNetwork) -> bool {
        network.labels.contains_key(UID)
            && (self.declarations.is_managed_name(&network.name) || self.has_lineage(&network.labels))
    }

    pub(crate) fn has_lineage(&self, labels: &Labels) -> bool {
        self.declarations.lineage().is_some_and(|lineage| labels.get(LINEAGE) == Some(&lineage))
    }

    pub(crate) fn names_owner(&self, labels: &Labels, uid: &str) -> bool {
        labels.get(UID).is_some_and(|label| label == uid) && self.has_lineage(labels)
    }

    pub(crate) fn require_managed_name(&self, name: &str) -> Result<(), GateError> {
        let is_managed = self.declarations.is_managed_name(&call::name(name)?);
        Rule::Forbidden.require(is_managed, || format!("the server cannot use the name {name}"))
    }
}

fn is_private(subnet: Subnet) -> bool {
    let mut ranges = PRIVATE_RANGES.iter().filter_map(|range| range.parse::<Subnet>().ok());
    subnet.prefix_len() >= MIN_PREFIX_LEN && ranges.any(|range| range.includes(subnet))
}
