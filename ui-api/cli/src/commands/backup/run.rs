//! `hearth backup now` and `restore`: create a Backup or a Restore, and follow it to its end.

use std::time::Duration;

use clap::Args;
use hearth_kinds::backup::{Item, ItemPhase, ItemStatus, Run};
use hearth_kinds::restore::ChangedFiles;
use hearth_kinds::{BackupSpec, BackupTargetSpec, RestoreSpec};
use hearth_meta::{CommonStatus, Reason};
use http::Method;
use serde_json::{Value, json};

use super::add::{PlaceOptions, Tested, wait_until_tested};
use super::{KINDS_PATH, TargetChoice, key, parse_item, show, size};
use crate::client::{Client, JSON, parse_answer};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, prompt};

const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// The name of a target that a restore adds.
const ADDED_TARGET: &str = "restored";

/// Make a backup now, and wait until it is complete. Each app with State stops for a moment.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth backup now\n  hearth backup now app/immich folder/photos")]
pub(super) struct Now {
    /// Only these items [default: everything].
    #[arg(value_name = "ITEM", value_parser = parse_item)]
    items: Vec<Item>,
    /// First remove the damaged parts of the backups, and then send their files again.
    #[arg(long, conflicts_with = "items")]
    repair: bool,
    #[command(flatten)]
    target: TargetChoice,
    /// Return at once.
    #[arg(long)]
    no_wait: bool,
}

