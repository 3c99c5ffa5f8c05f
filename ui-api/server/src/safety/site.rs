//! Where data or a repository is, and whether two of them would be lost together.

use std::net::IpAddr;
use std::path::Path;

use hearth_backends::repositories;
use hearth_backends::sensors::Mount;
use hearth_kinds::backup_target::Location;
use hearth_kinds::hardware::{Hardware, HardwareClass};

#[derive(Clone)]
pub(super) struct Site {
    pub(super) node: String,
    /// The address of a joined machine, which may also be the server of a target.
    pub(super) address: Option<String>,
    pub(super) hardware: Vec<Hardware>,
    /// Whether its drive is not attached, which then is not the drive of anything that is.
    pub(super) is_missing: bool,
    /// Whether it may be on any server: a missing directory that a user has mounted, or a NAS whose address is not known.
    pub(super) may_be_remote: bool,
}

/// The best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Separation {
    Apart,
    Unknown,
    Shared,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Presence {
    /// A server counts as being there until a backup finds otherwise.
    There,
    /// It is on a drive that is made to be taken away.
    Unplugged,
    /// Its drive is not connected, but should be.
    Disconnected,
    /// The drive no longer has its file system.
    Missing,
}

impl Site {
    pub(super) fn on(node: &str, hardware: Vec<Hardware>) -> Self {
        Self { node: node.to_owned(), address: None, hardware, is_missing: false, may_be_remote: false }
    }

    /// The site of a Disk of another NAS, from that of its mount point. A NAS that is off is still no drive of this machine.
    pub(super) fn served_by(self, server: &str) -> Self {
        let address = server.parse::<IpAddr>().ok();
        let name =
            address.map_or_else(|| server.to_lowercase(), |address| address.to_canonical().to_string());
        let mounted = self.hardware.iter().find(|it| it.class == HardwareClass::Server);
        let mut ids = mounted.map(|it| it.ids.clone()).unwrap_or_default();
        let may_be_remote = mounted.is_none() && address.is_none();
        ids.extend((!ids.contains(&name)).then(|| name.clone()));
        let nas = Hardware { class: HardwareClass::Server, name, ids };
        // A mount of unknown hardware may be served by this very machine.
        let unknown = self.hardware.iter().filter(|it| it.class == HardwareClass::Unknown).cloned();
        let hardware = [nas].into_iter().chain(unknown).collect();
        Self { hardware, may_be_remote, ..self }
    }

    pub(super) fn separation(&self, target: &Self) -> Separation {
        let is_own_server =
            |it: &Hardware| self.address.as_ref().is_some_and(|address| it.ids.contains(address));
        if target.hardware.iter().any(is_own_server) {
            return Separation::Shared;
        }
        let pairs =
            self.hardware.iter().flat_map(|one| target.hardware.iter().map(move |other| (one, other)));
        // A local disk is no server, even while nothing else is known about it.
        let separations = pairs.map(|(one, other)| match other.class {
            HardwareClass::Server if self.is_missing => Separation::Apart,
            _ => compare(one, other, self.node == target.node),
        });
        // A server counts as being there, although it may be the one that has just gone.
        let is_in_doubt =
            self.may_be_remote && target.hardware.iter().any(|it| it.class == HardwareClass::Server);
        let found = separations.max().unwrap_or(if self.is_missing {
            Separation::Apart
        } else {
            Separation::Unknown
        });
        if is_in_doubt { found.max(Separation::Unknown) } else { found }
    }
}

fn compare(data: &Hardware, target: &Hardware, is_same_machine: bool) -> Separation {
    use HardwareClass::{Server, Unknown, Virtual};
    match (data.class, target.class) {
        (Server, Server) if data.is_same(target) => Separation::Shared,
        // A mount that does not answer may be of that very server.
        (Unknown, Server) => Separation::Unknown,
        (_, Server) => Separation::Apart,
        _ if is_same_machine && data.is_same(target) => Separation::Shared,
        // The drives of two virtual machines may be files on one as well.
        (Virtual, Virtual) => Separation::Unknown,
        (Unknown, _) | (_, Unknown) if is_same_machine => Separation::Unknown,
        _ => Separation::Apart,
    }
}

/// The hardware below a path. A later mount hides an earlier one at the same place.
pub(super) fn find_below(mounts: &[Mount], path: &str) -> Vec<Hardware> {
    let above = mounts.iter().filter(|mount| Path::new(path).starts_with(&mount.point));
    or_unknown(
        above.max_by_key(|mount| mount.point.len()).map(|mount| mount.hardware.clone()).unwrap_or_default(),
    )
}

pub(super) fn find_attached(attached: &[repositories::Disk], uuid: &str) -> Option<Vec<Hardware>> {
    let disk = attached.iter().find(|disk| disk.uuid.eq_ignore_ascii_case(uuid))?;
    Some(or_unknown(disk.hardware.clone()))
}

fn or_unknown(hardware: Vec<Hardware>) -> Vec<Hardware> {
    if hardware.is_empty() {
        vec![Hardware::unknown("hardware that the machine does not report")]
    } else {
        hardware
    }
}

/// `recorded` held the repository when it was last opened, and is empty if an earlier release did that.
pub(super) fn find_target(
    location: &Location,
    recorded: &[Hardware],
    mounts: &[Mount],
    attached: &[repositories::Disk],
) -> (Vec<Hardware>, Presence) {
    let has_recorded =
        |hardware: &[Hardware]| hardware.iter().any(|it| recorded.iter().any(|known| known.is_same(it)));
    let is_drive = |it: &Hardware| ![HardwareClass::Server, HardwareClass::Unknown].contains(&it.class);
    let found = match (&location.disk, &location.folder) {
        (Some(disk), _) => find_attached(attached, &disk.uuid),
        // A bare mount point is on the system's drive.
        (_, Some(path)) => {
            Some(find_below(mounts, path)).filter(|it| has_recorded(it) || !recorded.iter().any(is_drive))
        }
        _ => None,
    };
    let is_local = location.disk.is_some() || location.folder.is_some();
    let is_erased = location.disk.is_some() && attached.iter().any(|disk| has_recorded(&disk.hardware));
    let presence = match &found {
        _ if !is_local => Presence::There,
        // The mount of a server may be made on demand.
        Some(_)
            if location.folder.is_some() && recorded.iter().any(|it| it.class == HardwareClass::Server) =>
        {
            return (recorded.to_vec(), Presence::There);
        }
        Some(_) => Presence::There,
        None if is_erased => Presence::Missing,
        None if recorded.iter().all(|it| it.class == HardwareClass::External) => Presence::Unplugged,
        None => Presence::Disconnected,
    };
    (found.unwrap_or_else(|| or_unknown(recorded.to_vec())), presence)
}
