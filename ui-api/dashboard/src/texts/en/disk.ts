/** What takes up the space on the server's disk. */
export const disk = {
  title: 'What takes up the space',
  what: 'the sizes',
  measure: 'Measure',
  again: 'Measure again',
  measuring: 'Measuring',
  free: (free: string, total: string) => `${free} of ${total} are free.`,
  freeable: (size: string) => `Copies and removed apps take ${size}, which can be freed.`,
  byPerson: (sizes: string) => `By person: ${sizes}.`,
  atLeast: (size: string) => `at least ${size}`,
  columns: { name: 'What', size: 'Size', remedy: 'To make room' },
  kinds: {
    AppData: { title: (name: string) => `Data of ${name}`, remedy: 'Delete files in the app, or remove it' },
    Snapshots: { title: (name: string) => `Copies of ${name} from before updates`, remedy: 'Delete copies' },
    RemovedApp: {
      title: (name: string) => `Data of the removed app ${name}`,
      remedy: 'Bring it back, then remove it with its data',
    },
    BackupCopy: {
      title: (name: string) => `Copy of ${name} for backups`,
      remedy: 'The next backup removes it if space is short',
    },
    Folder: {
      title: (name: string) => `Folder ${name}`,
      remedy: 'Connect to it, delete files and empty its recycle bin',
    },
  },
  other: 'The system, the programs of apps, and Hearth',
  showAll: 'Show all sizes',
};
