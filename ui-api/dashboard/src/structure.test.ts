/** Each folder uses only those before it in the list; no kind uses another kind. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, test } from 'vitest';

const ORDER = [
  'design',
  'texts',
  'lib',
  'ui',
  'api',
  'paths.ts',
  'components',
  'kinds',
  'pages',
  'routes.tsx',
  'main.tsx',
  'start.ts',
];
const source = import.meta.dirname;

const files = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter(
  (file) => /\.tsx?$/.test(file) && !file.includes('.test.'),
);
const top = (file: string) => file.split('/')[0] ?? '';

test('imports follow the order of the folders', () => {
  const violations: string[] = [];
  for (const file of files) {
    const imports = [...readFileSync(join(source, file), 'utf8').matchAll(/(?:from|import)\s*\(?'(\.[^']+)'/g)];
    for (const [, path = ''] of imports) {
      const target = relative(source, join(source, dirname(file), path));
      const place = (name: string) =>
        ORDER.findIndex((entry) => entry === top(name) || entry.replace(/\.tsx?$/, '') === top(name));
      const isOtherKind =
        top(file) === 'kinds' && top(target) === 'kinds' && file.split('/')[1] !== target.split('/')[1];
      if (place(target) > place(file) || isOtherKind) violations.push(`${file} imports ${target}`);
    }
  }
  expect(violations).toEqual([]);
});

test('every change is sent through the guard against repetitions', () => {
  const direct = files.filter((file) => readFileSync(join(source, file), 'utf8').includes('useMutation('));
  expect(direct).toEqual(['components/use-request.ts']);
});
