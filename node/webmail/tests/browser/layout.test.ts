// Density, panes, conversations on or off, the keyboard, gestures, and the Back button.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { message, type Account } from '../support/mail';
import { historySettled, inspect, PHONE, row, savePicture, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

const LAPTOP = { viewport: { width: 1366, height: 768 } };
const LONG_TEXT = Array.from({ length: 200 }, (_, line) => `Line ${line}.`);

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const subject = (page: Page, name: string) => page.locator('.thread-pane').getByRole('heading', { name, exact: true });
const path = (page: Page) => new URL(page.url()).pathname;
const box = async (locator: Locator) => (await locator.boundingBox()) ?? assert.fail('it is not shown');
const hasFocus = (page: Page, selector: string) => page.locator(`${selector}:focus`).waitFor();

function holds(account: Account, name: string, count: number): Promise<unknown> {
  return waitUntil(`${name} has ${count} messages`, async () => (await account.folder(name))?.totalEmails === count);
}

async function press(page: Page, ...keys: string[]): Promise<void> {
  for (const key of keys) await page.keyboard.press(key);
}

async function chooseLayout(page: Page, choice: string): Promise<void> {
  await button(page, 'Layout').click();
  await page.getByRole('menu').getByText(choice).click();
}

/** Oldest first. Their bodies are `Part 0.`, `Part 1.` and so on. */
function thread(name: string, length: number): string[] {
  const id = (index: number) => `<${name}${index}@example.org>`;
  return Array.from({ length }, (_, index) =>
    message({ Subject: name, 'Message-ID': id(index), References: id(0) }, `Part ${index}.`),
  );
}

/** Moves a finger on `target` by `distance` pixels to the right, and lifts it after `meanwhile`. */
async function touch(target: Locator, distance: number, meanwhile?: () => Promise<unknown>): Promise<void> {
  const [{ x, y, width, height }, page] = [await box(target), target.page()];
  const devTools = await page.context().newCDPSession(page);
  const at = (moved: number) => [{ x: x + width / 2 + moved, y: y + height / 2 }];
  await devTools.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: at(0) });
  for (const share of distance === 0 ? [] : [0.3, 0.6, 1])
    await devTools.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: at(share * distance) });
  await meanwhile?.();
  await devTools.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
}

