//! `hearth link`: share links, which let someone without an account download or upload files.

use std::path::PathBuf;
use std::time::Duration;

use clap::{ArgGroup, Args, Subcommand};
use hearth_api::endpoints::files::{
    AttachShareLink, CheckShareLinks, CreateShareLink, EnableShareLink, RevealShareLink, RevokeShareLink,
    SetShareLinkExpiry,
};
use hearth_api::links::{LinkAttachRequest, LinkExpiry, LinkExpiryRequest, LinkRequest, NewLink};
use hearth_kinds::ShareLink;
use hearth_kinds::share_link::{LinkAccess, LinkState};
use hearth_meta::Time;
use hearth_meta::duration;
use hearth_meta::quantity::parse_bytes;
use serde_json::json;

use super::login::read_secret;
use crate::client::{ApiObject, Client, RawResponse, parse_answer};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::output::table::Table;
use crate::resource::{Target, find_kind};

/// Manage share links, which let someone without an account download or upload files.
#[derive(Debug, Args)]
#[command(
    subcommand_required = true,
    after_help = "Examples:\n  hearth link create photos/2026/Italy\n  hearth link create anna/Wedding --upload --max-size 20G --for 30d\n  hearth link list\n  hearth link show link-3f2a9c1e\n  hearth link edit link-3f2a9c1e --for 30d\n  hearth link revoke link-3f2a9c1e"
)]
pub(super) struct Link {
    #[command(subcommand)]
    command: LinkCommand,
}

#[derive(Debug, Subcommand)]
enum LinkCommand {
    /// Create a share link and print its URL.
    Create(Create),
    /// List your share links. Admins see every user's links.
    List,
    /// Print the URL of a share link again. Only the link's owner can do this.
    Show {
        /// The link's name, as shown by `hearth link list`.
        name: String,
    },
    /// Change when a share link expires. The URL stays the same.
    Edit(Edit),
    /// Attach a share link to another file or folder, such as one that replaced the original. The URL stays the same.
    Attach {
        /// The link's name, as shown by `hearth link list`.
        name: String,
        /// The new file or folder, as SHARE/PATH [default: the one that is at the link's path now].
        path: Option<String>,
    },
    /// Re-enable share links that were restored from a backup. Their URLs stay the same.
    Enable {
        /// Link names, as shown by `hearth link list`.
        #[arg(required = true, value_name = "NAME")]
        names: Vec<String>,
    },
    /// Revoke share links and stop their transfers in progress.
    Revoke {
        /// Link names, as shown by `hearth link list`.
        #[arg(required = true, value_name = "NAME")]
        names: Vec<String>,
        /// Show what would be revoked without changing anything.
        #[arg(long)]
        dry_run: bool,
    },
}

#[derive(Debug, Args)]
struct Create {
    /// The file or folder to share, as SHARE/PATH, such as photos/2026/Italy.
    path: String,
    /// Create an upload-only link. Visitors can add files but can't see the folder's contents.
    #[arg(long)]
    upload: bool,
    /// The total upload limit, such as 500M [default: 10G].
    #[arg(long, value_name = "SIZE", requires = "upload", value_parser = parse_bytes)]
    max_size: Option<i64>,
    /// The time until the link expires, such as 12h or 30d [default: 14d].
    #[arg(long = "for", value_name = "DURATION", value_parser = duration::parse)]
    lifetime: Option<Duration>,
    /// Create a link that never expires.
    #[arg(long, conflicts_with = "lifetime")]
    forever: bool,
    /// Protect the link with the password in this file. Use - to type the password or read it from stdin.
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    /// The user who owns the link. Required for root, which has no Hearth account.
    #[arg(long, value_name = "NAME")]
    user: Option<String>,
}

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("expiry").required(true))]
struct Edit {
    /// The link's name, as shown by `hearth link list`.
    name: String,
    /// The time from now until the link expires, such as 12h or 30d.
    #[arg(long = "for", value_name = "DURATION", value_parser = duration::parse, group = "expiry")]
    lifetime: Option<Duration>,
    /// Make the link never expire.
    #[arg(long, group = "expiry")]
    forever: bool,
}

