import { t } from '../texts/texts';

/** The message that goes with these reasons is the raw error of Docker or of the network. */
const RAW = ['ImagePullFailed', 'BackendUnavailable'];

/** The words for a status whose message is a raw error. */
export function findPlainWords(status?: { reason?: string | null } | null) {
  return status?.reason && RAW.includes(status.reason) ? t.reasons[status.reason] : undefined;
}
