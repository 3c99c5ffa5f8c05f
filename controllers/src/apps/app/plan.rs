//! Compares an app's stored child objects (Containers, Volumes, Routes and so on) with those that its compose file
//! declares, and plans the next step that brings them closer.
//!
//! The order is: decide whether to reuse a deleted app's data; apply access restrictions and stops, whatever else is
//! wrong; keep the app stopped for a missing disk, a backup or a restore; restart it; advance an update; save the app's
//! files; delete unused images, which cancels their pull; create the network and a "starting" page; wait for every
//! image; change the containers; point the reverse proxy at the app; save the file from which its objects can be
//! recovered; move its data to another disk.

use hearth_engine::Object;
use hearth_engine::controller::{Comparison, Desired, Plan, Step, Wait, join_problems, spec_hash};
use hearth_kinds::route::Splash;
use hearth_kinds::{App, Container, DataPolicy, Image, Power};
use hearth_meta::{FieldDiff, Reason, text};

use super::address::{close_removed_pages, declared_route, routes_with_new_access, routes_without_images};
use super::children::{Children, matches_declared};
use super::data_changes::{abandoned_data, describe_effects};
use super::firewall::spec_with_rules;
use super::image_pins::{ImagePins, image_pins, known_image_pins};
use super::observe::AppObservation;
use super::pages::{self, Page};
use super::record::RECORD;
use super::render::{Rendering, versioned_spec};
use super::step::{AppStep, delete};
use super::stop::stop;
use super::update::images::needed_images;
use super::{
    data_folders, databases, freeze, hold, hooks, kept_data, local_name, repair, requests, restart,
    schedules, storage, tasks, teardown, update,
};
use crate::apps::image::{History, pinned};
use crate::support::typed::ResourceExt;

/// Placeholder for the digest of an image that is not pulled yet, in a preview.
const UNKNOWN_DIGEST: &str = "sha256:0000000000000000000000000000000000000000000000000000000000000000";
/// How many revisions of an app are kept.
const MAX_REVISIONS: usize = 10;

/// Returns how the stored children differ from the declared ones. `Owned` with an empty list means that the app exists
/// and has no differences. `Absent` means that it is fully deleted, or that its children cannot be computed yet.
pub(super) fn compare(desired: &Desired<App>, observed: &AppObservation) -> Comparison {
    if desired.deleting {
        let files_stay = desired.object.spec.data_policy == DataPolicy::Retain || !observed.has_files;
        let has_children = observed.children.all.iter().any(|child| !child.object.is::<Image>());
        let is_deleted = !has_children && files_stay && !observed.is_recorded;
        return if is_deleted { Comparison::Absent } else { Comparison::Owned(Vec::new()) };
    }
    let Some(rendering) = observed.rendering() else { return Comparison::Absent };
    let Ok(pins) = image_pins(&rendering, &observed.children) else { return Comparison::Absent };
    let mut differences = Vec::new();
    for declared in &declared_children(&rendering, &pins) {
        let stored = observed.children.find(&declared.kind, declared.name());
        if !stored.is_some_and(|stored| matches_declared(declared, &stored.object)) {
            let field = format!("{} {}", declared.kind, declared.name());
            let stored = stored.map(|_| "an older version".to_owned());
            differences.push(FieldDiff::new(field, Some("as declared".into()), stored));
        }
    }
    if observed.updates.journal.transaction.is_some() && desired.object.spec.state == Power::Running {
        differences.push(FieldDiff::new("update", Some("finished".into()), Some("in progress".into())));
    }
    if !observed.problems.is_empty() {
        let admitted = "the last valid version".to_owned();
        differences.push(FieldDiff::new("spec", Some("as declared".into()), Some(admitted)));
    }
    if differences.is_empty() && is_interrupted(desired, observed) {
        // Report a temporary stop as a difference. If the app counted as in sync, the engine would not record that
        // Hearth is changing it, and would later mistake the stop for a manual change (drift).
        differences.push(FieldDiff::new("interruption", Some("finished".into()), Some("in progress".into())));
    }
    Comparison::Owned(differences)
}

/// Whether Hearth temporarily stops or deletes the app's containers, although the spec does not require that.
fn is_interrupted(desired: &Desired<App>, observed: &AppObservation) -> bool {
    let is_running = desired.object.spec.state == Power::Running;
    match hold::active(observed) {
        _ if observed.storage.keeps_app_stopped() => is_running,
        Some(holder) => is_running || hold::is_restore(holder),
        None => restart::active(desired, observed).is_some(),
    }
}

