//! The records of the names that lead to the home from outside: over IPv6, through a relay, and at deSEC.

use std::time::Duration;

use hearth_backends::dns::{NO_AUTHORITY, RecordKind};
use hearth_backends::perimeter::AddressState;
use hearth_backends::{BackendError, Op};
use hearth_fake::SampleLine;
use hearth_meta::SignedDuration;
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use crate::manifests::{app, object};
use crate::simulation::Simulation;

const MINUTES: Duration = Duration::from_secs(122);
const PHOTOS: &str = "photos.home.example.org";
const REMOTE: &str = "hearth-remote.home.example.org";
/// Of the fake router.
const HOME: &str = "203.0.113.7";
const RELAY: &str = "198.51.100.9";

fn change(simulation: &mut Simulation, object: &Value) {
    simulation.apply(object);
    simulation.wait(MINUTES / 4).unwrap();
    simulation.approve_grants().unwrap();
    simulation.wait(MINUTES).unwrap();
}

fn photos(exposure: &str) -> Value {
    let mut app = app("photos", &json!({ "web": { "image": "registry.home/web:1", "expose": ["8080"] } }));
    app["spec"]["exposure"] = exposure.into();
    app
}

/// The tunnel, with these further parts.
fn access(mut spec: Value) -> Value {
    spec["wireguard"] = json!({ "endpoint": REMOTE });
    object("RemoteAccess", "home", &spec)
}

fn with_relay() -> Value {
    access(json!({ "relay": { "address": RELAY, "publicKey": format!("{}=", "E".repeat(43)) } }))
}

fn home(seed: u64, domain: &Value) -> Simulation {
    let mut simulation = Simulation::split(seed);
    simulation.start();
    simulation.checker = None;
    set_ipv6(&simulation, "2001:db8:1::5");
    simulation.apply(&crate::domain::token("right"));
    simulation.apply(&photos("Internet"));
    change(&mut simulation, domain);
    simulation
}

fn set_ipv6(simulation: &Simulation, address: &str) {
    simulation
        .machine
        .change_ipv6(|it| it.addresses = vec![(address.parse().unwrap(), AddressState::Stable)]);
}

/// The A, AAAA and CAA records, each of which is empty if it does not exist.
fn records(simulation: &Simulation, name: &str) -> [String; 3] {
    simulation.machine.change_internet(|it| {
        [&it.records, &it.ipv6_records, &it.caa_records].map(|all| all.get(name).cloned().unwrap_or_default())
    })
}

#[track_caller]
fn expect_records(simulation: &Simulation, expected: [&str; 3]) {
    assert_eq!([records(simulation, PHOTOS), records(simulation, REMOTE)], [expected; 2]);
}

fn message(simulation: &Simulation) -> String {
    simulation.store().get(&key("Domain", "/home")).unwrap().status()["message"].to_string()
}

/// The provider does not answer after the next write of the app's name.
fn allow_one_write(simulation: &mut Simulation) {
    let mut writes = 0;
    simulation.faults = Box::new(move |operation| {
        let is_own = matches!(operation, Operation::Call(Op::WriteRecord, name) if name.starts_with(PHOTOS));
        writes += u32::from(is_own);
        if is_own && writes > 1 {
            Fault::Error(BackendError::Unavailable("no answer".into()))
        } else {
            Fault::None
        }
    });
}

fn allow_all_writes(simulation: &mut Simulation) {
    simulation.faults = Box::new(|_| Fault::None);
    simulation.wait(2 * MINUTES).unwrap();
}

#[test]
fn ipv6_record_follows_the_prefix_and_spares_a_foreign_one() {
    let (mut simulation, mut domain) = (home(121, &crate::domain::domain()), crate::domain::domain());
    simulation.machine.change_internet(|it| it.ipv6_records.insert(REMOTE.into(), "2001:db8:f::1".into()));
    change(&mut simulation, &access(json!({ "ipv6": {} })));
    assert_eq!(records(&simulation, PHOTOS), [HOME, "2001:db8:1::5", ""]);
    assert!(message(&simulation).contains("already points to 2001:db8:f::1"), "{}", message(&simulation));
    domain["spec"]["dns"]["replaceRecord"] = true.into();
    set_ipv6(&simulation, "2001:db8:2::5");
    change(&mut simulation, &domain);
    expect_records(&simulation, [HOME, "2001:db8:2::5", ""]);

    for (line, address) in [(SampleLine::SharedAddress, ""), (SampleLine::PublicAddress, HOME)] {
        simulation.machine.change_remote(|it| it.line = Some(line));
        simulation.wait(MINUTES).unwrap();
        expect_records(&simulation, [address, "2001:db8:2::5", ""]);
    }
    change(&mut simulation, &access(json!({})));
    expect_records(&simulation, [HOME, "", ""]);
}

