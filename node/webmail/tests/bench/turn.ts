// One turn of one client: sign in, come back with a warm cache, read messages, and come back with an empty cache.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { PASSWORD } from '../support/cluster';
import type { Site } from '../support/site';
import { urlOf, type Client } from './clients';
import { markNewestUnread } from './inbox';
import { openNext, timeToRows, watchRows } from './page-clock';

/** Times are in milliseconds, sizes in bytes. */
export type Figure = 'signIn' | 'warm' | 'empty' | 'nextPlain' | 'nextHtml' | 'firstBytes' | 'laterBytes' | 'allBytes';
export type Sample = [Figure, number];

/** The time that a user takes to type a password or to read. Clients do their work in the background meanwhile. */
const PAUSE_MS = 1_000;
const MESSAGES_READ = 8;

export async function takeTurn(site: Site, client: Client, newest: number): Promise<Sample[]> {
  const account = site.account(1);
  await markNewestUnread(account);
  const first = await site.newPage();
  const profile = first.context();
  const samples: Sample[] = [['signIn', await signIn(first, client, account.address)]];
  await sleep(PAUSE_MS);
  await first.close();

  const second = await profile.newPage();
  samples.push(['warm', await visit(second, client)], ...(await readMessages(second, client, newest)));
  const cookies = await profile.cookies();
  await profile.close();

  const third = await site.newPage({ storageState: { cookies, origins: [] } });
  const bytesBefore = client.balancer.responseBytes;
  samples.push(['empty', await visit(third, client)]);
  await sleep(PAUSE_MS);
  samples.push(...(await fileBytes(third)), ['allBytes', client.balancer.responseBytes - bytesBefore]);
  await third.context().close();
  return samples;
}

async function signIn(page: Page, client: Client, address: string): Promise<number> {
  await watchRows(page, client);
  await page.goto(urlOf(client));
  await page.fill(client.selectors.address, address);
  await page.fill(client.selectors.password, PASSWORD);
  await sleep(PAUSE_MS);
  await page.click(client.selectors.signIn);
  return timeToRows(page, 'click');
}

/** Includes a new connection, as when the user comes back later. */
async function visit(page: Page, client: Client): Promise<number> {
  client.balancer.cutConnections();
  await watchRows(page, client);
  await sleep(PAUSE_MS);
  await page.goto(urlOf(client), { waitUntil: 'commit' });
  return timeToRows(page, 'navigation');
}

async function readMessages(page: Page, client: Client, newest: number): Promise<Sample[]> {
  const samples: Sample[] = [];
  await page.locator(client.selectors.subject).first().click();
  for (let current = newest; samples.length < MESSAGES_READ;) {
    await sleep(PAUSE_MS);
    const { kind, number, ms } = await openNext(page, client, current);
    samples.push([kind === 'plain' ? 'nextPlain' : 'nextHtml', ms]);
    current = number;
  }
  return samples;
}

/** The compressed size of the page and its files, without the mail: those that arrive before the first rows, and the others. */
function fileBytes(page: Page): Promise<Sample[]> {
  return page.evaluate((): Sample[] => {
    const entries = ['navigation', 'resource'].flatMap((type) => performance.getEntriesByType(type));
    const files = (entries as PerformanceResourceTiming[])
      .filter(({ name, initiatorType }) => name.includes('/assets/') || !/fetch|xmlhttprequest/.test(initiatorType))
      // A module that is loaded on demand is fetched, and then imported from the cache.
      .filter(({ name }, index, all) => all.findIndex((other) => other.name === name) === index);
    const paintedAt = (window.rowsPaintedAt ?? NaN) - performance.timeOrigin;
    const bytes = (isFirst: boolean) =>
      files.reduce((sum, file) => sum + (file.responseEnd <= paintedAt === isFirst ? file.encodedBodySize : 0), 0);
    return [
      ['firstBytes', bytes(true)],
      ['laterBytes', bytes(false)],
    ];
  });
}
