/** The measurements of `testbed/benches/freeze`. */
import { test } from '../../../ui-api/dashboard/e2e/playwright';
import { setUpBackups, withBackupDisk } from '../support/backups';
import {
  backUp,
  Client,
  GITEA_ON_SHARED_SERVER,
  HOME_ASSISTANT,
  PATIENCE,
  type Subject,
} from '../support/freeze/programs';
import type { Boxes } from '../support/home';
import { curl, eventually, setUpHome } from '../support/real-apps/home';

const ROUNDS = 3;
const PAGES: Record<string, string> = { ledger: '/', gitea: '/api/v1/version', 'home-assistant': '/manifest.json' };

const median = (values: number[]) => values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;

test('freeze', ({ launchOptions }) => {
  test.setTimeout(0);
  return withBackupDisk(launchOptions, 'debian-13', async (home) => {
    await setUpHome(home, home.deb);
    await setUpBackups(home.server);
    for (const subject of [GITEA_ON_SHARED_SERVER, HOME_ASSISTANT]) await compare(home, subject);
  });
});

/** Downtime is the longest time without a response that a client sees through the proxy. */
async function compare(home: Boxes, subject: Subject): Promise<void> {
  const [{ server, laptop }, { app }] = [home, subject];
  const client = new Client(laptop, subject, await subject.install(home), 'PROBE=1');
  await client.nextWrite();
  await backUp(server, app);
  const downtime = { Freeze: [] as number[], Stop: [] as number[] };
  // A stop closes the client's WebSocket, so the freezes come first.
  for (const mode of ['Freeze', 'Stop'] as const) {
    await server.run(`hearth set app/${app} backup.mode=${mode}`);
    for (let round = 0; round < ROUNDS; round++) {
      const seen = client.lines('gap').length;
      await backUp(server, app);
      await server.run(`hearth wait app/${app} ${PATIENCE}`);
      await eventually(() => curl(laptop, `http://${app}.local${PAGES[subject.program]}`));
      downtime[mode].push(Math.max(50, ...client.lines('gap').slice(seen).map(Number)));
    }
  }
  await client.stop();
  const ratio = median(downtime.Freeze) / median(downtime.Stop);
  console.log(
    `${app}: Freeze ${downtime.Freeze} ms, Stop ${downtime.Stop} ms, ratio of the medians ${ratio.toFixed(3)}`,
  );
  await server.run(`hearth uninstall ${app} --data --yes ${PATIENCE}`);
}
