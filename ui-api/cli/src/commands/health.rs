//! `hearth health`: lists the health issues, and snoozes one.

use std::time::Duration;

use clap::{Args, Subcommand};
use hearth_api::doctor::{Check, Report, Verdict};
use hearth_api::endpoints::diagnose::{ListJobs, RunDoctor, ShowOverview};
use hearth_api::jobs::{JobState, ScheduledJob};
use hearth_api::overview::{Issue, IssueRecord, Overview};
use hearth_kinds::HealthIssue;
use hearth_kinds::health_issue::Blocked;
use hearth_meta::Timestamp;
use hearth_meta::duration;
use serde_json::json;

use super::doctor;
use super::why::name_of;
use crate::client::Client;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::output::table::{Table, age};
use crate::resource::{Target, find_kind};

/// List health issues, what they affect and how to fix them.
///
/// Also lists the warnings of `hearth doctor`. Exits with code 1 if any issue is not snoozed.
#[derive(Debug, Args)]
#[command(
    args_conflicts_with_subcommands = true,
    after_help = "Examples:\n  hearth health\n  hearth health --all\n  hearth health jobs\n  hearth health snooze restart --for 7d\n  hearth get healthissues -o json"
)]
pub(super) struct Health {
    /// Also list issues that were resolved in the last 7 days.
    #[arg(long)]
    all: bool,
    #[command(subcommand)]
    command: Option<HealthCommand>,
}

#[derive(Debug, Subcommand)]
enum HealthCommand {
    /// List the scheduled jobs, with their last success and next run.
    Jobs,
    /// Hide an issue from the Home page and notifications for a while, or until it gets worse.
    Snooze {
        /// Name of the issue.
        #[arg(value_name = "NAME")]
        name: String,
        /// How long to snooze the issue.
        #[arg(long = "for", value_name = "DURATION", default_value = "7d", value_parser = duration::parse)]
        duration: Duration,
    },
    /// Unsnooze an issue.
    Unsnooze {
        /// Name of the issue.
        #[arg(value_name = "NAME")]
        name: String,
    },
}

pub(super) async fn run(args: Health, client: &Client, out: &Output) -> Outcome {
    let (name, until) = match args.command {
        None => return list(args.all, client, out).await,
        Some(HealthCommand::Jobs) => return list_jobs(client, out).await,
        Some(HealthCommand::Unsnooze { name }) => (name, None),
        Some(HealthCommand::Snooze { name, duration }) => {
            let seconds = client.now().as_second().saturating_add_unsigned(duration.as_secs());
            let too_long = |_| Failure::usage("the snooze is too long; use a shorter duration with --for");
            (name, Some(Timestamp::from_second(seconds).map_err(too_long)?.to_string()))
        }
    };
    let target = Target::new(find_kind("healthissue")?, "", &name);
    client.get_existing(&target).await?;
    client.patch(&target, &json!({ "spec": { "snoozedUntil": until } })).await?;
    out.record_fields(&target, json!({ "snoozedUntil": until }));
    out.note(&until.map_or_else(
        || format!("{name} is not snoozed"),
        |until| format!("{name} is snoozed until {until}"),
    ));
    Ok(Exit::Done)
}

async fn list(with_resolved: bool, client: &Client, out: &Output) -> Outcome {
    let answer = ServerHealth::load(client).await?;
    let (issues, findings) = (&answer.overview.issues, answer.findings());
    out.answer(json!({ "items": issues, "findings": findings, "verdict": answer.verdict }));
    answer.print_verdict(out);
    for issue in issues {
        print_issue(issue, out);
        if let Some(record) = &issue.record {
            let line = format!("Issue: {}", describe_record(record, client.now()));
            out.wrap(&line, 2).iter().for_each(|line| out.line(&format!("  {line}")));
        }
    }
    print_findings(&findings, out);
    if with_resolved {
        let items: Vec<HealthIssue> = client.list_as().await?;
        let is_solved =
            |issue: &&HealthIssue| issue.status.as_ref().is_some_and(|it| it.resolved_at.is_some());
        out.add_fields(json!({ "solved": Vec::from_iter(items.iter().filter(is_solved)) }));
        let lines = items.iter().filter_map(|issue| {
            let status = issue.status.as_ref()?;
            Some(format!(
                "{}, {} ago",
                status.title,
                age(&status.resolved_at.as_ref()?.0.to_string(), client.now())
            ))
        });
        super::describe::section("Resolved:", lines.collect(), out);
    }
    Ok(if issues.iter().all(Issue::is_snoozed) { Exit::Done } else { Exit::Differs })
}

