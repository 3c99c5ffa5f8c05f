//! Lets data directories from a backup take the place of the live ones.
//!
//! The download is laid out like a snapshot and becomes one by a single rename, with `replacing.json` in it. From there on
//! it is step 3 of a [restore](super::restore), so the replaced data ends in that snapshot.

use std::collections::BTreeMap;
use std::io::Write as _;

use hearth_backends::BackendError;
use hearth_backends::snapshots::{ObservedSnapshot, SnapshotId};
use hearth_backends::volumes::DataDir;
use hearth_kinds::snapshot::SnapshotMethod;
use hearth_meta::Time;
use hearth_trees::directory::Directory;
use hearth_trees::error::WriteResultExt;
use hearth_trees::job::Job;
use hearth_trees::{walk, write};

use super::copy_failed;
use super::manifest::{Manifest, REPLACING, Replacement, SavedDir};
use super::restore::create_empty_copy;
use crate::storage::place::SNAPSHOTS_DIR;
use crate::storage::volumes::{Disk, check_instance, path_components};

pub(crate) const DOWNLOAD_DIR: &str = ".hearth-download";
/// What a joined machine gets of a backup, before it is checked.
pub(crate) const RECEIVED_DIR: &str = ".hearth-received";
/// What restic writes, by the paths of the data directories.
const TREE: &str = "tree";
/// Written last: the UID of the snapshot, and the path of each number.
const CONTENTS: &str = "download.json";

impl Disk {
    /// `fetch` fills an empty directory, and makes sure that there is nothing in it that an app may not have.
    pub(crate) fn download<E: From<BackendError>>(
        &self,
        id: &SnapshotId,
        paths: &[String],
        fetch: impl FnOnce(&Directory) -> Result<(), E>,
    ) -> Result<(), E> {
        check_instance(&id.instance).and(check_instance(&id.uid))?;
        self.remove_download()?;
        let download = self.ensure_in_instance(&id.instance, DOWNLOAD_DIR)?;
        let fetched = download.ensure_own(TREE).map_err(E::from).and_then(|tree| {
            fetch(&tree)?;
            Ok(complete(&tree, &download, id, paths)?)
        });
        // A partial download would keep a full disk full.
        fetched.inspect_err(|_| drop(self.remove_download()))
    }

    /// A private directory on the disk that has the data of an instance.
    pub(crate) fn ensure_in_instance(&self, instance: &str, name: &str) -> Result<Directory, BackendError> {
        check_instance(instance)?;
        self.check_open(instance)?;
        let _lock = self.open_locked()?;
        self.data_root(instance)?.ensure_own(instance)?.ensure_own(name)
    }

    pub(crate) fn remove_download(&self) -> Result<(), BackendError> {
        self.remove_from_instances(DOWNLOAD_DIR, &[])
    }

    /// A path that the download lacks becomes empty.
    pub(crate) fn exchange_download(
        &self,
        id: &SnapshotId,
        markers: &BTreeMap<String, String>,
        taken_at: &Time,
    ) -> Result<(), BackendError> {
        if !self.discard_incomplete(id)? {
            let instance = self.instance_dir(&id.instance)?;
            let lost = || BackendError::NotFound("the download was removed; restore again".into());
            let download = instance.find(DOWNLOAD_DIR)?.into_directory().ok_or_else(lost)?;
            let contents = download.read_file(CONTENTS, 1 << 20)?.unwrap_or_default();
            let contents = serde_json::from_slice::<(String, Vec<String>)>(&contents).ok();
            let (_, paths) = contents.filter(|(uid, _)| *uid == id.uid).ok_or_else(lost)?;
            // A crash may have left the beginning of a manifest.
            download.delete(super::manifest::UNFINISHED)?;
            self.describe_exchange(&id.instance, &download, &paths, markers, taken_at)?
                .save(&download, REPLACING)?;
            let _lock = self.open_locked()?;
            let snapshots = instance.ensure_own(SNAPSHOTS_DIR)?;
            rustix::fs::renameat(instance.fd(), DOWNLOAD_DIR, snapshots.fd(), &id.uid)
                .map_write_error("rename to", &snapshots.path_of(&id.uid))?;
            snapshots.sync().and(instance.sync())?;
        }
        self.finish_restore(id)
    }

    fn describe_exchange(
        &self,
        instance: &str,
        download: &Directory,
        paths: &[String],
        markers: &BTreeMap<String, String>,
        taken_at: &Time,
    ) -> Result<Manifest, BackendError> {
        let (mut directories, mut replacements) = (Vec::new(), Vec::new());
        for (other, (path, marker)) in (paths.len()..).zip(markers) {
            let (index, current) =
                (paths.iter().position(|it| it == path), self.find_replaceable(instance, path)?);
            let name = index.unwrap_or(other).to_string();
            match (index, &current) {
                (Some(_), _) => {}
                (None, Some((directory, _))) => {
                    download.delete(&name)?;
                    create_empty_copy(directory, download, &name, &Job::default())
                        .map_err(|error| copy_failed(path, &error))?;
                }
                (None, None) => continue,
            }
            let inode = self.mark(download, &name, marker)?;
            replacements.push(Replacement { path: path.clone(), inode, name: name.clone() });
            if let Some((directory, marker)) = current {
                // Damaged data must not prevent the restore.
                let size = walk::survey(directory.fd()).ok().map(|(size, _)| size);
                directories.push(SavedDir { path: path.clone(), name, marker, size });
            } else {
                self.check_former_paths(&DataDir { instance: instance.into(), path: path.clone() })?;
            }
        }
        let bytes = directories.iter().map(SavedDir::disk_bytes).sum();
        let snapshot = ObservedSnapshot { method: SnapshotMethod::Move, bytes, taken_at: taken_at.clone() };
        Ok(Manifest { snapshot, directories, replacements })
    }
}

/// Moves each data directory from its path to its number.
pub(super) fn move_to_numbers(
    tree: &Directory,
    into: &Directory,
    paths: &[String],
) -> Result<(), BackendError> {
    for (index, path) in paths.iter().enumerate() {
        let absent = || BackendError::NotFound(format!("the backup has no data directory {path:?}"));
        let (mut parent, mut names) = (tree.ensure_own(".")?, path_components(path)?);
        let last = names.pop().unwrap_or_default();
        for name in names {
            parent = parent.find(name)?.into_directory().ok_or_else(absent)?;
        }
        parent.find(last)?.into_directory().ok_or_else(absent)?;
        rustix::fs::renameat(parent.fd(), last, into.fd(), index.to_string())
            .map_write_error("move", &parent.path_of(last))?;
    }
    Ok(())
}

fn complete(
    tree: &Directory,
    download: &Directory,
    id: &SnapshotId,
    paths: &[String],
) -> Result<(), BackendError> {
    move_to_numbers(tree, download, paths)?;
    download.delete(TREE)?;
    let save = || {
        // Before the app is stopped, and before the download counts as complete.
        rustix::fs::syncfs(download.fd())?;
        let mut file = write::create_file(download.fd(), CONTENTS.as_bytes())?;
        file.write_all(&serde_json::to_vec(&(&id.uid, paths))?).and_then(|()| file.sync_all())
    };
    save().map_err(|error| copy_failed(&paths.join(", "), &error)).and_then(|()| download.sync())
}
