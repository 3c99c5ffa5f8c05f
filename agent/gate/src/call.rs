//! The calls that Hearth's Docker backend makes. Nothing else can be expressed.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::RangeInclusive;

use hearth_backends::commands::Command;
use hearth_meta::labels;
use http::{Method, Uri};
use serde::de::DeserializeOwned;

use crate::container_body::{ContainerBody, TEMPORARY_LABEL, TemporaryBody};
use crate::network_body::{ConnectBody, DisconnectBody, NetworkBody};
use crate::{GateError, Rule};

/// Minor versions of the API. Older ones have other defaults, and the oldest accept a `HostConfig` at the start.
const VERSIONS: RangeInclusive<u8> = 41..=53;

pub(crate) enum Call {
    Ping,
    Info,
    Events(Query),
    ListContainers(Query),
    CreateContainer(String, Box<ContainerBody>),
    CreateTemporary(TemporaryBody),
    Container(String, Action, Query),
    /// The only call that Docker does not have.
    RunCommand(String, Command),
    ListNetworks(Query),
    InspectNetwork(String),
    CreateNetwork(Box<NetworkBody>),
    RemoveNetwork(String),
    Connect(String, ConnectBody),
    Disconnect(String, DisconnectBody),
    InspectImage(String),
    InspectRemoteImage(String),
    PullImage {
        repository: String,
        tag: String,
    },
    RemoveImage(String),
}

/// What is done with an existing container.
#[derive(Clone, Copy)]
pub(crate) enum Action {
    Inspect,
    Start,
    Stop,
    Remove,
    Logs,
    Stats,
    Archive,
}

/// The allowed parameters of a call, each with a check of its value.
type Parameters = &'static [(&'static str, fn(&str) -> bool)];

const EVENTS: Parameters = &[("since", is_number), ("until", is_number), ("filters", is_event_filter)];
const LIST: Parameters = &[("all", is_bool), ("size", is_false), ("filters", is_label_filter)];
const CREATE: Parameters = &[("name", is_name), ("platform", str::is_empty)];
const STOP: Parameters = &[("t", is_number)];
const REMOVE: Parameters = &[("v", is_bool), ("force", is_bool), ("link", is_false)];
const STATS: Parameters = &[("stream", is_false), ("one-shot", is_bool)];
const ARCHIVE: Parameters = &[("path", |path| path.starts_with('/'))];
const LOGS: Parameters = &[
    ("follow", is_bool),
    ("stdout", is_bool),
    ("stderr", is_bool),
    ("timestamps", is_bool),
    ("since", is_number),
    ("until", is_number),
    ("tail", |tail| tail == "all" || is_number(tail)),
];
const PULL: Parameters = &[("fromImage", is_reference), ("tag", is_tag), ("platform", str::is_empty)];
const REMOVE_IMAGE: Parameters = &[("force", is_false), ("noprune", is_false)];

/// Returns the minor version of the API and the call. Paths are not decoded: no name contains `%`.
pub(crate) fn parse(method: &Method, uri: &Uri, body: &[u8]) -> Result<(Option<u8>, Call), GateError> {
    Rule::Unsupported.require(uri.authority().is_none(), || "the target must be a path".into())?;
    let query = uri.query().unwrap_or_default();
    if method == Method::GET && uri.path() == "/_ping" && query.is_empty() && body.is_empty() {
        return Ok((None, Call::Ping));
    }
    let rest = uri.path().strip_prefix("/v1.").and_then(|rest| rest.split_once('/'));
    let (version, path) = rest.unwrap_or_default();
    let version = version.parse().ok().filter(|minor| version.len() == 2 && VERSIONS.contains(minor));
    Rule::Unsupported.require(version.is_some(), || {
        format!("the path must start with a version from /v1.{} to /v1.{}", VERSIONS.start(), VERSIONS.end())
    })?;
    let path: Vec<&str> = path.split('/').collect();
    let call = match body {
        [] => parse_without_body(method.as_str(), &path, query),
        body => parse_with_body(method.as_str(), &path, query, body),
    };
    Ok((version, call?))
}

fn parse_without_body(method: &str, path: &[&str], query: &str) -> Result<Call, GateError> {
    let is_plain = query.is_empty();
    let query = |allowed| Query::parse(query, allowed);
    let container = |id, action, allowed| Ok(Call::Container(name(id)?, action, query(allowed)?));
    match (method, path) {
        ("GET", ["info"]) if is_plain => Ok(Call::Info),
        ("GET", ["events"]) => query(EVENTS).map(Call::Events),
        ("GET", ["containers", "json"]) => {
            let query = query(LIST)?;
            query.required("filters")?;
            Ok(Call::ListContainers(query))
        }
        ("GET", ["containers", id, "json"]) => container(id, Action::Inspect, &[]),
        ("GET", ["containers", id, "logs"]) => container(id, Action::Logs, LOGS),
        ("GET", ["containers", id, "stats"]) => container(id, Action::Stats, STATS),
        ("GET", ["containers", id, "archive"]) => container(id, Action::Archive, ARCHIVE),
        ("POST", ["containers", id, "start"]) => container(id, Action::Start, &[]),
        ("POST", ["containers", id, "stop"]) => container(id, Action::Stop, STOP),
        ("DELETE", ["containers", id]) => container(id, Action::Remove, REMOVE),
        ("GET", ["networks"]) => query(LIST).map(Call::ListNetworks),
        ("GET", ["networks", id]) if is_plain => name(id).map(Call::InspectNetwork),
        ("DELETE", ["networks", id]) if is_plain => name(id).map(Call::RemoveNetwork),
        ("GET", ["images", parts @ .., "json"]) if is_plain => reference(parts).map(Call::InspectImage),
        ("GET", ["distribution", parts @ .., "json"]) if is_plain => {
            reference(parts).map(Call::InspectRemoteImage)
        }
        ("POST", ["images", "create"]) => {
            let query = query(PULL)?;
            Ok(Call::PullImage { repository: query.required("fromImage")?, tag: query.required("tag")? })
        }
        ("DELETE", ["images", parts @ ..]) => {
            query(REMOVE_IMAGE).and(reference(parts)).map(Call::RemoveImage)
        }
        _ => Err(Rule::Unsupported.refuse("Hearth does not use this call")),
    }
}

