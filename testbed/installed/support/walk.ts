/** Does tasks with a mouse, on a phone and without a mouse, and prints their clicks. Each leaves a screenshot. */
import { expectToFit } from '../../../ui-api/dashboard/e2e/accessibility';
import { PHONE, test } from '../../../ui-api/dashboard/e2e/browser';
import { goTo } from '../../../ui-api/dashboard/e2e/navigation';
import type { Locator, Page } from '../../../ui-api/dashboard/e2e/playwright';
import { reachWithKeys, tap } from '../../../ui-api/dashboard/e2e/ways';

export const WAYS = ['mouse', 'phone', 'keyboard'] as const;
export type Way = (typeof WAYS)[number];

export class Walk {
  private clicks = 0;

  constructor(
    readonly page: Page,
    readonly way: Way,
  ) {}

  readonly button = (name: string | RegExp) => this.page.getByRole('button', { name, exact: true });
  readonly link = (name: string | RegExp) => this.page.getByRole('main').getByRole('link', { name, exact: true });
  readonly field = (name: string) => this.page.getByLabel(name, { exact: true });
  readonly inSheet = (name: string | RegExp) =>
    this.page.getByRole('dialog').getByRole('button', { name, exact: true });

  async task(name: string, steps: () => Promise<unknown>): Promise<void> {
    await this.page.setViewportSize(this.way === 'phone' ? PHONE : { width: 1280, height: 800 });
    this.clicks = 0;
    await test.step(`${this.way}: ${name}`, steps);
    await expectToFit(this.page, name);
    await this.page.screenshot({ path: test.info().outputPath(`${this.way} ${name}.png`) });
    console.log(`    ${String(this.clicks).padStart(2)} clicks, ${this.way}: ${name}`);
  }

  async press(...targets: Locator[]): Promise<void> {
    for (const target of targets) {
      this.clicks++;
      await (this.way === 'keyboard' ? reachWithKeys : tap)(target);
    }
  }

  /** Choosing the field counts as a click. */
  async type(field: Locator, text: string): Promise<void> {
    this.clicks++;
    await (this.way === 'keyboard' ? reachWithKeys(field, 'ControlOrMeta+a') : field.selectText());
    await this.page.keyboard.insertText(text);
  }

  /** Opening the list and choosing are two clicks. */
  async choose(list: Locator, label: string): Promise<void> {
    this.clicks += 2;
    if (this.way === 'keyboard') await reachWithKeys(list, 'Shift');
    await list.selectOption({ label });
  }

  /** Opens a place or one of its tabs. */
  go(name: string): Promise<void> {
    return goTo(this.page, name, (target) => this.press(target));
  }
}
