//! Deleted files go to the recycle bin, and leave it after 30 days or when space is short.

use std::time::{Duration, SystemTime};

use hearth_backends::shares::ShareConfig;
use hearth_linux::users::shares::Upkeep;

use super::*;

const BIN: &str = "#recycle/Last 30 days";

fn run_upkeep_after(days: u64) {
    let now = SystemTime::now() + Duration::from_secs(days * 24 * 3600);
    assert_eq!(Upkeep::new("/run/mounts".into()).run_once(now), []);
}

async fn sharing() -> Fixture {
    let fixture = Fixture::on_ext4().await;
    write(&fixture, "media", config(&fixture, &["ben"], &["anna"])).await;
    fixture
}

fn in_bin(fixture: &Fixture, script: &str) -> String {
    shell(&format!("cd '{}/{BIN}'; {script}", fixture.app_path()))
}

fn files_in_bin(fixture: &Fixture) -> String {
    in_bin(fixture, "find . ! -type d -printf '%P\\n' | LC_ALL=C sort | paste -sd ,").trim().to_owned()
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn deleted_file_can_be_restored_for_30_days() {
    if !private_host::enter(&["--smbd"]) {
        return;
    }
    let fixture = sharing().await;
    fixture.app(911, "mkdir -m 700 closed; echo old >closed/old; touch -d 2001-01-01 closed/old");
    anna(
        "mkdir album; put /etc/hostname album/one; put /etc/hostname album/one:tag; del album/one; rmdir album; \
         del closed/old; put /etc/hostname a; del a; put /etc/hostname a; del a",
    );
    run_upkeep_after(29);
    let (mut upkeep, ahead) =
        (Upkeep::new("/run/mounts".into()), SystemTime::now() + Duration::from_hours(90_000));
    // A clock that jumps ahead removes nothing.
    upkeep.record_time(SystemTime::now());
    upkeep.record_time(ahead);
    assert_eq!(upkeep.run_once(ahead), []);
    assert_eq!(files_in_bin(&fixture), "Copy #1 of a,a,album/one,closed/old");
    assert!(fixture.app(1000, &format!(r#"! cat "{BIN}/closed/old""#)).contains("Permission denied"));
    assert!(smbclient("ben", &format!("del \"{BIN}/a\"")).contains("NT_STATUS_ACCESS_DENIED"));

    anna(&format!("rename \"{BIN}/album\" album; del \"{BIN}/a\""));
    assert_eq!(files_in_bin(&fixture), "Copy #1 of a,closed/old");
    run_upkeep_after(31);
    assert_eq!(in_bin(&fixture, "ls -A"), "");
    fixture.app(1000, "chmod 750 album; grep home album/one");

    write(&fixture, "media", ShareConfig { recycle_bin: false, ..config(&fixture, &[], &["anna"]) }).await;
    anna("del album/one");
    assert_eq!(files_in_bin(&fixture), "");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn earlier_deletion_does_not_make_samba_skip_the_bin() {
    if !private_host::enter(&["--smbd"]) {
        return;
    }
    let (fixture, long) = (sharing().await, "n".repeat(250));
    anna(&format!(
        "put /etc/hostname Italy; del Italy; mkdir Italy; put /etc/hostname Italy/photo; \
         put /etc/hostname {long}; del {long}; put /etc/hostname {long}"
    ));
    run_upkeep_after(0);
    anna(&format!("del Italy/photo; del {long}"));
    assert_eq!(
        files_in_bin(&fixture),
        format!("Copy #1 (long name)/{long},Copy #1 of Italy,Italy/photo,{long}")
    );
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_full_disk_loses_the_first_deleted_files() {
    if !private_host::enter(&["--smbd"]) {
        return;
    }
    let fixture = sharing().await;
    fixture
        .app(1000, "mkdir films; for name in a b c films/d; do head -c 2M /dev/zero >$name; done; sync -f .");
    for name in ["c", "a", "b"] {
        anna(&format!("del {name}"));
    }
    run_upkeep_after(0);
    assert_eq!(files_in_bin(&fixture), "a,b,c");

    let fill = "cat /dev/zero >>filler || sync -f .; while mkdir $((count += 1))$$; do :; done";
    fixture.app(1000, fill);
    run_upkeep_after(0);
    assert_eq!(files_in_bin(&fixture), "b", "two files make a tenth of the disk free");

    // The bin has no room for the directory of this file.
    fixture.app(1000, fill);
    anna("del films/d; del filler");
    run_upkeep_after(0);
    anna("put /etc/hostname new");
    fixture.app(1000, "test ! -e films/d; test ! -e filler");
    assert!(!files_in_bin(&fixture).split(',').any(|name| name == "b"));
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_bin_follows_no_link_and_keeps_other_files() {
    if !private_host::enter(&["--smbd"]) {
        return;
    }
    let fixture = sharing().await;
    shell(&format!("mkdir -p '/run/outside/{BIN}'; touch '/run/outside/{BIN}/kept'"));
    fixture.app(911, r##"ln -s "/run/outside/#recycle" "#recycle"; mkdir album; touch album/one"##);
    anna("del album/one");
    run_upkeep_after(31);

    fixture.app(
        911,
        &format!(
            r##"rm "#recycle"; mkdir -p "{BIN}"; touch "#recycle/other"; ln -s /run/outside "{BIN}/link""##
        ),
    );
    run_upkeep_after(31);
    assert_eq!(in_bin(&fixture, "ls -A; stat -c %u:%a .; ls ../other"), "0:700\n../other\n");
    assert_eq!(shell(&format!("ls -A '/run/outside/{BIN}'")), "kept\n");
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_directory_moved_to_bin_counts_from_the_move() {
    if !private_host::enter(&["--smbd"]) {
        return;
    }
    let fixture = sharing().await;
    anna("mkdir album; put /etc/hostname album/one; put /etc/hostname a; del a");
    let before_move = SystemTime::now();
    // Times of directories count in whole seconds.
    shell("sleep 1.1");
    anna(&format!("rename album \"{BIN}/album\""));
    let now = before_move + Duration::from_secs(30 * 24 * 3600);
    assert_eq!(Upkeep::new("/run/mounts".into()).run_once(now), []);
    assert_eq!(files_in_bin(&fixture), "album/one");
}
