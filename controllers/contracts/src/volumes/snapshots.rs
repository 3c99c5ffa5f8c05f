//! Contract tests of taking and restoring snapshots of data directories. The module [`volumes`](crate::volumes) lists
//! and runs these tests.
//!
//! A *data directory* holds one volume of an app, and its *marker* records the UID of the Volume object that owns it. A
//! restore is itself a snapshot: `request("second", Some("first"))` saves the current data as `second`, and replaces it
//! with the data of `first`. `i` is the name of the installed app (the instance).
//!
//! Contract tests run against both the real backend and its in-memory fake.

use hearth_backends::snapshots::{
    Creation, LiveDirectory, LiveSource, NewSnapshot, RestoreSource, SnapshotId, SnapshotState,
};
use hearth_backends::{BackendError, Snapshots};
use hearth_meta::{Time, Timestamp};

use super::{MARKER, VolumeFixture, create_data_dir, data_dir, observed};

pub const PATHS: [&str; 2] = ["config", "db/rows"];

/// Builds the request for a snapshot of [`PATHS`] in the instance `i`.
pub fn request(uid: &str, restore_from: Option<&str>) -> NewSnapshot {
    NewSnapshot {
        id: SnapshotId { instance: "i".into(), uid: uid.into() },
        paths: PATHS.map(str::to_owned).into(),
        restore_from: restore_from.map(|uid| RestoreSource::Uid(uid.to_owned())),
        taken_at: Time(Timestamp::UNIX_EPOCH),
    }
}

/// Polls the creation of a snapshot until it ends.
pub async fn finish(snapshots: &dyn Snapshots, new: &NewSnapshot) -> Result<Creation, BackendError> {
    loop {
        match snapshots.create(new).await {
            Ok(Creation::Running(_)) => {}
            result => return result,
        }
    }
}

async fn complete(fixture: &dyn VolumeFixture, new: NewSnapshot) {
    assert_eq!(finish(fixture.snapshots(), &new).await, Ok(Creation::Complete));
}

async fn write(fixture: &dyn VolumeFixture, text: &str) {
    for data_dir in PATHS.map(|path| data_dir("i", path)) {
        create_data_dir(fixture, &data_dir).await;
        fixture.write_text(&data_dir, text);
    }
}

fn read(fixture: &dyn VolumeFixture) -> [String; 2] {
    PATHS.map(|path| fixture.read_text(&data_dir("i", path)).unwrap_or_default())
}

/// Simulates an app update. Afterwards, the snapshot `first` holds `old`, and the data directories hold `new`.
async fn update(fixture: &dyn VolumeFixture) {
    write(fixture, "old").await;
    complete(fixture, request("first", None)).await;
    write(fixture, "new").await;
}

pub(super) async fn restore_happens_once_and_can_be_undone(fixture: &dyn VolumeFixture) {
    update(fixture).await;
    complete(fixture, request("first", None)).await;
    complete(fixture, request("second", Some("first"))).await;
    assert_eq!(read(fixture), ["old"; 2]);
    write(fixture, "later").await;
    complete(fixture, request("second", Some("first"))).await;
    assert_eq!(read(fixture), ["later"; 2]);
    complete(fixture, request("third", Some("second"))).await;
    assert_eq!(read(fixture), ["new"; 2]);
}

pub(super) async fn restore_keeps_markers_and_recreates_lost_data(fixture: &dyn VolumeFixture) {
    update(fixture).await;
    let [adopted, lost] = PATHS.map(|path| data_dir("i", path));
    let before = observed(fixture, &adopted).await;
    fixture.volumes().adopt(&adopted, Some(MARKER), "next").await.expect("adopt succeeds");
    fixture.chmod(&adopted, 0o777).await;
    fixture.delete(&lost).await;
    complete(fixture, request("second", Some("first"))).await;
    assert_eq!(read(fixture), ["old"; 2]);
    let after = observed(fixture, &adopted).await;
    assert_eq!((after.marker.as_deref(), after.mode), (Some("next"), before.mode));
    assert_ne!(after.id, before.id);
    assert_eq!(observed(fixture, &lost).await.marker.as_deref(), Some(MARKER));
}

