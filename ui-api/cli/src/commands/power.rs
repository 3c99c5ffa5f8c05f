//! `hearth start` and `hearth stop`: set `spec.state` of an app.

use clap::Args;
use hearth_charts::yaml;
use hearth_meta::Summary;
use serde_json::json;

use super::install::parse_app;
use crate::client::Client;
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::resource::{Target, parse_one};
use crate::wait::{self, Goal};

/// Start or stop an app.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth stop app/photos\n  hearth start app/photos --wait\n  hearth stop app/photos --show"
)]
pub(super) struct Power {
    /// App, as NAME or app/NAME.
    #[arg(required = true, value_name = "app/NAME", add = complete::objects())]
    object: Vec<String>,
    /// Print the change as a manifest.
    #[arg(long)]
    show: bool,
    /// Wait until the app has started or stopped (at most 2 minutes, see --timeout).
    #[arg(long)]
    wait: bool,
}

pub(super) async fn run(args: Power, state: &str, client: &Client, out: &Output) -> Outcome {
    let target = match args.object.as_slice() {
        [name] if !name.contains('/') => parse_app(name, client)?,
        words => parse_one(words, client.namespace())?,
    };
    if target.kind.kind != "App" {
        return Err(Failure::usage(format!("{target} is not an app; only apps can be started and stopped")));
    }
    let before = client.get_existing(&target).await?;
    if args.show {
        out.data(&yaml::to_string(&patch_as_manifest(&target, &json!({ "spec": { "state": state } }))));
    }
    let is_unchanged = before["spec"]["state"].as_str().unwrap_or("Running") == state;
    client.patch(&target, &json!({ "spec": { "state": state } })).await?;
    out.note(&match (is_unchanged, state) {
        (true, _) => format!("{target}: the state is already {state}"),
        (false, "Running") => format!("{target} is starting"),
        (false, _) => format!("{target} is stopping"),
    });
    if args.wait {
        return wait::wait_for_all(
            client,
            out,
            &[target],
            &Goal::Summary(Summary::Ready),
            client.wait_timeout(wait::DEFAULT_TIMEOUT),
        )
        .await;
    }
    Ok(Exit::Done)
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
