// The language of the page: how it is chosen, and each view in German and, mirrored, in Arabic.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import type { GetResponse } from '../../src/jmap/types';
import { CATALOGUES } from '../../src/text/catalogues';
import { PASSWORD } from '../support/cluster';
import { message } from '../support/mail';
import { inspect, PHONE, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

const hasLanguage = (page: Page, language: string) =>
  page.locator(`html[lang=${language}] .folder`).first().waitFor({ state: 'attached' });
const catalogues = (page: Page) =>
  page.evaluate(() =>
    performance.getEntriesByType('resource').flatMap(({ name }) => /\/assets\/([a-z]{2})-/.exec(name)?.[1] ?? []),
  );

describe('languages', () => {
  const site = useSite();
  /** The sign-in page has the browser's language too. */
  const signIn = async (user: number, options: object) => {
    const page = await site.newPage(options);
    await page.goto(site.url);
    await page.fill('[name=address]', site.account(user).address);
    await page.fill('[name=password]', PASSWORD);
    await page.press('[name=password]', 'Enter');
    await page.locator('.folder').first().waitFor({ state: 'attached' });
    return page;
  };

  it('keeps a chosen language until the browser decides again', async () => {
    const page = await signIn(1, { locale: 'de-AT' });
    await hasLanguage(page, 'de');
    assert.deepEqual(await catalogues(page), ['de']);
    await page.goto(`${site.url}/settings/general`);
    const select = page.locator('select:has(option[value=de])');
    await select.selectOption('en');
    await hasLanguage(page, 'en');
    assert.equal(await select.inputValue(), 'en');
    await select.selectOption('');
    await hasLanguage(page, 'de');
  });

  it("follows the account to another device and into the frames, and records the browser's", async () => {
    const account = site.account(2);
    await account.call('Preference/set', { update: { language: { value: 'de' } } });
    const page = await signIn(2, { locale: 'en-GB' });
    await hasLanguage(page, 'de');
    await waitUntil("the browser's language is recorded", async () => {
      const { list } = await account.call<GetResponse<{ value: unknown }>>('Preference/get', {
        ids: ['browser-language'],
      });
      return list[0]?.value === 'en-GB';
    });
    await page.goto(`${site.url}/settings/vacation`);
    await page.frameLocator('.settings-frame').locator('html[lang=de]').waitFor();
    await account.call('Preference/set', { update: { language: { value: null } } });
    await page.reload();
    await hasLanguage(page, 'en');
  });

  for (const [language, locale, user] of [
    ['de', 'de-DE', 3],
    ['ar', 'ar-EG', 4],
  ] as const) {
    it(`shows each view in ${language}`, async () => {
      const text = (await CATALOGUES[language]()).catalogue;
      const wide = '<table width="1100" bgcolor="#dde"><tr><td>First cell<td align="right">Last cell</table>';
      await site
        .account(user)
        .deliver(
          message({ Subject: 'Wide (1)!', 'Content-Type': 'text/html' }, wide),
          message({ Subject: 'Plain?' }, 'An English line.\nسطر بالعربية.\n\n> A quotation.\n\nThe end.'),
        );
      const page = await signIn(user, { locale });
      await hasLanguage(page, language);
      const [sidebar, main] = [await page.locator('.sidebar').boundingBox(), await page.locator('main').boundingBox()];
      assert.equal((sidebar?.x ?? 0) > (main?.x ?? 0), language === 'ar');
      await page.locator('.sidebar').getByText(text.mail.roles.trash, { exact: true }).waitFor();
      await page.locator('.row', { hasText: 'Wide' }).click();
      await page.frameLocator('.message iframe').getByText('Last cell').waitFor();
      const [frame, box] = [
        await page.locator('.message iframe').boundingBox(),
        await page.locator('.message-html > div').boundingBox(),
      ];
      assert.ok(frame && box && Math.abs(frame.x - box.x) < 2, 'the scaled message is within its box');
      await page.getByRole('button', { name: text.message.actions }).click();
      await inspect(page, `${language}-message`);
      await page.keyboard.press('Escape');
      await page.locator('.row', { hasText: 'Plain' }).click();
      await page.getByText('The end.', { exact: true }).waitFor();
      await page.keyboard.press('r');
      const tools = page.locator('.format-bar button');
      await tools.first().focus();
      await page.keyboard.press(language === 'ar' ? 'ArrowLeft' : 'ArrowRight');
      assert.ok(await tools.nth(1).evaluate((button) => button === document.activeElement));
      await inspect(page, `${language}-reply`);
      await page.goto(`${site.url}/settings/general`);
      await page.getByLabel(text.settings.general.undo).waitFor();
      await inspect(page, `${language}-settings`);

      const phone = await signIn(user, { ...PHONE, locale, colorScheme: 'dark' });
      await phone.locator('.row', { hasText: 'Plain' }).waitFor();
      await inspect(phone, `${language}-phone`);
      await phone.getByRole('button', { name: text.common.openNavigation }).click();
      await inspect(phone, `${language}-phone-drawer`);
    });
  }
});
