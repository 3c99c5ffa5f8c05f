//! `hearth rename` gives an app another name, and waits until it runs again.

use clap::Args;
use hearth_api::endpoints::apps::RenameApp;
use hearth_api::update::RenameOptions;
use hearth_meta::Summary;

use super::install::parse_app;
use crate::client::Client;
use crate::complete;
use crate::exit::{Exit, Outcome};
use crate::output::Output;
use crate::resource::Target;
use crate::wait::{self, Goal};

/// Rename an app. It restarts, and keeps its data, backups and URL.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth rename wiki notes")]
pub(super) struct Rename {
    /// Current name of the app.
    #[arg(value_name = "APP", add = complete::names_of("app"))]
    app: String,
    /// New name.
    #[arg(value_name = "NAME")]
    to: String,
    /// Check whether the app can be renamed, without changing anything.
    #[arg(long)]
    dry_run: bool,
    /// Exit without waiting for the app to restart.
    #[arg(long)]
    no_wait: bool,
}

pub(super) async fn run(
    Rename { app, to, dry_run, no_wait }: Rename,
    client: &Client,
    out: &Output,
) -> Outcome {
    let old = parse_app(&app, client)?;
    let (namespace, name) = (old.namespace.clone().unwrap_or_default(), old.name.clone());
    client.call(RenameApp { namespace, name, body: RenameOptions { to: to.clone(), dry_run } }).await?;
    let new = Target { name: to, ..old.clone() };
    out.record(&new, "renamed");
    out.note(&format!("{old} {} renamed to {new}", if dry_run { "would be" } else { "was" }));
    if dry_run || no_wait {
        return Ok(Exit::Done);
    }
    let (goal, timeout) = (Goal::Summary(Summary::Ready), client.wait_timeout(wait::DEFAULT_TIMEOUT));
    wait::wait_for_all(client, out, &[new], &goal, timeout).await
}
