//! The IPv6 address that a name is published with, and the state of each address.
//!
//! Avahi does not answer that a name has no AAAA record, and macOS waits five seconds for that answer.

use std::net::Ipv6Addr;

use hearth_backends::perimeter::AddressState;

// The kernel's flags of an address, from `linux/if_addr.h`.
const TEMPORARY: u32 = 0x01;
const DUPLICATE: u32 = 0x08;
const DEPRECATED: u32 = 0x20;
const TENTATIVE: u32 = 0x40;
const UNSUITABLE: u32 = TEMPORARY | DUPLICATE | DEPRECATED;

/// The kernel's table of addresses; empty if IPv6 is switched off.
pub(crate) fn read_table() -> std::io::Result<String> {
    match std::fs::read_to_string("/proc/thread-self/net/if_inet6") {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(String::new()),
        table => table,
    }
}

/// The best address of an interface: a unique local one, since a provider may change the prefix of a global one, and a
/// link-local one only as the last resort, since some programs cannot use it.
pub(crate) fn select(table: &str, interface: i32) -> Option<Ipv6Addr> {
    let addresses = table.lines().filter_map(|line| {
        let [address, index, _, _, flags, _] = line.split_whitespace().collect::<Vec<_>>()[..] else {
            return None;
        };
        let is_suitable = i32::from_str_radix(index, 16) == Ok(interface)
            && u32::from_str_radix(flags, 16).is_ok_and(|flags| flags & UNSUITABLE == 0);
        u128::from_str_radix(address, 16).ok().filter(|_| is_suitable).map(Ipv6Addr::from_bits)
    });
    addresses.min_by_key(|address| (address.is_unicast_link_local(), !address.is_unique_local(), *address))
}

/// An address that the table lacks has just appeared.
pub(crate) fn find_state(table: &str, address: Ipv6Addr) -> AddressState {
    let hex = format!("{:032x}", address.to_bits());
    let flags = table.lines().find(|line| line.starts_with(&hex)).and_then(|it| it.split_whitespace().nth(4));
    match flags.and_then(|flags| u32::from_str_radix(flags, 16).ok()) {
        Some(flags) if flags & DEPRECATED != 0 => AddressState::Deprecated,
        Some(flags) if flags & (TEMPORARY | DUPLICATE | TENTATIVE) == 0 => AddressState::Stable,
        _ => AddressState::Transient,
    }
}

#[cfg(test)]
mod tests {
    use hearth_backends::perimeter::AddressState::{Deprecated, Stable, Transient};

    #[test]
    fn state_follows_the_flags_of_the_address() {
        let address = "2001:db8::1".parse().unwrap();
        let flags = ["00", "80", "01", "40", "c8", "20", "21"];
        let states = flags.map(|flags| {
            super::find_state(&format!("20010db8000000000000000000000001 02 40 00 {flags}     eth0"), address)
        });
        assert_eq!(states, [Stable, Stable, Transient, Transient, Transient, Deprecated, Deprecated]);
        assert_eq!(super::find_state("", address), Transient);
    }

    #[test]
    fn selects_the_most_stable_address_of_the_interface() {
        let table = "\
fe800000000000000000000000000002 02 40 20 80     eth0
20010db8000000000000000000000001 02 40 00 01     eth0
20010db8000000000000000000000002 02 40 00 00     eth0
fd000000000000000000000000000002 02 40 00 20     eth0
20010db8000000000000000000000003 03 40 00 00    wlan0
fd000000000000000000000000000003 03 40 00 00    wlan0
fe800000000000000000000000000004 1a 40 20 80     eth1
";
        let selected = [2, 3, 26, 5].map(|index| super::select(table, index).map(|ip| ip.to_string()));
        let expected = [Some("2001:db8::2"), Some("fd00::3"), Some("fe80::4"), None];
        assert_eq!(selected.each_ref().map(Option::as_deref), expected);
    }
}
