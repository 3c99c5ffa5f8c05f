//! [`OtherFiles`] on the local disks: what other platforms have installed, and copies of what an original mounts.
//!
//! The original may still belong to somebody who changes it. So a path is resolved once, checked, and then opened without
//! following any link.

use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use async_trait::async_trait;
use hearth_backends::folders::{FolderRef, FolderState};
use hearth_backends::other_files::{Installation, OtherPath, ResolvedPath};
use hearth_backends::snapshots::CopyProgress;
use hearth_backends::volumes::DataDir;
use hearth_backends::{BackendError, OtherFiles};
use hearth_kinds::folder::check_folder_path;
use hearth_kinds::import::Original;
use hearth_trees::directory::Directory;
use hearth_trees::lanes::{Lanes, Polled};
use hearth_trees::walk;

use crate::base::blocking::run_blocking;
use crate::base::remote;
use crate::storage::folders::LinuxFolders;
use crate::storage::volumes::LinuxVolumes;

mod installations;
mod places;

use places::Places;

/// A mounted file becomes a key of a Secret.
const MAX_TEXT_BYTES: u64 = 64 << 10;
/// A user waits for the plan, and a rough size is enough for it.
const COUNTING_TIME: Duration = Duration::from_secs(3);

#[derive(Clone)]
pub struct LinuxOriginals {
    folders: LinuxFolders,
    volumes: LinuxVolumes,
    /// The directory below which installations and home directories are searched.
    top: PathBuf,
    follows_links: bool,
    /// One for each data directory.
    lanes: Arc<Lanes<String, PathBuf, Result<(), BackendError>>>,
}

impl LinuxOriginals {
    pub fn new(folders: LinuxFolders, volumes: LinuxVolumes) -> Self {
        Self { folders, volumes, top: "/".into(), follows_links: true, lanes: Arc::default() }
    }

    /// For a caller that is not trusted, whose paths were resolved when they were approved.
    pub fn without_links(self) -> Self {
        Self { follows_links: false, ..self }
    }

    /// Searches installations below this directory instead of `/`.
    pub fn below(self, top: PathBuf) -> Self {
        Self { top, ..self }
    }

    /// The path without links, or why it is not read.
    fn locate(&self, source: &str, path: &str) -> Result<Result<PathBuf, OtherPath>, BackendError> {
        let found = match Original::parse(source) {
            Some(Original::Installation(..)) => Some(installations::find(&self.top, source)?),
            _ => None,
        };
        let is_foreign = |path: &Path| found.as_ref().is_some_and(|found| !found.contains(path));
        let outside = || OtherPath::Unusable("is outside of the installation".into());
        if !is_foreign(Path::new(path)) {
            remote::check(Path::new(path))?;
        }
        let real = match Path::new(path).canonicalize() {
            // Whether it exists is none of the server's concern either.
            _ if is_foreign(Path::new(path)) || path.split('/').any(|name| name == "..") => {
                return Ok(Err(outside()));
            }
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Err(OtherPath::Absent)),
            other => other.map_err(|error| unreadable(path, &error))?,
        };
        if !self.follows_links && real != Path::new(path) {
            return Ok(Err(OtherPath::Unusable("has a link in its path that Hearth does not follow".into())));
        }
        if is_foreign(&real) {
            return Ok(Err(outside()));
        }
        let places = self.load_places()?;
        // An installation is approved as a whole, and is never a whole home directory.
        let home = if found.is_some() { None } else { places.find_home(&self.top, &real)? };
        let problem = match (places.find_closed(&real)?, home) {
            (Some(closed), _) => format!("overlaps {}, which is never copied", closed.display()),
            (_, Some(home)) => {
                format!("has hidden files of the home directory {}, which are never copied", home.display())
            }
            (None, None) => return Ok(Ok(real)),
        };
        Ok(Err(OtherPath::Unusable(problem)))
    }

    fn load_places(&self) -> Result<Places, BackendError> {
        Places::load(self.volumes.disk.root.parent().unwrap_or(&self.volumes.disk.root))
    }

    fn observe(&self, source: &str, path: &str) -> Result<OtherPath, BackendError> {
        let real = match self.locate(source, path)? {
            Ok(real) => real,
            Err(found) => return Ok(found),
        };
        let describe = || match real.symlink_metadata()?.file_type() {
            kind if kind.is_dir() => {
                let (bytes, is_partial) = count_bytes(&open_directory(&real)?);
                Ok(OtherPath::Directory { bytes, is_partial, folder_problem: self.find_folder_problem(path) })
            }
            kind if kind.is_file() => read_text(&real),
            _ => Ok(OtherPath::Unusable("is no file and no directory".into())),
        };
        describe().map_err(|error| unreadable(path, &error))
    }

    fn find_folder_problem(&self, path: &str) -> Option<String> {
        let folder = FolderRef { namespace: String::new(), name: String::new(), path: Some(path.into()) };
        check_folder_path(path).or_else(|| match self.folders.open(&folder) {
            Ok(Ok(_)) => None,
            Ok(Err(FolderState::Unsafe(problem))) => Some(problem),
            _ => Some("it cannot be opened".into()),
        })
    }
}

