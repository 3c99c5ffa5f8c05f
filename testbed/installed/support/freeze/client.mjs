/**
 * client.mjs PROGRAM ORIGIN CREDENTIALS: writes to an app continuously. With `PROBE=1`, it also probes it every 20 ms.
 *
 * It prints `written N` once the app has acknowledged write N, `gap MILLISECONDS` after each interruption of the probes,
 * and `failed …` for a failed write or a closed connection. It ends when its input closes.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout } from 'node:timers/promises';

const [program, origin, credentials] = process.argv.slice(2);

async function post(path, body, headers = {}) {
  const options = { method: 'POST', headers: { 'content-type': 'application/json', ...headers } };
  const response = await fetch(origin + path, { ...options, body: JSON.stringify(body) });
  const text = await response.text();
  if (!response.ok) throw new Error(`${path}: ${response.status} ${text.slice(0, 200)}`);
  return text;
}

/**
 * Speaks MQTT 3.1.1 over one connection, which is never opened again. `publish` resolves when the broker has acknowledged
 * the message, and `receive` with the next message of the subscription. Packets that it sends have less than 128 bytes.
 */
async function connectToBroker(subscription) {
  const [CONNECT, CONNACK, PUBLISH, PUBACK, SUBSCRIBE, SUBACK] = [1, 2, 3, 4, 8, 9];
  const socket = connect({ host: 'hearth.local', port: 1883, family: 4 });
  socket.on('close', () => console.log('failed: the connection to the broker was closed'));
  let unread = Buffer.alloc(0);
  socket.on('data', (data) => {
    unread = Buffer.concat([unread, data]);
    while (unread.length >= 2) {
      const [start, length] = unread[1] < 128 ? [2, unread[1]] : [3, unread[1] - 128 + 128 * (unread[2] ?? 1)];
      if (unread.length < start + length) return;
      socket.emit(`packet ${unread[0] >> 4}`, unread.subarray(start, start + length));
      unread = unread.subarray(start + length);
    }
  });
  const next = async (type) => (await once(socket, `packet ${type}`, { signal: AbortSignal.timeout(120_000) }))[0];
  const string = (text) => [0, text.length, ...Buffer.from(text)];
  const send = (type, flags, body, response) => {
    socket.write(Buffer.from([(type << 4) | flags, body.length, ...body]));
    return next(response);
  };
  // The numbers are the version, the flags for a clean session with a password, and 1,024 seconds of keepalive.
  const hello = [...string('MQTT'), 4, 0xc2, 4, 0, ...['freeze', 'home', credentials].flatMap(string)];
  if ((await send(CONNECT, 0, hello, CONNACK))[1] !== 0) throw new Error('the broker refused the password');
  if (subscription) await send(SUBSCRIBE, 2, [0, 1, ...string(subscription), 0], SUBACK);
  return {
    publish: (topic, message, isRetained) =>
      send(PUBLISH, isRetained ? 3 : 2, [...string(topic), 0, 1, ...Buffer.from(message)], PUBACK),
    receive: () => next(PUBLISH).then((body) => body.subarray(2 + body.readUInt16BE()).toString()),
  };
}

/** Returns a function that sends a command over one WebSocket, which is never opened again. */
async function connectToHomeAssistant() {
  const socket = new WebSocket(`${origin.replace('http', 'ws')}/api/websocket`);
  const waiting = new Map();
  socket.onclose = () => console.log('failed: the WebSocket was closed');
  await new Promise((resolve) => {
    socket.onmessage = ({ data }) => {
      const message = JSON.parse(data);
      if (message.type === 'auth_required') socket.send(JSON.stringify({ type: 'auth', access_token: credentials }));
      if (message.type === 'auth_ok') resolve();
      waiting.get(message.id)?.(message);
    };
  });
  let id = 0;
  return async (command) => {
    if (socket.readyState !== WebSocket.OPEN) throw new Error('the WebSocket is closed');
    const response = await new Promise((resolve) => {
      waiting.set(++id, resolve);
      socket.send(JSON.stringify({ id, ...command }));
    });
    if (!response.success) throw new Error(JSON.stringify(response));
    return response.result;
  };
}

const PROGRAMS = {
  ledger: async () => ({ probe: '/', pause: 10, write: () => post('/', {}) }),
  gitea: async () => {
    const headers = { authorization: `token ${credentials}` };
    const write = async (number) => {
      await post('/api/v1/repos/anna/notes/issues', { title: `Issue ${number}` }, headers);
      await post(`/api/v1/repos/anna/notes/contents/${number}`, { content: btoa(`${number}\n`) }, headers);
    };
    return { probe: '/api/v1/version', pause: 500, write };
  },
  'home-assistant': async () => {
    const send = await connectToHomeAssistant();
    const token = await send({ type: 'auth/long_lived_access_token', client_name: 'Client', lifespan: 1 });
    const write = async (number) => {
      await post('/api/states/sensor.counter', { state: `${number}` }, { authorization: `Bearer ${token}` });
      // A registry is saved only after ten seconds without a change.
      await send(number % 100 ? { type: 'get_config' } : { type: 'config/area_registry/create', name: `Room ${number}` });
    };
    return { probe: '/manifest.json', pause: 150, write };
  },
  // Mosquitto queues at most 1,000 messages for the client that checks them.
  mosquitto: async () => {
    const { publish } = await connectToBroker();
    return { pause: 3000, write: (number) => publish(`counts/${number}`, `${number}`, true) };
  },
  'node-red': async () => {
    const account = { client_id: 'node-red-editor', grant_type: 'password', scope: '*', username: 'admin' };
    const { access_token } = JSON.parse(await post('/auth/token', { ...account, password: credentials }));
    const headers = { authorization: `Bearer ${access_token}` };
    return { pause: 1000, write: (number) => post('/flow', { label: `Room ${number}`, nodes: [] }, headers) };
  },
  zigbee2mqtt: async () => {
    const { publish, receive } = await connectToBroker('zigbee2mqtt/bridge/response/group/add');
    const write = async (number) => {
      const [response] = await Promise.all([
        receive(),
        publish('zigbee2mqtt/bridge/request/group/add', `room-${number}`, false),
      ]);
      if (JSON.parse(response).status !== 'ok') throw new Error(response);
    };
    return { pause: 3000, write };
  },
};

async function keepWriting({ write, pause }) {
  for (let number = 1; ; number++) {
    await write(number).then(
      () => console.log(`written ${number}`),
      (error) => console.log(`failed: ${error.message} ${error.cause ?? ''}`),
    );
    await setTimeout(pause);
  }
}

async function keepProbing({ probe }) {
  for (let last = performance.now(); ; await setTimeout(20)) {
    const response = await fetch(origin + probe).catch(() => undefined);
    await response?.arrayBuffer().catch(() => undefined);
    if (response?.status !== 200) continue;
    const now = performance.now();
    if (now - last > 50) console.log(`gap ${Math.round(now - last)}`);
    last = now;
  }
}

process.stdin.on('end', () => process.exit()).resume();
const client = await PROGRAMS[program]();
await Promise.all([keepWriting(client), process.env.PROBE && keepProbing(client)]);
