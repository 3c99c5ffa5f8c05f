//! What scheduled commands and one-off containers have in common. Each is a *task*: a temporary Container that is derived
//! from one of the app's services, as a hook's job is.
//!
//! A task never affects the app's status. In every other way it is one of the app's Containers, so an operation that
//! stops the app stops it too, and so does the loss of a permission. A task that was stopped is deleted, and is created
//! again if it is still needed once the app is free.

use hearth_engine::Object;
use hearth_engine::controller::Desired;
use hearth_kinds::{App, Container, ContainerSpec, Power};
use hearth_meta::{ObjectMeta, labels};

use super::grants::has_revoked;
use super::observe::AppObservation;
use super::render::Rendering;
use super::step::AppStep;
use super::update::machine::Stage;
use super::{hold, one_off, schedules};
use crate::hold::{Holder, Need};
use crate::support::typed::ResourceExt;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Task {
    Schedule,
    OneOff,
}

impl Task {
    fn label(self) -> &'static str {
        match self {
            Self::Schedule => "Schedule",
            Self::OneOff => "OneOff",
        }
    }

    /// Returns `None` for any object that is not a task.
    pub(crate) fn of(metadata: &ObjectMeta) -> Option<Self> {
        let label = metadata.labels.as_ref()?.get(labels::TASK)?;
        [Self::Schedule, Self::OneOff].into_iter().find(|task| task.label() == label)
    }

    /// Returns the step that creates the task's Container.
    pub(super) fn create(self, rendering: &Rendering<'_>, name: &str, spec: ContainerSpec) -> AppStep {
        // Without an init process, most programs ignore the stop signal.
        let mut container = rendering.child(Container::new(name, ContainerSpec { init: true, ..spec }), None);
        container.metadata.labels.get_or_insert_default().insert(labels::TASK.into(), self.label().into());
        AppStep::Apply(vec![container])
    }
}

/// Returns the next step that starts a task or records a result.
pub(super) fn next_step(desired: &Desired<App>, observed: &AppObservation) -> Option<AppStep> {
    let stage = observed.updates.journal.transaction.as_ref().map(|transaction| transaction.stage);
    // In its later stages, an update may replace the data.
    if stage.is_some_and(|stage| !matches!(stage, Stage::Pulling | Stage::Trying | Stage::Checking)) {
        return None;
    }
    one_off::next_step(desired, observed).or_else(|| schedules::next_step(desired, observed))
}

/// Whether no operation keeps a new task from using the app's data.
pub(super) fn is_app_free(desired: &Desired<App>, observed: &AppObservation) -> bool {
    let stage = observed.updates.journal.transaction.as_ref().map(|transaction| transaction.stage);
    hold::first_request(desired, observed)
        .is_none_or(|it| it.need == Need::Share && it.holder != Holder::DiskMove)
        && stage.is_none_or(|stage| matches!(stage, Stage::Pulling | Stage::Trying))
        && observed.preparing_for.is_none()
        && observed.freezing_for.is_none()
        && !observed.repair.holds_app()
        && !observed.storage.keeps_app_stopped()
}

/// Returns the Container from which a task is derived. A task would inherit a permission that was revoked, and a member
/// may since have chosen its command.
pub(super) fn find_service<'a>(
    desired: &Desired<App>,
    observed: &'a AppObservation,
    service: &str,
) -> Option<&'a Container> {
    let container = observed.children.container(&observed.rendering()?.container_name(service))?;
    (!container.is_terminating() && !has_revoked(&container.spec, &desired.object.spec)).then_some(container)
}

/// The tasks that must not be deleted yet.
pub(super) fn needed(desired: &Desired<App>, observed: &AppObservation) -> Vec<Object> {
    let is_needed = |container: &Container| match Task::of(&container.metadata) {
        Some(Task::Schedule) => schedules::is_current_job(desired, observed, container),
        Some(Task::OneOff) => {
            container.spec.power == Power::Running && one_off::is_requested(desired, container)
        }
        None => false,
    };
    let tasks = observed.children.containers.iter().filter(|container| is_needed(container));
    tasks.map(|container| Object::from_typed(&**container)).collect()
}
