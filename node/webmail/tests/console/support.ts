// What the tests of the console share. It is not part of webmail, but uses the same browser and the same cluster.
import assert from 'node:assert/strict';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { PASSWORD } from '../support/cluster';
import type { Site } from '../support/site';

/** The demo's roles. */
export const ADMINISTRATOR = 1;
export const HELP_DESK = 2;

export function consoleUrl(site: Site, path = '/'): string {
  return `https://console.localhost:${site.balancer.port}${path}`;
}

export async function signIn(site: Site, user: number, options: BrowserContextOptions = {}): Promise<Page> {
  const page = await site.newPage({ viewport: { width: 1366, height: 768 }, ...options });
  await page.goto(consoleUrl(site));
  await page.getByLabel('Your mail address').fill(site.account(user).address);
  await page.getByLabel('Your password').fill(PASSWORD);
  await press(page, 'Sign in');
  await shows(page, 'Overview');
  return page;
}

export function follow(page: Page, name: string): Promise<void> {
  return page.getByRole('link', { name, exact: true }).first().click();
}

export function press(page: Page, name: string): Promise<void> {
  return page.getByRole('button', { name, exact: true }).click();
}

export async function shows(page: Page, text: string): Promise<void> {
  const main = page.getByRole('main');
  await main
    .getByText(text)
    .first()
    .waitFor()
    .catch(async () => assert.fail(`no "${text}" at ${page.url()}:\n${await main.innerText()}`));
}

/** Follows links from the first page, and calls `visit` once for each path. Returns the URLs. */
export async function crawl(page: Page, site: Site, visit?: (path: string) => Promise<void>): Promise<string[]> {
  const urls = new Map([
    ['/', consoleUrl(site)],
    // The first account is a mailing list, which has other links than a person.
    ['/accounts/show', consoleUrl(site, '/accounts/show?address=user4@demo.test')],
  ]);
  for (const [path, url] of urls) {
    await page.goto(url);
    const links = await page.locator('a').evaluateAll((all) => all.map((link) => (link as HTMLAnchorElement).href));
    for (const link of links.map((text) => new URL(text))) {
      const isNew = link.origin === new URL(url).origin && !urls.has(link.pathname);
      // A check of a domain would ask the DNS.
      if (isNew && !link.searchParams.has('check')) urls.set(link.pathname, link.href);
    }
    await visit?.(path);
  }
  return [...urls.values()];
}
