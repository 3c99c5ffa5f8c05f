/** Tells the secret values that are settings files from those that are passwords. Pure. */
import type { Container } from '../../api/resources';

type Place = { name: string; key: string };

/** Docker Compose puts passwords here. */
const PASSWORD_FILES = '/run/secrets/';

/** Whether the value is the whole content of a mounted file, and no variable has it too. */
export function isSettingsFile(place: Place, containers: Pick<Container['spec'], 'env' | 'files'>[]): boolean {
  const isIt = (source?: { secretKeyRef?: Place | null } | null) =>
    source?.secretKeyRef?.name === place.name && source?.secretKeyRef?.key === place.key;
  const files = containers.flatMap(({ files }) => files ?? []);
  const variables = containers.flatMap(({ env }) => env ?? []);
  return (
    files.some(({ path, parts }) => !path.startsWith(PASSWORD_FILES) && parts?.length === 1 && isIt(parts[0])) &&
    !variables.some(({ valueFrom }) => isIt(valueFrom) || valueFrom?.parts?.some(isIt))
  );
}
