// What the tests of the console share. It is not part of webmail, but uses the same browser and the same cluster.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { PASSWORD } from '../support/cluster';
import type { Site } from '../support/site';
import { waitUntil } from '../support/wait';

/** The demo's roles. */
export const ADMINISTRATOR = 1;
export const HELP_DESK = 2;

export const DESKTOP = { width: 1366, height: 768 };

export function consoleUrl(site: Site, path = '/'): string {
  return `https://console.localhost:${site.balancer.port}${path}`;
}

/** A page for users. Each host name has them, except those of the console and of webmail. */
export function siteUrl(site: Site, path: string): string {
  return `https://www.localhost:${site.balancer.port}${path}`;
}

/** Opens a page that leads to the sign-in, in a new browser profile, and sends the password. */
export async function signInAt(
  site: Site,
  url: string,
  user: number,
  options: BrowserContextOptions = {},
): Promise<Page> {
  const page = await site.newPage({ viewport: DESKTOP, ...options });
  await page.goto(url);
  await page.getByLabel('Your mail address').fill(site.account(user).address);
  await page.getByLabel('Your password').fill(PASSWORD);
  await press(page, 'Sign in');
  return page;
}

export async function signIn(site: Site, user: number, options: BrowserContextOptions = {}): Promise<Page> {
  const page = await signInAt(site, consoleUrl(site), user, options);
  await shows(page, 'Overview');
  return page;
}

/** Makes a backup, and returns its key. */
export async function backUp(site: Site): Promise<string> {
  const keyFile = join(site.cluster.directory, 'test.key');
  await site.cluster.run('backup', 'run', '--to', join(site.cluster.directory, 'archive'), '--key', keyFile);
  return readFileSync(keyFile, 'utf8');
}

export function follow(page: Page, name: string): Promise<void> {
  return page.getByRole('link', { name, exact: true }).first().click();
}

export function press(page: Page, name: string): Promise<void> {
  return page.getByRole('button', { name, exact: true }).click();
}

async function failWithout(page: Page, text: string): Promise<never> {
  assert.fail(`no "${text}" at ${page.url()}:\n${await page.locator('body').innerText()}`);
}

export async function shows(page: Page, text: string): Promise<void> {
  const found = page.getByRole('main').getByText(text).first();
  await found.waitFor().catch(() => failWithout(page, text));
}

export async function reloadUntil(page: Page, url: string, text: string): Promise<void> {
  const hasText = async () => {
    await page.goto(url);
    return (await page.locator('body').innerText()).includes(text);
  };
  // A request fails if its node has just been killed.
  await waitUntil(text, () => hasText().catch(() => false)).catch(() => failWithout(page, text));
}

export function isForm(url: URL): boolean {
  return url.pathname.startsWith('/do/');
}

/** Opens a page, and fails if it or a part of it cannot be shown. A preview may refuse its change. */
export async function open(page: Page, url: string): Promise<void> {
  const status = (await page.goto(url))?.status();
  const text = await page.locator('body').innerText();
  const isShown = status === 200 || (status === 422 && isForm(new URL(url)));
  assert.ok(isShown && !text.includes('This cannot be shown'), `${url} has the status ${String(status)}:\n${text}`);
}

interface Crawl {
  isFollowed?: (url: URL) => boolean;
  visit?: (url: URL) => Promise<void>;
}

/** Follows links within the site, and opens each path once. Returns the paths. */
export async function crawl(
  page: Page,
  starts: string[],
  { isFollowed = () => true, visit }: Crawl,
): Promise<string[]> {
  const urls = new Map(starts.map((text) => [new URL(text).pathname, new URL(text)]));
  for (const url of urls.values()) {
    await open(page, url.href);
    const links = await page.locator('a').evaluateAll((all) => all.map((link) => (link as HTMLAnchorElement).href));
    for (const link of links.map((text) => new URL(text))) {
      link.hash = '';
      if (link.origin === url.origin && !urls.has(link.pathname) && isFollowed(link)) urls.set(link.pathname, link);
    }
    await visit?.(url);
  }
  return [...urls.keys()];
}

export function crawlConsole(page: Page, site: Site, { isFollowed = () => true, visit }: Crawl): Promise<string[]> {
  // The first account is a mailing list, which has other links than a person.
  const starts = ['/', '/accounts/show?address=user4@demo.test'].map((path) => consoleUrl(site, path));
  // A check of a domain would ask the DNS.
  return crawl(page, starts, { isFollowed: (url) => !url.searchParams.has('check') && isFollowed(url), visit });
}
