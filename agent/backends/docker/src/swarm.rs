//! [`Swarm`] of Docker. It needs Docker's own socket, so in split mode the agent runs it.
//!
//! Hearth creates `docker_gwbridge` itself, so that replicas have addresses that the proxy knows as those of apps. A label on
//! that network records the membership, since a worker can label nothing else.

use std::sync::{MutexGuard, PoisonError};

use async_trait::async_trait;
use futures::FutureExt;
use hearth_backends::swarm::{
    ImageUsage, Membership, ObservedSwarm, SwarmState, UntaggedImage, Worker, check_token,
};
use hearth_backends::{BackendError, Networks, Swarm};
use hearth_kinds::swarm_member::parse_fingerprint;
use hearth_meta::labels::REPLICA_OF;
use http::{Method, Request};
use serde_json::{Value, json};

use crate::client::{Docker, WRITE_TIMEOUT};
use crate::error::none_if_absent;
use crate::names::check_name;

pub(crate) const GATEWAY_NETWORK: &str = "docker_gwbridge";
const MEMBERSHIP_LABEL: &str = "hearth.dev/swarm-membership";
/// Docker may start before the machine has its address. The packet filter guards the port.
const LISTEN_ADDRESS: &str = "0.0.0.0:2377";
/// Earlier versions silently ignore `NoNewPrivileges` of a service.
const MIN_MAJOR_VERSION: u32 = 25;

#[async_trait]
impl Swarm for Docker {
    async fn inspect(&self) -> Result<ObservedSwarm, BackendError> {
        let (info, membership) = (self.load("/info").await?, self.find_membership().await?);
        let obstacle = find_obstacle(&info, membership.is_some());
        let mut observed =
            ObservedSwarm { obstacle, has_token: self.offered_token().is_some(), ..ObservedSwarm::default() };
        let Some(membership) = membership else { return Ok(observed) };
        observed.state = parse_state(&info);
        observed.node_id = text(&info["Swarm"]["NodeID"]);
        if membership.manager.is_none() && observed.state == SwarmState::Active {
            observed.fingerprint =
                self.find_worker_token().await?.as_deref().and_then(parse_fingerprint).map(str::to_owned);
            observed.workers = items(&self.load("/nodes").await?).filter_map(parse_worker).collect();
        }
        Ok(ObservedSwarm { membership: Some(membership), ..observed })
    }

    async fn enter(&self, membership: &Membership) -> Result<(), BackendError> {
        let is_recorded = self.find_membership().await?.as_ref() == Some(membership);
        if !self.is_outside_swarm().await? {
            return is_recorded
                .then_some(())
                .ok_or(BackendError::Conflict("Docker is in another swarm".into()));
        }
        let mut request = json!({ "ListenAddr": LISTEN_ADDRESS, "AdvertiseAddr": membership.address });
        if let Some(manager) = &membership.manager {
            request["JoinToken"] = check_token(self.offered_token().clone(), manager)?.into();
            request["RemoteAddrs"] = json!([format!("{}:2377", manager.address)]);
        }
        if !is_recorded {
            self.create_gateway_network(membership).await?;
        }
        if membership.manager.is_some() {
            return self.post("/swarm/join", &request).await.map(drop);
        }
        self.post("/swarm/init", &request).await?;
        // No port is published, and its subnet 10.0.0.0/24 is that of many homes.
        self.delete("/networks/ingress").await
    }

    async fn leave(&self) -> Result<(), BackendError> {
        if self.find_membership().await?.is_none() {
            return Ok(());
        }
        if !self.is_outside_swarm().await? {
            self.post("/swarm/leave?force=true", &json!({})).await?;
        }
        self.offered_token().take();
        Networks::remove(self, GATEWAY_NETWORK).await
    }

    async fn remove_worker(&self, id: &str) -> Result<(), BackendError> {
        // The token first, since only a listed worker leads here again.
        let swarm = self.load("/swarm").await?;
        let path = format!("/swarm/update?rotateWorkerToken=true&version={}", swarm["Version"]["Index"]);
        self.post(&path, &swarm["Spec"]).await?;
        self.delete(&format!("/nodes/{}?force=true", check_name(id)?)).await
    }

