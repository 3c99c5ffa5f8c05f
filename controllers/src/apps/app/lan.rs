//! Keeps an app without `permissions.lan` from the local network, and reports what its Networks have blocked.

use std::collections::BTreeSet;

use hearth_kinds::app::Permissions;
use hearth_kinds::network::{LanEnforcement, LanException};
use hearth_kinds::{AppStatus, NetworkSpec};

use super::children::Children;
use super::render::Rendering;

/// Services that are kept from the internet never reach the machine, unless the app's main service runs on its network.
pub(super) fn is_blocked(permissions: &Permissions, is_internal: bool) -> bool {
    !permissions.reaches_lan() || is_internal && !permissions.host_network
}

/// The SMTP server that the app was granted may be on the LAN.
pub(super) fn exceptions(rendering: &Rendering<'_>, is_internal: bool) -> Vec<LanException> {
    let permissions = &rendering.app().spec.permissions;
    let is_needed = permissions.mail && !is_internal && !permissions.reaches_lan();
    let server = rendering.settings.mail.as_ref().filter(|_| is_needed);
    Vec::from_iter(server.and_then(|server| LanException::new(&server.host, server.port())))
}

/// Takes from a stored Network what the app has lost.
pub(super) fn restrict(network: &mut NetworkSpec, permissions: &Permissions) {
    network.internal |= !permissions.internet;
    network.block_lan |= !permissions.reaches_lan();
    if !permissions.mail || !permissions.internet {
        network.lan_exceptions.clear();
    }
}

/// Reports only where the permission would make a difference.
pub(super) fn report(status: &mut AppStatus, permissions: &Permissions, children: &Children) {
    let lacks_permission = permissions.internet && !permissions.reaches_lan();
    let networks = children.networks.iter().filter(|it| lacks_permission && !it.spec.internal);
    let statuses = Vec::from_iter(networks.filter_map(|network| network.status.as_ref()));
    let states = statuses.iter().filter_map(|it| it.lan_enforcement);
    status.lan_enforcement = states.max_by_key(|state| *state != LanEnforcement::Enforced);
    let blocked = BTreeSet::from_iter(statuses.iter().flat_map(|it| &it.blocked_destinations).copied());
    status.blocked_destinations = Vec::from_iter(blocked);
    status.granted.extend(status.lan_not_enforced());
}