/// Returns a hash of the desired state. It includes the children that are built from the spec, because a new version of
/// Hearth may build different ones from the same spec.
pub(super) fn desired_hash(desired: &Desired<App>, observed: &AppObservation) -> String {
    let rendered = observed.rendering().and_then(|rendering| {
        let pins = image_pins(&rendering, &observed.children).ok()?;
        let children = declared_children(&rendering, &pins);
        Some(
            children
                .iter()
                .map(|child| (child.key().to_string(), spec_with_rules(child)))
                .collect::<Vec<_>>(),
        )
    });
    if let Some(request) = restart::active(desired, observed) {
        // Containers that are stopped for a restart are not drift.
        return spec_hash(&(&desired.object.spec, rendered, "restart", request));
    }
    match (&observed.updates.journal.transaction, hold::active(observed)) {
        // Changes that a move, an update or a backup makes to the children are not drift.
        _ if observed.storage.keeps_app_stopped() => spec_hash(&(&desired.object.spec, rendered, "stopped")),
        (Some(transaction), None) => spec_hash(&(&desired.object.spec, rendered, transaction)),
        (_, Some(holder)) => spec_hash(&(&desired.object.spec, rendered, holder.to_string())),
        (None, None) => spec_hash(&(&desired.object.spec, rendered)),
    }
}

/// The children whose spec follows from the app alone. The Route also depends on which containers are ready.
fn declared_children(rendering: &Rendering<'_>, pins: &ImagePins) -> Vec<Object> {
    let mut children = rendering.containers(pins);
    children.extend(rendering.volumes());
    children.extend(super::networks::declared(rendering));
    children
}

pub(super) fn plan(desired: &Desired<App>, observed: &AppObservation) -> Plan<AppStep> {
    if desired.deleting {
        return storage::plan_deletion(desired, observed)
            .unwrap_or_else(|| teardown::plan(desired, observed));
    }
    let plan = kept_data::plan(desired, &observed.kept_data).unwrap_or_else(|| plan_app(desired, observed));
    let mut plan = requests::release_stalled(desired, observed, plan);
    plan.steps = merge_applies(plan.steps);
    plan.recheck_after =
        plan.recheck_after.into_iter().chain(schedules::recheck_after(desired, observed)).min();
    plan
}

/// Joins consecutive `Apply` steps into one, which saves a reconcile for each child.
fn merge_applies(steps: Vec<AppStep>) -> Vec<AppStep> {
    let mut merged: Vec<AppStep> = Vec::new();
    for step in steps {
        match (merged.last_mut(), step) {
            (Some(AppStep::Apply(children)), AppStep::Apply(more)) => children.extend(more),
            (_, step) => merged.push(step),
        }
    }
    merged
}

fn plan_app(desired: &Desired<App>, observed: &AppObservation) -> Plan<AppStep> {
    if let Some(plan) = super::renames::plan(desired, &observed.children) {
        return plan;
    }
    let routes = routes_with_new_access(&desired.object, &observed.children);
    if !routes.is_empty() {
        // An app must not keep its old access rules while it waits for an image or a decision.
        return Plan::steps(vec![AppStep::Apply(routes)]);
    }
    let mut closings = close_removed_pages(&desired.object, &observed.children);
    closings.extend(super::exposure::plan(desired, &observed.children));
    if !closings.is_empty() {
        // For the same reason it must neither keep a removed page nor stay on the internet.
        return Plan::steps(closings);
    }
    if let Some(plan) = storage::plan_urgent(desired, observed).or_else(|| hold::plan(desired, observed)) {
        return plan;
    }
    let stops = stop(desired, &observed.children);
    if !stops.is_empty() {
        // Stopping needs neither an image nor a valid compose file.
        return Plan::steps(stops);
    }
    if let Some(plan) = update::trial::plan(desired, observed).or_else(|| repair::plan_request(observed)) {
        return plan;
    }
    if observed.moving.is_on_trial() {
        // Moving the app back to its old machine would undo an update or a hook.
        return plan_source(observed);
    }
    restart::plan(desired, observed)
        .or_else(|| observed.moving.plan(desired))
        .or_else(|| freeze::plan(desired, observed))
        .or_else(|| tasks::next_step(desired, observed).map(|step| Plan::steps(vec![step])))
        // A trial can last a day, and backups and restarts wait for a hook that is due.
        .or_else(|| {
            observed.updates.journal.is_trying().then(|| hooks::plan_due(desired, observed)).flatten()
        })
        .or_else(|| update::plan(desired, observed))
        .or_else(|| hooks::plan_due(desired, observed))
        .unwrap_or_else(|| {
            let plan = storage::plan_idle(desired, observed, plan_source(observed));
            restart::follow_name_servers(desired, observed, plan)
        })
}

