//! [`Networks`] of Docker.

#[cfg(test)]
mod tests;

use std::collections::HashMap;

use async_trait::async_trait;
use bollard::errors::Error;
use bollard::models::{
    Ipam, IpamConfig, NetworkConnectRequest, NetworkCreateRequest, NetworkCreateResponse,
    NetworkDisconnectRequest, NetworkInspect,
};
use bollard::query_parameters::{InspectNetworkOptions, ListNetworksOptions, ListNetworksOptionsBuilder};
use bytes::Bytes;
use futures::FutureExt;
use hearth_backends::containers::NetworkAttachment;
use hearth_backends::networks::{ListedNetwork, NewNetwork, ObservedNetwork, RangeUser, UsedRange};
use hearth_backends::{BackendError, Networks};
use hearth_kinds::network::Subnet;
use hearth_meta::labels;

use crate::client::{Docker, WRITE_TIMEOUT};
use crate::containers::{endpoint_for, endpoints};
use crate::error::{NETWORK_IN_USE, has_message, is_address_taken, none_if_absent};
use crate::names::check_name;

const DRIVER: &str = "bridge";
const OVERLAY: &str = "overlay";
/// Docker's default driver for addresses.
const ADDRESS_DRIVER: &str = "default";
/// Options that Docker or its `default-network-opts` add, and that change nothing for an app: with this value, or with
/// any. Hearth turns IPv6 off, whatever the options say.
const ADDED_OPTIONS: &[(&str, Option<&str>)] = &[
    ("com.docker.network.enable_ipv4", Some("true")),
    ("com.docker.network.enable_ipv6", None),
    ("com.docker.network.driver.mtu", None),
    ("com.docker.network.driver.overlay.vxlanid_list", None),
    ("com.docker.network.container_iface_prefix", None),
    ("com.docker.network.host_ipv4", None),
    ("com.docker.network.host_ipv6", None),
    ("com.docker.network.bridge.enable_icc", Some("true")),
    ("com.docker.network.bridge.enable_ip_masquerade", Some("true")),
    ("com.docker.network.bridge.host_binding_ipv4", Some("0.0.0.0")),
    ("com.docker.network.bridge.gateway_mode_ipv4", Some("nat")),
    ("com.docker.network.bridge.gateway_mode_ipv6", None),
];

#[async_trait]
impl Networks for Docker {
    async fn list(&self) -> Result<Vec<ListedNetwork>, BackendError> {
        let filters = HashMap::from([("label", vec![labels::UID])]);
        let options = ListNetworksOptionsBuilder::default().filters(&filters).build();
        let response = self.read(self.api.list_networks(Some(options))).await?;
        Ok(response.into_iter().map(|network| listed(network.id, network.name, network.labels)).collect())
    }

    async fn inspect(&self, name: &str) -> Result<Option<ObservedNetwork>, BackendError> {
        Ok(self.find_network(name).await?.map(observed_from))
    }

    async fn used_ranges(&self) -> Result<Vec<UsedRange>, BackendError> {
        let mut used = self.network_ranges().await?;
        // Docker creates a network even if the host itself uses its addresses, and then one of both is unreachable.
        used.extend((self.host_routes)().await?);
        Ok(used)
    }

    async fn create(&self, config: &NewNetwork) -> Result<String, BackendError> {
        check_name(&config.name)?;
        let subnet = parse_subnet(&config.subnet)?;
        let request = request_for(config, subnet)
            .map_err(|error| BackendError::Failed(format!("cannot encode the request: {error}")))?;
        let created = match self.write(WRITE_TIMEOUT, self.transport.post("/networks/create", request)).await
        {
            Err(BackendError::Conflict(message)) if !message.contains("already exists") => {
                return Err(self.overlap_error(subnet).await);
            }
            created => created?,
        };
        let created: NetworkCreateResponse = serde_json::from_slice(&created)
            .map_err(|error| BackendError::Unavailable(format!("Docker's response is invalid: {error}")))?;
        Ok(created.id)
    }

