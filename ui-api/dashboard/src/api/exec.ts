/** A shell in a container, over the WebSocket that kubectl uses too. The first byte of a message is its channel. */
import { parseTranslated } from '../texts/server';
import { send } from './client';
import { parseError, RequestError } from './errors';
import { sessionHeaders } from './session-key';

const [STDIN, STDOUT, STATUS, RESIZE] = [0, 1, 3, 4];
/** Far below the server's limit for a message, also for text of four bytes a letter. */
const PIECE_BYTES = 32 * 1024;

export interface ShellListener {
  onOutput: (bytes: Uint8Array) => void;
  /** Without an error if the shell has exited. */
  onEnd: (error?: Error) => void;
}

export interface Shell {
  write: (text: string) => void;
  resize: (columns: number, rows: number) => void;
  /** Ends the shell and what runs in it. */
  close: () => void;
}

export interface ShellTarget {
  namespace: string;
  container: string;
  /** Runs the shell in a temporary copy of the container. */
  isOneOff: boolean;
}

const execPath = ({ namespace, container, isOneOff }: ShellTarget) =>
  `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(container)}/exec?oneOff=${isOneOff}`;

/** Fails with the reason why no shell could start. A browser cannot read that from a WebSocket. */
export async function checkShell(target: ShellTarget): Promise<void> {
  await send(`${execPath(target)}&dryRun=All`);
}

export function openShell(target: ShellTarget, { onOutput, onEnd }: ShellListener): Shell {
  const url = `${location.origin.replace(/^http/, 'ws')}${execPath(target)}`;
  // Browsers send no headers of a page with a WebSocket, except for its protocols.
  const protocols = ['v5.channel.k8s.io', `hearth-session.${sessionHeaders()['Hearth-Session']}`];
  const socket = new WebSocket(`${url}&stdin=true&stdout=true&tty=true`, protocols);
  socket.binaryType = 'arraybuffer';
  const early: Uint8Array<ArrayBuffer>[] = [];
  function say(channel: number, text: string): void {
    const bytes = new TextEncoder().encode(text);
    for (let start = 0; start < bytes.length; start += PIECE_BYTES) {
      const message = Uint8Array.of(channel, ...bytes.subarray(start, start + PIECE_BYTES));
      if (socket.readyState === WebSocket.CONNECTING) early.push(message);
      else if (socket.readyState === WebSocket.OPEN) socket.send(message);
    }
  }
  function close(): void {
    socket.onclose = null;
    socket.onmessage = null;
    socket.close();
  }
  socket.onopen = () => {
    for (const message of early.splice(0)) socket.send(message);
  };
  socket.onclose = () => onEnd(new RequestError(0, 'the connection was lost'));
  socket.onmessage = ({ data }) => {
    const message = new Uint8Array(data);
    if (message[0] === STDOUT) onOutput(message.subarray(1));
    if (message[0] !== STATUS) return;
    const text = new TextDecoder().decode(message.subarray(1));
    const { code } = parseTranslated(text);
    close();
    onEnd(code ? parseError(code, text) : undefined);
  };
  return {
    write: (text) => say(STDIN, text),
    resize: (Width, Height) => say(RESIZE, JSON.stringify({ Width, Height })),
    close,
  };
}
