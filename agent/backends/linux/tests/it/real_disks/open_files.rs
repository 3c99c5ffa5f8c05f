//! A write to an open file is stored or it fails, also on a full pool and during a move.

use std::fs::{self, File};
use std::io::{ErrorKind, Write as _};
use std::time::Duration;

use hearth_backends::FileChanges as _;
use hearth_backends::disks::{DiskRef, DiskSource, DiskState};
use hearth_backends::files::{FilePath, FileRef, FileTop};
use hearth_backends::folders::FolderRef;
use hearth_backends::moves::{MoveWork, Moved};
use hearth_backends::placement::Place;
use hearth_contracts::disks::{DiskFixture, complete, create, disk, inspect, inspect_photos, photos, switch};
use hearth_linux::{LinuxFiles, LinuxFolders};

use super::hardware::combine;
use super::{Fixture, shell};

const DISKS: &str = "/mnt/hearth-disks";

fn append(path: &str) -> File {
    File::options().create(true).append(true).open(path).unwrap()
}

async fn create_pool(fixture: &Fixture) -> DiskRef {
    for part in ["left", "right"] {
        create(&fixture.backends, part, &[&fixture.plug_in()]).await;
    }
    combine(fixture, "both", &["left", "right"]).await;
    DiskRef { source: DiskSource::Combined(vec!["left".into(), "right".into()]), ..disk("both") }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn write_to_a_full_part_of_a_pool_is_stored_or_fails() {
    let Some(fixture) = Fixture::new() else { return };
    let pool = create_pool(&fixture).await;
    for is_upgraded in [false, true] {
        shell(&format!("cd {DISKS}; rm -f both/log both/link; echo start >left/log; ln left/log left/link"));
        let [mut first, mut second] = [(); 2].map(|()| append(&format!("{DISKS}/both/log")));
        if is_upgraded {
            // Release 0.3.0 mounted pools with this option.
            let (control_file, flags) = (format!("{DISKS}/both/.mergerfs"), rustix::fs::XattrFlags::empty());
            rustix::fs::setxattr(control_file, "user.mergerfs.moveonenospc", b"true", flags).unwrap();
            assert_eq!(inspect(&fixture.backends, &pool).await.state, DiskState::Mounted);
        }
        shell(&format!("cd {DISKS}/left; fallocate -l 2G filler || true"));
        let mut acknowledged = 0;
        let refusal =
            (0..400).find_map(|_| second.write(&[b'x'; 100_000]).map(|bytes| acknowledged += bytes).err());
        assert_eq!(refusal.map(|error| error.kind()), Some(ErrorKind::StorageFull));
        shell(&format!("rm {DISKS}/left/filler; sync -f {DISKS}/left"));
        first.write_all(b"after\n").unwrap();
        let stored = fs::read_to_string(format!("{DISKS}/left/link")).unwrap();
        assert!(
            stored == format!("start\n{}after\n", "x".repeat(acknowledged)),
            "{} of {acknowledged}",
            stored.len()
        );
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn files_move_to_and_from_a_pool_unless_open() {
    let Some(fixture) = Fixture::new() else { return };
    create_pool(&fixture).await;
    shell(&format!(
        "cd {DISKS}; mkdir -p left/plain/album/2026 both/pooled; echo a >left/plain/album/2026/a"
    ));
    let folders = LinuxFolders::new(fixture.path("data"), "/run/hearth-folders/test".into());
    let (files, mut albums) = (LinuxFiles::new(folders), Vec::new());
    for (disk, name) in [("left", "plain"), ("both", "pooled")] {
        let path = Some(format!("{DISKS}/{disk}/{name}"));
        let folder = FolderRef { namespace: "household".into(), name: name.into(), path };
        fixture.backends.folders.mount(&folder, "").await.unwrap();
        let top = FileTop::Shared { folder, subfolder: String::new() };
        albums.push(FileRef { top, path: FilePath::default().join("album").unwrap() });
    }
    assert_eq!(files.move_to(&albums[0], &albums[1]).await, Ok(0));
    let writer = append(&format!("{DISKS}/both/pooled/album/2026/a"));
    let refusal = files.move_to(&albums[1], &albums[0]).await.unwrap_err();
    assert!(refusal.message().contains("open for writing"), "{refusal}");
    drop(writer);
    assert_eq!(files.move_to(&albums[1], &albums[0]).await, Ok(0));
    assert_eq!(
        shell(&format!("cd {DISKS}; ls both/pooled/album* 2>/dev/null || cat left/plain/album/2026/a")),
        "a"
    );
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn disk_move_waits_for_writers_and_keeps_late_writes() {
    let Some(fixture) = Fixture::new() else { return };
    let (backends, tank) = (&fixture.backends, Place::Disk("tank".into()));
    create(backends, "tank", &[&fixture.plug_in()]).await;
    backends.folders.create(&photos(), &[]).await.unwrap();
    let old = inspect_photos(backends).await.path;
    let mut upload = append(&format!("{old}/film"));
    complete(backends, MoveWork::Copy(tank.clone())).await.unwrap();
    assert!(backends.moves.run(&Moved::Folder(photos()), &switch(&tank)).await.unwrap().is_some());
    tokio::time::sleep(Duration::from_millis(300)).await;
    upload.write_all(b"end").unwrap();
    drop(upload);
    complete(backends, switch(&tank)).await.unwrap();
    let new = inspect_photos(backends).await.path;
    assert_eq!(shell(&format!("cat {new}/film")), "end");

    let check_kept = async |name: &str| {
        for work in [MoveWork::RemoveCopy(Place::DataDirectory), MoveWork::Copy(Place::DataDirectory)] {
            let refusal = complete(backends, work).await.unwrap_err();
            assert!(refusal.message().starts_with(&format!("{old}/{name} is open")), "{refusal}");
        }
    };
    let writer = append(&format!("{old}/film"));
    check_kept("film").await;
    drop(writer);
    shell(&format!("echo more >>{old}/film"));
    check_kept("film").await;
    shell(&format!("cp -p {old}/film {new}; touch -d 2020-01-01 {old}/scan"));
    check_kept("scan").await;
    shell(&format!("mv {old}/scan {new}"));
    complete(backends, MoveWork::RemoveCopy(Place::DataDirectory)).await.unwrap();
    assert!(!fixture.exists(&old));
}
