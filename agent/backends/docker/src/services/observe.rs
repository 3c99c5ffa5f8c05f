//! Converts Docker's services and tasks to the terms of the spec.

use hearth_backends::services::{ObservedService, Task, TaskState};
use hearth_meta::Time;
use hearth_meta::labels::{APPLIED_HASH, UID};
use serde::Deserialize;
use serde_json::Value;

use super::{NOTE_LABEL, SERIAL_LABEL};
use crate::swarm::{items, text};

pub(super) fn parse_service(service: &Value, tasks: &Value, nodes: &Value) -> ObservedService {
    let spec = &service["Spec"];
    let ready = || items(nodes).filter(|node| node["Status"]["State"] == "ready");
    // The tasks of a dead machine keep their last state. Right after its own start, the manager knows no machine's.
    let is_alive = |task: &&Value| {
        task["NodeID"].is_null()
            || items(nodes).any(|it| it["ID"] == task["NodeID"] && it["Status"]["State"] != "down")
    };
    let own = items(tasks).filter(|task| task["ServiceID"] == service["ID"]).filter(is_alive);
    let mut tasks = Vec::from_iter(own.filter_map(parse_task));
    tasks.sort_by_key(|task| task.since.0);
    let usable = ready().filter(|node| node["Spec"]["Availability"] == "active");
    ObservedService {
        name: text(&spec["Name"]).unwrap_or_default(),
        labels: Deserialize::deserialize(&spec["Labels"]).unwrap_or_default(),
        replicas: i32::deserialize(&spec["Mode"]["Replicated"]["Replicas"]).unwrap_or_default(),
        note: text(&spec["Labels"][NOTE_LABEL]).unwrap_or_default(),
        is_edited: is_edited(service),
        is_paused: service["UpdateStatus"]["State"] == "paused",
        has_only_files: false,
        tasks,
        nodes: usable
            .filter_map(|node| Some((text(&node["ID"])?, node["Version"]["Index"].as_u64()?)))
            .collect(),
    }
}

/// Adds an entry for each service of which only secrets exist, so that it can still be removed.
pub(super) fn add_leftovers(services: &mut Vec<ObservedService>, secrets: &[Value]) {
    for spec in secrets.iter().map(|secret| &secret["Spec"]) {
        let leftover = ObservedService {
            name: text(&spec["Name"]).unwrap_or_default(),
            labels: Deserialize::deserialize(&spec["Labels"]).unwrap_or_default(),
            has_only_files: true,
            ..ObservedService::default()
        };
        if services.iter().all(|service| service.label(UID) != leftover.label(UID)) {
            services.push(leftover);
        }
    }
}

pub(super) fn is_edited(service: &Value) -> bool {
    let serial = |spec: &str| service[spec]["Labels"][SERIAL_LABEL].as_str()?.parse::<u64>().ok();
    serial("Spec") <= serial("PreviousSpec")
}

/// `None` for one that was stopped deliberately.
fn parse_task(task: &Value) -> Option<Task> {
    let status = &task["Status"];
    let should_run = matches!(task["DesiredState"].as_str()?, "ready" | "running");
    let state = match status["State"].as_str()? {
        "failed" | "complete" => TaskState::Exited,
        "rejected" => TaskState::Rejected,
        "shutdown" | "orphaned" | "remove" => return None,
        "running" if should_run => TaskState::Running,
        _ if should_run => TaskState::Starting,
        "starting" | "running" => TaskState::Stopping,
        _ => return None,
    };
    Some(Task {
        slot: task["Slot"].as_u64()?,
        node_id: text(&task["NodeID"]),
        container_id: text(&status["ContainerStatus"]["ContainerID"]),
        hash: text(&task["Spec"]["ContainerSpec"]["Labels"][APPLIED_HASH]).unwrap_or_default(),
        state,
        since: Time(status["Timestamp"].as_str()?.parse().ok()?),
        error: text(&status["Err"]),
    })
}
