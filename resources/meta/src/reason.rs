//! Defines the machine-readable reasons of statuses and conditions, each with its meaning and a suggested fix.
//!
//! Each entry of `reasons!` has the form `Name: Class, "suggested fix";`, and its doc comment is the meaning that users
//! see.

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
    /// A user must make a decision or provide input.
    NeedsInput,
    /// The spec must be changed.
    Permanent,
}

macro_rules! reasons {
    ($($(#[doc = $doc:literal])* $name:ident: $class:ident, $fix:expr;)*) => {
        /// A stable code for the state of an object.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
        pub enum Reason { $($(#[doc = $doc])* $name,)* }

        impl Reason {
            pub const ALL: &'static [Self] = &[$(Self::$name,)*];

            pub fn as_str(self) -> &'static str {
                match self { $(Self::$name => stringify!($name),)* }
            }

            /// Returns what the reason means, in a sentence or two.
            pub fn meaning(self) -> &'static str {
                match self { $(Self::$name => concat!($($doc),*).trim_ascii(),)* }
            }

            pub fn class(self) -> ReasonClass {
                match self { $(Self::$name => ReasonClass::$class,)* }
            }

            /// Returns what a user can do about the reason, or an empty string if no action is needed.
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
    /// It is stopped, as specified in its spec.
    Stopped: Normal, "";
    /// The job completed successfully.
    Completed: Normal, "";
    /// The disk is unmounted, as specified in its spec, and can be unplugged.
    Ejected: Normal, "";
    /// Changes are being applied.
    Applying: Waiting, "";
    /// The image is being pulled.
    Pulling: Waiting, "";
    /// The container is running and its health check has not passed yet.
    Starting: Waiting, "";
    /// An object that it depends on is not ready yet.
    DependencyNotReady: Waiting, "Check the object that it is waiting for";
    /// The installation is queued because the limit on concurrent installations has been reached.
    WaitingForInstallSlot: Waiting, "Wait for another installation to finish, or stop a stuck app with \
        `hearth stop app/NAME`; `hearth get apps -A` lists the apps";
    /// A device that the app was granted is not plugged in.
    DeviceMissing: Waiting, "Plug the device in, or remove it from the app's spec.permissions.devices";
    /// A shared folder is missing. Its disk may not be mounted.
    FolderMissing: Waiting, "Mount the disk, or create the folder named in the message; `hearth get folders` lists the folders";
    /// A disk is not plugged in, or not mounted.
    DiskMissing: Waiting, "Plug the disk in, and check its cable and power supply; `hearth disk list` shows \
        what is connected";
    /// It is being deleted.
    Removing: Waiting, "";
    /// A step failed and will be retried.
    StepFailed: Retrying, "Read the message; the step is retried automatically";
    /// A step succeeded, but had no visible effect on the machine.
    StepHadNoEffect: Retrying, "Read the message; the step is retried automatically";
    /// A slow step made no progress for too long and was canceled.
    Stalled: Retrying, "Check what the step needs, such as a disk or the network; it is retried automatically";
    /// The backend could not be read. Its state is unknown, so nothing is changed.
    BackendUnavailable: Retrying, "Check that the backend named in the message is running; \
        if it timed out, check what is causing high load on the machine";
    /// The host agent is not responding. Apps keep running, but changes to the machine are delayed.
    AgentUnavailable: Retrying, "Run `systemctl status hearth-agent` on the machine";
    /// The image could not be pulled.
    ImagePullFailed: Retrying, "If the registry requires credentials, store them in a \
        Secret and add it to the app's spec.imagePullSecrets; `docker login` has no effect. Otherwise check \
        the image name and the network connection";
    /// The health check is failing.
    HealthCheckFailing: Retrying, "Fix the errors in the health check output and the \
        service's log";
    /// The container did not become healthy before its deadline.
    HealthDeadlineExceeded: Retrying, "Fix the errors in the health check output and the service's log, or \
        increase the app's spec.healthDeadlineSeconds";
    /// The job exited with a nonzero exit code.
    JobFailed: Permanent, "Fix the errors in the job's log and apply the app again, or rerun just the job \
        with `hearth reconcile KIND/NAME`";
    /// The container exited and Docker is restarting it.
    Restarting: Retrying, "Check the service's logs";
    /// The container exited more than five times within a minute. Docker restarts it with increasing delays.
    CrashLoopBackOff: Retrying, "Check the end of the service's log, then fix the cause \
        of the crash";
    /// The resource was changed outside Hearth, and the drift policy is Report.
    Drifted: NeedsInput, "Restore the desired state with `hearth drift revert KIND/NAME`, or accept the change with `hearth drift keep KIND/NAME`";
    /// Another program keeps changing the same fields.
    ConflictingWriters: NeedsInput, "Find the program that changes these fields, or pause the object with `hearth pause KIND/NAME`";
    /// A user has paused changes.
    Paused: NeedsInput, "Resume with `hearth resume KIND/NAME`, or with `hearth resume --all` if everything is paused";
    /// The configuration database is an older copy or belongs to another server. Nothing is changed until an
    /// admin accepts it.
    ObserveOnly: NeedsInput, "Review the differences with `hearth configuration status`, then approve with `hearth configuration accept`";
    /// The host agent rejected the object: it is older than the agent's copy, comes from another
    /// configuration database, or is not allowed.
    AgentRefused: NeedsInput, "Read the message; if the configuration database was restored or replaced on \
        purpose, run `hearth agent adopt` as root on the machine";
    /// It requests access to the machine that the host agent only allows with an admin's approval.
    ApprovalRequired: NeedsInput, "Approve it with an admin's password, or run `hearth agent approve` as \
        root on the machine";
    /// A resource with this name exists and is not managed by Hearth.
    NotManaged: NeedsInput, "Rename one of the two, or remove the other if nothing needs it; `hearth configuration status` lists what can be recovered";
    /// The data directory, or the marker that identifies it, is missing. The disk may not be mounted.
    DataMissing: NeedsInput, "Mount the disk or restore the data; `hearth configuration \
        status` shows how to use another directory. To start without the data, remove anything at the \
        directory's path, then run `hearth delete KIND/NAME`; the app recreates the directory";
    /// A deleted app with the same name left data behind. The new app does not start until you choose whether
    /// to use that data.
    KeptDataFound: NeedsInput, "Reuse the data with `hearth kept-data KIND/NAME --use`, or start without it \
        with `hearth kept-data KIND/NAME --start-fresh`";
    /// The user that a service runs as cannot write to its data directory.
    DataNotWritable: NeedsInput, "Run the command in the message, or set the service's `user` to the owner \
        of the data. If the service only reads the data, mount it with `:ro`";
    /// The disk that holds the data is nearly full.
    DiskFull: NeedsInput, "Delete files on the disk named in the message, or use a larger one";
    /// The disk is plugged in, but mounting it could damage its data.
    DiskUnusable: NeedsInput, "Fix the problem in the message; Hearth then mounts the disk automatically";
    /// The NAS that hosts a disk is off or not responding, or its hostname cannot be resolved.
    NasUnreachable: Waiting, "Turn the NAS on, and check its cable and hostname; Hearth then continues \
        automatically";
    /// The NAS rejected a disk's credentials. Hearth retries only once an hour, so that the NAS does not lock
    /// the account.
    NasSignInRefused: NeedsInput, "Enter the credentials again with `hearth disk password KIND/NAME`; after \
        a change on the NAS, run `hearth reconcile KIND/NAME`";
    /// The NAS has no share of that name, or does not export that path to this machine.
    NasShareMissing: NeedsInput, "Create the share on the NAS; if the share name is wrong, remove the disk \
        with `hearth delete KIND/NAME` and add it again";
    /// The NAS only supports protocol versions older than SMB 2.1 or NFS 3.
    NasProtocolTooOld: NeedsInput, "Enable a newer version in the NAS settings; Hearth then mounts the share \
        automatically";
    /// The program or driver needed to mount a NAS share is not installed on this machine.
    NasClientMissing: NeedsInput, "Install the software named in the message; Hearth then mounts the share \
        automatically";
    /// The disk is encrypted and was not unlocked by a TPM.
    DiskLocked: NeedsInput, "Enter its passphrase or its recovery key with `hearth disk mount KIND/NAME`";
    /// Nobody has confirmed that a new encrypted disk's recovery key is saved outside this machine.
    DiskKeyUnconfirmed: NeedsInput, "Print and confirm the key with `hearth disk mount KIND/NAME` before the machine restarts";
    /// A RAID 1 mirror is missing a drive, so its data has no redundancy.
    MirrorDegraded: NeedsInput, "Plug the drive in again, or plug in a new one and run `hearth disk replace KIND/NAME DEVICE`";
    /// A drive in a mirror had read or write errors, or returned corrupted data. This status remains until a
    /// check has repaired the errors.
    MirrorFailing: NeedsInput, "Make a backup and check the cables; if the errors persist, use `btrfs device \
        stats` to identify the drive, unplug it, and run `hearth disk replace KIND/NAME DEVICE`";
    /// The last check of a mirror found data that is corrupted on both drives.
    MirrorDamaged: NeedsInput, "`dmesg` lists the affected files; restore them from a backup, and check the \
        drives and the machine's memory";
    /// A disk's file system has recorded errors, has shut down, or cannot be mounted. This status remains
    /// until a repair is verified.
    FileSystemDamaged: NeedsInput, "Back up what can still be read, then run `hearth disk check KIND/NAME`";
    /// A file system check was refused, or did not repair the file system.
    DiskCheckFailed: NeedsInput, "Fix the problem in the message, then check the disk again";
    /// Erasing a drive was refused, failed or was interrupted. It is never retried automatically.
    EraseFailed: NeedsInput, "Remove this attempt with `hearth delete KIND/NAME`, along with any newly \
        created Disk; then check the drive's contents with `hearth disk list` and start again";
    /// The machine has a new IP address, which is reverted unless you confirm it.
    NetworkUnconfirmed: NeedsInput, "Open Settings at the new IP address and confirm the change, or run \
        `hearth machine confirm` there";
    /// The machine's new IP address did not work or was not confirmed.
    NetworkReverted: NeedsInput, "Check the IP address and try again, or remove this attempt with `hearth \
        delete KIND/NAME`";
    /// A domain's DNS record cannot be updated, or its DNS servers do not return the record.
    DnsRecordWrong: NeedsInput, "Run `hearth domain` for details and next steps; Hearth keeps retrying";
    /// A domain has no certificate, or its certificate could not be renewed.
    CertificateFailed: NeedsInput, "Run `hearth domain` for details and next steps; Hearth keeps retrying";
    /// A domain's hostnames resolve correctly in public DNS, but do not reach the proxy from the local
    /// network.
    DomainUnreachable: NeedsInput, "Run `hearth domain` for details and next steps; the .local hostnames \
        keep working";
    /// An app or the dashboard is set to public, but cannot be reached from the internet.
    ExposureBlocked: NeedsInput, "Run `hearth expose` for next steps; local network access keeps working";
    /// Devices cannot reach the server from outside the local network.
    RemoteAccessBlocked: NeedsInput, "Run `hearth remote` for next steps; local network access keeps working";
    /// A joined relay is not responding, so the server cannot be reached through it.
    RelayAway: NeedsInput, "Check that the relay is running and that the server is online; they reconnect \
        automatically, and local network access keeps working";
    /// This machine is not signed in to Tailscale, or its key expires soon.
    TailscaleNeedsSignIn: NeedsInput, "Run `hearth remote` for next steps and the sign-in link";
    /// A device did not connect in time, or the server's settings have changed since the device was added.
    DeviceNotPaired: NeedsInput, "Remove the device, and add it again";
    /// The path leads outside its directory, for example through a symbolic link.
    UnsafePath: NeedsInput, "Replace the link with a regular directory";
    /// Docker gave a new container or network more access than declared, so Hearth does not use it.
    SandboxWeakened: NeedsInput, "Remove the Docker setting or plugin that changes the field named in the \
        message, then retry with `hearth reconcile KIND/NAME`";
    /// A step that cannot be repeated safely was interrupted.
    Interrupted: NeedsInput, "Check the state of the machine, then approve the step";
    /// The name, address or share is already used by another object.
    NameConflict: NeedsInput, "Choose another name";
    /// Another program uses a port that the app was granted, or the firewall does not allow it.
    PortUnavailable: NeedsInput, "Free or allow the port named in the message, or choose another hostPort in \
        the app's spec.permissions.ports";
    /// The Secret does not exist or lacks the key.
    SecretNotFound: NeedsInput, "Create the Secret named in the message";
    /// The backup target is unreachable, rejects the credentials, or is full.
    BackupTargetUnavailable: NeedsInput, "Fix the problem in the message; Hearth retries automatically, or \
        run `hearth reconcile KIND/NAME` to retry now";
    /// The backup target already contains backups, and Hearth does not have their key.
    BackupKeyRequired: NeedsInput, "Enter the key with `hearth backup key --enter`, or choose an empty \
        location";
    /// Nobody has confirmed in the last six months that the backup key is saved outside this machine.
    BackupKeyUnconfirmed: NeedsInput, "Print the key with `hearth backup key`, then run `hearth backup key --confirm`";
    /// The last backup or restore test failed, either completely or for some items.
    BackupFailed: NeedsInput, "Fix the problem in the message, then run `hearth backup now`";
    /// A successful backup is more than a day overdue.
    BackupOverdue: NeedsInput, "Run `hearth backup now`, and check that the machine is on at the scheduled \
        time";
    /// Parts of the backups cannot be read.
    BackupDamaged: NeedsInput, "Check the target's drive, then run `hearth backup now --repair`";
    /// Backups have disappeared from the target, and Hearth did not remove them.
    BackupsVanished: NeedsInput, "Find out what deleted them, then run `hearth backup accept`";
    /// A backup is dated in the future, so the clock is behind now or was ahead when the backup was made.
    BackupDatedInFuture: NeedsInput, "Check the clock with `timedatectl`. If it is correct now, run `hearth backup accept`";
    /// Many files in an app or folder have changed or disappeared since its last backup.
    FilesChanged: NeedsInput, "Check the files, and restore them with `hearth backup restore` if they are \
        damaged; then run `hearth backup accept`";
    /// A restore failed, either completely or for some items.
    RestoreFailed: NeedsInput, "Fix the problem in the message and restore again, or remove this attempt \
        with `hearth delete KIND/NAME`";
    /// A full server restore needs a disk that is not plugged in.
    RestoreNeedsDisk: NeedsInput, "Plug the disk in; if it is lost, run `hearth backup restore home \
        --lost-disk DISK`, or pass `DISK=OTHER` to restore to another disk instead of the system disk";
    /// An app could not be imported into Hearth, and the original is running again.
    ImportFailed: NeedsInput, "Fix the problem in the message; then import the app again, or remove this \
        attempt with `hearth delete KIND/NAME`";
    /// An app could not be moved to another machine, and remains on its original machine.
    MoveFailed: NeedsInput, "Fix the problem in the message and retry with `hearth delete KIND/NAME`, or \
        revert the app's spec.node";
    /// A lost machine has reconnected, and has a stopped copy of an app that is now on another machine.
    CopyLeftBehind: NeedsInput, "Save what you need from the directories named in the message, then delete \
        the copy";
    /// A notification channel's server is unreachable or rejects its messages.
    DeliveryFailed: Retrying, "Fix the problem in the message; Hearth retries automatically, or run `hearth \
        notify test` to retry now";
    /// The Git repository could not be fetched. The last applied commit stays in effect.
    GitFetchFailed: Retrying, "Fix the problem in the message; Hearth retries automatically, or run `hearth \
        git sync` to retry now";
    /// A commit is invalid, or declares existing objects that have not been adopted.
    CommitRejected: NeedsInput, "Run `hearth git status` to list the problems, then push a fix or adopt the objects";
    /// A commit would delete many objects at once, so they are kept until an admin decides.
    RemovalPending: NeedsInput, "Restore the files, or confirm the deletion with `hearth git prune`";
    /// The spec contains a value that is not allowed.
    InvalidSpec: Permanent, "Change the field named in the message";
    /// The exact image that an app last ran is not on this machine, and cannot be pulled.
    ImageGone: NeedsInput, "Install an available version with `hearth upgrade KIND/NAME`, or change the image in the app's configuration. The app's data is unchanged";
    /// This machine's Docker cannot use the image. Hearth pulls it again only when Docker's version changes, or on request.
    ImageUnsupported: Permanent, "Follow the advice in the message, or choose another image. To try again now, run \
        `hearth reconcile KIND/NAME`";
    /// The image is not on this machine, and its pull policy is Never.
    ImageNotPresent: NeedsInput, "Load the image, or set spec.pull to IfAbsent";
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}
