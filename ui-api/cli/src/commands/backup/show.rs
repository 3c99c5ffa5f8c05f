//! `hearth backup show`: what a target holds.

use clap::Args;
use hearth_api::backups::{
    RestoreChoice, RestoreChoiceQuery, SavedBackup, SavedBackupItem, SavedDirectoryQuery,
};
use hearth_api::endpoints::backups::{ListBackupFiles, ListBackups, ShowRestoreChoice};
use hearth_kinds::RestoreSpec;
use hearth_kinds::backup::{FileChanges, Item};
use hearth_kinds::restore_source::describe_machine;
use hearth_meta::quantity::format_size;
use serde_json::json;

use super::{TargetChoice, parse_item, restore};
use crate::client::Client;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::output::table::Table;

/// List the backups on a target, the items in a backup, or the files in an item.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth backup show\n  hearth backup show latest\n  hearth backup show latest folder/photos 2026"
)]
pub(super) struct Show {
    /// Backup name, or `latest` for the backup that a restore would use.
    #[arg(value_name = "BACKUP")]
    backup: Option<String>,
    /// Item in the backup, such as folder/photos.
    #[arg(value_name = "ITEM", value_parser = parse_item)]
    item: Option<Item>,
    /// Directory to list within the backed-up app or folder.
    #[arg(value_name = "PATH")]
    path: Option<String>,
    /// Only list backups from this installation.
    #[arg(long, value_name = "ID")]
    installation: Option<String>,
    #[command(flatten)]
    target: TargetChoice,
}

pub(super) async fn run(args: Show, client: &Client, out: &Output) -> Outcome {
    let target = args.target.resolve(client).await?;
    let (Some(name), Some(item)) = (&args.backup, &args.item) else {
        let mut backups = client.call(ListBackups { name: target }).await?.items;
        backups.retain(|it| args.installation.as_ref().is_none_or(|id| *id == it.installation));
        return match &args.backup {
            Some(name) => print_items(find_backup(&backups, name)?, out),
            None => print_backups(&backups, out),
        };
    };
    let (backup, installation) = (Some(name.clone()).filter(|name| name != "latest"), args.installation);
    let spec = RestoreSpec {
        target: target.clone(),
        item: item.to_string(),
        backup,
        installation,
        ..RestoreSpec::default()
    };
    let mut choice = load_choice(&spec, client).await?;
    choice.items.truncate(1);
    let item =
        choice.items.first().ok_or_else(|| Failure::new(Exit::Bug, "the server did not select a backup"))?;
    out.note(&format!("{} in {}", item.item, item.source));
    restore::note_choice(&choice, out);
    let query = SavedDirectoryQuery { snapshot: item.snapshot.clone(), path: args.path.unwrap_or_default() };
    let directory = client.call(ListBackupFiles { name: target, query }).await?;
    out.answer(json!(directory));
    if directory.is_truncated {
        out.note("the directory has too many entries to list them all");
    }
    let rows = directory.entries.iter().map(|entry| match entry.is_directory {
        true => vec![out.parsed_time(&entry.modified_at), "-".into(), format!("{}/", entry.name)],
        false => vec![out.parsed_time(&entry.modified_at), format_size(entry.bytes), entry.name.clone()],
    });
    print(&["MODIFIED", "SIZE", "NAME"], rows, out)
}

fn print_backups(backups: &[SavedBackup], out: &Output) -> Outcome {
    out.answer(json!({ "items": backups }));
    let row = |it: &SavedBackup| {
        let bytes = it.items.iter().map(|item| item.bytes).sum();
        let changes = it.items.iter().filter_map(|item| item.changes).map(count).reduce(|a, b| a + b);
        let changes = changes.map_or("-".into(), |count| count.to_string());
        let (time, items) = (out.parsed_time(&it.time), it.items.len().to_string());
        vec![
            it.name.clone(),
            time,
            items,
            format_size(bytes),
            changes,
            describe_maker(it),
            describe_flaws(&it.items),
        ]
    };
    print(
        &["BACKUP", "TIME", "ITEMS", "SIZE", "CHANGED FILES", "CREATED BY", "NOTE"],
        backups.iter().map(row),
        out,
    )
}

fn print_items(backup: &SavedBackup, out: &Output) -> Outcome {
    out.answer(json!(backup));
    out.note(&format!("backup {} from {}, created by {}", backup.name, backup.time, describe_maker(backup)));
    let row = |it: &SavedBackupItem| {
        let changes = describe_changes(it.changes).unwrap_or_else(|| "-".into());
        let (snapshot, flaws) =
            (it.snapshot.chars().take(8).collect(), describe_flaws(std::slice::from_ref(it)));
        vec![it.item.clone(), it.files.to_string(), format_size(it.bytes), snapshot, changes, flaws]
    };
    print(&["ITEM", "FILES", "SIZE", "SNAPSHOT", "CHANGES", "NOTE"], backup.items.iter().map(row), out)
}

fn describe_maker(backup: &SavedBackup) -> String {
    describe_machine(backup.machine.as_deref(), &backup.installation, backup.is_own)
}

fn count(FileChanges { added, changed, removed }: FileChanges) -> i64 {
    added + changed + removed
}

pub(super) fn describe_changes(changes: Option<FileChanges>) -> Option<String> {
    changes.map(|it| format!("files: {} new, {} changed, {} removed", it.added, it.changed, it.removed))
}

fn describe_flaws(items: &[SavedBackupItem]) -> String {
    let flaws = [
        items.iter().any(|it| it.is_damaged).then_some("damaged"),
        items.iter().any(|it| it.is_incomplete).then_some("incomplete"),
        items.iter().any(|it| it.is_future_dated).then_some("dated in the future"),
        items.iter().any(|it| it.is_held).then_some("retained: last backup before a mass change"),
    ];
    Vec::from_iter(flaws.into_iter().flatten()).join(", ")
}

pub(super) async fn load_choice(spec: &RestoreSpec, client: &Client) -> Result<RestoreChoice, Failure> {
    let RestoreSpec { target, item, backup, installation, test, .. } = spec.clone();
    client
        .call(ShowRestoreChoice {
            name: target,
            query: RestoreChoiceQuery { item, backup, installation, test },
        })
        .await
}

/// The backup of this name, or for `latest` the newest one from which a restore takes anything.
fn find_backup<'a>(backups: &'a [SavedBackup], name: &str) -> Result<&'a SavedBackup, Failure> {
    let fitting = backups.iter().filter(|it| name == it.name || name == "latest");
    fitting.min_by_key(|it| (!it.is_own, !it.items.iter().any(|item| item.is_default))).ok_or_else(|| {
        Failure::new(Exit::NotFound, format!("there is no backup {name}"))
            .hint("list them with `hearth backup show`")
    })
}

pub(super) fn print(headings: &[&str], rows: impl Iterator<Item = Vec<String>>, out: &Output) -> Outcome {
    let mut table = Table::new(headings);
    rows.for_each(|row| table.push(row));
    match table.is_empty() {
        true => out.note("nothing was found"),
        false => table.lines(out).iter().for_each(|line| out.line(line)),
    }
    Ok(Exit::Done)
}
