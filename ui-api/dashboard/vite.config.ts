import { readFileSync } from 'node:fs';
import react from '@vitejs/plugin-react';
import { defineConfig, type Plugin, type ProxyOptions } from 'vite';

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

/** `start.ts` imports the dashboard only after its language. This lets the browser download it from the beginning. */
const preloadMain: Plugin = {
  name: 'preload-main',
  transformIndexHtml(html, { bundle = {} }) {
    const chunks = Object.values(bundle).filter((file) => file.type === 'chunk');
    const main = chunks.find(({ moduleIds }) => moduleIds.some((id) => id.endsWith('/src/main.tsx')));
    return (main ? [main.fileName, ...main.imports] : [])
      .filter((file) => !html.includes(file))
      .map((file) => ({
        tag: 'link',
        injectTo: 'head',
        attrs: { rel: 'modulepreload', crossorigin: true, href: `/${file}` },
      }));
  },
};

export default defineConfig({
  plugins: [react(), preloadMain],
  // The server replaces the placeholder in each response.
  html: { cspNonce: '__CSP_NONCE__' },
  build: {
    manifest: true,
    modulePreload: { resolveDependencies },
    cssCodeSplit: false,
    assetsInlineLimit: 0,
    target: 'es2022',
    chunkSizeWarningLimit: 1000,
  },
  server: { proxy: proxy(), host: '127.0.0.1' },
});
