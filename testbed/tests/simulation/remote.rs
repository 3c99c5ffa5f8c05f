//! Remote access with an agent: who gets into the tunnel, and for how long.

use std::time::Duration;

use hearth_backends::BackendError;
use hearth_meta::labels::PAUSED_UNTIL;
use hearth_meta::{SignedDuration, Time};
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use crate::manifests::object;
use crate::simulation::Simulation;

const PHONE: &str = "hSDwCYkwp1R0i33ctD73Wg2/Og0mOBr066SpjqqbTmo=";
const TABLET: &str = "3p7bfXt9wbTTW2HC7OQ1Nz+DQ8hbeGdNrfx+FG+IK08=";
const MOMENT: Duration = Duration::from_secs(5);
const MINUTE: Duration = Duration::from_secs(61);

fn access(wireguard: &Value) -> Value {
    object("RemoteAccess", "home", &json!({ "wireguard": wireguard }))
}

fn status(simulation: &Simulation, kind: &str, name: &str) -> Value {
    simulation.store().get(&key(kind, name)).unwrap().status().clone()
}

fn turn_on(simulation: &mut Simulation, wireguard: &Value) {
    simulation.apply(&access(wireguard));
    simulation.wait(MINUTE).unwrap();
    assert_eq!(status(simulation, "RemoteAccess", "/home")["reason"], "ApprovalRequired");
    assert!(simulation.machine.change_remote(|remote| remote.tunnel.is_none() && remote.watch.is_none()));
    simulation.approve_grants().unwrap();
    simulation.wait(2 * MINUTE).unwrap();
}

fn home(seed: u64) -> Simulation {
    let mut simulation = Simulation::split(seed);
    simulation.start();
    simulation.checker = None;
    simulation.apply(&object("User", "anna", &json!({})));
    simulation
}

fn add_phone(simulation: &mut Simulation) {
    let mut phone = object("RemoteDevice", "phone", &json!({ "publicKey": PHONE }));
    phone["metadata"]["namespace"] = "anna".into();
    simulation.apply(&phone);
    simulation.wait(MOMENT).unwrap();
}

fn connects(simulation: &mut Simulation) -> bool {
    simulation.wait(MOMENT).unwrap();
    let is_accepted = simulation.machine.connect_device(PHONE);
    simulation.wait(MOMENT).unwrap();
    is_accepted
}

#[test]
fn device_connects_only_while_its_user_is_enabled() {
    let mut simulation = home(101);
    turn_on(&mut simulation, &json!({}));
    add_phone(&mut simulation);
    assert!(connects(&mut simulation));
    simulation.wait(10 * MINUTE).unwrap();
    assert_eq!(status(&simulation, "RemoteDevice", "anna/phone")["state"], "Active");
    for is_enabled in [false, true] {
        simulation.apply(&object("User", "anna", &json!({ "enabled": is_enabled })));
        assert_eq!(connects(&mut simulation), is_enabled);
    }
    simulation.machine.change_remote(|remote| (remote.tunnel, remote.rules) = (None, None));
    simulation.wait(2 * MINUTE).unwrap();
    assert!(connects(&mut simulation));
    simulation.delete("RemoteDevice", "anna/phone");
    assert!(!connects(&mut simulation));
}

/// An object of Anna, with a pause and a finalizer of her own.
fn held(kind: &str, name: &str, spec: &Value) -> Value {
    let mut object = object(kind, name, spec);
    object["metadata"]["namespace"] = "anna".into();
    object["metadata"]["annotations"] = json!({ PAUSED_UNTIL: "2999-01-01T00:00:00Z" });
    object["metadata"]["finalizers"] = json!(["anna.example/stay"]);
    object
}

