import { access } from './fr/access';
import { add } from './fr/add';
import { advanced } from './fr/advanced';
import { app } from './fr/app';
import { approvals } from './fr/approvals';
import { backups } from './fr/backups';
import { configuration } from './fr/configuration';
import { details } from './fr/details';
import { disk } from './fr/disk';
import { diskCheck } from './fr/disk-check';
import { domain } from './fr/domain';
import { drift } from './fr/drift';
import { drives } from './fr/drives';
import { exposure } from './fr/exposure';
import { files } from './fr/files';
import { form } from './fr/form';
import { friends } from './fr/friends';
import { git } from './fr/git';
import { gitKeys } from './fr/git-keys';
import { happened } from './fr/happened';
import { home } from './fr/home';
import { issues } from './fr/issues';
import { languages } from './fr/languages';
import { line } from './fr/line';
import { links } from './fr/links';
import { machine } from './fr/machine';
import { machineUpdates } from './fr/machine-updates';
import { machines } from './fr/machines';
import { nas } from './fr/nas';
import { notifications } from './fr/notifications';
import { oidc } from './fr/oidc';
import { ownership } from './fr/ownership';
import { pages } from './fr/pages';
import { phone } from './fr/phone';
import { photos } from './fr/photos';
import { places } from './fr/places';
import { purposes } from './fr/purposes';
import { reach } from './fr/reach';
import { reasons } from './fr/reasons';
import { remedies } from './fr/remedies';
import { remote } from './fr/remote';
import { restores } from './fr/restores';
import { safety } from './fr/safety';
import { schedules } from './fr/schedules';
import { search } from './fr/search';
import { settings } from './fr/settings';
import { shares } from './fr/shares';
import { shell } from './fr/shell';
import { appPages, shortcuts } from './fr/shortcuts';
import { account, signIn } from './fr/sign-in';
import { sleep } from './fr/sleep';
import { storage } from './fr/storage';
import { update } from './fr/update';
import { ownBackup, support, tokens } from './fr/upkeep';
import { usage } from './fr/usage';
import { users } from './fr/users';
import { versions } from './fr/versions';
import { waysIn } from './fr/ways-in';
import type { Translation } from './translation';

/**
 * The dashboard in French. This is a machine translation: no native speaker has reviewed it.
 *
 * It says "vous", and has a no-break space before : ; ? and inside « ». The main terms:
 * - app: appli (feminine); container: conteneur; logs: journaux
 * - Home (the page): Accueil; local network: réseau local; web UI: interface web
 * - folder: dossier; share: partage; disk: disque; drive: disque physique
 * - backup: sauvegarde; restore: restaurer; backup target: destination
 * - remove: retirer; delete: supprimer; erase: effacer
 * - roll back: rétablir; snapshot: instantané; import: importer
 * - set up: configurer; an app's first setup: configuration initiale
 * - settings: réglages; permission: autorisation; approve: approuver
 * - update: mise à jour; build: révision
 * - Action needed: Action requise; snooze: reporter; auto-repair: réparation automatique
 * - passkey: clé d’accès; passphrase: phrase secrète; token: jeton; save a key: mettre à l’abri
 * - remote access: accès à distance; support bundle: rapport d’assistance
 */
export const fr: Translation = {
  language: 'fr-FR',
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
