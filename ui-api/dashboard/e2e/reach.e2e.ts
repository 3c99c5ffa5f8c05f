/** Who can reach the home: the question after an upgrade, the setting, and what Settings says about strangers. */
import { expectAccessible, expectToFit } from './accessibility';
import { expect, PHONE, test } from './browser';
import { unfold } from './navigation';
import { containing, defined, fixTitle, startingWith, t } from './texts';

test('an admin decides about the reach and names a network', async ({ ownHome }) => {
  const { page, server } = await ownHome({});
  await server.cli('set', 'homenetwork/home', 'reach=Undecided');
  await page.goto('/');
  await expect(page.getByText(defined(t.reasons.ReachUndecided?.title?.(''))).first()).toBeVisible();
  await page.getByRole('button', { name: containing(fixTitle('AnswerAtHome')) }).click();
  await expect(page.getByRole('button', { name: containing(fixTitle('AnswerAtHome')) })).toHaveCount(0);

  await page.goto('/names');
  await unfold(page, t.reach.title);
  const form = page.getByRole('form', { name: t.reach.title });
  await expect(form.getByRole('combobox')).toHaveValue('Home');
  await form.getByLabel(t.reach.networks.label).fill('office');
  await form.getByRole('button', { name: t.reach.save }).click();
  await expect(form.getByText('is not an address or a network')).toBeVisible();
  await form.getByLabel(t.reach.networks.label).fill('203.0.113.0/24, 2001:db8::/48');
  await form.getByRole('button', { name: t.reach.save }).click();
  await expect(form.getByText(t.reach.saved)).toBeVisible();
  await page.reload();
  await unfold(page, t.reach.title);
  await expect(form.getByLabel(t.reach.networks.label)).toHaveValue('203.0.113.0/24, 2001:db8::/48');
});

test('an admin restricts a port that was open before the upgrade', async ({ ownHome }) => {
  const { page, server } = await ownHome({});
  const metadata = { name: 'game', annotations: { 'hearth.dev/open-ports': '7000/tcp' } };
  const permissions = { ports: [{ name: 'game', containerPort: 7000, hostPort: 7000 }] };
  const spec = { compose: 'services: { game: { image: "example/game:1" } }', permissions };
  await server.apply(JSON.stringify({ apiVersion: 'hearth.dev/v1', kind: 'App', metadata, spec }));
  await page.goto('/');
  await page.getByRole('button', { name: containing(fixTitle('AnswerAtHome')) }).click();
  await expect(page.getByRole('button', { name: containing(fixTitle('AnswerAtHome')) })).toHaveCount(0);
  await page.goto('/settings');
  await expect(page.getByRole('region', { name: t.reach.strangers.title })).toContainText(
    t.reach.strangers.sentences.none,
  );
});

test('Settings says whether strangers are kept out', async ({ ownHome }) => {
  const { page, server } = await ownHome({});
  const statement = page.getByRole('region', { name: t.reach.strangers.title });
  await page.getByRole('button', { name: startingWith(t.shell.search) }).click();
  await page.getByRole('dialog').getByRole('textbox').fill('make it safe');
  await page.getByRole('dialog').getByRole('button', { name: t.search.labels.reach }).click();
  await expect(page.getByRole('form', { name: t.reach.title })).toBeVisible();
  await page.goto('/settings');
  await expect(statement).toContainText(t.reach.strangers.sentences.none);

  await server.cli('install', 'minecraft', '--grant', 'port:game:everybody', '--yes');
  await expect(statement).toContainText(t.reach.strangers.sentences.some);
  await expect(statement).toContainText(t.reach.strangers.ports('Minecraft'));
  await server.cli('set', 'app/minecraft', 'permissions.ports[name=game].reach=Home');
  await expect(statement).toContainText(t.reach.strangers.sentences.none);

  await server.cli('remote', 'on');
  await server.cli('set', 'homenetwork/home', 'networks=203.0.113.0/24');
  await expect(statement).toContainText(t.reach.strangers.remote);
  await expect(statement).toContainText(t.reach.strangers.networks('203.0.113.0/24'));
  await page.setViewportSize(PHONE);
  await expectAccessible(page);
  await expectToFit(page);

  await statement.getByRole('link', { name: t.reach.strangers.change }).click();
  const form = page.getByRole('form', { name: t.reach.title });
  await expect(form.getByRole('combobox')).toBeInViewport();
  await form.getByRole('combobox').selectOption('Everybody');
  await form.getByRole('button', { name: t.reach.save }).click();
  await expect(statement).toContainText(t.reach.strangers.sentences.everybody);
});
