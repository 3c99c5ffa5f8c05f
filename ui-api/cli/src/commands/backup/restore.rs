//! `hearth backup restore` and `skip-restore`. The server chooses the backup, and the Restore names that choice.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt as _;

use clap::Args;
use hearth_api::backups::RestoreChoice;
use hearth_kinds::backup::Item;
use hearth_kinds::restore::{ChangedFiles, LostDisk, lossy_name};
use hearth_kinds::{BackupTargetSpec, RestoreSpec};
use hearth_meta::labels::{AWAITS_FILES, PACKAGE};
use http::Method;
use serde::Deserialize;
use serde_json::json;

use super::add::{PlaceOptions, Tested, wait_until_tested};
use super::run::{follow, start};
use super::{KINDS_PATH, TargetChoice, checklist, key, lost_disk, parse_item, restore_space, show};
use crate::client::{ApiObject, Client, JSON, MERGE_PATCH};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, prompt};

/// The name of a target that a restore adds.
const ADDED_TARGET: &str = "restored";

/// Restore files, a folder, an app or the entire server from a backup.
///
/// Files added since the backup are kept. An app's database, settings and version are rolled back to the backup, and
/// the replaced data is kept as a snapshot. If you pass a location such as --disk, the command first adds that target and
/// prompts for its recovery key.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth backup restore folder/photos 2026/beach.jpg\n  hearth backup restore app/immich --backup usb-20261224-033000\n  hearth backup restore app/immich --as immich-old\n  hearth backup restore app/immich --test\n  hearth backup restore home --lost-disk tank=spare\n  sudo hearth backup restore home --disk 3f1c9a52-7b0e-4d6a-9c41-58e2d07a6b13"
)]
pub(super) struct Restore {
    /// What to restore: an app name, folder/NAME, folder/USER/files, or `home` for the entire server.
    #[arg(value_name = "ITEM", value_parser = parse_item)]
    item: Item,
    /// Only restore these files or directories, as listed by `hearth backup show`.
    #[arg(value_name = "PATH")]
    paths: Vec<OsString>,
    /// Backup to restore from [default: this installation's latest good backup of the item].
    #[arg(long, value_name = "NAME")]
    backup: Option<String>,
    /// Only use backups from this installation, as listed by `hearth backup show`.
    #[arg(long, value_name = "ID")]
    installation: Option<String>,
    /// Remove this lost disk, and restore its data to the disk after `=` or to the system disk.
    #[arg(long, value_name = "DISK[=DISK]", value_parser = lost_disk::parse)]
    lost_disk: Vec<LostDisk>,
    /// Restore an app as a copy with this name. The copy has no internet access, no permissions and no data of class
    /// Files.
    #[arg(long = "as", value_name = "NAME")]
    copy: Option<String>,
    /// Run a restore test: verify a sample of the backup data, start a temporary copy of the app, then remove the copy.
    #[arg(long)]
    test: bool,
    /// Restore to a different machine, for example after the original one was lost.
    #[arg(long, value_name = "MACHINE")]
    node: Option<String>,
    /// Overwrite files changed since the backup, instead of keeping them next to the restored files.
    #[arg(long)]
    replace_changed: bool,
    /// Continue even if the app's shared database cannot be saved first. Its current data is then lost.
    #[arg(long, conflicts_with_all = ["paths", "copy", "test"])]
    discard_database: bool,
    /// Show which backup would be used, what would be replaced and whether there is enough space, without
    /// changing anything.
    #[arg(long, conflicts_with = "location")]
    dry_run: bool,
    /// Do not ask for confirmation.
    #[arg(long)]
    yes: bool,
    /// Do not wait for the restore to finish.
    #[arg(long)]
    no_wait: bool,
    #[command(flatten)]
    target: TargetChoice,
    #[command(flatten, next_help_heading = "Backup location (when restoring to a new machine)")]
    place: PlaceOptions,
}

