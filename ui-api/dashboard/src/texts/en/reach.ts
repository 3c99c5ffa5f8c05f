export const reach = {
  title: 'Who can reach your home',
  lead: 'Devices in your own network and in a VPN of this server are at home.',
  label: 'The dashboard, apps and shared folders answer',
  options: { Home: 'Only at home', Everybody: 'Everybody, also from the internet', Undecided: 'Everybody, for now' },
  networks: {
    label: 'More networks that count as home',
    hint: 'For example 203.0.113.0/24. Activity shows the address of a visitor who was refused.',
  },
  proxies: {
    label: 'Tunnels and proxies',
    hint: 'The addresses from which they pass on visitors, who then do not count as being at home. Do not name this device.',
  },
  hostNames: {
    label: 'More names of the dashboard',
    hint: 'Names that your router or DNS leads to this server. Invitations use the first.',
  },
  underscoreHeaders: {
    label: 'Request headers with an underscore',
    hint: 'Apps get only those listed here, and then not the same name with a hyphen.',
  },
  separated: 'Separate several with commas.',
  save: 'Save',
  saved: 'Saved.',
  failed: 'That could not be saved.',
  openPort: 'Also for everybody on the internet, if your router forwards the port',
};
