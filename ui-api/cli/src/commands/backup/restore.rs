//! `hearth backup restore` and `give-up`. The server chooses the backup, and the Restore names exactly that choice.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt as _;

use clap::Args;
use hearth_api::backups::RestoreChoice;
use hearth_kinds::backup::Item;
use hearth_kinds::restore::{ChangedFiles, LostDisk, lossy_name};
use hearth_kinds::{BackupTargetSpec, RestoreSpec};
use hearth_meta::labels::AWAITS_FILES;
use http::Method;
use serde_json::json;

use super::add::{PlaceOptions, Tested, wait_until_tested};
use super::run::{follow, start};
use super::{KINDS_PATH, TargetChoice, checklist, key, lost_disk, parse_item, show};
use crate::client::{Client, JSON, MERGE_PATCH};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, prompt};

/// The name of a target that a restore adds.
const ADDED_TARGET: &str = "restored";

/// Restore files, a folder, an app or the whole home from a backup.
///
/// Files that were added since stay. An app returns to the State and the version of the backup; the State that this
/// replaces is kept for 7 days. With a location, such as --disk, the command first adds that target and asks for its key.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth backup restore folder/photos 2026/beach.jpg\n  hearth backup restore app/immich --backup usb-20261224-033000\n  hearth backup restore app/immich --as immich-old\n  hearth backup restore app/immich --test\n  hearth backup restore home --lost-disk tank=spare\n  sudo hearth backup restore home --disk 3f1c9a52-7b0e-4d6a-9c41-58e2d07a6b13"
)]
pub(super) struct Restore {
    /// What to restore: the name of an app, folder/NAME, folder/PERSON/files, or home.
    #[arg(value_name = "ITEM", value_parser = parse_item)]
    item: Item,
    /// Only these files or directories, as `hearth backup show` lists them.
    #[arg(value_name = "PATH")]
    paths: Vec<OsString>,
    /// Name of the backup [default: the newest good one of this installation with the item].
    #[arg(long, value_name = "NAME")]
    backup: Option<String>,
    /// Only a backup of this installation, as `hearth backup show` lists it.
    #[arg(long, value_name = "ID")]
    installation: Option<String>,
    /// Remove this disk, which is lost. What was on it goes to the disk after `=`, or else to the system's disk.
    #[arg(long, value_name = "DISK[=DISK]", value_parser = lost_disk::parse)]
    lost_disk: Vec<LostDisk>,
    /// Restore an app beside the original under this name, without internet, grants and Files.
    #[arg(long = "as", value_name = "NAME")]
    copy: Option<String>,
    /// Only test it: read back a share of the repository, start a copy of the app and remove that again.
    #[arg(long)]
    test: bool,
    /// Restore it on this machine instead of its own, such as after that was lost.
    #[arg(long, value_name = "MACHINE")]
    node: Option<String>,
    /// Replace files that were changed since, instead of keeping them beside the restored ones.
    #[arg(long)]
    replace_changed: bool,
    /// Go on even if the present data of the app's shared database cannot be saved. It is then lost.
    #[arg(long, conflicts_with_all = ["paths", "copy", "test"])]
    discard_database: bool,
    /// Only show the backup that would be used and what it replaces; change nothing.
    #[arg(long, conflicts_with = "location")]
    dry_run: bool,
    /// Do not ask for confirmation.
    #[arg(long)]
    yes: bool,
    /// Return at once.
    #[arg(long)]
    no_wait: bool,
    #[command(flatten)]
    target: TargetChoice,
    #[command(flatten, next_help_heading = "Location, for a new machine")]
    place: PlaceOptions,
}

/// Stop waiting for the files of a folder or an app, so that it is backed up as it is.
///
/// After a failed restore or a lost disk, Hearth does not back it up without its files. No backup is deleted now, but
/// the old ones expire as usual.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth backup give-up folder/films")]
pub(super) struct GiveUp {
    /// The name of an app, folder/NAME or folder/PERSON/files.
    #[arg(value_name = "ITEM", value_parser = parse_item)]
    item: Item,
}

pub(super) async fn give_up(GiveUp { item }: GiveUp, client: &Client, out: &Output) -> Outcome {
    let path = match &item {
        Item::Home => return Err(Failure::usage("only a folder or an app waits for its files")),
        Item::Folder { namespace, name } => format!("{KINDS_PATH}/namespaces/{namespace}/folders/{name}"),
        Item::App { namespace, name } => format!("{KINDS_PATH}/namespaces/{namespace}/apps/{name}"),
    };
    let change = json!({ "metadata": { "annotations": { AWAITS_FILES: "false" } } });
    client.send(Method::PATCH, &path, MERGE_PATCH, &change).await?;
    out.add_fields(json!({ "item": item.to_string() }));
    out.line(&format!("{item} is backed up as it is from now on"));
    Ok(Exit::Done)
}

