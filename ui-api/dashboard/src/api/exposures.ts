/** What is on the internet. An app gets there by its own `spec.exposure`. */
import { request } from './client';
import { collectionPath, objectPath } from './resources';

export const DASHBOARD_HOST = 'hearth.local';
const metadata = { namespace: 'system', name: 'dashboard' };

export function exposeDashboard(): Promise<unknown> {
  const body = { apiVersion: 'hearth.dev/v1', kind: 'Exposure', metadata, spec: { host: DASHBOARD_HOST } };
  return request(collectionPath('exposures', metadata.namespace), { method: 'POST', body });
}

export const withdrawDashboard = () => request(objectPath('exposures', metadata), { method: 'DELETE' });
