/** The measurements of `testbed/benches/machine-move`. */
import { expect, test } from '../../../ui-api/dashboard/e2e/playwright';
import type { Box } from '../support/box';
import { applyAppOn, type Machines, withMachines } from '../support/machines';

const BYTES = Number(process.env.HEARTH_BENCHMARK_GIGABYTES) * 1e9;
const DATA = '/var/lib/hearth/instances/*/data/bench';
/** Prints the time at which a box has received that many bytes, so that later passes do not count as part of the copy. */
const ARRIVAL = `counter=/sys/class/net/eth0/statistics/rx_bytes; end=$(($(cat $counter) + ${BYTES}))
  until [ $(cat $counter) -ge $end ]; do sleep 0.5; done; date +%s.%N`;
const SHAPES = {
  files: {
    fill: `for part in $(seq ${Math.ceil(BYTES / 4e7)}); do
      mkdir $part; head -c 40000000 /dev/urandom | split -b 40000 -d -a 3 - $part/; done`,
    change: 'for file in */?00; do head -c 40000 /dev/urandom >$file; done',
  },
  database: {
    fill: `head -c ${BYTES} /dev/urandom >base`,
    change: `for page in $(seq 0 100 ${Math.floor(BYTES / 16384) - 1}); do
      dd if=/dev/urandom of=base bs=16384 count=1 seek=$page conv=notrunc 2>/dev/null; done`,
  },
};

test('machine-move', ({ launchOptions }) => {
  test.setTimeout(0);
  return withMachines(launchOptions, ['attic', 'cellar'], async (home) => {
    for (const [name, shape] of Object.entries(SHAPES)) await measure(home, name, shape);
  });
});

const timeOf = async (box: Box, file: string, kind = 'Y') =>
  Number(await box.run(`stat -c %.3${kind} ${DATA}/${file}`));

async function measure(
  { server, laptop, machines }: Machines<'attic' | 'cellar'>,
  name: string,
  { fill, change }: typeof SHAPES.files,
) {
  const { attic, cellar } = machines;
  // The app changes its data when it is asked to stop, so that no earlier pass has seen any of that.
  const script = `cd /data; hostname >/tmp/index.html; date >>/tmp/index.html; httpd -p 8080 -h /tmp
    trap 'touch stopping; ${change}; sync; touch stopped; exit' TERM; sleep 999999 & wait`;
  const entrypoint = ['sh', '-c', script.replaceAll('$', '$$$$')];
  const service = {
    entrypoint,
    user: '0:0',
    volumes: ['./bench:/data'],
    stop_grace_period: '5m',
    healthcheck: { disable: true },
  };
  await applyAppOn(server, name, 'attic', service);
  await server.run(`hearth wait app/${name}`);
  await attic.run(`cd ${DATA}; ${fill}; sync`);
  const page = `curl -fs --max-time 2 http://${name}.local`;
  /** From the end of the app until the laptop gets a page of its next run. */
  const timeAway = async (command: string, box: Box) => {
    await laptop.run(`until ${page} >/tmp/before; do sleep 1; done`);
    const back = `until ${page} >/tmp/after && ! cmp -s /tmp/before /tmp/after; do sleep 0.2; done; date +%s.%N`;
    const [answeredAt] = await Promise.all([laptop.run(back), server.run(command)]);
    return Number(answeredAt) - (await timeOf(box, 'stopped'));
  };
  const restart = await timeAway(`hearth restart ${name}`, attic);
  const [copiedAt, away] = await Promise.all([cellar.run(ARRIVAL), timeAway(`hearth move ${name} cellar`, cellar)]);
  const copy = Number(copiedAt) - (await timeOf(cellar, '.', 'W'));
  expect(Number(await cellar.run(`du -sb ${DATA} | cut -f1`))).toBeGreaterThan(BYTES);
  console.log(
    `${name}: copy ${copy.toFixed(1)} s, away ${away.toFixed(1)} s, restart ${restart.toFixed(1)} s, ratio ${((away - restart) / copy).toFixed(3)}`,
  );
  await server.run(`hearth uninstall ${name} --data --yes`);
}
