interface FixWords {
  /** `value` is a size or the name of a password. */
  title: (value: string) => string;
  /** What happens then. */
  effect: (value: string) => string;
}

export const issues = {
  titled: (name: string, state: string) => `${name} ${state}`,
  others: (count: number) => `${count} more`,
  affects: (names: string) => `Affects ${names}.`,
  help: {
    title: 'Get help',
    effect: 'Stuck? Create a report to post in a forum, or a support bundle for someone you trust.',
  },
  began: 'Started:',
  exact: 'Full message',
  detail: 'Technical details',
  crashed: (times: string) => `It has crashed ${times} times.`,
  missingSecrets: (names: string) => `It needs ${names} to start.`,
  unknownImage: (image: string) => `The image ${image} doesn’t exist.`,
  missingDevice: (path: string) =>
    `The app is waiting for ${path.startsWith('/dev/dri') ? 'a GPU' : `the device ${path}`}. Connect it, or remove it from the app’s configuration.`,
  tooLittleMemory: (size: string) => `The ${size} memory limit wasn’t enough.`,
  pausedUntil: (time: string) => `Paused until ${time}.`,
  nextTry: (time: string) => `Next automatic retry at ${time}.`,
  secretLabel: (name: string) => `Password “${name}”`,
  makeSecret: 'Generate password',
  solved: (title: string) => `Resolved: ${title}`,
  finished: (title: string) => `Finished: ${title}`,
  snooze: { week: 'Snooze for a week', forever: 'Ignore until it gets worse', wake: 'Unsnooze' },
  snoozedUntil: (time: string) => `Snoozed until ${time}.`,
  ignored: 'Ignored until it gets worse.',
  snoozeFailed: 'Couldn’t save the change',
  blocks: (requests: string) => `Blocked until this is resolved: ${requests}.`,
  blocked: { Apps: 'installing and updating apps', Writes: 'creating folders', Users: 'adding users' },
  /** What a user can do, by the name of the check that has found the issue. */
  checks: {
    'app-schedule':
      'Open the app’s Schedules tab and read the log of the last run. Fix the cause, then choose Run now.',
    'app-update':
      'Open the app’s Updates tab. If an update keeps missing its update window, move the window to a time when the server is on.',
    pruning: 'Fix the cause, then start a backup. If the target refuses deletions, mark it as append-only.',
    'restore-test': 'Keep the server on and the backup target connected until a restore test has finished.',
    scrub: 'Keep the server on until the scrub has finished.',
    'system-update':
      'Install the updates now, or move the update window to a time when the server is on and no backup is running.',
    'update-check': 'Check for updates under Settings > Updates.',
    'new-version': 'Read the release notes and install the update under Settings > Updates.',
    'own-update': 'Try again under Settings > Updates, or wait for the next version.',
    'docker-update': 'Install it under Settings > Updates when no one is using the apps.',
    'snap-docker': 'Back up the containers and volumes of the Docker snap, and remove the snap.',
    'security-updates': 'Install them under Settings > Updates, or let Hearth install them overnight.',
    'update-source': 'Check the internet connection, then check for updates in Settings.',
    restart: 'Restart the server from Settings when no one is using it.',
    'data-disk': 'Delete files you no longer need from this disk, or move them to a larger disk.',
    'disk-forecast': 'Check Usage to see which app is writing the most data, or get a larger disk.',
    'smb-block':
      'If you know the device, update its saved password and unblock it under Shared folders. Otherwise, remove it from your network.',
    'recycle-bin': 'Free up space on the disk. If you still need any of the files, restore them from a backup.',
    drive: 'Make sure everything is backed up, then replace the disk.',
    pool: 'Make sure everything is backed up, then reconnect or replace the missing disk.',
    memory: 'Check Usage to see which apps use the most memory, and stop one of them.',
  } as Record<string, string>,
  approval: {
    button: 'Approve',
    why: 'This affects the whole server, so you need to confirm your identity.',
    password: 'Approval password',
    hint: 'If you set up this server, this is your own password. Otherwise, ask the person who did.',
    failed: 'Approval failed',
  },
  fixes: {
    Approve: { title: () => 'Approve', effect: () => 'Review the request and approve it with the approval password.' },
    Mount: { title: () => 'Mount', effect: () => 'Its apps and folders become available again.' },
    AllowLan: { title: () => 'Allow', effect: () => 'Access allowed' },
    BlockLan: { title: () => 'Block', effect: () => 'Access blocked' },
    AnswerAtHome: {
      title: () => 'Restrict to local network',
      effect: () => 'Blocks connections from the internet, including your own.',
    },
    DeclareProxy: {
      title: (address: string) => `Trust ${address}`,
      effect: () =>
        'Only if you run this proxy. Hearth will believe the client IP addresses that it reports, and the device itself will no longer count as local.',
    },
    AnswerEverybody: {
      title: () => 'Keep open to the internet',
      effect: () => 'Nothing changes, and this warning won’t appear again.',
    },
    Retry: { title: () => 'Retry', effect: () => 'Runs the failed operation again now.' },
    RetryUpdate: {
      title: () => 'Retry',
      effect: () => 'Hearth copies the app’s data first and rolls back if the update fails.',
    },
    MigrateDatabase: {
      title: () => 'Migrate database',
      effect: () => 'Hearth copies the data, migrates it to the new version, and rolls back if that fails.',
    },
    InstallAvailable: {
      title: () => 'Install available version',
      effect: () => 'Hearth copies the app’s data first and rolls back if the update fails.',
    },
    UseFoundData: {
      title: () => 'Use data from the disk',
      effect: () =>
        'The data from the backup is kept until you discard it. If you updated the app after its last backup, repeat that update before you continue.',
    },
    KeepRestoredData: {
      title: () => 'Keep restored data',
      effect: () => 'The data from the disk is deleted in 7 days.',
    },
    Dismiss: { title: () => 'Dismiss', effect: () => 'The files stay where they are and aren’t backed up.' },
    ReviewSnapshots: {
      title: () => 'Review snapshots',
      effect: () => 'Return to the replaced data, or discard it.',
    },
    KeepFiles: {
      title: () => 'Keep',
      effect: () => 'The files are kept, and you won’t be reminded again.',
    },
    KeepSnapshot: {
      title: () => 'Keep',
      effect: () => 'The snapshot is kept, and you won’t be reminded again.',
    },
    DismissUnlistedFiles: {
      title: () => 'Dismiss',
      effect: () => 'The files stay where they are.',
    },
    UseKeptData: {
      title: () => 'Use this data',
      effect: (date) => `The app takes over the data of the previous app, which was installed on ${date}.`,
    },
    StartFresh: {
      title: () => 'Start fresh',
      effect: () => 'The app starts with no data. The previous data stays on the disk but isn’t backed up.',
    },
    AcceptDataChange: {
      title: () => 'Apply anyway',
      effect: () => 'The app may start without some of its data. That data stays on the disk.',
    },
    ReviewRollback: {
      title: () => 'Review rollback',
      effect: () => 'Shows the rollback that restores the configured version with its data.',
    },
    UpdateNow: {
      title: () => 'Update now',
      effect: () => 'Installs the waiting updates, with the same restarts as during the update window.',
    },
    InstallOvernight: { title: () => 'Install overnight', effect: () => 'Hearth doesn’t reboot by itself.' },
    InstallManually: {
      title: () => 'Install manually',
      effect: () => 'You’re notified when an update has waited for a week.',
    },
    MoveWindow: { title: () => 'Change update window', effect: () => 'Choose a time when the server is on.' },
    SkipVersion: {
      title: () => 'Skip this version',
      effect: () => 'The app stays on its current version until a newer one is released.',
    },
    SetSecret: {
      title: () => 'Set password',
      effect: (name) => `Enter ${name}, or let Hearth generate a secure password.`,
    },
    CreateSubfolder: {
      title: (name) => `Create empty folder ${name}`,
      effect: () =>
        'The app starts again without the files that were there. If the folder was deleted by mistake, restore it from the recycle bin or a backup instead.',
    },
    UsePort: { title: (port) => `Use port ${port}`, effect: (port) => `The app listens on ${port}. Use that port?` },
    MoreMemory: { title: (size) => `Increase to ${size}`, effect: () => 'The app restarts once and keeps its data.' },
    PutBack: { title: () => 'Revert', effect: () => 'Undoes the change that was made outside Hearth.' },
    Keep: { title: () => 'Keep change', effect: () => 'The change becomes part of the desired state.' },
    Resume: { title: () => 'Resume auto-repair', effect: () => 'Hearth applies all pending changes.' },
    ReadLogs: { title: () => 'View logs', effect: () => 'Check the app’s log output for errors.' },
    Configure: {
      title: () => 'Edit configuration',
      effect: () => 'You can preview the effect of a change before you save it.',
    },
  } as Record<string, FixWords>,
};
