import { readFileSync } from 'node:fs';
import react from '@vitejs/plugin-react';
import { defineConfig, type ProxyOptions } from 'vite';
import { codeSplitting, preload } from './scripts/start-up.ts';

/** During development, requests reach a running `hearth serve` as the admin of this kubeconfig file. */
const kubeconfig = process.env.HEARTH_KUBECONFIG ?? '/tmp/hearth-dashboard/admin.kubeconfig';

function proxy(): Record<string, ProxyOptions> {
  const read = (field: string) =>
    readFileSync(kubeconfig, 'utf8').match(new RegExp(`${field}: *"?([^"\\s]+)`))?.[1] ?? '';
  let options: ProxyOptions;
  try {
    options = {
      target: read('server'),
      secure: false,
      ws: true,
      headers: { Authorization: `Bearer ${read('token')}` },
    };
  } catch {
    return {};
  }
  return Object.fromEntries(['/apis', '/api/v1', '/hearth', '/openapi', '/version'].map((path) => [path, options]));
}

/** What the configuration tab loads later uses only chunks that are loaded already, so their names need not be listed. */
const resolveDependencies = (_: string, chunks: string[], { hostId }: { hostId: string }) =>
  hostId.includes('configuration-tab') ? [] : chunks;

export default defineConfig({
  plugins: [react(), preload],
  // The server replaces the placeholder in each response.
  html: { cspNonce: '__CSP_NONCE__' },
  build: {
    manifest: true,
    rolldownOptions: { output: { codeSplitting } },
    modulePreload: { resolveDependencies },
    cssCodeSplit: false,
    assetsInlineLimit: 0,
    target: 'es2022',
    chunkSizeWarningLimit: 1000,
  },
  server: { proxy: proxy(), host: '127.0.0.1' },
});
