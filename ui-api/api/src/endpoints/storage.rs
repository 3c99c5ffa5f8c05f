//! Drives, Disks and network storage. Drives are read on request, and the keys of a Disk are in no object.

use crate::List;
use crate::endpoint::endpoints;
use crate::machines::NodeQuery;
use crate::sleep::SleepReports;
use crate::storage::{
    DiskKey, DiskUse, EraseRequest, FoundServers, NetworkDiskRequest, ServerAccount, ServerShares,
    ServerSharesRequest, Storage,
};

endpoints! {
    /// Lists a machine's drives with their partitions and health, and the free space of its Disks.
    ShowStorage: GET "/hearth/v1/storage" { access: Admins, query: NodeQuery, returns: Storage }

    /// Lists the apps, folders and shares that depend on each Disk, including Disks that were removed.
    ListDiskUses: GET "/hearth/v1/storage/uses" { access: Admins, returns: List<DiskUse> }

    /// Reports which drives have spun down, without waking any.
    ShowDriveSleep: GET "/hearth/v1/storage/sleep" { access: Admins, query: NodeQuery, returns: SleepReports }

    /// Erases drives for a new Disk or backup target, or to replace a drive in a mirror.
    EraseDrives: POST "/hearth/v1/storage/erase" { access: Admins, body: EraseRequest }

    /// Unlocks an encrypted Disk with its passphrase or recovery key.
    UnlockDisk(name): POST "/hearth/v1/storage/disks/{name}/unlock" { access: Admins, body: DiskKey }

    /// Returns the recovery key of an encrypted Disk, until the key is confirmed.
    ShowDiskKey(name): POST "/hearth/v1/storage/disks/{name}/key/show" { access: Admins, returns: DiskKey }

    /// Confirms that the recovery key was saved, by repeating its last two groups, and sets the passphrase.
    ConfirmDiskKey(name): POST "/hearth/v1/storage/disks/{name}/key/confirm" { access: Admins, body: DiskKey }

    /// Discovers SMB servers on the LAN.
    FindFileServers: GET "/hearth/v1/storage/servers" { access: Admins, query: NodeQuery, returns: FoundServers }

    /// Lists the SMB shares of a file server.
    ListServerShares: POST "/hearth/v1/storage/shares"
        { access: Admins, query: NodeQuery, body: ServerSharesRequest, returns: ServerShares }

    /// Adds an SMB or NFS share as a Disk, and stores its credentials.
    CreateNetworkDisk: POST "/hearth/v1/storage/disks" { access: Admins, body: NetworkDiskRequest }

    /// Creates an empty directory at the top of a Folder, such as one that an app needs and that was deleted.
    CreateSubfolder(namespace, name, subfolder): POST "/hearth/v1/namespaces/{namespace}/folders/{name}/subfolders/{subfolder}"
        { access: Admins }

    /// Changes the credentials of a Disk on an SMB server.
    ChangeDiskAccount(name): POST "/hearth/v1/storage/disks/{name}/account" { access: Admins, body: ServerAccount }
}
