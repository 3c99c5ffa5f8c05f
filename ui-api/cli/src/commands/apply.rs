//! `hearth apply`: creates or updates the objects that files declare.
//!
//! A server-side dry run of all objects together comes first, so an invalid object or a conflict prevents every write.
//! An existing object gets the spec of the file; labels and annotations are merged. Concurrent changes of other clients
//! are not overwritten.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use hearth_api::changes::{DryRunRequest, DryRunResult, PlannedWrite};
use hearth_api::endpoints::apps::DryRunWrites;
use hearth_kinds::App;
use hearth_kinds::app::first_half_of_swap;
use http::Method;
use serde_json::Value;

use super::backup::WritableFolders;
use super::rollback::undo_hint;
use crate::client::{ApiError, ApiObject, Client, ClientError, JSON, as_kind, resource_version};
use crate::exit::{Exit, Failure, Outcome};
use crate::manifest::{Manifest, Manifests, Purpose, ReadOptions};
use crate::output::{Output, Style, paint};
use crate::resource::{Target, collection};
use crate::wait::{self, Goal, follow};

const DEFAULT_TIMEOUT: Duration = Duration::from_secs(300);

/// Attempts per object: each change of its status between reading and writing causes a conflict.
const MAX_ATTEMPTS: usize = 10;

/// Create or update resources from manifest files.
///
/// All resources are validated first. If any of them is invalid or conflicts with another, nothing is changed.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth apply -f photos.yaml --wait\n  hearth apply -R -f manifests/ --dry-run\n  cat app.yaml | hearth apply -f -"
)]
pub(super) struct Apply {
    /// File, directory of .yaml and .json files, or - for standard input; can be repeated.
    #[arg(short, long = "filename", required = true, value_name = "FILE")]
    file: Vec<PathBuf>,
    /// Also read the manifests in subdirectories.
    #[arg(short = 'R', long)]
    recursive: bool,
    #[command(flatten)]
    options: ApplyOptions,
}

#[derive(Debug, Args)]
pub(super) struct ApplyOptions {
    /// Wait until everything is Ready, has failed or needs your action (up to 5 minutes, or --timeout).
    #[arg(long)]
    wait: bool,
    /// Validate and show what would happen, without changing anything.
    #[arg(long)]
    dry_run: bool,
    /// Exit with code 20 if something was changed, or would be with --dry-run.
    #[arg(long)]
    detailed_exitcode: bool,
}

/// What must be true of an object on the server before it is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Precondition {
    Any,
    /// It does not exist.
    Absent,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ApplyResult {
    Created,
    Changed,
    Unchanged,
}

pub(super) async fn run(args: Apply, client: &Client, out: &Output) -> Outcome {
    let options =
        ReadOptions { namespace: client.namespace(), recursive: args.recursive, purpose: Purpose::Apply };
    let manifests = Manifests::read(&args.file, &options, out)?;
    apply_manifests(&manifests, &args.options, Precondition::Any, client, out).await
}

/// Creates or updates all objects in order, then waits for them if `--wait` is set.
pub(super) async fn apply_manifests(
    manifests: &Manifests,
    options: &ApplyOptions,
    precondition: Precondition,
    client: &Client,
    out: &Output,
) -> Outcome {
    let stored = find_all(manifests, client).await?;
    check_not_terminating(manifests, &stored)?;
    let results = dry_run_all(manifests, &stored, client).await?;
    results.iter().flat_map(|result| &result.warnings).for_each(|warning| client.print_warning(warning));
    let ordered = Vec::from_iter(results.iter().filter_map(|result| manifests.items.get(result.index)));
    if options.dry_run {
        for (manifest, result) in ordered.into_iter().zip(&results).filter(|(_, it)| !it.is_partial) {
            let result = match stored.get(result.index) {
                Some(Some(_)) if result.is_changed => ApplyResult::Changed,
                Some(Some(_)) => ApplyResult::Unchanged,
                _ => ApplyResult::Created,
            };
            print_result(manifest, result, true, out);
        }
        return Ok(options.exit_for(results.iter().any(|result| result.is_changed)));
    }
    let (mut applied, mut apps, mut is_changed) = (Vec::new(), Vec::new(), false);
    let mut writable = WritableFolders::default();
    for (manifest, planned) in ordered.into_iter().zip(&results) {
        match apply_manifest(manifest, precondition, planned.is_partial, client).await {
            Ok(_) if planned.is_partial => {}
            Ok((result, before, object)) => {
                print_result(manifest, result, false, out);
                is_changed |= result != ApplyResult::Unchanged;
                writable.add(before.as_deref(), &object);
                // Half of a swap cannot be undone alone.
                let is_swap = results.iter().any(|it| it.is_partial && it.index == planned.index);
                let can_be_undone =
                    result == ApplyResult::Changed && !manifest.target.kind.is_secret && !is_swap;
                if let Some(undo_hint) = before
                    .filter(|_| can_be_undone)
                    .and_then(|it| undo_hint(&manifest.target, client, &it, &object))
                {
                    out.note(&format!("  {undo_hint}"));
                }
                applied.push(manifest.target.clone());
                apps.extend((manifest.target.kind.kind == "App").then_some((&manifest.target, object)));
            }
            Err(failure) => {
                if !applied.is_empty() {
                    let names: Vec<String> = applied.iter().map(Target::to_string).collect();
                    out.message(&format!("stopped after an error; already applied: {}", names.join(", ")));
                }
                return Err(failure);
            }
        }
    }
    writable.ask_about_backups(false, client, out).await;
    applied.retain(Target::has_summary);
    let exit = options.wait_if_requested(&applied, client, out).await?;
    if options.wait {
        report_on_apps(&apps, client).await?;
    }
    match exit {
        Exit::Done => Ok(options.exit_for(is_changed)),
        exit => Ok(exit),
    }
}

