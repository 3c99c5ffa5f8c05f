//! Contract tests of backing up app data to a restic repository and restoring it.
//!
//! A *target* is a backup destination, and a *transfer* is a long operation such as an upload. A *sealed* state is a
//! consistent local copy of an app's data, and a *survey* lists a target's snapshots.
//!
//! An implementation provides a [`BackupFixture`] and calls [`run_tests`].
//!
//! Contract tests run against both the real backend and its in-memory fake.

use hearth_backends::moves::Moved;
use hearth_backends::repositories::{Connection, Target};
use hearth_backends::restore_space::{DiskName, SpaceDestination, SpaceQuery};
use hearth_backends::saved_item::ItemLabel;
use hearth_backends::snapshots::{SnapshotId, SnapshotState};
use hearth_backends::transfers::{Lane, Report, Saved, Seal, Selection, Source, Transfer, Work};
use hearth_backends::volumes::{DataDir, DataDirState};
use hearth_backends::{BackendError, Backends, Transfers};
use hearth_kinds::backup_target::Location;
use hearth_meta::{Time, Timestamp};

pub trait BackupFixture: Sync {
    fn backends(&self) -> &Backends;

    /// Returns a location that has no repository yet.
    fn location(&self) -> Location;

    /// Writes `text` to the file `note` in an app's data directory.
    fn write(&self, data_dir: &DataDir, text: &str);

    /// Returns the text that [`BackupFixture::write`] has written to the file `note`.
    fn read(&self, data_dir: &DataDir) -> String;

    /// Changes the date of a snapshot to a day such as `2100-01-01`. Its ID may change too.
    fn redate(&self, target: &Target, snapshot: &str, date: &str);
}

/// Polls a transfer until it has ended, and returns its result.
pub async fn finish(transfers: &dyn Transfers, work: &Work) -> Transfer {
    loop {
        match transfers.run(Lane::Backup, work).await.expect("the backend answers") {
            Transfer::Running(_) => {}
            ended => return ended,
        }
    }
}

/// Like [`finish`], but panics unless the transfer succeeds.
pub async fn complete(transfers: &dyn Transfers, work: &Work) -> Report {
    match finish(transfers, work).await {
        Transfer::Done(report) => report,
        Transfer::Failed(why) => panic!("{} failed: {why}", work.name()),
        Transfer::TargetFailed(fault) => panic!("{} failed: {}", work.name(), fault.message),
        _ => panic!("{} has no copy", work.name()),
    }
}

pub async fn run_tests(fixture: &dyn BackupFixture) {
    let target = Target {
        uid: "first".into(),
        location: fixture.location(),
        username: None,
        password: None,
        may_create: true,
        upload_limit: None,
    };
    repository_opens_only_with_its_key(fixture.backends(), &target).await;
    sealed_state_replaces_live_data(fixture, target.clone()).await;
    download_needs_space_beside_live_data(fixture.backends(), &target).await;
    survey_records_the_newest_backup(fixture.backends(), target.clone()).await;
    backups_are_listed_in_order_whatever_their_dates(fixture, &target).await;
    only_the_caches_of_other_targets_are_removed(fixture.backends(), &target).await;
}

async fn repository_opens_only_with_its_key(Backends { repositories, .. }: &Backends, target: &Target) {
    let existing = Target { may_create: false, ..target.clone() };
    assert!(matches!(repositories.connect(&existing, None).await, Err(BackendError::Failed(_))));
    assert_eq!(repositories.connect(target, None).await, Ok(Connection::Open));
    let key = repositories.show_key(&target.uid, None).await.expect("there is a key");
    let now = Time(Timestamp::UNIX_EPOCH);
    // A user confirms having saved the key by typing its last two groups. The first two groups don't count.
    assert_eq!(repositories.confirm_key(&target.uid, &key[..9], &now).await, Ok(false));
    assert_eq!(repositories.confirm_key(&target.uid, &key[30..], &now).await, Ok(true));
    let first = repositories.inspect(&target.uid).await.expect("the state is readable");
    assert_eq!((first.key_confirmed_at, first.location), (Some(now), Some(target.location.describe())));

    // A second target at the same location needs the existing key, which may be typed in lowercase and with spaces.
    let second = Target { uid: "second".into(), ..target.clone() };
    assert_eq!(repositories.connect(&second, None).await, Ok(Connection::KeyRequired));
    assert!(repositories.show_key(&second.uid, None).await.is_err());
    assert_eq!(
        repositories.connect(&second, Some(&key.to_lowercase().replace('-', " "))).await,
        Ok(Connection::Open)
    );
    assert_eq!(repositories.inspect(&second.uid).await.map(|state| state.id), Ok(first.id));
}

