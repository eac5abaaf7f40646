// Folders, the list, search, and the actions on conversations.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import { message, type Account } from '../support/mail';
import { inspect, PHONE, row, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

const MANY = 6_000;

const folder = (page: Page, name: string) => page.getByRole('navigation').getByRole('link', { name });
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });

function holds(account: Account, name: string, count: number): Promise<unknown> {
  return waitUntil(`${name} has ${count} messages`, async () => (await account.folder(name))?.totalEmails === count);
}

describe('the list', () => {
  const site = useSite({ demoOptions: ['--sample-mail'] });

  it('looks right in light and dark, and on a phone', async () => {
    const page = await site.signIn(1);
    await row(page, 'Welcome to').waitFor();
    await page
      .getByRole('option')
      .filter({ has: page.locator('.row-count') })
      .first()
      .click();
    await button(page, 'Reply').first().waitFor();
    await page.mouse.move(0, 0);
    await inspect(page, 'list-light');
    await page.emulateMedia({ colorScheme: 'dark' });
    await page.keyboard.press('x');
    await inspect(page, 'list-dark');
    await page.keyboard.press('?');
    await inspect(page, 'list-shortcuts');

    const phone = await site.signIn(1, PHONE);
    await row(phone, 'Welcome to').waitFor();
    await inspect(phone, 'list-phone');
    await row(phone, 'Welcome to').tap();
    await button(phone, 'Back').tap();
    await button(phone, 'Show folders').tap();
    await inspect(phone, 'list-phone-folders');
    await folder(phone, 'Sent').tap();
    await phone.getByRole('heading', { name: 'Sent' }).waitFor();
  });

  it('flags, labels, moves and deletes by keys and by dragging, with undo', async () => {
    const account = site.account(2);
    await account.deliver(message({ Subject: 'First' }), message({ Subject: 'Second' }), message({ Subject: 'Third' }));
    const page = await site.signIn(2);
    await row(page, 'Second').click();
    await page.keyboard.press('s');
    await page.keyboard.press('l');
    await page.getByLabel('Find or create a label').fill('To read');
    await page.keyboard.press('Enter');
    await row(page, 'Second').getByText('to read').waitFor();
    await inspect(page, 'list-labels');
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await page.keyboard.press('e');
    await holds(account, 'Archive', 1);
    assert.deepEqual((await account.emailsIn<{ keywords: object }>('Archive', ['keywords']))[0]?.keywords, {
      $flagged: true,
      $seen: true,
      'to=20read': true,
    });
    await page.keyboard.press('z');
    await holds(account, 'Inbox', 3);

    await button(page, 'New folder').click();
    await page.getByLabel('Name').fill('<i>Plans');
    await page.keyboard.press('Enter');
    await row(page, 'First').dragTo(folder(page, '<i>Plans'));
    await holds(account, '<i>Plans', 1);
    await row(page, 'Third').click();
    await page.keyboard.press('m');
    await page.getByRole('dialog').getByRole('combobox').fill('tra');
    await inspect(page, 'list-move');
    await page.keyboard.press('Enter');
    await folder(page, 'Trash').click();
    await row(page, 'Third').click();
    await page.keyboard.press('#');
    await page.getByRole('dialog').getByRole('button', { name: 'Delete permanently' }).click();
    await holds(account, 'Trash', 0);
    await inspect(page, 'list-empty');
    await folder(page, 'to read').click();
    await row(page, 'Second').waitFor();
  });

  it('searches all folders, and names a mistake in the search', async () => {
    const page = await site.signIn(1);
    const search = async (query: string) => {
      await page.getByLabel('Search all folders').fill(query);
      await page.keyboard.press('Enter');
    };
    await search('has:attachment');
    await page.getByRole('heading', { name: 'Search results' }).waitFor();
    await page.getByRole('option').first().waitFor();
    assert.equal(
      await page
        .getByRole('option')
        .filter({ hasNot: page.getByLabel('With attachment') })
        .count(),
      0,
    );
    await inspect(page, 'list-search');
    await search('before:soon');
    await page.getByText('“soon” is not a date').waitFor();
    await inspect(page, 'list-search-error');
    await search('from:nobody-at-all');
    await page.getByText('Nothing found').waitFor();
  });

  it('scrolls through thousands, selects them all, and undoes their move', async () => {
    const [account, file] = [site.account(3), join(site.cluster.directory, 'many')];
    const entry = (index: number) => {
      const date = new Date(Date.UTC(2020, 0, 10, 0, index)).toUTCString();
      const [weekday = '', day, month, year, time] = date.split(' ');
      return `From a@b.org ${[weekday.slice(0, 3), month, day, time, year].join(' ')}\n${message({ Subject: `Number ${index}.`, Date: date })}\n\n`;
    };
    writeFileSync(file, Array.from({ length: MANY }, (_, index) => entry(index)).join(''));
    await site.cluster.run('import', account.address, file, '--map', 'many=INBOX');
    const page = await site.signIn(3);
    await row(page, `Number ${MANY - 1}.`).waitFor();
    await page.getByRole('listbox').press('End');
    await row(page, 'Number 0.').waitFor();
    assert.ok((await page.getByRole('option').count()) < 30);

    await page.getByLabel('Select all').click();
    await page.getByText('6,000 selected').waitFor();
    await account.deliver(message({ Subject: 'Later' }));
    await page.keyboard.press('e');
    await holds(account, 'Archive', MANY);
    await row(page, 'Later').waitFor();
    await page.keyboard.press('z');
    await holds(account, 'Inbox', MANY + 1);
  });

  it('keeps a change while no node answers, and says when the sign-in has ended', async () => {
    const account = site.account(4);
    await account.deliver(message({ Subject: 'Offline' }));
    const page = await site.signIn(4);
    await row(page, 'Offline').waitFor();
    site.balancer.isDown = true;
    site.balancer.cutConnections();
    await page.keyboard.press('#');
    await page.getByText('No connection to the server').waitFor();
    await inspect(page, 'list-offline');
    site.balancer.isDown = false;
    await holds(account, 'Trash', 1);
    await page.getByText('No connection to the server').waitFor({ state: 'detached' });

    await site.cluster.run('session', 'end', account.address);
    await page.getByText('Your sign-in has ended').first().waitFor();
    await inspect(page, 'list-signed-out');
  });

  it('does not delete permanently what another client has taken out of Trash', async () => {
    const account = site.account(4);
    await account.deliver(message({ Subject: 'Rescued' }));
    const [email] = await account.emailsIn<{ id: string }>('Inbox', ['id']);
    const moveTo = async (name: string) => {
      const mailboxIds = { [(await account.folder(name))?.id ?? '']: true };
      await account.call('Email/set', { update: { [email?.id ?? '']: { mailboxIds } } });
    };
    await moveTo('Trash');
    const page = await site.signIn(4);
    await folder(page, 'Trash').click();
    await row(page, 'Rescued').locator('.row-check').click();
    site.balancer.isDown = true;
    site.balancer.cutConnections();
    await page.keyboard.press('#');
    await page.getByRole('dialog').getByRole('button', { name: 'Delete permanently' }).click();
    await moveTo('Archive');
    site.balancer.isDown = false;
    await page.getByText('1 message deleted').waitFor();
    assert.deepEqual(
      (await account.emailsIn('Archive')).map(({ subject }) => subject),
      ['Rescued'],
    );
  });

  it('shows nothing of the former account after somebody else has signed in', async () => {
    await site.account(5).deliver(message({ Subject: 'For the fifth' }));
    const page = await site.signIn(1);
    await page.goto(`${site.url}/account/sign-in`);
    await page.getByLabel('Your mail address').fill('user5@demo.test');
    await page.getByLabel('Your password').fill('demo');
    await page.keyboard.press('Enter');
    await row(page, 'For the fifth').waitFor();
    await page.getByRole('navigation').getByText('user5@demo.test').waitFor();
  });
});