    async fn remove(&self, id: &str) -> Result<(), BackendError> {
        let removal = self.api.remove_network(check_name(id)?).map(none_if_absent);
        match self.write(WRITE_TIMEOUT, removal).await {
            // Docker sometimes goes on counting a container that it has removed.
            Err(BackendError::Conflict(message)) if message.contains(NETWORK_IN_USE) => {
                Err(BackendError::Conflict(format!(
                    "{message}; if no container uses it, restart Docker, which interrupts all apps"
                )))
            }
            removed => removed.map(drop),
        }
    }

    async fn connect(&self, network: &NetworkAttachment, container: &str) -> Result<(), BackendError> {
        check_name(container)?;
        // Docker connects a stopped container even to a missing network, and then cannot start it.
        let Some(response) = self.find_network(&network.name).await? else {
            return Err(BackendError::NotFound(format!("network {} not found", network.name)));
        };
        if self.is_attached(container, &network.name, response.id.as_deref()).await? {
            return Ok(());
        }
        let request = NetworkConnectRequest {
            container: container.to_owned(),
            endpoint_config: Some(endpoint_for(network)),
        };
        let connection = self.api.connect_network(&network.name, request);
        let connected = match self.write(WRITE_TIMEOUT, connection.map(connect_result)).await {
            Err(error) if is_address_taken(&error) => return Err(self.address_error(network).await),
            connected => connected?,
        };
        match connected {
            Connected::Yes => Ok(()),
            // The name is taken on the network: by this container since the check, or left over from a crash of Docker.
            Connected::NameTaken
                if self.is_attached(container, &network.name, response.id.as_deref()).await? =>
            {
                Ok(())
            }
            Connected::NameTaken => Err(BackendError::Conflict(format!(
                "network {} still has an old endpoint of {container}: disconnect it with --force",
                network.name
            ))),
        }
    }

    async fn disconnect(&self, network: &str, container: &str) -> Result<(), BackendError> {
        check_name(container)?;
        // With force, which also removes what a crash of Docker left behind.
        let request = NetworkDisconnectRequest { container: container.to_owned(), force: Some(true) };
        let request = self.api.disconnect_network(check_name(network)?, request);
        let request = request.map(|result| match result {
            Err(error) if has_message(&error, "is not connected to") => Ok(None),
            result => none_if_absent(result),
        });
        self.write(WRITE_TIMEOUT, request).await.map(drop)
    }
}

/// The result of connecting a container.
enum Connected {
    Yes,
    NameTaken,
}

fn connect_result(result: Result<(), Error>) -> Result<Connected, Error> {
    match result {
        Ok(()) => Ok(Connected::Yes),
        Err(error)
            if has_message(&error, "already exists in network")
                || has_message(&error, "is already attached to network") =>
        {
            Ok(Connected::NameTaken)
        }
        Err(error) => Err(error),
    }
}

impl Docker {
    /// Finds a network by its full name. Docker would also accept an id or its prefix.
    async fn find_network(&self, name: &str) -> Result<Option<NetworkInspect>, BackendError> {
        let inspection = self.api.inspect_network(check_name(name)?, None::<InspectNetworkOptions>);
        let response = self.read(inspection.map(|result| match result {
            Err(error) if has_message(&error, "is ambiguous") => {
                Ok(Err(BackendError::Conflict(format!("two networks are named {name}: remove one of them"))))
            }
            result => none_if_absent(result).map(Ok),
        }));
        Ok(response.await??.filter(|response| response.name.as_deref() == Some(name)))
    }

