//! `hearth remote`: turns WireGuard, Tailscale, a relay and IPv6 on and off, and shows their state.

use std::time::Duration;

use clap::{Args, Subcommand};
use hearth_kinds::domain::DnsProvider;
use hearth_kinds::remote_access::{NAME, TailscaleSettings, TailscaleStatus, WireGuardSettings, endpoint_in};
use hearth_kinds::{Domain, RemoteAccess, RemoteAccessSpec};
use hearth_meta::{Reason, Summary};
use http::Method;
use serde_json::{Value, json};

use super::approval::approve;
use crate::client::{Client, JSON, MERGE_PATCH};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;

mod check;
mod device;
mod ipv6;
mod relay;

const PATH: &str = "/apis/hearth.dev/v1/remoteaccesses";
const POLL_INTERVAL: Duration = Duration::from_millis(250);
const TIMEOUT: Duration = Duration::from_mins(2);

/// Set up remote access: a WireGuard or Tailscale VPN, a relay or IPv6.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth remote check\n  hearth remote on --open-port\n  hearth remote add phone -n anna\n  hearth get remotedevices -A\n  hearth delete remotedevice/phone -n anna"
)]
pub(super) struct RemoteArgs {
    #[command(subcommand)]
    command: Option<RemoteCommand>,
}

#[derive(Debug, Subcommand)]
enum RemoteCommand {
    Check(check::Check),
    On(On),
    /// Turn off WireGuard. Devices can reconnect once you turn it back on.
    #[command(after_help = "Examples:\n  hearth remote off")]
    Off {
        /// Show what would be turned off, without changing anything.
        #[arg(long)]
        dry_run: bool,
    },
    Add(device::Add),
    Enable(device::Enable),
    Ipv6(ipv6::Ipv6Args),
    Relay(relay::RelayArgs),
    Tailscale(Tailscale),
}

/// Turn on WireGuard, or change its settings.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth remote on --open-port\n  hearth remote on --endpoint family.example.org"
)]
struct On {
    /// Set up port forwarding on the router automatically, using UPnP or NAT-PMP.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    open_port: Option<bool>,
    /// Public hostname that devices connect to [default: hearth-remote in your domain, or your public IP address].
    #[arg(long, value_name = "HOST")]
    endpoint: Option<String>,
    /// UDP port [default: 51820].
    #[arg(long)]
    port: Option<u16>,
}

/// Sign this machine in to or out of Tailscale or Headscale.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth remote tailscale\n  hearth remote tailscale --login-server https://headscale.example.org"
)]
struct Tailscale {
    /// URL of a Headscale server.
    #[arg(long, value_name = "URL")]
    login_server: Option<String>,
    /// Sign out.
    #[arg(long, conflicts_with = "login_server")]
    off: bool,
    /// With --off, show what would be turned off, without changing anything.
    #[arg(long, requires = "off", conflicts_with = "login_server")]
    dry_run: bool,
}

async fn find(client: &Client) -> Result<Option<RemoteAccess>, Failure> {
    Ok(client.list_as().await?.pop())
}

