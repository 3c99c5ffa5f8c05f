/** Real Gitea with PostgreSQL runs under Docker Compose, moves into Hearth despite kills, and leaves again. */
import { approve } from '../../../ui-api/dashboard/e2e/approve';
import { expect, test } from '../../../ui-api/dashboard/e2e/browser';
import { DASHBOARD, open, passwordOf, press, signIn } from '../../../ui-api/dashboard/e2e/household';
import { t } from '../../../ui-api/dashboard/e2e/texts';
import type { Box } from '../support/box';
import { AGENT_PID, timed, withBoxes } from '../support/home';
import { dump, HAS_COMPOSE, provideCompose, running, startProject } from '../support/real-apps/compose-project';
import { curl, eventually, provideImage, quote, setUpHome } from '../support/real-apps/home';

const IMPORT = 'hearth import --running forge --yes';

/** This image of the tests also has the commands of BusyBox. */
const BUSYBOX = 'valkey/valkey:8';
const BEHIND_VPN = `services:
  vpn: { image: "${BUSYBOX}", init: true, entrypoint: [sleep, 1d], cap_add: [NET_ADMIN], ports: ["8090:8080"] }
  web:
    image: "${BUSYBOX}"
    init: true
    entrypoint: [httpd, -f, -p, "8080", -h, /films]
    network_mode: service:vpn
    volumes: [/srv/films:/films]`;
const OF_CASAOS = `name: notes
services:
  notes:
    image: "${BUSYBOX}"
    init: true
    entrypoint: [httpd, -f, -p, "8080", -h, /data]
    network_mode: bridge
    ports: [{ target: 8080, published: "8091", protocol: tcp }]
    volumes: [{ type: bind, source: /DATA/AppData/notes, target: /data }]
x-casaos: { main: notes, port_map: "8091" }`;

/** What ends Hearth in each phase of the move. */
const KILLS: [string, string, (server: Box) => Promise<unknown>][] = [
  ['Copying', `kill -9 ${AGENT_PID}`, async () => {}],
  ['Starting', "kill -9 $(docker inspect --format '{{.State.Pid}}' hearth-server)", async () => {}],
  ['Copying', 'true', (server) => server.cut().then(server.boot)],
];

test.skip(!HAS_COMPOSE, 'needs the programs of `testbed/test --box` or `--long`');
test.describe.configure({ timeout: 20 * 60_000 });

test(
  'a Compose project moves in with its data, and out again',
  { tag: ['@real', '@box', '@long'] },
  ({ launchOptions }) =>
    withBoxes(launchOptions, [], async (home) => {
      const { server } = home;
      await setUpHome(home, home.deb);
      const gitea = await timed('Gitea runs under Compose', () => startProject(home));
      const before = await gitea.rows();
      expect(before).toContain('Issue 20');
      const dumped = await dump(server);
      const expectEveryRow = async () => {
        const now = new Set(await dump(server));
        expect(dumped.filter((row) => !now.has(row))).toEqual([]);
      };

      await timed('nothing is read before root approves', async () => {
        expect(await server.run('hearth import --running')).toContain('the Compose project forge');
        await expect(server.run(IMPORT)).rejects.toThrow('approve');
        await server.run('hearth agent approve import/forge --yes');
      });
      await timed('it stays while a container outside the project calls its database', async () => {
        await server.run(`docker run --detach --name reader --network forge_default --env DB_HOST=db \\
          --entrypoint sleep postgres:17 1d`);
        await expect(server.run(IMPORT)).rejects.toThrow(/reader connects to forge-db-1.*--accept-loss reader/);
        expect(await running(server)).toEqual(['compose', 'compose']);
        await server.run('docker rm --force --volumes reader');
      });
      await timed('it moves in', async () => {
        const output = await server.run(IMPORT);
        expect(output).toMatch(/Copies the volume rows/);
        expect(output).not.toContain('s3cr');
        expect(await running(server)).toEqual(['hearth', 'hearth']);
        expect(await gitea.rows()).toBe(before);
        await expectEveryRow();
        expect((await gitea.api('settings/api')).max_response_items, 'the override file counts').toBe(77);
        await gitea.addIssue('Written in Hearth');
      });

      for (const [phase, kill, then] of KILLS) {
        await timed('it moves back', async () => {
          await server.run(`hearth import --running forge --undo; hearth uninstall forge --data --yes
          hearth delete import/forge --yes`);
          expect(await running(server)).toEqual(['compose', 'compose']);
          await eventually(async () => expect(await gitea.rows()).toBe(before));
        });
        await timed(`it moves in despite "${kill}" while ${phase}`, async () => {
          await server.run(`${IMPORT} || hearth agent approve import/forge --yes
          ${IMPORT} >/tmp/move 2>&1 &
          until hearth get import/forge -o 'jsonpath={.status.phase}' | grep -q ${phase}; do kill -0 $!; done; ${kill}`);
          await then(server);
          await eventually(() => server.run("hearth get import/forge -o 'jsonpath={.status.phase}' | grep Done"));
          expect(await running(server)).toEqual(['hearth', 'hearth']);
          expect(await gitea.rows()).toBe(before);
          await expectEveryRow();
        });
      }

      await timed('exported, it runs without Hearth', async () => {
        await gitea.addIssue('Written in Hearth');
        const latest = await gitea.rows();
        await server.run(`hearth export app/forge --compose /opt/exported; hearth uninstall forge --data --yes
        cd /opt/exported; docker-compose --project-name exported up --detach`);
        await eventually(async () => expect(await gitea.rows()).toBe(latest));
      });
    }),
);

