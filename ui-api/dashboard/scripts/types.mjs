// Writes src/api/generated/ from `schemas/`, which the Rust types generate. `--check` only reports whether it is up to date.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { compile } from 'json-schema-to-typescript';

const folder = new URL('../../../schemas/', import.meta.url);
const read = (path, adapt) => JSON.parse(readFileSync(new URL(path, folder), 'utf8'), adapt);
const list = (path) => readdirSync(new URL(path, folder)).filter((name) => name.endsWith('.json'));

/** A schema that stands for a TypeScript type. */
const named = (type, description) => ({ tsType: type, description });
const objectOf = (fields) => ({
  type: 'object',
  properties: Object.fromEntries(fields.map(({ name, schema }) => [name, schema])),
  required: fields.filter(({ required = true }) => required).map(({ name }) => name),
});

/** Returns an interface with one field for each schema. */
async function interfaceOf(name, schemas) {
  const schema = { type: 'object', properties: schemas, required: Object.keys(schemas) };
  const options = { bannerComment: '', additionalProperties: false, ignoreMinAndMaxItems: true };
  const text = await compile(schema, name, options);
  // Each comment takes one line.
  return text.replace(/\/\*\*\n.*?\*\//gs, (comment) => comment.replace(/(\n *\*(?!\/))+ ?|\n */g, ' '));
}

async function kindTypes() {
  const isReason = (key, value) =>
    value?.$ref === 'reason.json' || (key === 'reason' && value.enum?.includes('InSync'));
  const adapt = (key, value) => (isReason(key, value) ? named('Schemas["Reason"] | null', value.description) : value);
  const schemas = {};
  for (const file of list('json/v1/').filter((name) => !['case.json', 'reason.json'].includes(name))) {
    const { spec, status } = read(`json/v1/${file}`, adapt).properties;
    const kind = file[0].toUpperCase() + file.slice(1, -'.json'.length);
    schemas[kind] = { type: 'object', required: ['spec'], properties: { spec, ...(status && { status }) } };
  }
  return `import type { Schemas } from "./api";\n${await interfaceOf('Kinds', schemas)}`;
}

/** An optional field of a response is left out when it has no value, so it is never null. */
function removeNulls(schema) {
  for (const [name, field] of Object.entries(schema.properties ?? {})) {
    if (schema.required?.includes(name)) continue;
    if (Array.isArray(field.type)) field.type = field.type.find((type) => type !== 'null');
    if (field.enum) field.enum = field.enum.filter((value) => value !== null);
    if (field.anyOf) field.anyOf = field.anyOf.filter(({ type }) => type !== 'null');
  }
  for (const variant of schema.oneOf ?? schema.anyOf ?? []) removeNulls(variant);
}

/** Only JSON and empty bodies have a type. An endpoint without a `response` is used through its URL. */
function describeEndpoint({ parameters = [], requestBody, responses: { '2XX': success } }) {
  const fields = ['path', 'query'].flatMap((name) => {
    const own = parameters.filter((parameter) => parameter.in === name);
    return own.length > 0 ? { name, schema: objectOf(own), required: own.some(({ required }) => required) } : [];
  });
  const body = requestBody?.content['application/json']?.schema;
  const response = success.content ? success.content['application/json']?.schema : named('void');
  if (body) fields.push({ name: 'body', schema: body });
  if (response && (body || !requestBody)) fields.push({ name: 'response', schema: response });
  return fields.length > 0 ? objectOf(fields) : named('object');
}

async function apiTypes() {
  const { paths, components } = read('api/openapi.json', (_, value) => {
    if (value?.['x-kind']) return named(`Stored.${value['x-kind']}`, value.description);
    if (value?.$ref) return named(`Schemas["${value.$ref.split('/').at(-1)}"]`, value.description);
    if (!value?.properties || !value.oneOf) return value;
    // A flattened enum: one of these fields is present.
    const { oneOf, properties, ...rest } = value;
    return { ...rest, properties: Object.assign(properties, ...oneOf.map((variant) => variant.properties)) };
  });
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => [`${method.toUpperCase()} ${path}`, operation]),
  );
  // The loop also visits the schemas that it adds.
  const received = new Set(operations.map(([, { responses }]) => responses['2XX']));
  for (const schema of received) {
    for (const [, name] of JSON.stringify(schema).matchAll(/Schemas\[\\"(\w+)/g))
      received.add(components.schemas[name]);
    removeNulls(schema);
  }
  const endpoints = Object.fromEntries(operations.map(([name, operation]) => [name, describeEndpoint(operation)]));
  const lines = (await interfaceOf('Endpoints', endpoints)).replace(/^ *\/\*\*.*\n/gm, '');
  return [
    'import type * as Stored from "../resources";\n',
    lines.replace(/\n {4,}|\n {2}(?=\})/g, ' '),
    await interfaceOf('Schemas', components.schemas),
  ].join('');
}

function plurals(scope) {
  const specs = list('crds/v1/').map((file) => read(`crds/v1/${file}`).spec);
  return JSON.stringify(specs.filter((spec) => spec.scope === scope).map(({ names }) => names.plural));
}

const files = {
  'kinds.ts': await kindTypes(),
  'api.ts': await apiTypes(),
  'plurals.ts': `export const NAMESPACED = ${plurals('Namespaced')};\nexport const CLUSTER_SCOPED = ${plurals('Cluster')};\n`,
};
for (const [name, content] of Object.entries(files)) {
  const output = new URL(`../src/api/generated/${name}`, import.meta.url);
  const text = `// Generated by scripts/types.mjs; do not edit.\n${content}`;
  if (!process.argv.includes('--check')) writeFileSync(output, text);
  else if (readFileSync(output, 'utf8') !== text) {
    console.error(`src/api/generated/${name} is out of date; run \`npm run types\``);
    process.exit(1);
  }
}
