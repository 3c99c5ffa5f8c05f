/**
 * Reads and changes the images and variables of a compose file. Pure.
 *
 * Only the characters of the changed field are replaced. Writing the whole file again would change its layout, and the
 * meaning of values such as `0755`, which Compose reads differently than the YAML library.
 */
import { isMap, isNode, isScalar, isSeq, type Pair, parseDocument, type YAMLMap, type YAMLSeq } from 'yaml';

type Span = [from: number, to: number];

export interface Variable {
  name: string;
  /** As in the file, where `$$` is a dollar sign. */
  value: string;
  span: Span;
}

export interface Service {
  name: string;
  node: YAMLMap;
  /** Missing if the file takes it from another place. */
  image?: { reference: string; span: Span };
  /** Missing if they are shared with other services, so that a form cannot show what a change does. */
  variables?: Variable[];
}

const textOf = (node: unknown) => (isScalar(node) ? String(node.value ?? '') : '');
const splice = (text: string, [from, to]: Span, inserted: string) => text.slice(0, from) + inserted + text.slice(to);
const lineStart = (text: string, at: number) => text.lastIndexOf('\n', at - 1) + 1;
const lineEnd = (text: string, at: number) => `${text}\n`.indexOf('\n', at);
const findPair = (map: YAMLMap, name: string) => map.items.find(({ key }) => textOf(key) === name);

/** From the first node to the last, without the line break that ends a block of text. */
function spanOf(text: string, first: unknown, last = first): Span {
  const [from = 0] = (isNode(first) && first.range) || [];
  const [, to = from] = (isNode(last) && last.range) || (isNode(first) && first.range) || [];
  return [from, from + text.slice(from, to).trimEnd().length];
}

/** Empty if the text is no compose file. */
export function listServices(text: string): Service[] {
  const document = parseDocument(text, { schema: 'failsafe' });
  const services = document.errors.length === 0 && document.get('services');
  return (isMap(services) ? services.items : []).flatMap(({ key, value: node }) => {
    if (!isMap(node)) return [];
    const found = node.get('image', true);
    const image = isScalar(found) ? { reference: textOf(found), span: spanOf(text, found) } : undefined;
    return { name: textOf(key), node, image, variables: listVariables(text, node) };
  });
}

function listVariables(text: string, service: YAMLMap): Variable[] | undefined {
  const environment = findPair(service, 'environment')?.value;
  if (!environment) return service.has('<<') || service.items.length === 0 ? undefined : [];
  const isOwn = (node: unknown) => node === null || (isScalar(node) && !node.anchor);
  if (isSeq(environment) && !environment.anchor && environment.items.every(isOwn)) {
    return environment.items.map((item) => {
      const [name = '', ...value] = textOf(item).split('=');
      return { name, value: value.join('='), span: spanOf(text, item) };
    });
  }
  if (!isMap(environment) || environment.anchor || !environment.items.every(({ value }) => isOwn(value))) return;
  return environment.items.map(({ key, value }) => ({
    name: textOf(key),
    value: textOf(value),
    span: spanOf(text, key, value),
  }));
}

export function setImage(text: string, { image }: Service, reference: string): string {
  if (!image) return text;
  const staysPlain = /\w/.test(text.charAt(image.span[0])) && /^[a-z][\w./:@-]*\w$/i.test(reference);
  return splice(text, image.span, staysPlain ? reference : JSON.stringify(reference));
}

function entryOf(environment: unknown, name: string, value: string): string {
  if (isSeq(environment)) return JSON.stringify(`${name}=${value}`);
  const isPlain = /^[a-z_][\w.-]*$/i.test(name) && !/^(true|false|null)$/i.test(name);
  return `${isPlain ? name : JSON.stringify(name)}: ${JSON.stringify(value)}`;
}

/** Changes the variable, or adds it after the others. */
export function setVariable(text: string, { node, variables = [] }: Service, name: string, value: string): string {
  const environment = node.get('environment', true) as YAMLMap | YAMLSeq | undefined;
  const entry = entryOf(environment, name, value);
  const existing = variables.findLast((variable) => variable.name === name);
  if (existing) return splice(text, existing.span, entry);
  if (!environment) return addEnvironment(text, node, entry);
  const [start] = spanOf(text, environment);
  const last = variables.at(-1)?.span;
  if (!last) return splice(text, [start + 1, start + 1], entry);
  if (environment.flow) return splice(text, [last[1], last[1]], `, ${entry}`);
  const [end, indent] = [lineEnd(text, last[1]), ' '.repeat(start - lineStart(text, start))];
  return splice(text, [end, end], `\n${indent}${isSeq(environment) ? '- ' : ''}${entry}`);
}

function addEnvironment(text: string, service: YAMLMap, entry: string): string {
  const [at] = spanOf(text, (service.items[0] as Pair).key);
  const indent = ' '.repeat(at - lineStart(text, at));
  const inserted = service.flow ? `environment: { ${entry} }, ` : `environment:\n${indent}  ${entry}\n${indent}`;
  return splice(text, [at, at], inserted);
}

export function removeVariable(text: string, { node, variables = [] }: Service, variable: Variable): string {
  const { key, value: environment } = findPair(node, 'environment') as Pair<unknown, YAMLMap | YAMLSeq>;
  const [from, to] = variable.span;
  const index = variables.indexOf(variable);
  const [before, after] = [variables[index - 1], variables[index + 1]];
  if (!before && !after) {
    const end = environment?.flow ? spanOf(text, environment)[1] : to;
    return splice(text, [spanOf(text, key)[0], end], 'environment: {}');
  }
  if (environment?.flow) return splice(text, after ? [from, after.span[0]] : [before?.span[1] ?? from, to], '');
  return splice(text, [lineStart(text, from), lineEnd(text, to) + 1], '');
}

/** `name` and `version` of `name:version@digest`. The colon of a port or of `${TAG:-1}` does not separate them. */
export function splitReference(reference: string): { name: string; version: string } {
  const [tagged = ''] = reference.split('@');
  const masked = tagged.replace(/\$\{[^}]*\}/g, (variable) => 'x'.repeat(variable.length));
  const colon = masked.lastIndexOf(':');
  if (colon <= masked.lastIndexOf('/')) return { name: tagged, version: '' };
  return { name: tagged.slice(0, colon), version: tagged.slice(colon + 1) };
}
