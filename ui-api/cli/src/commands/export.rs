//! `hearth export`: writes objects as manifests that can be applied again.
//!
//! The manifests contain only what users set: no status, no server metadata, no defaults and no dependent objects.
//! `managedFields` tells which fields were set. Applying an export to the same server changes nothing.

use std::path::{Path, PathBuf};

use clap::Args;
use hearth_api::object_diff::LAST_APPLIED;
use hearth_charts::yaml;
use hearth_kinds::permissions::LAN_UNDECIDED;
use hearth_kinds::{HOUSEHOLD, SYSTEM};
use hearth_meta::labels::{
    self, CREATED_BY_SETUP, DECLARED_IN, GIT_SOURCE, KEPT_APPS, NODE, PROXY_REPORT, UNLISTED_FILES_SINCE,
    is_user_request,
};
use hearth_meta::overrides::{read_field, write_field};
use hearth_meta::{KindInfo, Scope};
use hearth_server::loader::creation_order;
use serde_json::{Map, Value, json};

use super::edit::editable_fields;
use super::get::DocumentFormat;
use crate::client::{ApiObject, Client, ClientError};
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::resource::{Selection, Target, kinds};

mod credentials;
pub(super) mod layout;
mod project;
mod services;

use layout::{ExportFile, Layout};

/// Export resources as manifests for `hearth apply`.
///
/// Status fields, default values and resources created by apps are omitted. Without --with-secrets, the export fails if a
/// field contains a credential.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth export app/photos > photos.yaml\n  hearth export -A --to manifests/\n  hearth export -A --to homelab/ --layout repository\n  hearth export apps,secrets --with-secrets --to manifests/ --force\n  hearth export app/photos -o json\n  sudo hearth export app/photos --compose /srv/photos"
)]
pub(super) struct Export {
    /// Resources to export: app names, KIND, KIND,KIND, KIND NAME... or KIND/NAME... [default: everything].
    #[arg(value_name = "KIND[/NAME]", add = complete::kinds_and_objects())]
    objects: Vec<String>,
    /// Export resources from all namespaces.
    #[arg(short = 'A', long)]
    all_namespaces: bool,
    /// Include Secrets, and credentials in other resources, unencrypted.
    #[arg(long)]
    with_secrets: bool,
    /// Output format.
    #[arg(
        short,
        long,
        value_enum,
        default_value = "yaml",
        value_name = "yaml|json",
        hide_possible_values = true
    )]
    output: DocumentFormat,
    /// Write one file per resource to this directory, readable only by you.
    #[arg(long, value_name = "DIR")]
    to: Option<PathBuf>,
    /// With --to: `repository` writes a directory per app, with its Compose and config files. Files without credentials
    /// are readable by everyone, including the server.
    #[arg(
        long,
        value_enum,
        default_value_t,
        value_name = "flat|repository",
        hide_possible_values = true,
        requires = "to"
    )]
    layout: Layout,
    /// Overwrite existing files.
    #[arg(long, requires = "to")]
    force: bool,
    /// Export one app and its data to this new directory, as a Compose project that runs without Hearth. Requires root
    /// on the server, and stops the app during the copy.
    #[arg(long, value_name = "DIR", conflicts_with_all = ["to", "all_namespaces", "with_secrets"])]
    compose: Option<PathBuf>,
}

#[derive(Default)]
struct ExportedObjects {
    objects: Vec<(Target, Value)>,
    /// Notes about objects that are not included.
    skipped: Vec<String>,
}

