//! Compares a real Docker container with its desired state (the spec of its Container object), field by field. A label
//! on the container is never taken as proof that the container is up to date.
//!
//! This module also computes two hashes. The job hash identifies the spec that a job (a container that runs once) ran
//! with. The desired hash lets the engine distinguish a changed desired state from drift, which is a manual change to
//! the container.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use hearth_backends::containers::{ImageDefaults, ObservedContainer};
use hearth_engine::controller::{Comparison, Desired, spec_hash};
use hearth_kinds::container::{ContainerType, HealthCheck, RuntimeOptions, is_reserved};
use hearth_kinds::{Container, ContainerSpec, DriftPolicy, Power};
use hearth_meta::difference::SECRET;
use hearth_meta::path::clean;
use hearth_meta::{FieldDiff, canonical_capability, labels, text};

use super::deviations::without_accepted;
use super::grants::ResolvedGrants;
use super::limits::compare_limits;
use super::mounts::{compare_mounts, replaced_mounts};
use super::observe::{ContainerObservation, EnvValue};
use super::own_hosts::declared_options;
use super::runs::{RunResult, may_complete, run_result};
use super::stack;
use super::user::UserProblem;
use crate::support::naming::Ownership;

/// The size of `/dev/shm` in bytes, if the spec has none.
const DEFAULT_SHM_SIZE: i64 = 64 << 20;

/// Hashes the fields that define a job's work. A completed job runs again only if this hash changes, so the fields that
/// only control when or whether it runs are reset to fixed values first.
pub(super) fn job_hash(spec: &ContainerSpec) -> String {
    let relevant = ContainerSpec {
        // A service with `restart: on-failure` is treated as a job once it has exited successfully.
        r#type: ContainerType::Job,
        power: Power::Running,
        depends_on: Vec::new(),
        drift_policy: DriftPolicy::Enforce,
        health_deadline_seconds: 0,
        migration_deadline_seconds: None,
        readiness_port: None,
        networks: Vec::new(),
        ports_closed: false,
        home_ports: Vec::new(),
        ..spec.clone()
    };
    spec_hash(&relevant)
}

/// Whether the container is a job that has completed for its current spec.
pub(super) fn is_completed_job(desired: &Desired<Container>, observed: &ContainerObservation) -> bool {
    let spec = &desired.object.spec;
    // The completion is in the status or, failing that, in the app's record of completed jobs on disk.
    let known = desired.object.status.as_ref().and_then(|status| status.completed_for.as_ref());
    let recorded = observed.recorded_completion.as_ref().map(|job| &job.completed_for);
    may_complete(spec) && known.or(recorded) == Some(&job_hash(spec))
}

/// Returns the keyed hashes of the secret environment variables, by variable name.
fn secrets(observed: &ContainerObservation) -> BTreeMap<&String, &String> {
    observed
        .env
        .iter()
        .filter_map(
            |(name, value)| if let Ok(EnvValue::Secret(hash)) = value { Some((name, hash)) } else { None },
        )
        .collect()
}

pub(super) fn secrets_hash(observed: &ContainerObservation) -> String {
    spec_hash(&secrets(observed))
}

/// Hashes the desired state. The hash covers the secrets, so that a changed secret is a new desired state and not
/// drift.
pub(super) fn desired_hash(desired: &Desired<Container>, observed: &ContainerObservation) -> String {
    let secrets = secrets(observed);
    // Upgrading Hearth adds `readiness_port` to existing specs. If that changed the hash, the controller would revert a
    // manual change that the user hasn't yet decided to keep or undo.
    let spec = &ContainerSpec { readiness_port: None, ..desired.object.spec.clone() };
    let files_hash = observed.files.as_ref().map(|files| files.hash.as_str()).unwrap_or_default();
    if spec.network_of.is_some() {
        // This container shares another container's network, and must be recreated when that one is. That is not drift.
        return spec_hash(&(spec, secrets, files_hash, observed.grants.fingerprint(), &observed.stack_owner));
    }
    if let Some(grants) = observed.grants.fingerprint() {
        // Neither a device that is plugged in again nor a new IP address of the machine is drift.
        return spec_hash(&(spec, secrets, files_hash, grants));
    }
    if files_hash.is_empty() {
        // Leave the empty value out, so that the hash equals the one that Hearth computed before it supported mounted
        // files.
        return spec_hash(&(spec, secrets));
    }
    spec_hash(&(spec, secrets, files_hash))
}

