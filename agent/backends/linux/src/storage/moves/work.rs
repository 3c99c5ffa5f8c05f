//! The steps of a move. Each can be repeated, and interrupted at any moment.

use std::ffi::CString;
use std::io::ErrorKind;
use std::time::{Duration, Instant};

use hearth_backends::BackendError;
use hearth_backends::moves::MoveWork;
use hearth_backends::placement::Place;
use hearth_backends::snapshots::rounded_up;
use hearth_trees::directory::{Directory, FUSE, Lookup, file_system_type, flush, has_files};
use hearth_trees::job::Job;
use hearth_trees::verified::{self, Use};
use hearth_trees::{pass, walk};
use rustix::fs::FlockOperation;

use super::{late_writes, network, users};
use crate::base::room;
use crate::base::samba::disconnect;
use crate::storage::disks;
use crate::storage::disks::parts;
use crate::storage::place::{Movable, SNAPSHOTS_DIR};
use crate::storage::volumes::on_disk::LEFT_BEHIND;
use crate::storage::volumes::snapshots::PREPARED;

/// How long apps may take to stop. They get their files back afterwards.
const CLOSING_TIME: Duration = Duration::from_mins(3);
const PAUSE: Duration = Duration::from_millis(250);
/// The types of FAT, exFAT and NTFS.
const WITHOUT_OWNERS: [u32; 3] = [0x4d44, 0x2011_bab0, 0x7366_746e];

pub(super) struct Move<'a> {
    pub(super) movable: &'a Movable,
    /// Removes the mounts that no controller removes.
    pub(super) unmount: &'a dyn Fn() -> Result<(), BackendError>,
    pub(super) job: &'a Job,
}

/// A directory and its copy.
type Pair = (Directory, Directory);

