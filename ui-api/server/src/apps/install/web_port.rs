//! Gives a new app the host port that its Compose file published for the web UI.
//!
//! The port becomes `spec.webPort`. Hearth's proxy serves it, so the app's access rules apply to it.

use hearth_backends::Host;
use hearth_charts::package::PackageSpec;
use hearth_controllers::apps::host_ports::check_port;
use hearth_engine::{Key, Query, Store};
use hearth_kinds::permissions::{PortGrant, Protocol, port_claim_on};
use hearth_kinds::{App, AppSpec};
use hearth_meta::node::MAIN;
use hearth_meta::{Text, text};

/// Lower ports belong to system services, which may be enabled later.
const FIRST_USER_PORT: u16 = 1024;

/// Whether the app can have the port that its package names.
pub(super) enum Availability {
    /// Members cannot choose a port.
    NeedsAdmin,
    Free,
    /// The port is free, but the firewall blocks it.
    Firewalled,
    UsedBy(Text),
}

/// Checks the port on the main machine, where the proxy runs.
pub(super) async fn observe(
    store: &Store,
    host: &dyn Host,
    port: u16,
    app: &Key,
) -> anyhow::Result<Availability> {
    // An app that was just installed may not have its Route yet.
    let mut apps = store.list(&Query::of::<App>()).items.into_iter();
    let declares_port = |spec: &AppSpec| {
        spec.web_port == Some(port.into()) || spec.pages.iter().any(|page| page.web_port == Some(port))
    };
    let other = apps.find(|app| app.spec_of::<App>().is_some_and(declares_port));
    if let Some(holder) = other.or_else(|| store.holder(&port_claim_on(MAIN, port, Protocol::Tcp, ""))) {
        return Ok(Availability::UsedBy(Text::verbatim(holder.name())));
    }
    let grant = PortGrant {
        name: "web".to_owned(),
        service: None,
        container_port: port,
        protocol: Protocol::Tcp,
        host_port: port,
        address: None,
        reach: None,
    };
    Ok(match check_port(store, host, &grant, app).await? {
        None => Availability::Free,
        Some(problem) if problem.free_port.is_none() && host.is_firewalled(port, Protocol::Tcp).await? => {
            Availability::Firewalled
        }
        Some(_) => Availability::UsedBy(text!(AnotherProgram, "another program")),
    })
}

/// What the plan says about the port.
#[derive(Default)]
pub(super) struct Messages {
    pub(super) notes: Vec<Text>,
    pub(super) warnings: Vec<Text>,
}

/// Sets `spec.webPort` if the port is available. `spec` must already have its permissions.
pub(super) fn assign(
    spec: &mut AppSpec,
    package: &PackageSpec,
    availability: Option<&Availability>,
) -> Messages {
    // A granted port leads directly to the container, so the proxy cannot use it too.
    let is_granted = |port: &u16| spec.permissions.host_ports(None).contains(&(*port, Protocol::Tcp));
    let port = package.web_port.filter(|port| !is_granted(port) && !spec.permissions.host_network);
    let Some((port, availability)) = port.zip(availability) else {
        return Messages::default();
    };
    let reason = match availability {
        _ if port < FIRST_USER_PORT => {
            text!(WebPortReserved, "Port {port} is reserved for system services.")
        }
        Availability::NeedsAdmin => text!(WebPortNeedsAdmin, "Only an admin can assign port {port}."),
        Availability::UsedBy(holder) => text!(WebPortInUse, "Port {port} is already in use by {holder}."),
        Availability::Free | Availability::Firewalled => {
            spec.web_port = Some(port.into());
            let note = text!(
                WebPortKept,
                "The web UI is also available on port {port}. The app's access rules apply to that port too."
            );
            let warning = matches!(availability, Availability::Firewalled).then(|| {
                text!(
                    WebPortBlocked,
                    "The firewall blocks port {port}. To allow it, run `ufw allow {port}/tcp`."
                )
            });
            return Messages { notes: vec![note], warnings: Vec::from_iter(warning) };
        }
    };
    let result =
        text!(WebPortReplaced, "Hearth will assign another port, which you can find on the app's page.");
    Messages { notes: Vec::new(), warnings: vec![reason.followed_by(" ", result)] }
}
