/** Prints what tests measure, and of each failure only the error and its place. */
import { relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { Reporter, TestCase, TestError, TestResult } from '@playwright/test/reporter';

const ERROR_LINES = 14;

export default class ShortReporter implements Reporter {
  onStdOut(text: string | Buffer): void {
    process.stdout.write(text);
  }

  onTestEnd(test: TestCase, { errors }: TestResult): void {
    for (const error of errors) this.onError(error);
    if (errors.length > 0) console.error(`error: the browser test "${test.title}" failed\n`);
  }

  onError({ message, value, location }: TestError): void {
    const lines = stripVTControlCharacters(message ?? value ?? '').split(/\n+/);
    for (const line of lines.slice(0, ERROR_LINES)) console.error(line.slice(0, 400));
    if (location) console.error(`  at ${relative('.', location.file)}:${location.line}`);
  }
}
