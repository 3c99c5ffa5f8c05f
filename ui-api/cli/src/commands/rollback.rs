//! `hearth rollback`: writes an earlier spec of an object as a new generation. `app` undoes an update.

use clap::Args;
use hearth_api::changes::ChangeWithSpec;
use http::Method;
use serde_json::{Value, json};

use super::diff::{change_lines, preview_change};
use super::history;
use super::install::parse_app;
use crate::client::{ApiError, ApiObject, Client, ClientError, JSON, split_differences};
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::resource::{Target, parse_one};
use crate::wait::status_text::status_of;

mod app;

/// Attempts to write: each change of the status between reading and writing causes a conflict.
const MAX_ATTEMPTS: usize = 10;

/// Roll back an app update or a configuration change.
///
/// An updated app is restored to its previous version and data. The newer data is kept until you delete its snapshot,
/// and a second rollback restores it. After a failed update, a rollback skips the failed version.
///
/// For other resources, and for apps with --to GENERATION, an earlier configuration is restored.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth rollback photos --dry-run\n  hearth rollback photos\n  hearth rollback photos --to photos-2-before    (see `hearth get snapshots`)\n  hearth rollback app/photos --to 7              (see `hearth history app/photos`)"
)]
pub(super) struct Rollback {
    /// App name, or any resource as KIND/NAME.
    #[arg(required = true, value_name = "KIND/NAME", add = complete::objects())]
    object: Vec<String>,
    /// Generation, app snapshot or app revision to roll back to [default: the previous one].
    #[arg(long, value_name = "GENERATION|NAME")]
    to: Option<String>,
    /// Keep the app's current data. The earlier version may not be able to read it.
    #[arg(long)]
    keep_data: bool,
    /// Continue even if the app's shared database cannot be saved first. Its current data is then lost.
    #[arg(long, conflicts_with = "keep_data")]
    discard_database: bool,
    /// Show what would change, without changing anything.
    #[arg(long)]
    dry_run: bool,
    /// Do not ask for confirmation.
    #[arg(short, long)]
    yes: bool,
    /// Do not wait for the rollback to finish.
    #[arg(long)]
    no_wait: bool,
}

pub(super) async fn run(args: Rollback, client: &Client, out: &Output) -> Outcome {
    let app_name = args.object.first().filter(|name| args.object.len() == 1 && !name.contains('/'));
    let target = match app_name {
        Some(name) => parse_app(name, client)?,
        None => parse_one(&args.object, client.namespace())?,
    };
    let object = client.find(&target).await?;
    let rows = history::rows(&target, client).await?;
    let Some(object) = object else { return Err(deleted_error(&target)) };
    if let Some(why) = spec_change_error(&target, &object) {
        return Err(why);
    }
    let is_app = target.kind.kind == "App";
    let was_updated = status_of(&object).update.is_some();
    let means_update = was_updated || app_name.is_some() || args.keep_data || args.discard_database;
    if is_app && args.to.as_ref().map_or(means_update, |to| to.parse::<i64>().is_err()) {
        return app::roll_back(args, &target, client, out).await;
    }
    let rows = rows.iter().map(|row| Ok(split_differences(row)?.0)).collect::<Result<Vec<_>, Failure>>()?;
    let row = select_generation(&args, &target, &object, &rows)?;
    let (generation, spec) = (row.change.generation, &restored_spec(&row.spec, object.spec(), out));
    if was_updated && let Some(revision) = app::find_earlier_revision(&target, spec, client).await? {
        out.note(&format!(
            "generation {generation} is from before an update, so the update will be rolled back"
        ));
        return app::roll_back(Rollback { to: Some(revision), ..args }, &target, client, out).await;
    }
    let mut desired =
        json!({ "apiVersion": target.kind.api_version(), "kind": target.kind.kind, "spec": spec });
    desired["metadata"] = json!({ "name": target.name, "namespace": target.namespace });
    let change = preview_change(&target, &desired, client).await?;
    if change.differences.is_empty() {
        out.record(&target, "unchanged");
        out.note(&format!("{target} already matches generation {generation}"));
        return Ok(Exit::Done);
    }
    out.record_fields(&target, json!({ "differences": change.differences, "effects": change.effects }));
    change_lines(&change, out).iter().for_each(|line| out.line(line));
    if is_app {
        out.note("the app's data is not rolled back");
    }
    if args.dry_run {
        out.note("nothing was changed");
        return Ok(Exit::Differs);
    }
    let written = write_spec(&target, object.clone(), spec, client).await?;
    out.record(&target, "changed");
    let new_generation = written.metadata.generation.unwrap_or_default();
    out.line(&format!("{target} rolled back to generation {generation} (now generation {new_generation})"));
    if let Some(undo_hint) = undo_hint(&target, client, &object, &written) {
        out.note(&undo_hint);
    }
    Ok(Exit::Done)
}

/// Going back to an earlier version must not open an app to more users. Its access is rolled back only if nothing else is.
fn restored_spec(earlier: &Value, current: &Value, out: &Output) -> Value {
    let mut spec = earlier.clone();
    if earlier["node"] != current["node"] {
        spec["node"] = current["node"].clone();
        out.note("the app stays on its current machine; use `hearth move` to move it");
    }
    keep_disk(&mut spec, current, out);
    if let Some(fields) = spec.as_object_mut().filter(|_| earlier["exposure"] != current["exposure"]) {
        out.note("public access is not rolled back; change it with `hearth expose`");
        fields.remove("exposure");
        fields.extend(current.get("exposure").map(|exposure| ("exposure".to_owned(), exposure.clone())));
    }
    if current["access"].is_null() || current["access"] == earlier["access"] {
        return spec;
    }
    spec["access"] = current["access"].clone();
    if spec == *current {
        out.note("this changes who can open the app");
        spec["access"] = earlier.get("access").cloned().unwrap_or_else(|| json!({ "who": "Everyone" }));
    } else {
        out.note("the app's access settings are not rolled back; change spec.access with `hearth edit`");
    }
    spec
}

