//! `hearth files versions`: earlier versions of a file or a folder, from the backups.

use std::time::Duration;

use clap::Args;
use hearth_api::endpoints::files::{
    ListEarlierFiles, ListFileVersions, RestoreFileVersion, ShowVersionRestore,
};
use hearth_api::versions::{
    EarlierFolder, FileVersion, FileVersions, VersionQuery, VersionRequest, VersionRestoreQuery,
    VersionRestoreState,
};
use hearth_meta::quantity::format_size;
use serde_json::json;

use super::split;
use crate::client::Client;
use crate::exit::{Exit, Failure};
use crate::output::Output;
use crate::output::table::Table;

const POLL_INTERVAL: Duration = Duration::from_millis(500);
const SHORT_VERSION_LENGTH: usize = 8;

/// List or restore earlier versions of a file or a folder.
///
/// Versions come from backups, and include deleted files. Requires write access to the share.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth files versions photos/2025/beach.jpg\n  hearth files versions photos/2025 --show latest\n  hearth files versions photos/2025/beach.jpg --restore 7e9d5279"
)]
pub(super) struct Versions {
    /// File or folder, as SHARE/PATH.
    path: String,
    /// List the folder's contents in this version, or in `latest`.
    #[arg(long, value_name = "VERSION", conflicts_with = "restore")]
    show: Option<String>,
    /// Restore this version, or `latest`. A file that has changed since then is kept next to the restored one.
    #[arg(long, value_name = "VERSION")]
    restore: Option<String>,
}

pub(super) async fn run(
    Versions { path, show, restore }: Versions,
    client: &Client,
    out: &Output,
) -> Result<(), Failure> {
    let wanted = show.as_deref().or(restore.as_deref());
    let is_wanted =
        |it: &FileVersion| wanted.is_some_and(|id| id == "latest" || id == short(it) || id == it.version);
    let load = |older_than| {
        let (share, path) = split(&path);
        client.call(ListFileVersions {
            share,
            query: VersionQuery { path, older_than, ..VersionQuery::default() },
        })
    };
    let mut all = load(None).await?;
    while let Some(time) = all.older_than.take().filter(|_| !all.items.iter().any(is_wanted)) {
        let FileVersions { items, older_than, is_partial } = load(Some(time)).await?;
        all.items.extend(items);
        (all.older_than, all.is_partial) = (older_than, all.is_partial || is_partial);
    }
    if all.is_partial {
        out.note(
            "some backups are currently unreachable, so there may be more versions; check that the backup disk is connected",
        );
    }
    let Some(wanted) = wanted else {
        print(&all, out);
        return Ok(());
    };
    let chosen = all.items.iter().find(|it| is_wanted(it)).ok_or_else(|| {
        Failure::new(Exit::NotFound, format!("{path} has no version {wanted}"))
            .hint("omit --show and --restore to list the versions")
    })?;
    if restore.is_some() {
        bring_back(&path, chosen, client, out).await
    } else {
        list(&path, chosen, client, out).await
    }
}

fn short(version: &FileVersion) -> &str {
    version.version.get(..SHORT_VERSION_LENGTH).unwrap_or(&version.version)
}

fn print(all: &FileVersions, out: &Output) {
    out.answer(json!(all));
    let mut table = Table::new(&["VERSION", "BACKED UP", "SIZE", "MODIFIED"]);
    for it in &all.items {
        let size = if it.is_folder { "-".into() } else { format_size(it.bytes) };
        let changed = it.modified_at.as_deref().map_or("-".into(), |time| out.parsed_time(time));
        table.push(vec![short(it).into(), out.parsed_time(&it.backed_up_at), size, changed]);
    }
    if table.is_empty() {
        return out.note("not found in any backup");
    }
    table.lines(out).iter().for_each(|line| out.line(line));
}

async fn list(path: &str, chosen: &FileVersion, client: &Client, out: &Output) -> Result<(), Failure> {
    if !chosen.is_folder {
        return Err(Failure::usage(format!("{path} is a file")).hint("restore it with --restore"));
    }
    let (share, path) = split(path);
    let query = VersionQuery { path, version: chosen.version.clone(), older_than: None };
    let answer = client.call_raw(ListEarlierFiles { share, query }).await?;
    let EarlierFolder { items, is_truncated } = answer.parse()?;
    for entry in items {
        let (size, end) = if entry.is_folder { (String::new(), "/") } else { (format_size(entry.bytes), "") };
        out.line(&format!(
            "{size:>10}  {}{end}{}",
            entry.path,
            if entry.is_deleted { "  (since deleted)" } else { "" }
        ));
    }
    if is_truncated {
        out.note("the folder has too many entries to list them all");
    }
    out.answer(answer.json);
    Ok(())
}

async fn bring_back(path: &str, chosen: &FileVersion, client: &Client, out: &Output) -> Result<(), Failure> {
    let (share, inside) = split(path);
    let body = VersionRequest { path: inside, version: chosen.version.clone() };
    let mut restore = client.call(RestoreFileVersion { share: share.clone(), body }).await?;
    while matches!(restore.state, VersionRestoreState::Waiting | VersionRestoreState::Running) {
        tokio::time::sleep(POLL_INTERVAL).await;
        let query = VersionRestoreQuery { id: restore.id };
        restore = client.call(ShowVersionRestore { share: share.clone(), query }).await?;
    }
    let problem = match restore.state {
        VersionRestoreState::Done => {
            out.line(&format!("restored {path} from {}", out.parsed_time(&chosen.backed_up_at)));
            out.note("files changed since the backup were kept, with before-restore in their names");
            out.answer(json!(restore));
            return Ok(());
        }
        VersionRestoreState::Unreachable => {
            "the backups are currently unreachable; check that the backup disk is connected"
        }
        _ => "some or all of the files were not restored",
    };
    Err(Failure::new(Exit::Unhealthy, problem)
        .hint(format!("an admin can find out why with `hearth why restore/{}`", restore.id)))
}