pub(super) async fn run(args: Export, client: &Client, out: &Output) -> Outcome {
    if let Some(folder) = &args.compose {
        let out = if args.output == DocumentFormat::Json { out.with_document() } else { out.clone() };
        let exit = project::run(&args.objects, folder, client, &out).await?;
        out.add_fields(json!({ "folder": folder.to_string_lossy() }));
        out.print_document(false, false);
        return Ok(exit);
    }
    let selection = match args.objects.is_empty() {
        true => None,
        false => Some(client.select(&args.objects, true).await?),
    };
    let omits_secrets = selection.is_none() && !args.with_secrets;
    let exported = match selection {
        Some(Selection::Objects(targets)) => export_objects(&args, targets, client).await?,
        Some(Selection::Kinds(kinds)) => {
            let kinds: Vec<&KindInfo> = kinds.iter().map(AsRef::as_ref).collect();
            if let Some(why) = kinds.iter().find_map(|kind| export_error(kind, args.with_secrets)) {
                return Err(why);
            }
            export_kinds(&args, &kinds, false, client).await?
        }
        None => export_kinds(&args, &exportable_kinds(&args), true, client).await?,
    };
    exported.skipped.iter().for_each(|line| out.note(line));
    let mut credentials = credentials::Credentials::default();
    let mut files = Vec::new();
    for (target, object) in &exported.objects {
        let file = args.to.as_ref().map(|folder| {
            let own = layout::files_of(target, object, args.layout, args.output);
            let manifest = folder.join(&own[0].path);
            files.push(own);
            manifest
        });
        let in_output = || format!("{target}{}", target.namespace_flag(client.namespace()));
        credentials.check(&file.map_or_else(in_output, |file| file.display().to_string()), object);
    }
    if !args.with_secrets {
        credentials.refuse()?;
    }
    match &args.to {
        _ if exported.objects.is_empty() => out.note("nothing to export"),
        Some(folder) => write(&args, folder, &exported.objects, &files, out)?,
        None => {
            let objects: Vec<Value> = exported.objects.into_iter().map(|(_, object)| object).collect();
            out.data(&serialize(&objects, args.output));
        }
    }
    credentials.warn(out);
    if omits_secrets {
        out.note("Secrets are not included, and no credentials were detected elsewhere; add --with-secrets to export Secrets");
    }
    Ok(Exit::Done)
}

/// The kinds that users declare, in the order in which they have to be applied.
fn exportable_kinds(args: &Export) -> Vec<&'static KindInfo> {
    let is_exportable = |kind: &&KindInfo| why_not_exported(kind).is_none();
    let all = kinds().iter().map(AsRef::as_ref).filter(is_exportable);
    let mut all: Vec<&KindInfo> = all.filter(|kind| args.with_secrets || !kind.is_secret).collect();
    all.sort_by_key(|kind| creation_order(kind.kind));
    all
}

/// Why a kind cannot be exported, if so.
fn export_error(kind: &KindInfo, with_secrets: bool) -> Option<Failure> {
    if kind.is_secret && !with_secrets {
        let failure = Failure::usage("exported Secrets contain their values unencrypted");
        return Some(failure.hint("add --with-secrets to export them"));
    }
    let why = why_not_exported(kind)?;
    Some(Failure::new(Exit::Rejected, format!("cannot export {}: {why}", kind.plural)))
}

fn why_not_exported(kind: &KindInfo) -> Option<&'static str> {
    match kind.kind {
        "Package" => Some("packages are read from their sources; export the catalogsources instead"),
        "Event" => Some("events are recorded by the server"),
        own => hearth_kinds::registry::Entry::find(own)?.not_exported,
    }
}

async fn export_objects(
    args: &Export,
    targets: Vec<Target>,
    client: &Client,
) -> Result<ExportedObjects, Failure> {
    let mut exported = ExportedObjects::default();
    for target in targets {
        if let Some(why) = export_error(&target.kind, args.with_secrets) {
            return Err(why);
        }
        let object = client.get_existing(&target).await?;
        if let Some(owner) = owner_of(&object) {
            let message = format!("{target} is created and managed by {owner}");
            return Err(Failure::new(Exit::Rejected, message)
                .hint(format!("export its owner: hearth export {owner}")));
        }
        exported.add(target, &object);
    }
    Ok(exported)
}

async fn export_kinds(
    args: &Export,
    kinds: &[&KindInfo],
    is_complete: bool,
    client: &Client,
) -> Result<ExportedObjects, Failure> {
    let mut exported = ExportedObjects::default();
    for kind in kinds {
        let items = match client.list_objects(kind, (!args.all_namespaces).then(|| client.namespace())).await
        {
            // Reported, because the export would look complete otherwise.
            Err(ClientError::Api(api_error)) if api_error.code == 403 && is_complete => {
                exported.skipped.push(format!("{} are not included: {}", kind.plural, api_error.message));
                continue;
            }
            other => other?,
        };
        for item in items {
            let Some(target) = item.target() else { continue };
            if is_declared(&target, &item, client.namespace()) {
                exported.add(target, &item);
            }
        }
    }
    Ok(exported)
}

