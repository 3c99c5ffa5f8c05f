//! Gives Hearth's own folders to the user that apps run as.
//!
//! An account of the machine with the same ID gains no way in, because only root may enter the parents and the mounts.

use std::os::fd::{AsFd, BorrowedFd};

use hearth_backends::BackendError;
use hearth_backends::folders::APP_USER;
use hearth_trees::directory::Directory;
use hearth_trees::error::WriteResultExt;
use hearth_trees::live;
use rustix::fs::{AtFlags, FileType, Gid, Mode, OFlags, Stat, Uid};
use rustix::io::Errno;

pub(super) fn needs_hand_over(folder: &Directory) -> Result<bool, BackendError> {
    Ok(rustix::process::geteuid().is_root() && is_open_and_roots(&folder.stat()?))
}

/// The folder itself changes last, so that an interrupted walk is repeated.
pub(super) fn hand_over(folder: &Directory) -> Result<(), BackendError> {
    walk(folder.fd(), 0).map_write_error("change the owner of files in", folder.path())?;
    give_to_apps(folder)
}

pub(super) fn give_to_apps(directory: &Directory) -> Result<(), BackendError> {
    if !needs_hand_over(directory)? {
        return Ok(());
    }
    change_owner(directory.fd()).map_write_error("change the owner of", directory.path())
}

fn walk(directory: BorrowedFd<'_>, depth: usize) -> Result<(), Errno> {
    for entry in live::list(directory)? {
        // The file that is checked must be the one that is changed, whatever an app renames meanwhile.
        let flags = OFlags::PATH | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        let file = match rustix::fs::openat(directory, entry.name(), flags, Mode::empty()) {
            Err(Errno::NOENT) => continue,
            other => other?,
        };
        if is_open_and_roots(&rustix::fs::fstat(&file)?) {
            match change_owner(file.as_fd()) {
                // An immutable file stays as it is.
                Err(Errno::PERM) => {}
                other => other?,
            }
        }
        if let Some(inner) = entry.enter(directory, depth)? {
            walk(inner.as_fd(), depth + 1)?;
        }
    }
    Ok(())
}

/// What an app that runs as root keeps to itself must stay closed to the others.
fn is_open_and_roots(stat: &Stat) -> bool {
    let is_plain =
        matches!(FileType::from_raw_mode(stat.st_mode), FileType::RegularFile | FileType::Directory);
    is_plain && stat.st_uid == 0 && stat.st_mode & 0o006 == 0o006
}

fn change_owner(file: BorrowedFd<'_>) -> Result<(), Errno> {
    let (user, group) = (Uid::from_raw(APP_USER), Gid::from_raw(APP_USER));
    rustix::fs::chownat(file, "", Some(user), Some(group), AtFlags::EMPTY_PATH)
}

/// Whether an account is in the group `sudo` or `docker`. Trusting its directories gives it nothing that it has not.
pub(super) fn can_become_root(uid: u32) -> bool {
    let [users, groups] =
        ["/etc/passwd", "/etc/group"].map(|file| std::fs::read_to_string(file).unwrap_or_default());
    is_administrator(uid, &users, &groups)
}

fn is_administrator(uid: u32, users: &str, groups: &str) -> bool {
    let field = |line: &'_ str, index| line.split(':').nth(index).unwrap_or_default().to_owned();
    let Some(name) = users.lines().find(|line| field(line, 2) == uid.to_string()).map(|line| field(line, 0))
    else {
        return false;
    };
    let mut powerful = groups.lines().filter(|line| ["sudo", "docker"].contains(&field(line, 0).as_str()));
    powerful.any(|line| field(line, 3).split(',').any(|member| member == name))
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_members_of_sudo_and_docker_are_trusted() {
        let users = "anna:x:1000:1000::/home/anna:/bin/sh\nann:x:1001:1001::/home/ann:/bin/sh";
        let groups = "users:x:100:ann\ndocker:x:999:jonas,anna";
        assert_eq!(
            [1000, 1001, 1002].map(|uid| super::is_administrator(uid, users, groups)),
            [true, false, false]
        );
    }
}
