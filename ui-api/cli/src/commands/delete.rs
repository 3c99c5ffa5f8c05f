//! `hearth delete`: deletes objects, reports what happens to their data, and waits until they are gone.

use std::path::PathBuf;

use clap::{ArgAction, Args, ValueEnum};
use hearth_kinds::{AppSpec, DataPolicy, Folder, Snapshot, User, Volume};
use hearth_meta::labels::APP;
use http::Method;
use serde_json::json;

use crate::client::{ApiObject, Client, JSON, as_kind, parse_known};
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::manifest::{Manifests, Purpose, ReadOptions};
use crate::output::{Output, prompt};
use crate::resource::{Selection, Target, collection, encode, kind_by_name};
use crate::wait::{self, Goal};

/// Delete resources. App data is kept by default.
///
/// App data is only deleted if you pass --data, or if the app's spec.dataPolicy is Delete.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth delete photos --dry-run\n  hearth delete app/photos --data --yes\n  hearth delete -f photos.yaml"
)]
pub(super) struct Delete {
    /// App names, or resources as KIND/NAME... or KIND NAME...
    #[arg(value_name = "KIND/NAME", required_unless_present = "file", add = complete::objects())]
    objects: Vec<String>,
    /// Delete the resources declared in this file or directory; can be repeated.
    #[arg(short, long = "filename", value_name = "FILE", conflicts_with = "objects")]
    file: Vec<PathBuf>,
    /// Also read the manifests in subdirectories.
    #[arg(short = 'R', long, requires = "file")]
    recursive: bool,
    #[command(flatten)]
    options: DeleteOptions,
    /// Delete dependent resources afterward (background), first (foreground) or not at all (orphan).
    #[arg(
        long,
        value_enum,
        value_name = "background|foreground|orphan",
        hide_possible_values = true,
        hide_short_help = true,
        conflicts_with = "data"
    )]
    cascade: Option<PropagationPolicy>,
    /// Succeed even if a resource does not exist.
    #[arg(long)]
    ignore_not_found: bool,
}

#[derive(Debug, Args)]
pub(super) struct DeleteOptions {
    /// Also delete the app's data. This cannot be undone.
    #[arg(long)]
    data: bool,
    /// Delete data without asking for confirmation.
    #[arg(short, long)]
    yes: bool,
    /// Show what would be deleted, without changing anything.
    #[arg(long)]
    dry_run: bool,
    /// Wait until everything is deleted (up to 2 minutes, or --timeout).
    #[arg(long, default_value_t = true, num_args = 0..=1, default_missing_value = "true", action = ArgAction::Set)]
    wait: bool,
}

impl DeleteOptions {
    /// A dry run asks nothing.
    fn is_confirmed(&self) -> bool {
        self.yes || self.dry_run
    }
}

/// What happens to dependent objects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum PropagationPolicy {
    /// Delete them after their owner.
    Background,
    /// Delete them before their owner.
    Foreground,
    /// Keep them.
    Orphan,
}

impl PropagationPolicy {
    fn as_str(self) -> &'static str {
        match self {
            Self::Background => "Background",
            Self::Foreground => "Foreground",
            Self::Orphan => "Orphan",
        }
    }
}

pub(super) async fn run(args: Delete, client: &Client, out: &Output) -> Outcome {
    let targets = parse_targets(&args, client, out).await?;
    let mut found = Vec::new();
    for target in targets {
        match client.find(&target).await? {
            Some(object) => found.push((target, object)),
            None if args.ignore_not_found || !args.file.is_empty() => {
                out.note(&format!("{target} does not exist"))
            }
            None => return Err(client.not_found(&target).await),
        }
    }
    delete_all(found, &args.options, args.cascade, client, out).await
}

pub(super) async fn delete_apps(
    targets: &[Target],
    options: &DeleteOptions,
    client: &Client,
    out: &Output,
) -> Outcome {
    let mut found = Vec::new();
    for target in targets {
        found.push((target.clone(), client.get_existing(target).await?));
    }
    delete_all(found, options, None, client, out).await
}

