//! Plans the work in each stage of an app's update or rollback (a `Transaction`): pulling images, stopping the app,
//! taking a snapshot of its data, starting the new version, and so on. A stage only reports its result, and the state
//! machine chooses the next stage. `target` is the version that the transaction leads to.

use std::iter::once;

use hearth_engine::Object;
use hearth_engine::controller::{Desired, Plan, Wait};
use hearth_kinds::app::{RollbackRequest, UpdateTrigger};
use hearth_kinds::route::Splash;
use hearth_kinds::snapshot::{FAILED, SnapshotReason};
use hearth_kinds::{App, Container, Power, Snapshot, SnapshotSpec, Volume, VolumeSpec};
use hearth_meta::labels::ROLLBACK;
use hearth_meta::{Reason, Summary, Text, Timestamp, text};

use super::data::{only_state, restored_paths, state_paths};
use super::databases::migrate;
use super::health::{
    Health, check_health, final_deadline, is_any_working, is_database_rebuilt, is_suspended,
};
use super::images::{needed_images, resolve};
use super::journal::Transaction;
use super::machine::Stage;
use super::refusal::{copies_data, find_refusal};
use super::version::Version;
use crate::apps::app::children::{Child, Children};
use crate::apps::app::data_changes::abandoned_data;
use crate::apps::app::databases::{
    Unsaved, check_replaceable, find_save_failure, is_job, plan_dump, plan_save,
};
use crate::apps::app::image_pins::known_image_pins;
use crate::apps::app::observe::{AppObservation, Source};
use crate::apps::app::plan::{apply_changed, plan_source};
use crate::apps::app::render::{Rendering, child_metadata, versioned_spec};
use crate::apps::app::requests;
use crate::apps::app::step::{AppStep, apply_one, delete};
use crate::apps::app::stop::stop_container;
use crate::apps::app::teardown::has_dependents;
use crate::support::naming::dns_label;
use crate::support::typed::ResourceExt;

/// How many characters of the app's name go into a Snapshot's name, which leaves room for its suffix.
const MAX_APP_NAME: usize = 48;

/// The progress of a stage. `Pending` holds the steps to run or the reason to wait.
pub(super) enum Work {
    Pending(Plan<AppStep>),
    Done,
    Failed(Text),
}

/// Plans the current stage. Changes to `transaction` are saved only when the stage ends.
pub(super) fn work(transaction: &mut Transaction, desired: &Desired<App>, observed: &AppObservation) -> Work {
    match (transaction.stage, &observed.updates.target) {
        (Stage::Stopping, _) => match stop(desired, &observed.children) {
            // A rollback to a snapshot dumps the databases later, when it restores that snapshot.
            Work::Done if transaction.restore_from.is_none() => save_databases(observed),
            work => work,
        },
        (Stage::Snapshotting, _) => take_snapshot(transaction, desired, &observed.children),
        (Stage::Restoring, _) => {
            let source = transaction.restore_from.as_deref();
            restore(transaction, source, own_snapshot(transaction, desired), &observed.children)
        }
        (Stage::Reverting, _) => revert(transaction, desired, observed),
        (Stage::Reopening(_) | Stage::Finished(_), _) => reopen(observed),
        // The remaining stages need the target version, whose saved compose file could not be loaded.
        (_, None) => Work::Failed(observed.updates.problem.clone().unwrap_or_default()),
        (Stage::Pulling, Some(target)) => pull(transaction, target, observed),
        (Stage::Trying, Some(target)) => super::trial::work(transaction, target, desired, observed),
        (Stage::Checking, Some(target)) => check(transaction, &observed.render(target), observed),
        (Stage::Migrating, Some(target)) => {
            let (target, children) = (observed.render(target), &observed.children);
            match migrate(transaction, &target, children) {
                Work::Done => super::collation::rebuild_indexes(transaction, &target, children),
                work => work,
            }
        }
        (Stage::Starting, Some(target)) => start(transaction, &observed.render(target), observed),
    }
}

