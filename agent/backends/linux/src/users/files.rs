//! [`Files`], [`FileChanges`] and [`TextFiles`] on this machine.
//!
//! This runs as root in directories that users and apps change meanwhile. So each name is opened from the open directory
//! above it, no link is followed, and no mount is entered.

use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::file_changes::{NewFile, NewFileResult};
use hearth_backends::file_systems::Space;
use hearth_backends::files::recycling::Purge;
use hearth_backends::files::{
    Block, FileId, FileInfo, FilePath, FileRef, ItemLocation, ItemSearch, LatestArrival, Listing, Page,
    PictureRequest, SearchResult, not_available,
};
use hearth_backends::text_files::{TextReplacement, TextVersions};
use hearth_backends::{BackendError, FileChanges, Files, TextFiles};
use tokio::sync::Semaphore;

use crate::base::blocking::run_blocking;
use crate::base::remote::Remote;
use crate::base::room;
use crate::storage::folders::LinuxFolders;
use crate::storage::volumes::{Disk, LinuxVolumes};
use crate::users::purges::PurgeLog;

mod app_data;
mod arrivals;
mod batch;
mod change;
mod copy;
mod edit;
mod items;
mod moved_links;
mod original;
mod permissions;
mod pictures;
mod read;
pub(crate) mod recycle;
mod rename;
mod top;

pub(crate) use change::remove_abandoned;
use copy::Purpose;
pub(crate) use rename::remove_scratch_mount;
use top::{FileResultExt as _, Top};

/// The agent has few threads, and a sign-in must find one while a disk hangs.
const MAX_CALLS: usize = 4;
const MAX_SLOW_CALLS: usize = 2;
const MAX_PICTURES: usize = 2;

pub struct LinuxFiles {
    folders: LinuxFolders,
    /// It has the data directories of apps.
    disk: Option<Arc<Disk>>,
    calls: Slots,
    /// For those that walk through a tree.
    slow_calls: Slots,
    searches: Slots,
    batches: Slots,
    /// An edit can wait long for the lock of the data directories.
    edits: Slots,
    pictures: Slots,
}

/// Calls that hang on a NAS keep their slots, so they have their own.
struct Slots {
    local: Arc<Semaphore>,
    remote: Arc<Semaphore>,
}

impl Slots {
    fn new(count: usize) -> Self {
        Self { local: Arc::new(Semaphore::new(count)), remote: Arc::new(Semaphore::new(count)) }
    }
}

impl LinuxFiles {
    pub fn new(folders: LinuxFolders) -> Self {
        let [calls, slow_calls, searches, batches, edits, pictures] =
            [MAX_CALLS, MAX_SLOW_CALLS, 1, 1, 1, MAX_PICTURES].map(Slots::new);
        Self { folders, disk: None, calls, slow_calls, searches, batches, edits, pictures }
    }

    /// Lets it open the data directories of these volumes.
    pub fn with_data_of(self, volumes: &LinuxVolumes) -> Self {
        Self { disk: Some(volumes.disk.clone()), ..self }
    }

