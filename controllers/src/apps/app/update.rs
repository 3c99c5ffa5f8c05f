//! Updates an app to a new version, or rolls it back, as a transaction: the app ends up either with the new version
//! running, or with the old version and the data that it had before. A source is a version's compose file, spec and
//! package files.
//!
//! - [`machine`] is the state machine. Start there.
//! - [`start`] decides when a transaction begins and what cancels it.
//! - [`stages`] plans the work of each stage and reports when it is done or has failed.
//! - [`trial`] tries the new version on a copy of the app's data first.
//! - [`journal`] is the file that records progress. Each decision is saved there first, so that it survives a crash.
//! - [`observe`] chooses the version that the rest of the controller renders, from those that [`sources`] keeps.
//!
//! Only [`observe`], [`logs`] and the copies of a [`trial`] have side effects.

use hearth_engine::controller::{Desired, Plan};
use hearth_kinds::app::HookEvent;
use hearth_kinds::{App, ContainerSpec, Power};

use super::hooks;
use super::observe::AppObservation;
use super::plan::plan_source;
use super::step::AppStep;
use crate::apps::app::describe_kill;
use crate::hold::Need;
use journal::{Journal, Transaction};
use machine::{Event, Stage};
use stages::Work;

pub(super) mod collation;
mod crash_loop;
pub(super) mod data;
mod databases;
mod deadline;
mod health;
mod held_edits;
pub(super) mod held_version;
pub(super) mod images;
pub(super) mod journal;
mod logs;
pub(super) mod machine;
mod merge;
pub(super) mod observe;
mod ports;
mod refusal;
pub(super) mod report;
pub(crate) mod restored;
pub(super) mod sources;
mod stages;
mod start;
pub(super) mod trial;
pub(super) mod version;

pub use data::{AppOutline, outline, snapshot_for_rollback};
pub(super) use health::is_suspended;
pub use logs::{failed_update_log, schedule_log};
pub(super) use refusal::predict_refusal;
pub use sources::kept_compose_files;

/// Plans the next step of an update or a rollback. Returns `None` if none is in progress or due.
pub(super) fn plan(desired: &Desired<App>, observed: &AppObservation) -> Option<Plan<AppStep>> {
    let journal = &observed.updates.journal;
    let decide = |journal| Plan::steps(vec![AppStep::Decide(Box::new(journal))]);
    let Some(mut transaction) = journal.transaction.clone() else {
        return start::begin(desired, observed).map(decide);
    };
    let event = match start::cancellation(&transaction, desired, observed) {
        Some(cause) => Event::Cancelled(cause),
        None => match run_hook(&transaction, desired, observed)
            .unwrap_or_else(|| stages::work(&mut transaction, desired, observed))
        {
            Work::Pending(plan) => return Some(keep_slot(plan, transaction.stage)),
            Work::Done => Event::Done,
            Work::Failed(message) => Event::Failed(message),
        },
    };
    if transaction.stage == Stage::Starting {
        // Record whether clients could reach the new version through a published port. Stopped containers count too,
        // because they may have had clients before they stopped.
        transaction.was_reachable = observed.children.containers.iter().any(|it| has_open_ports(&it.spec));
        transaction.needs_repair_if_reverted |= is_reachable(observed);
    }
    let started_at = transaction.started_at.0;
    for warning in observed.children.containers.iter().filter_map(|it| describe_kill(it, started_at)) {
        if !transaction.warnings.contains(&warning) {
            transaction.warnings.push(warning);
        }
    }
    // Only a few apps may update at once. Take one of those slots before the app is stopped, so that it keeps serving
    // while it waits.
    let holds_slot = transaction.stage == Stage::Checking && event == Event::Done;
    let has_restored =
        transaction.stage == Stage::Starting && event == Event::Done && transaction.restore_from.is_some();
    let mut next = machine::advance(journal, transaction, event, desired.now);
    if has_restored && desired.object.spec.hooks.iter().any(|hook| hook.on == HookEvent::AfterRollback) {
        next.due_hook = Some((HookEvent::AfterRollback, occasion(journal)));
    }
    Some(Plan { holds_slot, ..decide(next) })
}

/// Returns what the transaction needs from other operations on the app, such as backups. They may run (`Need::Share`)
/// until the transaction changes something, because its first stages can take days.
pub(super) fn need(desired: &Desired<App>, observed: &AppObservation) -> Option<Need> {
    let transaction = observed.updates.journal.transaction.as_ref()?;
    Some(match transaction.stage {
        Stage::Pulling | Stage::Trying => Need::Share,
        Stage::Reverting if stages::has_lost_snapshot(transaction, desired, observed) => Need::Restore,
        _ => Need::Control,
    })
}

/// Whether clients can connect although the reverse proxy holds the app's requests.
fn is_reachable(observed: &AppObservation) -> bool {
    let mut specs = observed.children.containers.iter().map(|container| &container.spec);
    specs.any(|it| it.power == Power::Running && has_open_ports(it))
}

fn has_open_ports(spec: &ContainerSpec) -> bool {
    spec.host_network || !spec.ports.is_empty() && !spec.ports_closed
}

fn occasion(journal: &Journal) -> String {
    format!("change {}", journal.transactions)
}

/// Waits for scheduled commands and runs the `beforeUpdate` hook, at the start of the `Checking` stage. Returns `None`
/// once the stage can continue.
fn run_hook(transaction: &Transaction, desired: &Desired<App>, observed: &AppObservation) -> Option<Work> {
    if let (Stage::Checking, Some(wait)) = (transaction.stage, &observed.awaited_job) {
        let plan = plan_source(observed);
        return Some(Work::Pending(if plan.steps.is_empty() { Plan::wait(wait.clone()) } else { plan }));
    }
    if transaction.stage != Stage::Checking || transaction.is_rollback() {
        return None;
    }
    let (journal, on) = (&observed.updates.journal, HookEvent::BeforeUpdate);
    desired.object.spec.hooks.iter().find(|hook| hook.on == on)?;
    match journal.last_hook.as_ref().filter(|last| last.on == on && last.occasion == occasion(journal)) {
        Some(result) => hooks::describe_failure(result).map(Work::Failed),
        None => Some(Work::Pending(
            hooks::plan(desired, observed, on, &occasion(journal)).unwrap_or_else(|| plan_source(observed)),
        )),
    }
}

/// An app that is down keeps its install slot, but its steps never queue for one.
fn keep_slot(plan: Plan<AppStep>, stage: Stage) -> Plan<AppStep> {
    match stage {
        Stage::Pulling | Stage::Trying | Stage::Checking => plan,
        _ => Plan { holds_slot: plan.steps.is_empty() && plan.wait.is_some(), ..plan },
    }
}
