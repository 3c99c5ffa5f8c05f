/** A laptop asks the network as Windows does, and finds the server only while it has shares and only at home. */
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { eventually } from '../../../ui-api/dashboard/e2e/household';
import { HAS_REAL_MACHINE } from '../../../ui-api/dashboard/e2e/real-machine';
import { run } from '../../../ui-api/dashboard/e2e/server';
import type { Box } from '../support/box';
import { apply, expectStatus, withBoxes } from '../support/home';

test.skip(!HAS_REAL_MACHINE, 'needs the settings of `testbed/test --machine`');
test.describe.configure({ timeout: 20 * 60_000 });

const TAGS = { tag: ['@real', '@box', '@long'] };

/** Sends a Probe to the group, asks the first device that answers for its metadata, and prints its name. */
const CLIENT = `import re, socket, urllib.request, uuid
SCHEMAS = 'http://schemas.xmlsoap.org/ws'
def message(to, action, body):
    return (f'<?xml version="1.0" encoding="utf-8"?><soap:Envelope xmlns:soap="http://www.w3.org/2003/05/soap-envelope" '
        f'xmlns:wsa="{SCHEMAS}/2004/08/addressing" xmlns:wsd="{SCHEMAS}/2005/04/discovery" xmlns:wsdp="{SCHEMAS}/2006/02/devprof">'
        f'<soap:Header><wsa:To>{to}</wsa:To><wsa:Action>{SCHEMAS}/{action}</wsa:Action>'
        f'<wsa:MessageID>{uuid.uuid4().urn}</wsa:MessageID></soap:Header><soap:Body>{body}</soap:Body></soap:Envelope>').encode()
out = socket.socket(type=socket.SOCK_DGRAM)
out.settimeout(3)
probe = '<wsd:Probe><wsd:Types>wsdp:Device</wsd:Types></wsd:Probe>'
out.sendto(message('urn:schemas-xmlsoap-org:ws:2005:04:discovery', '2005/04/discovery/Probe', probe), ('239.255.255.250', 3702))
try:
    match = out.recv(9000).decode()
except socket.timeout:
    print('nobody')
    raise SystemExit
text = lambda tag, xml: re.search(f'<{tag}>([^<]+)', xml)[1]
get = message(text('wsa:Address', match), '2004/09/transfer/Get', '')
request = urllib.request.Request(text('wsd:XAddrs', match), get, {'Content-Type': 'application/soap+xml'})
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
print(text('pub:Computer', opener.open(request, timeout=5).read().decode()))`;

const discover = (laptop: Box) => run('sh', ['-c', `${laptop.visit} python3 -c "$0"`, CLIENT]);
const listeners = (server: Box) =>
  server.run("ss --no-header --listening --numeric --tcp 'sport = :3702 or sport = :5355' | awk '{ print $4 }'");
const stateOf = (server: Box, unit: string) => server.run(`systemctl is-active ${unit} || true`);

test('Windows finds a server with shares, by its name and only at home', TAGS, ({ launchOptions }) =>
  withBoxes(launchOptions, ['--online', '--platform', 'debian-13'], async ({ server, laptop, deb }) => {
    const expectListed = (name: string) =>
      eventually(async () => expect(await discover(laptop)).toBe(`${name.toUpperCase()}/Workgroup:WORKGROUP`));
    const expectState = (state: string) =>
      eventually(async () => expect(await stateOf(server, 'hearth-wsdd2')).toBe(state));

    await test.step('one run of apt installs both, and starts no service of wsdd2', async () => {
      await server.copy(deb, '/var/tmp/hearth.deb');
      await server.run('apt-get update; apt-get install --yes --no-install-recommends wsdd2 /var/tmp/hearth.deb');
      expect(await server.run('systemctl is-enabled wsdd2 || true')).toBe('masked');
      expect(await stateOf(server, 'wsdd2')).toBe('inactive');
    });
    await test.step('a share makes it answer on one interface', async () => {
      await eventually(() => apply(server, 'Folder', 'films', {}));
      await apply(server, 'Share', 'films', { folder: 'films' });
      await expectStatus(server, 'share/films', 'Ready');
      await expectListed(server.name);
      expect(await listeners(server)).toBe('0.0.0.0%eth0:3702');
    });
    await test.step('it goes on answering after Docker has added a network', async () => {
      await server.run('docker network create another');
      await expectListed(server.name);
      expect(await listeners(server)).toBe('0.0.0.0%eth0:3702');
    });
    await test.step('it follows a new name', async () => {
      await server.run('hostname attic');
      await expectListed('attic');
    });
    await test.step("it gives way to the owner's service, and returns after it", async () => {
      await server.run('systemctl unmask wsdd2; systemctl enable --now wsdd2');
      await expectState('inactive');
      await server.run('/var/lib/dpkg/info/hearth.postinst configure');
      expect(await stateOf(server, 'wsdd2')).toBe('active');
      expect(await server.run('systemctl is-enabled wsdd2')).toBe('enabled');
      await server.run('systemctl disable --now wsdd2');
      await expectState('active');
    });
    await test.step('it ends with the last share', async () => {
      await server.run('hearth delete share/films --yes');
      await expectState('inactive');
      expect(await discover(laptop)).toBe('nobody');
    });
  }),
);
