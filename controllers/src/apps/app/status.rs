//! Builds the status that users see for an App: its state, URL, version, services and warnings.
//!
//! The status follows from the outcome of the last reconcile and from the app's child objects, such as its Containers
//! and Volumes. The child in the worst state decides the one-word summary, such as `Ready` or `Degraded`.

use std::collections::BTreeSet;

use hearth_charts::admit::Service;
use hearth_engine::Object;
use hearth_engine::controller::{Desired, Outcome, StatusReport, Unavailable, join_problems};
use hearth_kinds::app::ServiceStatus;
use hearth_kinds::container::ContainerType;
use hearth_kinds::container::OUT_OF_MEMORY;
use hearth_kinds::{App, AppStatus, Container, Power};
use hearth_meta::labels::SERVICE;
use hearth_meta::{CommonStatus, Condition, ConditionStatus, Reason, Summary, Text, text};

use super::AppStep;
use super::address::MainPort;
use super::admission::admission_warnings;
use super::children::{Child, Children};
use super::image_pins::{ImagePins, image_pins};
use super::image_volumes::unmounted_data;
use super::observe::AppObservation;
use super::render::Rendering;
use super::tasks::Task;
use super::teardown::must_revert_update;
use super::update::machine::Stage;
use super::{awaited_files, hold, local_name, progress, repair, restart, update};
use crate::support::typed::ResourceExt;

pub(super) fn report(
    desired: &Desired<App>,
    observed: Result<&AppObservation, &Unavailable>,
    outcome: &Outcome<AppStep>,
) -> StatusReport<App> {
    let before = desired.object.status.clone().unwrap_or_default();
    let is_stopped = desired.object.spec.state == Power::Stopped;
    let ready_reason = if is_stopped { Reason::Stopped } else { Reason::AllServicesHealthy };
    let mut common = outcome.common_status(desired.deleting, observed.map(|_| ()), ready_reason);
    let Ok(observed) = observed else {
        let conditions =
            vec![Condition::new("Ready", ConditionStatus::Unknown, Reason::BackendUnavailable, "")];
        return StatusReport { status: AppStatus { common, ..before }, conditions };
    };
    if let Outcome::Failed { error, .. } = outcome
        && error.reason == Reason::Removing
        && !desired.deleting
    {
        // A child of the same name is still being deleted. That is not a failure; it only takes time.
        common.summary = Some(Summary::Progressing);
    }
    let mut status =
        AppStatus { common: CommonStatus::default(), url: observed.settings.url(&desired.object), ..before };
    if let Some(rendering) = observed.rendering() {
        let children = &observed.children;
        status.url = status.url.filter(|_| rendering.has_route());
        if common.summary == Some(Summary::Ready) {
            common.message = common.message.or_else(|| missing_port(&rendering));
        }
        // List the app's permissions as sentences. Having no internet access is a restriction, so it is left out.
        let permissions = &rendering.app().spec.permissions;
        status.granted = rendering.app().grant_sentences();
        status.granted.retain(|sentence| !sentence.has_code("CannotReachInternet"));
        super::lan::report(&mut status, permissions, children);
        status.services = services(&rendering, children);
        status.replicas = super::replicas::report(&rendering, children);
        status.warnings = warnings(&rendering, children);
        local_name::report(&mut status, &rendering, children);
        super::pages::report(&mut status, &rendering, children);
        if let Ok(pins) = image_pins(&rendering, children) {
            let containers = rendering.containers(&pins);
            let version = (&pins, containers.as_slice());
            if let Some(revision) = current_revision(&rendering, children, version) {
                let service = rendering.main().or(rendering.services().first());
                status.version = rendering.version.label(service.map(|service| &service.name));
                status.revision = Some(revision);
            }
        }
        // The empty arms keep the wait's own message: the app is stopped for an operation, a restart, a missing disk or
        // missing files.
        match outcome {
            Outcome::Waiting(_)
                if hold::active(observed).is_some() || observed.storage.keeps_app_stopped() => {}
            Outcome::Waiting(_) if restart::active(desired, observed).is_some() => {}
            Outcome::Waiting(_) if common.reason == Some(Reason::DiskMissing) => {}
            Outcome::Waiting(_) if observed.repair.lacks_files() => {}
            Outcome::Waiting(_) => match observed.updates.journal.transaction.as_ref().map(|it| it.stage) {
                None => summarize_idle(&mut common, &rendering, children),
                Some(stage) => summarize_update(&mut common, stage, observed),
            },
            // The last valid version keeps running although the new spec is rejected.
            Outcome::Blocked(_) if is_main_service_ready(&rendering, children) => {
                common.summary = Some(Summary::Degraded);
            }
            _ => {}
        }
    }
    status.storage = observed.storage.placement.place.disk().map(str::to_owned);
    status.domain_url = observed.settings.domain_url(&desired.object).filter(|_| status.url.is_some());
    if observed.settings.is_hosted && status.domain_url.is_some() {
        status.url.clone_from(&status.domain_url);
    }
    status.schedules = super::schedules::report(desired, observed);
    status.kept_data = observed.kept_data.report();
    status.stopped_for = hold::stopped_for(observed);
    status.restarted_for = restart::acknowledgment(&desired.object, observed).or(status.restarted_for);
    update::report::add_to_status(&mut status, observed);
    if desired.deleting && !must_revert_update(desired, observed) {
        // Snapshots are not deleted while the status shows an unfinished update.
        status.update = None;
    }
    status.common = common;
    let admitted = admitted_condition(desired, observed).into_iter();
    let awaits_files = repair::has_stopped_for_files(observed)
        .then(|| Condition::new(awaited_files::CONDITION, true, Reason::DataMissing, ""));
    let conditions = admitted.chain(awaits_files).chain(conditions(&status, &observed.children));
    StatusReport { conditions: conditions.collect(), status }
}

