/**
 * A server and a laptop with a cable between them. The server runs Hearth on its usual ports, with a Docker, Avahi, Samba
 * and sshd of its own. The laptop finds it by mDNS alone.
 */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, LaunchOptions } from '@playwright/test';
import { Host, type Program } from './host';
import { DASHBOARD, eventually, startBrowser } from './household';
import { docker, WEB_IMAGE } from './real-machine';
import { BINARY, run } from './server';

const { HEARTH_TEST_CADDY_IMAGE = '' } = process.env;

export interface TwoHosts {
  server: Host;
  /** `hearth serve`, whose output is the console of the server. */
  hearth: Program;
  laptop: Host;
  /** Runs on the laptop. */
  browser: Browser;
}

/** Starts both hosts, calls `use`, and removes everything that was created. */
export async function withTwoHosts(options: LaunchOptions, use: (hosts: TwoHosts) => Promise<void>): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'hearth-hosts-'));
  chmodSync(directory, 0o755);
  const server = new Host('home', '192.168.77.5', directory);
  const laptop = new Host('laptop', '192.168.77.20', directory);
  let browser: Browser | undefined;
  try {
    await Promise.all([server.waitUntilStarted(), laptop.waitUntilStarted()]);
    await run('ip', `link add eth0 netns ${server.pid} type veth peer name eth0 netns ${laptop.pid}`.split(' '));
    await Promise.all([joinNetwork(server), joinNetwork(laptop), startDocker(server)]);
    await server.run('host-service start smbd; host-service start sshd');
    const hearth = server.start(`
      echo $$ >/run/hearth.pid
      exec '${BINARY}' serve --data-dir "$PWD/data" --caddy-image ${HEARTH_TEST_CADDY_IMAGE}`);
    await hearth.waitFor(/ serving /);
    browser = await startBrowser(`nsenter ${laptop.namespaces.join(' ')}`, directory, options);
    await eventually(() => laptop.run(`curl --fail --max-time 2 ${DASHBOARD}/healthz`));
    await use({ server, hearth, laptop, browser });
  } finally {
    await browser?.close();
    // Containers end with the host, but their control groups would stay.
    await server.run(REMOVE_CONTAINERS).catch(() => {});
    await Promise.all([server.remove(), laptop.remove()]);
    rmSync(directory, { recursive: true });
  }
}

/** Without a daemon of its own, the socket in the host is still that of this machine. */
const REMOVE_CONTAINERS = `
  test -f /run/private-host/docker.pid
  kill -KILL "$(cat /run/hearth.pid)" || true
  docker ps --all --quiet | xargs docker rm --force`;

/** The commands that a DHCP client would run, in a network without a router. */
export const plugIn = (host: Host) => `
  ip address add ${host.address}/24 broadcast + dev eth0
  ip link set eth0 up`;

/** Without IPv6, whose address arrives seconds later and makes the browser abort its requests. */
function joinNetwork(host: Host): Promise<string> {
  return host.run(`
    ip link set eth0 addrgenmode none || true
    ${plugIn(host)}
    rm -f /etc/resolv.conf; echo 'nameserver 127.0.0.1' >/etc/resolv.conf
    sed -i 's/^hosts:.*/hosts: files mdns4_minimal/' /etc/nsswitch.conf
    printf '[server]\\nuse-ipv6=no\\n' >/etc/avahi/avahi-daemon.conf
    host-service start dbus
    host-service start avahi`);
}

async function startDocker(server: Host): Promise<void> {
  await docker('pull', `${WEB_IMAGE}:1`);
  await Promise.all([
    docker('save', `--output=${server.directory}/images.tar`, HEARTH_TEST_CADDY_IMAGE, `${WEB_IMAGE}:1`),
    server.run('host-service start docker'),
  ]);
  await server.run('docker load --input images.tar');
}
