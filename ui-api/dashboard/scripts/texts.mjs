// Fails if a translation lacks a text, has one that English does not have, or changes the parameters of a sentence.
import { readFileSync } from 'node:fs';
import { createServer } from 'vite';

const vite = await createServer({
  configFile: false,
  server: { middlewareMode: true, ws: false, watch: null },
  optimizeDeps: { noDiscovery: true },
});
const load = (name) => vite.ssrLoadModule(`/src/texts/${name}.ts`);
const [{ t: english, TRANSLATIONS }, { missingKeys }] = await Promise.all(['texts', 'fallback'].map(load));
const all = await Promise.all(Object.entries(TRANSLATIONS).map(async ([code, get]) => [code, ...(await get())]));
await vite.close();

const templates = JSON.parse(readFileSync(new URL('../../../schemas/texts.json', import.meta.url), 'utf8'));
const parameters = (template) => String([...new Set(template.replace(/\{\{|\}\}/g, '').match(/\{\w+\}/g))].sort());

for (const [language, texts, sentences] of all) {
  const report = (problem, keys) => {
    for (const key of keys) {
      console.error(`${language}: ${key} ${problem}`);
      process.exitCode = 1;
    }
  };
  report('is missing', [...missingKeys(english, texts), ...missingKeys(templates, sentences)]);
  report('does not exist in English', [...missingKeys(texts, english), ...missingKeys(sentences, templates)]);
  const translated = Object.keys(templates).filter((code) => code in sentences);
  report(
    'has other parameters than in schemas/texts.json',
    translated.filter((code) => parameters(sentences[code]) !== parameters(templates[code])),
  );
}
