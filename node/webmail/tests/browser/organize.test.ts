// Keeping order: several steps of undo, labels, snoozing, muting, and filter rules for existing mail.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import type { IdSet } from '../../src/jmap/types';
import type { Snooze } from '../../src/store/emails';
import { message, type Account } from '../support/mail';
import { inspect, PHONE, row, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

interface Email {
  id: string;
  subject: string;
  keywords: IdSet;
  snoozed?: Snooze | null;
}

const link = (page: Page, name: string | RegExp) => page.getByRole('navigation').getByRole('link', { name });
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const dialog = (page: Page) => page.getByRole('dialog');
const toast = (page: Page, text: string | RegExp) => page.locator('.toast', { hasText: text });
const deliver = (account: Account, ...subjects: string[]) =>
  account.deliver(...subjects.map((Subject) => message({ Subject })));

async function choose(page: Page, menu: string, item: string): Promise<void> {
  await button(page, menu).click();
  await page.getByRole('menuitem', { name: item }).click();
}

/** Waits until the folder has exactly these subjects, and returns its emails in their order. */
function holds(account: Account, folder: string, subjects: string[], more: string[] = []): Promise<Email[]> {
  return waitUntil(`${folder} has ${subjects.join()}`, async () => {
    const emails = await account.emailsIn<Email>(folder, ['id', 'subject', 'keywords', ...more]);
    emails.sort((a, b) => subjects.indexOf(a.subject) - subjects.indexOf(b.subject));
    return emails.map(({ subject }) => subject).join() === subjects.join() ? emails : undefined;
  });
}

async function emailOf(
  account: Account,
  folder: string,
  subject: string,
  more: string[] = [],
): Promise<Email | undefined> {
  const emails = await account.emailsIn<Email>(folder, ['id', 'subject', 'keywords', ...more]);
  return emails.find((email) => email.subject === subject);
}

function hasKeywords(account: Account, folder: string, subject: string, keywords: string[]): Promise<unknown> {
  return waitUntil(`${subject} has ${keywords.join()}`, async () => {
    const email = await emailOf(account, folder, subject);
    return email && Object.keys(email.keywords).sort().join() === [...keywords].sort().join();
  });
}

async function setKeyword(account: Account, subject: string, keyword: string): Promise<void> {
  const id = (await emailOf(account, 'Inbox', subject))?.id ?? '';
  await account.call('Email/set', { update: { [id]: { [`keywords/${keyword}`]: true } } });
}

describe('keeping order', () => {
  const site = useSite();

  it('undoes several steps, also after their toasts, and leaves alone what has moved on', async () => {
    const account = site.account(1);
    await deliver(account, 'First', 'Second', 'Third');
    const page = await site.signIn(1);
    await row(page, 'Third').click();
    await hasKeywords(account, 'Inbox', 'Third', ['$seen']);
    await page.keyboard.press('s');
    await page.keyboard.press('e');
    await holds(account, 'Archive', ['Third']);
    await row(page, 'Second').click();
    await page.keyboard.press('e');
    await page.keyboard.press('e');
    await holds(account, 'Inbox', []);
    const mailboxIds = { [(await account.folder('Junk'))?.id ?? '']: true };
    await account.call('Email/set', {
      update: { [(await emailOf(account, 'Archive', 'Third'))?.id ?? '']: { mailboxIds } },
    });
    await toast(page, 'moved to Archive').getByRole('button', { name: 'Close' }).click();
    await page.keyboard.press('z');
    await page.keyboard.press('z');
    await holds(account, 'Inbox', ['First', 'Second']);
    await toast(page, 'Undone: Conversation moved to Archive').waitFor();
    await button(page, 'Undo more').click();
    await toast(page, 'has been moved or deleted meanwhile').waitFor();
    await page.keyboard.press('z');
    await toast(page, 'Undone: Flag set').waitFor();
    await inspect(page, 'organize-undo');
    await hasKeywords(account, 'Junk', 'Third', ['$seen']);
    await page.keyboard.press('z');
    await toast(page, 'nothing to undo').waitFor();
    await holds(account, 'Inbox', ['First', 'Second']);
  });

  it('takes labels in any script, and renames, colours and deletes them', async () => {
    const account = site.account(2);
    await deliver(account, 'Plan', 'Tagged');
    await setKeyword(account, 'Tagged', '&kc2jgq-');
    const page = await site.signIn(2);
    await link(page, '&kc2jgq-').waitFor();
    await row(page, 'Plan').click();
    await page.keyboard.press('l');
    for (const name of ['Büro', 'To Read Later', 'عمل', 'Important']) {
      await page.getByLabel('Find or create a label').fill(name);
      await page.keyboard.press('Enter');
      await dialog(page).getByRole('checkbox', { name, checked: true }).waitFor();
    }
    await page.getByLabel('Find or create a label').fill('重要');
    await page.keyboard.press('Enter');
    await link(page, '&kc2jgq-').waitFor({ state: 'detached' });
    await page.keyboard.type('BÜ');
    await inspect(page, 'organize-label-picker');
    await page.keyboard.press('Escape');
    const keywords = ['$seen', '$label1', '&kc2jgq-', 'b=c3=bcro', 'to=20read=20later', '=d8=b9=d9=85=d9=84'];
    await hasKeywords(account, 'Inbox', 'Plan', keywords);
    await row(page, 'Tagged').dragTo(link(page, 'Büro'));
    await hasKeywords(account, 'Inbox', 'Tagged', ['&kc2jgq-', 'b=c3=bcro']);

    await link(page, 'Büro').click();
    await choose(page, 'Actions for Büro', 'Edit label');
    await dialog(page).getByLabel('Name').fill('to read later');
    await button(page, 'Save').click();
    await dialog(page).getByText('already have a label').waitFor();
    await dialog(page).getByLabel('Name').fill('Große Pläne');
    await dialog(page).getByLabel('Teal').check();
    await inspect(page, 'organize-label-editor');
    await button(page, 'Save').click();
    await dialog(page).waitFor({ state: 'detached' });
    await page.getByRole('heading', { name: 'Große Pläne' }).waitFor();
    await row(page, 'Tagged').getByText('Große Pläne').waitFor();
    await page.getByLabel('Search all folders').fill('label:"TO READ later"');
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'To Read Later' }).waitFor();
    await row(page, 'Plan').first().click();
    await page.emulateMedia({ colorScheme: 'dark' });
    await inspect(page, 'organize-labels-dark');

    await choose(page, 'Actions for Große Pläne', 'Delete label');
    await dialog(page).getByText('remove it from 2 messages').waitFor();
    await dialog(page).getByRole('button', { name: 'Delete label' }).click();
    await hasKeywords(account, 'Inbox', 'Tagged', ['&kc2jgq-']);
    await link(page, 'Große Pläne').waitFor({ state: 'detached' });
    await page.keyboard.press('z');
    await hasKeywords(account, 'Inbox', 'Plan', keywords);
    await link(page, 'Große Pläne').waitFor();
  });

  it('shows the same labels in another browser', async () => {
    const account = site.account(3);
    await deliver(account, 'Old tag');
    await setKeyword(account, 'Old tag', 'to_do');
    const mailboxIds = { [(await account.folder('Sent'))?.id ?? '']: true };
    await account.call('Email/set', {
      update: { [(await emailOf(account, 'Inbox', 'Old tag'))?.id ?? '']: { mailboxIds } },
    });
    const page = await site.signIn(3);
    await button(page, 'New label').click();
    await dialog(page).getByLabel('Name').fill('重要');
    await page.keyboard.press('Enter');
    await dialog(page).waitFor({ state: 'detached' });
    const phone = await site.signIn(3, PHONE);
    await button(phone, 'Show folders').tap();
    await link(phone, '重要').waitFor();
    await link(phone, /to do.*1/).waitFor();
    await inspect(phone, 'organize-labels-phone');
    await link(phone, 'to do').tap();
    await row(phone, 'Old tag').waitFor();
  });

  it('snoozes, changes the time, unsnoozes, and puts woken mail first', async () => {
    const account = site.account(4);
    await deliver(account, 'Older', 'Newer');
    const untilIs = (until: string) =>
      waitUntil(
        `it waits until ${until}`,
        async () => (await emailOf(account, 'Snoozed', 'Older', ['snoozed']))?.snoozed?.until === until,
      );
    const page = await site.signIn(4, { timezoneId: 'Europe/Berlin' });
    await row(page, 'Older').click();
    await page.keyboard.press('b');
    await dialog(page).getByLabel('Date and time').fill('2020-01-01T08:00');
    await page.keyboard.press('Enter');
    await dialog(page).getByText('Choose a time in the future').waitFor();
    await inspect(page, 'organize-snooze');
    await dialog(page).getByLabel('Date and time').fill('2090-07-01T09:30');
    await page.keyboard.press('Enter');
    await untilIs('2090-07-01T07:30:00Z');

    await link(page, 'Snoozed').click();
    await row(page, 'Older')
      .getByLabel(/Snoozed until .*1 Jul 2090, 0?9:30/)
      .click();
    await inspect(page, 'organize-snoozed');
    await button(page, 'Change the time').click();
    await dialog(page).getByLabel('Date and time').fill('2090-12-01T09:30');
    await dialog(page).getByRole('button', { name: 'Snooze' }).click();
    await untilIs('2090-12-01T08:30:00Z');
    await button(page, 'Unsnooze').click();
    await holds(account, 'Inbox', ['Older', 'Newer']);
    await page.keyboard.press('z');
    await untilIs('2090-12-01T08:30:00Z');
    await page.keyboard.press('z');
    await untilIs('2090-07-01T07:30:00Z');

    // Times have whole seconds, and ties are in the order of arrival.
    const [newer] = await account.emailsIn<{ receivedAt: string }>('Inbox', ['receivedAt']);
    await waitUntil('the next second has begun', () => Date.now() > Date.parse(newer?.receivedAt ?? '') + 1000);
    // This wakes its mail at once, whereas a time that has passed waits for the next sweep.
    await link(page, 'Inbox').click();
    await account.call('Mailbox/set', {
      destroy: [(await account.folder('Snoozed'))?.id],
      onDestroyRemoveEmails: true,
    });
    await page.getByRole('option').first().filter({ hasText: 'Older' }).getByText('Back from snooze').waitFor();
    await inspect(page, 'organize-woken');
    await row(page, 'Older').click();
    await hasKeywords(account, 'Inbox', 'Older', ['$seen']);
    await page.getByText('Back from snooze').first().waitFor({ state: 'detached' });

    const phone = await site.signIn(4, PHONE);
    await row(phone, 'Newer').tap();
    await button(phone, 'Snooze').tap();
    await inspect(phone, 'organize-snooze-phone');
    await phone.getByRole('button', { name: /^Next week / }).tap();
    await holds(account, 'Snoozed', ['Newer']);
    await button(phone, 'Undo').tap();
    await holds(account, 'Snoozed', []);
  });

  it('mutes a conversation, until that is ended', async () => {
    const account = site.account(5);
    const reply = () => message({ Subject: 'Re: Noise', References: '<noise@example.org>' });
    await account.deliver(message({ Subject: 'Noise', 'Message-ID': '<noise@example.org>' }));
    const page = await site.signIn(5);
    await row(page, 'Noise').waitFor();
    await page.keyboard.press('Shift+M');
    await hasKeywords(account, 'Archive', 'Noise', ['$muted']);
    await page.keyboard.press('z');
    await hasKeywords(account, 'Inbox', 'Noise', []);
    await row(page, 'Noise').waitFor();
    await page.keyboard.press('Shift+M');
    await hasKeywords(account, 'Archive', 'Noise', ['$muted']);
    await account.deliver(reply());
    await holds(account, 'Archive', ['Noise', 'Re: Noise']);
    await link(page, 'Archive').click();
    await row(page, 'Noise').getByText('Muted').click();
    await inspect(page, 'organize-muted');
    await page.keyboard.press('Shift+M');
    await waitUntil('it is unmuted', async () => !(await emailOf(account, 'Archive', 'Noise'))?.keywords.$muted);
    await account.deliver(reply());
    await holds(account, 'Inbox', ['Re: Noise']);
  });

  it('makes a rule from a message, and applies it to existing mail without forwarding that', async () => {
    const account = site.account(3);
    const post = (Subject: string) => message({ Subject, 'List-Id': 'The choir <choir.example.org>' });
    await account.call('Mailbox/set', { create: { new: { name: 'Choir' } } });
    await account.deliver(post('Rehearsal'), post('Concert'), message({ Subject: 'Private' }));
    const page = await site.signIn(3);
    await row(page, 'Concert').click();
    await choose(page, 'Actions for this message', 'Filter messages like this');
    assert.equal(await dialog(page).getByLabel('Value of condition 1').inputValue(), 'choir.example.org');
    await button(page, 'From is “ann@example.org”').click();
    await dialog(page).getByLabel('Move to').selectOption('Choir');
    await page.getByLabel('Add the label').fill('Übung');
    await page.getByLabel('Forward a copy to').fill('user1@demo.test');
    await page.getByLabel('Also apply to existing mail').check();
    await inspect(page, 'organize-rule');
    await button(page, 'Save').click();
    await dialog(page).getByText('2 messages match').waitFor();
    await inspect(page, 'organize-apply');
    await holds(account, 'Choir', []);
    await button(page, 'Apply').click();
    await holds(account, 'Choir', ['Rehearsal', 'Concert']);
    await hasKeywords(account, 'Choir', 'Rehearsal', ['=c3=9cbung']);
    await toast(page, 'applied to 2 messages').getByRole('button', { name: 'Undo' }).click();
    await holds(account, 'Choir', []);
    await hasKeywords(account, 'Inbox', 'Rehearsal', []);

    await choose(page, 'Actions for Übung', 'Delete label');
    await toast(page, 'Filter rules add the label').waitFor();
    await account.deliver(post('New'));
    await hasKeywords(account, 'Choir', 'New', ['=c3=9cbung']);
    await waitUntil('only the new one is forwarded', () => emailOf(site.account(1), 'Inbox', 'New'));
    assert.equal(await emailOf(site.account(1), 'Inbox', 'Concert'), undefined);

    const phone = await site.signIn(3, PHONE);
    await phone.goto(`${site.url}/settings/filters`);
    await choose(phone, 'More for choir.example.org', 'Apply to existing mail');
    await dialog(phone).getByLabel('Look in').selectOption('All folders with received mail');
    await dialog(phone).getByText('3 messages match').waitFor();
    await inspect(phone, 'organize-apply-phone');
    await button(phone, 'Cancel').click();
    await holds(account, 'Choir', ['New']);
  });
});
