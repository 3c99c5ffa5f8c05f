//! Defines `hearth/backup.json`, the metadata file in the backup of each *item*: an app, a Folder or the server
//! configuration. It holds what a restore needs besides the data, such as the API objects and the owners of the data
//! directories.

use std::collections::BTreeMap;

use hearth_engine::Object;
use hearth_kinds::app::DataClass;
use hearth_kinds::migrations::ObjectFormat;
use hearth_kinds::revision::RevisionImage;
use hearth_kinds::{App, GitSource};
use hearth_meta::labels::{
    AWAITS_FILES, DECLARED_IN, DELETED_OBJECTS, FORMERLY_DECLARED, OVERRIDES, RECONCILE_REQUESTED_AT,
    is_user_request,
};
use hearth_meta::overrides::is_or_was_declared;
use hearth_meta::{ObjectMeta, Resource, Text, text};
use k8s_openapi::ByteString;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The version of this file's own layout.
const FORMAT: u64 = 1;
const VERSION: &str = env!("CARGO_PKG_VERSION");

#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Description {
    format: u64,
    /// The version of Hearth that wrote it.
    program: String,
    /// The schema version of `objects`.
    object_format: ObjectFormat,
    /// An App with its Secrets, a Folder, or the objects of the server configuration.
    pub(super) objects: Vec<Object>,
    /// Small files by name: those of the app's package, or the server's own, such as its CA.
    files: BTreeMap<String, ByteString>,
    /// The data directories of an app that are in the item.
    pub(super) data: Vec<SavedDirectory>,
    /// All items that the server had, including those that were excluded or failed.
    pub(super) items: Vec<String>,
    /// The images that the data belongs to, for users who restore without Hearth.
    pub(super) images: Vec<RevisionImage>,
    /// Only in a backup of the server configuration, and absent if an older release made that backup.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) access: Option<SavedAccess>,
}

/// The VPN devices, share links and API tokens, any of which may have been revoked after the backup.
#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct SavedAccess {
    /// RemoteDevices and ShareLinks, with the parts of their status that cannot be observed again.
    pub(super) objects: Vec<Object>,
    /// Only the names of the API tokens, which are never restored.
    pub(super) tokens: Vec<String>,
}

/// One of an app's data directories, with its Unix owner, group and permissions.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedDirectory {
    pub(super) path: String,
    pub(super) class: DataClass,
    pub(super) uid: u32,
    pub(super) gid: u32,
    pub(super) mode: u32,
}

/// Returns whether a data directory holds app state, user files or a cache. The spec is searched after the status,
/// because the status no longer lists the directories of removed services.
pub(super) fn find_class(app: &App, path: &str) -> Option<DataClass> {
    let mut all = app.status.iter().flat_map(|status| &status.data).chain(&app.spec.data);
    all.find(|data| data.path.trim_start_matches("./").trim_end_matches('/') == path).map(|data| data.class)
}

/// The fields that every format of a description has. They are checked before the other fields are read.
#[derive(Deserialize)]
struct Versions {
    format: Option<u64>,
    program: Option<String>,
}

impl Description {
    pub(super) fn new<'a>(
        objects: impl IntoIterator<Item = &'a Object>,
        files: BTreeMap<String, Vec<u8>>,
    ) -> Self {
        Self {
            format: FORMAT,
            program: VERSION.into(),
            object_format: ObjectFormat::CURRENT,
            objects: objects.into_iter().map(portable).collect(),
            files: files.into_iter().map(|(name, bytes)| (name, ByteString(bytes))).collect(),
            ..Self::default()
        }
    }

    pub(super) fn render(&self) -> String {
        format!("{:#}\n", serde_json::json!(self))
    }

    /// A newer Hearth may have added fields, which this one would silently drop.
    pub(super) fn parse(text: &str) -> Result<Self, Text> {
        let damaged =
            |_| text!(DescriptionDamaged, "The backup's metadata is damaged; restore an earlier backup");
        let mut value: Value = serde_json::from_str(text).map_err(damaged)?;
        let Versions { format, program } = Versions::deserialize(&value).map_err(damaged)?;
        let program = program.unwrap_or_default();
        if format > Some(FORMAT) || numbers(&program) > numbers(VERSION) {
            let program = String::from_iter(program.chars().take(40));
            return Err(text!(
                BackupFromNewerVersion,
                "This backup was made by Hearth {program}, but this server runs {version}; install {program} or newer",
                version = VERSION
            ));
        }
        let format = Option::<ObjectFormat>::deserialize(&value["objectFormat"]).map_err(damaged)?;
        for list in ["/objects", "/access/objects"] {
            let objects = value.pointer_mut(list).and_then(Value::as_array_mut).into_iter().flatten();
            objects.for_each(|object| format.unwrap_or_default().migrate(object));
        }
        Ok(Self { object_format: ObjectFormat::CURRENT, ..serde_json::from_value(value).map_err(damaged)? })
    }

    pub(super) fn files(&self) -> BTreeMap<String, Vec<u8>> {
        self.files.iter().map(|(name, bytes)| (name.clone(), bytes.0.clone())).collect()
    }

    pub(super) fn find<K: Resource>(&self) -> Result<K, Text> {
        let object = self.objects.iter().find(|object| object.is::<K>());
        object
            .ok_or_else(|| {
                text!(DescriptionLacksKind, "The backup's metadata contains no {kind}", kind = K::kind(&()))
            })?
            .typed()
    }

    /// Users' files are never exchanged, whatever class they had at the time of the backup.
    pub(super) fn keep_files_of(&mut self, live: &App) {
        let is_files = |data: &&mut SavedDirectory| find_class(live, &data.path) == Some(DataClass::Files);
        self.data.iter_mut().filter(is_files).for_each(|data| data.class = DataClass::Files);
    }

    pub(super) fn paths(&self, class: DataClass) -> Vec<String> {
        self.data.iter().filter(|data| data.class == class).map(|data| data.path.clone()).collect()
    }
}

