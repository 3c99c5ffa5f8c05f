//! Defines the fixture and lists the contract tests for app storage: data directories, app files and snapshots.
//!
//! An *instance* is one installed app, and has its own directory on the host. A *data directory* holds one volume of an
//! app, and its *marker* records the UID of the Volume object that owns it.
//!
//! An implementation provides a [`VolumeFixture`] and generates one test for each name of
//! [`volume_contract_tests`](crate::volume_contract_tests).
//!
//! Contract tests run against both the real backend and its in-memory fake.

mod data_dirs;
mod files;
mod mounted_files;
pub mod snapshots;

use std::collections::BTreeMap;

use async_trait::async_trait;
use data_dirs::{
    adopt_again_succeeds, adopt_marks_directory_without_marker, adopt_rejects_absent_link_and_file,
    adopt_replaces_marker_and_keeps_data, adopt_requires_expected_marker,
    changed_mode_is_observed_and_restored, create_accepts_nested_path,
    create_again_succeeds_and_changes_nothing, create_conflicts_with_link_or_file,
    create_conflicts_with_other_marker, create_conflicts_with_parent_of_other_data_dir,
    create_conflicts_with_unmarked_directory, create_sets_marker_owner_and_mode,
    create_takes_owner_and_mode_of_content, create_without_mode_uses_0755, inspect_reports_absent_directory,
    inspect_reports_link_and_file_as_unsafe, list_instances_returns_every_instance_directory,
    list_returns_only_marked_directories, lost_data_is_observed_without_marker, rejects_data_dir_below_link,
    rejects_data_dir_inside_another, rejects_invalid_instance_and_path_names, remove_again_succeeds,
    remove_deletes_directory_with_contents, remove_does_not_follow_links, remove_keeps_sibling_directories,
    remove_with_wrong_marker_conflicts_and_keeps_data, set_permissions_changes_only_given_fields,
    set_permissions_requires_matching_marker,
};
use files::{
    load_files_distinguishes_empty_from_absent, load_files_returns_none_for_unknown_instance,
    load_files_returns_saved_files, read_package_rejects_large_package, read_package_rejects_links,
    read_package_rejects_relative_path, read_package_returns_all_files,
    read_package_returns_not_found_when_absent, remove_files_again_succeeds,
    remove_files_keeps_data_directories, save_files_keeps_data_directories, save_files_rejects_invalid_paths,
    save_files_removes_unlisted_files, save_files_replaces_file_with_directory_and_back,
};
use hearth_backends::instance_files::MountedFile;
use hearth_backends::snapshots::SnapshotId;
use hearth_backends::volumes::{DataDir, DataDirState, ObservedDataDir};
use hearth_backends::{BackendError, InstanceFiles, Snapshots, Volumes};
use mounted_files::{
    changed_content_gets_new_path, find_without_files_reports_whether_any_exist,
    manually_changed_mounted_file_gets_new_path, mounted_files_have_requested_content_and_owner,
    mounted_files_reject_invalid_names_and_modes, remove_files_deletes_mounted_files_and_keeps_data,
    remove_mounted_files_affects_only_its_container,
};
use snapshots::{
    live_copy_fills_only_a_new_instance, restore_empties_new_path_and_keeps_unlisted,
    restore_happens_once_and_can_be_undone, restore_keeps_markers_and_recreates_lost_data,
    restore_of_unusable_snapshot_changes_nothing, snapshot_is_listed_until_it_is_removed,
    snapshot_refuses_link_and_absent_directory,
};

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
            live_copy_fills_only_a_new_instance
            restore_empties_new_path_and_keeps_unlisted
            restore_of_unusable_snapshot_changes_nothing
            snapshot_refuses_link_and_absent_directory
            snapshot_is_listed_until_it_is_removed
        }
    };
}

use self::VolumeFixture as Fixture;
volume_contract_tests!(define_suite);

pub(super) const MARKER: &str = "5a2f7a0e-6d0c-4a3e-9a53-0c4f6a1f2b11";

pub(super) fn data_dir(instance: &str, path: &str) -> DataDir {
    DataDir { instance: instance.to_owned(), path: path.to_owned() }
}

pub(super) async fn create_data_dir(fixture: &dyn VolumeFixture, data_dir: &DataDir) {
    fixture.volumes().create(data_dir, MARKER, None, None, None).await.expect("create succeeds");
}

pub(super) async fn state(fixture: &dyn VolumeFixture, data_dir: &DataDir) -> DataDirState {
    fixture.volumes().inspect(data_dir).await.expect("inspect succeeds")
}

pub(super) async fn observed(fixture: &dyn VolumeFixture, data_dir: &DataDir) -> ObservedDataDir {
    match state(fixture, data_dir).await {
        DataDirState::Present(observed) => observed,
        other => panic!("{data_dir:?} is {other:?}"),
    }
}

pub(super) fn assert_rejected<T: std::fmt::Debug>(result: Result<T, BackendError>) {
    assert!(matches!(result, Err(BackendError::Rejected(_))), "{result:?}");
}
