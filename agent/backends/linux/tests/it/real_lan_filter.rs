//! The rules that keep apps from the LAN, in a network of their own. `lan_filter.sh` plays the app and the LAN.
#![expect(clippy::disallowed_methods, reason = "plays the app and the LAN")]

use std::collections::BTreeSet;
use std::process::Command;

use hearth_backends::lan_filter::LanBlock;
use hearth_backends::perimeter::PortFilter;
use hearth_backends::{LanFilter, Perimeter};
use hearth_contracts::lan_filter::{
    block, blocks_are_replaced_repaired_and_removed, values_that_are_unfit_for_rules_are_rejected,
};
use hearth_kinds::network::LanException;
use hearth_kinds::permissions::{HostPort, Protocol};
use hearth_linux::{LinuxLanFilter, LinuxPerimeter};

use crate::{private_host, record};

const SAVED: &str = "/etc/hearth/firewall";
const LOAD: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../package/load-firewall");
const UNLOAD: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../package/unload-firewall");

fn play(step: &str) -> String {
    let script = format!("{}\n{step}", include_str!("lan_filter.sh"));
    let output = Command::new("bash").arg("-ec").arg(script).output().unwrap();
    assert!(output.status.success(), "{step}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).trim().to_owned()
}

fn new_filter() -> LinuxLanFilter {
    LinuxLanFilter::new("hearth", SAVED.into(), || Ok(Vec::new()))
}

fn app_block() -> LanBlock {
    let mut block = block(1);
    block.exceptions.extend(LanException::new("mail.lan", 25));
    let datagrams = |host: &str, port| LanException { host: host.into(), port, protocol: Protocol::Udp };
    block.exceptions.extend([datagrams("192.168.1.7", 22), datagrams("10.89.1.1", 7000)]);
    block.boundary.networks.insert("198.51.100.0/24".parse().unwrap());
    block
}

const REFUSED: [&str; 7] = [
    "tcp 10.89.1.1 22",
    "tcp 100.100.1.2 80",
    "tcp 192.168.1.5 9000",
    "tcp 192.168.1.7 80",
    "udp 192.168.1.7 9000",
    "tcp 192.168.1.7 22",
    "tcp 198.51.100.7 80",
];

fn expect_calls(from: &str, calls: &[&str], result: &str) {
    for call in calls {
        assert_eq!(play(&format!("call {from} {call}")), result, "from {from} to {call}");
    }
}

fn expect_block() {
    expect_calls("app", &REFUSED, "refused");
    let dns = ["udp 192.168.1.7 53", "tcp 192.168.1.7 53", "udp 10.89.1.1 53"];
    let own = ["tcp 10.89.1.3 9000", "udp 10.89.1.3 9000", "tcp 10.89.1.1 80", "tcp 192.168.1.5 80"];
    expect_calls("app", &[&dns[..], &own, &["tcp 203.0.113.80 80", "tcp 192.168.1.7 25"]].concat(), "open");
    expect_calls("app", &["udp 192.168.1.7 22", "udp 10.89.1.1 7000"], "open");
    expect_calls("laptop", &["tcp 10.89.1.2 9000", "udp 10.89.1.2 9000", "tcp 192.168.1.5 22"], "open");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn real_linux_lan_filter_keeps_its_contract() {
    if private_host::enter(&["--network"]) {
        blocks_are_replaced_repaired_and_removed(&new_filter(), || drop(play("iptables -t nat -F"))).await;
        values_that_are_unfit_for_rules_are_rejected(&new_filter()).await;
        assert!(!play(&format!("iptables-save; ip6tables-save; ls {SAVED}")).contains("hearth-lan"));
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn real_linux_rollback_removes_only_the_lan_filter() {
    if private_host::enter(&["--network"]) {
        let rules = || play("{ iptables-save; ip6tables-save; } | grep -e ^-A -e hearth | sort");
        play("iptables -t mangle -N hearth-home; iptables -t mangle -A PREROUTING -j hearth-home");
        let before = rules();
        new_filter().write_block(&block(1)).await.unwrap();
        assert_ne!(rules(), before);
        play(&format!("{UNLOAD} {SAVED}; {UNLOAD} {SAVED}; {LOAD}"));
        assert_eq!(rules(), before);
    }
}

async fn blocks_only_the_lan(variant: &str) {
    play(&format!(
        "use_iptables {variant}; iptables -V | grep -E '{variant}|{}'",
        variant.replace("nft", "nf_tables")
    ));
    play("build_home; begin_streams");
    let (filter, block) = (new_filter(), app_block());
    filter.write_block(&block).await.unwrap();
    assert_eq!(play("ends_of_streams"), "refused silent");
    expect_block();
    let blocked = filter.inspect_block(&block.network).await.unwrap().unwrap().blocked;
    let blocked = blocked.iter().map(|it| format!("{} {} {}", it.protocol, it.address, it.port));
    assert_eq!(BTreeSet::from_iter(blocked), REFUSED.map(String::from).into());

    // Another firewall cannot let it pass.
    play("iptables -I INPUT -j ACCEPT; iptables -I FORWARD -j ACCEPT");
    expect_calls("app", &REFUSED, "refused");

    // A boot, with one file that is damaged.
    let perimeter = LinuxPerimeter::new("hearth", SAVED.into(), || Ok(Vec::new()));
    let ports = PortFilter {
        ports: [HostPort { port: 445, protocol: Protocol::Tcp }].into(),
        ..PortFilter::default()
    };
    perimeter.write_filter(&ports).await.unwrap();
    play(&format!("flush; echo damaged >{SAVED}/hearth-apps.iptables; ! {LOAD} && ! {LOAD}"));
    expect_block();
    assert!(perimeter.inspect_filter(&ports).await.unwrap().is_in_effect);
    let filter = new_filter();
    assert!(filter.list_blocks().await.unwrap()[0].is_in_effect);

    play("echo '100.100.1.2 mail.lan' >/etc/hosts");
    assert!(!filter.list_blocks().await.unwrap()[0].is_in_effect);
    filter.repair_blocks().await.unwrap();
    expect_calls("app", &["tcp 100.100.1.2 25"], "open");
    expect_calls("app", &["tcp 192.168.1.7 25"], "refused");

    filter.remove_block(&block.network).await.unwrap();
    expect_calls("app", &REFUSED, "open");
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_real_linux_blocks_only_the_lan_with_nft() {
    if private_host::enter(&["--network"]) {
        blocks_only_the_lan("nft").await;
    }
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_real_linux_blocks_only_the_lan_with_legacy() {
    if private_host::enter(&["--network"]) {
        blocks_only_the_lan("legacy").await;
    }
}

/// The rules load at boot, and the agent can repair them before the server has started.
#[tokio::test]
#[ignore = "needs the real machine"]
async fn blocks_of_an_earlier_release_are_loaded() {
    if !private_host::enter(&["--network"]) {
        return;
    }
    for record in record::since("6feb8e34").iter().map(|it| record::unpack(it)) {
        let saved = record.path().join("firewall");
        play(&format!("{UNLOAD} {SAVED}; mkdir -p {SAVED}; cp {}/* {SAVED}; {LOAD}", saved.display()));
        let (rules, filter) = (play("iptables-save"), new_filter());
        let blocks = filter.list_blocks().await.unwrap();
        let ledger = blocks.iter().find(|it| it.block.network.contains("ledger")).unwrap();
        assert!(rules.contains(&format!("br-{}", &ledger.block.network_id[..12])), "{rules}");
        assert!(!blocks.iter().any(|it| it.block.network.contains("pantry")), "it may use the LAN");
        filter.repair_blocks().await.unwrap();
        assert!(filter.list_blocks().await.unwrap().iter().all(|it| it.is_in_effect));
    }
}