fn unreadable(path: &str, error: &io::Error) -> BackendError {
    BackendError::Failed(format!("cannot read {path}: {error}"))
}

/// `real` has no links, so one that appears now is an error.
fn open_directory(real: &Path) -> io::Result<Directory> {
    let mut names = real.iter().skip(1);
    let opened =
        names.try_fold(File::open("/")?, |parent, name| walk::open_dir(&parent, name.as_encoded_bytes()))?;
    Ok(Directory::from_open(opened.into(), real.to_owned()))
}

fn read_text(real: &Path) -> io::Result<OtherPath> {
    let parent = open_directory(real.parent().unwrap_or(real))?;
    let file = walk::open_file(parent.fd(), real.file_name().unwrap_or_default().as_encoded_bytes())?;
    let (metadata, mut bytes) = (file.metadata()?, Vec::new());
    file.take(MAX_TEXT_BYTES + 1).read_to_end(&mut bytes)?;
    Ok(match String::from_utf8(bytes) {
        Ok(content) if content.len() as u64 <= MAX_TEXT_BYTES && !content.contains('\0') => OtherPath::Text {
            content,
            owner: (metadata.uid(), metadata.gid()),
            mode: metadata.mode() & 0o777,
        },
        _ => OtherPath::Unusable(format!(
            "is a single file that is no text of up to {} KiB",
            MAX_TEXT_BYTES >> 10
        )),
    })
}

/// Also whether the count is incomplete. The app may change its files meanwhile.
fn count_bytes(directory: &Directory) -> (u64, bool) {
    let (deadline, mut bytes) = (Instant::now() + COUNTING_TIME, 0);
    let counted = walk::read(directory.fd(), |node, _| {
        bytes += node.content_bytes();
        if Instant::now() < deadline { Ok(()) } else { Err(ErrorKind::TimedOut.into()) }
    });
    (bytes, counted.is_err())
}

#[async_trait]
impl OtherFiles for LinuxOriginals {
    async fn list(&self) -> Result<Vec<String>, BackendError> {
        let top = self.top.clone();
        run_blocking(move || {
            Ok(installations::list(&top).iter().map(installations::InstalledApp::source).collect())
        })
        .await
    }

    async fn read(&self, source: &str) -> Result<Installation, BackendError> {
        let (top, source) = (self.top.clone(), source.to_owned());
        run_blocking(move || installations::find(&top, &source)?.read()).await
    }

    async fn resolve(&self, path: &str, folders: &[String]) -> Result<ResolvedPath, BackendError> {
        let (originals, path, folders) = (self.clone(), path.to_owned(), folders.to_vec());
        run_blocking(move || originals.load_places()?.resolve(&path, &folders)).await
    }

    async fn inspect(&self, source: &str, path: &str) -> Result<OtherPath, BackendError> {
        let (originals, source, path) = (self.clone(), source.to_owned(), path.to_owned());
        let mut found = run_blocking(move || originals.observe(&source, &path)).await?;
        if let OtherPath::Text { owner, .. } = &mut found {
            *owner = self.volumes.find_id_map().await?.map_or(*owner, |ids| ids.unshift(*owner));
        }
        Ok(found)
    }

    async fn copy(
        &self,
        source: &str,
        path: &str,
        data_dir: &DataDir,
    ) -> Result<Option<CopyProgress>, BackendError> {
        let (originals, source, target) = (self.clone(), source.to_owned(), data_dir.clone());
        let (lane, work) = (data_dir.to_string(), PathBuf::from(path));
        let ids = self.volumes.find_id_map().await?;
        let polled = self.lanes.poll(&lane, &work, move |path, job| {
            let path = path.to_string_lossy();
            let real = originals.locate(&source, &path)?.map_err(|found| match found {
                OtherPath::Unusable(why) => BackendError::Rejected(format!("{path} {why}")),
                _ => BackendError::NotFound(format!("{path} does not exist any more")),
            })?;
            let original = open_directory(&real).map_err(|error| unreadable(&path, &error))?;
            originals.volumes.disk.fill_once(&target, &original, ids, job)
        });
        match polled.await? {
            Polled::Running(progress) => Ok(Some(progress)),
            Polled::Ended(result) => result.map(|()| None),
        }
    }
}
