/** How Anna's laptop talks to the programs. */

import { signIn } from '../../../../ui-api/dashboard/e2e/household';
import { expect, type Page } from '../../../../ui-api/dashboard/e2e/playwright';
import { docker } from '../../../../ui-api/dashboard/e2e/real-machine';
import { addressOf, curl, eventually } from '../real-apps/home';
import type { Visit } from './story';

/** Requests a path with further options of curl. Like a browser, it keeps cookies and follows redirects. */
export function siteAt({ laptop, id }: Visit, origin: string) {
  const options = ['--location', '--cookie', `/tmp/${id}`, '--cookie-jar', `/tmp/${id}`, '--referer', `${origin}/`];
  return (path: string, ...words: string[]) => curl(laptop, ...options, ...words, `${origin}${path}`);
}

/** Opens an address that is behind Hearth's sign-in, as that of an app is until its setup is confirmed. */
export async function enterAsAnna({ laptop, browser }: Visit, url: string): Promise<Page> {
  await eventually(() => expect(curl(laptop, url)).rejects.toThrow('error: 401'));
  const page = await browser.newPage();
  await page.goto(url);
  await signIn(page, 'Anna');
  await expect(page).toHaveURL(url);
  return page;
}

/** The options of curl that send the cookies of the page. */
export async function cookiesOf(page: Page): Promise<string[]> {
  const cookies = await page.context().cookies(page.url());
  return ['--cookie', cookies.map(({ name, value }) => `${name}=${value}`).join('; ')];
}

/** The options of curl that send JSON. */
export const json = (body: unknown) => ['--json', JSON.stringify(body)];

export const bearer = (token: string) => ['--header', `Authorization: Bearer ${token}`];

/** The value that protects the forms of a Flask program. */
export const csrfTokenOf = (page: string) => page.match(/name="csrf_token"[^>]* value="([^"]*)"/)?.[1] ?? '';

/** Opens a WebSocket from the page, sends the messages, and returns the first answer that has the given fields. */
export function askOverWebSocket<Answer>(page: Page, url: string, messages: object[], fields: object): Promise<Answer> {
  return page.evaluate(
    ({ url, messages, fields }) =>
      new Promise<Answer>((resolve, reject) => {
        const socket = new WebSocket(url);
        socket.onopen = () => {
          for (const message of messages) socket.send(JSON.stringify(message));
        };
        socket.onmessage = ({ data }) => {
          const answer = JSON.parse(data);
          if (Object.entries(fields).some(([name, value]) => answer[name] !== value)) return;
          resolve(answer);
          socket.close();
        };
        socket.onclose = ({ code }) => reject(new Error(`${url} was closed with ${code}`));
      }),
    { url, messages, fields },
  );
}

/** Mosquitto's own clients, in the network of the laptop. They use the port that Hearth has opened. */
export function brokerOf({ server, laptop }: Visit, password: string) {
  const client = async (program: string, ...words: string[]) =>
    docker(
      ...['run', '--rm', `--network=container:hearth-box-${laptop.name}`, 'hearth/app-mosquitto:1', program],
      ...['--host', await addressOf(server), '--username', 'home', '--pw', password, '--qos', '1', ...words],
    );
  return {
    publish: (topic: string, message: string, ...words: string[]) =>
      client('mosquitto_pub', '--topic', topic, '--message', message, ...words),
    /** Returns the message that the broker has retained, or waits a little for one. */
    read: (topic: string) => client('mosquitto_sub', '--topic', topic, '-C', '1', '-W', '10'),
  };
}
