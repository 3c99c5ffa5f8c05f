//! `hearth git wait`: requests a poll, and follows the server's verdict on a commit until it is final.

use std::time::Duration;

use clap::Args;
use hearth_api::endpoints::diagnose::ShowRollout;
use hearth_api::manifests::{Rollout, RolloutPhase, RolloutQuery};
use hearth_kinds::GitSource;
use hearth_kinds::git_source::short_commit;
use serde_json::json;

use super::status::sync_failure;
use super::{Selection, request_poll, target};
use crate::client::{Client, ClientError};
use crate::commands::health::print_issue;
use crate::commands::why::name_of;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::wait;

/// Enough to pull large images and to roll an update back.
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(15 * 60);
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// A changed Secret reaches the statuses of its apps a moment after the commit is applied. So a verdict on their health
/// counts only once the server has given it this many times in a row.
const CONFIRMATIONS: usize = 4;

/// Wait until a commit is applied and its apps are healthy.
///
/// Polls the repository first. Exits with 3 if the server rejects the commit, with 8 if an update is rolled back or something
/// needs your action, with 5 if the branch is at another commit, and with 7 after 15 minutes (see --timeout).
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth git wait\n  hearth git wait 3f1c9a52be --timeout 30m")]
pub(super) struct Wait {
    /// Hash of the commit, with at least 7 digits [default: the branch's latest commit].
    #[arg(value_name = "COMMIT", value_parser = parse_commit)]
    commit: Option<String>,
    /// Name of the Git source; only needed if there are several.
    #[arg(long, value_name = "NAME")]
    name: Option<String>,
}

fn parse_commit(text: &str) -> Result<String, String> {
    if (7..=64).contains(&text.len()) && text.chars().all(|digit| digit.is_ascii_hexdigit()) {
        return Ok(text.to_ascii_lowercase());
    }
    Err("expected a commit hash of at least 7 digits, as `git rev-parse HEAD` prints it".to_owned())
}

pub(super) async fn wait(Wait { commit, name }: Wait, client: &Client, out: &Output) -> Outcome {
    let name = Selection { name }.resolve(client).await?;
    let target = target(&name)?;
    let mut source = client.get_as::<GitSource>(&target).await?;
    request_poll(&target, client).await?;
    let mut last = None;
    let following = Box::pin(follow(&name, commit.as_deref(), &mut last, client, out));
    let is_final = wait::timeout(client, DEFAULT_TIMEOUT, following).await.transpose()?.is_some();
    let Some(rollout) = last else {
        return Err(Failure::new(Exit::TimedOut, "timed out, because the server does not respond")
            .hint("see `hearth git status` once the server is running again"));
    };
    out.add_fields(json!(rollout));
    out.add_fields(json!({ "name": name, "timedOut": !is_final }));
    rollout.issues.iter().for_each(|issue| print_issue(issue, out));
    source.status = Some(rollout.status.clone());
    let commit = commit.as_deref().or(rollout.status.fetched_commit.as_deref()).map(short_commit);
    let subject = commit.map_or_else(|| "the latest commit".to_owned(), |commit| format!("commit {commit}"));
    if !is_final {
        let message = format!("timed out while waiting for {subject}: {}", describe_progress(&rollout));
        return Err(Failure::new(Exit::TimedOut, message)
            .hint("see `hearth git status`, or wait longer with --timeout"));
    }
    if rollout.phase != RolloutPhase::Healthy {
        return Err(explain(&rollout, &source, &subject));
    }
    out.line(&format!("{target}: {subject} is applied and healthy"));
    Ok(Exit::Done)
}

/// Keeps the server's latest response in `last`, and returns once that is final.
async fn follow(
    name: &str,
    commit: Option<&str>,
    last: &mut Option<Rollout>,
    client: &Client,
    out: &Output,
) -> Result<(), Failure> {
    let (mut repetitions, mut printed) = (0, String::new());
    loop {
        let query = RolloutQuery { commit: commit.map(str::to_owned) };
        let progress = match client.call_raw(ShowRollout { name: name.to_owned(), query }).await {
            Ok(response) => {
                let rollout: Rollout = response.parse()?;
                let is_repeated = last.as_ref().is_some_and(|last| last.phase == rollout.phase);
                repetitions = if is_repeated { repetitions + 1 } else { 1 };
                let rollout = last.insert(rollout);
                match rollout.phase {
                    RolloutPhase::Rejected | RolloutPhase::Blocked | RolloutPhase::Superseded => {
                        return Ok(());
                    }
                    RolloutPhase::Pending | RolloutPhase::Progressing => describe_progress(rollout),
                    _ if repetitions >= CONFIRMATIONS => return Ok(()),
                    _ => printed.clone(),
                }
            }
            Err(error) if is_restarting(&error) => {
                (repetitions, *last) = (0, None);
                "the server does not respond".to_owned()
            }
            Err(error) => return Err(error.into()),
        };
        if progress != printed {
            out.note(&format!("Waiting: {progress}"));
            printed = progress;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// A reverse proxy responds with one of these codes while the server restarts.
fn is_restarting(error: &ClientError) -> bool {
    error.is_unreachable() || matches!(error, ClientError::Api(error) if (502..=504).contains(&error.code))
}

fn describe_progress(rollout: &Rollout) -> String {
    match (rollout.phase, &rollout.status.common.message) {
        (RolloutPhase::Pending, Some(cause)) => format!("the commit is not applied yet ({cause})"),
        (RolloutPhase::Pending, None) => "the commit is not applied yet".to_owned(),
        _ if rollout.waiting_for.is_empty() => "the commit's objects are being checked".to_owned(),
        _ => format!("not ready yet: {}", list_objects(rollout)),
    }
}

fn list_objects(rollout: &Rollout) -> String {
    Vec::from_iter(rollout.waiting_for.iter().map(name_of)).join(", ")
}

fn explain(rollout: &Rollout, source: &GitSource, subject: &str) -> Failure {
    let cause = match rollout.phase {
        RolloutPhase::Rejected => return sync_failure(source, Exit::Rejected),
        RolloutPhase::Blocked => return sync_failure(source, Exit::Unhealthy),
        RolloutPhase::Superseded => {
            let latest = short_commit(rollout.status.fetched_commit.as_deref().unwrap_or_default());
            let message = format!(
                "{subject} was overtaken or was never pushed: the branch {} is at commit {latest}",
                source.spec.branch
            );
            return Failure::new(Exit::Conflict, message)
                .hint("to wait for the latest commit, omit the hash");
        }
        RolloutPhase::RolledBack if rollout.issues.is_empty() => {
            format!("{} was rolled back", list_objects(rollout))
        }
        RolloutPhase::RolledBack => "an update was rolled back".to_owned(),
        _ => "its objects do not run as declared".to_owned(),
    };
    Failure::new(Exit::Unhealthy, format!("{subject} is applied, but {cause}"))
        .hint("see `hearth git status`, then push a fix or revert the commit")
}
