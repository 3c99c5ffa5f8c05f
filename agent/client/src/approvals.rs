//! The grants that come near root on the host, and the messages that approve them.

use hearth_engine::Object;
use hearth_kinds::backup_target::{Location, Retention};
use hearth_kinds::disk::{NfsSource, SmbSource};
use hearth_kinds::paths::split_path;
use hearth_kinds::permissions::{CapabilityGrant, DeviceGrant, host_network_sentence};
use hearth_kinds::remote_access::{RemoteAccessSpec, WireGuardSettings};
use hearth_kinds::{ErasureSpec, NetworkChangeSpec, RestoreSpec, exposure};
use hearth_meta::{APP_CAPABILITIES, DeviceClass, ObjectRef, Text, canonical_capability, text};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Returns [`Listing`].
pub const LIST_PATH: &str = "/v1/approvals/list";
/// Takes [`Approval`]. A wrong password is `Rejected`, and a grant that is not declared is a `Conflict`.
pub const APPROVE_PATH: &str = "/v1/approvals/approve";
/// Takes the UIDs of approved objects, and answers once the server's statuses no longer ask for these approvals: with
/// `true`, or with `false` if the server is away or takes too long.
pub const WAIT_PATH: &str = "/v1/approvals/wait";
/// Takes [`ApproverChange`], from root only.
pub const APPROVER_PATH: &str = "/v1/approvals/approver";
/// The reason of the event that the agent records on an object whose grant was approved.
pub const APPROVED: &str = "Approved";

/// No password is sent to a joined machine.
pub fn how_to_approve_on(node: &str) -> String {
    format!("Approve this with `sudo hearth agent approve` on the machine {node}")
}

/// One privilege of one object.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Grant {
    pub object: ObjectRef,
    pub uid: String,
    pub privilege: Privilege,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Privilege {
    HostNetwork,
    Capability(String),
    UsbDevice(String),
    /// NVIDIA's hooks run as root on the image's files.
    NvidiaGpu(String),
    HostPath(String),
    SshKey(String),
    /// Where backups go, which hold password hashes.
    BackupLocation(String),
    /// Which backups are kept. Its approval covers every setting that keeps more.
    BackupRetention(Retention),
    /// With the name of the target.
    RestoreHome(String),
    /// With its UUID. It covers the Folders on it.
    Disk(String),
    /// With the server and the share of another NAS. It covers the Folders on it.
    NetworkShare(String),
    /// `drives` describes what the fingerprints identify, and `uuid` is the file system that they get.
    Erase {
        drives: String,
        fingerprints: Vec<String>,
        uuid: String,
    },
    /// One repair of the file system with this UUID.
    DiskCheck {
        uuid: String,
        discards_journal: bool,
        ignores_drive: bool,
    },
    /// A name on the internet, or one of its paths without the sign-in. So closing a path needs no new approval.
    Exposure {
        host: String,
        open_path: Option<String>,
    },
    /// It covers every device that users add.
    WireGuard {
        port: u16,
        network: String,
    },
    /// A UDP port that the router is asked to forward.
    RouterPort(u16),
    /// One that is not built in, as `HOST:PORT`.
    StunServer(String),
    /// With the address of the login server.
    Tailscale(String),
    /// It covers every key, so a new code needs no new approval.
    Relay {
        address: String,
        ipv6_address: Option<String>,
    },
    /// The machine's public IPv6 address is published.
    Ipv6,
    /// The router is asked to let the ports in use through to that address.
    Ipv6RouterPorts,
    /// With the TCP port at which another home stores its backups.
    BackupSpace(u64),
    /// With the source of an Import.
    Original(String),
    /// With the description of an address of the machine, which names all its settings.
    Address(String),
    /// With the fingerprint of the swarm to join; without one, the machine manages a new swarm.
    Swarm {
        fingerprint: Option<String>,
        subnet: String,
    },
    /// With the repository's URL. It covers every branch and path.
    GitSource(String),
}

