//! Backends for the Linux machine itself.
//!
//! - [`volumes`]: data directories with their markers and snapshots, and the files of each instance.
//! - [`backups`]: repositories of restic, and the transfers to and from them.
//! - [`receivers`]: the processes that receive the backups of other homes.
//! - [`file_systems`]: free space, and what running containers have mounted.
//! - [`folders`]: directories of people's files, and their mounts for containers.
//! - [`remapping`]: ID-mapped mounts and devices, for a Docker with `userns-remap`.
//! - [`disks`]: drives, the file systems and pools on them, and their encryption.
//! - [`moves`]: moving a folder to another disk.
//! - [`originals`]: the files of apps that move in.
//! - [`accounts`]: people's accounts, passwords and SSH keys.
//! - [`shares`]: folders on the network, through Samba.
//! - [`files`]: the files in shared folders, for the dashboard.
//! - [`dlna`]: folders for televisions, through minidlna.
//! - [`system`]: the name, the time zone and the power of the machine.
//! - [`interfaces`]: its addresses, and trials of other ones.
//! - [`releases`]: new versions of Hearth, and security updates.
//! - [`host`]: ports in use, the firewall, and devices.
//! - [`sensors`]: the health of drives and pools, memory pressure, and what the machine and its containers use.
//! - [`host_config`]: drop-ins under `/etc`, systemd units and Debian packages.
//! - [`name_lookup`]: host names in a static executable.
//! - [`perimeter`]: the networks of the machine, and the packet filter for ports that answer only at home.
//! - [`handover`]: visitors wait while the proxy is replaced.
//! - [`ports`]: which program listens on a port.
//! - [`transient`]: systemd units for programs that need more than the agent may do.
//!
//! This crate makes no decisions: each call does one thing and reports
//! what it found.

pub mod accounts;
pub mod backups;
pub mod data_disk;
pub mod disk_usage;
pub mod disks;
pub mod file_systems;
pub mod dlna;
pub mod files;
pub mod interfaces;
pub mod system;
pub mod folders;
pub mod handover;
mod hardware;
pub mod host;
pub mod host_config;
mod installed_caddy;
mod iptables;
mod swarm_filter;
mod lanes;
pub mod moves;
mod relay;
pub mod name_lookup;
pub mod originals;
pub mod perimeter;
pub mod ports;
mod place;
mod private_files;
mod program;
pub mod receivers;
pub mod releases;
pub mod remapping;
pub mod sensors;
pub mod shares;
pub mod tailnet;
pub mod transient;
mod tree;
pub mod tunnel;
pub mod uplink;
pub mod volumes;

pub use accounts::LinuxAccounts;
pub use backups::LinuxBackups;
pub use disks::LinuxDisks;
pub use dlna::LinuxDlna;
pub use file_systems::LinuxFileSystems;
pub use files::LinuxFiles;
pub use folders::LinuxFolders;
pub use host::LinuxHost;
pub use host_config::LinuxHostConfig;
pub use installed_caddy::InstalledCaddy;
pub use interfaces::LinuxInterfaces;
pub use moves::LinuxMoves;
pub use originals::LinuxOriginals;
pub use perimeter::LinuxPerimeter;
pub use program::{check_executes, run_step};
pub use receivers::LinuxReceivers;
pub use relay::LinuxRelay;
pub use releases::LinuxReleases;
pub use sensors::LinuxSensors;
pub use shares::Samba;
pub use system::LinuxSystem;
pub use tailnet::LinuxTailnet;
pub use tunnel::LinuxTunnel;
pub use uplink::LinuxUplink;
pub use volumes::LinuxVolumes;