pub(super) async fn run(args: RemoteArgs, client: &Client, out: &Output) -> Outcome {
    match &args.command {
        Some(RemoteCommand::Add(args)) => return device::add(args, client, out).await,
        Some(RemoteCommand::Enable(args)) => return device::enable(args, client, out).await,
        Some(RemoteCommand::Check(args)) => return check::run(args, client, out).await,
        _ => {}
    }
    let stored = find(client).await?;
    let mut spec = stored.as_ref().map(|access| access.spec.clone()).unwrap_or_default();
    match args.command {
        Some(RemoteCommand::On(args)) => spec.wireguard = Some(change(spec.wireguard, args, client).await?),
        Some(RemoteCommand::Off { dry_run: true }) => {
            let is_on = spec.wireguard.take().is_some();
            return preview_off("WireGuard", is_on.then_some(spec), client, out).await;
        }
        Some(RemoteCommand::Off { dry_run: false }) => spec.wireguard = None,
        Some(RemoteCommand::Tailscale(Tailscale { dry_run: true, .. })) => {
            let is_on = spec.tailscale.take().is_some();
            return preview_off("Tailscale", is_on.then_some(spec), client, out).await;
        }
        Some(RemoteCommand::Tailscale(Tailscale { login_server, off, dry_run: false })) => {
            let login_server = login_server.or(spec.tailscale.and_then(|it| it.login_server));
            spec.tailscale = (!off).then_some(TailscaleSettings { login_server });
        }
        Some(RemoteCommand::Ipv6(args)) if args.dry_run => {
            let is_on = spec.ipv6.take().is_some();
            return preview_off("IPv6", is_on.then_some(spec), client, out).await;
        }
        Some(RemoteCommand::Ipv6(args)) => spec.ipv6 = args.change(spec.ipv6),
        Some(RemoteCommand::Relay(args)) => return Box::pin(change_relay(&args, stored, client, out)).await,
        None | Some(RemoteCommand::Add(_) | RemoteCommand::Enable(_) | RemoteCommand::Check(_)) => {
            let off =
                || Failure::new(Exit::NotFound, "remote access is off").hint("see `hearth remote --help`");
            return Ok(show(&stored.ok_or_else(off)?, out));
        }
    }
    save(spec, stored.is_some(), false, client).await?;
    Ok(show_result(follow(client, out).await?.as_ref(), out))
}

async fn change_relay(
    args: &relay::RelayArgs,
    stored: Option<RemoteAccess>,
    client: &Client,
    out: &Output,
) -> Outcome {
    let exists = stored.is_some();
    let mut spec = stored.map(|access| access.spec).unwrap_or_default();
    let former = spec.relay.as_ref().map(|relay| relay.address.clone());
    spec.relay = args.change(spec.relay)?;
    let address = spec.relay.as_ref().map(|relay| relay.address.clone());
    if let (Some(former), None) = (&former, &address) {
        relay::warn_of_loss(former, out);
    }
    if args.dry_run {
        return preview_off("The relay", former.map(|_| spec), client, out).await;
    }
    save(spec, exists, false, client).await?;
    if let (Some(former), Some(address)) = (&former, &address)
        && former != address
    {
        relay::advise_keeping(former, out);
    }
    match follow(client, out).await? {
        Some(access) if address.is_some() => relay::finish(&access, args.new_code, client, out).await,
        access => Ok(show_result(access.as_ref(), out)),
    }
}

/// Keeps the settings whose flag is not given.
async fn change(
    stored: Option<WireGuardSettings>,
    args: On,
    client: &Client,
) -> Result<WireGuardSettings, Failure> {
    let old = stored.unwrap_or_default();
    let domains: Vec<Domain> = client.list_as().await?;
    // Duck DNS has one address for all names.
    let domain = domains.iter().find(|domain| domain.spec.dns.provider != DnsProvider::Duckdns);
    let endpoint = args.endpoint.map(|name| name.trim().trim_end_matches('.').to_lowercase());
    Ok(WireGuardSettings {
        endpoint: endpoint.or(old.endpoint.clone()).or(domain.map(|domain| endpoint_in(&domain.spec.name))),
        port: args.port.unwrap_or(old.port),
        open_port: args.open_port.unwrap_or(old.open_port),
        ..old
    })
}

/// `remaining` is the spec without this part, or `None` if it is off already.
async fn preview_off(
    part: &str,
    remaining: Option<RemoteAccessSpec>,
    client: &Client,
    out: &Output,
) -> Outcome {
    let (result, effect) = match remaining {
        Some(spec) => {
            save(spec, true, true, client).await?;
            ("off", "would be turned off, and its devices disconnected")
        }
        None => ("unchanged", "is already off"),
    };
    out.add_fields(json!({ "result": result }));
    out.line(&format!("{part} {effect} (dry run)"));
    Ok(Exit::Done)
}

