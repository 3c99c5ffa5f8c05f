//! Decides what to do next so that a Docker container matches its Container object: create, connect, start, stop or
//! remove it, or wait. The decision uses only the desired and the observed state, and `act.rs` executes it.
//!
//! An outdated container is removed only when its replacement can be created. "Mounted files" are the configs and
//! secrets that Hearth writes to the host and mounts into the container.

use std::time::Duration;

use hearth_backends::containers::ObservedContainer;
use hearth_engine::controller::{DEFAULT_STEP_TIMEOUT, Desired, Plan, Step, Wait};
use hearth_kinds::container::{ContainerType, DependencyCondition};
use hearth_kinds::{Container, Power, SYSTEM};
use hearth_meta::path::clean;
use hearth_meta::{ObjectRef, Reason, SignedDuration, Text, Timestamp, text};

use super::act::{allowed_grace, grace};
use super::crashes::STABLE_AFTER;
use super::deadlines::{probe_again, probe_interval, wait_for_job, wait_for_service};
use super::diff;
use super::last_exit;
use super::listening::Startup;
use super::mounts::replaced_mounts;
use super::observe::{ContainerObservation, UnmetDependency};
use super::outside_data::wait_for_agent;
use super::request_holds::wait_for_hold;
use super::runs::{RunResult, is_requested_after, plan_interrupted_job, run_result};
use super::stack;
use super::user::UserProblem;
use crate::apps::app::databases::{describe_exit, is_job};
use crate::support::baseline;
use crate::support::naming::Ownership;

/// One planned action, with the details that its events and its execution need.
#[derive(Clone, Debug, PartialEq)]
pub struct ContainerStep {
    /// The name of the Container, for events.
    pub container: String,
    pub action: ContainerAction,
    /// The paths outside the container's volumes whose files this step is expected to save or restore.
    pub copied_paths: Vec<String>,
    /// For a removal: when the container was killed because it did not stop in time.
    pub killed_at: Option<hearth_meta::Time>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum ContainerAction {
    /// Creates the container, connected to its first network only.
    Create,
    /// Connects the container to the network with this Network object name.
    Connect(String),
    /// Disconnects the container from the network with this Docker name.
    Disconnect(String),
    /// Starts the container with this ID.
    Start(String),
    /// Stops the container. Docker kills it after the grace period.
    Stop { id: String, grace: Duration },
    /// Removes the container with this ID.
    Remove(String),
    /// Deletes the container's mounted files from the host.
    RemoveMountedFiles,
    /// Changes the Docker Swarm service of a Container that has replicas.
    Replicas(super::replicas::ServiceAction),
}

/// Plans the next actions. Mounted files are removed after their container, so that Docker never starts a container
/// without them. A deleted Container object keeps its finalizer until the files are gone too.
pub(super) fn plan(desired: &Desired<Container>, observed: &ContainerObservation) -> Plan<ContainerAction> {
    let mut plan = plan_container(desired, observed);
    // A stop for a backup or an update gets a longer grace period.
    for step in &mut plan.steps {
        if let (ContainerAction::Stop { grace, .. }, Some(longer)) = (step, observed.maintenance_grace) {
            *grace = longer.max(*grace);
        }
    }
    plan.recheck_after =
        plan.recheck_after.or_else(|| super::optional_devices::recheck_after(desired, &observed.grants));
    // No Docker event reports that a port has opened, so poll while the container is starting.
    let plan = match &observed.container {
        Some(container) if observed.readiness.needs_probe => probe_again(plan, desired, container),
        Some(container) if observed.readiness.startup == Startup::NotListening => {
            Plan { recheck_after: Some(probe_interval(desired, container).unsigned_abs()), ..plan }
        }
        _ => plan,
    };
    // Creating the container replaces the leftover files.
    let replaces_files =
        plan.steps.first() == Some(&ContainerAction::Create) && !desired.object.spec.files.is_empty();
    if observed.has_leftover_files && !replaces_files {
        return Plan::steps(vec![ContainerAction::RemoveMountedFiles]);
    }
    plan
}

fn plan_container(desired: &Desired<Container>, observed: &ContainerObservation) -> Plan<ContainerAction> {
    let spec = &desired.object.spec;
    if let Some(renamed) = observed.renamed_containers.first() {
        // The renamed container uses this object's data and has to be removed first.
        let stop = (renamed.state == "running").then(|| ContainerAction::Stop {
            id: renamed.id.clone(),
            grace: allowed_grace(Some(grace(desired))),
        });
        return Plan::steps(stop.into_iter().chain([ContainerAction::Remove(renamed.id.clone())]).collect());
    }
    match (&observed.container, observed.ownership) {
        (Some(container), Ownership::Current) if desired.deleting => stop_and_remove(container),
        _ if desired.deleting => Plan::nothing(),
        (Some(container), Ownership::Previous) if spec.power == Power::Stopped => stop_and_remove(container),
        _ if diff::is_completed_job(desired, observed) => Plan::nothing(),
        (Some(container), Ownership::Current) if spec.power == Power::Stopped => {
            let is_running = container.state.running || container.state.status == "restarting";
            match spec.r#type {
                // An interrupted job has not failed. It starts again from the beginning.
                ContainerType::Job
                    if is_running
                        || container.state.exit_code != 0
                        || run_result(desired, observed, container) == Some(RunResult::Interrupted) =>
                {
                    stop_and_remove(container)
                }
                _ if is_running => Plan::steps(vec![stop(container)]),
                _ => Plan::nothing(),
            }
        }
        _ if spec.power == Power::Stopped => Plan::nothing(),
        (Some(container), Ownership::Previous) => {
            wait_for_requirements(desired, observed).unwrap_or_else(|| stop_and_remove(container))
        }
        (Some(container), Ownership::Current) => plan_running(desired, observed, container),
        // If a container that Hearth does not manage has the name, the engine reports it instead of carrying
        // this out.
        _ => wait_for_requirements(desired, observed)
            .unwrap_or_else(|| Plan::steps(vec![ContainerAction::Create])),
    }
}

