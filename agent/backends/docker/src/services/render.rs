//! Converts a new service to Docker's specification.
//!
//! The sandbox is that of a container. No input leads to a mount of the host, a device, a published port or another
//! namespace, because this module does not write those fields.

use hearth_backends::services::NewService;
use hearth_kinds::container::Tmpfs;
use hearth_meta::labels::{APPLIED_HASH, REPLICA_OF, REPLICA_PORT};
use hearth_meta::quantity::parse_bytes;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::containers::{health_for, limited_log};

const SECOND: i64 = 1_000_000_000;
/// Between two replicas of an update, so that the proxy knows the new one before the next old one stops.
const UPDATE_DELAY: i64 = 10 * SECOND;
const RESTART_DELAY: i64 = 2 * SECOND;
/// Until it has passed, a health check runs this often. Otherwise a new replica would wait for a whole interval.
const START_INTERVAL: i64 = 2 * SECOND;

/// `secrets` has the ID and the name of each file.
pub(super) fn specification(service: &NewService, secrets: &[(String, String)]) -> Value {
    let networks = service.spec.networks.iter().map(|it| json!({ "Target": it.name, "Aliases": it.aliases }));
    let log = limited_log();
    json!({
        // Swarm allows 63 characters, and no dots.
        "Name": format!("{:.54}-{:.8}", service.name.replace('.', "-"), short_hash(service.uid())),
        "Labels": service.labels,
        "Mode": { "Replicated": { "Replicas": service.spec.replicas } },
        // Virtual addresses would need IPVS in the kernel.
        "EndpointSpec": { "Mode": "dnsrr" },
        "UpdateConfig": { "Parallelism": 1, "Order": "start-first", "Delay": UPDATE_DELAY, "FailureAction": "pause" },
        "TaskTemplate": {
            "ContainerSpec": container(service, secrets),
            "Networks": Vec::from_iter(networks),
            "RestartPolicy": { "Condition": "any", "Delay": RESTART_DELAY },
            "LogDriver": { "Name": log.typ, "Options": log.config },
            "Resources": { "Limits": {
                "MemoryBytes": service.memory_bytes,
                "NanoCPUs": service.millicpus.map(|millicpus| millicpus.saturating_mul(1_000_000)),
                "Pids": service.processes,
            } },
        },
    })
}

fn container(service: &NewService, secrets: &[(String, String)]) -> Value {
    let (spec, options) = (&service.spec, &service.spec.runtime_options);
    // Without the UID label, since the Container controller would take a replica for a container of its own.
    let mut labels = Value::from_iter(spec.labels.iter().map(|it| (it.name.clone(), it.value.clone())));
    labels[REPLICA_OF] = service.uid().into();
    labels[REPLICA_PORT] = spec.readiness_port.unwrap_or_default().to_string().into();
    labels[APPLIED_HASH] = service.hash().into();
    let files = spec.files.iter().zip(secrets).map(|(file, (id, name))| {
        let (uid, gid, mode) = (file.uid.to_string(), file.gid.to_string(), file.mode_bits().unwrap_or(0o400) & 0o777);
        json!({ "SecretID": id, "SecretName": name, "File": { "Name": file.path, "UID": uid, "GID": gid, "Mode": mode } })
    });
    let shared_memory = options.shm_size.map(|size| Tmpfs {
        path: "/dev/shm".into(),
        size_limit: Some(size.to_string()),
        mode: None,
    });
    let ulimits =
        options.ulimits.iter().map(|it| json!({ "Name": it.name, "Soft": it.soft, "Hard": it.hard }));
    // Docker fills what is left out from the image. Swarm ends an unhealthy replica, so it gets its whole time to start.
    let mut health = spec.health.as_ref().map(health_for).unwrap_or_default();
    health.start_period = health.start_period.max(Some(spec.start_deadline_seconds().saturating_mul(SECOND)));
    health.start_interval = Some(START_INTERVAL);
    json!({
        "Image": service.image,
        "Labels": labels,
        "Command": spec.entrypoint.clone().map(|words| if words.is_empty() { vec![String::new()] } else { words }),
        "Args": spec.command,
        "Dir": spec.working_dir,
        "User": spec.user,
        "Groups": options.groups,
        "Hostname": spec.hostname.as_deref().map(escape),
        "Env": Vec::from_iter(service.env.iter().map(|(name, value)| format!("{name}={}", escape(value)))),
        "Mounts": Vec::from_iter(spec.tmpfs.iter().chain(&shared_memory).map(tmpfs)),
        "Secrets": Vec::from_iter(files),
        "ReadOnly": spec.read_only_root,
        "Init": spec.init,
        "TTY": options.tty,
        "OpenStdin": options.stdin_open,
        "Hosts": Vec::from_iter(options.extra_hosts.iter().map(|it| format!("{} {}", it.address, it.name))),
        "Ulimits": Vec::from_iter(ulimits),
        "Healthcheck": health,
        "StopSignal": spec.stop.signal,
        "StopGracePeriod": spec.stop.grace_seconds.saturating_mul(SECOND),
        "CapabilityDrop": ["ALL"],
        "CapabilityAdd": spec.capabilities,
        "Privileges": { "NoNewPrivileges": true },
    })
}

fn tmpfs(mount: &Tmpfs) -> Value {
    let size = mount.size_limit.as_deref().and_then(|size| parse_bytes(size).ok());
    let mut rendered = json!({ "Type": "tmpfs", "Target": escape(&mount.path), "TmpfsOptions": { "SizeBytes": size, "Mode": mount.mode_bits() } });
    if mount.mode_bits() == Some(Tmpfs::READ_ONLY_MODE) {
        rendered["ReadOnly"] = true.into();
    }
    rendered
}

/// Swarm expands Go templates in some fields. They would change a password, or a path after the gate has checked it.
fn escape(text: &str) -> String {
    text.replace("{{", r#"{{"{{"}}"#)
}

pub(super) fn short_hash(text: &str) -> String {
    let number = Sha256::digest(text).iter().take(8).fold(0_u64, |sum, byte| sum << 8 | u64::from(*byte));
    format!("{number:016x}")
}
