//! The home's own domain over months of virtual time, with what goes wrong at providers, authorities and routers.

use std::time::Duration;

use hearth_backends::{Backend, BackendError, Op, Proxy};
use hearth_engine::Clock;
use hearth_fake::WRONG_TOKEN;
use hearth_meta::{SignedDuration, Time};
use hearth_simulation::crash::{self, Change, CrashPoint};
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::{Value, json};

use crate::manifests::{app, object, page};
use crate::simulation::Simulation;

type Running = hearth_simulation::Simulation;

const WILDCARD: &str = "*.home.example.org";
const MINUTE: Duration = Duration::from_secs(61);
const DAY: Duration = Duration::from_hours(24);

pub(crate) fn domain() -> Value {
    let dns = json!({ "provider": "rfc2136", "server": "ns.example.org", "credentials": "dns-token" });
    let spec = json!({ "name": "home.example.org", "dns": dns });
    object("Domain", "home", &spec)
}

pub(crate) fn token(text: &str) -> Value {
    let metadata = json!({ "name": "dns-token", "namespace": "system" });
    json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": { "token": text } })
}

fn status(simulation: &Running) -> Value {
    simulation.store().get(&key("Domain", "/home")).unwrap().status().clone()
}

fn orders(simulation: &Running) -> usize {
    simulation.machine.change_internet(|internet| internet.count_orders())
}

fn home(seed: u64) -> Simulation {
    let mut simulation = Simulation::new(seed);
    simulation.start();
    simulation.checker = None;
    simulation.apply(&token("right"));
    simulation.apply(&page("notes"));
    simulation.wait(MINUTE).unwrap();
    simulation
}

/// A home whose Domain was added after `prepare`, a minute ago.
fn with_domain(seed: u64, prepare: impl FnOnce(&mut hearth_fake::Internet)) -> Simulation {
    let mut simulation = home(seed);
    simulation.machine.change_internet(prepare);
    simulation.apply(&domain());
    simulation.wait(MINUTE).unwrap();
    simulation
}

/// Moves only the wall clock, which saves the resyncs of that time.
fn skip(simulation: &mut Running, time: Duration) {
    simulation.clock.set_wall(simulation.clock.now().saturating_add(time).unwrap());
    simulation.wait(12 * MINUTE).unwrap();
}

#[track_caller]
fn expect_problem(simulation: &Running, reason: &str, words: &str) {
    let status = status(simulation);
    assert!(status["reason"] == reason && status["message"].as_str().unwrap().contains(words), "{status:#}");
    assert_eq!(simulation.store().get(&key("App", "notes")).unwrap().status()["summary"], "Ready");
}

#[track_caller]
fn expect_working(simulation: &Running) {
    let (status, notes) = (status(simulation), simulation.store().get(&key("Route", "notes")).unwrap());
    assert!(status["summary"] == "Ready" && status["inUse"] == true, "{status:#}");
    assert!(
        status["checks"].as_array().unwrap().iter().all(|check| check["result"] == "Passed"),
        "{status:#}"
    );
    assert_eq!(
        (&notes.status()["domainHost"], &notes.status()["summary"]),
        (&json!("notes.home.example.org"), &json!("Ready"))
    );
    let records = simulation.machine.change_internet(|internet| internet.records.clone());
    assert_eq!(Vec::from_iter(records.keys()), [WILDCARD], "the proof is removed");
}

