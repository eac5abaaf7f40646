// Opens every page and form, wide and narrow, light and dark, and checks it with axe.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { before, describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { message } from '../support/mail';
import { inspect, useSite } from '../support/site';
import { ADMINISTRATOR, consoleUrl, crawl, HELP_DESK, press, signIn } from './support';

const LOOKS = [
  { width: 1366, colorScheme: 'light' },
  { width: 1366, colorScheme: 'dark' },
  { width: 390, colorScheme: 'light' },
  { width: 390, colorScheme: 'dark' },
] as const;
/** All forms come from one template. These have each kind of field, and are checked in every look. */
const TYPICAL_FORMS = ['/do/add-shared-mailbox', '/do/vacation', '/do/secure', '/do/create-token'];

// A relay that accepts nothing, so that mail stays in the queue.
const relay = createServer((socket) => socket.on('error', () => undefined).end('421 Try again later\r\n')).unref();
await once(relay.listen(0, '127.0.0.1'), 'listening');

/** Returns what is wrong with the page. */
async function check(page: Page, name: string, looks: readonly (typeof LOOKS)[number][] = LOOKS): Promise<string[]> {
  const findings: string[] = [];
  for (const { width, colorScheme } of looks) {
    const label = `${name}-${width}-${colorScheme}`;
    await page.setViewportSize({ width, height: 768 });
    await page.emulateMedia({ colorScheme });
    await inspect(page, label, true).catch((error: unknown) => findings.push(String(error).split('+ actual')[0] ?? ''));
    if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth))
      findings.push(`${label} is too wide`);
  }
  return findings;
}

describe('the pages of the console', () => {
  // With --screen, the check of a domain asks the demo's own DNS.
  const demoOptions = ['--screen', `--relay=127.0.0.1:${(relay.address() as AddressInfo).port}`];
  const site = useSite({ demoOptions });

  before(async () => {
    for (const command of [
      'account forward user3@demo.test ann.at.home@example.net',
      'account lock user3@demo.test',
      'account remove user5@demo.test',
      'alias add info@demo.test user1@demo.test user2@demo.test',
      'shared add office@demo.test --member user4@demo.test',
      `backup run --to ${join(site.cluster.directory, 'archive')}`,
    ]) {
      await site.cluster.run(...command.split(' '));
    }
    for (const user of [1, 3, 3, 4]) await site.account(user).deliver(message({ Subject: 'Minutes' }));
  });

  test('every page passes axe in each look, and fits a phone', async () => {
    const page = await signIn(site, ADMINISTRATOR);
    const findings: string[] = [];
    const nameOf = (path: string) => path.slice(1).replaceAll('/', '-') || 'overview';
    await crawl(page, site, async (path) => {
      const isPlainForm = path.startsWith('/do/') && !TYPICAL_FORMS.includes(path);
      findings.push(...(await check(page, nameOf(path), isPlainForm ? LOOKS.slice(0, 1) : LOOKS)));
    });
    for (const [name, path] of Object.entries({
      locked: '/accounts/show?address=user3@demo.test',
      shared: '/accounts/show?address=office@demo.test',
      found: '/search?q=e',
      traced: '/trace?q=demo.test',
      checked: '/domains/show?domain=demo.test&check=yes',
      missing: '/accounts/show?address=nobody@demo.test',
    })) {
      await page.goto(consoleUrl(site, path));
      findings.push(...(await check(page, `state-${name}`)));
    }
    await page.goto(consoleUrl(site, '/do/add-account?address=user1@demo.test'));
    await press(page, 'Add account');
    findings.push(...(await check(page, 'state-refused')));
    await press(page, 'Menu');
    findings.push(...(await check(page, 'state-menu', LOOKS.slice(2))));
    assert.deepEqual(findings, []);
  });

  test('so do the first page of the help desk, the sign-in and the pages of lists', async () => {
    const page = await signIn(site, HELP_DESK);
    const findings = await check(page, 'help-desk');
    for (const path of ['/account/sign-in', '/lists', '/lists/demo-list@demo.test']) {
      const url = consoleUrl(site, path);
      await page.goto(path.startsWith('/lists') ? url.replace('console.localhost', 'lists.localhost') : url);
      findings.push(...(await check(page, `site${path.replaceAll('/', '-')}`)));
    }
    assert.deepEqual(findings, []);
  });
});
