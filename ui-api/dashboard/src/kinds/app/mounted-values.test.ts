import { expect, test } from 'vitest';
import { isSettingsFile } from './mounted-values';

const place = { name: 'site', key: 'FILE' };
type Part = { text?: string; secretKeyRef?: typeof place };
const part = { secretKeyRef: place };
const file = (path: string, parts: Part[] = [part]) => ({ path, mode: '0444', uid: 0, gid: 0, parts });

test('only a value that is a whole settings file is no password', () => {
  expect(isSettingsFile(place, [{ files: [file('/etc/site.conf')] }])).toBe(true);
  expect(isSettingsFile({ ...place, key: 'OTHER' }, [{ files: [file('/etc/site.conf')] }])).toBe(false);
  expect(isSettingsFile(place, [{ files: [file('/run/secrets/db')] }])).toBe(false);
  expect(isSettingsFile(place, [{ files: [file('/etc/site.conf', [{ text: 'password=' }, part])] }])).toBe(false);
  expect(isSettingsFile(place, [{ files: [file('/etc/key')] }, { env: [{ name: 'A', valueFrom: part }] }])).toBe(false);
});