fn pull(transaction: &mut Transaction, target: &Source, observed: &AppObservation) -> Work {
    let children = &observed.children;
    let rendering = observed.render(target);
    // If the new version would no longer find the app's data, keep the old one running until a user decides.
    let refuse = |cause| while_serving(Plan::blocked(Reason::InvalidSpec, cause), observed);
    // Skip this early check for an explicit request. It may pull a new image under the same tag, with other data paths.
    if let Some(cause) = abandoned_data(&rendering, observed).filter(|_| transaction.requests.is_empty()) {
        return refuse(cause);
    }
    if observed.repair.awaited.is_some() {
        // The app is stopped until its files are restored. The new version could not be tested, and the later stages
        // would block that restore.
        return Work::Pending(plan_source(observed));
    }
    let images = apply_changed(&needed_images(observed), children);
    if !images.is_empty() {
        return steps(images);
    }
    let version = match resolve(transaction, &rendering, children) {
        Ok(Some(version)) => version,
        Ok(None) => {
            return while_serving(
                Plan::wait(Wait::new(Reason::Pulling, text!(PullingImages, "Pulling images"))),
                observed,
            );
        }
        Err(message) => return Work::Failed(message),
    };
    let target = Source { version, ..target.clone() };
    let rendering = observed.render(&target);
    if let Some(cause) = abandoned_data(&rendering, observed).filter(|_| !transaction.is_rollback()) {
        return refuse(cause);
    }
    let pins = known_image_pins(&rendering, children).0;
    let revision = rendering.revision_name(&pins, &rendering.containers(&pins));
    transaction.to = Version::rendered(&rendering, &pins, revision);
    if transaction.is_rollback() {
        return Work::Done;
    }
    transaction.to = transaction.to.clone().succeeding(&transaction.from);
    let lifts_hold = transaction.is_retry() && observed.updates.journal.hold.is_some();
    transaction.is_needless = transaction.to.has_same_images(&transaction.from) && !lifts_hold;
    if !transaction.is_needless && is_held(transaction, observed) {
        transaction.is_needless = true;
        transaction.message =
            Some(text!(NewestVersionHeld, "The latest version is on hold; retry the update to install it"));
    }
    Work::Done
}

fn is_held(transaction: &Transaction, observed: &AppObservation) -> bool {
    observed.updates.journal.hold.as_ref().is_some_and(|hold| {
        let is_released =
            transaction.is_retry() && !(hold.is_undone && transaction.trigger == UpdateTrigger::Auto);
        let is_same_source = hold.source.as_ref() == Some(&transaction.to.source)
            || !transaction.to.is_other_release(&transaction.from);
        !is_released && is_same_source && hold.version.has_same_images(&transaction.to)
    })
}

fn check(transaction: &mut Transaction, target: &Rendering<'_>, observed: &AppObservation) -> Work {
    let children = &observed.children;
    let serving = plan_source(observed);
    if !serving.steps.is_empty() {
        return Work::Pending(serving);
    }
    // A restored app has its State data, but no Volumes while it waits for its database. The Volumes determine what to
    // copy.
    let mut volumes = observed.rendering().map(|current| current.volumes()).unwrap_or_default();
    let is_state =
        |spec: &VolumeSpec| spec.folder.is_none() && !only_state(transaction, once(&spec.path)).is_empty();
    volumes.retain(|it| children.volume(it.name()).is_none() && it.spec_of::<Volume>().is_some_and(is_state));
    if !volumes.is_empty() {
        return steps(apply_changed(&volumes, children));
    }
    if is_suspended(children) || children.of_kind("Volume").any(|volume| volume.status.is_none()) {
        // It is unknown which data exists, or the app could be closed but not stopped.
        return Work::Pending(wait_for(
            children.unready(target).into_iter(),
            text!(AppStateAwaited, "Waiting for the app's status"),
        ));
    }
    if let Some(refusal) = find_refusal(transaction, target, children) {
        return Work::Failed(refusal);
    }
    if let Some(work) = super::collation::check(transaction, target, observed) {
        return work;
    }
    let paths = state_paths(transaction, children);
    let (copies, restores) = (copies_data(transaction, children), transaction.restore_from.is_some());
    match &observed.updates.notes.space {
        None if copies => return steps(vec![AppStep::CheckSpace { paths }]),
        Some(Err(shortage)) => return Work::Failed(shortage.clone()),
        None | Some(Ok(())) => {}
    }
    transaction.snapshot = (copies || restores).then(|| snapshot_name(target.desired, observed, "before"));
    transaction.failing_before = failing_services(transaction, target, children);
    Work::Done
}

