// Times every page on a large site. `ACCOUNTS` sets its size.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { useSite } from '../support/site';
import { ADMINISTRATOR, consoleUrl, crawlConsole, isForm, open, signIn } from './support';

const ACCOUNTS = Number(process.env.ACCOUNTS ?? 50_000);
const PAGE_MS_MAX = 300;
const LOADS = 3;
const DOMAIN_ADMINISTRATOR = 3;
const SEARCHES = [
  '/search?q=nobody',
  '/search?q=person',
  `/search?q=number${ACCOUNTS - 1}`,
  `/search?q=person${ACCOUNTS - 1}@demo.test`,
  '/search?q=1234@example.org',
  '/accounts?q=nobody',
  '/accounts?after=person5@demo.test',
  '/trace?to=person5@demo.test',
];

/** The median time from the request to the last byte. */
async function responseMs(page: Page, url: string): Promise<number> {
  const times = [];
  for (let load = 0; load < LOADS; load++) {
    await open(page, url);
    const time = await page.evaluate(() => {
      const [entry] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
      return entry ? entry.responseEnd - (entry.redirectStart || entry.requestStart) : NaN;
    });
    times.push(time);
  }
  return times.sort((one, other) => one - other)[Math.floor(LOADS / 2)] ?? NaN;
}

describe(`each page takes under ${PAGE_MS_MAX} ms with ${ACCOUNTS} accounts`, () => {
  const site = useSite();

  before(async () => {
    const file = join(site.cluster.directory, 'people.csv');
    const people = Array.from({ length: ACCOUNTS }, (_, number) => `person${number}@demo.test,Person Number${number}`);
    writeFileSync(file, ['address,name', ...people].join('\n'));
    await site.cluster.run('account', 'import', '--quiet', '--without-posix', file);
    const { address } = site.account(DOMAIN_ADMINISTRATOR);
    await site.cluster.run('role', 'add', 'domain-administrator', address, '--domain', 'demo.test');
  });

  async function timePages(user: number, isFollowed: (url: URL) => boolean): Promise<void> {
    const page = await signIn(site, user);
    const slow: string[] = [];
    const visit = async (url: URL) => {
      const time = await responseMs(page, url.href);
      const line = `${time.toFixed(0).padStart(5)} ms  ${url.pathname}${url.search}`;
      console.log(line);
      if (!(time < PAGE_MS_MAX)) slow.push(line);
    };
    await crawlConsole(page, site, { isFollowed, visit });
    for (const path of SEARCHES) await visit(new URL(consoleUrl(site, path)));
    assert.deepEqual(slow, []);
  }

  // This site has no backup to restore from.
  test('for an administrator', () => timePages(ADMINISTRATOR, (url) => url.pathname !== '/do/restore'));

  test('for the administrator of a domain', () => timePages(DOMAIN_ADMINISTRATOR, (url) => !isForm(url)));
});
