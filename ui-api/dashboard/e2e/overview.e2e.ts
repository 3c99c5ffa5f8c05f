/** What Home tells users, and the fixes that it offers. */
import { readFileSync } from 'node:fs';
import type { Page, WebSocketRoute } from '@playwright/test';
import type { Overview } from '../src/api/overview';
import { expect, heading, test } from './browser';
import { defined, fixTitle, t } from './texts';

/** The server's answer for each reason. A test of the server keeps the file complete. */
const EXAMPLES = readFileSync(`${import.meta.dirname}/reasons.jsonl`, 'utf8')
  .trim()
  .split('\n');

const OTHER_NAMES: Record<string, string> = { immich: 'Immich', homelab: 'homelab' };

const TITLES_WITH_MACHINE: Record<string, string> = {
  ApprovalOnMachine: t.machines.on(t.issues.titled('Jellyfin', defined(t.reasons.ApprovalOnMachine?.state)), 'attic'),
  MachineUnreachable: t.machines.doesNotAnswer('attic'),
};

async function expectOneClickFromHome(page: Page, examples: string[]): Promise<void> {
  const subscribed = new Promise<WebSocketRoute>((resolve) => {
    void page
      .routeWebSocket('**/hearth/v1/live', (socket) => {
        socket
          .connectToServer()
          .onMessage((message) =>
            JSON.parse(`${message}`).of === 'overview' ? resolve(socket) : socket.send(message),
          );
      })
      .then(() => page.goto('/'));
  });
  const socket = await subscribed;
  const main = page.getByRole('main');
  for (const example of examples) {
    const value: Overview = JSON.parse(example);
    const [issue] = value.issues;
    const reason = issue?.reason ?? value.work[0]?.chain.at(-1)?.reason ?? '';
    const words = t.reasons[reason];
    if (!words) throw new Error(`${reason} has no words`);
    const isOfFolder = issue?.affected[0]?.object.kind === 'Folder';
    const app = OTHER_NAMES[issue?.affected[0]?.object.name ?? ''] ?? 'Jellyfin';
    const subject = issue?.cause?.object.kind === 'Disk' ? 'tank' : isOfFolder ? 'Media' : app;
    const name = issue?.affected.length === 0 ? 'Household' : subject;
    const usual = issue ? (words.title?.(name) ?? `${name} ${words.state}`) : 'Setting up Jellyfin';
    const title = TITLES_WITH_MACHINE[reason] ?? usual;
    socket.send(JSON.stringify({ of: 'overview', type: 'VALUE', value }));
    await page.locator('a, button').getByText(title, { exact: true }).click();

    const place = issue ? page.getByLabel(t.details.status.youCan) : main;
    await expect(place, reason).toContainText(words.advice);
    if (reason === 'ApprovalOnMachine') await expect(place).toContainText('sudo hearth agent approve');
    const fixes = place.locator('li:not(.place) :is(a, button)').filter({ hasNotText: /Get help|Copy the command/ });
    if (issue) await expect(fixes, reason).toHaveCount(issue.fixes.length);
    const isInSheet = issue?.isMachineWide || isOfFolder || issue?.cause?.object.kind === 'GitSource';
    await (isInSheet ? page.keyboard.press('Escape') : page.goBack());
  }
}

test('a sample of the reasons is one click from Home, with its fix', async ({ page }) => {
  const sample = EXAMPLES.filter((_, index) => index % 10 === 0);
  await expectOneClickFromHome(page, sample);
});

test('every reason is one click from Home, with its fix', { tag: '@long' }, async ({ page }) => {
  test.slow();
  await expectOneClickFromHome(page, EXAMPLES);
});

test('a pause of the server appears live, is announced, and is ended from Home', async ({ ownHome }) => {
  const { page, server } = await ownHome();
  await expect(heading(page)).toContainText(defined(t.home.sentences.Empty?.(0)[0]));
  await server.cli('pause', '--all', '--for', '1h');
  await expect(heading(page)).toContainText(t.pages.health.needed(1));
  await expect(
    page.locator('[aria-live=polite]', { hasText: defined(t.reasons.ServerPaused?.title?.('')) }),
  ).toBeAttached();
  await page.getByRole('button', { name: fixTitle('Resume') }).click();
  await expect(heading(page)).toContainText(defined(t.home.sentences.Empty?.(0)[0]));
});
