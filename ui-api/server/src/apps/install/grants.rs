//! Decides which requests of a package become grants of the App.
//!
//! A user's decision counts first. Otherwise a required request is granted, a recommended one if nothing is in its way,
//! and an optional one is not. Nothing is granted that the package does not request, and nothing by a member.
//! A request that would give control of the machine, or the password of the mail server, is optional, whatever the package says.

use std::collections::BTreeMap;

use hearth_api::install::{Conflict, ConflictKind, Grant, PlanRequest};
use hearth_charts::package::{
    self, Need, PackageSpec, PortProtocol, RequestedCapability, RequestedDevice, RequestedFolder,
    RequestedLan, RequestedPort,
};
use hearth_kinds::permissions::{
    CapabilityGrant, DeviceGrant, FolderAccess, FolderGrant, Permissions, PortAddress, PortGrant, PortReach,
    Protocol,
};
use hearth_meta::node::ANY;
use hearth_meta::{DeviceClass, Problem, Text, text};

use super::MAX_UNKNOWN_NAMES;
use super::observe::{Observed, TakenPort};
use super::source::Source;

/// After the id of a port, it names the decision to open that port to everybody. Otherwise the port is for the home.
const EVERYBODY: &str = ":everybody";
/// In the place of an app's name, it offers each installed one. None is granted by default.
const ANY_APP: &str = "*";
/// The id of the request for the home's mail server.
pub(super) const MAIL: &str = "mail";
/// The id of the request for the local network.
pub(super) const LAN: &str = "lan";

pub(super) struct Grants<'a> {
    decisions: &'a BTreeMap<String, bool>,
    observed: &'a Observed,
    pub(super) permissions: Permissions,
    pub(super) list: Vec<Grant>,
    pub(super) conflicts: Vec<Conflict>,
    pub(super) notes: Vec<Text>,
    pub(super) warnings: Vec<Text>,
    pub(super) problems: Vec<Problem>,
}

pub(super) fn decide<'a>(source: &Source, plan: &'a PlanRequest, observed: &'a Observed) -> Grants<'a> {
    let package = &source.package.file.spec;
    let requested = &package.permissions;
    let mut grants = Grants {
        decisions: &plan.grants,
        observed,
        permissions: Permissions { internet: requested.internet, ..Permissions::default() },
        list: Vec::new(),
        conflicts: Vec::new(),
        notes: Vec::new(),
        warnings: Vec::new(),
        problems: Vec::new(),
    };
    grants.add_host_network(package);
    let for_replicas = (plan.node.as_deref() == Some(ANY))
        .then(|| RequestedLan { need: Need::Required, reason: "The firewall cannot filter replicas".into() });
    for_replicas.iter().chain(&requested.lan).take(1).for_each(|request| grants.add_lan(request));
    requested.folders.iter().for_each(|folder| grants.add_folder(folder));
    requested.devices.iter().for_each(|device| grants.add_device(device, source.is_converted));
    requested.ports.iter().for_each(|port| grants.add_port(port));
    for request in &requested.capabilities {
        grants.add_capability(request, &package.main_service);
    }
    // The other app may be installed later.
    for request in &requested.apps {
        let (names, need) = match request.name.as_str() {
            ANY_APP => {
                let is_named = |name: &&String| requested.apps.iter().any(|it| it.name == **name);
                (observed.apps.iter().filter(|name| !is_named(name)).collect(), Need::Optional)
            }
            _ => (vec![&request.name], request.need),
        };
        for name in names {
            let alone = Permissions { apps: vec![name.clone()], ..Permissions::default() };
            grants.add(format!("app:{name}"), alone, (need, &request.reason), None);
        }
    }
    if let Some(request) = &requested.mail {
        let obstacle = (!observed.has_mail_server)
            .then(|| text!(NoMailServerYet, "No SMTP server is configured in Settings yet"));
        let alone = Permissions { mail: true, ..Permissions::default() };
        grants.add(MAIL.to_owned(), alone, (Need::Optional, &request.reason), obstacle);
    }
    grants.reject_unknown_decisions();
    grants
}

