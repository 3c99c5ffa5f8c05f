//! `hearth support`: prints a report for a public post, and creates and reads support bundles, which contain the state of
//! a server without its secrets.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use hearth_api::doctor::CheckStatus;
use hearth_api::endpoints::diagnose::{DownloadSupportBundle, RunDoctor, ShowSupportReport};
use hearth_meta::quantity::format_size;
use hearth_server::diagnose::support::{Bundle, LOG_LINES, file_name};
use hearth_server::private_file;
use serde_json::{Value, json};

use super::{doctor, unready, why};
use crate::client::{Client, ConnectionOptions};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, Style, paint, prompt};

/// Create a report or a support bundle for troubleshooting.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth support report\n  hearth support bundle\n  hearth support bundle --out photos.tar --yes\n  hearth support open photos.tar\n  hearth --from photos.tar why app/photos"
)]
pub(super) struct Support {
    #[command(subcommand)]
    command: SupportCommand,
}

#[derive(Debug, Subcommand)]
enum SupportCommand {
    /// Print a short report that is safe to post publicly. It has no names, addresses, paths or log messages.
    Report {
        /// Instead of the report, list the object behind each of its placeholders. Do not post this list.
        #[arg(long)]
        names: bool,
    },
    /// Create a support bundle. Its contents are summarized before the file is written.
    Bundle(BundleArgs),
    /// Summarize a support bundle. Other commands can read it with `hearth --from FILE`.
    Open {
        /// Bundle file.
        file: PathBuf,
    },
}

#[derive(Debug, Args)]
struct BundleArgs {
    /// File to create [default: hearth-support-TIME.tar].
    #[arg(short, long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Do not ask for confirmation.
    #[arg(long)]
    yes: bool,
}

pub(super) async fn run(args: Support, connection: &ConnectionOptions<'_>, out: &Output) -> Outcome {
    match args.command {
        SupportCommand::Report { names } => report(names, connection, out).await,
        SupportCommand::Bundle(args) => bundle(args, connection, out).await,
        SupportCommand::Open { file } => open(&file, out).await,
    }
}

async fn report(lists_names: bool, connection: &ConnectionOptions<'_>, out: &Output) -> Outcome {
    if connection.from.is_some() {
        return Err(Failure::usage(
            "a report cannot be created from a bundle; run this command on the server",
        ));
    }
    let report = connection.client().await?.call(ShowSupportReport {}).await?;
    if lists_names {
        out.answer(json!({ "names": report.names }));
        for (placeholder, object) in &report.names {
            let flag = object.namespace.as_ref().map(|name| format!(" -n {name}")).unwrap_or_default();
            out.line(&format!("{placeholder}  {}{flag}", why::name_of(object)));
        }
    } else {
        out.answer(json!({ "text": report.text }));
        report.text.lines().for_each(|line| out.line(line));
    }
    Ok(Exit::Done)
}

async fn bundle(args: BundleArgs, connection: &ConnectionOptions<'_>, out: &Output) -> Outcome {
    if connection.from.is_some() {
        return Err(Failure::usage("a bundle cannot be created from another bundle"));
    }
    let client = connection.client().await.map_err(suggest_offline_doctor)?;
    let file = args.out.unwrap_or_else(|| file_name(client.now()).into());
    if file.exists() {
        let message = format!("{} already exists", file.display());
        return Err(Failure::new(Exit::Conflict, message).hint("choose another name with --out FILE"));
    }
    let bundle = download(&client).await.map_err(suggest_offline_doctor)?;
    bundle_summary(&bundle).iter().for_each(|line| out.note(line));
    if !args.yes {
        prompt::confirm("this writes the bundle", "add --yes to confirm", out).await?;
    }
    write(&bundle, &file)?;
    out.answer(json!({ "file": file.to_string_lossy(), "manifest": bundle.manifest }));
    out.line(&file.display().to_string());
    out.note("only you can read this file; check its contents before you share it");
    Ok(Exit::Done)
}

async fn download(client: &Client) -> Result<Bundle, Failure> {
    // A download may take long to begin, so a server that hangs is detected first.
    client.get("/version").await?;
    let mut file = Vec::new();
    client.download(DownloadSupportBundle {}, &mut file).await?;
    let mut bundle = Bundle::read_from(file.as_slice()).map_err(|error| {
        Failure::new(Exit::Rejected, format!("cannot read the bundle from the server: {error:#}"))
    })?;
    client.namespace().clone_into(&mut bundle.manifest.namespace);
    Ok(bundle)
}

fn suggest_offline_doctor(failure: Failure) -> Failure {
    match failure.exit {
        Exit::Unreachable => failure
            .hint("if the server does not start, send the output of `hearth doctor --data-dir DIR -o json`"),
        _ => failure,
    }
}

