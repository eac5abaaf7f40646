// Groups of contacts, the export of cards, and what completes a recipient.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { before, describe, it } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { composer, field, onlyOne, setUndoSeconds, write } from '../support/composer';
import { inspect, PHONE, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

const vCard = (uid: string, name: string, ...lines: string[]) =>
  ['BEGIN:VCARD', 'VERSION:3.0', `UID:${uid}`, `FN:${name}`, `N:${name}`, ...lines, 'END:VCARD', ''].join('\r\n');
const group = (uid: string, name: string, ...members: string[]) =>
  vCard(
    uid,
    name,
    'X-ADDRESSBOOKSERVER-KIND:group',
    ...members.map((it) => `X-ADDRESSBOOKSERVER-MEMBER:urn:uuid:${it}`),
  );
const CARDS = [
  vCard('u1', 'Ben Müller', 'EMAIL:ben@example.org', 'CATEGORIES:myContacts,Büro'),
  vCard('u2', 'Cy Oz', 'EMAIL:cy@example.org', 'CATEGORIES:myContacts,Büro'),
  vCard('u3', 'Di Post', 'TEL:555'),
  group('g1', 'Board', 'u1', 'u3', 'g2'),
  group('g2', 'Auditors', 'u2', 'g1'),
].join('');

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const rows = (page: Page) => page.getByRole('list', { name: 'List of contacts' }).getByRole('link');
const detail = (page: Page) => page.getByRole('region', { name: 'Contact' });
const options = (page: Page) => composer(page).locator('.recipient-options').getByRole('option');
const chips = (page: Page) => composer(page).locator('.recipient .faint').allTextContents();

async function downloaded(page: Page, control: Locator): Promise<{ name: string; names: string[] }> {
  const [download] = await Promise.all([page.waitForEvent('download'), control.click()]);
  const names = readFileSync(await download.path(), 'utf8').match(/(?<=^FN:).*/gm) ?? [];
  return { name: download.suggestedFilename(), names: names.sort() };
}

describe('groups and completion', () => {
  const site = useSite();
  before(async () => {
    for (const account of [site.account(1), site.account(2)]) {
      const { accountId } = await account.call<{ accountId: string }>('AddressBook/get', { ids: [] });
      const { blobId } = JSON.parse(await account.http(`/jmap/upload/${accountId}/`, CARDS, 'text/vcard')) as {
        blobId: string;
      };
      await account.call('ContactCard/import', { blobId });
    }
  });
  const openContacts = async (user: number, device = {}) => {
    const page = await site.signIn(user, device);
    await page.goto(`${site.url}/contacts`);
    return page;
  };

  it('completes a group or a label to all members, and names those without an address', async () => {
    const page = await site.signIn(1);
    await page.keyboard.press('c');
    await field(page, 'To').pressSequentially('board');
    await options(page).getByText('Group with 3 members').waitFor();
    await inspect(page, 'groups-suggestion');
    await page.keyboard.press('Enter');
    await page.getByText(/1 member has no email address and was left out: .Di Post/).waitFor();
    assert.deepEqual(await chips(page), ['ben@example.org', 'cy@example.org']);

    await composer(page).getByRole('button', { name: 'Add Cc' }).click();
    await page.keyboard.type('muller');
    await options(page).getByText('Ben Müller').waitFor();
    await field(page, 'Cc').fill('buro');
    await options(page).getByText('Büro').click();
    assert.equal((await chips(page)).length, 4);
  });

  it('suggests whom one has written to, until that is removed', async () => {
    const page = await site.signIn(3);
    await setUndoSeconds(page, 0);
    const send = async (subject: string) => {
      await write(page, 'Olga Søn <user4+olga@demo.test>', subject, 'Hello');
      await page.keyboard.press('Control+Enter');
      await onlyOne(site.account(3), 'Sent', subject);
      await composer(page).waitFor({ state: 'detached' });
    };
    const known = async () =>
      (await site.account(3).call<{ list: unknown[] }>('Recipient/suggest', { text: 'olga' })).list.length;
    await send('First');
    await button(page, 'Write').first().click();
    await field(page, 'To').pressSequentially('olga son');
    await options(page).getByText('user4+olga@demo.test').waitFor();
    await inspect(page, 'groups-collected');
    await page.keyboard.press('Shift+Delete');
    await options(page).waitFor({ state: 'detached' });
    await waitUntil('the server hides it', async () => (await known()) === 0);
    await page.keyboard.press('Escape');
    await composer(page).waitFor({ state: 'detached' });

    await send('Second');
    await waitUntil('it is suggested again', known);
    await page.keyboard.press('/');
    await page.keyboard.type('to:olg');
    await page.getByRole('option', { name: 'to:user4+olga@demo.test' }).waitFor();
  });

  it('creates, changes, writes to and deletes a group', async () => {
    const page = await openContacts(2);
    const dialog = page.getByRole('dialog');
    await button(page, 'Groups and export').click();
    await page.getByRole('menuitem', { name: 'New group' }).click();
    await page.keyboard.type('Choir');
    await page.getByLabel('Add a member').fill('muller');
    await dialog.getByRole('button', { name: 'Ben Müller' }).waitFor();
    await page.keyboard.press('Enter');
    await page.keyboard.type('post');
    await dialog.getByRole('button', { name: 'Di Post' }).waitFor();
    await inspect(page, 'groups-editor');
    await dialog.getByRole('button', { name: 'Di Post' }).click();
    await button(page, 'Save').click();
    await detail(page).getByRole('heading', { name: 'Choir' }).waitFor();
    await detail(page).getByRole('link', { name: 'Di Post' }).waitFor();

    await button(page, 'Edit').click();
    await page.getByLabel('Name of the group').fill('Singers');
    await button(page, 'Remove Ben Müller').click();
    await button(page, 'Save').click();
    await detail(page).getByRole('heading', { name: 'Singers' }).waitFor();
    assert.equal(await detail(page).getByRole('link').count(), 1);

    await rows(page).getByText('Cy Oz').click();
    await detail(page).getByRole('link', { name: 'Auditors' }).waitFor();
    await button(page, 'Groups of this contact').click();
    await inspect(page, 'groups-of-contact');
    await page.getByRole('menuitemcheckbox', { name: 'Singers' }).click();
    await detail(page).getByRole('link', { name: 'Singers' }).click();
    await button(page, 'Groups and export').click();
    await page.getByRole('menuitemcheckbox', { name: 'Show only groups' }).click();
    await page.getByText('3 groups').waitFor();
    await detail(page).getByRole('button', { name: 'Write' }).click();
    await page.getByText('was left out').waitFor();
    await field(page, 'To').waitFor();
    assert.deepEqual(await chips(page), ['cy@example.org']);
    await composer(page).getByRole('button', { name: 'Discard' }).click();

    await button(page, 'Delete group').click();
    await dialog.getByRole('button', { name: 'Delete group' }).click();
    await page.getByText('2 groups').waitFor();
    assert.equal((await site.account(2).call<{ list: unknown[] }>('ContactCard/get', { ids: null })).list.length, 5);
  });

  it('exports a book, a group and a card, on a phone', async () => {
    const page = await openContacts(1, { ...PHONE, colorScheme: 'dark' });
    const all = ['Auditors', 'Ben Müller', 'Board', 'Cy Oz', 'Di Post'];
    await rows(page).first().waitFor();
    await inspect(page, 'groups-phone-list');
    await button(page, 'Groups and export').click();
    assert.deepEqual(await downloaded(page, page.getByRole('menuitem', { name: 'Export' })), {
      name: 'Contacts.vcf',
      names: all,
    });
    const exportButton = detail(page).getByRole('button', { name: 'Export' });
    await rows(page).getByText('Board').click();
    assert.deepEqual(await downloaded(page, exportButton), { name: 'Board.vcf', names: all });
    await inspect(page, 'groups-phone-group');
    await detail(page).getByRole('link', { name: 'Ben Müller' }).click();
    await detail(page).getByRole('heading', { name: 'Ben Müller' }).waitFor();
    await inspect(page, 'groups-phone-card');
    assert.deepEqual((await downloaded(page, exportButton)).names, ['Ben Müller']);
  });
});