pub(super) async fn run(args: Link, client: &Client, out: &Output) -> Outcome {
    match args.command {
        LinkCommand::Create(args) => create(args, client, out).await?,
        LinkCommand::List => list(client, out).await?,
        LinkCommand::Show { name } => show(name, client, out).await?,
        LinkCommand::Edit(args) => edit(args, client, out).await?,
        LinkCommand::Attach { name, path } => attach(name, path.as_deref(), client, out).await?,
        LinkCommand::Enable { names } => enable(&names, client, out).await?,
        LinkCommand::Revoke { names, dry_run } => revoke(&names, dry_run, client, out).await?,
    }
    Ok(Exit::Done)
}

/// Splits SHARE/PATH.
fn split_path(whole: &str) -> (&str, &str) {
    let whole = whole.trim_matches('/');
    whole.split_once('/').unwrap_or((whole, ""))
}

async fn create(args: Create, client: &Client, out: &Output) -> Result<(), Failure> {
    let (share, path) = split_path(&args.path);
    let password = match &args.password_file {
        Some(file) => {
            Some(read_secret("Password", file, out).await?.trim_end_matches(['\r', '\n']).to_owned())
        }
        None => None,
    };
    let body = LinkRequest {
        path: path.to_owned(),
        access: if args.upload { LinkAccess::Upload } else { LinkAccess::Download },
        lifetime_seconds: args.lifetime.map(|lifetime| lifetime.as_secs()),
        is_permanent: args.forever,
        max_bytes: args.max_size.map(i64::unsigned_abs),
        password,
        person: args.user.clone(),
    };
    print_link(client.call_raw(CreateShareLink { share: share.into(), body }).await?, client, out)
}

fn describe_expiry(name: &str, expires_at: Option<Time>, client: &Client) -> String {
    let Some(Time(end)) = expires_at else { return format!("{name} never expires.") };
    let verb = if end <= client.now() { "expired" } else { "expires" };
    format!("{name} {verb} on {end}.")
}

fn print_link(answer: RawResponse<NewLink>, client: &Client, out: &Output) -> Result<(), Failure> {
    let NewLink { name, url, is_on_internet, expires_at, .. } = answer.parse()?;
    out.answer(answer.json);
    out.line(&url);
    let expiry = describe_expiry(&name, expires_at, client);
    out.note(&format!("{expiry} To revoke it, run `hearth link revoke {name}`."));
    if !is_on_internet {
        out.note(
            "This link only works on your local network. An admin can make share links public with `hearth expose --links`.",
        );
    }
    Ok(())
}

async fn find_owner(name: &str, client: &Client) -> Result<String, Failure> {
    Ok(find(&load(client).await?, name)?.metadata.namespace.clone().unwrap_or_default())
}

async fn show(name: String, client: &Client, out: &Output) -> Result<(), Failure> {
    let namespace = find_owner(&name, client).await?;
    print_link(client.call_raw(RevealShareLink { namespace, name }).await?, client, out)
}

async fn edit(Edit { name, lifetime, forever }: Edit, client: &Client, out: &Output) -> Result<(), Failure> {
    let namespace = find_owner(&name, client).await?;
    let body =
        LinkExpiryRequest { lifetime_seconds: lifetime.map(|time| time.as_secs()), is_permanent: forever };
    let answer = client.call_raw(SetShareLinkExpiry { namespace, name: name.clone(), body }).await?;
    let LinkExpiry { expires_at } = answer.parse()?;
    out.answer(answer.json);
    out.line(&describe_expiry(&name, expires_at, client));
    Ok(())
}

async fn attach(name: String, path: Option<&str>, client: &Client, out: &Output) -> Result<(), Failure> {
    let links = load(client).await?;
    let ShareLink { metadata, spec, .. } = find(&links, &name)?;
    let (share, path) = path.map_or((spec.share.as_str(), spec.path.as_str()), split_path);
    let namespace = metadata.namespace.as_deref().unwrap_or_default();
    let body = LinkAttachRequest { share: Some(share.into()), path: Some(path.into()) };
    client.call_raw(AttachShareLink { namespace: namespace.into(), name: name.clone(), body }).await?;
    out.record(&Target::new(find_kind("sharelink")?, namespace, &name), "attached");
    out.note(&format!("Attached {name} to {share}/{path}"));
    Ok(())
}

