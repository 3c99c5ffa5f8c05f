//! Admission checks that keep an app, its Folders and its Disk on the same machine.
//!
//! Only the fields that a request changes are checked, so that an app can always be stopped. A reference to a Folder or
//! a Disk that doesn't exist yet is accepted, and the controller waits for it.
//!
//! A Folder is a directory of users' files, a Disk is a mounted file system, and "node" means machine. Each check
//! receives the `new` object, the stored `old` object if there is one, and `list`, which returns all objects of a kind.
//! It returns an error message, or `None` to accept the write.

use hearth_meta::node::{ANY, MAIN, node_of_value};
use hearth_meta::resource::ListObjects;
use hearth_meta::{Text, text};
use serde_json::Value;

use crate::HOUSEHOLD;
use crate::paths::{split_path, split_reference};

mod location;

pub use location::{describe_move, mark_removed_locations};
pub(crate) use location::{keep_app_location, keep_folder_location, remove_empty_locations};

/// Keeps the stored `spec.node` if a write omits it, so that neither a manifest nor a member moves the data back.
pub(crate) fn keep_node(new: &mut Value, old: Option<&Value>) {
    let stored = old.and_then(|old| old["spec"].get("node"));
    if let Some(node) = stored.filter(|_| new["spec"].is_object() && new["spec"]["node"].is_null()) {
        new["spec"]["node"] = node.clone();
    }
}

/// Returns the machine that an object should be on.
pub fn desired_node(object: &Value) -> &str {
    match object["spec"]["node"].as_str() {
        Some(ANY) => MAIN,
        declared => declared.unwrap_or_else(|| node_of_value(object)),
    }
}

/// Rejects an App on an unusable machine, or with a Folder or a Disk on another machine. An app with `node: Any` runs
/// as replicas, and is not tied to a machine.
pub(crate) fn check_app(new: &Value, old: Option<&Value>, list: ListObjects<'_>) -> Option<Text> {
    if new["spec"]["node"] == ANY {
        return None;
    }
    let node = desired_node(new);
    // An app that moves to another machine is checked like a new app.
    let old = old.filter(|old| desired_node(old) == node);
    if old.is_none() && node != MAIN && list("Import").iter().any(|import| is_importing(import, new)) {
        return Some(text!(
            AppStillImporting,
            "spec.node: the app is still moving in on {main}; wait for that, or delete its Import",
            main = MAIN
        ));
    }
    check_machine(node, list).filter(|_| old.is_none()).or_else(|| {
        let (what, other) = find_misplaced(new, old, list)?;
        Some(text!(
            AppStorageOnOtherMachine,
            "the {what} is on the machine {other}, so an app on {node} cannot use it; put the app on {other}, or let it \
             use only folders and disks of {node}"
        ))
    })
}

/// Returns whether this Import is still importing the app. It copies into the app's directories on the main machine.
fn is_importing(import: &Value, app: &Value) -> bool {
    let (plan, metadata) = (&import["spec"]["plan"], &app["metadata"]);
    plan["app"] == metadata["name"]
        && plan["namespace"] == metadata["namespace"]
        && import["status"]["phase"] != "Done"
}

/// Checks the machine of a Folder, a Disk or an Erasure.
pub(crate) fn check_storage(new: &Value, old: Option<&Value>, list: ListObjects<'_>) -> Option<Text> {
    let node = node_of_value(new);
    let declared = new["spec"]["node"].as_str().unwrap_or(node);
    if old.is_some() && declared != node {
        return Some(text!(
            StorageMachineImmutable,
            "spec.node: is immutable ({node:?}); create another one on {declared}"
        ));
    }
    check_machine(declared, list).filter(|_| old.is_none()).or_else(|| {
        let (what, other) = find_misplaced(new, old, list)?;
        Some(text!(
            StorageOnOtherMachine,
            "the {what} is on the machine {other}, and this is on {node}; choose a disk of {node}"
        ))
    })
}

/// Rejects a reference to storage on another machine, for the kinds that work only on the main machine.
pub(crate) fn check_on_main(new: &Value, old: Option<&Value>, list: ListObjects<'_>) -> Option<Text> {
    let ((what, other), kind) = (find_misplaced(new, old, list)?, new["kind"].as_str().unwrap_or_default());
    Some(text!(
        StorageNotOnMain,
        "the {what} is on the machine {other}, but a {kind} works only on {main}; choose one that is there",
        main = MAIN
    ))
}

fn check_machine(node: &str, list: ListObjects<'_>) -> Option<Text> {
    let is_usable = |machine: &Value| {
        machine["metadata"]["name"] == node && machine["metadata"]["deletionTimestamp"].is_null()
    };
    (node != MAIN && !list("Machine").iter().any(is_usable)).then(|| {
        text!(
            SpecMachineNotFound,
            "spec.node: this server has no machine {node:?}; `hearth machine list` shows the names"
        )
    })
}

/// Finds a newly referenced Folder or Disk that is on another machine. Returns its description and that machine's name.
fn find_misplaced(new: &Value, old: Option<&Value>, list: ListObjects<'_>) -> Option<(Text, String)> {
    let earlier = old.map(references).unwrap_or_default();
    references(new).into_iter().filter(|it| !earlier.contains(it)).find_map(|(kind, name)| {
        let mut named = list(kind);
        named.retain(|object| object["metadata"]["name"] == name);
        let find = |namespace: &Value| named.iter().find(|it| it["metadata"]["namespace"] == *namespace);
        let found =
            [&new["metadata"]["namespace"], &HOUSEHOLD.into(), &Value::Null].into_iter().find_map(find)?;
        let node = node_of_value(found);
        let what = if kind == "Disk" {
            text!(NamedDisk, "disk {name}")
        } else {
            text!(NamedFolder, "folder {name}")
        };
        (node != desired_node(new)).then(|| (what, node.to_owned()))
    })
}

/// Lists the kind and name of each Folder and Disk that a spec refers to. A path on a Disk refers to that Disk.
fn references(object: &Value) -> Vec<(&'static str, &str)> {
    fn items(list: &Value) -> impl Iterator<Item = &Value> {
        list.as_array().into_iter().flatten()
    }
    let spec = &object["spec"];
    let mounts = items(&spec["permissions"]["folders"]).chain(items(&spec["data"])).chain([spec]);
    let places = mounts.map(|mount| &mount["folder"]).chain(items(&spec["folders"])).chain([&spec["path"]]);
    let places = places.filter_map(Value::as_str).map(|place| match split_path(place) {
        Some((disk, _)) => ("Disk", disk),
        None => ("Folder", split_reference(place).0),
    });
    let disks = items(&spec["combine"]).chain([&spec["storage"], &spec["disk"]]).filter_map(Value::as_str);
    places.chain(disks.map(|name| ("Disk", name))).collect()
}
