//! Provides the managed databases that an app requests in `spec.databases`, by adding a compose service for each.
//!
//! For Valkey, that service is the server itself. The other engines run on a server that several apps share, outside
//! the app's directories. For those, the service is a job (a container that runs once), which the app's other services
//! wait for.
//!
//! Before the app's data is copied or replaced, the job dumps the database into a data directory of the app. Afterwards
//! the job is recreated, and loads the dump if a restore has replaced it. So snapshots, rollbacks, backups and major
//! version upgrades only have to handle files. The job never empties a database that it could not dump, unless a user
//! has agreed to that for one restore or rollback.

use std::time::Duration;

use hearth_charts::admit::{
    AdmittedApp, DataMount, Dependency, EnvVar, Health, RestartPolicy, Service, ServiceCondition, ValuePart,
};
use hearth_engine::controller::{Plan, Wait};
use hearth_engine::{Object, Store};
use hearth_kinds::container::ContainerType;
use hearth_kinds::{App, Container, ContainerSpec, DataPolicy, Database, DatabaseSpec, Power};
use hearth_meta::database::DatabaseRequest;
use hearth_meta::{Problem, Reason, Summary, Text, labels, text};

use super::children::Children;
use super::image_pins::image_pins;
use super::observe::AppObservation;
use super::plan::apply_changed;
use super::render::Rendering;
use super::step::{AppStep, apply_one, delete};
use super::stop::stop_container;
use crate::support::typed::ResourceExt;

/// The name (`$0`) under which the job runs `databases.sh`. It also identifies a Container as such a job.
const SCRIPT_NAME: &str = "hearth-database";
/// The name under which the job runs that dumps a database for the trial of an update.
pub(super) const TRIAL_SCRIPT_NAME: &str = "hearth-trial-dump";
/// The script argument that requests a dump.
const SAVE: &str = "save";
/// The script argument that allows discarding a database that cannot be dumped.
const DISCARD: &str = "discard";
/// The script's exit code for a failed dump.
const DUMP_FAILED: i64 = 12;
/// Valkey does not escape the arguments that it turns into settings, so the password is written in hexadecimal.
const START_VALKEY: &str = r#"password=$(printf %s "$REDISCLI_AUTH" | od -An -v -tx1 | tr -d '\n' | sed 's/ /\\x/g')
exec valkey-server - --dir /data --appendonly yes <<END
requirepass "$password"
END"#;

/// The data directory of a database.
pub fn database_directory(request: &DatabaseRequest) -> String {
    format!("{}@{}", request.name, if request.engine.is_shared() { "dump" } else { "valkey" })
}

/// Returns the name of the database's service. A shared database's job must not take the server's hostname.
pub(super) fn service_name(request: &DatabaseRequest) -> String {
    if request.engine.is_shared() { format!("{}-data", request.name) } else { request.name.clone() }
}

/// Adds a service for each database, replacing any compose service of the same name, and makes all other services
/// depend on the databases.
pub(super) fn add_services(app: &App, admitted: &mut AdmittedApp) -> Result<(), Vec<Problem>> {
    let (requests, mut problems) = (&app.spec.databases, hearth_kinds::app::check_databases(&app.spec));
    for (index, request) in requests.iter().enumerate() {
        let name = service_name(request);
        let is_taken = admitted.main_service.as_ref() == Some(&request.name)
            || request.engine.is_shared() && admitted.services.iter().any(|service| service.name == name);
        let message = text!(
            DatabaseNameConflicts,
            "is in conflict with the main service or with the service {name}; choose another name"
        );
        problems.extend(is_taken.then(|| Problem::new(format!("spec.databases[{index}].name"), message)));
    }
    if !problems.is_empty() {
        return Err(problems);
    }
    let is_database = |name: &str| requests.iter().any(|request| request.name == name);
    admitted.services.retain(|service| !is_database(&service.name));
    for service in &mut admitted.services {
        service.depends_on.retain(|dependency| !is_database(&dependency.service));
        service.depends_on.extend(requests.iter().map(|request| Dependency {
            service: service_name(request),
            condition: if request.engine.is_shared() {
                ServiceCondition::Completed
            } else {
                ServiceCondition::Healthy
            },
            required: true,
            restart: false,
        }));
    }
    let uid = app.metadata.uid.as_deref().unwrap_or_default();
    admitted.services.extend(requests.iter().map(|request| service(request, uid)));
    admitted.services.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(())
}

