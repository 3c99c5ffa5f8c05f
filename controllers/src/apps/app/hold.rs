//! Keeps an app stopped for a Backup, a Restore, a Move or an export.
//!
//! The request is the phase in their status, so it ends with them whatever happens, and the App's spec is not touched.
//! An export is an annotation with a time, so it ends too.
//! `status.stoppedFor` is the answer: from then on the controller changes neither the app's containers nor its files.

use hearth_engine::controller::{Desired, Plan, Wait};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::backup::{Item, ItemPhase};
use hearth_kinds::container::ContainerType;
use hearth_kinds::route::Splash;
use hearth_kinds::{App, Backup, Container, Power, Restore};
use hearth_meta::labels::EXPORTING_UNTIL;
use hearth_meta::{ObjectRef, Reason, Timestamp};
use serde::Deserialize;

use super::databases::{self, Unsaved};
use super::observe::AppObservation;
use super::step::{AppStep, delete};
use super::stop::{show_page, stop_container};
use super::teardown::has_dependents;
use crate::support::typed::ResourceExt;

/// How `status.stoppedFor` names a Backup or a Restore.
pub(crate) fn name_of(holder: &ObjectRef) -> String {
    format!("{}/{}", holder.kind.to_lowercase(), holder.name)
}

/// The UID of the App that a Backup or a Restore needs stopped. It reads stored JSON, since it runs for every App.
fn held_instance(run: &Object) -> Option<&str> {
    let mut items = run.status()["items"].as_array()?.iter();
    items.find(|item| ItemPhase::deserialize(&item["phase"]).is_ok_and(ItemPhase::stops_app))?["instance"]
        .as_str()
}

/// The one that has the app already keeps it.
pub(super) fn find(store: &Store, desired: &Desired<App>) -> Option<ObjectRef> {
    let runs = [Query::of::<Restore>(), Query::of::<Backup>()]
        .into_iter()
        .flat_map(|query| store.list(&query).items);
    let holders =
        runs.filter(|run| held_instance(run) == Some(desired.uid())).map(|run| run.key().reference());
    let present = desired.object.status.as_ref().and_then(|status| status.stopped_for.clone());
    let annotations = desired.object.metadata.annotations.as_ref();
    let until = annotations.and_then(|all| all.get(EXPORTING_UNTIL)?.parse::<Timestamp>().ok());
    let export =
        until.filter(|until| desired.now < *until).map(|_| ObjectRef::cluster("Export", desired.name()));
    holders.chain(export).min_by_key(|holder| Some(name_of(holder)) != present)
}

/// What the holder allows for a database that cannot be dumped.
pub(super) fn find_agreement(store: &Store, holder: Option<&ObjectRef>) -> Unsaved {
    let restore =
        holder.filter(|it| is_restore(it)).and_then(|it| store.get(&Key::of::<Restore>("", &it.name)));
    let has_agreed =
        restore.and_then(|it| it.typed::<Restore>().ok()).is_some_and(|it| it.spec.discard_database);
    if has_agreed { Unsaved::Discard } else { Unsaved::Keep }
}

/// The Backup that waits for the app's hook.
pub(super) fn find_preparing(store: &Store, desired: &Desired<App>) -> Option<String> {
    let backups = store.list(&Query::of::<Backup>()).items;
    backups.iter().find(|run| preparing_instance(run) == Some(desired.uid())).map(|run| run.uid().to_owned())
}

fn preparing_instance(run: &Object) -> Option<&str> {
    run.status()["items"].as_array()?.iter().find(|item| item["phase"] == "Preparing")?["instance"].as_str()
}

/// The item that a Backup or a Restore is at. It may download before its phase changes.
fn current_item(run: &Object) -> Option<&str> {
    let is_finished =
        |item: &&serde_json::Value| ItemPhase::deserialize(&item["phase"]).is_ok_and(ItemPhase::is_finished);
    let mut items = run.status()["items"].as_array().filter(|_| run.status()["finishedAt"].is_null())?.iter();
    items.find(|item| !is_finished(item))?["item"].as_str()
}

