//! Contract tests in a temporary directory, and tests that need a real disk.

mod app_files;
mod crash;
mod fixture;
mod hostile_caller;
mod originals;
mod releases;
mod snapshots;

use std::collections::BTreeMap;
use std::os::unix::fs::{PermissionsExt as _, symlink};

use hearth_backends::BackendError;
use hearth_backends::instance_files::{InstanceFiles, MountedFile, MountedFiles};
use hearth_backends::volumes::{DataDir, DataDirState, Volumes};
use hearth_contracts::volumes::{VolumeFixture, run_test};
use hearth_linux::LinuxVolumes;

use fixture::{Fixture, fixture};

const MARKER: &str = "5a2f7a0e-6d0c-4a3e-9a53-0c4f6a1f2b11";

macro_rules! tests {
    ($($test:ident)*) => { $(
        #[tokio::test]
        #[ignore = "needs the real machine"]
        async fn $test() {
            run_test(&fixture(), stringify!($test)).await;
        }
    )* };
}
hearth_contracts::volume_contract_tests!(tests);

fn data_dir() -> DataDir {
    DataDir { instance: "i".into(), path: "pgdata".into() }
}

async fn create_data_dir(fixture: &Fixture) {
    fixture.volumes.create(&data_dir(), MARKER, None, Some(0o700), None).await.unwrap();
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn create_purges_unfinished_directory_after_crash() {
    let fixture = fixture();
    let unfinished = fixture.directory.path().join("instances/i/data/.hearth-new-pgdata");
    std::fs::create_dir_all(unfinished.join("deep/er")).unwrap();
    assert_eq!(fixture.volumes.inspect(&data_dir()).await, Ok(DataDirState::Absent));
    assert_eq!(fixture.volumes.list().await, Ok(Vec::new()));
    create_data_dir(&fixture).await;
    assert!(!unfinished.exists());
    assert!(matches!(fixture.volumes.inspect(&data_dir()).await, Ok(DataDirState::Present(_))));
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn remove_completes_interrupted_deletion() {
    let fixture = fixture();
    create_data_dir(&fixture).await;
    let unfinished = fixture.directory.path().join("instances/i/data/.hearth-gone-0-pgdata");
    std::fs::rename(fixture.path(&data_dir()), &unfinished).unwrap();
    std::fs::write(unfinished.join("file"), "x").unwrap();
    assert_eq!(fixture.volumes.inspect(&data_dir()).await, Ok(DataDirState::Absent));
    assert_eq!(fixture.volumes.list().await, Ok(Vec::new()));
    fixture.volumes.remove(&data_dir(), MARKER).await.unwrap();
    assert!(!unfinished.exists());
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn interrupted_removal_of_mounted_files_is_completed() {
    let fixture = fixture();
    let file = MountedFile { bytes: b"secret".to_vec(), mode: 0o400, uid: 0, gid: 0 };
    let file = MountedFile {
        uid: rustix::process::getuid().as_raw(),
        gid: rustix::process::getgid().as_raw(),
        ..file
    };
    let mounted = MountedFiles { instance: "i".into(), container: "web".into(), files: vec![file] };
    fixture.volumes.write_mounted_files(&mounted).await.unwrap();
    let all = fixture.directory.path().join("instances/i/given");
    std::fs::rename(all.join("web"), all.join(".hearth-gone-0-web")).unwrap();
    let anything =
        |container: &str| MountedFiles { container: container.into(), files: Vec::new(), ..mounted.clone() };
    assert_eq!(fixture.volumes.find_mounted_files(&mounted).await, Ok(None));
    assert_eq!(fixture.volumes.find_mounted_files(&anything("web")).await, Ok(Some(Vec::new())));
    assert_eq!(
        fixture.volumes.find_mounted_files(&anything("eb")).await,
        Ok(None),
        "container with a similar name"
    );
    fixture.volumes.remove_mounted_files("i", "web").await.unwrap();
    assert_eq!(fixture.volumes.find_mounted_files(&anything("web")).await, Ok(None));
    assert!(!all.exists());
}

/// For the caller the data is already deleted, so only the next start of the server can complete the deletion.
#[tokio::test]
#[ignore = "needs the real machine"]
async fn finish_deletions_purges_all_interrupted_deletions() {
    let fixture = fixture();
    create_data_dir(&fixture).await;
    std::fs::create_dir(fixture.path(&data_dir()).join(".hearth-gone-0-its-own")).unwrap();
    let other = DataDir { instance: "j".into(), path: "db/pgdata".into() };
    fixture.volumes.create(&other, MARKER, None, None, None).await.unwrap();
    fixture.volumes.save_files("i", &BTreeMap::from([("compose.yaml".into(), b"x".to_vec())])).await.unwrap();
    let instances = fixture.directory.path().join("instances");
    let mark_deleted = |at: &str, name: &str| {
        let at = instances.join(at);
        std::fs::create_dir_all(&at).unwrap();
        if at.join(name).exists() {
            std::fs::rename(at.join(name), at.join(format!(".hearth-gone-0-{name}"))).unwrap();
        } else {
            std::fs::create_dir(at.join(format!(".hearth-gone-0-{name}"))).unwrap();
            std::fs::write(at.join(format!(".hearth-gone-0-{name}/0-17")), "secret").unwrap();
        }
        at.join(format!(".hearth-gone-0-{name}"))
    };
    let deletions = [
        mark_deleted("j/data/db", "pgdata"),
        mark_deleted("i/given", "web"),
        mark_deleted("i", "files-of-before"),
        mark_deleted("k", "files"),
    ];
    fixture.volumes.finish_deletions().unwrap();
    for deletions in &deletions {
        assert!(!deletions.exists(), "{}", deletions.display());
    }
    assert!(!instances.join("k").exists() && !instances.join("i/given").exists());
    assert!(
        fixture.path(&data_dir()).join(".hearth-gone-0-its-own").exists(),
        "contents of a data directory were deleted"
    );
    assert_eq!(fixture.volumes.load_files("i").await.unwrap().map(|files| files.len()), Some(1));
    assert_eq!(fixture.volumes.list().await.unwrap().len(), 1);
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn removes_tree_deeper_than_maximum_path_length() {
    let fixture = fixture();
    create_data_dir(&fixture).await;
    // Longer than the maximum length of a path, so it must be created relative to open directories.
    let mut parent = rustix::fs::open(fixture.path(&data_dir()), flags(), rustix::fs::Mode::empty()).unwrap();
    for _ in 0..3000 {
        rustix::fs::mkdirat(&parent, "d", rustix::fs::Mode::from_raw_mode(0o700)).unwrap();
        parent = rustix::fs::openat(&parent, "d", flags(), rustix::fs::Mode::empty()).unwrap();
    }
    fixture.volumes.remove(&data_dir(), MARKER).await.unwrap();
    assert_eq!(std::fs::read_dir(fixture.directory.path().join("instances/i/data")).unwrap().count(), 0);
}

fn flags() -> rustix::fs::OFlags {
    rustix::fs::OFlags::RDONLY | rustix::fs::OFlags::DIRECTORY
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn removes_tree_with_many_files() {
    let fixture = fixture();
    create_data_dir(&fixture).await;
    for directory in 0..10 {
        let directory = fixture.path(&data_dir()).join(format!("d{directory}"));
        std::fs::create_dir(&directory).unwrap();
        for file in 0..1000 {
            std::fs::write(directory.join(format!("f{file}")), "").unwrap();
        }
    }
    fixture.volumes.remove(&data_dir(), MARKER).await.unwrap();
    assert_eq!(fixture.volumes.inspect(&data_dir()).await, Ok(DataDirState::Absent));
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn concurrent_creates_and_removes_succeed() {
    let fixture = fixture();
    let other = LinuxVolumes::new(fixture.directory.path().join("instances")).unwrap();
    let data_dir = data_dir();
    for _ in 0..20 {
        let (one, two) = tokio::join!(
            fixture.volumes.create(&data_dir, MARKER, None, Some(0o700), None),
            other.create(&data_dir, MARKER, None, Some(0o700), None),
        );
        assert_eq!((one, two), (Ok(()), Ok(())));
        let (one, two) =
            tokio::join!(fixture.volumes.remove(&data_dir, MARKER), other.remove(&data_dir, MARKER));
        assert_eq!((one, two), (Ok(()), Ok(())));
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn missing_root_is_unavailable_and_not_empty() {
    let fixture = fixture();
    create_data_dir(&fixture).await;
    std::fs::rename(fixture.directory.path().join("instances"), fixture.directory.path().join("moved"))
        .unwrap();
    for result in [
        fixture.volumes.inspect(&data_dir()).await.map(|_| ()),
        fixture.volumes.list().await.map(|_| ()),
        fixture.volumes.load_files("i").await.map(|_| ()),
        fixture.volumes.create(&data_dir(), MARKER, None, None, None).await,
        fixture.volumes.remove(&data_dir(), MARKER).await,
    ] {
        assert!(matches!(result, Err(BackendError::Unavailable(_))), "{result:?}");
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn instance_files_are_readable_only_by_owner() {
    let fixture = fixture();
    let files = BTreeMap::from([("a/b".to_owned(), b"secret".to_vec())]);
    fixture.volumes.save_files("i", &files).await.unwrap();
    let instance = fixture.directory.path().join("instances/i");
    for (path, expected) in [("", 0o700), ("files", 0o700), ("files/a", 0o700), ("files/a/b", 0o600)] {
        let mode = std::fs::symlink_metadata(instance.join(path)).unwrap().permissions().mode() & 0o7777;
        assert_eq!(mode, expected, "{path:?}");
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn save_files_does_not_rewrite_unchanged_file() {
    let fixture = fixture();
    let files = BTreeMap::from([("a".to_owned(), b"x".to_vec())]);
    let inode = || {
        let path = fixture.directory.path().join("instances/i/files/a");
        std::os::unix::fs::MetadataExt::ino(&std::fs::metadata(path).unwrap())
    };
    fixture.volumes.save_files("i", &files).await.unwrap();
    let before = inode();
    fixture.volumes.save_files("i", &files).await.unwrap();
    assert_eq!(inode(), before);
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn save_files_rejects_link_in_place_of_directory() {
    let fixture = fixture();
    std::fs::create_dir(fixture.directory.path().join("instances/i")).unwrap();
    symlink(fixture.outside(), fixture.directory.path().join("instances/i/files")).unwrap();
    let files = BTreeMap::from([("a".to_owned(), b"x".to_vec())]);
    let result = fixture.volumes.save_files("i", &files).await;
    assert!(matches!(result, Err(BackendError::Rejected(_))), "{result:?}");
    fixture.volumes.remove_files("i").await.unwrap();
    assert!(fixture.linked_files_are_intact().await);
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn read_package_rejects_parent_link_and_named_pipe() {
    let fixture = fixture();
    symlink(fixture.outside(), fixture.directory.path().join("package")).unwrap();
    let result =
        fixture.volumes.read_package(fixture.directory.path().join("package").to_str().unwrap()).await;
    assert!(matches!(&result, Err(BackendError::Rejected(why)) if why.contains("link")), "{result:?}");
    let pipe = fixture.outside().join("pipe");
    rustix::fs::mknodat(
        rustix::fs::CWD,
        &pipe,
        rustix::fs::FileType::Fifo,
        rustix::fs::Mode::from_raw_mode(0o600),
        0,
    )
    .unwrap();
    let result = fixture.volumes.read_package(fixture.outside().to_str().unwrap()).await;
    assert!(matches!(&result, Err(BackendError::Rejected(why)) if why.contains("special")), "{result:?}");
}

/// Apps cannot read or change trusted attributes.
#[tokio::test]
#[ignore = "needs the real machine"]
async fn root_stores_marker_in_trusted_attribute() {
    let fixture = fixture();
    create_data_dir(&fixture).await;
    let name = if fixture.can_change_owner() { "trusted.hearth.uid" } else { "user.hearth.uid" };
    let mut buffer = [0_u8; 64];
    let length = rustix::fs::getxattr(fixture.path(&data_dir()), name, &mut buffer[..]).unwrap();
    assert_eq!(&buffer[..length], MARKER.as_bytes());
}

/// For example somebody's photos, mounted into an app's directory.
#[tokio::test]
#[ignore = "needs the real machine"]
async fn remove_does_not_delete_mounted_file_system() {
    let fixture = fixture();
    create_data_dir(&fixture).await;
    let mount_point = fixture.path(&data_dir()).join("photos");
    std::fs::create_dir(&mount_point).unwrap();
    let mount = |arguments: &[&str]| {
        #[expect(clippy::disallowed_methods, reason = "the test needs a real mount")]
        std::process::Command::new(arguments[0]).args(&arguments[1..]).status().unwrap().success()
    };
    assert!(mount(&["mount", "--bind", fixture.outside().to_str().unwrap(), mount_point.to_str().unwrap()]));
    let result = fixture.volumes.remove(&data_dir(), MARKER).await;
    let is_intact = fixture.linked_files_are_intact().await;
    // Unmounted before the assertions, so that a failed test leaves no mount behind.
    let moved = fixture.directory.path().join("instances/i/data/.hearth-gone-0-pgdata/photos");
    assert!(mount(&["umount", moved.to_str().unwrap()]) || mount(&["umount", mount_point.to_str().unwrap()]));
    assert!(is_intact);
    assert!(matches!(&result, Err(BackendError::Failed(why)) if why.contains("mounted")), "{result:?}");
    fixture.volumes.remove(&data_dir(), MARKER).await.unwrap();
    assert_eq!(std::fs::read_dir(fixture.directory.path().join("instances/i/data")).unwrap().count(), 0);
    assert!(fixture.linked_files_are_intact().await);
}
