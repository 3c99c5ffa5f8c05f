/** A registry in the network of a box, which has no way out, with images of this machine under their published names. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Program } from '../../../ui-api/dashboard/e2e/host';
import { expect } from '../../../ui-api/dashboard/e2e/playwright';
import { docker } from '../../../ui-api/dashboard/e2e/real-machine';
import { run } from '../../../ui-api/dashboard/e2e/server';
import type { Box } from './box';

const ROOT = join(import.meta.dirname, '../../..');
const MANIFEST = 'application/vnd.docker.distribution.manifest.v2+json';
const INDEX = 'application/vnd.docker.distribution.manifest.list.v2+json';

export const PACKAGES = join(ROOT, 'charts/packages');

/** That of the package's first service. */
export const mainImage = (name: string) =>
  readFileSync(join(PACKAGES, name, 'compose.yaml'), 'utf8').match(/^ +image: (\S+)/m)?.[1] ?? '';

export class Mirror {
  private readonly programs: Program[] = [];
  private address = '';

  constructor(readonly box: Box) {}

  /** This machine has no address in the box's network, so a second registry on its loopback fills the same folder. */
  async start(directory: string): Promise<void> {
    const pid = await run('docker', ['inspect', '--format', '{{.State.Pid}}', `hearth-box-${this.box.name}`]);
    const serve = (name: string, addr: string, ...prefix: string[]) => {
      const file = join(directory, `${name}.yml`);
      const storage = { filesystem: { rootdirectory: join(directory, 'registry') } };
      writeFileSync(file, JSON.stringify({ version: 0.1, storage, http: { addr } }));
      const program = new Program('env', [...prefix, 'docker-registry', 'serve', file]);
      this.programs.push(program);
      return program.waitFor(/(?<=listening on )[^"\s]+/);
    };
    await serve('inside', ':80', 'nsenter', '--target', pid, '--net');
    this.address = await serve('outside', '127.0.0.1:0');
  }

  stop(): void {
    for (const program of this.programs) program.process.kill();
  }

  /** Returns the digest of the index, whose entries are all the same image. */
  async publish(image: string, reference: string, architectures = ['amd64', 'arm64']): Promise<string> {
    const [name = '', tag] = reference.replace(/^\w+\.[\w.]+\//, '').split(':');
    const repository = name.includes('/') ? name : `library/${name}`;
    const local = `${this.address}/${repository}:single`;
    await docker('tag', image, local);
    await docker('push', local).finally(() => docker('rmi', local));
    const manifests = `http://${this.address}/v2/${repository}/manifests`;
    const single = await fetch(`${manifests}/single`, { headers: { accept: MANIFEST } });
    const size = (await single.arrayBuffer()).byteLength;
    const entry = { mediaType: MANIFEST, digest: single.headers.get('docker-content-digest'), size };
    const entries = architectures.map((architecture) => ({ ...entry, platform: { os: 'linux', architecture } }));
    const body = JSON.stringify({ schemaVersion: 2, mediaType: INDEX, manifests: entries });
    const index = await fetch(`${manifests}/${tag}`, { method: 'PUT', headers: { 'content-type': INDEX }, body });
    expect(index.status).toBe(201);
    return index.headers.get('docker-content-digest') ?? '';
  }

  /** Boots a server that takes the images of Docker Hub from here. */
  async boot(server: Box): Promise<void> {
    await server.up('--platform', 'debian-13', '--neighbour', this.box.name);
    await server.copy(join(ROOT, 'agent/package/releasing/trials/use-mirror'), '/root/use-mirror');
    await server.run(`/root/use-mirror ${(await this.box.run('hostname -i')).split(' ')[0]}`);
  }
}
