/** Apps and the dashboard on the internet. */
export const exposure = {
  title: 'On the internet',
  lead: 'Each app is put there on its own page. Shared folders never are.',
  dashboard: 'This dashboard',
  no: 'No',
  notYet: 'Not yet',
  expose: 'Put on the internet',
  withdraw: 'Take off the internet',
  question: (name: string) => `Put ${name} on the internet?`,
  theDashboard: 'the dashboard',
  warnings: {
    app: 'Everybody in the world can reach it and attack it. Keep it up to date, and replace any password that it came with.',
    open: 'Hearth asks nobody to sign in, so only the app’s own passwords protect its data.',
    signIn: 'Visitors sign in to Hearth first. They need a passkey or a second factor, which they set up at home.',
    dashboard:
      'Everybody in the world can reach the dashboard, which controls the whole server. People need a passkey or a second factor to sign in.',
    alternative: 'If only your household needs it, remote access through a private network is safer.',
  },
  phones: (choice: string, url: string) =>
    `Phones that were added without “${choice}” reach it as visitors. If it is the dashboard or uses Hearth’s sign-in, that also applies to the dashboard’s name. Open ${url} on them, or add them again.`,
  yes: 'Yes, put it on the internet',
  cancel: 'Keep it at home',
  needsDomain: 'It needs your own domain, which you set up under Addresses.',
  needsSetup: 'Confirm its setup first.',
  needsApproval: 'It waits for an approval on Home.',
  check: 'Then try it on a phone with Wi-Fi off. Your other apps must not open there.',
  failed: 'That did not work',
  changed: 'changed whether it is on the internet',
  hosted: {
    lead: 'This is a rented server. Apps open at their names in your domain, after Hearth’s sign-in.',
    no: 'Only after Hearth’s sign-in',
    alternative: 'You need this only for phone apps and for visitors without an account.',
    cancel: 'Keep the sign-in',
  },
  signedIn: (name: string) => `Hello, ${name}.`,
  atHomeOnly: 'You are signed in, and can open your apps by their addresses. The dashboard opens only at home.',
};
