//! The drives of the machine, and what is done to Disks without storing it. Only admins have the right to these paths.

use std::time::Duration;

use axum::extract::{self, Path};
use axum::http::StatusCode;
use axum::{Json, Router};
use hearth_api::endpoints::storage as api;
use hearth_api::machines::NodeQuery;
use hearth_api::sleep::SleepReports;
use hearth_api::storage::{DiskKey, Drive, DriveCondition, MountedDisk, Partition, Storage};
use hearth_backends::disks::{AttachedDrive, DiskContents};
use hearth_backends::sensors::{self, DriveHealth};
use hearth_backends::{BackendError, Backends};
use hearth_controllers::operations::backups::request_reconcile;
use hearth_controllers::storage::erasure::needed_file_systems;
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::Disk;
use hearth_meta::node::MAIN;
use hearth_meta::{Reason, Text, text};
use hearth_wire::ApiError;

use super::state::{Authorized, ServerAccess, ServerAuthorizer};
use super::{machine_backends, machine_names};
use crate::auth::sign_in::{Uncached, invalid, uncached};
use crate::backups::{api_error, not_found, wrong_key_groups};
use crate::drive_sleep;
use crate::endpoint::{JsonBody, Routes};

mod erase;
mod kept_data;
mod network;
mod subfolders;
mod uses;

/// A dying drive must not hide the others.
const DETAIL_TIMEOUT: Duration = Duration::from_secs(5);

pub(super) fn routes() -> Router<ServerAuthorizer> {
    Router::new()
        .endpoint::<api::ShowStorage, _>(show)
        .endpoint::<api::ListDiskUses, _>(uses::list)
        .endpoint::<api::ShowDriveSleep, _>(show_sleep)
        .endpoint::<api::EraseDrives, _>(erase::create)
        .endpoint::<api::UnlockDisk, _>(unlock)
        .endpoint::<api::ShowDiskKey, _>(show_key)
        .endpoint::<api::ConfirmDiskKey, _>(confirm_key)
        .endpoint::<api::FindFileServers, _>(network::find_servers)
        .endpoint::<api::ListServerShares, _>(network::list_shares)
        .endpoint::<api::CreateNetworkDisk, _>(network::create)
        .endpoint::<api::CreateSubfolder, _>(subfolders::create)
        .endpoint::<api::ChangeDiskAccount, _>(network::change_account)
}

fn node_of_disk(access: &ServerAccess, name: &str) -> String {
    access.store().get(&Key::of::<Disk>("", name)).as_ref().map_or(MAIN, |disk| disk.node()).to_owned()
}

fn backends_of_disk(access: &ServerAccess, name: &str) -> Result<Backends, ApiError> {
    machine_backends::backends(access, &node_of_disk(access, name))
}

async fn unless_slow<T>(call: impl Future<Output = Result<T, BackendError>>) -> Option<T> {
    tokio::time::timeout(DETAIL_TIMEOUT, call).await.ok()?.ok()
}

async fn show(
    Authorized(access): Authorized,
    query: extract::Query<NodeQuery>,
) -> Result<Json<Storage>, ApiError> {
    let node = machine_names::requested_node(&access, query.0.node)?;
    let (backends, store) = (&machine_backends::backends(&access, &node)?, &access.store().on_node(&node));
    let survey = async |name: String| {
        let DiskContents { space, directories } = unless_slow(backends.disks.survey(&name)).await??;
        Some(MountedDisk { name, free_bytes: space.free_bytes, total_bytes: space.total_bytes, directories })
    };
    let names =
        Vec::from_iter(store.list(&Query::of::<Disk>()).items.iter().map(|disk| disk.name().to_owned()));
    let (drives, readings, disks) = tokio::join!(
        backends.disks.list_drives(),
        unless_slow(backends.sensors.drives()),
        futures::future::join_all(names.into_iter().map(survey))
    );
    let describe = |drive: AttachedDrive| {
        let reading = readings.iter().flatten().find(|reading| reading.device == drive.device);
        describe(drive, reading, store)
    };
    let mut drives = Vec::from_iter(drives.map_err(api_error)?.into_iter().map(describe));
    kept_data::add_to_drives(&mut drives, backends, access.store()).await;
    drives.sort_by(|one, other| one.device.cmp(&other.device));
    let takes_password = node == MAIN && access.state().mirror().is_some();
    Ok(Json(Storage { drives, disks: disks.into_iter().flatten().collect(), takes_password }))
}

async fn show_sleep(
    Authorized(access): Authorized,
    query: extract::Query<NodeQuery>,
) -> Result<Json<SleepReports>, ApiError> {
    let node = machine_names::requested_node(&access, query.0.node)?;
    let backends = machine_backends::backends(&access, &node)?;
    drive_sleep::read(access.store(), &backends, &node).await.map(Json).map_err(api_error)
}

