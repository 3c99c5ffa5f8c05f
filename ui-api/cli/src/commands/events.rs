//! `hearth events`: the events of an object and its dependents, or of a namespace.

use clap::Args;
use futures::future::try_join_all;
use hearth_kinds::core::Event;
use hearth_meta::Timestamp;
use hearth_meta::text::Coded;

use serde_json::{Value, json};

use super::describe::reference_name;
use crate::client::{ApiObject, Client, ClientError, JSON, parse_answer, resource_version};
use crate::complete;
use crate::exit::{Exit, Outcome};
use crate::output::table::{Table, age};
use crate::output::{Output, Style, differences, paint};
use crate::resource::{Target, collection, encode, find_kind, parse_one};
use crate::wait::tree::{ObjectTree, load_tree};

/// Kubernetes stores the events of cluster-scoped objects in this namespace.
const CLUSTER_EVENTS_NAMESPACE: &str = "default";

/// The reasons of the events whose messages list drifted fields.
const DRIFT_REASONS: [&str; 3] = ["Drifted", "DriftReported", "PutBack"];

/// Show events for a resource and its dependents, or for a namespace, oldest first.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth events photos\n  hearth events -A -w")]
pub(super) struct Events {
    /// App name, or any resource as KIND/NAME [default: all resources in the namespace].
    #[arg(value_name = "KIND/NAME", add = complete::objects())]
    object: Vec<String>,
    /// Show events from all namespaces.
    #[arg(short = 'A', long)]
    all_namespaces: bool,
    /// Watch for new events.
    #[arg(short, long)]
    watch: bool,
}

fn parse_event(object: &ApiObject) -> Event {
    parse_answer(&object.json).unwrap_or_default()
}

/// The event with its drift formatted as in `hearth diff`.
fn readable_event(object: &ApiObject, out: &Output) -> Event {
    let mut event = parse_event(object);
    if event.reason.as_deref().is_some_and(|reason| DRIFT_REASONS.contains(&reason))
        && let Some(message) = &mut event.message
        && let Ok(coded) = serde_json::from_value::<Coded>(object.json["messageCoded"].clone())
    {
        let kind = event.involved_object.kind.as_deref().unwrap_or_default();
        differences::format_in_message(message, &coded, kind, out.symbol("→"));
    }
    event
}

pub(super) async fn run(args: Events, client: &Client, out: &Output) -> Outcome {
    let kind = find_kind("event")?;
    let (namespace, involved) = if args.object.is_empty() {
        ((!args.all_namespaces).then(|| client.namespace().to_owned()), None)
    } else {
        let target = parse_one(&args.object, client.namespace())?;
        // The events of a deleted object still exist.
        let objects = match client.find(&target).await? {
            Some(object) => {
                load_tree(client, object).await?.objects().into_iter().filter_map(ApiObject::target).collect()
            }
            None => vec![target.clone()],
        };
        (Some(target.namespace.unwrap_or_else(|| CLUSTER_EVENTS_NAMESPACE.to_owned())), Some(objects))
    };
    let path = collection(&kind, namespace.as_deref());
    let is_selected = |event: &Event| {
        involved.as_ref().is_none_or(|objects| objects.iter().any(|member| is_about(event, member)))
    };
    let (listing, events) = match (&involved, &namespace) {
        // A watch has to continue from a single list.
        (Some(objects), Some(namespace)) if !args.watch => {
            (Value::Null, list_about(objects, namespace, client).await?)
        }
        _ => {
            let listing = client.list(&path, JSON).await?;
            let events = select(&listing, is_selected);
            (listing, events)
        }
    };
    if out.is_json() && args.watch {
        out.begin_json_lines();
        events.iter().for_each(|event| out.json_line(&event.json));
    } else if out.is_json() {
        out.answer(json!({ "items": events }));
    } else if events.is_empty() && !args.watch {
        out.note("no events found");
    } else {
        table(&events, args.all_namespaces, client.now(), out)
            .lines(out)
            .iter()
            .for_each(|line| out.line(line));
    }
    if args.watch { watch_events(&path, &listing, is_selected, client, out).await } else { Ok(Exit::Done) }
}

fn is_about(event: &Event, target: &Target) -> bool {
    let involved = &event.involved_object;
    involved.kind.as_deref() == Some(target.kind.kind) && involved.name.as_ref() == Some(&target.name)
}

/// The selected events of a list, oldest first.
fn select(listing: &Value, is_selected: impl Fn(&Event) -> bool) -> Vec<ApiObject> {
    let mut events =
        Vec::from_iter(ApiObject::items(listing).filter(|event| is_selected(&parse_event(event))));
    events.sort_by_cached_key(|event| last_timestamp(&parse_event(event)));
    events
}