fn service(request: &DatabaseRequest, app_uid: &str) -> Service {
    let words = |words: &[&str]| Some(words.iter().map(|word| (*word).to_owned()).collect());
    let variable = |name: &str, part| EnvVar { name: name.to_owned(), parts: vec![part] };
    let password = ValuePart::Secret(request.password_variable());
    let mount = |target: &str| {
        vec![DataMount { source: database_directory(request), target: target.into(), read_only: false }]
    };
    let base = Service {
        name: service_name(request),
        image: request.engine.image(request.version),
        ..Service::default()
    };
    if request.engine.is_shared() {
        return Service {
            entrypoint: words(&["sh", "-c", include_str!("databases.sh"), SCRIPT_NAME]),
            command: words(&["prepare"]),
            environment: vec![
                variable("ACCOUNT", ValuePart::Text(request.account(app_uid))),
                variable("ENGINE", ValuePart::Text(request.engine.to_string())),
                variable("HOST", ValuePart::Text(request.name.clone())),
                variable("PASSWORD", password),
            ],
            user: Some("0:0".into()),
            health: Some(Health::Disabled),
            mounts: mount("/database"),
            stop_grace: Some(Duration::ZERO),
            job: true,
            restart: RestartPolicy::Never,
            ..base
        };
    }
    Service {
        entrypoint: words(&["sh", "-c", START_VALKEY]),
        environment: vec![variable("REDISCLI_AUTH", password)],
        user: Some("999:999".into()),
        health: Some(Health::Check {
            test: words(&["CMD-SHELL", "valkey-cli ping | grep -q PONG"]),
            interval: Some(Duration::from_secs(15)),
            timeout: None,
            start_period: Some(Duration::from_mins(2)),
            start_interval: None,
            retries: None,
        }),
        mounts: mount("/data"),
        stop_grace: Some(Duration::from_mins(1)),
        ..base
    }
}

/// The Database objects of an app.
pub(super) fn declared(rendering: &Rendering<'_>) -> Vec<Object> {
    let app = rendering.app();
    let database = |request: &DatabaseRequest| {
        let password = super::service::secret(app, &request.password_variable());
        let spec = DatabaseSpec {
            engine: request.engine,
            version: request.version,
            account: request.account(rendering.desired.uid()),
            password,
            network: rendering.desired.name().to_owned(),
            host: request.name.clone(),
            container: (!request.engine.is_shared()).then(|| rendering.container_name(&request.name)),
            state: Power::Running,
            // As with a Volume, only deleting the App may delete data.
            data_policy: DataPolicy::Retain,
        };
        let name = rendering.container_name(&format!(
            "{}-{}",
            request.name,
            request.engine.server_name(request.version)
        ));
        rendering.child(Database::new(&name, spec), None)
    };
    app.spec.databases.iter().map(database).collect()
}

/// Plans the steps that must precede applying the declared `containers`. Returns `None` if there are none.
pub(super) fn plan(
    rendering: &Rendering<'_>,
    children: &Children,
    containers: &[Object],
) -> Option<Plan<AppStep>> {
    let databases = declared(rendering);
    let is_declared = |name: &str| databases.iter().any(|database| database.name() == name);
    // Otherwise a service could mistake a finished dump for the job that it depends on.
    let saves = children.containers.iter().filter(|it| is_save(it) && !it.is_terminating());
    let mut steps = Vec::from_iter(saves.map(|save| delete("Container", &save.metadata)));
    steps.extend(apply_changed(&databases, children));
    for unused in children.databases.iter().filter(|it| !is_declared(it.name()) && !it.is_terminating()) {
        let spec = DatabaseSpec { state: Power::Stopped, ..unused.spec.clone() };
        if !spec.engine.is_shared() {
            steps.push(delete("Database", &unused.metadata));
        } else if spec != unused.spec {
            steps.push(apply_one(&Database { spec, ..Database::clone(unused) }));
        }
    }
    if !steps.is_empty() {
        return Some(Plan::steps(steps));
    }
    if let Some(save) = children.containers.iter().find(|it| is_save(it)) {
        return Some(Plan::wait(
            Wait::new(Reason::Applying, text!(RemovingFinishedJob, "Removing a completed job"))
                .on(vec![save.reference()]),
        ));
    }
    // Services that are already running don't wait for the database server.
    let jobs = rendering.app().spec.databases.iter().filter(|it| it.engine.is_shared());
    let jobs = Vec::from_iter(jobs.map(|request| rendering.container_name(&service_name(request))));
    let jobs =
        Vec::from_iter(containers.iter().filter(|it| jobs.iter().any(|job| job == it.name())).cloned());
    let is_due = rendering.app().spec.state == Power::Running && !children.are_applied(&jobs);
    let unready = children.databases.iter().filter(|it| {
        is_declared(it.name()) && it.spec.engine.is_shared() && it.summary() != Some(Summary::Ready)
    });
    let unready = Vec::from_iter(unready.map(|database| database.reference()));
    (is_due && !unready.is_empty()).then(|| {
        Plan::wait(
            Wait::new(Reason::DependencyNotReady, text!(DatabaseAwaited, "Waiting for the database"))
                .on(unready),
        )
    })
}

