// Marks a device as a user would, cuts it off, and looks at all that its browser keeps.
import type { Page } from 'playwright-core';
import type { Site } from './site';
import { waitUntil } from './wait';

export const OFFLINE_BANNER = 'You see the recent mail as of';

export function setReachable(site: Site, isReachable: boolean): void {
  Object.assign(site.balancer, { isDown: !isReachable, dropsResponses: false });
  site.balancer.cutConnections();
}

export async function openSettings(page: Page): Promise<void> {
  await page.getByRole('link', { name: 'Settings', exact: true }).click();
  await page.getByRole('heading', { name: 'This device' }).waitFor();
}

/** Waits until the browser has the mail, the page and the service worker. It stays in the settings. */
export async function keepMailOffline(page: Page): Promise<void> {
  await openSettings(page);
  await page.getByLabel('This is my own device').check();
  await page.getByText('can be read offline').waitFor();
  await waitUntil('the worker has the page', () => page.evaluate(() => navigator.serviceWorker.controller !== null));
}

/** The names of the caches, with `worker` and `database` for those. */
export function storeNames(page: Page): Promise<string[]> {
  return page.evaluate(async () => [
    ...(await caches.keys()),
    ...(await navigator.serviceWorker.getRegistrations()).map(() => 'worker'),
    ...(await indexedDB.databases()).map(() => 'database'),
  ]);
}

/** The URLs in all caches, and the content of all but the page and its assets. */
export function cachedContent(page: Page): Promise<{ url: string; content: string }[]> {
  return page.evaluate(async () => {
    const entries = [];
    for (const cacheName of await caches.keys()) {
      for (const { url } of await (await caches.open(cacheName)).keys()) {
        const response = /^(assets|page)/.test(cacheName) ? undefined : await caches.match(url, { cacheName });
        entries.push({ url, content: (await response?.text()) ?? '' });
      }
    }
    return entries;
  });
}