pub(super) async fn live_copy_fills_only_a_new_instance(fixture: &dyn VolumeFixture) {
    write(fixture, "live").await;
    let directory = |path: &str, source_path: &str, only: Vec<String>| LiveDirectory {
        path: path.into(),
        source_path: source_path.into(),
        marker: "copied".into(),
        only,
    };
    let directories = vec![
        directory("whole", PATHS[1], Vec::new()),
        directory("part", PATHS[0], vec!["absent/file".into()]),
    ];
    let copy = |uid: &str| NewSnapshot {
        id: SnapshotId { instance: "copy".into(), uid: uid.into() },
        paths: vec!["whole".into(), "part".into()],
        restore_from: Some(RestoreSource::Live(LiveSource {
            instance: "i".into(),
            directories: directories.clone(),
        })),
        taken_at: Time(Timestamp::UNIX_EPOCH),
    };
    complete(fixture, copy("first")).await;
    let [whole, part] = ["whole", "part"].map(|path| data_dir("copy", path));
    assert_eq!(fixture.read_text(&whole).as_deref(), Some("live"));
    assert_eq!(fixture.read_text(&part), None);
    assert_eq!(observed(fixture, &part).await.marker.as_deref(), Some("copied"));
    fixture.write_text(&whole, "changed");
    assert_eq!(read(fixture), ["live"; 2]);
    let result = finish(fixture.snapshots(), &copy("second")).await;
    assert!(matches!(result, Err(BackendError::Conflict(_))), "{result:?}");
}

pub(super) async fn restore_empties_new_path_and_keeps_unlisted(fixture: &dyn VolumeFixture) {
    update(fixture).await;
    let added = data_dir("i", "added");
    create_data_dir(fixture, &added).await;
    fixture.write_text(&added, "new");
    let paths = vec![added.path.clone(), PATHS[0].into(), "never-created".into()];
    complete(fixture, NewSnapshot { paths, ..request("second", Some("first")) }).await;
    assert_eq!(read(fixture), ["old", "new"]);
    assert_eq!(fixture.read_text(&added), None);
    assert_eq!(observed(fixture, &added).await.marker.as_deref(), Some(MARKER));
}

pub(super) async fn restore_of_unusable_snapshot_changes_nothing(fixture: &dyn VolumeFixture) {
    update(fixture).await;
    fixture.damage_snapshot(&request("first", None).id);
    for new in ["first", "unknown"].map(|source| request("second", Some(source))) {
        let result = finish(fixture.snapshots(), &new).await;
        assert!(matches!(result, Ok(Creation::SourceUnusable(_))), "{result:?}");
        assert_eq!(read(fixture), ["new"; 2]);
        assert_eq!(fixture.snapshots().inspect(&new.id).await, Ok(None));
    }
}

pub(super) async fn snapshot_refuses_link_and_absent_directory(fixture: &dyn VolumeFixture) {
    update(fixture).await;
    fixture.replace_with_link(&data_dir("i", PATHS[1])).await;
    for source in [None, Some("first")] {
        let result = finish(fixture.snapshots(), &request("second", source)).await;
        assert!(matches!(result, Err(BackendError::Conflict(_))), "{result:?}");
    }
    assert_eq!(read(fixture)[0], "new");
    let measure = async |path: &str| fixture.snapshots().measure("i", &[path.into()]).await;
    assert!(matches!(measure("absent").await, Err(BackendError::NotFound(_))));
    assert!(matches!(measure("../files").await, Err(BackendError::Rejected(_))));
    let outside = fixture.snapshots().remove(&request("../data", None).id).await;
    assert!(matches!(outside, Err(BackendError::Rejected(_))), "{outside:?}");
}

pub(super) async fn snapshot_is_listed_until_it_is_removed(fixture: &dyn VolumeFixture) {
    update(fixture).await;
    let (snapshots, new) = (fixture.snapshots(), request("first", None));
    let estimate = snapshots.measure("i", &new.paths).await.expect("measure succeeds");
    assert!(estimate.data_bytes > 0 && estimate.shortage().is_none(), "{estimate:?}");
    let state = snapshots.inspect(&new.id).await.expect("inspect succeeds").expect("it exists");
    assert!(
        matches!(&state, SnapshotState::Complete(copy) if copy.bytes > 0 && copy.taken_at == new.taken_at)
    );
    assert_eq!(snapshots.cancel(&new.id).await, Ok(()));
    assert_eq!(snapshots.list().await, Ok(vec![(new.id.clone(), state)]));
    for _ in 0..2 {
        assert_eq!(snapshots.remove(&new.id).await, Ok(()));
        assert_eq!(snapshots.list().await, Ok(Vec::new()));
    }
    assert_eq!(read(fixture), ["new"; 2]);
}