async fn delete_all(
    found: Vec<(Target, ApiObject)>,
    options: &DeleteOptions,
    cascade: Option<PropagationPolicy>,
    client: &Client,
    out: &Output,
) -> Outcome {
    if options.data {
        confirm_data_deletion(options, &found, client, out).await?;
    }
    for (target, object) in &found {
        match side_effect(target, object) {
            Some(effect) if options.is_confirmed() => out.note(&effect),
            Some(effect) => prompt::confirm(&effect, "add --yes to confirm", out).await?,
            None => {}
        }
        let effect = if target.kind.kind == "Disk" {
            let effect = super::disk::describe_dependents(target, client).await?;
            effect.map(|effect| {
                format!("{effect} until you add the disk again or restore them; no files are deleted")
            })
        } else {
            describe_displaced_work(object).map(|data| format!("{target}: this permanently deletes {data}"))
        };
        if let Some(effect) = effect {
            // A script has named the disk or the snapshot, so it needs no further flag.
            if options.is_confirmed() || !prompt::is_interactive(out) {
                out.note(&effect);
            } else {
                prompt::confirm(&effect, "add --yes to confirm", out).await?;
            }
        }
        let keeps_data = !options.data && !has_delete_policy(object);
        if target.kind.kind == "App" && keeps_data && cascade != Some(PropagationPolicy::Orphan) {
            note_snapshots(target, client, out).await;
        }
    }
    let mut requested = Vec::new();
    for (target, object) in found {
        delete_object(options, cascade, &target, &object, client, out).await?;
        out.record(&target, if options.dry_run { "deleted" } else { "deleting" });
        if target.kind.kind == "App" {
            let deletes_data = options.data || has_delete_policy(&object);
            out.record_fields(
                &target,
                json!({ "deletesData": deletes_data && cascade != Some(PropagationPolicy::Orphan) }),
            );
        }
        requested.push(target);
    }
    if options.dry_run {
        requested.iter().for_each(|target| out.line(&format!("{target} deleted (dry run)")));
        return Ok(Exit::Done);
    }
    if options.wait && !requested.is_empty() {
        return wait::wait_for_all(
            client,
            out,
            &requested,
            &Goal::Deleted,
            client.wait_timeout(wait::DEFAULT_TIMEOUT),
        )
        .await;
    }
    requested.iter().for_each(|target| out.line(&format!("{target} deletion requested")));
    Ok(Exit::Done)
}

async fn parse_targets(args: &Delete, client: &Client, out: &Output) -> Result<Vec<Target>, Failure> {
    if !args.file.is_empty() {
        let options = ReadOptions {
            namespace: client.namespace(),
            recursive: args.recursive,
            purpose: Purpose::Identify,
        };
        let manifests = Manifests::read(&args.file, &options, out)?;
        // In reverse order: apps before the secrets and namespaces they need.
        return Ok(manifests.items.into_iter().rev().map(|manifest| manifest.target).collect());
    }
    match client.select(&args.objects, false).await? {
        Selection::Objects(targets) => Ok(targets),
        Selection::Kinds(_) => Err(Failure::usage("specify the resources to delete, for example app/photos")),
    }
}

/// Deleting data takes two flags, or `--data` and a confirmation.
async fn confirm_data_deletion(
    options: &DeleteOptions,
    found: &[(Target, ApiObject)],
    client: &Client,
    out: &Output,
) -> Result<(), Failure> {
    if let Some((other, _)) = found.iter().find(|(target, _)| target.kind.kind != "App") {
        return Err(Failure::usage(format!("--data only applies to apps, not to {other}")));
    }
    if found.is_empty() || options.is_confirmed() {
        return Ok(());
    }
    let mut names = Vec::new();
    for (target, _) in found {
        names.push(format!("{target}{}", data_locations(target, client).await));
    }
    let question = format!("this permanently deletes the data of {}", names.join(", "));
    prompt::confirm(&question, "add --yes to confirm", out).await
}

/// Says which snapshots stay with the data of an app that is uninstalled.
async fn note_snapshots(target: &Target, client: &Client, out: &Output) {
    let mut deleted = Vec::new();
    for snapshot in list_dependents("Snapshot", target, client).await {
        match describe_displaced_work(&snapshot) {
            Some(data) => out.note(&format!("{target}: snapshot/{} is kept, with {data}", snapshot.name())),
            None => deleted.push(snapshot.name().to_owned()),
        }
    }
    if !deleted.is_empty() {
        out.note(&format!("{target}: its snapshots from updates will be deleted ({})", deleted.join(", ")));
    }
}

