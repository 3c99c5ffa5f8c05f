//! Hearth's own images and the server's container. They belong to no object, so no controller sees them.

use std::collections::{BTreeMap, HashMap};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use bollard::models::ContainerStateStatusEnum as Status;
use bollard::query_parameters::{InspectImageOptions, ListImagesOptionsBuilder};
use data_encoding::HEXLOWER;
use futures::FutureExt;
use hearth_backends::BackendError;
use serde::Serialize;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::client::{Docker, WRITE_TIMEOUT};
use crate::error::none_if_absent;
use crate::names::check_name;

mod image;

pub use image::LocalImage;

/// The label with [`ServerContainer::digest`].
const DIGEST_LABEL: &str = "hearth.dev/server-digest";

/// The settings of the server's container that vary. Its sandbox is fixed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ServerContainer {
    /// Also the name of its network.
    pub name: String,
    pub image_id: String,
    pub host_name: String,
    /// `UID:GID`.
    pub user: String,
    pub env: BTreeMap<String, String>,
    /// Directories of the host, each mounted at its own path.
    pub writable: Vec<PathBuf>,
    pub read_only: Vec<PathBuf>,
    /// Addresses of the host that lead to the same port in the container.
    pub published: Vec<SocketAddr>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObservedServer {
    /// The digest of the settings that it was created with; `None` for somebody else's container of that name.
    pub digest: Option<String>,
    pub state: ServerState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServerState {
    Running,
    /// It has exited, and Docker will start it again.
    Restarting,
    /// A user has stopped or paused it.
    Stopped,
    /// It was never started, or Docker could not start it and does not try again.
    NotStarted,
    Removing,
}

impl ServerContainer {
    pub fn digest(&self) -> String {
        HEXLOWER.encode(&Sha256::digest(json!(self).to_string()))
    }

    fn body(&self) -> Value {
        let bind = |path: &PathBuf, read_only: bool| json!({ "Type": "bind", "Source": path, "Target": path, "ReadOnly": read_only });
        let mut mounts = Vec::from_iter(self.writable.iter().map(|path| bind(path, false)));
        mounts.extend(self.read_only.iter().map(|path| bind(path, true)));
        let (mut exposed, mut bindings) = (json!({}), json!({}));
        for address in &self.published {
            let port = format!("{}/tcp", address.port());
            exposed[&port] = json!({});
            bindings[&port] = json!([{ "HostIp": address.ip(), "HostPort": address.port().to_string() }]);
        }
        json!({
            "Image": self.image_id,
            "Hostname": self.host_name,
            "User": self.user,
            "Env": Vec::from_iter(self.env.iter().map(|(name, value)| format!("{name}={value}"))),
            "Labels": { DIGEST_LABEL: self.digest() },
            "ExposedPorts": exposed,
            "HostConfig": {
                "CapDrop": ["ALL"],
                "SecurityOpt": ["no-new-privileges"],
                "ReadonlyRootfs": true,
                "PidsLimit": 1024,
                // With remapped IDs, it could open neither its data nor the agent's sockets.
                "UsernsMode": "host",
                "Tmpfs": { "/tmp": "size=64m,mode=1777" },
                "Mounts": mounts,
                "NetworkMode": self.name,
                "PortBindings": bindings,
                // With "unless-stopped", Docker 20.10 leaves the container stopped after its own crash.
                "RestartPolicy": { "Name": "always" },
                "LogConfig": { "Type": "json-file", "Config": { "max-size": "10m", "max-file": "3" } },
            },
        })
    }
}

impl Docker {
    pub async fn find_server(&self, name: &str) -> Result<Option<ObservedServer>, BackendError> {
        let Some(response) = self.find_container(name).await? else { return Ok(None) };
        let digest = response.config.and_then(|config| config.labels?.remove(DIGEST_LABEL));
        let state = response.state.unwrap_or_default();
        let has_error = state.error.is_some_and(|error| !error.is_empty());
        let state = match state.status {
            Some(Status::RUNNING) => ServerState::Running,
            Some(Status::RESTARTING) => ServerState::Restarting,
            Some(Status::EXITED | Status::PAUSED) if !has_error => ServerState::Stopped,
            Some(Status::REMOVING | Status::DEAD) => ServerState::Removing,
            _ => ServerState::NotStarted,
        };
        Ok(Some(ObservedServer { digest, state }))
    }

    /// Creates the container, and its network if that is absent.
    pub async fn create_server(&self, container: &ServerContainer) -> Result<(), BackendError> {
        let name = check_name(&container.name)?;
        let network = json!({ "Name": name, "Driver": "bridge", "CheckDuplicate": true });
        let creation = self.transport.post("/networks/create", network.to_string().into());
        match self.write(WRITE_TIMEOUT, creation).await {
            Err(BackendError::Conflict(message)) if message.contains("already exists") => {}
            created => drop(created?),
        }
        let path = format!("/containers/create?name={name}");
        self.write(WRITE_TIMEOUT, self.transport.post(&path, container.body().to_string().into()))
            .await
            .map(drop)
    }

    /// One request, because a container that the agent had only stopped would count as stopped by a user.
    pub async fn restart_server(&self, name: &str, grace: Duration) -> Result<(), BackendError> {
        let path = format!("/containers/{}/restart?t={}", check_name(name)?, grace.as_secs());
        self.write(WRITE_TIMEOUT, self.transport.post(&path, bytes::Bytes::new())).await.map(drop)
    }

    /// `None` if the image is absent.
    pub async fn find_image_labels(&self, id: &str) -> Result<Option<HashMap<String, String>>, BackendError> {
        let image =
            self.read(self.api.inspect_image(id, None::<InspectImageOptions>).map(none_if_absent)).await?;
        Ok(image.map(|image| image.config.and_then(|config| config.labels).unwrap_or_default()))
    }

    /// The ids of the images with a label, given as `NAME=VALUE`.
    pub async fn list_images_with(&self, label: &str) -> Result<Vec<String>, BackendError> {
        let options =
            ListImagesOptionsBuilder::default().filters(&HashMap::from([("label", vec![label])])).build();
        Ok(self.read(self.api.list_images(Some(options))).await?.into_iter().map(|image| image.id).collect())
    }
}
