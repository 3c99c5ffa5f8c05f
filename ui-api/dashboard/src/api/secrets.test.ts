import { expect, test, vi } from 'vitest';
import { request } from './client';
import { removeChannel } from './notifications';
import { DECLARED_IN } from './ownership';
import type { NotificationChannel } from './resources';

vi.mock('./client');

const spec = { ntfy: { urlSecret: 'notify-phone.url' }, credentials: 'notify-phone' };
const channel = (name: string, spec: object, annotations = {}) =>
  ({ metadata: { name, uid: name, namespace: 'anna', annotations }, spec }) as NotificationChannel;

test.each([
  ['its own Secrets', channel('phone', spec), [], ['phone', 'notify-phone', 'notify-phone.url']],
  ['no Secret if Git recreates it', channel('phone', spec, { [DECLARED_IN]: 'phone.yaml' }), [], ['phone']],
  [
    'no Secret that another channel uses',
    channel('phone', spec),
    [channel('tablet', { credentials: 'notify-phone' })],
    ['phone', 'notify-phone.url'],
  ],
  ['no Secret that a user created', channel('phone', { credentials: 'mine' }), [], ['phone']],
])('removing a channel deletes %s', async (_, removed, others, expected) => {
  const send = vi.mocked(request).mockReset();
  send.mockResolvedValue({ items: [removed, ...others] });
  await removeChannel(removed);
  const deleted = send.mock.calls.filter(([, options]) => options?.method === 'DELETE');
  expect(deleted.map(([path]) => path.split('/').at(-1))).toEqual(expected);
});
