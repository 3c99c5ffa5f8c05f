//! Describes the grants that a write would add to an App, and what the machine lacks for them.

use hearth_backends::Backends;
use hearth_controllers::apps::host_ports::check_port;
use hearth_controllers::storage::folder::find_folder;
use hearth_engine::controller::Unavailable;
use hearth_engine::{Object, Store};
use hearth_kinds::App;
use hearth_kinds::folder::STANDARD_FOLDERS;
use hearth_kinds::paths::split_reference;
use hearth_kinds::permissions::Permissions;
use hearth_kinds::placement::desired_node;
use hearth_meta::{Text, text};

fn permissions(app: Option<&Object>) -> Permissions {
    app.and_then(|app| Some(app.spec_of::<App>()?.permissions.clone())).unwrap_or_default()
}

pub(crate) fn sentences(old: Option<&Object>, new: &Object) -> Vec<Text> {
    let before = permissions(old).sentences();
    permissions(Some(new)).sentences().into_iter().filter(|sentence| !before.contains(sentence)).collect()
}

/// Only added grants are checked, so only admins learn about programs and devices of the machine.
pub(crate) async fn conflicts(
    store: &Store,
    find_backends: impl FnOnce(&str) -> Result<Backends, String>,
    old: Option<&Object>,
    new: &Object,
) -> Result<Vec<Text>, Unavailable> {
    let node = desired_node(&new.to_value()).to_owned();
    // On another machine, every grant is new.
    let old = old.filter(|old| desired_node(&old.to_value()) == node);
    if permissions(old) == permissions(Some(new)) {
        return Ok(Vec::new());
    }
    let backends = find_backends(&node).map_err(|why| Unavailable(Text::detail(why)))?;
    let (store, host, key) = (&store.on_node(&node), &*backends.host, new.key());
    let (old, mut added) = (permissions(old), permissions(Some(new)));
    added.ports.retain(|grant| !old.ports.contains(grant));
    added.devices.retain(|grant| old.devices.iter().all(|old| old.path != grant.path));
    added.folders.retain(|grant| !old.folders.contains(grant));
    let mut conflicts = Vec::new();
    for grant in &added.ports {
        conflicts.extend(check_port(store, host, grant, &key).await?.map(|problem| problem.message));
    }
    for grant in &added.devices {
        if host.find_devices(&grant.path).await.map_err(|error| Unavailable(Text::detail(error)))?.is_empty()
        {
            conflicts.push(text!(
                GrantedDeviceUnplugged,
                "Device {path} is not connected; the app gets it when you plug it in",
                path = grant.path
            ));
        }
    }
    for (name, _) in added.folders.iter().map(|grant| split_reference(&grant.folder)) {
        let is_standard = STANDARD_FOLDERS.iter().any(|standard| standard.name == name);
        if !is_standard && find_folder(store, &key.namespace, name).is_none() {
            conflicts.push(text!(
                GrantedFolderAbsent,
                "Folder {name} does not exist yet; the app is waiting for it"
            ));
        }
    }
    Ok(conflicts)
}