#[test]
fn clock_that_is_set_back_removes_no_foreign_record() {
    let mut simulation = home(129, &crate::domain::domain());
    change(&mut simulation, &access(json!({})));
    assert_eq!(records(&simulation, PHOTOS), [HOME, "", ""]);
    simulation.jump_clock(SignedDuration::from_hours(-3));
    simulation.apply(&photos("Home"));
    simulation.machine.change_internet(|it| it.records.insert(PHOTOS.into(), "203.0.113.99".into()));
    simulation.wait(9 * MINUTES).unwrap();
    assert_eq!(records(&simulation, PHOTOS), ["203.0.113.99", "", ""]);
    assert_eq!(simulation.store().get(&key("Domain", "/home")).unwrap().status()["summary"], "Ready");
}

#[test]
fn caa_record_precedes_and_outlasts_the_way_to_the_relay() {
    let mut simulation = home(122, &crate::domain::domain());
    allow_one_write(&mut simulation);
    change(&mut simulation, &with_relay());
    assert_eq!(records(&simulation, PHOTOS), [HOME, "", NO_AUTHORITY]);
    allow_all_writes(&mut simulation);
    expect_records(&simulation, [RELAY, "", NO_AUTHORITY]);
    change(&mut simulation, &access(json!({})));
    expect_records(&simulation, [HOME, "", ""]);

    change(&mut simulation, &with_relay());
    allow_one_write(&mut simulation);
    change(&mut simulation, &photos("Home"));
    assert_eq!(records(&simulation, PHOTOS), ["", "", NO_AUTHORITY]);
    allow_all_writes(&mut simulation);
    assert_eq!(records(&simulation, PHOTOS), ["", "", ""]);
}

#[test]
fn relay_works_with_a_warning_if_caa_is_refused_or_taken() {
    let (mut simulation, own) = (home(123, &crate::domain::domain()), "0 issue \"ca.example\"");
    simulation.machine.change_internet(|it| {
        it.refused_kind = Some(RecordKind::Caa);
        it.caa_records.insert(PHOTOS.into(), own.into());
    });
    change(&mut simulation, &with_relay());
    assert_eq!(records(&simulation, REMOTE), [RELAY, "", ""]);
    let warning = format!("could obtain a certificate for {REMOTE}. The token is not accepted");
    assert!(message(&simulation).contains(&warning), "{}", message(&simulation));
    simulation.machine.change_internet(|it| it.refused_kind = None);
    simulation.wait(2 * MINUTES).unwrap();
    assert_eq!(records(&simulation, REMOTE), [RELAY, "", NO_AUTHORITY]);
    assert_eq!(records(&simulation, PHOTOS), [RELAY, "", own]);
    assert!(message(&simulation).contains("ca.example"), "{}", message(&simulation));
}

#[test]
fn desec_gets_addresses_at_most_twice_in_two_minutes() {
    let mut domain = crate::domain::domain();
    domain["spec"]["dns"] = json!({ "provider": "desec", "credentials": "dns-token" });
    let mut simulation = home(124, &domain);
    simulation.wait(2 * MINUTES).unwrap();
    let requests = |simulation: &Simulation| simulation.machine.writes()["write addresses home.example.org"];
    let before = requests(&simulation);
    simulation.apply(&access(json!({ "ipv6": {} })));
    simulation.wait(MINUTES / 4).unwrap();
    simulation.approve_grants().unwrap();
    simulation.wait(MINUTES / 2).unwrap();
    assert!(requests(&simulation) <= before + 2);
    simulation.wait(2 * MINUTES).unwrap();
    expect_records(&simulation, [HOME, "2001:db8:1::5", ""]);
    assert!(!simulation.machine.writes().contains_key(&format!("write record {PHOTOS}")));
}

#[test]
fn no_record_stays_at_a_removed_relay_on_a_shared_line() {
    let mut simulation = home(125, &crate::domain::domain());
    simulation.machine.change_remote(|it| it.line = Some(SampleLine::SharedAddress));
    change(&mut simulation, &with_relay());
    expect_records(&simulation, [RELAY, "", NO_AUTHORITY]);
    change(&mut simulation, &access(json!({})));
    expect_records(&simulation, ["", "", ""]);
}

#[test]
fn address_outlasts_an_outage_of_ipv4() {
    let mut simulation = home(126, &crate::domain::domain());
    change(&mut simulation, &access(json!({})));
    simulation.machine.change_remote(|it| it.line = Some(SampleLine::Ipv6Only));
    simulation.wait(MINUTES).unwrap();
    expect_records(&simulation, [HOME, "", ""]);
}