impl Move<'_> {
    pub(super) fn execute(&self, work: &MoveWork) -> Result<(), BackendError> {
        let movable = self.movable;
        let reopen = || drop(movable.all_closed().remove(&movable.key()));
        match work {
            MoveWork::Copy(to) | MoveWork::Switch { to, .. } if *to == movable.find_place()? => Ok(()),
            MoveWork::Copy(to) => self.copy(to),
            MoveWork::Switch { to, shares } => {
                let switched = self.switch(to, shares);
                reopen();
                switched
            }
            MoveWork::Reopen => {
                reopen();
                Ok(())
            }
            MoveWork::RemoveCopy(place) => self.remove_copy(place),
            MoveWork::Forget => (self.unmount)().and_then(|()| movable.forget()),
        }
    }

    fn open_original(&self) -> Result<Directory, BackendError> {
        let (movable, place) = (self.movable, self.movable.find_place()?);
        if movable.is_app() && place == Place::DataDirectory {
            // A new app has none yet.
            return movable.ensure_parent(&place)?.ensure_own(&movable.name);
        }
        let missing =
            || BackendError::NotFound(format!("{} is no directory", movable.path_in(&place).display()));
        movable.find(&place)?.ok_or_else(missing)
    }

    fn check_file_system(&self, to: &Place) -> Result<(), BackendError> {
        if network::is_network(to)? {
            let problem = "is on another NAS, which databases do not work on; choose a disk of this machine, or move \
                           only the app's files";
            return if self.movable.is_app() {
                Err(BackendError::Rejected(format!("{to} {problem}")))
            } else {
                Ok(())
            };
        }
        let top = to.disk().map(disks::open_top).transpose()?.flatten();
        let Some(top) = top else { return Ok(()) };
        // Unlike mergerfs, the programs that mount NTFS and exFAT have a device.
        let has_device = rustix::fs::major(top.stat()?.st_dev) != 0;
        let problem = match file_system_type(&top)? {
            found if WITHOUT_OWNERS.contains(&found) || found == FUSE && has_device => {
                "has a file system of Windows, which keeps no owners and no links; erase it, or choose another one"
            }
            FUSE if self.movable.is_app() => {
                "is combined, which databases do not work on; choose a part of it, or move only the app's files"
            }
            _ => return Ok(()),
        };
        Err(BackendError::Rejected(format!("{to} {problem}")))
    }

    /// Refuses a folder of which another NAS would lose something.
    fn check_network(&self, original: &Directory, to: &Place) -> Result<(), BackendError> {
        if self.movable.is_app() || !network::is_network(to)? {
            return Ok(());
        }
        let (parent, name) = (self.movable.ensure_parent(to)?, format!(".probe.{}", self.movable.name));
        parent.delete(&name)?;
        let loss = network::find_loss(original, &parent.ensure_own(&name)?, self.job);
        parent.delete(&name)?;
        match loss.map_err(|error| failed(&error, to))? {
            Some(loss) => Err(BackendError::Rejected(format!("{to} {loss}. The files stay where they are"))),
            None => Ok(()),
        }
    }

    /// When the copy in this place was begun, by the clock that the files of this machine have.
    fn find_beginning(&self, to: &Place) -> Result<(i64, u32), BackendError> {
        let records = self.movable.ensure_parent(&Place::DataDirectory)?;
        let stat = CString::new(self.movable.copy_name(to))
            .map_err(std::io::Error::from)
            .and_then(|name| walk::stat(records.fd(), &name));
        stat.map(|stat| pass::changed_at(&stat)).map_err(|error| failed(&error, to))
    }

    /// What is to be copied; nothing if the directory of an earlier installation is used as it is.
    fn prepare_copy(&self, to: &Place) -> Result<Vec<Pair>, BackendError> {
        self.check_file_system(to)?;
        let (movable, original) = (self.movable, self.open_original()?);
        // First, or the pass would delete from the copy what a failing part no longer shows.
        self.check_parts(&original, None)?;
        let parent = movable.ensure_parent(to)?;
        if let Lookup::Directory(existing) = parent.find(&movable.name)?
            && !movable.is_copy(to, &parent)?
            && has_files(&existing)?
        {
            let content = match (movable.has_token(&parent)?, has_files(&original)?) {
                (true, _) => "files of an earlier move, which may be incomplete",
                (false, true) => "other files already",
                (false, false) => return Ok(Vec::new()),
            };
            let path = existing.path().display();
            return Err(BackendError::Rejected(format!("{path} holds {content}; move them away")));
        }
        if movable.is_copy(to, &parent)? {
            // The move is being reversed, so the pass would overwrite the former directory.
            self.check_late_writes(to)?;
        }
        movable.set_copied_at(to, None)?;
        movable.mark_copy(to, &parent)?;
        let mut pairs = vec![(original, parent.ensure_own(&movable.name)?)];
        if movable.is_app() {
            match movable.ensure_parent(&movable.find_place()?)?.find(SNAPSHOTS_DIR)?.into_directory() {
                Some(snapshots) => {
                    // It knows by the times of its files what has changed since, and a copy has other times.
                    snapshots.delete(PREPARED)?;
                    pairs.push((snapshots, parent.ensure_own(SNAPSHOTS_DIR)?));
                }
                None => parent.delete(SNAPSHOTS_DIR)?,
            }
        }
        Ok(pairs)
    }

    /// A combined disk hides the files of a part that fails, and the original is deleted after the move.
    fn check_parts(&self, tree: &Directory, copy: Option<&Directory>) -> Result<(), BackendError> {
        match parts::find_missing(tree, copy, self.job).first() {
            Some(first) => Err(BackendError::Failed(format!(
                "Not all files can be read ({first}); check that drive. Nothing is deleted meanwhile"
            ))),
            None => Ok(()),
        }
    }

    fn catch_up(&self, pairs: &[Pair], r#use: Use, to: &Place) -> Result<(), BackendError> {
        let is_to_network = !pairs.is_empty() && network::is_network(to)?;
        let begun_at = is_to_network.then(|| self.find_beginning(to)).transpose()?;
        let copy = |(original, copy): &Pair| match begun_at {
            Some(begun_at) => verified::copy_to_network(original, copy, r#use, begun_at, self.job),
            None => verified::copy(original, copy, r#use, self.job),
        };
        pairs.iter().try_for_each(copy).map_err(|error| failed(&error, to))
    }

    fn copy(&self, to: &Place) -> Result<(), BackendError> {
        let original = self.open_original()?;
        self.check_network(&original, to)?;
        let pairs = self.prepare_copy(to)?;
        self.check_room(&pairs, to)?;
        // The first pass takes long, so the apps should not be stopped for all that they have changed meanwhile.
        self.catch_up(&pairs, Use::Continues, to)?;
        loop {
            self.catch_up(&pairs, Use::Continues, to)?;
            if self.close(&original, to) {
                return Ok(());
            }
            // A backup or a restore has it open, which may take hours.
            while !is_unused(&original) {
                self.pause()?;
            }
        }
    }

    fn check_room(&self, pairs: &[Pair], to: &Place) -> Result<(), BackendError> {
        let Some((_, target)) = pairs.first() else { return Ok(()) };
        let measure = |tree: &Directory| {
            walk::survey(tree.fd()).map(|(size, _)| size).map_err(|error| failed(&error, to))
        };
        let (mut total, mut copied, mut missing) = (0, 0, 0);
        for (original, copy) in pairs {
            let (all, done) = (measure(original)?, measure(copy)?);
            (total, copied) = (total + all.content_bytes, copied + done.content_bytes);
            missing += all.disk_bytes.saturating_sub(done.disk_bytes);
        }
        self.job.set_total(total, 1);
        self.job.advance(copied).map_err(|error| failed(&error, to))?;
        room::check_copy(target.fd(), missing).map_err(|error| match error.kind() {
            ErrorKind::StorageFull => BackendError::Failed(format!(
                "{to} has no room for {} and a reserve; free some space, or choose another disk",
                rounded_up(missing)
            )),
            _ => failed(&error, to),
        })
    }

    fn close(&self, original: &Directory, to: &Place) -> bool {
        let mut closed = self.movable.all_closed();
        let may_close = is_unused(original) && self.job.advance(0).is_ok();
        closed.extend(may_close.then(|| (self.movable.key(), to.clone())));
        may_close
    }

    fn switch(&self, to: &Place, shares: &[String]) -> Result<(), BackendError> {
        let movable = self.movable;
        if movable.closed_for().as_ref() != Some(to) {
            return Err(BackendError::Conflict("the files are not closed for this move".into()));
        }
        let (from, original, started_at) = (movable.find_place()?, self.open_original()?, Instant::now());
        (self.unmount)()?;
        loop {
            let connected = disconnect(shares)?.then(|| "a device that has its share open".to_owned());
            match users::find(&original)?.or(connected) {
                None => break,
                Some(user) if started_at.elapsed() > CLOSING_TIME => {
                    return Err(BackendError::Failed(format!("{user} still uses the files; stop that")));
                }
                Some(_) => self.pause()?,
            }
        }
        let (pairs, copied_at) = (self.prepare_copy(to)?, late_writes::now());
        self.catch_up(&pairs, Use::Ended, to)?;
        pairs.iter().try_for_each(|(original, copy)| self.check_parts(original, Some(copy)))?;
        pairs.first().map_or(Ok(()), |(_, copy)| flush(copy))?;
        movable.mark_copy(&from, &movable.ensure_parent(&from)?)?;
        movable.set_copied_at(&from, Some(copied_at))?;
        movable.set_place(to)?;
        self.remove_copy(to)
    }

    /// In the present place, only the mark is removed.
    fn remove_copy(&self, place: &Place) -> Result<(), BackendError> {
        let (movable, present) = (self.movable, self.movable.find_place()?);
        let parent = movable.ensure_parent(place)?;
        let is_copy = movable.is_copy(place, &parent)?;
        if is_copy && *place != present {
            self.check_parts(&self.open_original()?, None)?;
            self.check_late_writes(place)?;
            parent.delete(&movable.name)?;
            let beside = LEFT_BEHIND.iter().chain([&SNAPSHOTS_DIR]);
            beside.filter(|_| movable.is_app()).try_for_each(|name| parent.delete(name))?;
        }
        movable.unmark_copy(place, is_copy.then_some(&parent))
    }

    /// Fails if the directory that a move has left in this place holds data that exists nowhere else.
    fn check_late_writes(&self, place: &Place) -> Result<(), BackendError> {
        let Some(copied_at) = self.movable.find_copied_at(place)? else { return Ok(()) };
        let Some(old) = self.movable.find(place)? else { return Ok(()) };
        let new = self.open_original()?;
        match late_writes::find(&old, &new, copied_at).map_err(|error| failed(&error, place))? {
            Some(path) => Err(BackendError::Failed(format!(
                "{} is open for writing or has changed since it was copied, so the old directory is kept; close the \
                 file, and move it to {} or delete it",
                path.display(),
                new.path().display()
            ))),
            None => Ok(()),
        }
    }

    fn pause(&self) -> Result<(), BackendError> {
        std::thread::sleep(PAUSE);
        self.job.advance(0).map_err(|error| BackendError::Unavailable(error.to_string()))
    }
}

/// Whether no backup or restore has the directory open.
fn is_unused(directory: &Directory) -> bool {
    let lock = |operation| rustix::fs::flock(directory.fd(), operation);
    lock(FlockOperation::NonBlockingLockExclusive).and_then(|()| lock(FlockOperation::Unlock))
        != Err(rustix::io::Errno::WOULDBLOCK)
}

fn failed(error: &std::io::Error, to: &Place) -> BackendError {
    BackendError::Failed(match error.kind() {
        ErrorKind::StorageFull => {
            format!("{to} has become too full; free some space, or choose another disk")
        }
        _ => format!("{error}; the files stay where they are"),
    })
}
