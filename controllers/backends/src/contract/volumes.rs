//! Contract tests of data directories and instance files.
//!
//! An implementation provides a [`VolumeFixture`] and generates one test for each name of
//! [`volume_contract_tests`](crate::volume_contract_tests).

use std::collections::BTreeMap;

use async_trait::async_trait;
use futures::future::BoxFuture;

use super::files::{
    files, load_files_distinguishes_empty_from_absent, load_files_returns_none_for_unknown_instance,
    load_files_returns_saved_files, read_package_rejects_large_package, read_package_rejects_links,
    read_package_rejects_relative_path, read_package_returns_all_files,
    read_package_returns_not_found_when_absent, remove_files_again_succeeds,
    remove_files_keeps_data_directories, save, save_files_keeps_data_directories,
    save_files_rejects_invalid_paths, save_files_removes_unlisted_files,
    save_files_replaces_file_with_directory_and_back,
};
use super::mounted_files::{
    changed_content_gets_new_path, find_without_files_reports_whether_any_exist,
    manually_changed_mounted_file_gets_new_path, mounted_files_have_requested_content_and_owner,
    mounted_files_reject_invalid_names_and_modes, remove_files_deletes_mounted_files_and_keeps_data,
    remove_mounted_files_affects_only_its_container,
};
use super::snapshots::{
    restore_empties_new_path_and_keeps_unlisted, restore_happens_once_and_can_be_undone,
    restore_keeps_markers_and_recreates_lost_data, restore_of_unusable_snapshot_changes_nothing,
    snapshot_is_listed_until_it_is_removed, snapshot_refuses_link_and_absent_directory,
};
use crate::instance_files::MountedFile;
use crate::snapshots::SnapshotId;
use crate::volumes::{DataDir, DataDirState, ListedDataDir, ObservedDataDir};
use crate::{BackendError, InstanceFiles, Snapshots, Volumes};

/// An empty root directory for instances, and ways to tamper with it.
#[async_trait]
pub trait VolumeFixture: Send + Sync {
    fn volumes(&self) -> &dyn Volumes;

    fn files(&self) -> &dyn InstanceFiles;

    fn snapshots(&self) -> &dyn Snapshots;

    /// Writes the file `text` of a data directory.
    fn write_text(&self, data_dir: &DataDir, text: &str);

    fn read_text(&self, data_dir: &DataDir) -> Option<String>;

    /// Damages the copy of the second data directory.
    fn damage_snapshot(&self, id: &SnapshotId);

    /// Only root can change owners.
    fn can_change_owner(&self) -> bool;

    /// Fills a data directory like a hostile app: files, deep directories, and links to files outside.
    async fn fill_with_hostile_content(&self, data_dir: &DataDir);

    /// Whether the targets of these links are unchanged.
    async fn linked_files_are_intact(&self) -> bool;

    /// Replaces whatever is at this path under `data/` with a symbolic link.
    async fn replace_with_link(&self, data_dir: &DataDir);

    async fn replace_with_file(&self, data_dir: &DataDir);

    /// Simulates lost data: the directory is empty and has no marker.
    async fn replace_with_empty_dir(&self, data_dir: &DataDir);

    async fn delete(&self, data_dir: &DataDir);

    async fn chmod(&self, data_dir: &DataDir, mode: u32);

    /// Creates a package directory and returns its path.
    async fn create_package(&self, files: &BTreeMap<String, Vec<u8>>) -> String;

    async fn add_link_to_package(&self, path: &str);

    /// Reads a mounted file by its host path; `None` if it does not exist.
    async fn read_mounted_file(&self, path: &str) -> Option<MountedFile>;

    /// Tampers with a mounted file: changes it in place, or replaces it with another file.
    async fn change_mounted_file(&self, path: &str, text: &str, replaces: bool);
}

/// A test of volumes.
pub struct ContractTest {
    pub name: &'static str,
    pub run: for<'a> fn(&'a dyn VolumeFixture) -> BoxFuture<'a, ()>,
}