async fn download_needs_space_beside_live_data(Backends { repositories, .. }: &Backends, target: &Target) {
    let snapshot = repositories.list(target).await.expect("the repository is readable").remove(0).snapshot;
    assert_eq!(repositories.read_description(target, &snapshot).await.as_deref(), Ok("{}"));
    let query = SpaceQuery {
        snapshot,
        destination: SpaceDestination::Existing(Moved::AppData("notes".into())),
        selection: Selection::All,
        downloaded: vec!["var/db".into()],
        replaces_changed: true,
    };
    let spaces = repositories.measure(target, &query).await.expect("the backup is readable");
    assert_eq!(Vec::from_iter(spaces.iter().map(|it| (&it.disk, it.min_bytes))), [(&DiskName::System, 4096)]);
    assert!(spaces[0].max_bytes <= spaces[0].free_bytes, "{spaces:?}");
}

async fn survey_records_the_newest_backup(
    Backends { repositories, transfers, .. }: &Backends,
    target: Target,
) {
    let contents = async || {
        repositories.inspect(&target.uid).await.ok().and_then(|state| state.contents).unwrap_or_default()
    };
    assert!(!contents().await.is_surveyed);
    complete(
        &**transfers,
        &Work::Survey { target: target.clone(), home: "home".into(), backup: "monday".into() },
    )
    .await;
    assert_eq!(repositories.accept(&target.uid, &["unknown".into()]).await, Ok(()));
    let (found, listed) =
        (contents().await, repositories.list(&target).await.expect("the repository is readable"));
    assert!(found.newest.iter().map(|it| &it.snapshot).eq(listed.iter().map(|it| &it.snapshot)));
    assert_eq!((found.is_surveyed, found.newest.len(), found.damage, found.vanished), (true, 1, None, None));
}

async fn only_the_caches_of_other_targets_are_removed(
    Backends { repositories, .. }: &Backends,
    target: &Target,
) {
    for (except, has_cache) in [(vec![target.uid.clone()], true), (Vec::new(), false)] {
        assert_eq!(repositories.remove_caches(&except).await, Ok(()));
        assert_eq!(repositories.inspect(&target.uid).await.map(|state| state.has_cache), Ok(has_cache));
    }
    assert!(repositories.show_key(&target.uid, None).await.is_ok());
}

async fn backups_are_listed_in_order_whatever_their_dates(fixture: &dyn BackupFixture, target: &Target) {
    let Backends { repositories, transfers, .. } = fixture.backends();
    let of_notes = repositories.list_of(target, Some("app/notes")).await.expect("the repository is readable");
    fixture.redate(target, &of_notes[0].snapshot, "2100-01-01");
    let label = ItemLabel {
        home: "home".into(),
        backup: "tuesday".into(),
        item: "app/empty".into(),
        ..ItemLabel::default()
    };
    let source =
        Source::LiveApp { instance: "empty".into(), live_paths: Vec::new(), description: "{}".into() };
    complete(&**transfers, &Work::Upload { target: target.clone(), label, source }).await;
    let listed = repositories.list(target).await.expect("the repository is readable");
    assert!(listed[0].time > listed[1].time, "{listed:?}");
    assert_eq!(Vec::from_iter(listed.iter().map(|it| it.label.backup.as_str())), ["monday", "tuesday"]);
    assert!(listed[0].sequence.is_some() && listed[0].sequence < listed[1].sequence, "{listed:?}");
}