impl Grants<'_> {
    /// Lists the request for one permission, and adds the permission if it is granted.
    fn add(
        &mut self,
        id: String,
        permissions: Permissions,
        (need, reason): (Need, &str),
        obstacle: Option<Text>,
    ) -> &mut Grant {
        let can_grant = self.observed.can_grant;
        let obstacle = if can_grant {
            obstacle
        } else {
            Some(text!(OnlyAdminAllows, "Only an admin can grant this permission"))
        };
        let default = need == Need::Required || need == Need::Recommended && obstacle.is_none();
        let is_chosen = self.decisions.get(&id).copied().unwrap_or(default);
        if is_chosen && !can_grant {
            let message =
                text!(AskAdminToInstall, "only an admin can allow this; ask an admin to install the app");
            self.problems.push(Problem::new(format!("grants.{id}"), message));
        } else if !is_chosen && need == Need::Required {
            let permission = Text::join(permissions.sentences(), " ");
            self.warnings.push(text!(
                NeedsPermission,
                "The app will probably not work without this permission: {permission}"
            ));
        }
        let is_granted = is_chosen && can_grant;
        if is_granted {
            extend(&mut self.permissions, &permissions);
        }
        let (sentence, reason) = (Text::join(permissions.sentences(), " "), reason.to_owned());
        self.list.push(Grant { id, sentence, reason, permissions, need, is_granted, obstacle });
        self.list.last_mut().expect("a grant was just added")
    }

    /// Warns if the request that was added last is granted although something is in its way.
    fn warn_if_hindered(&mut self, warning: impl FnOnce(&Text) -> Text) {
        // An update keeps the permissions that the app has, whatever an installation would get.
        let granted = self.list.last().filter(|grant| grant.is_granted && self.observed.installed.is_none());
        let warning = granted.and_then(|grant| grant.obstacle.as_ref()).map(warning);
        if let Some(warning) = warning.filter(|warning| !self.warnings.contains(warning)) {
            self.warnings.push(warning);
        }
    }

    fn add_capability(&mut self, request: &RequestedCapability, main_service: &str) {
        let grant = CapabilityGrant { name: request.name.clone(), service: request.service.clone() };
        let is_on_host =
            self.permissions.host_network && grant.service.as_ref().is_none_or(|name| name == main_service);
        let (need, warning) = match is_on_host && grant.name.starts_with("NET_") {
            true => (
                Need::Optional,
                text!(IncludesAllTraffic, "This includes all traffic to and from this machine and its apps."),
            ),
            false => (request.need, Text::default()),
        };
        let alone = Permissions { capabilities: vec![grant], ..Permissions::default() };
        let grant = self.add(format!("capability:{}", request.name), alone, (need, &request.reason), None);
        grant.sentence = grant.sentence.clone().followed_by(" ", warning);
    }

    /// On the network of the machine an app cannot move to other ports.
    fn add_host_network(&mut self, package: &PackageSpec) {
        let Some(request) = &package.permissions.host_network else { return };
        let taken = self.observed.taken_ports.first_key_value();
        let obstacle = taken.map(|((port, protocol), taken)| {
            text!(HostPortUsedBy, "{port}/{protocol} is in use by {holder}", holder = taken.name_holder())
        });
        let alone = Permissions { host_network: true, ..Permissions::default() };
        self.add("host-network".into(), alone, (request.need, &request.reason), obstacle);
        self.warn_if_hindered(|_| {
            text!(MayNotStartForPort, "The app may not start, because one of its ports is in use.")
        });
    }

    /// Host networking includes the local network, so the request is then listed only if it has a decision.
    fn add_lan(&mut self, request: &RequestedLan) {
        let obstacle = self
            .permissions
            .host_network
            .then(|| text!(HostNetworkIncludesLan, "Host networking gives the app this access anyway"));
        if obstacle.is_none() || self.decisions.contains_key(LAN) {
            let alone = Permissions { lan: true, ..Permissions::default() };
            self.add(LAN.to_owned(), alone, (request.need, &request.reason), obstacle);
        }
    }

    fn add_folder(&mut self, request: &RequestedFolder) {
        let RequestedFolder { folder, service, path, access, need, reason } = request.clone();
        let name = folder.split('/').next().unwrap_or_default();
        let obstacle = (!self.observed.folders.contains(name))
            .then(|| text!(NoSuchFolderYet, "The folder {name} does not exist yet"));
        let distant = self
            .observed
            .distant_folders
            .get(name)
            .map(|node| text!(FolderIsOnMachine, "The folder {name} is on machine {node}"));
        let access = match access {
            package::FolderAccess::Read => FolderAccess::Read,
            package::FolderAccess::Write => FolderAccess::Write,
        };
        let warning = text!(StartsWithFolder, "The app will not start until the folder {name} exists.");
        let grant = FolderGrant { folder, service, path, access };
        let alone = Permissions { folders: vec![grant], ..Permissions::default() };
        // The store would refuse the app with it, so only a user's decision grants it.
        let id = format!("folder:{}", request.folder);
        if let Some(distant) = distant {
            let is_news = need != Need::Optional && self.observed.installed.is_none();
            self.warnings.extend(is_news.then(|| {
                text!(
                    DistantFolderNotGranted,
                    "{distant}, so the app cannot access it. Choose a folder on the app's own machine."
                )
            }));
            self.add(id, alone, (Need::Optional, &reason), Some(distant));
            return;
        }
        self.add(id, alone, (need, &reason), obstacle);
        self.warn_if_hindered(|_| warning);
    }

    /// A pattern becomes one request for each device that matches it. The `need` in a converted Compose file is only a
    /// guess, so it does not make the device optional.
    fn add_device(&mut self, request: &RequestedDevice, is_converted: bool) {
        let is_optional = request.need != Need::Required && !is_converted;
        let found = self.observed.devices.get(&request.path).cloned().unwrap_or_default();
        let is_pattern = request.path.ends_with('*');
        if is_pattern && found.is_empty() {
            let is_needed = request.need == Need::Required && self.observed.installed.is_none();
            let lines = if is_needed { &mut self.warnings } else { &mut self.notes };
            lines.push(text!(
                NoSuchDevicePluggedIn,
                "{reason}: no matching device is connected. An admin can add one later.",
                reason = request.reason
            ));
        }
        let obstacle = found.is_empty().then(|| {
            if is_optional {
                text!(NoSuchOptionalDevice, "This device was not found on the machine")
            } else {
                text!(
                    NoSuchDevice,
                    "This device was not found on the machine; the app would not start without it"
                )
            }
        });
        for path in if is_pattern { found } else { vec![request.path.clone()] } {
            // The system itself may be on a USB disk, and NVIDIA's hooks run as root on the image's files.
            let is_risky = matches!(DeviceClass::of(&path), Some(DeviceClass::Usb | DeviceClass::Nvidia));
            let need = if is_risky { Need::Optional } else { request.need };
            let id = format!("device:{path}");
            let warning = if is_optional {
                text!(RunsWithoutDevice, "The app will run without the device {path} until it is connected.")
            } else {
                text!(StartsWithDevice, "The app will not start until the device {path} is connected.")
            };
            let grant =
                DeviceGrant { path, service: request.service.clone(), optional: is_optional.then_some(true) };
            let alone = Permissions { devices: vec![grant], ..Permissions::default() };
            self.add(id, alone, (need, &request.reason), obstacle.clone());
            self.warn_if_hindered(|_| warning);
        }
    }

    fn add_port(&mut self, request: &RequestedPort) {
        let mut grant = port_grant(request);
        let is_open = self.decisions.get(&format!("port:{}{EVERYBODY}", request.name)) == Some(&true);
        grant.reach = Some(if is_open { PortReach::Everybody } else { PortReach::Home });
        let (port, protocol) = (grant.host_port, grant.protocol);
        let taken = self.observed.taken_ports.get(&(port, protocol));
        let conflict = taken.map(|taken| Conflict {
            kind: ConflictKind::Port,
            requested: format!("{port}/{protocol}"),
            holder: taken.holder.clone(),
            proposed: format!("{}/{protocol}", taken.next_free),
        });
        // On another number the port must not open to more devices.
        grant.address = (taken.is_some() && grant.is_lan_only()).then_some(PortAddress::Lan);
        grant.host_port = taken.map_or(port, |taken| taken.next_free);
        let obstacle = taken.map(|taken| {
            text!(
                PortLeadsElsewhere,
                "Devices that use port {port} will connect to {holder} instead",
                holder = taken.describe_holder()
            )
        });
        let obstacle = obstacle.or_else(|| self.observed.port_warnings.get(&(port, protocol)).cloned());
        let alone = Permissions { ports: vec![grant], ..Permissions::default() };
        if self
            .add(format!("port:{}", request.name), alone, (request.need, &request.reason), obstacle)
            .is_granted
        {
            self.conflicts.extend(conflict);
        }
        self.warn_if_hindered(|obstacle| match taken {
            Some(taken @ TakenPort { next_free, .. }) => text!(GetsOtherPort, "The app gets port {next_free}, because port {port} is in use by {holder}. Devices that use port {port} \
                 will not reach this app.", holder = taken.describe_holder()),
            None => obstacle.clone(),
        });
    }

    fn reject_unknown_decisions(&mut self) {
        let known: Vec<&str> = self.list.iter().map(|grant| grant.id.as_str()).collect();
        let is_known = |id: &str| {
            known.contains(&id.strip_suffix(EVERYBODY).filter(|_| id.starts_with("port:")).unwrap_or(id))
        };
        for id in self.decisions.keys().filter(|id| !is_known(id)).take(MAX_UNKNOWN_NAMES) {
            let known = if known.is_empty() { "nothing".to_owned() } else { known.join(", ") };
            let message = format!("the app does not request this; it requests {known}");
            self.problems.push(Problem::new(format!("grants.{id}"), message));
        }
    }
}