/// Calls a macro with the names of all tests.
#[macro_export]
macro_rules! volume_contract_tests {
    ($callback:ident) => {
        $callback! {
            inspect_reports_absent_directory
            create_sets_marker_owner_and_mode
            create_without_mode_uses_0755
            create_takes_owner_and_mode_of_content
            create_again_succeeds_and_changes_nothing
            create_conflicts_with_other_marker
            create_conflicts_with_unmarked_directory
            create_conflicts_with_link_or_file
            create_accepts_nested_path
            rejects_data_dir_inside_another
            rejects_data_dir_below_link
            create_conflicts_with_parent_of_other_data_dir
            rejects_invalid_instance_and_path_names
            lost_data_is_observed_without_marker
            inspect_reports_link_and_file_as_unsafe
            changed_mode_is_observed_and_restored
            set_permissions_changes_only_given_fields
            set_permissions_requires_matching_marker
            remove_deletes_directory_with_contents
            remove_does_not_follow_links
            remove_again_succeeds
            remove_with_wrong_marker_conflicts_and_keeps_data
            remove_keeps_sibling_directories
            adopt_replaces_marker_and_keeps_data
            adopt_again_succeeds
            adopt_requires_expected_marker
            adopt_marks_directory_without_marker
            adopt_rejects_absent_link_and_file
            list_returns_only_marked_directories
            list_instances_returns_every_instance_directory
            load_files_returns_saved_files
            save_files_removes_unlisted_files
            save_files_replaces_file_with_directory_and_back
            save_files_keeps_data_directories
            load_files_returns_none_for_unknown_instance
            load_files_distinguishes_empty_from_absent
            save_files_rejects_invalid_paths
            remove_files_keeps_data_directories
            remove_files_again_succeeds
            mounted_files_have_requested_content_and_owner
            find_without_files_reports_whether_any_exist
            changed_content_gets_new_path
            manually_changed_mounted_file_gets_new_path
            remove_mounted_files_affects_only_its_container
            remove_files_deletes_mounted_files_and_keeps_data
            mounted_files_reject_invalid_names_and_modes
            read_package_returns_all_files
            read_package_rejects_links
            read_package_rejects_large_package
            read_package_returns_not_found_when_absent
            read_package_rejects_relative_path
            restore_happens_once_and_can_be_undone
            restore_keeps_markers_and_recreates_lost_data
            restore_empties_new_path_and_keeps_unlisted
            restore_of_unusable_snapshot_changes_nothing
            snapshot_refuses_link_and_absent_directory
            snapshot_is_listed_until_it_is_removed
        }
    };
}

macro_rules! contract_tests {
    ($($test:ident)*) => {
        pub const ALL: &[ContractTest] = &[$(ContractTest {
            name: stringify!($test),
            run: |fixture| Box::pin($test(fixture)),
        }),*];
    };
}
volume_contract_tests!(contract_tests);

/// Runs one test.
///
/// # Panics
/// If the test fails or does not exist.
pub async fn run_test(fixture: &dyn VolumeFixture, name: &str) {
    let test = ALL.iter().find(|test| test.name == name).expect("the test exists");
    (test.run)(fixture).await;
}

pub(super) const MARKER: &str = "5a2f7a0e-6d0c-4a3e-9a53-0c4f6a1f2b11";
const OTHER_MARKER: &str = "e0f9b2f4-0000-4000-8000-000000000002";

pub(super) fn data_dir(instance: &str, path: &str) -> DataDir {
    DataDir { instance: instance.to_owned(), path: path.to_owned() }
}

pub(super) async fn create_data_dir(fixture: &dyn VolumeFixture, data_dir: &DataDir) {
    fixture.volumes().create(data_dir, MARKER, None, None, None).await.expect("create succeeds");
}

async fn state(fixture: &dyn VolumeFixture, data_dir: &DataDir) -> DataDirState {
    fixture.volumes().inspect(data_dir).await.expect("inspect succeeds")
}

pub(super) async fn observed(fixture: &dyn VolumeFixture, data_dir: &DataDir) -> ObservedDataDir {
    match state(fixture, data_dir).await {
        DataDirState::Present(observed) => observed,
        other => panic!("{data_dir:?} is {other:?}"),
    }
}

fn assert_conflict<T: std::fmt::Debug>(result: Result<T, BackendError>) {
    assert!(matches!(result, Err(BackendError::Conflict(_))), "{result:?}");
}

pub(super) fn assert_rejected<T: std::fmt::Debug>(result: Result<T, BackendError>) {
    assert!(matches!(result, Err(BackendError::Rejected(_))), "{result:?}");
}

