//! The data of an app on a Disk: its snapshots, its mounts, and its removal.

use hearth_backends::disks::DiskState;
use hearth_backends::placement::Place;
use hearth_backends::snapshots::{Creation, NewSnapshot, RestoreSource, SnapshotId};
use hearth_backends::volumes::{DataDir, DataDirState};
use hearth_contracts::disks::{DiskFixture, create, inspect, move_app};
use hearth_meta::Time;

use super::{Fixture, shell};

const ON_DISK: &str = "/mnt/hearth-disks/apps/hearth-data/apps/app";

fn id(uid: &str) -> SnapshotId {
    SnapshotId { instance: "app".into(), uid: uid.into() }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn snapshot_from_before_a_move_restores_after_it() {
    let Some(fixture) = Fixture::new() else { return };
    let (backends, data_dir) = (&fixture.backends, DataDir { instance: "app".into(), path: "db".into() });
    let host_path = async || match backends.volumes.inspect(&data_dir).await.unwrap() {
        DataDirState::Present(found) => found.host_path,
        other => panic!("{other:?}"),
    };
    let snapshot = async |uid: &str, restore_from| {
        let new = NewSnapshot {
            id: id(uid),
            paths: vec!["db".into()],
            restore_from,
            taken_at: Time(hearth_meta::Timestamp::now()),
        };
        while backends.snapshots.create(&new).await.unwrap() != Creation::Complete {}
    };
    let disk = create(backends, "apps", &[&fixture.plug_in()]).await;
    backends.volumes.create(&data_dir, "volume", None, None, None).await.unwrap();
    let first_path = host_path().await;
    shell(&format!("echo old >{first_path}/rows"));
    while backends.snapshots.prepare("app", &["db".into()]).await.unwrap() != Creation::Complete {}
    snapshot("before", None).await;
    shell(&format!("echo new >{first_path}/rows"));

    move_app(backends, &Place::Disk("apps".into())).await;
    assert_eq!(shell(&format!("ls -A {}", fixture.path("data/instances/app").display())), ".place.data");
    assert_eq!(shell(&format!("cat {}/rows", host_path().await)), "new");
    snapshot("replaced", Some(RestoreSource::Uid("before".into()))).await;
    let mount = host_path().await;
    assert_eq!(shell(&format!("cat {mount}/rows")), "old");
    let sizes = hearth_linux::storage::disk_usage::measure(&fixture.path("data")).await.unwrap();
    assert_eq!(sizes.iter().filter(|size| size.files > 0).count(), 2, "{sizes:?}");

    // What an app with a Folder for the whole disk could do just before Docker mounts the directory.
    shell(&format!("cd {ON_DISK}/data; mv db aside; ln -s /etc db"));
    assert_eq!(shell(&format!("ls {mount}")), "rows");
    assert!(matches!(backends.volumes.inspect(&data_dir).await, Ok(DataDirState::Unsafe(_))));
    shell(&format!("cd {ON_DISK}/data; rm db; mv aside db"));

    for uid in ["before", "replaced"] {
        backends.snapshots.remove(&id(uid)).await.unwrap();
    }
    backends.volumes.remove(&data_dir, "volume").await.unwrap();
    backends.instance_files.remove_files("app").await.unwrap();
    assert!(!fixture.exists(ON_DISK) && !fixture.path("data/instances/app").exists());
    backends.disks.unmount(&disk, false).await.unwrap();
    assert_eq!(inspect(backends, &disk).await.state, DiskState::Unmounted);
}
