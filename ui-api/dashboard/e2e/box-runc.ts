/** The runc that Docker uses in a box, where Debian's has the flaw CVE-2025-31133. */
import type { Box } from './box';
import { expect } from './browser';
import { WEB_IMAGE } from './real-machine';

const SELECT = '/usr/lib/hearth/select-runc';
const LINK = '/usr/local/sbin/runc';

/**
 * runc hides /proc/timer_list behind the container's /dev/null, which here is a link to a harmless file. An attacker
 * would link to a setting of the kernel instead, and could then write it.
 */
const READ_THROUGH_LINK = `
  mkdir -p /root/dev; ln -sfn /proc/version /root/dev/null
  docker run --rm --network none --volume /root/dev:/dev ${WEB_IMAGE}:1 cat /proc/timer_list 2>&1 || true`;

export async function probeRunc(box: Box): Promise<void> {
  expect(await box.run(READ_THROUGH_LINK)).toMatch(/OCI runtime create failed.*null/);
  await box.run(`${SELECT} remove`);
  expect(await box.run(READ_THROUGH_LINK), "with Debian's runc").toContain('Linux version');

  await box.run(`ln -s /usr/sbin/runc ${LINK}`);
  expect(await box.run(`${SELECT} 2>&1`), "an admin's own runc").toContain(`warning: with ${LINK}, a malicious app`);
  expect(await box.run(`${SELECT} remove; readlink ${LINK}; rm ${LINK}`)).toBe('/usr/sbin/runc');

  await box.run(`${SELECT}; test -L ${LINK}; cp /usr/lib/hearth/runc /usr/local/bin`);
  expect(await box.run(`${SELECT} 2>&1; command -v runc`), 'a fixed runc of the system').toBe('/usr/local/bin/runc');
  await box.run(`rm /usr/local/bin/runc; ${SELECT}; test -L ${LINK}`);
}