impl ExportedObjects {
    fn add(&mut self, target: Target, object: &ApiObject) {
        if object.is_terminating() {
            return self.skipped.push(format!("{target} is not included: it is being deleted"));
        }
        let manifest = to_manifest(&target.kind, &object.json);
        self.objects.push((target, manifest));
    }
}

fn owner_of(object: &ApiObject) -> Option<String> {
    let owner = object.metadata.owner_references.as_ref()?.first()?;
    Some(format!("{}/{}", owner.kind.to_lowercase(), owner.name))
}

/// Whether a user declared the object, as opposed to an app or the server.
fn is_declared(target: &Target, object: &ApiObject, namespace: &str) -> bool {
    if owner_of(object).is_some() {
        return false;
    }
    let has_managed_fields = object.metadata.managed_fields.as_ref().is_some_and(|all| !all.is_empty());
    match target.kind.kind {
        // These exist on every server. That of a user must exist before their apps can be applied.
        "Namespace" => ![HOUSEHOLD, SYSTEM].contains(&target.name.as_str()),
        // Apps name the joined ones.
        "Machine" if target.name != hearth_meta::node::MAIN => true,
        // Apps and Secrets have no `managedFields` in a rebuilt store, and neither does a Disk that the server adds for a user,
        // or the admin from the first setup.
        "App" | "Disk" | "Secret" | "User" => true,
        _ if target.namespace.as_deref() == Some(SYSTEM) => has_managed_fields && namespace == SYSTEM,
        _ => has_managed_fields,
    }
}

/// Removes one-time requests such as a pause, and the notes of other clients, from the annotations.
pub(super) fn remove_requests(metadata: &mut Value) {
    if let Some(annotations) = metadata.get_mut("annotations").and_then(Value::as_object_mut) {
        let omitted = [
            CREATED_BY_SETUP,
            DECLARED_IN,
            GIT_SOURCE,
            KEPT_APPS,
            LAST_APPLIED,
            labels::FORMER_NAME,
            labels::KEEP_PORTS_OPEN,
            labels::OPEN_PORTS,
            labels::SETUP_DEVICES,
            PROXY_REPORT,
            UNLISTED_FILES_SINCE,
        ];
        annotations.retain(|name, _| !omitted.contains(&name.as_str()) && !is_user_request(name));
    }
    if let Some(fields) = metadata.as_object_mut() {
        fields.retain(|_, value| !value.as_object().is_some_and(Map::is_empty));
    }
}

/// The manifest that declares this object: only the fields that users set, if the defaults restore the rest.
fn to_manifest(kind: &KindInfo, object: &Value) -> Value {
    let mut manifest = editable_fields(object);
    let metadata = &mut manifest["metadata"];
    // The store writes it from `spec.node`.
    metadata.get_mut("labels").and_then(Value::as_object_mut).map(|labels| labels.remove(NODE));
    remove_requests(metadata);
    if kind.scope == Scope::Cluster
        && let Some(fields) = metadata.as_object_mut()
    {
        fields.remove("namespace");
    }
    let fields: Vec<&Value> = object["metadata"]["managedFields"]
        .as_array()
        .into_iter()
        .flatten()
        .filter(|entry| entry["subresource"].is_null())
        .map(|entry| &entry["fieldsV1"]["f:spec"])
        .filter(|fields| !fields.is_null())
        .collect();
    if kind.is_secret || !manifest["spec"].is_object() {
        return manifest;
    }
    // The dashboard and `hearth install` send all fields, and so own the defaults too.
    if let Some(schema) = &kind.schema {
        remove_defaults(&mut manifest["spec"], &schema["properties"]["spec"]);
    }
    if fields.is_empty() {
        return manifest;
    }
    let mut written = manifest.clone();
    keep_owned_fields(&mut written["spec"], &fields);
    // No client owns it, but another server would cut the app off without it.
    write_field(&mut written, LAN_UNDECIDED, read_field(object, LAN_UNDECIDED).clone());
    // Fall back to all fields if the defaults do not restore what was removed.
    let mut with_defaults = written.clone();
    kind.set_defaults(&mut with_defaults, Some(object));
    if with_defaults["spec"] == object["spec"] { written } else { manifest }
}

