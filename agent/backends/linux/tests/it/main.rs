//! Contract tests of volumes on the local disk.
//!
//! As root the marker is a `trusted.*` attribute and owners can be changed; otherwise it is a `user.*` attribute and
//! tests of owners are skipped. If the temporary directory has no extended attributes, the tests fail with
//! `HEARTH_REAL=1` and are skipped without it.

#[cfg(test)]
mod real_accounts;
#[cfg(test)]
mod real_linux;
#[cfg(test)]
mod private_host;
#[cfg(test)]
mod real_samba;
#[cfg(test)]
mod real_grants;
#[cfg(test)]
mod real_host_config;
#[cfg(test)]
mod real_backups;
#[cfg(test)]
mod real_disks;
#[cfg(test)]
mod real_tunnel;
#[cfg(test)]
mod real_relay_link;
#[cfg(test)]
mod real_line;
#[cfg(test)]
mod tailnet;
#[cfg(test)]
#[path = "../../../../../testbed/released/unpack.rs"]
mod record;
#[cfg(test)]
mod releases;
#[cfg(test)]
mod relay;
