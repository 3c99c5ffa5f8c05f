/** The keys and the settings of a device. Browsers offer their own cryptography only over https. */
import { x25519 } from '@noble/curves/ed25519.js';
import type { RemoteDevice } from '../../api/resources';

type Connection = NonNullable<NonNullable<RemoteDevice['status']>['connection']>;

const toBase64 = (bytes: Uint8Array) => btoa(String.fromCharCode(...bytes));

export function makeKeys(): { privateKey: string; publicKey: string } {
  const { secretKey, publicKey } = x25519.keygen();
  return { privateKey: toBase64(secretKey), publicKey: toBase64(publicKey) };
}

/**
 * `wg-quick` runs commands from this file as root, so nothing of the server may start a line of its own.
 * With `usesDns`, a phone asks the server for every name: WireGuard's apps cannot limit that to some domains.
 */
export function settingsFile(connection: Connection, privateKey: string, usesDns: boolean): string | undefined {
  const { address, serverAddress, lanAddress, serverKey, endpoint } = connection;
  if (!Object.values(connection).every((value) => /^[\w+/=.:[\]-]*$/.test(value ?? ''))) return undefined;
  const allowed = [serverAddress, lanAddress].filter(Boolean).map((it) => `${it}/32`);
  return `[Interface]
PrivateKey = ${privateKey}
Address = ${address}/32
${usesDns ? `DNS = ${serverAddress}\n` : ''}MTU = 1280

[Peer]
PublicKey = ${serverKey}
Endpoint = ${endpoint}
AllowedIPs = ${allowed.join(',')}
PersistentKeepalive = 25
`;
}
