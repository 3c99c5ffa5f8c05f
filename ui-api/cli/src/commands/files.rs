//! `hearth files`: the files in the folders that are shared with the caller, and those of apps.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, Subcommand};
use hearth_api::endpoints::files::{
    CopyFile, DeleteFile, ListFileShares, ListFiles, MoveFile, RestoreDeletedFile, SearchFiles, ShowFileEntry,
};
use hearth_api::files::{
    FileChange, FileDeletion, FileEntry, FileListQuery, FilePage, FileQuery, FileRequest, FileTransfer,
    FoundFiles, IfExists, PurgedFiles,
};
use hearth_api::shares::ShareRight;
use hearth_backends::files::Page;
use hearth_meta::quantity::format_size;
use serde_json::json;

use crate::client::{Client, RawResponse};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;

mod app;
mod create;
mod download;
mod phone_backup;
mod text;
pub(crate) mod upload;
mod versions;

/// Copying a large folder, or flushing a large upload, takes as long as the disk needs.
const CHANGE_TIMEOUT: Duration = Duration::from_hours(24);

/// Manage files in shared folders and apps.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth files\n  hearth files list photos/2025\n  hearth files upload beach.jpg photos/2025\n  hearth files download photos/2025 .\n  hearth files download photos/2025 2025.zip\n  hearth files list gitea:\n  hearth files edit gitea:/etc/gitea/app.ini"
)]
pub(super) struct Files {
    #[command(subcommand)]
    command: Option<FilesCommand>,
}

/// Each path begins with the name of a share, or with that of an app and a colon.
#[derive(Debug, Subcommand)]
enum FilesCommand {
    /// List or search a folder.
    List {
        /// SHARE/PATH, such as photos/2025, or APP:PATH, such as gitea:config.
        path: String,
        /// Search for files by name, including in subfolders.
        #[arg(long, value_name = "TEXT")]
        search: Option<String>,
        /// List the recycle bin.
        #[arg(long)]
        trash: bool,
    },
    /// Upload a file or a folder, or resume an interrupted upload.
    Upload {
        /// Local file or folder to upload.
        file: PathBuf,
        /// Destination folder, as SHARE/PATH or APP:PATH. It is created if it does not exist.
        folder: String,
    },
    /// Download a file or a folder.
    Download {
        /// File or folder to download, as SHARE/PATH or APP:PATH.
        path: String,
        /// Existing local folder to download into, or a file to create. A folder saved to a file is zipped.
        file: PathBuf,
    },
    /// Move or rename a file or a folder. For an app's files, write both paths as APP:PATH.
    Move(Transfer),
    /// Copy a file or a folder.
    Copy(Transfer),
    /// Delete a file or a folder by moving it to the recycle bin.
    Delete {
        /// File or folder, as SHARE/PATH or APP:PATH.
        path: String,
        /// Skip the recycle bin. Required for an app's files, and if the disk is nearly full.
        #[arg(long)]
        permanently: bool,
        /// Delete from the recycle bin. If the path is just a share, empty its recycle bin.
        #[arg(long, requires = "permanently")]
        trash: bool,
        /// Show what would be deleted, without changing anything.
        #[arg(long)]
        dry_run: bool,
    },
    /// Restore a file or a folder from the recycle bin.
    Restore {
        /// File or folder in the recycle bin, as SHARE/PATH.
        path: String,
    },
    Create(create::Create),
    Versions(versions::Versions),
    PhoneBackup(phone_backup::PhoneBackupArgs),
    Read(text::Read),
    Edit(text::Edit),
}

#[derive(Debug, Args)]
struct Transfer {
    /// File or folder, as SHARE/PATH.
    path: String,
    /// Destination as SHARE/PATH, including the file or folder name.
    to: String,
}

/// The share, and the path in it.
fn split(path: &str) -> (String, String) {
    let path = path.trim_matches('/');
    let (share, inside) = path.split_once('/').unwrap_or((path, ""));
    (share.to_owned(), inside.to_owned())
}

impl Transfer {
    /// Returns the source share and the request.
    async fn request(&self, client: &Client) -> Result<(String, FileTransfer), Failure> {
        let (share, path) = split(&app::as_shared(&self.path, client).await?);
        let (to_share, to) = split(&app::as_shared(&self.to, client).await?);
        let (to_share, if_exists) = (Some(to_share), IfExists::Refuse);
        Ok((share, FileTransfer { path, to, to_share, if_exists, permanently: false }))
    }
}

