//! Data directories and instance files on the local disk.
//!
//! ```text
//! instances/<instance>/files/...           the author's and the rendered files (0600, directories 0700)
//! instances/<instance>/given/<container>/  files that are mounted into one container (directories 0700)
//! instances/<instance>/data/<path>         a data directory with its marker
//! instances/<instance>/snapshots/<uid>/    copies of data directories
//! instances/<instance>/outside/<service>/  data from outside a container's volumes, until the next container has it
//! instances/<instance>/.hearth-copy/       the copy of its State that backups read
//! instances/<instance>/.hearth-download/   restored State, until it replaces the data
//! instances/<instance>/.hearth-import/     the copy of an original's directory, until it replaces the data
//! instances/<instance>/.hearth-arriving/   data directories from another machine, until they are complete
//! instances/<instance>/.hearth-edits/      the former versions of files that users have edited
//! instances/.hearth-receipts/              which files from another machine are current
//! instances/.hearth-staging/               restored files, until they are moved to their place
//! instances/.hearth-reserve/               empty files with allocated blocks, for writes on a full disk
//! ```
//!
//! All but `files`, `given` and `outside` may be on another disk; see `on_disk`.
//!
//! An app owns the contents of its data directory and is not trusted with it. Therefore:
//!
//! - Paths are opened component by component from the root, never through a link. All work is done on the opened
//!   directory, not on its path.
//! - Whatever must be complete is prepared under a hidden name beside its destination and renamed in one step. A lock
//!   on the root lets only one process change names at a time, so a hidden name found under the lock belongs to a
//!   process that died, and is purged.
//! - Whatever is deleted is first renamed to a hidden name, so that a partly deleted tree never looks like a data
//!   directory.
//!
//! The marker is an extended attribute, since some databases refuse to start in a directory that contains a file.

mod arrivals;
mod content;
mod data_dir;
mod edits;
mod exchange;
mod files;
mod fill;
mod former_paths;
pub(crate) mod layers;
mod marker;
mod mounted_files;
pub(crate) mod on_disk;
mod package;
pub(crate) mod snapshots;
mod unfinished_deletions;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use async_trait::async_trait;
use hearth_backends::BackendError;
use hearth_backends::archive::Archive;
use hearth_backends::containers::remapping::RemappedRoot;
use hearth_backends::instance_files::{InstanceFiles, MountedFiles};
use hearth_backends::volumes::{DataDir, DataDirState, ListedDataDir, Volumes};
use hearth_trees::directory::{Directory, create_root};
use hearth_trees::error::{ReadResultExt, WriteResultExt};
use rustix::fs::FlockOperation;

use content::Content;
use marker::Marker;
use snapshots::Jobs;

use crate::base::blocking;
use crate::base::mounts::Mounts;
use crate::storage::folders::LinuxFolders;
use crate::storage::place::Closed;

/// Prefix of all hidden names. Names of data directories and files must not start with it.
const HIDDEN_PREFIX: &str = ".hearth-";

/// The reserve that the agent or the server fills beside the instances.
const RESERVE_DIR: &str = ".hearth-reserve";

/// The maximum length of a file name on Linux (255), less what a hidden name adds.
const MAX_NAME_BYTES: usize = 220;

/// The maximum number of path components; limits the search for data directories.
const MAX_DATA_DIR_DEPTH: usize = 8;

/// Reads a package for its packager, with the rules of [`InstanceFiles::read_package`], so that problems show up before the
/// package is installed. Only the path to the directory may contain links.
///
/// # Errors
/// [`BackendError::Rejected`] for links, special files and too much data; [`BackendError::Unavailable`] if the directory
/// cannot be read.
pub fn read_package_directory(directory: &Path) -> Result<BTreeMap<String, Vec<u8>>, BackendError> {
    package::read_directory(&Directory::open_root(directory).map_read_error("open", directory)?)
}

/// [`Volumes`] and their snapshots on the local disk. Clones share the same directory.
#[derive(Clone)]
pub struct LinuxVolumes {
    pub(crate) disk: Arc<Disk>,
    jobs: Jobs,
    pub(crate) engine: Option<Arc<dyn RemappedRoot>>,
}

