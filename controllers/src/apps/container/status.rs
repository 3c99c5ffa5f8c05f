//! Builds the status and the Kubernetes-style conditions of a Container object, which users and the App controller
//! read.
//!
//! The inputs are the observed Docker container and the outcome of the reconcile, such as "in sync" or "waiting". Some
//! fields are carried over from the previous status (`before`), because Docker doesn't keep that information.

use hearth_backends::containers::{Health, ObservedContainer};
use hearth_engine::controller::{Desired, Outcome, StatusReport, Unavailable};
use hearth_kinds::container::{Address, ContainerType, CrashLoop, NetworkLink, OUT_OF_MEMORY};
use hearth_kinds::{Container, ContainerStatus, Power};
use hearth_meta::{CommonStatus, Condition, ConditionStatus, Reason, Summary, Text, Time, text};

use super::ContainerStep;
use super::observe::ContainerObservation;
use super::runs::{RunResult, may_complete, run_result};
use super::{deviations, diff, last_exit, limits, name_servers};
use crate::apps::database::find_database;
use crate::support::naming::Ownership;

pub(super) fn report(
    desired: &Desired<Container>,
    observed: Result<&ContainerObservation, &Unavailable>,
    outcome: &Outcome<ContainerStep>,
) -> StatusReport<Container> {
    let before = desired.object.status.clone().unwrap_or_default();
    // If the machine could not be read, keep the previous details and report the readiness as unknown.
    let Ok(observed) = observed else {
        let common = outcome.common_status(desired.deleting, observed.map(|_| ()), Reason::InSync);
        let conditions =
            vec![Condition::new("Ready", ConditionStatus::Unknown, Reason::BackendUnavailable, "")];
        return StatusReport { status: ContainerStatus { common, ..before }, conditions };
    };
    // Ignore a container of the same name that Hearth didn't create for this object.
    let container = observed.container.as_ref().filter(|_| observed.ownership == Ownership::Current);
    let (completed_for, completed_at) = completion(desired, &before, container, observed);
    let common =
        outcome.common_status(desired.deleting, Ok(()), ready_reason(desired, completed_at.is_some()));
    let mut status = ContainerStatus {
        common,
        completed_for,
        completed_at,
        // The database engine and version in the image. If the image is gone, the previous value stays, because the
        // data on disk still has that version's format.
        database: match &observed.image {
            Some(image) => find_database(&observed.image_reference, image),
            None => before.database.clone(),
        },
        last_run: observed.last_run.clone(),
        baseline: before.baseline.clone(),
        killed_at: container
            .filter(|_| desired.object.spec.power == Power::Stopped)
            .and_then(|container| super::grace::find_kill(desired, &container.state))
            .or_else(|| before.killed_at.clone()),
        early_check: observed.readiness.early_check.clone(),
        port: observed.readiness.port,
        listening: observed.readiness.listening.clone(),
        optional_devices: observed.grants.optional_devices.clone(),
        outside_data: observed.outside_data.paths.clone(),
        files_set_aside: observed.outside_data.set_aside.clone(),
        ..observed_status(desired, container, observed)
    };
    status.out_of_memory_kills = last_exit::count_kills(&before, &status);
    status.waiting_since = waiting_since(desired, &before, outcome);
    if container.is_some() {
        status.recent_deaths = observed.crashes.recent.iter().copied().map(Time).collect();
        status.crash_loop = observed
            .crashes
            .looping_since
            .map(|since| CrashLoop { since: Some(Time(since)), recovering: observed.crashes.is_recovering });
    }
    if status.database.is_some() {
        status.initial_secrets.clone_from(&observed.initial_secrets);
    }
    refine_summary(&mut status.common, desired, outcome);
    status.ready_at =
        super::outside_data::record_readiness(desired, &before, &status, observed.readiness.startup);
    // If the container ran out of memory, add that to the message and set a condition.
    let memory =
        container.filter(|_| !desired.deleting).and_then(|it| last_exit::explain_memory(&status, &it.state));
    if let Some(sentence) = &memory {
        status.common.message =
            Some(status.common.message.take().unwrap_or_default().followed_by(". ", sentence.clone()));
    }
    let mut conditions = conditions(&status, container);
    conditions.extend(
        memory.and(status.common.reason).map(|reason| Condition::new(OUT_OF_MEMORY, true, reason, "")),
    );
    StatusReport { status, conditions }
}

/// Returns the reason to report when the container is in its desired state.
pub(super) fn ready_reason(desired: &Desired<Container>, is_completed: bool) -> Reason {
    match (desired.object.spec.power, desired.object.spec.r#type) {
        (Power::Stopped, _) => Reason::Stopped,
        (_, ContainerType::Job) => Reason::Completed,
        _ if is_completed => Reason::Completed,
        _ => Reason::InSync,
    }
}

