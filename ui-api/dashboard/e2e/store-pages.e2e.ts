/** Finding an app, reading about it, and changing it without YAML. */
import { expectAccessible, expectToFit } from './accessibility';
import { expect, heading, PHONE, test, tile } from './browser';
import { defined, t } from './texts';

test('an app is found by its purpose and read about, by keyboard on a phone', async ({ page }) => {
  await page.setViewportSize(PHONE);
  await page.goto('/store');
  await page.getByRole('searchbox').pressSequentially('ads');
  await expect(page.locator('.shelf .about')).toContainText(['AdGuard Home', 'Pi-hole']);
  await expect(page.locator('.shelf .about').nth(1), 'ad blockers rank first').toHaveText('Pi-hole');
  await page.getByRole('link', { name: 'Pi-hole', exact: true }).press('Enter');
  await expect(heading(page)).toHaveText('Pi-hole');
  await expect(page.getByRole('main')).toContainText(/DNS server.*Ports.*Version/s);
  await expect(page.getByRole('link', { name: t.add.about.linkNames.homepage })).toHaveAttribute(
    'href',
    'https://pi-hole.net',
  );
  await expectToFit(page);
  await page.goBack();
  await expect(page.getByRole('searchbox')).toHaveValue('ads');

  await page.keyboard.press('Control+k');
  const search = page.getByRole('dialog');
  for (const [words, first] of Object.entries({
    'password manager': 'Vaultwarden',
    photos: t.shares.names.photos,
    cpu: t.search.labels.usage,
    dropbox: 'Nextcloud',
    adblock: 'AdGuard Home',
    rss: 'FreshRSS',
  })) {
    await search.getByRole('textbox').fill(words);
    await expect(search.locator('.mantine-Spotlight-action').first()).toContainText(first);
  }
  await page.keyboard.press('Enter');
  await expect(page).toHaveURL(/store\/freshrss$/);
});

test('the Store says what the home has, and what would not work', { tag: '@long' }, async ({ ownHome, newUser }) => {
  const { page, server } = await ownHome();
  await server.cli('install', 'pi-hole', '--yes');
  const anna = await newUser(server, 'anna');
  await anna.goto('/store?q=pihole');
  await expect(anna.getByText(t.add.copy.atHome)).toBeVisible();
  await expect(anna.getByRole('button', { name: t.add.installNamed('Pi-hole') })).toHaveCount(0);
  await anna.getByRole('link', { name: 'Pi-hole', exact: true }).click();
  await anna.getByRole('button', { name: t.add.copy.install }).click();
  await expect(anna.getByRole('dialog')).toContainText(`${t.add.copy.exists('Pi-hole')} ${t.add.copy.starts}`);

  await page.goto('/store/adguard-home');
  await page.getByRole('button', { name: t.add.installNamed('AdGuard Home') }).click();
  await expect(page.getByRole('dialog')).toContainText(
    new RegExp(`${t.add.plan.warns(1).replace(/.*warning/, '')}.*The app gets port 54`),
  );
});

test('an own app gets a version, a variable and folders in its form', { tag: '@long' }, async ({ ownHome }) => {
  const { page, server } = await ownHome({
    machine: { registry: { versions: {}, unknown: ['example/diary:0'], unreachable: [], is_down: false } },
  });
  await page.setViewportSize(PHONE);
  await page.goto('/store');
  await page.getByLabel(t.add.own.label).fill('docker run -d --name diary -p 8080:80 -e MODE=old example/diary:0');
  await page.getByRole('button', { name: t.add.own.next }).click();
  await page.getByRole('button', { name: t.add.installNamed('Diary') }).click();
  await expect(tile(page, 'Diary')).toContainText(defined(t.reasons.ImagePullFailed?.state), { ignoreCase: true });

  await page.goto('/apps/household/diary/configuration');
  await page.getByLabel(t.configuration.parts.version, { exact: true }).fill('1.2');
  await page.getByRole('button', { name: t.app.remove.action('MODE') }).press('Enter');
  await page.keyboard.type('PRICE\n');
  await page.keyboard.type('5$ each');
  await page
    .getByRole('button', { name: `${t.form.add} ${defined(t.form.app['spec.permissions.folders']?.item)}` })
    .press('Enter');
  await expect(page.getByLabel(t.configuration.folders.which)).toBeFocused();
  await page.getByLabel(t.configuration.folders.which).selectOption({ label: t.shares.names.photos });
  await expect(page.getByLabel(defined(t.form.app['spec.permissions.folders.path']?.label))).toHaveValue('/mnt/photos');
  await expect(page.getByRole('complementary')).toContainText('Downloads');
  await expect(page.getByRole('complementary')).not.toContainText('household-');
  await expectToFit(page);
  await expectAccessible(page);
  await page.getByRole('button', { name: t.configuration.save }).click();
  await expect(heading(page)).toContainText(t.app.states.ready.sentence);

  await page.goto('/shares/household/media');
  await page.getByRole('button', { name: t.configuration.folders.give }).click();
  await page.getByLabel(t.configuration.folders.app).selectOption({ label: 'Diary' });
  await page.getByRole('button', { name: t.configuration.folders.allow('Diary') }).click();
  await expect(page.getByText(t.shares.appMay.Read(t.shares.names.media))).toBeVisible();
  const { spec } = JSON.parse(await server.cli('get', 'app/diary', '-o', 'json'));
  expect(spec.permissions.folders).toMatchObject([{ path: '/mnt/photos' }, { path: '/media' }]);
  expect(spec.compose).toContain('PRICE: "5$$ each"');
  expect(spec.compose).toContain('example/diary:1.2');
  expect(spec.compose).not.toContain('MODE');
});
