//! Contract tests of files, units and packages, with the systemd and apt of a box.

use std::process::Command;
use std::time::Duration;
use std::{env, fs};

use hearth_backends::HostConfig;
use hearth_backends::host_config::{AllowedFile, AllowedPackage, AllowedUnit, DpkgState, ObservedUnit};
use hearth_contracts::host_config as contract;
use hearth_contracts::host_config::HostConfigFixture;
use hearth_kinds::HostFileSpec;
use hearth_linux::LinuxHostConfig;

/// Runs this test again, with `/etc` as read-only as it is for the agent.
const IN_BOX: &str = r#"box=$1/../../../testbed/box name=config-$$
trap '"$box" down $name' EXIT
"$box" up $name
"$box" copy $name "$2" /opt/test
"$box" exec $name systemd-run --wait --pipe -p ProtectSystem=strict -p ReadWritePaths=/run -p RuntimeMaxSec=600 \
    -E HEARTH_SANDBOXED=1 /opt/test --exact "$3" --include-ignored --nocapture"#;

/// While `/run/hold` exists, installing the package hangs halfway.
const OFFER: &str = r#"rm -rf /srv/apt /etc/apt/sources.list.d/* /var/lib/apt/lists; mkdir -p /srv/apt/p/DEBIAN; cd /srv/apt
printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: -\nDescription: -\n' "$1" "$2" >p/DEBIAN/control
printf '#!/bin/sh\nwhile [ -e /run/hold ]; do touch /run/held; sleep 0.1; done\n' >p/DEBIAN/preinst
chmod +x p/DEBIAN/preinst; dpkg-deb --build p p.deb
{ cat p/DEBIAN/control; stat --printf 'Filename: ./p.deb\nSize: %s\nSHA256: ' p.deb; sha256sum p.deb | cut -c-64; } >Packages
echo 'deb [trusted=yes] file:/srv/apt ./' >/etc/apt/sources.list"#;

#[allow(clippy::disallowed_methods, reason = "the test changes the machine by hand")]
fn run(command: &[&str]) {
    assert!(Command::new(command[0]).args(&command[1..]).status().unwrap().success(), "{command:?}");
}

fn by_hand(script: &str, arguments: &[&str]) {
    run(&[&["nsenter", "--target=1", "--mount", "sh", "-ec", script, "sh"], arguments].concat());
}

struct Fixture;

impl HostConfigFixture for Fixture {
    fn config(&self) -> &dyn HostConfig {
        &LinuxHostConfig
    }

    fn edit_file(&self, path: &str, content: &str) {
        by_hand("printf %s \"$2\" >$1", &[path, content]);
    }

    fn mask_unit(&self, name: &str) {
        by_hand("systemctl mask $1", &[name]);
    }

    fn offer_package(&self, name: &str, version: &str) {
        by_hand(OFFER, &[name, version]);
    }

    fn interrupt_dpkg(&self) {
        let script =
            "touch /run/hold; systemd-run --unit=cut -p KillSignal=KILL dpkg --install /srv/apt/p.deb
            until [ -e /run/held ]; do sleep 0.1; done; systemctl stop cut; rm /run/hold /run/held";
        by_hand(script, &[]);
    }
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_host_config_keeps_its_contract() {
    if env::var_os("HEARTH_SANDBOXED").is_none() {
        let (binary, test) = (env::current_exe().unwrap(), std::thread::current());
        run(&[
            "sh",
            "-ec",
            IN_BOX,
            "sh",
            env!("CARGO_MANIFEST_DIR"),
            binary.to_str().unwrap(),
            test.name().unwrap(),
        ]);
        return;
    }
    // In a container, Debian's timer does not start.
    by_hand("sed -i /^Condition/d /lib/systemd/system/fstrim.timer; systemctl unmask fstrim.timer", &[]);
    contract::writes_repairs_and_removes_file(&Fixture).await;
    contract::switches_only_loaded_units(&Fixture).await;
    contract::installs_upgrades_and_repairs_package(&Fixture).await;
    journald_reads_file_that_replaced_link().await;
    refuses_alias_of_another_unit().await;
    installation_outlives_its_caller().await;
}

async fn journald_reads_file_that_replaced_link() {
    let spec = HostFileSpec { max_mebibytes: Some(123), ..HostFileSpec::default() };
    let file = AllowedFile::new("journal-size", &spec).unwrap();
    by_hand("mkdir -p $(dirname $1); ln -s /etc/shadow $1", &[file.template().path]);
    assert_eq!(LinuxHostConfig.inspect_file(file).await.unwrap().content.as_deref(), Some(""));
    LinuxHostConfig.write_file(file).await.unwrap();
    by_hand(
        "grep -q ^root: /etc/shadow; journalctl --sync; journalctl -u systemd-journald | grep 'max 123'",
        &[],
    );
}

async fn refuses_alias_of_another_unit() {
    let unit = AllowedUnit::new("smartmontools.service", false).unwrap();
    by_hand(
        "ln -s /lib/systemd/system/docker.service /etc/systemd/system/$1; systemctl daemon-reload",
        &[unit.name()],
    );
    assert_eq!(LinuxHostConfig.inspect_unit(unit).await, Ok(ObservedUnit::Alias("docker.service".into())));
    assert!(LinuxHostConfig.set_unit_enabled(unit, false).await.is_err());
}

async fn installation_outlives_its_caller() {
    let package = || AllowedPackage::new("smartmontools", Some("3.0")).unwrap();
    Fixture.offer_package("smartmontools", "3.0");
    fs::write("/run/hold", "").unwrap();
    let caller = tokio::spawn(async move { LinuxHostConfig.install_package(&package(), false).await });
    while !fs::exists("/run/held").unwrap() && !caller.is_finished() {
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    caller.abort();
    assert_eq!(LinuxHostConfig.inspect_package(&package()).await.unwrap().dpkg, DpkgState::Busy);
    fs::remove_file("/run/hold").unwrap();
    assert_eq!(LinuxHostConfig.install_package(&package(), false).await, Ok(()));
}
