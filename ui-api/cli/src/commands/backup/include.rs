//! `hearth backup include`: asks for backups of the files that were on another NAS already.

use clap::Args;
use hearth_kinds::backup::Item;
use http::Method;
use serde_json::json;

use super::{KINDS_PATH, load_safety, parse_item};
use crate::client::{Client, MERGE_PATCH};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;

/// Back up a folder whose files were on another NAS already.
///
/// Hearth leaves such a folder out until you ask. Everything else is included, unless a target excludes it.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth backup include folder/films\n  hearth backup include folder/films --undo"
)]
pub(super) struct Include {
    /// The folder, as folder/NAME.
    #[arg(value_name = "ITEM", value_parser = parse_item)]
    item: Item,
    /// Leave it out again. The backups that it has stay.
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
            let path = format!("{KINDS_PATH}/namespaces/{namespace}/folders/{name}");
            let change = json!({ "spec": { "backUp": (!undo).then_some(true) } });
            client.send(Method::PATCH, &path, MERGE_PATCH, &change).await?;
            let effect = if undo { "left out of the backups" } else { "backed up" };
            out.line(&format!("{item} is {effect} from now on"));
        }
        _ if undo => {
            return Err(Failure::usage(format!("{item} is no folder with a path on another NAS"))
                .hint("to leave it out, add it to spec.exclude of each backup target"));
        }
        _ => out.line(&format!("{item} is included already, unless a target excludes it")),
    }
    Ok(Exit::Done)
}
