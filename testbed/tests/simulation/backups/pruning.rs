//! What a target reports about removing old backups, and what its deletion removes.

use std::time::Duration;

use hearth_backends::{BackendError, Repositories};
use hearth_controllers::operations::backups::find_target;
use hearth_fake::Op;
use hearth_simulation::{Fault, Operation};
use serde_json::Value;

use super::{Running, backup, status, succeed, target, wait_until};
use crate::simulation::Simulation;

/// Returns `status.pruning` after the backup.
fn back_up(simulation: &mut Running, name: &str) -> Value {
    simulation.wait(Duration::from_secs(2)).unwrap();
    succeed(simulation, &backup(name));
    wait_until(simulation, name, |it| status(it, "BackupTarget", "/nas")["lastAttempt"]["backup"] == name);
    status(simulation, "BackupTarget", "/nas")["pruning"].clone()
}

#[test]
fn target_counts_failed_prunings_until_one_succeeds() {
    let mut simulation = Simulation::new(97);
    simulation.start();
    simulation.apply(&target());
    let success = back_up(&mut simulation, "first")["lastSuccessAt"].clone();
    assert!(success.is_string());
    simulation.machine.set_backup_deletions_refused(true);
    for failures in 1..=3 {
        let pruning = back_up(&mut simulation, &format!("refused-{failures}"));
        assert_eq!(pruning["consecutiveFailures"], failures, "{pruning:#}");
        assert_eq!(pruning["lastSuccessAt"], success);
        assert!(pruning["failure"].as_str().unwrap().contains("refuses deletions"), "{pruning:#}");
    }
    simulation.machine.set_backup_deletions_refused(false);
    let pruning = back_up(&mut simulation, "allowed");
    assert!(pruning["consecutiveFailures"] == 0 && pruning["failure"].is_null(), "{pruning:#}");
    assert_eq!(pruning["lastSuccessAt"], pruning["lastAttemptAt"]);
}

#[test]
fn deleted_target_loses_its_cache_and_keeps_its_key() {
    let mut simulation = Simulation::new(98);
    simulation.start();
    simulation.apply(&target());
    back_up(&mut simulation, "first");
    let uid = find_target(&simulation.store(), "nas").unwrap().1.uid;
    let has_cache = |it: &Running| it.block_on(Repositories::inspect(&it.machine, &uid)).unwrap().has_cache;
    assert!(has_cache(&simulation));
    simulation.delete("BackupTarget", "/nas");
    wait_until(&mut simulation, "the deletion", |it| status(it, "BackupTarget", "/nas").is_null());
    assert!(!has_cache(&simulation));
    assert!(simulation.block_on(Repositories::show_key(&simulation.machine, &uid, None)).is_ok());
}

#[test]
fn target_is_deleted_although_its_cache_is_stuck() {
    let mut simulation = Simulation::new(99);
    simulation.start();
    simulation.apply(&target());
    back_up(&mut simulation, "first");
    let uid = find_target(&simulation.store(), "nas").unwrap().1.uid;
    simulation.faults = Box::new(|operation| match operation {
        Operation::Call(Op::RemoveBackupCaches, _) => {
            Fault::Error(BackendError::Failed("Operation not permitted".into()))
        }
        _ => Fault::None,
    });
    simulation.delete("BackupTarget", "/nas");
    wait_until(&mut simulation, "the deletion", |it| status(it, "BackupTarget", "/nas").is_null());
    assert!(simulation.block_on(Repositories::inspect(&simulation.machine, &uid)).unwrap().has_cache);
}