fn failing_services(transaction: &Transaction, target: &Rendering<'_>, children: &Children) -> Vec<String> {
    let is_excused = |service: &&String| {
        let summary = children.container(&target.container_name(service)).and_then(ResourceExt::summary);
        matches!(summary, Some(Summary::Failed | Summary::Degraded | Summary::NeedsYou))
            && target.admitted.main_service.as_ref() != Some(service)
            && !transaction.to.changed_services(&transaction.from).any(|changed| changed == *service)
    };
    transaction.to.images.keys().filter(is_excused).cloned().collect()
}

/// Holds the app's requests, then stops each service before its dependencies.
fn stop(desired: &Desired<App>, children: &Children) -> Work {
    if let Some(closing) = requests::close(desired, children, Splash::Updating) {
        return Work::Pending(closing);
    }
    if !children.of_kind("Route").all(is_settled) {
        // Otherwise the proxy would send users to the new version while its data may still be rolled back.
        return Work::Pending(wait_for(children.of_kind("Route"), requests::wait_for_proxy().message));
    }
    let running: Vec<_> =
        children.containers.iter().filter(|it| !is_stopped(it) && !is_job(it)).cloned().collect();
    let next = running.iter().filter(|container| !has_dependents(container.name(), &running));
    match next.filter_map(|container| stop_container(container)).collect::<Vec<_>>() {
        _ if running.is_empty() => Work::Done,
        stops if stops.is_empty() => {
            Work::Pending(wait_for(children.of_kind("Container"), text!(StoppingApp, "Stopping the app")))
        }
        stops => steps(stops),
    }
}

fn save_databases(observed: &AppObservation) -> Work {
    let children = &observed.children;
    if is_database_rebuilt(children) {
        return Work::Pending(wait_for(
            children.of_kind("Database"),
            text!(DatabaseAwaited, "Waiting for the database"),
        ));
    }
    match plan_dump(observed) {
        Some(plan) => Work::Pending(plan),
        None => {
            find_save_failure(children.containers.iter().map(AsRef::as_ref)).map_or(Work::Done, Work::Failed)
        }
    }
}

fn is_stopped(container: &Container) -> bool {
    container.spec.power == Power::Stopped
        && !container.is_terminating()
        && container.current_status().is_some_and(|status| status.common.reason == Some(Reason::Stopped))
}

fn is_settled(route: &Child) -> bool {
    matches!(route.summary(), Some(Summary::Ready))
        || route.status.as_ref().is_some_and(|status| status.reason == Some(Reason::NameConflict))
}

fn take_snapshot(transaction: &Transaction, desired: &Desired<App>, children: &Children) -> Work {
    let mut snapshot = own_snapshot(transaction, desired);
    snapshot.spec.paths = state_paths(transaction, children);
    ensure_taken(&snapshot, children, text!(CopyingAppData, "Copying the app's data"))
}

