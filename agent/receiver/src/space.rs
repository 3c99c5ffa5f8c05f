//! The files of a space.
//!
//! ```text
//! repository/                   what the sender sees; restic can also open it as a local repository
//! deleted/NANOSECONDS.KIND.NAME what the sender has deleted at that time, with the time of its arrival as its own
//! incoming/                     uploads that are not complete
//! returned-to                   the time to which the repository was last returned
//! clock-log                     when the clock ran without a jump, which gives the age of deleted files
//! ```
//!
//! Every change is one rename, so a crash leaves each file whole in one place. The usage is counted at the start.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write as _};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use hearth_backends::receivers::ReceiverReport;
use hearth_kinds::backup_space::DELETION_DELAY_DAYS;
use hearth_meta::{Time, Timestamp};
use hearth_patience::ClockLog;

mod file_id;
mod upload;

pub(crate) use file_id::{FileId, Kind};
pub(crate) use upload::Upload;

const DELAY: Duration = Duration::from_hours(DELETION_DELAY_DAYS.unsigned_abs() * 24);
/// Each file counts in whole blocks, or empty ones could use up the disk.
const BLOCK_BYTES: u64 = 4096;

pub(crate) struct Space {
    root: PathBuf,
    quota_bytes: u64,
    usage: Mutex<Usage>,
    /// Held from the check whether a file exists until it is renamed.
    changing: Mutex<()>,
    clock_log: Mutex<ClockLog>,
}

/// Locks are left out, so that a full space can still be read.
#[derive(Default)]
struct Usage {
    stored_bytes: u64,
    deleted_bytes: u64,
    incoming_bytes: u64,
    last_backup_at: Option<SystemTime>,
}

pub(crate) struct StoredFile {
    pub(crate) id: FileId,
    pub(crate) bytes: u64,
    arrived_at: SystemTime,
    path: PathBuf,
}

impl StoredFile {
    fn read(id: FileId, path: PathBuf) -> io::Result<Self> {
        let metadata = fs::metadata(&path)?;
        Ok(Self { id, bytes: metadata.len(), arrived_at: metadata.modified()?, path })
    }
}

fn charge(kind: Kind, bytes: u64) -> u64 {
    if kind == Kind::Locks { 0 } else { bytes.max(1).next_multiple_of(BLOCK_BYTES) }
}

fn total<'a>(files: impl IntoIterator<Item = &'a StoredFile>) -> u64 {
    files.into_iter().map(|file| charge(file.id.kind, file.bytes)).sum()
}

fn seconds(time: SystemTime) -> i64 {
    time.duration_since(UNIX_EPOCH).unwrap_or_default().as_secs().cast_signed()
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn rename_durably(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)?;
    File::open(to.parent().filter(|parent| *parent != Path::new("")).unwrap_or(Path::new(".")))?.sync_all()
}

pub(crate) fn write_atomically(path: &Path, text: &str) -> io::Result<()> {
    let unfinished = path.with_added_extension("new");
    let mut file = File::create(&unfinished)?;
    file.write_all(text.as_bytes()).and_then(|()| file.sync_all())?;
    rename_durably(&unfinished, path)
}

impl Space {
    pub(crate) fn open(root: &Path, quota_bytes: u64) -> io::Result<Self> {
        let space = Self {
            root: root.into(),
            quota_bytes,
            usage: Mutex::default(),
            changing: Mutex::default(),
            clock_log: Mutex::new(ClockLog::open(&root.join("clock-log"))),
        };
        let incoming = root.join("incoming");
        if incoming.try_exists()? {
            fs::read_dir(&incoming)?.try_for_each(|entry| fs::remove_file(entry?.path()))?;
        } else {
            let directories = Kind::ALL.into_iter().flat_map(Kind::directories);
            let mut directories =
                directories.map(|it| root.join("repository").join(it)).chain([root.join("deleted")]);
            directories.try_for_each(fs::create_dir_all)?;
            // Last, and after the others are durable, since it is the sign that they exist.
            rustix::fs::syncfs(File::open(root)?)?;
            fs::create_dir(incoming)?;
        }
        space.count().map(|()| space)
    }

    fn count(&self) -> io::Result<()> {
        let (stored, deleted) = (self.list_all()?, self.list_deleted()?);
        let backups = stored.iter().filter(|file| file.id.kind == Kind::Snapshots);
        *lock(&self.usage) = Usage {
            stored_bytes: total(&stored),
            deleted_bytes: total(deleted.iter().map(|(_, file)| file)),
            incoming_bytes: 0,
            last_backup_at: backups.map(|file| file.arrived_at).max(),
        };
        Ok(())
    }

    /// Adds the usage to a report.
    pub(crate) fn report(&self, report: ReceiverReport) -> ReceiverReport {
        let usage = lock(&self.usage);
        ReceiverReport {
            used_bytes: usage.stored_bytes + usage.deleted_bytes,
            deleted_bytes: usage.deleted_bytes,
            last_backup_at: usage.last_backup_at.and_then(|time| Timestamp::try_from(time).ok()).map(Time),
            ..report
        }
    }

