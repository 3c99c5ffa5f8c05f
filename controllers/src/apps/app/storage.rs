//! Moves an app's data to the Disk that its `spec.storage` names, and stops the app while the Disk with its data is
//! missing.
//!
//! The data is copied while the app runs, and the app stops only to copy the last changes. Operations such as backups
//! have priority, since they work on the files in their current location. A `Place` is a Disk or the default location,
//! and a `Placement` says where the data is now and where copies of it are.

use hearth_backends::moves::{MoveWork, Moved};
use hearth_backends::placement::{Place, Placement};
use hearth_engine::controller::{Desired, Plan, Step, StepContext, StepError, Unavailable, Wait};
use hearth_engine::{Key, Object, Store};
use hearth_kinds::route::Splash;
use hearth_kinds::{App, Disk};
use hearth_meta::{ObjectRef, Reason, Summary, Text, text};

use super::observe::AppObservation;
use super::stop::{show_page, stop_container};
use super::stop_events::StopCause;
use super::teardown::has_dependents;
use super::{AppController, AppStep, hold};
use crate::hold::{Holder, Requests};
use crate::storage::disk::is_usable;
use crate::support::errors::unavailable;
use crate::support::typed::ResourceExt;

#[derive(Debug, Default)]
pub(super) struct StorageObservation {
    pub(super) placement: Placement,
    /// The app's data locations whose Disk cannot be used.
    unusable: Vec<Place>,
    /// Whether a user has removed the Disk that holds the app's data.
    is_disk_removed: bool,
    /// The operation that is working on the app's files.
    active_operation: Option<Holder>,
}

/// While the app is moving to another machine, `spec.storage` names a Disk of that machine, so the data stays where it
/// is.
fn desired_place(app: &App, placement: &Placement) -> Place {
    if super::moving::is_leaving(app) {
        placement.place.clone()
    } else {
        Place::of(app.spec.storage.as_deref())
    }
}

/// The Apps that are on a Disk, or are meant to be.
pub(super) fn apps_of_disk(disk: &Object, store: &Store) -> Vec<Key> {
    store.keys_where::<App>(None, |app| {
        let present = app.status.as_ref().and_then(|status| status.storage.as_deref());
        [app.spec.storage.as_deref(), present].contains(&Some(disk.name()))
    })
}

impl AppController {
    pub(super) async fn observe_storage(
        &self,
        desired: &Desired<App>,
    ) -> Result<StorageObservation, Unavailable> {
        let placement = self.moves.find_placement(desired.uid()).await.map_err(unavailable)?;
        let mut unusable =
            [&[placement.place.clone(), desired_place(&desired.object, &placement)], &placement.copies[..]]
                .concat();
        unusable.retain(|place| place.disk().is_some_and(|disk| !is_usable(&self.store, disk)));
        let is_disk_removed =
            placement.place.disk().is_some_and(|it| self.store.get(&Key::of::<Disk>("", it)).is_none());
        // Read this after the placement. An operation that begins later then sees that the data is locked for the move.
        let active_operation = Requests::load(&self.store, desired.uid()).find_file_user().cloned();
        Ok(StorageObservation { placement, unusable, is_disk_removed, active_operation })
    }

    pub(super) async fn move_data(
        &self,
        work: &MoveWork,
        instance: &str,
        cx: &StepContext,
    ) -> Result<(), StepError> {
        let must_yield = || {
            matches!(work, MoveWork::Copy(_))
                && Requests::load(&self.store, instance).find_file_user().is_some()
        };
        crate::storage::moves::act(&*self.moves, &Moved::AppData(instance.to_owned()), work, cx, must_yield)
            .await
    }
}

fn step(work: MoveWork) -> Plan<AppStep> {
    Plan::steps(vec![AppStep::Move(work)])
}

fn wait_for_disk(place: &Place, purpose: Text) -> Plan<AppStep> {
    let wait = Wait::new(Reason::DiskMissing, text!(PlaceAwaited, "Waiting for {place}, {purpose}"));
    Plan::wait(wait.on(place.disk().map(|name| ObjectRef::cluster("Disk", name)).into_iter().collect()))
}

impl StorageObservation {
    /// The place that the data can be moved to now.
    fn destination(&self, desired: &Desired<App>) -> Option<Place> {
        let to =
            Some(desired_place(&desired.object, &self.placement)).filter(|to| *to != self.placement.place);
        to.filter(|to| !desired.deleting && !self.unusable.contains(to) && self.active_operation.is_none())
    }

    /// Whether the app is stopped, or not started yet, because of its data.
    pub(super) fn keeps_app_stopped(&self) -> bool {
        self.placement.closed_for.is_some() || self.unusable.contains(&self.placement.place)
    }

    fn find_obsolete_copy(&self, desired: &Desired<App>) -> Option<&Place> {
        let is_needed = |copy: &Place| {
            !desired.deleting
                && *copy == desired_place(&desired.object, &self.placement)
                && *copy != self.placement.place
        };
        let is_free = self.active_operation.is_none() && !self.keeps_app_stopped();
        self.placement.copies.iter().find(|copy| is_free && !self.unusable.contains(copy) && !is_needed(copy))
    }
}