/// A port that replaces one of the same name stays open to the same devices, unless a user decides otherwise.
pub(super) fn keep_reach(grant: &mut Grant, granted: &Permissions, decisions: &BTreeMap<String, bool>) {
    let Some(port) = grant.permissions.ports.first_mut() else { return };
    let old = granted.ports.iter().find(|old| (&old.name, old.protocol) == (&port.name, port.protocol));
    if let Some(old) = old.filter(|_| !decisions.contains_key(&format!("{}{EVERYBODY}", grant.id))) {
        port.reach = old.reach;
        grant.sentence = port.sentence();
    }
}

pub(super) fn extend(permissions: &mut Permissions, granted: &Permissions) {
    let Permissions { ports, folders, devices, capabilities, apps, host_network, mail, lan, .. } =
        granted.clone();
    permissions.ports.extend(ports);
    permissions.folders.extend(folders);
    permissions.devices.extend(devices);
    permissions.capabilities.extend(capabilities);
    permissions.apps.extend(apps);
    permissions.host_network |= host_network;
    permissions.mail |= mail;
    permissions.lan |= lan;
}

pub(super) fn port_grant(request: &RequestedPort) -> PortGrant {
    let RequestedPort { name, service, container_port, host_port, .. } = request.clone();
    let protocol = if request.protocol == PortProtocol::Udp { Protocol::Udp } else { Protocol::Tcp };
    PortGrant { name, service, container_port, protocol, host_port, address: None, reach: None }
}

/// The port that the app's pages would take on the network of the machine.
pub(super) fn main_port_grant(package: &PackageSpec) -> Option<PortGrant> {
    let port = package.main_port.filter(|_| package.permissions.host_network.is_some())?;
    let (name, protocol) = ("web".to_owned(), Protocol::Tcp);
    Some(PortGrant {
        name,
        service: None,
        container_port: port,
        protocol,
        host_port: port,
        address: None,
        reach: None,
    })
}