async fn adopt_replaces_marker_and_keeps_data(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    fixture.volumes().create(&data_dir, MARKER, None, Some(0o750), None).await.expect("create succeeds");
    fixture.fill_with_hostile_content(&data_dir).await;
    let before = observed(fixture, &data_dir).await;
    fixture.volumes().adopt(&data_dir, Some(MARKER), OTHER_MARKER).await.expect("adopt succeeds");
    let after = observed(fixture, &data_dir).await;
    assert_eq!(after, ObservedDataDir { marker: Some(OTHER_MARKER.to_owned()), ..before });
    fixture
        .volumes()
        .set_permissions(&data_dir, OTHER_MARKER, None, Some(0o700))
        .await
        .expect("set_permissions succeeds");
    assert_conflict(fixture.volumes().remove(&data_dir, MARKER).await);
    assert!(fixture.linked_files_are_intact().await);
}

async fn adopt_again_succeeds(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    create_data_dir(fixture, &data_dir).await;
    for _ in 0..2 {
        fixture.volumes().adopt(&data_dir, Some(MARKER), OTHER_MARKER).await.expect("adopt succeeds");
    }
    assert_eq!(observed(fixture, &data_dir).await.marker.as_deref(), Some(OTHER_MARKER));
}

async fn adopt_requires_expected_marker(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    create_data_dir(fixture, &data_dir).await;
    assert_conflict(fixture.volumes().adopt(&data_dir, None, OTHER_MARKER).await);
    assert_conflict(fixture.volumes().adopt(&data_dir, Some("somebody-else"), OTHER_MARKER).await);
    assert_eq!(observed(fixture, &data_dir).await.marker.as_deref(), Some(MARKER));
    fixture.replace_with_empty_dir(&data_dir).await;
    assert_conflict(fixture.volumes().adopt(&data_dir, Some(MARKER), OTHER_MARKER).await);
    assert_eq!(observed(fixture, &data_dir).await.marker, None);
}

async fn adopt_marks_directory_without_marker(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    create_data_dir(fixture, &data_dir).await;
    fixture.replace_with_empty_dir(&data_dir).await;
    fixture.volumes().adopt(&data_dir, None, OTHER_MARKER).await.expect("adopt succeeds");
    assert_eq!(observed(fixture, &data_dir).await.marker.as_deref(), Some(OTHER_MARKER));
}

async fn adopt_rejects_absent_link_and_file(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    let missing = fixture.volumes().adopt(&data_dir, None, OTHER_MARKER).await;
    assert!(matches!(missing, Err(BackendError::NotFound(_))), "{missing:?}");
    create_data_dir(fixture, &data_dir).await;
    assert_rejected(fixture.volumes().adopt(&self::data_dir("i", "pgdata/inner"), None, OTHER_MARKER).await);
    fixture.delete(&data_dir).await;
    fixture.replace_with_link(&data_dir).await;
    assert_conflict(fixture.volumes().adopt(&data_dir, None, OTHER_MARKER).await);
    assert!(fixture.linked_files_are_intact().await);
}

async fn list_instances_returns_every_instance_directory(fixture: &dyn VolumeFixture) {
    assert_eq!(fixture.files().list_instances().await, Ok(Vec::new()));
    create_data_dir(fixture, &data_dir("b", "pgdata")).await;
    save(fixture, "a", &files(&[("compose.yaml", "services: {}")])).await;
    assert_eq!(fixture.files().list_instances().await, Ok(vec!["a".to_owned(), "b".to_owned()]));
    fixture.files().remove_files("a").await.expect("remove_files succeeds");
    assert_eq!(fixture.files().list_instances().await, Ok(vec!["b".to_owned()]));
}

async fn inspect_reports_absent_directory(fixture: &dyn VolumeFixture) {
    assert_eq!(state(fixture, &data_dir("i", "pgdata")).await, DataDirState::Absent);
    create_data_dir(fixture, &data_dir("i", "other")).await;
    assert_eq!(state(fixture, &data_dir("i", "pgdata")).await, DataDirState::Absent);
    assert_eq!(state(fixture, &data_dir("i", "deep/er/pgdata")).await, DataDirState::Absent);
}