/// The root directory of all instances, and the kind of marker its file system supports.
#[derive(Clone)]
pub(crate) struct Disk {
    pub(crate) root: PathBuf,
    marker: Marker,
    former_paths: Option<PathBuf>,
    closed: Closed,
    pub(crate) mounts: Option<Arc<Mounts>>,
    /// Held while a mount is added or removed.
    mounting: Arc<Mutex<()>>,
}

impl LinuxVolumes {
    /// Opens the directory of all instances; creates it if it is absent.
    ///
    /// # Errors
    ///
    /// [`BackendError::Rejected`] if it cannot be created, or if its file system has no extended attributes.
    pub fn new(root: impl Into<PathBuf>) -> Result<Self, BackendError> {
        let root = root.into();
        create_root(&root)?;
        let directory = Directory::open_root(&root).map_setup_error("open", &root)?;
        let marker = Marker::detect(&directory)?;
        let (closed, mounting) = Default::default();
        Ok(Self {
            disk: Arc::new(Disk { root, marker, former_paths: None, closed, mounts: None, mounting }),
            jobs: Jobs::default(),
            engine: None,
        })
    }

    /// For a caller that is not trusted: no data directory is ever above or below the path of another, even a removed one.
    /// `directory` keeps the list of those paths.
    pub fn with_former_paths(self, directory: PathBuf) -> Self {
        Self { disk: Arc::new(Disk { former_paths: Some(directory), ..(*self.disk).clone() }), ..self }
    }

    /// Lets it use data on Disks, which it mounts beside these folders.
    pub fn with_mounts_of(self, folders: &LinuxFolders) -> Self {
        Self { disk: Arc::new(Disk { mounts: Some(folders.mounts.clone()), ..(*self.disk).clone() }), ..self }
    }

    /// Lets it follow this engine's remapping of user namespaces.
    pub fn with_engine(self, engine: Arc<dyn RemappedRoot>) -> Self {
        Self { engine: Some(engine), ..self }
    }

    /// Completes deletions that were interrupted when the process died. Call it once at the start of the server. It may
    /// take long, and other calls work meanwhile.
    ///
    /// # Errors
    ///
    /// Everything that could not be deleted; the next start tries again.
    pub fn finish_deletions(&self) -> Result<(), Vec<BackendError>> {
        self.disk.finish_deletions()
    }

    /// Disk access may block for long, so it runs outside of the async threads.
    pub(crate) async fn run_blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Disk) -> Result<T, BackendError> + Send + 'static,
    ) -> Result<T, BackendError> {
        let disk = Arc::clone(&self.disk);
        blocking::run_blocking(move || work(&disk)).await
    }
}

impl Disk {
    /// Opens the root again for each call, since another disk may have been mounted there.
    fn open(&self) -> Result<Directory, BackendError> {
        Directory::open_root(&self.root).map_read_error("open", &self.root)
    }

    /// Opens and locks the root. The kernel releases the lock when the directory is closed or the process dies.
    fn open_locked(&self) -> Result<Directory, BackendError> {
        let root = self.open()?;
        rustix::io::retry_on_intr(|| rustix::fs::flock(root.fd(), FlockOperation::LockExclusive))
            .map_write_error("lock", &self.root)?;
        Ok(root)
    }
}

#[async_trait]
impl Volumes for LinuxVolumes {
    async fn inspect(&self, data_dir: &DataDir) -> Result<DataDirState, BackendError> {
        let data_dir = data_dir.clone();
        self.run_blocking(move |disk| disk.inspect(&data_dir)).await
    }

    async fn create(
        &self,
        data_dir: &DataDir,
        marker: &str,
        owner: Option<(u32, u32)>,
        mode: Option<u32>,
        content: Option<Archive>,
    ) -> Result<(), BackendError> {
        let (data_dir, marker) = (data_dir.clone(), marker.to_owned());
        let content = match content {
            Some(archive) => Some(Content { archive, ids: self.find_id_map().await? }),
            None => None,
        };
        self.run_blocking(move |disk| disk.create(&data_dir, &marker, owner, mode, content)).await
    }

