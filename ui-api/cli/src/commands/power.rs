//! `hearth start` and `hearth stop` set `spec.state` of an app, and `hearth restart` an annotation.

use clap::Args;
use hearth_charts::yaml;
use hearth_kinds::app::AvailabilityReason;
use hearth_kinds::{AppSpec, AppStatus};
use hearth_meta::Summary;
use hearth_meta::labels::RESTART_REQUESTED_AT;
use serde_json::json;

use super::install::parse_app;
use crate::client::{Client, parse_known};
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::resource::{Target, parse_one};
use crate::wait::{self, Goal};

/// Start or stop an app.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth stop photos\n  hearth start photos --wait\n  hearth stop photos --show"
)]
pub(super) struct Power {
    /// App, as NAME or app/NAME.
    #[arg(required = true, value_name = "app/NAME", add = complete::objects())]
    object: Vec<String>,
    /// Print the change as a manifest.
    #[arg(long)]
    show: bool,
    /// Wait until the app has started or stopped (up to 2 minutes, or --timeout).
    #[arg(long)]
    wait: bool,
}

/// Restart an app. Its data is kept.
///
/// The restart continues even if you exit this command or the server restarts. If the app is being updated or is
/// paused, the restart waits until that ends. A stopped app is started.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth restart photos\n  hearth restart photos --wait")]
pub(super) struct Restart {
    /// App, as NAME or app/NAME.
    #[arg(required = true, value_name = "app/NAME", add = complete::objects())]
    object: Vec<String>,
    /// Print the change as a manifest.
    #[arg(long)]
    show: bool,
    /// Wait until the app is ready again (up to 2 minutes, or --timeout).
    #[arg(long)]
    wait: bool,
}

impl Restart {
    pub(super) fn of(app: &str) -> Self {
        Self { object: vec![app.to_owned()], show: false, wait: false }
    }
}

fn parse_target(words: &[String], client: &Client) -> Result<Target, Failure> {
    let target = match words {
        [name] if !name.contains('/') => parse_app(name, client)?,
        words => parse_one(words, client.namespace())?,
    };
    if target.kind.kind != "App" {
        return Err(Failure::usage(format!("{target} is not an app; only apps can be started and stopped")));
    }
    Ok(target)
}

pub(super) async fn restart(args: Restart, client: &Client, out: &Output) -> Outcome {
    let target = parse_target(&args.object, client)?;
    let is_stopped = parse_known::<AppSpec>(client.get_existing(&target).await?.spec()).state
        == hearth_kinds::Power::Stopped;
    let mut change =
        json!({ "metadata": { "annotations": { RESTART_REQUESTED_AT: client.now().to_string() } } });
    if is_stopped {
        change["spec"] = json!({ "state": "Running" });
    }
    if args.show {
        out.data(&yaml::to_string(&patch_as_manifest(&target, &change)));
    }
    let action = if is_stopped { ("start", "starting") } else { ("restart", "restarting") };
    report(&target, action, client.patch_app(&target, &change).await?, out);
    wait_if(args.wait, target, client, out).await
}

/// Says that the action has begun, or else what the server waits for.
fn report(
    target: &Target,
    (verb, begun): (&str, &str),
    (app, is_paused): (serde_json::Value, bool),
    out: &Output,
) {
    let availability = parse_known::<AppStatus>(&app["status"]).availability;
    let awaited = match availability.map(|it| (it.reason, it.is_maintenance())) {
        _ if is_paused => Some("the pause ends"),
        Some((Some(AvailabilityReason::MachineUnreachable), _)) => Some("its machine responds"),
        Some((Some(AvailabilityReason::BackendUnavailable), _)) => Some("Docker or the agent responds"),
        _ if verb == "stop" => None,
        Some((Some(AvailabilityReason::DiskMissing), _)) => Some("its disk or folder is back"),
        Some((reason, true)) if reason != Some(AvailabilityReason::Restarting) => {
            Some("the current operation ends")
        }
        _ => None,
    };
    out.record(target, if awaited.is_some() { "waiting" } else { begun });
    out.note(&match awaited {
        Some(event) => format!("{target} will {verb} when {event}"),
        None => format!("{target} is {begun}"),
    });
}

async fn wait_if(is_requested: bool, target: Target, client: &Client, out: &Output) -> Outcome {
    if !is_requested {
        return Ok(Exit::Done);
    }
    let (goal, timeout) = (Goal::Summary(Summary::Ready), client.wait_timeout(wait::DEFAULT_TIMEOUT));
    wait::wait_for_all(client, out, &[target], &goal, timeout).await
}

pub(super) async fn run(args: Power, state: &str, client: &Client, out: &Output) -> Outcome {
    let target = parse_target(&args.object, client)?;
    let before = client.get_existing(&target).await?;
    if args.show {
        out.data(&yaml::to_string(&patch_as_manifest(&target, &json!({ "spec": { "state": state } }))));
    }
    let is_unchanged = before.spec()["state"].as_str().unwrap_or("Running") == state;
    let response = client.patch_app(&target, &json!({ "spec": { "state": state } })).await?;
    if is_unchanged {
        out.record(&target, "unchanged");
        out.note(&format!("{target}: the state is already {state}"));
    } else {
        let action = if state == "Running" { ("start", "starting") } else { ("stop", "stopping") };
        report(&target, action, response, out);
    }
    wait_if(args.wait, target, client, out).await
}

/// The manifest that contains only the changed fields, for `--show`.
pub(super) fn patch_as_manifest(target: &Target, change: &serde_json::Value) -> serde_json::Value {
    let mut manifest = json!({
        "apiVersion": target.kind.api_version(),
        "kind": target.kind.kind,
        "metadata": { "name": target.name },
    });
    if let Some(namespace) = &target.namespace {
        manifest["metadata"]["namespace"] = namespace.as_str().into();
    }
    for (field, value) in change["metadata"].as_object().into_iter().flatten() {
        manifest["metadata"][field] = value.clone();
    }
    if !change["spec"].is_null() {
        manifest["spec"] = change["spec"].clone();
    }
    manifest
}