fn last_timestamp(event: &Event) -> String {
    let last = event.last_timestamp.as_ref().map(|time| time.0.to_string());
    last.or_else(|| event.event_time.as_ref().map(|time| format!("{:.6}", time.0))).unwrap_or_default()
}

fn table(events: &[ApiObject], namespaces: bool, now: Timestamp, out: &Output) -> Table {
    let mut headings = vec!["last", "type", "object", "reason", "message", "count"];
    if namespaces {
        headings.insert(0, "namespace");
    }
    let mut table = Table::new(&headings);
    events.iter().for_each(|event| table.push(event_cells(&readable_event(event, out), namespaces, now)));
    table
}

fn event_cells(event: &Event, namespaces: bool, now: Timestamp) -> Vec<String> {
    let text = |field: &Option<String>| field.clone().unwrap_or_default();
    let involved = &event.involved_object;
    let object = reference_name(&text(&involved.kind), &text(&involved.name));
    let count = match event.count {
        Some(count) if count > 1 => count.to_string(),
        _ => String::new(),
    };
    let kind = match text(&event.type_) {
        warning if warning == "Warning" => paint(Style::Error, "Warning"),
        other => other,
    };
    let (last, reason) = (age(&last_timestamp(event), now), text(&event.reason));
    let mut cells = vec![last, kind, object, reason, text(&event.message), count];
    if namespaces {
        cells.insert(0, text(&involved.namespace));
    }
    cells
}

async fn watch_events(
    path: &str,
    listing: &Value,
    is_selected: impl Fn(&Event) -> bool,
    client: &Client,
    out: &Output,
) -> Outcome {
    let mut from = resource_version(listing).unwrap_or_default().to_owned();
    loop {
        let mut changes = client.lines(&format!("{path}?watch=true&resourceVersion={from}"), JSON).await?;
        while let Some(change) = changes.next_event().await? {
            let listed = ApiObject::from(change["object"].clone());
            if let Some(version) = resource_version(&listed.json) {
                version.clone_into(&mut from);
            }
            if matches!(change["type"].as_str(), Some("ADDED" | "MODIFIED"))
                && is_selected(&parse_event(&listed))
            {
                print_new(&listed, out);
            }
            if out.is_closed() {
                return Ok(Exit::Done);
            }
        }
    }
}

fn print_new(object: &ApiObject, out: &Output) {
    if out.is_json() {
        return out.json_line(&object.json);
    }
    let event = &readable_event(object, out);
    let cells = event_cells(event, true, Timestamp::now());
    out.line(&format!("{}  {}", last_timestamp(event), cells[3..].join("  ").trim_end()));
}

/// The latest events of an object and its dependents, oldest first.
pub(super) async fn list_recent(
    tree: &ObjectTree,
    limit: usize,
    client: &Client,
) -> Result<Vec<ApiObject>, ClientError> {
    let objects: Vec<Target> = tree.objects().into_iter().filter_map(ApiObject::target).collect();
    let namespace = tree.object.metadata.namespace.as_deref().unwrap_or(CLUSTER_EVENTS_NAMESPACE);
    let mut events = list_about(&objects, namespace, client).await?;
    Ok(events.split_off(events.len().saturating_sub(limit)))
}

/// All events of these objects, oldest first.
async fn list_about(
    objects: &[Target],
    namespace: &str,
    client: &Client,
) -> Result<Vec<ApiObject>, ClientError> {
    let requests = objects.iter().map(|member| async move {
        let selector =
            format!("involvedObject.kind={},involvedObject.name={}", member.kind.kind, member.name);
        let path =
            format!("/api/v1/namespaces/{}/events?fieldSelector={}", encode(namespace), encode(&selector));
        // A support bundle ignores the selector.
        client.list(&path, JSON).await.map(|listing| select(&listing, |event| is_about(event, member)))
    });
    let mut events = Vec::from_iter(try_join_all(requests).await?.into_iter().flatten());
    events.sort_by_cached_key(position_of);
    Ok(events)
}

/// The order in which the server lists events. The version is the time in microseconds, and the name ends with a serial number.
fn position_of(event: &ApiObject) -> (String, u64, Option<u64>) {
    let serial = event.name().rsplit('.').next().and_then(|suffix| u64::from_str_radix(suffix, 16).ok());
    (last_timestamp(&parse_event(event)), event.resource_version(), serial)
}

/// The same as a table.
pub(super) async fn recent_events(
    tree: &ObjectTree,
    limit: usize,
    client: &Client,
    out: &Output,
) -> Result<Vec<String>, ClientError> {
    let latest = list_recent(tree, limit, client).await?;
    Ok(if latest.is_empty() {
        Vec::new()
    } else {
        table(&latest, false, client.now(), out).indented_lines(out)
    })
}
