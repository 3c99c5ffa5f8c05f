//! [`WritableLayers`] of the fake machine. A file is data unless it is in one of a few system directories.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;
use hearth_backends::snapshots::Creation;
use hearth_backends::volumes::DataDir;
use hearth_backends::writable_layers::{LayerRestore, LayerState, MAX_PATHS, SavedLayer, WritableLayers};
use hearth_backends::{BackendError, Op};
use hearth_kinds::container::OutsidePath;
use hearth_meta::labels;
use serde::{Deserialize, Serialize};

use crate::containers::check_name;
use crate::containers::record::Container;
use crate::machine::Machine;
use crate::state::State;
use crate::volumes::{Node, ROOT, check_instance, parse_host_path};

const IGNORED: [&str; 5] = ["/etc/", "/run/", "/tmp/", "/var/cache/", "/var/log/"];

/// Texts by their paths in a container.
pub(crate) type Files = BTreeMap<String, String>;

/// The saved files of the services, by instance and service.
pub(crate) type SavedLayers = BTreeMap<String, BTreeMap<String, Store>>;

#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Store {
    /// With the ID of the container that they were saved from.
    pending: Option<(String, Files)>,
    trial: Option<Files>,
    aside: Vec<Files>,
}

/// The instance and the name of a container's service.
fn service_of(container: &Container) -> Option<(String, String)> {
    let label = |name: &str| container.settings.labels.get(name).cloned();
    label(labels::UID).filter(|_| label(labels::TYPE).as_deref() != Some("Job"))?;
    label(labels::OWNER_UID).zip(label(labels::SERVICE))
}

fn data_of(container: &Container) -> Files {
    let mut files = container.layer.clone();
    files.retain(|path, _| !IGNORED.iter().any(|prefix| path.starts_with(prefix)));
    files
}

/// The host path and the path in the container of the mount that holds a file, and the file's path in it.
fn find_mount<'a>(container: &'a Container, path: &'a str) -> Option<(&'a str, &'a str, &'a str)> {
    let mounts = container.settings.mounts.iter().filter_map(|(host_path, mount, _)| {
        Some((host_path.as_str(), mount.as_str(), path.strip_prefix(mount.as_str())?.strip_prefix('/')?))
    });
    mounts.max_by_key(|(_, mount, _)| mount.len())
}

fn list(state: &State, instance: &str) -> Vec<SavedLayer> {
    let mut saved = Vec::new();
    for (service, store) in state.saved_layers.get(instance).into_iter().flatten() {
        let names = (1..=store.aside.len()).map(|number| format!("aside-{number}"));
        let names = names.chain(store.pending.as_ref().map(|_| "pending".into()));
        saved.extend(names.chain(store.trial.as_ref().map(|_| "trial".into())).map(|name| SavedLayer {
            service: service.clone(),
            host_path: format!("{ROOT}/{instance}/outside/{service}/{name}/files"),
            is_set_aside: name.starts_with("aside"),
        }));
    }
    saved
}

/// Returns whether every file has found a place.
fn deliver(state: &mut State, (name, instance): (&str, &str), files: &Files, request: &LayerRestore) -> bool {
    let Some(mut container) = state.containers.get(name).cloned() else { return false };
    let (mounts, mut is_complete) = (container.clone(), true);
    for (path, text) in files {
        let Some((_, mount, inside)) = find_mount(&mounts, path) else {
            is_complete &= !container.settings.read_only_root;
            container.layer.extend((!mounts.settings.read_only_root).then(|| (path.clone(), text.clone())));
            continue;
        };
        let data_dir =
            request.data_dirs.get(mount).map(|it| DataDir { instance: instance.into(), path: it.clone() });
        is_complete &= match data_dir.and_then(|data_dir| state.disk.find_mut(&data_dir)) {
            Some(Node::Directory { files, .. }) => {
                files.entry(inside.into()).or_insert_with(|| text.clone()) == text
            }
            _ => false,
        };
    }
    state.containers.insert(name.to_owned(), container);
    is_complete
}

fn restore(state: &mut State, request: &LayerRestore) -> Option<()> {
    let container = state.container(&request.id)?.clone();
    let ((instance, service), is_new) = (service_of(&container)?, container.run.started_at.is_none());
    let mut store = state.saved_layers.get(&instance)?.get(&service)?.clone();
    let uses_data_dir = |files: &Files| {
        let mut mounts = files.keys().filter_map(|path| find_mount(&container, path));
        mounts.any(|(_, mount, _)| request.data_dirs.contains_key(mount))
    };
    let target = (container.name.as_str(), instance.as_str());
    match store.trial.take() {
        Some(files) if is_new && !uses_data_dir(&files) => {
            store.aside.extend((!deliver(state, target, &files, request)).then_some(files));
        }
        files => store.trial = files.filter(|_| request.is_on_trial),
    }
    if let Some((_, files)) = store.pending.take().filter(|(source, _)| *source != container.id) {
        if !is_new || !deliver(state, target, &files, request) {
            store.aside.push(files);
        } else if request.is_on_trial && uses_data_dir(&files) {
            store.trial = Some(files);
        }
    }
    state.saved_layers.get_mut(&instance)?.insert(service, store);
    Some(())
}