/// Whether all fields can be compared. A field is skipped while something that it refers to is missing.
pub(super) fn is_complete(desired: &Desired<Container>, observed: &ContainerObservation) -> bool {
    let is_resolved = observed.image.is_some()
        && observed.files.is_ok()
        && observed.env.values().all(Result::is_ok)
        && observed.volumes.values().all(Result::is_ok);
    is_resolved || desired.object.spec.power == Power::Stopped || is_completed_job(desired, observed)
}

pub(super) fn compare(desired: &Desired<Container>, observed: &ContainerObservation) -> Comparison {
    let is_completed = is_completed_job(desired, observed) && !desired.deleting;
    let is_stopped = desired.object.spec.power == Power::Stopped && !desired.deleting;
    if let Some(renamed) = observed.renamed_containers.first() {
        return Comparison::Owned(vec![FieldDiff::new(
            "metadata.name",
            Some(desired.name().into()),
            Some(renamed.name.clone()),
        )]);
    }
    if desired.deleting && observed.has_leftover_files {
        // The finalizer stays until the mounted files are removed, even if the container does not exist any
        // more.
        return Comparison::Owned(Vec::new());
    }
    let Some(container) = &observed.container else {
        // A completed job and a stopped service need no container.
        return if is_completed || is_stopped { Comparison::Owned(Vec::new()) } else { Comparison::Absent };
    };
    match observed.ownership {
        Ownership::Foreign => {
            let name = &container.name;
            return Comparison::Foreign(text!(
                ContainerIsForeign,
                "Container {name} already exists and is not managed by Hearth; to remove it, run `docker rm -f {name}`"
            ));
        }
        Ownership::OtherServer => {
            return Comparison::Foreign(text!(
                ContainerOfOtherServer,
                "Container {name} belongs to another Hearth server",
                name = container.name
            ));
        }
        Ownership::Previous if desired.deleting => return Comparison::Absent,
        Ownership::Previous => {
            let difference =
                FieldDiff::new("metadata.uid", Some("this object".into()), Some("an earlier object".into()));
            return Comparison::Owned(vec![difference]);
        }
        Ownership::Current => {}
    }
    if is_completed {
        return Comparison::Owned(Vec::new());
    }
    let mut differences = Vec::new();
    if is_stopped {
        // Other fields are compared when the container should run again.
        if container.state.running {
            differences.push(power_difference(Power::Stopped, container));
        }
        return Comparison::Owned(differences);
    }
    differences.extend(creation_differences(desired, observed, container));
    differences.extend(replaced_mounts(observed, container));
    differences.extend(stack::restart_difference(observed, container));
    if observed.grants.is_lost {
        // Otherwise this state would count as applied, and the stop that follows as drift.
        differences.push(FieldDiff::new(
            "grants",
            Some("all folders and devices".into()),
            Some("one is missing".into()),
        ));
    }
    differences.extend(network_differences(desired, observed, container));
    if let Some(UserProblem::CannotWrite(data)) = &observed.user_problem {
        differences.push(data.difference());
    }
    let has_succeeded = run_result(desired, observed, container) == Some(RunResult::Completed);
    if !container.state.running && container.state.status != "restarting" && !has_succeeded {
        differences.push(power_difference(Power::Running, container));
    }
    Comparison::Owned(differences)
}

fn power_difference(desired: Power, container: &ObservedContainer) -> FieldDiff {
    FieldDiff::new("spec.power", Some(format!("{desired:?}")), Some(container.state.status.clone()))
}

