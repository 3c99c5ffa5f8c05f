//! The manifests folder in `hearth configuration`: its status, and decisions about objects that are no longer declared.

use hearth_meta::Problem;
use http::Method;
use serde_json::{Value, json};

use crate::client::{Client, ClientError, JSON};
use crate::exit::{Exit, Outcome};
use crate::output::Output;

const MANIFESTS_PATH: &str = "/hearth/v1/manifests";

/// The status of the manifests folder, or null if the server has none.
pub(super) async fn load_status(client: &Client) -> Result<Value, ClientError> {
    Ok(client.get(MANIFESTS_PATH).await?["manifests"].clone())
}

/// Whether objects are no longer declared and nobody decided about them yet.
pub(super) fn needs_decision(folder: &Value) -> bool {
    folder["pendingRemoval"].is_object() && folder["pendingRemoval"]["kept"] != true
}

/// Deletes or keeps the objects that are no longer declared. The id protects against a list that changed meanwhile.
pub(super) async fn decide(remove: bool, client: &Client, out: &Output) -> Outcome {
    let removal = load_status(client).await?["pendingRemoval"].clone();
    let Some(id) = removal["id"].as_str() else {
        out.note("all objects of the manifests folder are still declared");
        return Ok(Exit::Done);
    };
    client.send(Method::POST, MANIFESTS_PATH, JSON, &json!({ "id": id, "remove": remove })).await?;
    let result = if remove { "deletion requested" } else { "kept" };
    out.add_fields(
        json!({ "items": removal["objects"], "result": if remove { "deleting" } else { "kept" } }),
    );
    names_in(&removal["objects"]).for_each(|name| out.line(&format!("{name} {result}")));
    Ok(Exit::Done)
}

/// Lists the objects that a removal would delete.
pub(super) async fn preview(client: &Client, out: &Output) -> Outcome {
    let folder = load_status(client).await?;
    let names = Vec::from_iter(names_in(&folder["pendingRemoval"]["objects"]));
    out.answer(json!({ "items": names }));
    names.iter().for_each(|name| out.line(&format!("{name} deleted (dry run)")));
    if names.is_empty() {
        out.note("all objects of the manifests folder are still declared");
    }
    Ok(Exit::Done)
}

fn names_in(names: &Value) -> impl Iterator<Item = &str> {
    names.as_array().into_iter().flatten().filter_map(Value::as_str)
}

pub(super) fn print_status(folder: &Value, out: &Output) {
    if folder.is_null() {
        return;
    }
    let text = |field: &str| folder[field].as_str().unwrap_or_default();
    let name = text("folder");
    out.line(&format!("Manifests folder {name}: {} objects in {} files", folder["objects"], folder["files"]));
    if !folder["unreadable"].is_null() {
        out.line(&format!("No objects are deleted because of {name}: {}", text("unreadable")));
    }
    if !folder["watchError"].is_null() {
        out.line(&format!("Changes in {name} take up to a minute: {}", text("watchError")));
    }
    let problems: Vec<Problem> = serde_json::from_value(folder["problems"].clone()).unwrap_or_default();
    problems.iter().for_each(|problem| out.line(&format!("  {problem}")));
    let removal = &folder["pendingRemoval"];
    if !removal.is_object() {
        return;
    }
    let reason = removal["reason"].as_str().unwrap_or_default();
    out.line(&format!("{reason}. These objects are kept until you decide:"));
    names_in(&removal["objects"]).for_each(|name| out.line(&format!("  {name}")));
    out.line(match needs_decision(folder) {
        false => {
            "They were marked to be kept. Delete them with `hearth configuration remove-undeclared`."
        }
        true => {
            "Restore the files, delete the objects with `hearth configuration remove-undeclared`, or keep them with \
             `hearth configuration keep-undeclared`."
        }
    });
}
