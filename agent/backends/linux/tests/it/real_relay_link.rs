//! The link with WireGuard and iptables in a network of its own. `relay_link.sh` plays the relay and its visitors.
#![expect(clippy::disallowed_methods, reason = "plays the relay")]

use std::collections::BTreeMap;
use std::net::TcpListener;
use std::process::Command;

use hearth_backends::RelayLink;
use hearth_backends::relay_link::LinkSettings;
use hearth_contracts::relay_link::{key_outlasts_changes_and_a_removal, settings};
use hearth_linux::LinuxRelayLink;

use crate::private_host;

/// The output of a step that has succeeded.
fn play(step: &str) -> Option<String> {
    let script = format!("{}\n{step}", include_str!("relay_link.sh"));
    let output = Command::new("bash").arg("-ec").arg(script).output().unwrap();
    eprint!("{step}: {}", String::from_utf8_lossy(&output.stderr));
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_real_linux_link_admits_only_strangers_at_its_ports() {
    if !private_host::enter(&["--network"]) {
        return;
    }
    let link = LinuxRelayLink::new("hearth", "/run/link/key".into());
    key_outlasts_changes_and_a_removal(&link).await;

    let open = settings(&play("start_internet").unwrap());
    link.write(&LinkSettings::default()).await.unwrap();
    play(&format!("join {}", link.inspect().await.unwrap().unwrap().public_key.unwrap())).unwrap();
    link.write(&open).await.unwrap();
    let listeners = [8443, 445].map(|port| TcpListener::bind(("0.0.0.0", port)).unwrap());
    assert!(play("ping_through_tunnel").is_some());
    assert!(play("visit 203.0.113.9 203.0.113.5 443").is_some());
    assert_eq!(listeners[0].accept().unwrap().1.ip().to_string(), "203.0.113.9");
    assert!(link.inspect().await.unwrap().unwrap().last_handshake.is_some());

    // From here on, only the link itself stands in the way.
    play("on relay iptables -F; iptables -P INPUT ACCEPT; echo 0 >/proc/sys/net/ipv4/conf/all/rp_filter")
        .unwrap();
    let forged = "192.168.7.7 203.0.113.5 443";
    for visit in
        [forged, "203.0.113.9 203.0.113.5 445", "203.0.113.9 203.0.113.5 8443", "203.0.113.9 192.168.1.5 445"]
    {
        assert_eq!(play(&format!("visit {visit}")), None, "{visit}");
    }
    for damage in ["iptables -t mangle -F", "ip rule delete table 51821", "ip link set wgl-hearth down"] {
        play(damage).unwrap();
        assert_eq!(link.inspect().await.unwrap().unwrap().settings, None, "{damage}");
        link.write(&open).await.unwrap();
    }
    link.write(&LinkSettings { ports: BTreeMap::new(), ..open }).await.unwrap();
    assert_eq!(play("visit 203.0.113.9 203.0.113.5 443"), None);

    let program = "$(readlink -f /usr/sbin/iptables-restore)";
    play(&format!("mount --bind /bin/false {program}")).unwrap();
    assert!(link.write(&LinkSettings::default()).await.is_err());
    play(&format!("umount {program}")).unwrap();
    assert_eq!(link.inspect().await.unwrap(), None, "no link outlasts its filter");
    link.remove().await.unwrap();
    let left = play("iptables-save; ip rule").unwrap();
    assert!(!left.contains("wgl-hearth") && !left.contains("51821"), "{left}");
}
