//! Tests the Container controller without Docker: how it compares a container with its spec, which actions it plans,
//! and which status it reports.
//!
//! The fixtures describe the web container of a photo app. `spec()` is its desired state, and `observed()` is a running
//! container that matches it. Each test changes one thing and checks the result.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use hearth_backends::containers::{
    BindMount, ContainerState, Health, ImageDefaults, ListedContainer, NetworkEndpoint, ObservedContainer,
};
use hearth_backends::images::ObservedImage;
use hearth_engine::controller::{Comparison, Desired, Outcome, Plan};
use hearth_kinds::container::{
    ContainerType, DependencyCondition, EnvVar, HealthCheck, ImagePin, LastExit, Mount, NetworkLink, Restart,
};
use hearth_kinds::{Container, ContainerSpec, ContainerStatus, Power};
use hearth_meta::{Reason, Summary, Text, Time, Timestamp, labels};

use super::crashes::CrashHistory;
use super::mounted_files::MountedFilesState;
use super::observe::{ContainerObservation, EnvValue, NetworkRef, UnmetDependency};
use super::plan::{ContainerAction, plan};
use super::{diff, status};
use crate::apps::completed_jobs::CompletedJob;
use crate::support::naming::Ownership;

mod limits;
mod slow_starts;
mod mounted_files;

const UID: &str = "uid-1";

/// Returns a spec with a plain variable (`TZ`), a secret variable (`PW`), one volume and one network.
pub(super) fn spec() -> ContainerSpec {
    ContainerSpec {
        image: ImagePin { image: "web".into(), digest: "sha256:d".into() },
        env: vec![
            EnvVar { name: "TZ".into(), value: Some("UTC".into()), value_from: None },
            EnvVar { name: "PW".into(), value: None, value_from: Some(Default::default()) },
        ],
        mounts: vec![Mount { volume: "data".into(), path: "/data".into(), read_only: false }],
        networks: vec![NetworkLink { name: "photos".into(), aliases: vec!["web".into()], address: None }],
        health_deadline_seconds: 60,
        ..ContainerSpec::default()
    }
}

/// Wraps a spec in a Container object, as the engine passes it to the controller.
pub(super) fn desired(spec: ContainerSpec) -> Desired<Container> {
    let mut container = Container::new("photos-web", spec);
    container.metadata.namespace = Some("household".into());
    container.metadata.uid = Some(UID.into());
    container.metadata.generation = Some(1);
    Desired::timeless(Arc::new(container))
}

/// Returns Docker's view of a container that matches `spec()`. The value of `PW` is already replaced by its hash.
fn running_container() -> ObservedContainer {
    let env = BTreeMap::from([("PATH".to_owned(), "/bin".to_owned())]);
    let image = ImageDefaults { command: vec!["serve".into()], env: env.clone(), ..ImageDefaults::default() };
    let labels = BTreeMap::from([
        (labels::OWNER_UID.to_owned(), UID.to_owned()),
        (labels::UID.to_owned(), UID.to_owned()),
    ]);
    ObservedContainer {
        id: "c1".into(),
        name: "hearth_household_photos-web".into(),
        image_id: "sha256:i".into(),
        command: image.command.clone(),
        entrypoint: Vec::new(),
        working_dir: String::new(),
        user: String::new(),
        env: env.into_iter().chain([("TZ".into(), "UTC".into()), ("PW".into(), "hash".into())]).collect(),
        mounts: vec![BindMount { host_path: "/d".into(), path: "/data".into(), read_only: false }],
        tmpfs: Vec::new(),
        read_only_root: false,
        networks: vec![NetworkEndpoint {
            name: "hearth_household_photos".into(),
            network_id: "n1".into(),
            aliases: vec!["web".into()],
            address: None,
            ip: "10.0.0.2".into(),
        }],
        host_network: false,
        network_of: None,
        health_check: None,
        restart: Some(Restart::UnlessStopped),
        stop_grace: Some(Duration::from_secs(10)),
        stop_signal: String::new(),
        memory_bytes: None,
        millicpus: None,
        runtime_options: Default::default(),
        devices: Vec::new(),
        capabilities: Vec::new(),
        drops_all_capabilities: true,
        no_new_privileges: true,
        ports: Vec::new(),
        labels,
        init: false,
        hostname: None,
        unmanaged_settings: Vec::new(),
        health_output: String::new(),
        state: ContainerState { status: "running".into(), running: true, ..ContainerState::default() },
        image,
    }
}

