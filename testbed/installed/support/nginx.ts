/** Real nginx with the manual's configuration, on the server and in front of Hearth. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../../../ui-api/dashboard/e2e/server';
import type { Boxes } from './home';

export const NGINX_PORT = 8088;

export async function startNginx({ server, directory }: Boxes): Promise<void> {
  const manual = readFileSync(join(import.meta.dirname, '../../../docs/network/reverse-proxy.md'), 'utf8');
  const location = manual.match(/^location \/ \{$.*?^\}$/ms)?.[0].replace(':8480', ':80');
  if (!location) throw new Error('The manual has no configuration for nginx');
  // The box is offline, and installing the package would start nginx on port 80.
  await run('sh', ['-ec', 'cd "$0"; apt-get download nginx; dpkg --extract nginx_*.deb nginx', directory]);
  await server.copy(join(directory, 'nginx/usr/sbin/nginx'), '/usr/local/bin/nginx');
  await server.run(`chmod +x /usr/local/bin/nginx; mkdir -p /var/lib/nginx /var/log/nginx
    cat >/etc/nginx.conf <<'END'
daemon off; events {} http { server { listen ${NGINX_PORT}; listen [::]:${NGINX_PORT};
${location}
} }
END
    nginx -t -c /etc/nginx.conf; systemd-run --unit nginx nginx -c /etc/nginx.conf`);
}
