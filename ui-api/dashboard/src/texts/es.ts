import { access } from './es/access';
import { add } from './es/add';
import { advanced } from './es/advanced';
import { app } from './es/app';
import { approvals } from './es/approvals';
import { backups } from './es/backups';
import { configuration } from './es/configuration';
import { details } from './es/details';
import { disk } from './es/disk';
import { diskCheck } from './es/disk-check';
import { domain } from './es/domain';
import { drift } from './es/drift';
import { drives } from './es/drives';
import { exposure } from './es/exposure';
import { files } from './es/files';
import { form } from './es/form';
import { friends } from './es/friends';
import { git } from './es/git';
import { gitKeys } from './es/git-keys';
import { happened } from './es/happened';
import { home } from './es/home';
import { issues } from './es/issues';
import { languages } from './es/languages';
import { line } from './es/line';
import { links } from './es/links';
import { machine } from './es/machine';
import { machineUpdates } from './es/machine-updates';
import { machines } from './es/machines';
import { nas } from './es/nas';
import { notifications } from './es/notifications';
import { oidc } from './es/oidc';
import { ownership } from './es/ownership';
import { pages } from './es/pages';
import { phone } from './es/phone';
import { photos } from './es/photos';
import { places } from './es/places';
import { purposes } from './es/purposes';
import { reach } from './es/reach';
import { reasons } from './es/reasons';
import { remedies } from './es/remedies';
import { remote } from './es/remote';
import { restores } from './es/restores';
import { safety } from './es/safety';
import { schedules } from './es/schedules';
import { search } from './es/search';
import { settings } from './es/settings';
import { shares } from './es/shares';
import { shell } from './es/shell';
import { appPages, shortcuts } from './es/shortcuts';
import { account, signIn } from './es/sign-in';
import { sleep } from './es/sleep';
import { storage } from './es/storage';
import { update } from './es/update';
import { ownBackup, support, tokens } from './es/upkeep';
import { usage } from './es/usage';
import { users } from './es/users';
import { versions } from './es/versions';
import { waysIn } from './es/ways-in';
import type { Translation } from './translation';

/**
 * Spanish for Spain and Latin America, with the informal "tú". It is a machine translation that no native speaker has
 * reviewed. The main terms:
 *
 * - app: app (feminine); dashboard: panel; Health: Diagnóstico
 * - server: servidor; local network: red local; the page Home: Inicio
 * - backup: copia de seguridad, or copia where that is clear; backup target: destino; a restored copy of an app: duplicado
 * - restore: restaurar; roll back: revertir; snapshot: instantánea
 * - remove: quitar; delete: eliminar; erase: borrar; add: añadir
 * - start: iniciar; stop: detener; running: en ejecución
 * - Action needed: Acción necesaria; auto-repair: reparación automática
 * - settings: ajustes; configuration: configuración; the setup of an app: configuración inicial
 * - folder: carpeta; address: dirección; logs: registros
 * - disk: disco; drive: unidad; machine: máquina; computer: equipo; phone: teléfono
 * - user: usuario; admin: administrador; sign in: iniciar sesión
 * - password: contraseña; key: clave; passkey: llave de acceso; passphrase: frase secreta
 */
export const es: Translation = {
  language: 'es-ES',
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