async fn save(
    spec: RemoteAccessSpec,
    exists: bool,
    is_dry_run: bool,
    client: &Client,
) -> Result<(), Failure> {
    let (query, options) =
        if is_dry_run { ("?dryRun=All", json!({ "dryRun": ["All"] })) } else { ("", json!({})) };
    let path = format!("{PATH}/{NAME}{query}");
    match (exists, spec == RemoteAccessSpec::default()) {
        (false, true) => return Ok(()),
        (false, false) => {
            let access = json!(RemoteAccess::new(NAME, spec));
            client.send(Method::POST, &format!("{PATH}{query}"), JSON, &access).await?
        }
        (true, true) => client.send(Method::DELETE, &path, JSON, &options).await?,
        (true, false) => client.send(Method::PATCH, &path, MERGE_PATCH, &to_patch(spec)).await?,
    };
    Ok(())
}

/// A merge patch keeps what it does not name, so this names every part and field that a command can remove.
fn to_patch(spec: RemoteAccessSpec) -> Value {
    let RemoteAccessSpec { wireguard, tailscale, relay, ipv6 } = spec;
    let relay = relay.map(|relay| json!({ "address": relay.address, "ipv6Address": relay.ipv6_address }));
    let ipv6 = ipv6.map(|ipv6| json!({ "openPorts": ipv6.open_ports, "only": ipv6.only.then_some(true) }));
    json!({ "spec": { "wireguard": wireguard, "tailscale": tailscale, "relay": relay, "ipv6": ipv6 } })
}

/// Returns once it works, needs a user or is deleted.
async fn follow(client: &Client, out: &Output) -> Result<Option<RemoteAccess>, Failure> {
    let (mut stopwatch, mut is_approved) = (crate::wait::start_stopwatch(client), false);
    while stopwatch.elapsed() < client.wait_timeout(TIMEOUT) {
        tokio::time::sleep(POLL_INTERVAL).await;
        let Some(access) = find(client).await? else { return Ok(None) };
        let (metadata, status) = (&access.metadata, access.status.clone().unwrap_or_default().common);
        match (status.reason, status.summary) {
            _ if status.observed_generation != metadata.generation
                || metadata.deletion_timestamp.is_some() => {}
            (Some(Reason::ApprovalRequired), _) if is_approved => {}
            (Some(Reason::ApprovalRequired), _) if approve(&["RemoteAccess"], NAME, client, out).await? => {
                is_approved = true
            }
            (_, None | Some(Summary::Progressing)) => {}
            _ => return Ok(Some(access)),
        }
    }
    Err(Failure::new(Exit::TimedOut, "the change has not finished yet")
        .hint("see `hearth why remoteaccess/home`"))
}

/// `access` is `None` once its last part was turned off.
fn show_result(access: Option<&RemoteAccess>, out: &Output) -> Exit {
    if let Some(access) = access {
        return show(access, out);
    }
    out.add_fields(json!({ "result": "off" }));
    out.line("Remote access is off");
    Exit::Done
}

fn show(access: &RemoteAccess, out: &Output) -> Exit {
    out.answer(json!(access));
    let status = access.status.clone().unwrap_or_default();
    if access.spec.wireguard.is_some() {
        out.line(if status.public_key.is_some() { "WireGuard: on" } else { "WireGuard: not running" });
        status.endpoint.iter().for_each(|endpoint| out.line(&format!("  endpoint: {endpoint}")));
        if status.is_port_opened {
            out.line("  router:   port is forwarded");
        }
    }
    relay::show(access, out);
    ipv6::show(access, out);
    status.advice.iter().for_each(|advice| out.line(&format!("  note:     {advice}")));
    if let Some(TailscaleStatus { state, sign_in_url, name, address, key_expires_at, advice }) =
        status.tailscale
    {
        out.line(&format!("Tailscale: {state:?}"));
        let expiry = key_expires_at.map(|time| out.date(time.0));
        for (label, value) in
            [("sign in:", sign_in_url), ("name:", name), ("address:", address), ("expires:", expiry)]
        {
            value.iter().for_each(|value| out.line(&format!("  {label:9} {value}")));
        }
        advice.iter().for_each(|advice| out.line(&format!("  note:     {advice}")));
    }
    if status.common.summary == Some(Summary::Ready) {
        return Exit::Done;
    }
    status.common.message.iter().for_each(|message| out.line(message));
    Exit::Unhealthy
}