#[test]
#[ignore = "long"]
fn long_ten_apps_restarts_and_a_second_domain_need_one_order() {
    let mut simulation = with_domain(71, |_| ());
    let environment = json!({ "URL": "${HEARTH_APP_URL}", "ALSO": "${HEARTH_APP_HOST_NAMES}" });
    for number in 0..10 {
        let services = json!({ "web": { "image": "registry.home/web:1", "expose": ["8080"], "environment": environment } });
        simulation.apply(&app(&format!("app{number}"), &services));
        simulation.crash();
        simulation.start();
    }
    simulation.wait(2 * MINUTE).unwrap();
    let variables = |simulation: &Running| {
        simulation.store().get(&key("Container", "app9-web")).unwrap().spec()["env"].to_string()
    };
    assert!(
        variables(&simulation).contains("https://app9.home.example.org")
            && variables(&simulation).contains("\"app9.local\"")
    );
    simulation.delete("Domain", "/home");
    simulation.wait(MINUTE).unwrap();
    assert!(variables(&simulation).contains("http://app9.local"));
    assert_eq!(simulation.block_on(simulation.machine.read()).unwrap().listeners.wildcard, None);
    simulation.apply(&domain());
    simulation.wait(MINUTE).unwrap();
    expect_working(&simulation);
    assert_eq!(orders(&simulation), 1);
}

#[test]
fn issuer_follows_the_domain_and_keeps_its_local_name() {
    let mut simulation = home(81);
    let environment = json!({ "ISSUER": "${HEARTH_OIDC_ISSUER}" });
    let web = json!({ "image": "registry.home/web:1", "expose": ["8080"], "environment": environment });
    let mut diary = app("diary", &json!({ "web": web }));
    diary["spec"]["oidc"] = json!({ "redirects": ["/callback"], "public": true });
    for (change, issuer, hosts) in [
        (diary, "http://hearth.local/hearth/oidc", &["hearth.local"][..]),
        (
            domain(),
            "https://hearth.home.example.org/hearth/oidc",
            &["hearth.home.example.org", "hearth.local"],
        ),
    ] {
        simulation.apply(&change);
        simulation.wait(2 * MINUTE).unwrap();
        let container = simulation.store().get(&key("Container", "diary-web")).unwrap();
        let spec = container.spec().to_string();
        assert!(
            spec.contains(issuer) && hosts.iter().all(|host| spec.contains(&format!("\"{host}\""))),
            "{spec}"
        );
        assert_eq!(container.status()["summary"], "Ready");
    }
}

#[test]
fn certificate_comes_once_the_name_servers_are_right() {
    let mut simulation = with_domain(72, |internet| internet.has_other_name_servers = true);
    expect_problem(&simulation, "Applying", "ns.registrar.example");
    simulation.wait(20 * MINUTE).unwrap();
    expect_problem(&simulation, "DnsRecordWrong", "At your registrar");
    assert_eq!(orders(&simulation), 0);
    simulation.machine.change_internet(|internet| internet.has_other_name_servers = false);
    simulation.wait(2 * MINUTE).unwrap();
    expect_working(&simulation);
}

#[test]
fn proof_gets_time_to_spread_and_a_new_token_is_tried() {
    let (mut simulation, mut domain) = (home(79), domain());
    domain["spec"]["dns"] = json!({ "provider": "cloudflare", "credentials": "dns-token" });
    simulation.apply(&domain);
    simulation.wait(MINUTE).unwrap();
    expect_problem(&simulation, "Applying", "all of the DNS provider's servers");
    simulation.wait(MINUTE).unwrap();
    expect_working(&simulation);
    simulation.apply(&token(WRONG_TOKEN));
    simulation.wait(MINUTE / 2).unwrap();
    expect_problem(&simulation, "DnsRecordWrong", "The token is not accepted");
}

#[test]
fn declared_name_is_not_given_to_another_app() {
    let (mut simulation, mut other) = (with_domain(80, |_| ()), page("diary"));
    other["spec"]["hostNames"] = json!(["wiki.home.example.org"]);
    simulation.apply(&other);
    simulation.wait(MINUTE).unwrap();
    let web = json!({ "image": "registry.home/web:1", "expose": ["8080"], "environment": { "URL": "${HEARTH_APP_URL}" } });
    simulation.apply(&app("wiki", &json!({ "web": web })));
    simulation.wait(MINUTE).unwrap();
    let container = simulation.store().get(&key("Container", "wiki-web")).unwrap();
    assert!(container.spec()["env"].to_string().contains("http://wiki.local"));
}

