// Writing: the composer, replies, attachments, drafts, refusals, undo and scheduled mail.
import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import { PIXEL, transfer } from '../support/clipboard';
import {
  button,
  composer,
  emailsOf,
  field,
  localDrafts,
  onlyOne,
  saved,
  setUndoSeconds,
  stored,
  waitForCount,
  write,
} from '../support/composer';
import { message } from '../support/mail';
import { inspect, PHONE, row, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

const HTML_MESSAGE = [
  '--mixed\nContent-Type: multipart/related; boundary=related\n',
  '--related\nContent-Type: text/html\n',
  '<style>.sidebar { display: none }</style><p class="toast" id="app" style="position: fixed; inset: 0">The <b>plan</b></p>',
  '<img src="cid:plan@example.org" alt="Plan"><img src="https://tracker.example/a.png" alt="Logo">',
  '--related\nContent-Type: image/png\nContent-ID: <plan@example.org>\nContent-Transfer-Encoding: base64\n',
  PIXEL,
  '--related--',
  '--mixed\nContent-Type: text/csv\nContent-Disposition: attachment; filename=costs.csv\n',
  'a,b',
  '--mixed--',
].join('\n');

const attach = (page: Page, name: string, buffer: Buffer) =>
  composer(page).locator('input[type=file]').setInputFiles({ name, mimeType: 'text/plain', buffer });
const chips = (page: Page) =>
  composer(page)
    .locator('.recipient-name')
    .evaluateAll((all) => all.map((chip) => chip.getAttribute('title')));
const alert = (page: Page, text: string | RegExp) => composer(page).getByRole('alert').getByText(text).waitFor();
const undo = (page: Page) => page.getByRole('button', { name: 'Undo' }).click();

describe('writing', () => {
  const site = useSite();
  const signIn = async (user: number, options = {}, undoSeconds = 0) => {
    const page = await site.signIn(user, options);
    await setUndoSeconds(page, undoSeconds);
    return page;
  };
  before(async () => {
    await site.cluster.run('alias', 'add', 'news@demo.test', 'user3@demo.test');
    await site.cluster.run('account', 'send-as', 'add', 'user4@demo.test', 'info@demo.test');
    await site.cluster.run('account', 'set', 'user2@demo.test', '--name', 'Bea Nilsson');
  });

  it('sends rich text with its plain form, an inline image and a file, and hides Bcc', async () => {
    const page = await signIn(1);
    await page.getByRole('button', { name: 'Write' }).click();
    await field(page, 'To').pressSequentially('bea');
    await page.getByRole('option', { name: /Bea Nilsson/, selected: true }).waitFor();
    await inspect(page, 'compose-suggestions');
    await page.keyboard.press('Enter');
    await button(page, 'Add Bcc').click();
    await page.keyboard.type('user3@demo.test');
    await field(page, 'Subject').fill('Café <plans>');
    await page.keyboard.press('Tab');
    await page.keyboard.type('Hello ');
    await button(page, 'Bold').click();
    await page.keyboard.type('Bea');
    await button(page, 'Bold').click();
    await page.keyboard.type(',\n');
    await button(page, 'Bulleted list').click();
    await page.keyboard.type('one\ntwo\n\n');
    await transfer(field(page, 'Message'), 'paste', {}, 'dot.png');
    await transfer(field(page, 'Subject'), 'drop', {}, 'photo.png');
    await attach(page, 'notes ä.txt', Buffer.from('notes'));
    await saved(page);
    await inspect(page, 'compose-rich');
    await page.keyboard.press('Control+Enter');

    const email = await onlyOne(site.account(2), 'Inbox', 'Café <plans>');
    assert.deepEqual([email.to, email.bcc], [[{ name: 'Bea Nilsson', email: 'user2@demo.test' }], null]);
    assert.equal(email.text, 'Hello Bea,\n- one\n- two\n[dot.png]');
    assert.match(email.html ?? '', /<b>Bea<\/b>.*<li.*two/s);
    assert.deepEqual(
      email.attachments.map(({ name }) => name),
      ['dot.png', 'photo.png', 'notes ä.txt'],
    );
    assert.ok(email.html?.includes(`src="cid:${email.attachments[0]?.cid ?? ''}"`));
    await onlyOne(site.account(3), 'Inbox', 'Café <plans>');
    assert.deepEqual((await onlyOne(site.account(1), 'Sent', 'Café <plans>')).keywords, { $seen: true });
    assert.deepEqual(await stored(site.account(1), 'Drafts', 'Café <plans>'), []);
  });

  it('reads pasted recipients, marks a wrong one, and asks once about the subject', async () => {
    const page = await signIn(1, { colorScheme: 'dark' });
    await page.getByRole('button', { name: 'Write' }).click();
    await transfer(field(page, 'To'), 'paste', {
      'text/plain': '"Doe, Jane" <user2@demo.test>; user3@demo\nuser5@demo.test',
    });
    await button(page, 'Rich text').click();
    await field(page, 'Message').fill('<b>plain</b>');
    await button(page, 'Send').click();
    await alert(page, '“user3@demo” is not a mail address.');
    await inspect(page, 'compose-invalid-dark');
    await button(page, 'Edit user3@demo, which is not a mail address').click();
    await page.keyboard.type('.test');
    await button(page, 'Send').click();
    await page.getByRole('dialog', { name: 'Send without a subject' }).getByRole('button', { name: 'Cancel' }).click();
    assert.deepEqual(await chips(page), ['"Doe, Jane" <user2@demo.test>', 'user5@demo.test', 'user3@demo.test']);
    await button(page, 'Send').click();
    const email = await onlyOne(site.account(3), 'Inbox', '');
    assert.deepEqual([email.text.trim(), email.html], ['<b>plain</b>', undefined]);
  });

  it('quotes and forwards HTML without letting it change the page or load anything', async () => {
    const header = { Subject: 'Plan', From: 'user2@demo.test', Cc: 'user3@demo.test', 'Message-ID': '<plan@x>' };
    await site
      .account(1)
      .deliver(message({ ...header, 'Content-Type': 'multipart/mixed; boundary=mixed' }, HTML_MESSAGE));
    const page = await signIn(1);
    const requests: string[] = [];
    page.on('request', (request) => requests.push(request.url()));
    await row(page, /Plan/).first().click();
    await page.getByRole('button', { name: 'Reply all' }).click();
    const editor = field(page, 'Message');
    await waitUntil('the image shows', () =>
      editor.getByAltText('Plan').evaluate((image: HTMLImageElement) => image.naturalWidth),
    );
    await page.keyboard.type('Agreed.');
    const pasted =
      '<style>.sidebar{display:none}</style><form><input></form><a href="javascript:1" class="scrim" style="position:fixed;' +
      `margin-bottom:-99px;background:url(https://tracker.example/b)">pasted</a><img src="data:image/png;base64,${PIXEL}">`;
    await transfer(editor, 'paste', { 'text/html': pasted });
    await editor.getByText('pasted').waitFor();
    assert.doesNotMatch(
      await editor.innerHTML(),
      /<style|<form|<input|class=| id=|fixed|-99|url\(|javascript| src="https:\/\/tr/,
    );
    await inspect(page, 'compose-reply');
    await button(page, 'Send').click();

    const answer = await onlyOne(site.account(3), 'Inbox', 'Re: Plan');
    assert.deepEqual([emailsOf(answer.to), emailsOf(answer.cc)], [['user2@demo.test'], ['user3@demo.test']]);
    assert.deepEqual([answer.inReplyTo, answer.references], [['plan@x'], ['plan@x']]);
    assert.match(answer.text, /^Agreed\.\npasted\n+On .* wrote:\n> The plan\n/);
    assert.match(answer.html ?? '', /src="https:\/\/tracker.example\/a.png"/);
    assert.deepEqual(
      answer.attachments.map(({ type }) => type),
      ['image/png', 'image/png'],
    );

    await page.getByRole('article').first().locator('[aria-haspopup=menu]').click();
    await page.getByRole('menuitem', { name: 'Forward', exact: true }).click();
    await field(page, 'To').fill('user5@demo.test');
    await button(page, 'Send').click();
    const forward = await onlyOne(site.account(5), 'Inbox', 'Fwd: Plan');
    assert.deepEqual(
      forward.attachments.map(({ type }) => type),
      ['image/png', 'text/csv'],
    );
    assert.ok(forward.html?.includes(`cid:${forward.attachments[0]?.cid ?? ''}`));
    await waitUntil('the original is marked', async () => {
      const { keywords } = await onlyOne(site.account(1), 'Inbox', 'Plan');
      return keywords.$answered && keywords.$forwarded;
    });
    assert.deepEqual(
      requests.filter((url) => url.includes('tracker.example')),
      [],
    );
  });

  it('forwards a message as an attachment, and writes to a mailto link', async () => {
    await site
      .account(3)
      .deliver(message({ Subject: 'Offer' }, 'mailto:user5@demo.test?subject=Yes&body=Two%20please'));
    const page = await signIn(3);
    await row(page, 'Offer').click();
    await page.getByRole('link', { name: /^mailto:/ }).click();
    await button(page, 'Send').click();
    assert.equal((await onlyOne(site.account(5), 'Inbox', 'Yes')).text, 'Two please');
    await page.getByRole('article').locator('[aria-haspopup=menu]').click();
    await page.getByRole('menuitem', { name: 'Forward as attachment' }).click();
    await field(page, 'To').fill('user5@demo.test');
    await button(page, 'Send').click();
    const { attachments } = await onlyOne(site.account(5), 'Inbox', 'Fwd: Offer');
    assert.deepEqual(
      attachments.map(({ name, type }) => [name, type]),
      [['Offer.eml', 'message/rfc822']],
    );
  });

  it('i31: offers only own identities, answers from the right one, and swaps the signature', async () => {
    const account = site.account(4);
    await account.deliver(message({ Subject: 'Question', From: 'user2@demo.test', To: 'info@demo.test' }));
    const page = await signIn(4);
    await page.goto(`${site.url}/settings/identities`);
    for (const address of ['user1@demo.test', 'info@demo.test']) {
      await page.getByRole('button', { name: 'Add an address' }).click();
      await page.getByRole('dialog').getByRole('textbox').fill(address);
      await page.keyboard.press('Enter');
      if (address === 'info@demo.test') continue;
      await page.getByText('You may not send from user1@demo.test.').waitFor();
      await page.getByRole('button', { name: 'Close' }).click();
    }
    for (const [address, name] of [
      ['user4@demo.test', 'Dana'],
      ['info@demo.test', 'Front desk'],
    ] as const) {
      const form = page.getByRole('form', { name: address });
      await form.getByLabel('Your name').fill(name);
      await form.getByLabel('Replies go to').fill(`Replies <${address}>`);
      await form.getByRole('textbox', { name: 'Signature' }).pressSequentially(`Yours\n${name}`);
      await form.getByRole('button', { name: 'Save' }).click();
      await page.getByText('Saved', { exact: true }).waitFor();
      await page.getByRole('button', { name: 'Close' }).click();
    }
    await inspect(page, 'identities');
    await page.goto(site.url);
    await row(page, 'Question').click();
    await page.getByRole('button', { name: 'Reply', exact: true }).first().click();
    await field(page, 'Message').getByText('Front desk').waitFor();
    await page.keyboard.type('Tomorrow.');
    const offered = await field(page, 'From').locator('option').allTextContents();
    assert.deepEqual(offered, ['Dana <user4@demo.test>', 'Front desk <info@demo.test>']);
    await field(page, 'From').selectOption({ index: 0 });
    await button(page, 'Send').click();
    const answer = await onlyOne(site.account(2), 'Inbox', 'Re: Question');
    assert.deepEqual(
      [answer.from, emailsOf(answer.replyTo)],
      [[{ name: 'Dana', email: 'user4@demo.test' }], ['user4@demo.test']],
    );
    assert.match(answer.text, /^Tomorrow\.\n\n-- \nYours\nDana\n\nOn /);

    // Another program has left a draft in somebody else's name.
    const mailboxIds = { [(await account.folder('Drafts'))?.id ?? '']: true };
    const [from, to] = [[{ email: 'user1@demo.test' }], [{ email: 'user2@demo.test' }]];
    await account.call('Email/set', {
      create: { d: { mailboxIds, keywords: { $draft: true }, from, to, subject: 'Boss' } },
    });
    await page.getByRole('link', { name: /^Drafts/ }).click();
    await row(page, 'Boss').click();
    await button(page, 'Send').click();
    assert.deepEqual(emailsOf((await onlyOne(site.account(2), 'Inbox', 'Boss')).from), ['user4@demo.test']);
  });

  it('keeps one version of a draft with its file, and undoes discarding', async () => {
    const [page, account] = [await signIn(2), site.account(2)];
    await page.getByRole('button', { name: 'Write' }).click();
    await button(page, 'Close and keep the draft').click();
    assert.deepEqual(await localDrafts(page), []);
    await write(page, 'half an addr', 'Notes', 'First.');
    await attach(page, 'a.txt', Buffer.from('content'));
    await saved(page);
    await page.keyboard.type(' Second.');
    await page.keyboard.press('Escape');
    await page.getByText('Saved in Drafts').waitFor();
    assert.equal((await account.folder('Drafts'))?.totalEmails, 1);

    await page.getByRole('link', { name: /^Drafts/ }).click();
    await row(page, 'Second.').click();
    await field(page, 'Message').getByText('First. Second.').waitFor();
    assert.match((await chips(page)).join(), /half an addr/);
    const other = await page.context().newPage();
    await other.goto(page.url());
    await row(other, 'Notes').click();
    await other.getByText('This draft is open in another tab.').waitFor();
    await other.close();

    await button(page, 'Minimise').click();
    await write(page, 'user1@demo.test', 'Another', '');
    await button(page, 'Enlarge').click();
    await inspect(page, 'compose-large');
    await page.getByRole('button', { name: 'Notes', exact: true }).click();
    await button(page, 'Discard').click();
    await waitForCount(account, 'Drafts', 'Notes', 0);
    await undo(page);
    await saved(page);
    const draft = await onlyOne(account, 'Drafts', 'Notes');
    assert.deepEqual(
      [draft.text, draft.attachments.map(({ name, size }) => [name, size])],
      ['First. Second.', [['a.txt', 7]]],
    );
    await waitForCount(account, 'Trash', 'Notes', 0);
  });

  it('leaves the version of another client alone, and warns before sending', async () => {
    const [page, account] = [await signIn(5), site.account(5)];
    await write(page, 'user2@demo.test', 'Shared', 'From here.');
    await saved(page);
    const [old] = await account.emailsIn<{ id: string }>('Drafts', ['messageId', 'mailboxIds', 'keywords', 'subject']);
    const body = { textBody: [{ partId: '1' }], bodyValues: { 1: { value: 'From there.' } } };
    await account.call('Email/set', { create: { new: { ...old, id: undefined, ...body } }, destroy: [old?.id] });
    await button(page, 'Send').click();
    await alert(page, 'Meanwhile this draft was sent, changed or deleted somewhere else.');
    await button(page, 'Send').click();
    assert.equal((await onlyOne(site.account(2), 'Inbox', 'Shared')).text, 'From here.');
    assert.equal((await onlyOne(account, 'Drafts', 'Shared')).text.trim(), 'From there.');
  });

  it('retries, cancels and limits uploads, and sending waits for them', async () => {
    const page = await signIn(1);
    await write(page, 'user2@demo.test', 'Files', 'See these.');
    await composer(page)
      .locator('input[type=file]')
      .evaluate((input: HTMLInputElement) => {
        const data = new DataTransfer();
        data.items.add(new File([new ArrayBuffer(50_000_000)], 'film.mp4'));
        input.files = data.files;
        input.dispatchEvent(new Event('change', { bubbles: true }));
      });
    await alert(page, /film.mp4 \(50\sMB\) is not attached: .* 47\sMB in all/);
    await page.route('**/upload/**', (route) => route.fulfill({ status: 400, body: 'refused' }), { times: 1 });
    await attach(page, 'a.txt', Buffer.from('a'));
    await button(page, 'Upload a.txt again').waitFor();
    await button(page, 'Send').click();
    await alert(page, 'Not sent. a.txt is not attached.');

    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => (release = resolve));
    await page.route('**/upload/**', (route) => released.then(() => route.continue()));
    await attach(page, 'b.txt', Buffer.from('b'));
    await inspect(page, 'compose-uploads');
    await button(page, 'Upload a.txt again').click();
    await button(page, 'Cancel the upload of b.txt').click();
    await button(page, 'Send').click();
    await page.getByText('Waiting for the attachments…').waitFor();
    await inspect(page, 'compose-sending');
    release();
    assert.deepEqual(
      (await onlyOne(site.account(2), 'Inbox', 'Files')).attachments.map(({ name }) => name),
      ['a.txt'],
    );
  });

  it('brings a refused message back with the reason', async () => {
    const page = await signIn(5, PHONE);
    await write(page, 'user2@demo.test, nobody@demo.test', 'Refused', 'Every word.');
    await button(page, 'Send').click();
    await alert(page, /^Not sent\. .*nobody@demo.test: there is no such address/);
    await inspect(page, 'compose-phone');
    await button(page, 'Remove nobody@demo.test').click();
    await field(page, 'To').fill('far@example.org');
    await button(page, 'Send').click();
    await alert(page, 'this site sends no mail to other sites');
    await button(page, 'Minimise').click();
    await inspect(page, 'compose-phone-minimised');
    await page.getByRole('button', { name: 'Refused', exact: true }).click();
    await button(page, 'Remove far@example.org').click();
    await site.cluster.run('account', 'quota', 'user2@demo.test', '1');
    await button(page, 'Send').click();
    await alert(page, /^Not sent\. .*user2@demo.test: .*(quota|full)/);
    await site.cluster.run('account', 'quota', 'user2@demo.test', '1G');
    await button(page, 'Send').click();
    assert.equal((await onlyOne(site.account(2), 'Inbox', 'Refused')).text, 'Every word.');
  });

  it('undoes sending, and takes back the mark on the original', async () => {
    const account = site.account(3);
    await account.deliver(message({ Subject: 'Lunch', From: 'user2@demo.test', To: 'user3@demo.test' }));
    const page = await signIn(3, {}, 30);
    const isAnswered = async () => (await onlyOne(account, 'Inbox', 'Lunch')).keywords.$answered;
    await row(page, 'Lunch').click();
    await page.getByRole('button', { name: 'Reply', exact: true }).first().click();
    await field(page, 'Message').pressSequentially('No.');
    await button(page, 'Send').click();
    await waitUntil('the original is marked', isAnswered);
    assert.equal(await page.getByRole('link', { name: /^Scheduled/ }).count(), 0);
    await undo(page);
    await field(page, 'Message').getByText('No.').waitFor();
    await waitUntil('the mark is gone', async () => !(await isAnswered()));
    assert.deepEqual(await stored(account, 'Sent', 'Re: Lunch'), []);
    await saved(page);

    await setUndoSeconds(page, 0);
    await field(page, 'Message').pressSequentially('Sorry. ');
    await button(page, 'Send').click();
    assert.match((await onlyOne(site.account(2), 'Inbox', 'Re: Lunch')).text, /^Sorry\.\sNo\./);
    await waitUntil('the original is marked again', isAnswered);
  });

  it('says that it is too late to undo, and reports a recipient who is refused after the delay', async () => {
    await site.cluster.run('alias', 'add', 'team@demo.test', 'user3@demo.test');
    const page = await signIn(1, {}, 10);
    await page.route('**/jmap/api', async (route) => {
      if (route.request().postData()?.includes('"canceled"')) await onlyOne(site.account(2), 'Inbox', 'Late');
      await route.continue();
    });
    await write(page, 'user2@demo.test, team@demo.test', 'Late', 'For both.');
    await button(page, 'Send').click();
    await undo(page);
    await site.cluster.run('alias', 'remove', 'team@demo.test');
    await page.getByText('It is too late').waitFor();
    await alert(page, /Sent to all recipients but these.* team@demo.test: there is no such address/);
    assert.deepEqual(await chips(page), ['team@demo.test']);
    await field(page, 'Message').getByText('For both.').waitFor();
    await saved(page);
    await onlyOne(site.account(1), 'Sent', 'Late');
  });

  it('schedules a message, lists it, and turns it back into a draft', async () => {
    const [page, account] = [await signIn(4), site.account(4)];
    await write(page, 'user2@demo.test', 'Reminder', 'The meeting is today.');
    await button(page, 'Send later').click();
    await inspect(page, 'compose-later');
    await page.getByRole('menuitem', { name: 'Choose a time…' }).click();
    await page.getByLabel('Date and time').fill('2001-01-01T08:00');
    await page.getByRole('button', { name: 'Schedule' }).click();
    await page.getByText('Choose a time in the future.').waitFor();
    await page.getByLabel('Date and time').fill(new Date(Date.now() + 7 * 86_400_000).toISOString().slice(0, 16));
    await page.getByRole('button', { name: 'Schedule' }).click();
    await page.getByRole('link', { name: 'Scheduled 1' }).click();
    await page.getByRole('list', { name: 'Scheduled' }).getByText('Reminder').waitFor();
    await inspect(page, 'scheduled');
    await onlyOne(account, 'Sent', 'Reminder');
    await page.getByRole('button', { name: 'Cancel sending' }).click();
    await page.getByText('No message is scheduled').waitFor();
    await field(page, 'Message').getByText('The meeting is today.').waitFor();
    await saved(page);
    await waitForCount(account, 'Drafts', 'Reminder', 1);
    assert.deepEqual(
      [await stored(account, 'Sent', 'Reminder'), await stored(site.account(2), 'Inbox', 'Reminder')],
      [[], []],
    );
  });

  it('unsubscribes by mail without a composer', async () => {
    const header = {
      Subject: 'News',
      To: 'news@demo.test',
      'List-Unsubscribe': '<mailto:user2@demo.test?subject=leave>',
    };
    await site.account(3).deliver(message(header));
    const page = await signIn(3);
    await row(page, 'News').click();
    await page.getByRole('button', { name: 'Unsubscribe' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Unsubscribe' }).click();
    assert.deepEqual(emailsOf((await onlyOne(site.account(2), 'Inbox', 'leave')).from), ['news@demo.test']);
  });
});
