//! Services of Docker Swarm. The gate passes on no call of Swarm: the agent builds the specification itself, from a request
//! that must equal the declared Container and stay within the limits of a container.

use hearth_backends::services::NewService;
use hearth_kinds::container::{MAX_REPLICAS, is_reserved};
use hearth_meta::labels::LINEAGE;
use hearth_meta::quantity::{parse_bytes, parse_millicpus};

use super::agreement::{has_env, is_same_limit};
use super::limits::{is_in_image, is_safe_target};
use crate::Rule::Forbidden;
use crate::error::require_declared;
use crate::{Declarations, GateError};

/// Fails unless the server may apply this service.
pub async fn check_service(service: &NewService, declarations: &dyn Declarations) -> Result<(), GateError> {
    let spec = &*service.spec;
    if let Some(problem) = spec.check_replicas().first() {
        return Err(Forbidden.refuse(problem.to_string()));
    }
    let mut targets = spec.tmpfs.iter().map(|it| &it.path).chain(spec.files.iter().map(|it| &it.path));
    let limits = [
        (spec.replicas.is_some_and(|count| (1..=MAX_REPLICAS).contains(&count)), "replicas: is out of range"),
        // Swarm resolves a relative one from /run/secrets.
        (
            targets.all(|it| it.starts_with('/') && is_safe_target(it)),
            "mounts: must not cover /proc, /sys or /dev",
        ),
        (is_in_image(spec.working_dir.as_deref().unwrap_or_default()), "workingDir: must be in the image"),
        (!spec.labels.iter().any(|label| is_reserved(&label.name)), "labels: must not be Hearth's own"),
        (
            spec.networks.iter().all(|link| declarations.is_managed_name(&link.name)),
            "networks: must be the server's",
        ),
    ];
    limits.into_iter().try_for_each(|(holds, message)| Forbidden.require(holds, || message.into()))?;

    let declared = declarations.container(&service.name).await?;
    let env = Vec::from_iter(service.env.iter().map(|(name, value)| format!("{name}={value}")));
    let memory = spec.resources.memory_limit.as_deref().and_then(|limit| parse_bytes(limit).ok());
    let cpu = spec.resources.cpu_limit.as_deref().and_then(|limit| parse_millicpus(limit).ok());
    let processes = spec.resources.process_limit.or(spec.runtime_options.pids_limit);
    let matches = [
        ("spec", *spec == declared.spec),
        (
            "labels",
            service.uid() == declared.uid && service.labels.get(LINEAGE) == declarations.lineage().as_ref(),
        ),
        ("labels", service.labels.keys().all(|name| is_reserved(name))),
        (
            "image",
            service.image.rsplit('@').next() == Some(&spec.image.digest)
                && spec.image.digest.starts_with("sha256:"),
        ),
        ("env", has_env(&env, spec)),
        ("files", service.files.files.len() == spec.files.len()),
        ("memory", is_same_limit(service.memory_bytes, memory)),
        ("cpu", is_same_limit(service.millicpus, cpu)),
        ("processes", is_same_limit(service.processes, processes)),
    ];
    require_declared(&service.name, &matches)
}
