// Copies the files that PDF.js loads by itself into the assets: its worker, character maps, symbol fonts and image decoders.
//
// Their names have the library's version, so a build skips what an earlier one has written.
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';

const ROOT = 'node_modules/pdfjs-dist';
const DIRECTORIES = ['cmaps', 'iccs', 'standard_fonts', 'wasm'];

const isLicence = (name) => name.startsWith('LICENSE');
/** The Liberation fonts are under the GPL. PDF.js takes the system's fonts instead, for all but two fonts of symbols. */
const isUsed = (name) => !/liberation|^Foxit(Fixed|Serif)/i.test(name);

/** `write` stores one asset with its compressed copies. Returns the names in `assets`, which `pdf-document.ts` also has. */
export function writePdfAssets(assets, write) {
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const [worker, data] = [`pdf-worker-${version.replaceAll('.', '-')}.js`, `pdf-${version}`];
  // The directory appears last, and in one step.
  if (!existsSync(join(assets, data))) {
    write(join(assets, worker), readFileSync(join(ROOT, 'legacy/build/pdf.worker.min.mjs')));
    const unfinished = join(assets, `${data}.new`);
    rmSync(unfinished, { recursive: true, force: true });
    const filter = (path) => isUsed(basename(path)) && !isLicence(basename(path));
    for (const name of DIRECTORIES) cpSync(join(ROOT, name), join(unfinished, name), { recursive: true, filter });
    renameSync(unfinished, join(assets, data));
  }
  return [worker, data];
}

export function pdfAssetLicences() {
  return DIRECTORIES.flatMap((directory) =>
    readdirSync(join(ROOT, directory))
      .filter((name) => isLicence(name) && isUsed(name))
      .map((name) => `== pdfjs-dist/${directory}/${name}\n\n${readFileSync(join(ROOT, directory, name), 'utf8')}`),
  );
}