async fn create_sets_marker_owner_and_mode(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    let owner = fixture.can_change_owner().then_some((1234, 2345));
    fixture.volumes().create(&data_dir, MARKER, owner, Some(0o2750), None).await.expect("create succeeds");
    let observed = observed(fixture, &data_dir).await;
    assert_eq!((observed.marker.as_deref(), observed.mode), (Some(MARKER), 0o2750));
    if let Some((uid, gid)) = owner {
        assert_eq!((observed.uid, observed.gid), (uid, gid));
    }
    assert!(
        observed.host_path.starts_with('/') && observed.host_path.ends_with("/i/data/pgdata"),
        "{observed:?}"
    );
}

async fn create_takes_owner_and_mode_of_content(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    let content = crate::archive::empty_directory((999, 998), 0o1777);
    fixture.volumes().create(&data_dir, MARKER, None, None, Some(content)).await.expect("create succeeds");
    let ObservedDataDir { uid, gid, mode, .. } = observed(fixture, &data_dir).await;
    assert_eq!(mode, 0o1777);
    assert!((uid, gid) == (999, 998) || !fixture.can_change_owner());
}

async fn create_without_mode_uses_0755(fixture: &dyn VolumeFixture) {
    create_data_dir(fixture, &data_dir("i", "pgdata")).await;
    assert_eq!(observed(fixture, &data_dir("i", "pgdata")).await.mode, 0o755);
}

async fn create_again_succeeds_and_changes_nothing(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    fixture.volumes().create(&data_dir, MARKER, None, Some(0o700), None).await.expect("create succeeds");
    let before = observed(fixture, &data_dir).await;
    fixture.volumes().create(&data_dir, MARKER, None, Some(0o777), None).await.expect("create succeeds");
    assert_eq!(observed(fixture, &data_dir).await, before);
}

async fn create_conflicts_with_other_marker(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    create_data_dir(fixture, &data_dir).await;
    assert_conflict(fixture.volumes().create(&data_dir, OTHER_MARKER, None, None, None).await);
    assert_eq!(observed(fixture, &data_dir).await.marker.as_deref(), Some(MARKER));
}

async fn create_conflicts_with_unmarked_directory(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    create_data_dir(fixture, &data_dir).await;
    fixture.replace_with_empty_dir(&data_dir).await;
    assert_conflict(fixture.volumes().create(&data_dir, MARKER, None, None, None).await);
    assert_eq!(observed(fixture, &data_dir).await.marker, None);
}

async fn create_conflicts_with_link_or_file(fixture: &dyn VolumeFixture) {
    let (link, file) = (data_dir("i", "link"), data_dir("i", "file"));
    create_data_dir(fixture, &data_dir("i", "other")).await;
    fixture.replace_with_link(&link).await;
    fixture.replace_with_file(&file).await;
    assert_conflict(fixture.volumes().create(&link, MARKER, None, None, None).await);
    assert_conflict(fixture.volumes().create(&file, MARKER, None, None, None).await);
    assert!(fixture.linked_files_are_intact().await);
}

async fn create_accepts_nested_path(fixture: &dyn VolumeFixture) {
    let nested = data_dir("i", "db/main/pgdata");
    create_data_dir(fixture, &nested).await;
    let observed = observed(fixture, &nested).await;
    assert_eq!(observed.marker.as_deref(), Some(MARKER));
    assert!(observed.host_path.ends_with("/i/data/db/main/pgdata"), "{observed:?}");
}

async fn rejects_data_dir_inside_another(fixture: &dyn VolumeFixture) {
    create_data_dir(fixture, &data_dir("i", "outer")).await;
    let inner = data_dir("i", "outer/inner");
    assert_rejected(fixture.volumes().create(&inner, OTHER_MARKER, None, None, None).await);
    assert_rejected(
        fixture.volumes().create(&data_dir("i", "outer/a/b"), OTHER_MARKER, None, None, None).await,
    );
    assert_rejected(fixture.volumes().remove(&inner, OTHER_MARKER).await);
    assert!(matches!(state(fixture, &inner).await, DataDirState::Unsafe(_)));
}

async fn rejects_data_dir_below_link(fixture: &dyn VolumeFixture) {
    create_data_dir(fixture, &data_dir("i", "other")).await;
    fixture.replace_with_link(&data_dir("i", "link")).await;
    let below = data_dir("i", "link/pgdata");
    assert_rejected(fixture.volumes().create(&below, MARKER, None, None, None).await);
    assert_rejected(fixture.volumes().set_permissions(&below, MARKER, None, Some(0o700)).await);
    assert_rejected(fixture.volumes().remove(&below, MARKER).await);
    assert!(matches!(state(fixture, &below).await, DataDirState::Unsafe(_)));
    assert!(fixture.linked_files_are_intact().await);
}

