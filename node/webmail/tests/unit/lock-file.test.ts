// Checks the lock file: it must work with any registry, and what goes into the bundle must have a licence that fits.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

interface LockFile {
  packages: Record<string, { dev?: boolean; os?: string[]; version?: string; license?: string; resolved?: string }>;
}

const packages = Object.entries((JSON.parse(readFileSync('package-lock.json', 'utf8')) as LockFile).packages);

/** The same as for crates. */
function allowedLicences(): string[] {
  const list = /^allow = \[([^\]]*)\]/m.exec(readFileSync('../../deny.toml', 'utf8'))?.[1] ?? '';
  return list.match(/(?<=")\w[^"]*/g) ?? [];
}

test('no package is tied to a registry host', () => {
  const tied = packages.filter(([, { resolved }]) => resolved !== undefined).map(([path]) => path);
  assert.deepEqual(tied, []);
});

// `pdfjs-dist` names a native canvas, which only Node.js uses. After an update, remove it and `optionalDependencies` again.
test('no runtime package has native code', () => {
  const native = packages.filter(([, { dev, os }]) => os && !dev).map(([path]) => path);
  assert.deepEqual(native, []);
});

test('PDF.js is no release in which a file can run a script (CVE-2026-16633)', () => {
  const version = new Map(packages).get('node_modules/pdfjs-dist')?.version ?? '';
  const isBefore = (other: string) => version.localeCompare(other, 'en', { numeric: true }) < 0;
  assert.ok(version !== '' && (isBefore('5.6.83') || !isBefore('6.2.108')), version);
});

test('each runtime package is under a permissive licence or MPL-2.0', () => {
  const allowed = allowedLicences();
  const runtime = packages.filter(([path, { dev }]) => path !== '' && !dev);
  assert.ok(runtime.length > 0);
  for (const [path, { license = 'no licence' }] of runtime) {
    const choices = license.replace(/^\(([^()]*)\)$/, '$1').split(' OR ');
    const fits = !license.includes(' AND ') && choices.some((choice) => allowed.includes(choice));
    assert.ok(fits, `${path} has ${license}, which deny.toml does not allow`);
  }
});