fn parse_with_body(method: &str, path: &[&str], query: &str, body: &[u8]) -> Result<Call, GateError> {
    Ok(match (method, path, query) {
        ("POST", ["containers", "create"], "") => Call::CreateTemporary(json(body)?),
        ("POST", ["containers", "create"], _) => {
            Call::CreateContainer(Query::parse(query, CREATE)?.required("name")?, json(body)?)
        }
        ("POST", ["containers", id, "command"], "") => Call::RunCommand(name(id)?, json(body)?),
        ("POST", ["networks", "create"], "") => Call::CreateNetwork(json(body)?),
        ("POST", ["networks", id, "connect"], "") => Call::Connect(name(id)?, json(body)?),
        ("POST", ["networks", id, "disconnect"], "") => Call::Disconnect(name(id)?, json(body)?),
        _ => return Err(Rule::Unsupported.refuse("Hearth does not use this call with a body")),
    })
}

fn json<T: DeserializeOwned>(body: &[u8]) -> Result<T, GateError> {
    let mut reader = serde_json::Deserializer::from_slice(body);
    let parsed = serde_path_to_error::deserialize(&mut reader).map_err(|error| {
        // The rest lists every known field.
        Rule::Unsupported.refuse(error.to_string().split(", expected one of").next().unwrap_or_default())
    })?;
    reader.end().map_err(|error| Rule::Unsupported.refuse(error.to_string()))?;
    Ok(parsed)
}

/// Checked parameters. Displayed with their `?`.
pub(crate) struct Query(BTreeMap<&'static str, String>);

impl Query {
    fn parse(text: &str, allowed: Parameters) -> Result<Self, GateError> {
        let mut values = BTreeMap::new();
        for (key, value) in form_urlencoded::parse(text.as_bytes()) {
            let known = allowed.iter().find(|(name, is_valid)| *name == key && is_valid(&value));
            let is_new = known.is_some_and(|(name, _)| values.insert(*name, value.to_string()).is_none());
            Rule::Unsupported.require(is_new, || format!("parameter {key}={value} is not allowed"))?;
        }
        if let Some(filters) = values.get_mut("filters") {
            *filters = serde_json::json!(parse_filters(filters)).to_string();
        }
        Ok(Self(values))
    }

    fn required(&self, name: &str) -> Result<String, GateError> {
        self.0
            .get(name)
            .cloned()
            .ok_or_else(|| Rule::Unsupported.refuse(format!("parameter {name} is required")))
    }
}

impl fmt::Display for Query {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.is_empty() {
            return Ok(());
        }
        write!(f, "?{}", form_urlencoded::Serializer::new(String::new()).extend_pairs(&self.0).finish())
    }
}

/// Checks the name or ID of a container or network before it becomes part of a path.
pub(crate) fn name(text: &str) -> Result<String, GateError> {
    Rule::Unsupported.require(is_name(text), || format!("{text:?} is not a name"))?;
    Ok(text.to_owned())
}

fn reference(parts: &[&str]) -> Result<String, GateError> {
    let text = parts.join("/");
    Rule::Unsupported.require(is_reference(&text), || format!("{text:?} is not an image reference"))?;
    Ok(text)
}

fn is_word(text: &str, punctuation: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphanumeric())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || punctuation.contains(c))
}

fn is_name(text: &str) -> bool {
    is_word(text, "_.-")
}

fn is_reference(text: &str) -> bool {
    text.split('/').all(|part| is_word(part, "_.-:@"))
}

fn is_tag(text: &str) -> bool {
    is_word(text.trim_start_matches('_'), "_.-:")
}

fn is_bool(text: &str) -> bool {
    text == "true" || is_false(text)
}

fn is_false(text: &str) -> bool {
    text == "false"
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_digit() || c == '.')
}

fn parse_filters(text: &str) -> Option<BTreeMap<String, Vec<String>>> {
    serde_json::from_str(text).ok()
}

/// Other filters would list, or confirm guesses about, what is not Hearth's.
fn is_label_filter(text: &str) -> bool {
    let filters = Vec::from_iter(parse_filters(text).unwrap_or_default());
    let [(kind, values)] = filters.as_slice() else { return false };
    let [label] = values.as_slice() else { return false };
    let name = label.split_once('=').map_or(label.as_str(), |(name, _)| name);
    kind == "label" && (name == labels::UID || label == TEMPORARY_LABEL)
}

fn is_event_filter(text: &str) -> bool {
    let is_known = |key: &String| ["type", "event", "container"].contains(&key.as_str());
    parse_filters(text).is_some_and(|filters| filters.keys().all(is_known))
}
