//! `hearth describe`: all details of one object. The first line summarizes its state.

use clap::Args;
use hearth_kinds::App;
use hearth_meta::Timestamp;
use hearth_server::duration;
use serde_json::{Value, json};

use super::get::hide_details;
use super::{drift, events};
use crate::client::{Client, as_kind};
use crate::complete;
use crate::exit::{Exit, Outcome};
use crate::output::table::{Table, age};
use crate::output::{Causes, Output, Style, paint, placement, summary_word};
use crate::resource::{Target, kind_by_name, parse_one};
use crate::wait::last_output::read_excerpts;
use crate::wait::progress::progress_text;
use crate::wait::tree::load_tree;
use crate::wait::{current_summary, status_text};

const MAX_EVENTS: usize = 10;

/// Show the details of an object: state, dependents, differences and recent events.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth describe photos")]
pub(super) struct Describe {
    /// Name of an app, or any object as KIND/NAME.
    #[arg(required = true, value_name = "KIND/NAME", add = complete::objects())]
    object: Vec<String>,
}

pub(super) async fn run(args: Describe, client: &Client, out: &Output) -> Outcome {
    let target = parse_one(&args.object, client.namespace())?;
    let object = client.get_existing(&target).await?;
    if target.kind.kind == "Package" {
        if out.is_json() {
            out.answer(json!({ "object": object, "dependents": [], "events": [] }));
            return Ok(Exit::Done);
        }
        // It has no state, and its permissions are only requests.
        out.data(&hearth_charts::yaml::to_string(&object["spec"]));
        return Ok(Exit::Done);
    }
    let tree = load_tree(client, object).await?;
    if out.is_json() {
        let events = events::list_recent(&tree, MAX_EVENTS, client).await?;
        let object = hide_details(tree.object.clone(), false, false);
        out.answer(json!({ "object": object, "dependents": tree.to_json()["dependents"], "events": events }));
        return Ok(Exit::Done);
    }
    let now = client.now();
    out.paragraph(&summary_line(&target, &tree.object, out)).iter().for_each(|line| out.line(line));
    let causes = Causes::after(tree.object["status"]["message"].as_str().unwrap_or_default());
    section("", details(&tree.object, now), out);
    let permissions = as_kind::<App>(&tree.object).map(|app| app.spec.permissions);
    section(
        "Permissions",
        permissions.unwrap_or_default().sentences().iter().map(ToString::to_string).collect(),
        out,
    );
    section("Updates", status_text::details(&target, &tree.object, now), out);
    section("Rejected packages", rejected_packages(&tree.object), out);
    section("Conditions", conditions(&tree.object, causes.clone(), now, out), out);
    section("Differences", differences(&tree.object, now, out), out);
    section("Waiting for", blocking_objects(&tree.object), out);
    if !tree.dependents.is_empty() {
        section("Dependents", tree.lines(causes, 2, out), out);
    }
    for member in tree.objects() {
        for excerpt in read_excerpts(member, client).await {
            section(&excerpt.title, excerpt.lines, out);
        }
    }
    section("Events", events::recent_events(&tree, MAX_EVENTS, client, out).await?, out);
    Ok(Exit::Done)
}

/// The state of an object in one sentence.
pub(super) fn summary_line(target: &Target, object: &Value, out: &Output) -> String {
    let status = &object["status"];
    let name = paint(Style::Bold, &target.to_string());
    let summary = summary_word(status).unwrap_or_default();
    let message = match status["message"].as_str() {
        Some(message) if !message.is_empty() => format!(": {message}"),
        _ => String::new(),
    };
    match (status.is_null(), current_summary(object)) {
        (true, _) if !target.is_reconciled() => {
            format!("{name} exists")
        }
        (true, _) => format!("{name} was created and has not been reconciled yet"),
        (false, None) => {
            format!(
                "{name} was changed and has not been reconciled yet; before the change it was {summary}{message}"
            )
        }
        (false, Some(_)) => format!("{name} is {}{message}", out.summary(summary)),
    }
}

pub(super) fn section(title: &str, lines: Vec<String>, out: &Output) {
    if lines.is_empty() {
        return;
    }
    out.line("");
    if !title.is_empty() {
        out.line(&paint(Style::Bold, title));
    }
    lines.iter().for_each(|line| out.line(&format!("  {line}")));
}

fn rejected_packages(source: &Value) -> Vec<String> {
    let line = |entry: &Value| Some(format!("{}: {}", entry["name"].as_str()?, entry["reason"].as_str()?));
    source["status"]["rejected"].as_array().into_iter().flatten().filter_map(line).collect()
}

