//! A move between two file systems loses no file, even if it is killed or a file is being uploaded.

use std::fs;
use std::io::Write as _;
use std::path::Path;
use std::process::{Command, Stdio};

use hearth_backends::files::{FilePath, FileRef, FileTop};
use hearth_backends::folders::FolderRef;
use hearth_backends::{BackendError, FileChanges, Folders};
use hearth_linux::{LinuxFiles, LinuxFolders};

use super::Fixture;

/// The fixture's directory, for the process that the test kills.
const ROOT: &str = "HEARTH_TEST_MOVE_ROOT";
const PHOTOS: usize = 300;
/// A kill may come too late for the stage that it aims at.
const MAX_ATTEMPTS: usize = 20;

fn folder(root: &Path, name: &str) -> FolderRef {
    let path = Some(root.join(name).display().to_string());
    FolderRef { namespace: "household".into(), name: name.into(), path }
}

async fn move_album(root: &Path) -> Result<u64, BackendError> {
    let [from, to] = ["source", "target"].map(|name| FileRef {
        top: FileTop::Shared { folder: folder(root, name), subfolder: String::new() },
        path: FilePath::default().join("album").unwrap(),
    });
    LinuxFiles::new(LinuxFolders::new(root.join("data"), root.join("mounts"))).move_to(&from, &to).await
}

fn content(number: usize) -> String {
    format!("photo {number}\n").repeat(500)
}

fn count_intact(album: &Path) -> usize {
    let is_intact = |number: &usize| {
        fs::read_to_string(album.join(number.to_string())).is_ok_and(|it| it == content(*number))
    };
    (0..PHOTOS).filter(is_intact).count()
}

fn count_entries(directory: &Path) -> usize {
    fs::read_dir(directory).map_or(0, Iterator::count)
}

#[tokio::test]
#[ignore = "a process that another test starts"]
async fn helper_process_moves_album() {
    let Ok(root) = std::env::var(ROOT) else { return };
    assert_eq!(move_album(Path::new(&root)).await, Ok(0));
}

fn kill_move_when(root: &Path, is_due: impl Fn() -> bool) {
    #[expect(clippy::disallowed_methods, reason = "only a separate process can be killed")]
    let mut child = Command::new(std::env::current_exe().unwrap())
        .args(["--ignored", "--exact", "real_grants::killed_move::helper_process_moves_album"])
        .env(ROOT, root)
        .stdout(Stdio::null())
        .spawn()
        .unwrap();
    while !is_due() && child.try_wait().unwrap().is_none() {
        std::thread::yield_now();
    }
    child.kill().unwrap();
    child.wait().unwrap();
}

async fn mount_two_disks() -> Fixture {
    let fixture = Fixture::new();
    for name in ["source", "target"] {
        assert!(fixture.shell(&format!("mkdir {name}; mount -t tmpfs -o mode=755 disk {name}")));
        fixture.folders.mount(&folder(fixture.directory.path(), name), "").await.unwrap();
    }
    fixture
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn folder_with_a_paused_upload_is_not_moved() {
    let fixture = mount_two_disks().await;
    let root = fixture.directory.path();
    assert!(fixture.shell("mkdir source/album; echo photo >source/album/photo"));
    let mut upload = fs::File::create(root.join("source/album/film")).unwrap();
    upload.write_all(b"first half, ").unwrap();
    let refusal = move_album(root).await.unwrap_err();
    assert!(refusal.message().starts_with("\"film\" is open for writing"), "{refusal}");
    assert!(root.join("source/album/photo").exists() && !root.join("target/album").exists());

    upload.write_all(b"second half").unwrap();
    drop(upload);
    let _reader = fs::File::open(root.join("source/album/film")).unwrap();
    assert_eq!(move_album(root).await, Ok(0));
    assert_eq!(fs::read_to_string(root.join("target/album/film")).unwrap(), "first half, second half");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn kill_during_a_move_between_mounts_loses_no_file() {
    let fixture = mount_two_disks().await;
    let root = fixture.directory.path();
    let (source, target) = (root.join("source/album"), root.join("target/album"));
    let staging = root.join("target").join(FilePath::uploads().as_str());
    let is_copying =
        || fs::read_dir(&staging).into_iter().flatten().flatten().any(|it| count_entries(&it.path()) > 0);
    let is_deleting = || (1..PHOTOS).contains(&count_entries(&source));
    let interrupt = |is_in_stage: &dyn Fn() -> bool| {
        assert!(fixture.shell("rm -rf source/* target/*; mkdir source/album"));
        (0..PHOTOS).for_each(|number| fs::write(source.join(number.to_string()), content(number)).unwrap());
        kill_move_when(root, is_in_stage);
        // The copy appears whole or not at all, and the originals stay until it has.
        assert_eq!(count_intact(if target.exists() { &target } else { &source }), PHOTOS);
        assert_eq!(count_intact(&source), count_entries(&source));
        is_in_stage()
    };
    assert!((0..MAX_ATTEMPTS).any(|_| interrupt(&is_deleting)), "no kill came while originals were deleted");
    assert!((0..MAX_ATTEMPTS).any(|_| interrupt(&is_copying)), "no kill came during the copy");

    // The unfinished copy does not get in the way of another attempt.
    assert_eq!(move_album(root).await, Ok(0));
    assert_eq!((count_intact(&target), source.exists()), (PHOTOS, false));
}
