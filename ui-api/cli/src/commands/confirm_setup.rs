//! `hearth confirm-setup`: sets `spec.access.setup.done` of an app.

use clap::Args;
use hearth_kinds::App;
use hearth_kinds::access::{Access, Audience};
use serde_json::json;

use super::install::parse_app;
use crate::client::{ApiObject, Client, as_kind};
use crate::complete;
use crate::exit::{Exit, Outcome};
use crate::output::{Output, prompt};

/// Confirm an app's initial setup, so that other users can open it.
///
/// In many apps, the first visitor becomes the admin. Only the user who installed a new app can open it or reach its ports
/// at first. Run this command once the admin account exists.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth confirm-setup jellyfin")]
pub(super) struct ConfirmSetup {
    /// Name of the app.
    #[arg(value_name = "NAME", add = complete::names_of("app"))]
    name: String,
}

pub(super) async fn run(args: ConfirmSetup, client: &Client, out: &Output) -> Outcome {
    let target = parse_app(&args.name, client)?;
    let app = client.get_existing(&target).await?;
    let access = access_of(&app);
    if access.pending_setup().is_none() {
        out.record(&target, "unchanged");
        out.note(&format!("{target} is not waiting for setup confirmation"));
        return Ok(Exit::Done);
    }
    if !crate::wait::status_text::status_of(&app).is_available() {
        let risk = format!(
            "{target} is not running; if it has no admin account yet, its first visitor will become the admin"
        );
        if prompt::is_interactive(out) {
            prompt::confirm(&risk, "run the command again when the app is running", out).await?;
        } else {
            out.note(&risk);
        }
    }
    client.patch(&target, &json!({ "spec": { "access": { "setup": { "done": true } } } })).await?;
    let who = match access.who {
        Audience::Everyone => "everyone on your local network",
        Audience::Household => "all signed-in users",
        Audience::People => "the selected users and admins",
    };
    out.record(&target, "changed");
    out.line(&format!("{target} is set up; {who} can open it"));
    Ok(Exit::Done)
}

/// The line of `hearth status` for an app that is not confirmed yet.
pub(super) fn reminder(app: &ApiObject, namespace: &str) -> Option<String> {
    let (access, target) = (access_of(app), app.target()?);
    let who = access.pending_setup()?.by.as_deref().unwrap_or("admins");
    let flag = target.namespace_flag(namespace);
    Some(format!(
        "{target}: only {who} can open it until you run `hearth confirm-setup {}{flag}`",
        target.name
    ))
}

fn access_of(app: &ApiObject) -> Access {
    as_kind::<App>(app).and_then(|app| app.spec.access).unwrap_or_default()
}
