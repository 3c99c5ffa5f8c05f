//! Checks a new container before the request is sent.
//!
//! Docker treats some empty values as "use the image's default". The container would then always differ from its spec.

use hearth_backends::BackendError;
use hearth_backends::containers::NewContainer;
use hearth_kinds::container::HealthCheck;

use crate::names::check_name;

/// Checks whether Docker can create exactly this container.
///
/// # Errors
/// [`BackendError::Rejected`] with all problems, but without the values of variables.
pub(super) fn check(config: &NewContainer) -> Result<(), BackendError> {
    let mut problems = Vec::new();
    if let Err(error) = check_name(&config.name) {
        problems.push(format!("name: {error}"));
    }
    if !config.image_id.starts_with("sha256:") {
        problems.push(format!("image id: {:?} is not an image id", config.image_id));
    }
    // Docker's error message would contain the variable, and its value may be a secret.
    for (index, name) in config.env.keys().enumerate() {
        if name.is_empty() || name.contains(['=', '\0']) {
            problems
                .push(format!("env: the name of variable {} must not be empty or contain '='", index + 1));
        }
    }
    for (field, word) in [
        ("user", &config.user),
        ("workingDir", &config.working_dir),
        ("stop.signal", &config.stop_signal),
        ("hostname", &config.hostname),
    ] {
        if word.as_deref() == Some("") {
            problems.push(format!("{field}: must not be empty; omit it to use the image's default"));
        }
    }
    problems.extend(config.health.as_ref().map(health_check_problems).unwrap_or_default());
    let mounts = config.mounts.iter().map(|mount| ("mounts", &mount.path));
    let tmpfs = config.tmpfs.iter().map(|tmpfs| ("tmpfs", &tmpfs.path));
    for (field, path) in mounts.chain(tmpfs).filter(|(_, path)| !path.starts_with('/')) {
        problems.push(format!("{field}: {path:?} must be an absolute path"));
    }
    if problems.is_empty() { Ok(()) } else { Err(BackendError::Rejected(problems.join("; "))) }
}

/// The entry point for a container with an empty command. Docker would use the image's command unless the request also
/// has an entry point.
///
/// # Errors
/// [`BackendError::Rejected`] if there is nothing to run.
pub(super) fn entrypoint_for_empty_command(
    config: &NewContainer,
    of_image: &[String],
) -> Result<Vec<String>, BackendError> {
    let entrypoint = config.entrypoint.as_deref().unwrap_or(of_image);
    if entrypoint.is_empty() {
        let problem = "command: is empty and there is no entrypoint; omit command to use the image's default";
        return Err(BackendError::Rejected(problem.to_owned()));
    }
    Ok(entrypoint.to_vec())
}

fn health_check_problems(health: &HealthCheck) -> Vec<String> {
    let mut problems = Vec::new();
    if health.test.is_empty() {
        problems.push(
            "health.test: must not be empty; omit health to use the image's default, or use [NONE]"
                .to_owned(),
        );
    }
    for (field, number) in [
        ("intervalSeconds", health.interval_seconds),
        ("timeoutSeconds", health.timeout_seconds),
        ("retries", health.retries),
    ] {
        if number < 1 {
            problems.push(format!("health.{field}: {number} must be at least 1"));
        }
    }
    if health.start_period_seconds < 0 {
        problems
            .push(format!("health.startPeriodSeconds: {} must not be negative", health.start_period_seconds));
    }
    problems
}
