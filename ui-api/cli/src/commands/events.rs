//! `hearth events`: the events of an object and its dependents, or of a namespace.

use clap::Args;
use hearth_meta::Timestamp;
use serde_json::{Value, json};

use crate::client::{Client, ClientError, JSON};
use crate::complete;
use crate::exit::{Exit, Outcome};
use crate::output::table::{Table, age};
use crate::output::{Output, Style, paint};
use crate::resource::{Target, encode, kind_by_name, parse_one};
use crate::wait::tree::{ObjectTree, load_tree};

/// Kubernetes stores the events of cluster-scoped objects in this namespace.
const CLUSTER_EVENTS_NAMESPACE: &str = "default";

/// Show the events of an object and its dependents, or of a namespace, oldest first.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth events photos\n  hearth events -A -w")]
pub(super) struct Events {
    /// Name of an app, or any object as KIND/NAME [default: all objects in the namespace].
    #[arg(value_name = "KIND/NAME", add = complete::objects())]
    object: Vec<String>,
    /// Show events of all namespaces.
    #[arg(short = 'A', long)]
    all_namespaces: bool,
    /// Keep running and show new events.
    #[arg(short, long)]
    watch: bool,
}

pub(super) async fn run(args: Events, client: &Client, out: &Output) -> Outcome {
    let (path, involved) = if args.object.is_empty() {
        let namespace = (!args.all_namespaces).then(|| client.namespace());
        (events_path(namespace), None)
    } else {
        let target = parse_one(&args.object, client.namespace())?;
        // The events of a deleted object still exist.
        let objects = match client.find(&target).await? {
            Some(object) => load_tree(client, object)
                .await?
                .objects()
                .into_iter()
                .filter_map(Target::from_object)
                .collect(),
            None => vec![target.clone()],
        };
        (events_path(Some(target.namespace.as_deref().unwrap_or(CLUSTER_EVENTS_NAMESPACE))), Some(objects))
    };
    let is_selected = |event: &Value| {
        involved.as_ref().is_none_or(|objects| objects.iter().any(|member| is_about(event, member)))
    };
    let listing = client.list(&path, JSON).await?;
    let mut events: Vec<&Value> =
        listing["items"].as_array().into_iter().flatten().filter(|event| is_selected(event)).collect();
    events.sort_by_key(|event| last_timestamp(event));
    if out.is_json() && args.watch {
        out.begin_json_lines();
        events.iter().for_each(|event| out.json_line(event));
    } else if out.is_json() {
        out.answer(json!({ "items": events }));
    } else if events.is_empty() && !args.watch {
        out.note("no events found");
    } else {
        table(&events, args.all_namespaces, client.now()).lines(out).iter().for_each(|line| out.line(line));
    }
    if args.watch { watch_events(&path, &listing, is_selected, client, out).await } else { Ok(Exit::Done) }
}

fn events_path(namespace: Option<&str>) -> String {
    match namespace {
        Some(namespace) => format!("/api/v1/namespaces/{}/events", encode(namespace)),
        None => "/api/v1/events".into(),
    }
}

fn is_about(event: &Value, target: &Target) -> bool {
    let involved = &event["involvedObject"];
    involved["kind"] == target.kind.kind && involved["name"] == target.name
}

fn last_timestamp(event: &Value) -> String {
    let time = |field: &str| event[field].as_str().map(str::to_owned);
    time("lastTimestamp").or_else(|| time("eventTime")).unwrap_or_default()
}

fn table(events: &[&Value], namespaces: bool, now: Timestamp) -> Table {
    let mut headings = vec!["last", "type", "object", "reason", "message", "count"];
    if namespaces {
        headings.insert(0, "namespace");
    }
    let mut table = Table::new(&headings);
    events.iter().for_each(|event| table.push(event_cells(event, namespaces, now)));
    table
}

fn event_cells(event: &Value, namespaces: bool, now: Timestamp) -> Vec<String> {
    let text = |field: &str| event[field].as_str().unwrap_or_default().to_owned();
    let involved = &event["involvedObject"];
    let kind = involved["kind"].as_str().unwrap_or_default();
    let singular = kind_by_name(kind).map_or_else(|| kind.to_lowercase(), |kind| kind.singular.to_owned());
    let object = format!("{singular}/{}", involved["name"].as_str().unwrap_or_default());
    let count = match event["count"].as_i64() {
        Some(count) if count > 1 => count.to_string(),
        _ => String::new(),
    };
    let kind = match text("type") {
        warning if warning == "Warning" => paint(Style::Error, "Warning"),
        other => other,
    };
    let mut cells =
        vec![age(&last_timestamp(event), now), kind, object, text("reason"), text("message"), count];
    if namespaces {
        cells.insert(0, involved["namespace"].as_str().unwrap_or_default().to_owned());
    }
    cells
}

async fn watch_events(
    path: &str,
    listing: &Value,
    is_selected: impl Fn(&Value) -> bool,
    client: &Client,
    out: &Output,
) -> Outcome {
    let mut from = listing["metadata"]["resourceVersion"].as_str().unwrap_or_default().to_owned();
    loop {
        let mut changes = client.lines(&format!("{path}?watch=true&resourceVersion={from}"), JSON).await?;
        while let Some(change) = changes.next_event().await? {
            let event = &change["object"];
            if let Some(version) = event["metadata"]["resourceVersion"].as_str() {
                version.clone_into(&mut from);
            }
            if matches!(change["type"].as_str(), Some("ADDED" | "MODIFIED")) && is_selected(event) {
                print_new(event, out);
            }
            if out.is_closed() {
                return Ok(Exit::Done);
            }
        }
    }
}

fn print_new(event: &Value, out: &Output) {
    if out.is_json() {
        return out.json_line(event);
    }
    let cells = event_cells(event, true, Timestamp::now());
    out.line(&format!("{}  {}", last_timestamp(event), cells[3..].join("  ").trim_end()));
}

/// The latest events of an object and its dependents, oldest first.
pub(super) async fn list_recent(
    tree: &ObjectTree,
    limit: usize,
    client: &Client,
) -> Result<Vec<Value>, ClientError> {
    let objects: Vec<Target> = tree.objects().into_iter().filter_map(Target::from_object).collect();
    let namespace = tree.object["metadata"]["namespace"].as_str().unwrap_or(CLUSTER_EVENTS_NAMESPACE);
    let listing = client.list(&events_path(Some(namespace)), JSON).await?;
    let items = listing["items"].as_array().into_iter().flatten();
    let mut events: Vec<Value> =
        items.filter(|event| objects.iter().any(|member| is_about(event, member))).cloned().collect();
    events.sort_by_key(last_timestamp);
    Ok(events.split_off(events.len().saturating_sub(limit)))
}

/// The same as a table.
pub(super) async fn recent_events(
    tree: &ObjectTree,
    limit: usize,
    client: &Client,
    out: &Output,
) -> Result<Vec<String>, ClientError> {
    let events = list_recent(tree, limit, client).await?;
    let latest = Vec::from_iter(&events);
    Ok(if latest.is_empty() { Vec::new() } else { table(&latest, false, client.now()).indented_lines(out) })
}
