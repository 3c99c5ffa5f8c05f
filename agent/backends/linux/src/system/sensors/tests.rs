//! The kernel's files and smartctl's reports, in their documented forms.

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use hearth_backends::sensors::{Counters, Drive, DriveHealth, ErrorCounts, MountAccess};
use serde_json::{Value, json};

use super::{drives, load, mounts, parse_stall, pools};
use crate::base::hardware::table::MountTable;
use crate::base::hardware::{Sysfs, Topology};

fn create(root: &Path, files: &[(&str, &str)]) {
    for (path, text) in files {
        fs::create_dir_all(root.join(path).parent().unwrap()).unwrap();
        fs::write(root.join(path), format!("{text}\n")).unwrap();
    }
}

fn drive() -> Drive {
    let (id, device, health) = (String::new(), String::new(), DriveHealth::Unknown(String::new()));
    Drive { id, device, model: None, serial: None, temperature_celsius: None, health }
}

fn health(report: &Value) -> String {
    format!("{:?}", drives::interpret(drive(), report).health)
}

fn silent(text: &str) -> Value {
    json!({ "smartctl": { "messages": [{ "string": text }], "exit_status": 2 } })
}

/// The first letter of the health after each answer. Those in capitals come an hour later, the others six minutes.
fn health_after(answers: &str) -> String {
    let (drives, mut now) = (drives::Drives::default(), Instant::now());
    let step = |answer: char| {
        now += Duration::from_mins(if answer.is_uppercase() { 60 } else { 6 });
        let report = match answer.to_ascii_lowercase() {
            'g' => json!({ "smart_status": { "passed": true } }),
            'f' => json!({ "smart_status": { "passed": false } }),
            'z' => silent("Device is in STANDBY mode, exit(2)"),
            'u' => silent("/dev/sdb: Unknown USB bridge [0x152d:0x0583 (0x414)]"),
            'e' => silent("Read Device Identity failed: Input/output error"),
            _ => Value::Null,
        };
        let listed = drives.update(vec![drive()], now, |_| report.clone()).unwrap();
        format!("{:?}", listed[0].health).remove(0)
    };
    answers.chars().map(step).collect()
}

#[test]
fn only_a_sleeping_drive_keeps_its_good_result() {
    for (answers, expected) in [
        ("GZZe", "GGGG"),
        ("GEg", "GUG"),
        ("GEeZG", "GUWWG"),
        ("GTt", "GUW"),
        ("GUu", "GUW"),
        ("Ee", "UW"),
        ("UUU", "UUU"),
        ("FEeZ", "FFFF"),
    ] {
        assert_eq!(health_after(answers), expected, "{answers}");
    }
}

#[test]
fn drive_that_keeps_smartctl_is_reported() {
    let (drives, now) = (drives::Drives::default(), Instant::now());
    let meanwhile =
        |minutes| drives.update(vec![drive()], now + Duration::from_mins(minutes), |_| panic!("asked twice"));
    let hang = |_: &str| {
        assert!(meanwhile(1).is_err());
        assert!(matches!(meanwhile(3).unwrap()[0].health, DriveHealth::Worn(_)));
        Value::Null
    };
    drives.update(vec![drive()], now, hang).unwrap();
}

#[test]
fn judges_ata_nvme_and_silent_drives() {
    let ata = |passed: Value, id: u64, raw: &str, when_failed: &str| {
        let attribute =
            json!({ "id": id, "when_failed": when_failed, "raw": { "value": 1 << 20, "string": raw } });
        json!({ "smart_status": { "passed": passed }, "ata_smart_attributes": { "table": [attribute] } })
    };
    let nvme = |passed: bool, log| json!({ "smart_status": { "passed": passed }, "nvme_smart_health_information_log": log });
    let named = |id, name: &str| {
        let mut report = ata(true.into(), id, "8", "");
        report["ata_smart_attributes"]["table"][0]["name"] = name.into();
        report
    };
    for (report, expected) in [
        (ata(true.into(), 5, "3 (2000 0)", ""), "Good"),
        (ata(Value::Null, 197, "0", ""), "Good"),
        (ata(true.into(), 190, "61", "now"), "Good"),
        (ata(false.into(), 5, "1975", "now"), "Failing"),
        (named(197, "Current_Pending_Sector"), "Worn(\"has 8 sectors"),
        (named(198, "Offline_Uncorrectable"), "Worn(\"has 8 sectors"),
        (named(197, "Current_Pending_ECC_Cnt"), "Good"),
        (named(198, "Host_Reads_GiB"), "Good"),
        (ata(true.into(), 5, "387", ""), "Worn(\"has replaced 387"),
        (ata(true.into(), 233, "0", "now"), "Worn(\"has reached the end"),
        (nvme(true, json!({ "critical_warning": 0, "percentage_used": 3 })), "Good"),
        (nvme(false, json!({ "critical_warning": 4 })), "Failing"),
        (nvme(false, json!({ "critical_warning": 2 })), "Worn(\"is too hot"),
        (nvme(true, json!({ "media_errors": 7 })), "Worn(\"has lost data 7"),
        (silent("Device is in STANDBY BY COMMAND mode, exit(2)"), "Unknown(\"is asleep"),
        (silent("/dev/sdb: Unknown USB bridge [0x152d:0x0583 (0x414)]"), "Unknown(\"is in a USB enclosure"),
        (Value::Null, "Unknown(\"does not report"),
    ] {
        assert!(health(&report).starts_with(expected), "{report} is {}", health(&report));
    }
}

