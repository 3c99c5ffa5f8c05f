const number = (count: number) => count.toLocaleString('en-GB');

export const restores = {
  thisServer: (name: string) => `this server (${name})`,
  otherServer: (name: string) => `another server (${name})`,
  from: (time: string, maker: string) => `From the backup of ${time}, made by ${maker}`,
  passedOver: (count: number, cause: string) =>
    `${count === 1 ? 'A newer backup is' : `${number(count)} newer backups are`} passed over: ${cause}`,
  causes: {
    Empty: 'empty',
    OtherInstallation: 'made by a different server',
    OtherObject: 'of another app or folder with this name',
    AfterMassChange: 'made after most files had changed or vanished',
    Damaged: 'damaged',
    FutureDated: 'dated in the future; check the clock',
    Incomplete: 'many files are missing',
  },
  changes: (added: number, changed: number, removed: number) =>
    `${number(added)} new, ${number(changed)} changed, ${number(removed)} removed`,
  flaws: { isDamaged: 'Damaged', isIncomplete: 'Incomplete', isFutureDated: 'Dated in the future; check the clock', isHeld: 'Kept: the last one before most files changed' },
  recommended: 'Recommended',
  diskAbsent: (disk: string, items: string) =>
    `The disk ${disk} is not plugged in. It is needed for ${items}. Plug it in, or say that it is lost.`,
  diskUnapproved: (disk: string, items: string) => `Approve the disk ${disk}. The restore then goes on with ${items}.`,
  diskNotReady: (disk: string, items: string) =>
    `The disk ${disk} is not ready, and may need its key. The restore then goes on with ${items}.`,
  waitsForFolder: (items: string) => `The restore goes on with ${items} once the folders are ready.`,
  waiting: 'The rest waits for a disk or a folder.',
  seeHome: 'Home shows what they need.',
  seeDisks: 'See the disks',
  lost: {
    open: 'The disk is lost',
    title: (disk: string) => `Where should the data of ${disk} go?`,
    effect: (items: string) => `Hearth forgets this disk, and restores ${items} in the new place.`,
    place: 'New place',
    hint: 'To use a new disk, first add it under Disks. Apps go to the server’s own disk if you choose a NAS.',
    otherParts: 'The other parts of the combined disk',
    confirm: 'Restore it there',
  },
  awaiting: {
    title: (name: string) => `${name} still waits for its files`,
    text: 'It is not backed up until it has them, so that no empty backup hides the good one.',
    restore: 'Choose a backup',
    giveUp: 'Do without the files',
    question: (name: string) => `Keep ${name} as it is?`,
    effect: 'It is backed up again from now on. The backups with its former files may then expire.',
  },
};
