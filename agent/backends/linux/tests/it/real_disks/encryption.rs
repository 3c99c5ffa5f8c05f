//! Encrypted disks in a virtual machine with a TPM, which is started three times on the same drives.

use std::path::Path;
use std::process::Command;

use hearth_backends::disks::{DiskRef, DiskSource, DiskState, ErasureState};
use hearth_backends::{BackendError, Backends};
use hearth_contracts::disks::{disk, erase, erasure, inspect, mount};
use hearth_kinds::ErasureSpec;

use super::{connect, repair, shell};

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../testbed/machine/tpm-host");
const PASSPHRASE: &str = "a phrase with $HOME, \"quotes\" and ä";
const TEXT: &str = "nobody else reads this diary";

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_tpm_or_a_secret_unlocks_after_a_restart() {
    if let Ok(boot) = std::env::var("HEARTH_TEST_BOOT") {
        // The virtual machine keeps this directory.
        let backends = connect(Path::new("/mnt/shared/data"));
        return match boot.as_str() {
            "first" => create_disks(&backends).await,
            "same TPM" => open_by_tpm_and_passphrase(&backends).await,
            _ => recover(&backends).await,
        };
    }
    if std::env::consts::ARCH != "x86_64" {
        return eprintln!("skipped: needs x86_64");
    }
    let directory = tempfile::tempdir().unwrap();
    for boot in ["first", "same TPM", "another TPM"] {
        if boot == "another TPM" {
            std::fs::remove_dir_all(directory.path().join("tpm")).unwrap();
        }
        let mut host = Command::new(SCRIPT);
        host.arg(directory.path())
            .args(["env", &format!("HEARTH_TEST_BOOT={boot}")])
            .arg(std::env::current_exe().unwrap());
        assert!(
            host.args([
                "--exact",
                std::thread::current().name().unwrap(),
                "--include-ignored",
                "--nocapture"
            ])
            .status()
            .unwrap()
            .success()
        );
    }
    shell(&format!("! grep -q '{TEXT}' {}/drive*", directory.path().display()));
}

fn uuid(disk: &DiskRef) -> &str {
    let DiskSource::Uuid(uuid) = &disk.source else { unreachable!() };
    uuid
}

fn diary(disk: &DiskRef) -> String {
    format!("/mnt/hearth-disks/{}/diary", disk.name)
}

async fn expect_diary(backends: &Backends, disk: &DiskRef) {
    mount(backends, disk).await;
    assert_eq!(std::fs::read_to_string(diary(disk)).unwrap(), TEXT);
}

async fn expect_locked(backends: &Backends, disk: &DiskRef) {
    backends.disks.mount(disk).await.unwrap();
    assert_eq!(inspect(backends, disk).await.state, DiskState::Locked);
    assert_eq!(backends.disk_keys.unlock(uuid(disk), "not the passphrase").await, Ok(false));
}

async fn create_encrypted(backends: &Backends, disk: &DiskRef, devices: &[&str]) -> String {
    let spec = ErasureSpec { encrypted: true, ..erasure(backends, disk, devices).await };
    assert_eq!(erase(backends, &disk.name, &spec, &[]).await, ErasureState::Done);
    assert_eq!(inspect(backends, disk).await.state, DiskState::KeyUnconfirmed);
    backends.disk_keys.show_recovery_key(uuid(disk)).await.unwrap()
}

async fn create_disks(backends: &Backends) {
    let (safe, plain, keys) = (disk("safe"), disk("without-tpm"), &backends.disk_keys);
    let key = create_encrypted(backends, &safe, &["/dev/vda", "/dev/vdb"]).await;
    std::fs::write("/mnt/shared/key", &key).unwrap();
    assert_eq!(keys.confirm_recovery_key(uuid(&safe), "AAAA-AAAA", None).await, Ok(false));
    assert_eq!(keys.confirm_recovery_key(uuid(&safe), &key[30..], None).await, Ok(true));
    assert!(matches!(keys.show_recovery_key(uuid(&safe)).await, Err(BackendError::NotFound(_))));

    shell("mv /dev/tpmrm0 /dev/hidden");
    let key = create_encrypted(backends, &plain, &["/dev/vdc"]).await;
    assert!(matches!(
        keys.confirm_recovery_key(uuid(&plain), &key, None).await,
        Err(BackendError::Rejected(_))
    ));
    assert_eq!(keys.confirm_recovery_key(uuid(&plain), &key, Some(PASSPHRASE)).await, Ok(true));
    create_encrypted(backends, &disk("unconfirmed"), &["/dev/vde"]).await;
    for disk in [&safe, &plain] {
        mount(backends, disk).await;
        std::fs::write(diary(disk), TEXT).unwrap();
    }
}

async fn open_by_tpm_and_passphrase(backends: &Backends) {
    let (safe, plain) = (disk("safe"), disk("without-tpm"));
    expect_diary(backends, &safe).await;
    assert!(inspect(backends, &safe).await.has_tpm_key);
    assert!(matches!(inspect(backends, &disk("unconfirmed")).await.state, DiskState::Unusable(_)));
    expect_locked(backends, &plain).await;
    assert_eq!(backends.disk_keys.unlock(uuid(&plain), PASSPHRASE).await, Ok(true));
    expect_diary(backends, &plain).await;
    backends.disks.unmount(&plain, true).await.unwrap();
    assert_eq!(inspect(backends, &plain).await.state, DiskState::Locked);

    shell("basename $(readlink /sys/block/vda/device) >/sys/bus/virtio/drivers/virtio_blk/unbind");
    mount(backends, &safe).await;
    assert!(inspect(backends, &safe).await.mirror.unwrap().lacks_drive);
    let spec = ErasureSpec { replacement: true, ..erasure(backends, &safe, &["/dev/vdd"]).await };
    assert_eq!(erase(backends, "replacement", &spec, &[]).await, ErasureState::Done);
    assert!(!repair(backends, &safe).await.lacks_drive);
}

/// Only the drive that has replaced another one is left.
async fn recover(backends: &Backends) {
    shell(
        "for drive in vda vdb; do basename $(readlink /sys/block/$drive/device) >/sys/bus/virtio/drivers/virtio_blk/unbind; done",
    );
    let (safe, key) = (disk("safe"), std::fs::read_to_string("/mnt/shared/key").unwrap());
    expect_locked(backends, &safe).await;
    assert_eq!(backends.disk_keys.unlock(uuid(&safe), &key.to_lowercase().replace('-', " ")).await, Ok(true));
    expect_diary(backends, &safe).await;
    backends.disks.unmount(&safe, true).await.unwrap();
    expect_diary(backends, &safe).await;
}
