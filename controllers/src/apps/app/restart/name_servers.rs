//! Restarts an app whose containers still use the machine's previous DNS servers, for example after a router change.
//!
//! This module only writes the same restart request as a user would. So the restart waits for operations such as a
//! backup, stops the services in dependency order, and waits while reconciliation is paused.

use hearth_backends::interfaces::RESTART_INTERVAL;
use hearth_engine::controller::{Desired, Plan, Wait};
use hearth_kinds::{App, Container};
use hearth_meta::labels::{AUTOMATIC_REQUEST_PREFIX, RESTART_REQUESTED_AT};
use hearth_meta::{Reason, Text, Timestamp, text};

use crate::apps::app::hold;
use crate::apps::app::observe::AppObservation;
use crate::apps::app::step::AppStep;
use crate::hold::Need;
use crate::support::typed::ResourceExt;

/// Returns a plan that requests the restart, or that waits until it is safe. Returns `plan` unchanged if no restart is
/// needed, if the app is busy, or if it might not start again.
pub(in crate::apps::app) fn follow_name_servers(
    desired: &Desired<App>,
    observed: &AppObservation,
    plan: Plan<AppStep>,
) -> Plan<AppStep> {
    let containers = &observed.children.containers;
    let replacements = |it: &Container| it.current_status()?.name_servers.as_ref()?.list_replacements();
    let Some(servers) = containers.iter().find_map(|it| replacements(it)) else { return plan };
    let has_work = !plan.steps.is_empty() || plan.holds_slot || plan.blocked.is_some();
    let has_other_operation =
        hold::first_request(desired, observed).is_some_and(|first| first.need != Need::Share);
    if has_work || has_other_operation || !super::is_safe(observed) {
        // The status already shows what the app is busy with, or what is wrong with it.
        return plan;
    }
    if let Some(warning) = containers.iter().find_map(|it| find_missing_secret(it)) {
        return Plan::wait(Wait::new(Reason::SecretNotFound, warning));
    }
    match next_restart(desired) {
        None => Plan::steps(vec![AppStep::RequestRestart { name_servers: servers }]),
        Some(until) => {
            let message = text!(
                NameServersChangedAgain,
                "The machine's DNS servers changed again; the app will restart at {until}, and its DNS queries may fail \
                 until then"
            );
            Plan::wait(Wait::new(Reason::Applying, message).until(until))
        }
    }
}

/// A container keeps running without its Secret, but does not start without it.
fn find_missing_secret(container: &Container) -> Option<Text> {
    let warnings = &container.status.as_ref()?.warnings;
    warnings.iter().find(|warning| warning.code() == Some("PreviousSecretInUse")).cloned()
}

/// Returns the earliest time for the next automatic restart, or `None` if the app may restart now.
fn next_restart(desired: &Desired<App>) -> Option<Timestamp> {
    let request = desired.object.metadata.annotations.as_ref()?.get(RESTART_REQUESTED_AT)?;
    let last: Timestamp = request.strip_prefix(AUTOMATIC_REQUEST_PREFIX)?.parse().ok()?;
    let next = last.saturating_add(RESTART_INTERVAL).ok()?;
    (last..next).contains(&desired.now).then_some(next)
}
