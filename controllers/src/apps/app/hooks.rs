//! Runs an app's hooks: commands from `spec.hooks` that run at events such as before a backup or after a restore. Hooks
//! run one at a time, each as a job (a container that runs once) with the settings of one of the app's services.
//!
//! The journal, a file in the app's directory, records the hook that is due and the result of the last hook. Once the
//! result is recorded, the job is deleted like every Container that the app does not declare.

use hearth_engine::Store;
use hearth_engine::controller::{Desired, Plan, Wait};
use hearth_kinds::app::{Hook, HookEvent, HookResult};
use hearth_kinds::container::{ContainerType, EnvVar, HealthCheck, NetworkLink, Restart};
use hearth_kinds::{App, Container, ContainerSpec, Power};
use hearth_meta::{APP_CAPABILITIES, Reason, Summary, Text, text};

use super::children::Child;
use super::databases::list_containers;
use super::observe::AppObservation;
use super::plan::{apply_changed, plan_source};
use super::step::AppStep;
use super::update::is_suspended;
use super::update::journal::Journal;
use crate::support::typed::ResourceExt;

/// The environment variable that identifies the occasion: the backup, restore or update that a hook's job runs for.
const OCCASION: &str = "HEARTH_HOOK_FOR";

/// Plans the hook that is due after a restore or a rollback, or that a backup waits for.
pub(super) fn plan_due(desired: &Desired<App>, observed: &AppObservation) -> Option<Plan<AppStep>> {
    let of_backup = observed.preparing_for.clone().map(|occasion| (HookEvent::BeforeBackup, occasion));
    let mut due = observed.updates.journal.due_hook.clone().into_iter().chain(of_backup);
    due.find_map(|(on, occasion)| plan(desired, observed, on, &occasion))
}

/// Plans one hook. Returns `None` once its result is recorded, and while a hook that can be postponed waits for the app
/// to start.
pub(super) fn plan(
    desired: &Desired<App>,
    observed: &AppObservation,
    on: HookEvent,
    occasion: &str,
) -> Option<Plan<AppStep>> {
    let (journal, children) = (&observed.updates.journal, &observed.children);
    // An app that has never had containers has no journal in which to record the result.
    journal.current.as_ref()?;
    if journal.last_hook.as_ref().is_some_and(|last| last.on == on && last.occasion == occasion) {
        return None;
    }
    let save = |failure: Option<Text>, skipped: bool| {
        let last_hook = Some(HookResult { on, occasion: occasion.to_owned(), failure, skipped });
        let due_hook = journal.due_hook.clone().filter(|(due, _)| *due != on);
        Plan::steps(vec![AppStep::RecordHook(Box::new(Journal { last_hook, due_hook, ..journal.clone() }))])
    };
    let record = |failure: Option<Text>| save(failure, false);
    // A broken app must block neither a backup nor the update that may fix it, so their hooks are skipped. That happens
    // only once the app's state has settled.
    let skip = || {
        let is_settled = plan_source(observed).steps.is_empty()
            && !children.any_container_in_progress()
            && !is_suspended(children)
            && !["Database", "Route"].into_iter().flat_map(|kind| children.of_kind(kind)).any(is_starting);
        (is_settled && matches!(on, HookEvent::BeforeBackup | HookEvent::BeforeUpdate))
            .then(|| save(None, true))
    };
    let (rendering, hook) =
        (observed.rendering()?, desired.object.spec.hooks.iter().find(|hook| hook.on == on)?);
    let Some(service) = children.container(&rendering.container_name(&hook.service)) else {
        if rendering.services().iter().any(|service| service.name == hook.service) {
            return skip();
        }
        let failure = text!(HookServiceUnknown, "the app has no service {service}", service = hook.service);
        return Some(record(Some(failure)));
    };
    // The `@` keeps this name from colliding with a compose service.
    let name = rendering.container_name(&format!("{}-@hook", hook.service));
    let (job, serving) = (children.container(&name), plan_source(observed));
    let is_ready =
        service.summary() == Some(Summary::Ready) && serving.steps.is_empty() && serving.wait.is_none();
    // The job would inherit the permissions of the service's Container. If some of them were revoked, a non-admin user
    // may since have written the hook, so it must not run with them.
    let has_revoked = super::grants::has_revoked(&service.spec, &desired.object.spec);
    if desired.object.spec.state == Power::Stopped
        || observed.repair.holds_app()
        || has_revoked
        || job.is_none() && !is_ready
    {
        return skip();
    }
    let steps = apply_changed(
        &[rendering.child(Container::new(&name, job_spec(service, hook, occasion)), None)],
        children,
    );
    let Some(job) = job.filter(|_| steps.is_empty()) else { return Some(Plan::steps(steps)) };
    Some(match job.current_status().filter(|_| !job.is_terminating()) {
        Some(status) if status.completed_at.is_some() => record(None),
        Some(status) if matches!(status.common.summary, Some(Summary::Failed | Summary::NeedsYou)) => {
            record(Some(status.common.message.clone().unwrap_or_default()))
        }
        _ => Plan::wait(
            Wait::new(Reason::Applying, text!(RunningHook, "Running hook {hook}", hook = name_of(on)))
                .on(vec![job.reference()]),
        ),
    })
}

