// Code that is loaded on demand: in an outage, and after an upgrade.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import { composer, field, localDrafts } from '../support/composer';
import { useSite } from '../support/site';
import { waitUntil } from '../support/wait';

const link = (page: Page, name: string) => page.getByRole('link', { name, exact: true });
const scripts = (page: Page) =>
  page.evaluate(() =>
    (performance.getEntriesByType('resource') as PerformanceResourceTiming[])
      .filter(({ name, initiatorType }) => name.endsWith('.js') && initiatorType !== 'fetch')
      .map(({ name }) => name.replace(/.*\//, '')),
  );

describe('loading on demand', () => {
  const site = useSite();
  const setReachable = (isReachable: boolean) => {
    site.balancer.isDown = !isReachable;
    site.balancer.cutConnections();
  };

  it('prefetches only the composer, which then opens in an outage, as the settings do after it', async (context) => {
    context.after(() => setReachable(true));
    const page = await site.signIn(1);
    await waitUntil('the composer is loaded', () =>
      page.evaluate(() => Object.keys(sessionStorage).some((key) => key.endsWith(' identities'))),
    );
    assert.doesNotMatch((await scripts(page)).join(), /settings|contacts-on-demand|invitation/);

    setReachable(false);
    await page.keyboard.press('c');
    await field(page, 'Subject').fill('Written in an outage');
    await waitUntil('the draft is kept', async () => (await localDrafts(page)).join().includes('Written in an outage'));
    const failure = page.waitForEvent('requestfailed', (request) => request.url().includes('/assets/settings'));
    await link(page, 'Settings').click();
    await failure;
    setReachable(true);
    await page.getByLabel('Time to undo sending').waitFor();

    await page.reload();
    assert.equal(await field(page, 'Subject').inputValue(), 'Written in an outage');
  });

  it('takes no key for a command while the composer is on its way', async () => {
    const page = await site.signIn(2);
    let release = () => undefined as unknown;
    const released = new Promise<void>((resolve) => (release = resolve));
    await page.route('**/assets/compose-*', (route) => released.then(() => route.continue()));
    await page.reload();
    await page.locator('.folder').first().waitFor();
    await page.keyboard.press('c');
    await composer(page).waitFor();
    await page.keyboard.press('?');
    release();
    await field(page, 'To').waitFor();
    assert.equal(await page.locator('dialog').count(), 0);
  });

  it('loads a view after a chunk that it shares has failed', async () => {
    const page = await site.signIn(3);
    await page.route('**/assets/chunk-*', (route) => route.abort(), { times: 2 });
    await link(page, 'Contacts').click();
    await page.getByLabel('Search contacts').waitFor();
  });

  it('reloads once if an upgrade has replaced the assets, and otherwise offers it', async () => {
    const page = await site.signIn(4);
    await page.route('**/assets/contacts-*', (route) => route.fulfill({ status: 404 }), { times: 2 });
    const reload = page.waitForEvent('load');
    await link(page, 'Contacts').click();
    await reload;
    await page.getByRole('button', { name: 'Reload' }).click();
    await page.getByLabel('Search contacts').waitFor();
  });
});
