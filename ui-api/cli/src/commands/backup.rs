//! `hearth backup`: sets up targets, makes backups and restores from them.

use clap::{Args, Subcommand};
use hearth_kinds::BackupTarget;
use hearth_kinds::backup::Item;

use crate::client::Client;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::resource::{Target, is_bare_name};

mod accept;
mod add;
mod checklist;
mod discard;
mod drive;
mod include;
mod key;
mod lost_disk;
mod nas_question;
mod restore;
mod restore_space;
mod run;
mod show;
mod space;
mod status;

pub(super) use nas_question::WritableFolders;
pub(super) use run::follow_run;
pub(super) use status::{Placement, last_backup, load_safety, print_safety};

const KINDS_PATH: &str = "/apis/hearth.dev/v1";
/// Reading a large repository for the first time takes minutes.
pub(super) const TARGET_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(600);

/// Back up and restore apps, files and users.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth backup disks\n  hearth backup add usb --disk 3f1c9a52-7b0e-4d6a-9c41-58e2d07a6b13\n  hearth backup now\n  hearth backup status\n  hearth backup show\n  hearth backup restore app/immich\n  hearth backup restore folder/photos 2026/beach.jpg"
)]
pub(super) struct Backup {
    #[command(subcommand)]
    command: BackupCommand,
}

#[derive(Debug, Subcommand)]
enum BackupCommand {
    /// List the disks that can be used for backups.
    Disks,
    Add(add::Add),
    Key(key::Key),
    Now(run::Now),
    /// Show whether each app and folder is safely backed up.
    Status,
    Include(include::Include),
    Accept(accept::Accept),
    Show(show::Show),
    Restore(restore::Restore),
    Discard(discard::Discard),
    Checklist(checklist::Checklist),
    SkipRestore(restore::SkipRestore),
    Offer(space::Offer),
    Code(space::Code),
}

pub(super) async fn run(args: Backup, client: Client, out: &Output) -> Outcome {
    let patient = |client: Client| client.with_minimum_timeout(TARGET_TIMEOUT);
    match args.command {
        BackupCommand::Disks => drive::list(&client, out).await,
        BackupCommand::Add(args) => add::run(args, &patient(client), out).await,
        BackupCommand::Key(args) => key::run(args, &patient(client), out).await,
        BackupCommand::Offer(args) => space::offer(args, &client, out).await,
        BackupCommand::Code(args) => space::code(args, &client, out).await,
        BackupCommand::Now(args) => run::back_up(args, &client, out).await,
        BackupCommand::Status => status::run(&client, out).await,
        BackupCommand::Include(args) => include::run(args, &client, out).await,
        BackupCommand::Accept(args) => accept::run(args, &client, out).await,
        BackupCommand::Show(args) => show::run(args, &patient(client), out).await,
        BackupCommand::Restore(args) => restore::run(args, &patient(client), out).await,
        BackupCommand::Discard(args) => discard::run(args, &client, out).await,
        BackupCommand::Checklist(args) => checklist::run(args, &client, out).await,
        BackupCommand::SkipRestore(args) => restore::skip(args, &client, out).await,
    }
}

#[derive(Debug, Args)]
struct TargetChoice {
    /// Backup target to use; only needed if there are several.
    #[arg(long, value_name = "NAME")]
    target: Option<String>,
}

impl TargetChoice {
    async fn resolve(&self, client: &Client) -> Result<String, Failure> {
        let names = Vec::from_iter(
            client.list_as::<BackupTarget>().await?.into_iter().filter_map(|target| target.metadata.name),
        );
        let choices = format!("choose one with --target: {}", names.join(", "));
        match (&self.target, names.as_slice()) {
            (_, []) => Err(Failure::new(Exit::NotFound, "there is no backup target")
                .hint("add one with `hearth backup add`")),
            (Some(name), _) if names.contains(name) => Ok(name.clone()),
            (Some(name), _) => {
                Err(Failure::new(Exit::NotFound, format!("there is no backup target {name}")).hint(choices))
            }
            (None, [only]) => Ok(only.clone()),
            (None, _) => Err(Failure::usage("there are several backup targets").hint(choices)),
        }
    }
}

/// Also accepts the bare name of an app.
fn parse_item(word: &str) -> Result<Item, String> {
    word.parse().or_else(|error| if is_bare_name(word) { format!("app/{word}").parse() } else { Err(error) })
}

/// The name of an App or a Folder in backups.
pub(super) fn item_of(target: &Target) -> Option<Item> {
    format!("{}/{}/{}", target.kind.kind.to_lowercase(), target.namespace.as_ref()?, target.name).parse().ok()
}

/// Reads megabits per second.
fn parse_kilobits(word: &str) -> Result<i32, String> {
    let megabits = word.parse::<f64>().ok().filter(|megabits| (0.1..=100_000.0).contains(megabits));
    megabits
        .map(|megabits| (megabits * 1000.0).round() as i32)
        .ok_or_else(|| "must be a number of megabits per second from 0.1 to 100000, without a unit".into())
}
