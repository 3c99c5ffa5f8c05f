//! [`OtherContainers`]: Compose projects and single containers that Hearth did not create.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::path::Path;
use std::time::Duration;

use async_trait::async_trait;
use bollard::models::{ContainerSummary, ContainerUpdateBody, RestartPolicy};
use bollard::query_parameters::ListContainersOptionsBuilder;
use futures::future::join_all;
use hearth_backends::other_containers::{Connections, OtherContainer, neighbours};
use hearth_backends::{BackendError, OtherContainers};
use hearth_kinds::import::{OriginalContainer, overlaps};
use serde_json::{Value, json};

use crate::Docker;
use crate::client::WRITE_TIMEOUT;
use crate::probes::{accepts, is_on_link};

/// A database may need longer than Docker's ten seconds, and its data is copied next.
const MIN_GRACE_SECONDS: i64 = 60;
const MAX_GRACE_SECONDS: i64 = 300;
/// A container may publish a range of thousands, and all are tried at once.
const MAX_PROBED_PORTS: usize = 100;
const MAX_UPDATE_ATTEMPTS: u32 = 10;
const UPDATE_RETRY_INTERVAL: Duration = Duration::from_secs(1);

fn name_of(container: &ContainerSummary) -> &str {
    // Further names are those of links, such as `/web/db`.
    let mut names = container.names.iter().flatten().map(|name| name.trim_start_matches('/'));
    names.find(|name| !name.contains('/')).unwrap_or_default()
}

/// `None` for the containers of Hearth and of a swarm.
fn source_of(container: &ContainerSummary) -> Option<String> {
    let labels = container.labels.clone().unwrap_or_default();
    if labels.keys().any(|name| name.starts_with("hearth.dev/") || name.starts_with("com.docker.swarm.")) {
        return None;
    }
    // An image that Compose has built has the label of its project too, but no number.
    let project =
        labels.get("com.docker.compose.project").filter(|_| labels.contains_key("com.docker.compose.oneoff"));
    Some(
        project.map_or_else(|| format!("container:{}", name_of(container)), |name| format!("compose:{name}")),
    )
}

/// `None` if it does not run, or only in networks that this process is not in.
fn find_address(container: &Value) -> Option<Ipv4Addr> {
    neighbours::networks(container).find_map(|(_, endpoint)| {
        let address: Ipv4Addr = endpoint["IPAddress"].as_str()?.parse().ok()?;
        let prefix = u32::try_from(endpoint["IPPrefixLen"].as_u64()?).ok()?;
        is_on_link(address, prefix).then_some(address)
    })
}

async fn find_open_ports(address: Ipv4Addr, ports: BTreeSet<u16>) -> BTreeSet<u16> {
    let probe = |port: u16| async move { accepts(address, port).await.then_some(port) };
    join_all(ports.into_iter().take(MAX_PROBED_PORTS).map(probe)).await.into_iter().flatten().collect()
}

impl Docker {
    /// The TCP ports of the machine that containers publish, each with the name of its container.
    ///
    /// # Errors
    /// If Docker does not answer.
    pub async fn list_published_ports(&self) -> Result<BTreeMap<u16, String>, BackendError> {
        let mut published = BTreeMap::new();
        for container in self.list_all().await? {
            let ports = json!(container.ports);
            let ports = ports.as_array().into_iter().flatten().filter(|port| port["Type"] == "tcp");
            let numbers = ports.filter_map(|port| u16::try_from(port["PublicPort"].as_u64()?).ok());
            published.extend(numbers.map(|number| (number, name_of(&container).to_owned())));
        }
        Ok(published)
    }

    /// Oldest first.
    async fn list_all(&self) -> Result<Vec<ContainerSummary>, BackendError> {
        let options = ListContainersOptionsBuilder::default().all(true).build();
        let mut all = self.read(self.api.list_containers(Some(options))).await?;
        all.reverse();
        Ok(all)
    }

    async fn list_of(&self, source: &str) -> Result<Vec<ContainerSummary>, BackendError> {
        let mut all = self.list_all().await?;
        all.retain(|container| source_of(container).is_some_and(|own| overlaps(source, &own)));
        Ok(all)
    }

    /// `None` if it does not run. Docker's list shows a container as running for a moment after its stop has returned.
    async fn inspect_running(&self, listed: &ContainerSummary) -> Result<Option<Value>, BackendError> {
        if json!(listed.state) != "running" {
            return Ok(None);
        }
        let found = self.find_container(listed.id.as_deref().unwrap_or_default()).await?;
        Ok(found.map(|container| json!(container)).filter(|it| it["State"]["Running"] == true))
    }

    async fn inspect_other(&self, id: &str) -> Result<OtherContainer, BackendError> {
        let container = json!(self.read(self.api.inspect_container(id, None)).await?);
        let [image_id, named] =
            [&container["Image"], &container["Config"]["Image"]].map(|it| it.as_str().unwrap_or_default());
        let image = self.find_image(image_id).await?.map(|image| json!(image)).unwrap_or_default();
        let is_current =
            self.find_image(named).await?.is_some_and(|tagged| tagged.id.as_deref() == Some(image_id));
        let reference =
            if is_current { named } else { image["RepoDigests"][0].as_str().unwrap_or(image_id) }.to_owned();
        let networks = self.read(self.api.list_networks(None)).await?;
        let internal =
            networks.into_iter().filter(|network| network.internal == Some(true)).filter_map(|it| it.name);
        let internal_networks =
            internal.filter(|name| container["NetworkSettings"]["Networks"].get(name).is_some()).collect();
        Ok(OtherContainer { container, image, reference, internal_networks })
    }