    async fn set_permissions(
        &self,
        data_dir: &DataDir,
        marker: &str,
        owner: Option<(u32, u32)>,
        mode: Option<u32>,
    ) -> Result<(), BackendError> {
        let (data_dir, marker) = (data_dir.clone(), marker.to_owned());
        self.run_blocking(move |disk| disk.set_permissions(&data_dir, &marker, owner, mode)).await
    }

    async fn remove(&self, data_dir: &DataDir, marker: &str) -> Result<(), BackendError> {
        let (data_dir, marker) = (data_dir.clone(), marker.to_owned());
        self.run_blocking(move |disk| disk.remove(&data_dir, &marker)).await
    }

    async fn adopt(&self, data_dir: &DataDir, from: Option<&str>, to: &str) -> Result<(), BackendError> {
        let (data_dir, from, to) = (data_dir.clone(), from.map(str::to_owned), to.to_owned());
        self.run_blocking(move |disk| disk.adopt(&data_dir, from.as_deref(), &to)).await
    }

    async fn list(&self) -> Result<Vec<ListedDataDir>, BackendError> {
        self.run_blocking(Disk::list).await
    }
}

#[async_trait]
impl InstanceFiles for LinuxVolumes {
    async fn list_instances(&self) -> Result<Vec<String>, BackendError> {
        self.run_blocking(Disk::list_instances).await
    }

    async fn save_files(
        &self,
        instance: &str,
        files: &BTreeMap<String, Vec<u8>>,
    ) -> Result<(), BackendError> {
        let (instance, files) = (instance.to_owned(), files.clone());
        self.run_blocking(move |disk| disk.save_files(&instance, &files)).await
    }

    async fn load_files(&self, instance: &str) -> Result<Option<BTreeMap<String, Vec<u8>>>, BackendError> {
        let instance = instance.to_owned();
        self.run_blocking(move |disk| disk.load_files(&instance)).await
    }

    async fn remove_files(&self, instance: &str) -> Result<(), BackendError> {
        let instance = instance.to_owned();
        self.run_blocking(move |disk| disk.remove_files(&instance)).await
    }

    async fn find_mounted_files(&self, files: &MountedFiles) -> Result<Option<Vec<String>>, BackendError> {
        let files = files.clone();
        self.run_blocking(move |disk| disk.find_mounted_files(&files)).await
    }

    async fn write_mounted_files(&self, files: &MountedFiles) -> Result<Vec<String>, BackendError> {
        let files = files.clone();
        self.run_blocking(move |disk| disk.write_mounted_files(&files)).await
    }

    async fn remove_mounted_files(&self, instance: &str, container: &str) -> Result<(), BackendError> {
        let (instance, container) = (instance.to_owned(), container.to_owned());
        self.run_blocking(move |disk| disk.remove_mounted_files(&instance, &container)).await
    }

    async fn read_package(&self, path: &str) -> Result<BTreeMap<String, Vec<u8>>, BackendError> {
        let path = path.to_owned();
        self.run_blocking(move |_| package::read(&path)).await
    }
}

/// The components of a relative path; an error if one is not allowed.
pub(crate) fn path_components(path: &str) -> Result<Vec<&str>, BackendError> {
    let parts: Vec<&str> = path.split('/').collect();
    for part in &parts {
        check_name(part).map_err(|problem| BackendError::Rejected(format!("path {path:?} {problem}")))?;
    }
    Ok(parts)
}

pub(crate) fn check_instance(instance: &str) -> Result<(), BackendError> {
    let result = if instance.contains('/') { Err("must not contain /") } else { check_name(instance) };
    result.map_err(|problem| BackendError::Rejected(format!("name {instance:?} {problem}")))
}

fn check_name(part: &str) -> Result<(), &'static str> {
    match part {
        "" => Err("has an empty component"),
        "." | ".." => Err("must not contain . or .."),
        _ if part.contains('\0') => Err("must not contain a null byte"),
        _ if part.starts_with(HIDDEN_PREFIX) => Err("must not contain a name that starts with .hearth-"),
        _ if part.len() > MAX_NAME_BYTES => Err("has a name of more than 220 bytes"),
        _ => Ok(()),
    }
}
