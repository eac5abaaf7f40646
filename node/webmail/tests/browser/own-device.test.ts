// What the browser keeps of an account, on somebody else's device and on the user's own.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import { PASSWORD } from '../support/cluster';
import { composer, field, localDrafts, markOwnDevice, onlyOne, saved, write } from '../support/composer';
import { useSite } from '../support/site';
import { waitUntil } from '../support/wait';

const HOUR_MS = 3_600_000;

const contentOf = (page: Page, area: 'localStorage' | 'sessionStorage') =>
  page.evaluate((name) => JSON.stringify(Object.entries(window[name])), area);
/** The server gets no draft from now on. */
const refuseSaves = (page: Page) =>
  page.route('**/jmap/api', (route) =>
    route.request().postData()?.includes('Email/set') ? route.abort() : route.continue(),
  );

describe('what the browser keeps', () => {
  const site = useSite();
  const fillSignIn = async (page: Page, user: number) => {
    await page.getByLabel('Your mail address').fill(site.account(user).address);
    await page.getByLabel('Your password').fill(PASSWORD);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.locator('.folder').first().waitFor();
  };
  const changeUser = async (page: Page, user: number) => {
    await page.context().clearCookies();
    await page.goto(site.url);
    await fillSignIn(page, user);
  };
  const startAfterHours = async (page: Page, hours: number) => {
    await page.clock.setFixedTime(Date.now() + hours * HOUR_MS);
    await page.reload();
    await page.locator('.folder').first().waitFor();
  };

  it('keeps a draft in its tab through a reload and a new sign-in, and nothing beyond the tab', async () => {
    const page = await site.signIn(1);
    await refuseSaves(page);
    await write(page, 'user2@demo.test', 'Here', 'Only here.');
    await page.reload();
    await field(page, 'Message').getByText('Only here.').waitFor();

    await page.context().clearCookies();
    await page.unrouteAll();
    await page.getByText('sign in again in this tab within a day').waitFor();
    await page.keyboard.press('End');
    await page.keyboard.type(' Still.');
    await composer(page).getByText('Kept in this tab only').waitFor();
    assert.doesNotMatch(await contentOf(page, 'localStorage'), /user1|Only here/);
    const warnings: string[] = [];
    page.on('dialog', (dialog) => {
      warnings.push(dialog.type());
      void dialog.accept();
    });
    await page.getByRole('main').getByRole('link', { name: 'Sign in' }).click();
    await fillSignIn(page, 1);
    await saved(page);
    assert.equal((await onlyOne(site.account(1), 'Drafts', 'Here')).text, 'Only here. Still.');
    assert.deepEqual(warnings, []);
    assert.doesNotMatch(await contentOf(page, 'localStorage'), /user1/);
  });

  it('warns before a tab with unsaved text is closed, and removes the text when somebody else signs in', async () => {
    const page = await site.signIn(2);
    await refuseSaves(page);
    await write(page, 'user1@demo.test', 'Private', 'Not for others');
    const warning = page.waitForEvent('dialog');
    await page.close({ runBeforeUnload: true });
    await (await warning).dismiss();
    await changeUser(page, 3);
    await waitUntil('the draft is gone', async () => !/user2|Not for/.test(await contentOf(page, 'sessionStorage')));
  });

  it('erases a tab whose sign-in has ended a day ago', async () => {
    const page = await site.signIn(3);
    await page.clock.install();
    await page.reload();
    await page.locator('.folder').first().waitFor();
    await write(page, 'user1@demo.test', 'Left', 'Left');
    await page.context().clearCookies();
    await page.keyboard.type(' behind');
    await page.getByText('sign in again in this tab within a day').waitFor();
    await page.clock.fastForward(25 * HOUR_MS);
    await page.getByLabel('Your password').waitFor();
    assert.doesNotMatch(await contentOf(page, 'sessionStorage'), /user3/);
  });

  it('asks about the unsaved text of another tab at signing out, and erases all tabs', async () => {
    const page = await site.signIn(4);
    const other = await page.context().newPage();
    await other.goto(site.url);
    await refuseSaves(other);
    await write(other, 'user1@demo.test', 'Other tab', 'Unsaved');
    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.getByRole('dialog', { name: 'Sign out' }).getByRole('button', { name: 'Sign out' }).click();
    for (const tab of [page, other]) {
      await tab.getByLabel('Your password').waitFor();
      assert.deepEqual([await contentOf(tab, 'localStorage'), await contentOf(tab, 'sessionStorage')], ['[]', '[]']);
    }
  });

  it("keeps a draft on the user's own device for 7 days, and for its account only", async () => {
    const page = await site.signIn(4);
    await markOwnDevice(page);
    await write(page, 'user2@demo.test', 'Private', 'Not for others');
    await changeUser(page, 5);
    await startAfterHours(page, 6 * 24);
    assert.equal((await localDrafts(page)).length, 1);
    assert.equal(await composer(page).count(), 0);

    await startAfterHours(page, 0);
    await changeUser(page, 4);
    await field(page, 'Message').getByText('Not for others').waitFor();

    await changeUser(page, 5);
    await startAfterHours(page, 8 * 24);
    assert.deepEqual(await localDrafts(page), []);
  });
});
