/** The code with which a relay joins. `resources/kinds/src/remote_access/relay_code.rs` defines its format. Pure. */

const KEY = /^[A-Za-z\d+/]{43}=$/;

const toHex = (number: number, digits: number) => number.toString(16).padStart(digits, '0');

/** Takes the relay's private key and the home's public key. Returns nothing if one is no WireGuard key. */
export function relayCode(privateKey: string, homeKey: string): string | undefined {
  if (!KEY.test(privateKey) || !KEY.test(homeKey)) return undefined;
  const bytes = Array.from(atob(privateKey) + atob(homeKey), (character) => character.charCodeAt(0));
  const checksum = bytes.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193) >>> 0, 0x811c9dc5);
  return `hearthrelay1${bytes.map((byte) => toHex(byte, 2)).join('')}${toHex(checksum, 8)}`;
}