/// Makes the children match the source that should run now.
pub(super) fn plan_source(observed: &AppObservation) -> Plan<AppStep> {
    let plan = observed.rendering().map(|rendering| plan_children(&rendering, observed));
    match plan {
        Some(plan) if observed.problems.is_empty() || !plan.steps.is_empty() => plan,
        // The last valid version is complete, or there is none. Only a new spec helps now.
        _ => Plan::blocked(Reason::InvalidSpec, join_problems(&observed.problems)),
    }
}

fn plan_children(rendering: &Rendering<'_>, observed: &AppObservation) -> Plan<AppStep> {
    let children = &observed.children;
    if !observed.source.as_ref().is_some_and(|source| source.is_kept)
        && let Some(cause) = abandoned_data(rendering, observed)
    {
        // The app would start without its data. The user has to decide.
        return Plan::blocked(Reason::InvalidSpec, cause);
    }
    if !observed.files_saved {
        // Containers mount files of the package from the instance folder.
        return Plan::steps(vec![AppStep::SaveFiles]);
    }
    if let Some(local_name) = local_name::fallback(rendering, children, &observed.settings.machine_name) {
        return Plan::steps(vec![AppStep::Rename { local_name }]);
    }
    let preparation = prepare(rendering, observed);
    if !preparation.is_empty() {
        return Plan::steps(preparation);
    }
    let pins = match image_pins(rendering, children) {
        Ok(pins) => pins,
        // The old containers keep running until every new image is present.
        Err(missing) => {
            let page = apply_changed(&routes_without_images(rendering, children), children);
            let wait = Wait::new(Reason::Pulling, text!(PullingImages, "Pulling images")).on(missing);
            return if page.is_empty() { Plan::wait(wait) } else { Plan::steps(page) };
        }
    };
    if let Some(plan) = data_folders::plan(rendering, children) {
        return plan;
    }
    let containers = rendering.containers(&pins);
    if local_name::must_wait_for_hostname(rendering, children, &containers) {
        // Many apps save their address at their first start.
        return wait_for_children(rendering, children);
    }
    if let Some(plan) = databases::plan(rendering, children, &containers) {
        return plan;
    }
    if let Some(plan) = requests::close_for_change(rendering.app(), &containers, observed) {
        return plan;
    }
    let repairs = repair::declared_jobs(rendering, observed, &pins);
    let declared = [containers.as_slice(), &repairs].concat();
    let temporary = [update::trial::needed_jobs(observed), observed.tasks.clone()].concat();
    let mut steps = delete_removed_services(&[declared.clone(), temporary].concat(), children);
    steps.extend(update_revisions(rendering, observed, &pins, &containers));
    steps.extend(apply_changed(&declared, children));
    // After all Containers, because their users and images decide how a data directory is created.
    steps.extend(apply_changed(&rendering.volumes(), children));
    // An app that is stopped changes no container, so it must not take an install slot from another.
    let holds_slot = rendering.app().spec.state == Power::Running
        && (steps.iter().any(|step| installs(step, children)) || children.any_container_starting());
    if steps.is_empty() {
        steps.extend(update_route(rendering, observed));
    }
    if steps.is_empty() && !observed.record_saved {
        steps.push(AppStep::SaveRecord {
            hash: spec_hash(&(observed.files.get(RECORD), &observed.updates.journal)),
        });
    }
    if !steps.is_empty() {
        return Plan { holds_slot, ..Plan::steps(steps) };
    }
    let plan =
        repair::plan(rendering, observed, &repairs).unwrap_or_else(|| wait_for_children(rendering, children));
    Plan { holds_slot, ..plan }
}

