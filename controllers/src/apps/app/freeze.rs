//! Plans what the App controller does while a backup freezes an app, which pauses its containers instead of stopping
//! them. The agent (Hearth's privileged host process) does the freezing itself.
//!
//! The controller postpones updates and hooks (the app's own commands for events such as a restore). It also runs one
//! dump job for each database that the app has on a shared server, so that the backup includes that database.

use hearth_engine::controller::{Desired, Plan, Wait};
use hearth_kinds::container::{EnvVar, NetworkLink};
use hearth_kinds::{App, Container, ContainerSpec};
use hearth_meta::{Reason, labels, text};

use super::observe::AppObservation;
use super::plan::{apply_changed, plan_source};
use super::step::AppStep;
use super::{databases, hooks, update};
use crate::support::typed::ResourceExt;

/// The environment variable in which a dump job gets the UID of its Backup.
const BACKUP: &str = "HEARTH_DUMP_FOR";

/// Returns the plan for an app that a backup is freezing. Returns `None` if the controller can plan as usual, because
/// that would not disturb the backup. After the backup, the usual plan deletes the dump jobs.
pub(super) fn plan(desired: &Desired<App>, observed: &AppObservation) -> Option<Plan<AppStep>> {
    let journal = &observed.updates.journal;
    let backup =
        observed.freezing_for.as_ref().filter(|_| !journal.has_transaction() || journal.is_trying())?;
    let (rendering, children) = (observed.rendering()?, &observed.children);
    let prepared = children.containers.iter().filter(|it| databases::is_job(it) && !databases::is_save(it));
    let jobs = Vec::from_iter(prepared.filter_map(|job| {
        let service = job.metadata.labels.as_ref()?.get(labels::SERVICE)?;
        // The `@` keeps this name from colliding with a compose service.
        let name = rendering.container_name(&format!("{service}-@dump"));
        Some(rendering.child(Container::new(&name, job_spec(job, backup)), None))
    }));
    let has_begun = jobs.iter().any(|job| children.container(job.name()).is_some());
    let must_postpone =
        update::plan(desired, observed).is_some() || hooks::plan_due(desired, observed).is_some();
    if !must_postpone && !has_begun && (jobs.is_empty() || !plan_source(observed).steps.is_empty()) {
        return None;
    }
    let steps = apply_changed(&jobs, children);
    let wait = Wait::new(Reason::Applying, text!(CopyingForBackup, "Copying the app's data for a backup"));
    Some(if steps.is_empty() { Plan::wait(wait) } else { Plan::steps(steps) })
}

/// Derives the dump job from the job that prepares the database, by replacing its script.
fn job_spec(prepared: &Container, backup: &str) -> ContainerSpec {
    let spec = prepared.spec.clone();
    let words = |words: &[&str]| Some(Vec::from_iter(words.iter().map(|word| (*word).to_owned())));
    let backup_variable = EnvVar { name: BACKUP.into(), value: Some(backup.to_owned()), value_from: None };
    let link = |link: &NetworkLink| NetworkLink { aliases: Vec::new(), address: None, ..link.clone() };
    ContainerSpec {
        entrypoint: words(&["sh", "-c", include_str!("databases.sh"), "hearth-frozen-dump"]),
        command: words(&["eval", include_str!("frozen_dump.sh")]),
        env: spec.env.iter().cloned().chain([backup_variable]).collect(),
        networks: spec.networks.iter().map(link).collect(),
        ..spec
    }
}

/// The name of the database that this container dumps for the Backup with this UID.
pub(crate) fn find_dumped_database<'a>(container: &'a Container, backup: &str) -> Option<&'a str> {
    let variable = |name: &str| container.spec.env.iter().find(|it| it.name == name)?.value.as_deref();
    let is_service = container.metadata.labels.as_ref().is_some_and(|all| all.contains_key(labels::SERVICE));
    variable("HOST")
        .filter(|_| !is_service && !container.is_terminating() && variable(BACKUP) == Some(backup))
}
