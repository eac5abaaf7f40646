// Searching: hits in conversations and rows, operators, suggestions, and saved searches.
import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import type { QueryResponse } from '../../src/jmap/types';
import { message } from '../support/mail';
import { historySettled, inspect, PHONE, row, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

const FILLER = Array.from({ length: 80 }, (_, line) => `Line ${line} says nothing.`);
const HTML = { 'Content-Type': 'text/html; charset=utf-8' };

const box = (page: Page) => page.getByRole('combobox', { name: 'Search all folders' });
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });

async function search(page: Page, query: string): Promise<void> {
  await box(page).fill(query);
  await page.keyboard.press('Enter');
}

async function finds(page: Page, query: string, ...subjects: string[]): Promise<void> {
  await search(page, query);
  await waitUntil(`${query} finds ${subjects.join()}`, async () => {
    const shown = await page.locator('.row-subject').allTextContents();
    return shown.sort().join() === subjects.sort().join();
  });
}

async function isInView(page: Page, mark: Locator): Promise<void> {
  await waitUntil('the hit is in view', async () => {
    const [hit, pane] = [await mark.boundingBox(), await page.locator('.conversation').boundingBox()];
    return hit && pane && hit.y > pane.y && hit.y + hit.height < pane.y + pane.height;
  });
}