describe('the layout', () => {
  const site = useSite({ demoOptions: ['--sample-mail'] });

  it('has densities and places for the reading pane, and remembers the sizes of panes', async () => {
    const page = await site.signIn(1, LAPTOP);
    const [first, list, reading] = [
      page.locator('.row').first(),
      page.locator('.list-pane'),
      page.locator('.thread-pane'),
    ];
    await row(page, 'Three nights').click();
    await button(page, 'Archive').getByText('Archive').waitFor();
    await button(page, 'Reply all').waitFor();
    await inspect(page, 'layout-beside');
    const [normal, { width }] = [await box(first), await box(list)];

    await chooseLayout(page, 'Compact rows');
    await page.locator('.lines-2').waitFor();
    assert.ok((await box(first)).height < 0.7 * normal.height);
    await page.emulateMedia({ colorScheme: 'dark' });
    await inspect(page, 'layout-compact-dark');
    await page.emulateMedia({ colorScheme: 'light' });

    const handle = page.getByRole('separator', { name: 'Width of the list' });
    const { x } = await box(handle);
    await page.mouse.move(x + 4, 400);
    await page.mouse.down();
    await page.mouse.move(x + 204, 400, { steps: 2 });
    await page.mouse.up();
    await handle.press('ArrowLeft');
    await page.locator('.lines-1').waitFor();
    await page.reload();
    await page.locator('.is-compact .lines-1').waitFor();
    assert.equal((await box(list)).width, width + 200 - 16);

    await chooseLayout(page, 'Reading pane below the list');
    await page.getByRole('separator', { name: 'Height of the list' }).waitFor();
    assert.equal((await box(reading)).x, (await box(list)).x);
    await button(page, 'Reply all').waitFor();
    await inspect(page, 'layout-below');

    await chooseLayout(page, 'Compact rows');
    await chooseLayout(page, 'No reading pane');
    await list.waitFor({ state: 'hidden' });
    await button(page, 'Back').click();
    await hasFocus(page, '.rows');
    await row(page, 'Three nights').locator('.row-check').click();
    await inspect(page, 'layout-off');
    await button(page, 'Clear the selection').click();
    await chooseLayout(page, 'Reading pane beside the list');
    await handle.press('Enter');
    assert.equal((await box(list)).width, width);

    await row(page, 'Cake in the library').click();
    await press(page, 'e');
    const [toast, sidebar] = [await box(page.locator('.toast')), await box(page.locator('.sidebar'))];
    assert.ok(toast.x >= sidebar.width && toast.x + toast.width <= (await box(reading)).x);
    await button(page, 'Reply all').waitFor();
    await inspect(page, 'layout-toast');
    await page.getByRole('link', { name: 'Settings' }).click();
    await page.getByLabel('Density').waitFor();
    await inspect(page, 'layout-settings');
  });

  it('lists, opens, finds and moves single messages with conversations off', async () => {
    const account = site.account(2);
    await account.deliver(...thread('Plan', 3));
    const page = await site.signIn(2);
    const part = (index: number) => page.getByRole('listbox', { name: 'Messages' }).getByText(`Part ${index}.`);
    await row(page, 'Plan').waitFor();
    await chooseLayout(page, 'Group into conversations');
    await part(1).click();
    await page
      .locator('.list-count')
      .getByText(/\d messages/)
      .waitFor();
    await page.locator('.message-body').getByText('Part 1.').waitFor();
    await waitUntil('one is read', async () => {
      const emails = await account.emailsIn<{ subject: string; keywords: object }>('Inbox', ['subject', 'keywords']);
      return emails.filter((email) => email.subject === 'Plan' && '$seen' in email.keywords).length === 1;
    });
    await page.reload();
    await page.locator('.message-body').getByText('Part 1.').waitFor();
    await part(1).waitFor();
    assert.equal(await page.locator('.message').count(), 1);

    await press(page, 'e');
    await page.getByText('Message moved to Archive').waitFor();
    await holds(account, 'Archive', 1);
    assert.deepEqual([await part(0).count(), await part(1).count(), await part(2).count()], [1, 0, 1]);

    await page.getByLabel('Search all folders').fill('subject:Plan');
    await press(page, 'Enter');
    await page.locator('.list-count').getByText('3 messages').waitFor();
    await part(1).click();
    await chooseLayout(page, 'Group into conversations');
    await page.locator('.row[aria-current] .row-count').getByText('3').waitFor();
    await page.locator('.message').nth(2).waitFor();
  });

  it('reaches and scrolls everything by keyboard', async () => {
    const account = site.account(3);
    await account.deliver(
      ...thread('Chain', 3),
      message({ Subject: 'Plain' }, LONG_TEXT.join('\n')),
      message({ Subject: 'Rich', 'Content-Type': 'text/html' }, `<p>${LONG_TEXT.join('\n<p>')}`),
    );
    const page = await site.signIn(3, LAPTOP);
    await row(page, 'Rich').waitFor();
    const scrolled = () => page.locator('.conversation').evaluate(({ scrollTop }) => scrollTop);
    const scrolls = async (key: string, direction: 1 | -1) => {
      const before = await scrolled();
      await press(page, key);
      await waitUntil(`${key} has scrolled`, async () => Math.sign((await scrolled()) - before) === direction);
    };

    await press(page, 'Tab');
    await button(page, 'Skip to the list').and(page.locator(':focus')).waitFor();
    await press(page, 'Tab');
    await hasFocus(page, '.sidebar [aria-current]');
    await press(page, 'ArrowDown');
    await page.locator('.sidebar a:focus', { hasText: 'Drafts' }).waitFor();
    await press(page, 'ArrowUp', 'ArrowUp', 'Tab');
    await hasFocus(page, '.sidebar > .splitter');
    await press(page, 'Shift+Tab', 'Shift+Tab', 'Enter');
    await hasFocus(page, '.rows');

    await row(page, 'Plain').click();
    await page.getByText('Line 199.').waitFor();
    await scrolls('Space', 1);
    await press(page, 'Enter');
    await hasFocus(page, '.thread-pane');
    for (const key of ['PageDown', 'ArrowDown', 'End']) await scrolls(key, 1);
    for (const key of ['Shift+Space', 'ArrowUp', 'Home']) await scrolls(key, -1);
    await inspect(page, 'layout-focus');
    await press(page, 'Tab', 'ArrowRight');
    await hasFocus(page, '[aria-label=Delete]');
    await press(page, 'Tab');
    await hasFocus(page, '.conversation *');
    await press(page, 'F6');
    await hasFocus(page, '.sidebar [aria-current]');
    await press(page, 'Shift+F6', 'Shift+F6');
    await hasFocus(page, '.rows');

    await row(page, 'Rich').click();
    await page.frameLocator('.thread-pane iframe').getByText('Line 3.').click();
    for (const key of ['Space', 'PageDown', 'ArrowDown']) await scrolls(key, 1);
    // The key of u on a Russian keyboard.
    const devTools = await page.context().newCDPSession(page);
    await devTools.send('Input.dispatchKeyEvent', { type: 'keyDown', key: 'г', code: 'KeyU' });
    await hasFocus(page, '.rows');

    await row(page, 'Chain').click();
    await page.locator('.message-body').nth(2).waitFor();
    const isAt = (index: number) => page.locator('.message').nth(index).and(page.locator(':focus')).waitFor();
    for (const [key, index] of [
      ['n', 1],
      ['n', 2],
      ['n', 2],
      ['p', 1],
    ] as const) {
      await press(page, key);
      await isAt(index);
    }
    await press(page, 'e');
    await holds(account, 'Archive', 3);
    await hasFocus(page, '.thread-pane');
  });

  it('swipes with undo, also mirrored, and selects with a long press', async () => {
    const account = site.account(4);
    await account.deliver(...['First', 'Second', 'Third'].map((Subject) => message({ Subject })));
    const page = await site.signIn(4, PHONE);
    await touch(row(page, 'First'), -50);
    await touch(row(page, 'Second'), -140, () => savePicture(page, 'layout-phone-swipe', false));
    await holds(account, 'Archive', 1);
    assert.equal((await account.emailsIn('Archive'))[0]?.subject, 'Second');
    await inspect(page, 'layout-phone-toast');
    await button(page, 'Undo').tap();
    await holds(account, 'Archive', 0);
    await row(page, 'Second').waitFor();

    await touch(row(page, 'Third'), 140);
    await row(page, 'Third').and(page.locator(':not(.unread)')).waitFor();
    await button(page, 'Undo').tap();
    await row(page, 'Third').and(page.locator('.unread')).waitFor();

    await touch(row(page, 'First'), 0, () => page.getByText('1 selected').waitFor());
    await row(page, 'Third').tap();
    await page.getByText('2 selected').waitFor();
    await inspect(page, 'layout-phone-selection');
    await page.goBack();
    await page.getByText('2 selected').waitFor({ state: 'detached' });

    await page.evaluate(() => (document.dir = 'rtl'));
    await touch(row(page, 'Third'), 140, () => savePicture(page, 'layout-phone-mirrored', false));
    await holds(account, 'Archive', 1);
  });

  it('closes overlays with Back, and does not go back to a conversation that is gone', async () => {
    const page = await site.signIn(1, { ...PHONE, viewport: { width: 390, height: 844 } });
    await row(page, 'Three nights').waitFor();
    await inspect(page, 'layout-phone');
    // A swipe far below the cursor leaves the list where it is.
    await row(page, 'A walk around').scrollIntoViewIfNeeded();
    await touch(row(page, 'A walk around'), -140);
    await row(page, 'A walk around').waitFor({ state: 'detached' });
    assert.ok((await page.locator('.rows').evaluate(({ scrollTop }) => scrollTop)) > 0);
    await page.locator('.toast').getByRole('button', { name: 'Close' }).tap();
    await button(page, 'Show folders').tap();
    await page.getByRole('link', { name: 'Sent' }).tap();
    await page.waitForURL(/mail/);
    await button(page, 'Show folders').tap();
    await inspect(page, 'layout-phone-drawer');
    await button(page, 'New folder').tap();
    await page.getByRole('dialog').waitFor();
    await page.goBack();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await page.locator('.sidebar.open').waitFor();
    await page.goBack();
    await page.getByRole('heading', { name: 'Sent' }).waitFor();
    await page.locator('.scrim').waitFor({ state: 'detached' });
    await page.goBack();

    await page.emulateMedia({ colorScheme: 'dark' });
    await row(page, 'Three nights').tap();
    await button(page, 'Reply all').waitFor();
    await inspect(page, 'layout-phone-reading-dark');
    await button(page, 'More').tap();
    await inspect(page, 'layout-phone-menu-dark');
    await page.goBack();
    await page.getByRole('menu').waitFor({ state: 'detached' });
    assert.ok(await subject(page, 'Three nights on the telescope').isVisible());
    await button(page, 'More').tap();
    await page.touchscreen.tap(20, 20);
    await historySettled(page);

    await button(page, 'More').tap();
    await page.getByRole('menuitem', { name: 'Move to a folder' }).tap();
    await page.getByRole('dialog').getByRole('option', { name: 'Archive', exact: true }).tap();
    await waitUntil('the address is that of the list', () => path(page) === '/');
    await page.goBack();
    assert.match(path(page), /^\/account|^blank$/);
  });
});
