// Contacts: the list, the editor, the site's people, and the import of files.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import type { Card } from '../../src/contacts/card';
import type { GetResponse, SetResponse } from '../../src/jmap/types';
import type { Account } from '../support/mail';
import { inspect, PHONE, useSite } from '../support/site';

const PIXEL = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNkqPhfDwAEbwH4j6XQYQAAAABJRU5ErkJggg==';

const vCard = (...lines: string[]) => ['BEGIN:VCARD', 'VERSION:3.0', ...lines, 'END:VCARD', ''].join('\r\n');
const rows = (page: Page) => page.getByRole('list', { name: 'List of contacts' }).getByRole('link');
const detail = (page: Page) => page.getByRole('region', { name: 'Contact' });
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const field = (page: Page, name: string) => page.getByRole('dialog').getByLabel(name, { exact: true });

async function cardsOf(account: Account): Promise<Card[]> {
  return (await account.call<GetResponse<Card>>('ContactCard/get', { ids: null })).list;
}

async function createCards(account: Account, cards: object[]): Promise<void> {
  const [book] = (await account.call<GetResponse<{ id: string }>>('AddressBook/get', { ids: null })).list;
  const addressBookIds = { [book?.id ?? '']: true };
  const create = Object.fromEntries(cards.map((card, index) => [`c${index}`, { ...card, addressBookIds }]));
  assert.equal((await account.call<SetResponse>('ContactCard/set', { create })).notCreated ?? null, null);
}

function person(given: string, surname: string, address: string) {
  const components = Object.entries({ given, surname }).map(([kind, value]) => ({ kind, value }));
  return { name: { components }, emails: { e: { address } } };
}

async function chooseFile(page: Page, name: string, buffer: Buffer): Promise<void> {
  await button(page, 'Import contacts').click();
  await field(page, 'File').setInputFiles({ name, mimeType: 'application/octet-stream', buffer });
  await page.getByRole('dialog').getByRole('button', { name: 'Import' }).click();
}

