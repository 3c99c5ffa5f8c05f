/**
 * The approval inside a sheet, and the password that a tab keeps for the next ones. The simulated machine has no agent, so the
 * tests answer in its place. `testbed/installed/household/approvals.e2e.ts` has the real one.
 */
import type { Page, WebSocketRoute } from '@playwright/test';
import { expectAccessible } from './accessibility';
import { approve } from './approve';
import { expect, PASSWORD, test } from './browser';
import { containing, defined, t } from './texts';

const OBJECT = { kind: 'RemoteAccess', name: 'home' };
const WIREGUARD = { WireGuard: { port: 51820, network: '10.13.0.0/24' } };
const TAILSCALE = { Tailscale: 'https://headscale.example.org' };
const ERASE = { Erase: { drives: 'a drive', fingerprints: ['unknown'], uuid: 'new' } };

const grantsFor = (privilege: object) => [{ object: OBJECT, uid: 'of-home', privilege }];
const field = (page: Page) => page.getByLabel(t.issues.approval.password);

function overviewAsking(privilege: object): string {
  const request = {
    method: 'POST',
    path: '/hearth/v1/approvals',
    contentType: 'application/json',
    body: { grants: grantsFor(privilege) },
    input: { type: 'Secret', field: ['password'] },
  };
  const granted = [`It grants ${Object.keys(privilege)}.`];
  const issue = {
    ...{ id: 'approval', severity: 'NeedsYou', reason: 'ApprovalRequired', isMachineWide: false },
    ...{ title: '', message: '', advice: '', params: {}, affected: [] },
    cause: { object: OBJECT },
    fixes: [{ id: 'Approve', title: 'Approve', params: {}, granted, request }],
  };
  const value = { sentence: { code: 'NeedsYou', count: 1, text: '' }, issues: [issue], work: [] };
  return JSON.stringify({ of: 'overview', type: 'VALUE', value });
}

/** Opens the page of remote access. Its object asks for an approval all the time. */
async function standInForAgent(page: Page) {
  const agent = { password: PASSWORD, approved: [] as unknown[], ask };
  let overview = overviewAsking(WIREGUARD);
  let socket: WebSocketRoute | undefined;
  function ask(privilege: object): void {
    overview = overviewAsking(privilege);
    socket?.send(overview);
  }
  await page.routeWebSocket('**/hearth/v1/live', (opened) => {
    socket = opened;
    opened
      .connectToServer()
      .onMessage((message) => opened.send(JSON.parse(`${message}`).of === 'overview' ? overview : message));
  });
  await page.route('**/hearth/v1/whoami', async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, json: { ...(await response.json()), hasAgent: true } });
  });
  await page.route('**/hearth/v1/approvals', (route) => {
    const { grants, password } = route.request().postDataJSON();
    const causes = [{ field: 'password', message: 'This is not the approval password' }];
    if (password !== agent.password) return route.fulfill({ status: 422, json: { details: { causes } } });
    agent.approved.push(grants);
    return route.fulfill({ status: 204 });
  });
  await page.goto('/remote');
  return agent;
}

/** Saves the settings of WireGuard, and waits for the step that approves them. */
async function saveWireGuard(page: Page): Promise<void> {
  const section = page.getByRole('region', { name: t.remote.wireguard.title });
  await section
    .getByRole('button', { name: new RegExp(`^(${t.remote.wireguard.on}|${t.remote.wireguard.change})$`) })
    .click();
  await page.getByRole('dialog').getByRole('button', { name: t.remote.wireguard.save }).click();
  await expect(page.getByRole('dialog')).toContainText('It grants');
}

async function finish(page: Page, password = PASSWORD): Promise<void> {
  await approve(page, password);
  await expect(page.getByRole('dialog')).toBeHidden();
}

test('two tasks take their approvals inside, with one password', async ({ ownHome }) => {
  const { page } = await ownHome();
  const agent = await standInForAgent(page);
  const sheet = page.getByRole('dialog');
  await saveWireGuard(page);
  await expect(sheet.getByRole('heading', { name: defined(t.approvals.titles.RemoteAccess?.('')) })).toBeVisible();
  await expect(field(page)).toHaveAccessibleDescription(containing(t.approvals.keeps(5, 3)));
  await finish(page);

  agent.ask(TAILSCALE);
  await page.getByRole('button', { name: t.remote.tailscale.on }).click();
  await page.getByLabel(t.remote.tailscale.server).fill(TAILSCALE.Tailscale);
  await page.keyboard.press('Enter');
  await expect(sheet).toContainText('It grants Tailscale.');
  await expect(field(page)).toBeHidden();
  await page.keyboard.press('Enter');
  await expectAccessible(page);
  expect(agent.approved, 'a repeated key approves nothing').toHaveLength(1);
  await finish(page);
  expect(agent.approved).toEqual([grantsFor(WIREGUARD), grantsFor(TAILSCALE)]);
  const stored = [await page.context().storageState(), await page.evaluate(() => JSON.stringify(sessionStorage))];
  expect(JSON.stringify(stored)).not.toContain(PASSWORD);
});

test('the password is asked for again when its window ends', async ({ ownHome }) => {
  const { page } = await ownHome();
  const agent = await standInForAgent(page);
  const approveOnce = async (asksPassword: boolean, why: string) => {
    await saveWireGuard(page);
    await expect(field(page), why).toBeVisible({ visible: asksPassword });
    await finish(page, agent.password);
  };
  await approveOnce(true, 'at first');
  for (const count of [1, 2, 3]) await approveOnce(false, `further approval ${count}`);
  await approveOnce(true, 'after three further approvals');

  agent.ask(ERASE);
  await approveOnce(true, 'for erasing');
  agent.ask(WIREGUARD);

  await page.reload();
  await approveOnce(true, 'after a reload');

  agent.password = 'another long password';
  await saveWireGuard(page);
  await approve(page, PASSWORD);
  await expect(field(page)).toHaveAccessibleDescription(/not the approval password/);
  await expect(page.getByRole('dialog')).toContainText(`${t.remedies.approvalPassword.own}sudo hearth agent approver`);
  await finish(page, agent.password);

  await page.clock.setSystemTime(Date.now() + 6 * 60_000);
  await approveOnce(true, 'after five minutes');
});
