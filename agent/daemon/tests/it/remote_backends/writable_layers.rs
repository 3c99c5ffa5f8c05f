//! A hostile server and a hostile app against the real backend for writable layers. Directories stand in for containers.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, symlink};
use std::os::unix::net::UnixListener;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use async_trait::async_trait;
use futures::{StreamExt as _, TryStreamExt as _};
use hearth_agent_client::CHANGE_PATH;
use hearth_backends::archive::Archive;
use hearth_backends::snapshots::Creation;
use hearth_backends::volumes::DataDir;
use hearth_backends::writable_layers::LayerRestore;
use hearth_backends::writable_layers::engine::{ContainerLayer, LayerEngine, OverlayDirectories, PathStat};
use hearth_backends::{BackendError, Volumes, WritableLayers};
use hearth_linux::{LinuxLayers, LinuxVolumes};
use hearth_meta::{Timestamp, labels};
use serde_json::json;
use tempfile::TempDir;

use super::{MARKER, Served, serve_with};
use crate::releases::record;

/// Every container has the same layer. Its ID says whose it is, and only `new` has never run.
struct Engine {
    upper: PathBuf,
    uploads: Mutex<Vec<u8>>,
}

#[async_trait]
impl LayerEngine for Engine {
    async fn describe_layer(&self, id: &str) -> Result<Option<ContainerLayer>, BackendError> {
        let labels = [
            (labels::UID, MARKER),
            (labels::OWNER_UID, if id == "escaping-app" { ".." } else { "wiki" }),
            (labels::SERVICE, if id == "escaping-service" { "../files" } else { "web" }),
            ("com.docker.compose.project", if id == "foreign" { "backup" } else { "test-household-wiki" }),
        ];
        Ok(Some(ContainerLayer {
            id: id.into(),
            name: if id == "proxy" { "test-system_caddy" } else { id }.into(),
            labels: labels.map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
            status: "exited".into(),
            started_at: (id != "new").then_some(Timestamp::UNIX_EPOCH),
            mounts: Vec::from_iter((id == "new").then(|| "/uploads".into())),
            directories: Some(OverlayDirectories { upper: self.upper.clone(), lower: Vec::new() }),
            ..ContainerLayer::default()
        }))
    }

    async fn list_changes(&self, _: &str) -> Result<BTreeMap<String, bool>, BackendError> {
        Err(unused())
    }

    async fn stat_path(&self, _: &str, _: &str) -> Result<PathStat, BackendError> {
        Err(unused())
    }

    async fn stop_for_copy(&self, _: &str) -> Result<(), BackendError> {
        Err(unused())
    }

    fn export_files(&self, _: &str) -> Archive {
        futures::stream::iter([Err(unused())]).boxed()
    }

    async fn import_files(&self, _: &str, files: Archive) -> Result<PathBuf, BackendError> {
        let archive = files.try_concat().await?;
        self.uploads.lock().unwrap().extend(archive);
        Ok(self.upper.clone())
    }
}

fn unused() -> BackendError {
    BackendError::Rejected("the layer is read directly".into())
}

/// The app has a photo and a note. `host` stands for the rest of the machine.
async fn serve_layers(folder: &Path) -> (Served, Arc<Engine>, LinuxVolumes) {
    for (path, text) in
        [("upper/uploads/album/photo", "cat"), ("upper/notes/a", "note"), ("host/key", "secret")]
    {
        fs::create_dir_all(folder.join(path).parent().unwrap()).unwrap();
        fs::write(folder.join(path), text).unwrap();
    }
    let engine = Arc::new(Engine { upper: folder.join("upper"), uploads: Mutex::default() });
    let volumes = LinuxVolumes::new(folder.join("instances")).unwrap();
    let layers = Arc::new(LinuxLayers::new(volumes.clone(), engine.clone(), "test"));
    (serve_with(folder, |backends| backends.writable_layers = layers).await, engine, volumes)
}

async fn complete(call: impl AsyncFn() -> Result<Creation, BackendError>) -> Result<(), BackendError> {
    while call().await? != Creation::Complete {}
    Ok(())
}

fn restore(id: &str, (mount, data_dir): (&str, &str)) -> LayerRestore {
    LayerRestore { id: id.into(), data_dirs: [(mount.into(), data_dir.into())].into(), is_on_trial: false }
}

