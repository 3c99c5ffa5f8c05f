//! Saves the source of each version of an app, so that the app can be rolled back to it. A source is the compose file,
//! the package's other files, and the version-specific part of the App's spec.
//!
//! Sources are kept in the app's directory on disk. Each file is named by the hash of its content, so versions share
//! identical files and no file is ever rewritten. A source's ID is the hash of its `KeptSource`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hearth_charts::package::{PACKAGE_FILE, PackageFile};
use hearth_charts::text::decode_lossy;
use hearth_charts::yaml;
use hearth_engine::controller::{Desired, content_hash, join_problems};
use hearth_kinds::app::{AppData, AppValue, PackageSource, Permissions, SourceFile};
use hearth_kinds::fields::Limits;
use hearth_kinds::permissions::{DeviceGrant, FolderAccess, FolderGrant, PortGrant};
use hearth_kinds::{App, AppPage, AppSpec};
use hearth_meta::database::DatabaseRequest;
use hearth_meta::labels::PACKAGE_VERSION;
use hearth_meta::{Text, text};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::data::declared_classes;
use super::merge::{Field, differences};
use super::version::{ServiceImage, Version};
use crate::apps::app::AppSettings;
use crate::apps::app::admission::{admit_app, inline_files};
use crate::apps::app::observe::{Files, Source};

pub(super) const SOURCES_DIR: &str = ".hearth/sources/";

/// The part of an App that belongs to a version. Its address, access and state always follow the current spec.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct KeptSource {
    compose: Option<String>,
    package: Option<PackageSource>,
    package_version: Option<String>,
    /// Hashes of the package's files, by path.
    files: BTreeMap<String, String>,
    main_service: Option<String>,
    main_port: Option<i32>,
    values: Vec<AppValue>,
    permissions: Permissions,
    resources: Limits,
    health_deadline_seconds: i64,
    data: Vec<AppData>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    databases: Vec<DatabaseRequest>,
    /// The app's additional web UIs, without their hostnames and host ports.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pages: Vec<AppPage>,
}

impl KeptSource {
    /// Returns the source as JSON, with its compose file parsed.
    fn to_tree(&self) -> Value {
        let mut tree = serde_json::json!(self);
        let documents = self.compose.as_deref().and_then(|text| yaml::parse_documents("", text).ok());
        if let Some([document]) = documents.as_deref() {
            tree["compose"] = document.value.clone();
        }
        tree
    }
}

/// The kept files' contents, by hash.
#[derive(Debug, Default)]
pub(in crate::apps::app) struct Sources(BTreeMap<String, Vec<u8>>);

impl Sources {
    pub(super) fn read(saved: &Files) -> Self {
        let kept = |(path, bytes): (&String, &Vec<u8>)| {
            Some((path.strip_prefix(SOURCES_DIR)?.to_owned(), bytes.clone()))
        };
        Self(saved.iter().filter_map(kept).collect())
    }

    pub(super) fn extend(&mut self, other: Self) {
        self.0.extend(other.0);
    }

    /// Adds the sources with these IDs, and the package files that they list, to `files`.
    pub(super) fn copy(&self, ids: BTreeSet<&String>, files: &mut Files) {
        for id in ids {
            let hashes = self.find(id).into_iter().flat_map(|kept| kept.files.into_values());
            for hash in hashes.chain([id.clone()]) {
                files.extend(self.0.get(&hash).map(|bytes| (format!("{SOURCES_DIR}{hash}"), bytes.clone())));
            }
        }
    }