describe('search', () => {
  const site = useSite();
  before(async () => {
    const account = site.account(1);
    await site.cluster.run('alias', 'add', 'news@demo.test', account.address);
    const bodies: Partial<Record<number, string>> = {
      3: [...FILLER, 'As we have agreed last week, Herr MÜLLER has the <b>key</b>.', ...FILLER].join('\n'),
      5: ['Thanks.', '', ...FILLER.slice(0, 6).map((line) => `> ${line}`), '> The code is walrus.'].join('\n'),
    };
    const thread = Array.from({ length: 9 }, (_, step) =>
      message(
        {
          Subject: 'Offsite',
          'Message-ID': `<o${step}@example.org>`,
          ...(step > 0 && { 'In-Reply-To': '<o0@example.org>' }),
        },
        bodies[step] ?? `Point ${step}.`,
      ),
    );
    const paragraphs = FILLER.map((line) => `<p>${line}</p>`).join('');
    const html = `<style>.telescope{color:#333}</style><p class=telescope>Yes.</p><blockquote type=cite>${paragraphs}<p>The <b>Télé</b>scope is &lt;ready&gt;.</p></blockquote>`;
    const file = [
      '--b',
      '',
      'See the file.',
      '--b',
      'Content-Type: application/pdf; name=budget.pdf',
      '',
      'x',
      '--b--',
    ];
    await account.deliver(
      ...thread,
      message({ Subject: 'Telescope time', From: 'olga@example.org', To: 'news@demo.test', ...HTML }, html),
      message(
        {
          Subject: 'Figures',
          From: 'priya@example.org',
          To: 'user1+shop@demo.test',
          'Content-Type': 'multipart/mixed; boundary=b',
        },
        file.join('\n'),
      ),
      message({ Subject: 'Reminder', From: account.address, To: 'superuser1@demo.test' }, 'At 10:30, note:tea.'),
    );
    const { ids } = await account.call<QueryResponse>('Email/query', {});
    await account.call('Email/set', { update: Object.fromEntries(ids.map((id) => [id, { 'keywords/$seen': true }])) });
  });

  it('opens the messages that match, and highlights the hit', async () => {
    const page = await site.signIn(1);
    const marks = page.locator('.message-text mark');
    await search(page, 'muller');
    await row(page, 'has the <b>key</b>').locator('mark').getByText('MÜLLER').waitFor();
    await row(page, 'Offsite').click();
    await isInView(page, marks.getByText('MÜLLER'));
    await inspect(page, 'search-hit');

    await search(page, 'walrus OR "point 1"');
    await row(page, 'walrus').click();
    await marks.getByText('walrus').waitFor();
    await isInView(page, marks.getByText('Point 1'));
    await page.reload();
    await marks.getByText('walrus').waitFor();
    assert.equal(await page.locator('.message-body').count(), 3);

    // All have the subject, so none stands out.
    await search(page, 'offsite');
    await row(page, 'Point 8').click();
    await page.locator('.conversation h2 mark').waitFor();
    await page.locator('.message-text').getByText('Point 8').waitFor();
    assert.equal(await page.locator('.message-body').count(), 1);

    await search(page, 'filename:budget');
    await row(page, 'Figures').click();
    await page.locator('.message-file mark').getByText('budget').waitFor();
  });

  it('highlights in the folded quote of HTML mail, on a phone', async () => {
    const page = await site.signIn(1, { ...PHONE, colorScheme: 'dark' });
    await box(page).tap();
    await page.getByRole('option', { name: 'from:' }).waitFor();
    await inspect(page, 'search-phone-suggestions');
    await search(page, 'telescop*');
    await row(page, 'is <ready>').waitFor();
    await inspect(page, 'search-phone-rows');
    await row(page, 'Telescope time').tap();
    const marks = page.frameLocator('.message iframe').locator('mark');
    await isInView(page, marks.first());
    assert.deepEqual(await marks.allTextContents(), ['Télé', 'scop']);
    await inspect(page, 'search-phone-hit');
  });

  it('understands operators, and offers what it does not know as text', async () => {
    const page = await site.signIn(1);
    await finds(page, 'from:olga OR from:priya', 'Telescope time', 'Figures');
    await finds(page, 'from:me', 'Reminder');
    await finds(page, 'to:me', 'Offsite', 'Telescope time', 'Figures');
    await finds(page, 'newer_than:2d -(from:ann OR has:attachment) in:Inbox', 'Telescope time', 'Reminder');
    await finds(page, 'after:yesterday filename:pdf', 'Figures');
    await finds(page, '10:30 OR is:snoozed OR is:muted', 'Reminder');
    await finds(page, 'in:anywhere', 'Offsite', 'Telescope time', 'Figures', 'Reminder');
    await search(page, 'older_than:1y');
    await page.getByText('Nothing found').waitFor();

    await search(page, 'note:tea');
    await page.getByRole('alert').getByText('“note:” is not a known operator').waitFor();
    await inspect(page, 'search-problem');
    await button(page, 'Search for it as text').click();
    await row(page, 'Reminder').waitFor();
    assert.equal(await box(page).inputValue(), '"note:tea"');
  });

  it('suggests operators and values to the keyboard, and has a help', async () => {
    const page = await site.signIn(1);
    const choose = async (name: string | RegExp) => {
      await page.getByRole('listbox', { name: 'Suggestions' }).getByRole('option').first().getByText(name).waitFor();
      for (const key of ['ArrowDown', 'Enter']) await page.keyboard.press(key);
    };
    await page.keyboard.press('/');
    await page.getByRole('option', { name: 'has:attachment' }).waitFor();
    await inspect(page, 'search-suggestions');
    for (const key of ['ArrowUp', 'Enter']) await page.keyboard.press(key);
    await page.getByRole('dialog', { name: 'How to search' }).waitFor();
    await inspect(page, 'search-help');
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await page.keyboard.type('ha');
    await choose('has:attachment');
    await page.keyboard.type('in:inb');
    await choose('in:Inbox');
    await page.keyboard.press('Enter');
    await page.locator('.list-count').getByText('1 conversation').waitFor();
    assert.equal(await box(page).inputValue(), 'has:attachment in:Inbox');
  });

  it('saves a search for all devices, changes it, and removes it', async () => {
    const page = await site.signIn(1);
    const saved = (within: Page) => within.getByRole('list', { name: 'Saved searches' }).getByRole('link');
    await search(page, 'from:olga');
    await button(page, 'Save this search').click();
    await page.keyboard.type('Olga');
    await inspect(page, 'search-save');
    await page.keyboard.press('Enter');
    await page.getByText('Search saved as “Olga”').waitFor();
    await page.getByRole('heading', { name: 'Olga' }).waitFor();
    await inspect(page, 'search-saved');

    const other = await site.signIn(1);
    await saved(other).click();
    await row(other, 'Telescope time').waitFor();
    await button(other, 'Actions for Olga').click();
    await other.getByRole('menuitem', { name: 'Rename' }).click();
    await other.getByLabel('Name', { exact: true }).fill('Priya');
    await other.getByLabel('Search for', { exact: true }).fill('form:priya');
    await button(other, 'Save').click();
    await other.getByRole('alert').getByText('not a known operator').waitFor();
    await other.getByLabel('Search for', { exact: true }).fill('from:priya');
    await button(other, 'Save').click();
    await row(other, 'Figures').waitFor();

    await historySettled(page);
    await page.reload();
    await saved(page).getByText('Priya').hover();
    await button(page, 'Actions for Priya').click();
    await page.getByRole('menuitem', { name: 'Remove' }).click();
    await saved(page).waitFor({ state: 'detached' });
    await button(page, 'Undo').click();
    await saved(page).getByText('Priya').waitFor();
  });
});
