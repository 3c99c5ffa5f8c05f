import { expect, type Page } from '@playwright/test';

/** Gives the approval that the open sheet asks for, in any language. It types the password only if the sheet wants it. */
export async function approve(page: Page, password: string): Promise<void> {
  const form = page.getByRole('dialog').locator('form.approval');
  await expect(form).toBeVisible({ timeout: 60_000 });
  const field = form.locator('[name=approval]');
  if (await field.isVisible()) await field.fill(password);
  await form.locator('[type=submit]').click();
}