fn observed_status(
    desired: &Desired<Container>,
    container: Option<&ObservedContainer>,
    observed: &ContainerObservation,
) -> ContainerStatus {
    let Some(container) = container else { return ContainerStatus::default() };
    let state = &container.state;
    let address = |link: &NetworkLink| {
        let network = observed.networks.get(&link.name)?;
        let mut endpoints = container.networks.iter();
        let endpoint =
            endpoints.find(|endpoint| endpoint.name == network.backend_name && !endpoint.ip.is_empty())?;
        Some(Address { network: link.name.clone(), ip: endpoint.ip.clone() })
    };
    ContainerStatus {
        container_id: Some(container.id.clone()),
        image_id: Some(container.image_id.clone()),
        state: Some(state.status.clone()),
        health: state.health.map(|health| health.as_str().to_owned()),
        exit_code: observed.last_exit.as_ref().and_then(|exit| exit.exit_code),
        last_exit: observed.last_exit.clone(),
        restarts: Some(state.restarts),
        started_at: state.started_at.map(Time),
        addresses: desired.object.spec.networks.iter().filter_map(address).collect(),
        name_servers: observed.name_servers.clone(),
        limits: limits::observed_limits(container),
        warnings: limits::warnings(&desired.object.spec, &observed.host, container)
            .into_iter()
            .chain(missing_secret(observed))
            .chain(super::outside_data::warning(observed))
            .chain(deviations::warnings(desired, observed))
            .chain(observed.readiness.warning(desired))
            .chain(name_servers::warning(desired, observed.name_servers.as_ref()))
            .collect(),
        ..ContainerStatus::default()
    }
}

/// An existing container keeps running without its Secret, which would otherwise go unnoticed until it is replaced.
fn missing_secret(observed: &ContainerObservation) -> Option<Text> {
    let of_files = observed.files.as_ref().err().filter(|(reason, _)| *reason == Reason::SecretNotFound);
    let of_env = observed.env.values().find_map(|value| value.as_ref().err());
    let problem = of_env.or(of_files.map(|(_, problem)| problem))?;
    Some(text!(
        PreviousSecretInUse,
        "{problem}; the previous value is still in use, and updates and repairs are blocked until the value is set"
    ))
}

/// When a job completed, and the hash of the spec it completed for. Both stay in the status after the
/// container is removed.
fn completion(
    desired: &Desired<Container>,
    before: &ContainerStatus,
    container: Option<&ObservedContainer>,
    observed: &ContainerObservation,
) -> (Option<String>, Option<Time>) {
    let spec = &desired.object.spec;
    if !may_complete(spec) {
        return (None, None);
    }
    let hash = diff::job_hash(spec);
    if before.completed_for.as_ref() == Some(&hash) {
        return (before.completed_for.clone(), before.completed_at.clone());
    }
    if let Some(job) = observed.recorded_completion.as_ref().filter(|job| job.completed_for == hash) {
        return (Some(hash), job.completed_at.clone().or(Some(Time(desired.now))));
    }
    let completed = container.filter(|container| {
        run_result(desired, observed, container) == Some(RunResult::Completed)
            && diff::creation_differences(desired, observed, container).is_empty()
    });
    match completed {
        Some(container) => (Some(hash), Some(Time(container.state.finished_at.unwrap_or(desired.now)))),
        None => (None, None),
    }
}

/// When the container began to wait for its health check. The time stays the same across restarts of the
/// server.
pub(super) fn waiting_since(
    desired: &Desired<Container>,
    before: &ContainerStatus,
    outcome: &Outcome<ContainerStep>,
) -> Option<Time> {
    let is_waiting = matches!(
        outcome,
        Outcome::Waiting(wait) if matches!(wait.reason, Reason::Starting | Reason::HealthDeadlineExceeded)
    );
    is_waiting.then(|| before.waiting_since.clone().unwrap_or(Time(desired.now)))
}

/// Adjusts the summary where the outcome of the reconcile alone does not decide it.
fn refine_summary(common: &mut CommonStatus, desired: &Desired<Container>, outcome: &Outcome<ContainerStep>) {
    if desired.deleting || common.reason == Some(Reason::BackendUnavailable) {
        return;
    }
    let spec = &desired.object.spec;
    match (outcome, common.reason) {
        (
            Outcome::Waiting(_),
            Some(Reason::HealthCheckFailing | Reason::Restarting | Reason::CrashLoopBackOff),
        ) => common.summary = Some(Summary::Degraded),
        (Outcome::Waiting(_), Some(Reason::HealthDeadlineExceeded)) => common.summary = Some(Summary::Failed),
        // The service completed, although it is not declared as a job.
        (Outcome::InSync, Some(Reason::Completed)) if spec.r#type == ContainerType::Service => {
            common.message = Some(text!(
                CountsAsCompletedJob,
                "The container exited with code 0, so it is treated as a completed job; if it should keep running, set \
                 `restart: unless-stopped`"
            ));
        }
        _ => {}
    }
}

pub(super) fn conditions(status: &ContainerStatus, container: Option<&ObservedContainer>) -> Vec<Condition> {
    let reason = status.common.reason.unwrap_or(Reason::InSync);
    let message = status.common.message.clone().unwrap_or_default();
    let is_ready = status.common.summary == Some(Summary::Ready);
    let mut conditions = vec![Condition::new("Ready", is_ready, reason, message)];
    if let Some(health) = container.and_then(|container| container.state.health) {
        let reason = match health {
            Health::Healthy => Reason::InSync,
            Health::Starting => Reason::Starting,
            Health::Unhealthy => Reason::HealthCheckFailing,
        };
        conditions.push(Condition::new("Healthy", health == Health::Healthy, reason, ""));
    }
    conditions
}
