//! [`RelayHost`]: the WireGuard interface of a relay, on the rented machine. The kernel forwards by the `rules`.

use std::net::SocketAddr;

use hearth_backends::BackendError;
use hearth_kinds::remote_access::relay::{HOME_ADDRESS, LINK_PORT, MTU};
use hearth_kinds::remote_access::relay_code::RelayCode;
use hearth_meta::Timestamp;

use super::wireguard;
use crate::base::{private_files, program};

mod rules;

/// The package's `setup` deletes the interface by this name.
const INTERFACE: &str = "wgr-hearth";
const OWN_ADDRESS: &str = "198.18.57.1";
const FORWARDING_SWITCH: &str = "/proc/sys/net/ipv4/ip_forward";

/// All its calls block.
#[derive(Default)]
pub struct RelayHost {
    /// What this process has set up, and how the programs have then listed it. Their versions spell it differently.
    written: Option<(RelayCode, Vec<String>)>,
}

/// Observed state of the link to the home.
#[derive(Debug, PartialEq)]
pub struct ObservedLink {
    /// That of the relay.
    pub public_key: String,
    /// From where the home has last connected.
    pub home_endpoint: Option<SocketAddr>,
    pub last_handshake: Option<Timestamp>,
}

impl RelayHost {
    /// Sets up the rules and the interface, unless they are as this process left them. Returns whether it wrote them.
    pub fn ensure(&mut self, code: &RelayCode) -> Result<bool, BackendError> {
        let is_kept = |(written, listed): &(RelayCode, Vec<String>)| {
            written == code && list_settings().as_ref() == Ok(listed)
        };
        if self.written.as_ref().is_some_and(is_kept) {
            return Ok(false);
        }
        self.written = None;
        program::require("wg", "wireguard-tools")?;
        program::require("iptables", "iptables")?;
        program::require("conntrack", "conntrack")?;
        // Without the rules, the home could send anywhere through this machine.
        rules::write().inspect_err(|_| drop(remove_interface()))?;
        set_up_interface(code)?;
        rules::forget_untranslated_flows()?;
        self.written = Some((code.clone(), list_settings()?));
        Ok(true)
    }

    pub fn remove(&mut self) -> Result<(), BackendError> {
        self.written = None;
        remove_interface()?;
        if program::is_installed("iptables") { rules::remove() } else { Ok(()) }
    }

    /// `None` without an interface, or without a home in it.
    pub fn inspect() -> Result<Option<ObservedLink>, BackendError> {
        if !has_interface()? {
            return Ok(None);
        }
        Ok(parse_dump(&program::run(&["wg", "show", INTERFACE, "dump"], "")?))
    }

    /// Whether the kernel forwards IPv4. The agent's unit may not change that.
    pub fn is_forwarding() -> Result<bool, BackendError> {
        Ok(private_files::load(FORWARDING_SWITCH.as_ref())?.is_some_and(|text| text.trim() == "1"))
    }
}

fn ip(words: &[&str]) -> Result<String, BackendError> {
    program::run(&[&["ip"], words].concat(), "")
}

fn has_interface() -> Result<bool, BackendError> {
    Ok(wireguard::find(INTERFACE)?.is_some())
}

/// `wireguard-go` ends with its interface.
fn remove_interface() -> Result<(), BackendError> {
    if has_interface()? { ip(&["link", "delete", "dev", INTERFACE]).map(drop) } else { Ok(()) }
}

fn set_up_interface(code: &RelayCode) -> Result<(), BackendError> {
    if !has_interface()? {
        wireguard::create(INTERFACE)?;
    }
    let (private_key, home_key, home) = (code.private_key(), code.home_key(), format!("{HOME_ADDRESS}/32"));
    let settings = format!(
        "[Interface]\nPrivateKey={private_key}\nListenPort={LINK_PORT}\n[Peer]\nPublicKey={home_key}\nAllowedIPs={home}\n"
    );
    // This removes a former home, and keeps the session of the present one.
    program::run(&["wg", "syncconf", INTERFACE, "/dev/stdin"], &settings)?;
    ip(&["address", "replace", &format!("{OWN_ADDRESS}/32"), "dev", INTERFACE])?;
    ip(&["link", "set", "dev", INTERFACE, "mtu", &MTU.to_string(), "up"])?;
    ip(&["route", "replace", &home, "dev", INTERFACE]).map(drop)
}

/// Everything that [`RelayHost::ensure`] sets, without counters and times.
fn list_settings() -> Result<Vec<String>, BackendError> {
    let mut listed = rules::list()?;
    listed.push(ip(&["-4", "address", "show", "dev", INTERFACE])?);
    listed.push(ip(&["-4", "route", "show", "dev", INTERFACE])?);
    let settings = program::run(&["wg", "showconf", INTERFACE], "")?;
    listed.extend(settings.lines().filter(|line| !line.starts_with("Endpoint")).map(str::to_owned));
    Ok(listed)
}

/// Reads the output of `wg show NAME dump`: a line for the interface, and one for the home.
fn parse_dump(dump: &str) -> Option<ObservedLink> {
    let mut lines = dump.lines().map(|line| Vec::from_iter(line.split('\t')));
    let (own, home) = (lines.next()?, lines.next()?);
    Some(ObservedLink {
        public_key: (*own.get(1)?).to_owned(),
        home_endpoint: home.get(2)?.parse().ok(),
        last_handshake: wireguard::parse_handshake(home.get(4)?).map(|time| time.0),
    })
}

#[cfg(test)]
mod tests {
    use super::parse_dump;

    const OWN: &str = "private=\tpublic=\t51821\toff\n";

    #[test]
    fn reads_home_before_and_after_its_first_handshake() {
        assert_eq!(parse_dump(OWN), None);
        let link =
            parse_dump(&format!("{OWN}home=\t(none)\t(none)\t198.18.57.2/32\t0\t0\t0\toff\n")).unwrap();
        assert_eq!((&*link.public_key, link.home_endpoint, link.last_handshake), ("public=", None, None));

        let home = "home=\t(none)\t[2001:db8::7]:4711\t198.18.57.2/32\t1800000000\t92\t180\toff\n";
        let link = parse_dump(&format!("{OWN}{home}")).unwrap();
        assert_eq!(link.home_endpoint.unwrap().to_string(), "[2001:db8::7]:4711");
        assert_eq!(link.last_handshake.unwrap().as_second(), 1_800_000_000);
    }
}