test('apps behind a VPN and from CasaOS move in', { tag: ['@real', '@box', '@long'] }, ({ launchOptions }) =>
  withBoxes(launchOptions, [], async (home) => {
    const { server, laptop } = home;
    await setUpHome(home, home.deb);
    await provideCompose(server);
    await provideImage(server, 'valkey', 1, BUSYBOX);
    const runImport = (name: string, options = '') =>
      server.run(`hearth import --running ${name} --yes || hearth agent approve import/${name} --yes
        hearth import --running ${name} ${options} --yes & move=$!
        while kill -0 $move 2>/dev/null; do
          for object in $({ hearth get folders -o name; hearth get containers -o name; } | sed 's/.hearth.dev//'); do
            hearth agent approve $object --yes >/dev/null 2>&1 || true
          done
          sleep 2
        done
        wait $move`);
    const page = (name: string, path: string) => curl(laptop, `http://${name}.local/${path}`);

    await timed('a downloader keeps the network of its VPN, and its films stay where they are', async () => {
      await server.run(`mkdir -p /opt/loader /srv/films; echo first >/srv/films/film; cd /opt/loader
        printf '%s\\n' ${quote(BEHIND_VPN)} >compose.yaml; docker-compose up --detach
        docker-compose exec -T web sh -c 'mkdir /uploads; echo cat >/uploads/photo'`);
      await runImport('loader', '--adopt /srv/films');
      expect(await server.run('docker exec hearth_household_loader-web cat /uploads/photo')).toContain('cat');
      await eventually(async () => expect(await page('loader', 'film')).toBe('first'));
      await server.run('echo second >/srv/films/film; docker restart hearth_household_loader-vpn');
      await eventually(async () => expect(await page('loader', 'film')).toBe('second'));
    });
    await timed('an app comes from the disk of a CasaOS, in the browser', async () => {
      await server.run(`mkdir -p /mnt/old; cd /mnt/old; mkdir -p var/lib/casaos/apps/notes DATA/AppData/notes
        echo kept >DATA/AppData/notes/note; printf '%s\\n' ${quote(OF_CASAOS)} >var/lib/casaos/apps/notes/docker-compose.yml`);
      const anna = await open(home, `${DASHBOARD}/store`);
      await signIn(anna, 'anna');
      await press(anna, `${t.add.bring.import} notes`);
      await approve(anna, passwordOf('anna'));
      await press(anna, t.add.bring.confirm);
      await expect(anna.getByText(t.add.bring.phases.Done)).toBeVisible({ timeout: 150_000 });
      await eventually(async () => expect(await page('notes', 'note')).toBe('kept'));
    });
  }),
);
