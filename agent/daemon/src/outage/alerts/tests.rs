//! When notifications are sent, where they may go, and what a hostile server can store.

use std::net::IpAddr;
use std::os::unix::fs::PermissionsExt;
use std::sync::Arc;
use std::time::Duration;

use hearth_agent_client::Client;
use hearth_agent_client::outages::Cause;
use hearth_agent_client::outages::channels::{CHANNELS_PATH, Channel, Channels, Verdicts};
use hearth_backends::Backends;
use hearth_backends::perimeter::{AddressState, InterfaceAddress};
use hearth_engine::SystemClock;
use hearth_fake::Machine;
use hearth_kinds::notification_channel::OutageReason;
use hearth_meta::Timestamp;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio_util::sync::CancellationToken;

use super::channels::{FILE_NAME, OutageChannels};
use super::ledger::{Ledger, MAX_ATTEMPTS};
use super::timer::{Health, Timer, Transition};
use super::{TICK, observe_health, reach};
use crate::config::proxy_data;
use crate::peer::Peer;
use crate::{Agent, Config, api, socket};

const DOWN: Health = Health::Down { cause: Some(Cause::DockerStopped), is_updating: false };
const UPDATING: Health = Health::Down { cause: Some(Cause::ServerFailing), is_updating: true };
const NOTHING: [&str; 0] = [];

fn webhook(url: &str) -> Value {
    json!({ "destination": { "webhook": { "url": url } }, "credentials": { "Token": "hunter2" } })
}

/// The agent's decisions in virtual time, which starts at midnight, with one channel.
struct Watch {
    timer: Timer,
    ledger: Ledger,
    channels: Channels,
    now: Duration,
    is_reachable: bool,
}

impl Watch {
    fn new() -> Self {
        let channels = serde_json::from_value(json!({ "a": webhook("http://example.org") })).unwrap();
        let (timer, ledger) = (Timer::default(), Ledger::default());
        Self { timer, ledger, channels, now: Duration::ZERO, is_reachable: true }
    }

    /// Returns the attempted messages.
    fn pass(&mut self, minutes: u32, health: Health) -> Vec<&'static str> {
        let mut attempts = Vec::new();
        for _ in 0..minutes * 6 {
            self.now += TICK;
            match self.timer.advance(health, TICK, self.ledger.is_open()) {
                Some(Transition::Began(cause)) => self.ledger.begin(cause, Timestamp::UNIX_EPOCH),
                Some(Transition::Ended) => self.ledger.end(),
                None => {}
            }
            let minute = u32::try_from(self.now.as_secs() / 60 % 1440).unwrap();
            for (uid, alert) in self.ledger.find_due(&self.channels, health, self.now, || minute) {
                self.ledger.record(&uid, self.is_reachable, self.now);
                attempts.push(if alert.is_over { "up" } else { "down" });
            }
        }
        attempts
    }

    fn restart_agent(&mut self) {
        self.timer = serde_json::from_value(json!(self.timer)).unwrap();
        self.ledger = serde_json::from_value(json!(self.ledger)).unwrap();
    }

    fn reboot(&mut self) {
        self.restart_agent();
        self.timer = Timer::default();
    }
}

#[test]
fn outage_is_sent_once_across_restarts_and_reboots() {
    let mut watch = Watch::new();
    assert_eq!(watch.pass(4, DOWN), NOTHING);
    watch.restart_agent();
    assert_eq!(watch.pass(1, DOWN), ["down"]);
    watch.reboot();
    assert_eq!(watch.pass(600, DOWN), NOTHING);
    watch.reboot();
    assert_eq!(watch.pass(1, Health::Up), ["up"]);
    watch.reboot();
    assert_eq!(watch.pass(60, Health::Up), NOTHING);
}

#[test]
fn restarts_and_updates_are_silent() {
    let mut watch = Watch::new();
    for (minutes, health) in [(4, DOWN), (25, UPDATING)] {
        assert_eq!([watch.pass(minutes, health), watch.pass(2, Health::Up)].concat(), NOTHING);
    }
    // The server is still starting when the package manager has finished.
    assert_eq!([watch.pass(20, UPDATING), watch.pass(2, DOWN), watch.pass(2, Health::Up)].concat(), NOTHING);
    assert_eq!(watch.pass(30, UPDATING), ["down"]);
    assert_eq!(watch.pass(1, Health::Up), ["up"]);
}

#[test]
fn flapping_server_sends_few_messages() {
    let mut watch = Watch::new();
    let mut sent = Vec::new();
    for _ in 0..100 {
        sent.extend([watch.pass(6, DOWN), watch.pass(2, Health::Up)].concat());
    }
    assert_eq!(sent, ["down", "up", "down"]);
    assert_eq!(watch.pass(2, Health::Up), ["up"]);
}

