use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use hearth_backends::receivers::ReceiverReport;
use hearth_meta::Time;
use rustix::fs::{StatVfs, statvfs};
use tempfile::TempDir;

use super::upload::leaves_reserves;
use super::{BLOCK_BYTES, FileId, Space, Upload};

fn day(number: u64) -> SystemTime {
    UNIX_EPOCH + Duration::from_hours((20_000 + number) * 24)
}

fn time(number: u64) -> Option<Time> {
    Some(Time(day(number).try_into().unwrap()))
}

fn id(kind: &str, digit: char) -> FileId {
    FileId::parse(&if kind == "config" {
        kind.into()
    } else {
        format!("{kind}/{}", digit.to_string().repeat(64))
    })
    .unwrap()
}

fn open(directory: &TempDir, blocks: u64) -> Arc<Space> {
    Arc::new(Space::open(directory.path(), blocks * BLOCK_BYTES).unwrap())
}

fn store(space: &Arc<Space>, id: &FileId, text: &str, on_day: u64) -> io::Result<()> {
    let upload = Upload::begin(space.clone(), id.clone(), text.len() as u64)?;
    fs::write(upload.path(), text)?;
    File::open(upload.path())?.set_modified(day(on_day))?;
    upload.finish(id.name())
}

fn read(space: &Space, id: &FileId) -> Option<String> {
    fs::read_to_string(space.path_of(id)).ok()
}

/// Used and deleted blocks.
fn usage(space: &Space) -> (u64, u64) {
    let report = space.report(ReceiverReport::default());
    (report.used_bytes / BLOCK_BYTES, report.deleted_bytes / BLOCK_BYTES)
}

#[test]
fn deletion_is_carried_out_after_thirty_days() {
    let directory = TempDir::new().unwrap();
    let (space, pack) = (open(&directory, 1), id("data", 'a'));
    store(&space, &pack, "photo", 0).unwrap();
    for _ in 0..2 {
        space.delete(&pack, day(10)).unwrap();
    }
    let space = open(&directory, 1);
    space.purge(day(40) - Duration::from_secs(1)).unwrap();
    assert_eq!((read(&space, &pack), usage(&space)), (None, (1, 1)));
    assert_eq!(store(&space, &id("data", 'b'), "", 39).unwrap_err().kind(), ErrorKind::QuotaExceeded);
    space.purge(day(40)).unwrap();
    assert_eq!((usage(&space), usage(&open(&directory, 1))), ((0, 0), (0, 0)));
}

#[test]
fn boot_with_clock_ahead_carries_out_no_deletion() {
    let directory = TempDir::new().unwrap();
    let boot = |days: &[u64]| {
        let space = open(&directory, 1);
        for number in days {
            space.record_time(day(*number));
            space.purge(day(*number)).unwrap();
        }
        usage(&space)
    };
    let (space, pack) = (open(&directory, 1), id("data", 'a'));
    store(&space, &pack, "photo", 0).unwrap();
    space.delete(&pack, day(10)).unwrap();
    space.record_time(day(10));
    assert_eq!(boot(&[4000]), (1, 1));
    assert_eq!(boot(&Vec::from_iter(11..=40)), (1, 1));
    assert_eq!(boot(&[41]), (0, 0));
}

#[test]
fn returning_undoes_an_intruder_once_and_can_be_undone() {
    let directory = TempDir::new().unwrap();
    let space = open(&directory, 100);
    let [config, pruned, photo, junk, later] =
        [id("config", ' '), id("data", '1'), id("data", '2'), id("index", '3'), id("snapshots", '4')];
    for file in [&config, &pruned, &photo] {
        store(&space, file, "own", 0).unwrap();
    }
    space.delete(&pruned, day(1)).unwrap();
    for file in [&config, &photo] {
        space.delete(file, day(5)).unwrap();
    }
    for file in [&config, &junk] {
        store(&space, file, "foreign", 6).unwrap();
    }
    let contents = |space: &Space| {
        [&config, &pruned, &photo, &junk, &later].map(|id| read(space, id).unwrap_or_default())
    };
    for out_of_reach in [time(4), time(36)] {
        assert_eq!(space.return_once(out_of_reach, day(35)).unwrap(), None);
    }
    assert_eq!(space.return_once(time(4), day(8)).unwrap(), time(4));
    store(&space, &later, "new", 9).unwrap();
    let space = open(&directory, 100);
    assert_eq!(space.return_once(time(4), day(100)).unwrap(), time(4));
    assert_eq!((contents(&space), usage(&space)), (["own", "", "own", "", "new"].map(String::from), (6, 3)));
    space.return_once(time(7), day(10)).unwrap();
    assert_eq!(contents(&space)[3..], ["foreign", ""]);
}

