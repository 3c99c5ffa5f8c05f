//! Prints the status of Git sources, and the result of a sync.

use hearth_api::endpoints::diagnose::ShowOverview;
use hearth_api::overview::Issue;
use hearth_kinds::git_source::{SourceProblem, short_commit};
use hearth_kinds::{GitSource, GitSourceStatus};
use hearth_meta::labels::GIT_SOURCE;
use hearth_meta::{Reason, Summary};
use serde_json::json;

use crate::client::Client;
use crate::commands::describe::section;
use crate::commands::{deviations, health, overrides};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, Style, paint};
use crate::resource::find_kind;

pub(super) async fn show(sources: &[GitSource], client: &Client, out: &Output) -> Outcome {
    let mut issues = client.call(ShowOverview {}).await?.issues;
    issues.retain(|issue| sources.iter().any(|source| is_issue_of(issue, source)));
    out.answer(json!({ "items": sources, "issues": issues }));
    let apps = client.list_objects(&*find_kind("app")?, None).await?;
    if sources.is_empty() {
        out.note("no Git repository is connected; connect one with `hearth git connect URL`");
    }
    let mut exit = Exit::Done;
    for (index, source) in sources.iter().enumerate() {
        if index > 0 {
            out.line("");
        }
        let issues = Vec::from_iter(issues.iter().filter(|issue| is_issue_of(issue, source)));
        let declared = apps.iter().filter(|app| app.annotation(GIT_SOURCE) == Some(name_of(source)));
        let versions = Vec::from_iter(declared.filter_map(deviations::describe_version));
        print_source(source, !issues.is_empty() || !versions.is_empty(), out);
        overrides::print_of_source(source.metadata.name.as_deref(), client, out).await?;
        section(deviations::TITLE, versions, out);
        issues.iter().for_each(|issue| health::print_issue(issue, out));
        let is_failing =
            matches!(status_of(source).common.summary, Some(Summary::NeedsYou | Summary::Degraded));
        if is_failing || !issues.is_empty() {
            exit = Exit::Unhealthy;
        }
    }
    Ok(exit)
}

fn is_issue_of(issue: &Issue, source: &GitSource) -> bool {
    issue.git_sources.iter().any(|name| name == name_of(source))
}

/// A source is Ready once the commit's objects are saved, which is no all-clear if `has_deviations`.
fn print_source(source: &GitSource, has_deviations: bool, out: &Output) {
    let (spec, status) = (&source.spec, status_of(source));
    let state = match status.common.summary.unwrap_or(Summary::Progressing) {
        Summary::Ready if has_deviations => paint(Style::Pending, "! Applied, but not running as declared"),
        summary => out.summary(summary.as_str()),
    };
    out.line(&format!("gitsource/{}: {state}", name_of(source)));
    let applied = status.applied_commit.as_deref().map(|commit| {
        let time = status.applied_at.as_ref().map(|time| format!(" at {}", out.time(time.0)));
        format!(
            "{}{}, objects: {}",
            short_commit(commit),
            time.unwrap_or_default(),
            status.objects.unwrap_or(0)
        )
    });
    let fetched = status.fetched_commit.as_deref().filter(|_| status.fetched_commit != status.applied_commit);
    print_field("Repository", Some(spec.url.as_str()), out);
    print_field("Branch", Some(spec.branch.as_str()), out);
    print_field("Path", spec.path.as_deref(), out);
    print_field("Applied", Some(applied.as_deref().unwrap_or("no commit yet")), out);
    print_field("Not applied", fetched.map(short_commit), out);
    print_keys(source, out);
    print_field("Message", status.common.message.as_ref().map(|message| message.as_str()), out);
    list_details(&status).iter().for_each(|line| out.line(&format!("    {line}")));
    print_field("Next step", next_step(source).as_deref(), out);
}

pub(super) fn print_keys(source: &GitSource, out: &Output) {
    let status = status_of(source);
    print_field("Deploy key", status.public_key.as_deref(), out);
    print_field("Host key", status.host_key.as_deref(), out);
    print_field("SOPS age key", status.age_recipient.as_deref(), out);
}

fn print_field(label: &str, value: Option<&str>, out: &Output) {
    if let Some(value) = value {
        out.line(&format!("  {:<14}{value}", format!("{label}:")));
    }
}

/// Succeeds only if the branch's latest commit is applied completely.
pub(super) fn report_sync(source: &GitSource, out: &Output) -> Outcome {
    let (name, status) = (name_of(source), status_of(source));
    out.add_fields(json!({ "name": name, "status": status }));
    if let (Some(Summary::Ready), Some(commit)) = (status.common.summary, &status.applied_commit) {
        out.line(&format!("gitsource/{name} is at commit {}", short_commit(commit)));
        return Ok(Exit::Done);
    }
    Err(sync_failure(source, Exit::Unhealthy))
}

/// Says why the source is not in sync, and what to do.
pub(super) fn sync_failure(source: &GitSource, exit: Exit) -> Failure {
    let failure = Failure::new(exit, format!("gitsource/{}: {}", name_of(source), message_of(source)));
    let hint = next_step(source).unwrap_or_else(|| "see `hearth git status`".to_owned());
    failure.with_details(list_details(&status_of(source))).hint(hint)
}

pub(super) fn message_of(source: &GitSource) -> String {
    status_of(source).common.message.map_or_else(|| "the sync has not finished".to_owned(), String::from)
}

fn list_details(status: &GitSourceStatus) -> Vec<String> {
    let describe = |SourceProblem { file, line, message }: &SourceProblem| match (file, line) {
        (Some(file), Some(line)) => format!("{file}:{line}: {message}"),
        (Some(file), None) => format!("{file}: {message}"),
        (None, _) => message.clone(),
    };
    let mut lines = Vec::from_iter(status.problems.iter().map(describe));
    lines.extend(status.unmanaged.iter().map(|object| format!("{object} already exists")));
    let undeclared = status.pending_removal.iter().flat_map(|removal| &removal.objects);
    lines.extend(undeclared.map(|object| format!("{object} is no longer declared")));
    lines
}

fn next_step(source: &GitSource) -> Option<String> {
    let (name, status) = (name_of(source), status_of(source));
    Some(match status.common.reason? {
        Reason::Stopped => format!("resume it with `hearth git resume {name}`"),
        Reason::ApprovalRequired => {
            "approve it in the dashboard, or run `hearth agent approve` as root on the server".to_owned()
        }
        Reason::GitFetchFailed => format!("fix this, then run `hearth git sync {name}`"),
        Reason::CommitRejected if status.problems.is_empty() && !status.unmanaged.is_empty() => {
            format!("review and adopt the objects with `hearth git adopt {name}`")
        }
        Reason::CommitRejected => "push a commit that fixes this".to_owned(),
        Reason::RemovalPending => {
            format!("restore the files, or run `hearth git prune {name}`; add --keep to keep the objects")
        }
        _ => return None,
    })
}

fn name_of(source: &GitSource) -> &str {
    source.metadata.name.as_deref().unwrap_or_default()
}

fn status_of(source: &GitSource) -> GitSourceStatus {
    source.status.clone().unwrap_or_default()
}
