//! WireGuard, dnsmasq and iptables in a network of their own, with a device in a second one.
#![expect(clippy::disallowed_methods, reason = "plays the device")]

use std::collections::BTreeMap;
use std::net::TcpListener;
use std::process::Command;

use hearth_backends::Tunnel;
use hearth_contracts::tunnel::{self, address, rules, settings};
use hearth_linux::{LinuxTunnel, LinuxUplink};

use crate::private_host;

/// The output of a script that has succeeded.
fn shell(script: &str) -> Option<String> {
    let output = Command::new("bash").args(["-ec", script]).output().unwrap();
    eprint!("{}", String::from_utf8_lossy(&output.stderr));
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

fn reaches(host: &str, port: u16) -> bool {
    shell(&format!("ip netns exec phone timeout 2 bash -c ': </dev/tcp/{host}/{port}'")).is_some()
}

/// The phone sends everything into the tunnel, and a neighbour of the machine listens at 192.168.1.9.
fn start_phone(server_key: &str) -> String {
    let script = format!(
        "ip netns add phone; ip netns add neighbour; echo 1 >/proc/sys/net/ipv4/ip_forward
        link() {{
            ip link add $1 type veth peer name eth0 netns $1; ip address add $2/24 dev $1; ip link set $1 up
            ip -n $1 address add $3/24 dev eth0; ip -n $1 link set eth0 up
        }}
        link phone 203.0.113.1 203.0.113.2; link neighbour 192.168.1.5 192.168.1.9
        ip -n neighbour route add default via 192.168.1.5
        ip netns exec neighbour busybox httpd -p 80
        ip -n phone link add wg0 type wireguard || ip netns exec phone wireguard-go wg0 >/dev/null
        wg genkey | ip netns exec phone wg set wg0 private-key /dev/stdin \
            peer {server_key} endpoint 203.0.113.1:51820 allowed-ips 0.0.0.0/0
        ip -n phone address add 10.213.57.2/32 dev wg0; ip -n phone link set wg0 up; ip -n phone route add default dev wg0
        ip netns exec phone wg show wg0 public-key"
    );
    shell(&script).unwrap()
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn real_linux_tunnel_leads_only_to_hearth() {
    if !private_host::enter(&["--network"]) {
        return;
    }
    let tunnel = LinuxTunnel::new("hearth", "/run/tunnel/key".into());
    tunnel::key_outlasts_changes_and_a_stop(&tunnel).await;
    tunnel::peers_are_replaced_with_their_rules(&tunnel).await;
    tunnel::uplink_is_watched_until_it_is_given_up(&LinuxUplink::default()).await;

    tunnel.start(&settings()).await.unwrap();
    let key = start_phone(&tunnel.inspect().await.unwrap().unwrap().public_key.unwrap());
    let (peers, _listeners) =
        ([(key.clone(), address(2))].into(), [22, 80, 445].map(|it| TcpListener::bind(("0.0.0.0", it))));
    tunnel.write_peers(&peers, &rules()).await.unwrap();
    assert!(shell("ip netns exec phone busybox ping -c 1 -W 20 10.213.57.1").is_some());
    assert!(reaches("10.213.57.1", 80) && reaches("192.168.1.5", 80) && reaches("10.213.57.1", 445));
    assert!(!reaches("10.213.57.1", 22) && !reaches("192.168.1.9", 80));
    assert!(tunnel.inspect().await.unwrap().unwrap().peers[&key].last_handshake.is_some());
    let answer = shell("ip netns exec phone busybox nslookup -type=a photos.local 10.213.57.1").unwrap();
    assert!(answer.ends_with("photos.local\nAddress: 10.213.57.1"), "{answer}");

    shell("iptables -t mangle -F").unwrap();
    assert!(reaches("192.168.1.9", 80) && tunnel.has_rules(&rules()).await == Ok(false));
    tunnel.write_peers(&BTreeMap::new(), &rules()).await.unwrap();
    assert!(!reaches("10.213.57.1", 80));
    shell("kill $(cat /run/dnsmasq-wg-hearth.pid); sleep 0.5").unwrap();
    assert_eq!(tunnel.inspect().await.unwrap().unwrap().settings, None);
    tunnel.stop().await.unwrap();
    assert!(!shell("iptables-save").unwrap().contains("wg-hearth"));
}