fn warnings(rendering: &Rendering<'_>, children: &Children) -> Vec<Text> {
    let mut warnings = admission_warnings(rendering.admitted);
    warnings.extend(missing_port(rendering));
    warnings.extend(rendering.app().spec.sign_in_bypass(rendering.app().setup_devices().is_some()));
    warnings.extend(super::exposure::warning(rendering.app(), children));
    warnings.extend(super::mail::warning(rendering));
    warnings.extend(super::grants::unstable_devices(&rendering.app().spec));
    warnings.extend(super::networks::opened_services(rendering));
    warnings.extend(rendering.services().iter().filter_map(|service| {
        let container = children.container(&rendering.container_name(&service.name))?;
        completed_service(service, container)
    }));
    warnings
        .extend(rendering.services().iter().flat_map(|service| unmounted_data(rendering, children, service)));
    let lasting = children.containers.iter().filter(|container| Task::of(&container.metadata).is_none());
    let statuses = lasting.filter_map(|container| container.status.as_ref());
    warnings.extend(statuses.flat_map(|status| status.warnings.clone()).collect::<BTreeSet<_>>());
    warnings
}

/// Warns about a service that completed like a job, although it is not declared as one.
fn completed_service(service: &Service, container: &Container) -> Option<Text> {
    let is_completed = container.status.as_ref().is_some_and(|status| status.completed_at.is_some());
    (!service.job && is_completed).then(|| {
        text!(ServiceCountsAsJob, "services.{name}: treated as a completed job because it exited with code 0 and has no port, health check or \
             dependent service; if it should keep running, add `restart: unless-stopped`", name = service.name)
    })
}

/// Says why an app has no address, and how it gets one.
fn missing_port(rendering: &Rendering<'_>) -> Option<Text> {
    let (name, main) = (rendering.desired.name(), rendering.main()?);
    let message = || {
        text!(
            NoAddressWithoutPort,
            "The app has no URL because neither the compose file nor the image declares a port for {service}; if it has a \
             web UI, run `hearth set app/{name} mainPort=PORT`",
            service = main.name
        )
    };
    // A game server needs no web page.
    (rendering.main_port() == MainPort::Missing && rendering.app().spec.permissions.ports.is_empty())
        .then(message)
}

/// Says whether the current spec was admitted.
fn admitted_condition(desired: &Desired<App>, observed: &AppObservation) -> Option<Condition> {
    match observed.problems.as_slice() {
        _ if desired.deleting => None,
        [] => Some(Condition::new("Admitted", true, Reason::InSync, "")),
        problems => Some(Condition::new("Admitted", false, Reason::InvalidSpec, join_problems(problems))),
    }
}

