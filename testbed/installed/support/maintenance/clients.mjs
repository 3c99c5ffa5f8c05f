/**
 * clients.mjs PROGRAM ADDRESS HOST COUNT FIRST_NUMBER [TOKEN]: COUNT clients send GETs and numbered uploads to an app.
 *
 * Each client keeps its connection open and never repeats a request. Every result is printed as a line of JSON: see
 * `Exchange` in clients.ts. When the input closes, the clients finish their running requests and end.
 */
import { Agent, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';

const [program, address, host, count, firstNumber, token] = process.argv.slice(2);
const PAUSE = 400;
/** Longer than Hearth lets a request wait. */
const TIMEOUT = 50_000;
const BOUNDARY = 'end-of-upload';

/** Gitea allows several attachments with the same name, so a request that arrives twice is stored twice. */
function attach(number, client) {
  const body = [
    `--${BOUNDARY}`,
    `Content-Disposition: form-data; name="attachment"; filename="${number}.txt"`,
    '',
    `upload ${number}\n${'text\n'.repeat(2000)}`,
    `--${BOUNDARY}--`,
    '',
  ].join('\r\n');
  const headers = { authorization: `token ${token}`, 'content-type': `multipart/form-data; boundary=${BOUNDARY}` };
  // Gitea rejects simultaneous changes to one issue, so each client has its own.
  return { path: `/api/v1/repos/anna/notes/issues/${client + 1}/assets`, headers, body };
}

const { page, upload } = {
  gitea: { page: '/api/v1/version', upload: attach },
  witness: { page: '/page', upload: (number) => ({ path: `/upload/${number}` }) },
  sample: { page: '/healthz' },
}[program];

async function send(agent, method, { path, headers, body }) {
  const options = { agent, method, host: address, path, headers: { ...headers, host } };
  const response = await new Promise((resolve, reject) => {
    request({ ...options, signal: AbortSignal.timeout(TIMEOUT) }, resolve)
      .on('error', reject)
      .end(body);
  });
  const retryAfter = response.headers['retry-after'];
  return { status: response.statusCode, retryAfter, body: (await text(response)).trim().slice(0, 100) };
}

let nextNumber = Number(firstNumber);
let isStopping = false;

async function runClient(client) {
  const agent = new Agent({ keepAlive: true });
  const exchange = async (method, message, number) => {
    const sentAt = Date.now();
    const result = await send(agent, method, message).catch((error) => ({ status: 0, body: String(error) }));
    console.log(JSON.stringify({ client, number, sentAt, endedAt: Date.now(), ...result }));
    // Random pauses keep the clients from falling into step, so that both kinds of request are held.
    await setTimeout(Math.random() * PAUSE);
  };
  while (!isStopping) {
    await exchange('GET', { path: page });
    if (!upload) continue;
    const number = nextNumber++;
    await exchange('POST', upload(number, client), number);
  }
  agent.destroy();
}

process.stdin.resume().on('end', () => {
  isStopping = true;
});
await Promise.all(Array.from({ length: Number(count) }, (_, client) => runClient(client)));
