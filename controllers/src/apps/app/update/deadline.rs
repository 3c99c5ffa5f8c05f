//! Predicts when an app's update fails if its new version doesn't become ready, for the App's status.
//!
//! [`super::health`] makes the decision. Its deadlines move with the present time while a container is starting, so this
//! module reports that container's own deadline instead.

use hearth_kinds::container::{ContainerType, DependencyCondition};
use hearth_kinds::{Container, Power};
use hearth_meta::{SignedDuration, Timestamp};

use super::health::{failing_deadline, is_suspended, is_working, latest_failure};
use super::machine::Stage;
use crate::apps::app::children::Children;
use crate::apps::app::observe::AppObservation;
use crate::support::typed::ResourceExt;

/// Returns `None` unless a version is starting and its time is running.
pub(super) fn find(observed: &AppObservation) -> Option<Timestamp> {
    let (updates, children) = (&observed.updates, &observed.children);
    let transaction = updates.journal.transaction.as_ref().filter(|it| it.stage == Stage::Starting)?;
    let (target, since) = (observed.render(updates.target.as_ref()?), updates.notes.since);
    if target.app().spec.state != Power::Running || is_suspended(children) {
        return None;
    }
    // A service that was failing before the update cannot fail it.
    let ignored = Vec::from_iter(transaction.failing_before.iter().map(|name| target.container_name(name)));
    let checked = children.containers.iter().filter(|it| ignored.iter().all(|name| name != it.name()));
    let own = checked.filter_map(|container| own_deadline(container, children, since));
    // A failing service gets more time for as long as another one migrates its data.
    let is_migrating = children.containers.iter().any(|it| {
        it.spec.r#type != ContainerType::Job
            && it.spec.migration_deadline_seconds.is_some()
            && it.status.as_ref().is_some_and(is_working)
    });
    let failing = failing_deadline(transaction, &target, children, since).filter(|_| !is_migrating);
    let deadline =
        own.chain(failing).min().unwrap_or_else(|| latest_failure(transaction, &target, children, since));
    // The stored form has no fractions of a second.
    Timestamp::from_second(deadline.as_second()).ok()
}

/// Returns the deadline of a container that is starting, or of a running job that a service waits for.
fn own_deadline(container: &Container, children: &Children, since: Timestamp) -> Option<Timestamp> {
    let status = container.status.as_ref().filter(|status| is_working(status))?;
    let seconds = if container.spec.r#type == ContainerType::Job {
        let mut dependencies = children.containers.iter().flat_map(|other| &other.spec.depends_on);
        dependencies
            .find(|it| it.container == container.name() && it.condition != DependencyCondition::Started)?;
        container.spec.job_deadline_seconds()
    } else {
        container.spec.start_deadline_seconds()
    };
    let started_at = status.started_at.as_ref().map_or(since, |time| time.0.max(since));
    // A container in a crash loop gets no new deadline after each restart.
    let is_steady = status.restarts.unwrap_or_default() == 0
        || started_at.duration_since(since).as_secs() <= container.spec.health_deadline_seconds;
    started_at.checked_add(SignedDuration::from_secs(seconds)).ok().filter(|_| is_steady)
}
