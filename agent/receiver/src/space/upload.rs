//! A file on its way into the repository. It counts towards the quota from its first byte.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::SystemTime;

use rustix::fs::StatVfs;

use super::{BLOCK_BYTES, FileId, Kind, Space, charge, lock, rename_durably};

/// Twice the largest pack that restic can be set to write.
const MAX_FILE_BYTES: u64 = 256 << 20;
/// Locks do not count towards the quota, so they have limits of their own.
const MAX_LOCKS: usize = 1000;
/// The home's own data keeps a tenth of the disk, or this much if that is less. Below that, recycle bins are purged.
const RESERVED_BYTES: u64 = 20 << 30;

/// Whether the disk keeps its reserve after it has taken these bytes, and a tenth of its inodes: ext4 has one for four
/// blocks, so small files use those up first. A disk without a limit of files reports none.
pub(super) fn leaves_reserves(disk: &StatVfs, bytes: u64) -> bool {
    let total_bytes = disk.f_blocks * disk.f_frsize;
    let metadata_bytes = total_bytes / 10_000;
    disk.f_bavail * disk.f_frsize >= RESERVED_BYTES.min(total_bytes / 10) + metadata_bytes + bytes
        && disk.f_favail >= disk.f_files / 10
}

/// Removes what it has received if it is dropped.
pub(crate) struct Upload {
    space: Arc<Space>,
    id: FileId,
    charge: u64,
    path: PathBuf,
}

impl Upload {
    pub(crate) fn begin(space: Arc<Space>, id: FileId, bytes: u64) -> io::Result<Self> {
        static BEGUN: AtomicU64 = AtomicU64::new(0);
        let is_small = matches!(id.kind, Kind::Config | Kind::Locks);
        if bytes > if is_small { BLOCK_BYTES } else { MAX_FILE_BYTES } {
            return Err(ErrorKind::FileTooLarge.into());
        }
        let (charge, disk) = (charge(id.kind, bytes), rustix::fs::statvfs(&space.root)?);
        let has_too_many_locks = id.kind == Kind::Locks && space.list(Kind::Locks)?.len() >= MAX_LOCKS;
        let mut usage = lock(&space.usage);
        let has_room = match id.kind {
            Kind::Locks => !has_too_many_locks,
            // The other uploads may not have written anything yet.
            _ => leaves_reserves(&disk, usage.incoming_bytes + charge),
        };
        let used = usage.stored_bytes + usage.deleted_bytes + usage.incoming_bytes;
        if !has_room || charge > 0 && used + charge > space.quota_bytes {
            return Err(ErrorKind::QuotaExceeded.into());
        }
        usage.incoming_bytes += charge;
        drop(usage);
        let path = space.root.join(format!("incoming/{}", BEGUN.fetch_add(1, Ordering::Relaxed)));
        let upload = Self { space, id, charge, path };
        fs::File::create(&upload.path).map(|_| upload)
    }

    /// The empty file into which the caller writes the content, and which it makes durable. The caller must not create it:
    /// that could happen after a closed connection has dropped the upload, and leave a file that no quota counts.
    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// A file that exists is never replaced. Sending the same one again succeeds.
    pub(crate) fn finish(self, sha256: &str) -> io::Result<()> {
        let is_config = self.id.kind == Kind::Config;
        if !is_config && self.id.name() != sha256 {
            return Err(ErrorKind::InvalidData.into());
        }
        let (_changing, target) = (lock(&self.space.changing), self.space.path_of(&self.id));
        if target.try_exists()? {
            let is_same = !is_config || fs::read(&target)? == fs::read(&self.path)?;
            return if is_same { Ok(()) } else { Err(ErrorKind::AlreadyExists.into()) };
        }
        rename_durably(&self.path, &target)?;
        let mut usage = lock(&self.space.usage);
        usage.stored_bytes += self.charge;
        if self.id.kind == Kind::Snapshots {
            usage.last_backup_at = Some(SystemTime::now());
        }
        Ok(())
    }
}

impl Drop for Upload {
    fn drop(&mut self) {
        // It is absent after a success, and otherwise removed at the next start.
        drop(fs::remove_file(&self.path));
        lock(&self.space.usage).incoming_bytes -= self.charge;
    }
}
