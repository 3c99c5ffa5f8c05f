/** Checking and repairing the file system of a disk. */
export const diskCheck = {
  button: 'Check and repair',
  follow: 'Show the check',
  title: (name: string) => `Check the disk ${name}`,
  last: 'Last check',
  stops: 'The apps and shares that use this disk stop until the check has ended. On a large disk that can take hours.',
  backUpFirst: 'A repair can lose damaged files. Make a backup first if the disk can still be read.',
  continues: 'The check continues if you close this.',
  cancel: 'Do not check it',
  again: 'Try again without that',
  tickFirst: 'Tick the box first, or close this.',
  returns: 'Its apps and shares start again by themselves.',
  done: 'Done',
  manual: 'What to do next',
  approve: 'Approve checking a disk',
  drive: {
    advice:
      'A repair reads and writes a lot, which a failing drive may not survive. Back up or move its data first, and replace the drive.',
    consent: 'I have copied what I could',
    button: 'Check it anyway',
  },
  journal: {
    advice:
      'The journal holds the last changes before the disk stopped. Without it, those are lost, and more files may be damaged. If the disk has your only copy, have it copied as a whole first.',
    consent: 'I accept that the latest changes are lost',
    button: 'Discard the journal and repair',
  },
};
