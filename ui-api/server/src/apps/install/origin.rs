//! What a package declared when an App was made from it. A new version is compared with this record, so that it
//! neither asks again for what a user has declined nor overwrites what a user has changed.

use std::collections::{BTreeMap, BTreeSet};

use hearth_api::install::Grant;
use hearth_engine::controller::spec_hash;
use hearth_kinds::app::AppData;
use hearth_kinds::permissions::{DeviceGrant, Permissions};
use hearth_kinds::{App, AppSpec};
use hearth_meta::backup_mode::AppBackup;
use hearth_meta::labels::{PACKAGE_ORIGIN, PACKAGE_VERSION};
use kube::ResourceExt;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::edits::hash_lines;
use super::source::Source;

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Origin {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) catalog_source: Option<String>,
    /// The package's version in the catalog, without any followed tag. Earlier releases did not record it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) package_version: Option<String>,
    pub(super) compose_hash: String,
    /// The [`hash_lines`] of the package's compose file. Earlier releases did not record them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) compose_lines: Option<String>,
    pub(super) internet: bool,
    /// The [`permission_keys`] of all requests, granted or not.
    pub(super) requests: BTreeSet<String>,
    pub(super) data: Vec<AppData>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) main_port: Option<i32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) backup: Option<AppBackup>,
}

impl Origin {
    pub(crate) fn of(app: &App) -> Option<Self> {
        serde_json::from_str(app.annotations().get(PACKAGE_ORIGIN)?).ok()
    }
}

/// Whether the app's compose file was edited, and its record lacks the lines of the original.
pub(crate) fn lacks_original(app: &App) -> bool {
    Origin::of(app)
        .is_some_and(|it| it.compose_lines.is_none() && it.compose_hash != spec_hash(&app.spec.compose))
}

/// Completes the record, if one of these compose files is the original.
pub(crate) fn add_original(app: &mut App, files: &[String]) {
    let Some(mut origin) = Origin::of(app) else { return };
    let original = files.iter().find(|file| spec_hash(&Some(file)) == origin.compose_hash);
    origin.compose_lines = original.map(|file| hash_lines(file));
    app.annotations_mut().insert(PACKAGE_ORIGIN.to_owned(), json!(origin).to_string());
}

/// The annotations of an App from the catalog.
pub(super) fn annotations(
    source: &Source,
    spec: &AppSpec,
    grants: &[Grant],
) -> Option<BTreeMap<String, String>> {
    source.catalog_name.as_ref()?;
    let origin = Origin {
        catalog_source: source.catalog_source.clone(),
        package_version: source.catalog_version.clone(),
        compose_hash: spec_hash(&spec.compose),
        compose_lines: spec.compose.as_deref().map(hash_lines),
        internet: spec.permissions.internet,
        requests: grants.iter().flat_map(|grant| permission_keys(&grant.permissions)).collect(),
        data: spec.data.clone(),
        main_port: spec.main_port,
        backup: spec.backup,
    };
    Some(BTreeMap::from([
        (PACKAGE_VERSION.to_owned(), source.package.file.spec.version.clone()),
        (PACKAGE_ORIGIN.to_owned(), json!(origin).to_string()),
    ]))
}

/// The annotations of an App that only gets newer tags. An edited compose file still counts as edited afterwards.
pub(super) fn annotations_with_new_tags(source: &Source, installed: &App) -> BTreeMap<String, String> {
    let mut annotations =
        BTreeMap::from([(PACKAGE_VERSION.to_owned(), source.package.file.spec.version.clone())]);
    if let Some(origin) =
        Origin::of(installed).filter(|it| it.compose_hash == spec_hash(&installed.spec.compose))
    {
        let compose = &source.package.compose;
        let origin = Origin {
            compose_hash: spec_hash(&Some(compose)),
            compose_lines: Some(hash_lines(compose)),
            ..origin
        };
        annotations.insert(PACKAGE_ORIGIN.to_owned(), json!(origin).to_string());
    }
    annotations
}

/// Identifies each grant. A port stays the same one at another number of the machine, and a device when it becomes
/// optional.
pub(super) fn permission_keys(permissions: &Permissions) -> BTreeSet<String> {
    let Permissions {
        ports,
        folders,
        devices,
        capabilities,
        apps,
        host_network,
        mail,
        lan,
        lan_undecided: _,
        internet: _,
    } = permissions;
    let ports = ports.iter().map(|port| spec_hash(&(&port.service, port.container_port, port.protocol)));
    ports
        .chain(folders.iter().map(spec_hash))
        .chain(devices.iter().map(|device| spec_hash(&DeviceGrant { optional: None, ..device.clone() })))
        .chain(capabilities.iter().map(spec_hash))
        .chain(apps.iter().map(spec_hash))
        .chain(host_network.then(|| "host-network".to_owned()))
        .chain(lan.then(|| "lan".to_owned()))
        .chain(mail.then(|| "mail".to_owned()))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::{App, Origin, hash_lines, spec_hash};
    use crate::record::{listed, since, unpack};

    /// If the hash functions changed, an update would treat an unedited Compose file as edited.
    #[test]
    fn origin_of_an_earlier_release_matches_its_app() {
        for record in since("6feb8e34").iter().map(|it| unpack(it)) {
            let mut apps = listed(record.path(), "apis+hearth.dev+v1+apps").into_iter();
            let app: App =
                serde_json::from_value(apps.find(|it| it["metadata"]["name"] == "ntfy").unwrap()).unwrap();
            let origin = Origin::of(&app).unwrap();
            assert_eq!(origin.compose_hash, spec_hash(&app.spec.compose));
            assert_eq!(origin.compose_lines.unwrap(), hash_lines(&app.spec.compose.unwrap()));
        }
    }
}