impl ApplyOptions {
    /// Waits until the objects are Ready, if `--wait` is set.
    pub(super) async fn wait_if_requested(
        &self,
        targets: &[Target],
        client: &Client,
        out: &Output,
    ) -> Outcome {
        if !self.wait || self.dry_run {
            return Ok(Exit::Done);
        }
        let ready = Goal::Summary(hearth_meta::Summary::Ready);
        wait::wait_for_all(client, out, targets, &ready, client.wait_timeout(DEFAULT_TIMEOUT)).await
    }

    pub(super) fn is_dry_run(&self) -> bool {
        self.dry_run
    }

    pub(super) fn exit_for(&self, is_changed: bool) -> Exit {
        if self.detailed_exitcode && is_changed { Exit::Changed } else { Exit::Done }
    }
}

/// Reads the stored object of each manifest.
pub(super) async fn find_all(
    manifests: &Manifests,
    client: &Client,
) -> Result<Vec<Option<ApiObject>>, Failure> {
    let mut stored = Vec::new();
    for manifest in &manifests.items {
        stored.push(client.find(&manifest.target).await?);
    }
    Ok(stored)
}

fn check_not_terminating(manifests: &Manifests, stored: &[Option<ApiObject>]) -> Result<(), Failure> {
    let mut all = manifests.items.iter().zip(stored);
    let found = all.find(|(_, object)| object.as_ref().is_some_and(|object| object.is_terminating()));
    let Some((Manifest { target, .. }, _)) = found else { return Ok(()) };
    let next = format!("wait for it with `hearth wait {target} --for=deleted`, then apply again");
    Err(Failure::new(Exit::Conflict, format!("{target} is being deleted")).hint(next))
}

/// Lets the server check all objects together. Returns the results in the order in which to write the objects, or all
/// problems at once.
pub(super) async fn dry_run_all(
    manifests: &Manifests,
    stored: &[Option<ApiObject>],
    client: &Client,
) -> Result<Vec<DryRunResult>, Failure> {
    let writes = manifests.items.iter().zip(stored).map(|(manifest, before)| {
        let mut object = desired_object(manifest, before.as_ref());
        if manifest.target.kind.has_status {
            object.as_object_mut().map(|fields| fields.remove("status"));
        }
        PlannedWrite { is_new: before.is_none(), object }
    });
    let request = DryRunWrites { body: DryRunRequest { writes: writes.collect() } };
    let results = client.with_minimum_timeout(DEFAULT_TIMEOUT).call(request).await?.results;
    let located = results.iter().filter_map(|result| {
        let manifest = manifests.items.get(result.index)?;
        Some(result.problems.iter().map(move |problem| manifest.locate(problem.clone())))
    });
    let problems = Vec::from_iter(located.flatten());
    if problems.is_empty() { Ok(results) } else { Err(manifests.rejection(problems, "nothing was changed")) }
}

/// Writes one object and retries while only its status changes. Returns the object before (if it existed) and after.
async fn apply_manifest(
    manifest: &Manifest,
    precondition: Precondition,
    is_partial: bool,
    client: &Client,
) -> Result<(ApplyResult, Option<ApiObject>, ApiObject), Failure> {
    let mut generation = match precondition {
        Precondition::Any => None,
        Precondition::Absent => Some(None),
    };
    for _ in 0..MAX_ATTEMPTS {
        let before = client.find(&manifest.target).await?;
        let now = before.as_ref().map(|object| object.metadata.generation);
        if *generation.get_or_insert(now) != now {
            break;
        }
        match create_or_update(manifest, before.as_ref(), is_partial, client).await {
            Err(ClientError::Api(ApiError { code: 409, .. })) => {}
            written => {
                let (result, object) = written?;
                return Ok((result, before, object.into()));
            }
        }
    }
    let message = format!("{} was changed by someone else at the same time", manifest.target);
    Err(Failure::new(Exit::Conflict, message)
        .hint("check the differences with `hearth diff -f FILE`, then apply again"))
}

