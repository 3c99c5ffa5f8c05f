export interface ReasonWords {
  /** Follows a name: "Jellyfin needs a password". */
  state: string;
  /** What to do, if that says more than the name and the state. */
  title?: (name: string) => string;
  /** What a person can do. */
  advice: string;
}

/** Words for every reason that is not normal; a test compares them with the server's list. */
export const reasons: Record<string, ReasonWords> = {
  Applying: { state: 'is being set up', advice: 'Nothing to do. Hearth continues by itself.' },
  Pulling: { state: 'is being downloaded', advice: 'Nothing to do. Large apps take several minutes.' },
  Starting: { state: 'is starting', advice: 'Nothing to do. The first start can take a few minutes.' },
  DependencyNotReady: {
    state: 'waits for one of its parts',
    advice: 'It continues by itself when that part is ready.',
  },
  WaitingForInstallSlot: {
    state: 'waits for other apps',
    advice: 'Hearth sets up a few apps at a time. If one of the others is stuck, stop it on Home.',
  },
  Removing: { state: 'is being removed', advice: 'Nothing to do. Hearth continues by itself.' },
  DeviceMissing: {
    state: 'waits for a device',
    title: (name) => `Plug in the device of ${name}`,
    advice: 'Plug the device into the server. Hearth notices it and starts the app.',
  },
  DiskMissing: {
    state: 'waits for a disk',
    title: (name) => `Connect the disk ${name}`,
    advice: 'Plug it in, and check its cable and its power. Hearth notices it and continues.',
  },
  NasUnreachable: {
    state: 'waits for a NAS',
    title: (name) => `The NAS for ${name} does not answer`,
    advice: 'Switch the NAS on, and check its cable. Hearth notices it and continues.',
  },
  NasSignInRefused: {
    state: 'is refused by its NAS',
    title: (name) => `The NAS refuses the account for ${name}`,
    advice:
      'Enter the name and the password again on the page Disks. By itself, Hearth tries only once an hour, so that the NAS does not lock the account.',
  },
  NasShareMissing: {
    state: 'is not shared by its NAS',
    title: (name) => `The NAS does not share ${name}`,
    advice: 'Share it on the NAS, also with this machine. If its name is wrong, remove the disk and add it again.',
  },
  NasProtocolTooOld: {
    state: 'is on a NAS with an old protocol',
    title: (name) => `The NAS for ${name} uses an old protocol`,
    advice: 'Switch on SMB 2.1, NFS 3 or newer in the settings of the NAS. Hearth then continues.',
  },
  NasClientMissing: {
    state: 'cannot be mounted by this machine',
    title: (name) => `This machine cannot mount ${name} yet`,
    advice: 'The page Disks says what this machine lacks.',
  },
  DiskUnusable: {
    state: 'waits for a disk that cannot be mounted',
    title: (name) => `The disk ${name} cannot be mounted`,
    advice: 'Mounting it now could harm its files. The page Disks says what to do.',
  },
  DiskLocked: {
    state: 'waits for a locked disk',
    title: (name) => `Unlock the disk ${name}`,
    advice: 'Enter its passphrase or its recovery key on the page Disks.',
  },
  DiskKeyUnconfirmed: {
    state: 'has a key that you need to save',
    title: (name) => `Save the recovery key of the disk ${name}`,
    advice: 'Print and confirm it on the page Disks, before the server restarts.',
  },
  MirrorDegraded: {
    state: 'has lost a disk',
    title: (name) => `The mirror ${name} has lost a disk`,
    advice: 'Its files have no second copy. Plug the disk in again, or replace it on the page Disks.',
  },
  FileSystemDamaged: {
    state: 'has a damaged file system',
    title: (name) => `The file system of the disk ${name} is damaged`,
    advice: 'Back up what can still be read. Then choose Check and repair for it under Disks.',
  },
  DiskCheckFailed: {
    state: 'has not repaired its disk',
    title: () => 'A check has not repaired its disk',
    advice: 'See under Disks what it has found, and check the disk again.',
  },
  MirrorFailing: {
    state: 'has a disk with errors',
    title: (name) => `A disk of the mirror ${name} has errors`,
    advice:
      'Some files may have only one copy. Make a backup and check the cables. Hearth repairs the mirror once a day; if this lasts, replace the disk.',
  },
  MirrorDamaged: {
    state: 'has damaged files',
    title: (name) => `The mirror ${name} has damaged files`,
    advice: 'Some files are damaged on both disks. Restore them from a backup, and check the disks.',
  },
  DnsRecordWrong: {
    state: 'does not lead to this server',
    title: () => 'The names of your domain do not lead to this server',
    advice: 'The page Addresses says what was found and what to do. The .local names keep working.',
  },
  CertificateFailed: {
    state: 'needs a new certificate',
    title: () => 'Your domain needs a new certificate',
    advice: 'Browsers refuse its addresses once the certificate has expired. The page Addresses says what to do.',
  },
  RemoteAccessBlocked: {
    state: 'cannot be reached from outside',
    title: () => 'Devices cannot reach your home from outside',
    advice: 'The page Away from home says what to do. Everything keeps working at home.',
  },
  RelayAway: {
    state: 'has lost its relay',
    title: () => 'Your relay is away',
    advice:
      'Check that the rented machine runs, and that your home is online. The link returns by itself, and everything keeps working at home.',
  },
  TailscaleNeedsSignIn: {
    state: 'needs you to sign in',
    title: () => 'Tailscale needs you',
    advice: 'The page Away from home says what to do, and has the link for signing in.',
  },
  DeviceNotPaired: {
    state: 'must be added again',
    title: (name) => `The device ${name} must be added again`,
    advice: 'Remove it on the page Away from home, and add it again.',
  },
  DomainUnreachable: {
    state: 'does not work at home',
    title: () => 'Your domain does not work at home',
    advice: 'The page Addresses says what was found and what to do. The .local names keep working.',
  },
  ExposureBlocked: {
    state: 'cannot be reached from the internet',
    title: (name) => `Nobody reaches ${name} from the internet`,
    advice: 'It keeps working at home. The page Addresses says what stands in the way.',
  },
  ImportFailed: {
    state: 'could not move in',
    title: (name) => `${name} could not move in`,
    advice: 'The original keeps its data. Read the log of the app, and try again in the Store.',
  },
  EraseFailed: {
    state: 'could not be erased',
    title: (name) => `Erasing the disk for ${name} has failed`,
    advice: 'Hearth does not try again by itself. Look at the disk on the page Disks, and start again.',
  },
  FolderMissing: {
    state: 'waits for a shared folder',
    title: (name) => `Connect the disk with the files of ${name}`,
    advice: 'Connect the disk that holds the folder. Hearth notices it and continues.',
  },
  StepFailed: {
    state: 'had a problem',
    title: (name) => `A step of ${name} failed`,
    advice: 'Hearth tries again by itself. If it keeps failing, the exact message says what is in the way.',
  },
  StepHadNoEffect: {
    state: 'had a problem',
    title: (name) => `A step of ${name} had no effect`,
    advice: 'Hearth tries again by itself. If that does not help, restart the server.',
  },
  Stalled: { state: 'makes no progress', advice: 'Check the disks and the internet connection of the server.' },
  BackendUnavailable: {
    state: 'cannot be checked right now',
    title: (name) => `Hearth cannot check ${name} right now`,
    advice: 'Hearth changes nothing until it can check again. If this lasts, restart the server.',
  },
  ImagePullFailed: {
    state: 'could not be downloaded',
    advice:
      'Check the internet connection of the server, and the name of the download in the configuration. If it is private, sign in to its registry under Updates.',
  },
  ImageUnknown: { state: 'could not be downloaded', advice: 'Choose another version in its configuration.' },
  ImageGone: {
    state: 'needs an image that is gone',
    title: (name) => `The image of ${name} is no longer available`,
    advice: 'Install an available version, or change the image in its configuration. Its data is unchanged.',
  },
  ImageNotPresent: {
    state: 'is not on this server',
    title: (name) => `Load the image of ${name}`,
    advice: 'It is set to never download. Load its image onto the server, or allow the download.',
  },
  HealthCheckFailing: {
    state: 'does not answer',
    advice: 'It runs, but fails its own check. Its logs usually say why.',
  },
  HealthDeadlineExceeded: {
    state: 'takes too long to start',
    advice: 'Look at its logs. If it is only slow, give it more time in its configuration.',
  },
  JobFailed: {
    state: 'could not prepare itself',
    advice: 'Its logs say what went wrong. Correct that, then try again.',
  },
  Restarting: { state: 'stopped and is starting again', advice: 'If it happens again, its logs usually say why.' },
  CrashLoopBackOff: {
    state: 'keeps stopping by itself',
    advice: 'Its last lines usually say why. If it began after a change, put that back under Changes.',
  },
  OutOfMemory: {
    state: 'ran out of memory',
    title: (name) => `Give ${name} more memory`,
    advice: 'It needs more memory than it may use. Raise its limit.',
  },
  Drifted: {
    state: 'was changed outside Hearth',
    advice: 'Compare what is wanted with what was found. Hearth leaves it as it is until you decide.',
  },
  ConflictingWriters: {
    state: 'is changed by another program',
    title: (name) => `Another program keeps changing ${name}`,
    advice: 'Switch off other tools that manage apps on this server, such as automatic updaters.',
  },
  Paused: {
    state: 'waits for a pause to end',
    title: (name) => `Resume repairs of ${name}`,
    advice: 'Resume repairs, or wait for the pause to end.',
  },
  AgentUnavailable: {
    state: 'waits for the machine to answer',
    title: () => 'Hearth cannot make changes to the machine',
    advice: 'Apps keep running. This usually ends by itself within a minute. If it does not, restart the server.',
  },
  AgentRefused: {
    state: 'was not accepted by the machine',
    advice:
      'The machine keeps what it has. If you brought Hearth back from a backup, run “sudo hearth agent adopt” on the server.',
  },
  ApprovalRequired: {
    state: 'waits for approval',
    advice: 'It asks for far-reaching access to the server. An admin has to approve that first.',
  },
  NotManaged: {
    state: 'shares its name with something else',
    title: (name) => `Something else has the name of ${name}`,
    advice:
      'Hearth never touches what it did not create. Remove the other one from the server, or set this up under another name.',
  },
  DataMissing: {
    state: 'cannot find its data',
    title: (name) => `Connect the disk with the data of ${name}`,
    advice: 'Connect the disk, or bring the data back from a backup. Hearth does not start it with empty data.',
  },
  KeptDataFound: {
    state: 'is waiting for your decision',
    title: (name) => `Choose whether ${name} uses its earlier data`,
    advice:
      'A deleted app with this name left its data. Hearth does not start the new app until you use that data or start fresh.',
  },
  DataNotWritable: {
    state: 'cannot save its data',
    advice: 'Its data belongs to another account. Run the command in the exact message on the server.',
  },
  UnsafePath: {
    state: 'has a folder that leads elsewhere',
    title: (name) => `A folder of ${name} leads elsewhere`,
    advice: 'On the server, replace the link named in the exact message with a real folder.',
  },
  SandboxWeakened: {
    state: 'would get more access than it should',
    title: (name) => `${name} would get more access than it should`,
    advice: 'On the server, remove the setting of Docker that the exact message names, then try again.',
  },
  Interrupted: {
    state: 'was interrupted',
    title: (name) => `A step of ${name} was interrupted`,
    advice: 'Repeating this step may not be safe. Check what it has done so far, then try again.',
  },
  NameConflict: {
    state: 'needs another name',
    title: (name) => `Choose another name for ${name}`,
    advice: 'Something else has this name. Rename one of the two.',
  },
  PortUnavailable: {
    state: 'cannot use one of its ports',
    title: (name) => `Free or allow a port for ${name}`,
    advice: 'Choose another port, stop the program that uses it, or allow it in the firewall.',
  },
  SecretNotFound: {
    state: 'needs a password',
    title: (name) => `Set a password for ${name}`,
    advice: 'It cannot start until its password is set.',
  },
  BackupTargetUnavailable: {
    state: 'cannot be used for backups',
    title: (name) => `Hearth cannot back up to ${name}`,
    advice: 'Plug in the disk, or check the server, its password and its free space. Hearth tries again by itself.',
  },
  BackupKeyRequired: {
    state: 'needs the key of its backups',
    title: (name) => `Enter the key of the backups on ${name}`,
    advice: 'This place holds backups already. Enter their key, or choose an empty place.',
  },
  BackupKeyUnconfirmed: {
    state: 'has a key that you need to save',
    title: (name) => `Save the key of the backups on ${name}`,
    advice: 'If this server is lost, nobody can open the backups without it. Print it, or show that you still have it.',
  },
  BackupFailed: {
    state: 'has a failed backup',
    title: () => 'A backup or its test failed',
    advice: 'Backups names the cause and the last complete backup. Correct the cause, then back up again.',
  },
  BackupOverdue: {
    state: 'has no recent backup',
    title: (name) => `The backup to ${name} is overdue`,
    advice: 'Make a backup now, and check that the server is switched on at the planned time.',
  },
  BackupDamaged: {
    state: 'has damaged backups',
    title: (name) => `Backups on ${name} are damaged`,
    advice: 'Repair them under Backups, and check the disk. Until then, some files cannot be restored.',
  },
  BackupsVanished: {
    state: 'has lost backups',
    title: (name) => `Backups have vanished from ${name}`,
    advice: 'Hearth has not removed them. Find out who or what did, then accept it under Backups.',
  },
  BackupDatedInFuture: {
    state: 'has a backup with a future date',
    title: (name) => `A backup on ${name} is dated in the future`,
    advice: 'Check the server’s clock. If it is correct now, accept the date under Backups.',
  },
  FilesChanged: {
    state: 'has many changed files',
    title: (name) => `Most files of ${name} have changed or vanished`,
    advice: 'Check that your files still open. Hearth keeps the backup from before until you answer under Backups.',
  },
  RestoreNeedsDisk: {
    state: 'waits for a disk',
    title: () => 'The restore of your home needs a disk',
    advice: 'Plug the disk in, or say under Backups where its data should go.',
  },
  RestoreFailed: {
    state: 'could not be restored',
    title: () => 'A restore did not work',
    advice: 'Backups names the cause. Correct it and restore again, or dismiss this attempt.',
  },
  InvalidSpec: {
    state: 'has a mistake in its configuration',
    title: (name) => `Correct the configuration of ${name}`,
    advice: 'Correct the setting named in the exact message.',
  },
  DiskFull: {
    state: 'is running out of space',
    title: () => 'Make room on the disk',
    advice: 'The disk is nearly full. Delete files, or remove an app that you do not use together with its data.',
  },
  ObserveOnly: {
    state: 'waits for your approval',
    title: () => 'Hearth waits for your approval',
    advice:
      'Its records may be older than your apps, so it changes nothing. Run “hearth configuration status” on the server to compare and approve.',
  },
  DockerUnavailable: {
    state: 'cannot be checked right now',
    title: () => 'Docker, which runs your apps, does not answer',
    advice: 'If this lasts, restart the server, or run “systemctl start docker” on it.',
  },
  ProxyDown: {
    state: 'cannot be reached',
    title: () => 'Apps cannot be opened at their addresses',
    advice: 'The part of Hearth that answers there is not working. If this lasts, restart the server.',
  },
  NamesUnavailable: {
    state: 'cannot be found by name',
    title: () => 'Other devices cannot find apps by name',
    advice: 'Names that end in .local need the program Avahi. Install and start avahi-daemon on the server.',
  },
  SambaUnavailable: {
    state: 'cannot be opened from other devices',
    title: () => 'Folder sharing needs Samba',
    advice:
      'Your files are safe. Install samba and samba-vfs-modules on the server and start smbd. Hearth then continues.',
  },
  SambaNotAnswering: {
    state: 'cannot be opened from other devices',
    title: () => 'Samba, which shares your folders, does not answer',
    advice:
      'Your files are safe. The server may be very busy, and Hearth keeps trying. If this lasts, restart the server.',
  },
  ServerPaused: {
    state: 'is paused',
    title: () => 'All repairs are paused',
    advice: 'Apps keep running, but nothing is set up or repaired until the pause ends.',
  },
  DeliveryFailed: {
    state: 'gets no notifications',
    title: (name) => `Notifications to ${name} are not delivered`,
    advice: 'Hearth keeps trying, and sends what is still wrong when it gets through. Check its address and password.',
  },
  UpdateRolledBack: {
    state: 'could not be updated',
    title: (name) => `The update of ${name} did not work`,
    advice: 'Hearth put the earlier version and its data back. You can keep using the app.',
  },
  FilesLeftBehind: {
    state: 'has files in its former directory',
    title: (name) => `Files of ${name} were left in its former directory`,
    advice: 'Move the files into the folder, or change its path back. Dismiss this if you no longer need them.',
  },
  NewerDataFound: {
    state: 'may have newer data',
    title: (name) => `${name} may have newer data than its backup`,
    advice: 'The app runs on the backup. The data that was still on its disk is kept until you choose one of them.',
  },
  UpdateBlocked: {
    state: 'was not updated',
    advice: 'Hearth stopped the update before it changed any data. You can keep using the app.',
  },
  ReachUndecided: {
    state: 'answers everybody',
    title: () => 'Your home answers everybody who reaches it',
    advice: 'Hearth can refuse visitors from the internet. Choose that, unless you use it from outside without a VPN.',
  },
  PortsUnguarded: {
    state: 'may be open to everybody',
    title: () => 'Shared folders and ports may be open to everybody',
    advice: 'Hearth could not limit them to your home. Check that the program iptables works on this server.',
  },
  UpgradeFailed: {
    state: 'could not be updated',
    title: () => 'An update of Hearth did not work',
    advice: 'Hearth went back to the version that worked, and your apps keep running. Install another version.',
  },
  NamespacePaused: {
    state: 'is paused',
    title: (name) => `Repairs are paused for ${name}`,
    advice: 'Its apps keep running, but nothing is set up or repaired until the pause ends.',
  },
  MachineUnreachable: {
    state: 'is on a machine that does not answer',
    advice:
      'Check the machine’s power and network. Its apps may still run, so Hearth does not start them elsewhere by itself.',
  },
  ApprovalOnMachine: {
    state: 'waits for an approval',
    advice: 'This can be approved only at that machine itself, not with a password here.',
  },
  MoveFailed: {
    state: 'could not move to another machine',
    advice: 'It stays where it was, with its data. Try again or keep it there, on the page Machines.',
  },
  CopyLeftBehind: {
    state: 'has left data on its former machine',
    advice: 'That machine is back, and the app no longer runs there. Keep or delete the old data on the page Machines.',
  },
  NetworkUnconfirmed: {
    state: 'waits for your confirmation',
    title: () => 'Confirm the new address of the server',
    advice: 'Open the page Settings at the new address and keep it, or else the old address returns.',
  },
  NetworkReverted: {
    state: 'was undone',
    title: () => 'The server has its old address again',
    advice:
      'The new address did not work or was not confirmed in time. Try again or dismiss this on the page Settings.',
  },
};
