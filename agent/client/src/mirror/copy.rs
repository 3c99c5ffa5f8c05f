//! Which kinds the agent gets, and which parts of their objects.

use hearth_engine::Object;
use hearth_meta::ObjectMeta;
use hearth_meta::labels::{GROUP, LINEAGE, OWNER_UID};
use serde_json::{Map, Value};

/// A kind whose objects are copied to the agent.
pub struct MirroredKind {
    pub name: &'static str,
    /// Whether the agent runs its controller. Otherwise the copy only declares what the server may request.
    pub is_run_by_agent: bool,
    /// The fields of the status that are copied. If the agent runs the controller, they only start a new copy.
    status_fields: &'static [&'static str],
}

/// Objects are delivered in this order. Secrets never leave the server.
pub const KINDS: [MirroredKind; 13] = [
    declared("Namespace", &[]),
    declared("User", &["uid"]),
    declared("Image", &[]),
    declared("Network", &[]),
    declared("Volume", &[]),
    // A container may notice first that a folder is missing or back.
    declared("Container", &["reason"]),
    // An agent that lost its store must not replace a missing directory by an empty one.
    run_by_agent("Folder", &["path", "disk"]),
    run_by_agent("HomeNetwork", &["machineNetworks", "machineNames", "refusedAt"]),
    run_by_agent("Share", &[]),
    run_by_agent("MdnsName", &["published"]),
    run_by_agent("HostPackage", &["lastHandledReconcileAt"]),
    run_by_agent("HostFile", &[]),
    run_by_agent("HostUnit", &[]),
];

const fn declared(name: &'static str, status_fields: &'static [&'static str]) -> MirroredKind {
    MirroredKind { name, is_run_by_agent: false, status_fields }
}

const fn run_by_agent(name: &'static str, status_fields: &'static [&'static str]) -> MirroredKind {
    MirroredKind { name, is_run_by_agent: true, status_fields }
}

pub fn find_kind(name: &str) -> Option<&'static MirroredKind> {
    KINDS.iter().find(|kind| kind.name == name)
}

pub fn is_run_by_agent(kind: &str) -> bool {
    find_kind(kind).is_some_and(|kind| kind.is_run_by_agent)
}

/// What the agent keeps of an object. It has no Apps, so the owner becomes a label.
pub fn copy_of(object: &Object, lineage: &str) -> Object {
    let source = &object.metadata;
    let mut labels = source.labels.clone().unwrap_or_default();
    labels.extend(object.owners().next().map(|owner| (OWNER_UID.to_owned(), owner.to_owned())));
    let mut annotations = source.annotations.clone().unwrap_or_default();
    annotations.retain(|name, _| name.starts_with(GROUP));
    annotations.insert(LINEAGE.into(), lineage.into());
    let metadata = ObjectMeta {
        name: source.name.clone(),
        namespace: source.namespace.clone(),
        uid: source.uid.clone(),
        generation: source.generation,
        creation_timestamp: source.creation_timestamp.clone(),
        deletion_timestamp: source.deletion_timestamp.clone(),
        labels: Some(labels),
        annotations: Some(annotations),
        ..ObjectMeta::default()
    };
    let fields = find_kind(&object.kind).map(|kind| kind.status_fields).unwrap_or_default();
    let status = fields.iter().filter_map(|field| Some((*field, object.status().get(field)?.clone())));
    let mut body = Map::new();
    body.extend(object.body.get("spec").map(|spec| ("spec".to_owned(), spec.clone())));
    if !fields.is_empty() {
        body.insert("status".into(), status.collect::<Value>());
    }
    Object { api_version: object.api_version.clone(), kind: object.kind.clone(), metadata, body }
}