/// The observation of a healthy container that is in sync.
pub(super) fn observed() -> ContainerObservation {
    let container = running_container();
    let image = container.image.clone();
    ContainerObservation {
        grants: Default::default(),
        stack_owner: None,
        needs_new_hosts: false,
        name_servers: None,
        container: Some(container),
        ownership: Ownership::Current,
        baseline: None,
        image: Some(ObservedImage {
            id: "sha256:i".into(),
            digest: Some("sha256:d".into()),
            ..ObservedImage::default()
        }),
        image_reference: "example/web:1".into(),
        image_defaults: Some(image),
        env: BTreeMap::from([
            ("TZ".into(), Ok(EnvValue::Plain("UTC".into()))),
            ("PW".into(), Ok(EnvValue::Secret("hash".into()))),
        ]),
        volumes: BTreeMap::from([("data".into(), Ok("/d".into()))]),
        replaced_mounts: Vec::new(),
        files: Ok(MountedFilesState { paths: Some(Vec::new()), hash: String::new() }),
        has_leftover_files: false,
        initial_secrets: Vec::new(),
        outside_data: Default::default(),
        networks: BTreeMap::from([(
            "photos".into(),
            NetworkRef { backend_name: "hearth_household_photos".into(), id: Some("n1".into()) },
        )]),
        unmet_dependencies: Vec::new(),
        hidden_variables: ["PW".to_owned()].into(),
        renamed_containers: Vec::new(),
        user_problem: None,
        host: Default::default(),
        crashes: CrashHistory::default(),
        readiness: Default::default(),
        maintenance_grace: None,
        needs_hold: false,
        last_exit: None,
        last_run: None,
        recorded_completion: None,
    }
}

/// Returns the in-sync observation with one change applied to its container.
fn observed_with(change: impl FnOnce(&mut ObservedContainer)) -> ContainerObservation {
    let mut observed = observed();
    change(observed.container.as_mut().unwrap());
    observed
}

/// Returns the names of the fields in which the container differs from its spec.
fn differing_fields(desired: &Desired<Container>, observed: &ContainerObservation) -> Vec<String> {
    match diff::compare(desired, observed) {
        Comparison::Owned(differences) => {
            differences.into_iter().map(|difference| difference.field).collect()
        }
        other => panic!("{other:?}"),
    }
}

fn stop(id: &str) -> ContainerAction {
    ContainerAction::Stop { id: id.into(), grace: Duration::from_secs(10) }
}

fn first_step(desired: &Desired<Container>, observed: &ContainerObservation) -> Option<ContainerAction> {
    plan(desired, observed).steps.into_iter().next()
}

#[test]
fn container_in_sync_has_no_difference_and_no_step() {
    let desired = desired(spec());
    assert_eq!(diff::compare(&desired, &observed()), Comparison::Owned(Vec::new()));
    assert_eq!(plan(&desired, &observed()), Plan::nothing());
}