/// The grace period is the one that the container was created with; the spec may have changed since.
pub(super) fn stop(container: &ObservedContainer) -> ContainerAction {
    ContainerAction::Stop { id: container.id.clone(), grace: allowed_grace(container.stop_grace) }
}

fn stop_and_remove(container: &ObservedContainer) -> Plan<ContainerAction> {
    let stop = container.state.running.then(|| stop(container));
    Plan::steps(stop.into_iter().chain([ContainerAction::Remove(container.id.clone())]).collect())
}

/// Docker mounts everything again when it starts a container. A job starts from the beginning.
fn restart(desired: &Desired<Container>, container: &ObservedContainer) -> Plan<ContainerAction> {
    if desired.object.spec.r#type == ContainerType::Job {
        return stop_and_remove(container);
    }
    Plan::steps(vec![stop(container), ContainerAction::Start(container.id.clone())])
}

/// The steps that a new spec would lead to, even if they have to wait for something first. An image that is
/// not present differs from the current one, because the image of an existing container cannot be removed.
/// Likewise, an app file that is not saved yet has new content.
pub(super) fn preview(desired: &Desired<Container>, observed: &ContainerObservation) -> Vec<ContainerAction> {
    match (&observed.container, observed.ownership) {
        (Some(container), Ownership::Current)
            if !desired.deleting
                && desired.object.spec.power == Power::Running
                && !diff::is_completed_job(desired, observed)
                && (observed.image.is_none()
                    || matches!(observed.files, Err((Reason::DependencyNotReady, _)))
                    || !diff::creation_differences(desired, observed, container).is_empty()) =>
        {
            stop_and_remove(container).steps
        }
        _ => plan(desired, observed).steps,
    }
}

