//! Tests of the Linux backends. Those in the `real_` modules need root and the programs of `testbed/test --machine`.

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
mod real_lan_filter;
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
mod machine_transfer;
#[cfg(test)]
mod real_git;
