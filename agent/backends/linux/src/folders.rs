//! [`Folders`] on this machine.
//!
//! Hearth's own folders are `folders/NAMESPACE/NAME` in the data directory. Only root may enter their parents; inside, a
//! default ACL lets every app change and hard-link the files of the others, whichever user it runs as. They belong to
//! the user that most apps run as, which Samba passes on to new files.

use std::collections::BTreeSet;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::folders::{FileSystem, FolderRef, FolderState, ObservedFolder};
use hearth_backends::{BackendError, Folders};
use hearth_meta::name::check_dns_label;
use rustix::fs::{Mode, XattrFlags};
use rustix::io::Errno;

use crate::file_systems::run_blocking;
use crate::volumes::create_root;
use crate::volumes::directory::{Directory, Lookup};
use crate::volumes::error::{ReadResultExt, WriteResultExt};

pub(crate) mod mounts;
mod owner;
mod system_directories;

use mounts::Mounts;

/// The ACL `u::rwx,g::rwx,o::rwx` as the kernel stores it: a version, then tag, permissions and ID of each entry.
const OPEN_ACL: &[u8] =
    b"\x02\0\0\0\x01\0\x07\0\xff\xff\xff\xff\x04\0\x07\0\xff\xff\xff\xff\x20\0\x07\0\xff\xff\xff\xff";

#[derive(Clone)]
pub struct LinuxFolders {
    data_dir: PathBuf,
    mounts: Arc<Mounts>,
    allows_system_directories: bool,
}

/// The directory of a folder, or why there is none.
type Opened = Result<Directory, FolderState>;

impl LinuxFolders {
    /// `mount_dir` gets the mounts for containers. It must be outside of `data_dir`, so that deleting or copying that
    /// never reaches people's disks.
    pub fn new(data_dir: PathBuf, mount_dir: PathBuf) -> Self {
        Self { data_dir, mounts: Arc::new(Mounts::new(mount_dir)), allows_system_directories: true }
    }

    /// For a caller that is not trusted: a folder is unsafe if a directory of the system was moved or mounted into it.
    pub fn without_system_directories(self) -> Self {
        Self { allows_system_directories: false, ..self }
    }

    async fn run<T: Send + 'static>(
        &self,
        folder: &FolderRef,
        work: impl FnOnce(&Self, &FolderRef) -> Result<T, BackendError> + Send + 'static,
    ) -> Result<T, BackendError> {
        check_names(folder)?;
        let (folders, folder) = (self.clone(), folder.clone());
        run_blocking(move || work(&folders, &folder)).await
    }

    fn parent(&self, folder: &FolderRef) -> PathBuf {
        self.data_dir.join("folders").join(&folder.namespace)
    }

    fn open(&self, folder: &FolderRef) -> Result<Opened, BackendError> {
        let Some(path) = &folder.path else { return open_below(&self.parent(folder), &folder.name) };
        let data_dir = canonical(&self.data_dir)?;
        if data_dir.starts_with(path) || Path::new(path).starts_with(&data_dir) {
            let message = format!("{path} overlaps Hearth's data directory; choose another spec.path");
            return Ok(Err(FolderState::Unsafe(message)));
        }
        // First, because opening may mount the disk.
        let opened = open_below(Path::new("/"), path.trim_start_matches('/'))?;
        if opened.is_ok()
            && !self.allows_system_directories
            && let Some(system) = system_directories::find(Path::new(path), &data_dir)?
        {
            return Ok(Err(FolderState::Unsafe(format!(
                "{path} has files of {}, with which an app could take over the machine; choose another spec.path",
                system.display()
            ))));
        }
        Ok(opened)
    }

    /// The directory of a folder, opened so that it can be written to.
    pub(crate) fn open_for_backup(&self, folder: &FolderRef) -> Result<Directory, BackendError> {
        check_names(folder)?;
        let directory = self.open_existing(folder, "")?;
        // In the agent's own mount namespace, only its data directory is writable.
        if folder.path.is_none() { Ok(directory) } else { mounts::open_on_host(&directory) }
    }

    fn open_existing(&self, folder: &FolderRef, subfolder: &str) -> Result<Directory, BackendError> {
        let found = find_subfolder(&self.open(folder)?, subfolder)?;
        found.ok_or_else(|| BackendError::NotFound(format!("{}/{subfolder} is no directory", folder.name)))
    }

    fn observe(
        &self,
        folder: &FolderRef,
        requested: BTreeSet<String>,
    ) -> Result<ObservedFolder, BackendError> {
        let opened = self.open(folder)?;
        let state = match &opened {
            Ok(directory) => state_of(directory, folder)?,
            Err(state) => state.clone(),
        };
        let own_path = || self.parent(folder).join(&folder.name).display().to_string();
        let path = folder.path.clone().unwrap_or_else(own_path);
        let directory = opened.as_ref().ok();
        let mut observed = ObservedFolder {
            path,
            state,
            subfolders: [].into(),
            mounts: [].into(),
            incomplete_mounts: [].into(),
            needs_hand_over: folder.path.is_none() && directory.map_or(Ok(false), owner::needs_hand_over)?,
            file_system: directory.map(file_system_of).transpose()?.unwrap_or_default(),
        };
        for subfolder in requested {
            observed.subfolders.extend(find_subfolder(&opened, &subfolder)?.map(|_| subfolder));
        }
        for subfolder in self.mounts.list(&folder.mount_name(""))? {
            let name = folder.mount_name(&subfolder);
            let shown =
                find_subfolder(&opened, &subfolder)?.filter(|source| self.mounts.shows(&name, source));
            if shown.as_ref().is_some_and(|source| !self.mounts.shows_to_shares(&name, source)) {
                observed.incomplete_mounts.insert(subfolder.clone());
            }
            observed.mounts.insert(subfolder, shown.is_some());
        }
        Ok(observed)
    }

    fn create_directory(&self, folder: &FolderRef, subfolders: &[String]) -> Result<(), BackendError> {
        let path = self.parent(folder);
        create_root(&path)?;
        let parent = Directory::open_root(&path).map_write_error("open", &path)?;
        if matches!(parent.find(&folder.name)?, Lookup::Directory(_)) {
            return Ok(());
        }
        let unfinished = format!(".new-{}", folder.name);
        let directory = create_open(&parent, &unfinished)?;
        for subfolder in subfolders {
            create_open(&directory, subfolder)?;
        }
        rustix::fs::renameat(parent.fd(), &unfinished, parent.fd(), &folder.name)
            .map_write_error("create", &parent.path_of(&folder.name))?;
        parent.sync()
    }
}

