//! Snapshots on real file systems: what they preserve, and what a kill, a full disk or a hostile caller leaves.
#![expect(clippy::disallowed_methods, reason = "other programs fill, mount and compare the data")]

use std::path::Path;
use std::process::Command;

use hearth_backends::snapshots::{Creation, SnapshotState};
use hearth_backends::volumes::DataDir;
use hearth_backends::{BackendError, Snapshots};
use hearth_contracts::volumes::snapshots::{PATHS, finish, request};
use hearth_contracts::volumes::{ALL, VolumeFixture};
use hearth_kinds::snapshot::SnapshotMethod;
use hearth_linux::LinuxVolumes;

use super::MARKER;
use super::fixture::{Fixture, fixture};
use crate::private_host;

/// The instances directory of the helper process.
const ROOT: &str = "HEARTH_TEST_SNAPSHOT_ROOT";

const UNUSUAL_FILES: &str = r#"cd i/data/config
head -c 300000 /dev/urandom >random; ln random a/b/hard; mkfifo pipe; touch empty $'line\nbreak\xff'
truncate -s 1T sparse holes; echo middle | dd of=sparse bs=1M seek=9000 conv=notrunc
long=$(printf %0250d 0); mkdir -p $long/$long; ln -s $long/$long long-link
chown -h 4000000000:7 random link pipe a .; chmod 6755 random; chmod 1000 a/b; touch -d 1960-01-01 empty
setcap cap_net_raw+p file; setfacl -m u:9:r,d:u:9:rwx a
python3 -c 'import os; os.setxattr("file", "user.a=%3D", b"\n\0\xff")'"#;

