import { describe, expect, test } from 'vitest';
import type { App } from '../../api/resources';
import { appName, appState } from './status';

const NOW = new Date('2030-01-01T12:00:00Z');

function app(name: string, status: object = {}, rest: object = {}): App {
  return {
    apiVersion: 'hearth.dev/v1',
    kind: 'App',
    metadata: { name, namespace: 'household' },
    spec: {},
    status,
    ...rest,
  } as App;
}

const up = { url: 'http://a.local', availability: { state: 'Available' } };
const down = (reason: string, state = 'Unavailable') => ({ url: 'http://a.local', availability: { state, reason } });

describe('appState', () => {
  test.each([
    [{ summary: 'Ready', ...up }, 'ready', true],
    [{ summary: 'Ready', ...down('Stopped') }, 'stopped', false],
    [{ summary: 'Ready', ...down('ServiceDown') }, 'fault', false],
    [{ summary: 'Paused', ...down('ServiceDown') }, 'fault', false],
    [{ summary: 'Waiting', ...down('DiskMissing') }, 'wait', false],
    [{ summary: 'Progressing', ...down('BackingUp', 'Maintenance') }, 'busy', false],
    [{ summary: 'Degraded', reason: 'CrashLoopBackOff', ...up }, 'flaw', true],
    [{ summary: 'Degraded', reason: 'CrashLoopBackOff', ...down('ServiceDown') }, 'fault', false],
    [{ summary: 'NeedsYou', reason: 'SecretNotFound' }, 'need', false],
  ])('%o is shown as %s', (status, mark, canOpen) => {
    expect(appState(app('a', status), NOW)).toMatchObject({ mark, canOpen });
  });

  test('a download shows its step and amount', () => {
    const progress = { step: 'Pulling', index: 1, total: 3, unit: 'Bytes', done: 412_000_000, of: 1_100_000_000 };
    const state = appState(app('a', { summary: 'Progressing', progress }), NOW);
    expect(state).toMatchObject({ short: 'Downloading (1 of 3)', detail: '412\u00a0MB of 1.1\u00a0GB' });
    expect(state.done).toBeCloseTo(0.125, 2);
  });

  test('a pause that has ended is not shown', () => {
    const paused = (until: string) =>
      app('a', { summary: 'Ready' }, { metadata: { name: 'a', annotations: { 'hearth.dev/paused-until': until } } });
    expect(appState(paused('2030-01-01T13:00:00Z'), NOW).mark).toBe('paused');
    expect(appState(paused('2030-01-01T11:00:00Z'), NOW).mark).toBe('ready');
  });
});

test.each([
  ['home-assistant', 'Home Assistant'],
  ['paperless', 'Paperless'],
  ['jellyfin-kids', 'Jellyfin kids'],
  ['films', 'Films'],
])('the app %s is called %s', (name, called) => expect(appName(app(name))).toBe(called));