async fn sealed_state_replaces_live_data(fixture: &dyn BackupFixture, target: Target) {
    let Backends { repositories, transfers, volumes, snapshots, .. } = fixture.backends();
    let (instance, paths) = ("notes".to_owned(), vec!["var/db".to_owned()]);
    let data_dir = DataDir { instance: instance.clone(), path: paths[0].clone() };
    assert_eq!(volumes.create(&data_dir, "marker", None, None, None).await, Ok(()));
    let label = ItemLabel {
        home: "home".into(),
        backup: "monday".into(),
        item: "app/notes".into(),
        uid: Some("notes".into()),
        machine: Some("attic".into()),
        has_failed_hook: false,
        sources: ["3f1c9a52".into(), "7b0e4d6a".into()].into(),
    };
    let upload_of = |sealed_for: Option<String>| Work::Upload {
        target: target.clone(),
        label: label.clone(),
        source: Source::SealedApp { instance: instance.clone(), live_paths: Vec::new(), sealed_for },
    };
    let upload = upload_of(Some("other".into()));
    let seal = Seal { backup: "other".into(), description: "{}".into() };
    for (text, seal) in [("early", None), ("saved", Some(seal))] {
        assert!(finish(&**transfers, &upload).await == Transfer::CopyLost);
        fixture.write(&data_dir, text);
        complete(&**transfers, &Work::Copy { instance: instance.clone(), paths: paths.clone(), seal }).await;
    }
    fixture.write(&data_dir, "later");
    // Another backup's copy is uploaded only on request.
    assert!(finish(&**transfers, &upload_of(None)).await == Transfer::CopyLost);
    let snapshot = complete(&**transfers, &upload).await.snapshot.expect("there is a snapshot");
    let listed = repositories.list(&target).await.expect("the repository is readable");
    assert_eq!(
        Vec::from_iter(listed.iter().map(|it| (&it.label, &it.snapshot, it.files))),
        [(&label, &snapshot, 1)]
    );
    let files = repositories.browse(&target, &snapshot, "var/db").await.expect("the directory is readable");
    assert_eq!(
        Vec::from_iter(files.iter().map(|it| (&*it.name, it.is_directory, it.bytes))),
        [("note", false, 5)]
    );
    for (path, expected) in [("var/db/note", files.first()), ("var/db/n*", None)] {
        let found = repositories.find(&target, std::slice::from_ref(&snapshot), path).await;
        assert_eq!(found, Ok(vec![expected.cloned()]), "{path}");
    }

    let (from, id) =
        (Saved { target, snapshot: snapshot.clone() }, SnapshotId { instance, uid: "replaced".into() });
    for work in [Work::Describe { from: from.clone() }, Work::DescribeAgain { snapshot }] {
        assert_eq!(complete(&**transfers, &work).await.description.as_deref(), Some("{}"));
    }
    complete(&**transfers, &Work::Download { from, id: id.clone(), paths: paths.clone() }).await;
    assert_eq!(fixture.read(&data_dir), "later");
    let markers = [(paths[0].clone(), "unused".to_owned())].into();
    let exchange = Work::Exchange { id: id.clone(), markers, taken_at: Time(Timestamp::UNIX_EPOCH) };
    for expected in ["saved", "newest"] {
        complete(&**transfers, &exchange).await;
        assert_eq!(fixture.read(&data_dir), expected);
        fixture.write(&data_dir, "newest");
    }
    assert!(matches!(snapshots.inspect(&id).await, Ok(Some(SnapshotState::Complete(_)))));
    let state = volumes.inspect(&data_dir).await;
    assert!(
        matches!(&state, Ok(DataDirState::Present(it)) if it.marker.as_deref() == Some("marker")),
        "{state:?}"
    );
}
