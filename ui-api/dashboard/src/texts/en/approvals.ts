/** The step of a sheet that takes an approval. */
export const approvals = {
  keeps: (minutes: number, count: number) =>
    `For ${minutes} minutes, you need not type it again for up to ${count} more approvals.`,
  kept: (count: number) =>
    count === 1
      ? 'The password that you typed counts for this approval, and no further one.'
      : `The password that you typed counts for this approval and ${count - 1} more.`,
  forget: 'Forget it now',
  erasingAsks: 'Erasing always needs it.',
  preparing: 'Hearth is preparing this, and asks here for your approval. If you close this, it waits for you on Home.',
  relay: 'Let a relay lend your home its public address',
  ipv6: 'Let the internet reach your home over IPv6',
  unseenDisk: 'Apps and shares can be given everything on a disk that Hearth does not see at the moment.',
  unseenBackups:
    'All data, with all accounts and their passwords, is backed up to a disk that Hearth does not see at the moment.',
  /** By the kind that asks. */
  titles: {
    Container: (name) => `Give ${name} special rights on the server`,
    Folder: (name) => `Let apps and shares use the existing folder ${name}`,
    Exposure: (name) => `Put ${name} on the internet`,
    RemoteAccess: () => 'Let devices reach your home from outside',
    BackupSpace: (name) => `Take backups from ${name} over the internet`,
    Import: (name) => `Let Hearth read ${name}, to move it in`,
  } as Record<string, (name: string) => string>,
};
