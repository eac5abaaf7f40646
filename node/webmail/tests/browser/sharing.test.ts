// Shared mailboxes, folders and address books.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import type { GetResponse } from '../../src/jmap/types';
import { button, composer, emailsOf, field, onlyOne, saved, setUndoSeconds, waitForCount } from '../support/composer';
import { message } from '../support/mail';
import { inspect, PHONE, row, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

const WITH_FILE = [
  ...['--b', 'Content-Type: text/plain', '', 'The offer is attached.'],
  ...['--b', 'Content-Type: text/csv', 'Content-Disposition: attachment; filename=offer.csv', '', 'chairs,4', '--b--'],
].join('\n');

const section = (page: Page, name: string) => page.getByRole('group', { name });
const action = (page: Page, name: string) => page.getByRole('group', { name: 'Actions' }).getByRole('button', { name });
const grant = (page: Page, text: string) =>
  page.getByRole('list', { name: 'Who has access' }).getByRole('listitem').filter({ hasText: text });
const toast = (page: Page, text: string) => page.locator('.toast').filter({ hasText: text });

async function openShared(page: Page, account: string, folder: string): Promise<void> {
  await section(page, account).getByRole('button', { name: account }).click();
  await section(page, account).getByRole('link', { name: folder }).click();
}

async function pick(page: Page, key: string, folder: string): Promise<void> {
  await page.keyboard.press(key);
  await page.getByRole('combobox', { name: 'Type to find a folder' }).fill(folder);
  await page.getByRole('dialog').getByRole('option', { name: folder, exact: true }).click();
}

describe('sharing', () => {
  const site = useSite();

  /** A shared account of its own for each test. */
  async function addShared(name: string, user: number, ...options: string[]) {
    const address = `${name}@demo.test`;
    await site.cluster.run('shared', 'add', address);
    await site.cluster.run('shared', 'grant', address, site.account(user).address, ...options);
    return [address, site.account(user).in(address)] as const;
  }

  it('shows new mail of a shared mailbox, and answers and forwards it under its address', async () => {
    const [address, office] = await addShared('office', 1, '--rights', 'write', '--send', 'as');
    const [page, customer] = [await site.signIn(1, { viewport: { width: 1366, height: 768 } }), site.account(5)];
    await setUndoSeconds(page, 0);
    await openShared(page, address, 'Inbox');
    const fields = { From: customer.address, To: `user1@demo.test, ${address}`, Subject: 'Offer' };
    await office.deliver(message({ ...fields, 'Content-Type': 'multipart/mixed; boundary=b' }, WITH_FILE));
    await row(page, 'Offer').click();
    const href = await page.getByRole('link', { name: /offer.csv/ }).getAttribute('href');
    assert.match(await page.evaluate(async (url) => (await fetch(url)).text(), href ?? ''), /chairs,4/);
    await page.reload();
    await page.getByText('The offer is attached.').last().waitFor();
    await inspect(page, 'sharing-inbox');

    await page.getByRole('button', { name: 'Reply', exact: true }).last().click();
    await field(page, 'Message').pressSequentially('Thank you.');
    await inspect(page, 'sharing-reply');
    await button(page, 'Send').click();
    assert.deepEqual(emailsOf((await onlyOne(customer, 'Inbox', 'Re: Offer')).from), [address]);
    await onlyOne(office, 'Sent', 'Re: Offer');
    await waitUntil('it is marked', async () => (await onlyOne(office, 'Inbox', 'Offer')).keywords.$answered);

    await page
      .locator('article')
      .first()
      .getByRole('button', { name: /actions/i })
      .click();
    await page.getByRole('menuitem', { name: 'Forward', exact: true }).click();
    await field(page, 'To').fill(customer.address);
    await button(page, 'Send').click();
    assert.equal((await onlyOne(customer, 'Inbox', 'Fwd: Offer')).attachments[0]?.name, 'offer.csv');

    // Mail from the shared address is a colleague's, and is answered as oneself.
    await site.account(1).deliver(message({ From: address, Subject: 'Lunch' }));
    await page.goto(site.url);
    await row(page, 'Lunch').click();
    await page.getByRole('button', { name: 'Reply', exact: true }).last().click();
    await button(page, 'Send').click();
    assert.deepEqual(emailsOf((await onlyOne(office, 'Inbox', 'Re: Lunch')).from), ['user1@demo.test']);
  });

  it('moves and copies between accounts, undoes that, and searches the shared account', async () => {
    const [address, sales] = await addShared('sales', 2, '--rights', 'write');
    const [page, own] = [await site.signIn(2), site.account(2)];
    await own.deliver(message({ Subject: 'Order' }));
    await row(page, 'Order').click();
    await pick(page, 'm', `${address}/Inbox`);
    await toast(page, `moved to Inbox of ${address}`).waitFor();
    await Promise.all([waitForCount(own, 'Inbox', 'Order', 0), waitForCount(sales, 'Inbox', 'Order', 1)]);
    await page.keyboard.press('z');
    await Promise.all([waitForCount(own, 'Inbox', 'Order', 1), waitForCount(sales, 'Inbox', 'Order', 0)]);

    await openShared(page, address, 'Inbox');
    await sales.deliver(message({ Subject: 'Invoice' }));
    await page.getByLabel(`Search ${address}`).fill('invoice');
    await page.keyboard.press('Enter');
    await row(page, 'Invoice').click();
    await pick(page, 'y', 'Archive');
    await onlyOne(own, 'Archive', 'Invoice');
    await action(page, 'Delete').click();
    await onlyOne(sales, 'Trash', 'Invoice');
  });

  it('keeps a draft when the share ends', async () => {
    const [address, help] = await addShared('help', 3, '--rights', 'write', '--send', 'as');
    await help.deliver(
      message({ To: address, Subject: 'Question', 'Content-Type': 'multipart/mixed; boundary=b' }, WITH_FILE),
    );
    const [page, own] = [await site.signIn(3), site.account(3)];
    await setUndoSeconds(page, 0);
    await openShared(page, address, 'Inbox');
    await row(page, 'Question').click();
    await page.getByRole('button', { name: 'Forward', exact: true }).click();
    await field(page, 'To').fill('user5@demo.test');
    await saved(page);
    await site.cluster.run('shared', 'revoke', address, own.address);
    await page.getByText('You no longer have access to this mailbox').waitFor();
    await section(page, address).waitFor({ state: 'detached' });
    // Its place was below the conversation, which is gone.
    await page.getByRole('button', { name: 'Fwd: Question', exact: true }).click();
    await field(page, 'From').locator('option:disabled').waitFor({ state: 'attached' });
    await button(page, 'Send').click();
    await composer(page).getByText(`You may no longer send as ${address}`).waitFor();
    await inspect(page, 'sharing-ended');
    await field(page, 'From').selectOption({ index: 1 });
    await button(page, 'Send').click();
    const sent = await onlyOne(site.account(5), 'Inbox', 'Fwd: Question');
    assert.deepEqual([emailsOf(sent.from), sent.attachments.length], [[own.address], 1]);
  });

  it('shares a folder by keyboard, and the actions of its reader follow the rights', async () => {
    const owner = site.account(4);
    await owner.deliver(message({ Subject: 'Minutes' }));
    await site.cluster.run('team', 'add', 'users');
    const [page, reader] = [await site.signIn(4, { viewport: { width: 1366, height: 768 } }), await site.signIn(5)];
    await page.getByRole('button', { name: 'Actions for Inbox' }).focus();
    await page.keyboard.press('Enter');
    await page.getByRole('menuitem', { name: 'Share' }).press('Enter');
    await page.getByRole('dialog').locator('input:focus').waitFor();
    await page.keyboard.type('user');
    await page.getByRole('button', { name: /Share with users/ }).click();
    await grant(page, 'users').waitFor();
    await page.keyboard.type('user5@demo.test');
    await page.getByRole('button', { name: /Share with.*user5/ }).waitFor();
    await inspect(page, 'sharing-dialog');
    await page.keyboard.press('Enter');

    await openShared(reader, owner.address, 'Inbox');
    await row(reader, 'Minutes').click();
    await reader.getByText('Read only').waitFor();
    await reader.locator('.message-body').waitFor();
    assert.equal(await action(reader, '').count(), 1, 'a reader can only copy');
    await reader.keyboard.press('#');
    await inspect(reader, 'sharing-read-only');
    assert.deepEqual((await onlyOne(owner, 'Inbox', 'Minutes')).keywords, {});

    await grant(page, 'user5').getByRole('combobox').selectOption('write');
    await action(reader, 'Flag').click();
    await waitUntil('it is flagged', async () => (await onlyOne(owner, 'Inbox', 'Minutes')).keywords.$flagged);
    await page.getByRole('button', { name: 'Done' }).click();
    await page.goto(`${site.url}/settings/shared`);
    await page.getByRole('listitem').filter({ hasText: ': Write' }).waitFor();
    await inspect(page, 'sharing-overview');
    await page.getByRole('button', { name: 'Change who has access to Inbox' }).click();
    await grant(page, 'user5').getByRole('button').click();
    await reader.getByText('You no longer have access to this mailbox').waitFor();
    assert.equal(await reader.locator('.toast.error').count(), 0);
    await page.getByRole('button', { name: 'Done' }).click();
    await page.getByRole('link', { name: 'Who has access' }).last().click();
    await page.frameLocator('.settings-frame').getByRole('rowheader', { name: /users/ }).waitFor();
    await inspect(page, 'sharing-account');
  });

  it('shares an address book, whose contacts are suggested and can be changed', async () => {
    const [page, colleague] = [await site.signIn(3), await site.signIn(4)];
    await page.getByRole('link', { name: 'Contacts' }).click();
    await page.getByRole('button', { name: 'Share this address book' }).click();
    await page.getByLabel('Access to give').selectOption('write');
    await page.getByLabel('Name, address or team').fill('user4@demo.test');
    await page.getByRole('button', { name: /Share with.*user4/ }).click();
    await grant(page, 'user4').getByRole('combobox').waitFor();

    await colleague.getByRole('link', { name: 'Contacts' }).click();
    const option = colleague.getByRole('option', { name: /of user3@demo.test/ });
    await colleague
      .getByLabel('Address book', { exact: true })
      .selectOption({ label: (await option.textContent()) ?? '' });
    await colleague.getByRole('button', { name: 'New contact' }).click();
    await colleague.getByLabel('First name').fill('Zelda');
    await colleague.getByLabel('Email 1', { exact: true }).fill('zelda@example.org');
    await colleague.getByRole('button', { name: 'Save' }).click();
    await colleague.getByRole('button', { name: 'Edit', exact: true }).waitFor();
    await inspect(colleague, 'sharing-book');
    assert.equal((await site.account(3).call<GetResponse<unknown>>('ContactCard/get', { ids: null })).list.length, 1);
    assert.equal(await section(colleague, 'user3@demo.test').count(), 0, 'it shares no mail');
    await colleague.keyboard.press('c');
    await field(colleague, 'To').pressSequentially('zel');
    await colleague.getByRole('option', { name: /zelda@example.org/ }).waitFor();
  });

  it('works on a phone', async () => {
    const [address, desk] = await addShared('front-desk-of-the-institute', 5, '--rights', 'manage');
    await desk.deliver(message({ Subject: 'Parcel' }));
    const page = await site.signIn(5, PHONE);
    await page.getByRole('button', { name: 'Show folders' }).click();
    await section(page, address).getByRole('button', { name: address }).click();
    await section(page, address).getByRole('button', { name: 'Actions for Inbox' }).click();
    await inspect(page, 'sharing-phone-folders');
    await page.getByRole('menuitem', { name: 'Share' }).click();
    await page.getByLabel('Name, address or team').fill('user2');
    await page.getByRole('button', { name: /Share with.*user2/ }).click();
    await grant(page, 'user2').getByRole('combobox').waitFor();
    await inspect(page, 'sharing-phone-dialog');
    await page.getByRole('button', { name: 'Done' }).click();
    await section(page, address).getByRole('link', { name: 'Inbox' }).click();
    await row(page, 'Parcel').waitFor();
    await inspect(page, 'sharing-phone-list');
  });
});
