/** Playwright for the tests in `testbed/installed`, which has no packages of its own. */
export { type Browser, expect, type LaunchOptions, type Locator, type Page, test } from '@playwright/test';
