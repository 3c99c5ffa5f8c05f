//! `hearth files download`. A download gets its name once it is complete, and never replaces anything.

use std::fs::Permissions;
use std::io::{self, Read};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use hearth_api::endpoints::files::{DownloadArchive, DownloadFile};
use hearth_api::files::{ArchiveQuery, FileQuery};
use hearth_meta::quantity::format_size;
use serde_json::json;

use super::{find, local_failure, split};
use crate::client::Client;
use crate::exit::{Exit, Failure};
use crate::output::Output;
use crate::output::bar::Bar;

const PARTIAL_PREFIX: &str = ".hearth-download-";

pub(super) async fn run(path: &str, local: &Path, client: &Client, out: &Output) -> Result<(), Failure> {
    let is_folder = find(path, false, client).await?.is_none_or(|it| it.is_folder);
    let is_into_folder = local.is_dir();
    let target = match Path::new(path).file_name() {
        Some(name) if is_into_folder => local.join(name),
        _ => local.to_owned(),
    };
    let failed = |error: io::Error| local_failure(&target, &error);
    if target.symlink_metadata().is_ok() {
        let message = format!("{} already exists; choose another name or folder", target.display());
        return Err(Failure::new(Exit::Rejected, message));
    }
    let (parent, bar) = (target.parent().unwrap_or(local), Bar::new(out));
    let progress = |done, total| bar.set_bytes(done, total);
    let (share, path) = split(path);
    let mut builder = tempfile::Builder::new();
    // The umask applies to these permissions.
    builder.prefix(PARTIAL_PREFIX).permissions(Permissions::from_mode(0o777));
    let bytes = if is_folder && is_into_folder {
        let partial = builder.tempdir_in(parent).map_err(failed)?;
        let ((reader, mut writer), into) = (io::pipe().map_err(failed)?, partial.path().to_owned());
        let unpacking = tokio::task::spawn_blocking(move || unpack(reader, &into));
        let request =
            DownloadArchive { share, query: ArchiveQuery { path, tar: true, ..ArchiveQuery::default() } };
        let received = client.download_with_progress(request, &mut writer, progress).await;
        drop(writer);
        let unpacked = unpacking.await.map_err(io::Error::other).flatten();
        // Each side fails when the other does. Only a failed write of the download is not the cause.
        let bytes = match received {
            Err(failure) if failure.exit != Exit::Rejected || unpacked.is_ok() => return Err(failure),
            _ => unpacked.map_err(failed)?,
        };
        // It fails if something other than an empty folder has taken the name meanwhile.
        std::fs::rename(partial.path(), &target).map_err(failed)?;
        bytes
    } else {
        let mut partial =
            builder.permissions(Permissions::from_mode(0o666)).tempfile_in(parent).map_err(failed)?;
        let bytes = if is_folder {
            let request = DownloadArchive { share, query: ArchiveQuery { path, ..ArchiveQuery::default() } };
            client.download_with_progress(request, &mut partial, progress).await?
        } else {
            let request = DownloadFile { share, query: FileQuery { path, ..FileQuery::default() } };
            client.download_with_progress(request, &mut partial, progress).await?
        };
        partial.persist_noclobber(&target).map_err(|error| failed(error.error))?;
        bytes
    };
    bar.line(&format!("downloaded {} ({})", target.display(), format_size(bytes)));
    out.answer(json!({ "file": target, "bytes": bytes }));
    Ok(())
}

/// Returns the size of the files. Only files and folders are created, and none outside `into`.
fn unpack(mut stream: impl Read, into: &Path) -> io::Result<u64> {
    let mut bytes = 0;
    for entry in tar::Archive::new(&mut stream).entries()? {
        let mut entry = entry?;
        let kind = entry.header().entry_type();
        if !((kind.is_file() || kind.is_dir()) && entry.unpack_in(into)?) {
            return Err(io::Error::other("the server sent an invalid archive"));
        }
        bytes += entry.size();
    }
    io::copy(&mut stream, &mut io::sink()).map(|_| bytes)
}