/// Replaces the data with that of `source`, and keeps it in `aside`. The Containers are deleted first, so that nothing
/// can start them on data of another version.
fn restore(
    transaction: &Transaction,
    source: Option<&str>,
    mut aside: Snapshot,
    children: &Children,
) -> Work {
    let services = || children.containers.iter().filter(|container| !is_job(container));
    let existing = services().filter(|container| !container.is_terminating());
    let deletions: Vec<_> = existing.map(|container| delete("Container", &container.metadata)).collect();
    if !deletions.is_empty() {
        return steps(deletions);
    }
    if services().next().is_some() {
        return Work::Pending(wait_for(
            children.of_kind("Container"),
            text!(StoppingApp, "Stopping the app"),
        ));
    }
    let is_requested = transaction.stage == Stage::Restoring;
    let request = transaction.requests.get(ROLLBACK).filter(|_| is_requested);
    let has_agreed = request.is_some_and(|request| RollbackRequest::parse(request).discard_database);
    if let Some(saving) = plan_save(children, if has_agreed { Unsaved::Discard } else { Unsaved::Keep }) {
        return Work::Pending(saving);
    }
    // A failed update has to be rolled back in any case. Its database job then keeps the app closed until the database
    // is dumped.
    if is_requested
        && children.snapshot(aside.name()).is_none()
        && let Err(refusal) = check_replaceable(children.containers.iter().map(AsRef::as_ref))
    {
        return Work::Failed(refusal);
    }
    let source = source.unwrap_or_default();
    match children.snapshot(source) {
        Some(source) => aside.spec.paths = restored_paths(transaction, source, children),
        None if children.snapshot(aside.name()).is_some() => {}
        None => return Work::Failed(text!(SnapshotVanished, "Snapshot {source} no longer exists")),
    }
    aside.spec.reason = SnapshotReason::BeforeRollback;
    aside.spec.restore_from = Some(source.to_owned());
    ensure_taken(&aside, children, text!(RestoringAppData, "Restoring the app's data"))
}

fn restore_own_snapshot(
    transaction: &Transaction,
    desired: &Desired<App>,
    observed: &AppObservation,
) -> Work {
    let mut aside = new_snapshot(&snapshot_name(desired, observed, FAILED), &transaction.to, desired);
    aside.spec.was_reachable = transaction.was_reachable;
    restore(transaction, transaction.snapshot.as_deref(), aside, &observed.children)
}

/// Whether the data that the transaction began with cannot be put back.
pub(super) fn has_lost_snapshot(
    transaction: &Transaction,
    desired: &Desired<App>,
    observed: &AppObservation,
) -> bool {
    matches!(restore_own_snapshot(transaction, desired, observed), Work::Failed(_))
}

fn revert(transaction: &Transaction, desired: &Desired<App>, observed: &AppObservation) -> Work {
    match restore_own_snapshot(transaction, desired, observed) {
        // The old version must not run on data that the new version changed, unless a user requests that.
        Work::Failed(problem) => {
            let message = text!(
                RevertFailed,
                "The update failed, and the previous data cannot be restored: {problem}; roll back to a different \
                 snapshot, or roll back with keep-data to keep the current data"
            );
            Work::Pending(Plan::blocked(Reason::DataMissing, message))
        }
        work => work,
    }
}

fn start(transaction: &Transaction, target: &Rendering<'_>, observed: &AppObservation) -> Work {
    let children = &observed.children;
    if observed.repair.awaited.is_some() {
        return Work::Failed(text!(
            FilesLostDuringUpdate,
            "Files that the app uses have to be restored first"
        ));
    }
    let mut containers = target.containers(&known_image_pins(target, children).0);
    let since = observed.updates.notes.since;
    let is_running = target.app().spec.state == Power::Running;
    if !children.are_applied(&containers) {
        if target.desired.now >= final_deadline(target, since) && !is_any_working(children) {
            return Work::Failed(text!(
                NewContainersNotCreated,
                "Could not create the new version's containers"
            ));
        }
        // All containers get their new spec before any starts, or a service could mistake a job's old run for the new
        // one.
        containers.retain(|new| {
            let stored =
                children.find("Container", new.name()).filter(|stored| !stored.object.is_terminating());
            stored.is_some_and(|stored| versioned_spec(&stored.object) != versioned_spec(new))
                && children
                    .container(new.name())
                    .is_some_and(|it| crate::apps::app::replicas::can_become(it, new))
        });
        if transaction.snapshot.is_some()
            && !containers.is_empty()
            && target.services().iter().any(|it| it.job)
        {
            let stopped =
                |it: Object| it.with_spec::<Container>(|spec| spec.power = Power::Stopped).unwrap_or(it);
            return steps(vec![AppStep::Apply(containers.into_iter().map(stopped).collect())]);
        }
        return Work::Pending(plan_source(observed));
    }
    if !is_running {
        // An earlier version is known to work. A new version is checked when the app is started.
        return if transaction.is_rollback() { Work::Done } else { Work::Pending(plan_source(observed)) };
    }
    match check_health(transaction, target, children, since) {
        Health::Healthy if observed.repair.holds_app() => Work::Pending(plan_source(observed)),
        Health::Healthy => Work::Done,
        Health::Failed(message) => Work::Failed(message),
        Health::Undecided(until) => {
            wait_until(until, text!(CheckingNewVersion, "Checking that the new version works"), observed)
        }
    }
}

