//! `hearth diff`: compares an object's desired and actual state, or manifests with the server.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use clap::Args;
use hearth_api::changes::Preview;
use hearth_api::endpoints::apps::PreviewChange;
use hearth_api::object_diff;
use hearth_charts::yaml;
use serde_json::{Value, json};

use super::describe::{differences, differences_title, section, summary_line};
use super::get::DocumentFormat;
use super::{apply, deviations, drift};
use crate::client::{ApiError, Client, ClientError, split_differences};
use crate::exit::{Exit, Failure, Outcome};
use crate::manifest::{Manifests, Purpose, ReadOptions};
use crate::output::{Output, Style, display_width, identity, paint, text_diff};
use crate::resource::{Target, parse_one};
use crate::wait::tree::load_tree;

/// Compare desired and actual state, or preview what applying manifests would change.
///
/// The exit code is 0 if there are no differences, and 1 if there are. An object also differs if it is not ready, is
/// paused, has an update on hold or an override, or has a manifest that could not be applied.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth diff app/photos\n  hearth diff -f photos.yaml\n  hearth diff -f manifests/ -o json"
)]
pub(super) struct Diff {
    /// App name, or any object as KIND/NAME. Its containers, volumes and other dependents are included.
    #[arg(value_name = "KIND/NAME", required_unless_present = "file")]
    object: Vec<String>,
    /// Preview applying this file or directory (- for standard input). Can be repeated.
    #[arg(short, long = "filename", value_name = "FILE", conflicts_with = "object")]
    file: Vec<PathBuf>,
    /// Also read the manifests in subdirectories.
    #[arg(short = 'R', long, requires = "file")]
    recursive: bool,
    /// Treat likely mistakes, such as an unknown user or an undefined variable, as errors.
    #[arg(long, requires = "file")]
    strict: bool,
    /// Output format.
    #[arg(short, long, value_enum, value_name = "yaml|json", hide_possible_values = true)]
    output: Option<DocumentFormat>,
}

/// What applying one object would change.
pub(super) struct Change {
    pub(super) target: Target,
    pub(super) exists: bool,
    pub(super) differences: Vec<Value>,
    /// New grants, their conflicts, and the steps that the controllers would take on the machine.
    pub(super) effects: Vec<String>,
}

pub(super) async fn run(args: Diff, client: &Client, out: &Output) -> Outcome {
    if args.file.is_empty() {
        let target = parse_one(&args.object, client.namespace())?;
        return diff_live(&target, args.output, client, out).await;
    }
    let options =
        ReadOptions { namespace: client.namespace(), recursive: args.recursive, purpose: Purpose::Apply };
    let manifests = Manifests::read(&args.file, &options, out)?;
    let changes = preview_all(&manifests, client).await?;
    manifests.lint(list_usernames(client).await?, args.strict, out)?;
    let held = find_held_versions(&changes, client).await?;
    let is_applied = changes.iter().all(|change| change.exists && change.differences.is_empty());
    let exit = if is_applied && held.is_empty() { Exit::Done } else { Exit::Differs };
    if let Some(language) = args.output {
        let items = changes.iter().enumerate().map(|(index, change)| {
            let mut item = to_item(&change.target, Some(change.exists), &change.differences);
            item["effects"] = change.effects.clone().into();
            if let Some(sentence) = held.get(&index) {
                item["deviations"] = json!([sentence]);
            }
            item
        });
        print_items(language, items.collect(), out);
        return Ok(exit);
    }
    changes.iter().flat_map(|change| change_lines(change, out)).for_each(|line| out.line(&line));
    held.iter().for_each(|(index, sentence)| out.line(&format!("! {}: {sentence}", changes[*index].target)));
    out.note(&totals(&changes));
    Ok(exit)
}

