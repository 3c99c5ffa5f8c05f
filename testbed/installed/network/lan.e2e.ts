/**
 * The firewall of the installed package: apps without the `lan` permission, and LAN-only ports during a boot. The laptop is
 * also the router with its DNS server, a site on the internet and a stranger. A box has no sshd, so a banner stands in for it.
 */
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import type { Box } from '../support/box';
import { apply, applyApp, expectStatus, timed } from '../support/home';
import { addressOf, type Machines, withMachines } from '../support/machines';
import { eventually, provideImage } from '../support/real-apps/home';

const [ROUTER, SITE, STRANGER] = ['192.168.178.1', '203.0.113.80', '198.51.100.9'];
const [HOME_PORT, PUBLIC_PORT] = [9000, 9001];
const RULES = '/etc/hearth/firewall';

interface Place {
  box: Box;
  app: string;
}
type Home = Machines<'attic'> & { places: Place[]; laptopAddress: string };

test.skip(!process.env.HEARTH_TEST_REAL_APPS, 'needs the images of `testbed/test --box` or `--long`');
test.describe.configure({ timeout: 30 * 60_000 });

/** Greets every client on these ports, also after a boot. */
const listen = (box: Box, ports: number[]) =>
  box.run(`cd /etc/systemd/system
    printf '%s\\n' [Socket] Accept=yes ${ports.map((port) => `ListenStream=0.0.0.0:${port}`).join(' ')} \
      [Install] WantedBy=sockets.target >greet.socket
    printf '%s\\n' [Service] 'ExecStart=-/bin/echo hello' StandardOutput=socket >greet@.service
    systemctl enable --now greet.socket`);

/** As DHCP would, before any service starts. */
const useRouter = (box: Box, laptop: string) =>
  box.run(`cat >/etc/systemd/system/router.service <<'END'
[Unit]
DefaultDependencies=no
Before=sysinit.target
[Service]
Type=oneshot
ExecStart=ip route replace default via ${laptop}
ExecStart=sh -c '(echo nameserver ${ROUTER}; echo nameserver 127.0.0.1) >/etc/resolv.conf'
[Install]
WantedBy=sysinit.target
END
    systemctl enable --now router`);

async function setUp({ server, laptop, laptopAddress, places }: Home): Promise<void> {
  await laptop.run(`for address in ${ROUTER} ${SITE} ${STRANGER}; do ip address add $address dev lo; done
    systemd-run dnsmasq --keep-in-foreground --no-resolv --local=/#/ --bind-interfaces --listen-address ${ROUTER} \
      --host-record site.test,${SITE} --host-record mail.test,${laptopAddress}`);
  await listen(laptop, [25, 80]);
  for (const { box } of places) {
    await listen(box, [22]);
    await useRouter(box, laptopAddress);
    await provideImage(box, 'valkey', 1, 'valkey/valkey:8');
  }
  await apply(server, 'MailServer', 'home', { host: 'mail.test', security: 'None', from: 'home@example.org' });
  await apply(server, 'Folder', 'films', {});
  await apply(server, 'Share', 'films', { folder: 'films' });
  await applyApp(server, 'friend');
  const compose = JSON.stringify({ services: { web: { image: `${WEB_IMAGE}:1`, expose: [8080] } } });
  const ports = [
    { name: 'home', containerPort: 8080, hostPort: HOME_PORT, reach: 'Home' },
    { name: 'public', containerPort: 8080, hostPort: PUBLIC_PORT, reach: 'Everybody' },
  ];
  await apply(server, 'App', 'game', { slug: 'game', mainService: 'web', compose, permissions: { ports } });
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'word' }, stringData: { word: 'sesame' } };
  await server.run(`echo '${JSON.stringify(secret)}' | hearth apply -f -`);
  for (const { box, app } of places) {
    await apply(server, 'App', app, {
      slug: app,
      mainService: 'web',
      compose,
      ...(box === server ? {} : { node: 'attic' }),
      values: [{ name: 'WORD', valueFrom: { secretKeyRef: { name: 'word', key: 'word' } } }],
      databases: [{ name: 'db', engine: 'Valkey', version: 8, password: 'WORD' }],
      permissions: { apps: ['friend'], mail: true },
    });
  }
  for (const app of ['game', ...places.map(({ app }) => app)])
    await eventually(() => expectStatus(server, `app/${app}`, 'Ready'));
}

const containerOf = ({ app }: Place) => `hearth_household_${app}-web`;

/** What becomes of a TCP connection from the app: `open`, `refused`, or `silent` after three seconds. */
const connect = (place: Place, target: string) =>
  place.box.run(`pid=$(docker inspect --format '{{.State.Pid}}' ${containerOf(place)}); test $pid != 0
    nsenter --net --target $pid timeout 3 bash -c '</dev/tcp/${target.replace(':', '/')}' 2>/dev/null && echo open ||
      { [ $? = 124 ] && echo silent || echo refused; }`);

async function expectLan({ server, laptopAddress }: Home, place: Place, result: string): Promise<void> {
  const inApp = (command: string) => place.box.run(`docker exec ${containerOf(place)} sh -ec '${command}'`);
  await eventually(() => inApp('timeout 10 wget -qO- http://friend.local | grep Hello'));
  await eventually(() => inApp('echo PING | timeout 5 nc -w 1 db 6379 | grep NOAUTH'));
  for (const target of ['site.test 80', 'mail.test 25']) expect(await inApp(`nc -w 3 ${target}`)).toBe('hello');
  const gateway = await inApp('grep friend.local /etc/hosts | cut -f1');
  const [own, main] = [await addressOf(place.box), await addressOf(server)];
  const ofServer = [22, 445, HOME_PORT, PUBLIC_PORT].map((port) => `${main}:${port}`);
  for (const target of [`${laptopAddress}:80`, `${ROUTER}:80`, `${gateway}:22`, `${own}:22`, ...ofServer]) {
    expect(await connect(place, target), `${place.app} to ${target}`).toBe(result);
  }
}

