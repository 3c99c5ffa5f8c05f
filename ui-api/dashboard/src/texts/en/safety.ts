const count = (value: number) => value.toLocaleString('en-GB');

/** Whether data would come back, on every page that says so. */
export const safety = {
  unknown: 'Hearth does not know right now whether your data is backed up.',
  itemUnknown: 'Backup not known right now',
  /** About the whole home, or one place for backups. */
  sentences: {
    Safe: 'Everything is backed up.',
    UnknownHardware: 'Hearth cannot tell whether the backup is on another disk.',
    Overdue: 'A backup is overdue.',
    Changed: 'Unusually many files have changed or vanished.',
    Pending: 'Not everything has its first backup yet.',
    SameHardware: 'Data and its backup are on the same disk.',
    TestFailed: 'A backup could not be restored in a test.',
    Unusable: 'A place for backups does not work.',
    Missing: 'A backup is missing.',
    Damaged: 'A backup is damaged.',
    NoBackup: 'Not everything is backed up.',
  },
  /** About one app or folder. */
  ratings: {
    Safe: 'Backed up',
    UnknownHardware: 'Backup perhaps on the same disk',
    Overdue: 'Backup overdue',
    Changed: 'Most files changed or vanished',
    Pending: 'Waiting for the first backup',
    SameHardware: 'Backup on the same disk',
    TestFailed: 'Restore test failed',
    Unusable: 'Place for backups does not work',
    Missing: 'Backup missing',
    Damaged: 'Backup damaged',
    NoBackup: 'Not backed up',
    Excluded: 'Left out of the backups',
  },
  backedUp: (ago: string) => `Backed up ${ago}`,
  pair: (label: string, value: string) => `${label}: ${value}`,
  listTitle: 'What would come back',
  dataOn: (drives: string) => `Data on: ${drives}`,
  onNas: {
    notRequested: 'These files were on the NAS already. Hearth backs them up only if you ask.',
    requested: 'These files were on the NAS already, and you have asked for their backup.',
    include: 'Back it up too',
    leaveOut: 'Leave it out',
  },
  noDrive: 'Its disk is not found',
  drive: 'Disk',
  unplugged: 'Not plugged in. Plug it in before the next backup.',
  size: 'Size',
  /** Labels by hardware class. Other hardware is shown with its own name. */
  hardware: {
    Unknown: (name: string) => `Unknown disk (${name})`,
    Virtual: (name: string) => `Virtual disk (${name})`,
  } as Record<string, (name: string) => string>,
  see: 'See what is backed up, and where.',
  /** By the name of the check that has found the issue. */
  checks: {
    'backup-drive': {
      title: 'Data and its only backup are on the same disk',
      advice: 'If that disk fails, both are lost. Move the data, or add a place for backups on another disk.',
    },
    'backup-hardware': {
      title: 'Hearth cannot tell whether the backup is on another disk',
      advice: 'Check that yourself, or add a USB disk or another computer as a place for backups.',
    },
    'backup-missing': {
      title: 'A backup is missing',
      advice: 'Connect the disk that holds the backups. If it is lost, add another place for backups.',
    },
    'backup-overdue': {
      title: 'A backup is overdue',
      advice: 'Plug in the disk for backups if it is away, and make a backup now.',
    },
  } as Record<string, { title: string; advice: string }>,
  disks: {
    choose: 'Choose a disk',
    withBackups: (disk: string) => `${disk} (holds backups)`,
    holds: (places: string) => `This disk holds your backups: ${places}`,
    partHint: 'This disk holds backups. They do not protect the files that end up on it.',
    warning: 'The only backup of this data would be on the same disk',
    warningHint:
      'If that disk fails, you lose the data and its backup together. Choose another disk, or first add a place for backups on another disk.',
    unknown: 'Hearth does not know right now which disks hold backups.',
    moveAnyway: 'Move it anyway',
  },
  findings: {
    unusable: (place: string) => `The backups on ${place} cannot be opened`,
    unusableHint: 'None of them counts until they open again.',
    damagedFiles: 'These files cannot be restored from some backups:',
    allDamaged: 'Hearth cannot tell which files it affects, so no backup there counts.',
    repair: 'Repair',
    repairHint: 'A repair removes the damaged parts, and backs up the files again that you still have.',
    cannotRepair: 'This place refuses deletions, so Hearth cannot repair it. Add another place.',
    vanishedHint: 'Hearth has not removed them. Find out who or what did, before you accept it.',
    futureDated: (date: string) =>
      `It is dated ${date}. The clock is behind now, or was ahead then. Check the clock, and accept this if it is correct now.`,
    accept: 'Accept',
    changed: (files: number, before: number) => `${count(files)} of ${count(before)} files have changed or vanished.`,
    keptHint: 'Check that your files still open. Hearth keeps the backup from before until you answer.',
    look: 'Look at the kept backup',
    restore: 'Restore the kept backup',
    intended: 'This was intended',
    expected: 'This happens here all the time',
  },
  settings: {
    limit: 'Upload limit in Mbit/s',
    limitHint: 'Leave it empty for no limit. A limit keeps your internet usable during a backup.',
    expected: 'Where most files change all the time',
    expectedHint: 'Hearth warns when most files change or vanish at once, except in those that you tick here.',
  },
};
