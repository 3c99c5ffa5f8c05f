//! Looks up host names in an executable that is linked statically.
//!
//! A static glibc loads the name service modules of the machine, such as libnss-mdns. They need the glibc that they were
//! built for, and crash the process with any other.

use std::net::IpAddr;

use crate::base::program;

/// Restricts the lookups of a static executable to `/etc` and DNS, which need no module. Call it before any thread starts.
pub fn avoid_modules() {
    #[cfg(all(target_env = "gnu", target_feature = "crt-static"))]
    glibc::use_built_in_services();
}

/// Returns the address of a `.local` name, IPv4 first. Only a module finds it, so the machine's own `getent` is asked.
/// Returns `None` for other names and without an answer; the usual lookup then finds the name or reports the error.
pub fn find_local_address(host: &str) -> Option<IpAddr> {
    if !host.trim_end_matches('.').to_ascii_lowercase().ends_with(".local") {
        return None;
    }
    parse_address(&program::run(&["getent", "ahosts", "--", host], "").ok()?)
}

fn parse_address(output: &str) -> Option<IpAddr> {
    output.lines().filter_map(|line| line.split_whitespace().next()?.parse().ok()).min_by_key(IpAddr::is_ipv6)
}

#[cfg(all(target_env = "gnu", any(test, target_feature = "crt-static")))]
#[expect(unsafe_code, reason = "no crate wraps this function of glibc")]
mod glibc {
    use std::ffi::{CStr, c_char, c_int};

    unsafe extern "C" {
        fn __nss_configure_lookup(database: *const c_char, services: *const c_char) -> c_int;
    }

    pub(super) fn use_built_in_services() {
        configure(c"hosts", c"files dns");
        for database in [c"passwd", c"group", c"services"] {
            configure(database, c"files");
        }
    }

    /// Replaces a line of `/etc/nsswitch.conf` for this process.
    pub(super) fn configure(database: &CStr, services: &CStr) {
        // SAFETY: both arguments end with a null byte, and glibc copies what it keeps.
        unsafe { __nss_configure_lookup(database.as_ptr(), services.as_ptr()) };
    }
}

#[cfg(test)]
mod tests {
    use super::{find_local_address, parse_address};

    #[test]
    fn prefers_ipv4_and_skips_scoped_addresses() {
        let output =
            "fe80::1%2 STREAM hearth.local\nfd00::5 STREAM\n192.168.1.5     STREAM \n192.168.1.6 DGRAM\n";
        assert_eq!(parse_address(output), Some([192, 168, 1, 5].into()));
        assert_eq!(parse_address("fe80::1%2 STREAM\nfd00::5 STREAM\n"), "fd00::5".parse().ok());
        assert_eq!(parse_address(""), None);
        assert_eq!(find_local_address("localhost"), None);
    }

    #[cfg(target_env = "gnu")]
    #[test]
    fn built_in_services_load_no_module() {
        use std::net::ToSocketAddrs;

        let loads_module = || {
            assert!("localhost:80".to_socket_addrs().is_ok());
            std::fs::read_to_string("/proc/self/maps").unwrap().contains("libnss_compat")
        };
        // This module is part of every glibc.
        super::glibc::configure(c"hosts", c"compat files");
        super::glibc::use_built_in_services();
        assert!(!loads_module());
        super::glibc::configure(c"hosts", c"compat files");
        assert!(loads_module());
    }
}