    /// Adds a validated source and returns its version, whose image digests are not resolved yet.
    pub(super) fn keep(&mut self, source: &Source, files: &Files) -> Version {
        let app = &source.desired.object;
        let mut spec = app.spec.clone();
        // Whether a device is optional is not part of a version.
        spec.permissions.devices.iter_mut().for_each(|grant| grant.optional = None);
        let package = files.get(PACKAGE_FILE).and_then(|text| PackageFile::parse(&decode_lossy(text)).ok());
        let annotated =
            app.metadata.annotations.as_ref().and_then(|annotations| annotations.get(PACKAGE_VERSION));
        let package_version = package.as_ref().map(|package| &package.spec.version).or(annotated).cloned();
        let is_own = |path: &str| match app.spec.package {
            Some(_) => !path.starts_with(".hearth/"),
            None => app.spec.files.iter().any(|file| file.path == path),
        };
        let own_files = files.iter().filter(|(path, _)| is_own(path));
        let without_addresses = |page: AppPage| AppPage { host_names: Vec::new(), web_port: None, ..page };
        let kept = KeptSource {
            compose: spec.compose,
            package: spec.package,
            package_version: package_version.clone(),
            files: own_files.map(|(path, bytes)| (path.clone(), self.insert(bytes.clone()))).collect(),
            main_service: spec.main_service,
            main_port: spec.main_port,
            values: spec.values,
            // LAN access is not part of a version, so changing it must not release a held version.
            permissions: Permissions { lan: false, lan_undecided: false, ..spec.permissions },
            resources: spec.resources,
            health_deadline_seconds: spec.health_deadline_seconds,
            data: spec.data,
            databases: spec.databases,
            pages: spec.pages.into_iter().map(without_addresses).collect(),
        };
        let images = source.admitted.services.iter().map(|service| {
            let writes =
                service.mounts.iter().filter(|it| !it.read_only).map(|it| it.source.clone()).collect();
            (
                service.name.clone(),
                ServiceImage { reference: service.image.clone(), writes, ..ServiceImage::default() },
            )
        });
        Version {
            source: self.insert_source(&kept),
            package_version,
            images: images.collect(),
            data: declared_classes(&app.spec, &source.admitted, package.as_ref()),
            mounts_directories: true,
            ..Version::default()
        }
    }

    /// Admits a kept version as the source of an app, and returns it with its files.
    ///
    /// # Errors
    /// Why it cannot run any more.
    pub(super) fn admit(
        &self,
        version: &Version,
        desired: &Desired<App>,
        settings: &AppSettings,
    ) -> Result<(Source, Files), Text> {
        let missing = || {
            text!(
                VersionFilesMissing,
                "its files are missing from {sources_dir} in the instance folder",
                sources_dir = SOURCES_DIR
            )
        };
        let kept = self.find(&version.source).ok_or_else(missing)?;
        let mut files = kept.compose.as_deref().map(|compose| inline_files(compose, &[])).unwrap_or_default();
        let mut inline = Vec::new();
        for (path, hash) in kept.files {
            let bytes = self.0.get(&hash).ok_or_else(missing)?;
            if kept.compose.is_some() {
                inline.push(SourceFile {
                    path: path.clone(),
                    content: String::from_utf8_lossy(bytes).into_owned(),
                });
            }
            files.insert(path, bytes.clone());
        }
        let mut app = App::clone(&desired.object);
        app.spec = AppSpec {
            compose: kept.compose,
            files: inline,
            package: kept.package,
            main_service: kept.main_service,
            main_port: kept.main_port,
            values: kept.values,
            permissions: kept.permissions,
            resources: kept.resources,
            health_deadline_seconds: kept.health_deadline_seconds,
            databases: kept.databases,
            pages: kept.pages,
            ..app.spec
        };
        crate::apps::app::saved_spec::confine(&mut app.spec, &desired.object);
        // A page that was added later may name a service of a newer version. It is then left out when the app is rendered.
        let pages = std::mem::take(&mut app.spec.pages);
        let admitted = admit_app(&app, &files, settings).map_err(|problems| join_problems(&problems))?;
        app.spec.pages = pages;
        // After admission, which would reject a compose file that lists a revoked device.
        app.spec.permissions = still_granted(app.spec.permissions, &desired.object.spec.permissions);
        let source = Source::new(Desired { object: Arc::new(app), ..desired.clone() }, admitted, settings);
        Ok((Source { version: version.clone(), is_kept: true, ..source }, files))
    }