#[async_trait]
impl Folders for LinuxFolders {
    async fn inspect(
        &self,
        folder: &FolderRef,
        subfolders: &BTreeSet<String>,
    ) -> Result<ObservedFolder, BackendError> {
        let subfolders = subfolders.clone();
        self.run(folder, |folders, folder| folders.observe(folder, subfolders)).await
    }

    async fn create(&self, folder: &FolderRef, subfolders: &[String]) -> Result<(), BackendError> {
        let subfolders = subfolders.to_vec();
        self.run(folder, move |folders, folder| folders.create_directory(folder, &subfolders)).await
    }

    async fn hand_over(&self, folder: &FolderRef) -> Result<(), BackendError> {
        if let Some(path) = &folder.path {
            return Err(BackendError::Rejected(format!("the files in {path} keep their owners")));
        }
        self.run(folder, |folders, folder| owner::hand_over(&folders.open_existing(folder, "")?)).await
    }

    async fn protect(&self, folder: &FolderRef) -> Result<(), BackendError> {
        self.run(folder, |folders, folder| mounts::protect(&folders.open_existing(folder, "")?)).await
    }

    async fn mount(&self, folder: &FolderRef, subfolder: &str) -> Result<(), BackendError> {
        let subfolder = subfolder.to_owned();
        self.run(folder, move |folders, folder| {
            folders.mounts.ensure(&folder.mount_name(&subfolder), &folders.open_existing(folder, &subfolder)?)
        })
        .await
    }

    async fn unmount(&self, folder: &FolderRef, subfolder: &str) -> Result<(), BackendError> {
        let name = folder.mount_name(subfolder);
        self.run(folder, move |folders, _| folders.mounts.remove(&name)).await
    }

    fn mount_path(&self, folder: &FolderRef, subfolder: &str) -> String {
        self.mounts.path(&folder.mount_name(subfolder)).display().to_string()
    }
}

fn check_names(folder: &FolderRef) -> Result<(), BackendError> {
    check_dns_label(&folder.namespace).and(check_dns_label(&folder.name)).map_err(BackendError::Rejected)?;
    match &folder.path {
        Some(path) if !path.starts_with('/') || path.split('/').any(|name| name == "..") => {
            Err(BackendError::Rejected(format!("the path {path:?} must be absolute and without ..")))
        }
        _ => Ok(()),
    }
}

