//! IPv6 and the relay, with an agent: which addresses are published, and which ports the router is asked for.

use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::perimeter::AddressState::{self, Deprecated, Stable, Transient};
use hearth_fake::SampleLine;
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use crate::manifests::object;
use crate::simulation::Simulation;

const MINUTES: Duration = Duration::from_secs(122);
const FIRST: &str = "2001:db8:1::5";
const SECOND: &str = "2001:db8:2::5";

fn home(seed: u64, line: SampleLine) -> Simulation {
    let mut simulation = Simulation::split(seed);
    simulation.start();
    simulation.checker = None;
    simulation.machine.change_remote(|remote| remote.line = Some(line));
    set_addresses(&mut simulation, &[("2001:db8:1::1", Transient), ("fd00::5", Stable), (FIRST, Stable)]);
    simulation
}

fn set_addresses(simulation: &mut Simulation, addresses: &[(&str, AddressState)]) {
    let parsed = addresses.iter().map(|(address, state)| (address.parse().unwrap(), *state)).collect();
    simulation.machine.change_ipv6(|ipv6| ipv6.addresses = parsed);
    simulation.wait(MINUTES).unwrap();
}

fn change(simulation: &mut Simulation, object: &Value) {
    simulation.apply(object);
    simulation.wait(MINUTES).unwrap();
}

fn approve(simulation: &mut Simulation) {
    simulation.approve_grants().unwrap();
    simulation.wait(2 * MINUTES).unwrap();
}

fn access(spec: &Value) -> Value {
    object("RemoteAccess", "home", spec)
}

fn expose_dashboard(simulation: &mut Simulation) {
    let mut exposure = object("Exposure", "dashboard", &json!({ "host": "hearth.local" }));
    exposure["metadata"]["namespace"] = "system".into();
    change(simulation, &exposure);
}

/// Those of RemoteAccess and of the dashboard's Exposure.
fn statuses(simulation: &Simulation) -> [Value; 2] {
    [key("RemoteAccess", "/home"), key("Exposure", "system/dashboard")]
        .map(|key| simulation.store().get(&key).map(|it| it.status().clone()).unwrap_or_default())
}

/// The address and the ports that the router is asked for; empty if it is not asked.
fn requested(simulation: &Simulation) -> String {
    let Some(request) = simulation.machine.change_ipv6(|it| it.request.clone()) else { return String::new() };
    let ports = Vec::from_iter(request.ports.iter().map(ToString::to_string));
    format!("{} {}", request.address, ports.join(" "))
}

#[test]
fn ipv6_is_published_once_approved_and_follows_the_prefix() {
    let mut simulation = home(141, SampleLine::DsLite);
    simulation.apply(&object("HomeNetwork", "home", &json!({})));
    expose_dashboard(&mut simulation);
    change(&mut simulation, &access(&json!({ "wireguard": {} })));
    approve(&mut simulation);
    change(&mut simulation, &access(&json!({ "wireguard": {}, "ipv6": { "openPorts": true } })));
    let [remote, exposure] = statuses(&simulation);
    assert_eq!([&remote["reason"], &exposure["reason"]], ["ApprovalRequired", "ExposureBlocked"]);
    assert!(remote["endpoint"].is_null() && exposure["publicIpv6Address"].is_null());
    assert_eq!(requested(&simulation), "");

    approve(&mut simulation);
    for address in [FIRST, SECOND] {
        let [remote, exposure] = statuses(&simulation);
        assert_eq!([&remote["summary"], &exposure["summary"]], ["Ready", "Ready"]);
        assert_eq!(remote["endpoint"], format!("[{address}]:51820"));
        assert_eq!(exposure["publicIpv6Address"], address);
        assert!(remote["publicAddress"].is_null() && exposure["publicAddress"].is_null());
        assert_eq!([&remote["ipv6"]["isIpv4Unreachable"], &exposure["isIpv4Unreachable"]], [true, true]);
        assert_eq!(requested(&simulation), format!("{address} 443/tcp 51820/udp"));
        // The router refuses the low port.
        assert!(remote["advice"].to_string().contains(&format!("allow 443/tcp to {address}")), "{remote}");
        set_addresses(&mut simulation, &[(SECOND, Stable), (FIRST, Deprecated)]);
    }
    let home = simulation.store().get(&key("HomeNetwork", "/home")).unwrap();
    assert_eq!(home.status()["machineNetworks"], json!(["2001:db8:1::5/128", "2001:db8:2::/64"]));

    set_addresses(&mut simulation, &[(SECOND, Deprecated)]);
    let [remote, exposure] = statuses(&simulation);
    assert_eq!([&remote["reason"], &exposure["reason"]], ["RemoteAccessBlocked", "ExposureBlocked"]);
    assert!(exposure["publicIpv6Address"].is_null());
    assert_eq!(requested(&simulation), "");
}