fn wait_for_children(rendering: &Rendering<'_>, children: &Children) -> Plan<AppStep> {
    let unready = children.unready(rendering);
    if unready.is_empty() {
        return Plan::nothing();
    }
    let wait = if unready.iter().any(|child| child.object.is_terminating()) {
        // They are created again once the old objects are deleted.
        Wait::new(
            Reason::Removing,
            text!(RecreationAwaited, "Waiting for old resources to be deleted before recreating them"),
        )
    } else {
        Wait::new(
            Reason::DependencyNotReady,
            text!(ResourcesAwaited, "Waiting for the app's resources to become ready"),
        )
    };
    Plan::wait(wait.on(unready.iter().map(|child| child.object.key().reference()).collect()))
}

/// The steps that a new spec would lead to. For an image that is not pulled yet, the container is rendered
/// with a digest that differs from every real one.
pub(super) fn preview(desired: &Desired<App>, observed: &AppObservation) -> Vec<AppStep> {
    let children = &observed.children;
    if desired.deleting {
        return teardown::plan(desired, observed).steps;
    }
    let stops = stop(desired, children);
    let Some(rendering) =
        observed.next_source().filter(|_| stops.is_empty()).map(|source| observed.render(source))
    else {
        return stops;
    };
    let mut pins = known_image_pins(&rendering, children).0;
    for service in rendering.services() {
        pins.entry(service.name.clone()).or_insert_with(|| UNKNOWN_DIGEST.to_owned());
    }
    if let Some(cause) = update::predict_refusal(desired, observed, &rendering, &pins) {
        return vec![AppStep::Refuse(cause)];
    }
    let mut containers = rendering.containers(&pins);
    containers.iter_mut().for_each(|container| refer_to_existing_image(container, children));
    let mut steps = prepare(&rendering, observed);
    steps.extend(delete_removed_services(&containers, children));
    steps.extend(apply_changed(&rendering.volumes(), children));
    steps.extend(apply_changed(&databases::declared(&rendering), children));
    steps.extend(apply_changed(&containers, children));
    steps.extend(update_route(&rendering, observed));
    steps.extend(super::exposure::plan(desired, children));
    steps.extend(describe_effects(&rendering, observed).map(AppStep::ChangeData));
    steps.extend(update::held_version::describe_new_waits(&desired.object, observed).map(AppStep::Defer));
    steps
}

/// The Image object of a new reference does not exist during a preview, so the container refers to its
/// current Image.
fn refer_to_existing_image(container: &mut Object, children: &Children) {
    let Some(existing) = children.container(container.name()) else { return };
    if container.spec_of::<Container>().is_some_and(|spec| spec.image.digest == UNKNOWN_DIGEST)
        && let Ok(changed) =
            container.with_spec::<Container>(|spec| spec.image.image.clone_from(&existing.spec.image.image))
    {
        *container = changed;
    }
}

/// Plans the steps that don't need the images.
fn prepare(rendering: &Rendering<'_>, observed: &AppObservation) -> Vec<AppStep> {
    let (children, images) = (&observed.children, needed_images(observed));
    let is_declared = |name: &str| images.iter().any(|image| image.name() == name);
    let is_used = |name: &str| children.containers.iter().any(|container| container.spec.image.image == name);
    // While containers are being replaced, the images that are present stay: a user who reverts the update
    // needs them again. A pull of an unused image is cancelled at once.
    let is_replacing = children.any_container_in_progress();
    let Children { revisions, snapshots, .. } = children;
    let kept = History { app: rendering.app(), revisions, snapshots, images: &children.images }.kept_images();
    let unused = children.images.iter().filter(|image| {
        let is_present = image.status.as_ref().is_some_and(|status| status.present);
        let name = image.name();
        let reference = &image.spec.reference;
        let is_kept = kept
            .iter()
            .any(|it| it.reference == *reference || pinned(&it.reference, &it.digest) == *reference);
        let is_needed = is_declared(name) || is_used(name) || is_present && (is_replacing || is_kept);
        !image.is_terminating() && !is_needed
    });
    let mut steps: Vec<AppStep> = unused.map(|image| delete("Image", &image.metadata)).collect();
    steps.extend(apply_changed(&super::networks::declared(rendering), children));
    steps.extend(super::networks::delete_unused(rendering, children));
    // The mDNS names come early, because probing for a conflict takes a second.
    let names = Vec::from_iter(pages::list(rendering).iter().filter_map(|page| page.mdns_name(rendering)));
    steps.extend(apply_changed(&names, children));
    if children.routes.is_empty() {
        steps.extend(apply_changed(&routes_without_images(rendering, children), children));
    }
    steps.extend(apply_changed(&images, children));
    steps
}

