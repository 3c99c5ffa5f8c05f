//! Responses that also describe what is not Hearth's. Commands, labels and proxy settings may contain passwords, so only
//! the fields that the server needs are kept.

use bytes::Bytes;
use hearth_meta::labels;
use http::header::CONTENT_LENGTH;
use http::{Method, StatusCode};
use http_body_util::BodyExt;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use crate::call::Query;
use crate::declarations::reserved_labels;
use crate::network::ExistingNetwork;
use crate::upstream::{MAX_RESPONSE_BYTES, Reply, Upstream, json_reply};
use crate::{GateError, Labels};

const INFO: &[&str] = &[
    "Containerd",
    "CpuCfsQuota",
    "DefaultRuntime",
    "DockerRootDir",
    "DriverStatus",
    "MemTotal",
    "MemoryLimit",
    "NCPU",
    "OperatingSystem",
    "PidsLimit",
    "ServerVersion",
];
const EVENT_ATTRIBUTES: &[&str] = &["name", "container", "exitCode", labels::UID];

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "PascalCase")]
struct ListedContainer {
    id: String,
    names: Option<Vec<String>>,
    state: Option<String>,
    created: Option<i64>,
    #[serde(default, deserialize_with = "reserved_labels")]
    labels: Labels,
}

pub(crate) async fn info(docker: &Upstream<'_>) -> Result<Reply, GateError> {
    let (info, _) = docker.load("/info").await?;
    Ok(json_reply(StatusCode::OK, &select(&info, INFO)))
}

pub(crate) async fn containers(docker: &Upstream<'_>, query: &Query) -> Result<Reply, GateError> {
    let (list, _) = docker.load::<Vec<ListedContainer>>(&format!("/containers/json{query}")).await?;
    Ok(json_reply(StatusCode::OK, &list))
}

pub(crate) async fn networks(docker: &Upstream<'_>, query: &Query) -> Result<Reply, GateError> {
    let (list, _) = docker.load::<Vec<ExistingNetwork>>(&format!("/networks{query}")).await?;
    Ok(json_reply(StatusCode::OK, &list))
}

/// Passes each event on as soon as its line is complete.
pub(crate) async fn events(docker: &Upstream<'_>, query: &Query) -> Result<Reply, GateError> {
    let mut reply = docker.forward(Method::GET, &format!("/events{query}")).await?;
    if !reply.status().is_success() {
        return Ok(reply);
    }
    reply.headers_mut().remove(CONTENT_LENGTH);
    let mut line = Vec::new();
    let mut redact = move |chunk: Bytes| {
        let mut events = String::new();
        for part in chunk.split_inclusive(|byte| *byte == b'\n') {
            line.extend_from_slice(part);
            if part.ends_with(b"\n") || line.len() > MAX_RESPONSE_BYTES {
                events.extend(event(&std::mem::take(&mut line)));
            }
        }
        Bytes::from(events)
    };
    Ok(reply.map(|body| body.map_frame(move |frame| frame.map_data(&mut redact)).boxed_unsync()))
}

fn event(line: &[u8]) -> Option<String> {
    let event: Value = serde_json::from_slice(line).ok()?;
    // These actions contain the command.
    let action = event["Action"].as_str().filter(|action| !action.starts_with("exec_"))?;
    let attributes = select(&event["Actor"]["Attributes"], EVENT_ATTRIBUTES);
    let actor = json!({ "ID": event["Actor"]["ID"], "Attributes": attributes });
    Some(format!("{}\n", json!({ "Type": event["Type"], "Action": action, "Actor": actor })))
}

fn select(object: &Value, fields: &[&str]) -> Map<String, Value> {
    fields.iter().filter_map(|&field| Some((field.to_owned(), object.get(field)?.clone()))).collect()
}
