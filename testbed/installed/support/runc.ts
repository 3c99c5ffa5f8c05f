/** The runc that Docker uses in a box, where that of Debian 12 has the flaw CVE-2025-31133. */

import { expect } from '../../../ui-api/dashboard/e2e/browser';
import { WEB_IMAGE } from '../../../ui-api/dashboard/e2e/real-machine';
import type { Box } from './box';

const SELECT = '/usr/lib/hearth/select-runc';
const LINK = '/usr/local/sbin/runc';
const OWN = '/usr/lib/hearth/runc';

/**
 * runc hides /proc/timer_list behind the container's /dev/null, which here is a link to a harmless file. An attacker
 * would link to a setting of the kernel instead, and could then write it.
 */
const READ_THROUGH_LINK = `
  mkdir -p /root/dev; ln -sfn /proc/version /root/dev/null
  docker run --rm --network none --volume /root/dev:/dev ${WEB_IMAGE}:1 cat /proc/timer_list 2>&1 || true`;

export async function probeRunc(box: Box): Promise<void> {
  expect(await box.run(READ_THROUGH_LINK)).toMatch(/OCI runtime create failed.*null/);
  if (!/^runc version 1\.1\./.test(await box.run('PATH=/usr/sbin:/usr/bin runc --version'))) {
    expect(await box.run(`${SELECT} 2>&1; test ! -L ${LINK}`), "the system's runc is fixed").toBe('');
    return;
  }
  await box.run(`${SELECT} remove`);
  // Debian 13 has patched its runc, which the version does not show.
  if ((await box.run('cat /etc/debian_version')).startsWith('12')) {
    expect(await box.run(READ_THROUGH_LINK), "with Debian's runc").toContain('Linux version');
  }

  const system = await box.run('command -v runc');
  await box.run(`ln -s ${system} ${LINK}`);
  expect(await box.run(`${SELECT} 2>&1`), "an admin's own runc").toContain(`warning: with ${LINK}, a malicious app`);
  expect(await box.run(`${SELECT} remove; readlink ${LINK}; rm ${LINK}`)).toBe(system);

  await box.run(`${SELECT}; test -L ${LINK}; cp ${OWN} /usr/local/bin`);
  expect(await box.run(`${SELECT} 2>&1; command -v runc`), 'a fixed runc of the system').toBe('/usr/local/bin/runc');
  await box.run(`rm /usr/local/bin/runc; ${SELECT}; test -L ${LINK}`);
}

/** The box poses as an LXC container, first on a host that lets a fixed runc work, then on one that does not. */
export async function probeRuncInLxc(box: Box): Promise<void> {
  expect(await box.run(`echo lxc >/run/systemd/container; ${SELECT} 2>&1; readlink ${LINK}`)).toBe(OWN);
  const refusing = `#!/bin/sh\n[ "$1" != --version ] || exec /root/runc --version\necho permission denied; exit 1`;
  await box.run(`mv ${OWN} /root/runc; echo '${refusing}' >${OWN}; chmod +x ${OWN}`);
  expect(await box.run(`${SELECT} 2>&1; test ! -L ${LINK}`)).toContain('cannot start containers in this LXC container');
  await box.run(`docker run --rm --network none ${WEB_IMAGE}:1 true; mv /root/runc ${OWN}`);
  await box.run(`echo docker >/run/systemd/container; ${SELECT}; test -L ${LINK}`);
}
