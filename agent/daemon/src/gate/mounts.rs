//! Finds what a Container mounts. Paths come from the agent's backends and the disk, never from a status.

use hearth_backends::folders::{FolderRef, FolderState};
use hearth_backends::volumes::{DataDir, DataDirState};
use hearth_controllers::storage::folder::find_folder;
use hearth_engine::{Key, Object};
use hearth_gate::{DeclaredBind, GateError, Rule, Source};
use hearth_kinds::paths::split_reference;
use hearth_kinds::{ContainerSpec, Volume};
use hearth_meta::labels::OWNER_UID;

use super::{gate_error, proxy};
use crate::Agent;

pub(super) async fn resolve(
    agent: &Agent,
    container: &Object,
    spec: &ContainerSpec,
) -> Result<Vec<DeclaredBind>, GateError> {
    let mut binds = Vec::new();
    let mut add = |source, target: &str, read_only| {
        binds.push(DeclaredBind { source, target: target.into(), read_only })
    };
    for mount in &spec.mounts {
        add(data_directory(agent, container, &mount.volume).await?, &mount.path, mount.read_only);
    }
    for mount in &spec.folders {
        add(folder(agent, container, &mount.folder).await?, &mount.path, mount.read_only);
    }
    for file in &spec.files {
        add(mounted_files(agent, container)?, &file.path, true);
    }
    Ok(binds)
}

/// The backend follows no link, and reports a directory inside another data directory as unsafe.
async fn data_directory(agent: &Agent, container: &Object, name: &str) -> Result<Source, GateError> {
    let object = agent.store.get(&Key::of::<Volume>(container.key().namespace, name));
    let object = object.ok_or_else(|| Rule::Undeclared.refuse(format!("Volume {name} is not declared")))?;
    let spec = object.typed::<Volume>().map_err(|why| GateError::Unavailable(why.into()))?.spec;
    Rule::Forbidden.require((spec.instance == proxy::INSTANCE) == proxy::is_proxy(container), || {
        format!("Volume {name}: the proxy shares no directory with another container")
    })?;
    let data_dir = DataDir { instance: spec.instance, path: spec.path };
    match agent.backends.volumes.inspect(&data_dir).await.map_err(gate_error)? {
        DataDirState::Present(found) if found.marker.as_deref() == Some(object.uid()) => {
            Ok(Source::Directory(found.host_path))
        }
        DataDirState::Unsafe(problem) => Err(Rule::Forbidden.refuse(format!("Volume {name}: {problem}"))),
        _ => Err(GateError::NotFound(format!("the data directory of Volume {name} is missing"))),
    }
}

async fn folder(agent: &Agent, container: &Object, reference: &str) -> Result<Source, GateError> {
    let (name, subfolder) = split_reference(reference);
    let object = find_folder(&agent.store, &container.key().namespace, name);
    let object = object.ok_or_else(|| Rule::Undeclared.refuse(format!("Folder {name} is not declared")))?;
    let path = object.spec()["path"].as_str().map(str::to_owned);
    let folder = FolderRef { namespace: object.key().namespace, name: name.into(), path };
    let observed = agent.backends.folders.inspect(&folder, &[].into()).await.map_err(gate_error)?;
    match observed.state {
        FolderState::Present { .. } if observed.mounts.get(subfolder) == Some(&true) => {
            Ok(Source::Directory(agent.backends.folders.mount_path(&folder, subfolder)))
        }
        FolderState::Unapproved(problem) => Err(Rule::Unapproved.refuse(problem)),
        FolderState::Unsafe(problem) => Err(Rule::Forbidden.refuse(problem)),
        _ => Err(GateError::NotFound(format!("folder {reference} is not mounted"))),
    }
}

fn mounted_files(agent: &Agent, container: &Object) -> Result<Source, GateError> {
    let label = container.metadata.labels.as_ref().and_then(|labels| labels.get(OWNER_UID));
    let instance = label.map_or(container.uid(), String::as_str);
    // With a slash it could lead into a data directory, where an app can swap files for links.
    let is_name = !instance.is_empty() && !instance.contains(['/', '.']);
    Rule::Forbidden.require(is_name, || format!("{instance:?} is not the UID of an owner"))?;
    let directory = agent.config.instances_dir().join(instance).join("given").join(container.name());
    Ok(Source::FileIn(directory.display().to_string()))
}
