//! `hearth remote ipv6`: publishes the machine's IPv6 address, or stops that.

use clap::Args;
use hearth_kinds::RemoteAccess;
use hearth_kinds::remote_access::Ipv6Settings;

use crate::output::Output;

/// Let devices and visitors reach the home over IPv6.
///
/// The address of this machine is published for WireGuard and for the apps on the internet. With the package, an admin
/// must approve that.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth remote ipv6 --open-ports\n  hearth remote ipv6 --off")]
pub(super) struct Ipv6Args {
    /// Ask the router to let the ports in use through its firewall.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    open_ports: Option<bool>,
    /// Do not publish the home's own IPv4 address, because the provider shares it among many homes.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    only: Option<bool>,
    /// Stop publishing the address.
    #[arg(long, conflicts_with_all = ["open_ports", "only"])]
    off: bool,
    /// With --off, only show what would be turned off.
    #[arg(long, requires = "off", conflicts_with_all = ["open_ports", "only"])]
    pub(super) dry_run: bool,
}

impl Ipv6Args {
    /// Keeps the settings whose flag is not given.
    pub(super) fn change(&self, stored: Option<Ipv6Settings>) -> Option<Ipv6Settings> {
        let old = stored.unwrap_or_default();
        let (open_ports, only) = (self.open_ports.unwrap_or(old.open_ports), self.only.unwrap_or(old.only));
        (!self.off).then_some(Ipv6Settings { open_ports, only })
    }
}

pub(super) fn show(access: &RemoteAccess, out: &Output) {
    if access.spec.ipv6.is_none() {
        return;
    }
    let status = access.status.as_ref().and_then(|status| status.ipv6.clone()).unwrap_or_default();
    out.line(if status.address.is_some() { "IPv6: on" } else { "IPv6: no address is published" });
    status.address.iter().for_each(|address| out.line(&format!("  address:  {address}")));
    if status.are_ports_opened {
        out.line("  router:   lets the ports through");
    }
}
