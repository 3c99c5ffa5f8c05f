//! Reads the saved rules of ufw. Ports that Docker publishes bypass them, so Hearth has to apply them itself.

use std::path::Path;
use std::{fs, io};

use hearth_kinds::permissions::Protocol;

use crate::base::kernel::if_exists;

const ANYWHERE: &str = "0.0.0.0/0";
const MDNS_PORT: u16 = 5353;

pub(super) fn is_closed(port: u16, protocol: Protocol) -> io::Result<bool> {
    let read = |path: &str| if_exists(fs::read_to_string(path)).map(Option::unwrap_or_default);
    // The settings stay when the package is removed.
    if !Path::new("/usr/sbin/ufw").try_exists()? || !has_setting(&read("/etc/ufw/ufw.conf")?, "ENABLED=yes") {
        return Ok(false);
    }
    if (port, protocol) == (MDNS_PORT, Protocol::Udp) && allows_mdns(&read("/etc/ufw/before.rules")?) {
        return Ok(false);
    }
    let default = has_setting(&read("/etc/default/ufw")?, "DEFAULT_INPUT_POLICY=ACCEPT");
    Ok(!is_allowed(&read("/etc/ufw/user.rules")?, port, protocol).unwrap_or(default))
}

/// As installed, ufw admits multicast DNS before it looks at any rule of the admin.
fn allows_mdns(rules: &str) -> bool {
    rules
        .lines()
        .any(|line| line.starts_with("-A ufw-before-input") && line.contains("--dport 5353 -j ACCEPT"))
}

fn has_setting(file: &str, setting: &str) -> bool {
    file.lines().any(|line| line.trim().replace(['"', '\''], "").eq_ignore_ascii_case(setting))
}

/// The decision of the first rule that allows the port to any device, or denies it to all.
fn is_allowed(rules: &str, port: u16, protocol: Protocol) -> Option<bool> {
    let contains_port = |range: &str| {
        let (first, last) = range.split_once(':').unwrap_or((range, range));
        range == "any"
            || matches!((first.parse::<u16>(), last.parse()), (Ok(first), Ok(last)) if (first..=last).contains(&port))
    };
    rules.lines().find_map(|line| {
        let words = line.strip_prefix("### tuple ###")?.split_whitespace();
        let words: Vec<&str> = words.filter(|word| !word.starts_with("comment=")).collect();
        let [action, protocols, ports, _, "any", source, .., direction] = words[..] else { return None };
        let applies = direction.starts_with("in")
            && (protocols == "any" || protocols == protocol.to_string())
            && ports.split(',').any(contains_port);
        let allows = action.contains("allow") || action.contains("limit");
        // A rule that trusts one interface, such as a VPN, says nothing about this port on the others.
        let is_general = if allows {
            direction == "in" || ports != "any"
        } else {
            direction == "in" && source == ANYWHERE
        };
        (applies && is_general).then_some(allows)
    })
}

#[cfg(test)]
mod tests {
    use hearth_kinds::permissions::Protocol::{Tcp, Udp};

    #[test]
    fn first_matching_rule_decides() {
        let rules = "\
### tuple ### deny any any 0.0.0.0/0 any 192.168.1.66 in
### tuple ### deny tcp 6005 0.0.0.0/0 any 0.0.0.0/0 in
### tuple ### allow tcp 80,6000:6007 0.0.0.0/0 any 0.0.0.0/0 in comment=6869
### tuple ### allow any 53 0.0.0.0/0 any 192.168.1.0/24 DNS - in
### tuple ### allow any any 0.0.0.0/0 any 0.0.0.0/0 in_wg0
### tuple ### allow any 25 0.0.0.0/0 any 0.0.0.0/0 out
";
        let ports = [(6005, Tcp), (6006, Tcp), (6006, Udp), (53, Udp), (25, Tcp)];
        let decisions = ports.map(|(port, protocol)| super::is_allowed(rules, port, protocol));
        assert_eq!(decisions, [Some(false), Some(true), None, Some(true), None]);
    }
}
