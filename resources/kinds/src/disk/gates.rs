//! What may not be put on a Disk, in view of the other objects.

use hearth_meta::resource::ListObjects;
use serde_json::Value;

use crate::paths::split_path;

pub(crate) fn check_folder(new: &Value, old: Option<&Value>, list: ListObjects<'_>) -> Option<String> {
    if old.is_some_and(|old| old["spec"] == new["spec"]) {
        return None;
    }
    let is_same =
        |other: &Value| ["namespace", "name"].iter().all(|it| other["metadata"][it] == new["metadata"][it]);
    let folders = Vec::from_iter(list("Folder").into_iter().filter(|other| !is_same(other)));
    let apps = if new["spec"]["path"].is_string() { list("App") } else { Vec::new() };
    let shown = folders.iter().chain(&apps).find_map(|inner| check_overlap(new, inner, list));
    shown.or_else(|| folders.iter().find_map(|outer| check_overlap(outer, new, list)))
}

pub(crate) fn check_app(new: &Value, old: Option<&Value>, list: ListObjects<'_>) -> Option<String> {
    let disk = new["spec"]["storage"]
        .as_str()
        .filter(|disk| old.is_none_or(|old| old["spec"]["storage"] != *disk))?;
    if !list_parts(disk, list).is_empty() {
        return Some(format!(
            "the disk {disk} is combined, which databases do not work on; choose one of its parts, or move only the \
             app's files with `hearth disk move app/{} {disk} --path PATH`",
            name(new)
        ));
    }
    list("Folder").iter().find_map(|outer| check_overlap(outer, new, list))
}

fn name(object: &Value) -> &str {
    object["metadata"]["name"].as_str().unwrap_or_default()
}

fn list_parts(disk: &str, list: ListObjects<'_>) -> Vec<Value> {
    let found = list("Disk").into_iter().find(|it| name(it) == disk);
    found.and_then(|disk| disk["spec"]["combine"].as_array().cloned()).unwrap_or_default()
}

/// A Folder for the top of a Disk would show what Hearth keeps there to everybody who may open it.
fn check_overlap(outer: &Value, inner: &Value, list: ListObjects<'_>) -> Option<String> {
    let (whole, _) = split_path(outer["spec"]["path"].as_str()?).filter(|(_, rest)| rest.is_empty())?;
    let disk = inner["spec"]["storage"].as_str()?;
    let (outer, kind) = (name(outer), inner["kind"].as_str().unwrap_or("Folder"));
    (disk == whole || list_parts(whole, list).contains(&disk.into())).then(|| {
        format!(
            "the Folder {outer} is the whole disk, so it would show the files of the {kind} {}; give {outer} the path \
             of a directory on that disk",
            name(inner)
        )
    })
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::{check_app, check_folder};

    fn object(name: &str, spec: Value) -> Value {
        json!({ "metadata": { "name": name }, "spec": spec })
    }

    #[test]
    fn whole_disk_shows_nothing_that_hearth_keeps() {
        let list = |kind: &str| match kind {
            "Disk" => vec![object("both", json!({ "combine": ["left", "right"] }))],
            "Folder" => vec![object("all", json!({ "path": "/mnt/hearth-disks/both" }))],
            _ => vec![object("notes", json!({ "storage": "tank" }))],
        };
        let on = |disk: &str| object("new", json!({ "storage": disk }));
        assert!(check_app(&on("both"), None, &list).unwrap().contains("is combined"));
        assert!(check_app(&on("left"), None, &list).unwrap().contains("whole disk"));
        assert!(check_folder(&on("both"), None, &list).is_some());
        assert_eq!(
            (check_app(&on("tank"), None, &list), check_app(&on("left"), Some(&on("left")), &list)),
            (None, None)
        );
        let at = |path: &str| object("new", json!({ "path": path }));
        assert!(check_folder(&at("/mnt/hearth-disks/tank"), None, &list).unwrap().contains("notes"));
        assert_eq!(check_folder(&at("/mnt/hearth-disks/tank/Films"), None, &list), None);
    }
}
