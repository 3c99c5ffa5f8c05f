/** The further web pages of an app. */
export const appPages = {
  title: 'Further pages',
  count: (count: number) => (count === 0 ? 'None' : String(count)),
  add: 'Add a page',
  lead: 'It gets an address of its own. The same people may open it as the app, and it is not put on the internet with it.',
  named: (name: string) => `Page ${name}`,
  leadsTo: (service: string, port: string) => `Leads to port ${port} of ${service}.`,
  noAddress: 'No address at the moment',
  name: 'Name of the page',
  nameHint: 'With sync, the page of media.local is at media-sync.local.',
  service: 'Part of the app',
  serviceHint: 'This part may restart.',
  port: 'Port of that part',
  portHint: 'The port at which its program answers, such as 8384.',
  hostNames: 'Further addresses',
  hostNamesHint: 'Separate several with commas. Your router must lead them to this server.',
  save: 'Save',
  remove: (name: string) => `Remove the page ${name}`,
};

/** Tiles and addresses for what Hearth does not run. */
export const shortcuts = {
  title: 'Shortcuts',
  lead: 'A shortcut is a tile on Home for something that Hearth does not run, such as a printer or an old NAS.',
  one: 'Shortcut',
  add: 'Add a shortcut',
  leadsTo: (target: string) => `Leads to ${target}`,
  name: 'Name',
  url: 'Web address',
  urlHint: 'For example http://192.168.1.30',
  serve: 'Give it an address of Hearth',
  serveHint: 'Hearth then passes visitors on to the device. Enter the device’s address by number above.',
  slug: 'Name in the address',
  slugHint: 'With printer, it is at printer.local.',
  access: 'Choose who sees the tile and may use Hearth’s address. The device’s own address stays open.',
  save: 'Save',
  remove: (name: string) => `Remove the shortcut ${name}`,
};