#[derive(Debug, Serialize, Deserialize)]
pub struct Listing {
    pub approved: Vec<Grant>,
    pub pending: Vec<Grant>,
    /// The users whose password approves.
    pub approvers: Vec<String>,
}

/// Names each grant, so that nothing is approved that was declared after a user read the list.
#[derive(Serialize, Deserialize)]
pub struct Approval {
    pub grants: Vec<Grant>,
    /// Root needs none.
    pub password: Option<String>,
}

#[derive(Serialize, Deserialize)]
pub struct ApproverChange {
    pub name: String,
    /// `None` removes the approver.
    pub password: Option<String>,
}

impl Grant {
    /// The grants of an object that need approval.
    pub fn list(object: &Object) -> Vec<Self> {
        let grant =
            |privilege| Self { object: object.key().reference(), uid: object.uid().into(), privilege };
        privileges(&object.kind, object.spec()).into_iter().map(grant).collect()
    }

    /// A shell and a swarm are as good as root, so no password that passes through the server approves them.
    pub fn needs_root(&self) -> bool {
        matches!(self.privilege, Privilege::SshKey(_) | Privilege::Swarm { .. })
    }

    pub fn is_for_swarm(&self) -> bool {
        matches!(self.privilege, Privilege::Swarm { .. })
    }

    pub fn is_for_git(&self, url: &str) -> bool {
        matches!(&self.privilege, Privilege::GitSource(declared) if declared == url)
    }

    pub fn is_for_backups(&self) -> bool {
        matches!(self.privilege, Privilege::BackupLocation(_) | Privilege::RestoreHome(_))
    }

    /// For the user who decides. It contains text that the server chose.
    pub fn sentence(&self) -> Text {
        match self.privilege.clone() {
            Privilege::HostNetwork => host_network_sentence(),
            Privilege::Capability(name) => CapabilityGrant { name, service: None }.sentence(),
            Privilege::UsbDevice(path) | Privilege::NvidiaGpu(path) => {
                DeviceGrant { path, service: None, optional: None }.sentence()
            }
            Privilege::HostPath(path) => {
                text!(GrantHostPath, "Apps and shares can be given access to everything in {path}.")
            }
            Privilege::BackupLocation(place) => {
                text!(
                    GrantBackupLocation,
                    "All data, including all accounts and their passwords, is backed up to {place}."
                )
            }
            Privilege::BackupRetention(keep) => {
                text!(
                    GrantRetention,
                    "Old backups on this target may be deleted, keeping {counts} backups.",
                    counts = keep.describe()
                )
            }
            Privilege::RestoreHome(target) => {
                text!(GrantRestoreHome, "Users and their passwords are restored from backup target {target}.")
            }
            Privilege::Disk(uuid) => {
                text!(
                    GrantDisk,
                    "File system {uuid} is mounted, and apps and shares can be given access to everything on it."
                )
            }
            Privilege::NetworkShare(source) => {
                text!(
                    GrantNetworkShare,
                    "Network share {source} is mounted, and apps and shares can be given access to everything in it."
                )
            }
            Privilege::Erase { drives, .. } => {
                text!(GrantErase, "Everything on {drives} is erased. This cannot be undone.")
            }
            Privilege::WireGuard { port, network } => text!(
                GrantWireGuard,
                "Devices that users add can access apps and shares from anywhere over a VPN (UDP port {port}, network \
                 {network})."
            ),
            Privilege::RouterPort(port) => {
                text!(
                    GrantRouterPort,
                    "Hearth sets up port forwarding on the router, which opens UDP port {port} to the internet."
                )
            }
            Privilege::Tailscale(server) => tailscale_sentence(&server),
            Privilege::Relay { address, ipv6_address } => relay_sentence(address, ipv6_address.as_deref()),
            Privilege::StunServer(server) => stun_sentence(&server),
            Privilege::GitSource(url) => git_sentence(&url),
            Privilege::Ipv6 => ipv6_sentence(),
            Privilege::Ipv6RouterPorts => ipv6_router_sentence(),
            Privilege::BackupSpace(port) => {
                text!(
                    GrantBackupSpace,
                    "TCP port {port} accepts connections from the internet, and anyone with the access code can store \
                     backups here."
                )
            }
            Privilege::Swarm { fingerprint, subnet } => {
                hearth_kinds::swarm_member::sentence(fingerprint.as_deref(), &subnet)
            }
            Privilege::DiskCheck { uuid, discards_journal, ignores_drive } => {
                hearth_kinds::disk_check::sentence(&uuid, discards_journal, ignores_drive)
            }
            Privilege::Address(address) => text!(GrantAddress, "This machine switches to {address}."),
            Privilege::Original(source) => hearth_kinds::import::sentence(&source),
            Privilege::Exposure { host, open_path } => exposure::sentence(&host, open_path.as_deref()),
            Privilege::SshKey(key) => {
                text!(
                    GrantSshKey,
                    "This SSH key gets shell access, which can be used to take over the machine: {key}"
                )
            }
        }
    }
}

