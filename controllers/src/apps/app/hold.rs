//! Keeps an app stopped while an operation such as a backup or a restore works on its data, without changing the App's
//! spec.
//!
//! Each operation makes a `Request`. Its `holder` names the operation, and its `Need` says whether the app must stop
//! (`Stop`) or may keep running (`Share`). [`crate::hold`] decides which request has priority. The App confirms a stop
//! by naming the holder in `status.stoppedFor`. A "run" is a Backup or a Restore, and has one item for each app or
//! folder that it covers.

use std::sync::Arc;

use hearth_engine::controller::{Desired, Plan, Wait};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::backup::ItemPhase;
use hearth_kinds::container::ContainerType;
use hearth_kinds::route::Splash;
use hearth_kinds::{App, Backup, Container, Import, Power, Restore};
use hearth_meta::{Reason, text};

use super::databases::{self, Unsaved};
use super::observe::AppObservation;
use super::step::{AppStep, delete};
use super::stop::stop_container;
use super::tasks::Task;
use super::teardown::has_dependents;
use super::{requests, restart, update};
use crate::hold::{Holder, Need, Request};
use crate::support::runs::{current_item, run_of};
use crate::support::typed::ResourceExt;

/// Returns the request with the highest priority, from other controllers or from the App controller itself.
pub(super) fn first_request(desired: &Desired<App>, observed: &AppObservation) -> Option<Request> {
    let app = &desired.object;
    let requests = (observed.requests.clone())
        .with(Holder::Update, update::need(desired, observed))
        .with(Holder::DiskMove, observed.storage.placement.closed_for.as_ref().map(|_| Need::Share))
        .with(Holder::Restart, restart::pending(app).map(|_| Need::Stop));
    let stopped_for = app.status.as_ref().and_then(|status| status.stopped_for.as_deref());
    requests.first(stopped_for).filter(|_| !desired.deleting).cloned()
}

/// The operation of another controller for which the app is to be stopped.
pub(super) fn find(desired: &Desired<App>, observed: &AppObservation) -> Option<Holder> {
    let request = first_request(desired, observed).filter(Request::stops_app);
    request.map(|request| request.holder).filter(|holder| *holder != Holder::Restart)
}

/// Returns whether the holder may discard a database that cannot be dumped.
pub(super) fn find_discard_consent(store: &Store, holder: Option<&Holder>) -> Unsaved {
    let Some(Holder::Restore(name)) = holder else { return Unsaved::Keep };
    let restore = store.find::<Restore>("", name);
    let has_agreed = restore.is_some_and(|restore| restore.spec.discard_database);
    if has_agreed { Unsaved::Discard } else { Unsaved::Keep }
}

/// The UID of the Backup whose item for this app is in this phase.
pub(super) fn find_backup(store: &Store, desired: &Desired<App>, phase: ItemPhase) -> Option<String> {
    let backups = store.list(&Query::of::<Backup>()).items;
    let is_in_phase = |run: &Object| {
        current_item(run)
            .is_some_and(|item| item.phase == phase && item.instance.as_deref() == Some(desired.uid()))
    };
    backups.iter().find(|run| is_in_phase(run)).map(|run| run.uid().to_owned())
}

/// Returns the App that an Import (the migration of an existing Docker app into Hearth) creates, once the Import has a
/// plan.
pub(super) fn app_of_import(import: &Object, _: &Store) -> Vec<Key> {
    let plan = import.spec_of::<Import>().and_then(|spec| spec.plan.as_ref());
    Vec::from_iter(plan.map(|plan| Key::of::<App>(&plan.namespace, &plan.app)))
}

/// Returns the Apps that a Backup or a Restore has started on, including those that it has just released.
pub(super) fn apps_of_run(run: &Object, store: &Store) -> Vec<Key> {
    let items = run_of(run).into_iter().flat_map(|run| &run.items);
    let begun =
        items.filter(|item| item.phase != ItemPhase::Pending).filter_map(|item| item.instance.as_deref());
    begun.filter_map(|uid| store.by_uid(uid)).map(|app| app.key()).collect()
}

