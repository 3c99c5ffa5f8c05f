/** Downloads that stay open, to show whose connections end when access is taken away. */
import { expect } from '../../../ui-api/dashboard/e2e/browser';
import { eventually } from '../../../ui-api/dashboard/e2e/household';
import type { Box } from './box';

export const STREAM_PATH = '/cgi-bin/stream';

const PAGE = '#!/bin/sh\necho Content-Type: text/event-stream\necho\nwhile echo tick; do sleep 1; done';
const SCRIPT = `mkdir -p /tmp/site/cgi-bin; cd /tmp/site; echo Hello >index.html
  echo '${PAGE}' >.${STREAM_PATH}; chmod +x .${STREAM_PATH}; exec httpd -f -p 8080`;

/** The service of an app whose response at `STREAM_PATH` never ends. */
export const STREAMING = { entrypoint: ['sh', '-ec', SCRIPT], stop_grace_period: '1s' };

export interface Stream {
  expectOpen(): Promise<void>;
  expectEnded(): Promise<void>;
}

let streams = 0;

/** Starts a command that prints the stream, and waits for its first line. */
export async function openStream(box: Box, command: string): Promise<Stream> {
  const unit = `stream-${++streams}`;
  const state = () => box.run(`systemctl is-active ${unit} || true`);
  await eventually(() =>
    box.run(`systemctl is-active --quiet ${unit} ||
      systemd-run --collect --unit ${unit} --property StandardOutput=file:/run/${unit} ${command}
      sleep 1; grep --quiet tick /run/${unit}`),
  );
  return {
    expectOpen: async () => expect(await state(), command).toBe('active'),
    expectEnded: () => eventually(async () => expect(await state(), command).toBe('inactive')),
  };
}
