//! Sets the firewall rules that decide who may reach the ports of an app's Containers. Changing them restarts nothing.
//!
//! A port is LAN-only (listed in `home_ports`) unless the app has opened it to the internet. While an app's first-time
//! setup is pending, only its "setup devices" may connect, so that nobody else can create the admin account. The rules
//! other than `home_ports` are stored in an annotation on the Container.

use hearth_engine::Object;
use hearth_kinds::container::Firewall;
use hearth_kinds::{App, Container};

use super::render::Rendering;
use crate::support::typed::ResourceExt;

/// Adds the rules to a Container that was just built from the compose file and the app's permissions.
pub(super) fn add(rendering: &Rendering<'_>, container: &mut Container) {
    let (app, spec) = (rendering.app(), &container.spec);
    let has_tcp_ports = spec.host_network || spec.ports.iter().any(|port| port.protocol.is_tcp());
    let setup_sources = app.setup_devices().filter(|_| has_tcp_ports).map(|devices| {
        // The app's other services reach a service on the host network through their gateway.
        let services = rendering.subnet.map(|subnet| subnet.to_string());
        devices.iter().map(ToString::to_string).chain(services).collect()
    });
    container.set_firewall(&Firewall { setup_sources, ..Firewall::default() });
    limit_to_lan(app, container);
}

/// Returns the stored Container with the ports that are no longer public limited to the LAN, or `None` if there are no
/// such ports.
pub(super) fn restrict(app: &App, container: &Container) -> Option<Object> {
    let mut restricted = container.clone();
    limit_to_lan(app, &mut restricted);
    let is_changed = restricted.spec != container.spec || restricted.firewall() != container.firewall();
    (is_changed && !container.is_terminating()).then(|| Object::from_typed(&restricted))
}

fn limit_to_lan(app: &App, container: &mut Container) {
    for port in container.spec.host_ports() {
        if !app.is_open_port(port) && !container.spec.home_ports.contains(&port) {
            container.spec.home_ports.push(port);
        }
    }
    if container.spec.host_network && !app.has_open_host_network() {
        let firewall = Firewall { guards_unlisted_ports: true, ..container.firewall() };
        container.set_firewall(&firewall);
    }
}

/// The spec of a child, with its firewall rules and optional devices if it has any.
pub(super) fn spec_with_rules(child: &Object) -> serde_json::Value {
    let mut spec = child.spec().clone();
    for name in super::children::DECLARED_ANNOTATIONS {
        if let Some((fields, value)) = spec.as_object_mut().zip(child.annotation(name)) {
            fields.insert(name.to_owned(), value.into());
        }
    }
    spec
}