async fn list_jobs(client: &Client, out: &Output) -> Outcome {
    let jobs = client.call(ListJobs {}).await?.items;
    out.answer(json!({ "items": jobs }));
    let mut table = Table::new(&["JOB", "FOR", "STATE", "LAST SUCCESS", "NEXT RUN"]);
    for job in &jobs {
        table.push(job_cells(job, client.now()));
    }
    table.lines(out).iter().for_each(|line| out.line(line));
    Ok(Exit::Done)
}

fn job_cells(job: &ScheduledJob, now: Timestamp) -> Vec<String> {
    let subject = job.subject.as_ref().map_or("server".into(), |subject| match &subject.namespace {
        Some(namespace) => format!("{namespace}/{}", subject.name),
        None => subject.name.clone(),
    });
    let state = match job.missed_windows {
        0 => format!("{:?}", job.state),
        count => format!("{:?} ({count} missed)", job.state),
    };
    let last = job.last_success_at.as_ref().map(|time| (now.as_second() - time.0.as_second()).max(0));
    let last = last.map_or("-".into(), |seconds| format!("{} ago", duration::format(seconds)));
    let next = match job.next_run_at.as_ref().map(|time| time.0.as_second() - now.as_second()) {
        Some(seconds) if seconds > 0 => format!("in {}", duration::format(seconds)),
        Some(_) if job.state != JobState::Running => "due".into(),
        _ => "-".into(),
    };
    let subject = job.schedule.as_ref().map_or_else(|| subject.clone(), |name| format!("{subject} ({name})"));
    vec![format!("{:?}", job.kind), subject, state, last, next]
}

/// The server's issues, checks and verdict. Commands show these, and calculate no health of their own.
pub(super) struct ServerHealth {
    pub(super) overview: Overview,
    /// `None` if the caller may not run the checks.
    pub(super) checks: Option<Vec<Check>>,
    pub(super) verdict: Verdict,
}

impl ServerHealth {
    pub(super) async fn load(client: &Client) -> Result<Self, Failure> {
        let report = match client.call_raw(RunDoctor {}).await {
            // A support bundle lacks the checks if they could not be collected.
            Err(error) if error.is_forbidden() || error.is_not_found() => None,
            response => Some(response?.parse()?),
        };
        let overview = client.call(ShowOverview {}).await?;
        let (checks, verdict) = report.map(|Report { checks, verdict, .. }| (checks, verdict)).unzip();
        let verdict = verdict
            .flatten()
            .unwrap_or_else(|| Verdict::of(&overview, checks.as_deref().unwrap_or_default()));
        Ok(Self { overview, checks, verdict })
    }

    /// The problems that the checks have found besides the issues.
    pub(super) fn findings(&self) -> Vec<Check> {
        self.checks.iter().flatten().filter(|check| check.is_finding()).cloned().collect()
    }

    pub(super) fn print_verdict(&self, out: &Output) {
        let line = format!("{} {}", doctor::sign(self.verdict.status, out), self.verdict.text);
        out.paragraph(&line).iter().for_each(|line| out.line(line));
    }
}

pub(super) fn print_findings(findings: &[Check], out: &Output) {
    if !findings.is_empty() {
        out.line("");
        doctor::lines(findings, out).iter().for_each(|line| out.line(line));
    }
}

/// Prints an issue after an empty line.
pub(super) fn print_issue(issue: &Issue, out: &Output) {
    let title = format!("{} {}", doctor::sign(issue.status(), out), issue.title);
    out.line("");
    out.paragraph(&title).iter().for_each(|line| out.line(line));
    let lines = details(issue).into_iter().flat_map(|text| out.wrap(&text, 2));
    lines.for_each(|line| out.line(&format!("  {line}")));
}

fn describe_record(record: &IssueRecord, now: Timestamp) -> String {
    let since = record.since.as_ref().map(|time| format!(", for {}", age(time, now))).unwrap_or_default();
    let snooze =
        record.snoozed_until.as_ref().map(|time| format!(", snoozed until {time}")).unwrap_or_default();
    format!("{} ({:?}{since}{snooze})", record.name, record.severity)
}

fn details(issue: &Issue) -> Vec<String> {
    let affected = Vec::from_iter(issue.affected.iter().map(|subject| name_of(&subject.object)));
    let blocked =
        Vec::from_iter(issue.record.iter().flat_map(|record| &record.blocks).map(|class| match class {
            Blocked::Apps => "installing and updating apps",
            Blocked::Writes => "new folders",
            Blocked::Users => "adding users",
        }));
    let parts = [
        ("", issue.message.to_string()),
        ("Affects: ", affected.join(", ")),
        ("Blocks: ", blocked.join("; ")),
        ("Next step: ", issue.advice.to_string()),
    ];
    parts
        .into_iter()
        .filter(|(_, text)| !text.is_empty())
        .map(|(label, text)| format!("{label}{text}"))
        .collect()
}