/// Returns one message for each service with data that a managed database would replace, so that the app would start
/// empty.
pub(super) fn abandoned_data(rendering: &Rendering<'_>, children: &Children) -> impl Iterator<Item = Text> {
    let has_data = |request: &&DatabaseRequest| {
        let stored = children.container(&rendering.container_name(&request.name));
        request.engine.is_shared() && stored.is_some_and(|container| !container.spec.mounts.is_empty())
    };
    rendering.app().spec.databases.iter().filter(has_data).map(|DatabaseRequest { name, .. }| {
        text!(DatabaseWouldStartEmpty, "spec.databases: {name} would replace service {name}, which has data, with an empty database; keep the \
             service, or remove it, apply the change and then add the database")
    })
}

/// Whether the container is a shared database's job, either to load or to dump.
pub(crate) fn is_job(container: &Container) -> bool {
    let spec = &container.spec;
    spec.r#type == ContainerType::Job && spec.entrypoint.iter().flatten().any(|word| word == SCRIPT_NAME)
}

/// Whether the container is a shared database's dump job. No service can pose as one, since all services have the
/// service label.
pub(crate) fn is_save(container: &Container) -> bool {
    is_job(container)
        && container.metadata.labels.as_ref().is_none_or(|all| !all.contains_key(labels::SERVICE))
}

/// Whether the container dumps a shared database for the trial of an update, which changes none of the app's data.
pub(crate) fn is_trial_dump(container: &Container) -> bool {
    container.spec.entrypoint.iter().flatten().any(|word| word == TRIAL_SCRIPT_NAME)
        && container.metadata.labels.as_ref().is_none_or(|all| !all.contains_key(labels::SERVICE))
}

/// What may happen to a database that cannot be dumped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unsaved {
    Keep,
    /// A user has agreed to lose its data.
    Discard,
}

/// Dumps the shared databases, once the services have stopped. Returns `None` when each dump has succeeded or failed.
pub(super) fn plan_save(children: &Children, unsaved: Unsaved) -> Option<Plan<AppStep>> {
    let lacks_agreement = |job: &Container| {
        unsaved == Unsaved::Discard && job.spec.command.iter().flatten().all(|word| word != DISCARD)
    };
    let (mut steps, mut running) = (Vec::new(), Vec::new());
    for job in children.containers.iter().filter(|it| is_job(it)) {
        let status = job.current_status().filter(|_| !job.is_terminating());
        match status.map(|status| (status.common.summary, status.common.reason)) {
            _ if job.is_terminating() => running.push(job.reference()),
            _ if !is_save(job) || lacks_agreement(job) => steps.push(apply_one(&as_save(job, unsaved))),
            Some((Some(Summary::Ready), _)) => {}
            // The container is kept for its log.
            Some((_, Some(Reason::JobFailed))) if !super::hold::is_running(job) => {}
            Some((Some(Summary::Failed | Summary::NeedsYou | Summary::Waiting), _))
                if !children.is_container_in_progress(job.name()) =>
            {
                // It must not start later, while the data is replaced.
                steps.extend(stop_container(job));
                running.push(job.reference());
            }
            _ => running.push(job.reference()),
        }
    }
    match (steps.is_empty(), running.is_empty()) {
        (false, _) => Some(Plan::steps(steps)),
        (true, false) => Some(Plan::wait(
            Wait::new(Reason::Applying, text!(SavingDatabase, "Dumping the database")).on(running),
        )),
        (true, true) => None,
    }
}

/// Like [`plan_save`], for a copy that is worthless without the dump. Between the end of one dump and the return of its
/// server, a database has data but no job.
pub(super) fn plan_dump(observed: &AppObservation) -> Option<Plan<AppStep>> {
    let steps =
        Vec::from_iter(list_missing_jobs(observed).iter().map(|job| apply_one(&as_save(job, Unsaved::Keep))));
    if steps.is_empty() { plan_save(&observed.children, Unsaved::Keep) } else { Some(Plan::steps(steps)) }
}

