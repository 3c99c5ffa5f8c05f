//! Backups on the file systems of Windows. A kernel without their drivers, such as Debian 12's for NTFS, needs FUSE.

use hearth_backends::disks::{DiskRef, DiskSource};
use hearth_backends::moves::MoveWork;
use hearth_backends::placement::Place;
use hearth_backends::repositories::Target;
use hearth_backends::transfers::{Saved, Transfer};
use hearth_contracts::backups::{complete, finish};
use hearth_contracts::disks::{self, disk, inspect_photos, mount, photos};
use serde_json::json;

use super::hardware::{add_target, uuid_of};
use super::{Fixture, describe, shell};
use crate::real_backups::{restore_photos, survey, upload_photos};

const NTFS: &str = "truncate -s 64M $1; mkfs.ntfs --quick --force $1";

async fn save_photos(fixture: &Fixture, device: &str) -> Saved {
    let backends = &fixture.backends;
    backends.folders.create(&photos(), &[]).await.unwrap();
    shell(&format!(
        "cd {}; head -c 1M /dev/urandom >'a:b?'; ln -s 'a:b?' link",
        inspect_photos(backends).await.path
    ));
    let (target, state) = add_target(fixture, "usb", json!({ "disk": { "uuid": uuid_of(device) } })).await;
    assert_eq!(state.hardware[0].name, format!("Loop device ({device})"));
    let snapshot = complete(&*backends.transfers, &upload_photos(&target)).await.snapshot.unwrap();
    Saved { target, snapshot }
}

async fn assert_restores(fixture: &Fixture, from: &Saved) {
    let path = inspect_photos(&fixture.backends).await.path;
    let files = || Vec::from_iter(describe(&path).lines().filter(|it| it.contains("./")).map(str::to_owned));
    let before = files();
    shell(&format!("rm {path}/*"));
    complete(&*fixture.backends.transfers, &restore_photos(from, &[])).await;
    assert_eq!(files(), before);
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_ntfs_and_exfat_hold_backups() {
    let Some(fixture) = Fixture::new() else { return };
    let backends = &fixture.backends;
    for (name, format) in [("ntfs", NTFS), ("exfat", "truncate -s 64M $1; mkfs.exfat $1")] {
        let device = fixture.attach(format);
        let from = save_photos(&fixture, &device).await;
        let list = || backends.repositories.list(&from.target);
        let (one, other) = tokio::join!(list(), list());
        assert_eq!((one.unwrap().len(), other.unwrap().len()), (1, 1), "{name}");
        assert_eq!(shell(&format!("grep -c '^{device} ' /proc/self/mounts || true")), "0");

        mount(backends, &DiskRef { source: DiskSource::Uuid(uuid_of(&device)), ..disk(name) }).await;
        assert_restores(&fixture, &from).await;
        let refusal = disks::complete(backends, MoveWork::Copy(Place::Disk(name.into()))).await.unwrap_err();
        assert!(refusal.message().contains("keeps no owners"), "{refusal}");
        shell(&format!(
            "rm -r {} {}/*",
            fixture.path("data/backups").display(),
            inspect_photos(backends).await.path
        ));
    }
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_hibernated_ntfs_is_named_and_still_restores() {
    let Some(fixture) = Fixture::new() else { return };
    // The kernel's driver does not look for hibernation, so this machine must seem to lack it.
    shell(
        r#"cd /mnt; cp /usr/bin/mount mount
           printf '#!/bin/sh\ncase " $* " in *" ntfs3 "*) exit 32;; esac\nexec /mnt/mount "$@"\n' >without-ntfs3
           chmod +x without-ntfs3; mount --bind without-ntfs3 /usr/bin/mount"#,
    );
    let (backends, device) = (&fixture.backends, fixture.attach(NTFS));
    let from = save_photos(&fixture, &device).await;
    shell(&format!(
        "mkdir /mnt/windows; ntfs-3g {device} /mnt/windows
         (printf hibr; head -c 8192 /dev/zero) >/mnt/windows/hiberfil.sys; umount /mnt/windows"
    ));
    let opened = finish(&*backends.transfers, &survey(&from.target)).await;
    assert!(matches!(&opened, Transfer::TargetFailed(why) if why.message.contains("hibernated")));
    let location =
        serde_json::from_value(json!({ "disk": { "uuid": uuid_of(&device), "path": "new" } })).unwrap();
    let new = Target { uid: "new".into(), location, ..from.target.clone() };
    let refusal = backends.repositories.connect(&new, None).await.unwrap_err();
    assert!(refusal.message().contains("chkdsk"), "{refusal}");
    assert_restores(&fixture, &from).await;
}
