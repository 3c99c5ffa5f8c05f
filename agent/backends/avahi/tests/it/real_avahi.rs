//! Contract tests with two real Avahis.
#![allow(clippy::disallowed_methods, reason = "the tests look for programs")]

use std::net::Ipv4Addr;
use std::process::{Command, Stdio};
use std::time::Duration;

use async_trait::async_trait;
use futures::StreamExt;
use hearth_avahi::Avahi;
use hearth_backends::Names;
use hearth_backends::names::PublishedName;
use hearth_contracts::names::{NamesFixture, run_test};
use tempfile::TempDir;

use crate::device::Device;

struct Fixture {
    avahi: Avahi,
    machine: Device,
    phone: Device,
    _folder: TempDir,
}

async fn fixture() -> Fixture {
    assert_eq!(missing(), None);
    let folder = TempDir::new().unwrap();
    let machine = Device::start(folder.path(), "machine", "10.78.0.11");
    let phone = Device::start(folder.path(), "phone", "10.78.0.12");
    machine.connect(&phone);
    machine.enter_network();
    machine.wait_until_running().await;
    phone.wait_until_running().await;
    Fixture { avahi: Avahi::new(Some(machine.bus.clone())), machine, phone, _folder: folder }
}

fn missing() -> Option<&'static str> {
    let succeeds = |program: &str, arguments: &[&str]| {
        let mut command = Command::new(program);
        let status = command.args(arguments).stdout(Stdio::null()).stderr(Stdio::null()).status();
        status.is_ok_and(|status| status.success())
    };
    if !succeeds("unshare", &["--net", "--mount", "--uts", "true"]) {
        return Some("network namespaces need root");
    }
    let has_programs = succeeds("avahi-daemon", &["--version"]) && succeeds("dbus-daemon", &["--version"]);
    (!has_programs).then_some("avahi-daemon and dbus-daemon are not installed")
}

#[async_trait]
impl NamesFixture for Fixture {
    fn names(&self) -> &dyn Names {
        &self.avahi
    }

    async fn resolve(&self, host: &str) -> Option<String> {
        self.phone.resolve(host).await
    }

    async fn take_name(&self, host: &str) -> String {
        self.phone.publish(host).await;
        self.phone.address.to_owned()
    }

    async fn restart_service(&self) {
        self.machine.run("restart");
    }

    async fn stop_service(&self) {
        self.machine.run("stop");
    }

    async fn change_address(&self) -> Ipv4Addr {
        self.machine.run("address 10.78.0.99");
        Ipv4Addr::new(10, 78, 0, 99)
    }

    async fn sleep(&self, duration: Duration) {
        tokio::time::sleep(duration).await;
    }
}

macro_rules! tests {
    ($($test:ident)*) => {
        $(
            #[tokio::test]
#[ignore = "needs the real machine"]
            async fn $test() {
                let fixture = fixture().await;
                run_test(&fixture, stringify!($test)).await;
            }
        )*
    };
}
hearth_contracts::names_contract_tests!(tests);

#[tokio::test]
#[ignore = "needs the real machine"]
async fn name_gets_an_ipv6_address_when_the_machine_does() {
    let Fixture { avahi, machine, phone, _folder } = fixture().await;
    let hosts = ["photos.local".to_owned()];
    avahi.publish(&hosts).await.unwrap();
    let mut changes = avahi.changes();
    machine.run("ipv6 fd78::11");
    tokio::time::timeout(Duration::from_secs(40), changes.next()).await.expect("the change is reported");
    assert_eq!(avahi.read().await.unwrap().names[&hosts[0]], PublishedName::Published(Vec::new()));
    avahi.publish(&hosts).await.unwrap();
    assert_eq!(phone.resolve_with(&hosts[0], 1).await.as_deref(), Some("fd78::11"));
    assert_eq!(phone.resolve(&hosts[0]).await.as_deref(), Some(machine.address));
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn finds_smb_server_of_another_device_but_not_its_own() {
    let Fixture { machine, phone, _folder, .. } = fixture().await;
    tokio::join!(machine.announce_smb("Hearth"), phone.announce_smb("Attic NAS"));
    let found = hearth_avahi::find_smb_servers(Some(&machine.bus)).await.unwrap();
    let found = Vec::from_iter(found.into_iter().map(|server| (server.name, server.address.to_string())));
    assert_eq!(found, [("Attic NAS".to_owned(), phone.address.to_owned())]);
}
