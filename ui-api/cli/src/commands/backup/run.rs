//! `hearth backup now`, and following a Backup or a Restore to its end.

use std::time::Duration;

use clap::Args;
use hearth_kinds::BackupSpec;
use hearth_kinds::backup::{Item, ItemPhase, ItemStatus, Run};
use hearth_meta::quantity::format_size;
use hearth_meta::{Reason, duration};
use http::Method;
use serde_json::{Value, json};

use super::{KINDS_PATH, TargetChoice, lost_disk, parse_item, show};
use crate::client::{ApiObject, Client, JSON, parse_answer, parse_object};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, Style, paint};

const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Run a backup now and wait for it to finish.
///
/// Apps with a database or other state are stopped briefly, or frozen if you have run
/// `hearth set app/NAME backup.mode=Freeze`.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth backup now\n  hearth backup now app/immich folder/photos")]
pub(super) struct Now {
    /// Only back up these items [default: all].
    #[arg(value_name = "ITEM", value_parser = parse_item)]
    items: Vec<Item>,
    /// Remove damaged backup data first, then back up the affected files again.
    #[arg(long, conflicts_with = "items")]
    repair: bool,
    #[command(flatten)]
    target: TargetChoice,
    /// Do not wait for the backup to finish.
    #[arg(long)]
    no_wait: bool,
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

pub(super) async fn start(
    (kind, prefix): (&str, &str),
    spec: Value,
    no_wait: bool,
    client: &Client,
    out: &Output,
) -> Outcome {
    let object = json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": { "generateName": prefix }, "spec": spec });
    let word = kind.to_lowercase();
    let created =
        ApiObject::from(client.send(Method::POST, &format!("{KINDS_PATH}/{word}s"), JSON, &object).await?);
    let name = created.name();
    out.note(&format!(
        "started {word}/{name}; it continues if you exit this command, and you can cancel it with `hearth delete {word}/{name}`"
    ));
    follow((kind, name), no_wait, client, out).await
}

pub(super) async fn follow(
    (kind, name): (&str, &str),
    no_wait: bool,
    client: &Client,
    out: &Output,
) -> Outcome {
    out.add_fields(json!({ "kind": kind, "name": name }));
    if no_wait {
        return Ok(Exit::Done);
    }
    follow_run(&kind.to_lowercase(), name, client, out, |status| out.add_fields(json!({ "status": status })))
        .await?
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
        let object = ApiObject::from(client.get(&format!("{KINDS_PATH}/{kind}s/{name}")).await?);
        on_status(object.status());
        let (run, common) =
            (parse_answer::<Option<Run>>(object.status())?.unwrap_or_default(), object.common().clone());
        for item in run.items.iter().skip(reported).take_while(|item| item.phase.is_finished()) {
            out.line(&describe(item));
            let newer = item.source.iter().flat_map(|source| &source.passed_over);
            newer.for_each(|newer| out.note(&format!("{}: skipped {newer}", item.item)));
            item.warnings.iter().for_each(|warning| out.note(&format!("warning: {}: {warning}", item.item)));
            let verb = if kind == "restore" { "restored" } else { "backed up" };
            item.left_out.iter().for_each(|part| out.note(&format!("  not {verb}: {part}")));
            reported += 1;
        }
        if run.is_finished() {
            return Ok(conclude(&run, kind, name, out));
        }
        if object.is_observed() && common.reason == Some(Reason::RestoreNeedsDisk) {
            let problem = common.message.as_deref().unwrap_or_default();
            lost_disk::ask(&parse_object(&object)?, &run, problem, client, out).await?;
        }
        let is_waiting = !matches!(common.reason, None | Some(Reason::Applying | Reason::RestoreNeedsDisk));
        if let Some(message) =
            common.message.filter(|message| is_waiting && last_message.as_ref() != Some(message))
        {
            out.note(last_message.insert(message));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn describe(item: &ItemStatus) -> String {
    let bytes = item.bytes.and_then(|bytes| u64::try_from(bytes).ok()).map(format_size);
    let stopped = item.stopped_milliseconds.map(|time| format!("stopped for {:.1} s", time as f64 / 1000.0));
    let frozen = item.frozen_milliseconds.map(|time| format!("frozen for {:.2} s", time as f64 / 1000.0));
    let source = item.source.as_ref().map(|source| format!("from {source}"));
    let (result, facts) = match item.phase {
        ItemPhase::Failed => ("failed", vec![source, item.message.clone().map(String::from)]),
        ItemPhase::NotStarted => {
            ("restored, not started", vec![source, item.message.clone().map(String::from)])
        }
        _ => (
            "done",
            vec![
                bytes,
                show::describe_changes(item.changes),
                frozen,
                stopped,
                source,
                item.message.clone().map(String::from),
            ],
        ),
    };
    let facts = String::from_iter(facts.into_iter().flatten().map(|fact| format!("; {fact}")));
    format!("{}: {result}{facts}", item.item)
}

fn conclude(run: &Run, kind: &str, name: &str, out: &Output) -> Outcome {
    run.left_out.iter().for_each(|what| out.note(&format!("skipped {what}")));
    if let Some(kept) = run.kept_files.as_ref().map(super::discard::describe) {
        out.note(&format!("kept {kept}; to free that space, run `hearth backup discard {name}`"));
    }
    run.warning.iter().for_each(|warning| out.note(&format!("warning: {warning}")));
    let problem = match (run.problem(), run.items.iter().find(|item| item.phase == ItemPhase::NotStarted)) {
        (Some(problem), _) => format!("the {kind} failed: {problem}"),
        (None, Some(item)) => format!("{} was restored, but has not started", item.item),
        (None, None) => {
            out.line(&format!("{kind}/{name} {} {}", paint(Style::Success, out.symbol("✓")), summarize(run)));
            return Ok(Exit::Done);
        }
    };
    Err(Failure::new(Exit::Unhealthy, problem).hint(format!("see `hearth describe {kind}/{name}`")))
}

/// `Finished after 12s: 2 items, 95 MB`.
fn summarize(run: &Run) -> String {
    let times = run.started_at.as_ref().zip(run.finished_at.as_ref());
    let seconds = times.map(|(start, end)| end.0.duration_since(start.0).as_secs());
    let elapsed = seconds.map(|it| format!(" after {}", duration::format(it.max(0)))).unwrap_or_default();
    let bytes = run.items.iter().filter_map(|item| item.bytes).reduce(i64::saturating_add);
    let size = bytes.map(|bytes| format!(", {}", format_size(bytes.unsigned_abs()))).unwrap_or_default();
    let count = run.items.len();
    format!("Finished{elapsed}: {count} {}{size}", if count == 1 { "item" } else { "items" })
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::{Output, conclude};

    #[test]
    fn last_line_is_the_result() {
        let run = json!({
            "phase": "Succeeded", "startedAt": "2026-03-01T12:00:00Z", "finishedAt": "2026-03-01T12:00:12Z",
            "items": [
                { "item": "home", "phase": "Succeeded" },
                { "item": "app/notes", "phase": "Succeeded", "bytes": 95_000_000, "leftOut": ["cache"] },
            ],
        });
        let (out, captured) = Output::captured(None);
        assert!(conclude(&from_value(run).unwrap(), "backup", "usb-1", &out).is_ok());
        assert_eq!(captured.stdout(), "backup/usb-1 ✓ Finished after 12s: 2 items, 95 MB\n");
        assert_eq!(captured.stderr(), "");
    }
}