/// Deletes the containers of services that were removed from the compose file. Their data stays.
fn delete_removed_services(declared: &[Object], children: &Children) -> Vec<AppStep> {
    let is_declared = |stored: &hearth_kinds::Container| {
        declared.iter().any(|it| it.name() == stored.name() && super::replicas::can_become(stored, it))
    };
    let containers = children.containers.iter();
    let removed = containers.filter(|stored| !stored.is_terminating() && !is_declared(stored));
    removed.map(|stored| delete("Container", &stored.metadata)).collect()
}

pub(super) fn apply_changed(declared: &[Object], children: &Children) -> Vec<AppStep> {
    let is_changed = |child: &&Object| match children.find(&child.kind, child.name()) {
        // A child that is being deleted is created again later.
        Some(stored) => !stored.object.is_terminating() && !matches_declared(child, &stored.object),
        None => true,
    };
    declared.iter().filter(is_changed).map(|child| AppStep::Apply(vec![child.clone()])).collect()
}

/// Whether a step creates or replaces containers. Starting those of a stopped app needs no install slot.
fn installs(step: &AppStep, children: &Children) -> bool {
    let mut containers = step.writes().iter().filter(|child| child.kind == "Container");
    containers.any(|declared| {
        let stored = children.find("Container", declared.name());
        stored.is_none_or(|stored| versioned_spec(declared) != versioned_spec(&stored.object))
    })
}

/// Creates the Revision of the current version and deletes the oldest ones.
fn update_revisions(
    rendering: &Rendering<'_>,
    observed: &AppObservation,
    pins: &ImagePins,
    containers: &[Object],
) -> Vec<AppStep> {
    let children = &observed.children;
    let mut revisions: Vec<_> = children.revisions.iter().collect();
    revisions.sort_by_key(|revision| revision.spec.number);
    let current = rendering.revision_name(pins, containers);
    let mut steps = Vec::new();
    if !revisions.iter().any(|revision| revision.name() == current) {
        let newest = revisions.last().map_or(0, |revision| revision.spec.number);
        steps.push(AppStep::Apply(vec![rendering.revision(newest + 1, pins, containers)]));
    }
    let surplus = revisions.len().saturating_sub(MAX_REVISIONS);
    let oldest = revisions.iter().take(surplus);
    let fallback = observed.updates.journal.current.as_ref().and_then(|version| version.revision.as_deref());
    let is_needed = |name: &str| name == current || Some(name) == fallback || children.has_snapshot_of(name);
    let deleted = oldest.filter(|revision| !is_needed(revision.name()) && !revision.is_terminating());
    steps.extend(deleted.map(|revision| delete("Revision", &revision.metadata)));
    steps
}

fn update_route(rendering: &Rendering<'_>, observed: &AppObservation) -> Vec<AppStep> {
    let children = &observed.children;
    let is_running = rendering.app().spec.state == Power::Running;
    let route = |page: &Page<'_>| {
        let stored = children.route(&page.object_name);
        let closed = requests::closed_mode(stored);
        let declared = if observed.updates.journal.keeps_app_closed() && is_running {
            page.route(rendering, closed, Splash::Updating)
        } else if (observed.moving.is_on_trial() || observed.repair.holds_app()) && is_running {
            page.route(rendering, closed, Splash::Starting)
        } else {
            declared_route(rendering, children, page)
        };
        requests::keep_page(declared, stored)
    };
    let declared = Vec::from_iter(pages::list(rendering).iter().map(route));
    let is_declared = |name: &str| declared.iter().any(|route| route.name() == name);
    let routes = children.routes.iter();
    let removed = routes.filter(|stored| !stored.is_terminating() && !is_declared(stored.name()));
    let mut steps: Vec<AppStep> = removed.map(|stored| delete("Route", &stored.metadata)).collect();
    let names = children.mdns_names.iter();
    let is_published = |name: &str| is_declared(name) && !rendering.settings.is_hosted;
    let unused = names.filter(|stored| !stored.is_terminating() && !is_published(stored.name()));
    steps.extend(unused.map(|stored| delete("MdnsName", &stored.metadata)));
    steps.extend(apply_changed(&declared, children));
    steps
}
