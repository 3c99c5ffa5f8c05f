//! Temporary mounts through which restic reaches directories that others can change.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_trees::directory::Directory;
use rustix::fs::StatVfsMountFlags;

use crate::base::mounts::Mounts;
use crate::base::transient::host_path;
use crate::storage::disks::fuse;

/// A link cannot lead restic out of such a mount, even if an app swaps it in at the right moment.
pub(super) const CONFINED: &str = "nosuid,nodev,noexec,nosymfollow";
/// A program has its device for itself, also while it starts and ends for another view.
const FUSE_ATTEMPTS: usize = 4;
const FUSE_PAUSE: Duration = Duration::from_millis(500);

pub(super) struct Views {
    mounts: Mounts,
    created: AtomicU64,
    /// Whether the mounts of an earlier process were removed.
    is_clean: Mutex<bool>,
    /// The number of the latest view of each name. Work that a NAS has held up may still have an earlier one.
    latest: Mutex<BTreeMap<String, u64>>,
}

/// It is unmounted when it is dropped, with all that is mounted in it.
pub(super) struct View<'a> {
    views: &'a Views,
    name: String,
    number: u64,
    /// Whether it is NTFS that can only be read.
    pub(super) needs_chkdsk: bool,
}

#[derive(Clone, Copy)]
pub(super) enum Access {
    Read,
    Write,
}

impl Views {
    pub(super) fn new(root: PathBuf) -> Self {
        Self {
            mounts: Mounts::new(root),
            created: AtomicU64::default(),
            is_clean: Mutex::default(),
            latest: Mutex::default(),
        }
    }

    pub(super) fn of_directory(
        &self,
        directory: &Directory,
        access: Access,
    ) -> Result<View<'_>, BackendError> {
        let view = self.reserve(None)?;
        self.bind(&view.name, directory, access).map(|()| view)
    }

    pub(super) fn of_device(&self, device: &str, driver: &str) -> Result<View<'_>, BackendError> {
        let mut view = self.reserve(None)?;
        let attempts = if fuse::find_program(driver).is_some() { FUSE_ATTEMPTS } else { 1 };
        let mounted = (1..attempts).fold(self.mount_device(&view.name, device, driver), |result, _| {
            result.or_else(|_| {
                std::thread::sleep(FUSE_PAUSE);
                self.mount_device(&view.name, device, driver)
            })
        });
        // After a power cut, neither driver may write to NTFS, and only that of the kernel still reads it.
        mounted.or_else(|refusal| match driver {
            "ntfs3" => self.mount_in_kernel(&view.name, device, driver, "ro").map_err(|_| refusal),
            _ => Err(refusal),
        })?;
        view.needs_chkdsk = driver == "ntfs3"
            && rustix::fs::statvfs(view.path()).is_ok_and(|it| it.f_flag.contains(StatVfsMountFlags::RDONLY));
        Ok(view)
    }

    fn mount_device(&self, name: &str, device: &str, driver: &str) -> Result<(), BackendError> {
        let mount = || self.mount_in_kernel(name, device, driver, "defaults");
        let Some(program) = fuse::find_program(driver) else { return mount() };
        if let Some(top) = fuse::find_served(device)? {
            return self.bind(name, &top, Access::Write);
        }
        mount().or_else(|refusal| {
            program.mount(device, &self.mounts.path(name).to_string_lossy(), "nosuid,nodev", &refusal)?;
            self.mounts.remount(name, CONFINED)
        })
    }

    fn mount_in_kernel(
        &self,
        name: &str,
        device: &str,
        driver: &str,
        option: &str,
    ) -> Result<(), BackendError> {
        let options = format!("{option},{CONFINED}");
        self.mounts.mount(name, &["--internal-only", "--types", driver, "--options", &options, device])
    }

    /// An empty directory in memory. restic recognizes unchanged files only if an item has the same name each time.
    pub(super) fn of_item(&self, item: &str) -> Result<View<'_>, BackendError> {
        let view = self.reserve(Some(item.replace('/', "_")))?;
        let options = format!("{CONFINED},mode=0700,size=32m");
        self.mounts.mount(&view.name, &["--types", "tmpfs", "--options", &options, "hearth"]).map(|()| view)
    }

    fn reserve(&self, name: Option<String>) -> Result<View<'_>, BackendError> {
        let mut is_clean = self.is_clean.lock().unwrap_or_else(PoisonError::into_inner);
        if !*is_clean {
            self.mounts.list("")?.iter().try_for_each(|name| self.mounts.unbind(name))?;
            *is_clean = true;
        }
        let number = self.created.fetch_add(1, Relaxed);
        let name = name.unwrap_or_else(|| number.to_string());
        self.latest.lock().unwrap_or_else(PoisonError::into_inner).insert(name.clone(), number);
        Ok(View { views: self, name, number, needs_chkdsk: false })
    }

    fn bind(&self, name: &str, directory: &Directory, access: Access) -> Result<(), BackendError> {
        let access = if matches!(access, Access::Read) { "ro" } else { "rw" };
        self.mounts.bind(name, directory, &format!("remount,bind,{access},{CONFINED}"))
    }
}

impl View<'_> {
    /// It leads into the host's mount namespace, since only there the mount has its options.
    pub(super) fn path(&self) -> PathBuf {
        host_path(&self.mount_point())
    }

    /// As the host's table of mounts has it.
    pub(super) fn mount_point(&self) -> PathBuf {
        self.views.mounts.path(&self.name)
    }

    /// Shows a directory at a relative path in the view of an item.
    pub(super) fn add(&self, path: &str, directory: &Directory) -> Result<(), BackendError> {
        self.views.bind(&format!("{}/{path}", self.name), directory, Access::Read)
    }
}

impl Drop for View<'_> {
    fn drop(&mut self) {
        let mut latest = self.views.latest.lock().unwrap_or_else(PoisonError::into_inner);
        if latest.get(&self.name) != Some(&self.number) {
            return;
        }
        latest.remove(&self.name);
        if let Err(error) = self.views.mounts.unbind(&self.name) {
            tracing::warn!(%error, "cannot remove a mount of a backup");
        }
    }
}