    async fn run_on_disk<T: Send + 'static>(
        &self,
        slots: &Slots,
        work: impl FnOnce(&Disk) -> Result<T, BackendError> + Send + 'static,
    ) -> Result<T, BackendError> {
        let unable = || BackendError::Rejected("this process opens no data directories".into());
        let (disk, slot) = (self.disk.clone().ok_or_else(unable)?, slots.local.clone().acquire_owned().await);
        run_blocking(move || {
            let _slot = slot;
            work(&disk)
        })
        .await
    }

    async fn run_in_app(
        &self,
        slots: &Slots,
        at: &FileRef,
        work: impl FnOnce(&Disk, &FileRef) -> Result<(), BackendError> + Send + 'static,
    ) -> Result<(), BackendError> {
        let at = at.clone();
        self.run_on_disk(slots, move |disk| work(disk, &at)).await
    }

    /// Like [`LinuxFiles::run`], also in a data directory.
    async fn run_read<T: Send + 'static>(
        &self,
        slots: &Slots,
        at: &FileRef,
        work: impl FnOnce(&Top, &FilePath) -> Result<T, BackendError> + Send + 'static,
    ) -> Result<T, BackendError> {
        if at.shared().is_ok() {
            return self.run(slots, at, work).await;
        }
        let at = at.clone();
        self.run_on_disk(slots, move |disk| work(&app_data::open(disk, &at)?, &at.path)).await
    }

    async fn run<T: Send + 'static>(
        &self,
        slots: &Slots,
        at: &FileRef,
        work: impl FnOnce(&Top, &FilePath) -> Result<T, BackendError> + Send + 'static,
    ) -> Result<T, BackendError> {
        self.run_on(self.find_remote(at).await?, slots, at, work).await
    }

    async fn run_on<T: Send + 'static>(
        &self,
        remote: Option<Remote>,
        slots: &Slots,
        at: &FileRef,
        work: impl FnOnce(&Top, &FilePath) -> Result<T, BackendError> + Send + 'static,
    ) -> Result<T, BackendError> {
        let (folders, at) = (self.folders.clone(), at.clone());
        let holding = move |slot| {
            move || {
                let _slot = slot;
                work(&Top::open(&folders, &at)?, &at.path)
            }
        };
        let Some(remote) = remote else {
            return run_blocking(holding(slots.local.clone().acquire_owned().await)).await;
        };
        remote
            .unless_silent(async { remote.run(holding(slots.remote.clone().acquire_owned().await)).await })
            .await
    }

    /// Like [`LinuxFiles::run`], for work between two shared directories.
    async fn run_between<T: Send + 'static>(
        &self,
        slots: &Slots,
        (from, to): (&FileRef, &FileRef),
        work: impl FnOnce((&Top, &FilePath), (&Top, &FilePath)) -> Result<T, BackendError> + Send + 'static,
    ) -> Result<T, BackendError> {
        let (source, destination) = (self.find_remote(from).await?, self.find_remote(to).await?);
        let (folders, to) = (self.folders.clone(), to.clone());
        let work =
            move |top: &Top, path: &FilePath| work((top, path), (&Top::open(&folders, &to)?, &to.path));
        self.run_on(source.or(destination), slots, from, work).await
    }

    async fn find_remote(&self, at: &FileRef) -> Result<Option<Remote>, BackendError> {
        let (folder, subfolder) = at.shared()?;
        Remote::find(self.folders.mounts.path(&folder.mount_name(subfolder)))
            .await
            .map_err(|_| not_available())
    }
}

#[async_trait]
impl Files for LinuxFiles {
    async fn list(&self, at: &FileRef, page: Page) -> Result<Option<Listing>, BackendError> {
        self.run_read(&self.calls, at, move |top, path| read::list(top, path, &page)).await
    }

    async fn search(&self, at: &FileRef, text: &str) -> Result<SearchResult, BackendError> {
        let text = text.to_owned();
        self.run_read(&self.searches, at, move |top, path| read::search(top, path, &text)).await
    }

    async fn find_latest_arrival(&self, at: &FileRef, since: i64) -> Result<LatestArrival, BackendError> {
        self.run(&self.searches, at, move |top, path| arrivals::find_latest(top, path, since)).await
    }

    async fn inspect(&self, at: &FileRef) -> Result<Option<FileInfo>, BackendError> {
        self.run_read(&self.calls, at, read::inspect).await
    }

    async fn read(&self, block: &Block) -> Result<Vec<u8>, BackendError> {
        let owned = block.clone();
        self.run_read(&self.calls, &block.file, move |top, _| read::read(top, &owned)).await
    }

    async fn shared_space(&self, at: &FileRef) -> Result<Space, BackendError> {
        self.run_read(&self.calls, at, |top, _| top.space()).await
    }

    async fn has_deleted_files(&self, at: &FileRef) -> Result<bool, BackendError> {
        self.run(&self.calls, at, |top, _| {
            room::has_deleted_files(top.directory.fd()).about("the recycle bin")
        })
        .await
    }

    async fn list_purges(&self) -> Result<Vec<Purge>, BackendError> {
        let log = PurgeLog::new(&self.folders.mounts.path(""));
        run_blocking(move || log.load()).await
    }

    async fn identify(&self, at: &FileRef) -> Result<Option<FileId>, BackendError> {
        self.run_read(&self.calls, at, read::identify).await
    }

    async fn locate_item(
        &self,
        at: &FileRef,
        identity: &str,
        search: ItemSearch,
    ) -> Result<ItemLocation, BackendError> {
        let locate = |search| {
            let identity = identity.to_owned();
            move |top: &Top, path: &FilePath| items::locate(top, path, &identity, search)
        };
        // An item that is at its path doesn't wait behind searches.
        let location = self.run(&self.calls, at, locate(ItemSearch::Nowhere)).await?;
        if search == ItemSearch::Nowhere || matches!(location, ItemLocation::Found { .. }) {
            return Ok(location);
        }
        self.run(&self.searches, at, locate(search)).await
    }

    async fn render(&self, request: &PictureRequest) -> Result<Vec<u8>, BackendError> {
        let owned = request.clone();
        self.run_read(&self.pictures, &request.file, move |top, _| pictures::render(top, &owned)).await
    }

