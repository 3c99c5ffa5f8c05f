import { access } from './en/access';
import { add } from './en/add';
import { advanced } from './en/advanced';
import { app } from './en/app';
import { approvals } from './en/approvals';
import { backups } from './en/backups';
import { configuration } from './en/configuration';
import { details } from './en/details';
import { disk } from './en/disk';
import { diskCheck } from './en/disk-check';
import { domain } from './en/domain';
import { drift } from './en/drift';
import { drives } from './en/drives';
import { exposure } from './en/exposure';
import { files } from './en/files';
import { form } from './en/form';
import { friends } from './en/friends';
import { git } from './en/git';
import { gitKeys } from './en/git-keys';
import { happened } from './en/happened';
import { home } from './en/home';
import { issues } from './en/issues';
import { languages } from './en/languages';
import { line } from './en/line';
import { links } from './en/links';
import { machine } from './en/machine';
import { machineUpdates } from './en/machine-updates';
import { machines } from './en/machines';
import { nas } from './en/nas';
import { notifications } from './en/notifications';
import { oidc } from './en/oidc';
import { ownership } from './en/ownership';
import { pages } from './en/pages';
import { phone } from './en/phone';
import { photos } from './en/photos';
import { places } from './en/places';
import { purposes } from './en/purposes';
import { reach } from './en/reach';
import { reasons } from './en/reasons';
import { remedies } from './en/remedies';
import { remote } from './en/remote';
import { restores } from './en/restores';
import { safety } from './en/safety';
import { schedules } from './en/schedules';
import { search } from './en/search';
import { settings } from './en/settings';
import { shares } from './en/shares';
import { shell } from './en/shell';
import { appPages, shortcuts } from './en/shortcuts';
import { account, signIn } from './en/sign-in';
import { sleep } from './en/sleep';
import { storage } from './en/storage';
import { update } from './en/update';
import { ownBackup, support, tokens } from './en/upkeep';
import { usage } from './en/usage';
import { users } from './en/users';
import { versions } from './en/versions';
import { waysIn } from './en/ways-in';

/** Every text of the dashboard. Another language is a `Translation` of it; `npm run texts` lists its gaps. */
export const en = {
  language: 'en-GB',
  access,
  add,
  advanced,
  app,
  appPages,
  approvals,
  backups,
  configuration,
  details,
  disk,
  diskCheck,
  drift,
  drives,
  exposure,
  files,
  links,
  form,
  friends,
  gitKeys,
  happened,
  home,
  issues,
  languages,
  machine,
  machines,
  nas,
  git,
  notifications,
  oidc,
  ownBackup,
  ownership,
  pages,
  users,
  phone,
  photos,
  places,
  purposes,
  reach,
  reasons,
  remedies,
  safety,
  search,
  settings,
  machineUpdates,
  shares,
  shell,
  schedules,
  shortcuts,
  sleep,
  signIn,
  account,
  storage,
  domain,
  remote,
  line,
  restores,
  update,
  usage,
  versions,
  waysIn,
  support,
  tokens,
};

export type Texts = typeof en;
