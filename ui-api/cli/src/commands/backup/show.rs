//! `hearth backup show`: what a target holds.

use clap::Args;
use hearth_api::List;
use hearth_api::backups::{SavedBackup, SavedDirectory};
use hearth_kinds::backup::Item;
use hearth_meta::Timestamp;
use hearth_server::resource::encode;
use serde_json::json;

use super::{TargetChoice, parse_item, size, target_path};
use crate::client::{Client, parse_answer};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::output::table::Table;

/// List the backups on a target, the items of one, or the files of an item.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth backup show\n  hearth backup show latest\n  hearth backup show latest folder/photos 2026"
)]
pub(super) struct Show {
    /// Name of a backup, or `latest`.
    #[arg(value_name = "BACKUP")]
    backup: Option<String>,
    /// Item of that backup, such as folder/photos.
    #[arg(value_name = "ITEM", value_parser = parse_item)]
    item: Option<Item>,
    /// Directory in that item.
    #[arg(value_name = "PATH")]
    path: Option<String>,
    #[command(flatten)]
    target: TargetChoice,
}

pub(super) async fn run(args: Show, client: &Client, out: &Output) -> Outcome {
    let target = args.target.resolve(client).await?;
    let backups = list_backups(&target, client).await?;
    let Some(name) = &args.backup else {
        out.answer(json!({ "items": backups }));
        let row = |it: &SavedBackup| {
            let (bytes, maker) = (
                it.items.iter().map(|item| item.bytes).sum(),
                if it.is_own { "this home" } else { "another installation" },
            );
            vec![it.name.clone(), seconds(&it.time), it.items.len().to_string(), size(bytes), maker.into()]
        };
        return print(&["BACKUP", "TIME", "ITEMS", "SIZE", "MADE BY"], backups.iter().map(row), out);
    };
    let item = args.item.map(|item| item.to_string());
    let backup = find_backup(&backups, name, item.as_ref())?;
    let Some(item) = backup.items.iter().find(|it| Some(&it.item) == item.as_ref()) else {
        out.answer(json!(backup));
        let rows = backup.items.iter().map(|it| {
            vec![it.item.clone(), it.files.to_string(), size(it.bytes), it.snapshot.chars().take(8).collect()]
        });
        return print(&["ITEM", "FILES", "SIZE", "SNAPSHOT"], rows, out);
    };
    let query =
        format!("files?snapshot={}&path={}", encode(&item.snapshot), encode(&args.path.unwrap_or_default()));
    let directory: SavedDirectory = parse_answer(&client.get(&target_path(&target, &query)).await?)?;
    out.answer(json!(directory));
    if directory.is_truncated {
        out.note("the directory has more entries than are listed");
    }
    let rows = directory.entries.iter().map(|entry| match entry.is_directory {
        true => vec![seconds(&entry.modified_at), "-".into(), format!("{}/", entry.name)],
        false => vec![seconds(&entry.modified_at), size(entry.bytes), entry.name.clone()],
    });
    print(&["CHANGED", "SIZE", "NAME"], rows, out)
}

pub(super) async fn list_backups(target: &str, client: &Client) -> Result<Vec<SavedBackup>, Failure> {
    Ok(parse_answer::<List<SavedBackup>>(&client.get(&target_path(target, "backups")).await?)?.items)
}

/// The backup of this name, or for `latest` the newest one, if it has the item.
pub(super) fn find_backup<'a>(
    backups: &'a [SavedBackup],
    name: &str,
    item: Option<&String>,
) -> Result<&'a SavedBackup, Failure> {
    let has_item =
        |backup: &&SavedBackup| item.is_none_or(|item| backup.items.iter().any(|it| it.item == *item));
    backups.iter().filter(has_item).find(|backup| name == backup.name || name == "latest").ok_or_else(|| {
        let with = item.map(|item| format!(" with {item}")).unwrap_or_default();
        Failure::new(Exit::NotFound, format!("there is no backup {name}{with}"))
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

pub(in crate::commands) fn seconds(time: &str) -> String {
    time.parse::<Timestamp>().map_or_else(|_| time.to_owned(), |time| format!("{time:.0}"))
}
