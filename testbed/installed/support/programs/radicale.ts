/** Anna's phone finds the family's calendar in Radicale, and stores appointments. */
import { expect } from '../../../../ui-api/dashboard/e2e/playwright';
import { eventually } from '../real-apps/home';
import { siteAt } from './clients';
import type { Job, Visit } from './story';

export async function openRadicale(visit: Visit): Promise<Job> {
  const site = siteAt(visit, 'http://radicale.local');
  const dav = (path: string, ...words: string[]) => site(path, '--user', `family:${visit.password}`, ...words);
  await eventually(async () =>
    expect(await dav('/.well-known/caldav', '--request', 'PROPFIND')).toContain('<href>/family/</href>'),
  );
  const collections = await dav('/family/', '--request', 'PROPFIND', '--header', 'Depth: 1');
  for (const name of ['calendar', 'contacts']) expect(collections).toContain(`/family/${name}/`);
  await expect(site('/family/calendar/')).rejects.toThrow('401');

  return {
    async add(name) {
      const event = ['BEGIN:VEVENT', `UID:${name}`, `SUMMARY:${name}`, 'DTSTART:20300101T100000Z', 'END:VEVENT'];
      const calendar = ['BEGIN:VCALENDAR', 'VERSION:2.0', ...event, 'END:VCALENDAR'].join('\r\n');
      const upload = ['--request', 'PUT', '--header', 'Content-Type: text/calendar', '--data-binary', calendar];
      await dav(`/family/calendar/${name}.ics`, ...upload);
    },
    list: async () => (await dav('/family/calendar/')).match(/(?<=^SUMMARY:)\w+/gm) ?? [],
  };
}
