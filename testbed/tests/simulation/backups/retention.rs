//! A lower `keep` waits for its approval, and the backups go on meanwhile.

use std::time::Duration;

use serde_json::json;

use super::{Running, backup, home, status, succeed, target};
use crate::simulation::Simulation;

fn is_waiting(simulation: &Running) -> bool {
    status(simulation, "BackupTarget", "/nas")["reason"] == "ApprovalRequired"
}

#[test]
fn lower_keep_waits_for_approval_and_stops_no_backup() {
    let mut simulation = home(Simulation::split(71));
    succeed(&mut simulation, &backup("first"));
    simulation.add_approver("anna").unwrap();
    let mut lower = target();
    lower["spec"]["keep"] = json!({ "daily": 2 });
    simulation.apply(&lower);
    succeed(&mut simulation, &backup("second"));
    simulation.wait(Duration::from_secs(30)).unwrap();
    assert!(is_waiting(&simulation), "{}", simulation.describe_objects());
    simulation.approve_grants().unwrap();
    simulation.wait(Duration::from_secs(60)).unwrap();
    assert!(!is_waiting(&simulation));
}
