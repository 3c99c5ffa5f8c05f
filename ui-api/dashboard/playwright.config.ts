import { defineConfig } from '@playwright/test';
import { STEADY_NETWORK } from './e2e/steady-network';

/** Generous, since other work may slow the machine down. */
const PATIENCE = 30_000;

const launchOptions = {
  executablePath: process.env.HEARTH_CHROMIUM ?? '/usr/bin/chromium-headless-shell',
  args: [
    '--no-sandbox',
    '--disable-dev-shm-usage',
    '--disable-background-networking',
    '--disable-gpu',
    '--no-proxy-server',
    '--host-resolver-rules=MAP *.local 127.0.0.1, MAP *.example 127.0.0.1',
  ],
};

export default defineConfig({
  testDir: 'e2e',
  projects: [
    // First, because a box takes long and mostly waits.
    { name: 'installed', testDir: '../../testbed/installed' },
    {
      name: 'dashboard',
      use: { launchOptions: { ...launchOptions, env: { ...process.env, LD_PRELOAD: STEADY_NETWORK } } },
    },
  ],
  globalSetup: './e2e/steady-network.ts',
  // `testbed/benches` names the benchmarks that need a browser, and `npm run screenshots` its script.
  testMatch: process.env.HEARTH_BENCHMARK ?? '*.e2e.ts',
  workers: 2,
  timeout: 6 * PATIENCE,
  expect: { timeout: PATIENCE },
  reporter: 'list',
  use: {
    actionTimeout: PATIENCE,
    // The dashboard follows the browser's language, whatever that of this machine is.
    locale: 'en-US',
    launchOptions,
  },
});
