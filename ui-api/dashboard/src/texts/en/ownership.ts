export const ownership = {
  inFolder: (file: string) => `${file} in the manifests folder`,
  inGit: (file: string, source: string) => `${file} in Git source ${source}`,
  managedBy: (origin: string) => `Managed by ${origin}.`,
  objectManagedBy: (name: string, origin: string) => `${name} is managed by ${origin}.`,
  editThere: 'Make lasting changes in that file.',
  willBeReverted: 'This change will be reverted',
  reverted: (fields: string) => `Hearth reverts direct changes to: ${fields}. Edit the file instead.`,
  recreated: 'Hearth recreates the resource after you delete it. Remove it from the file instead.',
  overridden: 'Your restriction stays as an override until the file agrees or an admin clears the override.',
  continueAnyway: 'Continue anyway',
  cancel: 'Cancel',
  canceled: (file: string) => `Nothing was changed. Edit ${file} instead.`,
  overrides: 'Overrides',
  override: (name: string, description: string) => `${name}: ${description}`,
  holds: (origin: string) => `Overrides ${origin} until the file agrees.`,
  setBy: (name: string) => `Set by ${name},`,
  clear: 'Clear override',
  clearEffect: (origin: string) =>
    `Hearth applies ${origin} again. This can start an app, give users their access back or recreate a deleted resource.`,
  clearFailed: 'Couldn’t clear the override',
  version: {
    differs: (declared: string, running: string) => `The file declares ${declared}, but ${running} is running`,
    rollBack: (declared: string) => `Roll back to ${declared}`,
    rollbackHint:
      'The earlier version may not work with the current data. A rollback restores the data from before the update.',
    retryHint: (running: string) => `The declared version is on hold. Retry it, or declare ${running} in the file.`,
  },
};