#[test]
fn rate_limit_is_shown_and_outlasts_a_restart() {
    let mut simulation = home(73);
    let until = Time(simulation.clock.now().saturating_add(DAY).unwrap());
    simulation.machine.change_internet(|internet| internet.rate_limited_until = Some(until));
    simulation.apply(&domain());
    simulation.wait(MINUTE).unwrap();
    simulation.crash();
    simulation.start();
    simulation.apply(&token("another"));
    skip(&mut simulation, DAY / 2);
    expect_problem(&simulation, "CertificateFailed", "too many certificates. Hearth will retry at");
    assert_eq!(simulation.machine.writes()["create order home.example.org"], 1);
    skip(&mut simulation, DAY / 2);
    expect_working(&simulation);
}

#[test]
fn failing_renewal_needs_a_user_weeks_before_the_end() {
    let mut simulation = with_domain(74, |_| ());
    let first = status(&simulation)["certificate"].clone();
    simulation.machine.change_internet(|internet| internet.revoked_token = Some("right".into()));
    skip(&mut simulation, 61 * DAY);
    assert_eq!(status(&simulation)["summary"], "Ready");
    skip(&mut simulation, 3 * DAY);
    expect_problem(&simulation, "CertificateFailed", "has not been renewed yet. The token is not accepted");
    simulation.machine.change_internet(|internet| internet.refusal = Some("CAA forbids it".into()));
    simulation.apply(&token("new"));
    simulation.wait(40 * MINUTE).unwrap();
    expect_problem(&simulation, "CertificateFailed", "CAA forbids it");
    assert_eq!(orders(&simulation), 3, "a failed validation is repeated after 15 minutes, and then after 30");
    simulation.machine.change_internet(|internet| internet.refusal = None);
    simulation.wait(10 * MINUTE).unwrap();
    expect_working(&simulation);
    assert_ne!(status(&simulation)["certificate"], first);
}

#[test]
fn revoked_certificate_is_replaced_despite_lagging_replicas() {
    let mut simulation = with_domain(84, |_| ());
    let first = status(&simulation)["certificate"].clone();
    skip(&mut simulation, 2 * DAY);
    assert_eq!(orders(&simulation), 1);
    simulation.machine.change_internet(|internet| {
        (internet.revoked_chain, internet.has_lagging_replicas) = (Some("certificate 0".into()), true);
    });
    simulation.clock.set_wall(simulation.clock.now().saturating_add(DAY / 2).unwrap());
    for _ in 0..12 {
        if orders(&simulation) == 1 {
            simulation.wait(MINUTE).unwrap();
        }
    }
    simulation.wait(3 * MINUTE).unwrap();
    simulation.machine.change_internet(|internet| internet.has_lagging_replicas = false);
    simulation.wait(2 * MINUTE).unwrap();
    expect_working(&simulation);
    assert_ne!(status(&simulation)["certificate"], first);
    assert_eq!(orders(&simulation), 2);
}

#[test]
fn router_that_changes_answers_is_named() {
    for (answer, words) in [(vec![], "DNS rebind protection"), (vec![[10, 9, 9, 9].into()], "to 10.9.9.9")] {
        let mut simulation = with_domain(75, |internet| internet.home_answer = Some(answer));
        expect_problem(&simulation, "DomainUnreachable", words);
        assert!(status(&simulation)["certificate"].is_object() && status(&simulation)["inUse"].is_null());
        simulation.machine.change_internet(|internet| internet.home_answer = None);
        simulation.wait(MINUTE).unwrap();
        expect_working(&simulation);
    }
}