/// `None` unless the object is a Snapshot with data that exists nowhere else.
fn describe_displaced_work(object: &ApiObject) -> Option<String> {
    let size = as_kind::<Snapshot>(object).filter(Snapshot::holds_displaced_work)?.status?.size?;
    Some(format!("{size} of data that a rollback or restore replaced"))
}

/// What a deletion does to other objects, if that needs a confirmation.
fn side_effect(target: &Target, object: &ApiObject) -> Option<String> {
    if let Some(Folder { spec, status: Some(status), .. }) = as_kind(object) {
        let (path, users) = (spec.path.filter(|_| !status.used_by.is_empty())?, status.used_by.join(", "));
        return Some(format!("{target}: the files are kept in {path}, but {users} will lose access to them"));
    }
    let status = as_kind::<User>(object)?.status?;
    Some(format!(
        "{target}: the user's account, apps and shares will be removed. Their files are kept in {} and {}; \
         `hearth configuration status` lists their app data",
        status.archive_path?, status.home?
    ))
}

async fn delete_object(
    options: &DeleteOptions,
    cascade: Option<PropagationPolicy>,
    target: &Target,
    object: &ApiObject,
    client: &Client,
    out: &Output,
) -> Result<(), Failure> {
    let deletes_data = has_delete_policy(object);
    if options.data && options.dry_run {
        out.note(&format!("{target}: its data would be deleted{}", data_locations(target, client).await));
    } else if options.data && !deletes_data {
        client.patch(target, &json!({ "spec": { "dataPolicy": "Delete" } })).await?;
        out.note(&format!("{target}: spec.dataPolicy set to Delete; its data will be deleted"));
    } else if target.kind.kind == "App" {
        let data_note = if cascade == Some(PropagationPolicy::Orphan) {
            "its containers keep running and its volumes are kept, but its URL is removed"
        } else if deletes_data {
            "its data will be deleted (spec.dataPolicy is Delete)"
        } else {
            "its data is kept"
        };
        out.note(&format!("{target}: {data_note}{}", data_locations(target, client).await));
    }
    // The precondition protects an object that was created with the same name meanwhile.
    let mut body = json!({ "apiVersion": "v1", "kind": "DeleteOptions", "preconditions": { "uid": object.metadata.uid } });
    if let Some(cascade) = cascade {
        body["propagationPolicy"] = cascade.as_str().into();
    }
    if options.dry_run {
        body["dryRun"] = json!(["All"]);
    }
    match client.send(Method::DELETE, &target.path(), JSON, &body).await {
        Err(error) if error.is_not_found() => Ok(()),
        answered => answered.map(drop).map_err(Failure::from),
    }
}

/// The objects of a kind that belong to an app; empty without permission to read them.
async fn list_dependents(kind: &str, target: &Target, client: &Client) -> Vec<ApiObject> {
    let Some(kind) = kind_by_name(kind) else { return Vec::new() };
    let selector = encode(&format!("{APP}={}", target.name));
    let path = format!("{}?labelSelector={selector}", collection(&kind, target.namespace.as_deref()));
    ApiObject::items(&client.list(&path, JSON).await.unwrap_or_default()).collect()
}

fn has_delete_policy(app: &ApiObject) -> bool {
    parse_known::<AppSpec>(app.spec()).data_policy == DataPolicy::Delete
}

/// The volumes of an app in parentheses; empty without volumes.
async fn data_locations(target: &Target, client: &Client) -> String {
    let locations = list_dependents("Volume", target, client).await.into_iter().map(|volume| {
        let name = volume.name();
        match as_kind::<Volume>(&volume).and_then(|it| it.status?.host_path) {
            Some(path) => format!("volume/{name} at {path}"),
            None => format!("volume/{name}"),
        }
    });
    let locations: Vec<String> = locations.collect();
    if locations.is_empty() { String::new() } else { format!(" ({})", locations.join(", ")) }
}
