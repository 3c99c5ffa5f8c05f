// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are variables of compose files
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { listServices, removeVariable, type Service, setImage, setVariable, splitReference } from './compose-text';

const first = (text: string) => listServices(text)[0] as Service;
const valuesOf = (text: string) => Object.fromEntries(first(text).variables?.map((it) => [it.name, it.value]) ?? []);
const block = (environment: string) => `services:\n  web:\n    image: a:1 # ours\n${environment}    user: 0755\n`;
const ODD = 'a "b": #c, }\nü=';

test.each([
  ['a map', block('    environment:\n      A: 1 # one\n      B:\n'), { A: '1', B: '' }],
  ['a block of text', block('    environment:\n      A: |\n        x\n        y\n'), { A: 'x\ny\n' }],
  ['a list', block('    environment:\n    - A=1=2\n    - B\n'), { A: '1=2', B: '' }],
  ['a list in one line', block('    environment: [A=1, "B=2",]\n'), { A: '1', B: '2' }],
  ['a map in one line', block('    environment: { A: 1, B }\n'), { A: '1', B: '' }],
  ['an empty list', block('    environment: []\n'), {}],
  ['no variables', block(''), {}],
  [
    'Windows line ends',
    block('    environment:\n      A: 1\n      B: 2\n').replaceAll('\n', '\r\n'),
    { A: '1', B: '2' },
  ],
  ['a service in one line', 'services: { web: { image: a:1, user: 0755 } }', {}],
  ['no last line end', 'services:\n  web:\n    user: 0755\n    image: a:1\n    environment:\n      A: 1', { A: '1' }],
])('variables are added, changed and removed in %s', (_, original, expected) => {
  expect(valuesOf(original)).toEqual(expected);
  let text = setVariable(original, first(original), 'NEW', ODD);
  expect(valuesOf(text)).toEqual({ ...expected, NEW: ODD });
  const names = Object.keys(valuesOf(text));
  for (const name of names) text = setVariable(text, first(text), name, name);
  expect(valuesOf(text)).toEqual(Object.fromEntries(names.map((name) => [name, name])));
  for (const end of [0, -1]) {
    let rest = text;
    for (const left of names.map((_, index) => names.length - index - 1)) {
      const service = first(rest);
      const variable = service.variables?.at(end);
      if (variable) rest = removeVariable(rest, service, variable);
      expect(first(rest).variables).toHaveLength(left);
    }
    expect(parse(rest).services.web).toMatchObject({ image: 'a:1', environment: {} });
    expect(rest).toContain('user: 0755');
  }
});

test('a new image changes nothing else', () => {
  const text = block('');
  expect(setImage(text, first(text), 'b/c:2')).toBe(text.replace('a:1', 'b/c:2'));
  expect(first(setImage(text, first(text), 'x: [')).image?.reference).toBe('x: [');
});

test.each([
  'services: { web: { environment: &shared { A: 1 } } }',
  'x-a: &a { A: 1 }\nservices: { web: { environment: *a } }',
  'x-a: &a { A: 1 }\nservices: { web: { environment: { <<: *a } } }',
  'x-a: &a { environment: { A: 1 } }\nservices: { web: { <<: *a } }',
])('shared variables are left to the text: %s', (text) => {
  expect(first(text).variables).toBeUndefined();
});

test.each(['', '{ broken', 'services: 3', '- a'])('"%s" has no services', (text) => {
  expect(listServices(text)).toEqual([]);
});

test.each([
  ['nginx', 'nginx', ''],
  ['host:5000/a', 'host:5000/a', ''],
  ['host:5000/a:1.2@sha256:ab', 'host:5000/a', '1.2'],
  ['a:${TAG:-1}', 'a', '${TAG:-1}'],
])('%s is %s in version "%s"', (reference, name, version) => {
  expect(splitReference(reference)).toEqual({ name, version });
});