/// The API leaves out the hash that the type requires.
fn parse_link(item: &ApiObject) -> Result<ShareLink, Failure> {
    let mut item = item.json.clone();
    item["spec"]["sha256"] = "".into();
    parse_answer(&item)
}

async fn load(client: &Client) -> Result<Vec<ShareLink>, Failure> {
    client.list_objects(&*find_kind("sharelink")?, None).await?.iter().map(parse_link).collect()
}

async fn list(client: &Client, out: &Output) -> Result<(), Failure> {
    // Without the check, the list shows what the server last found.
    let _ = client.call_raw(CheckShareLinks {}).await;
    let items = client.list_objects(&*find_kind("sharelink")?, None).await?;
    let mut has_problems = false;
    let mut table = Table::new(&["NAME", "USER", "PATH", "ACCESS", "STATUS", "EXPIRES", "VISITS"]);
    for item in &items {
        let ShareLink { metadata, spec, status } = parse_link(item)?;
        let state = status.as_ref().and_then(|status| status.state);
        has_problems |= matches!(state, Some(LinkState::Missing | LinkState::Replaced));
        table.push(vec![
            metadata.name.unwrap_or_default(),
            metadata.namespace.unwrap_or_default(),
            format!("{}/{}", spec.share, spec.path),
            format!("{:?}{}", spec.access, if spec.has_password { ", password protected" } else { "" }),
            describe_state(state).to_owned(),
            spec.expires_at.map_or("never".to_owned(), |end| out.time(end.0)),
            status.map_or(0, |status| status.visits).to_string(),
        ]);
    }
    if items.is_empty() {
        out.note("no share links found; create one with `hearth link create`");
    } else {
        table.lines(out).iter().for_each(|line| out.line(line));
    }
    if has_problems {
        out.note("To repair a link, restore its item, or run `hearth link attach NAME [SHARE/PATH]`.");
    }
    out.answer(json!({ "items": items }));
    Ok(())
}

fn describe_state(state: Option<LinkState>) -> &'static str {
    state.map_or("-", |state| match state {
        LinkState::Active => "active",
        LinkState::Expired => "expired",
        LinkState::Disabled => "disabled",
        LinkState::Suspended => "suspended",
        LinkState::Unavailable => "folder unavailable",
        LinkState::Missing => "item missing",
        LinkState::Replaced => "item replaced",
        LinkState::Full => "upload limit reached",
    })
}

fn find<'a>(links: &'a [ShareLink], name: &str) -> Result<&'a ShareLink, Failure> {
    links.iter().find(|link| link.metadata.name.as_deref() == Some(name)).ok_or_else(|| {
        Failure::new(Exit::NotFound, format!("share link {name} not found"))
            .hint("run `hearth link list` to see the link names")
    })
}

async fn enable(names: &[String], client: &Client, out: &Output) -> Result<(), Failure> {
    let links = load(client).await?;
    for name in names {
        let link = find(&links, name)?;
        let namespace = link.metadata.namespace.as_deref().unwrap_or_default();
        client.call_raw(EnableShareLink { namespace: namespace.into(), name: name.clone() }).await?;
        out.record(&Target::new(find_kind("sharelink")?, namespace, name), "enabled");
        out.note(&format!("Enabled {name} ({})", link.spec.title()));
    }
    Ok(())
}

async fn revoke(names: &[String], is_dry_run: bool, client: &Client, out: &Output) -> Result<(), Failure> {
    let links = load(client).await?;
    for name in names {
        let link = find(&links, name)?;
        let namespace = link.metadata.namespace.as_deref().unwrap_or_default();
        if !is_dry_run {
            client.call_raw(RevokeShareLink { namespace: namespace.into(), name: name.clone() }).await?;
        }
        out.record(&Target::new(find_kind("sharelink")?, namespace, name), "deleted");
        out.note(&format!(
            "Revoked {name} ({}){}",
            link.spec.title(),
            if is_dry_run { " (dry run)" } else { "" }
        ));
    }
    Ok(())
}