fn details(object: &Value, now: Timestamp) -> Vec<String> {
    let (metadata, status, spec) = (&object["metadata"], &object["status"], &object["spec"]);
    let text = |value: &Value| value.as_str().map(str::to_owned);
    let time_since = |value: &Value| value.as_str().map(|time| format!("{} ago", age(time, now)));
    let labels = metadata["labels"].as_object().map(|labels| {
        labels
            .iter()
            .map(|(name, value)| format!("{name}={}", value.as_str().unwrap_or_default()))
            .collect::<Vec<_>>()
            .join(" ")
    });
    let details = [
        ("Namespace", text(&metadata["namespace"])),
        ("Machine", placement::describe_unless_main(object)),
        ("Address", text(&status["url"])),
        ("Port", status["port"].as_i64().map(|port| format!("{port}, at any address of this machine"))),
        ("Desired state", text(&spec["state"]).or_else(|| text(&spec["power"]))),
        ("Path", text(&status["path"])),
        ("Version", text(&status["version"])),
        ("Revision", text(&status["revision"])),
        ("Memory limit", text(&status["limits"]["memoryLimit"])),
        ("CPU limit", text(&status["limits"]["cpuLimit"])),
        ("Process limit", status["limits"]["processLimit"].as_i64().map(|limit| limit.to_string())),
        ("Reason", text(&status["reason"])),
        ("Progress", progress_text(&status["progress"])),
        ("Next attempt", text(&status["nextTryAt"]).map(|time| time_until(&time, now))),
        ("Paused until", text(&metadata["annotations"][hearth_meta::labels::PAUSED_UNTIL])),
        ("Drift", (!status["drift"].is_null()).then(|| drift::drift_summary(object, now))),
        ("Deletion", time_since(&metadata["deletionTimestamp"]).map(|time| format!("requested {time}"))),
        ("Created", time_since(&metadata["creationTimestamp"])),
        ("Generation", metadata["generation"].as_i64().map(|number| number.to_string())),
        ("Labels", labels.filter(|labels| !labels.is_empty())),
    ];
    let details = details.into_iter().filter_map(|(name, value)| Some(format!("{name:<15}{}", value?)));
    let warnings = status["warnings"].as_array().into_iter().flatten().filter_map(Value::as_str);
    details.chain(warnings.map(|warning| format!("{:<15}{warning}", "Warning"))).collect()
}

/// Formats a future time as `in 48s` and a past one as `now`.
pub(super) fn time_until(time: &str, now: Timestamp) -> String {
    match time.parse::<Timestamp>() {
        Ok(then) if then > now => format!("in {}", duration::format(then.as_second() - now.as_second())),
        Ok(_) => "now".into(),
        Err(_) => time.to_owned(),
    }
}

fn conditions(object: &Value, mut causes: Causes, now: Timestamp, out: &Output) -> Vec<String> {
    let conditions = object["status"]["conditions"].as_array().map(Vec::as_slice).unwrap_or_default();
    let mut table = Table::new(&["condition", "status", "reason", "since", "message"]);
    for condition in conditions {
        let text = |field: &str| condition[field].as_str().unwrap_or_default().to_owned();
        table.push(vec![
            text("type"),
            text("status"),
            text("reason"),
            age(&text("lastTransitionTime"), now),
            causes.take_new(&text("message")).unwrap_or_default().to_owned(),
        ]);
    }
    if table.is_empty() { Vec::new() } else { table.indented_lines(out) }
}

/// A table of the fields whose observed value is not the desired one.
pub(super) fn differences(object: &Value, now: Timestamp, out: &Output) -> Vec<String> {
    let items = object["status"]["differences"].as_array().map(Vec::as_slice).unwrap_or_default();
    let mut table = Table::new(&["field", "desired", "observed", "state", "since", "next attempt"]);
    for difference in items {
        let text = |field: &str| difference[field].as_str().unwrap_or_default().to_owned();
        let value = |field: &str| difference[field].as_str().map_or_else(|| "(absent)".to_owned(), one_line);
        let times =
            [("since", age(&text("since"), now)), ("willRetryAt", time_until(&text("willRetryAt"), now))];
        let [since, retry] =
            times.map(|(field, shown)| if difference[field].is_null() { String::new() } else { shown });
        table.push(vec![text("field"), value("desired"), value("observed"), text("state"), since, retry]);
    }
    if table.is_empty() { Vec::new() } else { table.indented_lines(out) }
}

fn one_line(text: &str) -> String {
    text.replace('\n', "\\n")
}

fn blocking_objects(object: &Value) -> Vec<String> {
    let references = object["status"]["blockedBy"].as_array().into_iter().flatten();
    references.map(reference_name).collect()
}

/// An object reference as `kind/name`.
pub(super) fn reference_name(reference: &Value) -> String {
    let kind = reference["kind"].as_str().unwrap_or_default();
    let singular = kind_by_name(kind).map_or_else(|| kind.to_lowercase(), |kind| kind.singular.to_owned());
    format!("{singular}/{}", reference["name"].as_str().unwrap_or_default())
}
