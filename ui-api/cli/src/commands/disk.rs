//! `hearth disk`: what takes up the space on the server's disk, and the commands for further disks.

use clap::{Args, Subcommand};
use hearth_agent::disk::{DataDisks, MissingDisk};
use hearth_api::endpoints::diagnose::ShowDiskUsage;
use hearth_api::endpoints::storage::ListDiskUses;
use hearth_api::machines::NodeQuery;
use hearth_api::usage::{Item, ItemKind};
use hearth_meta::quantity::format_size;
use hearth_meta::{ObjectRef, Summary};
use hearth_server::config::{Config, ServeOptions};

use super::json_flag::OutputFormat;
use crate::client::{ApiObject, Client};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::output::table::Table;
use crate::resource::{Target, parse_one};
use crate::wait::{self, Goal};

mod add;
mod check;
mod folders;
mod follow;
mod list;
mod network;
mod spin_down;

pub(super) use add::erase_for_backups;
pub(super) use network::approve_new_disks;

/// Show disk usage, manage disks, and move data between them.
#[derive(Debug, Args)]
#[command(
    args_conflicts_with_subcommands = true,
    after_help = "Examples:\n  hearth disk\n  hearth disk erase tank /dev/sdb\n  hearth disk move folder/photos tank"
)]
pub(crate) struct Disk {
    #[command(subcommand)]
    command: Option<DiskCommand>,
    #[command(flatten)]
    machine: OnMachine,
    /// Output format.
    #[arg(short, long, value_name = "json", hide_possible_values = true)]
    output: Option<OutputFormat>,
}

#[derive(Debug, Subcommand)]
enum DiskCommand {
    /// List the configured disks and the connected drives.
    List(OnMachine),
    Add(add::Add),
    Find(network::Find),
    Password(network::Password),
    Erase(add::Erase),
    Pool(add::Pool),
    Replace(add::Replace),
    Folder(folders::NewFolder),
    Mkdir(folders::Mkdir),
    Move(folders::Move),
    SpinDown(spin_down::SpinDown),
    Check(check::Check),
    /// Unmount a disk so that it can be unplugged.
    ///
    /// Apps that use the disk are unavailable until it is mounted again.
    Eject(DiskName),
    /// Mount an ejected, locked or new disk.
    ///
    /// Prompts for an approval, passphrase or recovery key if needed.
    Mount(DiskName),
}

#[derive(Debug, Args)]
struct OnMachine {
    /// Name of the machine [default: main].
    #[arg(long, value_name = "MACHINE")]
    node: Option<String>,
}

impl OnMachine {
    fn of(object: &ApiObject) -> Self {
        Self { node: object.label(hearth_meta::labels::NODE).map(str::to_owned) }
    }

    fn query(&self) -> NodeQuery {
        NodeQuery { node: self.node.clone() }
    }

    /// For a command in a hint.
    fn flag(&self) -> String {
        self.node.as_ref().map(|node| format!(" --node {node}")).unwrap_or_default()
    }
}

#[derive(Debug, Args)]
struct DiskName {
    /// Name of the disk, as NAME or disk/NAME.
    #[arg(value_name = "NAME")]
    name: String,
}

impl DiskName {
    fn name(&self) -> Result<&str, Failure> {
        let name = self.name.strip_prefix("disk/").unwrap_or(&self.name);
        let hint = "the first argument is the disk's name, such as tank";
        hearth_meta::name::check_dns_label(name)
            .map(|()| name)
            .map_err(|problem| Failure::usage(problem).hint(hint))
    }

    fn target(&self, client: &Client) -> Result<Target, Failure> {
        parse_one(&[format!("disk/{}", self.name()?)], client.namespace())
    }
}

pub(crate) async fn run(args: Disk, client: &Client, out: &Output) -> Outcome {
    match args.command {
        None => show_usage(args.output, &args.machine, client, out).await,
        Some(DiskCommand::List(machine)) => list::run(&machine, client, out).await,
        Some(DiskCommand::Add(args)) => add::add(args, client, out).await,
        Some(DiskCommand::Find(args)) => network::find(args, client, out).await,
        Some(DiskCommand::Password(args)) => network::change_password(args, client, out).await,
        Some(DiskCommand::Erase(args)) => add::erase(args, client, out).await,
        Some(DiskCommand::Pool(args)) => add::pool(args, client, out).await,
        Some(DiskCommand::Replace(args)) => add::replace(args, client, out).await,
        Some(DiskCommand::Folder(args)) => folders::create_folder(args, client, out).await,
        Some(DiskCommand::Mkdir(args)) => folders::create_subfolder(args, client, out).await,
        Some(DiskCommand::Move(args)) => folders::move_files(args, client, out).await,
        Some(DiskCommand::Check(args)) => check::run(args, client, out).await,
        Some(DiskCommand::SpinDown(args)) => spin_down::set(args, client, out).await,
        Some(DiskCommand::Eject(disk)) => eject(&disk, client, out).await,
        Some(DiskCommand::Mount(disk)) => follow::mount(&disk, client, out).await,
    }
}

