// Builds webmail into the directory that the first argument names: index.html, and assets with a hash in their names.
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, constants, gzipSync } from 'node:zlib';
import { build } from 'esbuild';

/** The first load, with gzip. What is imported on demand does not count. */
const COMPRESSED_BYTES_MAX = 150_000;

if (!process.argv[2]) {
  console.error('usage: npm run build -- DIRECTORY');
  process.exit(2);
}
const directory = resolve(process.argv[2]);
const assets = join(directory, 'assets');
process.chdir(fileURLToPath(new URL('..', import.meta.url)));

const { outputFiles, metafile } = await build({
  entryPoints: ['src/main.tsx', 'src/icon.svg'],
  absWorkingDir: process.cwd(),
  outdir: assets,
  entryNames: '[name]-[hash]',
  loader: { '.svg': 'copy' },
  bundle: true,
  splitting: true,
  minify: true,
  format: 'esm',
  target: ['chrome114', 'firefox128', 'safari17'],
  legalComments: 'none',
  metafile: true,
  write: false,
}).catch(() => process.exit(1));

/** The licence of each library in the bundle. */
function licences() {
  const roots = Object.keys(metafile.inputs).flatMap(
    (path) => path.match(/^.*node_modules\/(@[^/]+\/)?[^/]+/)?.[0] ?? [],
  );
  return [...new Set(roots)].sort().map((root) => {
    const { name, version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
    const files = readdirSync(root).filter((file) => /^licen[cs]e/i.test(file));
    if (files.length === 0) throw new Error(`${name} has no licence file`);
    return [`== ${name} ${version}`, ...files.map((file) => readFileSync(join(root, file), 'utf8'))].join('\n\n');
  });
}

mkdirSync(assets, { recursive: true });
const names = outputFiles.map((file) => basename(file.path));
const imports = Object.values(metafile.outputs).flatMap((output) => output.imports);
const onDemand = imports.filter(({ kind }) => kind === 'dynamic-import').map(({ path }) => basename(path));
let compressedBytes = 0;
for (const { path, contents } of outputFiles) {
  const gzipped = gzipSync(contents, { level: 9 });
  writeFileSync(path, contents);
  writeFileSync(`${path}.gz`, gzipped);
  writeFileSync(`${path}.br`, brotliCompressSync(contents, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } }));
  if (!onDemand.includes(basename(path))) compressedBytes += gzipped.length;
}
const urlOf = (_, extension) =>
  `/assets/${names.find((name) => /^(main|icon)-/.test(name) && name.endsWith(`.${extension}`))}`;
// Without a preload, the browser would learn of the code that main shares with such a module a round trip later.
const preloads = names
  .filter((name) => name.startsWith('chunk-'))
  .map((name) => `<link rel="modulepreload" href="/assets/${name}" />`);
const index = readFileSync('src/index.html', 'utf8')
  .replace(/\/assets\/\*\.(\w+)/g, urlOf)
  .replace('<!--preloads-->', preloads.join(''));
compressedBytes += index.length;
writeFileSync(join(directory, 'licences.txt'), licences().join('\n'));
// A running node reads these files, so the page is replaced in one step, before the old assets go.
writeFileSync(join(directory, 'index.html.new'), index);
renameSync(join(directory, 'index.html.new'), join(directory, 'index.html'));
for (const name of readdirSync(assets)) {
  if (!names.includes(name.replace(/\.(gz|br)$/, ''))) rmSync(join(assets, name));
}

console.log(`built webmail: ${Math.round(compressedBytes / 1000)} kB compressed, in ${directory}`);
if (compressedBytes > COMPRESSED_BYTES_MAX) {
  console.error(`That is more than ${COMPRESSED_BYTES_MAX / 1000} kB.`);
  process.exit(1);
}
