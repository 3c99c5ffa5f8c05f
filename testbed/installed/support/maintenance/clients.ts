/** Clients that keep using an app while Hearth works on it. */
import { join } from 'node:path';
import { Program } from '../../../../ui-api/dashboard/e2e/host';
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import type { Box } from '../box';
import { eventually } from '../real-apps/home';

/** One request and its result. Times are those of `Date.now()`. */
export interface Exchange {
  client: number;
  /** The upload's number. A GET has none. */
  number?: number;
  sentAt: number;
  endedAt: number;
  /** 0 if there was no complete response. */
  status: number;
  retryAfter?: string;
  /** The beginning of the response, or the error. */
  body: string;
}

interface Options {
  program: 'gitea' | 'witness' | 'sample';
  app: string;
  /** The server's IP address. `.local` hostnames don't resolve while the agent is down. */
  address: string;
  count: number;
  firstNumber?: number;
  token?: string;
}

export const isServed = ({ status }: Exchange) => status >= 200 && status < 300;

export const waitOf = ({ sentAt, endedAt }: Exchange) => endedAt - sentAt;

/** Returns the numbers of the uploads that the app has acknowledged. */
export const acknowledged = (exchanges: Exchange[]) => exchanges.filter(isServed).flatMap(({ number }) => number ?? []);

/** Returns the numbers that occur more than once. */
export const duplicates = (numbers: number[]) =>
  numbers.toSorted((a, b) => a - b).filter((number, index, sorted) => number === sorted[index - 1]);

/** Returns the expected numbers that don't occur. */
export function missing(expected: number[], numbers: number[]): number[] {
  const found = new Set(numbers);
  return expected.filter((number) => !found.has(number));
}

/** `clients.mjs` on the laptop. */
export class Clients extends Program {
  private readonly count: number;

  constructor(laptop: Box, { program, app, address, count, firstNumber = 1, token = '' }: Options) {
    const script = join(import.meta.dirname, 'clients.mjs');
    const words = `${program} ${address} ${app}.local ${count} ${firstNumber} ${token}`;
    super('sh', ['-c', `exec ${laptop.visit} node ${script} ${words}`]);
    this.count = count;
  }

  /** Returns the finished requests that ended at this time or later. */
  since(time = 0): Exchange[] {
    const exchanges: Exchange[] = [...this.output.matchAll(/^\{.*\}\n/gm)].map(([line]) => JSON.parse(line));
    return exchanges.filter(({ endedAt }) => endedAt >= time);
  }

  /** Waits until the app has served two new requests of every client, which is a GET and an upload if it sends both. */
  async waitUntilServed(): Promise<void> {
    const now = Date.now();
    await eventually(async () => {
      const served = this.since(now).filter((exchange) => exchange.sentAt >= now && isServed(exchange));
      for (let client = 0; client < this.count; client++) {
        const own = served.filter((exchange) => exchange.client === client);
        expect(own.length, this.output.slice(-1000)).toBeGreaterThanOrEqual(2);
      }
    });
  }

  /** Lets the running requests finish. */
  async stop(): Promise<void> {
    this.process.stdin.end();
    await this.exitCode;
  }
}