#[test]
fn changed_field_is_reported_and_container_is_recreated() {
    let check = |field: &str, change: fn(&mut ObservedContainer)| {
        let (desired, observed) = (desired(spec()), observed_with(change));
        assert_eq!(differing_fields(&desired, &observed), [field]);
        assert_eq!(first_step(&desired, &observed), Some(stop("c1")), "{field}");
    };
    check("spec.image", |observed| observed.image_id = "sha256:other".into());
    check("spec.command", |observed| observed.command = vec!["sh".into()]);
    check("spec.entrypoint", |observed| observed.entrypoint = vec!["sh".into()]);
    check("spec.user", |observed| observed.user = "0".into());
    check("spec.workingDir", |observed| observed.working_dir = "/tmp".into());
    check("spec.env[TZ]", |observed| drop(observed.env.insert("TZ".into(), "CET".into())));
    check("spec.env[PW]", |observed| drop(observed.env.insert("PW".into(), "another".into())));
    check("spec.env[EXTRA]", |observed| drop(observed.env.insert("EXTRA".into(), "1".into())));
    check("spec.env[PATH]", |observed| drop(observed.env.remove("PATH")));
    check("spec.mounts", |observed| observed.mounts[0].host_path = "/etc".into());
    check("spec.readOnlyRoot", |observed| observed.read_only_root = true);
    check("spec.restart", |observed| observed.restart = None);
    check("spec.stop.graceSeconds", |observed| observed.stop_grace = None);
    check("spec.stop.signal", |observed| observed.stop_signal = "SIGINT".into());
    check("spec.capabilities", |observed| observed.capabilities = vec!["NET_ADMIN".into()]);
    check("sandbox.dropsAllCapabilities", |observed| observed.drops_all_capabilities = false);
    check("sandbox.noNewPrivileges", |observed| observed.no_new_privileges = false);
    check("sandbox", |observed| observed.unmanaged_settings = vec!["privileged".into()]);
    check("spec.resources.memoryLimit", |observed| observed.memory_bytes = Some(1));
    check("spec.devices", |observed| observed.devices = vec!["/dev/mem".into()]);
    check("spec.runtimeOptions", |observed| observed.runtime_options.tty = true);
    check("spec.init", |observed| observed.init = true);
    check("spec.hostNetwork", |observed| observed.host_network = true);
    check("metadata.labels", |observed| drop(observed.labels.remove(labels::OWNER_UID)));
}

#[test]
fn revoked_grant_stops_a_container_that_waits_for_a_port() {
    let check = |revoked: fn(&mut ObservedContainer), expected: Option<ContainerAction>| {
        let (desired, mut observed) = (desired(spec()), observed_with(revoked));
        let taken = hearth_engine::controller::Wait::new(Reason::PortUnavailable, Text::default());
        observed.grants.problems.push(taken);
        assert_eq!(plan(&desired, &observed).wait.map(|wait| wait.reason), Some(Reason::PortUnavailable));
        // The engine carries out the restriction while the plan waits.
        assert_eq!(super::restriction::plan(&desired, &observed), expected);
    };
    check(|_| {}, None);
    check(|it| it.devices = vec!["/dev/ttyUSB0".into()], Some(stop("c1")));
    check(|it| it.capabilities = vec!["NET_ADMIN".into()], Some(stop("c1")));
    check(
        |it| it.mounts.push(BindMount { host_path: "/p".into(), path: "/photos".into(), read_only: true }),
        Some(stop("c1")),
    );
}

#[test]
fn readiness_port_is_no_new_desired_state() {
    let hash = |spec| super::diff::desired_hash(&desired(spec), &observed());
    assert_eq!(hash(ContainerSpec { readiness_port: Some(8080), ..spec() }), hash(spec()));
    assert_ne!(hash(ContainerSpec { init: !spec().init, ..spec() }), hash(spec()));
}

#[test]
fn disabled_health_check_equals_none() {
    let check = |test: &str| HealthCheck {
        test: vec![test.to_owned()],
        interval_seconds: 30,
        timeout_seconds: 30,
        retries: 3,
        start_period_seconds: 0,
    };
    let off = desired(ContainerSpec { health: Some(check("NONE")), ..spec() });
    let with_check =
        |observed: Option<HealthCheck>| observed_with(|container| container.health_check = observed);
    assert!(differing_fields(&off, &with_check(Some(check("NONE")))).is_empty());
    assert!(differing_fields(&off, &with_check(None)).is_empty());
    assert_eq!(differing_fields(&off, &with_check(Some(check("CMD")))), ["spec.health"]);
    let on = desired(ContainerSpec { health: Some(check("CMD")), ..spec() });
    assert_eq!(differing_fields(&on, &with_check(Some(check("NONE")))), ["spec.health"]);
}

