//! `hearth doctor`: checks everything the server depends on and shows how to fix problems.

use std::path::{Path, PathBuf};
use std::time::Instant;

use clap::Args;
use hearth_api::VERSION;
use hearth_api::doctor::{Check, CheckStatus, Report, Verdict};
use hearth_api::endpoints::diagnose::{ConfirmTime, RunDoctor};
use hearth_meta::text::ErrorText;
use hearth_server::config::{IS_RELAY, ServeOptions};
use hearth_server::diagnose::doctor::check_data_dir;
use hearth_server::installation::Installation;
use serde_json::json;

use super::json_flag::OutputFormat;
use crate::client::ConnectionOptions;
use crate::client::kubeconfig::HAS_JOINED;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, Style, display_width, paint};

/// Check the server and its dependencies, and show how to fix problems.
///
/// The checks do not change anything. Exits with code 1 if a check fails.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth doctor\n  hearth doctor -o json\n  hearth doctor --data-dir /var/lib/hearth    (if the server does not start)"
)]
pub(super) struct Doctor {
    /// Check this data directory and the machine without a running server.
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// Docker daemon address [default: from the configuration file].
    #[arg(long, value_name = "ADDRESS", requires = "data_dir")]
    docker: Option<String>,
    /// Before running the checks, confirm that the server's clock is correct after it was set too far ahead.
    #[arg(long, conflicts_with = "data_dir")]
    confirm_time: bool,
    /// Output format.
    #[arg(short, long, value_name = "json", hide_possible_values = true)]
    output: Option<OutputFormat>,
}

pub(super) async fn run(args: Doctor, connection: &ConnectionOptions<'_>, out: &Output) -> Outcome {
    let (checks, verdict) = match &args.data_dir {
        Some(data_dir) => (check_without_server(&args, data_dir).await?, None),
        None => check_server(&args, connection).await?,
    };
    let report = Report { verdict, ..checks.into() };
    match args.output {
        Some(OutputFormat::Json) => out.json(&json!(report)),
        None => {
            // The controllers are internal. They only matter to users if they fail and no issue says why.
            let shown =
                report.checks.iter().filter(|check| check.name != "controllers" || check.is_finding());
            let shown = Vec::from_iter(shown.cloned());
            lines(&shown, out).iter().for_each(|line| out.line(line));
            out.note(&report.verdict.as_ref().map_or_else(|| totals(&shown), |verdict| verdict.text.clone()));
        }
    }
    Ok(if report.is_healthy { Exit::Done } else { Exit::Differs })
}

/// A joined machine has no store and no certificates, so it must get no advice to restore them.
async fn check_without_server(args: &Doctor, data_dir: &Path) -> Result<Vec<Check>, Failure> {
    let next = "see `sudo hearth agent status`, and run `hearth doctor` on the main machine";
    let is_absent = |name: &str| matches!(data_dir.join(name).try_exists(), Ok(false));
    match data_dir.join("agent/membership.json").try_exists() {
        Ok(true) => Ok(vec![match hearth_agent::joined::find_name(&data_dir.join("agent")) {
            Ok(_) => Check::warning("machine", HAS_JOINED.into_text(), next.into_text()),
            Err(error) => {
                Check::failure("machine", format!("{HAS_JOINED}; {error:#}").into_text(), next.into_text())
            }
        }]),
        // Only root can look into the agent's directory.
        Err(_) if ["admin.kubeconfig", "store.db", "server/store.db"].into_iter().all(is_absent) => {
            let mut checks = if is_absent("server") { Vec::new() } else { check_offline(args).await? };
            checks.retain(|check| matches!(check.name.as_str(), "agent" | "docker" | "disk" | "clock"));
            let message = "this is a joined machine, or its server has never been started";
            let next = format!("run `sudo hearth doctor` to find out; if it is a joined machine, {next}");
            checks.push(Check::warning("machine", message.into_text(), next.into_text()));
            Ok(checks)
        }
        _ => check_offline(args).await,
    }
}

async fn check_offline(args: &Doctor) -> Result<Vec<Check>, Failure> {
    let options = ServeOptions {
        data_dir: args.data_dir.clone(),
        docker: args.docker.clone(),
        ..ServeOptions::default()
    };
    let config = crate::server_dir::load_config(options)?;
    Ok(check_data_dir(&config).await)
}

