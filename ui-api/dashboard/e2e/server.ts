/** A `hearth serve` process with a data directory and ports of its own. */

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from '@playwright/test';
import { parse } from 'yaml';

export const BINARY = process.env.HEARTH_TEST_BINARY ?? join(import.meta.dirname, '../../../target/debug/hearth');
/** Below the ports that the system hands out, so that nothing takes one while a server restarts. */
const FIRST_PORT = 18_000;
const PORTS_PER_SLOT = 20;
const SLOTS = 16;

export interface HomeContent {
  /** Objects to apply, as YAML. */
  manifests?: string;
  /** A directory that the server follows as its manifests folder. */
  watchedFolder?: string;
  /** The state of the simulated machine, as in `home/machine.json`. */
  machine?: object;
  /** Apps to wait for. */
  ready?: string[];
}

const read = (name: string) => readFileSync(join(import.meta.dirname, name), 'utf8');

/** Apps in every state that users meet. */
export const HOUSEHOLD: HomeContent = {
  manifests: read('home/apps.yaml'),
  machine: JSON.parse(read('home/machine.json')),
  ready: ['jellyfin', 'mealie', 'vaultwarden'],
};

/** Runs a program and returns its output. Fails with its errors. */
export async function run(program: string, words: string[], env = process.env): Promise<string> {
  return (await promisify(execFile)(program, words, { env, maxBuffer: 2 ** 26 })).stdout.trim();
}

export interface Slot {
  index: number;
  /** The first of its ports. */
  port: number;
  release(): void;
}

/** Reserves a range of ports by listening on the one before it. */
export async function reserveSlot(): Promise<Slot> {
  for (let index = 0; index < SLOTS; index++) {
    const port = FIRST_PORT + index * PORTS_PER_SLOT;
    const lock = await listen(port);
    if (!lock) continue;
    // The server of a killed test may still run.
    const probe = await listen(port + 1);
    probe?.close();
    if (probe) return { index, port: port + 1, release: () => lock.close() };
    lock.close();
  }
  throw new Error(`no free ports from ${FIRST_PORT}; do servers of earlier tests still run?`);
}

function listen(port: number) {
  const listener = createServer().listen(port, '127.0.0.1').unref();
  return once(listener, 'listening').then(
    () => listener,
    () => undefined,
  );
}

export class Server {
  readonly dataDir: string;
  /** The address of the API, which also serves the dashboard. */
  readonly url: string;
  private process?: ChildProcess;

  constructor(
    private readonly slot: Slot,
    private readonly flags: string[],
  ) {
    // On a disk, syncing takes a fifth of a server's CPU time.
    this.dataDir = mkdtempSync(join(flags.includes('--fake') ? '/dev/shm' : tmpdir(), 'hearth-dashboard-'));
    this.url = `https://127.0.0.1:${slot.port}`;
  }

  /** Runs `hearth` as the admin and returns its output. */
  cli(...words: string[]): Promise<string> {
    return run(BINARY, words, { ...process.env, HEARTH_KUBECONFIG: join(this.dataDir, 'admin.kubeconfig') });
  }

  async apply(manifests: string): Promise<void> {
    const file = join(this.dataDir, 'applied.yaml');
    writeFileSync(file, manifests);
    await this.cli('apply', '-f', file);
  }

  /** Installs an earlier version of a package. Returns the spec that the catalog's version has. */
  async installOutdated(name: string, ...flags: string[]): Promise<object> {
    const app = parse(await this.cli('install', name, '--yes', '--dry-run', '--show', ...flags));
    const compose = `services: { ${name}: { image: "example/older:1", expose: ["${app.spec.mainPort}"] } }`;
    const { annotations } = app.metadata;
    const composeHash = createHash('sha256').update(JSON.stringify(compose)).digest('hex').slice(0, 32);
    const origin = { ...JSON.parse(annotations['hearth.dev/package-origin']), packageVersion: '0.1', composeHash };
    annotations['hearth.dev/package-origin'] = JSON.stringify(origin);
    annotations['hearth.dev/package-version'] = '0.1';
    await this.apply(JSON.stringify({ ...app, spec: { ...app.spec, compose, values: undefined } }));
    await this.cli('wait', `app/${name}`);
    return app.spec;
  }

  /** A new one-time link, relative to any address of the dashboard. */
  async signInLink(): Promise<string> {
    return `/${new URL(await this.cli('dashboard')).hash}`;
  }

  /** Returns when the API answers. */
  async start(): Promise<void> {
    const words = ['serve', '--data-dir', this.dataDir, '--listen', new URL(this.url).host, ...this.flags];
    const started = spawn(BINARY, words, { stdio: ['ignore', 'ignore', 'pipe'] });
    this.process = started;
    let log = '';
    started.stderr.on('data', (text) => {
      log += text;
    });
    const hasSettled = () => log.includes(' serving ') || started.exitCode !== null;
    await expect.poll(hasSettled, { intervals: [50], message: 'the server starts' }).toBe(true);
    if (started.exitCode !== null) throw new Error(`the server did not start: ${log.slice(-1000)}`);
  }

  /** Ends the process without warning. Its data stays. */
  async kill(): Promise<void> {
    if (this.process?.kill('SIGKILL')) await once(this.process, 'exit');
  }

  /** Changes the simulated machine while the server is away. */
  // biome-ignore lint/suspicious/noExplicitAny: the fake backends define its shape
  async editMachine(edit: (machine: any) => unknown): Promise<void> {
    await this.kill();
    const file = join(this.dataDir, 'fake.json');
    // The last complete line is the current state, except for the large tables, such as that of containers.
    const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
    const machine = JSON.parse(lines.pop() ?? '');
    edit(machine);
    writeFileSync(file, [...lines, JSON.stringify(machine)].join('\n'));
    await this.start();
  }

  /** Changes the simulated container whose name ends with `name`. */
  editContainer(name: string, edit: (container: { settings: object; layer?: object }) => unknown): Promise<void> {
    return this.editMachine((machine) => {
      const lines = readFileSync(join(this.dataDir, 'fake.json'), 'utf8').split('\n').slice(0, -1);
      const containers = Object.assign({}, ...lines.map((line) => JSON.parse(line).containers));
      edit(containers[Object.keys(containers).find((key) => key.endsWith(name)) ?? '']);
      machine.containers = containers;
    });
  }

  async remove(): Promise<void> {
    await this.kill();
    rmSync(this.dataDir, { recursive: true });
    this.slot.release();
  }
}

/** A running server over a simulated machine. */
export async function startFakeServer({ manifests, watchedFolder, machine, ready = [] }: HomeContent): Promise<Server> {
  const server = new Server(await reserveSlot(), ['--fake', ...(watchedFolder ? ['--manifests', watchedFolder] : [])]);
  try {
    if (machine) writeFileSync(join(server.dataDir, 'fake.json'), JSON.stringify(machine));
    await server.start();
    if (manifests) await server.apply(manifests);
    for (const app of ready) await server.cli('wait', `app/${app}`);
    return server;
  } catch (error) {
    await server.remove();
    throw error;
  }
}

/** The manifest of a small app that works on the simulated machine. Several can be joined. */
export function webApp(name: string): string {
  const compose = `services: { web: { image: "example/${name}:1", expose: ["80"], volumes: ["./data:/data"] } }`;
  const app = {
    apiVersion: 'hearth.dev/v1',
    kind: 'App',
    metadata: { name, namespace: 'household' },
    spec: { compose },
  };
  return `---\n${JSON.stringify(app)}\n`;
}
