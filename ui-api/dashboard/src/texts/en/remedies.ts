/** Texts for the places that advice links to, and for the fixes that they offer. */
export const remedies = {
  places: {
    changes: 'Compare recent changes to the app and its files, and revert them.',
    registry: 'Sign in to the registry if the image is private.',
    startup: 'Give the app more time to start.',
    updateLogs: 'See what the new version logged before it was rolled back.',
    waitingUpdate: 'Review and install the waiting update.',
    usage: 'See which apps use the most resources.',
    store: 'Start the import again.',
    notifications: 'Edit the channel and send a test notification.',
    restart: 'Restart the server if the problem persists.',
  },
  port: {
    one: (ports: string) => `The app listens on ${ports}. Use that port?`,
    several: (ports: string) => `The app listens on ports ${ports}. Which one should Hearth use?`,
  },
  fileEdit: {
    edited: (file: string) => `edited ${file}`,
    created: (file: string) => `created ${file}`,
    uploaded: (file: string) => `uploaded ${file}`,
    deleted: (file: string) => `deleted ${file}`,
    moved: (file: string, target: string) => `moved ${file} to ${target}`,
    what: 'The file',
    compared: 'Previous version compared with the current file:',
    older: 'Hearth keeps only the version from before a file’s most recent edit.',
    noPrevious: 'There is no previous version of this file.',
    same: 'The file already matches its previous version.',
    open: 'Open in editor',
    revert: 'Revert',
    title: (file: string) => `Revert ${file}?`,
    text: 'These changes will be made to the file. You can undo them afterward under Changes.',
    andRestart: 'Revert and restart',
    failed: 'Couldn’t revert the file',
  },
  updateLogs: {
    view: 'View update logs',
    title: 'Logs of the failed update',
    hint: 'The last lines that each service logged before the rollback. They’re kept until the next update.',
  },
  approvalPassword: {
    own: 'Resetting your sign-in password doesn’t change your approval password. Enter your previous password, or set a new approval password by running this command on the server:',
    other:
      'A password reset doesn’t change this admin’s approval password. To replace a forgotten approval password, run this command on the server:',
  },
  hideProgress: 'Hide progress',
};
