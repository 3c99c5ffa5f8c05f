const count = (value: number) => value.toLocaleString('en-GB');

/** Whether data would come back, on every page that says so. */
export const safety = {
  unknown: 'Backup status is currently unavailable.',
  itemUnknown: 'Backup status unknown',
  /** About the whole home, or one place for backups. */
  sentences: {
    Safe: 'Everything is backed up.',
    OutsideVolumes: 'Some app data is outside its volumes and isn’t backed up.',
    UnknownHardware: 'Hearth can’t verify that the backup is on a separate disk.',
    Overdue: 'A backup is overdue.',
    Changed: 'An unusual number of files have changed or disappeared.',
    Pending: 'Some items are waiting for their first backup.',
    Undecided: 'A NAS folder isn’t backed up.',
    SameHardware: 'Some data is on the same disk as its backup.',
    TestFailed: 'A restore test failed.',
    Unusable: 'A backup target isn’t working.',
    Disconnected: 'A backup disk isn’t connected.',
    Missing: 'A backup is missing.',
    Damaged: 'A backup is damaged.',
    NoBackup: 'Not everything is backed up.',
  },
  /** About one app or folder. */
  ratings: {
    Safe: 'Backed up',
    OutsideVolumes: 'Some data isn’t backed up',
    UnknownHardware: 'Backup may be on the same disk',
    Overdue: 'Backup overdue',
    Changed: 'Many files changed or missing',
    Pending: 'Waiting for the first backup',
    Undecided: 'Not backed up, decision needed',
    SameHardware: 'Backup on the same disk',
    TestFailed: 'Restore test failed',
    Unusable: 'Backup target not working',
    Disconnected: 'Backup disk not connected',
    Missing: 'Backup missing',
    Damaged: 'Backup damaged',
    NoBackup: 'Not backed up',
    Excluded: 'Excluded from backups',
  },
  backedUp: (ago: string) => `Backed up ${ago}`,
  pair: (label: string, value: string) => `${label}: ${value}`,
  listTitle: 'Backup contents',
  dataOn: (drives: string) => `Original data is on: ${drives}`,
  onNas: {
    question: 'Back up this NAS folder?',
    undecided:
      'Apps or users can save files to this folder on the NAS, and Hearth doesn’t back it up. Including it also backs up its existing files, so make sure that your backup target has enough space. Exclude it if the NAS has its own backups.',
    later: 'Decide later',
    notRequested: 'These files were already on the NAS. They aren’t backed up unless you include them.',
    requested: 'These files were already on the NAS, and you included them in backups.',
    include: 'Include in backups',
    leaveOut: 'Exclude',
  },
  noDrive: 'Disk not found',
  drive: 'Disk',
  unplugged: 'Not connected. Connect the disk before the next backup.',
  size: 'Size',
  /** Labels by hardware class. Other hardware is shown with its own name. */
  hardware: {
    Unknown: (name: string) => `Unknown disk (${name})`,
    Virtual: (name: string) => `Virtual disk (${name})`,
  } as Record<string, (name: string) => string>,
  see: 'See what is backed up and where.',
  /** By the name of the check that has found the issue. */
  checks: {
    'backup-drive': {
      title: 'Data and its only backup are on the same disk',
      advice: 'If that disk fails, you lose both. Move the data, or add a backup target on another disk.',
    },
    'backup-undecided': {
      title: 'A NAS folder isn’t backed up',
      advice: 'Apps or users can save files there. On the Backups page, include the folder in backups or exclude it.',
    },
    'backup-hardware': {
      title: 'Can’t verify that the backup is on a separate disk',
      advice: 'Check this yourself, or add a USB disk or another computer as a backup target.',
    },
    'outside-volumes': {
      title: 'An app stores data outside its volumes',
      advice:
        'Backups don’t include these files. Open the app’s page to see where they are and to add a data directory.',
    },
    'backup-disconnected': {
      advice: 'Connect the backup disk. If the disk is lost, add another backup target.',
    },
    'backup-missing': {
      title: 'A backup is missing',
      advice: 'Connect the backup disk. If the disk is lost, add another backup target.',
    },
    'backup-overdue': {
      title: 'A backup is overdue',
      advice: 'Connect the backup disk if it’s unplugged, then run a backup.',
    },
  } as Record<string, { title?: string; advice: string }>,
  disks: {
    choose: 'Choose a disk',
    withBackups: (disk: string) => `${disk} (contains backups)`,
    holds: (places: string) => `This disk contains your backups: ${places}`,
    partHint: 'This disk contains backups. They won’t protect files stored on the same disk.',
    warning: 'The only backup of this data would be on the same disk',
    warningHint:
      'If that disk fails, you lose both the data and its backup. Choose another disk, or add a backup target on another disk first.',
    unknown: 'Hearth can’t currently determine which disks contain backups.',
    moveAnyway: 'Move anyway',
  },
  findings: {
    unusable: (place: string) => `Can’t open the backups on ${place}`,
    unusableHint: 'These backups don’t protect your data until they can be opened again.',
    damagedFiles: 'These files cannot be restored from some backups:',
    allDamaged:
      'Hearth can’t determine which files are affected, so all backups on this target are treated as damaged.',
    repair: 'Repair',
    repairHint: 'Repairing removes the damaged data and makes a new backup of the files that you still have.',
    cannotRepair: 'This target is append-only, so Hearth can’t repair it. Add another backup target.',
    vanishedHint: 'Hearth didn’t delete these backups. Find out who or what did before you accept this.',
    futureDated: (date: string) =>
      `The backup is dated ${date}. Either the system clock is behind now, or it was ahead at the time. Check the clock, and choose Accept if it is correct.`,
    accept: 'Accept',
    changed: (files: number, before: number) =>
      `${count(files)} of ${count(before)} files have changed or disappeared.`,
    keptHint:
      'Check that your files still open. Hearth retains the last backup from before the change until you respond.',
    look: 'Browse retained backup',
    restore: 'Restore retained backup',
    intended: 'Mark as intentional',
    expected: 'Don’t warn again for this item',
  },
  settings: {
    limit: 'Upload speed limit (Mbit/s)',
    limitHint: 'Leave blank for no limit. A limit keeps your internet connection usable during backups.',
    expected: 'Mass change warnings',
    expectedHint:
      'Hearth warns you when many files in an app or folder change or disappear at once. Select the items that should not trigger this warning.',
  },
};