/// The logs of the server and the agents. The logs of containers are in a directory for each namespace.
fn list_own_logs<'a>(parts: impl Iterator<Item = &'a String>) -> Vec<&'a str> {
    let is_own = |name: &&str| name.strip_prefix("logs/").is_some_and(|file| !file.contains('/'));
    parts.map(String::as_str).filter(is_own).collect()
}

/// The contents of a bundle, for the decision whether to share it.
fn bundle_summary(bundle: &Bundle) -> Vec<String> {
    let parts = |prefix: &'static str| bundle.parts.iter().filter(move |(name, _)| name.starts_with(prefix));
    let items = |content: &[u8]| {
        let listing: Value = serde_json::from_slice(content).unwrap_or_default();
        listing["items"].as_array().map_or(0, Vec::len)
    };
    let objects: Vec<String> = parts("objects/")
        .filter(|(name, content)| !name.ends_with("/events.json") && items(content) > 0)
        .map(|(name, content)| {
            format!("{} {}", items(content), name["objects/".len()..].trim_end_matches(".json"))
        })
        .collect();
    let events = bundle.parts.get("objects/events.json").map_or(0, |content| items(content));
    let reports: Vec<&str> = parts("answers/")
        .filter(|(name, _)| name.matches('/').count() == 1)
        .map(|(name, _)| name["answers/".len()..].trim_end_matches(".json"))
        .collect();
    let own_logs = list_own_logs(bundle.parts.keys());
    let containers = parts("logs/").count() - own_logs.len();
    let bytes: usize = bundle.parts.values().map(Vec::len).sum();
    let mut lines = vec![
        "The bundle contains the following, with secrets removed:".to_owned(),
        format!("  objects   {}", objects.join(", ")),
        format!("  events    {events}"),
        format!("  history   {} objects", parts("answers/history/").count()),
        format!(
            "  logs      the last {LOG_LINES} lines of {containers} containers, and {}",
            own_logs.join(", ")
        ),
        format!("  reports   {}", reports.join(", ")),
        format!("  size      {}", format_size(bytes as u64)),
    ];
    lines.extend(
        bundle
            .manifest
            .missing
            .iter()
            .map(|missing| format!("  missing   {}: {}", missing.name, missing.reason)),
    );
    lines.push(format!(
        "Removed: {} passwords, keys, tokens and other secret values, URL paths, config files, and comments \
         in Compose files. Names, addresses and log messages are included; check the logs for secrets that \
         Hearth cannot recognize.",
        bundle.manifest.redacted
    ));
    lines
}

/// Creates the file readable only by its owner, and only once it is complete.
fn write(bundle: &Bundle, file: &Path) -> Result<(), Failure> {
    private_file::create_with(file, |partial| bundle.write(partial))
        .map_err(|error| Failure::new(Exit::Rejected, format!("cannot write {}: {error:#}", file.display())))
}

async fn open(file: &Path, out: &Output) -> Outcome {
    let manifest = Bundle::read(file)
        .map_err(|error| Failure::new(Exit::Rejected, format!("cannot read {}: {error:#}", file.display())))?
        .manifest;
    let client = Client::from_bundle(file, None)?;
    out.answer(json!({ "manifest": manifest }));
    let (server, host, user) = (&manifest.server, &manifest.host, &manifest.made_by);
    out.line(&format!(
        "Server running hearth {server} on {host}, collected at {} by {user}",
        manifest.made_at
    ));
    for missing in &manifest.missing {
        out.line(&format!("  missing: {}: {}", missing.name, missing.reason));
    }
    if let Ok(response) = client.call_raw(RunDoctor {}).await {
        let mut checks = response.parse()?.checks;
        out.add_fields(json!({ "checks": checks }));
        let all = checks.len();
        checks.retain(|check| check.status != CheckStatus::Ok);
        out.line(&format!(
            "\n{}",
            paint(Style::Bold, &format!("Doctor: {} of {all} checks need attention", checks.len()))
        ));
        doctor::lines(&checks, out).iter().for_each(|line| out.line(&format!("  {line}")));
    }
    let (unhealthy, _) = unready::list_unhealthy(&client).await?;
    out.add_fields(json!({ "notReady": unready::entries(&unhealthy) }));
    out.line(&format!(
        "\n{}",
        paint(Style::Bold, &format!("Objects that are not Ready: {}", unhealthy.len()))
    ));
    unready::lines(&unhealthy, out).iter().for_each(|line| out.line(&format!("  {line}")));
    let (file, own_logs) = (file.display(), list_own_logs(manifest.parts.iter().map(|part| &part.name)));
    if !own_logs.is_empty() {
        out.line(&format!(
            "\nHearth's own logs: {}; read one with `tar -xOf {file} NAME`",
            own_logs.join(", ")
        ));
    }
    out.line(&format!("\nExplore it with `hearth --from {file} get all -A`; why, describe, events, history, logs and tree also work"));
    Ok(Exit::Done)
}
