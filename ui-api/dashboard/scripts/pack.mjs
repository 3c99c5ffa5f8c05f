// After `vite build`: fails if a part is larger than its budget, and compresses everything for the server to embed.
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';

const dist = new URL('../dist/', import.meta.url);
const manifest = JSON.parse(readFileSync(new URL('.vite/manifest.json', dist), 'utf8'));
const kilobytes = (file) => gzipSync(readFileSync(new URL(file, dist)), { level: 9 }).length / 1024;

/** The chunk and everything that it always loads, without what is already there. */
function filesOf(name, loaded = new Set()) {
  const chunk = manifest[name];
  const found = new Set();
  const add = (key) => {
    if (found.has(key) || loaded.has(key)) return;
    found.add(key);
    for (const next of manifest[key].imports ?? []) add(next);
  };
  if (chunk) add(name);
  return found;
}

const sum = (files) => files.reduce((total, file) => total + kilobytes(file), 0);
const scripts = (keys) => sum([...keys].map((key) => manifest[key].file).filter((file) => file.endsWith('.js')));
const styles = Object.values(manifest)
  .map(({ file }) => file)
  .filter((file) => file.endsWith('.css'));

// The page imports `main.tsx` as soon as it has its language.
const main = Object.keys(manifest).find((name) => manifest[name].name === 'main');
const initial = new Set([...filesOf('index.html'), ...filesOf(main)]);
/** The code of the language whose texts a chunk has. A browser loads one language at most. */
const languageOf = (name) => name.match(/^src\/texts\/(?:server\/)?(\w\w)\.(?:ts|json)$/)?.[1];
const results = [
  ['initial scripts', scripts(initial), 320],
  ['styles', sum(styles), 40],
];
for (const [name, chunk] of Object.entries(manifest)) {
  if (!chunk.isDynamicEntry || name === main || languageOf(name)) continue;
  const limit = name.includes('editor') ? 180 : name.includes('terminal/screen') ? 100 : 42;
  results.push([name, scripts(filesOf(name, initial)), limit]);
}
const translations = Object.keys(manifest).filter(languageOf);
for (const code of new Set(translations.map(languageOf))) {
  const own = translations.filter((name) => languageOf(name) === code).flatMap((name) => [...filesOf(name, initial)]);
  results.push([`language ${code}, in addition to the initial scripts`, scripts(new Set(own)), 160]);
}
const all = readdirSync(dist, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
const paths = all.map((entry) => `${entry.parentPath}/${entry.name}`).filter((path) => !path.endsWith('.gz'));
const isManual = (path) => path.includes('/dist/manual/');
const totalSize = (files) => files.reduce((total, path) => total + statSync(path).size, 0) / 1024;
results.push(['dashboard, uncompressed', totalSize(paths.filter((path) => !isManual(path))), 4200]);
results.push(['manual, uncompressed', totalSize(paths.filter(isManual)), 3700]);

let failed = false;
for (const [name, size, limit] of results) {
  const isOver = size > limit;
  failed ||= isOver;
  console.log(`${isOver ? 'OVER' : 'ok  '} ${size.toFixed(1).padStart(7)} of ${limit} kB  ${name}`);
}
if (failed) process.exit(1);

rmSync(new URL('.vite', dist), { recursive: true });
// Browsers accept brotli only over https, and most open the dashboard without.
for (const path of paths.filter((path) => /\.(js|css|svg)$/.test(path) || (isManual(path) && !path.endsWith('.png')))) {
  writeFileSync(`${path}.gz`, gzipSync(readFileSync(path), { level: 9 }));
}