/// Opens a path without following links. An account that may change a parent could put another directory there.
fn open_below(root: &Path, path: &str) -> Result<Opened, BackendError> {
    let mut directory = match Directory::open_root(root) {
        Err(Errno::NOENT) => return Ok(Err(FolderState::Absent)),
        other => other.map_read_error("open", root)?,
    };
    for name in path.split('/') {
        let (stat, parent) = (directory.stat()?, directory.path().display().to_string());
        // With the sticky bit, others can only rename their own entries.
        let is_open = stat.st_mode & 0o022 != 0 && stat.st_mode & 0o1000 == 0;
        if is_open || ![0, rustix::process::geteuid().as_raw()].contains(&stat.st_uid) {
            return Ok(Err(FolderState::Unsafe(format!(
                "Accounts other than root can change {parent}; use that directory itself as spec.path, or run \
                 `chown root {parent}` and `chmod go-w {parent}`"
            ))));
        }
        directory = match directory.find(name)? {
            Lookup::Directory(next) => next,
            Lookup::Absent => return Ok(Err(FolderState::Absent)),
            Lookup::Other(found) => {
                let message = format!(
                    "{} is {found}; name the directory itself in spec.path",
                    directory.path_of(name).display()
                );
                return Ok(Err(FolderState::Unsafe(message)));
            }
        };
    }
    Ok(Ok(directory))
}

fn find_subfolder(folder: &Opened, subfolder: &str) -> Result<Option<Directory>, BackendError> {
    if subfolder == ".." || subfolder.contains('/') {
        return Err(BackendError::Rejected(format!("{subfolder:?} is not the name of a directory")));
    }
    let Ok(folder) = folder else { return Ok(None) };
    match folder.find(if subfolder.is_empty() { "." } else { subfolder })? {
        Lookup::Directory(directory) => Ok(Some(directory)),
        Lookup::Absent | Lookup::Other(_) => Ok(None),
    }
}

fn state_of(directory: &Directory, folder: &FolderRef) -> Result<FolderState, BackendError> {
    let (path, device) = (canonical(directory.path())?, directory.stat()?.st_dev);
    let is_other_disk = |path: &Path| path.metadata().is_ok_and(|metadata| metadata.dev() != device);
    if let Some(inner) =
        mounts::mount_points()?.iter().find(|inner| inner.starts_with(&path) && is_other_disk(inner))
    {
        return Ok(FolderState::Unsafe(format!(
            "Another file system is mounted at {}, which apps would see as empty; use one Folder for each file system",
            inner.display()
        )));
    }
    let disk = path.ancestors().take_while(|parent| !is_other_disk(parent)).last().unwrap_or(&path);
    let is_protected = folder.path.is_none() || mounts::is_protected(&path);
    Ok(FolderState::Present { disk: disk.display().to_string(), is_protected })
}

fn file_system_of(directory: &Directory) -> Result<FileSystem, BackendError> {
    /// The types of FAT, exFAT and FUSE, through which older systems mount exFAT.
    const FAT_TYPES: [u32; 3] = [0x4d44, 0x2011_bab0, 0x6573_5546];
    match rustix::fs::fgetxattr(directory.fd(), "user.hearth.probe", &mut [0_u8; 0][..]) {
        Err(Errno::NOTSUP) => {}
        _ => return Ok(FileSystem::Full),
    }
    let found = rustix::fs::fstatfs(directory.fd()).map_read_error("stat", directory.path())?;
    let is_fat = u32::try_from(found.f_type).is_ok_and(|found| FAT_TYPES.contains(&found));
    Ok(if is_fat { FileSystem::Fat } else { FileSystem::WithoutAttributes })
}

/// Creates a directory in which every user may change everything.
fn create_open(parent: &Directory, name: &str) -> Result<Directory, BackendError> {
    let path = parent.path_of(name);
    let Lookup::Directory(directory) = parent.find_or_create(name)? else {
        return Err(BackendError::Conflict(format!("{} is no directory", path.display())));
    };
    rustix::fs::fchmod(directory.fd(), Mode::from_raw_mode(0o777))
        .map_write_error("set the mode of", &path)?;
    match rustix::fs::fsetxattr(directory.fd(), "system.posix_acl_default", OPEN_ACL, XattrFlags::empty()) {
        // Without ACLs, apps that run as the same user can still share their files.
        Err(Errno::NOTSUP) => {}
        other => other.map_write_error("set the ACL of", &path)?,
    }
    owner::give_to_apps(&directory)?;
    directory.sync()?;
    Ok(directory)
}

fn canonical(path: &Path) -> Result<PathBuf, BackendError> {
    path.canonicalize().map_err(|error| unreadable(path, &error))
}

fn unreadable(path: &Path, error: &std::io::Error) -> BackendError {
    BackendError::Unavailable(format!("cannot read {}: {error}", path.display()))
}