    /// The IPv4 subnets of all networks.
    async fn network_ranges(&self) -> Result<Vec<UsedRange>, BackendError> {
        let all = self.read(self.api.list_networks(None::<ListNetworksOptions>)).await?;
        let ranges = all.into_iter().flat_map(|network| {
            let user = RangeUser::Network(network.name.unwrap_or_default());
            let configs = network.ipam.and_then(|ipam| ipam.config).unwrap_or_default();
            let ranges = configs.into_iter().filter_map(|config| config.subnet?.parse().ok());
            ranges.map(move |range| UsedRange { range, user: user.clone() })
        });
        Ok(ranges.collect())
    }

    /// An error that names the network whose subnet overlaps. Docker reports only that there is one.
    async fn overlap_error(&self, subnet: Subnet) -> BackendError {
        let used = self.network_ranges().await.unwrap_or_default();
        let conflicting = used.into_iter().find(|used| used.range.overlaps(subnet));
        let conflicting = conflicting.map(|used| format!("{} ({})", used.user.to_text(), used.range));
        let conflicting = conflicting.unwrap_or_else(|| "addresses that Docker already uses".to_owned());
        BackendError::Conflict(format!("subnet {subnet} overlaps {conflicting}"))
    }

    /// An error that names the container with the requested address. Docker reports only that there is one.
    pub(crate) async fn address_error(&self, network: &NetworkAttachment) -> BackendError {
        let address = network.address.map(|address| address.to_string()).unwrap_or_default();
        let found = self.find_network(&network.name).await.ok().flatten();
        let mut endpoints = found.and_then(|found| found.containers).unwrap_or_default().into_values();
        let holder = endpoints.find(|endpoint| {
            endpoint.ipv4_address.as_deref().and_then(|ip| ip.split('/').next()) == Some(address.as_str())
        });
        let holder = holder.and_then(|endpoint| endpoint.name);
        let holder =
            holder.map_or_else(|| "another container".to_owned(), |name| format!("container {name}"));
        BackendError::Conflict(format!("{holder} has the address {address} on network {}", network.name))
    }

    /// Whether a container is connected to the current network with this name.
    async fn is_attached(
        &self,
        container: &str,
        network: &str,
        id: Option<&str>,
    ) -> Result<bool, BackendError> {
        let Some(response) = self.find_container(container).await? else {
            return Err(BackendError::NotFound(format!("container {container} not found")));
        };
        // Before its first start, a container has no network id.
        let same = |response: Option<&str>| response.is_none_or(str::is_empty) || response == id;
        Ok(endpoints(&response).get(network).is_some_and(|endpoint| same(endpoint.network_id.as_deref())))
    }
}

/// Adds a field that bollard's types do not have: without it, Docker 20.10 creates a second network with the same name.
fn request_for(config: &NewNetwork, subnet: Subnet) -> Result<Bytes, serde_json::Error> {
    let subnet = IpamConfig {
        subnet: Some(config.subnet.clone()),
        ip_range: Some(subnet.dynamic_range().to_string()),
        // By default it would be the first address of the range.
        gateway: Some(subnet.gateway().to_string()),
        ..IpamConfig::default()
    };
    let mut request = serde_json::to_value(NetworkCreateRequest {
        name: config.name.clone(),
        driver: Some(if config.overlay { OVERLAY } else { DRIVER }.to_owned()),
        // Jobs and databases are plain containers.
        attachable: config.overlay.then_some(true),
        internal: Some(config.internal),
        // Docker's settings could turn it on, and the proxy knows apps only by their IPv4 subnets.
        enable_ipv6: Some(false),
        ipam: Some(Ipam { config: Some(vec![subnet]), ..Ipam::default() }),
        labels: Some(config.labels.clone().into_iter().collect()),
        ..NetworkCreateRequest::default()
    })?;
    request["CheckDuplicate"] = true.into();
    serde_json::to_vec(&request).map(Bytes::from)
}

fn parse_subnet(text: &str) -> Result<Subnet, BackendError> {
    let subnet: Result<Subnet, String> = text.parse();
    match subnet {
        Ok(subnet) if (1..=30).contains(&subnet.prefix_len()) => Ok(subnet),
        _ => Err(BackendError::Rejected(format!("subnet: {text:?} must be like 10.89.4.0/24"))),
    }
}