#[tokio::test]
async fn touches_only_the_layers_of_app_services() {
    let folder = TempDir::new().unwrap();
    let (Served { remote, client, .. }, engine, _) = serve_layers(folder.path()).await;
    let others = ["foreign", "proxy", "escaping-app", "escaping-service"];
    for id in others {
        assert_eq!(remote.inspect_layer(id, &[], true).await.unwrap().paths, Some(Vec::new()), "{id}");
        complete(|| remote.save_layer(id, &[])).await.unwrap();
    }
    assert!(!folder.path().join("instances/wiki").exists() && !folder.path().join("outside").exists());
    complete(|| remote.save_layer("old", &[])).await.unwrap();
    for id in others {
        complete(async || remote.restore_layer(&restore(id, ("/", "a"))).await).await.unwrap();
    }
    assert_eq!(
        (remote.list_saved_layers("wiki").await.unwrap().len(), engine.uploads.lock().unwrap().len()),
        (1, 0)
    );
    for instance in ["..", "../host", "/etc", ""] {
        assert!(
            matches!(remote.list_saved_layers(instance).await, Err(BackendError::Rejected(_))),
            "{instance}"
        );
    }
    assert!(remote.import_layer("container:old", "old", "other", "web").await.is_err());
    let with_path = json!({ "SaveLayer": { "id": "old", "ready_at": [], "path": "/etc" } });
    assert!(client.post::<_, Creation>(CHANGE_PATH, &with_path).await.is_err());
}

#[tokio::test]
async fn saves_no_link_target_special_file_or_setuid_bit() {
    let folder = TempDir::new().unwrap();
    let (Served { remote, .. }, ..) = serve_layers(folder.path()).await;
    let uploads = folder.path().join("upper/uploads");
    symlink(folder.path().join("host"), uploads.join("link")).unwrap();
    let _socket = UnixListener::bind(uploads.join("socket")).unwrap();
    fs::set_permissions(uploads.join("album/photo"), fs::Permissions::from_mode(0o6755)).unwrap();
    // The first name of this file is in a directory that is left out.
    fs::create_dir(folder.path().join("upper/tmp")).unwrap();
    fs::hard_link(uploads.join("album/photo"), folder.path().join("upper/tmp/photo")).unwrap();
    complete(|| remote.save_layer("old", &[])).await.unwrap();

    let saved = Path::new(&remote.list_saved_layers("wiki").await.unwrap()[0].host_path).join("uploads");
    assert!(saved.join("link").is_symlink() && saved.join("socket").symlink_metadata().is_err());
    assert_eq!(fs::read_to_string(saved.join("album/photo")).unwrap(), "cat");
    assert_eq!(saved.join("album/photo").metadata().unwrap().mode() & 0o7777, 0o755);
}

#[tokio::test]
async fn restores_only_into_data_directories_of_the_app() {
    let folder = TempDir::new().unwrap();
    let (Served { remote, .. }, engine, volumes) = serve_layers(folder.path()).await;
    complete(|| remote.save_layer("old", &[])).await.unwrap();
    for data_dir in ["../../../host", "/etc", "absent", "../outside"] {
        let request = restore("new", ("/uploads", data_dir));
        assert!(complete(|| remote.restore_layer(&request)).await.is_err(), "{data_dir}");
    }
    let data_dir = DataDir { instance: "wiki".into(), path: "uploads".into() };
    volumes.create(&data_dir, MARKER, None, None, None).await.unwrap();
    symlink(folder.path().join("host"), folder.path().join("instances/wiki/data/uploads/album")).unwrap();
    let request = restore("new", ("/uploads", "uploads"));
    complete(|| remote.restore_layer(&request)).await.unwrap();

    assert_eq!(fs::read_dir(folder.path().join("host")).unwrap().count(), 1, "the link is not followed");
    assert!(remote.list_saved_layers("wiki").await.unwrap()[0].is_set_aside);
    let uploaded = String::from_utf8_lossy(&engine.uploads.lock().unwrap()).into_owned();
    assert!(uploaded.contains("notes/a") && !uploaded.contains("photo"));
}

#[tokio::test]
async fn files_that_an_earlier_release_saved_are_restored() {
    for record in record::since("6feb8e34").iter().map(|it| record::unpack(it)) {
        let (Served { remote, .. }, _, volumes) = serve_layers(record.path()).await;
        let data_dir = DataDir { instance: "wiki".into(), path: "uploads".into() };
        volumes.create(&data_dir, MARKER, None, None, None).await.unwrap();
        let instances = fs::read_dir(record.path().join("data/instances")).unwrap();
        let saved =
            instances.map(|it| it.unwrap().path().join("outside/db")).find(|it| it.join("pending").exists());
        let wiki = record.path().join("instances/wiki");
        fs::create_dir(wiki.join("outside")).unwrap();
        fs::rename(saved.unwrap(), wiki.join("outside/web")).unwrap();

        let request = restore("new", ("/uploads", "uploads"));
        complete(|| remote.restore_layer(&request)).await.unwrap();
        assert_eq!(fs::read_to_string(wiki.join("data/uploads/photo")).unwrap(), "kept\n");
        assert_eq!(remote.list_saved_layers("wiki").await.unwrap(), []);
    }
}