/// Plans a container that exists and should run.
fn plan_running(
    desired: &Desired<Container>,
    observed: &ContainerObservation,
    container: &ObservedContainer,
) -> Plan<ContainerAction> {
    if container.state.status == "removing" {
        // Something else is removing the container. Check again after a second, in case Docker's event is lost.
        let retry_at = desired.now.saturating_add(SignedDuration::from_secs(1)).unwrap_or(Timestamp::MAX);
        let wait = Wait::new(
            Reason::Applying,
            text!(OldContainerRemovalAwaited, "Waiting for the old container to be removed"),
        );
        return Plan::wait(wait.until(retry_at));
    }
    if observed.grants.is_lost && (container.state.running || container.state.status == "restarting") {
        // The container would keep a missing disk busy, or reach the next device that gets the same number.
        return Plan::steps(vec![stop(container)]);
    }
    if let Some(problem) = observed.grants.problems.first() {
        return Plan::wait(problem.clone());
    }
    let differences = diff::creation_differences(desired, observed, container);
    if let Some(refusal) = baseline::refusal(desired, observed.baseline.as_ref(), &differences) {
        let is_running = container.state.running || container.state.status == "restarting";
        return if is_running { Plan::steps(vec![stop(container)]) } else { refusal };
    }
    if !differences.is_empty() {
        // The old container keeps running until everything that the new one needs is ready.
        let wait = wait_for_requirements(desired, observed).or_else(|| wait_for_agent(desired, observed));
        return wait.or_else(|| wait_for_hold(observed)).unwrap_or_else(|| stop_and_remove(container));
    }
    if !replaced_mounts(observed, container).is_empty() {
        return plan_replaced_mounts(desired, observed, container);
    }
    if stack::restart_difference(observed, container).is_some() {
        return wait_for_requirements(desired, observed).unwrap_or_else(|| restart(desired, container));
    }
    if let Some(plan) = plan_networks(desired, observed, container) {
        return plan;
    }
    if let Some(UserProblem::CannotWrite(data)) = &observed.user_problem {
        // Another service may need the directory's current owner, so a user decides.
        return Plan::blocked(Reason::DataNotWritable, data.message());
    }
    match container.state.status.as_str() {
        "running" | "restarting" if observed.crashes.looping_since.is_some() => {
            wait_for_crash_loop(desired, observed, container)
        }
        "running" if desired.object.spec.r#type == ContainerType::Job => {
            wait_for_job(desired, container, || {
                wait_for_requirements(desired, observed).unwrap_or_else(|| stop_and_remove(container))
            })
        }
        "running" => wait_for_health(desired, observed, container),
        // Docker restarts it, so Hearth must not.
        "restarting" => Plan::wait(Wait::new(Reason::Restarting, restart_message(observed))),
        "exited" if desired.object.spec.r#type == ContainerType::Job => {
            plan_exited_job(desired, observed, container)
        }
        "exited" if run_result(desired, observed, container) == Some(RunResult::Completed) => Plan::nothing(),
        // Docker failed to remove it and cannot start it any more.
        "dead" => wait_for_requirements(desired, observed).unwrap_or_else(|| stop_and_remove(container)),
        _ if observed.needs_new_hosts => {
            wait_for_requirements(desired, observed).unwrap_or_else(|| stop_and_remove(container))
        }
        _ => wait_for_requirements(desired, observed)
            .unwrap_or_else(|| Plan::steps(vec![ContainerAction::Start(container.id.clone())])),
    }
}

/// Restarts a container to mount replaced files. Someone may still be copying a data directory, and an app that starts
/// on half of its data can destroy it, so a user confirms when the copy is complete.
fn plan_replaced_mounts(
    desired: &Desired<Container>,
    observed: &ContainerObservation,
    container: &ObservedContainer,
) -> Plan<ContainerAction> {
    let mut data = desired.object.spec.mounts.iter().map(|mount| &mount.path);
    let is_data = desired.namespace() != SYSTEM
        && data.any(|path| observed.replaced_mounts.iter().any(|it| clean(it) == clean(path)));
    if is_data && !is_requested_after(desired, container.state.started_at) {
        let message = text!(
            WritesToReplacedData,
            "The data directory was replaced, but the container is still writing to the old one; once the copy is \
             complete, restart the container with `hearth reconcile container/{name}`",
            name = desired.name()
        );
        return Plan::blocked(Reason::DataMissing, message);
    }
    wait_for_requirements(desired, observed).unwrap_or_else(|| restart(desired, container))
}

/// An interrupted job runs again. A failed one does so only if a user requests a reconcile after the failure.
fn plan_exited_job(
    desired: &Desired<Container>,
    observed: &ContainerObservation,
    container: &ObservedContainer,
) -> Plan<ContainerAction> {
    let run_again = || wait_for_requirements(desired, observed).unwrap_or_else(|| stop_and_remove(container));
    match run_result(desired, observed, container) {
        Some(RunResult::Completed) => Plan::nothing(),
        _ if is_requested_after(desired, container.state.finished_at) => run_again(),
        Some(RunResult::Interrupted) => plan_interrupted_job(desired, observed, container, run_again),
        Some(RunResult::Failed) | None => {
            let code = container.state.exit_code;
            let message = match describe_exit(code).filter(|_| is_job(&desired.object)) {
                Some(cause) => text!(DatabaseUnusable, "The database cannot be used: {cause}"),
                None => text!(JobExited, "The job exited with code {code}"),
            };
            Plan::blocked(Reason::JobFailed, message)
        }
    }
}

/// In a crash loop only Docker restarts the container, with increasing delays.
fn wait_for_crash_loop(
    desired: &Desired<Container>,
    observed: &ContainerObservation,
    container: &ObservedContainer,
) -> Plan<ContainerAction> {
    let crashes = &observed.crashes;
    let message = match (crashes.is_recovering, last_exit::describe(observed.last_exit.as_ref())) {
        (true, _) => text!(RunningAfterCrashes, "The container is running again after repeated crashes"),
        (false, None) => text!(CrashesRepeatedly, "The container keeps crashing"),
        (false, Some(code)) => {
            text!(CrashesRepeatedlyWith, "The container keeps crashing, most recently with exit {code}")
        }
    };
    let stable_at = stable_at(desired, container).filter(|at| container.state.running && desired.now < *at);
    let wait = Wait::new(Reason::CrashLoopBackOff, message);
    Plan::wait(match stable_at.or(crashes.recovered_at) {
        Some(until) => wait.until(until),
        None => wait,
    })
}