#[test]
fn differences_do_not_contain_secret_values() {
    let observed = observed_with(|observed| drop(observed.env.insert("PW".into(), "another".into())));
    let Comparison::Owned(differences) = diff::compare(&desired(spec()), &observed) else {
        panic!("Hearth owns the container")
    };
    let text = format!("{differences:?}");
    assert!(text.contains("(secret)") && !text.contains("another\""), "{text}");
}

#[test]
fn former_secret_value_stays_hidden() {
    let check = |field: &str, change: fn(&mut ContainerSpec, &mut ContainerObservation)| {
        let (mut spec, mut observed) = (spec(), observed());
        change(&mut spec, &mut observed);
        let Comparison::Owned(differences) = diff::compare(&desired(spec), &observed) else {
            panic!("Hearth owns the container")
        };
        assert_eq!(differences.iter().map(|d| d.field.as_str()).collect::<Vec<_>>(), [field]);
        assert!(differences[0].observed.as_ref().unwrap().contains("(secret)"), "{differences:?}");
    };
    check("spec.env[PW]", |spec, observed| {
        spec.env.retain(|variable| variable.name != "PW");
        observed.env.remove("PW");
    });
    check("spec.env[PW]", |_, observed| {
        drop(observed.env.insert("PW".into(), Ok(EnvValue::Plain("open".into()))))
    });
}

#[test]
fn removes_renamed_container_before_creating_new_one() {
    let renamed = ListedContainer {
        id: "c0".into(),
        name: "old-db".into(),
        labels: BTreeMap::new(),
        state: "running".into(),
    };
    let observed = ContainerObservation { container: None, renamed_containers: vec![renamed], ..observed() };
    assert_eq!(plan(&desired(spec()), &observed).steps, [stop("c0"), ContainerAction::Remove("c0".into())]);
    let deleting = Desired { deleting: true, ..desired(spec()) };
    assert_eq!(first_step(&deleting, &observed), Some(stop("c0")));
    assert_eq!(differing_fields(&deleting, &observed), ["metadata.name"]);
}

#[test]
fn waits_at_most_maximum_grace_for_stop() {
    let observed = observed_with(|observed| observed.stop_grace = Some(Duration::from_secs(86400)));
    let deleting = Desired { deleting: true, ..desired(spec()) };
    let stop = ContainerAction::Stop { id: "c1".into(), grace: Duration::from_secs(300) };
    assert_eq!(first_step(&deleting, &observed), Some(stop));
}

#[test]
fn disconnects_container_from_undeclared_network() {
    let extra = NetworkEndpoint {
        name: "hearth-system_control".into(),
        network_id: "n9".into(),
        aliases: vec![],
        address: None,
        ip: String::new(),
    };
    let observed = observed_with(|observed| observed.networks.push(extra));
    assert_eq!(differing_fields(&desired(spec()), &observed), ["spec.networks"]);
    assert_eq!(
        first_step(&desired(spec()), &observed),
        Some(ContainerAction::Disconnect("hearth-system_control".into()))
    );
}

#[test]
fn extra_label_is_difference_unless_image_has_it() {
    let removed = observed_with(|observed| drop(observed.labels.insert("team".into(), "a".into())));
    assert_eq!(differing_fields(&desired(spec()), &removed), ["spec.labels[team]"]);
    let from_image = observed_with(|observed| drop(observed.image.labels.insert("team".into(), "a".into())));
    let label = hearth_kinds::fields::Label { name: "team".into(), value: "a".into() };
    let same = ContainerSpec { labels: vec![label], ..spec() };
    assert!(differing_fields(&desired(same), &from_image).is_empty());
    assert!(differing_fields(&desired(spec()), &from_image).is_empty());
}

