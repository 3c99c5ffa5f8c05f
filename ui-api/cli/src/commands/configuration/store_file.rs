//! `hearth configuration save`, `list` and `verify`: the store, its key and the credentials in one file.

use std::fs::{DirBuilder, File, OpenOptions};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use clap::Args;
use hearth_api::endpoints::backups::{DownloadBackup, ListStoreCopies};
use hearth_api::recover::StoreCopy;
use hearth_engine::store::{CopyInfo, OpenError, copy_offline, verify};
use hearth_engine::{Clock, SystemClock};
use hearth_meta::quantity::format_size;
use hearth_server::recover::backup::{self, BackupArchive, Manifest, RestoreSource, file_name, unpack};
use serde_json::json;

use crate::client::{Client, ConnectionOptions};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;

/// Back up the configuration database and its keys to a file.
///
/// The file is not encrypted, and does not include app data or user files.
#[derive(Debug, Args)]
pub(super) struct Save {
    /// File to create [default: hearth-backup-TIME.tar].
    #[arg(value_name = "FILE")]
    file: Option<PathBuf>,
    /// Back up this data directory directly; its server must be stopped.
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
}

/// List the automatic copies of the configuration database, or the backup files in a directory.
#[derive(Debug, Args)]
pub(super) struct List {
    /// Directory that contains backup files.
    #[arg(value_name = "FOLDER", conflicts_with = "data_dir")]
    folder: Option<PathBuf>,
    /// List the copies in this data directory, without a server.
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
}

/// Check that a configuration backup is complete and can be restored.
#[derive(Debug, Args)]
pub(super) struct Verify {
    /// Backup file.
    #[arg(value_name = "FILE")]
    file: PathBuf,
}

pub(super) async fn save(args: Save, connection: &ConnectionOptions<'_>, out: &Output) -> Outcome {
    if let Some(data_dir) = &args.data_dir {
        let data_dir = crate::server_dir::resolve(data_dir)?;
        return create(args.file, out, async |partial| archive_data_dir(&data_dir, partial).await).await;
    }
    let client = connection.client().await?;
    create(args.file, out, async |partial| download(&client, partial).await).await
}

pub(super) async fn list(args: List, connection: &ConnectionOptions<'_>, out: &Output) -> Outcome {
    let sources = match (args.folder, args.data_dir) {
        (Some(folder), _) => backup::list_backups(&folder).map_err(file_error)?,
        (None, Some(data_dir)) => {
            backup::list_store_copies(&crate::server_dir::resolve(&data_dir)?).map_err(file_error)?
        }
        (None, None) => {
            let copies = connection.client().await?.call(ListStoreCopies {}).await?.copies;
            copies.into_iter().filter_map(parse_copy).collect()
        }
    };
    print_list(&sources, out)
}

pub(super) async fn verify_file(Verify { file }: &Verify, out: &Output) -> Outcome {
    let (manifest, info) = verify_backup(file).await?;
    print_summary(file, &manifest, &info, out);
    Ok(Exit::Done)
}

/// Writes a temporary file, verifies it, and only then gives it its final name.
async fn create(
    file: Option<PathBuf>,
    out: &Output,
    write: impl AsyncFnOnce(&Path) -> Result<(), Failure>,
) -> Outcome {
    let file = file.unwrap_or_else(|| file_name(SystemClock::start().now()).into());
    if file.exists() {
        return Err(Failure::new(Exit::Conflict, format!("{} already exists", file.display()))
            .hint("choose another name; existing backups are never overwritten"));
    }
    let partial = PartialFile(temporary_path(&file, "half"));
    write(&partial.0).await?;
    let (manifest, info) = verify_backup(&partial.0).await?;
    // `hard_link` fails if another process created the file meanwhile, `rename` would overwrite it.
    let placed = std::fs::hard_link(&partial.0, &file).or_else(|_| match file.exists() {
        true => Err(std::io::Error::new(std::io::ErrorKind::AlreadyExists, "it already exists")),
        false => std::fs::rename(&partial.0, &file),
    });
    let folder = file.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."));
    placed.and_then(|()| File::open(folder)?.sync_all()).map_err(|error| {
        Failure::new(Exit::Rejected, format!("cannot create {}: {error}", file.display()))
    })?;
    print_summary(&file, &manifest, &info, out);
    out.note("This file contains all secrets and the admin credentials. Store it securely.");
    out.note(
        "App data, user files and user passwords are not included. To back up everything, use `hearth backup add`.",
    );
    Ok(Exit::Done)
}

async fn download(client: &Client, partial: &Path) -> Result<(), Failure> {
    let mut file = create_private_file(partial)?;
    client.download(DownloadBackup {}, &mut file).await?;
    file.sync_all().map_err(|error| write_error(partial, &error))
}

async fn archive_data_dir(data_dir: &Path, partial: &Path) -> Result<(), Failure> {
    let copy = PartialFile(temporary_path(partial, "db"));
    let info = copy_offline(data_dir, &copy.0).await.map_err(|error| store_error(error, data_dir))?;
    let packed =
        BackupArchive::new(&copy.0, data_dir, &info, SystemClock::start().now()).map_err(file_error)?;
    let mut file = create_private_file(partial)?;
    packed.write(&mut file).map_err(file_error)?;
    file.sync_all().map_err(|error| write_error(partial, &error))
}

