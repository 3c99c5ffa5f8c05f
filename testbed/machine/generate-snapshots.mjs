#!/usr/bin/env node
// Writes the snapshot files of years of nightly backups, which restic itself would take many hours to make.
//
//   (restic cat masterkey | tr -d '\n'; echo; restic snapshots --json) | generate-snapshots.mjs COUNT DIRECTORY
//
// The repository must have at least one snapshot made by Hearth. Each night repeats the repository's items, and adds
// invented apps until it has 30 items. All generated snapshots are older than the existing ones, and reuse their data.
import { createCipheriv, createHash, randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ITEMS = 30;
const DAY_MS = 24 * 3600 * 1000;
const POLY1305_PRIME = (1n << 130n) - 5n;
const POLY1305_CLAMP = 0x0ffffffc0ffffffc0ffffffc0fffffffn;

const [count, directory] = [Number(process.argv[2]), process.argv[3]];
const [key, existing] = readFileSync(0, 'utf8').trim().split('\n').map((line) => JSON.parse(line));
const [encryptionKey, macKey, macFactor] = [key.encrypt, key.mac.k, key.mac.r].map((it) => Buffer.from(it, 'base64'));

const littleEndian = (bytes) => BigInt(`0x${Buffer.from(bytes).reverse().toString('hex')}`);
const sha256 = (bytes) => createHash('sha256').update(bytes).digest('hex');
const itemOf = (snapshot) => snapshot.tags?.find((tag) => tag.startsWith('item='));

/** restic's file format: a nonce, the data in AES-256-CTR, and a Poly1305-AES tag of the encrypted data. */
function encrypt(text) {
  const nonce = randomBytes(16);
  const data = createCipheriv('aes-256-ctr', encryptionKey, nonce).update(text);
  const factor = littleEndian(macFactor) & POLY1305_CLAMP;
  let sum = 0n;
  for (let start = 0; start < data.length; start += 16) {
    sum = ((sum + littleEndian([...data.subarray(start, start + 16), 1])) * factor) % POLY1305_PRIME;
  }
  sum += littleEndian(createCipheriv('aes-128-ecb', macKey, null).update(nonce));
  const tag = Buffer.from(BigInt.asUintN(128, sum).toString(16).padStart(32, '0'), 'hex').reverse();
  return Buffer.concat([nonce, data, tag]);
}

const items = [...new Map(existing.filter(itemOf).map((snapshot) => [itemOf(snapshot), snapshot])).values()];
while (items.length < ITEMS) {
  const [name, hash] = [`app/generated-${items.length}`, sha256(`${items.length}`)];
  const tags = [`item=${name}`, `uid=${hash.slice(0, 36)}`, 'machine=hearth', `source=${hash.slice(-16)}`];
  items.push({ ...items[0], tags, paths: items[0].paths.map((path) => `/${name}${path}`) });
}

const [oldest, parents] = [Date.parse(existing[0].time), []];
for (let left = count - 1; left >= 0; left--) {
  const index = left % ITEMS;
  const time = new Date(oldest - Math.floor(left / ITEMS + 1) * DAY_MS - index * 1000);
  const night = new Date(time.getTime() + index * 1000).toISOString().slice(0, 10).replaceAll('-', '');
  const { id: _id, short_id: _shortId, tags, ...snapshot } = items[index];
  const kept = tags.filter((tag) => !/^(backup|sequence)=/.test(tag));
  const changed = { time, parent: parents[index], tags: [`backup=nightly-${night}`, `sequence=${+time}`, ...kept] };
  const file = encrypt(JSON.stringify({ ...snapshot, ...changed }));
  parents[index] = sha256(file);
  writeFileSync(join(directory, parents[index]), file);
}