async fn check_server(
    args: &Doctor,
    connection: &ConnectionOptions<'_>,
) -> Result<(Vec<Check>, Option<Verdict>), Failure> {
    let suggest_offline = |failure: Failure| match failure.exit {
        Exit::Unreachable if failure.message != HAS_JOINED && failure.message != IS_RELAY => {
            let check = Installation::of_machine().check_command();
            let hint = format!("{}; `{check}` works without a server", failure.hint);
            failure.hint(hint)
        }
        _ => failure,
    };
    let client = connection.client().await.map_err(suggest_offline)?;
    if args.confirm_time {
        client.call_raw(ConfirmTime {}).await?;
    }
    if connection.from.is_some() {
        let report = client.call(RunDoctor {}).await?;
        return Ok((report.checks, report.verdict));
    }
    let start = Instant::now();
    client.get("/version").await?;
    let milliseconds = start.elapsed().as_millis() + 1;
    let report = client.call(RunDoctor {}).await?;
    let version = report.version.as_deref().unwrap_or("(unknown version)");
    let message = format!("hearth {version} at {} responded in {milliseconds} ms", client.address());
    let server = if version == VERSION {
        Check::ok("server", message.into_text())
    } else {
        let next = "install the same version of hearth on both machines";
        Check::warning(
            "server",
            format!("{message}; this client is version {VERSION}").into_text(),
            next.into_text(),
        )
    };
    Ok((std::iter::once(server).chain(report.checks).collect(), report.verdict))
}

/// The word that users know for a check. `-o json` has the check's name, which scripts rely on.
fn label(check: &Check) -> &str {
    match check.name.as_str() {
        "store" | "copies" => "database",
        "edge" => "network",
        "names" => "hostnames",
        "reach" => "access",
        "controllers" => "auto-repair",
        "question" => "cleanup",
        name => name,
    }
}

/// One line per check, failures first, each followed by its fix.
pub(super) fn lines(checks: &[Check], out: &Output) -> Vec<String> {
    let widest = checks.iter().map(|check| display_width(label(check))).max().unwrap_or(0);
    let mut sorted: Vec<&Check> = checks.iter().collect();
    sorted.sort_by_key(|check| std::cmp::Reverse(check.status));
    let margin = " ".repeat(widest + 4);
    let format_check = |check: &&Check| {
        let blank = " ".repeat(widest - display_width(label(check)));
        let first = format!("{} {}{blank}  ", sign(check.status, out), label(check));
        let mut message = out.wrap(&check.message, widest + 4).into_iter();
        let mut lines = vec![format!("{first}{}", message.next().unwrap_or_default())];
        lines.extend(message.map(|line| format!("{margin}{line}")));
        let next = if check.next.is_empty() { Vec::new() } else { out.wrap(&check.next, widest + 6) };
        let arrow = paint(Style::Dim, out.symbol("→"));
        lines.extend(next.iter().enumerate().map(|(number, line)| {
            let prefix = if number == 0 { arrow.as_str() } else { " " };
            format!("{margin}{prefix} {line}")
        }));
        lines
    };
    sorted.iter().flat_map(format_check).collect()
}

pub(super) fn sign(status: CheckStatus, out: &Output) -> String {
    match status {
        CheckStatus::Ok => paint(Style::Success, out.symbol("✓")),
        CheckStatus::Warning => paint(Style::Pending, "!"),
        CheckStatus::Failure => paint(Style::Error, out.symbol("✗")),
    }
}

fn totals(checks: &[Check]) -> String {
    let count = |status| checks.iter().filter(|check| check.status == status).count();
    match (count(CheckStatus::Failure), count(CheckStatus::Warning)) {
        (0, 0) => "all checks passed".to_owned(),
        (failures, warnings) => {
            let counted =
                |count: usize, word: &str| format!("{count} {word}{}", if count == 1 { "" } else { "s" });
            let (failures, warnings) = (counted(failures, "failure"), counted(warnings, "warning"));
            format!("{failures}, {warnings} in {} checks", checks.len())
        }
    }
}