#[test]
fn crash_loop_adds_up_to_an_outage() {
    let mut timer = Timer::default();
    let states = [DOWN, Health::Up, Health::Up].into_iter().cycle().take(90);
    let transitions = Vec::from_iter(states.filter_map(|health| timer.advance(health, TICK, false)));
    assert_eq!(transitions, [Transition::Began(Some(Cause::DockerStopped))]);
}

#[test]
fn failed_delivery_is_retried_up_to_a_bound() {
    let mut watch = Watch::new();
    watch.is_reachable = false;
    let mut attempts = watch.pass(600, DOWN).len();
    watch.reboot();
    attempts += watch.pass(3000, DOWN).len();
    assert_eq!(attempts, MAX_ATTEMPTS as usize);
    // The recovery message is the only trace of an outage that couldn't be reported.
    assert_eq!(watch.pass(1, Health::Up), ["up"]);
    watch.is_reachable = true;
    assert_eq!(watch.pass(60, Health::Up), ["up"]);
}

#[test]
fn quiet_hours_hold_messages_and_removal_drops_them() {
    let mut watch = Watch::new();
    let hours = serde_json::from_value(json!({ "start": "00:00", "end": "07:00" })).unwrap();
    watch.channels.get_mut("a").unwrap().quiet_hours = Some(hours);
    assert_eq!([watch.pass(60, DOWN), watch.pass(60, Health::Up), watch.pass(299, DOWN)].concat(), NOTHING);
    assert_eq!(watch.pass(2, DOWN), ["down"]);
    watch.channels.clear();
    assert_eq!(watch.pass(60, Health::Up), NOTHING);
    assert_eq!(json!(watch.ledger)["deliveries"], json!({}));
}

#[test]
fn only_other_hosts_on_lan_and_internet_are_allowed() {
    use OutageReason::{AddressNotAllowed, HostNotFound, OnThisServer, Reported};
    let ip = |text: &str| text.parse::<IpAddr>().unwrap();
    let own = [("192.168.1.5", 24, false), ("172.17.0.1", 16, true), ("100.64.0.7", 32, true)];
    let interfaces = own.map(|(address, prefix_length, is_virtual)| InterfaceAddress {
        address: ip(address),
        prefix_length,
        is_virtual,
        state: AddressState::Stable,
    });
    let route = |target: std::net::Ipv4Addr| match target.octets() {
        [100, ..] | [198, 51, ..] => Some(ip("100.64.0.7")),
        [10, 9, ..] => Some(IpAddr::V4(target)),
        [10, 8, ..] => None,
        _ => Some(ip("192.168.1.5")),
    };
    for (found, expected) in [
        ("192.168.1.9", Reported),
        ("203.0.113.9 2001:db8::9", Reported),
        ("198.51.100.9", Reported),
        ("127.8.8.8", OnThisServer),
        ("0.0.0.0", OnThisServer),
        ("::1", OnThisServer),
        ("192.168.1.5", OnThisServer),
        ("172.17.0.1", OnThisServer),
        ("10.9.0.1", OnThisServer),
        ("203.0.113.9 127.0.0.1", OnThisServer),
        ("172.17.0.2", AddressNotAllowed),
        ("100.64.0.8", AddressNotAllowed),
        ("169.254.1.1", AddressNotAllowed),
        ("224.0.0.251", AddressNotAllowed),
        ("fe80::1", HostNotFound),
        ("10.8.0.1", HostNotFound),
    ] {
        let addresses = Vec::from_iter(found.split(' ').map(ip));
        let reason = reach::select(&addresses, &interfaces, route).err().unwrap_or(Reported);
        assert_eq!(reason, expected, "{found}");
    }
}

#[tokio::test]
async fn no_spelling_of_loopback_is_connected() {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    let port = listener.local_addr().unwrap().port();
    for host in ["127.0.0.1", "localhost", "127.1", "2130706433", "0.0.0.0", "[::ffff:127.0.0.1]"] {
        let channel: Channel = serde_json::from_value(webhook(&format!("http://{host}:{port}/"))).unwrap();
        let error = reach::connect(&channel, Vec::new()).await.unwrap_err();
        assert!(error.to_string().contains("OnThisServer"), "{host}: {error}");
    }
    assert_eq!(listener.accept().unwrap_err().kind(), std::io::ErrorKind::WouldBlock);
}

