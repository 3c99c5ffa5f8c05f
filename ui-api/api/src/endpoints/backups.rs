//! Backups, restores and the recovery of the configuration database. Backups are read from their target on request, and
//! their keys are in no object.

use hearth_kinds::RestoreSpec;

use crate::backups::{
    BackupDisk, BackupKey, BackupSpaceCode, KeyRequest, RestoreChoice, RestoreChoiceQuery, RestoreSpace,
    SavedBackup, SavedDirectory, SavedDirectoryQuery,
};
use crate::endpoint::endpoints;
use crate::git_keys::{GitKeysExport, GitKeysExportRequest, GitKeysImportRequest, GitPublicKeys};
use crate::machine_recovery::{MachineRecovery, MachineRecoveryRequest};
use crate::recover::{AdoptRequest, AdoptionReport, Orphan, OrphanRequest, RecoveryStatus, StoreCopies};
use crate::restore_checklist::RestoreChecklist;
use crate::safety::{PlaceQuery, PlaceSafety, Safety};
use crate::{Binary, List};

endpoints! {
    /// Rates how well each app and folder is protected against data loss.
    ShowSafety: GET "/hearth/v1/safety" { access: Admins, returns: Safety }

    /// Rates a disk or a folder as the location of a new backup target.
    ShowPlaceSafety: GET "/hearth/v1/safety/place" { access: Admins, query: PlaceQuery, returns: PlaceSafety }

    /// Lists the attached file systems that can hold backups.
    ListBackupDisks: GET "/hearth/v1/disks" { access: Admins, returns: List<BackupDisk> }

    /// Lists the backups on a target, newest first.
    ListBackups(name): GET "/hearth/v1/backup-targets/{name}/backups" { access: Admins, returns: List<SavedBackup> }

    /// Shows which snapshots a Restore with the given fields would use.
    ShowRestoreChoice(name): GET "/hearth/v1/backup-targets/{name}/choice"
        { access: Admins, query: RestoreChoiceQuery, returns: RestoreChoice }

    /// Compares the space that restoring an app, a folder or the whole server would need with the free space on each disk.
    /// Responds with 422 if the restore of an app would be refused.
    ShowRestoreSpace: POST "/hearth/v1/restore-space" { access: Admins, body: RestoreSpec, returns: List<RestoreSpace> }

    /// Lists the files of one directory in a backup.
    ListBackupFiles(name): GET "/hearth/v1/backup-targets/{name}/files"
        { access: Admins, query: SavedDirectoryQuery, returns: SavedDirectory }

    /// Stores the recovery key of a target that already contains backups, if the key opens them.
    EnterBackupKey(name): POST "/hearth/v1/backup-targets/{name}/key" { access: Admins, body: BackupKey }

    /// Returns a target's recovery key. Once the key has been confirmed, this needs an admin's password.
    ShowBackupKey(name): POST "/hearth/v1/backup-targets/{name}/key/show"
        { access: Admins, body: KeyRequest, returns: BackupKey }

    /// Confirms that a target's recovery key was saved, by repeating its last two groups.
    ConfirmBackupKey(name): POST "/hearth/v1/backup-targets/{name}/key/confirm" { access: Admins, body: BackupKey }

    /// Returns the age recipient for which Secrets in a Git repository are encrypted.
    ShowGitKeys: GET "/hearth/v1/git-keys" { access: Admins, returns: GitPublicKeys }

    /// Returns the private age keys and the seed of the deploy keys. This needs an approver's password.
    ExportGitKeys: POST "/hearth/v1/git-keys/export" { access: Admins, body: GitKeysExportRequest, returns: GitKeysExport }

    /// Imports the Git keys of another server, or an age key. Earlier age keys still decrypt. This needs an approver's
    /// password.
    ImportGitKeys: POST "/hearth/v1/git-keys/import" { access: Admins, body: GitKeysImportRequest, returns: GitPublicKeys }

    /// Creates the code with which another server backs up to a BackupSpace. The previous code stops working.
    CreateBackupSpaceCode(name): POST "/hearth/v1/backup-spaces/{name}/code"
        { access: Admins, returns: BackupSpaceCode }

    /// Restores the apps and folders of a lost machine on another machine, or previews that with `dryRun`.
    RecoverMachine(name): POST "/hearth/v1/machines/{name}/recover"
        { access: Admins, body: MachineRecoveryRequest, returns: MachineRecovery }

    /// Lists what is left to do after the whole server was restored. Users who are not admins get only their own VPN
    /// devices and share links.
    ShowRestoreChecklist: GET "/hearth/v1/restore-checklist" { access: AllRoles, returns: RestoreChecklist }

    /// Dismisses the tasks and notes of the restore checklist.
    DismissRestoreChecklist: DELETE "/hearth/v1/restore-checklist" { access: Admins }

    /// Re-enables a VPN device that a restore has disabled. This needs the same permission and password confirmation as
    /// adding a device.
    EnableDevice(namespace, name): POST "/hearth/v1/devices/{namespace}/{name}/enable"
        { access: Permission("create remotedevices") }

    /// Downloads a backup of the server's configuration as a tar archive, which contains every secret.
    DownloadBackup: GET "/hearth/v1/backup" { access: Admins, returns: Binary }

    /// Lists the automatic copies of the configuration database, oldest first.
    ListStoreCopies: GET "/hearth/v1/copies" { access: Admins, returns: StoreCopies }

    /// Reports where the configuration database and the machines do not match.
    ShowRecoveryStatus: GET "/hearth/v1/recover" { access: Admins, returns: RecoveryStatus }

    /// Accepts a restored configuration database, so that the controllers may change the machines again.
    AcceptStore: POST "/hearth/v1/recover" { access: Admins, returns: RecoveryStatus }

    /// Adopts apps and other resources that exist on a machine but not in the configuration database.
    AdoptResources: POST "/hearth/v1/recover/adopt" { access: Admins, body: AdoptRequest, returns: AdoptionReport }

    /// Deletes the data that a removed app has left behind.
    DeleteInstance(uid): DELETE "/hearth/v1/recover/instances/{uid}" { access: Admins }

    /// Removes or keeps a set of orphans, and returns its members. The request fails if the set has changed.
    DecideOrphans: POST "/hearth/v1/recover/orphans" { access: Admins, body: OrphanRequest, returns: List<Orphan> }
}
