//! Checks the connection to the agent.

use hearth_agent_client::mirror::AgentState;
use hearth_api::doctor::Check;

use super::objects::MAX_NAMED;

pub(super) fn check_agent(state: &AgentState) -> Check {
    if let Some(problem) = &state.problem {
        return Check::failure("agent", &problem.message, problem.reason.fix());
    }
    let Some(heartbeat) = &state.heartbeat else {
        return Check::warning("agent", "the agent has not answered yet", "try again in a few seconds");
    };
    if state.unknown.is_empty() {
        return Check::ok(
            "agent",
            format!("version {} keeps {} objects", heartbeat.version, heartbeat.copies),
        );
    }
    let named: Vec<String> = state.unknown.iter().take(MAX_NAMED).map(ToString::to_string).collect();
    Check::warning(
        "agent",
        format!(
            "the agent keeps {} objects that this store never had, such as {}",
            state.unknown.len(),
            named.join(", ")
        ),
        "declare them again, or delete them with `hearth agent adopt` and then `hearth agent prune`",
    )
}