    async fn set_restart(&self, id: &str, restart: &str) -> Result<(), BackendError> {
        let (name, retries) = restart.split_once(':').unwrap_or((restart, "0"));
        let policy = RestartPolicy {
            name: Some(name.parse().map_err(BackendError::Rejected)?),
            maximum_retry_count: retries.parse().ok(),
        };
        let body = ContainerUpdateBody { restart_policy: Some(policy), ..ContainerUpdateBody::default() };
        // Docker can't update a container at the moment it exits, for example after a stop that was interrupted.
        let mut attempts = 1;
        loop {
            match self.write(WRITE_TIMEOUT, self.api.update_container(id, body.clone())).await {
                Err(BackendError::Failed(_)) if attempts < MAX_UPDATE_ATTEMPTS => attempts += 1,
                result => return result,
            }
            tokio::time::sleep(UPDATE_RETRY_INTERVAL).await;
        }
    }
}

#[async_trait]
impl OtherContainers for Docker {
    async fn list(&self) -> Result<Vec<String>, BackendError> {
        Ok(self.list_all().await?.iter().filter_map(source_of).collect::<BTreeSet<_>>().into_iter().collect())
    }

    async fn inspect(&self, source: &str) -> Result<Vec<OtherContainer>, BackendError> {
        let mut containers = Vec::new();
        for id in self.list_of(source).await?.into_iter().filter_map(|container| container.id) {
            containers.push(self.inspect_other(&id).await?);
        }
        Ok(containers)
    }

    async fn find_users(&self, source: &str, path: &str) -> Result<Vec<String>, BackendError> {
        let uses_it = |container: &&ContainerSummary| {
            let mounts = container.mounts.iter().flatten().filter(|mount| mount.rw != Some(false));
            let mut paths = mounts.filter_map(|mount| mount.source.as_deref()).filter(|it| it.len() > 1);
            source_of(container).is_some_and(|own| !overlaps(source, &own))
                && paths.any(|own| Path::new(own).starts_with(path) || Path::new(path).starts_with(own))
        };
        let mut users = Vec::new();
        for listed in self.list_all().await?.iter().filter(uses_it) {
            if self.inspect_running(listed).await?.is_some() {
                users.push(name_of(listed).to_owned());
            }
        }
        Ok(users)
    }

    async fn find_connections(&self, source: &str) -> Result<Connections, BackendError> {
        let (mut own, mut others) = (Vec::new(), Vec::new());
        for listed in self.list_all().await? {
            match source_of(&listed) {
                Some(its_source) if overlaps(source, &its_source) => {
                    let found = self.find_container(listed.id.as_deref().unwrap_or_default()).await?;
                    own.extend(found.map(|container| json!(container)));
                }
                Some(_) => others.extend(self.inspect_running(&listed).await?),
                None => {}
            }
        }
        let mut connections =
            Connections { neighbours: neighbours::find(&own, &others), ..Connections::default() };
        for container in &own {
            if let Some(address) = find_address(neighbours::stack_owner(container, &own)) {
                let open = find_open_ports(address, neighbours::tcp_ports(container)).await;
                connections.open_ports.insert(neighbours::name_of(container).to_owned(), open);
            }
        }
        Ok(connections)
    }

    async fn stop(&self, source: &str) -> Result<(), BackendError> {
        let containers = OtherContainers::inspect(self, source).await?;
        if let Some(temporary) = containers.iter().find(|it| it.container["HostConfig"]["AutoRemove"] == true)
        {
            let name = temporary.state().name;
            return Err(BackendError::Rejected(format!(
                "{name} was started with --rm, so stopping it would delete it"
            )));
        }
        for OtherContainer { container, .. } in containers.iter().rev() {
            let id = container["Id"].as_str().unwrap_or_default();
            let grace = container["Config"]["StopTimeout"].as_i64().unwrap_or_default();
            self.set_restart(id, "no").await?;
            let grace = Duration::from_secs(grace.clamp(MIN_GRACE_SECONDS, MAX_GRACE_SECONDS).unsigned_abs());
            hearth_backends::Containers::stop(self, id, grace).await?;
        }
        Ok(())
    }

    async fn resume(&self, source: &str, before: &[OriginalContainer]) -> Result<(), BackendError> {
        let mut first_error = None;
        for container in self.list_of(source).await? {
            let Some((id, state)) =
                container.id.as_ref().zip(before.iter().find(|it| it.name == name_of(&container)))
            else {
                continue;
            };
            self.set_restart(id, &state.restart).await?;
            if state.running {
                // One that cannot start must not keep the others from it.
                first_error = first_error.or(hearth_backends::Containers::start(self, id).await.err());
            }
        }
        first_error.map_or(Ok(()), Err)
    }
}