fn tailscale_sentence(server: &str) -> Text {
    text!(
        GrantTailscale,
        "This machine joins a tailnet at {server}. Every device on the tailnet gets the same access to this machine \
         as a device on the local network."
    )
}

fn relay_sentence(address: String, ipv6_address: Option<&str>) -> Text {
    let address = match ipv6_address {
        Some(ipv6_address) => format!("{address} ({ipv6_address})"),
        None => address,
    };
    text!(
        GrantRelay,
        "Relay {address} forwards internet traffic to the VPN, public apps and the backup storage that you \
         host for friends. Each of these needs its own approval."
    )
}

fn git_sentence(url: &str) -> Text {
    text!(
        GrantGitSource,
        "Anyone who can push to {url} can change this server's apps, users and settings. Changes that need an approval \
         still wait for one."
    )
}

fn stun_sentence(server: &str) -> Text {
    text!(GrantStunServer, "This machine queries {server} to look up your public IP address.")
}

fn ipv6_sentence() -> Text {
    text!(GrantIpv6, "This machine's IPv6 address is published for the VPN and public apps.")
}

fn ipv6_router_sentence() -> Text {
    text!(
        GrantIpv6RouterPorts,
        "Hearth opens the approved ports for the VPN, public apps and friends' backups in the router's IPv6 \
         firewall."
    )
}

fn remote_privileges(spec: RemoteAccessSpec) -> Vec<Privilege> {
    let RemoteAccessSpec { wireguard, tailscale, relay, ipv6 } = spec;
    let router = wireguard.as_ref().filter(|it| it.open_port).map(|it| Privilege::RouterPort(it.port));
    let stun_servers = wireguard.as_ref().map(WireGuardSettings::list_other_stun_servers).unwrap_or_default();
    let tunnel = wireguard.map(|it| Privilege::WireGuard { port: it.port, network: it.network });
    let tailnet = tailscale.map(|it| Privilege::Tailscale(it.server().to_owned()));
    let relay = relay.map(|it| Privilege::Relay { address: it.address, ipv6_address: it.ipv6_address });
    let ipv6_router = ipv6.as_ref().filter(|it| it.open_ports).map(|_| Privilege::Ipv6RouterPorts);
    [tunnel, router, tailnet, relay, ipv6.map(|_| Privilege::Ipv6), ipv6_router]
        .into_iter()
        .flatten()
        .chain(stun_servers.into_iter().map(Privilege::StunServer))
        .collect()
}

fn disk_privileges(spec: &Value) -> Vec<Privilege> {
    let smb = SmbSource::deserialize(&spec["smb"]).map(|smb| smb.to_string());
    let nfs = NfsSource::deserialize(&spec["nfs"]).map(|nfs| nfs.to_string());
    let shares = [smb, nfs].into_iter().flatten().map(Privilege::NetworkShare);
    spec["uuid"].as_str().map(|uuid| Privilege::Disk(uuid.into())).into_iter().chain(shares).collect()
}

