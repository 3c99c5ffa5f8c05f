/** The places and their tabs, as far as their pages do not name them. */
export const places = {
  tabs: 'Parts of this place',
  storage: 'Storage',
  overview: 'Overview',
  server: 'Server',
  allFiles: 'All files',
  links: 'Links',
  linksPage: { sentence: 'A link works without an account.', lead: 'Revoke one, and it stops working at once.' },
  home: {
    issues: 'See what needs you',
    requests: (count: number) => (count === 1 ? 'One request for an app' : `${count} requests for apps`),
    updates: 'See the updates',
    noBackup: 'Your data has no backup',
  },
  addresses: { ofApps: 'Addresses of apps', certificateSteps: 'How to install it on each device' },
  findings: (count: number) =>
    count === 1 ? 'One check has found something.' : `${count} checks have found something.`,
};