fn listed(
    id: Option<String>,
    name: Option<String>,
    labels: Option<HashMap<String, String>>,
) -> ListedNetwork {
    ListedNetwork {
        id: id.unwrap_or_default(),
        name: name.unwrap_or_default(),
        labels: labels.unwrap_or_default().into_iter().collect(),
    }
}

fn observed_from(response: NetworkInspect) -> ObservedNetwork {
    let unmanaged_settings = find_unmanaged_settings(&response);
    let first = response.ipam.and_then(|ipam| ipam.config).into_iter().flatten().find(is_ipv4);
    // Swarm connects and disconnects its load balancer and its replicas itself.
    let endpoints = response.containers.into_iter().flatten().filter(|(id, _)| !id.starts_with("lb-"));
    let mut attached = Vec::from_iter(endpoints.filter_map(|(_, endpoint)| endpoint.name));
    attached.retain(|name| !name.rsplit_once('.').is_some_and(|(_, task)| crate::names::is_swarm_id(task)));
    attached.sort();
    ObservedNetwork {
        id: response.id.unwrap_or_default(),
        name: response.name.unwrap_or_default(),
        driver: response.driver.unwrap_or_default(),
        subnet: first.and_then(|config| config.subnet).unwrap_or_default(),
        internal: response.internal.unwrap_or_default(),
        labels: response.labels.unwrap_or_default().into_iter().collect(),
        attached,
        unmanaged_settings,
    }
}

fn is_ipv4(config: &IpamConfig) -> bool {
    config.subnet.as_ref().is_none_or(|subnet| !subnet.contains(':'))
}

/// Whether the gateway and the range of assigned addresses are those that Hearth requests. Otherwise Docker may assign
/// the fixed address of a service to another container.
fn has_managed_addresses(config: &IpamConfig) -> bool {
    let Some(subnet) = config.subnet.as_deref().and_then(|subnet| subnet.parse::<Subnet>().ok()) else {
        return false;
    };
    config.ip_range == Some(subnet.dynamic_range().to_string())
        && config.gateway == Some(subnet.gateway().to_string())
}

fn find_unmanaged_settings(response: &NetworkInspect) -> Vec<String> {
    let mut unmanaged = Vec::new();
    let mut add_if = |is_set: bool, setting: &str| {
        if is_set {
            unmanaged.push(setting.to_owned());
        }
    };
    add_if(response.enable_ipv6 == Some(true), "IPv6");
    add_if(response.attachable == Some(true) && response.driver.as_deref() != Some(OVERLAY), "attachable");
    add_if(response.ingress == Some(true), "ingress");
    add_if(response.config_only == Some(true), "only a configuration");
    let from = response.config_from.as_ref().and_then(|from| from.network.as_ref());
    add_if(from.is_some_and(|from| !from.is_empty()), "configured from another network");
    if let Some(ipam) = &response.ipam {
        let driver = ipam.driver.as_deref().unwrap_or(ADDRESS_DRIVER);
        add_if(driver != ADDRESS_DRIVER, "address driver");
        add_if(ipam.options.as_ref().is_some_and(|options| !options.is_empty()), "address options");
        let configs: Vec<_> = ipam.config.iter().flatten().filter(|config| is_ipv4(config)).collect();
        add_if(configs.len() > 1, "more than one subnet");
        add_if(configs.iter().any(|config| !has_managed_addresses(config)), "other address range");
    }
    for (name, value) in response.options.iter().flatten() {
        if !ADDED_OPTIONS.iter().any(|(added, only)| added == name && only.is_none_or(|only| only == value)) {
            unmanaged.push(format!("option {name}={value}"));
        }
    }
    unmanaged.sort();
    unmanaged
}
