//! An update, a failing update and a rollback are interrupted after every durable change. Each must end in one version
//! with exactly the data of that version; `ledger` also checks the data all along the way.

use std::time::Duration;

use hearth_fake::Backend;
use hearth_simulation::crash::{self, Change, CrashPoint};
use hearth_simulation::{ErrorKind, SimulationError};

use crate::seeds::for_each_seed;
use crate::simulation::Simulation;

mod displaced;
mod edge_cases;
mod held_edits;
mod interruptions;
pub(crate) mod ledger;
mod trials;

use interruptions::Interruption;
use ledger::{BROKEN, Ledger, NEW, OLD};

/// Longer than the interval of the health checks.
const PAUSE: Duration = Duration::from_secs(8);
/// Longer than the app may take to become healthy.
const QUIET: Duration = Duration::from_secs(100);
/// With fewer, a transaction has not taken place.
const MIN_CRASHES: usize = 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Transaction {
    Update,
    FailingUpdate,
    Rollback,
}

fn installed(seed: u64) -> (Simulation, Ledger) {
    let mut simulation = Simulation::new(seed);
    simulation.start();
    let ledger = Ledger::install(&mut simulation);
    (simulation, ledger)
}

/// Waits until the transaction has ended and this version serves.
fn expect_version(
    simulation: &mut hearth_simulation::Simulation,
    ledger: &Ledger,
    version: char,
) -> Result<(), SimulationError> {
    for quiet in [PAUSE, QUIET, 8 * QUIET] {
        simulation.settle_for(quiet)?;
        let update = ledger::last_update(simulation);
        let is_finished = update.is_null() || update["finishedAt"].is_string();
        let has_port = ledger::is_port_open(&simulation.machine, |_| true);
        if is_finished && has_port && ledger.visit(&simulation.machine) == Ok(Some(version)) {
            return Ok(());
        }
    }
    let (served, update) = (ledger.visit(&simulation.machine), ledger::last_update(simulation));
    let message =
        format!("expected version {version}, found {served:?}: {update}\n{}", simulation.describe_objects());
    Err(simulation.error(ErrorKind::InvariantViolated, message))
}

/// Interrupts the transaction after one in `stride` durable changes. The seed decides which.
fn interrupt(seed: u64, transaction: Transaction, interruption: Interruption, stride: u64) -> Vec<String> {
    let (mut base, ledger) = installed(seed);
    let (request, planned) = match transaction {
        Transaction::Update => (ledger::manifest(NEW), NEW),
        Transaction::FailingUpdate => (ledger::manifest(BROKEN), OLD),
        Transaction::Rollback => {
            base.apply(&ledger::manifest(NEW));
            expect_version(&mut base, &ledger, NEW).unwrap();
            (ledger::undo(&base), OLD)
        }
    };
    let change = Change::apply(request);
    let recover = |CrashPoint { simulation, was_answered, .. }: &mut CrashPoint| {
        ledger.watch(simulation);
        interruption.before_restart(simulation);
        simulation.start()?;
        if !*was_answered {
            change.complete(simulation)?;
        }
        interruption.after_restart(simulation, &ledger)?;
        expect_version(simulation, &ledger, interruption.outcome(planned))?;
        if (transaction, interruption) == (Transaction::Rollback, Interruption::Kill) {
            // The data that the rollback replaced must be complete too.
            simulation.apply(&ledger::undo(simulation))?;
            expect_version(simulation, &ledger, NEW)?;
        }
        Ok::<_, SimulationError>(())
    };
    let (mut count, mut failures) = (0, Vec::new());
    let crashes = crash::for_each_crash(&mut base, &change, |mut crash| {
        count += 1;
        if (seed + count).is_multiple_of(stride)
            && let Err(error) = recover(&mut crash)
        {
            let (after, message) = (crash.after.trim(), error.message);
            println!("{transaction:?}, {interruption:?} after {count} ({after}): {message}");
            failures.push(format!("{transaction:?}, {interruption:?} after {count}"));
        }
        Ok(())
    });
    let crashes = crashes.unwrap();
    println!("{transaction:?} has {crashes} durable changes");
    assert!(crashes >= MIN_CRASHES);
    failures
}

fn interrupt_all(interruptions: &[Interruption], stride: u64) {
    for_each_seed(&[31], |seed| {
        let mut failures = Vec::new();
        for interruption in interruptions {
            for transaction in [Transaction::Update, Transaction::FailingUpdate, Transaction::Rollback] {
                failures.extend(interrupt(seed, transaction, *interruption, stride));
            }
        }
        assert!(failures.is_empty(), "\n{}", failures.join("\n"));
    });
}

#[test]
fn data_survives_sample_of_kills() {
    interrupt_all(&[Interruption::Kill], 29);
}

#[test]
#[ignore = "long"]
fn long_data_survives_kill_after_every_change() {
    interrupt_all(&[Interruption::Kill], 1);
}

#[test]
#[ignore = "long"]
fn long_data_survives_power_cuts() {
    interrupt_all(&[Interruption::PowerCut, Interruption::OffForEightDays], 11);
}

#[test]
#[ignore = "long"]
fn long_outage_does_not_change_outcome() {
    interrupt_all(&[Backend::Engine, Backend::Proxy, Backend::Disk].map(Interruption::Outage), 11);
}

#[test]
#[ignore = "long"]
fn long_data_survives_requests_of_users() {
    interrupt_all(&[Interruption::StopAndStart, Interruption::NextVersion, Interruption::Rollback], 11);
}

#[test]
#[ignore = "long"]
fn long_data_survives_deleted_parts() {
    interrupt_all(
        &[
            Interruption::DockerRemovesContainers,
            Interruption::Delete("Container"),
            Interruption::Delete("Revision"),
        ],
        11,
    );
}

#[test]
#[ignore = "long"]
fn long_data_survives_deleted_snapshots() {
    for_each_seed(&[31], |seed| {
        let failures = interrupt(seed, Transaction::FailingUpdate, Interruption::Delete("Snapshot"), 5);
        assert!(failures.is_empty(), "\n{}", failures.join("\n"));
    });
}
