//! Lists the objects of every kind that are not Ready, for `-o json` and support bundles. Users get the server's issues instead.

use std::collections::BTreeMap;

use hearth_meta::Summary;
use serde_json::Value;

use crate::client::{ApiObject, Client, ClientError};
use crate::output::{Output, display_width};
use crate::resource::{Target, kinds};
use crate::wait::progress::{state_entry, state_of};

/// Also in a pipe or a wide terminal. `hearth why` has the whole message.
const MAX_LINE_WIDTH: usize = 140;
/// A shorter message could be part of another by chance.
const MIN_SHARED_LENGTH: usize = 20;

/// An object that is not Ready.
pub(super) struct UnhealthyObject {
    pub(super) target: Target,
    pub(super) object: ApiObject,
}

/// All objects that are not Ready, the most severe first, and the number of objects per summary.
pub(super) async fn list_unhealthy(
    client: &Client,
) -> Result<(Vec<UnhealthyObject>, BTreeMap<String, usize>), ClientError> {
    let (mut unhealthy, mut counts) = (Vec::new(), BTreeMap::new());
    for kind in kinds().iter().filter(|kind| kind.has_status) {
        let items = match client.list_objects(kind, None).await {
            // Kinds that the user may not read are omitted.
            Err(error) if error.is_forbidden() => continue,
            other => other?,
        };
        for item in items {
            let target = Target::new(kind.clone(), &item.key().namespace, item.name());
            let summary = item.current_summary();
            // The state of an object that was not reconciled since its last change is unknown.
            let is_unreconciled = summary.is_none() && target.is_reconciled();
            let label = summary.map(|summary| summary.to_string());
            let Some(label) = label.or_else(|| is_unreconciled.then(|| "pending".to_owned())) else {
                continue;
            };
            *counts.entry(label).or_default() += 1;
            if summary != Some(Summary::Ready) {
                unhealthy.push(UnhealthyObject { target, object: item });
            }
        }
    }
    unhealthy.sort_by_key(|entry| severity(&entry.object));
    Ok((unhealthy, counts))
}

fn severity(object: &ApiObject) -> u8 {
    match object.current_summary() {
        Some(Summary::Failed) => 0,
        Some(Summary::NeedsYou) => 1,
        Some(Summary::Degraded) => 2,
        Some(Summary::Waiting) => 3,
        _ => 4,
    }
}

pub(super) fn entries(unhealthy: &[UnhealthyObject]) -> Vec<Value> {
    unhealthy.iter().map(|entry| state_entry(&entry.object)).collect()
}

pub(super) fn lines(unhealthy: &[UnhealthyObject], out: &Output) -> Vec<String> {
    let name = |entry: &UnhealthyObject| {
        let namespace_flag =
            entry.target.namespace.as_ref().map(|name| format!(" -n {name}")).unwrap_or_default();
        format!("{}{namespace_flag}", entry.target)
    };
    let widest = unhealthy.iter().map(|entry| display_width(&name(entry))).max().unwrap_or(0);
    let width = out.width().map_or(MAX_LINE_WIDTH, |width| width.min(MAX_LINE_WIDTH));
    let format_entry = |(index, entry): (usize, &UnhealthyObject)| {
        let mut object = entry.object.json.clone();
        if let Some(origin) = find_origin(unhealthy, index) {
            let is_equal = message_of(origin) == message_of(entry);
            let relation = if is_equal { "same as" } else { "because of" };
            object["status"]["message"] = format!("{relation} {}", origin.target).into();
        }
        let name = name(entry);
        let line =
            format!("{name}{}  {}", " ".repeat(widest - display_width(&name)), state_of(out, &object.into()));
        if display_width(&line) + 2 > width {
            return out.cut(&crate::output::strip_colors(&line), width.saturating_sub(2));
        }
        line
    };
    unhealthy.iter().enumerate().map(format_entry).collect()
}

fn message_of(entry: &UnhealthyObject) -> &str {
    entry.object.message()
}

/// The listed object whose message this one repeats. This only shortens what is printed.
fn find_origin(unhealthy: &[UnhealthyObject], index: usize) -> Option<&UnhealthyObject> {
    let message = message_of(&unhealthy[index]);
    let listed = unhealthy.iter().enumerate();
    let (position, origin) = listed
        .filter(|(_, other)| {
            message_of(other).len() >= MIN_SHARED_LENGTH && message.contains(message_of(other))
        })
        .min_by_key(|(_, other)| message_of(other).len())?;
    (position != index).then_some(origin)
}
