/** The package on machines that differ from a plain Debian: a firewall, LXC, no `docker` command, another init. */
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, eventually } from '../../../ui-api/dashboard/e2e/household';
import { docker, HAS_REAL_MACHINE, WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import { run } from '../../../ui-api/dashboard/e2e/server';
import { buildTarball } from '../support/box';
import { applyApp, type Boxes, withBoxes } from '../support/home';
import { probeRuncInLxc } from '../support/runc';

const LONG = { tag: ['@real', '@box', '@long'] };
const OPEN_DASHBOARD = `curl --fail --no-progress-meter --max-time 5 ${DASHBOARD}/healthz`;

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 15 * 60_000 });

test('the installer and doctor say how to open the firewall, and LXC keeps its containers', LONG, ({ launchOptions }) =>
  withBoxes(launchOptions, [], async (boxes) => {
    const { server, laptop, deb } = boxes;
    await installFromDebian(boxes, 'ufw');
    await server.run('ufw logging off; ufw --force enable');
    await server.copy(deb, '/root/hearth.deb');
    const commands = (text: string) => text.match(/ufw allow \d+\/\w+/g) ?? [];
    const advised = commands(await server.run('dpkg --install /root/hearth.deb'));
    expect(advised).toEqual(['ufw allow 80/tcp', 'ufw allow 443/tcp', 'ufw allow 445/tcp']);
    await eventually(() => laptop.run('getent hosts hearth.local'));
    await expect(laptop.run(OPEN_DASHBOARD)).rejects.toThrow(/timed out|timeout/i);
    await server.run(advised.join('; '));
    await eventually(() => laptop.run(OPEN_DASHBOARD));

    await startApp(boxes);
    const doctor = () => server.run('hearth doctor || true');
    const report = await doctor();
    expect(report).toMatch(/firewall +ufw is blocking other devices from \d+\/tcp \(app notes/);
    await server.run(commands(report).join('; '));
    expect(await doctor()).not.toContain('ufw is blocking');

    await server.run('sed -i /5353/d /etc/ufw/before.rules; ufw reload');
    expect(commands(await doctor())).toContain('ufw allow 5353/udp');
    await probeRuncInLxc(server);
  }),
);

test('Docker’s snap blocks only the first installation, and apps can open many files', LONG, ({ launchOptions }) =>
  withBoxes(launchOptions, [], async (boxes) => {
    const { server, deb } = boxes;
    await server.copy(deb, '/root/hearth.deb');
    const install = () => server.run('dpkg --install /root/hearth.deb 2>&1 || echo refused');
    // The containerd of Docker 29 sets no limit of its own, and so gets systemd's default.
    await server.run(`
      sed -i /LimitNOFILE/d /usr/lib/systemd/system/containerd.service
      systemctl daemon-reload; systemctl restart containerd docker; mkdir -p /snap/docker/current`);
    expect(await install()).toMatch(/Docker is installed as a snap[\s\S]*refused/);
    await server.run('rm -r /snap/docker');
    expect(await install()).not.toContain('refused');

    await startApp(boxes);
    const readLimit = () =>
      server.run(`prlimit --nofile --noheadings --raw --output SOFT \\
        --pid $(docker inspect --format {{.State.Pid}} $(docker ps --quiet --filter name=notes))`);
    expect(Number(await readLimit())).toBeGreaterThan(4096);
    await server.run('systemctl restart containerd docker');
    await eventually(async () => expect(Number(await readLimit())).toBeGreaterThan(4096));

    await server.run('mkdir -p /snap/docker/current');
    expect(await install()).not.toContain('refused');
    await eventually(() => server.run('(hearth doctor || true) | grep "snap remove docker"'));
    await server.run('apt-get remove --yes hearth; test ! -e /etc/systemd/system/containerd.service.d');
  }),
);

test('the package is removed and purged without the docker command', LONG, ({ launchOptions }) =>
  withBoxes(launchOptions, ['--platform', 'docker-28'], async (boxes) => {
    const { server, deb } = boxes;
    await server.install(deb);
    await startApp(boxes);
    await server.run(
      `docker run --detach --name own ${WEB_IMAGE}:1; cp /usr/bin/docker /root; dpkg --purge docker-cli`,
    );
    const containers = () => server.run('/root/docker ps --all --format {{.Names}}');
    await server.run('apt-get remove --yes hearth');
    expect(await containers()).toContain('notes');
    expect(await containers()).not.toContain('hearth-server');
    await server.run('apt-get purge --yes hearth; test -d /var/lib/hearth/instances-purged-*');
    expect(await containers()).toBe('own');
    expect(await server.run('/root/docker network ls; /root/docker images')).not.toMatch(/hearth|notes/);
  }),
);

test('an NVIDIA GPU is attached through CDI once it is approved', LONG, ({ launchOptions }) =>
  withBoxes(launchOptions, ['--platform', 'docker-28'], async (boxes) => {
    const { server, deb } = boxes;
    await server.install(deb);
    await startApp(boxes);
    const awaitReason = (reason: string) =>
      eventually(async () => expect(await server.run('hearth get app/notes -o json')).toContain(reason));
    await server.run(`hearth set app/notes 'permissions.devices=[{"path":"nvidia.com/gpu=0"}]'`);
    await awaitReason('ApprovalRequired');
    await server.run('hearth agent approve container/notes-web --yes');
    await awaitReason('DeviceMissing');

    // /dev/zero stands in for each card.
    const gpu = (name: string) => ({
      name,
      containerEdits: { deviceNodes: [{ path: `/dev/nvidia${name}`, hostPath: '/dev/zero' }] },
    });
    const spec = { cdiVersion: '0.5.0', kind: 'nvidia.com/gpu', devices: [gpu('0'), gpu('1')] };
    await server.run(`mkdir -p /etc/cdi; echo '${JSON.stringify(spec)}' >/etc/cdi/nvidia.json`);
    const listGpus = () => server.run("hearth exec notes -- sh -c 'echo /dev/nvidia*' </dev/null");
    await server.run('hearth reconcile container/notes-web');
    await eventually(async () => expect(await listGpus()).toBe('/dev/nvidia0'));
    await server.run('hearth wait app/notes');
    expect(await server.run('hearth drift list')).not.toContain('notes');

    await server.run("hearth set app/notes 'permissions.devices=[]' --wait");
    expect(await listGpus()).toBe('/dev/nvidia*');
  }),
);

test('a purge keeps the passwords that belong to the kept data', LONG, ({ launchOptions }) =>
  withBoxes(launchOptions, [], async (boxes) => {
    const { server, deb } = boxes;
    await server.install(deb);
    await startApp(boxes);
    await server.run(`echo '{ apiVersion: v1, kind: Secret, metadata: { name: notes }, stringData: { key: kept } }' |
      hearth apply --filename -; apt-get purge --yes hearth
      cd /var/lib/hearth; mv instances-purged-* instances; mv server-purged-* server`);
    await server.load(`${WEB_IMAGE}:1`);
    await server.install(deb);
    await eventually(() => server.run('hearth wait app/notes --timeout 5s'));
    expect(await server.run("hearth get secret/notes --reveal -o 'jsonpath={.data.key}'")).toBe(btoa('kept'));
  }),
);

test('OpenRC starts, restarts and stops the agent', LONG, ({ launchOptions }) =>
  withBoxes(launchOptions, [], async (boxes) => {
    const { server, laptop, directory } = boxes;
    await installFromDebian(boxes, 'openrc libeinfo1 librc1 insserv');
    // systemd goes on running Docker and Avahi, but the installer no longer finds it.
    await server.run(`
      rm -r /bin/systemctl /run/systemd/system; rm -f /etc/runlevels/*/*
      mkdir -p /run/openrc; touch /run/openrc/softlevel; openrc default`);
    await server.copy(await buildTarball(directory, '1'), '/root/hearth.tar');
    expect(await server.run('cd /root; tar -xf hearth.tar; hearth-1/install')).toContain('setup code');
    await eventually(() => laptop.run(OPEN_DASHBOARD));

    const findAgent = "pgrep --full '/hearth agent$'";
    const killed = await server.run(`pid=$(${findAgent}); kill -KILL $pid; echo $pid`);
    await eventually(() => server.run(`pid=$(${findAgent}); test $pid != ${killed}; hearth agent status`));
    await server.run(`pid=$(${findAgent}); rc-service hearth-agent stop; test ! -e /proc/$pid`);
    // As at boot.
    await server.run('openrc default');
    await eventually(() => server.run('rc-service hearth-agent status; hearth agent status'));
    await server.run('rc-service hearth-firewall status');
    await server.run(`pid=$(${findAgent}); /root/hearth-1/install purge; test ! -e /proc/$pid`);
    expect(await server.run('rc-update show; docker ps --all --quiet')).toBe('');
  }),
);

/** Downloads on this machine, since the box has no way out. */
async function installFromDebian({ server, directory }: Boxes, packages: string): Promise<void> {
  const downloads = join(directory, 'downloads');
  mkdirSync(downloads);
  await run('sh', ['-ec', `cd '${downloads}'; apt-get download ${packages}`]);
  for (const file of readdirSync(downloads)) await server.copy(join(downloads, file), `/root/debs/${file}`);
  await server.run('dpkg --install /root/debs/*');
}

async function startApp({ server }: Boxes): Promise<void> {
  await docker('pull', `${WEB_IMAGE}:1`);
  await server.load(`${WEB_IMAGE}:1`);
  await applyApp(server, 'notes');
  await eventually(() => server.run('hearth wait app/notes --timeout 5s'));
}
