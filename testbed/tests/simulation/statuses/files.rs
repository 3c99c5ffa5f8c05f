//! Sets up the disk with its share, link and phone backup, and performs the actions on them.

use hearth_fake::FILMS_UUID;
use serde_json::{Value, json};

use super::action::{Commit, FileAction, Permission, Version};
use super::apps::{self, DISK};
use super::client::{HOUSEHOLD, KINDS, text};
use super::home::Home;
use super::model::DiskState;
use super::truth::SHARE;
use crate::manifests::object;

pub(super) fn set_up(home: &mut Home) {
    apps::push(home, Commit::Update(Version::FIRST));
    perform(home, FileAction::MountDisk);
    for group in home.scenario.setup.clone() {
        for request in group {
            home.require(&request.method, &request.path, &request.body);
        }
        home.settle();
    }
    let key = home.require("POST", "/hearth/v1/backup-targets/nas/key/show", &json!({}));
    home.require("POST", "/hearth/v1/backup-targets/nas/key/confirm", &key);
    let request = json!({ "path": "Anna/Italy", "person": "anna" });
    let link = home.require("POST", &format!("/hearth/v1/files/{SHARE}/links"), &request);
    text(&link["url"]).split_once('#').unwrap().1.clone_into(&mut home.model.link_secret);
}

pub(super) fn perform(home: &mut Home, action: FileAction) {
    let disk = format!("{KINDS}/disks/{DISK}");
    let (is_accepted, state) = match action {
        FileAction::Permit(permission) => return permit(home, permission),
        FileAction::RenameFolder => return rename_folder(home),
        FileAction::EjectDisk => (home.patch_spec(&disk, &json!({ "ejected": true })), DiskState::Ejected),
        FileAction::RemoveDisk => (home.send("DELETE", &disk, &Value::Null).is_success, DiskState::Removed),
        FileAction::MountDisk => (mount(home, &disk), DiskState::Mounted),
    };
    // A Disk that is being deleted accepts changes, but they have no effect.
    if is_accepted && (home.model.disk, state) != (DiskState::Removed, DiskState::Ejected) {
        home.model.disk = state;
    }
}

fn mount(home: &mut Home, path: &str) -> bool {
    if home.model.disk != DiskState::Removed && home.find(path).is_some() {
        return home.patch_spec(path, &json!({ "ejected": false }));
    }
    let disk = object("Disk", DISK, &json!({ "uuid": FILMS_UUID }));
    home.send("POST", &format!("{KINDS}/disks"), &disk).is_success
}

fn permit(home: &mut Home, permission: Permission) {
    let spec = match permission {
        Permission::None => json!({ "read": [], "write": ["ben"], "link": [] }),
        Permission::Read => json!({ "read": ["anna"], "write": ["ben"], "link": ["anna"] }),
        Permission::Write => json!({ "read": [], "write": ["anna", "ben"], "link": ["anna"] }),
    };
    if home.patch_spec(&format!("{HOUSEHOLD}/shares/{SHARE}"), &spec) {
        home.model.permission = permission;
    }
}

fn rename_folder(home: &mut Home) {
    let (from, to) = if home.model.is_folder_renamed { ("Archive", "Anna") } else { ("Anna", "Archive") };
    let request = json!({ "path": from, "to": to });
    if home.send("POST", &format!("/hearth/v1/files/{SHARE}/move"), &request).is_success {
        home.model.is_folder_renamed = !home.model.is_folder_renamed;
    }
}