fn numbers(version: &str) -> Vec<u64> {
    version.split(['.', '-', '+']).map_while(|number| number.parse().ok()).collect()
}

/// An object without what ties it to this store, and without requests, which must not be repeated.
pub(super) fn portable(object: &Object) -> Object {
    let mut annotations = object.metadata.annotations.clone().unwrap_or_default();
    // The request for a reconcile says whether the copy of a package is current.
    let kept = [RECONCILE_REQUESTED_AT, OVERRIDES, DELETED_OBJECTS];
    annotations
        .retain(|name, _| kept.contains(&name.as_str()) || !is_user_request(name) && name != DECLARED_IN);
    // Its file is not in the backup, so its overrides are dormant until a source adopts it.
    if is_or_was_declared(&object.metadata) {
        annotations.insert(FORMERLY_DECLARED.into(), "true".into());
    }
    annotations.remove(hearth_meta::labels::PROXY_REPORT);
    annotations.remove(hearth_meta::labels::GIT_SOURCE);
    annotations.retain(|name, value| name != AWAITS_FILES || value == "true");
    let ObjectMeta { name, namespace, uid, labels, .. } = object.metadata.clone();
    let annotations = Some(annotations).filter(|all| !all.is_empty());
    let mut portable = Object {
        metadata: ObjectMeta { name, namespace, uid, labels, annotations, ..ObjectMeta::default() },
        ..object.clone()
    };
    portable.body.remove("status");
    // The pinned host key must outlive the status.
    let Some(key) = object.status_of::<GitSource>().and_then(|status| status.host_key.clone()) else {
        return portable;
    };
    portable
        .with_spec::<GitSource>(|spec| spec.host_key = spec.host_key.take().or(Some(key.clone())))
        .unwrap_or(portable)
}

#[cfg(test)]
mod tests {
    use super::{App, DataClass, Description};

    fn read_released(release: &str, item: &str) -> Description {
        let archive = format!("{}/../testbed/released/{release}.tar.gz", env!("CARGO_MANIFEST_DIR"));
        #[expect(clippy::disallowed_methods, reason = "the record of a release is an archive")]
        let mut tar = std::process::Command::new("tar");
        let output = tar.args(["-xOf", &archive, &format!("./descriptions/{item}")]).output().unwrap();
        Description::parse(&String::from_utf8(output.stdout).unwrap()).unwrap()
    }

    #[test]
    fn descriptions_of_earlier_releases_open() {
        let commits = include_str!("../../../../testbed/released/commits.txt");
        commits[commits.find("80deae0f").unwrap()..].lines().for_each(assert_descriptions_open);
    }

    fn assert_descriptions_open(release: &str) {
        let album = read_released(release, "app+album");
        assert_eq!(album.find::<App>().unwrap().spec.storage.as_deref(), Some("tank"));
        assert_eq!(
            [DataClass::State, DataClass::Files].map(|class| album.paths(class)),
            [["rows"], ["library"]]
        );
        assert!(album.files().contains_key("compose.yaml") && !album.images.is_empty());
        let folder = read_released(release, "folder+documents").find::<hearth_kinds::Folder>().unwrap();
        assert_eq!(folder.spec.storage.as_deref(), Some("tank"));
        let home = read_released(release, "home");
        assert_eq!(home.access.is_none(), ["80deae0f", "7b08db05"].contains(&release));
        assert!(home.items.contains(&"folder/anna/files".to_owned()));
        assert!(home.find::<hearth_kinds::User>().is_ok() && home.find::<hearth_kinds::Disk>().is_ok());
    }

    #[test]
    fn objects_are_migrated_by_the_format_of_their_backup() {
        let container = serde_json::json!({
            "apiVersion": "hearth.dev/v1", "kind": "Container", "metadata": { "name": "web" },
            "spec": { "surroundings": { "tty": true } },
        });
        let old = serde_json::json!({ "format": 1, "program": "0.3.0", "objects": [container] });
        let old = Description::parse(&old.to_string()).unwrap();
        assert_eq!(old.objects[0].spec()["runtimeOptions"]["tty"], true);
        let container = serde_json::from_value(container).unwrap();
        let current = Description::parse(&Description::new([&container], [].into()).render()).unwrap();
        assert_eq!(current.objects[0].spec(), container.spec());
    }

    #[test]
    fn refuses_backup_of_newer_hearth_by_name() {
        let refusal = |text: &str| Description::parse(text).err().unwrap_or_default();
        assert!(refusal(r#"{"format": 1, "program": "41.0.3"}"#).contains("install 41.0.3 or newer"));
        assert!(
            refusal(r#"{"format": 2, "program": "0.0.9", "objects": 7}"#).contains("made by Hearth 0.0.9")
        );
        assert!(refusal(r#"{"format": 1, "prog"#).contains("damaged"));
        assert_eq!(refusal(r#"{"format": 1, "program": "0.0.9"}"#), "");
    }
}