    /// Applies the edit from source `before` to source `after` to these fields of the source `id`. Returns the ID of the
    /// result.
    pub(super) fn repeat_edit(
        &mut self,
        (before, after): (&str, &str),
        id: &str,
        fields: &[&str],
    ) -> Option<String> {
        let (before, after, kept) =
            (self.find(before)?.to_tree(), self.find(after)?.to_tree(), self.find(id)?);
        let running = kept.to_tree();
        let root = Field { before: Some(&before), after: Some(&after), running: Some(&running) };
        let mut tree = running.as_object()?.clone();
        for name in fields {
            tree.remove(*name);
            tree.extend(root.child(name).merge("", name).map(|value| ((*name).to_owned(), value)));
        }
        if Some(&tree) == running.as_object() {
            return Some(id.to_owned());
        }
        let compose = match tree.remove("compose") {
            Some(compose) if compose == running["compose"] => kept.compose,
            Some(Value::String(text)) => Some(text),
            compose => compose.filter(Value::is_object).as_ref().map(yaml::to_string),
        };
        let edited = KeptSource { compose, ..serde_json::from_value(Value::Object(tree)).ok()? };
        Some(self.insert_source(&edited))
    }

    /// Returns the fields in which the source `running` differs from the source `declared`, apart from the images: first
    /// those of the spec, then those of the compose file and its other files.
    pub(super) fn compare(&self, declared: &str, running: &str) -> Option<[BTreeSet<String>; 2]> {
        let (declared, mut running) = (self.find(declared)?, self.find(running)?);
        // These follow the spec in every version.
        let granted = still_granted(running.permissions, &declared.permissions);
        running.permissions = Permissions { lan: false, ..granted };
        running.pages.retain(|page| declared.pages.iter().any(|it| it.name == page.name));
        running.data.clone_from(&declared.data);
        let trees = [declared, running].map(|kept| KeptSource { package_version: None, ..kept }.to_tree());
        let compare = |path: &str, field: &str| differences(path, trees[0].get(field), trees[1].get(field));
        let mut in_files = &compare("", "compose") | &compare("spec.files", "files");
        // An extension field only takes effect where it is used.
        in_files.retain(|path| {
            let is_image = matches!(Vec::from_iter(path.split('.')).as_slice(), ["services", _, "image"]);
            !path.is_empty() && !path.starts_with("x-") && !is_image
        });
        let fields = trees.iter().filter_map(Value::as_object).flat_map(Map::keys);
        let fields = fields.filter(|field| !["compose", "files"].contains(&field.as_str()));
        Some([fields.flat_map(|field| compare(&format!("spec.{field}"), field)).collect(), in_files])
    }

    /// Whether two sources have the same compose file, and the same files next to it.
    pub(super) fn have_same_files(&self, one: &str, other: &str) -> bool {
        let files = |id| self.find(id).map(|kept| (kept.compose, kept.files));
        one == other || files(one) == files(other)
    }

    fn find(&self, id: &str) -> Option<KeptSource> {
        serde_json::from_slice(self.0.get(id)?).ok()
    }

    fn insert_source(&mut self, source: &KeptSource) -> String {
        self.insert(serde_json::json!(source).to_string().into_bytes())
    }

    fn insert(&mut self, bytes: Vec<u8>) -> String {
        let hash = content_hash(&bytes);
        self.0.insert(hash.clone(), bytes);
        hash
    }
}

/// The compose files of an app's kept versions, from the files of its instance.
pub fn kept_compose_files(saved: &BTreeMap<String, Vec<u8>>) -> Vec<String> {
    let sources = Sources::read(saved);
    sources.0.keys().filter_map(|id| sources.find(id)?.compose).collect()
}