/// Runs a script in the instances directory and returns its output.
fn shell(fixture: &Fixture, script: &str) -> String {
    let root = fixture.directory.path().join("instances");
    let output =
        Command::new("bash").args(["-euo", "pipefail", "-c", script]).current_dir(root).output().unwrap();
    assert!(output.status.success(), "{script}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// Metadata, attributes and contents of a tree, as other programs see them. xfs changes the time of a directory that moves.
fn listing(fixture: &Fixture, path: &str) -> String {
    let script = r#"stat -c "%a %u:%g" .; find * ! -type s -printf '%p %y %m %U:%G %T@ %n %l\n' | sort
tar --create --sparse --sort=name * | sha256sum
python3 -c 'import os; print([sorted((n, os.getxattr(p, n)) for n in os.listxattr(p)) for p in ("file", "a", "a/b")])'"#;
    shell(fixture, &format!("cd {path}; {script}"))
}

fn data_dirs() -> [DataDir; 2] {
    PATHS.map(|path| DataDir { instance: "i".into(), path: path.into() })
}

async fn write(fixture: &Fixture, text: &str) {
    for data_dir in data_dirs() {
        fixture.volumes().create(&data_dir, MARKER, None, None, None).await.unwrap();
        fixture.write_text(&data_dir, text);
    }
}

async fn complete(fixture: &Fixture, uid: &str, source: Option<&str>) {
    assert_eq!(finish(&fixture.volumes, &request(uid, source)).await, Ok(Creation::Complete));
}

/// The snapshot `first` holds `old`, and the data directories hold `new`.
async fn update(fixture: &Fixture) {
    write(fixture, "old").await;
    complete(fixture, "first", None).await;
    write(fixture, "new").await;
}

fn read(fixture: &Fixture) -> [String; 2] {
    data_dirs().map(|data_dir| fixture.read_text(&data_dir).unwrap())
}

/// A fixture with a file system of its own, inside a private host.
struct OnDisk(Fixture);

impl Drop for OnDisk {
    fn drop(&mut self) {
        shell(&self.0, "umount --lazy $PWD");
    }
}

fn on_disk(kind: &str, size: &str) -> Option<OnDisk> {
    let fixture = private_host::enter(&[]).then(fixture)?;
    shell(
        &fixture,
        &format!("truncate -s {size} ../disk; mkfs.{kind} -q ../disk; mount -o loop ../disk $PWD"),
    );
    Some(OnDisk(fixture))
}

/// Returns the listing of the original.
async fn check_round_trip(fixture: &Fixture, method: SnapshotMethod) -> String {
    write(fixture, "old").await;
    fixture.fill_with_hostile_content(&data_dirs()[0]).await;
    shell(fixture, UNUSUAL_FILES);
    let original = listing(fixture, "i/data/config");
    complete(fixture, "first", None).await;
    let state = fixture.volumes.inspect(&request("first", None).id).await;
    assert!(matches!(&state, Ok(Some(SnapshotState::Complete(copy))) if copy.method == method), "{state:?}");
    shell(fixture, "cd i/data/config; echo changed | dd of=random conv=notrunc; rm empty; touch added");
    let changed = listing(fixture, "i/data/config");
    for (uid, source, expected) in [("second", "first", &original), ("third", "second", &changed)] {
        complete(fixture, uid, Some(source)).await;
        assert_eq!(listing(fixture, "i/data/config"), *expected);
    }
    assert!(fixture.linked_files_are_intact().await);
    original
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn archive_preserves_everything_and_opens_with_tar() {
    let Some(OnDisk(fixture)) = &on_disk("ext4", "512M") else { return };
    let original = check_round_trip(fixture, SnapshotMethod::Archive).await;
    shell(fixture, "mkdir out; tar -C out --xattrs --xattrs-include='*' -xf i/snapshots/first/0.tar.zst");
    // With GNU tar, entries inherit the access control list of their directory.
    let without_attributes = |listing: &str| listing.split("[[").next().unwrap().to_owned();
    assert_eq!(without_attributes(&listing(fixture, "out")), without_attributes(&original));
}

async fn check_reflinks(kind: &str) {
    let Some(OnDisk(fixture)) = &on_disk(kind, "512M") else { return };
    check_round_trip(fixture, SnapshotMethod::Reflink).await;
    for test in ALL.iter().filter(|test| test.name.starts_with("restore_")) {
        shell(fixture, "rm -r i");
        (test.run)(fixture).await;
    }
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_reflinks_preserve_everything_on_btrfs() {
    check_reflinks("btrfs").await;
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_reflinks_preserve_everything_on_xfs() {
    check_reflinks("xfs").await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn small_disk_and_mounts_are_refused_without_a_trace() {
    let Some(OnDisk(fixture)) = &on_disk("ext4", "48M") else { return };
    update(fixture).await;
    shell(fixture, "fallocate -l 28M i/data/config/large");
    for source in [None, Some("first")] {
        let result = finish(&fixture.volumes, &request("second", source)).await;
        assert!(matches!(result, Ok(Creation::NoSpace(_))), "{result:?}");
    }
    for (mount, message) in [("config/inner", "mounted at ./inner"), ("config", "file system of its own")] {
        shell(fixture, &format!("cd i/data; mkdir -p {mount}; mount --bind {mount} {mount}"));
        let error = finish(&fixture.volumes, &request("second", None)).await.unwrap_err();
        assert!(error.to_string().contains(message), "{error}");
    }
    assert_eq!(shell(fixture, "ls i/snapshots"), "first\n");
    assert_eq!(read(fixture), ["new"; 2]);
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn tree_too_deep_to_copy_does_not_prevent_restore() {
    let fixture = fixture();
    update(&fixture).await;
    shell(&fixture, &format!("mkdir -p i/data/config{}", "/d".repeat(300)));
    let error = finish(&fixture.volumes, &request("second", None)).await.unwrap_err();
    assert!(error.to_string().contains("levels of directories"), "{error}");
    complete(&fixture, "second", Some("first")).await;
    assert_eq!(read(&fixture), ["old"; 2]);
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn restore_creates_nothing_inside_a_former_data_dir() {
    let mut fixture = fixture();
    fixture.volumes = fixture.volumes.with_former_paths(fixture.directory.path().join("former"));
    update(&fixture).await;
    shell(&fixture, "rm -rf i/data/db ../former; mkdir -p ../former/i; touch ../former/i/db");
    let result = finish(&fixture.volumes, &request("second", Some("first"))).await;
    assert!(matches!(result, Err(BackendError::Rejected(_))), "{result:?}");
    assert_eq!(shell(&fixture, "ls i/data; cat i/data/config/text"), "config\nnew");
}

/// Not a test of its own: creates the snapshot `second`, which restores `first` if that exists. The benchmark runs it too.
#[tokio::test]
#[ignore = "a process that another test starts"]
async fn helper_process_creates_snapshot() {
    let Ok(root) = std::env::var(ROOT) else { return };
    let source = Path::new(&root).join("i/snapshots/first").exists().then_some("first");
    let new = request("second", source);
    let volumes = LinuxVolumes::new(root).unwrap();
    println!("result: {:?}", finish(&volumes, &new).await);
}

/// The command that runs the helper process with a fault in a system call.
fn helper(call: &str, fault: &str) -> String {
    let program = std::env::current_exe().unwrap();
    let test = "--ignored --exact real_linux::snapshots::helper_process_creates_snapshot --nocapture";
    format!("{ROOT}=$PWD strace -f -e trace={call} -e inject={call}:{fault} {program:?} {test}")
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn kill_at_each_sync_restores_all_paths_or_none() {
    let Some(OnDisk(fixture)) = &on_disk("ext4", "48M") else { return };
    let mut mixed_states = 0;
    for (count, resumes) in (1..).flat_map(|count| [(count, true), (count, false)]) {
        shell(fixture, "rm -rf i");
        update(fixture).await;
        let output =
            shell(fixture, &(helper("fsync", &format!("signal=KILL:when={count}")) + " || [ $? = 137 ]"));
        if output.contains("result:") {
            break;
        }
        let id = request("second", None).id;
        let state = fixture.volumes.inspect(&id).await.unwrap();
        mixed_states += usize::from(read(fixture) == ["old", "new"]);
        if resumes {
            complete(fixture, "second", Some("first")).await;
        } else {
            fixture.volumes.cancel(&id).await.unwrap();
        }
        let is_cancelled = !resumes && state == Some(SnapshotState::Incomplete);
        assert_eq!(read(fixture), [if is_cancelled { "new" } else { "old" }; 2], "sync {count}, {state:?}");
        assert!(is_cancelled || shell(fixture, "cat i/snapshots/second/*/text") == "newnew");
    }
    assert!(mixed_states > 0, "no kill hit the time between two exchanges");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn write_error_in_restore_is_no_damage_and_changes_nothing() {
    let Some(OnDisk(fixture)) = &on_disk("ext4", "48M") else { return };
    update(fixture).await;
    let output = shell(fixture, &helper("pwrite64", "error=ENOSPC:when=2"));
    assert!(output.contains("Err(Failed(") && output.contains("No space left"), "{output}");
    assert_eq!(read(fixture), ["new"; 2]);
    assert_eq!(shell(fixture, "ls i/snapshots"), "first\n");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn copy_fails_if_the_data_changes_meanwhile() {
    let Some(OnDisk(fixture)) = &on_disk("ext4", "48M") else { return };
    write(fixture, "old").await;
    // The compressor runs in the middle of the copy.
    shell(
        fixture,
        r#"cp /usr/bin/zstd .; printf '#!/bin/sh\necho >>%s\nexec %s "$@"' $PWD/i/data/config/text $PWD/zstd >writer
chmod +x writer; mount --bind writer /usr/bin/zstd"#,
    );
    let error = finish(&fixture.volumes, &request("first", None)).await.unwrap_err();
    assert!(error.to_string().contains("changed during the copy"), "{error}");
}
