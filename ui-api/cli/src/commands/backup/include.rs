//! `hearth backup include`: decides whether a folder on a NAS is backed up.

use clap::Args;
use hearth_kinds::backup::Item;
use http::Method;
use serde_json::json;

use super::{KINDS_PATH, load_safety, parse_item};
use crate::client::{Client, MERGE_PATCH};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;

/// Include a NAS folder in backups, or exclude it.
///
/// A folder whose path is on a NAS is only backed up if you include it. If apps or users can write to it, the backup
/// status is not green until you include or exclude it. Everything else is included, unless a target excludes it.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth backup include folder/films\n  hearth backup include folder/films --undo"
)]
pub(super) struct Include {
    /// The folder, as folder/NAME.
    #[arg(value_name = "ITEM", value_parser = parse_item)]
    item: Item,
    /// Exclude the folder instead. Its existing backups are kept.
    #[arg(long)]
    undo: bool,
}

pub(super) async fn run(Include { item, undo }: Include, client: &Client, out: &Output) -> Outcome {
    let (safety, item_name) = (load_safety(client).await?, item.to_string());
    let Some(found) = safety.items.iter().find(|it| it.item == item_name) else {
        return Err(Failure::new(Exit::NotFound, format!("there is no {item}"))
            .hint("`hearth backup status` lists the items"));
    };
    out.add_fields(json!({ "item": item_name }));
    match (&item, found.is_requested) {
        (Item::Folder { namespace, name }, Some(_)) => {
            save_choice(namespace, name, !undo, client, out).await?
        }
        _ if undo => {
            return Err(Failure::usage(format!("{item} is not an existing folder on a NAS"))
                .hint("to exclude it, add it to spec.exclude in each backup target"));
        }
        _ => out.line(&format!("{item} is already included, unless a target excludes it")),
    }
    Ok(Exit::Done)
}

pub(super) async fn save_choice(
    namespace: &str,
    name: &str,
    is_included: bool,
    client: &Client,
    out: &Output,
) -> Result<(), Failure> {
    let path = format!("{KINDS_PATH}/namespaces/{namespace}/folders/{name}");
    client.send(Method::PATCH, &path, MERGE_PATCH, &json!({ "spec": { "backUp": is_included } })).await?;
    let item = Item::Folder { namespace: namespace.to_owned(), name: name.to_owned() };
    let effect = if is_included { "included in backups" } else { "excluded from backups" };
    out.line(&format!("{item} is now {effect}"));
    Ok(())
}

/// The commands that decide whether an item is backed up.
pub(super) fn describe_choices(item: &str) -> String {
    format!("back it up with `hearth backup include {item}`, or add --undo to exclude it")
}
