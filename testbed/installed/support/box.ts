/** A disposable Debian machine with systemd: `testbed/box`. */
import { join } from 'node:path';
import { Computer, Program } from '../../../ui-api/dashboard/e2e/host';
import { BINARY, run } from '../../../ui-api/dashboard/e2e/server';

const TESTBED = join(import.meta.dirname, '../..');
const PACK = join(TESTBED, '../agent/package/build');
const BOX = join(TESTBED, 'box');

/** Packs the binary as a Debian package in the directory, and returns its path. */
export async function buildPackage(
  directory: string,
  version: string,
  binary = BINARY,
  ...options: string[]
): Promise<string> {
  await run(PACK, ['--only', 'deb', '--binary', binary, '--version', version, '--out', directory, ...options]);
  return join(directory, `hearth_${version}_${await run('dpkg', ['--print-architecture'])}.deb`);
}

export async function buildTarball(directory: string, version: string, binary = BINARY): Promise<string> {
  await run(PACK, ['--only', 'tar', '--binary', binary, '--version', version, '--out', directory]);
  return join(directory, `hearth-${version}-${await run('uname', ['-m'])}.tar`);
}

export class Box extends Computer {
  constructor(readonly name: string) {
    super();
  }

  readonly up = (...options: string[]) => this.command('up', ...options);
  /** Returns the output of apt. */
  readonly install = (deb: string) => this.command('install', deb);
  readonly copy = (file: string, path: string) => this.command('copy', file, path);
  readonly load = (image: string) => this.command('load', image);
  readonly reboot = () => this.command('reboot');
  /** Cuts the power. */
  readonly cut = () => this.command('cut');
  readonly boot = () => this.command('start');
  readonly remove = () => this.command('down');

  /** A command that runs a program of this machine in the network of the box. */
  get visit(): string {
    return `'${BOX}' visit ${this.name}`;
  }

  start(script: string): Program {
    return new Program(BOX, ['exec', this.name, 'sh', '-ec', script]);
  }

  private command(verb: string, ...words: string[]): Promise<string> {
    return run(BOX, [verb, this.name, ...words]);
  }
}
