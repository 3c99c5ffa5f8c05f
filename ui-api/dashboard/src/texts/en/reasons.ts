export interface ReasonWords {
  /** Follows a name: "Jellyfin needs a password". */
  state: string;
  /** What to do, if that says more than the name and the state. */
  title?: (name: string) => string;
  /** What a user can do. */
  advice: string;
}

/** Words for every reason that is not normal; a test compares them with the server's list. */
export const reasons: Record<string, ReasonWords> = {
  Applying: { state: 'is being set up', advice: 'No action needed. Hearth continues automatically.' },
  Pulling: { state: 'is downloading', advice: 'No action needed. Large apps can take several minutes.' },
  Starting: { state: 'is starting', advice: 'No action needed. The first start can take a few minutes.' },
  DependencyNotReady: {
    state: 'is waiting for a dependency',
    advice: 'Setup continues automatically once the dependency is ready.',
  },
  WaitingForInstallSlot: {
    state: 'is waiting for other apps',
    advice: 'Hearth installs only a few apps at a time. If another app is stuck, stop it from the Home page.',
  },
  Removing: { state: 'is being removed', advice: 'No action needed. Hearth continues automatically.' },
  DeviceMissing: {
    state: 'is waiting for a device',
    title: (name) => `Connect the device that ${name} needs`,
    advice: 'Plug the device into the server. Hearth detects it and starts the app.',
  },
  DiskMissing: {
    state: 'is waiting for a disk',
    title: (name) => `Connect disk ${name}`,
    advice: 'Plug in the disk and check its cable and power supply. Hearth continues once it detects the disk.',
  },
  DiskEjected: {
    state: 'is waiting for an ejected disk',
    title: (name) => `Disk ${name} is ejected`,
    advice: 'Connect the disk if it’s unplugged, then mount it.',
  },
  DiskRemoved: {
    state: 'is waiting for a removed disk',
    title: (name) => `Add disk ${name}`,
    advice: 'Add the disk under Storage with the same name. If it’s lost, restore the data from a backup.',
  },
  NasUnreachable: {
    state: 'is waiting for a NAS',
    title: (name) => `The NAS for ${name} isn’t responding`,
    advice: 'Turn on the NAS and check its network cable. Hearth reconnects automatically.',
  },
  NasSignInRefused: {
    state: 'can’t sign in to the NAS',
    title: (name) => `The NAS rejected the credentials for ${name}`,
    advice:
      'Re-enter the username and password under Storage. Hearth retries only once an hour, so the NAS doesn’t lock the account.',
  },
  NasShareMissing: {
    state: 'can’t find its share on the NAS',
    title: (name) => `The share for ${name} wasn’t found on the NAS`,
    advice:
      'Share the folder on the NAS and give this machine access. If the share name is wrong, remove the disk and add it again.',
  },
  NasProtocolTooOld: {
    state: 'is on a NAS with an outdated protocol',
    title: (name) => `The NAS for ${name} uses an outdated protocol`,
    advice: 'Enable SMB 2.1, NFS 3 or later in the NAS settings. Hearth then continues automatically.',
  },
  NasClientMissing: {
    state: 'can’t be mounted on this machine',
    title: (name) => `This machine can’t mount ${name} yet`,
    advice: 'See Storage for what’s missing on this machine.',
  },
  DiskUnusable: {
    state: 'is waiting for a disk that can’t be mounted',
    title: (name) => `Disk ${name} can’t be mounted`,
    advice: 'Mounting the disk now could damage its files. See Storage for next steps.',
  },
  DiskLocked: {
    state: 'is waiting for a locked disk',
    title: (name) => `Unlock disk ${name}`,
    advice: 'Enter the disk’s passphrase or recovery key under Storage.',
  },
  DiskKeyUnconfirmed: {
    state: 'has an unsaved disk recovery key',
    title: (name) => `Save the recovery key for disk ${name}`,
    advice: 'Print and confirm the disk recovery key under Storage before the server restarts.',
  },
  MirrorDegraded: {
    state: 'is missing a disk',
    title: (name) => `RAID 1 mirror ${name} is missing a disk`,
    advice: 'Your files have no redundancy. Reconnect the disk, or replace it under Storage.',
  },
  FileSystemDamaged: {
    state: 'has a damaged file system',
    title: (name) => `The file system on disk ${name} is damaged`,
    advice: 'Back up whatever is still readable. Then run “Check and repair” on the disk under Storage.',
  },
  DiskCheckFailed: {
    state: 'couldn’t repair the disk',
    title: () => 'The disk check couldn’t repair the disk',
    advice: 'Review the results under Storage, then run the check again.',
  },
  MirrorFailing: {
    state: 'has a disk with errors',
    title: (name) => `A disk in RAID 1 mirror ${name} has errors`,
    advice:
      'Some files may have only one copy. Run a backup and check the cables. Hearth repairs the mirror once a day. If the errors persist, replace the disk.',
  },
  MirrorDamaged: {
    state: 'has damaged files',
    title: (name) => `RAID 1 mirror ${name} has damaged files`,
    advice: 'Some files are damaged on both disks. Restore them from a backup, and check the disks.',
  },
  DnsRecordWrong: {
    state: 'doesn’t point to this server',
    title: () => 'Your domain’s DNS records don’t point to this server',
    advice: 'See Network for details and next steps. Your .local hostnames still work.',
  },
  CertificateFailed: {
    state: 'needs a new certificate',
    title: () => 'Your domain needs a new certificate',
    advice: 'Browsers will block your domain’s URLs once the certificate expires. See Network for next steps.',
  },
  RemoteAccessBlocked: {
    state: 'isn’t reachable from the internet',
    title: () => 'Remote access isn’t working',
    advice: 'See Remote access for next steps. Local access isn’t affected.',
  },
  RelayAway: {
    state: 'can’t reach the relay',
    title: () => 'Your relay is offline',
    advice:
      'Check that the VPS is running and your internet connection is up. The relay reconnects automatically. Local access isn’t affected.',
  },
  TailscaleNeedsSignIn: {
    state: 'needs you to sign in',
    title: () => 'Sign in to Tailscale',
    advice: 'See Remote access for instructions and the sign-in link.',
  },
  DeviceNotPaired: {
    state: 'needs to be added again',
    title: (name) => `Device ${name} needs to be added again`,
    advice: 'Remove the device under Remote access, then add it again.',
  },
  DomainUnreachable: {
    state: 'doesn’t work on the local network',
    title: () => 'Your domain doesn’t work on the local network',
    advice: 'See Network for details and next steps. Your .local hostnames still work.',
  },
  ExposureBlocked: {
    state: 'isn’t reachable from the internet',
    title: (name) => `${name} isn’t reachable from the internet`,
    advice: 'Local access still works. See Network for the cause.',
  },
  ImportFailed: {
    state: 'couldn’t be imported',
    title: (name) => `${name} couldn’t be imported`,
    advice: 'The original still has its data. Check the app’s logs, then try again from the App Store.',
  },
  EraseFailed: {
    state: 'couldn’t be erased',
    title: (name) => `The disk for ${name} couldn’t be erased`,
    advice: 'Hearth won’t retry automatically. Check the disk under Storage, then start over.',
  },
  FolderMissing: {
    state: 'is waiting for a shared folder',
    title: (name) => `Connect the disk that holds the files for ${name}`,
    advice: 'Connect the disk that holds the folder. Hearth continues once it detects the disk.',
  },
  StepFailed: {
    state: 'ran into an error',
    title: (name) => `An operation on ${name} failed`,
    advice: 'Hearth retries automatically. If it keeps failing, check the full message for the cause.',
  },
  StepHadNoEffect: {
    state: 'ran into an error',
    title: (name) => `An operation on ${name} had no effect`,
    advice: 'Hearth retries automatically. If that doesn’t help, restart the server.',
  },
  Stalled: { state: 'is stuck', advice: 'Check the server’s disks and internet connection.' },
  BackendUnavailable: {
    state: 'can’t be checked right now',
    title: (name) => `Hearth can’t check the status of ${name}`,
    advice: 'Hearth makes no changes until it can check the status again. If this persists, restart the server.',
  },
  ImagePullFailed: {
    state: 'couldn’t be downloaded',
    advice:
      'Check the server’s internet connection and the image name in the app’s configuration. For a private image, add registry credentials on the app’s Configuration tab.',
  },
  ImageUnknown: { state: 'couldn’t be downloaded', advice: 'Choose a different version in the app’s configuration.' },
  ImageGone: {
    state: 'uses an image that’s no longer available',
    title: (name) => `The image for ${name} is no longer available`,
    advice:
      'Install an available version, or change the image in the app’s configuration. The app’s data isn’t affected.',
  },
  ImageUnsupported: {
    state: 'has an image that Docker can’t use',
    title: (name) => `Docker can’t use the image for ${name}`,
    advice:
      'Hearth tries again when Docker is upgraded. You can also retry now, or choose another image in the app’s configuration.',
  },
  ImageNotPresent: {
    state: 'is missing its image',
    title: (name) => `Load the image for ${name}`,
    advice: 'The app is set to never pull its image. Load the image onto the server, or allow it to be pulled.',
  },
  HealthCheckFailing: {
    state: 'isn’t responding',
    advice: 'The app is running, but its health check is failing. Check the logs for the cause.',
  },
  HealthDeadlineExceeded: {
    state: 'is taking too long to start',
    advice: 'Check the logs. If the app is just slow, allow more startup time in its configuration.',
  },
  WrongPort: {
    state: 'listens on a different port',
    advice: 'The app isn’t responding on the port in its configuration. Switch to the port that it listens on.',
  },
  LoopbackOnly: {
    state: 'only accepts connections from inside its container',
    advice:
      'The app listens only on 127.0.0.1. Configure it to listen on 0.0.0.0, usually with a variable such as HOST or an option such as --host.',
  },
  AppUnavailable: {
    state: 'is unavailable',
    advice:
      'Check the logs for the cause. If the app listens on a different port, change the port in its configuration.',
  },
  JobFailed: {
    state: 'failed to initialize',
    advice: 'Check the logs for the cause, fix it, then retry.',
  },
  Restarting: { state: 'stopped and is restarting', advice: 'If this happens again, check the logs for the cause.' },
  CrashLoopBackOff: {
    state: 'keeps crashing',
    advice: 'Check the recent logs for the cause. If the crashes started after a change, revert it under Changes.',
  },
  OutOfMemory: {
    state: 'ran out of memory',
    title: (name) => `Give ${name} more memory`,
    advice: 'The app reached its memory limit. Increase the limit.',
  },
  Drifted: {
    state: 'was changed outside Hearth',
    advice: 'Compare the desired and actual state. Hearth leaves the change in place until you decide.',
  },
  ConflictingWriters: {
    state: 'is being changed by another program',
    title: (name) => `Another program keeps changing ${name}`,
    advice: 'Turn off other tools that manage apps on this server, such as automatic updaters.',
  },
  Paused: {
    state: 'has auto-repair paused',
    title: (name) => `Resume auto-repair for ${name}`,
    advice: 'Resume auto-repair now, or wait for the pause to end.',
  },
  AgentUnavailable: {
    state: 'is waiting for the machine to respond',
    title: () => 'Hearth can’t make changes to the machine',
    advice: 'Apps keep running. This usually clears up within a minute. If it doesn’t, restart the server.',
  },
  AgentRefused: {
    state: 'was rejected by the machine',
    advice:
      'The machine keeps its current configuration. If you restored Hearth from a backup, run “sudo hearth agent adopt” on the server.',
  },
  ApprovalRequired: {
    state: 'is waiting for approval',
    advice: 'This requires elevated access to the server, which an admin must approve first.',
  },
  NotManaged: {
    state: 'has a name conflict',
    title: (name) => `${name} conflicts with an existing item on the server`,
    advice:
      'Hearth never modifies anything it didn’t create. Remove the existing item from the server, or use a different name.',
  },
  DataMissing: {
    state: 'can’t find its data',
    title: (name) => `Connect the disk that holds the data for ${name}`,
    advice: 'Connect the disk, or restore the data from a backup. Hearth won’t start the app without its data.',
  },
  KeptDataFound: {
    state: 'is waiting for your decision',
    title: (name) => `Choose whether ${name} should use its previous data`,
    advice:
      'A deleted app with the same name left data behind. The new app won’t start until you choose to use that data or start fresh.',
  },
  DataNotWritable: {
    state: 'can’t write its data',
    advice: 'The app’s data is owned by another user. On the server, run the command shown in the full message.',
  },
  UnsafePath: {
    state: 'has a symlink or file in place of a folder',
    title: (name) => `A folder used by ${name} isn’t a real directory`,
    advice: 'On the server, replace the symlink or file named in the full message with a real directory.',
  },
  SandboxWeakened: {
    state: 'would get more access than it should',
    title: (name) => `${name} would get more access than it should`,
    advice: 'On the server, remove the Docker setting named in the full message, then retry.',
  },
  Interrupted: {
    state: 'was interrupted',
    title: (name) => `An operation on ${name} was interrupted`,
    advice: 'The operation may not be safe to repeat. Check how far it got, then retry.',
  },
  NameConflict: {
    state: 'needs a different name',
    title: (name) => `Choose a different name for ${name}`,
    advice: 'This name is already in use. Rename one of the two items.',
  },
  PortUnavailable: {
    state: 'can’t use one of its ports',
    title: (name) => `A port that ${name} needs is unavailable`,
    advice: 'Choose a different port, stop the program that’s using it, or allow the port in the firewall.',
  },
  SecretNotFound: {
    state: 'needs a password',
    title: (name) => `Set a password for ${name}`,
    advice: 'It can’t start until the password is set.',
  },
  BackupTargetUnavailable: {
    state: 'can’t be used for backups',
    title: (name) => `Hearth can’t back up to ${name}`,
    advice:
      'Plug in the backup disk, or check the backup server’s connection, password and free space. Hearth retries automatically.',
  },
  BackupKeyRequired: {
    state: 'needs its backup recovery key',
    title: (name) => `Enter the recovery key for the backups on ${name}`,
    advice: 'This backup target already contains backups. Enter their recovery key, or choose an empty target.',
  },
  BackupKeyUnconfirmed: {
    state: 'has an unsaved backup recovery key',
    title: (name) => `Save the recovery key for the backups on ${name}`,
    advice:
      'If this server is lost, the backups can’t be restored without the key. Print it, or verify that you still have it.',
  },
  BackupFailed: {
    state: 'has a failed backup',
    title: () => 'A backup or restore test failed',
    advice: 'See Backups for the cause and the last complete backup. Fix the problem, then back up again.',
  },
  BackupOverdue: {
    state: 'has no recent backup',
    title: (name) => `The backup to ${name} is overdue`,
    advice: 'Run a backup now, and make sure the server is on at the scheduled time.',
  },
  BackupDamaged: {
    state: 'has damaged backups',
    title: (name) => `Backups on ${name} are damaged`,
    advice: 'Repair them under Backups and check the disk. Until then, some files can’t be restored.',
  },
  BackupsVanished: {
    state: 'has missing backups',
    title: (name) => `Backups are missing from ${name}`,
    advice: 'Hearth didn’t delete them. Find out what did, then acknowledge the loss under Backups.',
  },
  BackupDatedInFuture: {
    state: 'has a backup with a future date',
    title: (name) => `A backup on ${name} is dated in the future`,
    advice: 'Check the server’s clock. If it’s correct now, accept the date under Backups.',
  },
  FilesChanged: {
    state: 'has many changed files',
    title: (name) => `Many files in ${name} have changed or disappeared`,
    advice:
      'Check that your files still open. Hearth keeps the previous backup until you review the change under Backups.',
  },
  RestoreNeedsDisk: {
    state: 'is waiting for a disk',
    title: () => 'The server restore needs a disk',
    advice: 'Plug in the disk, or choose another location for its data under Backups.',
  },
  RestoreFailed: {
    state: 'couldn’t be restored',
    title: () => 'A restore failed',
    advice: 'See Backups for the cause. Fix it and restore again, or dismiss this attempt.',
  },
  InvalidSpec: {
    state: 'has a configuration error',
    title: (name) => `Fix the configuration for ${name}`,
    advice: 'Correct the setting named in the full message.',
  },
  DiskFull: {
    state: 'is running out of space',
    title: () => 'Free up disk space',
    advice: 'The disk is almost full. Delete files, or remove an unused app along with its data.',
  },
  ObserveOnly: {
    state: 'is waiting for your approval',
    title: () => 'Hearth is waiting for your approval',
    advice:
      'The configuration database may be older than your apps, so Hearth isn’t making changes. Run “hearth configuration status” on the server to compare and approve.',
  },
  DockerUnavailable: {
    state: 'can’t be checked right now',
    title: () => 'Docker isn’t responding',
    advice: 'Your apps run on Docker. If this persists, restart the server or run “systemctl start docker” on it.',
  },
  ProxyDown: {
    state: 'is unreachable',
    title: () => 'Apps aren’t reachable at their URLs',
    advice: 'Hearth’s reverse proxy isn’t working. If this persists, restart the server.',
  },
  NamesUnavailable: {
    state: 'can’t be found by hostname',
    title: () => 'Other devices can’t find apps by hostname',
    advice: 'Hostnames ending in .local require Avahi (mDNS). Install and start avahi-daemon on the server.',
  },
  SambaUnavailable: {
    state: 'isn’t available over SMB',
    title: () => 'Shared folders require Samba',
    advice:
      'Your files are safe. Install samba and samba-vfs-modules on the server and start smbd. Hearth then continues automatically.',
  },
  SambaNotAnswering: {
    state: 'isn’t available over SMB',
    title: () => 'Samba (SMB file sharing) isn’t responding',
    advice:
      'Your files are safe. The server may be overloaded, and Hearth keeps retrying. If this persists, restart the server.',
  },
  ServerPaused: {
    state: 'is paused',
    title: () => 'Auto-repair is paused for the whole server',
    advice: 'Apps keep running, but nothing is set up or repaired until the pause ends.',
  },
  GitSuspended: {
    state: 'is suspended',
    title: (name) => `Git repository ${name} is suspended`,
    advice: 'Once your apps are restored, resume it in the Git settings and adopt its objects.',
  },
  GitFetchFailed: {
    state: 'can’t be fetched',
    title: (name) => `Git repository ${name} can’t be fetched`,
    advice:
      'Check the URL and the credentials in the Git settings. The last applied commit stays in effect, and Hearth keeps retrying.',
  },
  CommitRejected: {
    state: 'has a commit that can’t be applied',
    title: (name) => `A commit in Git repository ${name} can’t be applied`,
    advice: 'The Git settings list the problems. Push a fix, or adopt the objects that already exist.',
  },
  RemovalPending: {
    state: 'is waiting for you to confirm deletions',
    title: (name) => `Confirm the deletions from Git repository ${name}`,
    advice: 'A commit removed many objects at once. Revert it, or confirm the deletion in the Git settings.',
  },
  DeliveryFailed: {
    state: 'isn’t receiving notifications',
    title: (name) => `Notifications to ${name} aren’t being delivered`,
    advice:
      'Check the channel’s address and password. Hearth keeps retrying and will report any open issues once delivery works.',
  },
  UpdateRolledBack: {
    state: 'couldn’t be updated',
    title: (name) => `The update for ${name} failed`,
    advice: 'Hearth rolled back to the previous version and its data. You can keep using the app.',
  },
  FilesLeftBehind: {
    state: 'has files in its previous directory',
    title: (name) => `Files from ${name} are still in its previous directory`,
    advice:
      'Move the files into the folder, or change its path back. If you no longer need the files, dismiss this issue.',
  },
  NewerDataFound: {
    state: 'may have newer data',
    title: (name) => `${name} may have newer data than its backup`,
    advice:
      'The app is running on data restored from the backup. The data found on its disk is kept until you choose which to use.',
  },
  ReplacedDataKept: {
    state: 'has replaced data',
    title: (name) => `${name} still has data from before a rollback or restore`,
    advice: 'Open the app’s Updates tab to return to that data or to discard it. Hearth keeps it until you decide.',
  },
  ReplacedFilesKept: {
    state: 'has replaced files',
    title: (name) => `${name} still has data from before a rollback or restore`,
    advice: 'Open the Backups page to discard these files. Hearth keeps them until you decide.',
  },
  FilesUnlisted: {
    state: 'may have unlisted files',
    title: (name) => `${name} may have files that it no longer lists`,
    advice:
      'Newer files are still on the disk, and may be the only copies. Copy them from there and add them to the app again. Then dismiss this issue.',
  },
  UpdateBlocked: {
    state: 'wasn’t updated',
    advice: 'Hearth stopped the update before any data changed. You can keep using the app.',
  },
  DeviceDisconnected: {
    state: 'is missing a device',
    title: (name) => `A device for ${name} was disconnected`,
    advice: 'Plug the device in and check its cable, or remove it from the app’s configuration.',
  },
  ReachUndecided: {
    state: 'accepts connections from anywhere',
    title: () => 'Your server accepts connections from anywhere',
    advice: 'Restrict access to your local network, unless you use the server over the internet without a VPN.',
  },
  LanUndecided: {
    state: 'has undecided local network access',
    title: () => 'Choose which apps can access your local network',
    advice:
      'Allow only the apps that connect to other devices, such as cameras or lights. If a blocked app tries to connect, its page tells you.',
  },
  PortsUndecided: {
    state: 'has ports that are open to the internet',
    advice: 'Restrict the ports to your local network, unless you forward them on your router on purpose.',
  },
  PortsUnguarded: {
    state: 'may be open to anyone',
    title: () => 'Shared folders and ports may be open to anyone',
    advice: 'Hearth couldn’t restrict them to your local network. Check that iptables works on this server.',
  },
  UpgradeFailed: {
    state: 'couldn’t be updated',
    title: () => 'The Hearth update failed',
    advice:
      'Hearth rolled back to the last working version, and your apps are still running. Install a different version.',
  },
  NamespacePaused: {
    state: 'is paused',
    title: (name) => `Auto-repair is paused for ${name}`,
    advice: 'The apps keep running, but nothing is set up or repaired until the pause ends.',
  },
  MachineUnreachable: {
    state: 'is on a machine that isn’t responding',
    advice:
      'Check the machine’s power and network connection. Its apps may still be running, so Hearth won’t start them elsewhere automatically.',
  },
  ApprovalOnMachine: {
    state: 'is waiting for approval',
    advice: 'This must be approved directly on that machine. It can’t be approved with a password here.',
  },
  MoveFailed: {
    state: 'couldn’t be migrated to another machine',
    advice: 'The app and its data are still on the original machine. Under Machines, retry or leave the app there.',
  },
  CopyLeftBehind: {
    state: 'left data on its previous machine',
    advice:
      'That machine is back online, and the app no longer runs there. Keep or delete the old data under Machines.',
  },
  NetworkUnconfirmed: {
    state: 'is waiting for your confirmation',
    title: () => 'Confirm the server’s new IP address',
    advice: 'Open Settings at the new IP address and confirm it. Otherwise, the server reverts to the old address.',
  },
  NetworkReverted: {
    state: 'was reverted',
    title: () => 'The server reverted to its old IP address',
    advice: 'The new address didn’t work or wasn’t confirmed in time. Try again or dismiss this issue in Settings.',
  },
};