/// Differences that can only be corrected by creating the container again.
pub(super) fn creation_differences(
    desired: &Desired<Container>,
    observed: &ContainerObservation,
    container: &ObservedContainer,
) -> Vec<FieldDiff> {
    without_accepted(observed, setting_differences(desired, observed, container))
}

/// Like [`creation_differences`], but includes the differences that Docker caused.
pub(super) fn setting_differences(
    desired: &Desired<Container>,
    observed: &ContainerObservation,
    container: &ObservedContainer,
) -> Vec<FieldDiff> {
    let spec = &desired.object.spec;
    let mut differences = Vec::new();
    if let Some(image) = &observed.image {
        FieldDiff::compare(&mut differences, "spec.image", &image.id, &container.image_id);
    }
    compare_process(spec, container, &mut differences);
    compare_environment(observed, container, &mut differences);
    compare_mounts(spec, observed, container, &mut differences);
    compare_restrictions(spec, &observed.grants, container, &mut differences);
    compare_limits(spec, &observed.host, container, &mut differences);
    compare_lifecycle(spec, container, &mut differences);
    compare_labels(spec, container, &mut differences);
    differences.extend(stack::creation_difference(desired, observed, container));
    if container.labels.get(labels::OWNER_UID).map(String::as_str) != Some(desired.owner_uid()) {
        differences.push(FieldDiff::new(
            "metadata.labels",
            Some(desired.owner_uid().into()),
            container.labels.get(labels::OWNER_UID).cloned(),
        ));
    }
    if container.state.status == "paused" {
        differences.push(power_difference(Power::Running, container));
    }
    differences
}

/// Compares the labels of the compose file, including those that were removed from it. Labels that the image
/// defines are no difference.
fn compare_labels(spec: &ContainerSpec, container: &ObservedContainer, differences: &mut Vec<FieldDiff>) {
    let desired: BTreeMap<&String, &String> =
        spec.labels.iter().map(|label| (&label.name, &label.value)).collect();
    let names: BTreeSet<&String> = desired.keys().copied().chain(container.labels.keys()).collect();
    for name in names.into_iter().filter(|name| !is_reserved(name)) {
        let value = desired.get(name).copied();
        let current = container.labels.get(name).or(container.image.labels.get(name));
        if value != current && (value.is_some() || container.labels.contains_key(name)) {
            FieldDiff::compare_json(differences, &format!("spec.labels[{name}]"), &value, &current);
        }
    }
}

/// Fields that the spec leaves out have the defaults of the image. An entrypoint in the spec replaces the
/// image's command, unless it is empty.
fn compare_process(spec: &ContainerSpec, container: &ObservedContainer, differences: &mut Vec<FieldDiff>) {
    let ImageDefaults { command, entrypoint, working_dir, user, .. } = &container.image;
    let desired_command = match (&spec.command, &spec.entrypoint) {
        (Some(command), _) => command.clone(),
        (None, Some(own)) if !own.is_empty() => Vec::new(),
        (None, _) => command.clone(),
    };
    // Docker treats a single empty string as no entrypoint.
    let program = |words: &[String]| if words == [""] { Vec::new() } else { words.to_vec() };
    FieldDiff::compare_json(differences, "spec.command", &desired_command, &container.command);
    FieldDiff::compare_json(
        differences,
        "spec.entrypoint",
        &program(spec.entrypoint.as_ref().unwrap_or(entrypoint)),
        &program(&container.entrypoint),
    );
    FieldDiff::compare(
        differences,
        "spec.workingDir",
        &clean(spec.working_dir.as_ref().unwrap_or(working_dir)),
        &clean(&container.working_dir),
    );
    FieldDiff::compare(differences, "spec.user", spec.user.as_ref().unwrap_or(user), &container.user);
    FieldDiff::compare(differences, "spec.init", &spec.init, &container.init);
    // On the host's network, a requested name looks the same as that of the host, so only a new spec shows a change.
    if !container.host_network || container.labels.get(labels::APPLIED_HASH) != Some(&spec_hash(spec)) {
        FieldDiff::compare_json(differences, "spec.hostname", &spec.hostname, &container.hostname);
    }
}

