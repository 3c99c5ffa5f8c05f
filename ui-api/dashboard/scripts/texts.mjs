// Lists what each translation lacks, or only the one whose code is given. Gaps are no failure: they are shown in English.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { createServer } from 'vite';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const vite = await createServer({
  configFile: false,
  server: { middlewareMode: true, ws: false, watch: null },
  optimizeDeps: { noDiscovery: true },
});
const load = (name) => vite.ssrLoadModule(`/src/texts/${name}.ts`);
const [{ t: english, TRANSLATIONS }, { missingKeys }, { PLACEHOLDER }] = await Promise.all(
  ['texts', 'fallback', 'server'].map(load),
);
const all = await Promise.all(Object.entries(TRANSLATIONS).map(async ([code, get]) => [code, ...(await get())]));
await vite.close();

const wanted = process.argv[2];
if (wanted && !Object.hasOwn(TRANSLATIONS, wanted)) {
  console.error(`There is no translation "${wanted}". Choose one of: ${Object.keys(TRANSLATIONS).join(', ')}.`);
  process.exit(2);
}

const rust = execFileSync('git', ['ls-files', '*.rs', ':!*test*'], { cwd: root, encoding: 'utf8' })
  .trim()
  .split('\n')
  .map((file) => readFileSync(root + file, 'utf8').replace(/\\\n\s*/g, ''))
  .join('\n');
/** The server joins some sentences from parts, so this can only look for each pair of neighbouring words. */
const isInServer = (key) =>
  [...key.replace(PLACEHOLDER, '\n').matchAll(/\b(?=(\w+ \w+))/g)].every(([, words]) => rust.includes(words));
const known = Object.assign({}, ...all.map(([, , sentences]) => sentences));

for (const [code, texts, sentences] of all.filter(([code]) => !wanted || code === wanted)) {
  const [missing, total] = [missingKeys(english, texts), missingKeys(english, {}).length];
  console.log(
    `${code}: ${total - missing.length} of ${total} texts, ${Object.keys(sentences).length} sentences of the server`,
  );
  const report = (label, keys) => keys.map((key) => console.log(`  ${label}: ${key}`));
  report('missing', missing);
  report('not in English', missingKeys(texts, english));
  report('missing sentence', missingKeys(known, sentences));
  report(
    'no longer in the server',
    Object.keys(sentences).filter((key) => !isInServer(key)),
  );
}
