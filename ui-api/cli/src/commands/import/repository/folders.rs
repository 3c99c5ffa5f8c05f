//! The Folders for users' files and for directories that several stacks share, and the Disks for volumes on a NAS.

use std::collections::{BTreeMap, BTreeSet};

use hearth_api::validation::validate;
use hearth_charts::import::{ImportRequest, ShareRequest, ShareSource, import_own_file};
use hearth_charts::package::{COMPOSE_FILE, FolderAccess};
use hearth_charts::yaml;
use hearth_kinds::disk::{NfsSource, SmbSource};
use hearth_kinds::folder::{STANDARD_FOLDERS, check_folder_path};
use hearth_kinds::paths::mount_point;
use hearth_kinds::{Disk, DiskSpec, Folder, FolderSpec, HOUSEHOLD};
use serde_json::{Value, json};

use super::claims::{to_label, unique};
use super::model::{mounts, services_mut, text, unescape};
use super::report::Findings;
use super::secrets::SecretValues;
use super::stack::Stack;
use super::unset;

#[derive(Default)]
pub(super) struct Folders {
    shared: BTreeSet<String>,
    /// The name of the Folder for each source.
    names: BTreeMap<String, String>,
    pub(super) by_name: BTreeMap<String, PlannedFolder>,
}

pub(super) struct PlannedFolder {
    pub(super) folder: Folder,
    pub(super) disk: Option<Disk>,
    /// The values for the Disk's Secret.
    pub(super) account: SecretValues,
}

impl Folders {
    pub(super) fn new(stacks: &[Stack]) -> Self {
        let (mut first_users, mut shared) = (BTreeMap::new(), BTreeSet::new());
        for stack in stacks {
            let services = |source: &Value| {
                let own = mounts(&stack.model).filter(|(_, mount)| mount["source"] == *source);
                Vec::from_iter(
                    own.map(|(name, _)| (name.clone(), stack.model["services"][name]["image"].clone())),
                )
            };
            for (_, mount) in mounts(&stack.model) {
                let (source, users) = (unescape(&mount["source"]), services(&mount["source"]));
                // A file that another one includes has the same services.
                let first = first_users.entry(source.clone()).or_insert_with(|| users.clone());
                // Each stack may have its own value for a variable, and its own project name.
                let is_ambiguous = stack.sources.unknown.contains_key(&source)
                    || source.contains(&format!("/volumes/{}_", text(&stack.model["name"])))
                        && mount["x-volume"].is_string();
                if !is_ambiguous && !users.iter().any(|user| first.contains(user)) {
                    shared.insert(source);
                }
            }
        }
        Self { shared, ..Self::default() }
    }

    /// Whether several stacks mount the path.
    pub(super) fn is_shared(&self, path: &str) -> bool {
        self.shared.contains(path)
    }

    /// Returns the Folder for a directory. It uses the directory in place if `is_on_server` and Hearth allows the path.
    pub(super) fn add_directory(
        &mut self,
        path: &str,
        is_on_server: bool,
        shown: &str,
        findings: &mut Findings,
    ) -> String {
        let parts = Vec::from_iter(path.split('/').filter(|part| !matches!(*part, "" | "_data" | "volumes")));
        let is_volume = path.starts_with("/var/lib/docker/");
        let stem = parts[parts.len().saturating_sub(if is_volume { 1 } else { 2 })..].join("-");
        let own_path = (is_on_server && check_folder_path(path).is_none()).then(|| path.to_owned());
        let is_empty = own_path.is_none();
        let name = self.insert(path, &stem, own_path, None, SecretValues::new());
        if is_empty {
            findings.decide(format!(
                "{shown} becomes the empty Folder {name}; set its spec.path, or move the files there"
            ));
        }
        name
    }