#[test]
fn reconnects_running_container_to_its_network() {
    let check = |change: fn(&mut ObservedContainer)| {
        let (desired, observed) = (desired(spec()), observed_with(change));
        assert_eq!(first_step(&desired, &observed), Some(ContainerAction::Connect("photos".into())));
    };
    check(|observed| observed.networks.clear());
    check(|observed| observed.networks[0].network_id = "n0".into());
    check(|observed| observed.networks[0].aliases.clear());
    check(|observed| observed.networks[0].address = "10.0.0.9".parse().ok());
    let mut no_network = observed_with(|observed| observed.networks.clear());
    no_network.networks.get_mut("photos").unwrap().id = None;
    assert_eq!(plan(&desired(spec()), &no_network).wait.unwrap().on[0].kind, "Network");
}

#[test]
fn leaves_restarts_to_docker() {
    let state = |status: &str, code: i64| ContainerState {
        status: status.into(),
        exit_code: code,
        ..ContainerState::default()
    };
    let restarting = observed_with(|observed| observed.state = state("restarting", 1));
    assert_eq!(plan(&desired(spec()), &restarting).wait.map(|wait| wait.reason), Some(Reason::Restarting));
    let stopped_manually = observed_with(|observed| observed.state = state("exited", 137));
    assert_eq!(differing_fields(&desired(spec()), &stopped_manually), ["spec.power"]);
    assert_eq!(first_step(&desired(spec()), &stopped_manually), Some(ContainerAction::Start("c1".into())));
}

#[test]
fn keeps_old_container_until_new_one_can_be_created() {
    let check = |expected: &str, change: fn(&mut ContainerObservation)| {
        let mut observed = observed_with(|observed| observed.user = "old".into());
        change(&mut observed);
        let plan = plan(&desired(spec()), &observed);
        assert!(plan.steps.is_empty(), "{plan:?}");
        let message =
            plan.wait.map(|wait| wait.message).or(plan.blocked.map(|blocked| blocked.message)).unwrap();
        assert!(message.contains(expected), "{message}");
    };
    check("image example/web:1", |observed| observed.image = None);
    check("no key", |observed| {
        drop(observed.env.insert("PW".into(), Err(Text::detail("Secret photos has no key pw"))))
    });
    check("is missing", |observed| {
        drop(observed.volumes.insert("data".into(), Err(Text::detail("Volume data is missing"))))
    });
    check("network photos", |observed| observed.networks.get_mut("photos").unwrap().id = None);
    fn unmet(lacks_health_check: bool) -> UnmetDependency {
        UnmetDependency {
            container: "db".into(),
            condition: DependencyCondition::Healthy,
            lacks_health_check,
        }
    }
    check("db to become healthy", |observed| observed.unmet_dependencies = vec![unmet(false)]);
    check("can never become healthy", |observed| observed.unmet_dependencies = vec![unmet(true)]);
}

#[test]
fn container_without_its_new_mount_waits_for_volume() {
    let mut observed = observed();
    observed.volumes.insert("data".into(), Err(Text::detail("Volume data is missing")));
    assert_eq!(plan(&desired(spec()), &observed), Plan::nothing(), "it has the mount already");
    observed.container.as_mut().unwrap().mounts.clear();
    assert_eq!(differing_fields(&desired(spec()), &observed), ["spec.mounts[/data]"]);
    assert!(plan(&desired(spec()), &observed).wait.unwrap().message.contains("is missing"));
}

#[test]
fn program_of_check_is_named_only_if_it_is_needed() {
    for (test, expected) in [
        (["CMD", "curl"], Some("curl")),
        (["CMD-SHELL", " curl -f localhost | grep ok || exit 1"], Some("curl")),
        (["CMD-SHELL", "curl localhost || wget localhost"], None),
        (["CMD-SHELL", "curl localhost; true"], None),
        (["CMD-SHELL", "A=b curl"], None),
        (["CMD", "/var/www/html/occ"], None),
    ] {
        let check = HealthCheck { test: test.map(String::from).into(), ..HealthCheck::disabled() };
        assert_eq!(check.program(), expected, "{test:?}");
    }
}

