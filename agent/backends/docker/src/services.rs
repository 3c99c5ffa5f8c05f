//! [`Services`] of Docker. They need Docker's own socket, so in split mode the agent runs them.

mod observe;
mod render;

use std::net::Ipv4Addr;

use async_trait::async_trait;
use base64::prelude::{BASE64_STANDARD, Engine};
use hearth_backends::services::{NewService, ObservedService};
use hearth_backends::{BackendError, Services};
use hearth_meta::labels::{REPLICA_PORT, UID};
use http::Request;
use serde_json::{Value, json};

use crate::client::{Docker, WRITE_TIMEOUT};
use crate::names::check_name;
use crate::registry::docker_credentials;
use crate::swarm::{GATEWAY_NETWORK, items, text};

/// Differs with each of Hearth's writes. So if the previous specification has the same, somebody else wrote this one.
const SERIAL_LABEL: &str = "hearth.dev/serial";
const NOTE_LABEL: &str = "hearth.dev/note";

#[async_trait]
impl Services for Docker {
    async fn list(&self) -> Result<Vec<ObservedService>, BackendError> {
        if !self.is_manager().await? {
            return Ok(Vec::new());
        }
        let services = self.load_labelled("services", UID).await?;
        let (tasks, nodes) = (self.load("/tasks").await?, self.load("/nodes").await?);
        let secrets = self.load_labelled("secrets", UID).await?;
        let mut observed =
            Vec::from_iter(services.iter().map(|it| observe::parse_service(it, &tasks, &nodes)));
        observe::add_leftovers(&mut observed, &secrets);
        Ok(observed)
    }

    async fn apply(&self, service: &NewService) -> Result<(), BackendError> {
        if !self.is_manager().await? {
            return Err(BackendError::NotFound("this machine does not manage Hearth's swarm".into()));
        }
        self.remove_unused_ingress().await?;
        let mut unused = self.load_parts("secrets", service.uid()).await?;
        let mut secrets = Vec::new();
        for (index, file) in service.files.files.iter().enumerate() {
            let name = format!("{:.36}-{:.16}-{index}", service.uid(), render::short_hash(service.hash()));
            let secret = match unused.iter().position(|secret| secret["Spec"]["Name"] == name) {
                Some(index) => unused.swap_remove(index),
                None => {
                    let data = BASE64_STANDARD.encode(&file.bytes);
                    self.post(
                        "/secrets/create",
                        &json!({ "Name": name, "Labels": service.labels, "Data": data }),
                    )
                    .await?
                }
            };
            secrets.push((id_of(&secret), name));
        }
        let existing = self.load_parts("services", service.uid()).await?.pop();
        let mut spec = render::specification(service, &secrets);
        spec["Labels"][SERIAL_LABEL] = existing.as_ref().map_or("0".into(), version_of).into();
        let mut request = Request::post(existing.as_ref().map_or("/services/create".into(), update_path));
        if let Some(credentials) = docker_credentials(&service.image, service.credentials.as_ref()) {
            request =
                request.header("x-registry-auth", BASE64_STANDARD.encode(json!(credentials).to_string()));
        }
        self.write(WRITE_TIMEOUT, self.transport.exchange(request, Some(&spec))).await?;
        self.delete_all("secrets", &unused).await
    }

    async fn scale(&self, uid: &str, replicas: i32, note: &str) -> Result<(), BackendError> {
        let service = self.load_parts("services", uid).await?.pop();
        let service = service.ok_or_else(|| BackendError::NotFound("the service does not exist".into()))?;
        let mut spec = service["Spec"].clone();
        if !observe::is_edited(&service) {
            spec["Labels"][SERIAL_LABEL] = version_of(&service).into();
        } else if replicas > 0 {
            return Err(BackendError::Conflict("the service was changed outside Hearth".into()));
        }
        spec["Labels"][NOTE_LABEL] = note.into();
        spec["Mode"] = json!({ "Replicated": { "Replicas": replicas } });
        self.post(&update_path(&service), &spec).await.map(drop)
    }

    async fn remove(&self, uid: &str) -> Result<(), BackendError> {
        for kind in ["services", "secrets"] {
            self.delete_all(kind, &self.load_parts(kind, uid).await?).await?;
        }
        Ok(())
    }

    async fn find_replica(&self, id: &str, port: u16) -> Result<Option<Ipv4Addr>, BackendError> {
        let labels =
            self.find_container(id).await?.and_then(|found| found.config?.labels).unwrap_or_default();
        if labels.get(REPLICA_PORT) != Some(&port.to_string()) {
            return Ok(None);
        }
        // The inspection of a container leaves this network out.
        let network = self.load(&format!("/networks/{GATEWAY_NETWORK}")).await?;
        Ok(network["Containers"][id]["IPv4Address"]
            .as_str()
            .and_then(|it| it.split('/').next()?.parse().ok()))
    }

    async fn is_listening(&self, id: &str, port: u16) -> Result<bool, BackendError> {
        let Some(address) = self.find_replica(id, port).await? else { return Ok(false) };
        Ok(crate::probes::accepts(address, port).await)
    }
}

impl Docker {
    /// A crash while the swarm was created leaves that network behind. Before the first service, nothing can use it.
    async fn remove_unused_ingress(&self) -> Result<(), BackendError> {
        let services = self.load("/services").await?;
        if items(&services).next().is_some() {
            return Ok(());
        }
        match self.delete("/networks/ingress").await {
            Err(error @ BackendError::Unavailable(_)) => Err(error),
            // A refusal must not keep the app from running.
            _ => Ok(()),
        }
    }

    async fn load_labelled(&self, kind: &str, label: &str) -> Result<Vec<Value>, BackendError> {
        let filters = json!({ "label": [label] }).to_string();
        let filters = String::from_iter(form_urlencoded::byte_serialize(filters.as_bytes()));
        Ok(items(&self.load(&format!("/{kind}?filters={filters}")).await?).cloned().collect())
    }

    /// The services or the secrets of one Container.
    async fn load_parts(&self, kind: &str, uid: &str) -> Result<Vec<Value>, BackendError> {
        self.load_labelled(kind, &format!("{UID}={}", check_name(uid)?)).await
    }

    async fn delete_all(&self, kind: &str, parts: &[Value]) -> Result<(), BackendError> {
        for part in parts {
            self.delete(&format!("/{kind}/{}", id_of(part))).await?;
        }
        Ok(())
    }
}

fn id_of(part: &Value) -> String {
    text(&part["ID"]).or_else(|| text(&part["Id"])).unwrap_or_default()
}

fn version_of(service: &Value) -> String {
    service["Version"]["Index"].to_string()
}

fn update_path(service: &Value) -> String {
    format!("/services/{}/update?version={}", id_of(service), version_of(service))
}