/// What an object of this kind and spec needs an approval for.
pub fn privileges(kind: &str, spec: &Value) -> Vec<Privilege> {
    let list = |field: &str| spec[field].as_array().into_iter().flatten().filter_map(Value::as_str);
    match kind {
        "Container" => {
            let capabilities = list("capabilities").map(canonical_capability);
            let capabilities = capabilities.filter(|name| !APP_CAPABILITIES.contains(&name.as_str()));
            let devices = list("devices").filter(|path| DeviceClass::of(path) == Some(DeviceClass::Usb));
            let mut all = Vec::from_iter((spec["hostNetwork"] == true).then_some(Privilege::HostNetwork));
            all.extend(capabilities.map(Privilege::Capability));
            all.extend(devices.map(|path| Privilege::UsbDevice(path.into())));
            let gpus = list("devices").filter(|name| DeviceClass::is_cdi_name(name));
            all.extend(gpus.map(|name| Privilege::NvidiaGpu(name.into())));
            all
        }
        "Folder" => {
            let path = spec["path"].as_str().filter(|path| split_path(path).is_none());
            Vec::from_iter(path.map(|path| Privilege::HostPath(path.into())))
        }
        "Disk" => disk_privileges(spec),
        "DiskCheck" => {
            let check = hearth_kinds::DiskCheckSpec::deserialize(spec).unwrap_or_default();
            let (discards_journal, ignores_drive) = (check.discard_journal, check.despite_failing_drive);
            vec![Privilege::DiskCheck { uuid: check.uuid, discards_journal, ignores_drive }]
        }
        "Erasure" => {
            let erasure = ErasureSpec::deserialize(spec).unwrap_or_default();
            let fingerprints = Vec::from_iter(erasure.drives.iter().map(|drive| drive.fingerprint.clone()));
            vec![Privilege::Erase { drives: erasure.describe_drives(), fingerprints, uuid: erasure.uuid }]
        }
        "User" if list("allow").any(|way| way == "SSH") => {
            list("sshKeys").map(|key| Privilege::SshKey(key.into())).collect()
        }
        "RemoteAccess" => remote_privileges(RemoteAccessSpec::deserialize(spec).unwrap_or_default()),
        "Exposure" => {
            let host = spec["host"].as_str().unwrap_or_default();
            let paths = [None].into_iter().chain(list("openPaths").map(|path| Some(path.to_owned())));
            paths.map(|open_path| Privilege::Exposure { host: host.into(), open_path }).collect()
        }
        "NetworkChange" => {
            vec![Privilege::Address(
                NetworkChangeSpec::deserialize(spec).unwrap_or_default().describe().into(),
            )]
        }
        "SwarmMember" => {
            // Read as the controller reads it, which does nothing with an invalid spec.
            let member = hearth_kinds::SwarmMemberSpec::deserialize(spec).ok().filter(|it| !it.excluded);
            Vec::from_iter(member.map(|it| Privilege::Swarm {
                fingerprint: it.manager.map(|manager| manager.fingerprint),
                subnet: it.subnet.unwrap_or_default(),
            }))
        }
        "Import" => vec![Privilege::Original(spec["source"].as_str().unwrap_or_default().into())],
        "GitSource" => vec![Privilege::GitSource(spec["url"].as_str().unwrap_or_default().into())],
        "BackupSpace" => vec![Privilege::BackupSpace(spec["port"].as_u64().unwrap_or_default())],
        "BackupTarget" => vec![
            Privilege::BackupLocation(Location::deserialize(spec).unwrap_or_default().describe()),
            Privilege::BackupRetention(Retention::deserialize(&spec["keep"]).unwrap_or_default()),
        ],
        "Restore" => {
            let restore = RestoreSpec::deserialize(spec).ok().filter(RestoreSpec::is_whole_home);
            Vec::from_iter(restore.map(|restore| Privilege::RestoreHome(restore.target)))
        }
        _ => Vec::new(),
    }
}