#[test]
fn no_file_is_replaced_or_stored_under_a_wrong_name() {
    let directory = TempDir::new().unwrap();
    let (space, config, pack) = (open(&directory, 10), id("config", ' '), id("data", 'a'));
    for _ in 0..2 {
        store(&space, &config, "own", 0).unwrap();
    }
    assert_eq!(store(&space, &config, "foreign", 1).unwrap_err().kind(), ErrorKind::AlreadyExists);
    let upload = Upload::begin(space.clone(), pack.clone(), 0).unwrap();
    assert_eq!(upload.finish(&"b".repeat(64)).unwrap_err().kind(), ErrorKind::InvalidData);
    assert_eq!(
        (read(&space, &config).as_deref(), read(&space, &pack), usage(&space)),
        (Some("own"), None, (1, 0))
    );
    for path in ["", "data", "data/..", "../identity.pem", "config/x", &format!("data/{}/", "a".repeat(63))] {
        assert_eq!(FileId::parse(path), None, "{path}");
    }
}

#[test]
fn uploads_share_the_quota_and_a_full_space_takes_locks() {
    let directory = TempDir::new().unwrap();
    let (space, lock) = (open(&directory, 2), id("locks", 'c'));
    let begin = |id: FileId, bytes| Upload::begin(space.clone(), id, bytes).map_err(|error| error.kind());
    let interrupted = begin(id("data", 'a'), BLOCK_BYTES + 1).unwrap();
    assert_eq!(begin(id("data", 'b'), 0).err(), Some(ErrorKind::QuotaExceeded));
    assert_eq!(begin(id("data", 'b'), u64::MAX).err(), Some(ErrorKind::FileTooLarge));
    assert_eq!(begin(lock.clone(), BLOCK_BYTES + 1).err(), Some(ErrorKind::FileTooLarge));
    store(&space, &lock, "lock", 0).unwrap();
    space.delete(&lock, day(0)).unwrap();
    drop(interrupted);
    store(&space, &id("data", 'b'), "", 0).unwrap();
    assert_eq!(usage(&open(&directory, 2)), (1, 0));
}

#[test]
fn simultaneous_uploads_do_not_fill_the_disk() {
    let directory = TempDir::new().unwrap();
    let (space, disk) = (open(&directory, u64::MAX / BLOCK_BYTES), statvfs(directory.path()).unwrap());
    // Together, these are larger than the whole disk.
    let count = disk.f_blocks * disk.f_frsize / (256 << 20) + 1;
    let uploads = (0..count).map(|_| Upload::begin(space.clone(), id("data", 'a'), 256 << 20));
    let error = uploads.collect::<io::Result<Vec<_>>>().err().map(|error| error.kind());
    assert_eq!(error, Some(ErrorKind::QuotaExceeded));
}

#[test]
fn disk_keeps_a_reserve_of_bytes_and_of_inodes() {
    for (f_bavail, f_files, f_favail, expected) in
        [(101, 1000, 100, true), (100, 1000, 100, false), (900, 1000, 99, false), (900, 0, 0, true)]
    {
        let disk =
            StatVfs { f_frsize: 1, f_blocks: 1000, f_bavail, f_files, f_favail, ..statvfs("/").unwrap() };
        assert_eq!(leaves_reserves(&disk, 1), expected, "{f_bavail} {f_files} {f_favail}");
    }
}