describe('contacts', () => {
  const site = useSite();
  const open = async (user: number, options = {}) => {
    const page = await site.signIn(user, options);
    await page.goto(`${site.url}/contacts`);
    return page;
  };

  it('asks before it closes an editor with changes', async () => {
    const page = await open(1);
    const editor = page.getByRole('dialog', { name: 'New contact' });
    const question = page.getByRole('dialog', { name: 'Discard changes' });
    await button(page, 'New contact').click();
    await field(page, 'First name').fill('Ann');
    await field(page, 'First name').fill('');
    await page.keyboard.press('Escape');
    await page.locator('dialog').waitFor({ state: 'detached' });

    await button(page, 'New contact').click();
    await field(page, 'Last name').fill('Lee');
    const escape = () => page.keyboard.press('Escape');
    const closeByBrowser = () => editor.evaluate((dialog: HTMLDialogElement) => dialog.close());
    for (const dismiss of [escape, escape, escape, closeByBrowser]) {
      await dismiss();
      await question.waitFor();
      await escape();
      await question.waitFor({ state: 'detached' });
    }
    assert.equal(await field(page, 'Last name').inputValue(), 'Lee');
    await editor.getByRole('button', { name: 'Close' }).click();
    await button(page, 'Discard changes').click();
    await editor.waitFor({ state: 'detached' });
  });

  it('creates, shows and deletes a contact', async () => {
    const page = await open(1);
    await page.getByText('No contacts yet').waitFor();
    await inspect(page, 'contacts-empty');
    await button(page, 'New contact').click();
    await field(page, 'First name').fill('Ann');
    await field(page, 'Last name').fill('<b>Lee</b>');
    await field(page, 'Organisation').fill('Optics Lab');
    await field(page, 'Email 1').fill('ann at example.org');
    await field(page, 'Phone 1').fill('+44 (0) 20 7946 0000');
    await field(page, 'Kind of Phone 1').selectOption('Mobile');
    await button(page, 'Add a postal address').click();
    await page.keyboard.type('5 High Street');
    await field(page, 'City').fill('Leeds');
    await field(page, 'Day').fill('29');
    await field(page, 'Month').selectOption('February');
    await page.getByRole('textbox', { name: 'Note' }).fill('Likes tea;\nno sugar');
    await button(page, 'Save').click();
    await page.getByRole('alert').getByText('is not an email address').waitFor();
    await inspect(page, 'contacts-editor');
    await field(page, 'Email 1').fill('ann@example.org');
    await page.keyboard.press('Enter');

    await detail(page).getByRole('heading', { name: 'Ann <b>Lee</b>' }).waitFor();
    const shown = await detail(page).innerText();
    for (const part of ['Optics Lab', 'Mobile', '5 High Street\nLeeds', '29 February', 'Likes tea;\nno sugar'])
      assert.ok(shown.includes(part), `${part} in ${shown}`);
    assert.equal(await detail(page).getByRole('link', { name: '7946' }).getAttribute('href'), 'tel:+442079460000');
    await rows(page).getByText('ann@example.org').waitFor();
    await inspect(page, 'contacts-card');
    await button(page, 'Find mail from ann@example.org').click();
    await page.waitForURL(/\/search\/q=from.*ann/);
    await page.goBack();

    await button(page, 'Delete contact').click();
    await page.getByRole('dialog').getByRole('button', { name: 'Delete contact' }).click();
    await page.getByText('No contacts yet').waitFor();
    assert.deepEqual(await cardsOf(site.account(1)), []);
  });

  it('keeps what the editor does not show, and what another client changes meanwhile', async () => {
    const account = site.account(2);
    const hidden = {
      'example.org:colour': 'green',
      onlineServices: { s: { service: 'XMPP', uri: 'xmpp:bo@example.org' } },
      media: { m: { kind: 'photo', uri: `data:image/png;base64,${PIXEL}` } },
      emails: { e: { address: 'bo@example.org', label: 'Choir', pref: 1 } },
    };
    await createCards(account, [{ ...person('Bo', 'Berg', ''), ...hidden }]);
    const page = await open(2, { ...PHONE, colorScheme: 'dark' });
    await rows(page).waitFor();
    await inspect(page, 'contacts-phone-list');
    await rows(page).click();
    await page.waitForFunction(() => document.querySelector<HTMLImageElement>('.contacts-photo')?.naturalWidth === 1);
    await inspect(page, 'contacts-phone-card');
    await button(page, 'Edit').click();
    await field(page, 'Email 1').fill('berg@example.org');
    await field(page, 'Phone 1').fill('222');
    await inspect(page, 'contacts-phone-editor');

    const id = (await cardsOf(account))[0]?.id ?? '';
    await account.call('ContactCard/set', { update: { [id]: { phones: { other: { number: '111' } } } } });
    const [before] = await cardsOf(account);
    await button(page, 'Save').click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    const [after] = await cardsOf(account);
    const numbers = Object.values(after?.phones ?? {}).map(({ number }) => number);
    assert.deepEqual(numbers.sort(), ['111', '222']);
    const emails = { e: { ...hidden.emails.e, address: 'berg@example.org' } };
    assert.deepEqual({ ...after, phones: null, updated: null }, { ...before, emails, phones: null, updated: null });
    await button(page, 'Back').click();
    await rows(page).getByText('berg@example.org').waitFor();
  });

  it('pages and searches a long list, and completes a group to its members', async () => {
    const numbers = Array.from({ length: 260 }, (_, index) => String(index).padStart(3, '0'));
    await createCards(site.account(3), [
      ...numbers.map((number) => ({ ...person('Pat', number, `p${number}@example.org`), uid: `u${number}` })),
      { kind: 'group', name: { full: 'Choir' }, members: { u001: true, u259: true } },
    ]);
    const page = await open(3);
    await page.getByText('1–250 of 261').waitFor();
    await rows(page).getByText('Choir').click();
    await detail(page).getByRole('link', { name: 'Pat 259' }).waitFor();
    await inspect(page, 'contacts-group');
    await page.keyboard.press('j');
    await detail(page).getByRole('heading', { name: 'Pat 000' }).waitFor();
    await button(page, 'Next page').click();
    await rows(page).getByText('Pat 259').waitFor();
    assert.equal(await rows(page).count(), 11);
    await page.getByLabel('Search contacts').fill('pat 017');
    await page.getByText('1 contact', { exact: true }).waitFor();
    await rows(page).getByText('p017@example.org').waitFor();

    await button(page, 'p000@example.org').click();
    await page.getByRole('combobox', { name: 'To', exact: true }).pressSequentially('choi');
    await page.getByRole('option', { name: 'Choir Group with 2 members' }).click();
    for (const address of ['p001@example.org', 'p259@example.org'])
      await page.locator('.recipient').getByText(address).waitFor();
  });

  it("finds one of the site's people, and copies her once", async () => {
    await site.cluster.run('account', 'set', 'user5@demo.test', '--name', 'Eve Stone', '--department', 'Optics');
    const page = await open(4, { colorScheme: 'dark' });
    await page.getByLabel('Search contacts').fill('stone');
    await button(page, 'Search in Staff').click();
    await rows(page).getByText('Eve Stone').click();
    await detail(page).getByText('Optics').waitFor();
    await page.reload();
    await button(page, 'Add to my contacts').click();
    await page.getByText('Added to your contacts').waitFor();
    await button(page, 'Add to my contacts').click();
    await page.getByText('already in your contacts').waitFor();
    assert.equal(await button(page, 'Edit').count(), 0);
    await inspect(page, 'contacts-people');
    assert.equal((await cardsOf(site.account(4))).length, 1);
  });

  it('imports a table in an old charset and a vCard file, each only once', async () => {
    const page = await open(5);
    const table = [
      'First Name,Last Name,E-mail Address,Birthday',
      'Jürgen,Müller,jm@example.org,',
      'Zoë,Façon,zoe@example.org,03/04/1970',
    ];
    await chooseFile(page, 'outlook.csv', Buffer.from(table.join('\r\n'), 'latin1'));
    await page.getByRole('radio', { name: /Müller.*windows-1252/ }).check();
    await inspect(page, 'contacts-import-charset');
    await page.getByRole('dialog').getByRole('button', { name: 'Import' }).click();
    await page.getByText('2 contacts added').waitFor();
    await page.getByText(/Line 3: .*birthday/).waitFor();
    await inspect(page, 'contacts-import-result');
    await button(page, 'Done').click();

    const cards = Buffer.from(
      vCard('FN:Jürgen Müller', 'N:Müller;Jürgen;;;', 'EMAIL:jm@example.org', 'TEL:555') +
        vCard('FN:Ada King', 'N:King;Ada;;;', 'EMAIL:ada@example.org'),
    );
    await chooseFile(page, 'phone.vcf', cards);
    await page.getByText('1 contact added').waitFor();
    await page.getByText('1 entry merged').waitFor();
    await button(page, 'Done').click();
    await chooseFile(page, 'phone.vcf', cards);
    await page.getByText('2 entries skipped').waitFor();
    await button(page, 'Done').click();

    await page.getByText('3 contacts', { exact: true }).waitFor();
    await rows(page).getByText('Jürgen Müller').click();
    await detail(page).getByRole('link', { name: '555' }).waitFor();
    await detail(page)
      .getByText(/Imported from .*outlook\.csv/)
      .waitFor();
    await inspect(page, 'contacts-imported');

    await chooseFile(page, 'photo.png', Buffer.from(PIXEL, 'base64'));
    await page.getByRole('alert').getByText('the file cannot be read').waitFor();
  });
});