/// Says what is unavailable without a Disk; `None` if nothing depends on it.
pub(super) async fn describe_dependents(disk: &Target, client: &Client) -> Result<Option<String>, Failure> {
    let uses = client.call(ListDiskUses {}).await?.items;
    let found = uses.iter().find(|it| it.disk == disk.name);
    Ok(found.map(|it| format!("{disk}: {} will be unavailable", join_names(&it.dependents))))
}

fn join_names(objects: &[ObjectRef]) -> String {
    let name = |it: &ObjectRef| match it.namespace.as_deref().filter(|it| *it != hearth_kinds::HOUSEHOLD) {
        Some(owner) => format!("{}/{} ({owner})", it.kind.to_lowercase(), it.name),
        None => format!("{}/{}", it.kind.to_lowercase(), it.name),
    };
    Vec::from_iter(objects.iter().map(name)).join(", ")
}

async fn eject(disk: &DiskName, client: &Client, out: &Output) -> Outcome {
    let target = disk.target(client)?;
    let spec = client.get_as::<hearth_kinds::Disk>(&target).await?.spec;
    if let Some(effect) = describe_dependents(&target, client).await? {
        out.note(&format!("{effect} until you run `hearth disk mount {}`", target.name));
    }
    client.patch(&target, &serde_json::json!({ "spec": { "ejected": true } })).await?;
    let (goal, timeout) = (Goal::Summary(Summary::Ready), client.wait_timeout(wait::DEFAULT_TIMEOUT));
    let exit = wait::wait_for_all(client, out, std::slice::from_ref(&target), &goal, timeout).await?;
    if exit == Exit::Done {
        let next = if spec.is_network() {
            "Hearth no longer uses this share"
        } else if spec.combine.is_empty() {
            "you can safely unplug it"
        } else {
            "eject each disk in the pool before you unplug it"
        };
        out.record(&target, "ejected");
        out.line(&format!("{target} is ejected; {next}"));
    }
    Ok(exit)
}

async fn show_usage(
    output: Option<OutputFormat>,
    machine: &OnMachine,
    client: &Client,
    out: &Output,
) -> Outcome {
    let response = client.call_raw(ShowDiskUsage { query: machine.query() }).await?;
    if output.is_some() {
        out.json(&response.json);
        return Ok(Exit::Done);
    }
    let usage = response.parse()?;
    if let Some(disk) = usage.capacity {
        out.line(&format!("{} free of {}", format_size(disk.free_bytes), format_size(disk.total_bytes)));
    }
    let mut table = Table::new(&["SIZE", "FILES", "KIND", "NAME"]);
    for item in &usage.items {
        let at_least = if item.is_partial { "over " } else { "" };
        let name = Vec::from_iter(item.namespace.iter().chain([&item.name]).cloned()).join("/");
        let name = item.disk.as_ref().map_or(name.clone(), |disk| format!("{name} (on disk {disk})"));
        let bytes = format!("{at_least}{}", format_size(item.bytes));
        table.push(vec![bytes, item.files.to_string(), words(item).0.to_owned(), name]);
    }
    table.push(vec![
        format_size(usage.other_bytes),
        "-".into(),
        "other".into(),
        "system, images and Hearth".into(),
    ]);
    table.lines(out).iter().for_each(|line| out.line(line));
    if usage.bytes_by_namespace.len() > 1 {
        let sums = usage
            .bytes_by_namespace
            .iter()
            .map(|(namespace, bytes)| format!("{namespace} {}", format_size(*bytes)));
        out.line(&format!("\nBy user: {}", Vec::from_iter(sums).join(", ")));
    }
    if usage.freeable_bytes > 0 {
        out.note(&format!(
            "{} is used by snapshots, backup copies and removed apps",
            format_size(usage.freeable_bytes)
        ));
    }
    let mut explained = Vec::new();
    for item in usage.items.iter().filter(|item| item.namespace.is_some()) {
        if !explained.contains(&item.kind) {
            explained.push(item.kind);
            let (kind, remedy) = words(item);
            out.note(&format!("to free up space ({kind}): {remedy}"));
        }
    }
    Ok(Exit::Done)
}

/// The name of an item's kind, and how to free such space.
fn words(item: &Item) -> (&'static str, &'static str) {
    match item.kind {
        ItemKind::AppData => ("app data", "delete files in the app, or run `hearth uninstall NAME --data`"),
        ItemKind::Snapshots => ("snapshots", "`hearth get snapshots -A`, then `hearth delete snapshot/NAME`"),
        ItemKind::RemovedApp => ("removed app", "choose Delete data under Removed apps in the App Store"),
        ItemKind::BackupCopy => ("backup copy", "the next backup removes it if the disk is low on space"),
        ItemKind::Folder => ("folder", "delete files from its share, and empty the recycle bin"),
    }
}

/// The disk of this machine's data directory, if it is not mounted. That explains why no server answers.
pub(crate) fn find_missing() -> Option<MissingDisk> {
    DataDisks::default().find_missing(&Config::resolve(ServeOptions::default()).ok()?.data_dir)
}
