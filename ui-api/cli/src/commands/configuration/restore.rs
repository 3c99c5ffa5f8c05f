//! `hearth configuration restore`: replaces the store of a stopped server with a backup or an automatic copy.

use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

use clap::Args;
use hearth_engine::store::{CopyFile, CopyInfo, Replacement};
use hearth_engine::{Clock, SystemClock};
use hearth_meta::Timestamp;
use hearth_server::recover::backup::unpack;
use hearth_server::restored_access::keep_current_credentials;
use serde_json::json;

mod installed;

use super::store_file::{file_error, store_error};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, prompt};

/// The first bytes of every SQLite file; a backup is a tar file instead.
const SQLITE_HEADER: &[u8] = b"SQLite format 3\0";

/// Restore the configuration database from a backup or an automatic copy.
///
/// To restore apps, files and users, use `hearth backup restore` instead. Existing database files are moved to another
/// directory, never deleted. Access that was revoked after the backup stays revoked.
///
/// If Hearth was installed as a package, run this as root: it stops the server, restores and accepts the database, and
/// starts the server again. Otherwise, stop the server first. After a restore, the server makes no changes until you
/// run `hearth configuration accept`.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  sudo hearth configuration restore /mnt/usb/hearth.tar\n  hearth configuration restore hearth.tar --data-dir /srv/hearth --yes\n  hearth configuration restore /var/lib/hearth/copies/2026-11-29T12-00-00Z-daily-at-1234.db"
)]
pub(super) struct Restore {
    /// Backup file, or an automatic copy from `hearth configuration list`.
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Data directory to restore; it is created if it does not exist.
    #[arg(
        long,
        value_name = "DIR",
        env = "HEARTH_DATA_DIR",
        hide_env_values = true,
        default_value = "/var/lib/hearth"
    )]
    data_dir: PathBuf,
    /// Do not ask for confirmation.
    #[arg(long)]
    yes: bool,
}

pub(super) async fn run(args: &Restore, out: &Output) -> Outcome {
    if let Some(server_dir) = crate::server_dir::find_foreign(&args.data_dir) {
        return installed::run(args, &server_dir, out).await;
    }
    let data_dir = crate::server_dir::resolve(&args.data_dir)?;
    let is_copy = is_sqlite_file(&args.file)?;
    let store_error = |error| store_error(error, &data_dir);
    let replacement = Replacement::begin(&data_dir)
        .map_err(store_error)
        .map_err(|failure| failure.hint("stop the server first, then try again"))?;
    let (at, source_type) = if is_copy {
        extract_copy(&args.file, &replacement)?;
        (time_of_copy(&args.file)?, "copy")
    } else {
        let unpacked = unpack(&args.file, &replacement.parts());
        let manifest = unpacked.map_err(|error| invalid_source(&args.file, &format!("{error:#}")))?;
        (manifest.made_at, "backup")
    };
    let info = replacement.verify().await.map_err(|error| {
        let why = error.to_string();
        invalid_source(&args.file, why.split(';').next().unwrap_or_default())
    })?;
    let at = Timestamp::from_second(at.as_second()).unwrap_or(at);
    print_source(args, &info, source_type, at, out);
    let question =
        format!("this replaces the configuration database in {} with this {source_type}", data_dir.display());
    if !args.yes {
        prompt::confirm(&question, "add --yes to confirm", out).await?;
    }
    keep_current_credentials(&data_dir, &replacement.parts()).map_err(file_error)?;
    let why = format!("Restored from a {source_type} of {at}");
    let aside = replacement.install(&why, SystemClock::start().now()).await.map_err(store_error)?;
    out.add_fields(json!({ "result": "restored", "time": at, "oldFiles": aside.is_dir().then(|| aside.to_string_lossy()) }));
    out.line(&format!("restored {} from the {source_type} created at {at}", data_dir.display()));
    if aside.is_dir() {
        out.note(&format!("the previous files were moved to {}", aside.display()));
    }
    out.note(&format!(
        "start the server with `{}`; it makes no changes until you run `hearth configuration accept`",
        hearth_server::installation::start_command_for(&data_dir)
    ));
    Ok(Exit::Done)
}

fn print_source(args: &Restore, info: &CopyInfo, source_type: &str, at: Timestamp, out: &Output) {
    out.note(&format!(
        "{} is valid: {source_type} created at {at}, database {} at version {}",
        args.file.display(),
        info.lineage,
        info.resource_version
    ));
}

fn is_sqlite_file(file: &Path) -> Result<bool, Failure> {
    let mut start = Vec::new();
    let read =
        File::open(file).and_then(|file| file.take(SQLITE_HEADER.len() as u64).read_to_end(&mut start));
    read.map_err(|error| {
        let exit = if error.kind() == std::io::ErrorKind::NotFound { Exit::NotFound } else { Exit::Rejected };
        Failure::new(exit, format!("cannot read {}: {error}", file.display()))
            .hint("list the available copies with `hearth configuration list --data-dir DIR`")
    })?;
    Ok(start == SQLITE_HEADER)
}

/// Rejects a file with a write-ahead log next to it: that is a store in use, not a copy.
fn extract_copy(file: &Path, replacement: &Replacement) -> Result<(), Failure> {
    let mut log = file.as_os_str().to_owned();
    log.push("-wal");
    if Path::new(&log).exists() {
        let message = format!(
            "{} is a live database, not a copy: there is a write-ahead log next to it",
            file.display()
        );
        return Err(Failure::new(Exit::Rejected, message)
            .hint("create a backup with `hearth configuration save --data-dir DIR` and restore that"));
    }
    let copied = std::fs::copy(file, replacement.parts().join("store.db"));
    copied.map(drop).map_err(|error| file_error(anyhow::Error::new(error).context("cannot copy the file")))
}

/// The time in the name of the copy, or else the modification time of the file.
fn time_of_copy(file: &Path) -> Result<Timestamp, Failure> {
    if let Some(copy) = CopyFile::parse(file, 0) {
        return Ok(copy.at);
    }
    let written = std::fs::metadata(file).and_then(|found| found.modified());
    let written = written.map_err(|error| {
        file_error(anyhow::Error::new(error).context("cannot read the modification time"))
    })?;
    Timestamp::try_from(written)
        .map_err(|error| file_error(anyhow::Error::new(error).context("cannot read the modification time")))
}

fn invalid_source(file: &Path, why: &str) -> Failure {
    Failure::new(Exit::Rejected, format!("cannot restore {}: {why}", file.display()))
        .hint("nothing was changed; list other copies with `hearth configuration list --data-dir DIR`")
}
