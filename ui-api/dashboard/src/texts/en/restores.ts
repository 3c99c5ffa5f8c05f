const number = (count: number) => count.toLocaleString('en-GB');

export const restores = {
  thisServer: (name: string) => `this server (${name})`,
  otherServer: (name: string) => `another server (${name})`,
  from: (time: string, maker: string) => `From the ${time} backup, created by ${maker}`,
  passedOver: (count: number, cause: string) =>
    `${count === 1 ? '1 newer backup is' : `${number(count)} newer backups are`} skipped: ${cause}`,
  causes: {
    Empty: 'empty',
    OtherInstallation: 'created by a different server',
    OtherObject: 'from a different app or folder with the same name',
    AfterMassChange: 'created after many files had changed or disappeared',
    Damaged: 'damaged',
    FutureDated: 'dated in the future; check the system clock',
    Incomplete: 'many files are missing',
  },
  changes: (added: number, changed: number, removed: number) =>
    `${number(added)} new, ${number(changed)} changed, ${number(removed)} removed`,
  keptFiles: {
    size: (count: number, size: string) =>
      `${count === 1 ? '1 replaced file takes' : `${count} replaced files take`} ${size}.`,
    keep: 'Keep files',
    discard: 'Discard replaced files',
    discarding: 'Discarding the replaced files…',
    title: 'Discard the replaced files?',
    effect:
      'This permanently deletes the files that this restore kept with “before-restore” in their names. They may be the only copy of changes made after the backup. Files that were edited or renamed after the restore aren’t deleted.',
  },
  flaws: {
    isDamaged: 'Damaged',
    isIncomplete: 'Incomplete',
    isFutureDated: 'Dated in the future; check the system clock',
    isHeld: 'Kept because many files changed after this backup',
  },
  recommended: 'Recommended',
  diskAbsent: (disk: string, items: string) =>
    `Disk ${disk} is needed to restore ${items}, but isn’t connected. Connect the disk, or mark it as lost.`,
  diskUnapproved: (disk: string, items: string) => `Approve disk ${disk} to continue restoring ${items}.`,
  diskNotReady: (disk: string, items: string) =>
    `Disk ${disk} isn’t ready and may need to be unlocked. The restore will then continue with ${items}.`,
  waitsForFolder: (items: string) => `The restore will continue with ${items} once the folders are ready.`,
  waiting: 'The remaining items are waiting for a disk or folder.',
  seeHome: 'See Home for details.',
  seeDisks: 'View disks',
  checklist: {
    title: 'Restore checklist',
    lead: 'This server was restored from a backup. Each task disappears once it is done.',
    empty: 'No restore tasks remaining.',
    restored: 'This server was restored from a backup.',
    left: (count: number) => `${count === 1 ? '1 item needs' : `${number(count)} items need`} your attention.`,
    onlyNotes: 'See what has changed.',
    open: 'Open checklist',
    tasks: 'To do',
    view: 'View',
    devices: 'Disabled VPN devices',
    links: 'Disabled share links',
    disabled: 'Disabled after a restore',
    disabledHint: 'Some may have been revoked after the backup. Re-enable only those that should still have access.',
    owned: (name: string, owner: string) => `${name} (${owner})`,
    lastSeen: (date: string) => `Last connected ${date}`,
    expires: (date: string) => `Expires ${date}`,
    onlyOwner: (owner: string) => `Only ${owner} can re-enable this link`,
    selectFirst: 'Select at least one entry.',
    notAllowed: 'You don’t have permission to re-enable some of the selected items.',
    enable: 'Re-enable',
    enableEffect: 'These will be re-enabled:',
    remove: 'Delete',
    removeEffect: 'These will be deleted:',
    notes: 'Good to know',
    dismiss: 'Dismiss checklist',
    dismissEffect:
      'The checklist’s tasks and notes will be hidden. Open issues stay on Home, and disabled devices and links stay listed here.',
  },
  lost: {
    open: 'Mark disk as lost',
    title: (disk: string) => `Choose a new location for the data on ${disk}`,
    effect: (items: string) =>
      `Hearth removes this disk from its configuration and restores ${items} to the new location.`,
    place: 'New location',
    hint: 'To use a new disk, add it under Disks first. If you choose a NAS, apps are restored to the system disk.',
    otherParts: 'Remaining disks in the storage pool',
    confirm: 'Restore to this location',
  },
  awaiting: {
    title: (name: string) => `${name} is waiting for its files to be restored`,
    text: 'Its backups are paused until then, so that an empty backup doesn’t supersede the good one.',
    restore: 'Choose a backup',
    giveUp: 'Skip restore',
    question: (name: string) => `Keep ${name} without restoring its files?`,
    effect:
      'Apps that use these files will start without them. Backups will resume. Older backups that contain the original files may then expire.',
  },
};