fn compare_environment(
    observed: &ContainerObservation,
    container: &ObservedContainer,
    differences: &mut Vec<FieldDiff>,
) {
    let from_image = observed.image_defaults.as_ref().map(|image| image.env.clone()).unwrap_or_default();
    let names: BTreeSet<&String> =
        observed.env.keys().chain(container.env.keys()).chain(from_image.keys()).collect();
    for name in names {
        let field = format!("spec.env[{name}]");
        let current = container.env.get(name);
        let hidden = current.map(|_| format!("{SECRET}, with another value"));
        match observed.env.get(name) {
            Some(Ok(EnvValue::Secret(hash))) if current != Some(hash) => {
                differences.push(FieldDiff::new(field, Some(SECRET.into()), hidden));
            }
            // The container keeps running while a secret is missing.
            Some(Ok(EnvValue::Secret(_)) | Err(_)) => {}
            Some(Ok(EnvValue::Plain(value))) if observed.hidden_variables.contains(name) => {
                differences.push(FieldDiff::new(field, Some(value.clone()), hidden));
            }
            Some(Ok(EnvValue::Plain(value))) => {
                FieldDiff::compare_json(differences, &field, &Some(value), &current);
            }
            None if observed.hidden_variables.contains(name) => {
                differences.push(FieldDiff::new(field, from_image.get(name).cloned(), hidden));
            }
            None => FieldDiff::compare_json(differences, &field, &from_image.get(name), &current),
        }
    }
}

fn compare_restrictions(
    spec: &ContainerSpec,
    grants: &ResolvedGrants,
    container: &ObservedContainer,
    differences: &mut Vec<FieldDiff>,
) {
    let sorted =
        |list: &[String]| list.iter().collect::<BTreeSet<_>>().into_iter().cloned().collect::<Vec<_>>();
    let capabilities: Vec<String> = spec.capabilities.iter().map(|name| canonical_capability(name)).collect();
    FieldDiff::compare_json(
        differences,
        "spec.capabilities",
        &sorted(&capabilities),
        &sorted(&container.capabilities),
    );
    FieldDiff::compare_json(
        differences,
        "spec.runtimeOptions",
        &normalized(grants.with_groups(&spec.runtime_options)),
        &normalized(declared_options(container)),
    );
    FieldDiff::compare_json(
        differences,
        "spec.devices",
        &sorted(&grants.devices(spec)),
        &sorted(&container.devices),
    );
    FieldDiff::compare(differences, "spec.hostNetwork", &spec.host_network, &container.host_network);
    let device_numbers = container.labels.get(labels::DEVICE_NUMBERS).cloned();
    FieldDiff::compare_json(differences, "sandbox.deviceNumbers", &grants.device_label(), &device_numbers);
    FieldDiff::compare_json(differences, "spec.ports", &grants.ports, &container.ports);
    FieldDiff::compare_json(
        differences,
        "sandbox.dropsAllCapabilities",
        &true,
        &container.drops_all_capabilities,
    );
    FieldDiff::compare_json(differences, "sandbox.noNewPrivileges", &true, &container.no_new_privileges);
    for setting in &container.unmanaged_settings {
        differences.push(FieldDiff::new("sandbox", None, Some(setting.clone())));
    }
}

/// The options as Docker reports them. The number of processes is compared with the other limits.
fn normalized(mut options: RuntimeOptions) -> RuntimeOptions {
    options.ulimits.sort();
    options.extra_hosts.sort();
    options.groups.sort();
    let shm_size = options.shm_size.filter(|size| *size != DEFAULT_SHM_SIZE);
    RuntimeOptions { shm_size, pids_limit: None, ..options }
}