/// Plans the storage steps that precede deleting the app's children. The deletion would otherwise wait for the data
/// forever.
pub(super) fn plan_deletion(desired: &Desired<App>, observed: &AppObservation) -> Option<Plan<AppStep>> {
    let storage = &observed.storage;
    let work = match storage.find_obsolete_copy(desired) {
        _ if storage.placement.closed_for.is_some() => MoveWork::Reopen,
        _ if storage.is_disk_removed => MoveWork::Forget,
        copy => MoveWork::RemoveCopy(copy?.clone()),
    };
    Some(step(work))
}

/// Plans the storage steps that take priority over all other steps of the app.
pub(super) fn plan_urgent(desired: &Desired<App>, observed: &AppObservation) -> Option<Plan<AppStep>> {
    let (storage, to) = (&observed.storage, desired_place(&desired.object, &observed.storage.placement));
    let Placement { place, closed_for, is_empty, .. } = &storage.placement;
    let when_stopped = |cause, plan| Some(stop(observed, cause).unwrap_or(plan));
    match closed_for {
        Some(_) if *closed_for == storage.destination(desired) && !storage.unusable.contains(place) => {
            super::requests::close(desired, &observed.children, Splash::Starting).or_else(|| {
                when_stopped(StopCause::DiskMove, step(MoveWork::Switch { to, shares: Vec::new() }))
            })
        }
        Some(_) => Some(step(MoveWork::Reopen)),
        // A Disk that was removed may be added again. Only a restore or a deletion gives up the data on it.
        None if storage.unusable.contains(place) => when_stopped(
            StopCause::DiskUnavailable,
            wait_for_disk(place, text!(PlaceHasData, "which holds the app's data")),
        ),
        // A new app starts in the right place.
        None if *is_empty && storage.unusable.contains(&to) => {
            Some(wait_for_disk(&to, text!(PlaceIsIntended, "where the app's data will be stored")))
        }
        None => storage.destination(desired).filter(|_| *is_empty).map(|to| step(MoveWork::Copy(to))),
    }
}

/// Continues a disk move when the app has nothing else to do, so that a failing move blocks nothing.
pub(super) fn plan_idle(
    desired: &Desired<App>,
    observed: &AppObservation,
    plan: Plan<AppStep>,
) -> Plan<AppStep> {
    let (storage, to) = (&observed.storage, desired_place(&desired.object, &observed.storage.placement));
    if !plan.steps.is_empty() || plan.holds_slot || observed.updates.journal.transaction.is_some() {
        return plan;
    }
    match (storage.find_obsolete_copy(desired), storage.destination(desired)) {
        (Some(copy), _) => step(MoveWork::RemoveCopy(copy.clone())),
        (None, Some(to)) => step(MoveWork::Copy(to)),
        _ if to == storage.placement.place || plan != Plan::nothing() => plan,
        _ if storage.unusable.contains(&to) => wait_for_disk(&to, describe_destination()),
        _ => {
            let noun = storage
                .active_operation
                .as_ref()
                .map_or(text!(PresentWork, "the current operation"), Holder::name);
            Plan::wait(Wait::new(
                Reason::Applying,
                text!(DataMovesAfter, "The app's data will be moved when {noun} finishes"),
            ))
        }
    }
}

fn describe_destination() -> Text {
    text!(PlaceIsDestination, "which the app's data is being moved to")
}

/// Returns the App's summary, or `Ready` if only the move of its data is waiting. That move may be waiting for the caller.
pub(crate) fn summarize_without_move(app: &App) -> Option<Summary> {
    let status = &app.current_status()?.common;
    let is_of_move = |it: &Text| it.code() == Some("DataMovesAfter") || it.has_part(&describe_destination());
    if status.message.as_ref().is_some_and(is_of_move) { Some(Summary::Ready) } else { status.summary }
}

/// Stops each service before those that it depends on. `None` once all have stopped.
fn stop(observed: &AppObservation, cause: StopCause) -> Option<Plan<AppStep>> {
    let containers = observed.children.containers.iter();
    let remaining = Vec::from_iter(containers.filter(|it| !hold::has_stopped(it)).cloned());
    let next = remaining.iter().filter(|it| !has_dependents(it.name(), &remaining));
    let steps = Vec::from_iter(next.filter_map(|container| stop_container(container)));
    match (remaining.is_empty(), steps.is_empty()) {
        (true, _) => None,
        (false, true) => Some(Plan::wait(Wait::new(
            Reason::Applying,
            text!(ServicesStopAwaited, "Waiting for the app's services to stop"),
        ))),
        (false, false) => {
            // During a move, requests wait instead.
            let is_move = cause == StopCause::DiskMove;
            let page = if is_move { Vec::new() } else { show_page(&observed.children, Splash::Starting) };
            let steps = [page, steps].concat();
            let children = steps.iter().flat_map(Step::writes).cloned().collect();
            Some(Plan::steps(vec![AppStep::Stop(children, cause)]))
        }
    }
}
