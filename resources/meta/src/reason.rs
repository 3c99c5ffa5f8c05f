//! Machine-readable reasons of statuses and conditions, each with its meaning and what a person can do about it.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What has to happen before the object can continue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum ReasonClass {
    /// Nothing is wrong.
    Normal,
    /// Another object or step must finish first.
    Waiting,
    /// Hearth retries automatically.
    Retrying,
    /// A person must decide or supply something.
    NeedsInput,
    /// Only a change of the spec helps.
    Permanent,
}

/// `was` names the word an earlier version stored, so that its statuses can still be read.
macro_rules! reasons {
    ($($(#[doc = $doc:literal])* $name:ident $(was $old:literal)?: $class:ident, $fix:expr;)*) => {
        /// A stable code for the state of an object.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
        pub enum Reason { $($(#[doc = $doc])* $(#[serde(alias = $old)])? $name,)* }

        impl Reason {
            pub const ALL: &'static [Self] = &[$(Self::$name,)*];

            pub fn as_str(self) -> &'static str {
                match self { $(Self::$name => stringify!($name),)* }
            }

            /// What it means, in a sentence or two.
            pub fn meaning(self) -> &'static str {
                match self { $(Self::$name => concat!($($doc),*).trim_ascii(),)* }
            }

            pub fn class(self) -> ReasonClass {
                match self { $(Self::$name => ReasonClass::$class,)* }
            }

            /// What a person can do about it; empty where nothing is needed.
            pub fn fix(self) -> &'static str {
                match self { $(Self::$name => $fix,)* }
            }
        }
    };
}

reasons! {
    /// The observed state matches the desired state.
    InSync: Normal, "";
    /// Every service is running and healthy.
    AllServicesHealthy: Normal, "";
    /// It is stopped, as its spec requests.
    Stopped was "StoppedAsWanted": Normal, "";
    /// The job completed successfully.
    Completed: Normal, "";
    /// The disk is unmounted, as its spec requests, and can be unplugged.
    Ejected: Normal, "";
    /// Changes are being applied.
    Applying: Waiting, "";
    /// The image is being pulled.
    Pulling: Waiting, "";
    /// The container is running and its health check has not passed yet.
    Starting: Waiting, "";
    /// An object that it depends on is not ready yet.
    DependencyNotReady: Waiting, "Check the object that it waits for";
    /// The installation is queued, because the maximum number of apps is being installed.
    WaitingForInstallSlot: Waiting, "Wait until another app is installed, or stop one that is stuck with `hearth stop app/NAME`; `hearth get apps -A` lists them";
    /// A device that the app was granted is not plugged in.
    DeviceMissing: Waiting, "Plug the device in, or remove it from spec.permissions.devices of the app";
    /// A shared folder is missing. Its disk may not be mounted.
    FolderMissing: Waiting, "Mount the disk, or create the folder named in the message; `hearth get folders` lists the folders";
    /// A disk is not plugged in, or not mounted.
    DiskMissing: Waiting, "Plug the disk in, and check its cable and its power; `hearth disk list` shows what is connected";
    /// It is being deleted.
    Removing: Waiting, "";
    /// A step failed and will be retried.
    StepFailed: Retrying, "Read the message; the step is retried automatically";
    /// A step succeeded, but the change is not visible on the machine.
    StepHadNoEffect was "EffectMissing": Retrying, "Read the message; the step is retried automatically";
    /// A slow step made no progress for too long and was cancelled.
    Stalled: Retrying, "Check what the step needs, such as a disk or the network; it is retried automatically";
    /// The backend could not be read. Its state is unknown, so nothing is changed.
    BackendUnavailable was "CannotSee": Retrying, "Check that the backend named in the message is running; if it has timed out, see what keeps the machine busy";
    /// The host agent does not answer. Apps keep running, and changes to the machine wait.
    AgentUnavailable: Retrying, "Run `systemctl status hearth-agent` at the machine";
    /// The image could not be pulled.
    ImagePullFailed was "PullFailed": Retrying, "If the registry asks for credentials, name a Secret with them in spec.imagePullSecrets of the app, because `docker login` does not count. Otherwise check the name of the image and the network";
    /// The health check is failing.
    HealthCheckFailing was "Unhealthy": Retrying, "Fix what the health check and the log of the service report";
    /// The container did not become healthy before its deadline.
    HealthDeadlineExceeded: Retrying, "Fix what the health check and the log of the service report, or raise spec.healthDeadlineSeconds of the app";
    /// The job exited with a code other than 0.
    JobFailed: Permanent, "Fix what the log of the job reports and apply the app again, or only repeat the job with `hearth reconcile KIND/NAME`";
    /// The container exited and Docker is restarting it.
    Restarting: Retrying, "Read the logs of the service";
    /// The container exited more than five times within a minute. Docker restarts it with increasing delays.
    CrashLoopBackOff was "CrashLooping": Retrying, "Read the last log lines of the service, then fix what makes it exit";
    /// The resource was changed outside Hearth, and the drift policy is Report.
    Drifted: NeedsInput, "Restore the desired state with `hearth drift put-back KIND/NAME`, or accept the change with `hearth drift keep KIND/NAME`";
    /// Another program keeps changing the same fields.
    ConflictingWriters was "Contested": NeedsInput, "Find the program that changes these fields, or pause the object with `hearth pause KIND/NAME`";
    /// Changes are paused by a person.
    Paused: NeedsInput, "Resume with `hearth resume KIND/NAME`, or with `hearth resume --all` if everything is paused";
    /// The store is an older copy or belongs to another server. Nothing is changed until a person approves it.
    ObserveOnly: NeedsInput, "Review the differences with `hearth configuration status`, then approve with `hearth configuration accept`";
    /// The host agent refused the object: it is older than the agent's copy, comes from another store, or is not allowed.
    AgentRefused: NeedsInput, "Read the message; if the store was restored or replaced on purpose, run `hearth agent adopt` as root at the machine";
    /// It asks for access to the machine that the host agent allows only after an admin approved it.
    ApprovalRequired: NeedsInput, "Approve it with an admin's password, or run `hearth agent approve` as root at the machine";
    /// A resource with this name exists and is not managed by Hearth.
    NotManaged was "NotOurs": NeedsInput, "Rename one of the two, or remove the other if nothing needs it; `hearth configuration status` lists what can be adopted";
    /// The data directory, or the marker that identifies it, is missing. The disk may not be mounted.
    DataMissing was "MarkerMissing": NeedsInput, "Mount the disk or restore the data; `hearth configuration status` shows how to adopt another directory. To start without the data, remove what is in its place, then use `hearth delete KIND/NAME`: the app creates it again";
    /// A deleted app of the same name left its data. The new app does not start until you choose whether to use that data.
    KeptDataFound: NeedsInput, "Continue with the data using `hearth kept-data KIND/NAME --use`, or start without it using `hearth kept-data KIND/NAME --start-fresh`";
    /// The user of a service cannot write to its data directory.
    DataNotWritable: NeedsInput, "Run the command in the message, or set `user` of the service to the owner of the data. If the service only reads the data, mount it with `:ro`";
    /// The disk that holds the data is nearly full.
    DiskFull: NeedsInput, "Delete files on the disk named in the message, or use a larger one";
    /// The disk is plugged in, but mounting it could harm its data.
    DiskUnusable: NeedsInput, "Correct what the message names; Hearth then mounts it by itself";
    /// The NAS that serves a disk is off, does not answer, or cannot be found by its name.
    NasUnreachable: Waiting, "Switch the NAS on, and check its cable and its name; Hearth then continues by itself";
    /// The NAS refuses the account of a disk. Hearth tries again only once an hour, so that the NAS does not lock it.
    NasSignInRefused: NeedsInput, "Enter the account again with `hearth disk password KIND/NAME`; after a change on the NAS, run `hearth reconcile KIND/NAME`";
    /// The NAS has no share of that name, or does not export that path to this machine.
    NasShareMissing: NeedsInput, "Share it on the NAS; if its name is wrong, remove the disk with `hearth delete KIND/NAME` and add it again";
    /// The NAS offers only a protocol that is older than SMB 2.1 or NFS 3.
    NasProtocolTooOld: NeedsInput, "Switch on a newer version in the settings of the NAS; Hearth then mounts it by itself";
    /// This machine lacks the program or the driver that mounts the share of a NAS.
    NasClientMissing: NeedsInput, "Install what the message names; Hearth then mounts it by itself";
    /// The disk is encrypted, and no TPM has unlocked it.
    DiskLocked: NeedsInput, "Enter its passphrase or its recovery key with `hearth disk mount KIND/NAME`";
    /// Nobody has proved that the recovery key of a new encrypted disk exists outside this machine.
    DiskKeyUnconfirmed: NeedsInput, "Print and confirm the key with `hearth disk mount KIND/NAME` before the machine restarts";
    /// A mirror lacks one of its drives, so its data has no second copy.
    MirrorDegraded: NeedsInput, "Plug the drive in again, or plug in a new one and run `hearth disk replace KIND/NAME DEVICE`";
    /// A drive of a mirror has failed to read or write, or has returned damaged data. It lasts until a check has repaired that.
    MirrorFailing: NeedsInput, "Make a backup, and check the cables; if it lasts, `btrfs device stats` names the drive to unplug before `hearth disk replace KIND/NAME DEVICE`";
    /// The last check of a mirror found data that is damaged on both drives.
    MirrorDamaged: NeedsInput, "`dmesg` names the files; restore them from a backup, and check the drives and the memory of the machine";
    /// The file system of a disk has recorded errors, has stopped, or cannot be mounted. It lasts until it is shown repaired.
    FileSystemDamaged: NeedsInput, "Back up what can still be read, then run `hearth disk check KIND/NAME`";
    /// The check of a file system was refused, or has not repaired it.
    DiskCheckFailed: NeedsInput, "Correct what the message names, and check the disk again";
    /// Erasing a drive was refused, has failed or was interrupted. It is never repeated by itself.
    EraseFailed: NeedsInput, "Remove this attempt with `hearth delete KIND/NAME`, and a new Disk too; then see what is on the drive with `hearth disk list`, and start again";
    /// The machine has a new address, which it gives up unless a person confirms it.
    NetworkUnconfirmed: NeedsInput, "Open Settings at the new address and keep it, or run `hearth machine confirm` there";
    /// A new address of the machine did not work or was not confirmed.
    NetworkReverted: NeedsInput, "Check the address and request it again, or remove this attempt with `hearth delete KIND/NAME`";
    /// The record of a domain cannot be written, or its name servers do not show it.
    DnsRecordWrong: NeedsInput, "`hearth domain` shows what was found and what to do; Hearth keeps trying";
    /// A domain has no certificate, or its certificate is not renewed.
    CertificateFailed: NeedsInput, "`hearth domain` shows what was found and what to do; Hearth keeps trying";
    /// The names of a domain are right on the internet, but do not lead to the proxy at home.
    DomainUnreachable: NeedsInput, "`hearth domain` shows what was found and what to do; the .local names keep working";
    /// An app or the dashboard should be on the internet, and visitors cannot reach it.
    ExposureBlocked: NeedsInput, "`hearth expose` shows what to do; it keeps working at home";
    /// Devices cannot reach the home from outside.
    RemoteAccessBlocked: NeedsInput, "`hearth remote` shows what to do; everything keeps working at home";
    /// A relay that had joined does not answer, so nobody reaches the home through it.
    RelayAway: NeedsInput, "Check that the relay runs and that the home is online; the link returns by itself, and everything keeps working at home";
    /// This machine is not signed in to Tailscale, or its key expires soon.
    TailscaleNeedsSignIn: NeedsInput, "`hearth remote` shows what to do, and the link for signing in";
    /// A device has not connected in time, or the server has other settings than when it was added.
    DeviceNotPaired: NeedsInput, "Remove the device, and add it again";
    /// The path leads outside its directory, for example through a symbolic link.
    UnsafePath: NeedsInput, "Replace the link with a regular directory";
    /// Docker gave a new container or network more access than declared, so Hearth does not use it.
    SandboxWeakened: NeedsInput, "Remove the setting or plugin of Docker that changes the field named in the message, then try again with `hearth reconcile KIND/NAME`";
    /// A step that cannot be repeated safely was interrupted.
    Interrupted: NeedsInput, "Check the state of the machine, then approve the step";
    /// The name, address or share is already used by another object.
    NameConflict was "Taken": NeedsInput, "Choose another name";
    /// Another program uses a port that the app was granted, or the firewall does not allow it.
    PortUnavailable: NeedsInput, "Free or allow the port named in the message, or choose another hostPort in spec.permissions.ports of the app";
    /// The Secret does not exist or lacks the key.
    SecretNotFound was "SecretMissing": NeedsInput, "Create the Secret named in the message";
    /// The place for backups cannot be reached, refuses the credentials, or is full.
    BackupTargetUnavailable: NeedsInput, "Correct what the message names; Hearth tries again by itself, and at once with `hearth reconcile KIND/NAME`";
    /// The place holds backups already, and Hearth does not have their key.
    BackupKeyRequired: NeedsInput, "Enter the key with `hearth backup key --enter`, or choose an empty place";
    /// Nobody has proved within half a year that the key of the backups exists outside this machine.
    BackupKeyUnconfirmed: NeedsInput, "Print the key with `hearth backup key`, then run `hearth backup key --confirm`";
    /// The last backup or restore test failed, as a whole or for some items.
    BackupFailed: NeedsInput, "Correct what the message names, then run `hearth backup now`";
    /// No backup has succeeded for more than a day after it was due.
    BackupOverdue: NeedsInput, "Run `hearth backup now`, and check that the machine runs at the scheduled time";
    /// Parts of the backups cannot be read.
    BackupDamaged: NeedsInput, "Check the target's drive, then run `hearth backup now --repair`";
    /// Backups have disappeared from the target, and Hearth has not removed them.
    BackupsVanished: NeedsInput, "Find out what has deleted them, then run `hearth backup accept`";
    /// A backup is dated in the future, so the clock is behind now or was ahead when the backup was made.
    BackupDatedInFuture: NeedsInput, "Check the clock with `timedatectl`. If it is correct now, run `hearth backup accept`";
    /// Most files of an app or a folder have changed or vanished since its last backup.
    FilesChanged: NeedsInput, "Look at the files, and restore them with `hearth backup restore` if they are spoilt; then run `hearth backup accept`";
    /// A restore failed, as a whole or for some items.
    RestoreFailed: NeedsInput, "Correct what the message names and restore again, or remove this attempt with `hearth delete KIND/NAME`";
    /// The restore of a home needs a disk that is not plugged in.
    RestoreNeedsDisk: NeedsInput, "Plug the disk in; if it is lost, run `hearth backup restore home --lost-disk DISK`, or with `DISK=OTHER` to use another disk than the system's";
    /// An app could not be moved into Hearth, and the original runs again.
    ImportFailed: NeedsInput, "Correct what the message names; then move the app in again, or forget this attempt with `hearth delete KIND/NAME`";
    /// An app could not be moved to another machine, and stays where it was.
    MoveFailed: NeedsInput, "Correct what the message names, and try again with `hearth delete KIND/NAME`; or set spec.node of the app back";
    /// A machine that was lost has returned with a stopped copy of an app that is now on another one.
    CopyLeftBehind: NeedsInput, "Take what you need from the directories that the message names; then delete the copy";
    /// The server of a notification channel cannot be reached, or refuses its messages.
    DeliveryFailed: Retrying, "Correct what the message names; Hearth tries again by itself, and at once with `hearth notify test`";
    /// The spec contains a value that is not allowed.
    InvalidSpec was "Refused": Permanent, "Change the field named in the message";
    /// The exact image that an app last ran is not on this machine, and cannot be pulled.
    ImageGone: NeedsInput, "Install an available version with `hearth upgrade KIND/NAME`, or change the image in the app's configuration. The app's data is unchanged";
    /// The image is not on this machine, and its pull policy is Never.
    ImageNotPresent was "ImageMissing": NeedsInput, "Load the image, or set spec.pull to IfAbsent";
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::Reason;

    #[test]
    fn reads_reasons_stored_by_earlier_versions() {
        let reason: Reason = serde_json::from_value("CannotSee".into()).unwrap();
        assert_eq!(reason, Reason::BackendUnavailable);
    }
}
