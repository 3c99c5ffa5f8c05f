//! The proxy is the only container that gets the host's network without an approval. In return the server cannot choose
//! what runs in it.
//!
//! With `hearth agent --no-launch`, the proxy needs an approval like any other container on the host's network.

use hearth_engine::{Key, Object};
use hearth_gate::{GateError, Rule};
use hearth_kinds::container::EnvVar;
use hearth_kinds::{Container, ContainerSpec, SYSTEM};

use crate::Agent;

/// The server can reach sockets in this instance, and could pass open directories through them to a process with uid 0.
pub(crate) const INSTANCE: &str = "caddy";

pub(super) const ENV: &[(&str, &str)] = &[
    ("CADDY_ADMIN", "unix//run/hearth/admin.sock|0666"),
    ("XDG_DATA_HOME", "/config"),
    ("XDG_CONFIG_HOME", "/config"),
];

/// The path of each mount, and whether it is read-only. `/data` has the flags that make requests wait.
const MOUNTS: [(&str, bool); 2] = [("/data", true), ("/run/hearth", false)];

pub(super) fn is_proxy(container: &Object) -> bool {
    container.key() == Key::of::<Container>(SYSTEM, "caddy")
}

pub(super) fn check(agent: &Agent, spec: &ContainerSpec) -> Result<(), GateError> {
    let image = agent.launcher.caddy_image();
    let image =
        image.ok_or_else(|| GateError::Unavailable("the agent has not made the proxy's image yet".into()))?;
    Rule::Forbidden.require(is_standard(spec, &image), || {
        "the proxy must run the agent's image with its standard settings".into()
    })
}

/// Fields that are not named here must have their defaults, also those that are added later.
pub(super) fn is_standard(spec: &ContainerSpec, image: &str) -> bool {
    let variable = |&(name, value): &(&str, &str)| EnvVar {
        name: name.into(),
        value: Some(value.into()),
        value_from: None,
    };
    let standard = ContainerSpec {
        env: ENV.iter().map(variable).collect(),
        read_only_root: true,
        host_network: true,
        capabilities: vec!["NET_BIND_SERVICE".into()],
        image: spec.image.clone(),
        mounts: spec.mounts.clone(),
        tmpfs: spec.tmpfs.clone(),
        health_deadline_seconds: spec.health_deadline_seconds,
        ..ContainerSpec::default()
    };
    *spec == standard
        && spec.image.digest == image
        && spec.mounts.iter().map(|mount| (mount.path.as_str(), mount.read_only)).eq(MOUNTS)
        && spec.tmpfs.iter().map(|tmpfs| &tmpfs.path).eq(["/config"])
}