    /// Returns the Folder for a volume on a NAS, or `None` if the volume becomes a data directory.
    pub(super) fn add_share(
        &mut self,
        stack: &mut Stack,
        model: &mut Value,
        path: &str,
        shown: &str,
    ) -> Option<String> {
        let (volume, subpath) = stack.sources.volumes.get(path)?;
        let (service, mount) = mounts(model).find(|(_, mount)| unescape(&mount["source"]) == path)?;
        // The importer reads the options, and knows that a database must not be on a share.
        let alone = json!({
            "services": { "app": {
                "image": model["services"][service]["image"],
                "volumes": [{ "type": "volume", "source": "share", "target": mount["target"] }],
            } },
            "volumes": { "share": { "driver": volume["driver"].as_str().unwrap_or("local"), "driver_opts": volume["driver_opts"] } },
        });
        let files = BTreeMap::from([(COMPOSE_FILE.to_owned(), yaml::to_string(&alone).into_bytes())]);
        let result = import_own_file(&ImportRequest {
            file: COMPOSE_FILE,
            files: &files,
            name: Some("app"),
            folder: None,
        });
        let is_share = matches!(text(&volume["driver_opts"]["type"]), "nfs" | "nfs4" | "cifs" | "smb3");
        let request =
            result.package.as_ref().and_then(|package| package.file.spec.permissions.folders.first());
        let Some(request) = request.filter(|_| is_share) else {
            stack.findings.decide(format!(
                "{shown} becomes a data directory on the server, without its driver options"
            ));
            return None;
        };
        for entry in result
            .report
            .dropped
            .iter()
            .chain(&result.report.warnings)
            .filter(|it| it.field.starts_with("volumes."))
        {
            stack.findings.note(format!("For {shown}, {}.", entry.reason));
        }
        if request.access == FolderAccess::Read {
            let lists =
                services_mut(model).filter_map(|(_, service)| service.get_mut("volumes")?.as_array_mut());
            lists
                .flatten()
                .filter(|it| unescape(&it["source"]) == path)
                .for_each(|it| it["read_only"] = true.into());
        }
        let Some((disk, directory, account)) = result.report.shares.first().and_then(describe_disk) else {
            return Some(self.add_directory(path, false, shown, &mut stack.findings));
        };
        let top = mount_point(disk.metadata.name.as_deref().unwrap_or_default());
        let parts =
            [top.as_str(), directory.as_str(), subpath.as_str()].into_iter().filter(|part| !part.is_empty());
        let location = Vec::from_iter(parts).join("/");
        let stem = format!("{}-{subpath}", request.folder);
        Some(self.insert(&location, &stem, Some(location.clone()), Some(disk), account))
    }

    fn insert(
        &mut self,
        source: &str,
        stem: &str,
        path: Option<String>,
        disk: Option<Disk>,
        account: SecretValues,
    ) -> String {
        if let Some(name) = self.names.get(source) {
            return name.clone();
        }
        // Declaring a standard Folder would point it away from the files that it has.
        let is_taken =
            |name: &str| self.by_name.contains_key(name) || STANDARD_FOLDERS.iter().any(|it| it.name == name);
        let name = unique(&to_label(stem, "files"), "-", is_taken);
        let folder = Folder::new(&name, FolderSpec { path, ..FolderSpec::default() });
        self.names.insert(source.to_owned(), name.clone());
        self.by_name.insert(name.clone(), PlannedFolder { folder, disk, account });
        name
    }
}

/// Returns the Disk, the directory on it and its account, unless the server's address is unknown or invalid.
fn describe_disk(share: &ShareRequest) -> Option<(Disk, String, SecretValues)> {
    let (mut spec, server, mut values) = (DiskSpec::default(), share.server.clone(), SecretValues::new());
    let directory = match share.source.clone() {
        ShareSource::Nfs { path } => {
            spec.nfs = Some(NfsSource { server, path });
            String::new()
        }
        ShareSource::Smb { share: name, directory, account } => {
            for (key, value) in
                account.into_iter().flat_map(|it| [("username", it.username), ("password", it.password)])
            {
                values.insert(
                    key.to_owned(),
                    Some(value).filter(|it| !it.is_empty() && !unset::has_marker(it)),
                );
            }
            let credentials = (!values.is_empty()).then(|| format!("disk-{}", share.disk));
            spec.smb = Some(SmbSource { server, share: name, credentials });
            directory
        }
    };
    let disk = Disk::new(&share.disk, spec);
    let mut manifest = json!(disk);
    let is_known = !unset::has_marker(&format!("{manifest}{directory}"));
    (is_known && validate(&mut manifest, HOUSEHOLD).is_ok()).then_some((disk, directory, values))
}