    async fn missing_programs(&self) -> Result<Vec<String>, BackendError> {
        let slot = self.calls.local.clone().acquire_owned().await;
        run_blocking(move || {
            let _slot = slot;
            Ok(pictures::list_missing_packages())
        })
        .await
    }
}

#[async_trait]
impl FileChanges for LinuxFiles {
    async fn create_directory(&self, at: &FileRef) -> Result<(), BackendError> {
        if at.of_app().is_ok() {
            return self.run_in_app(&self.edits, at, app_data::create_directory).await;
        }
        self.run(&self.calls, at, change::create_folder).await
    }

    async fn write(&self, at: &FileRef, offset: u64, bytes: Vec<u8>) -> Result<(), BackendError> {
        if at.of_app().is_ok() {
            return self
                .run_in_app(&self.calls, at, move |disk, at| app_data::write(disk, at, offset, &bytes))
                .await;
        }
        self.run(&self.calls, at, move |top, path| change::write(top, path, offset, &bytes)).await
    }

    async fn flush(&self, upload: &FileRef) -> Result<(), BackendError> {
        self.run_read(&self.calls, upload, change::flush).await
    }

    async fn finish(&self, upload: &FileRef, to: &FilePath, modified: i64) -> Result<(), BackendError> {
        let to = to.clone();
        if upload.of_app().is_ok() {
            let finish = move |disk: &Disk, at: &FileRef| app_data::finish(disk, at, &to, modified);
            return self.run_in_app(&self.edits, upload, finish).await;
        }
        self.run(&self.calls, upload, move |top, path| change::finish((top, path), (top, &to), modified))
            .await
    }

    async fn create_files(
        &self,
        top: &FileRef,
        files: &[NewFile],
    ) -> Result<Vec<NewFileResult>, BackendError> {
        let files = files.to_vec();
        self.run(&self.batches, top, move |top, _| batch::create_files(top, &files)).await
    }

    async fn replace(
        &self,
        from: &FileRef,
        to: &FilePath,
        modified: Option<i64>,
    ) -> Result<(), BackendError> {
        let to = to.clone();
        self.run_in_app(&self.edits, from, move |disk, from| app_data::replace(disk, from, &to, modified))
            .await
    }

    async fn move_to(&self, from: &FileRef, to: &FileRef) -> Result<u64, BackendError> {
        if from.of_app().is_ok() {
            let to = to.clone();
            return self
                .run_in_app(&self.edits, from, move |disk, from| app_data::rename(disk, from, &to))
                .await
                .map(|()| 0);
        }
        let mounts = self.folders.mounts.clone();
        // A rename does not wait behind long copies.
        let renaming = self.run_between(&self.calls, (from, to), move |source, target| {
            let is_renamed = rename::rename(&mounts, source, target)?;
            if is_renamed {
                permissions::adapt(source.0, target.0, target.1);
            }
            Ok(is_renamed)
        });
        if renaming.await? {
            return Ok(0);
        }
        let copying = self.run_between(&self.slow_calls, (from, to), |source, target| {
            copy::copy(source, target, Purpose::Move)
                .inspect(|_| permissions::adapt(source.0, target.0, target.1))
        });
        copying.await
    }

    async fn recycle(&self, at: &FileRef) -> Result<FilePath, BackendError> {
        self.run(&self.calls, at, recycle::recycle).await
    }

    async fn restore(&self, at: &FileRef) -> Result<FilePath, BackendError> {
        self.run(&self.calls, at, recycle::restore).await
    }

    async fn copy(&self, from: &FileRef, to: &FileRef) -> Result<u64, BackendError> {
        self.run_between(&self.slow_calls, (from, to), |source, target| {
            copy::copy(source, target, Purpose::Copy)
        })
        .await
    }

    async fn mark_item(&self, at: &FileRef) -> Result<Option<String>, BackendError> {
        self.run(&self.calls, at, items::mark_item).await
    }

    async fn remove(&self, at: &FileRef) -> Result<(), BackendError> {
        let is_tree = self.inspect(at).await?.is_some_and(|it| it.is_directory);
        if at.of_app().is_ok() {
            return self
                .run_in_app(if is_tree { &self.slow_calls } else { &self.edits }, at, app_data::remove)
                .await;
        }
        self.run(if is_tree { &self.slow_calls } else { &self.calls }, at, change::remove).await
    }
}

#[async_trait]
impl TextFiles for LinuxFiles {
    async fn load_text(&self, at: &FileRef) -> Result<TextVersions, BackendError> {
        let at = at.clone();
        self.run_on_disk(&self.calls, move |disk| edit::load(disk, &at)).await
    }

    async fn replace_text(&self, change: &TextReplacement) -> Result<(), BackendError> {
        let change = change.clone();
        self.run_on_disk(&self.edits, move |disk| edit::replace(disk, &change)).await
    }
}