/// Returns the holder once the app may be stopped for it. A backup waits for running jobs, which may be migrations.
pub(super) fn active(observed: &AppObservation) -> Option<&Holder> {
    let is_running_job = |it: &Container| {
        it.spec.r#type == ContainerType::Job
            && is_running(it)
            && !databases::is_save(it)
            && Task::of(&it.metadata).is_none()
    };
    let has_running_job =
        || observed.awaited_job.is_some() || observed.children.containers.iter().any(|it| is_running_job(it));
    let holder = observed.holder.as_ref()?;
    (is_restore(holder) || !has_running_job()).then_some(holder)
}

/// Holds the app's requests, stops each service before its dependencies, and dumps the databases.
pub(super) fn plan(desired: &Desired<App>, observed: &AppObservation) -> Option<Plan<AppStep>> {
    let (holder, children) = (active(observed)?, &observed.children);
    if let Some(closing) = requests::close(desired, children, Splash::Starting) {
        return Some(closing);
    }
    let remaining =
        Vec::from_iter(children.containers.iter().filter(|it| !is_quiesced_for(it, holder)).cloned());
    if let Some(saving) = plan_save(observed, holder).filter(|_| remaining.is_empty()) {
        return Some(saving);
    }
    let next = remaining.iter().filter(|it| !has_dependents(it.name(), &remaining) && !it.is_terminating());
    // Nothing may start the containers of one version on the data of another.
    let step = |it: &Container| {
        if is_restore(holder) { Some(delete("Container", &it.metadata)) } else { stop_container(it) }
    };
    let steps = Vec::from_iter(next.filter_map(|container| step(container)));
    let wait = Wait::new(
        Reason::Applying,
        text!(StoppedWhile, "Stopped while {purpose}", purpose = holder.purpose()),
    );
    Some(if steps.is_empty() { Plan::wait(wait) } else { Plan::steps(steps) })
}

/// Dumps the databases. A backup requires the dump; other holders detect a missing dump or do not need it.
fn plan_save(observed: &AppObservation, holder: &Holder) -> Option<Plan<AppStep>> {
    match holder {
        Holder::Backup(_) => databases::plan_dump(observed),
        _ => databases::plan_save(&observed.children, observed.unsaved),
    }
}

/// The value of `status.stoppedFor`.
pub(super) fn stopped_for(observed: &AppObservation) -> Option<String> {
    let children = &observed.children;
    let is_stopped = |holder: &&Holder| {
        children.containers.iter().all(|it| is_quiesced_for(it, holder))
            && plan_save(observed, holder).is_none()
    };
    active(observed).filter(is_stopped).map(Holder::to_string)
}

/// Whether an operation may work on the data. The status alone is not enough, because it may still confirm an earlier
/// request.
pub(crate) fn is_stopped_for(store: &Store, app: &Object, holder: &Holder) -> bool {
    let is_harmless = |it: &Arc<Container>| it.spec.power == Power::Stopped || databases::is_save(it);
    let should_run =
        |child: &Arc<Object>| child.is::<Container>() && !child.as_kind().is_some_and(is_harmless);
    holder.is_answered_by(app.status_of::<App>().and_then(|status| status.stopped_for.as_deref()))
        && !store.dependents(app.uid()).iter().any(should_run)
}

pub(super) fn is_restore(holder: &Holder) -> bool {
    matches!(holder, Holder::Restore(_))
}

pub(crate) fn is_running(container: &Container) -> bool {
    container.status.as_ref().is_some_and(|status| status.state.as_deref() == Some("running"))
}

fn is_quiesced_for(container: &Container, holder: &Holder) -> bool {
    databases::is_job(container) || !is_restore(holder) && has_stopped(container)
}

pub(crate) fn has_stopped(container: &Container) -> bool {
    let has_ended = |status: &hearth_kinds::ContainerStatus| {
        status.common.reason != Some(Reason::BackendUnavailable)
            && matches!(status.state.as_deref(), None | Some("exited" | "created" | "dead"))
    };
    container.spec.power == Power::Stopped && container.current_status().is_some_and(has_ended)
}