pub(super) async fn run(mut args: Restore, client: &Client, out: &Output) -> Outcome {
    let mut spec = RestoreSpec {
        target: find_target(&mut args, client, out).await?,
        backup: args.backup.take().filter(|name| name != "latest"),
        installation: args.installation.take(),
        snapshots: Vec::new(),
        item: args.item.to_string(),
        paths: args
            .paths
            .iter()
            .map(|path| lossy_name(path.as_bytes()).trim_matches('/').to_owned())
            .collect(),
        r#as: args.copy.take(),
        changed_files: if args.replace_changed { ChangedFiles::Replace } else { ChangedFiles::Keep },
        discard_database: args.discard_database,
        test: args.test,
        node: args.node.take(),
        lost_disks: std::mem::take(&mut args.lost_disk),
    };
    let object = json!({ "apiVersion": "hearth.dev/v1", "kind": "Restore", "metadata": { "generateName": "restore-" }, "spec": spec });
    client.send(Method::POST, &format!("{KINDS_PATH}/restores?dryRun=All"), JSON, &object).await?;
    if !args.dry_run
        && let Some(name) = lost_disk::continue_waiting(&spec, client, out).await?
    {
        let outcome = follow(("Restore", &name), args.no_wait, client, out).await;
        return conclude(outcome, &spec, args.no_wait, client, out).await;
    }
    let replaces_app =
        matches!(args.item, Item::App { .. }) && spec.paths.is_empty() && spec.r#as.is_none() && !spec.test;
    let may_ask = !args.yes && (replaces_app || args.replace_changed || prompt::is_interactive(out));
    // Otherwise the result names the choice, and the target need not be read twice.
    if may_ask || args.dry_run || args.no_wait {
        spec.snapshots = show_choice(&args, &spec, replaces_app, client, out).await?;
    }
    if args.dry_run {
        out.add_fields(json!({ "spec": spec }));
        return Ok(Exit::Done);
    }
    let outcome = start(("Restore", "restore-"), json!(spec), args.no_wait, client, out).await;
    conclude(outcome, &spec, args.no_wait, client, out).await
}

/// The restore of a whole server ends with its checklist, also if some items have failed.
async fn conclude(
    outcome: Outcome,
    spec: &RestoreSpec,
    no_wait: bool,
    client: &Client,
    out: &Output,
) -> Outcome {
    if spec.is_whole_home() && !no_wait {
        checklist::show_after_restore(client, out).await;
    }
    outcome
}

/// Says what would be restored, asks where that is due, and returns the snapshots.
async fn show_choice(
    args: &Restore,
    spec: &RestoreSpec,
    replaces_app: bool,
    client: &Client,
    out: &Output,
) -> Result<Vec<String>, Failure> {
    let choice = show::load_choice(spec, client).await?;
    let first =
        &choice.items.first().ok_or_else(|| Failure::new(Exit::Bug, "the server chose no backup"))?.source;
    let snapshots = choice.items.iter().map(|it| it.snapshot.clone()).collect();
    out.add_fields(json!({ "backup": first.backup, "time": first.time, "choice": choice }));
    note_choice(&choice, out);
    if args.dry_run {
        let effect = match spec.changed_files {
            _ if replaces_app => "its present State would be kept for 7 days",
            ChangedFiles::Replace => "files that were changed since would be overwritten",
            ChangedFiles::Keep => "files that were changed since would be kept",
        };
        out.line(&format!("{} would be restored from {first}; {effect} (dry run)", spec.item));
        return Ok(snapshots);
    }
    // A whole home usually comes from another machine, and a script has always been able to add files without --yes.
    let is_surprise = !first.is_own && args.item != Item::Home && spec.installation.is_none();
    let effect = match (replaces_app, args.replace_changed) {
        (true, _) => Some(format!(
            "this returns {} to {first}, and keeps the State that it replaces for 7 days",
            spec.item
        )),
        (_, true) => Some(format!("this overwrites files that were changed after {first}")),
        _ => (is_surprise && prompt::is_interactive(out))
            .then(|| format!("this restores {} from {first}", spec.item)),
    };
    match effect.filter(|_| !args.yes) {
        Some(effect) => prompt::confirm(&effect, "add --yes to confirm", out).await?,
        None => out.note(&format!("restoring {} from {first}", spec.item)),
    }
    Ok(snapshots)
}

/// Names what is passed over, and the items of a home that come from another backup than the home itself.
pub(super) fn note_choice(choice: &RestoreChoice, out: &Output) {
    for it in &choice.items {
        if choice.items.first().is_some_and(|first| first.source.backup != it.source.backup) {
            out.note(&format!("if the home still had {}, it comes from {}", it.item, it.source));
        }
        it.source
            .passed_over
            .iter()
            .for_each(|newer| out.note(&format!("{}: passing over {newer}", it.item)));
    }
}

async fn find_target(args: &mut Restore, client: &Client, out: &Output) -> Result<String, Failure> {
    let Some(spec) = args.place.spec(out).await? else { return args.target.resolve(client).await };
    let name = args.target.target.as_deref().unwrap_or(ADDED_TARGET);
    args.place.create(name, BackupTargetSpec { existing: true, suspend: true, ..spec }, client, out).await?;
    if wait_until_tested(name, client, out).await? == Tested::NeedsKey {
        key::enter(name, client, out).await?;
    }
    Ok(name.to_owned())
}
