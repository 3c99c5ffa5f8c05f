//! The local copy of State, and its restore.

use std::time::Duration;

use hearth_backends::repositories::Target;
use hearth_backends::snapshots::{Creation, NewSnapshot, RestoreSource, SnapshotId, SnapshotState};
use hearth_backends::transfers::{Saved, Seal, Source, Transfer, Work};
use hearth_backends::volumes::DataDir;
use hearth_contracts::backups::finish;
use hearth_kinds::snapshot::SnapshotMethod;
use hearth_meta::{Time, Timestamp};

use super::{Fixture, label};

const LIVE: &str = "instances/notes/data/db";
const COPY: &str = "instances/notes/.hearth-copy/data/db";

fn copy(is_sealed: bool) -> Work {
    let seal = is_sealed.then(|| Seal { backup: "monday".into(), description: "{}".into() });
    Work::Copy { instance: "notes".into(), paths: vec!["db".into()], seal }
}

async fn create(fixture: &Fixture, script: &str) {
    let data_dir = DataDir { instance: "notes".into(), path: "db".into() };
    fixture.backends.volumes.create(&data_dir, "marker", None, None, None).await.unwrap();
    fixture.shell(&format!("cd {LIVE}; {script}"));
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn copy_follows_every_kind_of_change() {
    let fixture = Fixture::new();
    create(&fixture, "mkdir -p a/b c becomes-file; for name in kept same-time mode a/f c/f a/b/g becomes-dir removed; do echo $name > $name; done
                      ln kept a/link; ln -s old symlink; mkfifo pipe; truncate -s 1G sparse; sleep 2.1").await;
    fixture.complete(copy(false)).await;
    let kept = fixture.shell(&format!("stat -c '%i %z' {COPY}/a/b/g"));
    fixture.shell(&format!(
        "cd {LIVE}; cp -p same-time ../time; echo SAME-TIME > same-time; touch -r ../time same-time; rm ../time
         chmod 600 mode; chown 7:8 c; mv c d; mkdir c; echo other > c/f; rm removed becomes-dir; mkdir becomes-dir
         rmdir becomes-file; echo file > becomes-file; ln -sfn /etc symlink; echo more >> kept"
    ));
    fixture.complete(copy(true)).await;
    fixture.shell(&format!("rm {LIVE}/sparse; [ $(stat -c %b {COPY}/sparse) = 0 ]; rm {COPY}/sparse; diff <(describe {LIVE}) <(describe {COPY})"));
    assert_eq!(
        fixture.shell(&format!("stat -c '%i %z' {COPY}/a/b/g")),
        kept,
        "what is unchanged is not copied again"
    );
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn copy_leaves_room_for_the_apps() {
    let fixture = Fixture::new();
    fixture.shell("mount -t tmpfs -o size=20m disk instances");
    create(&fixture, "head -c 5000000 /dev/urandom > rows").await;
    fixture.complete(copy(false)).await;
    fixture.shell(&format!("head -c 5000000 /dev/urandom > {LIVE}/more"));
    assert!(finish(&*fixture.backends.transfers, &copy(true)).await == Transfer::NoRoom);
    fixture.shell("[ ! -e instances/notes/.hearth-copy ]");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn copy_removed_during_upload_is_incomplete() {
    let fixture = Fixture::new();
    create(&fixture, "head -c 3000000 /dev/urandom > rows").await;
    // The limit makes the upload take three seconds.
    let target = Target { upload_limit: Some(8000), ..fixture.open_quick_folder().await };
    fixture.complete(copy(true)).await;
    let source = Source::SealedApp { instance: "notes".into(), live_paths: Vec::new(), sealed_for: None };
    let upload = fixture.complete(Work::Upload { target: target.clone(), label: label("app/notes"), source });
    let remove_copy = async {
        // restic locks the repository when it starts.
        while fixture.shell("ls repository/locks 2> /dev/null || true").is_empty() {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        fixture.shell("mv instances/notes/.hearth-copy removed");
    };
    let (report, ()) = tokio::join!(upload, remove_copy);
    assert_eq!(report.unreadable, ["all files: the temporary copy was removed during the backup"]);
    assert!(fixture.backends.repositories.list(&target).await.unwrap()[0].is_incomplete);
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_damaged_backup_changes_no_state() {
    let fixture = Fixture::new();
    create(&fixture, "head -c 3000000 /dev/urandom > rows").await;
    let target = fixture.open_folder().await;
    fixture.complete(copy(true)).await;
    let source = Source::SealedApp { instance: "notes".into(), live_paths: Vec::new(), sealed_for: None };
    let snapshot = fixture
        .complete(Work::Upload { target: target.clone(), label: label("app/notes"), source })
        .await
        .snapshot
        .unwrap();
    fixture.shell("pack=$(ls -S repository/data/*/* | head -1); printf damage | dd of=$pack bs=1 seek=1000 conv=notrunc status=none");
    let (before, id) = (
        fixture.shell("describe instances/notes/data"),
        SnapshotId { instance: "notes".into(), uid: "one".into() },
    );
    let failure = fixture
        .fail(Work::Download { from: Saved { target, snapshot }, id: id.clone(), paths: vec!["db".into()] })
        .await;
    assert!(failure.contains("The backup is damaged"), "{failure}");
    let (markers, taken_at) = ([("db".into(), "marker".into())].into(), Time(Timestamp::UNIX_EPOCH));
    assert!(fixture.fail(Work::Exchange { id, markers, taken_at }).await.contains("download was removed"));
    assert_eq!(fixture.shell("describe instances/notes/data"), before);
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn prepared_copy_becomes_a_snapshot_that_restores() {
    let fixture = Fixture::new();
    // It has no shared blocks, whatever the machine's disk has.
    fixture.shell("mount -t tmpfs -o size=100m disk instances");
    create(&fixture, "mkdir tables; echo old > tables/rows; ln tables/rows link; echo kept > kept").await;
    let (snapshots, paths) = (&fixture.backends.snapshots, vec!["db".to_owned()]);
    while snapshots.prepare("notes", &paths).await != Ok(Creation::Complete) {}
    assert_eq!(snapshots.list().await, Ok(Vec::new()));
    let saved = fixture.shell(&format!("echo new > {LIVE}/tables/rows; describe {LIVE}"));
    for (uid, restore_from) in [("before", None), ("failed", Some(RestoreSource::Uid("before".into())))] {
        let id = SnapshotId { instance: "notes".into(), uid: uid.into() };
        let new =
            NewSnapshot { id, paths: paths.clone(), restore_from, taken_at: Time(Timestamp::UNIX_EPOCH) };
        while snapshots.create(&new).await.unwrap() != Creation::Complete {}
        assert_eq!(fixture.shell(&format!("describe {LIVE}")), saved);
        fixture.shell(&format!("echo migrated > {LIVE}/kept"));
    }
    let listed = snapshots.list().await.unwrap();
    assert!(
        matches!(&listed[..], [(_, SnapshotState::Complete(it)), _] if it.method == SnapshotMethod::Copy),
        "{listed:?}"
    );
}