/// Describes the apps whose manifest matches the server although another version runs, by the index of their change.
async fn find_held_versions(changes: &[Change], client: &Client) -> Result<BTreeMap<usize, String>, Failure> {
    let is_source = |difference: &Value| {
        let field = difference["field"].as_str().unwrap_or_default();
        ["spec.compose", "spec.files", "spec.values"].into_iter().any(|source| field.starts_with(source))
    };
    let mut held = BTreeMap::new();
    for (index, change) in changes.iter().enumerate() {
        if change.exists && change.target.kind.kind == "App" && !change.differences.iter().any(is_source) {
            let app = client.find(&change.target).await?;
            held.extend(
                app.as_ref().and_then(deviations::describe_version).map(|sentence| (index, sentence)),
            );
        }
    }
    Ok(held)
}

/// `None` if the caller may not list the users.
async fn list_usernames(client: &Client) -> Result<Option<BTreeSet<String>>, Failure> {
    let Some(kind) = crate::resource::kind_by_name("User") else { return Ok(None) };
    match client.list_objects(&kind, None).await {
        Ok(users) => Ok(Some(users.iter().filter_map(|user| user.metadata.name.clone()).collect())),
        Err(ClientError::Api(api_error)) if api_error.code == 403 => Ok(None),
        Err(error) => Err(error.into()),
    }
}

fn print_items(language: DocumentFormat, items: Vec<Value>, out: &Output) {
    let list = json!({ "items": items });
    match language {
        DocumentFormat::Yaml => out.data(&yaml::to_string(&list)),
        DocumentFormat::Json => out.json(&list),
    }
}

fn to_item(target: &Target, exists: Option<bool>, differences: &[Value]) -> Value {
    let mut item = identity(target);
    item["differences"] = differences.into();
    if let Some(exists) = exists {
        item["exists"] = exists.into();
    }
    item
}

/// Compares the desired and actual state of an object and its dependents.
async fn diff_live(
    target: &Target,
    language: Option<DocumentFormat>,
    client: &Client,
    out: &Output,
) -> Outcome {
    let object = client.get_existing(target).await?;
    if !target.is_reconciled() {
        let message = format!(
            "{target} is only stored in the configuration database, so it has no actual state to compare"
        );
        return Err(Failure::usage(message));
    }
    let tree = load_tree(client, object).await?;
    let (mut items, mut exit) = (Vec::new(), Exit::Done);
    for member in tree.objects() {
        let Some(target) = member.target().filter(Target::is_reconciled) else {
            continue;
        };
        let listing = member.status()["differences"].as_array().map(Vec::as_slice).unwrap_or_default();
        // An object that was not reconciled since its last change may differ.
        let is_known = member.current_summary().is_some();
        if listing.is_empty() && is_known {
            continue;
        }
        exit = Exit::Differs;
        let mut item = to_item(&target, None, listing);
        if let Some(drift) = member.status().get("drift") {
            item["drift"] = drift.clone();
        }
        items.push(item);
        if language.is_none() {
            out.paragraph(&summary_line(&target, member, out)).iter().for_each(|line| out.line(line));
            let lines = differences(member, client.now(), out);
            if !lines.is_empty() {
                out.line(&paint(Style::Dim, &format!("  {}:", differences_title(out))));
            }
            lines.iter().for_each(|line| out.line(&format!("    {line}")));
            if let Some(found) = &member.common().drift {
                out.note(&format!("  Drift {}", drift::drift_summary(found, client.now())));
                drift::print_options(&target, &found.id, client, out).await?;
            }
        }
    }
    let (root, found) = (&tree.object, deviations::find(&tree, client, out).await?);
    let is_unready = deviations::is_unready(root);
    if is_unready || !found.is_empty() {
        exit = Exit::Differs;
        let is_listed =
            items.first().is_some_and(|item| item["kind"] == root.kind && item["name"] == root.name());
        if !is_listed {
            items.insert(0, to_item(target, None, &[]));
        }
        items[0]["summary"] = json!(root.current_summary());
        items[0]["reason"] = root.status()["reason"].clone();
        items[0]["deviations"] = json!(found);
        if language.is_none() {
            if !is_listed {
                out.paragraph(&summary_line(target, root, out)).iter().for_each(|line| out.line(line));
            }
            section(deviations::TITLE, found, out);
            let flag = target.namespace_flag(client.namespace());
            out.note(&format!("find out why with `hearth why {target}{flag}`"));
        }
    }
    match language {
        Some(language) => print_items(language, items, out),
        None if exit == Exit::Done => out.note(&format!("{target}: no differences")),
        None => {}
    }
    Ok(exit)
}