fn describe(drive: AttachedDrive, reading: Option<&sensors::Drive>, store: &Store) -> Drive {
    let disks = store.list(&Query::of::<Disk>()).items;
    let find_disk = |uuid: &Option<String>| {
        disks
            .iter()
            .find(|disk| uuid_of(disk).zip(uuid.as_ref()).is_some_and(|(a, b)| a.eq_ignore_ascii_case(b)))
    };
    let mirror = drive.partitions.iter().find_map(|it| find_disk(&it.uuid)).filter(|disk| {
        let in_use = needed_file_systems(store, uuid_of(disk));
        disk.common().reason == Some(Reason::MirrorDegraded) && drive.find_obstacle(&in_use).is_none()
    });
    let partitions = drive.partitions.iter().cloned().map(|found| {
        let disk = find_disk(&found.uuid).map(|disk| disk.name().to_owned());
        // What else is unmounted on the system's drive is mostly for booting or repairing it.
        let is_free = disk.is_none() && found.mount_point.is_none() && found.uuid.is_some();
        let can_be_added = is_free
            && found.can_be_mounted
            && !(drive.is_system && found.file_system.as_deref() == Some("vfat"));
        let former_disk =
            found.uuid.as_deref().filter(|_| is_free).and_then(|it| uses::find_former_disk(store, it));
        let hearth_backends::disks::Partition {
            device, uuid, file_system, label, bytes, mount_point, ..
        } = found;
        Partition { device, uuid, file_system, label, bytes, mount_point, disk, former_disk, can_be_added }
    });
    let partitions = Vec::from_iter(partitions);
    let unused = partitions.iter().filter(|it| it.disk.is_none() && it.mount_point.is_none());
    let uuids = Vec::from_iter(unused.filter_map(|it| it.uuid.as_deref()));
    let holds = uses::list_data_on(&store.on_all_nodes(), &uuids);
    let names =
        Vec::from_iter(holds.iter().map(|it| format!("{}/{}", it.kind.to_lowercase(), it.name))).join(", ");
    let has_data = (!holds.is_empty() && !drive.is_system).then(|| {
        format!(
            "{} holds the data of {names}; to erase it, first delete them, or add the disk again and move them \
             with `hearth disk move`",
            drive.device
        )
    });
    Drive {
        obstacle: has_data.or_else(|| drive.find_obstacle(&needed_file_systems(store, None))),
        holds,
        kept_data: Some(Vec::new()),
        former_mirror: mirror.map(|disk| disk.name().to_owned()),
        partitions,
        condition: reading.and_then(|reading| match reading.health {
            DriveHealth::Good => Some(DriveCondition::Good),
            DriveHealth::Worn(_) => Some(DriveCondition::Worn),
            DriveHealth::Failing(_) => Some(DriveCondition::Failing),
            DriveHealth::Unknown(_) => None,
        }),
        temperature_celsius: reading.and_then(|reading| reading.temperature_celsius),
        device: drive.device,
        fingerprint: drive.fingerprint,
        model: drive.model,
        serial: drive.serial,
        bytes: drive.bytes,
        is_removable: drive.is_removable,
        is_system: drive.is_system,
    }
}

fn find_uuid(access: &ServerAccess, name: &str) -> Result<String, ApiError> {
    let disk = access.store().get(&Key::of::<Disk>("", name));
    let uuid = disk.and_then(|disk| uuid_of(&disk).map(str::to_owned));
    uuid.ok_or_else(|| not_found(text!(LocalDiskNotFound, "there is no disk {name} on local drives")))
}

/// It would be mounted within seconds anyway.
async fn mount_now(access: &ServerAccess, name: &str) -> StatusCode {
    drop(request_reconcile(access.store(), &Key::of::<Disk>("", name)).await);
    StatusCode::NO_CONTENT
}

async fn unlock(
    Authorized(access): Authorized,
    Path(name): Path<String>,
    body: JsonBody<DiskKey>,
) -> Result<StatusCode, ApiError> {
    let (uuid, body) = (find_uuid(&access, &name)?, body.parse()?);
    match backends_of_disk(&access, &name)?.disk_keys.unlock(&uuid, &body.key).await.map_err(api_error)? {
        true => Ok(mount_now(&access, &name).await),
        false => Err(invalid(
            "key",
            text!(DiskKeyWrong, "this is neither the disk's passphrase nor its recovery key"),
        )),
    }
}

async fn show_key(
    Authorized(access): Authorized,
    Path(name): Path<String>,
) -> Result<Uncached<DiskKey>, ApiError> {
    let key = backends_of_disk(&access, &name)?
        .disk_keys
        .show_recovery_key(&find_uuid(&access, &name)?)
        .await
        .map_err(api_error)?;
    tracing::warn!(actor = access.caller().audit_name(), name, "showed the recovery key of a disk");
    Ok(uncached(DiskKey { key, passphrase: None }))
}

async fn confirm_key(
    Authorized(access): Authorized,
    Path(name): Path<String>,
    body: JsonBody<DiskKey>,
) -> Result<StatusCode, ApiError> {
    let (uuid, DiskKey { key, passphrase }) = (find_uuid(&access, &name)?, body.parse()?);
    match backends_of_disk(&access, &name)?
        .disk_keys
        .confirm_recovery_key(&uuid, &key, passphrase.as_deref())
        .await
    {
        Ok(true) => Ok(mount_now(&access, &name).await),
        Ok(false) => Err(invalid("key", wrong_key_groups())),
        Err(BackendError::Rejected(message)) => Err(invalid("passphrase", Text::detail(message))),
        Err(error) => Err(api_error(error)),
    }
}

fn uuid_of(disk: &Object) -> Option<&str> {
    disk.spec_of::<Disk>()?.uuid.as_deref()
}