/// A rollback moves no data. Changing a Folder's path moves none either, so that is rolled back.
fn keep_disk(spec: &mut Value, current: &Value, out: &Output) {
    let Some(fields) = spec.as_object_mut().filter(|fields| !fields.contains_key("path")) else { return };
    if current["path"].is_string() {
        // An omitted path would be kept.
        fields.insert("path".to_owned(), "".into());
    } else if fields.get("storage") != current.get("storage") {
        out.note("the data stays on its current disk; use `hearth disk move` to move it");
        fields.remove("storage");
        fields.extend(current.get("storage").map(|disk| ("storage".to_owned(), disk.clone())));
    }
}

/// The command that undoes a write, if the write changed the spec.
pub(super) fn undo_hint(
    target: &Target,
    client: &Client,
    before: &ApiObject,
    written: &ApiObject,
) -> Option<String> {
    // A rollback moves no data.
    if hearth_kinds::placement::describe_move(&before.json, &written.json).is_some()
        || before.spec()["node"] != written.spec()["node"]
    {
        return None;
    }
    let (before, written) = (before.metadata.generation?, written.metadata.generation?);
    let namespace_flag = target.namespace_flag(client.namespace());
    (before < written).then(|| format!("undo: hearth rollback {target} --to {before}{namespace_flag}"))
}

fn deleted_error(target: &Target) -> Failure {
    let message = format!("{target} was deleted and cannot be rolled back");
    let next = match target.kind.kind {
        "App" => {
            "install it again to use its kept data, or restore it with `hearth backup restore`".to_owned()
        }
        _ => format!("see its last spec in `hearth history {target} --full` and create it again"),
    };
    Failure::new(Exit::NotFound, message).hint(next)
}

/// Why users cannot write the spec of this object: secrets have no history, and owners overwrite their dependents.
pub(super) fn spec_change_error(target: &Target, object: &ApiObject) -> Option<Failure> {
    if target.kind.is_secret {
        let message = format!("earlier values of {target} are not stored, so it cannot be rolled back");
        return Some(
            Failure::new(Exit::Rejected, message).hint("write the new values with `hearth apply -f FILE`"),
        );
    }
    let owner =
        object.metadata.owner_references.iter().flatten().find(|owner| owner.controller == Some(true))?;
    let owner = format!("{}/{}", owner.kind.to_lowercase(), owner.name);
    let message = format!("{target} is managed by {owner}, which would overwrite the change");
    Some(
        Failure::new(Exit::Rejected, message)
            .hint(format!("roll back its owner instead: hearth rollback {owner}")),
    )
}

/// The entry of the history that `--to` selects, by default the last one with another spec.
fn select_generation<'a>(
    args: &Rollback,
    target: &Target,
    object: &ApiObject,
    rows: &'a [ChangeWithSpec],
) -> Result<&'a ChangeWithSpec, Failure> {
    let current_generation = object.metadata.generation.unwrap_or(0);
    let first =
        rows.iter().rposition(|row| ["create", "restore"].contains(&row.change.verb.as_str())).unwrap_or(0);
    // Earlier entries belong to a deleted object with the same name.
    let own_rows = &rows[first..];
    let with_spec =
        |row: &&ChangeWithSpec| row.spec.is_object() && !hearth_api::saving::is_interim(&row.spec);
    let find_generation = |generation: i64| {
        own_rows.iter().rev().filter(with_spec).find(|row| row.change.generation == generation)
    };
    let found = match args.to.as_deref() {
        None => own_rows.iter().rev().filter(with_spec).find(|row| row.spec != *object.spec()),
        Some(to) => to.parse().ok().and_then(find_generation),
    };
    found.ok_or_else(|| {
        let known: Vec<String> =
            own_rows.iter().filter(with_spec).map(|row| row.change.generation.to_string()).collect();
        let message = match &args.to {
            Some(to) => format!("{target} has no generation {to}"),
            None => format!("{target} has no spec earlier than generation {current_generation}"),
        };
        Failure::new(Exit::NotFound, message).hint(format!("available generations: {}", known.join(", ")))
    })
}

/// Writes the spec and retries while only the status changes.
async fn write_spec(
    target: &Target,
    mut object: ApiObject,
    spec: &Value,
    client: &Client,
) -> Result<ApiObject, Failure> {
    let generation = object.metadata.generation;
    for _ in 0..MAX_ATTEMPTS {
        let mut desired = object.json;
        desired["spec"] = spec.clone();
        let path = format!("{}?fieldManager=hearth", target.path());
        match client.send(Method::PUT, &path, JSON, &desired).await {
            Err(ClientError::Api(ApiError { code: 409, .. })) => {}
            written => return Ok(written?.into()),
        }
        object = client.get_existing(target).await?;
        if object.metadata.generation != generation {
            break;
        }
    }
    let message = format!("{target} was changed by someone else at the same time");
    Err(Failure::new(Exit::Conflict, message).hint(format!("see the change with `hearth history {target}`")))
}
