//! `hearth dashboard`: a link that signs in one browser.

use clap::Args;
use http::Method;
use serde_json::json;

use crate::client::{Client, JSON};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;

/// Print a link that opens the dashboard in a browser and signs it in as you.
///
/// The link works once, within 10 minutes. `hearth token list` shows signed-in browsers, `hearth token revoke` signs them out.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth dashboard\n  xdg-open \"$(hearth dashboard)\"")]
pub(super) struct Dashboard {}

pub(super) async fn run(_: Dashboard, client: &Client, out: &Output) -> Outcome {
    let link = client.send(Method::POST, "/hearth/v1/sign-in-links", JSON, &json!({})).await?;
    out.answer(link.clone());
    let url = link["url"].as_str();
    out.line(url.ok_or_else(|| Failure::new(Exit::Bug, "the server sent no link"))?);
    out.note("Open this link within 10 minutes. It works once; everybody who has it can sign in as you.");
    if let Some(hash) = link["certificateSha256"].as_str() {
        out.note(&format!(
            "Without a domain your browser warns of the certificate. Go on only if its SHA-256 fingerprint is {hash}"
        ));
    }
    if let Some(code) = link["setupCode"].as_str() {
        out.note(&format!(
            "No admin has an account yet. Without the link, create the first one with the setup code {code}"
        ));
    }
    Ok(Exit::Done)
}