    async fn list_untagged_images(&self) -> Result<Vec<UntaggedImage>, BackendError> {
        Ok(parse_untagged(&self.load("/images/json").await?, &self.load("/containers/json?all=true").await?))
    }

    async fn find_worker_token(&self) -> Result<Option<String>, BackendError> {
        if !self.is_manager().await? {
            return Ok(None);
        }
        Ok(text(&self.load("/swarm").await?["JoinTokens"]["Worker"]))
    }

    async fn offer_token(&self, token: &str) -> Result<(), BackendError> {
        *self.offered_token() = Some(token.to_owned());
        Ok(())
    }
}

impl Docker {
    fn offered_token(&self) -> MutexGuard<'_, Option<String>> {
        self.swarm_token.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn find_membership(&self) -> Result<Option<Membership>, BackendError> {
        let network = Networks::inspect(self, GATEWAY_NETWORK).await?;
        Ok(network.and_then(|network| serde_json::from_str(network.labels.get(MEMBERSHIP_LABEL)?).ok()))
    }

    pub(crate) async fn is_manager(&self) -> Result<bool, BackendError> {
        Ok(self.find_membership().await?.is_some_and(|membership| membership.manager.is_none()))
    }

    async fn is_outside_swarm(&self) -> Result<bool, BackendError> {
        Ok(parse_state(&self.load("/info").await?) == SwarmState::Outside)
    }

    async fn create_gateway_network(&self, membership: &Membership) -> Result<(), BackendError> {
        // Docker leaves one behind after any swarm.
        Networks::remove(self, GATEWAY_NETWORK).await?;
        let network = json!({
            "Name": GATEWAY_NETWORK,
            "EnableIPv6": false,
            "IPAM": { "Config": [{ "Subnet": membership.subnet }] },
            "Labels": { MEMBERSHIP_LABEL: json!(membership).to_string() },
            // The replicas of all apps are on it, and must not reach each other.
            "Options": {
                "com.docker.network.bridge.name": GATEWAY_NETWORK,
                "com.docker.network.bridge.enable_icc": "false",
            },
        });
        self.post("/networks/create", &network).await.map(drop)
    }

    /// As plain JSON, so that writing a specification back loses no field.
    pub(crate) async fn load(&self, path: &str) -> Result<Value, BackendError> {
        self.read(self.transport.exchange(Request::get(path), None)).await
    }

    pub(crate) async fn post(&self, path: &str, body: &Value) -> Result<Value, BackendError> {
        self.write(WRITE_TIMEOUT, self.transport.exchange(Request::post(path), Some(body))).await
    }

    pub(crate) async fn delete(&self, path: &str) -> Result<(), BackendError> {
        let request = Request::builder().method(Method::DELETE).uri(path);
        self.write(WRITE_TIMEOUT, self.transport.exchange(request, None).map(none_if_absent)).await.map(drop)
    }
}

/// `None` also for an empty one.
pub(crate) fn text(value: &Value) -> Option<String> {
    value.as_str().filter(|text| !text.is_empty()).map(str::to_owned)
}

pub(crate) fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn parse_state(info: &Value) -> SwarmState {
    match info["Swarm"]["LocalNodeState"].as_str() {
        Some("inactive") => SwarmState::Outside,
        Some("active") => SwarmState::Active,
        Some("error" | "locked") => SwarmState::Failed(text(&info["Swarm"]["Error"]).unwrap_or_default()),
        _ => SwarmState::Connecting,
    }
}

/// `None` for the manager, and for a worker that has not connected yet.
fn parse_worker(node: &Value) -> Option<Worker> {
    let worker = Worker { id: text(&node["ID"])?, address: node["Status"]["Addr"].as_str()?.parse().ok()? };
    (node["Spec"]["Role"] == "worker").then_some(worker)
}

