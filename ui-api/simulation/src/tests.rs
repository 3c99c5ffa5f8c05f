use std::time::Duration;

use futures::FutureExt;
use hearth_backends::Containers;
use hearth_engine::Clock;
use hearth_fake::Backend;
use hearth_meta::SignedDuration;

use super::Simulation;

#[test]
fn fork_copies_lasting_faults_and_timers() {
    let mut simulation = Simulation::new(1).unwrap();
    simulation.start().unwrap();
    simulation.machine.set_backend_unreachable(Backend::Engine, true);
    simulation.is_store_full = true;
    simulation.after(Duration::from_secs(60), |simulation| {
        simulation.machine.set_backend_unreachable(Backend::Engine, false);
        simulation.is_store_full = false;
    });
    let mut fork = simulation.fork(2).unwrap();
    let is_reachable =
        |simulation: &Simulation| Containers::list(&simulation.machine, None).now_or_never().unwrap().is_ok();
    assert!(fork.has_timers() && fork.is_store_full && !is_reachable(&fork));
    let until = simulation.clock.elapsed() + Duration::from_secs(61);
    fork.advance_stopped(Duration::from_secs(61));
    assert_eq!(fork.clock.elapsed(), until);
    assert!(is_reachable(&fork) && !fork.is_store_full && !fork.has_timers());
    // The original is unchanged.
    assert!(!is_reachable(&simulation) && simulation.is_store_full && simulation.has_timers());
}

#[test]
fn wrong_date_survives_a_boot_until_it_is_corrected() {
    let mut simulation = Simulation::new(1).unwrap();
    let (start, error) = (simulation.true_time(), SignedDuration::from_hours(-1000));
    simulation.jump_clock(error);
    simulation.power_off(Duration::from_hours(8));
    assert_eq!(simulation.true_time(), start + Duration::from_hours(8));
    simulation.power_on().unwrap();
    assert_eq!(simulation.clock.now(), simulation.true_time() + error);
    simulation.correct_clock();
    assert_eq!(simulation.clock.now(), simulation.true_time());
}

/// SQLite would delete the log only when its two threads end in the rarer order, so this crashes often.
#[test]
#[ignore = "long"]
fn long_crash_leaves_write_ahead_log() {
    let mut simulation = Simulation::new(1).unwrap();
    for _ in 0..300 {
        simulation.start().unwrap();
        simulation.crash();
        std::thread::sleep(Duration::from_millis(15));
        assert!(simulation.config.data_dir.join("store.db-wal").exists());
    }
}
