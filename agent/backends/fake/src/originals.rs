//! [`OtherContainers`] and [`OtherFiles`] of the fake machine: apps that run beside Hearth.

use std::collections::BTreeMap;
use std::path::Path;

use async_trait::async_trait;
use hearth_backends::other_containers::{Connections, OtherContainer, neighbours};
use hearth_backends::other_files::{Installation, OtherPath, ResolvedPath};
use hearth_backends::snapshots::CopyProgress;
use hearth_backends::volumes::DataDir;
use hearth_backends::{BackendError, Op, OtherContainers, OtherFiles};
use hearth_kinds::import::{OriginalContainer, overlaps};
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::machine::Machine;

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Originals {
    /// By source.
    pub containers: BTreeMap<String, Vec<OtherContainer>>,
    /// By source.
    pub installations: BTreeMap<String, Installation>,
    pub paths: BTreeMap<String, OtherPath>,
    /// The data outside a container's volumes: texts by path, by the container's name.
    pub layers: BTreeMap<String, BTreeMap<String, String>>,
    /// The paths that are links, with where they lead.
    pub links: BTreeMap<String, String>,
    /// The path that each data directory was copied from, and whether a container could write to it meanwhile.
    pub copies: BTreeMap<String, (String, bool)>,
}

impl Originals {
    fn users(&self, path: &str) -> impl Iterator<Item = (&String, OriginalContainer)> {
        let all = self.containers.iter().flat_map(|(source, all)| all.iter().map(move |it| (source, it)));
        let is_nested = move |own: &str| Path::new(own).starts_with(path) || Path::new(path).starts_with(own);
        let users = all.filter(move |(_, container)| container.mounted_paths().any(is_nested));
        users.map(|(source, container)| (source, container.state())).filter(|(_, state)| state.running)
    }

    fn containers_mut(&mut self, source: &str) -> impl Iterator<Item = &mut OtherContainer> {
        self.containers.iter_mut().filter(move |(own, _)| overlaps(source, own)).flat_map(|(_, all)| all)
    }

    /// A running program listens on every port.
    fn connections(&self, source: &str) -> Connections {
        let (mut own, mut others, mut open_ports) = (Vec::new(), Vec::new(), BTreeMap::new());
        for (its_source, containers) in &self.containers {
            for found in containers {
                let state = found.state();
                if overlaps(source, its_source) {
                    own.push(found.container.clone());
                    if state.running {
                        open_ports.insert(state.name, neighbours::tcp_ports(&found.container));
                    }
                } else if state.running {
                    others.push(found.container.clone());
                }
            }
        }
        Connections { neighbours: neighbours::find(&own, &others), open_ports }
    }
}

fn set_state(OtherContainer { container, .. }: &mut OtherContainer, restart: &str, is_running: bool) {
    container["HostConfig"]["RestartPolicy"] = json!({ "Name": restart });
    container["State"]["Running"] = is_running.into();
}

impl Machine {
    pub fn change_originals<T>(&self, change: impl FnOnce(&mut Originals) -> T) -> T {
        self.update(|state| change(&mut state.originals))
    }
}

#[async_trait]
impl OtherContainers for Machine {
    async fn list(&self) -> Result<Vec<String>, BackendError> {
        self.call(Op::ListOtherContainers, "", |state| {
            Ok(state.originals.containers.keys().cloned().collect())
        })
        .await
    }

    async fn inspect(&self, source: &str) -> Result<Vec<OtherContainer>, BackendError> {
        let find = |originals: &Originals| -> Vec<OtherContainer> {
            let own = originals.containers.iter().filter(|(own, _)| overlaps(source, own));
            own.flat_map(|(_, all)| all.clone()).collect()
        };
        self.call(Op::InspectOtherContainers, source, |state| Ok(find(&state.originals))).await
    }

    async fn find_users(&self, source: &str, path: &str) -> Result<Vec<String>, BackendError> {
        self.call(Op::FindOtherUsers, source, |state| {
            let others = state.originals.users(path).filter(|(own, _)| !overlaps(source, own));
            Ok(others.map(|(_, it)| it.name).collect())
        })
        .await
    }

    async fn find_connections(&self, source: &str) -> Result<Connections, BackendError> {
        self.call(Op::FindOtherConnections, source, |state| Ok(state.originals.connections(source))).await
    }

    async fn stop(&self, source: &str) -> Result<(), BackendError> {
        self.call(Op::StopOtherContainers, source, |state| {
            state.originals.containers_mut(source).for_each(|it| set_state(it, "no", false));
            Ok(())
        })
        .await
    }

    async fn resume(&self, source: &str, before: &[OriginalContainer]) -> Result<(), BackendError> {
        self.call(Op::ResumeOtherContainers, source, |state| {
            for container in state.originals.containers_mut(source) {
                if let Some(before) = before.iter().find(|before| before.name == container.state().name) {
                    set_state(container, &before.restart, before.running);
                }
            }
            Ok(())
        })
        .await
    }
}

#[async_trait]
impl OtherFiles for Machine {
    async fn list(&self) -> Result<Vec<String>, BackendError> {
        self.call(Op::ListInstallations, "", |state| {
            Ok(state.originals.installations.keys().cloned().collect())
        })
        .await
    }

    async fn read(&self, source: &str) -> Result<Installation, BackendError> {
        let missing = || BackendError::NotFound(format!("{source} is no installed app"));
        self.call(Op::ReadInstallation, source, |state| {
            state.originals.installations.get(source).cloned().ok_or_else(missing)
        })
        .await
    }

    async fn resolve(&self, path: &str, folders: &[String]) -> Result<ResolvedPath, BackendError> {
        let is_in_folder = folders.iter().any(|folder| Path::new(path).starts_with(folder));
        self.call(Op::ResolveOtherPath, path, |state| {
            Ok(match state.originals.links.get(path) {
                Some(_) if is_in_folder => ResolvedPath::UntrustedLink(path.into()),
                target => ResolvedPath::Path(target.map_or(path, String::as_str).into()),
            })
        })
        .await
    }

    async fn inspect(&self, source: &str, path: &str) -> Result<OtherPath, BackendError> {
        let find = |originals: &Originals| match originals.links.contains_key(path) {
            true => OtherPath::Unusable("is a link".into()),
            false => originals.paths.get(path).cloned().unwrap_or(OtherPath::Absent),
        };
        self.call(Op::InspectOtherPath, source, |state| Ok(find(&state.originals))).await
    }

    async fn copy(
        &self,
        _: &str,
        path: &str,
        data_dir: &DataDir,
    ) -> Result<Option<CopyProgress>, BackendError> {
        self.call(Op::CopyOtherPath, &data_dir.to_string(), |state| {
            if state.disk.find(data_dir).is_none() || !state.originals.paths.contains_key(path) {
                return Err(BackendError::NotFound(format!("{path} or {data_dir} does not exist")));
            }
            let is_in_use = state.originals.users(path).next().is_some();
            state.originals.copies.entry(data_dir.to_string()).or_insert((path.to_owned(), is_in_use));
            Ok(None)
        })
        .await
    }
}
