//! Tests when the Volume controller creates and deletes an app's data directory.
//!
//! A directory's *marker* holds the UID of the Volume object that it was created for. The controller must never use or
//! delete a directory with another marker, and must never replace lost data with an empty directory.

use std::sync::Arc;

use hearth_backends::volumes::{DataDirState, ObservedDataDir};
use hearth_engine::controller::{Comparison, Desired, Plan};
use hearth_kinds::volume::Owner;
use hearth_kinds::{DataPolicy, Volume, VolumeSpec, VolumeStatus};
use hearth_meta::{Reason, Time, Timestamp};

use super::first_owner::FirstOwner;
use super::{VolumeObservation, VolumeStep, compare};

const UID: &str = "uid-1";

/// Returns a Volume. With `was_created`, its status says that the directory has been created before.
fn desired(data_policy: DataPolicy, was_created: bool) -> Desired<Volume> {
    let spec =
        VolumeSpec { instance: "uid-app".into(), path: "db".into(), data_policy, ..VolumeSpec::default() };
    let mut volume = Volume::new("photos-db", spec);
    volume.metadata.uid = Some(UID.into());
    volume.status = Some(VolumeStatus {
        made_at: was_created.then_some(Time(Timestamp::UNIX_EPOCH)),
        ..VolumeStatus::default()
    });
    Desired::timeless(Arc::new(volume))
}

fn deleting(data_policy: DataPolicy) -> Desired<Volume> {
    Desired { deleting: true, ..desired(data_policy, true) }
}

/// Returns an existing directory with this marker, or without one.
fn directory(marker: Option<&str>) -> DataDirState {
    DataDirState::Present(ObservedDataDir {
        marker: marker.map(str::to_owned),
        host_path: "/srv/db".into(),
        uid: 0,
        gid: 0,
        mode: 0o755,
        id: "1".into(),
    })
}

fn observation(data_dir: DataDirState, first_owner: FirstOwner) -> VolumeObservation {
    VolumeObservation { data_dir, first_owner, low_space: None, destination: None, disk_uuids: None }
}

fn plan(desired: &Desired<Volume>, data_dir: &DataDirState) -> Plan<VolumeStep> {
    let observed = observation(data_dir.clone(), FirstOwner::default());
    super::plan(desired, &observed)
}

/// Returns the plan that creates the directory. `None` leaves the owner or mode at its default.
fn create(owner: Option<Owner>, mode: Option<u32>) -> Plan<VolumeStep> {
    Plan::steps(vec![VolumeStep::Create { path: "db".into(), owner, mode, sources: Vec::new() }])
}

/// Returns why the plan needs a user's action, provided that it also has no steps.
fn blocked_reason(plan: &Plan<VolumeStep>) -> Option<Reason> {
    plan.blocked.as_ref().filter(|_| plan.steps.is_empty()).map(|blocked| blocked.reason)
}

#[test]
fn creates_data_directory_only_once() {
    let new = desired(DataPolicy::Retain, false);
    assert_eq!(plan(&new, &DataDirState::Absent), create(None, None));
    let existing = desired(DataPolicy::Retain, true);
    assert_eq!(plan(&existing, &directory(Some(UID))), Plan::nothing());
    assert_eq!(blocked_reason(&plan(&existing, &DataDirState::Absent)), Some(Reason::DataMissing));
    assert_eq!(blocked_reason(&plan(&existing, &directory(None))), Some(Reason::DataMissing));
}

#[test]
fn rejects_directory_with_another_marker() {
    let new = desired(DataPolicy::Delete, false);
    for marker in [None, Some("uid-2")] {
        assert_eq!(blocked_reason(&plan(&new, &directory(marker))), Some(Reason::NotManaged));
        assert!(matches!(compare(&new, &directory(marker)), Comparison::Foreign(_)));
    }
}

#[test]
fn deletes_only_own_data_with_policy_delete() {
    let delete = Plan::steps(vec![VolumeStep::Delete { path: "db".into() }]);
    assert_eq!(plan(&deleting(DataPolicy::Delete), &directory(Some(UID))), delete);
    let retained = [
        (deleting(DataPolicy::Retain), directory(Some(UID))),
        (deleting(DataPolicy::Delete), directory(Some("uid-2"))),
        (deleting(DataPolicy::Delete), directory(None)),
        (deleting(DataPolicy::Delete), DataDirState::Unsafe("a link".into())),
    ];
    for (desired, data_dir) in retained {
        assert_eq!(plan(&desired, &data_dir), Plan::nothing(), "{data_dir:?}");
        assert_eq!(compare(&desired, &data_dir), Comparison::Absent, "{data_dir:?}");
    }
}

#[test]
fn new_directory_belongs_to_user_of_container() {
    let new = desired(DataPolicy::Retain, false);
    let owner = |uid| Owner { uid, gid: 0 };
    let cases = [
        (vec![], None, None),
        (vec![owner(472)], Some(owner(472)), None),
        (vec![owner(472), owner(1000)], None, Some(0o777)),
    ];
    for (users, owner, mode) in cases {
        let first_owner = FirstOwner::Users(users, Vec::new());
        let observed = observation(DataDirState::Absent, first_owner);
        assert_eq!(super::plan(&new, &observed), create(owner, mode));
    }
}
