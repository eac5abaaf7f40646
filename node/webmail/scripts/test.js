// Compiles TypeScript files and runs them: `npm test -- FILE...`, by default the unit tests. Node.js itself reads no JSX.
// `WEBMAIL_TEST_NAME` selects tests by a regular expression.
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';

const unitTests = () => readdirSync('tests/unit').map((name) => join('tests/unit', name));
const files = process.argv.length > 2 ? process.argv.slice(2) : unitTests();

// A test that needs a browser's storage brings its own.
const flags = ['--enable-source-maps', '--test-reporter=spec', '--no-experimental-webstorage'];
const only = process.env.WEBMAIL_TEST_NAME ? [`--test-name-pattern=${process.env.WEBMAIL_TEST_NAME}`] : [];

// Within node_modules, so that the compiled files find their packages.
mkdirSync('node_modules/.cache', { recursive: true });
const directory = mkdtempSync('node_modules/.cache/tests-');
const failed = [];
try {
  for (const file of files) {
    const outfile = join(directory, 'test.mjs');
    const options = { bundle: true, packages: 'external', platform: 'node', format: 'esm', sourcemap: 'inline' };
    const inject = ['tests/support/english.ts'];
    await build({ ...options, entryPoints: [file], inject, outfile, loader: { '.css': 'empty' } });
    const { status } = spawnSync(process.execPath, [...flags, ...only, outfile], { stdio: 'inherit' });
    if (status !== 0) failed.push(file);
  }
} finally {
  rmSync(directory, { recursive: true });
}
if (failed.length > 0) {
  console.error(`Failed: ${failed.join(' ')}`);
  process.exit(1);
}