#[test]
fn record_follows_the_address_and_spares_another_server() {
    let mut simulation =
        with_domain(76, |internet| drop(internet.records.insert(WILDCARD.into(), "203.0.113.9".into())));
    let record = |simulation: &Running| {
        simulation.machine.change_internet(|internet| internet.records[WILDCARD].clone())
    };
    expect_problem(&simulation, "DnsRecordWrong", "already points to 203.0.113.9");
    let mut replacing = domain();
    replacing["spec"]["dns"]["replaceRecord"] = true.into();
    simulation.apply(&replacing);
    simulation.wait(MINUTE).unwrap();
    let first = record(&simulation);

    simulation.machine.set_lan_address([192, 168, 7, 7].into());
    simulation.machine.set_backend_unreachable(Backend::Internet, true);
    simulation.wait(3 * MINUTE).unwrap();
    assert_eq!((record(&simulation), &status(&simulation)["summary"]), (first, &json!("Ready")));
    simulation.machine.set_backend_unreachable(Backend::Internet, false);
    simulation.wait(2 * MINUTE).unwrap();
    assert_eq!(record(&simulation), "192.168.7.7");
    expect_working(&simulation);
}

#[test]
fn domain_that_is_added_again_spares_another_server() {
    let mut simulation = with_domain(82, |_| ());
    simulation.delete("Domain", "/home");
    simulation.wait(MINUTE).unwrap();
    simulation.machine.change_internet(|it| it.records.insert(WILDCARD.into(), "203.0.113.9".into()));
    simulation.apply(&domain());
    simulation.wait(MINUTE).unwrap();
    expect_problem(&simulation, "DnsRecordWrong", "already points to 203.0.113.9");
}

#[test]
fn wrong_clock_gives_new_domain_no_foreign_record() {
    let mut simulation = with_domain(84, |_| ());
    simulation.delete("Domain", "/home");
    simulation.wait(MINUTE).unwrap();
    simulation.machine.change_internet(|it| it.records.insert(WILDCARD.into(), "203.0.113.9".into()));
    // The new Domain is dated before the write of the deleted one.
    simulation.jump_clock(SignedDuration::from_hours(-1));
    simulation.apply(&domain());
    simulation.wait(MINUTE).unwrap();
    expect_problem(&simulation, "DnsRecordWrong", "already points to 203.0.113.9");
}

#[test]
fn proof_is_removed_after_a_failed_attempt() {
    let (mut simulation, mut writes) = (home(83), 0);
    simulation.faults = Box::new(move |operation| {
        let is_proof = matches!(operation, Operation::Call(Op::WriteRecord, name) if name.starts_with("_acme-challenge"));
        writes += u32::from(is_proof);
        if is_proof && writes == 2 {
            Fault::Error(BackendError::Unavailable("no answer".into()))
        } else {
            Fault::None
        }
    });
    simulation.apply(&domain());
    simulation.wait(4 * MINUTE).unwrap();
    expect_working(&simulation);
}

#[test]
fn certificate_comes_despite_failing_calls() {
    for fault in [Fault::Error(BackendError::Unavailable("connection refused".into())), Fault::ReplyLost] {
        let (mut simulation, mut failed) = (home(77), Vec::new());
        simulation.faults = Box::new(move |operation| match operation {
            Operation::Call(op, _) if ["Dns", "Acme"].contains(&op.trait_name()) && !failed.contains(op) => {
                failed.push(*op);
                fault.clone()
            }
            _ => Fault::None,
        });
        simulation.apply(&domain());
        simulation.wait(45 * MINUTE).unwrap();
        expect_working(&simulation);
    }
}

#[test]
#[ignore = "long"]
fn long_one_certificate_is_issued_despite_any_kill() {
    let crashes = crash::for_each_crash(
        &mut home(78),
        &Change::apply(domain()),
        |CrashPoint { mut simulation, .. }| {
            simulation.start()?;
            simulation.apply(&domain())?;
            simulation.wait(2 * MINUTE)?;
            expect_working(&simulation);
            assert_eq!(simulation.machine.writes()["finalize order home.example.org"], 1);
            Ok(())
        },
    );
    assert!(crashes.unwrap() >= 10);
}