#[test]
fn refused_writes_differ_from_read_only_mounts() {
    let table = "21 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw,errors=remount-ro\n\
                 22 21 0:5 / /proc rw - proc proc rw\n\
                 23 21 8:17 / /mnt/old\\040films ro - ext4 /dev/sdb1 ro\n\
                 24 21 8:33 / /mnt/tank rw - ext4 /dev/sdc1 rw,emergency_ro\n\
                 25 21 8:49 / /mnt/usb ro - ext4 /dev/sdd1 ro\n\
                 26 21 8:49 /a /run/hearth-folders/hearth/a rw - ext4 /dev/sdd1 ro\n\
                 27 21 0:60 / /var/lib/docker/overlay2/a/merged rw - overlay overlay rw";
    let topology = Topology { table: MountTable::parse(table), sysfs: Sysfs::default() };
    let found =
        Vec::from_iter(mounts::list(&topology, &[]).into_iter().map(|mount| (mount.point, mount.access)));
    let expected = [
        ("/", MountAccess::Writable),
        ("/mnt/old films", MountAccess::ReadOnly),
        ("/mnt/tank", MountAccess::Refused),
        ("/mnt/usb", MountAccess::Refused),
    ];
    assert_eq!(found, expected.map(|(point, access)| (point.to_owned(), access)));
}

#[test]
fn finds_pools_that_lack_a_disk_or_have_errors() {
    let root = tempfile::tempdir().unwrap();
    create(
        root.path(),
        &[
            ("sys/block/sda/size", "1"),
            ("sys/block/md0/md/degraded", "1"),
            ("sys/fs/btrfs/features/raid56", "0"),
            ("sys/fs/btrfs/a/label", "tank"),
            ("sys/fs/btrfs/a/devinfo/1/missing", "0"),
            ("sys/fs/btrfs/a/devinfo/2/missing", "0"),
            (
                "sys/fs/btrfs/a/devinfo/2/error_stats",
                "write_errs 5\nread_errs 2\nflush_errs 1\ncorruption_errs 0",
            ),
            ("sys/fs/btrfs/a/devices/sda/size", "8"),
            ("sys/fs/btrfs/pulled/devinfo/1/missing", "0"),
            ("sys/fs/btrfs/pulled/devinfo/2/missing", "0"),
            ("sys/fs/btrfs/pulled/devices/sdb/size", "0"),
            ("sys/fs/btrfs/single/devinfo/1/error_stats", "corruption_errs 3\ngeneration_errs 1"),
            ("proc/spl/kstat/zfs/arcstats", ""),
            ("proc/spl/kstat/zfs/photos/state", "DEGRADED"),
        ],
    );
    let pools = pools::list(root.path()).unwrap();
    let found = Vec::from_iter(pools.iter().map(|it| (&*it.name, it.is_degraded)));
    assert_eq!(
        found,
        [("/dev/md0", true), ("tank", false), ("pulled", true), ("single", false), ("photos", true)]
    );
    assert_eq!(pools[1].errors, ErrorCounts { failed_writes: 6, failed_reads: 2, damaged_blocks: 0 });
    assert_eq!((pools[3].is_single, pools[3].errors.damaged_blocks), (true, 4));
}

#[test]
fn reads_a_container_of_the_unified_hierarchy() {
    let (root, id) = (tempfile::tempdir().unwrap(), "a".repeat(64));
    create(
        &root.path().join(format!("system.slice/docker-{id}.scope")),
        &[
            ("cpu.stat", "usage_usec 1500\nuser_usec 1000"),
            ("memory.current", "5000"),
            ("memory.stat", "active_file 7\ninactive_file 1000"),
            (
                "io.stat",
                "8:0 rbytes=4096 wbytes=512 rios=1 wios=1\n253:0 rbytes=4096 wbytes=512 rios=1 wios=1",
            ),
            ("cgroup.procs", &std::process::id().to_string()),
        ],
    );
    let expected = Counters {
        processor_nanos: Some(1_500_000),
        memory_bytes: Some(4000),
        read_bytes: Some(4096),
        written_bytes: Some(512),
        ..Counters::default()
    };
    assert_eq!(load::read_container(root.path(), &id), Some(expected));
}

#[test]
fn memory_stall_is_that_of_all_programs() {
    let pressure =
        "some avg10=1.00 avg60=2.00 avg300=30.50 total=9\nfull avg10=0.00 avg60=1.00 avg300=12.25 total=7";
    assert_eq!(parse_stall(pressure), Some(12.25));
}

#[tokio::test]
async fn sensors_keep_their_contract() {
    hearth_contracts::sensors::run_tests(&super::LinuxSensors::default()).await;
}
