//! `hearth disk`: what takes up the space on the server's disk, and how to free it.

use clap::{Args, ValueEnum};
use hearth_agent::disk::{DataDisks, MissingDisk};
use hearth_api::usage::{DiskUsage, Item, ItemKind};
use hearth_server::config::{Config, ServeOptions};
use hearth_server::diagnose::disk_usage::PATH;

use crate::client::{Client, parse_answer};
use crate::exit::{Exit, Outcome};
use crate::output::Output;
use crate::output::table::Table;
use crate::wait::progress;

/// Show what takes up the space on the server's disk, largest first.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth disk\n  hearth disk -o json")]
pub(crate) struct Disk {
    /// Output format.
    #[arg(short, long, value_name = "json", hide_possible_values = true)]
    output: Option<OutputFormat>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum OutputFormat {
    Json,
}

pub(crate) async fn run(args: Disk, client: &Client, out: &Output) -> Outcome {
    let response = client.get(PATH).await?;
    if args.output.is_some() {
        out.json(&response);
        return Ok(Exit::Done);
    }
    let usage: DiskUsage = parse_answer(&response)?;
    if let Some(disk) = usage.capacity {
        out.line(&format!("{} free of {}", size(disk.free_bytes), size(disk.total_bytes)));
    }
    let mut table = Table::new(&["SIZE", "FILES", "KIND", "NAME"]);
    for item in &usage.items {
        let at_least = if item.is_partial { "over " } else { "" };
        let name = Vec::from_iter(item.namespace.iter().chain([&item.name]).cloned()).join("/");
        let bytes = format!("{at_least}{}", size(item.bytes));
        table.push(vec![bytes, item.files.to_string(), words(item).0.to_owned(), name]);
    }
    table.push(vec![size(usage.other_bytes), "-".into(), "other".into(), "system, images and Hearth".into()]);
    table.lines(out).iter().for_each(|line| out.line(line));
    if usage.bytes_by_namespace.len() > 1 {
        let sums =
            usage.bytes_by_namespace.iter().map(|(namespace, bytes)| format!("{namespace} {}", size(*bytes)));
        out.line(&format!("\nBy person: {}", Vec::from_iter(sums).join(", ")));
    }
    if usage.freeable_bytes > 0 {
        out.note(&format!("{} are in snapshots, copies and removed apps", size(usage.freeable_bytes)));
    }
    let mut explained = Vec::new();
    for item in usage.items.iter().filter(|item| item.namespace.is_some()) {
        if !explained.contains(&item.kind) {
            explained.push(item.kind);
            let (kind, remedy) = words(item);
            out.note(&format!("to free {kind}: {remedy}"));
        }
    }
    Ok(Exit::Done)
}

/// The name of an item's kind, and how to free such space.
fn words(item: &Item) -> (&'static str, &'static str) {
    match item.kind {
        ItemKind::AppData => ("app data", "delete files in the app, or `hearth uninstall NAME --data`"),
        ItemKind::Snapshots => ("snapshots", "`hearth get snapshots -A`, then `hearth delete snapshot/NAME`"),
        ItemKind::RemovedApp => {
            ("removed app", "`hearth recover adopt app/NAMESPACE/NAME`, then `hearth uninstall NAME --data`")
        }
        ItemKind::BackupCopy => ("backup copy", "the next backup removes it if the disk is short of space"),
        ItemKind::Folder => ("folder", "delete files in its share, also those in its recycle bin"),
    }
}

pub(super) fn size(bytes: u64) -> String {
    progress::bytes(i64::try_from(bytes).unwrap_or(i64::MAX))
}

/// The disk of this machine's data directory, if it is not mounted. That explains why no server answers.
pub(crate) fn find_missing() -> Option<MissingDisk> {
    DataDisks::default().find_missing(&Config::resolve(ServeOptions::default()).ok()?.data_dir)
}