#[test]
fn running_container_ignores_unhealthy_dependency() {
    let mut observed = observed();
    observed.unmet_dependencies = vec![UnmetDependency {
        container: "db".into(),
        condition: DependencyCondition::Healthy,
        lacks_health_check: false,
    }];
    assert_eq!(plan(&desired(spec()), &observed), Plan::nothing());
}

#[test]
fn reports_and_keeps_unmanaged_container() {
    for (ownership, expected) in
        [(Ownership::Foreign, "not managed by Hearth"), (Ownership::OtherServer, "another Hearth server")]
    {
        let observed = ContainerObservation { ownership, ..observed() };
        let Comparison::Foreign(message) = diff::compare(&desired(spec()), &observed) else {
            panic!("Hearth does not own the container")
        };
        assert!(message.contains(expected), "{message}");
        let deleting = Desired { deleting: true, ..desired(spec()) };
        assert_eq!(plan(&deleting, &observed), Plan::nothing());
    }
    let previous = ContainerObservation { ownership: Ownership::Previous, ..observed() };
    assert_eq!(first_step(&desired(spec()), &previous), Some(stop("c1")));
}

fn job() -> ContainerSpec {
    ContainerSpec { r#type: ContainerType::Job, restart: Restart::Never, ..spec() }
}

fn exited(code: i64) -> ContainerObservation {
    observed_with(|observed| {
        observed.restart = Some(Restart::Never);
        let (status, at) = ("exited".to_owned(), Some(Timestamp::UNIX_EPOCH));
        observed.state =
            ContainerState { status, exit_code: code, finished_at: at, ..ContainerState::default() };
    })
}

#[test]
fn completed_job_runs_again_only_for_new_spec() {
    let fresh = desired(job());
    assert_eq!(plan(&fresh, &exited(0)), Plan::nothing());
    let report = status::report(&fresh, Ok(&exited(0)), &Outcome::InSync);
    assert_eq!(
        (report.status.common.summary, report.status.common.reason),
        (Some(Summary::Ready), Some(Reason::Completed))
    );
    let after = |spec: ContainerSpec| {
        let mut desired = desired(spec);
        Arc::get_mut(&mut desired.object).unwrap().status = Some(report.status.clone());
        desired
    };
    let pruned = ContainerObservation { container: None, ..observed() };
    assert_eq!(diff::compare(&after(job()), &pruned), Comparison::Owned(Vec::new()));
    assert_eq!(plan(&after(job()), &pruned), Plan::nothing());
    // Dependencies and deadlines do not change what the job does.
    let rewired =
        ContainerSpec { depends_on: vec![], power: Power::Running, health_deadline_seconds: 5, ..job() };
    assert_eq!(plan(&after(rewired), &pruned), Plan::nothing());
    let changed = ContainerSpec { command: Some(vec!["again".into()]), ..job() };
    assert_eq!(first_step(&after(changed), &pruned), Some(ContainerAction::Create));
}

#[test]
fn failed_job_is_reported_and_not_repeated() {
    let plan = plan(&desired(job()), &exited(3));
    assert_eq!(plan.blocked.map(|blocked| blocked.reason), Some(Reason::JobFailed));
}

#[test]
fn waits_for_health_check_until_deadline() {
    let unwell = |health| observed_with(|observed| observed.state.health = Some(health));
    let waits =
        |desired: &Desired<Container>, health| plan(desired, &unwell(health)).wait.map(|wait| wait.reason);
    let fresh = desired(spec());
    assert_eq!(waits(&fresh, Health::Starting), Some(Reason::Starting));
    assert_eq!(waits(&fresh, Health::Healthy), None);
    let status = |health: &str, since: Option<Timestamp>| {
        let mut desired = desired(spec());
        let status = ContainerStatus {
            health: Some(health.into()),
            waiting_since: since.map(Time),
            ..ContainerStatus::default()
        };
        Arc::get_mut(&mut desired.object).unwrap().status = Some(status);
        desired
    };
    assert_eq!(waits(&status("healthy", None), Health::Unhealthy), Some(Reason::HealthCheckFailing));
    let mut late = status("starting", Some(Timestamp::UNIX_EPOCH));
    late.now = Timestamp::from_second(61).unwrap();
    assert_eq!(waits(&late, Health::Starting), Some(Reason::HealthDeadlineExceeded));
    // A check that is slow, or that Hearth cannot run ahead of Docker, still gets its turn.
    let mut unchecked = unwell(Health::Starting);
    unchecked.readiness.is_unchecked = true;
    assert_eq!(plan(&late, &unchecked).wait.map(|wait| wait.reason), Some(Reason::Starting));
}

#[test]
fn stopped_service_needs_no_container() {
    let stopped = ContainerSpec { power: Power::Stopped, ..spec() };
    assert_eq!(first_step(&desired(stopped.clone()), &observed()), Some(stop("c1")));
    let absent = ContainerObservation { container: None, ..observed() };
    assert_eq!(plan(&desired(stopped.clone()), &absent), Plan::nothing());
    assert_eq!(diff::compare(&desired(stopped), &absent), Comparison::Owned(Vec::new()));
}

#[test]
fn deletion_stops_and_then_removes_container() {
    let deleting = Desired { deleting: true, ..desired(spec()) };
    let steps = plan(&deleting, &observed()).steps;
    assert_eq!(steps, [stop("c1"), ContainerAction::Remove("c1".into())]);
    let absent = ContainerObservation { container: None, ..observed() };
    assert_eq!(diff::compare(&deleting, &absent), Comparison::Absent);
}

fn crash_loop(exit_code: i64) -> ContainerObservation {
    let mut observed = observed_with(|container| {
        (container.state.status, container.state.running) = ("restarting".into(), false);
    });
    observed.last_exit =
        Some(LastExit { at: Time(Timestamp::UNIX_EPOCH), exit_code: Some(exit_code), out_of_memory: false });
    observed.crashes.looping_since = Some(Timestamp::UNIX_EPOCH);
    observed
}

#[test]
fn crash_loop_is_reported_with_exit_code() {
    let (desired, observed) = (desired(spec()), crash_loop(3));
    let planned = plan(&desired, &observed);
    assert!(planned.steps.is_empty(), "{planned:?}");
    let outcome = Outcome::Waiting(planned.wait.unwrap());
    let status = status::report(&desired, Ok(&observed), &outcome).status;
    assert_eq!(
        (status.common.summary, status.common.reason),
        (Some(Summary::Degraded), Some(Reason::CrashLoopBackOff))
    );
    assert!(status.common.message.unwrap().contains("exit code 3"));
    assert!(status.crash_loop.is_some());
}

#[test]
fn kill_without_known_cause_suggests_lack_of_memory() {
    let message = plan(&desired(spec()), &crash_loop(137)).wait.unwrap().message;
    assert!(message.contains("code 137 (killed by SIGKILL, possibly out of memory)"), "{message}");
}

#[test]
fn completed_job_without_container_is_not_repeated() {
    let job = desired(ContainerSpec { r#type: ContainerType::Job, ..spec() });
    let mut observed = ContainerObservation { container: None, ownership: Ownership::Foreign, ..observed() };
    assert_eq!(first_step(&job, &observed), Some(ContainerAction::Create));
    let completed_at = Some(Time(Timestamp::UNIX_EPOCH));
    let recorded =
        |hash: String| Some(CompletedJob { completed_for: hash, completed_at: completed_at.clone() });
    observed.recorded_completion = recorded("hash of another spec".into());
    assert_eq!(first_step(&job, &observed), Some(ContainerAction::Create));
    observed.recorded_completion = recorded(diff::job_hash(&job.object.spec));
    assert_eq!(
        (plan(&job, &observed), diff::compare(&job, &observed)),
        (Plan::nothing(), Comparison::Owned(Vec::new()))
    );
    let status = status::report(&job, Ok(&observed), &Outcome::InSync).status;
    assert_eq!((status.completed_at, status.common.summary), (completed_at, Some(Summary::Ready)));
}
