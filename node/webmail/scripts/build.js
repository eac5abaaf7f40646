// Builds webmail into the directory that the first argument names: index.html, the service worker, the app's icons, and assets
// with a hash in their names.
import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, constants, gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { icons } from './icons.js';
import { pdfAssetLicences, writePdfAssets } from './pdf-assets.js';

/** The first load, with gzip: the page, the styles, the code that shows the inbox, and the largest catalogue. */
const COMPRESSED_BYTES_MAX = 160_000;

/** Makes Chromium compile a file in the background while it loads, and not each function at its first call. */
const COMPILE_HINT = Buffer.from('//# allFunctionsCalledOnLoad\n');

const [MAIN, START, CATALOGUE] = ['src/main.ts', 'src/start.tsx', /^src\/text\/\w+\/index\.ts$/];

if (!process.argv[2]) {
  console.error('usage: npm run build -- DIRECTORY');
  process.exit(2);
}
const directory = resolve(process.argv[2]);
const assets = join(directory, 'assets');
process.chdir(fileURLToPath(new URL('..', import.meta.url)));

/**
 * Makes each module that is loaded on demand import all of the first load. esbuild puts files that have the same importers into
 * one chunk, so the first load would otherwise be dozens of small ones. Such a module needs named exports.
 */
const wholeFirstLoad = {
  name: 'whole-first-load',
  setup(bundler) {
    bundler.onResolve({ filter: /^\./ }, ({ kind, path, importer, resolveDir }) => {
      const from = relative('.', importer);
      if (kind !== 'dynamic-import' || !from.startsWith('src/') || [MAIN, 'src/text/catalogues.ts'].includes(from))
        return;
      const target = resolve(resolveDir, path);
      return { namespace: 'lazy', path: relative('src', target).replace(/\W/g, '-'), pluginData: target };
    });
    bundler.onLoad({ namespace: 'lazy', filter: /./ }, ({ pluginData }) => ({
      contents: `import './${START}'; export * from ${JSON.stringify(pluginData)};`,
      resolveDir: process.cwd(),
    }));
  },
};

const bundling = {
  absWorkingDir: process.cwd(),
  bundle: true,
  minify: true,
  target: ['chrome114', 'firefox128', 'safari17'],
  legalComments: 'none',
  write: false,
};

const { outputFiles, metafile } = await build({
  ...bundling,
  entryPoints: [MAIN, 'src/icon.svg'],
  plugins: [wholeFirstLoad],
  outdir: assets,
  entryNames: '[name]-[hash]',
  loader: { '.svg': 'copy' },
  splitting: true,
  format: 'esm',
  metafile: true,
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

const outputs = new Map(Object.entries(metafile.outputs).map(([path, output]) => [basename(path), output]));
const entries = (test) => [...outputs.keys()].filter((name) => test(outputs.get(name).entryPoint ?? ''));

/** These files, and all that they import statically. */
function withImports(files) {
  const all = new Set(files);
  for (const name of all) {
    for (const { kind, path } of outputs.get(name).imports) if (kind === 'import-statement') all.add(basename(path));
  }
  return [...all];
}

// The style sheet of the main entry has those of all others in it.
const files = outputFiles.filter(({ path }) => !path.endsWith('.css') || basename(path).startsWith('main-'));
const names = files.map((file) => basename(file.path));
const sizes = new Map();
mkdirSync(assets, { recursive: true });
function writeAsset(path, contents) {
  const gzipped = gzipSync(contents, { level: 9 });
  writeFileSync(path, contents);
  writeFileSync(`${path}.gz`, gzipped);
  writeFileSync(`${path}.br`, brotliCompressSync(contents, { params: { [constants.BROTLI_PARAM_QUALITY]: 9 } }));
  sizes.set(basename(path), gzipped.length);
}
const code = withImports(entries((entry) => entry === MAIN || entry === START));
for (const { path, contents } of files)
  writeAsset(path, code.includes(basename(path)) ? Buffer.concat([COMPILE_HINT, contents]) : contents);
const pdfNames = writePdfAssets(assets, writeAsset);
// What a device stores in order to start without a connection. It has no attachments, and so needs no PDF viewer.
const appFiles = JSON.stringify(names.filter((name) => !name.includes('pdf')).sort());
const appList = `files-${createHash('sha256').update(appFiles).digest('hex').slice(0, 12)}.json`;
writeAsset(join(assets, appList), appFiles);
const bytesOf = (some) => some.reduce((sum, name) => sum + sizes.get(name), 0);

const named = names.filter((name) => /^(main|icon)-/.test(name));
const urlOf = (_, extension) => `/assets/${[...named, appList].find((name) => name.endsWith(`.${extension}`))}`;
// Without a preload, the browser would learn of each import a round trip later.
const preloads = code
  .filter((name) => !named.includes(name))
  .map((name) => `<link rel="modulepreload" href="/assets/${name}" />`);
const catalogues = entries((entry) => CATALOGUE.test(entry));
// The node turns the link for the language of the request into a preload.
const catalogueLinks = catalogues.map(
  (name) => `<link data-catalogue="${outputs.get(name).entryPoint.split('/')[2]}" href="/assets/${name}" />`,
);
const index = readFileSync('src/index.html', 'utf8')
  .replace(/\/assets\/\*\.(\w+)/g, urlOf)
  .replace('<!--preloads-->', [...preloads, ...catalogueLinks].join(''));
const [firstLoad] = catalogues
  .map((catalogue) => [...new Set([...named, ...code, ...withImports([catalogue])])])
  .sort((a, b) => bytesOf(b) - bytesOf(a));
const compressedBytes = index.length + bytesOf(firstLoad);
writeFileSync(join(directory, 'licences.txt'), [...licences(), ...pdfAssetLicences()].join('\n'));
const worker = await build({ ...bundling, entryPoints: ['src/offline/worker/main.ts'] }).catch(() => process.exit(1));
// A running node reads these files, so each is replaced in one step, before the old assets go.
const fixedNames = { ...icons(), 'service-worker.js': worker.outputFiles[0].contents, 'index.html': index };
for (const [name, contents] of Object.entries(fixedNames)) {
  writeFileSync(join(directory, `${name}.new`), contents);
  renameSync(join(directory, `${name}.new`), join(directory, name));
}
for (const name of readdirSync(assets)) {
  if (![...names, ...pdfNames, appList].includes(name.replace(/\.(gz|br)$/, '')))
    rmSync(join(assets, name), { recursive: true });
}

if (process.env.WEBMAIL_SIZES) {
  for (const [name, bytes] of sizes) console.log(`${bytes}\t${name}${firstLoad.includes(name) ? '' : ' (on demand)'}`);
  console.log('The first load, before compression:');
  const inputs = firstLoad.flatMap((name) => Object.entries(outputs.get(name).inputs));
  for (const [path, { bytesInOutput }] of inputs) if (bytesInOutput >= 500) console.log(`${bytesInOutput}\t${path}`);
}
console.log(`built webmail: the first load is ${Math.round(compressedBytes / 1000)} kB compressed, in ${directory}`);
if (compressedBytes > COMPRESSED_BYTES_MAX) {
  console.error(`That is more than ${COMPRESSED_BYTES_MAX / 1000} kB.`);
  process.exit(1);
}