fn is_starting(child: &Child) -> bool {
    matches!(child.summary(), None | Some(Summary::Progressing))
}

pub(super) fn job_spec(service: &Container, hook: &Hook, occasion: &str) -> ContainerSpec {
    derive_job(service, &hook.command, hook.user.as_ref(), occasion)
}

/// Derives a job from a service, without anything that only one container can have or that needs an approval.
pub(super) fn derive_job(
    service: &Container,
    command: &[String],
    user: Option<&String>,
    occasion: &str,
) -> ContainerSpec {
    let service = service.spec.clone();
    // This variable gives each occasion a different spec, so the job runs again.
    let occasion_variable =
        EnvVar { name: OCCASION.into(), value: Some(occasion.to_owned()), value_from: None };
    let link = |link: NetworkLink| NetworkLink { aliases: Vec::new(), address: None, ..link };
    ContainerSpec {
        image: service.image,
        entrypoint: Some(command.iter().take(1).cloned().collect()),
        command: Some(command.iter().skip(1).cloned().collect()),
        working_dir: service.working_dir,
        user: user.cloned().or(service.user),
        env: service.env.into_iter().chain([occasion_variable]).collect(),
        mounts: service.mounts,
        folders: service.folders,
        tmpfs: service.tmpfs,
        files: service.files,
        networks: service.networks.into_iter().map(link).collect(),
        network_of: service.network_of,
        capabilities: service
            .capabilities
            .into_iter()
            .filter(|name| APP_CAPABILITIES.contains(&name.as_str()))
            .collect(),
        resources: service.resources,
        health: Some(HealthCheck::disabled()),
        r#type: ContainerType::Job,
        restart: Restart::Never,
        health_deadline_seconds: service.health_deadline_seconds,
        ..ContainerSpec::default()
    }
}

/// Whether the hook's job for this occasion exists.
pub(crate) fn has_job(store: &Store, app: &App, occasion: &str) -> bool {
    list_containers(store, app.uid()).iter().any(|container| runs_for(container, occasion))
}

pub(super) fn runs_for(job: &Container, occasion: &str) -> bool {
    job.spec
        .env
        .iter()
        .any(|variable| variable.name == OCCASION && variable.value.as_deref() == Some(occasion))
}

pub(super) fn name_of(on: HookEvent) -> String {
    serde_json::json!(on).as_str().unwrap_or_default().to_owned()
}

/// Returns a message for users if the hook has failed.
pub(crate) fn describe_failure(result: &HookResult) -> Option<Text> {
    Some(text!(
        HookFailed,
        "Hook {hook} failed: {failure}",
        hook = name_of(result.on),
        failure = result.failure.as_ref()?
    ))
}
