// Filter rules: what they do to new mail, and how they treat scripts that they have not written.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import type { GetResponse, IdSet, Session, SetResponse } from '../../src/jmap/types';
import type { Script } from '../../src/settings/filters/scripts';
import { PASSWORD } from '../support/cluster';
import { message, type Account } from '../support/mail';
import { inspect, PHONE, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const field = (page: Page, name: string) => page.getByRole('dialog').getByLabel(name, { exact: true });
const confirm = (page: Page, name: string) => page.getByRole('dialog').getByRole('button', { name }).click();

async function save(page: Page): Promise<void> {
  await button(page, 'Save').click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

/** Leaves the editor open. */
async function beginRule(page: Page, name: string, subject: string, folder?: string): Promise<void> {
  await button(page, 'New rule').click();
  await field(page, 'Name').fill(name);
  await field(page, 'Field of condition 1').selectOption('Subject');
  await field(page, 'Value of condition 1').fill(subject);
  if (folder) await page.getByLabel('Move to').selectOption(folder);
}

async function createFolder(account: Account, name: string): Promise<string> {
  return (await account.call<SetResponse>('Mailbox/set', { create: { new: { name } } })).created?.new?.id ?? '';
}

async function scriptsOf(account: Account): Promise<Script[]> {
  return (await account.call<GetResponse<Script>>('SieveScript/get', { ids: null })).list;
}

/** Stores and activates a script, as another client would. */
async function putScript(account: Account, name: string, source: string): Promise<void> {
  const [id = ''] = Object.values((JSON.parse(await account.http('/.well-known/jmap')) as Session).primaryAccounts);
  const { blobId } = JSON.parse(await account.http(`/jmap/upload/${id}`, source, 'application/sieve')) as Script;
  await account.call('SieveScript/set', { create: { new: { name, blobId } }, onSuccessActivateScript: '#new' });
}

/** Delivers a message, waits for it in `folder`, and returns its keywords. It must be in no other folder. */
async function deliverTo(account: Account, folder: string, subject: string, fields = {}): Promise<string[]> {
  await account.deliver(message({ Subject: subject, ...fields }));
  type Email = { subject: string; keywords: IdSet; mailboxIds: IdSet };
  const email = await waitUntil(`“${subject}” is in ${folder}`, async () =>
    (await account.emailsIn<Email>(folder, ['subject', 'keywords', 'mailboxIds'])).find((it) => it.subject === subject),
  );
  assert.equal(Object.keys(email.mailboxIds).length, 1);
  return Object.keys(email.keywords).sort();
}

describe('filter rules', () => {
  const site = useSite();
  const open = async (user: number, options = {}) => {
    const page = await site.signIn(user, options);
    await page.goto(`${site.url}/settings/filters`);
    return page;
  };

  it('files, marks and forwards new mail in the order of the rules, but leaves Junk alone', async () => {
    const account = site.account(1);
    await createFolder(account, 'News');
    await site.cluster.run('list', 'junk', 'spam@example.net', '--for', account.address);
    const page = await open(1);
    await page.getByText('You have no rules yet').waitFor();
    await inspect(page, 'filters-empty');
    await beginRule(page, 'Newsletters', 'weekly', 'News');
    await button(page, 'Add a condition').click();
    await field(page, 'Field of condition 2').selectOption('Mailing list ID');
    await field(page, 'Comparison of condition 2').selectOption('is');
    await field(page, 'Value of condition 2').fill('news.example.org');
    await field(page, 'Conditions that must hold').selectOption('any');
    await page.getByLabel('Add the label').fill('To read');
    await page.getByLabel('Forward a copy to').fill('user5@demo.test');
    await page.getByLabel('Mark as read').check();
    await inspect(page, 'filters-editor');
    await save(page);
    await beginRule(page, 'Offers', 'offer', 'Trash (delete)');
    await save(page);
    await page.getByText('Subject contains “offer”: delete').waitFor();
    await inspect(page, 'filters-list');

    const list = { 'List-Id': 'The news <news.example.org>' };
    assert.deepEqual(await deliverTo(account, 'News', 'An offer', list), ['$seen', 'to=20read']);
    await waitUntil('the copy is forwarded', async () => (await site.account(5).emailsIn('Inbox')).length === 1);
    assert.deepEqual(await deliverTo(account, 'Inbox', 'Hello'), []);
    await deliverTo(account, 'Junk', 'Weekly spam', { From: 'spam@example.net' });

    await button(page, 'More for Offers').click();
    await page.getByRole('menuitem', { name: 'Move up' }).click();
    await page.locator('.settings-list li:first-child', { hasText: 'Offers' }).waitFor();
    await deliverTo(account, 'Trash', 'Weekly offer');
    const [before] = await scriptsOf(account);
    await page.getByRole('switch', { name: 'Use Offers' }).uncheck();
    await waitUntil('the rule is off', async () => (await scriptsOf(account))[0]?.blobId !== before?.blobId);
    await deliverTo(account, 'Inbox', 'Last offer');

    await button(page, 'More for Newsletters').click();
    await page.getByRole('menuitem', { name: 'Delete rule' }).click();
    await button(page, 'More for Newsletters').waitFor({ state: 'detached' });
    await button(page, 'Undo').click();
    await button(page, 'More for Newsletters').waitFor();
  });

  it('takes quotes and other Sieve syntax as text, and follows its folder', async () => {
    const [account, odd] = [site.account(2), '"; discard; \\ */ ${1} <b>#'];
    const id = await createFolder(account, 'A "b" \\ ${c}');
    const page = await open(2);
    await beginRule(page, odd, odd, 'A "b" \\ ${c}');
    await save(page);
    await page.getByText(odd, { exact: true }).waitFor();
    await deliverTo(account, 'A "b" \\ ${c}', `Re: ${odd}`);
    await deliverTo(account, 'Inbox', 'discard');

    await account.call('Mailbox/set', { update: { [id]: { name: 'Second' } } });
    await button(page, 'Use the new name').waitFor();
    await inspect(page, 'filters-renamed');
    await button(page, 'Use the new name').click();
    await page.getByText('move to Second').waitFor();
    await button(page, 'Actions for Second').click();
    await page.getByRole('menuitem', { name: 'Rename' }).click();
    await field(page, 'Name').fill('Third');
    await save(page);
    await page.getByText('move to Third').waitFor();
    await deliverTo(account, 'Third', odd);
    await account.call('Mailbox/set', { destroy: [id], onDestroyRemoveEmails: true });
    await page.getByText('The folder “Third” no longer exists').waitFor();
  });

  it("keeps another client's script running, and text that the user has edited", async () => {
    const account = site.account(3);
    await createFolder(account, 'Old');
    await putScript(
      account,
      'roundcube',
      'require "fileinto"; if header :is "Subject" "old" { fileinto "Old"; stop; }',
    );
    const page = await open(3, { colorScheme: 'dark' });
    await page.getByText('Your script “roundcube” is active').waitFor();
    await beginRule(page, 'Urgent', 'urgent');
    await field(page, 'Flag').check();
    await save(page);
    await page.getByText('Your script “roundcube” runs first').waitFor();
    await deliverTo(account, 'Old', 'old');
    assert.deepEqual(await deliverTo(account, 'Inbox', 'urgent'), ['$flagged']);

    await page.getByText('Sieve scripts').click();
    await inspect(page, 'filters-scripts');
    await button(page, 'webmail').click();
    const area = page.getByRole('textbox', { name: 'Script' });
    const source = await area.inputValue();
    await area.fill(`${source}fly;`);
    await button(page, 'Save').click();
    await page
      .getByRole('alert')
      .getByText(/not valid: line \d+/)
      .waitFor();
    await inspect(page, 'filters-script-editor');
    await area.fill(`${source}addflag "edited";`);
    await save(page);
    await page.getByText('was edited as text').waitFor();
    assert.equal(await button(page, 'New rule').count(), 0);
    assert.deepEqual(await deliverTo(account, 'Inbox', 'first'), ['edited']);

    await button(page, 'Go back to the rules').click();
    await confirm(page, 'Go back to the rules');
    await button(page, 'More for Urgent').waitFor();
    assert.deepEqual(await deliverTo(account, 'Inbox', 'second'), []);
    await button(page, 'webmail (edited)').click();
    assert.equal(await area.inputValue(), `${source}addflag "edited";`);
    await button(page, 'Cancel').click();

    await putScript(account, 'phone', 'require "imap4flags"; addflag "phone";');
    await page.getByText('because the script “phone” is active').waitFor();
    await button(page, 'Switch the rules on').click();
    await page.getByText('Your script “phone” runs first').waitFor();
    assert.deepEqual(await deliverTo(account, 'Inbox', 'still urgent'), ['$flagged', 'phone']);
  });

  it('keeps a rule that forwards while the user signs in again', async () => {
    const page = await open(5);
    await beginRule(page, 'Copies', 'invoice');
    await page.getByLabel('Forward a copy to').fill('user1@demo.test');
    // A sign-in cannot be made old here, so this is the node's refusal.
    await page.route('**/jmap/api', (route) => {
      if (!route.request().postData()?.includes('SieveScript/set')) return route.continue();
      const refusal = ['SieveScript/set', { notCreated: { new: { type: 'signInRequired' } } }, '0'];
      return route.fulfill({ json: { methodResponses: [refusal], sessionState: '' } });
    });
    await button(page, 'Save').click();
    await page.getByRole('alert').getByText('needs a recent sign-in').waitFor();
    await inspect(page, 'filters-sign-in');
    await page.unroute('**/jmap/api');

    const opening = page.context().waitForEvent('page');
    await page.getByRole('link', { name: 'Sign in again' }).click();
    const tab = await opening;
    await tab.getByLabel('Your password').fill(PASSWORD);
    await tab.getByRole('button', { name: 'Sign in' }).click();
    await button(tab, 'New rule').waitFor();
    await tab.close();
    await save(page);
    await page.getByText('forward to user1@demo.test').waitFor();
  });

  it('loses no rule between two windows', async () => {
    await putScript(site.account(4), 'webmail', 'keep;');
    const [desktop, phone] = [await open(4), await open(4, PHONE)];
    await button(desktop, 'Rename the script').click();
    await beginRule(desktop, 'First', 'one', 'Junk');
    await beginRule(phone, 'Second', 'two', 'Junk');
    await inspect(phone, 'filters-phone-editor');
    await Promise.all([save(desktop), save(phone)]);
    await phone.getByText('First', { exact: true }).waitFor();
    await desktop.getByText('Second', { exact: true }).waitFor();
    await inspect(phone, 'filters-phone-list');

    for (const page of [desktop, phone]) await page.getByText('First', { exact: true }).click();
    await field(desktop, 'Name').fill('From the desktop');
    await save(desktop);
    await field(phone, 'Name').fill('From the phone');
    await button(phone, 'Save').click();
    await phone.getByRole('alert').getByText('changed or deleted elsewhere').waitFor();
    await save(phone);
    await desktop.getByText('From the phone').waitFor();
  });
});
