//! `hearth git adopt` and `hearth git prune`: the two decisions that a source leaves to an admin.

use clap::Args;
use hearth_api::endpoints::diagnose::{AdoptDeclaredObjects, DecideManifestRemoval};
use hearth_api::manifests::{AdoptionRequest, PendingRemoval, RemovalRequest, SourceAdoption};
use hearth_kinds::GitSource;
use serde_json::json;

use super::{Selection, status, sync, target};
use crate::client::Client;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, prompt};

/// Let a repository or the manifests directory manage the existing objects that it declares.
///
/// An object that already matches its file is not restarted. From then on, the file decides its settings. The command
/// also lists the objects that the files will create.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth git adopt --dry-run\n  hearth git adopt homelab\n  hearth git adopt --folder"
)]
pub(super) struct Adopt {
    #[command(flatten)]
    source: Selection,
    /// Adopt for the server's manifests directory instead of a repository.
    #[arg(long, conflicts_with = "name")]
    folder: bool,
    /// List the objects, without changing anything.
    #[arg(long)]
    dry_run: bool,
    /// Do not ask if adoption creates or changes an object, or takes it from another source.
    #[arg(short, long)]
    yes: bool,
}

/// Confirm that the many objects that a commit no longer declares are deleted. Their data is kept.
#[derive(Debug, Args)]
pub(super) struct Prune {
    #[command(flatten)]
    source: Selection,
    /// Keep the objects instead, until that list changes.
    #[arg(long)]
    keep: bool,
    /// List the objects, without changing anything.
    #[arg(long)]
    dry_run: bool,
    /// Do not ask for confirmation.
    #[arg(short, long)]
    yes: bool,
}

pub(super) async fn adopt(args: Adopt, client: &Client, out: &Output) -> Outcome {
    let name = if args.folder { None } else { Some(args.source.resolve(client).await?) };
    let preview = preview(name.as_deref(), client, out).await?;
    out.add_fields(json!({
        "items": preview.objects, "created": preview.created, "commit": preview.commit, "dryRun": args.dry_run,
    }));
    if preview.objects.is_empty() {
        out.note("there is nothing to adopt");
    }
    if preview.objects.is_empty() || args.dry_run {
        return Ok(Exit::Done);
    }
    let has_effects = preview.objects.iter().any(|it| it.differs || it.managed_by.is_some());
    // A backup that Hearth 0.3.0 made lacks the overrides that kept objects deleted.
    let creates_objects = !preview.created.is_empty();
    if (has_effects || creates_objects) && !args.yes {
        let effect = if creates_objects {
            "The files will decide the settings of these objects, and create the missing ones"
        } else {
            "The files will decide the settings of these objects"
        };
        prompt::confirm(effect, "add --yes", out).await?;
    }
    confirm_adoption(name.as_deref(), preview, client, out).await?;
    match name {
        Some(name) => status::report_sync(&sync(&name, client).await?, out),
        None => Ok(Exit::Done),
    }
}

/// Lists the objects that a new source needs to adopt, and adopts them if the user agrees.
pub(super) async fn offer_adoption(
    name: &str,
    is_agreed: bool,
    client: &Client,
    out: &Output,
) -> Result<(), Failure> {
    let preview = preview(Some(name), client, out).await?;
    if !is_agreed {
        out.message(if preview.created.is_empty() {
            "These objects already exist. Type yes to let the repository manage them:"
        } else {
            "Type yes to let the repository manage the existing objects and create the missing ones:"
        });
        if prompt::read_line().await?.trim() != "yes" {
            return Ok(());
        }
    }
    confirm_adoption(Some(name), preview, client, out).await
}

async fn preview(name: Option<&str>, client: &Client, out: &Output) -> Result<SourceAdoption, Failure> {
    let body = AdoptionRequest { git_source: name.map(str::to_owned), commit: None, dry_run: true };
    let preview = client.call(AdoptDeclaredObjects { body }).await?;
    for item in &preview.objects {
        let state =
            if item.differs { "differs from its file and will be changed" } else { "matches its file" };
        let owner = item.managed_by.as_ref().map(|source| format!("; now managed by {source}"));
        out.line(&format!("{}: {state}{}", item.object, owner.unwrap_or_default()));
    }
    for object in &preview.created {
        out.line(&format!("{object}: does not exist and will be created"));
    }
    Ok(preview)
}

async fn confirm_adoption(
    name: Option<&str>,
    preview: SourceAdoption,
    client: &Client,
    out: &Output,
) -> Result<(), Failure> {
    let body =
        AdoptionRequest { git_source: name.map(str::to_owned), commit: preview.commit, dry_run: false };
    let adopted = client.call(AdoptDeclaredObjects { body }).await?;
    out.line(&format!("objects adopted: {}", adopted.objects.len()));
    Ok(())
}

pub(super) async fn prune(args: Prune, client: &Client, out: &Output) -> Outcome {
    let name = args.source.resolve(client).await?;
    let source = client.get_as::<GitSource>(&target(&name)?).await?;
    let Some(PendingRemoval { id, objects, .. }) = source.status.and_then(|status| status.pending_removal)
    else {
        out.add_fields(json!({ "objects": [] }));
        out.note("no deletion is waiting for confirmation");
        return Ok(Exit::Done);
    };
    out.add_fields(json!({ "objects": objects, "dryRun": args.dry_run }));
    objects.iter().for_each(|object| out.line(object));
    if args.dry_run {
        return Ok(Exit::Done);
    }
    if !args.keep && !args.yes {
        prompt::confirm("These objects will be deleted, and their data is kept", "add --yes", out).await?;
    }
    client.call_raw(DecideManifestRemoval { body: RemovalRequest { id, remove: !args.keep } }).await?;
    status::report_sync(&sync(&name, client).await?, out)
}