pub(super) async fn run(args: Files, client: &Client, out: &Output) -> Outcome {
    let client = &client.with_minimum_timeout(CHANGE_TIMEOUT);
    match args.command {
        None => list_shares(client, out).await?,
        Some(FilesCommand::List { path, search, trash }) => {
            let entries = list(&app::as_shared(&path, client).await?, search, trash, client, out).await?;
            app::list_mounts(&path, client, out).await?;
            print(entries, out);
        }
        Some(FilesCommand::Upload { file, folder }) => {
            return upload::run(&file, &app::as_shared(&folder, client).await?, client, out).await;
        }
        Some(FilesCommand::Create(args)) => create::run(args, client, out).await?,
        Some(FilesCommand::Download { path, file }) => {
            download::run(&app::as_shared(&path, client).await?, &file, client, out).await?;
        }
        Some(FilesCommand::Move(it)) => {
            let (share, body) = it.request(client).await?;
            print_change("move", &it.path, client.call_raw(MoveFile { share, body }).await?, out)?;
        }
        Some(FilesCommand::Copy(it)) => {
            let (share, body) = it.request(client).await?;
            print_change("copy", &it.path, client.call_raw(CopyFile { share, body }).await?, out)?;
        }
        Some(FilesCommand::Delete { path, dry_run: true, trash, .. }) => {
            out.note("this would be deleted:");
            let path = app::as_shared(&path, client).await?;
            let entries = match find(&path, trash, client).await? {
                None if trash => list(&path, None, true, client, out).await?,
                entry => Vec::from_iter(entry),
            };
            print(entries, out);
        }
        Some(FilesCommand::Delete { path, permanently, trash, .. }) => {
            let (share, inside) = split(&app::as_shared(&path, client).await?);
            let body = FileDeletion { path: inside, trash, permanently };
            print_change("delete", &path, client.call_raw(DeleteFile { share, body }).await?, out)?;
        }
        Some(FilesCommand::Restore { path }) => {
            let (share, inside) = split(&path);
            let body = FileRequest { path: inside };
            print_change("restore", &path, client.call_raw(RestoreDeletedFile { share, body }).await?, out)?;
        }
        Some(FilesCommand::Versions(args)) => versions::run(args, client, out).await?,
        Some(FilesCommand::PhoneBackup(args)) => phone_backup::run(args, client, out).await?,
        Some(FilesCommand::Read(args)) => text::read(args, client, out).await?,
        Some(FilesCommand::Edit(args)) => return text::edit(args, client, out).await,
    }
    Ok(Exit::Done)
}

async fn list_shares(client: &Client, out: &Output) -> Result<(), Failure> {
    let items = client.call(ListFileShares {}).await?.items;
    if items.is_empty() {
        out.note("no folders are shared with you; see `hearth share --help`");
    }
    for share in &items {
        out.line(&format!(
            "{}{}",
            share.name,
            if matches!(share.right, ShareRight::Read) { " (read only)" } else { "" }
        ));
    }
    out.answer(json!({ "items": items }));
    Ok(())
}

async fn list(
    path: &str,
    search: Option<String>,
    trash: bool,
    client: &Client,
    out: &Output,
) -> Result<Vec<FileEntry>, Failure> {
    let (share, path) = split(path);
    if let Some(text) = search {
        let query = FileListQuery { path, trash, text, ..FileListQuery::default() };
        let FoundFiles { items, is_complete } = client.call(SearchFiles { share, query }).await?;
        if !is_complete {
            out.note("there may be more results; try searching a smaller folder");
        }
        return Ok(items);
    }
    let (mut all, mut after) = (Vec::new(), None);
    loop {
        let (share, path, limit) = (share.clone(), path.clone(), Some(Page::MAX_ENTRIES));
        let query = FileListQuery { path, trash, after, limit, ..FileListQuery::default() };
        let FilePage { items, next, purged, .. } = client.call(ListFiles { share, query }).await?;
        all.extend(items);
        after = next;
        if after.is_none() {
            if let Some(PurgedFiles { files, bytes, .. }) = purged {
                let size = format_size(bytes);
                out.note(&format!("the disk was low on space, so files were purged early: {files} ({size})"));
            }
            return Ok(all);
        }
    }
}

/// `None` for the top of a share.
async fn find(path: &str, trash: bool, client: &Client) -> Result<Option<FileEntry>, Failure> {
    let (share, path) = split(path);
    if path.is_empty() {
        return Ok(None);
    }
    let query = FileQuery { path, trash, ..FileQuery::default() };
    Ok(Some(client.call(ShowFileEntry { share, query }).await?))
}

fn print(entries: Vec<FileEntry>, out: &Output) {
    for FileEntry { path, is_folder, bytes: size, .. } in &entries {
        let (size, end) = if *is_folder { (String::new(), "/") } else { (format_size(*size), "") };
        out.line(&format!("{size:>10}  {path}{end}"));
    }
    out.answer(json!({ "items": entries }));
}

fn print_change(verb: &str, path: &str, answer: RawResponse<FileChange>, out: &Output) -> Outcome {
    let FileChange { path: new_path, skipped } = answer.parse()?;
    out.line(&match (verb, new_path) {
        ("delete", Some(kept)) => format!("{path} was moved to the recycle bin as {kept}"),
        (_, Some(new)) => format!("{path} -> {new}"),
        (_, None) if split(path).1.is_empty() && !path.contains(':') => {
            format!("emptied the recycle bin of {path}")
        }
        (_, None) => format!("{path} was deleted"),
    });
    if skipped != 0 && verb == "move" {
        out.note(&format!("{skipped} special or modified files were left in {path}"));
    } else if skipped != 0 {
        out.note(&format!("{skipped} symlinks or special files were skipped"));
    }
    out.answer(answer.json);
    Ok(Exit::Done)
}

fn local_failure(file: &Path, error: &std::io::Error) -> Failure {
    let exit = if error.kind() == std::io::ErrorKind::NotFound { Exit::NotFound } else { Exit::Rejected };
    Failure::new(exit, format!("{}: {error}", file.display()))
}