    pub(crate) fn path_of(&self, id: &FileId) -> PathBuf {
        self.root.join("repository").join(id.path())
    }

    pub(crate) fn list(&self, kind: Kind) -> io::Result<Vec<StoredFile>> {
        let mut files = Vec::new();
        for directory in kind.directories() {
            for entry in fs::read_dir(self.root.join("repository").join(directory))? {
                let entry = entry?;
                let Some(id) = entry.file_name().to_str().and_then(|name| FileId::new(kind, name)) else {
                    continue;
                };
                match StoredFile::read(id, entry.path()) {
                    // It was deleted meanwhile.
                    Err(error) if error.kind() == ErrorKind::NotFound => {}
                    file => files.push(file?),
                }
            }
        }
        Ok(files)
    }

    fn list_all(&self) -> io::Result<Vec<StoredFile>> {
        let lists = Kind::ALL.into_iter().map(|kind| self.list(kind)).collect::<io::Result<Vec<_>>>()?;
        Ok(lists.into_iter().flatten().collect())
    }

    /// Each with the time of its deletion.
    fn list_deleted(&self) -> io::Result<Vec<(SystemTime, StoredFile)>> {
        let parse = |name: &str| {
            let (time, (kind, name)) =
                name.split_once('.').and_then(|(time, id)| Some((time, id.split_once('.')?)))?;
            Some((
                UNIX_EPOCH + Duration::from_nanos(time.parse().ok()?),
                FileId::new(Kind::parse(kind)?, name)?,
            ))
        };
        let mut files = Vec::new();
        for entry in fs::read_dir(self.root.join("deleted"))? {
            let entry = entry?;
            if let Some((time, id)) = entry.file_name().to_str().and_then(parse) {
                files.push((time, StoredFile::read(id, entry.path())?));
            }
        }
        Ok(files)
    }

    /// Hides the file from the sender. Only a lock is removed at once.
    pub(crate) fn delete(&self, id: &FileId, now: SystemTime) -> io::Result<()> {
        let (_changing, path) = (lock(&self.changing), self.path_of(id));
        let bytes = match fs::metadata(&path) {
            // The sender repeats a request whose answer was lost.
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(()),
            _ if id.kind == Kind::Locks => return fs::remove_file(path),
            metadata => charge(id.kind, metadata?.len()),
        };
        let time = now.duration_since(UNIX_EPOCH).unwrap_or_default().as_nanos();
        rename_durably(&path, &self.root.join(format!("deleted/{time}.{id}")))?;
        let mut usage = lock(&self.usage);
        usage.stored_bytes = usage.stored_bytes.saturating_sub(bytes);
        usage.deleted_bytes += bytes;
        Ok(())
    }

    /// Records a reading of the clock, so that a jump doesn't shorten the delay of deletions.
    pub(crate) fn record_time(&self, now: SystemTime) {
        let has_deletions = lock(&self.usage).deleted_bytes > 0;
        let mut log = lock(&self.clock_log);
        log.record(seconds(now));
        if has_deletions {
            // A full disk must not stop the purge that frees it.
            let _ = log.save_if_due();
        }
    }

    /// Carries out the deletions that are old enough.
    pub(crate) fn purge(&self, now: SystemTime) -> io::Result<()> {
        // A disk that sleeps is not woken for nothing.
        if lock(&self.usage).deleted_bytes == 0 {
            return Ok(());
        }
        let is_due = |time: SystemTime| lock(&self.clock_log).age(seconds(time), seconds(now)) >= DELAY;
        for (_, file) in self.list_deleted()?.iter().filter(|(time, _)| is_due(*time)) {
            fs::remove_file(&file.path)?;
            let mut usage = lock(&self.usage);
            usage.deleted_bytes = usage.deleted_bytes.saturating_sub(total([file]));
        }
        Ok(())
    }

    /// Returns the repository to a time, unless that was done already. The result is `None` for a time out of reach.
    pub(crate) fn return_once(&self, time: Option<Time>, now: SystemTime) -> io::Result<Option<Time>> {
        let Some(time) = time else { return Ok(None) };
        let (marker, text) = (self.root.join("returned-to"), time.0.to_string());
        match fs::read_to_string(&marker) {
            Ok(done) if done == text => return Ok(Some(time)),
            Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
            _ if !(now - DELAY..=now).contains(&SystemTime::from(time.0)) => return Ok(None),
            _ => self.return_to(time.0.into(), now)?,
        }
        write_atomically(&marker, &text).map(|()| Some(time))
    }

    /// An intruder may also have added files that restic cannot read, so these count as deleted.
    fn return_to(&self, time: SystemTime, now: SystemTime) -> io::Result<()> {
        for file in self.list_all()?.iter().filter(|file| file.arrived_at > time) {
            self.delete(&file.id, now)?;
        }
        for (deleted_at, file) in self.list_deleted()? {
            let path = self.path_of(&file.id);
            if (file.arrived_at..deleted_at).contains(&time) && !path.try_exists()? {
                rename_durably(&file.path, &path)?;
            }
        }
        self.count()
    }
}

#[cfg(test)]
mod tests;
