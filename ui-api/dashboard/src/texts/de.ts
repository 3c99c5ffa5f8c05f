import { access } from './de/access';
import { add } from './de/add';
import { advanced } from './de/advanced';
import { app } from './de/app';
import { approvals } from './de/approvals';
import { backups } from './de/backups';
import { configuration } from './de/configuration';
import { details } from './de/details';
import { disk } from './de/disk';
import { diskCheck } from './de/disk-check';
import { domain } from './de/domain';
import { drift } from './de/drift';
import { drives } from './de/drives';
import { exposure } from './de/exposure';
import { files } from './de/files';
import { form } from './de/form';
import { friends } from './de/friends';
import { git } from './de/git';
import { gitKeys } from './de/git-keys';
import { happened } from './de/happened';
import { home } from './de/home';
import { issues } from './de/issues';
import { languages } from './de/languages';
import { line } from './de/line';
import { links } from './de/links';
import { machine } from './de/machine';
import { machineUpdates } from './de/machine-updates';
import { machines } from './de/machines';
import { nas } from './de/nas';
import { notifications } from './de/notifications';
import { oidc } from './de/oidc';
import { ownership } from './de/ownership';
import { pages } from './de/pages';
import { phone } from './de/phone';
import { photos } from './de/photos';
import { places } from './de/places';
import { purposes } from './de/purposes';
import { reach } from './de/reach';
import { reasons } from './de/reasons';
import { remedies } from './de/remedies';
import { remote } from './de/remote';
import { restores } from './de/restores';
import { safety } from './de/safety';
import { schedules } from './de/schedules';
import { search } from './de/search';
import { settings } from './de/settings';
import { shares } from './de/shares';
import { shell } from './de/shell';
import { appPages, shortcuts } from './de/shortcuts';
import { account, signIn } from './de/sign-in';
import { sleep } from './de/sleep';
import { storage } from './de/storage';
import { update } from './de/update';
import { ownBackup, support, tokens } from './de/upkeep';
import { usage } from './de/usage';
import { users } from './de/users';
import { versions } from './de/versions';
import { waysIn } from './de/ways-in';
import type { Translation } from './translation';

/**
 * The dashboard in German. This is a machine translation, which no native speaker has reviewed. It says "du".
 *
 * The main terms:
 * - the page Home: Startseite; local network: Heimnetz; remote access: Fernzugriff
 * - Health: Zustand; status: Status; Usage: Auslastung; logs: Protokolle
 * - Running: Läuft; Failed: Fehlgeschlagen; Action needed: Aktion erforderlich; snooze: zurückstellen
 * - desired and actual state: Soll- und Ist-Zustand; drift: Abweichung; auto-repair: Auto-Reparatur
 * - backup: Sicherung; backup target: Sicherungsziel; restore: wiederherstellen; roll back: zurücksetzen
 * - set up: einrichten; remove: entfernen; delete and erase: löschen
 * - an update: Update; to update: aktualisieren; service: Dienst; web UI: Weboberfläche
 * - disk: Festplatte; storage pool: Speicherpool; memory: Arbeitsspeicher
 * - folder: Ordner; a share: Freigabe; share link: Freigabelink
 * - user: Benutzer; permission: Berechtigung; approve: genehmigen; sign in: anmelden; account: Konto
 * - recovery code and key: Wiederherstellungscode and Wiederherstellungsschlüssel
 * - machine: Rechner; device: Gerät; phone: Handy; support bundle: Diagnosepaket
 */
export const de: Translation = {
  language: 'de-DE',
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
