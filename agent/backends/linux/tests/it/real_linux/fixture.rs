//! Volumes in a temporary directory. The agent's tests use it too, through its socket.

use std::collections::BTreeMap;
use std::fs::Permissions;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};

use async_trait::async_trait;
use hearth_backends::instance_files::{InstanceFiles, MountedFile};
use hearth_backends::snapshots::{SnapshotId, Snapshots};
use hearth_backends::volumes::{DataDir, Volumes};
use hearth_contracts::volumes::VolumeFixture;
use hearth_linux::LinuxVolumes;
use tempfile::TempDir;

pub(super) struct Fixture<V = LinuxVolumes> {
    pub(super) directory: TempDir,
    pub(super) volumes: V,
}

pub(super) fn fixture() -> Fixture {
    let directory = TempDir::new().unwrap();
    std::fs::create_dir(directory.path().join("outside")).unwrap();
    std::fs::write(directory.path().join("outside/precious"), "precious").unwrap();
    let volumes = LinuxVolumes::new(directory.path().join("instances")).unwrap();
    Fixture { directory, volumes }
}

impl<V> Fixture<V> {
    pub(super) fn path(&self, data_dir: &DataDir) -> PathBuf {
        self.directory.path().join("instances").join(&data_dir.instance).join("data").join(&data_dir.path)
    }

    pub(super) fn outside(&self) -> PathBuf {
        self.directory.path().join("outside")
    }
}

fn clear(path: &Path) {
    match std::fs::symlink_metadata(path) {
        Ok(found) if found.is_dir() => std::fs::remove_dir_all(path).unwrap(),
        Ok(_) => std::fs::remove_file(path).unwrap(),
        Err(_) => {}
    }
}

#[async_trait]
impl<V: Volumes + InstanceFiles + Snapshots> VolumeFixture for Fixture<V> {
    fn volumes(&self) -> &dyn Volumes {
        &self.volumes
    }

    fn files(&self) -> &dyn InstanceFiles {
        &self.volumes
    }

    fn snapshots(&self) -> &dyn Snapshots {
        &self.volumes
    }

    fn write_text(&self, data_dir: &DataDir, text: &str) {
        std::fs::write(self.path(data_dir).join("text"), text).unwrap();
    }

    fn read_text(&self, data_dir: &DataDir) -> Option<String> {
        std::fs::read_to_string(self.path(data_dir).join("text")).ok()
    }

    fn damage_snapshot(&self, id: &SnapshotId) {
        let snapshot = self.directory.path().join(format!("instances/{}/snapshots/{}", id.instance, id.uid));
        let Ok(mut archive) = std::fs::read(snapshot.join("1.tar.zst")) else {
            return clear(&snapshot.join("1/text"));
        };
        // The checksum, so that the damage shows only after everything was unpacked.
        *archive.last_mut().unwrap() ^= 1;
        std::fs::write(snapshot.join("1.tar.zst"), archive).unwrap();
    }

    fn can_change_owner(&self) -> bool {
        rustix::process::geteuid().is_root()
    }

    async fn fill_with_hostile_content(&self, data_dir: &DataDir) {
        let path = self.path(data_dir);
        std::fs::write(path.join("file"), "x").unwrap();
        std::fs::create_dir_all(path.join("a/b/c/.hearth-new-0")).unwrap();
        std::fs::write(path.join("a/b/c/file"), "x").unwrap();
        symlink(self.outside(), path.join("link")).unwrap();
        symlink(self.outside(), path.join("a/link")).unwrap();
        symlink(self.outside().join("precious"), path.join("a/b/link-to-file")).unwrap();
        symlink("..", path.join("a/up")).unwrap();
        symlink("nowhere", path.join("broken")).unwrap();
        let _socket = std::os::unix::net::UnixListener::bind(path.join("socket")).unwrap();
    }

    async fn linked_files_are_intact(&self) -> bool {
        let names: Vec<_> =
            std::fs::read_dir(self.outside()).unwrap().map(|e| e.unwrap().file_name()).collect();
        names == ["precious"]
    }

    async fn replace_with_link(&self, data_dir: &DataDir) {
        clear(&self.path(data_dir));
        symlink(self.outside(), self.path(data_dir)).unwrap();
    }

    async fn replace_with_file(&self, data_dir: &DataDir) {
        clear(&self.path(data_dir));
        std::fs::write(self.path(data_dir), "x").unwrap();
    }

    async fn replace_with_empty_dir(&self, data_dir: &DataDir) {
        clear(&self.path(data_dir));
        std::fs::create_dir(self.path(data_dir)).unwrap();
    }

    async fn delete(&self, data_dir: &DataDir) {
        clear(&self.path(data_dir));
    }

    async fn chmod(&self, data_dir: &DataDir, mode: u32) {
        std::fs::set_permissions(self.path(data_dir), Permissions::from_mode(mode)).unwrap();
    }

    async fn create_package(&self, files: &BTreeMap<String, Vec<u8>>) -> String {
        let packages = self.directory.path().join("packages");
        let path = packages.join(std::fs::read_dir(&packages).map_or(0, Iterator::count).to_string());
        std::fs::create_dir_all(&path).unwrap();
        for (name, bytes) in files {
            let file = path.join(name);
            std::fs::create_dir_all(file.parent().unwrap()).unwrap();
            std::fs::write(file, bytes).unwrap();
        }
        path.to_str().unwrap().to_owned()
    }

    async fn add_link_to_package(&self, path: &str) {
        symlink(self.outside().join("precious"), Path::new(path).join("link")).unwrap();
    }

    async fn read_mounted_file(&self, path: &str) -> Option<MountedFile> {
        let bytes = std::fs::read(path).ok()?;
        let found = std::fs::metadata(path).unwrap();
        Some(MountedFile { bytes, mode: found.mode() & 0o7777, uid: found.uid(), gid: found.gid() })
    }

    async fn change_mounted_file(&self, path: &str, text: &str, replaces: bool) {
        let open_file = std::fs::File::open(path).unwrap();
        if replaces {
            let mode = open_file.metadata().unwrap().permissions();
            std::fs::remove_file(path).unwrap();
            std::fs::write(path, text).unwrap();
            std::fs::set_permissions(path, mode).unwrap();
        } else {
            std::fs::write(path, text).unwrap();
        }
        // Stays open, as if a container had it mounted, so that its inode number is not reused.
        std::mem::forget(open_file);
    }
}