/// Restore files, a folder, an app or the whole home from a backup.
///
/// Files that were added since stay. An app returns to the State and the version of the backup; the State that this
/// replaces is kept for 7 days. With a location, such as --disk, the command first adds that target and asks for its key.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth backup restore folder/photos 2026/beach.jpg\n  hearth backup restore app/immich --backup usb-20261224-033000\n  hearth backup restore app/immich --as immich-old\n  hearth backup restore app/immich --test\n  sudo hearth backup restore home --disk 3f1c9a52-7b0e-4d6a-9c41-58e2d07a6b13"
)]
pub(super) struct Restore {
    /// What to restore: the name of an app, folder/NAME, folder/PERSON/files, or home.
    #[arg(value_name = "ITEM", value_parser = parse_item)]
    item: Item,
    /// Only these files or directories, as `hearth backup show` lists them.
    #[arg(value_name = "PATH")]
    paths: Vec<String>,
    /// Name of the backup [default: the newest one with the item].
    #[arg(long, value_name = "NAME")]
    backup: Option<String>,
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

pub(super) async fn back_up(args: Now, client: &Client, out: &Output) -> Outcome {
    let target = args.target.resolve(client).await?;
    let spec = BackupSpec {
        target: target.clone(),
        items: args.items.iter().map(Item::to_string).collect(),
        repair: args.repair,
    };
    start(("Backup", &format!("{target}-")), json!(spec), args.no_wait, client, out).await
}

pub(super) async fn restore(mut args: Restore, client: &Client, out: &Output) -> Outcome {
    let target = match args.place.spec(out).await? {
        Some(spec) => {
            let name = args.target.target.as_deref().unwrap_or(ADDED_TARGET);
            args.place
                .create(name, BackupTargetSpec { existing: true, suspend: true, ..spec }, client, out)
                .await?;
            if wait_until_tested(name, client, out).await? == Tested::NeedsKey {
                key::enter(name, client, out).await?;
            }
            name.to_owned()
        }
        None => args.target.resolve(client).await?,
    };
    let replaces_app =
        matches!(args.item, Item::App { .. }) && args.paths.is_empty() && args.copy.is_none() && !args.test;
    if !args.yes && !args.dry_run && (replaces_app || args.replace_changed) {
        let effect = match replaces_app {
            true => format!(
                "this returns {} to the backup, and keeps the State that it replaces for 7 days",
                args.item
            ),
            false => "this overwrites files that were changed after the backup".to_owned(),
        };
        prompt::confirm(&effect, "add --yes to confirm", out).await?;
    }
    let spec = RestoreSpec {
        target,
        backup: args.backup.filter(|name| name != "latest"),
        item: args.item.to_string(),
        paths: args.paths.iter().map(|path| path.trim_matches('/').to_owned()).collect(),
        r#as: args.copy,
        changed_files: if args.replace_changed { ChangedFiles::Replace } else { ChangedFiles::Keep },
        discard_database: args.discard_database,
        test: args.test,
        node: args.node,
    };
    if args.dry_run {
        return preview_restore(spec, replaces_app, client, out).await;
    }
    start(("Restore", "restore-"), json!(spec), args.no_wait, client, out).await
}

/// Lets the server check the Restore, and finds the backup that it would read.
async fn preview_restore(spec: RestoreSpec, replaces_app: bool, client: &Client, out: &Output) -> Outcome {
    let object = json!({ "apiVersion": "hearth.dev/v1", "kind": "Restore", "metadata": { "generateName": "restore-" }, "spec": spec });
    client.send(Method::POST, &format!("{KINDS_PATH}/restores?dryRun=All"), JSON, &object).await?;
    let backups = show::list_backups(&spec.target, client).await?;
    let backup = show::find_backup(&backups, spec.backup.as_deref().unwrap_or("latest"), Some(&spec.item))?;
    out.add_fields(json!({ "spec": spec, "backup": backup.name, "time": backup.time }));
    let effect = match spec.changed_files {
        _ if replaces_app => "its present State would be kept for 7 days",
        ChangedFiles::Replace => "files that were changed since would be overwritten",
        ChangedFiles::Keep => "files that were changed since would be kept",
    };
    out.line(&format!("{} would be restored from {}; {effect} (dry run)", spec.item, backup.name));
    Ok(Exit::Done)
}

async fn start(
    (kind, prefix): (&str, &str),
    spec: Value,
    no_wait: bool,
    client: &Client,
    out: &Output,
) -> Outcome {
    let object = json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": { "generateName": prefix }, "spec": spec });
    let kind = kind.to_lowercase();
    let created = client.send(Method::POST, &format!("{KINDS_PATH}/{kind}s"), JSON, &object).await?;
    let name = created["metadata"]["name"].as_str().unwrap_or_default();
    out.note(&format!(
        "started {kind}/{name}; it goes on without this command, and `hearth delete {kind}/{name}` cancels it"
    ));
    out.add_fields(json!({ "kind": created["kind"], "name": name }));
    if no_wait {
        return Ok(Exit::Done);
    }
    follow_run(&kind, name, client, out, |status| out.add_fields(json!({ "status": status }))).await?
}

/// Prints each item as it ends, and returns the outcome of the run. It fails if the server cannot be asked.
pub(in crate::commands) async fn follow_run(
    kind: &str,
    name: &str,
    client: &Client,
    out: &Output,
    on_status: impl Fn(&Value),
) -> Result<Outcome, Failure> {
    let (mut reported, mut last_message) = (0, None);
    loop {
        let status = client.get(&format!("{KINDS_PATH}/{kind}s/{name}")).await?["status"].take();
        on_status(&status);
        let (run, common) = if status.is_null() {
            Default::default()
        } else {
            (parse_answer::<Run>(&status)?, parse_answer::<CommonStatus>(&status)?)
        };
        for item in run.items.iter().skip(reported).take_while(|item| item.phase.is_finished()) {
            out.line(&describe(item));
            reported += 1;
        }
        if run.is_finished() {
            return Ok(conclude(&run, kind, name, out));
        }
        let is_waiting = !matches!(common.reason, None | Some(Reason::Applying));
        if let Some(message) =
            common.message.filter(|message| is_waiting && last_message.as_ref() != Some(message))
        {
            out.note(last_message.insert(message));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn describe(item: &ItemStatus) -> String {
    let bytes = item.bytes.and_then(|bytes| u64::try_from(bytes).ok()).map(size);
    let stopped = item.stopped_milliseconds.map(|time| format!("stopped for {:.1} s", time as f64 / 1000.0));
    let (result, facts) = match item.phase {
        ItemPhase::Failed => ("failed", vec![item.message.clone()]),
        ItemPhase::NotStarted => ("restored, not started", vec![item.message.clone()]),
        _ => ("done", vec![bytes, stopped, item.message.clone()]),
    };
    let facts = String::from_iter(facts.into_iter().flatten().map(|fact| format!("; {fact}")));
    format!("{}: {result}{facts}", item.item)
}

fn conclude(run: &Run, kind: &str, name: &str, out: &Output) -> Outcome {
    let of_items =
        run.items.iter().flat_map(|item| item.left_out.iter().map(move |it| format!("{}: {it}", item.item)));
    run.left_out.iter().cloned().chain(of_items).for_each(|what| out.note(&format!("left out {what}")));
    run.warning.iter().for_each(|warning| out.note(&format!("warning: {warning}")));
    let problem = match (run.problem(), run.items.iter().find(|item| item.phase == ItemPhase::NotStarted)) {
        (Some(problem), _) => format!("the {kind} failed: {problem}"),
        (None, Some(item)) => format!("{} was restored, but has not started", item.item),
        (None, None) => return Ok(Exit::Done),
    };
    Err(Failure::new(Exit::Unhealthy, problem).hint(format!("see `hearth describe {kind}/{name}`")))
}
