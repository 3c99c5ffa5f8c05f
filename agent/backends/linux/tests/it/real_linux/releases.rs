//! Data directories and snapshots as earlier releases wrote them.

use hearth_backends::Snapshots;
use hearth_backends::snapshots::{Creation, NewSnapshot, SnapshotId, SnapshotState};
use hearth_backends::volumes::{ListedDataDir, Volumes};
use hearth_contracts::volumes::snapshots::{finish, request};
use hearth_linux::LinuxVolumes;

use crate::private_host;
use crate::record::{listed, since, unpack};

#[tokio::test]
#[ignore = "needs the real machine"]
async fn data_directories_keep_their_markers() {
    if !private_host::enter(&[]) {
        return;
    }
    for release in since("aa934a7") {
        let record = unpack(&release);
        let volumes = LinuxVolumes::new(record.path().join("data/instances")).unwrap();
        let found: Vec<ListedDataDir> = Volumes::list(&volumes).await.unwrap();
        let recorded = listed(record.path(), "apis+hearth.dev+v1+volumes");
        let rows = recorded.iter().find(|volume| volume["metadata"]["name"] == "ledger-rows").unwrap();
        assert!(
            found.iter().any(|it| it.data_dir.path == "rows" && rows["metadata"]["uid"] == it.marker),
            "{found:?}"
        );
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn snapshot_is_restored() {
    if !private_host::enter(&[]) {
        return;
    }
    // The first is compressed, and the others are plain copies.
    for release in since("62fcddb") {
        restore_snapshot(&release).await;
    }
}

async fn restore_snapshot(release: &str) {
    let record = unpack(release);
    let instances = record.path().join("data/instances");
    let volumes = LinuxVolumes::new(instances.clone()).unwrap();
    let apps = listed(record.path(), "apis+hearth.dev+v1+apps");
    let ledger = apps.iter().find(|app| app["metadata"]["name"] == "ledger").unwrap();
    let mut snapshots = Snapshots::list(&volumes).await.unwrap();
    snapshots.retain(|(id, _)| ledger["metadata"]["uid"] == id.instance);
    let [(id, SnapshotState::Complete(_))] = snapshots.as_slice() else { panic!("{snapshots:?}") };
    let restore = NewSnapshot {
        id: SnapshotId { uid: "undo".into(), ..id.clone() },
        paths: vec!["rows".into()],
        ..request("", Some(&id.uid))
    };
    assert_eq!(finish(&volumes, &restore).await, Ok(Creation::Complete));
    let entry = std::fs::read_to_string(instances.join(&id.instance).join("data/rows/entry")).unwrap();
    assert_eq!(entry, "before\n");
}
