/** A disposable computer with its own accounts, processes and network: `testbed/machine/private-host`. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { join } from 'node:path';
import { expect } from '@playwright/test';

const PRIVATE_HOST = join(import.meta.dirname, '../../../testbed/machine/private-host');

/** A running program. */
export class Program {
  /** Standard output and errors so far. */
  output = '';
  hasEnded = false;
  readonly exitCode: Promise<number | null>;
  readonly process: ChildProcessWithoutNullStreams;

  constructor(program: string, words: string[]) {
    this.process = spawn(program, words);
    for (const stream of [this.process.stdout, this.process.stderr]) {
      stream.on('data', (text) => {
        this.output += text;
      });
    }
    this.exitCode = new Promise((resolve) =>
      this.process.on('close', (code) => {
        this.hasEnded = true;
        resolve(code);
      }),
    );
  }

  /** Waits for the pattern in the output, and returns the text that matches. */
  async waitFor(pattern: RegExp): Promise<string> {
    await expect.poll(() => this.output, { intervals: [50] }).toMatch(pattern);
    return this.output.match(pattern)?.[0] ?? '';
  }
}

export abstract class Computer {
  /** Starts a shell script as root. */
  abstract start(script: string): Program;

  /** Runs a shell script and returns its output. Fails if the script does. */
  async run(script: string): Promise<string> {
    const program = this.start(script);
    program.process.stdin.end();
    if ((await program.exitCode) !== 0) throw new Error(`${program.output.trim()}\nfrom: ${script}`);
    return program.output.trim();
  }
}

export class Host extends Computer {
  private readonly init: Program;

  /** `directory` is where commands run. The host ends with this process at the latest. */
  constructor(
    name: string,
    readonly address: string,
    readonly directory: string,
  ) {
    super();
    const script = 'export -p >/run/environment; echo started; cat';
    this.init = new Program(PRIVATE_HOST, ['--network', '--name', name, 'sh', '-c', script]);
  }

  async waitUntilStarted(): Promise<void> {
    await this.init.waitFor(/started/);
  }

  /** A process in the network of the host. */
  get pid(): string {
    return `${this.init.process.pid}`;
  }

  /** The arguments of `nsenter` that lead into the host. */
  get namespaces(): string[] {
    const processes = `--pid=/proc/${this.pid}/ns/pid_for_children`;
    return [`--target=${this.pid}`, '--mount', '--uts', '--ipc', '--net', processes];
  }

  start(script: string): Program {
    const prelude = `. /run/environment; unset DOCKER_HOST; export no_proxy='*'; cd '${this.directory}'`;
    return new Program('nsenter', [...this.namespaces, 'sh', '-ec', `${prelude}\n${script}`]);
  }

  async remove(): Promise<void> {
    this.init.process.stdin.end();
    await this.init.exitCode;
  }
}
