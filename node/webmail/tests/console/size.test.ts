// Times every page on a large site. `ACCOUNTS` sets its size.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { useSite } from '../support/site';
import { ADMINISTRATOR, consoleUrl, crawl, signIn } from './support';

const ACCOUNTS = Number(process.env.ACCOUNTS ?? 50_000);
const PAGE_MS_MAX = 300;
const LOADS = 3;

/** The median time from the request to the last byte. */
async function responseMs(page: Page, url: string): Promise<number> {
  const times = [];
  for (let load = 0; load < LOADS; load++) {
    await page.goto(url);
    const time = await page.evaluate(() => {
      const [entry] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
      return entry ? entry.responseEnd - (entry.redirectStart || entry.requestStart) : NaN;
    });
    times.push(time);
  }
  return times.sort((one, other) => one - other)[Math.floor(LOADS / 2)] ?? NaN;
}

describe('the console of a large site', () => {
  const site = useSite();

  test(`each page takes under ${PAGE_MS_MAX} ms with ${ACCOUNTS} accounts`, async () => {
    const file = join(site.cluster.directory, 'people.csv');
    const people = Array.from({ length: ACCOUNTS }, (_, number) => `person${number}@demo.test,Person Number${number}`);
    writeFileSync(file, ['address,name', ...people].join('\n'));
    await site.cluster.run('account', 'import', '--quiet', '--without-posix', file);
    const page = await signIn(site, ADMINISTRATOR);
    const searches = ['nobody', 'person', `number${ACCOUNTS - 1}`, `person${ACCOUNTS - 1}@demo.test`];
    const urls = [...searches.map((text) => consoleUrl(site, `/search?q=${text}`)), ...(await crawl(page, site))];
    const slow = [];
    for (const url of urls) {
      const time = await responseMs(page, url);
      const line = `${time.toFixed(0).padStart(5)} ms  ${url.slice(consoleUrl(site, '').length)}`;
      console.log(line);
      if (!(time < PAGE_MS_MAX)) slow.push(line);
    }
    assert.deepEqual(slow, []);
  });
});