#[test]
fn router_opens_only_approved_ports_despite_failing_calls() {
    for fault in [Fault::Error(BackendError::Unavailable("connection refused".into())), Fault::ReplyLost] {
        let (mut simulation, mut failed) = (home(142, SampleLine::PublicAddress), Vec::new());
        simulation.faults = Box::new(move |operation| match operation {
            Operation::Call(op, _) if op.trait_name() == "Pinholes" && !failed.contains(op) => {
                failed.push(*op);
                fault.clone()
            }
            _ => Fault::None,
        });
        change(&mut simulation, &access(&json!({ "wireguard": {}, "ipv6": {} })));
        approve(&mut simulation);
        change(&mut simulation, &access(&json!({ "wireguard": {}, "ipv6": { "openPorts": true } })));
        assert_eq!(statuses(&simulation)[0]["ipv6"]["address"], FIRST);
        assert_eq!(requested(&simulation), "");
        approve(&mut simulation);

        let space = json!({ "quota": "500G", "address": FIRST });
        change(&mut simulation, &object("BackupSpace", "parents", &space));
        assert_eq!(requested(&simulation), format!("{FIRST} 51820/udp"));
        approve(&mut simulation);
        assert_eq!(requested(&simulation), format!("{FIRST} 8430/tcp 51820/udp"));
        assert_eq!(statuses(&simulation)[0]["ipv6"]["arePortsOpened"], true);

        simulation.delete("RemoteAccess", "/home");
        simulation.wait(MINUTES).unwrap();
        assert_eq!((requested(&simulation), statuses(&simulation)[0].is_null()), (String::new(), true));
    }
}

#[test]
fn admin_withdraws_ipv4_behind_a_silent_router() {
    let mut simulation = home(143, SampleLine::SilentRouter);
    change(&mut simulation, &access(&json!({ "wireguard": {} })));
    approve(&mut simulation);
    change(&mut simulation, &access(&json!({ "wireguard": {}, "ipv6": { "only": true } })));
    assert_eq!(statuses(&simulation)[0]["endpoint"], "203.0.113.7:51820", "IPv4 stays until the approval");
    change(&mut simulation, &access(&json!({ "wireguard": {}, "ipv6": {} })));
    approve(&mut simulation);
    let [remote, _] = statuses(&simulation);
    assert_eq!(remote["endpoint"], "203.0.113.7:51820");
    assert!(remote["advice"].to_string().contains("remote ipv6 --only"), "{remote}");
    change(&mut simulation, &access(&json!({ "wireguard": {}, "ipv6": { "only": true } })));
    assert_eq!(statuses(&simulation)[0]["endpoint"], format!("[{FIRST}]:51820"));
}

#[test]
fn address_of_a_relay_is_published_only_while_it_is_in_use() {
    let mut simulation = home(144, SampleLine::PublicAddress);
    expose_dashboard(&mut simulation);
    let wireguard = json!({ "port": 4500 });
    change(
        &mut simulation,
        &access(&json!({ "wireguard": wireguard, "relay": { "address": "198.51.100.9" } })),
    );
    assert!(statuses(&simulation)[0]["publicAddress"] != "198.51.100.9");
    approve(&mut simulation);
    let [remote, exposure] = statuses(&simulation);
    assert_eq!([&remote["endpoint"], &exposure["publicAddress"]], ["198.51.100.9:51820", "198.51.100.9"]);
    assert!(exposure["routerAddress"].is_null() && exposure["advice"].is_null(), "{exposure}");
    // No relay has joined.
    assert_eq!(exposure["reason"], "ExposureBlocked");

    // Its address may soon be a stranger's, so it is not kept as the last known one.
    simulation.machine.change_remote(|remote| remote.line = Some(SampleLine::Offline));
    simulation.wait(MINUTES).unwrap();
    change(&mut simulation, &access(&json!({ "wireguard": wireguard })));
    assert!(statuses(&simulation).iter().all(|status| status["publicAddress"].is_null()));
}
