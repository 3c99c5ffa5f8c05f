//! Sends the containers that the controllers created on a fake machine through the Docker gate, which must refuse none.

use std::sync::Arc;

use async_trait::async_trait;
use axum::http::{StatusCode, Uri};
use axum::{Json, Router};
use hearth_backends::Containers;
use hearth_backends::containers::NewContainer;
use hearth_docker::Docker;
use hearth_engine::Store;
use hearth_gate::{
    Declarations, DeclaredBind, DeclaredContainer, DeclaredNetwork, Gate, GateError, Rule, Settings, Source,
};
use hearth_kinds::network::Subnet;
use hearth_kinds::{Container, Network};
use hearth_meta::labels::{OWNER_UID, UID};
use serde_json::json;
use tokio::net::UnixListener;
use tokio::sync::mpsc::UnboundedReceiver;

/// Returns how many containers passed.
pub(crate) async fn replay(store: &Store, mut creations: UnboundedReceiver<NewContainer>) -> usize {
    let mut latest = std::collections::BTreeMap::new();
    while let Ok(new) = creations.try_recv() {
        latest.insert(new.name.clone(), new);
    }
    for new in latest.values_mut() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name: &str| format!("{}/{}", folder.path().display(), name.trim_start_matches('/'));
        for mount in &mut new.mounts {
            mount.host_path = path(&mount.host_path);
            std::fs::create_dir_all(&mount.host_path).unwrap();
        }
        let docker = axum::serve(UnixListener::bind(path("docker")).unwrap(), accepting_docker(new));
        let settings = Settings {
            docker: path("docker").into(),
            bind_roots: vec![folder.path().into()],
            reserved_ports: vec![8420],
        };
        let gate = Gate::new(settings, Arc::new(Stored { store: store.clone(), new: new.clone() }));
        let backend = Docker::connect(&path("gate")).unwrap();
        tokio::select! {
            _ = docker => panic!("Docker stopped"),
            () = gate.serve(UnixListener::bind(path("gate")).unwrap()) => panic!("the gate stopped"),
            created = backend.create(new) => assert!(created.is_ok(), "{}: {created:?}", new.name),
        }
    }
    latest.len()
}

/// One answer serves for the ping, the image and the new container.
fn accepting_docker(new: &NewContainer) -> Router {
    let answer = json!({ "Id": new.image_id, "RepoDigests": [new.image_reference], "Warnings": [] });
    Router::new().fallback(|uri: Uri| async move {
        let status = if uri.path().contains("/networks/") { StatusCode::NOT_FOUND } else { StatusCode::OK };
        (status, [("api-version", "1.41")], Json(answer))
    })
}

/// The stored spec. Only the paths on the host are taken from the request.
struct Stored {
    store: Store,
    new: NewContainer,
}

#[async_trait]
impl Declarations for Stored {
    fn is_app_container(&self, _: &str) -> bool {
        false
    }

    fn run_command(
        &self,
        _: String,
        _: hearth_backends::commands::Command,
        _: hearth_gate::Connection,
    ) -> hearth_gate::Running {
        unreachable!("no container of this test runs commands")
    }

    async fn prepare_stop(&self, _: &str) {}

    async fn container(&self, _: &str) -> Result<DeclaredContainer, GateError> {
        let uid = self.new.labels[UID].clone();
        let Container { metadata, mut spec, .. } = self.store.by_uid(&uid).unwrap().typed().unwrap();
        for link in &mut spec.networks {
            link.name = match link.target(metadata.namespace.as_deref().unwrap()) {
                ("system", name) => format!("hearth-system_{name}"),
                (namespace, name) => format!("hearth_{namespace}_{name}"),
            };
        }
        let volumes = spec.mounts.iter().map(|mount| (&mount.path, mount.read_only));
        let folders = spec.folders.iter().map(|mount| (&mount.path, mount.read_only));
        let targets = volumes.chain(folders).chain(spec.files.iter().map(|file| (&file.path, true)));
        let binds = targets.zip(&self.new.mounts).map(|((target, read_only), mount)| DeclaredBind {
            source: Source::Directory(mount.host_path.clone()),
            target: target.clone(),
            read_only,
        });
        let children = self.store.dependents(&self.new.labels[OWNER_UID]);
        let networks = children.iter().filter_map(|child| child.spec_of::<Network>());
        let subnets = networks.filter_map(|network| network.subnet.as_ref()?.parse().ok());
        let gateways = subnets.map(Subnet::gateway).collect();
        Ok(DeclaredContainer { uid, binds: binds.collect(), spec, device_groups: Vec::new(), gateways })
    }

    async fn ensure_mapped(&self, _: &[String], _: &[String]) -> Result<Option<Vec<String>>, GateError> {
        Ok(None)
    }

    async fn network(&self, name: &str) -> Result<DeclaredNetwork, GateError> {
        Err(Rule::Undeclared.refuse(name))
    }

    fn images(&self) -> Vec<String> {
        Vec::new()
    }

    fn lineage(&self) -> Option<String> {
        Some(self.store.lineage().to_owned())
    }

    fn is_managed_name(&self, _: &str) -> bool {
        true
    }

    fn check_server(&self) -> Result<(), GateError> {
        Ok(())
    }

    async fn report(&self, _: Rule, _: &str) {}
}