fn restart_message(observed: &ContainerObservation) -> Text {
    match last_exit::describe(observed.last_exit.as_ref()) {
        Some(code) => text!(RestartingAfterExit, "The container exited with {code} and is restarting"),
        None => text!(Restarting, "The container exited and is restarting"),
    }
}

/// Corrects the first network that differs; `None` if all are as declared.
fn plan_networks(
    desired: &Desired<Container>,
    observed: &ContainerObservation,
    container: &ObservedContainer,
) -> Option<Plan<ContainerAction>> {
    if let Some(network) = diff::unexpected_networks(desired, observed, container).into_iter().next() {
        return Some(Plan::steps(vec![ContainerAction::Disconnect(network)]));
    }
    let differences = diff::network_differences(desired, observed, container);
    let link = desired.object.spec.networks.iter().find(|link| {
        let field = format!("spec.networks[{}]", link.name);
        differences.iter().any(|difference| difference.field.starts_with(&field))
    })?;
    Some(match observed.networks.get(&link.name) {
        Some(network) if network.id.is_some() => {
            Plan::steps(vec![ContainerAction::Connect(link.name.clone())])
        }
        _ => Plan::wait(wait_for_network(desired, &link.name)),
    })
}

fn wait_for_health(
    desired: &Desired<Container>,
    observed: &ContainerObservation,
    container: &ObservedContainer,
) -> Plan<ContainerAction> {
    // Without a health check, a restarted container counts as running only after a while.
    let is_on_trial = container.state.health.is_none() && container.state.restarts > 0;
    match stable_at(desired, container).filter(|at| is_on_trial && desired.now < *at) {
        Some(until) => Plan::wait(Wait::new(Reason::Restarting, restart_message(observed)).until(until)),
        None => wait_for_service(desired, &observed.readiness, container),
    }
}

/// When a restarted container starts to count as running.
fn stable_at(desired: &Desired<Container>, container: &ObservedContainer) -> Option<Timestamp> {
    desired.corrected(container.state.started_at?).saturating_add(STABLE_AFTER).ok()
}

/// Waits for the first requirement that is not met before the container can be created or started; `None` if
/// all are.
fn wait_for_requirements(
    desired: &Desired<Container>,
    observed: &ContainerObservation,
) -> Option<Plan<ContainerAction>> {
    let namespace = desired.namespace();
    if observed.image.is_none() {
        let image = ObjectRef::cluster("Image", &desired.object.spec.image.image);
        let message =
            text!(ImageAwaited, "Waiting for image {reference}", reference = observed.image_reference);
        return Some(Plan::wait(Wait::new(Reason::DependencyNotReady, message).on(vec![image])));
    }
    if let Some(UserProblem::Unknown(message)) = &observed.user_problem {
        return Some(Plan::blocked(Reason::InvalidSpec, message.clone()));
    }
    if let Some(message) = observed.env.values().find_map(|value| value.as_ref().err()) {
        return Some(Plan::wait(Wait::new(Reason::SecretNotFound, message.clone())));
    }
    if let Err((reason, message)) = &observed.files {
        return Some(Plan::wait(Wait::new(*reason, message.clone())));
    }
    let mut volumes = observed.volumes.iter();
    if let Some((name, message)) = volumes.find_map(|(name, path)| Some((name, path.as_ref().err()?))) {
        let volume = ObjectRef::namespaced("Volume", namespace, name);
        return Some(Plan::wait(Wait::new(Reason::DependencyNotReady, message.clone()).on(vec![volume])));
    }
    if let Some((name, _)) = observed.networks.iter().find(|(_, network)| network.id.is_none()) {
        return Some(Plan::wait(wait_for_network(desired, name)));
    }
    if let Some(problem) = observed.grants.problems.first() {
        return Some(Plan::wait(problem.clone()));
    }
    wait_for_dependencies(namespace, &observed.unmet_dependencies)
        .or_else(|| stack::wait_for_owner(desired, observed).map(Plan::wait))
}