fn parse_untagged(images: &Value, containers: &Value) -> Vec<UntaggedImage> {
    // Older versions of Docker list `<none>` as a name, and the containerd image store lists a digest as a tag.
    let names =
        |list: &Value| Vec::from_iter(items(list).filter_map(text).filter(|name| !name.starts_with('<')));
    let usage_by = |container: &Value| {
        if container["Labels"][REPLICA_OF].is_string() {
            ImageUsage::Replica
        } else {
            ImageUsage::OtherContainer
        }
    };
    let mut untagged = Vec::new();
    for image in items(images).filter(|image| names(&image["RepoTags"]).iter().all(|name| name.contains('@')))
    {
        let users = items(containers).filter(|container| container["ImageID"] == image["Id"]);
        let usage = users.map(usage_by).max().unwrap_or(ImageUsage::Unused);
        untagged.extend(
            names(&image["RepoDigests"]).into_iter().map(|reference| UntaggedImage { reference, usage }),
        );
    }
    untagged.sort();
    untagged
}

fn find_obstacle(info: &Value, is_member: bool) -> Option<String> {
    let version = info["ServerVersion"].as_str().unwrap_or_default();
    // Docker adds `+firewalld` to the name where that runs.
    let firewall = info["FirewallBackend"]["Driver"].as_str().unwrap_or_default();
    if version.split('.').next().and_then(|major| major.parse().ok()) < Some(MIN_MAJOR_VERSION) {
        Some(format!(
            "Docker {version} cannot forbid a service new privileges; install Docker {MIN_MAJOR_VERSION} or newer"
        ))
    } else if info["LiveRestoreEnabled"] == true {
        Some(
            "Docker has live-restore, which rules out a swarm; remove it from /etc/docker/daemon.json".into(),
        )
    } else if firewall.starts_with("nftables") {
        Some(
            "Docker has the firewall backend nftables, which rules out a swarm; remove firewall-backend from \
             /etc/docker/daemon.json"
                .into(),
        )
    } else if !is_member && parse_state(info) != SwarmState::Outside {
        Some("Docker is in a swarm that Hearth did not set up; `sudo docker swarm leave` ends that".into())
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use super::{ImageUsage, REPLICA_OF, find_obstacle, json, parse_untagged};

    #[test]
    fn lists_untagged_images_with_their_usage() {
        let images = json!([
            { "Id": "1", "RepoTags": [], "RepoDigests": ["web@sha256:1"] },
            { "Id": "2", "RepoTags": ["web@sha256:2"], "RepoDigests": ["web@sha256:2"] },
            { "Id": "3", "RepoTags": ["<none>:<none>"], "RepoDigests": ["web@sha256:3"] },
            { "Id": "tagged", "RepoTags": ["web:4"], "RepoDigests": ["web@sha256:4"] },
            { "Id": "built", "RepoTags": null, "RepoDigests": ["<none>@<none>"] },
        ]);
        let containers = json!([
            { "ImageID": "1", "Labels": { REPLICA_OF: "uid" } },
            { "ImageID": "1", "Labels": {} },
            { "ImageID": "2", "Labels": null },
        ]);
        let listed = parse_untagged(&images, &containers);
        assert_eq!(
            Vec::from_iter(listed.iter().map(|image| (image.reference.as_str(), image.usage))),
            [
                ("web@sha256:1", ImageUsage::Replica),
                ("web@sha256:2", ImageUsage::OtherContainer),
                ("web@sha256:3", ImageUsage::Unused),
            ]
        );
    }

    #[test]
    fn names_what_keeps_docker_from_swarm() {
        let obstacle = |version: &str, live_restore: bool, state: &str| {
            let swarm = json!({ "LocalNodeState": state });
            find_obstacle(
                &json!({ "ServerVersion": version, "LiveRestoreEnabled": live_restore, "Swarm": swarm }),
                false,
            )
        };
        assert_eq!(obstacle("26.1.5+dfsg1", false, "inactive"), None);
        assert!(obstacle("20.10.24+dfsg1", false, "inactive").unwrap().contains("new privileges"));
        assert!(obstacle("28.5.2", true, "inactive").unwrap().contains("live-restore"));
        assert!(obstacle("28.5.2", false, "active").unwrap().contains("did not set up"));
    }

    #[test]
    fn nftables_keeps_docker_from_swarm() {
        for (driver, is_obstacle) in [("iptables", false), ("nftables", true), ("nftables+firewalld", true)] {
            let info = json!({
                "ServerVersion": "29.0.0",
                "FirewallBackend": { "Driver": driver },
                "Swarm": { "LocalNodeState": "inactive" },
            });
            assert_eq!(find_obstacle(&info, false).is_some(), is_obstacle, "{driver}");
        }
    }
}