/// Unpacks a backup into a temporary folder next to it and reads the whole store.
async fn verify_backup(file: &Path) -> Result<(Manifest, CopyInfo), Failure> {
    let folder = TemporaryFolder(temporary_path(file, "check"));
    let created = DirBuilder::new().mode(0o700).create(&folder.0);
    created.map_err(|error| {
        Failure::new(Exit::Rejected, format!("cannot create {}: {error}", folder.0.display())).hint(
            "the backup is unpacked in the directory that contains it; remove any leftovers from an earlier \
             attempt, or copy the backup to another directory",
        )
    })?;
    let manifest = unpack(file, &folder.0).map_err(|error| {
        Failure::new(Exit::Rejected, format!("{} is not a valid backup: {error:#}", file.display()))
    })?;
    let info = verify(&folder.0.join("store.db"), &folder.0.join("store.key")).await;
    let info = info.map_err(|error| {
        let why = error.to_string();
        // The rest of the message recommends to restore a backup, which is what failed here.
        let why = why.split(';').next().unwrap_or_default();
        Failure::new(Exit::Rejected, format!("{} is not a valid backup: {why}", file.display()))
    })?;
    if info.lineage != manifest.lineage {
        let message =
            format!("{} is not a valid backup: its database does not match its manifest", file.display());
        return Err(Failure::new(Exit::Rejected, message));
    }
    Ok((manifest, info))
}

fn print_summary(file: &Path, manifest: &Manifest, info: &CopyInfo, out: &Output) {
    out.answer(json!({ "file": file.to_string_lossy(), "manifest": manifest }));
    out.line(&format!(
        "{} is valid: database {} at version {}, created {} by hearth {}",
        file.display(),
        info.lineage,
        manifest.resource_version,
        manifest.made_at,
        manifest.program
    ));
}

fn print_list(sources: &[RestoreSource], out: &Output) -> Outcome {
    let entry = |RestoreSource { path, at, kind, resource_version, bytes }: &RestoreSource| json!({ "file": path.to_string_lossy(), "time": at, "kind": kind, "resourceVersion": resource_version, "bytes": bytes });
    out.answer(json!({ "items": Vec::from_iter(sources.iter().map(entry)) }));
    if sources.is_empty() {
        out.note("no backups found");
        return Ok(Exit::Done);
    }
    out.line("TIME                   KIND    VERSION     SIZE  FILE");
    for source in sources {
        let time = out.time(source.at);
        let size = format_size(source.bytes);
        let (kind, version) = (source.kind, source.resource_version);
        out.line(&format!("{time:<23}{kind:<7}{version:>8}{size:>9}  {}", source.path.display()));
    }
    Ok(Exit::Done)
}

fn parse_copy(copy: StoreCopy) -> Option<RestoreSource> {
    Some(RestoreSource {
        path: copy.path.into(),
        at: copy.time.parse().ok()?,
        kind: ["hourly", "daily"].into_iter().find(|kind| copy.interval == *kind)?,
        resource_version: copy.resource_version.parse().ok()?,
        bytes: copy.bytes,
    })
}

pub(super) fn store_error(error: OpenError, data_dir: &Path) -> Failure {
    match error {
        OpenError::InUse(_) => {
            Failure::new(Exit::Conflict, format!("{} is in use by a running server", data_dir.display()))
        }
        error => Failure::new(Exit::Rejected, error.to_string()),
    }
}

pub(super) fn file_error(error: anyhow::Error) -> Failure {
    Failure::new(Exit::Rejected, format!("{error:#}"))
}

fn write_error(path: &Path, error: &std::io::Error) -> Failure {
    let missing = path.parent().filter(|folder| !folder.as_os_str().is_empty() && !folder.exists());
    let message = match missing {
        Some(folder) => format!("the directory {} does not exist", folder.display()),
        None => format!("cannot write {}: {error}", path.display()),
    };
    Failure::new(Exit::Rejected, message)
}

fn create_private_file(path: &Path) -> Result<File, Failure> {
    let created = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path);
    created.map_err(|error| write_error(path, &error))
}

/// A hidden file name in the same folder, unique to this process.
fn temporary_path(file: &Path, suffix: &str) -> PathBuf {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    file.with_file_name(format!(".{name}.{}.{suffix}", std::process::id()))
}

/// A file that is deleted on drop, unless it was renamed.
struct PartialFile(PathBuf);

impl Drop for PartialFile {
    fn drop(&mut self) {
        // Fails after a rename, which is the normal case.
        let _ = std::fs::remove_file(&self.0);
    }
}

struct TemporaryFolder(PathBuf);

impl Drop for TemporaryFolder {
    fn drop(&mut self) {
        // The folder contains the key. An error cannot be reported from here.
        let _ = std::fs::remove_dir_all(&self.0);
    }
}