async fn create_conflicts_with_parent_of_other_data_dir(fixture: &dyn VolumeFixture) {
    let nested = data_dir("i", "db/pgdata");
    create_data_dir(fixture, &nested).await;
    assert_conflict(fixture.volumes().create(&data_dir("i", "db"), OTHER_MARKER, None, None, None).await);
    assert_conflict(fixture.volumes().remove(&data_dir("i", "db"), OTHER_MARKER).await);
    assert_eq!(observed(fixture, &nested).await.marker.as_deref(), Some(MARKER));
}

async fn rejects_invalid_instance_and_path_names(fixture: &dyn VolumeFixture) {
    let long = "x".repeat(300);
    for bad in ["", ".", "..", "../x", "a/../b", "/a", "a/", "a//b", ".hearth-new-x", "a\0b", &long] {
        assert_rejected(fixture.volumes().inspect(&data_dir("i", bad)).await);
        assert_rejected(fixture.volumes().create(&data_dir("i", bad), MARKER, None, None, None).await);
        assert_rejected(fixture.volumes().remove(&data_dir("i", bad), MARKER).await);
    }
    for bad in ["", ".", "..", "a/b", ".hearth-x"] {
        assert_rejected(fixture.volumes().inspect(&data_dir(bad, "pgdata")).await);
        assert_rejected(fixture.volumes().create(&data_dir(bad, "pgdata"), MARKER, None, None, None).await);
        assert_rejected(fixture.files().save_files(bad, &BTreeMap::new()).await);
        assert_rejected(fixture.files().load_files(bad).await);
        assert_rejected(fixture.files().remove_files(bad).await);
    }
}

async fn lost_data_is_observed_without_marker(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    create_data_dir(fixture, &data_dir).await;
    fixture.replace_with_empty_dir(&data_dir).await;
    assert_eq!(observed(fixture, &data_dir).await.marker, None);
    fixture.delete(&data_dir).await;
    assert_eq!(state(fixture, &data_dir).await, DataDirState::Absent);
}

async fn inspect_reports_link_and_file_as_unsafe(fixture: &dyn VolumeFixture) {
    create_data_dir(fixture, &data_dir("i", "other")).await;
    fixture.replace_with_link(&data_dir("i", "link")).await;
    fixture.replace_with_file(&data_dir("i", "file")).await;
    for (name, word) in [("link", "link"), ("file", "file")] {
        match state(fixture, &data_dir("i", name)).await {
            DataDirState::Unsafe(why) => assert!(why.contains(word), "{why}"),
            other => panic!("{name} is {other:?}"),
        }
    }
}

async fn changed_mode_is_observed_and_restored(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    fixture.volumes().create(&data_dir, MARKER, None, Some(0o700), None).await.expect("create succeeds");
    fixture.chmod(&data_dir, 0o1777).await;
    assert_eq!(observed(fixture, &data_dir).await.mode, 0o1777);
    fixture
        .volumes()
        .set_permissions(&data_dir, MARKER, None, Some(0o700))
        .await
        .expect("set_permissions succeeds");
    assert_eq!(observed(fixture, &data_dir).await.mode, 0o700);
}

async fn set_permissions_changes_only_given_fields(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    fixture.volumes().create(&data_dir, MARKER, None, Some(0o750), None).await.expect("create succeeds");
    let before = observed(fixture, &data_dir).await;
    fixture.volumes().set_permissions(&data_dir, MARKER, None, None).await.expect("set_permissions succeeds");
    assert_eq!(observed(fixture, &data_dir).await, before);
    if fixture.can_change_owner() {
        fixture
            .volumes()
            .set_permissions(&data_dir, MARKER, Some((70, 71)), None)
            .await
            .expect("set_permissions succeeds");
        assert_eq!(observed(fixture, &data_dir).await, ObservedDataDir { uid: 70, gid: 71, ..before });
    }
}

