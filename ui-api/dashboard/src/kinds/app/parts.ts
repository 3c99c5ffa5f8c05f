/** An app's services have the names from its Compose file on every screen. */
import { plainMessage } from '../../lib/plain-message';
import { t } from '../../texts/texts';

/** The server adds it to the name of a part that contains a hyphen. */
const HASH = /(?<=-.+)-[\da-f]{6}$/;

/** `paperless-db` of the app `paperless` is its service `db`. */
export function partName(container: string, app: string): string {
  return (container.startsWith(`${app}-`) ? container.slice(app.length + 1) : container).replace(HASH, '');
}

/** A message of the server about an app, with users' names for its parts. */
export function describeMessage(message: string, app: string): string {
  const objects = new RegExp(`\\b(Container|Volume|Image|Route|Network|MdnsName) ([a-z\\d-]*${app}[a-z\\d-]*)`, 'g');
  const { kinds } = t.details.status;
  const nameOf = (_: string, kind: string, name: string) =>
    kind === 'Container' ? partName(name, app) : (kinds[kind] ?? kind);
  return plainMessage(message).replace(objects, nameOf);
}
