/** Builds `steady-network.c` before the tests. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';

const beside = (path: string) => join(import.meta.dirname, path);

export const STEADY_NETWORK = beside('../node_modules/.cache/steady-network.so');

export default function build(): void {
  mkdirSync(dirname(STEADY_NETWORK), { recursive: true });
  execFileSync('cc', ['-shared', '-fPIC', '-o', STEADY_NETWORK, beside('steady-network.c')]);
}
