//! Adds the checks of the scheduled jobs to the others, so that each cause has one issue.

use hearth_api::doctor::{Check, CheckStatus};
use hearth_engine::Store;
use hearth_meta::node::MAIN;

use crate::jobs;
use crate::machine::MachineAccess;
use crate::machine_updates::load_policy;

pub(super) async fn add_checks(checks: &mut Vec<Check>, store: &Store, machine: &MachineAccess) {
    for check in jobs::check(store, machine).await {
        let node = check.node.as_deref().unwrap_or(MAIN);
        // An automatic restart is one of the updates that have missed their window.
        if check.name == jobs::SYSTEM_UPDATE
            && check.status == CheckStatus::Warning
            && load_policy(&store.on_node(node)).restart
        {
            checks.retain(|other| other.name != "restart" || other.node != check.node);
        }
        checks.push(check);
    }
}
