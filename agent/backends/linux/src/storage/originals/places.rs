//! Where a path of an original leads, and the places that are never read for it.
//!
//! Like those of Folders, places are compared in their file systems, so a link or a bind mount gives none another name.

use std::io::{self, ErrorKind};
use std::path::{Component, Path, PathBuf};

use hearth_backends::BackendError;
use hearth_backends::other_files::ResolvedPath;
use hearth_kinds::folder::check_folder_path;
use hearth_kinds::paths::split_path;

use super::unreadable;
use crate::base::mounts::{Mount, list_mounts};
use crate::storage::folders::system_directories::{find_docker_data, find_inner_path};

/// With these, a copy would give the server the machine. They are never read, even if the original mounts them.
const CLOSED: &str = "/boot /dev /etc/gshadow /etc/gshadow- /etc/hearth /etc/security /etc/shadow /etc/shadow- /etc/ssh \
                      /etc/ssl/private /proc /run /sys /var/backups /var/lib/containerd /var/lib/samba /var/lib/tailscale";
/// As in the kernel.
const MAX_LINKS: usize = 40;

pub(super) struct Places {
    mounts: Vec<Mount>,
    data_dir: PathBuf,
}

/// A path that cannot be resolved still counts under its own name.
fn canonical(path: impl AsRef<Path>) -> PathBuf {
    path.as_ref().canonicalize().unwrap_or_else(|_| path.as_ref().to_owned())
}

impl Places {
    pub(super) fn load(data_dir: &Path) -> Result<Self, BackendError> {
        Ok(Self { mounts: list_mounts()?, data_dir: canonical(data_dir) })
    }

    fn find_inner(&self, outer: &Path, inner: &Path) -> Option<PathBuf> {
        let by_name = inner.strip_prefix(outer).ok().map(Path::to_owned);
        by_name.or_else(|| find_inner_path(&self.mounts, outer, inner))
    }

    fn contains(&self, outer: &Path, inner: &Path) -> bool {
        self.find_inner(outer, inner).is_some()
    }

    /// The place of the system that overlaps `real`, which has no links. Of Docker's data, only a volume is open.
    pub(super) fn find_closed(&self, real: &Path) -> Result<Option<PathBuf>, BackendError> {
        let docker = canonical(find_docker_data()?.unwrap_or_else(|| "/var/lib/docker".into()));
        // With `userns-remap`, the volumes are one level deeper.
        let is_volume = self.find_inner(&docker, real).is_some_and(|inner| {
            inner.parent().is_some_and(|parent| parent.iter().take(2).any(|name| name == "volumes"))
        });
        let own = [self.data_dir.clone()].into_iter().chain((!is_volume).then_some(docker));
        let mut closed = CLOSED.split_whitespace().map(canonical).chain(own);
        Ok(closed.find(|closed| self.contains(closed, real) || self.contains(real, closed)))
    }

    /// The home directory below `top` of which `real` is or has a hidden part, such as `.ssh`.
    pub(super) fn find_home(&self, top: &Path, real: &Path) -> Result<Option<PathBuf>, BackendError> {
        let list = || top.join("home").read_dir()?.map(|entry| Ok(entry?.path())).collect();
        let listed: io::Result<Vec<PathBuf>> = list();
        let homes = match listed {
            Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
            other => other.map_err(|error| unreadable("/home", &error))?,
        };
        let is_hidden = |inner: PathBuf| inner.iter().any(|name| name.as_encoded_bytes().starts_with(b"."));
        let mut homes = homes.into_iter().chain([top.join("root")]).map(canonical).filter(|it| it.is_dir());
        Ok(homes.find(|home| self.contains(real, home) || self.find_inner(home, real).is_some_and(is_hidden)))
    }

    pub(super) fn resolve(&self, path: &str, folders: &[String]) -> Result<ResolvedPath, BackendError> {
        let (mut real, mut links) = (PathBuf::new(), Vec::new());
        follow(Path::new(path), &mut real, &mut links).map_err(|error| unreadable(path, &error))?;
        let is_writable = |directory: &Path| {
            let mut writable = folders.iter().map(Path::new).chain([self.data_dir.as_path()]);
            split_path(&directory.to_string_lossy()).is_some()
                || writable.any(|outer| self.contains(outer, directory))
        };
        if let Some(link) = links.iter().find(|link| link.parent().is_some_and(is_writable)) {
            return Ok(ResolvedPath::UntrustedLink(link.display().to_string()));
        }
        // The original itself, or an account of the machine, may have made such a link.
        let is_for_files = |path: &Path| check_folder_path(&path.to_string_lossy()).is_none();
        let enters_system =
            !is_for_files(&real) && links.iter().any(|it| it.parent().is_some_and(is_for_files));
        let real = real.to_str().filter(|_| !enters_system && links.len() <= MAX_LINKS);
        Ok(ResolvedPath::Path(real.unwrap_or(path).to_owned()))
    }
}

/// Appends `path` to `real` without its links, and notes where each of those is. What is absent keeps its name.
fn follow(path: &Path, real: &mut PathBuf, links: &mut Vec<PathBuf>) -> io::Result<()> {
    const NO_LINK: [ErrorKind; 3] = [ErrorKind::InvalidInput, ErrorKind::NotFound, ErrorKind::NotADirectory];
    for component in path.components() {
        match component {
            Component::ParentDir => _ = real.pop(),
            Component::CurDir => {}
            _ if links.len() > MAX_LINKS => break,
            name => match real.join(name).read_link() {
                Ok(target) => {
                    links.push(real.join(name));
                    follow(&target, real, links)?;
                }
                Err(error) if NO_LINK.contains(&error.kind()) => real.push(name),
                Err(error) => return Err(error),
            },
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn closes_keys_and_all_of_docker_but_its_volumes() {
        let table = "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n2 1 8:1 /etc /mnt/settings rw - ext4 /dev/sda1 rw";
        let mounts = table.lines().filter_map(Mount::parse).collect();
        let places = Places { mounts, data_dir: "/var/lib/hearth".into() };
        let docker = canonical(find_docker_data().unwrap().unwrap_or_else(|| "/var/lib/docker".into()));
        for (path, is_closed) in [
            ("/etc/shadow-".into(), true),
            ("/etc/ssl".into(), true),
            ("/var/lib/tailscale/tailscaled.state".into(), true),
            ("/mnt/settings/ssh".into(), true),
            (docker.join("containers"), true),
            (docker.join("volumes"), true),
            (docker.join("volumes/notes/_data"), false),
            (docker.join("100000.100000/volumes/notes/_data"), false),
            ("/etc/nginx".into(), false),
        ] {
            assert_eq!(places.find_closed(&path).unwrap().is_some(), is_closed, "{path:?}");
        }
    }
}
