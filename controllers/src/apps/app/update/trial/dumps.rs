//! Dumps an app's shared databases for a trial while the app keeps running.
//!
//! Each dump goes into a temporary Volume, because the app would load a dump from its own directory at its next start.
//! The copy gets that Volume's content as the database's directory, and loads it into a database of its own.

use hearth_engine::Object;
use hearth_engine::controller::{Desired, Plan, Wait};
use hearth_kinds::app::TrialPhase;
use hearth_kinds::container::NetworkLink;
use hearth_kinds::{App, Container, ContainerSpec, DataPolicy, Power, Volume, VolumeSpec};
use hearth_meta::labels::{SERVICE, TRIAL_OF};
use hearth_meta::{Reason, Summary, text};

use super::{CREATION_LIMIT, PREPARATION_LIMIT, after, is_in_phase};
use crate::apps::app::databases::{
    TRIAL_SCRIPT_NAME, database_directory, describe_exit, is_job, is_trial_dump, service_name,
};
use crate::apps::app::observe::AppObservation;
use crate::apps::app::plan::{apply_changed, plan_source};
use crate::apps::app::update::journal::Transaction;
use crate::apps::app::update::stages::{Work, steps, while_serving};
use crate::support::typed::ResourceExt;

/// Runs after the functions of `databases.sh`, and leaves the database's comment alone.
const SCRIPT: &str = "connect 60; require_data; dump || exit 12; mv dump.new dump.sql";

/// Returns the origin's directory from which a copy gets the data directory `path`.
pub(super) fn source_path(path: &str) -> String {
    path.strip_suffix("@dump").map_or_else(|| path.to_owned(), |database| format!("{database}@trial"))
}

pub(super) fn is_dump(volume: &Volume) -> bool {
    volume.metadata.labels.as_ref().is_some_and(|all| all.contains_key(TRIAL_OF))
}

/// Whether the trial is at its first copy. Later copies get the same dumps.
fn is_first_run(transaction: &Transaction) -> bool {
    is_in_phase(transaction, TrialPhase::NewVersion) && !transaction.is_second_attempt
}

/// Returns the dump jobs that must not be deleted yet, although the app does not declare them.
pub(in crate::apps::app) fn needed_jobs(observed: &AppObservation) -> Vec<Object> {
    let updates = &observed.updates;
    let is_dumping = updates.journal.is_trying()
        && updates.journal.transaction.as_ref().is_some_and(is_first_run)
        && updates.trial.current.is_none();
    let jobs = observed.children.containers.iter().filter(|it| is_dumping && is_trial_dump(it));
    jobs.map(|job| Object::from_typed(&Container::clone(job))).collect()
}

/// Runs the dump jobs. Afterwards they are deleted, like every Container that the app does not declare.
pub(super) fn run(transaction: &Transaction, desired: &Desired<App>, observed: &AppObservation) -> Work {
    let (Some(rendering), children) = (observed.rendering(), &observed.children) else { return Work::Done };
    if !is_first_run(transaction) {
        return Work::Done;
    }
    for request in rendering.app().spec.databases.iter().filter(|request| request.engine.is_shared()) {
        let (service, path) = (service_name(request), source_path(&database_directory(request)));
        // The `@` keeps this name from colliding with a compose service.
        let name = rendering.container_name(&format!("{service}@trial"));
        let is_own =
            |it: &&Container| it.metadata.labels.as_ref().is_some_and(|all| all.contains_key(SERVICE));
        let prepared = children.container(&rendering.container_name(&service)).filter(|it| is_job(it));
        // No container of a stopped app may run.
        let Some(prepared) = prepared.filter(is_own).filter(|_| desired.object.spec.state == Power::Running)
        else {
            let serving = plan_source(observed);
            if serving.steps.is_empty() {
                return Work::Failed(text!(TrialDatabaseUnavailable, "the app's database is not available"));
            }
            return Work::Pending(serving);
        };
        let spec = VolumeSpec {
            instance: desired.uid().to_owned(),
            path: path.clone(),
            data_policy: DataPolicy::Delete,
            ..VolumeSpec::default()
        };
        let mut volume = rendering.child(Volume::new(&rendering.volume_name(&path), spec), None);
        volume.metadata.labels.get_or_insert_default().insert(TRIAL_OF.to_owned(), desired.uid().to_owned());
        // The job is applied before the Volume, because its user decides how a new data directory is created.
        let job = rendering.child(Container::new(&name, job_spec(prepared, volume.name())), None);
        let changes = apply_changed(&[job, volume], children);
        let Some(job) = children.container(&name).filter(|_| changes.is_empty()) else {
            return steps(changes);
        };
        let status = job.current_status().filter(|_| !job.is_terminating());
        if status.is_some_and(|status| status.completed_at.is_some()) {
            continue;
        }
        let is_running = status.is_some_and(|status| status.state.as_deref() == Some("running"));
        let created = job.metadata.creation_timestamp.as_ref().map_or(desired.now, |time| time.0);
        let limit = if is_running { PREPARATION_LIMIT } else { CREATION_LIMIT };
        let deadline = after(desired.counted_from(created), limit);
        if desired.now >= deadline || matches!(job.summary(), Some(Summary::Failed | Summary::NeedsYou)) {
            let cause = status.and_then(|status| describe_exit(status.exit_code?));
            return Work::Failed(
                cause.unwrap_or_else(|| {
                    text!(TrialDatabaseNotDumped, "the app's database could not be dumped")
                }),
            );
        }
        let wait = Wait::new(Reason::Applying, text!(DumpingForTrial, "Dumping the database for a trial"));
        return while_serving(Plan::wait(wait.on(vec![job.reference()]).until(deadline)), observed);
    }
    Work::Done
}

/// Derives the dump job from the job that prepares the database, by replacing its script and its directory.
fn job_spec(prepared: &Container, volume: &str) -> ContainerSpec {
    let mut spec = prepared.spec.clone();
    spec.mounts.iter_mut().for_each(|mount| volume.clone_into(&mut mount.volume));
    let words = |words: &[&str]| Some(Vec::from_iter(words.iter().map(|word| (*word).to_owned())));
    let link = |link: &NetworkLink| NetworkLink { aliases: Vec::new(), address: None, ..link.clone() };
    ContainerSpec {
        entrypoint: words(&["sh", "-c", include_str!("../../databases.sh"), TRIAL_SCRIPT_NAME]),
        command: words(&["eval", SCRIPT]),
        networks: spec.networks.iter().map(link).collect(),
        power: Power::Running,
        ..spec
    }
}