/// That of `system` pauses everything.
pub(crate) fn pause_namespace(simulation: &mut Simulation, name: &str, is_paused: bool) {
    let until = if is_paused { "2999-01-01T00:00:00Z" } else { "2001-01-01T00:00:00Z" };
    let metadata = json!({ "name": name, "annotations": { PAUSED_UNTIL: until } });
    simulation.apply(&json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": metadata }));
}

/// Anna's phone is held, and both it and Ben's tablet are connected.
fn with_two_devices(seed: u64) -> Simulation {
    let mut simulation = home(seed);
    simulation.apply(&object("User", "ben", &json!({})));
    turn_on(&mut simulation, &json!({}));
    simulation.apply(&held("RemoteDevice", "phone", &json!({ "publicKey": PHONE })));
    let mut tablet = object("RemoteDevice", "tablet", &json!({ "publicKey": TABLET }));
    tablet["metadata"]["namespace"] = "ben".into();
    simulation.apply(&tablet);
    assert_eq!(connected(&mut simulation), [true, true]);
    simulation.wait(MOMENT).unwrap();
    simulation
}

/// Whether the tunnel accepts the phone and the tablet, a moment from now.
fn connected(simulation: &mut Simulation) -> [bool; 2] {
    simulation.wait(MOMENT).unwrap();
    [PHONE, TABLET].map(|key| simulation.machine.connect_device(key))
}

#[test]
fn paused_device_holds_back_no_revocation() {
    let mut simulation = with_two_devices(108);
    pause_namespace(&mut simulation, "system", true);
    simulation.delete("RemoteDevice", "anna/phone");
    assert_eq!(connected(&mut simulation), [false, true]);
    simulation.apply(&object("User", "ben", &json!({ "enabled": false })));
    assert_eq!(connected(&mut simulation), [false, false]);
}

#[test]
fn devices_leave_a_tunnel_that_fails_to_stop() {
    let mut simulation = with_two_devices(109);
    pause_namespace(&mut simulation, "system", true);
    simulation.faults = Box::new(|operation| match operation {
        Operation::Call(hearth_fake::Op::StopTunnel, _) => Fault::Error(BackendError::Failed("busy".into())),
        _ => Fault::None,
    });
    simulation.apply(&object("RemoteAccess", "home", &json!({ "tailscale": {} })));
    assert_eq!(connected(&mut simulation), [false, false]);
    assert!(simulation.machine.change_remote(|remote| remote.tunnel.is_some()));
    simulation.faults = Box::new(|_| Fault::None);
    simulation.wait(MINUTE).unwrap();
    assert!(simulation.machine.change_remote(|remote| remote.tunnel.is_none()), "the pause keeps the tunnel");
}

#[test]
fn member_cannot_hold_up_their_removal() {
    let mut simulation = with_two_devices(110);
    simulation.apply(&held(
        "NotificationChannel",
        "news",
        &json!({ "ntfy": { "url": "https://ntfy.example.org/anna" } }),
    ));
    pause_namespace(&mut simulation, "anna", true);
    pause_namespace(&mut simulation, "system", true);
    simulation.delete("User", "/anna");
    assert_eq!(connected(&mut simulation), [false, true]);
    assert!(!simulation.machine.accounts()["anna"].is_enabled);
    assert!(simulation.store().get(&key("RemoteDevice", "anna/phone")).unwrap().is_terminating());
    pause_namespace(&mut simulation, "system", false);
    simulation.wait(3 * MINUTE).unwrap();
    assert_eq!(simulation.store().get(&key("User", "/anna")).map(|it| it.status().clone()), None);
}

/// A new session sends every copy again, and together these are larger than a request may be.
#[test]
#[ignore = "long"]
fn long_large_objects_do_not_keep_a_user_enabled() {
    let mut simulation = with_two_devices(111);
    for number in 0..12 {
        let mut share = held("Share", &format!("anna-large-{number}"), &json!({ "folder": "files" }));
        share["metadata"]["annotations"]["hearth.dev/note"] = "a".repeat(3_000_000).into();
        simulation.apply(&share);
    }
    simulation.crash();
    simulation.start();
    simulation.apply(&object("User", "anna", &json!({ "enabled": false })));
    simulation.wait(MINUTE).unwrap();
    assert_eq!(connected(&mut simulation), [false, true]);
}

#[test]
fn unused_code_ends_after_five_minutes() {
    let mut simulation = home(102);
    turn_on(&mut simulation, &json!({}));
    add_phone(&mut simulation);
    simulation.wait(5 * MINUTE).unwrap();
    assert!(!connects(&mut simulation));
    assert_eq!(status(&simulation, "RemoteDevice", "anna/phone")["reason"], "DeviceNotPaired");
}

#[test]
fn wrong_clock_revives_no_device_and_extends_no_code() {
    let years = SignedDuration::from_hours(5 * 365 * 24);
    let mut simulation = home(102);
    turn_on(&mut simulation, &json!({}));
    let end = Time(simulation.true_time() + 3 * MINUTE);
    let mut phone = object("RemoteDevice", "phone", &json!({ "publicKey": PHONE, "expiresAt": end }));
    phone["metadata"]["namespace"] = "anna".into();
    simulation.apply(&phone);
    assert!(connects(&mut simulation));
    simulation.wait(4 * MINUTE).unwrap();
    simulation.jump_clock(-years);
    simulation.wait(12 * MINUTE).unwrap();
    assert!(!connects(&mut simulation));

    simulation.delete("RemoteDevice", "anna/phone");
    simulation.wait(MOMENT).unwrap();
    simulation.jump_clock(years * 2);
    add_phone(&mut simulation);
    simulation.correct_clock();
    simulation.wait(6 * MINUTE).unwrap();
    assert!(!connects(&mut simulation));
}

#[test]
fn device_with_the_key_of_the_server_is_no_peer() {
    let mut simulation = home(109);
    turn_on(&mut simulation, &json!({}));
    let own = status(&simulation, "RemoteAccess", "/home")["publicKey"].clone();
    let mut copy = object("RemoteDevice", "copy", &json!({ "publicKey": own }));
    copy["metadata"]["namespace"] = "anna".into();
    simulation.apply(&copy);
    simulation.wait(MOMENT).unwrap();
    assert_eq!(status(&simulation, "RemoteDevice", "anna/copy")["state"], "Invalid");
    assert!(simulation.machine.change_remote(|remote| remote.tunnel.as_ref().unwrap().peers.is_empty()));
}

#[test]
fn opening_the_port_needs_its_own_approval() {
    let mut simulation = home(103);
    turn_on(&mut simulation, &json!({}));
    assert!(
        status(&simulation, "RemoteAccess", "/home")["advice"].to_string().contains("forward UDP port 51820")
    );
    add_phone(&mut simulation);
    simulation.apply(&access(&json!({ "openPort": true })));
    assert!(connects(&mut simulation));
    assert_eq!(status(&simulation, "RemoteAccess", "/home")["reason"], "ApprovalRequired");
    assert_eq!(simulation.machine.change_remote(|remote| remote.watch.clone().unwrap().forward), None);
    simulation.approve_grants().unwrap();
    simulation.wait(2 * MINUTE).unwrap();
    assert_eq!(status(&simulation, "RemoteAccess", "/home")["isPortOpened"], true);
    simulation
        .machine
        .change_remote(|remote| remote.answers.facts.router_address = Some([100, 72, 0, 9].into()));
    simulation.wait(MINUTE).unwrap();
    assert_eq!(status(&simulation, "RemoteAccess", "/home")["reason"], "RemoteAccessBlocked");
}

#[test]
fn record_follows_the_public_address_and_outlasts_silence() {
    let (mut simulation, name) = (home(104), "hearth-remote.home.example.org");
    simulation.apply(&crate::domain::token("right"));
    simulation.apply(&crate::domain::domain());
    turn_on(&mut simulation, &json!({ "endpoint": name }));
    let record =
        |simulation: &Simulation| simulation.machine.change_internet(|it| it.records.get(name).cloned());
    for address in [Some([198, 51, 100, 4].into()), None] {
        simulation.machine.change_remote(|remote| remote.answers.facts.router_address = address);
        simulation.wait(2 * MINUTE).unwrap();
        assert_eq!(record(&simulation).as_deref(), Some("198.51.100.4"));
    }
    simulation.delete("RemoteAccess", "/home");
    simulation.wait(MINUTE).unwrap();
    assert_eq!(
        (record(&simulation), simulation.machine.change_remote(|it| it.tunnel.is_some())),
        (None, false)
    );
}

#[test]
fn device_connects_despite_failing_calls() {
    for fault in [Fault::Error(BackendError::Unavailable("connection refused".into())), Fault::ReplyLost] {
        let (mut simulation, mut failed) = (home(105), Vec::new());
        simulation.faults = Box::new(move |operation| match operation {
            Operation::Call(op, _)
                if ["Tunnel", "Uplink", "Tailnet"].contains(&op.trait_name()) && !failed.contains(op) =>
            {
                failed.push(*op);
                fault.clone()
            }
            _ => Fault::None,
        });
        turn_on(&mut simulation, &json!({}));
        add_phone(&mut simulation);
        simulation.wait(MINUTE).unwrap();
        assert!(connects(&mut simulation));
        assert_eq!(use_tailscale(&mut simulation, &json!({}))["tailscale"]["state"], "NeedsSignIn");
        simulation.delete("RemoteAccess", "/home");
        simulation.wait(2 * MINUTE).unwrap();
        assert!(simulation.machine.change_remote(|it| it.tunnel.is_none() && !it.tailnet.is_ours));
    }
}

/// Returns the status once it is approved.
fn use_tailscale(simulation: &mut Simulation, settings: &Value) -> Value {
    simulation.apply(&object("RemoteAccess", "home", &json!({ "tailscale": settings })));
    simulation.wait(2 * MINUTE).unwrap();
    assert_eq!(status(simulation, "RemoteAccess", "/home")["reason"], "ApprovalRequired");
    assert!(!simulation.machine.change_remote(|remote| remote.tailnet.is_ours));
    simulation.approve_grants().unwrap();
    simulation.wait(2 * MINUTE).unwrap();
    status(simulation, "RemoteAccess", "/home")
}

#[test]
fn each_login_server_needs_an_approval_and_a_sign_in() {
    let mut simulation = home(106);
    simulation.apply(&object("HomeNetwork", "home", &json!({})));
    for server in ["https://controlplane.tailscale.com", "https://headscale.example.org"] {
        let waiting = use_tailscale(&mut simulation, &json!({ "loginServer": server }));
        assert!(waiting["tailscale"]["signInUrl"].as_str().unwrap().starts_with(server));
        simulation.machine.sign_in_to_tailnet();
        simulation.wait(2 * MOMENT).unwrap();
        assert_eq!(status(&simulation, "RemoteAccess", "/home")["summary"], "Ready");
        let names = status(&simulation, "HomeNetwork", "/home")["machineNames"].to_string();
        assert!(names.contains("attic.tail1234.ts.net"), "{names}");
    }
    // Somebody has turned Tailscale's SSH on, and the key is about to expire.
    let soon = simulation.store().clock().now() + Duration::from_hours(20 * 24);
    simulation.machine.change_remote(|it| {
        (it.tailnet.settings, it.tailnet.status.key_expires_at) = (None, Some(Time(soon)))
    });
    simulation.wait(2 * MINUTE).unwrap();
    assert!(simulation.machine.change_remote(|remote| remote.tailnet.settings.is_some()));
    assert_eq!(status(&simulation, "RemoteAccess", "/home")["reason"], "TailscaleNeedsSignIn");
}

#[test]
fn pause_does_not_delay_turning_tailscale_off() {
    let mut simulation = home(111);
    simulation.apply(&object("RemoteAccess", "home", &json!({ "wireguard": {}, "tailscale": {} })));
    simulation.wait(MOMENT).unwrap();
    simulation.approve_grants().unwrap();
    simulation.wait(MINUTE).unwrap();
    assert!(simulation.machine.change_remote(|remote| remote.tailnet.is_ours));
    pause_namespace(&mut simulation, "system", true);
    simulation.apply(&object("RemoteAccess", "home", &json!({ "wireguard": {} })));
    simulation.wait(MOMENT).unwrap();
    assert!(simulation.machine.change_remote(|remote| !remote.tailnet.is_ours && remote.tunnel.is_some()));
}

#[test]
fn tailscale_that_was_set_up_by_hand_is_only_shown() {
    let mut simulation = home(107);
    simulation.machine.sign_in_to_tailnet();
    let before = simulation.machine.change_remote(|remote| remote.tailnet.clone());
    assert_eq!(use_tailscale(&mut simulation, &json!({}))["tailscale"]["state"], "Connected");
    simulation.delete("RemoteAccess", "/home");
    simulation.wait(MINUTE).unwrap();
    assert_eq!(simulation.machine.change_remote(|remote| remote.tailnet.clone()), before);
}
