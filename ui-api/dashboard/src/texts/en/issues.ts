interface FixWords {
  /** `value` is a size or the name of a password. */
  title: (value: string) => string;
  /** What happens then. */
  effect: (value: string) => string;
}

export const issues = {
  titled: (name: string, state: string) => `${name} ${state}`,
  others: (count: number) => `${count} more`,
  affects: (names: string) => `It affects ${names}.`,
  help: { title: 'Get help', effect: 'Stuck? Send one file to somebody who can help.' },
  began: 'Began:',
  exact: 'The exact message',
  detail: 'Technical detail',
  crashed: (times: string) => `It has stopped ${times} times.`,
  missingSecrets: (names: string) => `It needs ${names} to start.`,
  unknownImage: (image: string) => `The version ${image} does not exist.`,
  missingDevice: (path: string) =>
    `It waits for ${path.startsWith('/dev/dri') ? 'a graphics chip' : `the device ${path}`}. Plug that in, or remove it in the app’s configuration.`,
  tooLittleMemory: (size: string) => `${size} was not enough.`,
  pausedUntil: (time: string) => `The pause ends on ${time}.`,
  nextTry: (time: string) => `Hearth tries again by itself at ${time}.`,
  secretLabel: (name: string) => `Password “${name}”`,
  makeSecret: 'Make a safe one for me',
  solved: (title: string) => `Solved: ${title}`,
  finished: (title: string) => `Finished: ${title}`,
  snooze: { week: 'Snooze for a week', forever: 'Ignore until it gets worse', wake: 'Show it again' },
  snoozedUntil: (time: string) => `Snoozed until ${time}.`,
  ignored: 'Ignored until it gets worse.',
  snoozeFailed: 'That was not saved',
  blocks: (requests: string) => `Until it is solved, this is refused there: ${requests}.`,
  blocked: { Apps: 'installing and updating apps', Writes: 'new folders', Users: 'adding people' },
  /** What a person can do, by the name of the check that has found the issue. */
  checks: {
    'new-version': 'Read what is new under Updates in the settings, and install it there.',
    'own-update': 'Try again under Updates in the settings, or wait for the next version.',
    'security-updates': 'Install them under Updates in the settings, or let Hearth do that at night.',
    'update-source': 'Check the internet connection, and look for updates in the settings.',
    restart: 'Restart it in the settings when nobody needs it.',
    'data-disk': 'Delete files there that nobody needs, or move them to a larger disk.',
    'disk-forecast': 'See under Usage which app writes so much, or get a larger disk.',
    'recycle-bin': 'Free some space on that disk. If you still need one of the files, restore it from a backup.',
    drive: 'Make sure that everything is backed up, then replace the disk.',
    pool: 'Make sure that everything is backed up, then connect or replace the missing disk.',
    memory: 'See under Usage which apps need the most, and stop one.',
  } as Record<string, string>,
  approval: {
    button: 'Approve',
    why: 'This affects your whole server, so Hearth makes sure that it is you who allows it.',
    password: 'Admin password',
    hint: 'Your own password, if you set up this server. Otherwise ask the person who did.',
    failed: 'It was not approved',
  },
  fixes: {
    Approve: { title: () => 'Approve', effect: () => 'See what it asks for, and allow it with your password.' },
    AnswerAtHome: { title: () => 'Only at home', effect: () => 'Visitors from the internet are refused, you too.' },
    AnswerEverybody: { title: () => 'Keep it open', effect: () => 'Nothing changes, and Hearth stops asking.' },
    Retry: { title: () => 'Try again', effect: () => 'Hearth tries the failed step once more, now.' },
    RetryUpdate: { title: () => 'Try again', effect: () => 'Hearth copies the data first, and goes back if it fails.' },
    MigrateDatabase: {
      title: () => 'Convert the database',
      effect: () => 'Hearth copies the data, converts it for the new version, and goes back if that fails.',
    },
    InstallAvailable: {
      title: () => 'Install available version',
      effect: () => 'Hearth copies the data first, and rolls back if the update fails.',
    },
    UseFoundData: {
      title: () => 'Use data from the disk',
      effect: () =>
        'The restored data is kept for 7 days. If you updated the app after its last backup, update it again first.',
    },
    KeepRestoredData: {
      title: () => 'Keep restored data',
      effect: () => 'The data from the disk is deleted in 7 days.',
    },
    Dismiss: { title: () => 'Dismiss', effect: () => 'The files stay where they are, without a backup.' },
    UseKeptData: {
      title: () => 'Use this data',
      effect: (date) => `The app continues with the data of the app that was installed on ${date}.`,
    },
    StartFresh: {
      title: () => 'Start fresh',
      effect: () => 'The app starts empty. The earlier data stays on the disk, but is not backed up.',
    },
    SkipVersion: {
      title: () => 'Skip this version',
      effect: () => 'The app stays as it is until a newer one appears.',
    },
    SetSecret: { title: () => 'Set it', effect: (name) => `Enter ${name}, or let Hearth make a safe one.` },
    MoreMemory: { title: (size) => `Give it ${size}`, effect: () => 'The app restarts once and keeps its data.' },
    PutBack: { title: () => 'Put it back', effect: () => 'Hearth undoes what was changed outside.' },
    Keep: { title: () => 'Keep the change', effect: () => 'Hearth treats the change as yours from now on.' },
    Resume: { title: () => 'Resume repairs', effect: () => 'Hearth catches up on everything that waited.' },
    ReadLogs: { title: () => 'Read the logs', effect: () => 'See what the app itself has written.' },
    Configure: {
      title: () => 'Change it',
      effect: () => 'Its configuration shows what a change does before you save.',
    },
  } as Record<string, FixWords>,
};