fn save(state: &mut State, id: &str) -> Option<()> {
    let container = state.container(id)?.clone();
    let (instance, service) = service_of(&container)?;
    let store = state.saved_layers.entry(instance).or_default().entry(service).or_default();
    if store.pending.is_none() || container.run.started_at.is_some() {
        let older = store.pending.replace((container.id.clone(), data_of(&container)));
        store.aside.extend(older.filter(|(source, _)| *source != container.id).map(|(_, files)| files));
    }
    Some(())
}

#[async_trait]
impl WritableLayers for Machine {
    async fn inspect_layer(
        &self,
        id: &str,
        _ready_at: &[i64],
        _must_scan: bool,
    ) -> Result<LayerState, BackendError> {
        check_name(id)?;
        self.call(Op::InspectLayer, id, |state| {
            let Some((container, (instance, _))) =
                state.container(id).and_then(|it| Some((it, service_of(it)?)))
            else {
                return Ok(LayerState { paths: Some(Vec::new()), saved: Vec::new() });
            };
            let locate = |file: String| match file.match_indices('/').nth(1) {
                Some((end, _)) => OutsidePath { path: file[..end].to_owned(), is_directory: true },
                None => OutsidePath { path: file, is_directory: false },
            };
            let paths = BTreeSet::from_iter(data_of(container).into_keys().map(locate));
            Ok(LayerState {
                paths: Some(paths.into_iter().take(MAX_PATHS).collect()),
                saved: list(state, &instance),
            })
        })
        .await
    }

    async fn list_saved_layers(&self, instance: &str) -> Result<Vec<SavedLayer>, BackendError> {
        check_instance(instance)?;
        self.call(Op::ListSavedLayers, instance, |state| Ok(list(state, instance))).await
    }

    async fn save_layer(&self, id: &str, _ready_at: &[i64]) -> Result<Creation, BackendError> {
        check_name(id)?;
        let delivery = self.begin_call(Op::SaveLayer).await?;
        // A container without data causes no write.
        if self.read_state(|state| state.container(id).is_some_and(|it| !data_of(it).is_empty())) {
            self.update(|state| {
                state.count_write(Op::SaveLayer, &state.container_name(id).unwrap_or_default());
                save(state, id)
            });
        }
        self.deliver(delivery, Ok(Creation::Complete)).await
    }

    async fn import_layer(
        &self,
        _source: &str,
        container: &str,
        instance: &str,
        service: &str,
    ) -> Result<Creation, BackendError> {
        check_instance(instance).and(check_instance(service))?;
        self.call(Op::ImportLayer, container, |state| {
            if let Some(files) = state.originals.layers.get(container).cloned() {
                let store = state.saved_layers.entry(instance.into()).or_default();
                store.entry(service.into()).or_default().pending = Some((container.into(), files));
            }
            Ok(Creation::Complete)
        })
        .await
    }

    async fn restore_layer(&self, request: &LayerRestore) -> Result<Creation, BackendError> {
        check_name(&request.id)?;
        self.call(Op::RestoreLayer, &request.id, |state| {
            restore(state, request);
            Ok(Creation::Complete)
        })
        .await
    }
}

/// Files as the program in a container sees them.
impl Machine {
    /// Writes to the data directory that is mounted at the path, or else to the container's writable layer.
    pub fn write_in_container(&self, name: &str, path: &str, text: &str) {
        self.update(|state| {
            let mounted = find_mount(state.containers.get(name)?, path)
                .map(|(host_path, _, inside)| (parse_host_path(host_path), inside.to_owned()));
            match mounted {
                None => state.containers.get_mut(name)?.layer.insert(path.into(), text.into()),
                Some((data_dir, inside)) => match state.disk.find_mut(&data_dir?)? {
                    Node::Directory { files, .. } => files.insert(inside, text.into()),
                    Node::Link | Node::File => None,
                },
            }
        });
    }

    pub fn read_in_container(&self, name: &str, path: &str) -> Option<String> {
        self.read_state(|state| {
            let container = state.containers.get(name)?;
            let Some((host_path, _, inside)) = find_mount(container, path) else {
                return container.layer.get(path).cloned();
            };
            match state.disk.find(&parse_host_path(host_path)?)? {
                Node::Directory { files, .. } => files.get(inside).cloned(),
                Node::Link | Node::File => None,
            }
        })
    }
}