async fn preview_all(manifests: &Manifests, client: &Client) -> Result<Vec<Change>, Failure> {
    let stored = apply::find_all(manifests, client).await?;
    apply::dry_run_all(manifests, &stored, client).await?;
    let mut changes = Vec::new();
    for (manifest, before) in manifests.items.iter().zip(&stored) {
        match preview_change(&manifest.target, &manifest.value, client).await {
            Ok(change) => changes.push(change),
            // The object is valid only together with the others, which may create its namespace or free its port.
            Err(ClientError::Api(ApiError { code: 422, .. })) => {
                let (target, mut after) =
                    (manifest.target.clone(), apply::desired_object(manifest, before.as_ref()));
                let differences = before.as_ref().map(|before| {
                    target.kind.set_defaults(&mut after, Some(&before.json));
                    object_diff::diff(&before.json, &after, &target.kind)
                });
                let differences = differences.iter().flatten().map(|difference| json!(difference)).collect();
                changes.push(Change { target, exists: before.is_some(), differences, effects: Vec::new() });
            }
            Err(error) => return Err(error.into()),
        }
    }
    Ok(changes)
}

/// Asks the server what writing an object would change.
pub(super) async fn preview_change(
    target: &Target,
    value: &Value,
    client: &Client,
) -> Result<Change, ClientError> {
    let response = client.call_raw(PreviewChange { body: value.clone() }).await?;
    let unreadable =
        |failure: Failure| ApiError { code: 500, message: failure.message, ..ApiError::default() };
    let (Preview { exists, effects, effects_unknown, .. }, differences) =
        split_differences(&response.json).map_err(unreadable).map_err(ClientError::Api)?;
    let unknown = effects_unknown.map(|why| format!("effects unknown: {why}"));
    let effects = effects.into_iter().map(String::from).chain(unknown).collect();
    Ok(Change { target: target.clone(), exists, differences, effects })
}

/// Each changed field, followed by the effects on the machine.
pub(super) fn change_lines(change: &Change, out: &Output) -> Vec<String> {
    let arrow = paint(Style::Pending, out.symbol("→"));
    let effects = change.effects.iter().map(|effect| format!("  {arrow} {effect}"));
    if !change.exists {
        let title = format!("{} {}  new", paint(Style::Success, "+"), change.target);
        return [title].into_iter().chain(effects).collect();
    }
    if change.differences.is_empty() {
        return Vec::new();
    }
    let mut lines = vec![format!("{} {}", paint(Style::Pending, "~"), change.target)];
    let field = |difference: &Value| difference["field"].as_str().unwrap_or_default().to_owned();
    let widest =
        change.differences.iter().map(|difference| display_width(&field(difference))).max().unwrap_or(0);
    for difference in &change.differences {
        let (observed, desired) = (difference["observed"].as_str(), difference["desired"].as_str());
        if [observed, desired].iter().flatten().any(|text| text.contains('\n')) {
            lines.push(format!("    {}", field(difference)));
            lines.extend(
                text_diff::changed_lines(observed.unwrap_or_default(), desired.unwrap_or_default())
                    .into_iter()
                    .map(|line| format!("      {line}")),
            );
            continue;
        }
        let blank = " ".repeat(widest - display_width(&field(difference)));
        let (observed, desired) = (observed.unwrap_or("unset"), desired.unwrap_or("unset"));
        lines.push(format!("    {}{blank}  {observed} {} {desired}", field(difference), out.symbol("→")));
    }
    lines.extend(effects);
    lines
}

fn totals(changes: &[Change]) -> String {
    let new = changes.iter().filter(|change| !change.exists).count();
    let changed = changes.iter().filter(|change| change.exists && !change.differences.is_empty()).count();
    let objects = if changes.len() == 1 { "object" } else { "objects" };
    format!("{} {objects}: {new} to create, {changed} to change. Nothing was changed.", changes.len())
}