fn compare_lifecycle(spec: &ContainerSpec, container: &ObservedContainer, differences: &mut Vec<FieldDiff>) {
    FieldDiff::compare_json(differences, "spec.restart", &Some(spec.restart), &container.restart);
    FieldDiff::compare_json(
        differences,
        "spec.health",
        &health(spec, &container.image),
        &without_disabled(container.health_check.clone()),
    );
    let seconds = |grace: Duration| i64::try_from(grace.as_secs()).unwrap_or(i64::MAX);
    FieldDiff::compare_json(
        differences,
        "spec.stop.graceSeconds",
        &Some(spec.stop.grace_seconds),
        &container.stop_grace.map(seconds),
    );
    let signal = spec.stop.signal.as_ref().unwrap_or(&container.image.stop_signal);
    FieldDiff::compare(
        differences,
        "spec.stop.signal",
        signal_or_default(signal),
        signal_or_default(&container.stop_signal),
    );
}

fn signal_or_default(signal: &str) -> &str {
    if signal.is_empty() { "SIGTERM" } else { signal }
}

/// The health check of the spec, or else of the image.
fn health(spec: &ContainerSpec, image: &ImageDefaults) -> Option<HealthCheck> {
    without_disabled(spec.health.clone().or_else(|| image.health_check.clone()))
}

/// The test `[NONE]` disables a health check, in the spec, in the image and in Docker.
fn without_disabled(check: Option<HealthCheck>) -> Option<HealthCheck> {
    check.filter(|check| check.test.first().is_none_or(|first| first != "NONE"))
}

/// Differences in the container's networks, which can be corrected while it runs.
pub(super) fn network_differences(
    desired: &Desired<Container>,
    observed: &ContainerObservation,
    container: &ObservedContainer,
) -> Vec<FieldDiff> {
    without_accepted(observed, link_differences(desired, observed, container))
}

/// Like [`network_differences`], but includes the differences that Docker caused.
pub(super) fn link_differences(
    desired: &Desired<Container>,
    observed: &ContainerObservation,
    container: &ObservedContainer,
) -> Vec<FieldDiff> {
    let mut differences = Vec::new();
    for network in unexpected_networks(desired, observed, container) {
        differences.push(FieldDiff::new("spec.networks", None, Some(network)));
    }
    for link in &desired.object.spec.networks {
        let field = format!("spec.networks[{}]", link.name);
        let Some(network) = observed.networks.get(&link.name) else { continue };
        let mut endpoints = container.networks.iter();
        let Some(endpoint) = endpoints.find(|endpoint| endpoint.name == network.backend_name) else {
            differences.push(FieldDiff::new(field, Some("connected".into()), None));
            continue;
        };
        let is_deleted_network = !endpoint.network_id.is_empty()
            && network.id.as_ref().is_some_and(|id| *id != endpoint.network_id);
        if is_deleted_network {
            let observed = "connected to a deleted network".to_owned();
            differences.push(FieldDiff::new(field, Some("connected".into()), Some(observed)));
        } else if link.address != endpoint.address {
            FieldDiff::compare_json(
                &mut differences,
                &format!("{field}.address"),
                &link.address,
                &endpoint.address,
            );
        } else if let Some(missing) = link.aliases.iter().find(|alias| !endpoint.aliases.contains(alias)) {
            differences.push(FieldDiff::new(format!("{field}.aliases"), Some(missing.clone()), None));
        }
    }
    differences
}

/// Networks that the container is connected to but should not be: apps are isolated from each other.
pub(super) fn unexpected_networks(
    desired: &Desired<Container>,
    observed: &ContainerObservation,
    container: &ObservedContainer,
) -> Vec<String> {
    if desired.object.spec.networks.is_empty() {
        return Vec::new();
    }
    let is_declared = |name: &String| observed.networks.values().any(|network| network.backend_name == *name);
    container
        .networks
        .iter()
        .map(|endpoint| endpoint.name.clone())
        .filter(|name| !is_declared(name))
        .collect()
}
