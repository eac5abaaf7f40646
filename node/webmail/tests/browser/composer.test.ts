// Where a message is written, and what helps with it: templates, the warning about attachments, receipts, scheduled mail.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import type { QueryResponse } from '../../src/jmap/types';
import {
  button,
  composer,
  emailsOf,
  field,
  localDrafts,
  onlyOne,
  saved,
  setUndoSeconds,
  waitForCount,
  write,
} from '../support/composer';
import { message } from '../support/mail';
import { historySettled, inspect, PHONE, row, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

const PIXEL = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNkqPhfDwAEbwH4j6XQYQAAAABJRU5ErkJggg==';
const LONG_TEXT = [...Array.from({ length: 40 }, (_, index) => `Point ${index} is attached.`), 'The last line.'].join(
  '\n',
);
const LAPTOP = { viewport: { width: 1366, height: 768 } };

const inline = (page: Page) => page.locator('.conversation .composer:not(.composer-loading)');
const dialogButton = (page: Page, name: string) =>
  page.locator('dialog[open]').last().getByRole('button', { name, exact: true });
const folder = (page: Page, name: string) => page.locator('.sidebar a').filter({ hasText: name });
const hasFocus = (page: Page) =>
  waitUntil('the text has the focus', () =>
    page.evaluate(() => document.activeElement?.matches('textarea, .rich-editor')),
  );

async function choose(page: Page, name: string): Promise<void> {
  await button(page, 'More options').click();
  await page.getByRole('menu').getByText(name).click();
}

async function edgesOf(target: Locator): Promise<{ top: number; bottom: number }> {
  const { y = NaN, height = NaN } = (await target.boundingBox()) ?? {};
  return { top: y, bottom: y + height };
}

describe('the composer', () => {
  const site = useSite();
  const signIn = async (user: number, options = {}, undoSeconds = 0) => {
    const page = await site.signIn(user, { ...LAPTOP, ...options });
    await setUndoSeconds(page, undoSeconds);
    return page;
  };
  const openMessage = async (page: Page, subject: string) => {
    await row(page, subject).click();
    await page.locator('.conversation h2').first().getByText(subject).waitFor();
    await page.locator('.message-body').first().waitFor();
  };

  it('writes a reply below the conversation, and continues it after leaving, closing and moving it', async () => {
    const [account, header] = [
      site.account(1),
      { From: 'user2@demo.test', To: 'user1+shop@demo.test, user3@demo.test' },
    ];
    await account.deliver(message({ ...header, Subject: 'Figures' }, LONG_TEXT), message({ Subject: 'Other' }));
    const page = await signIn(1);
    await openMessage(page, 'Figures');
    await page.keyboard.press('r');
    await hasFocus(page);
    await page.keyboard.type('One');
    await saved(page);
    const [line, panel] = [await edgesOf(page.locator('.message-body')), await edgesOf(inline(page))];
    assert.ok(line.bottom > 200 && line.bottom < panel.top && panel.top < 400, JSON.stringify([line, panel]));
    assert.ok((await edgesOf(button(page, 'Send'))).bottom < LAPTOP.viewport.height);
    assert.equal(await page.locator('.message').count(), 1);
    await inspect(page, 'compose-inline');

    await openMessage(page, 'Other');
    await page.locator('.composer-bars').getByText('Re: Figures').waitFor();
    await page.keyboard.press('r');
    await hasFocus(page);
    await openMessage(page, 'Figures');
    await inline(page).getByText('One').waitFor();
    await page.locator('.composer-bars').waitFor({ state: 'detached' });
    await page.keyboard.press('r');
    await hasFocus(page);
    await page.keyboard.type(' two');
    await button(page, 'Move to the corner').click();
    await hasFocus(page);
    await page.keyboard.type(' three');
    await inspect(page, 'compose-docked');
    await page.keyboard.press('Escape');
    await page.getByText('Saved in Drafts').waitFor();

    await page.getByRole('button', { name: 'Reply all' }).click();
    await inline(page).getByText('One two three').waitFor();
    await button(page, 'Enlarge').click();
    await page.locator('.composer.large').waitFor();
    await button(page, 'Enlarge').click();
    await inline(page).waitFor();
    await button(page, 'Send').click();
    const answer = await onlyOne(site.account(2), 'Inbox', 'Re: Figures');
    assert.deepEqual([emailsOf(answer.to), emailsOf(answer.cc)], [['user2@demo.test'], ['user3@demo.test']]);
    assert.match(answer.text, /^One two three\n/);
    await waitForCount(account, 'Drafts', 'Re: Figures', 0);
    await waitForCount(account, 'Drafts', 'Re: Other', 0);
  });

  it('moves a draft to a window of its own, and offers the Undo of sending when that closes', async () => {
    const [page, account] = [await signIn(2, {}, 30), site.account(2)];
    await write(page, 'user3@demo.test', 'Window', 'Here.');
    await composer(page)
      .locator('input[type=file]')
      .setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from('a') });
    // While the page is still saving, Chromium under the test driver may report an error in `window.open`.
    await saved(page);
    const opening = page.waitForEvent('popup');
    await button(page, 'Open in a new window').click();
    const popup = await opening;
    await hasFocus(popup);
    await popup.keyboard.type('There. ');
    await composer(page).waitFor({ state: 'detached' });
    assert.deepEqual(await localDrafts(page), []);
    await popup.reload();
    await field(popup, 'Message').getByText('There. Here.').waitFor();
    await saved(popup);
    await waitForCount(account, 'Drafts', 'Window', 1);
    await inspect(popup, 'compose-window');
    await folder(page, 'Drafts').click();
    await row(page, 'There.').click();
    await page.getByText('This draft is open in another tab.').waitFor();

    await Promise.all([popup.waitForEvent('close'), button(popup, 'Send').click()]);
    await page.getByRole('button', { name: 'Undo' }).click();
    await field(page, 'Message').getByText('There. Here.').waitFor();
    await composer(page).getByText('a.txt').waitFor();
  });

  it('begins a message for a mailto link of the installed app', async () => {
    const page = await signIn(3);
    await page.goto(`${site.url}/compose/${encodeURIComponent('mailto:user4@demo.test?subject=A%2FB&body=50%25')}`);
    await page.waitForURL(`${site.url}/`);
    await button(page, 'Send').click();
    assert.equal((await onlyOne(site.account(4), 'Inbox', 'A/B')).text, '50%');
  });

  it('fits a reply to all above the keyboard of a phone, and keeps it when Back closes it', async () => {
    const Cc = 'Tomás Ferreira <user2@demo.test>, user5@demo.test';
    await site
      .account(4)
      .deliver(message({ Subject: 'Nights', From: 'Maya <user1@demo.test>', To: 'user4@demo.test', Cc }, LONG_TEXT));
    const page = await signIn(4, { ...PHONE, colorScheme: 'dark' });
    await openMessage(page, 'Nights');
    const url = page.url();
    await page.getByRole('button', { name: 'Reply all' }).click();
    await hasFocus(page);
    await page.setViewportSize({ width: 390, height: 500 });
    await page.keyboard.type('Gladly.');
    await waitUntil('Send is in sight', async () => (await edgesOf(button(page, 'Send'))).bottom <= 500);
    const [body, bar] = [await edgesOf(field(page, 'Message')), await edgesOf(composer(page).getByRole('toolbar'))];
    assert.ok(bar.top - body.top > 250 && bar.bottom < 500, JSON.stringify([body, bar]));
    await inspect(page, 'compose-keyboard');
    await composer(page)
      .getByRole('button', { name: /Show all fields/ })
      .click();
    await page.keyboard.type('half an addr');
    assert.ok((await edgesOf(button(page, 'Send'))).bottom <= 500);
    await inspect(page, 'compose-keyboard-fields');

    await page.goBack();
    await page.getByText('Saved in Drafts').waitFor();
    await historySettled(page);
    assert.equal(page.url(), url);
    const draft = await onlyOne(site.account(4), 'Drafts', 'Re: Nights');
    assert.match(draft.text, /^Gladly\./);
    assert.match(JSON.stringify(draft.to), /half an addr/);
  });

  it('saves, inserts, edits, uses and deletes a template with a picture and a file', async () => {
    const [page, account] = [await signIn(5), site.account(5)];
    await write(page, '', 'Prices', 'Our prices: ');
    await field(page, 'Message').evaluate((editor, base64) => {
      const clipboardData = new DataTransfer();
      const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
      clipboardData.items.add(new File([bytes], 'dot.png', { type: 'image/png' }));
      editor.dispatchEvent(new ClipboardEvent('paste', { bubbles: true, cancelable: true, clipboardData }));
    }, PIXEL);
    await composer(page)
      .locator('input[type=file]')
      .setInputFiles({ name: 'list.txt', mimeType: 'text/plain', buffer: Buffer.from('1') });
    await saved(page);
    await choose(page, 'Save as a template…');
    await dialogButton(page, 'Save').click();
    await page.getByText('Template saved').waitFor();
    await button(page, 'Discard').click();

    await write(page, 'user1@demo.test', '', 'Hello. ');
    await choose(page, 'Insert a template…');
    await page.getByRole('list', { name: 'Templates' }).waitFor();
    await inspect(page, 'compose-templates');
    await page.keyboard.press('Enter');
    await field(page, 'Message').getByAltText('dot.png').waitFor();
    await button(page, 'Send').click();
    const email = await onlyOne(site.account(1), 'Inbox', 'Prices');
    assert.match(email.text, /^Hello\.\sOur prices:/);
    assert.deepEqual(
      email.attachments.map(({ name }) => name),
      ['dot.png', 'list.txt'],
    );
    assert.ok(email.html?.includes(`cid:${email.attachments[0]?.cid ?? ''}`));

    await folder(page, 'Templates').click();
    await openMessage(page, 'Prices');
    await inspect(page, 'template');
    await page.getByRole('button', { name: 'Edit template' }).click();
    await field(page, 'Subject').fill('New prices');
    await button(page, 'Save template').click();
    assert.equal((await onlyOne(account, 'Templates', 'New prices')).attachments.length, 2);
    await waitForCount(account, 'Templates', 'Prices', 0);
    await waitForCount(account, 'Drafts', 'New prices', 0);
    await openMessage(page, 'New prices');
    await page.getByRole('button', { name: 'Use template' }).click();
    await composer(page).getByText('list.txt').waitFor();
    await choose(page, 'Insert a template…');
    await dialogButton(page, 'Delete New prices').click();
    await dialogButton(page, 'Delete template').click();
    await page.getByText('There are no templates yet').waitFor();
    await onlyOne(account, 'Trash', 'New prices');
  });

  it('warns about a forgotten attachment only for own words, and keeps the request for a receipt', async () => {
    const account = site.account(3);
    await account.deliver(
      message({ Subject: 'Plan attached', From: 'user5@demo.test', To: 'user3@demo.test' }, 'See the attachment.'),
    );
    const page = await signIn(3);
    await openMessage(page, 'Plan attached');
    await page.keyboard.press('f');
    await field(page, 'To').fill('user4@demo.test');
    await button(page, 'Send').click();
    await onlyOne(site.account(4), 'Inbox', 'Fwd: Plan attached');

    await write(page, 'user5@demo.test', 'Zahlen', 'Anbei die Zahlen.');
    await choose(page, 'Ask for a read receipt');
    await button(page, 'Close and keep the draft').click();
    await folder(page, 'Drafts').click();
    await row(page, 'Anbei').click();
    await composer(page).getByText('A read receipt is requested.').waitFor();
    await button(page, 'Send').click();
    await dialogButton(page, 'Cancel').click();
    await inspect(page, 'compose-receipt');
    await button(page, 'Send').click();
    await dialogButton(page, 'Send without an attachment').click();
    await onlyOne(site.account(5), 'Inbox', 'Zahlen');
    const name = 'header:Disposition-Notification-To:asText';
    const [received] = await site.account(5).emailsIn<Record<string, string>>('Inbox', [name]);
    assert.match(received?.[name] ?? '', /user3@demo\.test/);
  });

  it('marks scheduled mail, and asks before deleting it in any way cancels it', async () => {
    const [page, account] = [await signIn(2), site.account(2)];
    const pending = async () => {
      const { ids } = await account.call<QueryResponse>('EmailSubmission/query', { filter: { undoStatus: 'pending' } });
      return ids.length;
    };
    const before = await pending();
    for (const subject of ['First', 'Second', 'Third', 'Fourth']) {
      await write(page, 'user1@demo.test', subject, 'Later.');
      await button(page, 'Send later').click();
      await page.getByRole('menuitem').first().click();
      await onlyOne(account, 'Sent', subject);
    }
    await folder(page, 'Sent').click();
    await row(page, 'First')
      .getByRole('img', { name: /^Scheduled for/ })
      .waitFor();
    await openMessage(page, 'First');
    await page.getByText('It will be sent on').waitFor();
    await inspect(page, 'scheduled-mark');
    await page.keyboard.press('#');
    await dialogButton(page, 'Cancel').click();
    assert.equal(await pending(), before + 4);
    await page.keyboard.press('#');
    await dialogButton(page, 'Cancel sending and delete').click();
    assert.ok((await onlyOne(account, 'Trash', 'First')).keywords.$draft);
    assert.equal(await pending(), before + 3);

    await openMessage(page, 'Second');
    await page.getByRole('button', { name: 'Cancel sending' }).click();
    await button(page, 'Discard').click();

    // Another client has moved one to the Trash, and one to a folder.
    const { created } = await account.call<{ created: Record<string, { id: string }> }>('Mailbox/set', {
      create: { new: { name: 'Outgoing' } },
    });
    const sent = await account.emailsIn<{ id: string; subject: string }>('Sent');
    const moveTo = (subject: string, folderId = '') =>
      account.call('Email/set', {
        update: { [sent.find((email) => email.subject === subject)?.id ?? '']: { mailboxIds: { [folderId]: true } } },
      });
    await moveTo('Third', (await account.folder('Trash'))?.id);
    await moveTo('Fourth', created.new?.id);
    for (const [name, action, left] of [
      ['Trash', /^Empty/, 1],
      ['Outgoing', /^Delete/, 0],
    ] as const) {
      const item = page.locator('.folder').filter({ hasText: name });
      await item.hover();
      await item.locator('[aria-haspopup=menu]').click();
      await page.getByRole('menuitem', { name: action }).click();
      await page.locator('dialog[open] .danger').click();
      await dialogButton(page, 'Cancel sending and delete').click();
      await waitUntil(`${name} has no scheduled mail`, async () => (await pending()) === before + left);
    }
  });
});