/// The Revision of the current version, once it is applied.
fn current_revision(
    rendering: &Rendering<'_>,
    children: &Children,
    (pins, containers): (&ImagePins, &[Object]),
) -> Option<String> {
    let name = rendering.revision_name(pins, containers);
    let is_applied = children.are_applied(containers);
    children.find("Revision", &name).filter(|_| is_applied).map(|_| name)
}

fn is_main_service_ready(rendering: &Rendering<'_>, children: &Children) -> bool {
    let container =
        rendering.main().and_then(|main| children.container(&rendering.container_name(&main.name)));
    rendering.app().spec.state == Power::Running
        && rendering.held_services.is_empty()
        && container.is_some_and(|container| container.summary() == Some(Summary::Ready))
}

/// Summarizes an app that is not being updated. A pinned image that no longer exists is reported here, because no child
/// can explain it.
fn summarize_idle(common: &mut CommonStatus, rendering: &Rendering<'_>, children: &Children) {
    let Some(message) = update::images::describe_gone_image(rendering, children) else {
        return summarize(common, rendering, children);
    };
    (common.summary, common.reason) = (Some(Summary::NeedsYou), Some(Reason::ImageGone));
    (common.message, common.blocked_by) = (Some(message), Vec::new());
}

/// Takes summary, reason and message from the worst child.
fn summarize(common: &mut CommonStatus, rendering: &Rendering<'_>, children: &Children) {
    if common.reason == Some(Reason::WaitingForInstallSlot) {
        return;
    }
    let unready = children.unready(rendering);
    let Some(worst) =
        unready.iter().min_by_key(|child| (severity(summary_of(child)), !waits_for_hardware(child)))
    else {
        return;
    };
    common.summary = Some(match summary_of(worst) {
        Some(Summary::NeedsYou | Summary::Paused) => Summary::NeedsYou,
        Some(Summary::Failed) if is_main_service_ready(rendering, children) => Summary::Degraded,
        Some(Summary::Failed) => Summary::Failed,
        Some(Summary::Degraded) => Summary::Degraded,
        _ if waits_for_hardware(worst) => Summary::Waiting,
        _ => Summary::Progressing,
    });
    common.reason = match summary_of(worst) {
        // Its status is about an older spec, or about a public hostname that is being removed.
        None | Some(Summary::Ready) => common.reason,
        Some(Summary::Removing) => Some(Reason::Removing),
        Some(_) => worst.status.as_ref().and_then(|status| status.reason).or(common.reason),
    };
    let message = if common.summary == Some(Summary::Progressing) {
        let (progress, step) = progress::report(rendering, children, &unready);
        common.progress = Some(progress);
        step
    } else {
        message_of(worst)
    };
    common.message = Some(match common.message.take() {
        Some(repair) if repair.code() == Some("RepairingData") => repair.followed_by(": ", message),
        _ => message,
    });
    common.blocked_by = unready.iter().map(|child| child.object.key().reference()).collect();
}

/// While an update can still be undone, a service that fails is no failure of the app.
fn summarize_update(common: &mut CommonStatus, stage: Stage, observed: &AppObservation) {
    let children = &observed.children;
    let source = if stage == Stage::Pulling { &observed.updates.target } else { &observed.source };
    let Some(rendering) = source.as_ref().map(|source| observed.render(source)) else { return };
    let mut awaited = common.blocked_by.iter().filter(|awaited| awaited.kind == "Snapshot");
    if let Some(status) = awaited.find_map(|awaited| children.find("Snapshot", &awaited.name)?.status.clone())
    {
        common.progress = status.progress;
        if matches!(status.summary, Some(Summary::NeedsYou | Summary::Failed | Summary::Degraded)) {
            (common.summary, common.reason, common.message) = (status.summary, status.reason, status.message);
        }
        return;
    }
    let mut worst = common.clone();
    summarize(&mut worst, &rendering, children);
    let is_failing = matches!(worst.summary, Some(Summary::Failed | Summary::Degraded));
    if is_failing
        && !matches!(
            worst.reason,
            Some(
                Reason::BackendUnavailable
                    | Reason::AgentUnavailable
                    | Reason::ImagePullFailed
                    | Reason::ImageUnsupported
                    | Reason::Stalled
            )
        )
    {
        (common.message, common.blocked_by) = (worst.message, worst.blocked_by);
    } else if worst.summary != Some(Summary::Progressing) || matches!(stage, Stage::Pulling | Stage::Starting)
    {
        *common = worst;
    }
}

