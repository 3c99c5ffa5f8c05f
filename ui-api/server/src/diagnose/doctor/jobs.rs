//! Adds the checks of the scheduled jobs to the others, so that each cause has one issue.

use hearth_api::doctor::{Check, CheckStatus};
use hearth_engine::Store;
use hearth_meta::node::MAIN;

use crate::jobs;
use crate::machine::MachineAccess;
use crate::machine_updates::load_policy;

pub(super) async fn add_checks(checks: &mut Vec<Check>, store: &Store, machine: &MachineAccess) {
    for check in jobs::check(store, machine).await {
        // This issue replaces the notices about the updates that it covers.
        if check.name == jobs::SYSTEM_UPDATE && check.status == CheckStatus::Warning {
            let policy = load_policy(store, check.node.as_deref().unwrap_or(MAIN));
            let is_covered = |name: &str| {
                name == "restart" && policy.restart || name == "security-updates" && policy.security
            };
            checks.retain(|other| other.node != check.node || !is_covered(&other.name));
        }
        checks.push(check);
    }
    let overdue = checks.iter().filter(|check| check.name == jobs::APP_UPDATE);
    let overdue = Vec::from_iter(overdue.map(|check| check.subject.clone()));
    checks
        .retain(|check| check.name != super::updates::PUBLIC_APP_UPDATE || !overdue.contains(&check.subject));
}
