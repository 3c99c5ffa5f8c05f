/** Knot and Pebble in the laptop's network, which has no way out. Knot is also the home's resolver. */
import { createHash, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Program } from '../../../ui-api/dashboard/e2e/host';
import { startBrowser } from '../../../ui-api/dashboard/e2e/household';
import type { Browser, LaunchOptions } from '../../../ui-api/dashboard/e2e/playwright';
import type { Box } from './box';
import { addNameServer, apply, type Boxes } from './home';

const SERVERS = join(import.meta.dirname, '../../machine/domain-servers');

export const DOMAIN = 'home.family.test';

export interface DomainServers {
  address: string;
  token: string;
  /** Declares the Domain, and returns the command that reads its token. */
  declare(): Promise<string>;
  /** Calls `use` with a browser that trusts only the authority, by default on the laptop. */
  browse(options: LaunchOptions, use: (browser: Browser) => Promise<void>, box?: Pick<Box, 'visit'>): Promise<void>;
}

/** The laptop has the root of the authority in /root/root.crt. */
export async function withDomainServers(
  { server, laptop, directory }: Boxes,
  validSeconds: number,
  use: (servers: DomainServers) => Promise<void>,
): Promise<void> {
  const address = await laptop.run("hostname -I | cut -d ' ' -f 1");
  const command = `exec ${laptop.visit} '${SERVERS}' '${directory}' ${address} 53 14000 15000 ${validSeconds}`;
  const servers = new Program('sh', ['-c', command]);
  const read = (name: string) => readFileSync(join(directory, name), 'utf8');
  const declare = async () => {
    const dns = { provider: 'rfc2136', server: address, credentials: 'dns-token', resolvers: [address] };
    const acme = { server: `https://${address}:14000/dir`, root: read('server.crt') };
    await apply(server, 'Domain', 'home', { name: DOMAIN, dns, acme });
    return `hearth domain set ${DOMAIN} --provider rfc2136 --name-server ${address} --key-name hearth`;
  };
  const browse: DomainServers['browse'] = async (options, use, box = laptop) => {
    const key = new X509Certificate(read('intermediate.crt')).publicKey.export({ type: 'spki', format: 'der' });
    const trust = `--ignore-certificate-errors-spki-list=${createHash('sha256').update(key).digest('base64')}`;
    const browser = await startBrowser(box.visit, directory, { ...options, args: [...(options.args ?? []), trust] });
    await use(browser).finally(() => browser.close());
  };
  try {
    const token = await servers.waitFor(/\S{43}=/);
    for (const box of [server, laptop]) await addNameServer(box, address);
    await laptop.copy(join(directory, 'root.crt'), '/root/root.crt');
    await use({ address, token, declare, browse });
  } finally {
    servers.process.stdin.end();
  }
}
