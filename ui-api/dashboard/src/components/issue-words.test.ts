import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Overview } from '../api/overview';
import { t } from '../texts/texts';
import { describeNews, issueDetail } from './issue-words';

const lines = readFileSync(`${import.meta.dirname}/../../e2e/reasons.jsonl`, 'utf8')
  .trim()
  .split('\n');
const examples = lines.map((line): Overview => JSON.parse(line));
const reasonOf = ({ issues, work }: Overview) => issues[0]?.reason ?? work[0]?.chain.at(-1)?.reason;
const apps = { total: 0, available: 0 };
const fine: Overview = { sentence: { code: 'Fine', count: 0, text: '' }, apps, issues: [], work: [] };
const example = (reason: string) => examples.find((overview) => reasonOf(overview) === reason) ?? fine;

test('every reason and fix of the server has words', () => {
  expect(Object.keys(t.reasons).sort()).toEqual(examples.map(reasonOf).sort());
  const fixes = examples.flatMap(({ issues }) => issues).flatMap(({ fixes }) => fixes);
  expect(fixes.filter(({ id }) => !t.issues.fixes[id])).toEqual([]);
});

test('the same news is announced once', () => {
  const { work } = example('Starting');
  expect(describeNews({ ...fine, work: [...work, ...work] }, fine)).toEqual(['Finished: Setting up Jellyfin']);
});

test.each([
  ['Pulling', 'Starting', []],
  ['Starting', 'InSync', ['Finished: Setting up Jellyfin']],
  ['Starting', 'JobFailed', ['Jellyfin failed to initialize']],
  ['JobFailed', 'Starting', []],
  ['ServerPaused', 'InSync', ['Resolved: Auto-repair is paused for the whole server']],
])('from %s to %s is announced as %j', (before, after, news) => {
  expect(describeNews(example(before), example(after))).toEqual(news);
});

test('a missing disk names what it affects once, and not itself', () => {
  const subject = (kind: string, name: string) => ({ object: { kind, name }, chain: [] });
  const affected = [subject('Disk', 'safe'), subject('App', 'music'), subject('Share', 'music')];
  const details = example('DiskMissing').issues.map((issue) => {
    const cause = { object: { kind: 'Disk', name: 'safe' }, summary: null, reason: null };
    return issueDetail({ ...issue, cause, affected });
  });
  expect(details).toEqual([expect.stringMatching(/^Affects Music\. /)]);
});