async fn create_or_update(
    manifest: &Manifest,
    before: Option<&ApiObject>,
    is_partial: bool,
    client: &Client,
) -> Result<(ApplyResult, Value), ClientError> {
    let target = &manifest.target;
    let (query, desired) = ("?fieldManager=hearth&fieldValidation=Strict", desired_object(manifest, before));
    let Some(before) = before else {
        let path = format!("{}{query}", collection(&target.kind, target.namespace.as_deref()));
        let created = client.send(Method::POST, &path, JSON, &desired).await?;
        return Ok((ApplyResult::Created, created));
    };
    let desired = first_half_of_swap(&desired, &before.json).filter(|_| is_partial).unwrap_or(desired);
    let after = client.send(Method::PUT, &format!("{}{query}", target.path()), JSON, &desired).await?;
    let is_unchanged = resource_version(&before.json) == resource_version(&after);
    let result = if is_unchanged { ApplyResult::Unchanged } else { ApplyResult::Changed };
    Ok((result, after))
}

/// Returns the object to write for a manifest.
pub(super) fn desired_object(manifest: &Manifest, before: Option<&ApiObject>) -> Value {
    let Some(before) = before else { return manifest.value.clone() };
    let (kind, mut desired) = (&manifest.target.kind, merge_manifest(&before.json, &manifest.value));
    (kind.keep_omitted)(&mut desired, &before.json);
    // Omitting a default value would change `managedFields`, and so count as a change.
    let mut with_defaults = desired.clone();
    kind.set_defaults(&mut with_defaults, Some(&before.json));
    if with_defaults == before.json { with_defaults } else { desired }
}

/// The existing object with the spec of the file, and with the labels and annotations of both.
fn merge_manifest(before: &Value, file: &Value) -> Value {
    let mut desired = before.clone();
    let (Some(into), Some(from)) = (desired.as_object_mut(), file.as_object()) else { return file.clone() };
    into.retain(|field, _| ["apiVersion", "kind", "metadata", "status"].contains(&field.as_str()));
    for (field, value) in from.iter().filter(|(field, _)| !["metadata", "status"].contains(&field.as_str())) {
        into.insert(field.clone(), value.clone());
    }
    // `hearth install` generated these passwords, so no file has them, and the app's data is useless without them.
    let is_generated = before["metadata"]["labels"][hearth_meta::labels::PACKAGE].is_string();
    if let Some(mut data) = before["data"].as_object().filter(|_| is_generated).cloned()
        && (file["data"].is_object() || file["data"].is_null())
    {
        data.extend(file["data"].as_object().cloned().unwrap_or_default());
        desired["data"] = data.into();
    }
    for field in ["labels", "annotations"] {
        for (name, value) in file["metadata"][field].as_object().into_iter().flatten() {
            desired["metadata"][field][name] = value.clone();
        }
    }
    desired
}

fn print_result(manifest: &Manifest, result: ApplyResult, dry_run: bool, out: &Output) {
    let (tone, word) = match result {
        ApplyResult::Created => (Style::Success, "created"),
        ApplyResult::Changed => (Style::Pending, "changed"),
        ApplyResult::Unchanged => (Style::Dim, "unchanged"),
    };
    let note = if dry_run { " (dry run)" } else { "" };
    out.record(&manifest.target, word);
    out.line(&format!("{} {}{note}", manifest.target, paint(tone, word)));
}

/// Prints warnings that the server could not give before, since they depend on the images of an app.
/// An app is Ready again after a failed update, so that is reported here too.
async fn report_on_apps(written: &[(&Target, ApiObject)], client: &Client) -> Result<(), Failure> {
    let mut result = Ok(());
    for (target, before) in written {
        let app = client.find(target).await?.unwrap_or_default();
        let warnings = as_kind::<App>(&app).and_then(|app| app.status).into_iter().flat_map(|it| it.warnings);
        warnings.for_each(|warning| client.print_warning(&format!("{target}: {warning}")));
        result = result.and(follow::check_not_failed(target, before, &app, client));
        result = result.and(follow::check_not_waiting(target, before, &app));
    }
    result
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::merge_manifest;

    #[test]
    fn replaces_spec_and_merges_labels() {
        let before = json!({
            "apiVersion": "hearth.dev/v1", "kind": "App",
            "metadata": { "name": "a", "resourceVersion": "7", "labels": { "x": "1", "y": "1" }, "finalizers": ["f"] },
            "spec": { "slug": "a", "state": "Stopped" }, "status": { "summary": "Ready" },
        });
        let file = json!({
            "apiVersion": "hearth.dev/v1", "kind": "App",
            "metadata": { "name": "a", "labels": { "y": "2" }, "annotations": { "n": "m" } },
            "spec": { "slug": "a" }, "status": { "summary": "Failed" },
        });
        let desired = merge_manifest(&before, &file);
        assert_eq!(desired["spec"], json!({ "slug": "a" }));
        assert_eq!(desired["status"], before["status"]);
        assert_eq!(desired["metadata"]["labels"], json!({ "x": "1", "y": "2" }));
        assert_eq!(desired["metadata"]["annotations"], json!({ "n": "m" }));
        assert_eq!(
            (&desired["metadata"]["resourceVersion"], &desired["metadata"]["finalizers"]),
            (&json!("7"), &json!(["f"]))
        );
    }
}