pub(super) fn wait_for_dependencies(
    namespace: &str,
    unmet: &[UnmetDependency],
) -> Option<Plan<ContainerAction>> {
    if let Some(dependency) = unmet.iter().find(|dependency| dependency.lacks_health_check) {
        // Waiting would never end. Only a change of the compose file helps.
        let name = &dependency.container;
        let message = text!(
            DependencyLacksHealthCheck,
            "{name} has no health check, so it can never become healthy; add a health check, or use the service_started \
             condition"
        );
        return Some(Plan::blocked(Reason::InvalidSpec, message));
    }
    if unmet.is_empty() {
        return None;
    }
    let on = unmet.iter().map(|dependency| dependency.reference(namespace)).collect();
    let conditions = Text::join(unmet.iter().map(describe_condition), ", ");
    let wait = Wait::new(Reason::DependencyNotReady, text!(DependenciesAwaited, "Waiting for {conditions}"));
    Some(Plan::wait(wait.on(on)))
}

pub(super) fn wait_for_network(desired: &Desired<Container>, name: &str) -> Wait {
    let network = ObjectRef::namespaced("Network", desired.namespace(), name);
    Wait::new(Reason::DependencyNotReady, text!(NetworkAwaited, "Waiting for network {name}"))
        .on(vec![network])
}

fn describe_condition(unmet: &UnmetDependency) -> Text {
    let name = &unmet.container;
    match unmet.condition {
        DependencyCondition::Started => text!(ToStart, "{name} to start"),
        DependencyCondition::Healthy => text!(ToBecomeHealthy, "{name} to become healthy"),
        DependencyCondition::Completed => text!(ToComplete, "{name} to complete"),
    }
}

impl ContainerStep {
    pub(super) fn for_container(desired: &Desired<Container>, actions: Vec<ContainerAction>) -> Vec<Self> {
        let step = |action| Self {
            container: desired.name().to_owned(),
            action,
            copied_paths: Vec::new(),
            killed_at: None,
        };
        actions.into_iter().map(step).collect()
    }
}

impl Step for ContainerStep {
    /// Stopping takes as long as the grace period, so it must not block other reconciles.
    fn is_slow(&self) -> bool {
        !self.copied_paths.is_empty() || matches!(self.action, ContainerAction::Stop { .. })
    }

    fn timeout(&self) -> Duration {
        match self.action {
            ContainerAction::Stop { grace, .. } => grace.saturating_add(DEFAULT_STEP_TIMEOUT),
            _ => DEFAULT_STEP_TIMEOUT,
        }
    }

    fn description(&self) -> Text {
        let name = &self.container;
        match &self.action {
            ContainerAction::Replicas(action) => action.description(name),
            ContainerAction::Create => text!(CreateContainer, "Create container {name}"),
            ContainerAction::Connect(network) => {
                text!(ConnectContainer, "Connect container {name} to network {network}")
            }
            ContainerAction::Disconnect(network) => {
                text!(DisconnectContainer, "Disconnect container {name} from network {network}")
            }
            ContainerAction::Start(_) => text!(StartContainer, "Start container {name}"),
            ContainerAction::Stop { .. } => text!(StopContainer, "Stop container {name}"),
            ContainerAction::Remove(_) if !self.copied_paths.is_empty() => text!(
                SaveAndRemoveContainer,
                "Save the files in {paths} and remove container {name}",
                paths = self.copied_paths.join(", ")
            ),
            ContainerAction::Remove(_) => text!(RemoveContainer, "Remove container {name}"),
            ContainerAction::RemoveMountedFiles => {
                text!(RemoveMountedFiles, "Remove mounted files for container {name}")
            }
        }
    }

    fn is_destructive(&self) -> bool {
        matches!(self.action, ContainerAction::Remove(_))
    }

    fn event(&self) -> (&'static str, Text) {
        let name = &self.container;
        match &self.action {
            ContainerAction::Replicas(action) => action.event(name),
            ContainerAction::Create => ("Created", text!(ContainerCreated, "Created container {name}")),
            ContainerAction::Connect(network) => {
                ("Connected", text!(ContainerConnected, "Connected container {name} to network {network}"))
            }
            ContainerAction::Disconnect(network) => (
                "Disconnected",
                text!(ContainerDisconnected, "Disconnected container {name} from network {network}"),
            ),
            ContainerAction::Start(_) => ("Started", text!(ContainerStarted, "Started container {name}")),
            ContainerAction::Stop { .. } => ("Stopped", text!(ContainerStopped, "Stopped container {name}")),
            ContainerAction::Remove(_) => ("Removed", text!(ContainerRemoved, "Removed container {name}")),
            ContainerAction::RemoveMountedFiles => {
                ("FilesRemoved", text!(MountedFilesRemoved, "Removed mounted files for container {name}"))
            }
        }
    }
}
