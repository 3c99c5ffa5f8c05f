//! `hearth agent status`, `adopt` and `prune`. They work without the server.

use hearth_agent_client::mirror::messages::{ADOPT, Copies, Heartbeat, PRUNE, PRUNE_PREVIEW, STATUS};
use hearth_agent_client::{BackendError, Client};
use hearth_meta::Timestamp;
use hearth_meta::duration;
use serde_json::json;

use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::resource::Target;

pub(super) async fn status(client: &Client, out: &Output) -> Outcome {
    let agent: Heartbeat = client.post(STATUS, &()).await.map_err(failure)?;
    let (link, mut answer) = (super::joining::load_status(client).await?, json!(agent));
    link.as_ref().inspect(|link| answer["link"] = json!(link));
    out.answer(answer);
    let ago = |time: Option<Timestamp>| match time {
        Some(time) => format!("{} ago", duration::format(agent.at.as_second() - time.as_second())),
        None => "not since the agent started".to_owned(),
    };
    let store = agent.lineage.as_deref().unwrap_or("none yet");
    out.line(&format!("Version:       {}", agent.version));
    out.line(&format!("Database:      {store} ({} objects)", agent.copies));
    out.line(&format!("Last contact:  {}", ago(agent.last_contact)));
    out.line(&format!("Last applied:  {}", ago(agent.last_applied)));
    out.line(&format!("Docker:        {}", agent.docker_problem.as_deref().unwrap_or("reachable")));
    link.as_ref().inspect(|link| out.line(&format!("Joined as:     {}", link.name)));
    let problem = link.and_then(|link| link.problem).map(|problem| format!("Not connected: {problem}"));
    let Some(refusal) = &problem.or(agent.refusal) else { return Ok(Exit::Done) };
    out.line(refusal);
    Ok(Exit::Differs)
}

pub(super) async fn adopt(client: &Client, out: &Output) -> Outcome {
    let () = client.post(ADOPT, &()).await.map_err(failure)?;
    out.add_fields(json!({ "result": "adopted" }));
    out.line("The agent now uses the server's configuration database. Nothing was deleted.");
    out.note("`hearth doctor` lists leftover resources that are not in this database.");
    Ok(Exit::Done)
}

pub(super) async fn prune(is_dry_run: bool, client: &Client, out: &Output) -> Outcome {
    let (path, remark) = if is_dry_run { (PRUNE_PREVIEW, " (dry run)") } else { (PRUNE, "") };
    let pruned: Copies = client.post(path, &()).await.map_err(failure)?;
    pruned.values().filter_map(Target::from_reference).for_each(|target| out.record(&target, "deleted"));
    pruned.values().for_each(|object| out.line(&format!("{object} deleted{remark}")));
    if pruned.is_empty() {
        out.line("Nothing is left over from a previous configuration database.");
    }
    Ok(Exit::Done)
}

pub(super) fn failure(error: BackendError) -> Failure {
    match error {
        BackendError::Unavailable(message) => Failure::new(Exit::Unreachable, message),
        other => Failure::new(Exit::Rejected, other.to_string()),
    }
}
