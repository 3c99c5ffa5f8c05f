/** Builds `steady-network.c` before the tests. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';

const beside = (path: string) => fileURLToPath(new URL(path, import.meta.url));

export const STEADY_NETWORK = beside('../node_modules/.cache/steady-network.so');

export default function build(): void {
  mkdirSync(dirname(STEADY_NETWORK), { recursive: true });
  execFileSync('cc', ['-shared', '-fPIC', '-o', STEADY_NETWORK, beside('steady-network.c')]);
}