async fn set_permissions_requires_matching_marker(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    let absent = fixture.volumes().set_permissions(&data_dir, MARKER, None, Some(0o700)).await;
    assert!(matches!(absent, Err(BackendError::NotFound(_))), "{absent:?}");
    create_data_dir(fixture, &data_dir).await;
    assert_conflict(fixture.volumes().set_permissions(&data_dir, OTHER_MARKER, None, Some(0o700)).await);
    fixture.replace_with_empty_dir(&data_dir).await;
    assert_conflict(fixture.volumes().set_permissions(&data_dir, MARKER, None, Some(0o700)).await);
    fixture.replace_with_link(&data_dir).await;
    assert_conflict(fixture.volumes().set_permissions(&data_dir, MARKER, None, Some(0o700)).await);
    assert_rejected(fixture.volumes().set_permissions(&data_dir, MARKER, None, Some(0o17777)).await);
}

async fn remove_deletes_directory_with_contents(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "db/pgdata");
    create_data_dir(fixture, &data_dir).await;
    fixture.fill_with_hostile_content(&data_dir).await;
    fixture.volumes().remove(&data_dir, MARKER).await.expect("remove succeeds");
    assert_eq!(state(fixture, &data_dir).await, DataDirState::Absent);
    assert_eq!(fixture.volumes().list().await, Ok(Vec::new()));
}

async fn remove_does_not_follow_links(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    create_data_dir(fixture, &data_dir).await;
    fixture.fill_with_hostile_content(&data_dir).await;
    fixture.volumes().remove(&data_dir, MARKER).await.expect("remove succeeds");
    assert!(fixture.linked_files_are_intact().await);
}

async fn remove_again_succeeds(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    assert_eq!(fixture.volumes().remove(&data_dir, MARKER).await, Ok(()));
    create_data_dir(fixture, &data_dir).await;
    assert_eq!(fixture.volumes().remove(&data_dir, MARKER).await, Ok(()));
    assert_eq!(fixture.volumes().remove(&data_dir, MARKER).await, Ok(()));
}

async fn remove_with_wrong_marker_conflicts_and_keeps_data(fixture: &dyn VolumeFixture) {
    let data_dir = data_dir("i", "pgdata");
    create_data_dir(fixture, &data_dir).await;
    assert_conflict(fixture.volumes().remove(&data_dir, OTHER_MARKER).await);
    assert_eq!(observed(fixture, &data_dir).await.marker.as_deref(), Some(MARKER));
    fixture.replace_with_empty_dir(&data_dir).await;
    assert_conflict(fixture.volumes().remove(&data_dir, MARKER).await);
    fixture.replace_with_link(&data_dir).await;
    assert_conflict(fixture.volumes().remove(&data_dir, MARKER).await);
    assert!(fixture.linked_files_are_intact().await);
}

async fn remove_keeps_sibling_directories(fixture: &dyn VolumeFixture) {
    let (removed, kept) = (data_dir("i", "db/a"), data_dir("i", "db/b"));
    create_data_dir(fixture, &removed).await;
    create_data_dir(fixture, &kept).await;
    create_data_dir(fixture, &data_dir("j", "db/a")).await;
    fixture.volumes().remove(&removed, MARKER).await.expect("remove succeeds");
    let remaining: Vec<DataDir> = fixture
        .volumes()
        .list()
        .await
        .expect("list succeeds")
        .into_iter()
        .map(|listed| listed.data_dir)
        .collect();
    assert_eq!(remaining, [kept, data_dir("j", "db/a")]);
}

async fn list_returns_only_marked_directories(fixture: &dyn VolumeFixture) {
    assert_eq!(fixture.volumes().list().await, Ok(Vec::new()));
    for (instance, path) in [("i", "a"), ("i", "deep/b"), ("j", "c"), ("j", "lost")] {
        create_data_dir(fixture, &data_dir(instance, path)).await;
    }
    fixture.replace_with_empty_dir(&data_dir("j", "lost")).await;
    fixture.replace_with_link(&data_dir("j", "link")).await;
    fixture.fill_with_hostile_content(&data_dir("i", "a")).await;
    save(fixture, "j", &files(&[("data/x", "x")])).await;
    let expected = [("i", "a"), ("i", "deep/b"), ("j", "c")].map(|(instance, path)| ListedDataDir {
        data_dir: data_dir(instance, path),
        marker: MARKER.to_owned(),
    });
    assert_eq!(fixture.volumes().list().await, Ok(expected.to_vec()));
}