/// Makes the app reachable again. The stage ends when the app responds, or when it evidently will not.
fn reopen(observed: &AppObservation) -> Work {
    let (Some(rendering), children) = (observed.rendering(), &observed.children) else { return Work::Done };
    // A copy that is still being made would contain what the app writes next.
    let unfinished = children.snapshots.iter().filter(|it| !it.is_taken() && !it.is_terminating());
    let deletions: Vec<_> = unfinished.map(|snapshot| delete("Snapshot", &snapshot.metadata)).collect();
    if !deletions.is_empty() {
        return steps(deletions);
    }
    let deadline = final_deadline(&rendering, observed.updates.notes.since);
    let is_busy = !plan_source(observed).steps.is_empty()
        || children.any_container_starting()
        || !children.of_kind("Route").all(is_settled);
    if is_busy && rendering.desired.now < deadline {
        wait_until(deadline, text!(OpeningApp, "Bringing the app back online"), observed)
    } else {
        Work::Done
    }
}

/// Returns a Snapshot name, such as `photos-3-before` for the third transaction.
fn snapshot_name(desired: &Desired<App>, observed: &AppObservation, purpose: &str) -> String {
    format!("{}-{}-{purpose}", dns_label(desired.name(), MAX_APP_NAME), observed.updates.journal.transactions)
}

/// The number in a [`snapshot_name`].
pub(super) fn transaction_number(snapshot: &Snapshot) -> Option<u64> {
    snapshot.name().rsplit('-').nth(1)?.parse().ok()
}

/// The Snapshot for the data that the transaction began with.
fn own_snapshot(transaction: &Transaction, desired: &Desired<App>) -> Snapshot {
    new_snapshot(transaction.snapshot.as_deref().unwrap_or_default(), &transaction.from, desired)
}

fn new_snapshot(name: &str, version: &Version, desired: &Desired<App>) -> Snapshot {
    let spec = SnapshotSpec {
        app: desired.name().to_owned(),
        instance: desired.uid().to_owned(),
        revision: version.revision.clone().unwrap_or_default(),
        ..SnapshotSpec::default()
    };
    Snapshot { metadata: child_metadata(desired, name), spec, status: None }
}

fn ensure_taken(snapshot: &Snapshot, children: &Children, activity: Text) -> Work {
    let Some(stored) = children.snapshot(snapshot.name()) else { return steps(vec![apply_one(snapshot)]) };
    match stored.failure() {
        Some(failure) => Work::Failed(failure.to_owned()),
        None if stored.is_taken() => Work::Done,
        None => Work::Pending(Plan::wait(Wait::new(Reason::Applying, activity).on(vec![stored.reference()]))),
    }
}

pub(super) fn steps(steps: Vec<AppStep>) -> Work {
    Work::Pending(Plan::steps(steps))
}

/// The version that runs is still created and repaired while the transaction waits.
pub(super) fn while_serving(waiting: Plan<AppStep>, observed: &AppObservation) -> Work {
    let plan = plan_source(observed);
    Work::Pending(if plan.steps.is_empty() { waiting } else { plan })
}

fn wait_until(until: Timestamp, activity: Text, observed: &AppObservation) -> Work {
    while_serving(Plan::wait(Wait::new(Reason::Starting, activity).until(until)), observed)
}

fn wait_for<'a>(children: impl Iterator<Item = &'a Child>, activity: Text) -> Plan<AppStep> {
    Plan::wait(
        Wait::new(Reason::Applying, activity).on(children.map(|it| it.object.key().reference()).collect()),
    )
}
