/** A release directory with keys of its own: `agent/package/release`. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Program } from '../../../ui-api/dashboard/e2e/host';
import { BINARY, run } from '../../../ui-api/dashboard/e2e/server';
import type { Box } from './box';

const RELEASE = join(import.meta.dirname, '../../../agent/package/release');
const PORT = 8700;

export const ARCHITECTURE = process.arch === 'x64' ? 'amd64' : process.arch;
/** For a release without results of `agent/package/try-images`. */
export const UNPINNED = ['--allow-unpinned', 'all'];

export class Releases {
  /** On the loopback of the box that `serve` is given. */
  readonly url = `http://127.0.0.1:${PORT}`;
  readonly out: string;
  readonly keys: string;

  constructor(directory: string) {
    this.out = join(directory, 'releases');
    this.keys = join(directory, 'keys');
  }

  /** Releases a ready binary, without the appliance. */
  add(version: string, binary = BINARY, ...options: string[]): Promise<string> {
    const contents = ['--architecture', ARCHITECTURE, '--binary', binary, '--no-image', ...UNPINNED];
    return this.command('add', '--version', version, '--notes', `News of ${version}`, ...contents, ...options);
  }

  withdraw(version: string): Promise<string> {
    return this.command('withdraw', version);
  }

  async command(verb: string, ...words: string[]): Promise<string> {
    if (!existsSync(this.keys)) await run(RELEASE, ['keys', this.keys]);
    return run(RELEASE, [verb, '--out', this.out, '--keys', this.keys, '--url', this.url, ...words]);
  }

  /** Serves the directory in the box while `use` runs, or until the box reboots. */
  async serve(box: Box, use: () => Promise<void>): Promise<void> {
    const pid = await run('docker', ['inspect', '--format', '{{.State.Pid}}', `hearth-box-${box.name}`]);
    const words = ['python3', '-u', '-m', 'http.server', '--bind', '127.0.0.1', '--directory', this.out, `${PORT}`];
    const server = new Program('nsenter', ['--target', pid, '--net', ...words]);
    try {
      await server.waitFor(/Serving HTTP/);
      await use();
    } finally {
      server.process.kill();
    }
  }
}