async function expectBlocked(home: Home): Promise<void> {
  for (const place of home.places) await expectLan(home, place, 'refused');
}

const readNetwork = ({ server }: Home, { app }: Place, field: string) =>
  server.run(`hearth get network/${app} -o 'jsonpath={.status.${field}}'`);

async function toggle(home: Home, place: Place): Promise<void> {
  const identify = () => place.box.run(`docker inspect --format '{{.State.StartedAt}}' ${containerOf(place)}`);
  const before = await identify();
  await eventually(async () => expect(await readNetwork(home, place, 'blockedDestinations')).toContain(ROUTER));
  for (const [lan, result] of [[true, 'open'] as const, [false, 'refused'] as const]) {
    await home.server.run(`hearth set app/${place.app} permissions.lan=${lan}`);
    await eventually(async () => expect(await connect(place, `${ROUTER}:80`)).toBe(result));
    await expectLan(home, place, result);
  }
  expect(await readNetwork(home, place, 'lanEnforcement')).toBe('Enforced');
  expect(await identify()).toBe(before);
}

/** Prints each port to which a stranger has connected, until its input ends. */
const probe = (address: string) => `perl -MIO::Socket::INET -e '$| = 1; $parent = $$;
  for $port (445, ${HOME_PORT}, ${PUBLIC_PORT}) {
    next if fork;
    while (getppid == $parent) {
      print "$port\\n" if IO::Socket::INET->new(LocalAddr => "${STRANGER}", PeerAddr => "${address}:$port", Timeout => 0.1);
      select undef, undef, undef, 0.02;
    }
    exit;
  }
  <STDIN>'`;

/** The agent is held back, so only the saved rules protect the machine. */
async function rebootWithoutAgents(home: Home): Promise<void> {
  const { server, laptop, places } = home;
  const address = await addressOf(server);
  const stranger = laptop.start(probe(address));
  await stranger.waitFor(new RegExp(`${PUBLIC_PORT}`));
  for (const place of places) {
    await place.box.run(`mkdir -p /etc/systemd/system/hearth-agent.service.d
      printf '[Service]\\nExecCondition=test -e /run/agent-may-start\\nRestart=no\\n' >/etc/systemd/system/hearth-agent.service.d/hold.conf`);
    await place.box.reboot();
    await place.box.run('! systemctl is-active hearth-agent && systemctl is-active docker');
    await eventually(async () => expect(await connect(place, `${SITE}:80`)).toBe('open'));
    expect(await connect(place, `${ROUTER}:80`)).toBe('refused');
    for (const port of [445, HOME_PORT]) await eventually(() => laptop.run(`bash -c '</dev/tcp/${address}/${port}'`));
    await place.box.run(`rm -r /etc/systemd/system/hearth-agent.service.d
      systemctl daemon-reload; systemctl start hearth-agent`);
  }
  const seen = stranger.output.length;
  await eventually(async () => expect(stranger.output.slice(seen)).toContain(`${PUBLIC_PORT}`));
  await expectBlocked(home);
  stranger.process.stdin.end();
  await stranger.exitCode;
  expect(new Set(stranger.output.trim().split('\n'))).toEqual(new Set([`${PUBLIC_PORT}`]));
}

async function bootWithDamagedRules(home: Home): Promise<void> {
  const { server, laptop, places } = home;
  await server.run(`systemctl stop hearth-agent; for file in ${RULES}/*; do head -c 200 /dev/urandom >$file; done`);
  await server.reboot();
  expect(await laptop.run(`bash -c 'head -1 </dev/tcp/${await addressOf(server)}/22'`)).toBe('hello');
  expect(await server.run('journalctl --boot --unit hearth-firewall')).toContain(`Cannot load ${RULES}/`);
  await eventually(() => server.run(`for chain in home lan; do grep COMMIT ${RULES}/hearth-$chain.iptables; done`));
  for (const place of places) await eventually(() => expectLan(home, place, 'refused'));
}

test('the firewall holds for apps and through boots', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withMachines(launchOptions, ['attic'], async (machines) => {
    const { server, laptop } = machines;
    const places = [
      { box: server, app: 'notes' },
      { box: machines.machines.attic, app: 'wiki' },
    ];
    const home = { ...machines, places, laptopAddress: await addressOf(laptop) };
    await timed('an app starts on each machine', () => setUp(home));
    await timed('each reaches what it was granted, and no more', () => expectBlocked(home));
    for (const place of places) await timed(`${place.app} gets and loses the permission`, () => toggle(home, place));
    await timed('Docker restarts', async () => {
      for (const { box } of places) await box.run('systemctl restart docker');
      await expectBlocked(home);
    });
    await timed('a stranger probes through a reboot', () => rebootWithoutAgents(home));
    await timed('the saved rules are damaged', () => bootWithDamagedRules(home));
    await timed('a purge removes the rules', async () => {
      await server.run('apt-get purge --yes hearth');
      expect(await server.run('iptables-save; ip6tables-save; ls /etc/hearth')).not.toMatch(
        /hearth-(lan|home)|firewall/,
      );
    });
  }),
);