#[tokio::test]
async fn health_probe_follows_no_link_of_the_server() {
    let folder = tempfile::tempdir().unwrap();
    let (config, other) = (Config::in_folder(folder.path()), folder.path().join("other"));
    let sockets = proxy_data(&config.data_dir).join("run");
    std::fs::create_dir_all(sockets.parent().unwrap()).unwrap();
    std::fs::create_dir(&other).unwrap();
    let listener = tokio::net::UnixListener::bind(other.join("api.sock")).unwrap();
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            assert!(stream.read(&mut [0; 1024]).await.unwrap() > 0);
            stream.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await.unwrap();
        }
    });
    std::os::unix::fs::symlink(&other, &sockets).unwrap();
    let health = observe_health(&config).await;
    assert!(matches!(health, Health::Down { cause: Some(Cause::DockerStopped), .. }), "{health:?}");

    std::fs::remove_file(&sockets).unwrap();
    std::fs::rename(&other, &sockets).unwrap();
    assert_eq!(observe_health(&config).await, Health::Up);
}

async fn serve(config: &Config) -> Client {
    let backends = Backends::of(Machine::new(Arc::new(SystemClock::start())));
    let agent = Agent::open(config.clone(), backends).await.unwrap();
    let listener = socket::bind(&config.agent_socket(), config.account.gid).unwrap();
    tokio::spawn(api::serve(api::router(agent), listener, Peer::Server, CancellationToken::new()));
    Client::new(config.agent_socket())
}

#[tokio::test]
async fn hostile_server_stores_only_bounded_channels() {
    let folder = tempfile::tempdir().unwrap();
    let config = Config { launches_server: true, ..Config::in_folder(folder.path()) };
    let (client, file) = (serve(&config).await, config.agent_dir().join(FILE_NAME));
    let post = async |body: Value| client.post::<Value, Verdicts>(CHANNELS_PATH, &body).await;
    let stored = || Vec::from_iter(OutageChannels::load(&config.agent_dir()).list().into_keys());
    let valid = webhook("http://127.0.0.1:9/hook");
    let with = |field: &str, value: Value| {
        let mut channel = valid.clone();
        channel[field] = value;
        channel
    };
    let mail = |host: &str, to: Vec<&str>| json!({ "mail": { "host": host, "from": "a@b", "to": to } });
    let heartbeat = json!({ "heartbeat": { "url": "http://127.0.0.1:9/" } });

    let verdicts = post(json!({
        "valid": valid,
        "heartbeat": with("destination", heartbeat),
        "../path": valid,
        "file": webhook("file:///etc/shadow"),
        "long-url": webhook(&format!("http://127.0.0.1/{}", "a".repeat(2000))),
        "long-token": with("credentials", json!({ "Token": "a".repeat(5000) })),
        "long-hours": with("quietHours", json!({ "start": "1".repeat(5000), "end": "07:00" })),
        "secret": with("destination", json!({ "ntfy": { "urlSecret": "other" } })),
        "header": with("destination", mail("127.0.0.1", vec!["a@b\r\nBcc: c@d"])),
        "recipients": with("destination", mail("127.0.0.1", vec!["a@b"; 11])),
        "socket": with("destination", mail("/run/example.sock", vec!["a@b"])),
    }));
    for (uid, reason) in verdicts.await.unwrap() {
        let is_valid = uid == "valid" || uid == "heartbeat";
        let expected = if is_valid { OutageReason::OnThisServer } else { OutageReason::InvalidSettings };
        assert_eq!(reason, expected, "{uid}");
    }
    assert_eq!(stored(), ["valid"]);
    assert_eq!(file.metadata().unwrap().permissions().mode() & 0o777, 0o600);

    let too_many = Value::Object((0..31).map(|number: u32| (number.to_string(), valid.clone())).collect());
    let too_large = json!({ "a": with("credentials", json!({ "Token": "a".repeat(3 << 20) })) });
    for body in [too_many, too_large, json!({ "a": with("message", json!("Visit example.org")) })] {
        assert!(post(body).await.is_err());
        assert_eq!(stored(), ["valid"]);
    }
    assert!(client.get::<Value>(CHANNELS_PATH).await.is_err());

    assert_eq!(post(json!({})).await.unwrap(), Verdicts::new());
    assert!(!file.exists());
}

/// A joined machine's agent launches no server either.
#[tokio::test]
async fn agent_without_a_server_stores_no_channel() {
    let folder = tempfile::tempdir().unwrap();
    let config = Config::in_folder(folder.path());
    let body = json!({ "a": webhook("http://127.0.0.1:9/hook") });
    let verdicts: Verdicts = serve(&config).await.post(CHANNELS_PATH, &body).await.unwrap();
    assert_eq!(verdicts["a"], OutageReason::NoAgent);
    assert!(!config.agent_dir().join(FILE_NAME).exists());
}
