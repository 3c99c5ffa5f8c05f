//! Joins mounted Disks with mergerfs.
//!
//! mergerfs opens paths on its parts with root's rights, after the kernel has checked those of the caller. It gets the
//! parts through mounts that follow no link, so an app cannot lead it anywhere else.

use std::path::Path;
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::disks::{DiskState, ObservedDisk};
use hearth_kinds::paths::mount_point;
use rustix::fs::XattrFlags;
use rustix::io::Errno;

use super::network::NETWORK;
use super::{Machine, open_top};
use crate::base::transient::{DISKS, host_path};
use crate::base::{private_files, program};

/// A new file goes to the part with the most free space. SQLite and torrent clients need the cache, to map files.
///
/// With `moveonenospc`, a file on a full part is copied to another part and deleted. Other handles and hard links stay with
/// the deleted file, so their writes succeed and are lost. It is on by default since mergerfs 2.41.
const OPTIONS: &str = "fsname=hearth,nosuid,nodev,allow_other,use_ino,posix_acl=true,category.create=mfs,\
                       minfreespace=16M,moveonenospc=false,cache.files=partial,dropcacheonclose=true";
/// Begins the note of a combined disk, which continues with the notes of its parts.
const COMBINED: &str = "combined";

impl Machine {
    /// `None` unless every part is mounted. It changes whenever one is mounted again.
    fn describe_parts(&self, parts: &[String]) -> Result<Option<String>, BackendError> {
        let mut notes = vec![COMBINED.to_owned()];
        for part in parts {
            match private_files::load(&self.note_path(part))? {
                Some(note)
                    if !note.starts_with(COMBINED)
                        && !note.starts_with(NETWORK)
                        && open_top(part).is_ok_and(|top| top.is_some()) =>
                {
                    notes.push(note)
                }
                _ => return Ok(None),
            }
        }
        Ok(Some(notes.join("\n")))
    }

    pub(super) fn observe_combined(
        &self,
        name: &str,
        parts: &[String],
    ) -> Result<ObservedDisk, BackendError> {
        let was_changing = self.memory().in_progress.contains(name);
        let (expected, note) = (self.describe_parts(parts)?, private_files::load(&self.note_path(name))?);
        let (is_mounted, is_running) =
            (note.is_some() && note == expected && is_answering(name), is_running(name));
        if is_mounted && let Err(error) = disable_moves_between_parts(name) {
            tracing::warn!(%error, pool = name, "cannot turn off moveonenospc");
        }
        let has_rest = note.is_some() || !is_running && !self.mounts.list(&format!(".{name}."))?.is_empty();
        let is_changing = was_changing || self.memory().in_progress.contains(name);
        let state = match expected {
            _ if is_mounted => DiskState::Mounted,
            _ if is_running || is_changing => DiskState::Busy,
            Some(_) => DiskState::Unmounted,
            None => DiskState::Absent,
        };
        Ok(ObservedDisk {
            state,
            has_stale_mount: has_rest && !is_mounted && !is_changing,
            ..ObservedDisk::default()
        })
    }

    pub(super) fn mount_combined(&self, name: &str, parts: &[String]) -> Result<(), BackendError> {
        let missing =
            || BackendError::NotFound("one of its parts is not mounted, or is combined itself".into());
        let note = self.describe_parts(parts)?.ok_or_else(missing)?;
        if private_files::load(&self.note_path(name))?.as_ref() == Some(&note) && is_answering(name) {
            return Ok(());
        }
        program::require("mergerfs", "mergerfs")?;
        let point = self.mounts.prepare(name)?;
        let mount = || {
            private_files::save(&self.note_path(name), &note, 0o600)?;
            let mut branches = Vec::new();
            for part in parts {
                let (branch, top) = (format!(".{name}.{part}"), open_top(part)?.ok_or_else(missing)?);
                self.mounts.bind(&branch, &top, "remount,bind,nosuid,nodev,nosymfollow")?;
                branches.push(self.mounts.path(&branch).display().to_string());
            }
            // It takes the ID of each caller, and would otherwise lose the right to enter the directories above the parts.
            let as_root = ["setpriv", "--securebits", "+no_setuid_fixup"];
            let mergerfs = ["mergerfs", "-f", "-o", OPTIONS, &branches.join(":"), &point.to_string_lossy()];
            program::start(&DISKS, &[as_root.as_slice(), &mergerfs].concat(), || is_answering(name))
        };
        mount().inspect_err(|_| drop(self.unmount_combined(name)))
    }

    /// The parts stay while an app still has it mounted, which would otherwise see its files vanish.
    pub(super) fn unmount_combined(&self, name: &str) -> Result<(), BackendError> {
        self.mounts.unbind(name)?;
        private_files::remove(&self.note_path(name))?;
        let has_ended = || {
            std::thread::sleep(Duration::from_millis(100));
            !is_running(name)
        };
        if !(0..10).any(|_| has_ended()) {
            return Ok(());
        }
        let prefix = format!(".{name}.");
        self.mounts.list(&prefix)?.iter().try_for_each(|part| self.mounts.unbind(&format!("{prefix}{part}")))
    }
}

/// A pool stays mounted across upgrades, with the options that it was started with. This changes only the memory of mergerfs,
/// so apps keep their open files. It is no step of the controller, because it must also work while that is paused.
fn disable_moves_between_parts(name: &str) -> Result<(), Errno> {
    const OPTION: &str = "user.mergerfs.moveonenospc";
    let (control_file, mut value) = (host_path(&Path::new(&mount_point(name)).join(".mergerfs")), [0_u8; 32]);
    let length = rustix::fs::lgetxattr(&control_file, OPTION, &mut value[..])?;
    if value[..length] == *b"false" {
        return Ok(());
    }
    rustix::fs::lsetxattr(&control_file, OPTION, b"false", XattrFlags::empty())
}

fn is_answering(name: &str) -> bool {
    open_top(name).is_ok_and(|top| top.is_some_and(|top| rustix::fs::fstatvfs(top.fd()).is_ok()))
}

fn is_running(name: &str) -> bool {
    let ending = format!("\0{}\0", mount_point(name));
    let processes = std::fs::read_dir("/proc").into_iter().flatten().flatten();
    let mut commands = processes.filter_map(|process| std::fs::read(process.path().join("cmdline")).ok());
    commands.any(|command| command.starts_with(b"mergerfs\0") && command.ends_with(ending.as_bytes()))
}