/// Skip restoring a folder or an app, and resume its backups.
///
/// After a failed restore or a lost disk, Hearth pauses the item's backups and stops the apps that use it until its
/// files are back. This command resumes both with the item's current contents. Existing backups are kept, but expire as
/// usual.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth backup skip-restore folder/films")]
pub(super) struct SkipRestore {
    /// App name, folder/NAME or folder/USER/files.
    #[arg(value_name = "ITEM", value_parser = parse_item)]
    item: Item,
}

pub(super) async fn skip(SkipRestore { item }: SkipRestore, client: &Client, out: &Output) -> Outcome {
    let path = match &item {
        Item::Home => return Err(Failure::usage("only the restore of a folder or an app can be skipped")),
        Item::Folder { namespace, name } => format!("{KINDS_PATH}/namespaces/{namespace}/folders/{name}"),
        Item::App { namespace, name } => format!("{KINDS_PATH}/namespaces/{namespace}/apps/{name}"),
    };
    let change = json!({ "metadata": { "annotations": { AWAITS_FILES: "false" } } });
    client.send(Method::PATCH, &path, MERGE_PATCH, &change).await?;
    out.add_fields(json!({ "item": item.to_string() }));
    out.line(&format!("backups of {item} will resume with its current contents"));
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
    if replaces_app {
        let notes = load_restore_notes(&args.item, client).await;
        notes.iter().for_each(|note| out.note(note));
        out.add_fields(json!({ "notes": notes }));
    }
    // Otherwise the result names the choice, and the target need not be read twice.
    if may_ask || args.dry_run || args.no_wait {
        spec.snapshots = show_choice(&args, &spec, replaces_app, client, out).await?;
    }
    if args.dry_run {
        return Ok(Exit::Done);
    }
    let outcome = start(("Restore", "restore-"), json!(spec), args.no_wait, client, out).await;
    conclude(outcome, &spec, args.no_wait, client, out).await
}

/// What the app's package says about restoring it. A restore must also work if the app or its package doesn't exist.
async fn load_restore_notes(item: &Item, client: &Client) -> Vec<String> {
    let Item::App { namespace, name } = item else { return Vec::new() };
    let app = client.get(&format!("{KINDS_PATH}/namespaces/{namespace}/apps/{name}")).await;
    let app = app.map(ApiObject::from).unwrap_or_default();
    let package = client.get(&format!("{KINDS_PATH}/packages/{}", app.label(PACKAGE).unwrap_or(name))).await;
    let package = package.map(ApiObject::from).unwrap_or_default();
    Vec::deserialize(&package.spec()["restoreNotes"]).unwrap_or_default()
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
    let first = &choice
        .items
        .first()
        .ok_or_else(|| Failure::new(Exit::Bug, "the server did not select a backup"))?
        .source;
    let snapshots: Vec<String> = choice.items.iter().map(|it| it.snapshot.clone()).collect();
    out.add_fields(json!({ "backup": first.backup, "time": first.time, "choice": choice }));
    note_choice(&choice, out);
    if args.dry_run {
        let spec = &RestoreSpec { snapshots: snapshots.clone(), ..spec.clone() };
        out.add_fields(json!({ "spec": spec }));
        restore_space::check(spec, client, out).await?;
        let effect = match spec.changed_files {
            _ if replaces_app => "its current data would be kept as a snapshot",
            ChangedFiles::Replace => "files changed since the backup would be overwritten",
            ChangedFiles::Keep => "files changed since the backup would be kept",
        };
        out.line(&format!("{} would be restored from {first}; {effect} (dry run)", spec.item));
        return Ok(snapshots);
    }
    // A whole home usually comes from another machine, and a script has always been able to add files without --yes.
    let is_surprise = !first.is_own && args.item != Item::Home && spec.installation.is_none();
    let effect = match (replaces_app, args.replace_changed) {
        (true, _) => {
            Some(format!("this rolls {} back to {first}; the replaced data is kept as a snapshot", spec.item))
        }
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
            out.note(&format!(
                "if {} is part of the restored server, it will be restored from {}",
                it.item, it.source
            ));
        }
        it.source.passed_over.iter().for_each(|newer| out.note(&format!("{}: skipping {newer}", it.item)));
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
