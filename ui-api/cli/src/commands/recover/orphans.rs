//! Resources on the machine that belong to no object, and the decision to remove or keep them.

use clap::Args;
use hearth_api::recover::RecoveryStatus;
use hearth_meta::KindInfo;
use http::Method;
use serde_json::{Value, json};

use super::RECOVER_PATH;
use crate::client::{Client, JSON, parse_answer};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, prompt};
use crate::resource::{find_kind, kind_by_name};

#[derive(Debug, Args)]
pub(crate) struct Orphans {
    /// Kind of the resources, for example containers.
    #[arg(value_name = "KIND")]
    kind: String,
    /// Accept only the list with this id, which `hearth configuration status` shows.
    #[arg(long, value_name = "ID")]
    set: Option<String>,
    /// Do not ask for confirmation.
    #[arg(long, conflicts_with = "set")]
    yes: bool,
}

/// Whether nobody has decided yet about some of the orphans.
pub(super) fn need_decision(groups: &[Value]) -> bool {
    groups.iter().any(|group| !group["undecided"].is_null())
}

pub(super) fn lines(groups: &[Value]) -> Vec<String> {
    let mut lines = Vec::new();
    for group in groups {
        let kind = group["kind"].as_str().unwrap_or_default();
        let plural = kind_by_name(kind).map_or_else(|| kind.to_lowercase(), |kind| kind.plural.to_owned());
        let undecided = &group["undecided"];
        if !undecided.is_null() {
            let (why, id) = (text(&group["reason"]), text(&undecided["id"]));
            lines.push(format!("Orphaned {plural}: {why}. These are kept until you decide (set {id}):"));
            lines.extend(items(undecided));
            lines.push(format!(
                "  Remove them with `hearth configuration remove-orphans {plural} --set {id}`,"
            ));
            lines.push(format!(
                "  or keep them with `hearth configuration keep-orphans {plural} --set {id}`."
            ));
        }
        let retained = &group["kept"];
        if !retained.is_null() {
            lines.push(format!("Orphaned {plural} that are kept (set {}):", text(&retained["id"])));
            lines.extend(items(retained));
        }
    }
    lines
}

fn items(set: &Value) -> Vec<String> {
    let describe = |item: &Value| {
        let origin = match item["object"].as_str() {
            Some(object) => format!("belonged to {object}"),
            None => format!("belonged to an unknown object with uid {}", text(&item["uid"])),
        };
        format!("  {}  {origin}", text(&item["name"]))
    };
    set["items"].as_array().into_iter().flatten().map(describe).collect()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// The set that a decision applies to. Says so if there is none.
async fn find_set(kind: &KindInfo, client: &Client, out: &Output) -> Result<Option<Value>, Failure> {
    let status: RecoveryStatus = parse_answer(&client.get(RECOVER_PATH).await?)?;
    let group = status.questions.iter().find(|group| group["kind"] == kind.kind);
    // Without undecided orphans, the decision about the kept ones can be changed.
    let set =
        group.into_iter().flat_map(|group| [&group["undecided"], &group["kept"]]).find(|set| !set.is_null());
    if set.is_none() {
        out.note(&format!("there are no orphaned {}", kind.plural));
    }
    Ok(set.cloned())
}

/// Lists the resources that a removal would delete.
pub(super) async fn preview(args: &Orphans, client: &Client, out: &Output) -> Outcome {
    let kind = find_kind(&args.kind)?;
    let Some(current) = &find_set(&kind, client, out).await? else { return Ok(Exit::Done) };
    let id = text(&current["id"]);
    if let Some(other) = args.set.as_ref().filter(|set| *set != id) {
        return Err(Failure::new(
            Exit::Conflict,
            format!("set {other} has changed; the current set is {id}"),
        )
        .hint("review it with `hearth configuration status`"));
    }
    out.answer(json!({ "set": id, "items": current["items"] }));
    items(current).iter().for_each(|line| out.line(line));
    out.line(&format!(
        "These {} would be removed (dry run); add --set {id} to remove exactly these.",
        kind.plural
    ));
    Ok(Exit::Done)
}

pub(super) async fn decide(args: &Orphans, decision: &str, client: &Client, out: &Output) -> Outcome {
    let kind = find_kind(&args.kind)?;
    let Some(current) = &find_set(&kind, client, out).await? else { return Ok(Exit::Done) };
    let id = text(&current["id"]);
    if args.set.is_none() {
        items(current).iter().for_each(|line| out.line(line));
    }
    if args.set.is_none() && !args.yes {
        let question = match decision {
            "Remove" => format!("this removes these {} from the machine", kind.plural),
            _ => format!("this keeps these {}", kind.plural),
        };
        prompt::confirm(&question, &format!("review the list, then add --set {id} or --yes"), out).await?;
    }
    let set = args.set.as_deref().unwrap_or(id);
    let request = json!({ "kind": kind.kind, "decision": decision, "set": set });
    let path = format!("{RECOVER_PATH}/orphans");
    let response = client.send(Method::POST, &path, JSON, &request).await.map_err(Failure::from)?;
    let result = if decision == "Remove" { "deleting" } else { "kept" };
    out.add_fields(json!({ "set": set, "items": response["items"], "result": result }));
    let count = response["items"].as_array().map_or(0, Vec::len);
    match decision {
        "Remove" => out.note(&format!("removing {count} {}; see `hearth events -A`", kind.plural)),
        _ => out.note(&format!("keeping {count} {}", kind.plural)),
    }
    Ok(Exit::Done)
}
