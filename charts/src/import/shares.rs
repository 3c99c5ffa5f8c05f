//! Volumes that Docker would mount from an NFS or SMB server.
//!
//! Hearth mounts no shares, so each becomes a request for a Folder that a person adds. The app waits for that Folder,
//! and so never runs on an empty directory in place of its files.

use hearth_meta::{Text, text};

use super::existing_volumes::Origin;
use super::{Conversion, entries_of, images, items_of, text_of};
use crate::compose::merge::as_printed;
use crate::compose::template;
use crate::node::Node;
use crate::secret;

/// Leaves room for a checksum in the name of a Folder.
const MAX_NAME_LENGTH: usize = 40;

/// Each share costs a search of all mounts.
const MAX_SHARES: usize = 50;

/// Records the volumes that exist without the project, and the Folder for each share among them.
pub(super) fn read(conversion: &mut Conversion<'_>, root: &Node) {
    let Conversion { catalogue, report, shares, existing_volumes, keeps_literals, .. } = conversion;
    let value_of = |option: &Node| {
        template::substitute(&as_printed(option), &|name| catalogue.variables.get(name).cloned())
            .unwrap_or_default()
    };
    for (index, (name, volume)) in entries_of(root, "volumes").enumerate() {
        let option = |key: &str| {
            volume.get("driver_opts").and_then(|all| all.get(key)).map(value_of).unwrap_or_default()
        };
        let is_share = matches!(&*option("type"), "nfs" | "nfs4" | "cifs" | "smb3");
        let is_external = volume.get("external").is_some_and(|external| !external.is_empty_value());
        let mut options =
            entries_of(volume, "driver_opts").map(|(_, option)| option).chain(volume.get("driver"));
        if is_share && !*keeps_literals && index < MAX_SHARES && !is_of_database(root, name) {
            let location = find_location(&option("device"), &option("o"));
            let folder = folder_name(location.as_ref().unwrap_or(&format!("{}/{name}", report.name)));
            shares.insert(name.clone(), Share { folder, location });
            report.has_replaced_literals = true;
        } else if option("o").split(',').any(|option| option.trim().ends_with("bind")) {
            existing_volumes.insert(name.clone(), Origin::Directory(option("device")));
        } else if option("type") == "tmpfs" {
            report.change(
                format!("volumes.{name}"),
                text!(TmpfsBecomesDirectory, "it becomes a data directory, which outlasts a restart"),
            );
        } else if options.any(|option| !matches!(&*value_of(option), "" | "false" | "local")) {
            existing_volumes.insert(name.clone(), Origin::Driver);
        } else if is_external {
            let real = volume.get("name").or_else(|| volume.get("external")?.get("name"));
            existing_volumes.insert(name.clone(), Origin::External(real.map(value_of).unwrap_or_default()));
        }
    }
}

pub(super) struct Share {
    pub folder: String,
    location: Option<String>,
}

impl Share {
    pub(super) fn advice(&self) -> Text {
        let share = self
            .location
            .as_ref()
            .map_or(text!(TheShare, "the share"), |it| Text::verbatim(format!("`{it:.100}`")));
        text!(
            SharesNotMounted,
            "Hearth does not mount shares; mount {share} on the machine, as with /etc/fstab, and add a folder called \
             `{folder}` with that path. The app does not start without that folder",
            folder = self.folder
        )
    }
}

/// A database has to own its files, which it does not in a Folder.
fn is_of_database(root: &Node, volume: &str) -> bool {
    let databases = entries_of(root, "services").filter(|(_, node)| images::database(node).is_some());
    databases.flat_map(|(_, node)| items_of(node, "volumes")).any(|mount| {
        mount.as_text().unwrap_or_else(|| text_of(mount, "source")).split(':').next() == Some(volume)
    })
}

/// `server:/path` or `//server/share`, without the account; `None` if the files lack a part.
fn find_location(device: &str, options: &str) -> Option<String> {
    let server = options.split(',').find_map(|option| option.trim().strip_prefix("addr="));
    let location = match device.strip_prefix(':') {
        Some(path) => format!("{}:{path}", server?),
        None => device.to_owned(),
    };
    let (server, path) = location.strip_prefix("//").unwrap_or(&location).split_once([':', '/'])?;
    let is_whole = !server.is_empty() && !path.is_empty();
    (is_whole && !location.contains('@') && !secret::has_placeholder(&location)).then_some(location)
}

/// All apps get the same name for a share. The prefix keeps it apart from the folders that a home has anyway.
fn folder_name(location: &str) -> String {
    let location = location.trim_end_matches('/');
    let last = location.rsplit('/').next().unwrap_or_default().to_lowercase();
    let words = last.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let name = ["share"].into_iter().chain(words).collect::<Vec<_>>().join("-");
    let checksum = location.bytes().fold(0_u16, |sum, byte| sum.wrapping_mul(131).wrapping_add(byte.into()));
    format!("{}-{checksum:04x}", format!("{name:.MAX_NAME_LENGTH$}").trim_end_matches('-'))
}