/// The grants of an earlier version without those that were revoked since.
pub(in crate::apps::app) fn still_granted(mut kept: Permissions, now: &Permissions) -> Permissions {
    let port = |kept: PortGrant| {
        let is_same = |now: &&PortGrant| {
            now.name == kept.name || (now.host_port, now.protocol) == (kept.host_port, kept.protocol)
        };
        let now = now.ports.iter().find(is_same)?.clone();
        Some(PortGrant { service: kept.service, container_port: kept.container_port, ..now })
    };
    // A grant for another service counts only if that service is new to it, because the service may have been renamed.
    let (folders, devices, capabilities) =
        (kept.folders.clone(), kept.devices.clone(), kept.capabilities.clone());
    let folder = |kept: FolderGrant| {
        let is_known =
            |now: &FolderGrant| folders.iter().any(|it| it.folder == now.folder && it.service == now.service);
        let is_same =
            |now: &&FolderGrant| now.folder == kept.folder && (now.service == kept.service || !is_known(now));
        let mut grants = now.folders.iter().filter(is_same).peekable();
        if grants.peek().is_none() {
            // Mount the folder that replaced it, or files that users save there would be lost with the container.
            return now
                .folders
                .iter()
                .find(|now| (&now.service, &now.path) == (&kept.service, &kept.path))
                .cloned();
        }
        let is_read_only = grants.all(|now| now.access == FolderAccess::Read);
        Some(if is_read_only { FolderGrant { access: FolderAccess::Read, ..kept } } else { kept })
    };
    let device = |kept: DeviceGrant| {
        let is_known =
            |now: &DeviceGrant| devices.iter().any(|it| it.path == now.path && it.service == now.service);
        let same_path = now
            .devices
            .iter()
            .filter(|now| now.path == kept.path && (now.service == kept.service || !is_known(now)));
        let optional = same_path.min_by_key(|now| now.service != kept.service)?.optional;
        Some(DeviceGrant { optional, ..kept })
    };
    kept.capabilities.retain(|kept| {
        now.capabilities.iter().any(|now| now == kept || now.name == kept.name && !capabilities.contains(now))
    });
    Permissions {
        internet: now.internet,
        lan: now.lan || now.host_network && !kept.host_network,
        lan_undecided: now.lan_undecided,
        ports: kept.ports.into_iter().filter_map(port).collect(),
        folders: kept.folders.into_iter().filter_map(folder).collect(),
        devices: kept.devices.into_iter().filter_map(device).collect(),
        capabilities: kept.capabilities,
        host_network: kept.host_network && now.host_network,
        apps: now.apps.clone(),
        mail: now.mail,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::still_granted;

    #[test]
    fn earlier_version_has_the_current_lan_access() {
        let read = |permissions: &Value| serde_json::from_value(permissions.clone()).unwrap();
        for (kept, now, expected) in [
            (json!({}), json!({ "lanUndecided": true }), true),
            (json!({}), json!({ "lan": true }), true),
            (json!({}), json!({ "hostNetwork": true }), true),
            (json!({ "lan": true, "lanUndecided": true }), json!({}), false),
        ] {
            assert_eq!(still_granted(read(&kept), &read(&now)).reaches_lan(), expected, "{kept} {now}");
        }
    }

    #[test]
    fn revoking_a_grant_of_one_service_takes_effect() {
        let with = |services: &[&str]| {
            let each = |mut grant: Value| {
                Vec::from_iter(services.iter().map(|service| {
                    grant["service"] = (*service).into();
                    grant.clone()
                }))
            };
            let permissions = json!({
                "folders": each(json!({ "folder": "photos", "path": "/photos" })),
                "devices": each(json!({ "path": "/dev/dri" })),
                "capabilities": each(json!({ "name": "NET_RAW" })),
            });
            serde_json::from_value(permissions).unwrap()
        };
        assert_eq!(still_granted(with(&["web", "worker"]), &with(&["web"])), with(&["web"]));
        assert_eq!(still_granted(with(&["web"]), &with(&["renamed"])), with(&["web"]));
    }

    #[test]
    fn earlier_version_gets_folder_that_replaced_its_own() {
        let grant = |folder: &str, path: &str| json!({ "folder": folder, "path": path, "access": "Write" });
        let with = |folders: Value| serde_json::from_value(json!({ "folders": folders })).unwrap();
        for (now, expected) in [
            (json!([grant("pictures", "/upload")]), json!([grant("pictures", "/upload")])),
            (json!([grant("photos", "/library")]), json!([grant("photos", "/upload")])),
            (json!([grant("pictures", "/library")]), json!([])),
        ] {
            assert_eq!(still_granted(with(json!([grant("photos", "/upload")])), &with(now)), with(expected));
        }
    }
}
