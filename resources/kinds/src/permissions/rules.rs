//! Validates an App's grants and claims its host ports. These checks need neither the Compose file nor the machine.
//!
//! A grant is an entry in `spec.permissions`, such as a host port or a device. A claim reserves a port on one machine
//! (node): the object store rejects an object whose claim another object, the holder, already has.

use hearth_meta::node::{ANY, MAIN, node_of_value};
use hearth_meta::{Claim, ClaimHolder, DeviceClass, GRANTABLE_CAPABILITIES, Problem};
use serde::Deserialize;
use serde_json::Value;

use super::{Permissions, Protocol, port_claim_on};
use crate::fields::check_unique;
use crate::folder::check_mount;

const PORTS: &str = "spec.permissions.ports";

pub(crate) fn validate(new: &Permissions, old: Option<&Permissions>) -> Vec<Problem> {
    let mut problems = check_unique("ports", new.ports.iter().map(|port| port.name.as_str()));
    let ports: Vec<String> =
        new.ports.iter().map(|port| format!("{}/{}", port.host_port, port.protocol)).collect();
    problems.extend(check_unique("ports", ports.iter().map(String::as_str)));
    if !new.internet && (new.host_network || !new.ports.is_empty()) {
        let message =
            "false cuts the app off from all other devices; set it to true, or remove ports and hostNetwork";
        problems.push(Problem::new("internet", message));
    }
    for (index, grant) in new.folders.iter().enumerate() {
        problems.extend(check_mount(&format!("folders[{index}]"), &grant.folder, &grant.path));
    }
    for (index, grant) in new.devices.iter().enumerate() {
        // Earlier versions allowed any device.
        if DeviceClass::of(&grant.path).is_none() && !old.is_some_and(|old| old.devices.contains(grant)) {
            let message = format!(
                "{:?} cannot be granted; use /dev/serial/by-id/NAME, /dev/dri, /dev/videoN, /dev/dvb, /dev/snd, \
                 /dev/accel, /dev/apex_N, /dev/hailoN, /dev/bus/usb, /dev/net/tun or nvidia.com/gpu=all",
                grant.path
            );
            problems.push(Problem::new(format!("devices[{index}].path"), message));
        }
    }
    for (index, grant) in new.capabilities.iter().enumerate() {
        if !GRANTABLE_CAPABILITIES.contains(&grant.name.as_str()) {
            let allowed = GRANTABLE_CAPABILITIES.join(", ");
            let message = format!("{:?} cannot be granted; use one of {allowed}", grant.name);
            problems.push(Problem::new(format!("capabilities[{index}].name"), message));
        }
    }
    problems.into_iter().map(|problem| problem.under("spec.permissions")).collect()
}

/// Claims the App's host ports. On the host network, they include the port of its web UI, `spec.mainPort`.
pub(crate) fn claims(app: &Value) -> Vec<Claim> {
    let granted = permissions(app).host_ports(None);
    let field = |port| if granted.contains(&port) { PORTS } else { "spec.mainPort" };
    let claims_on =
        |node| host_ports(app).into_iter().map(move |it| port_claim_on(node, it.0, it.1, field(it)));
    nodes(app).flat_map(claims_on).collect()
}

/// Returns the machines on which the app needs its ports. A moving app claims them on both machines, so that a conflict
/// rejects the move before anything is copied.
fn nodes(app: &Value) -> impl Iterator<Item = &str> {
    let (current, desired) = (node_of_value(app), app["spec"]["node"].as_str().filter(|node| *node != ANY));
    [current].into_iter().chain(Some(desired.unwrap_or(MAIN)).filter(|desired| *desired != current))
}

/// Suggests a free port for each port that another object has claimed. The store adds the name of that object.
pub(crate) fn propose_ports(app: &Value, holder: &dyn Fn(&Claim) -> ClaimHolder) -> Vec<Problem> {
    let own_ports = host_ports(app);
    let mut problems = Vec::new();
    for (index, grant) in permissions(app).ports.iter().enumerate() {
        let is_claimed = |port: u16| {
            nodes(app).any(|node| holder(&port_claim_on(node, port, grant.protocol, PORTS)).is_other())
        };
        let is_free = |port: &u16| !is_claimed(*port) && !own_ports.contains(&(*port, grant.protocol));
        if is_claimed(grant.host_port)
            && let Some(free) = (grant.host_port..=u16::MAX).find(is_free)
        {
            let message = format!("{} is taken; the next free port is {free}", grant.host_port);
            problems.push(Problem::new(format!("{PORTS}[{index}].hostPort"), message));
        }
    }
    problems
}

fn host_ports(app: &Value) -> Vec<(u16, Protocol)> {
    permissions(app).host_ports(i32::deserialize(&app["spec"]["mainPort"]).ok())
}

/// Parses the App's grants. Parse errors are ignored here, because schema validation reports them.
fn permissions(app: &Value) -> Permissions {
    Permissions::deserialize(&app["spec"]["permissions"]).unwrap_or_default()
}
