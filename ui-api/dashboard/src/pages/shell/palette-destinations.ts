/** The pages, settings and tasks that the search finds, beside the places. Their words are in `texts/en/search.ts`. */
import { isMember } from '../../api/role';
import { isHosted } from '../../api/sign-in';
import { canVisit, paths } from '../../paths';
import { t } from '../../texts/texts';

type Id = keyof typeof t.search.labels;

/** Of two that fit a search equally well, the earlier one comes first. */
const PATHS: Record<Id, string> = {
  install: paths.store,
  updates: paths.updates,
  password: paths.account,
  secondFactor: paths.account,
  signOut: paths.account,
  colours: paths.account,
  language: paths.account,
  notifications: paths.notifications,
  remote: paths.remote,
  phone: paths.phone,
  upload: paths.files,
  links: paths.links,
  share: paths.shares,
  invite: paths.users,
  backUp: paths.backups,
  restore: paths.backups,
  disks: paths.disks,
  problems: paths.health,
  drift: paths.drift,
  activity: paths.activity,
  usage: paths.usage,
  addresses: paths.addresses,
  certificate: paths.addresses,
  domain: paths.addresses,
  reach: paths.reach,
  updateHearth: paths.updates,
  power: paths.settings,
  name: paths.settings,
  network: paths.settings,
  televisions: paths.settings,
  mail: paths.settings,
  machines: paths.machines,
  support: paths.support,
  tokens: paths.tokens,
  advanced: paths.advanced,
};

/** The heading or field of a task on a page that has several. */
const listSections = (): Partial<Record<Id, string>> => ({
  password: t.signIn.password,
  secondFactor: t.account.passkeys,
  signOut: t.account.sessions,
  colours: t.account.colours,
  language: t.languages.title,
  certificate: t.pages.addresses.certificate.title,
  domain: t.domain.title,
  power: t.settings.power.title,
  name: t.settings.machine.title,
  network: t.settings.network.title,
  televisions: t.settings.televisions.title,
  mail: t.settings.mail.title,
});

/** Members may visit the page, but it does not offer them this. */
const FOR_ADMINS: Id[] = ['domain', 'reach'];
/** A rented server does not have these. */
const AT_HOME: Id[] = ['upload', 'links', 'share', 'certificate', 'reach', 'network', 'televisions'];

export interface Destination {
  id: Id;
  path: string;
  label: string;
  keywords: string;
  section?: string;
}

/** Those that the signed-in user may use. */
export function listDestinations(): Destination[] {
  const sections = listSections();
  return (Object.keys(PATHS) as Id[])
    .filter((id) => canVisit(PATHS[id]))
    .filter((id) => !(isMember() && FOR_ADMINS.includes(id)) && !(isHosted() && AT_HOME.includes(id)))
    .map((id) => ({
      id,
      path: PATHS[id],
      label: t.search.labels[id],
      keywords: t.search.words[id],
      section: sections[id],
    }));
}