/// Removes the fields that have their default value. A file that declared `state: Running` would undo every stop.
pub(super) fn remove_defaults(value: &mut Value, schema: &Value) {
    let Some(fields) = value.as_object_mut() else { return };
    fields.retain(|name, value| {
        let schema = &schema["properties"][name];
        let is_default = schema.get("default") == Some(&*value);
        remove_defaults(value, schema);
        !is_default
    });
}

/// Removes the fields without an owner in `managedFields`.
fn keep_owned_fields(value: &mut Value, owned: &[&Value]) {
    let Some(fields) = value.as_object_mut() else { return };
    fields.retain(|name, value| {
        let within: Vec<&Value> =
            owned.iter().map(|owned| &owned[format!("f:{name}")]).filter(|owned| !owned.is_null()).collect();
        // An empty entry means that the map was set as one value.
        let is_whole = within.iter().any(|owned| owned.as_object().is_some_and(Map::is_empty));
        if !is_whole {
            keep_owned_fields(value, &within);
        }
        !within.is_empty()
    });
}

fn serialize(objects: &[Value], format: DocumentFormat) -> String {
    match (format, objects) {
        (DocumentFormat::Yaml, objects) => {
            objects.iter().map(yaml::to_string).collect::<Vec<_>>().join("---\n")
        }
        (DocumentFormat::Json, [one]) => format!("{one:#}\n"),
        (DocumentFormat::Json, many) => {
            format!("{:#}\n", json!({ "apiVersion": "v1", "kind": "List", "items": many }))
        }
    }
}

/// `files` has the files of each object.
fn write(
    args: &Export,
    folder: &Path,
    objects: &[(Target, Value)],
    files: &[Vec<ExportFile>],
    out: &Output,
) -> Result<(), Failure> {
    let all: Vec<&ExportFile> = files.iter().flatten().collect();
    layout::write(folder, &all, args.layout, args.force)?;
    all.iter().for_each(|file| out.line(&folder.join(&file.path).display().to_string()));
    for ((target, object), files) in objects.iter().zip(files).filter(|(_, files)| files.len() > 1) {
        let manifest = folder.join(&files[0].path);
        if !layout::declares(&manifest, object) {
            let manifest = manifest.display();
            out.message(&format!(
                "warning: other files next to {manifest} would change {target}; remove them"
            ));
        }
    }
    if args.layout == Layout::Repository && all.iter().any(|file| file.is_private) {
        out.message(
            "files with credentials are readable only by you; encrypt Secrets with SOPS before you commit them, and \
             give the `hearth` account read access if the server watches this directory",
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::to_manifest;
    use crate::resource::kind_by_name;

    #[test]
    fn omits_fields_that_defaults_restore() {
        let mut object = json!({
            "apiVersion": "hearth.dev/v1", "kind": "App",
            "metadata": {
                "name": "photos", "namespace": "household", "uid": "u", "resourceVersion": "7", "generation": 2,
                "finalizers": ["hearth.dev/app"],
                "annotations": { "hearth.dev/reconcile-requested-at": "x", "note": "mine" },
                "managedFields": [
                    { "manager": "hearth", "fieldsV1": { "f:spec": { "f:compose": {}, "f:permissions": { "f:internet": {} } } } },
                    { "manager": "hearth", "subresource": "status", "fieldsV1": { "f:spec": { "f:slug": {} } } },
                ],
            },
            "spec": { "compose": "x", "permissions": { "internet": false }, "slug": "photos", "preferredSlugs": ["photos"] },
            "status": { "summary": "Ready" },
        });
        let kind = kind_by_name("App").unwrap();
        kind.set_defaults(&mut object, None);
        let manifest = to_manifest(&kind, &object);
        assert_eq!(manifest["spec"], json!({ "compose": "x", "permissions": { "internet": false } }));
        assert_eq!(
            manifest["metadata"],
            json!({ "name": "photos", "namespace": "household", "annotations": { "note": "mine" } })
        );
        assert!(manifest["status"].is_null());
        // `mainPort` has neither an owner nor a default.
        object["spec"]["mainPort"] = 80.into();
        let spec = &to_manifest(&kind, &object)["spec"];
        assert_eq!(
            (&spec["mainPort"], &spec["slug"], &spec["state"]),
            (&json!(80), &json!("photos"), &json!(null))
        );
    }
}