pub(crate) fn is_in_use(store: &Store, instance: &str) -> bool {
    let Some(Key { namespace, name, .. }) = store.by_uid(instance).map(|app| app.key()) else { return false };
    let item = Item::App { namespace, name }.to_string();
    let mut runs = [Query::of::<Restore>(), Query::of::<Backup>()]
        .into_iter()
        .flat_map(|query| store.list(&query).items);
    runs.any(|run| current_item(&run) == Some(&item))
}

pub(crate) fn has_changed(old: &Object, new: &Object) -> bool {
    [held_instance, preparing_instance, current_item].iter().any(|read| read(old) != read(new))
}

/// Also those that it has just released.
pub(super) fn apps_of_run(run: &Object, store: &Store) -> Vec<Key> {
    let items = run.status()["items"].as_array().into_iter().flatten();
    let begun = items.filter(|item| item["phase"] != "Pending").filter_map(|item| item["instance"].as_str());
    begun.filter_map(|uid| store.by_uid(uid)).map(|app| app.key()).collect()
}

/// The holder, once it is its turn. A backup waits for jobs, which may be migrations.
pub(super) fn active(observed: &AppObservation) -> Option<&ObjectRef> {
    let is_running_job =
        |it: &Container| it.spec.r#type == ContainerType::Job && is_running(it) && !databases::is_save(it);
    let has_running_job = || observed.children.containers.iter().any(|container| is_running_job(container));
    let holder = observed.holder.as_ref()?;
    (is_restore(holder) || !has_running_job()).then_some(holder)
}

/// Shows a page at the app's address, stops each service before those that it depends on, and saves the databases.
pub(super) fn plan(desired: &Desired<App>, observed: &AppObservation) -> Option<Plan<AppStep>> {
    let (holder, children) = (active(observed)?, &observed.children);
    let page = show_page(children, Splash::Starting);
    if desired.object.spec.state == Power::Running && !page.is_empty() {
        return Some(Plan::steps(page));
    }
    let remaining =
        Vec::from_iter(children.containers.iter().filter(|it| !is_out_of_the_way(it, holder)).cloned());
    if let Some(saving) = databases::plan_save(children, observed.unsaved).filter(|_| remaining.is_empty()) {
        return Some(saving);
    }
    let next = remaining.iter().filter(|it| !has_dependents(it.name(), &remaining) && !it.is_terminating());
    // Nothing may start the containers of one version on the data of another.
    let step = |it: &Container| {
        if is_restore(holder) { Some(delete("Container", &it.metadata)) } else { stop_container(it) }
    };
    let steps = Vec::from_iter(next.filter_map(|container| step(container)));
    let purpose = match holder.kind.as_str() {
        "Restore" => "its data is restored",
        "Backup" => "its data is copied for a backup",
        "Move" => "it moves to another machine",
        "Return" => "it returns to its old machine",
        _ => "its data is exported",
    };
    let wait = Wait::new(Reason::Applying, format!("Stopped while {purpose}"));
    Some(if steps.is_empty() { Plan::wait(wait) } else { Plan::steps(steps) })
}

/// The value of `status.stoppedFor`.
pub(super) fn stopped_for(observed: &AppObservation) -> Option<String> {
    let children = &observed.children;
    let is_stopped = |holder: &&ObjectRef| {
        children.containers.iter().all(|it| is_out_of_the_way(it, holder))
            && databases::plan_save(children, observed.unsaved).is_none()
    };
    active(observed).filter(is_stopped).map(name_of)
}

pub(super) fn is_restore(holder: &ObjectRef) -> bool {
    holder.kind == "Restore"
}

pub(crate) fn is_running(container: &Container) -> bool {
    container.status.as_ref().is_some_and(|status| status.state.as_deref() == Some("running"))
}

fn is_out_of_the_way(container: &Container, holder: &ObjectRef) -> bool {
    databases::is_job(container) || !is_restore(holder) && has_stopped(container)
}

pub(crate) fn has_stopped(container: &Container) -> bool {
    let has_ended = |status: &hearth_kinds::ContainerStatus| {
        status.common.reason != Some(Reason::BackendUnavailable)
            && matches!(status.state.as_deref(), None | Some("exited" | "created" | "dead"))
    };
    container.spec.power == Power::Stopped && container.current_status().is_some_and(has_ended)
}