fn list_missing_jobs(observed: &AppObservation) -> Vec<Container> {
    let (children, Some(rendering)) = (&observed.children, observed.rendering()) else { return Vec::new() };
    let has_data = |request: &DatabaseRequest| {
        let volume = children.volume(&rendering.volume_name(&database_directory(request)));
        volume.is_some_and(|volume| volume.status.as_ref().is_some_and(|status| status.made_at.is_some()))
    };
    let shared = rendering.app().spec.databases.iter().filter(|it| it.engine.is_shared() && has_data(it));
    let mut names = Vec::from_iter(shared.map(|request| rendering.container_name(&service_name(request))));
    names.retain(|name| children.container(name).is_none());
    let pins = image_pins(&rendering, children).ok().filter(|_| !names.is_empty());
    let declared = pins.into_iter().flat_map(|pins| rendering.containers(&pins));
    declared
        .filter(|it| names.iter().any(|name| name == it.name()))
        .filter_map(|it| it.typed().ok())
        .collect()
}

fn as_save(job: &Container, unsaved: Unsaved) -> Container {
    let mut metadata = job.metadata.clone();
    metadata.labels.iter_mut().for_each(|all| drop(all.remove(labels::SERVICE)));
    let words = [SAVE].into_iter().chain((unsaved == Unsaved::Discard).then_some(DISCARD));
    let spec = ContainerSpec {
        command: Some(words.map(str::to_owned).collect()),
        power: Power::Running,
        ..job.spec.clone()
    };
    Container { metadata, spec, status: None }
}

/// Why a job has not dumped its database.
pub(crate) fn find_save_failure<'a>(containers: impl IntoIterator<Item = &'a Container>) -> Option<Text> {
    let is_saved =
        |job: &Container| is_save(job) && job.current_status().is_some_and(|it| it.completed_at.is_some());
    let job = containers.into_iter().find(|job| is_job(job) && !is_saved(job))?;
    let cause = job.status.as_ref().and_then(|status| describe_exit(status.exit_code?));
    Some(text!(
        DatabaseNotSaved,
        "Could not dump the app's database: {cause}",
        cause = cause.unwrap_or(text!(JobCouldNotRun, "the job could not run"))
    ))
}

/// Like [`find_save_failure`], for the stopped App with this UID.
pub(crate) fn find_unsaved(store: &Store, instance: &str) -> Option<Text> {
    find_save_failure(&list_containers(store, instance))
}

pub(crate) fn list_containers(store: &Store, instance: &str) -> Vec<Container> {
    let dependents = store.dependents(instance);
    dependents.iter().filter(|it| it.is::<Container>()).filter_map(|it| it.typed().ok()).collect()
}

/// Fails a restore or a rollback early if the database job would refuse to complete it, so that the app can keep
/// running unchanged. After other failures there is no data, or the job dumps it before it loads.
///
/// # Errors
/// What a user can do.
pub(crate) fn check_replaceable<'a>(containers: impl IntoIterator<Item = &'a Container>) -> Result<(), Text> {
    let is_refused = |job: &Container| {
        is_save(job)
            && job.spec.command.iter().flatten().all(|word| word != DISCARD)
            && job.current_status().is_some_and(|status| status.exit_code == Some(DUMP_FAILED))
    };
    if containers.into_iter().any(is_refused) {
        return Err(text!(
            DatabaseNotReplaced,
            "The app's database was not replaced because its current data could not be saved; free up disk space and try \
             again, or choose to discard that data (--discard-database)"
        ));
    }
    Ok(())
}

/// Explains an exit code of the script. The script's output may quote data, so it never appears in a status.
pub(crate) fn describe_exit(code: i64) -> Option<Text> {
    Some(match code {
        10 => text!(
            DatabaseServerSilent,
            "the database server is not responding; run `hearth get databaseservers` to see why"
        ),
        11 => {
            text!(
                DatabaseServerLostData,
                "the database server no longer has the app's data; restore the app from a backup"
            )
        }
        DUMP_FAILED => {
            text!(DumpNotWritten, "the dump could not be written; check the free disk space")
        }
        13 => text!(DumpRejected, "the database server rejected the dump"),
        14 => {
            text!(
                DatabaseMustBeReplaced,
                "it must be replaced, but its current data could not be saved; free up disk space and try again, or \
                 restore or roll back the app and choose to discard that data (--discard-database)"
            )
        }
        15 => text!(DumpCutShort, "the dump is truncated and was not loaded; restore an earlier backup"),
        _ => return None,
    })
}
