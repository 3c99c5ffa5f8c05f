//! Finds out with which user and group ids a container of an image runs.
//!
//! Docker returns the user only as written in the Dockerfile. To resolve names, this reads the image's `/etc/passwd` and
//! `/etc/group` from a temporary container that is never started.

use std::io::Read;
use std::path::{Path, PathBuf};

use bollard::errors::Error;
use bollard::query_parameters::DownloadFromContainerOptionsBuilder;
use futures::TryStreamExt;
use hearth_backends::images::RunUser;
use hearth_backends::{BackendError, Containers};

use crate::client::Docker;
use crate::error::none_if_absent;

/// Linux gives up after as many links.
const MAX_LINKS: usize = 40;

/// What an image has at a path.
#[derive(Debug, PartialEq)]
enum Entry {
    File(String),
    /// A symbolic link, with the path that it leads to.
    Link(PathBuf),
}

impl Docker {
    /// Resolves a user as written in a Dockerfile: `name`, `uid`, `name:group` or `uid:gid`.
    pub(super) async fn user_ids(&self, image_id: &str, user: &str) -> Result<RunUser, BackendError> {
        let (name, group) = user.split_once(':').map_or((user, None), |(name, group)| (name, Some(group)));
        let uid = if name.is_empty() || name == "root" { Some(0) } else { name.parse().ok() };
        let gid = group.map(|group| group.parse().ok());
        match (uid, gid) {
            (Some(uid), Some(Some(gid))) => return Ok(RunUser { uid, gid }),
            (Some(0), None) => return Ok(RunUser::default()),
            _ => {}
        }
        let [passwd, groups] = self.read_accounts(image_id).await?;
        let unknown =
            |what: &str, name: &str| BackendError::Rejected(format!("the image has no {what} {name:?}"));
        let entry = find_account(&passwd, name);
        let field = |index: usize| entry.as_ref().and_then(|line| line.get(index)?.parse().ok());
        let uid = uid.or_else(|| field(2)).ok_or_else(|| unknown("user", name))?;
        let gid = match (group, gid.flatten()) {
            (_, Some(gid)) => gid,
            (None, None) => field(3).unwrap_or_default(),
            (Some(group), None) => find_account(&groups, group)
                .and_then(|line| line.get(2)?.parse().ok())
                .ok_or_else(|| unknown("group", group))?,
        };
        Ok(RunUser { uid, gid })
    }

    /// `/etc/passwd` and `/etc/group` of an image; empty if absent.
    async fn read_accounts(&self, image_id: &str) -> Result<[String; 2], BackendError> {
        let image = self.image_by_id(image_id).await?.unwrap_or_default();
        if let Some(accounts) = image.accounts.get() {
            return Ok(accounts.clone());
        }
        let id = self.create_temporary_container(image_id).await?;
        let files = async {
            Ok([self.read_file(&id, "/etc/passwd").await?, self.read_file(&id, "/etc/group").await?])
        };
        let files = files.await;
        Containers::remove(self, &id).await?;
        files.map(|files| image.accounts.get_or_init(|| files).clone())
    }

    /// The text of a file; empty if it is absent. Docker follows the links of parent directories, but not the last one.
    pub(super) async fn read_file(&self, container: &str, path: &str) -> Result<String, BackendError> {
        let failed = |error| BackendError::Failed(format!("reading {path} of an image: {error}"));
        let mut current = PathBuf::from(path);
        for _ in 0..MAX_LINKS {
            let Some(archive) = self.read_archive(container, &current).await? else {
                return Ok(String::new());
            };
            match parse_entry(&archive, &current).map_err(|error| failed(error.to_string()))? {
                Entry::File(text) => return Ok(text),
                Entry::Link(target) => current = target,
            }
        }
        Err(failed("too many symbolic links".to_owned()))
    }

    async fn read_archive(&self, container: &str, path: &Path) -> Result<Option<Vec<u8>>, BackendError> {
        let options = DownloadFromContainerOptionsBuilder::default().path(&path.to_string_lossy()).build();
        let archive = async {
            let chunks = self.api.download_from_container(container, Some(options));
            chunks
                .try_fold(Vec::new(), |mut all, chunk| async move {
                    all.extend_from_slice(&chunk);
                    Ok::<_, Error>(all)
                })
                .await
        };
        self.read(async { none_if_absent(archive.await) }).await
    }
}

/// Reads Docker's archive of one path.
fn parse_entry(archive: &[u8], path: &Path) -> std::io::Result<Entry> {
    let mut archive = tar::Archive::new(archive);
    let Some(entry) = archive.entries()?.next() else { return Ok(Entry::File(String::new())) };
    let mut entry = entry?;
    if let Some(target) = entry.link_name()? {
        return Ok(Entry::Link(path.parent().unwrap_or(path).join(target)));
    }
    let mut bytes = Vec::new();
    entry.read_to_end(&mut bytes)?;
    Ok(Entry::File(String::from_utf8_lossy(&bytes).into_owned()))
}

/// The fields of the line whose first field is this name, or whose third field is this number.
fn find_account<'a>(file: &'a str, name: &str) -> Option<Vec<&'a str>> {
    let is_id = name.parse::<u32>().is_ok();
    let mut lines = file.lines().map(|line| line.split(':').collect::<Vec<_>>());
    lines.find(|fields| fields.get(if is_id { 2 } else { 0 }) == Some(&name))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::{Entry, parse_entry};

    fn link_to(target: &str) -> Entry {
        let mut header = tar::Header::new_gnu();
        header.set_entry_type(tar::EntryType::Symlink);
        header.set_size(0);
        let mut archive = tar::Builder::new(Vec::new());
        archive.append_link(&mut header, "passwd", target).unwrap();
        parse_entry(&archive.into_inner().unwrap(), Path::new("/etc/passwd")).unwrap()
    }

    #[test]
    fn follows_link_to_accounts_file() {
        assert_eq!(link_to("/nix/store/x/passwd"), Entry::Link("/nix/store/x/passwd".into()));
        assert_eq!(link_to("../usr/lib/passwd"), Entry::Link("/etc/../usr/lib/passwd".into()));
    }
}