fn waits_for_hardware(child: &Child) -> bool {
    let reason = child.status.as_ref().and_then(|status| status.reason);
    matches!(reason, Some(Reason::DeviceMissing | Reason::FolderMissing))
}

/// The summary of a child that is not ready. One that is still needed but being deleted may have reported
/// `Ready` last.
fn summary_of(child: &Child) -> Option<Summary> {
    match child.summary() {
        None | Some(Summary::Ready) if child.object.is_terminating() => Some(Summary::Removing),
        summary => summary,
    }
}

/// Quotes a child that has a problem.
fn message_of(child: &Child) -> Text {
    let (kind, name) = (&child.object.kind, child.object.name());
    let message = child.status.as_ref().and_then(|status| status.message.clone()).unwrap_or_default();
    let labels = child.object.metadata.labels.as_ref().filter(|_| child.object.is::<Container>());
    if let Some(name) = labels.and_then(|all| all.get(SERVICE)).map(String::as_str) {
        return if message.is_empty() {
            text!(ServiceIsNotReady, "Service {name} is not ready yet")
        } else {
            quote_service(name, &message)
        };
    }
    if message.is_empty() {
        text!(ChildNotReady, "{kind} {name} is not ready yet")
    } else {
        text!(ChildReports, "{kind} {name}: {message}")
    }
}

pub(super) fn quote_service(name: &str, message: &Text) -> Text {
    text!(ServiceReports, "Service {name}: {message}")
}

/// Ranks a summary. A lower number is worse.
fn severity(summary: Option<Summary>) -> u8 {
    match summary {
        Some(Summary::NeedsYou | Summary::Paused) => 0,
        Some(Summary::Failed) => 1,
        Some(Summary::Degraded) => 2,
        Some(Summary::Progressing) => 3,
        None | Some(Summary::Removing) => 4,
        Some(Summary::Waiting) => 5,
        Some(Summary::Ready) => 6,
    }
}

fn services(rendering: &Rendering<'_>, children: &Children) -> Vec<ServiceStatus> {
    let status = |service: &Service| {
        let name = rendering.container_name(&service.name);
        let container = children.container(&name);
        let completed_at = container.and_then(|container| container.status.as_ref()?.completed_at.clone());
        let is_job = service.job || completed_at.is_some();
        ServiceStatus {
            name: service.name.clone(),
            r#type: if is_job { ContainerType::Job } else { ContainerType::Service },
            summary: container.and_then(ResourceExt::summary).unwrap_or(Summary::Progressing),
            completed_at,
            stop_grace_seconds: service
                .stop_grace
                .filter(|_| !is_job)
                .map(|grace| grace.as_secs().cast_signed()),
            outside_data: container
                .and_then(|it| Some(it.status.as_ref()?.outside_data.clone()))
                .unwrap_or_default(),
            container: name,
        }
    };
    rendering.services().iter().map(status).collect()
}

fn conditions(status: &AppStatus, children: &Children) -> Vec<Condition> {
    let reason = status.common.reason.unwrap_or(Reason::InSync);
    let message = status.common.message.clone().unwrap_or_default();
    let is_ready = status.common.summary == Some(Summary::Ready);
    let mut conditions = vec![Condition::new("Ready", is_ready, reason, message)];
    for (condition, kind) in [("Pulled", "Image"), ("Healthy", "Container"), ("Routed", "Route")] {
        if children.of_kind(kind).next().is_some() {
            let all_ready = children
                .of_kind(kind)
                .all(|child| child.is_task() || child.summary() == Some(Summary::Ready));
            let reason = if all_ready { Reason::InSync } else { Reason::DependencyNotReady };
            conditions.push(Condition::new(condition, all_ready, reason, ""));
        }
    }
    let mut containers = children.of_kind("Container").filter_map(|child| child.status.as_ref());
    // Only if that is the problem which the App reports.
    if containers
        .any(|it| it.reason == Some(reason) && it.conditions.iter().any(|it| it.type_ == OUT_OF_MEMORY))
    {
        conditions.push(Condition::new(OUT_OF_MEMORY, true, reason, ""));
    }
    conditions
}
