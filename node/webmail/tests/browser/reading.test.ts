// Reading: conversations, plain and HTML bodies, attachments, invitations, and the actions on one message.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { message, type Account } from '../support/mail';
import { inspect, PHONE, row, useSite } from '../support/site';
import { waitUntil } from '../support/wait';
import { changeJmap } from '../support/walls';

const button = (within: Page | Locator, name: string | RegExp) => within.getByRole('button', { name, exact: true });
const frameOf = (page: Page) => page.frameLocator('.message iframe');
const html = (Subject: string, body: string) => message({ Subject, 'Content-Type': 'text/html' }, body);
const multipart = (Subject: string, ...parts: string[]) => {
  const boundary = Subject.replace(/\W/g, '');
  const body = `${parts.map((part) => `--${boundary}\n${part}\n`).join('')}--${boundary}--`;
  return message({ Subject, 'Content-Type': `multipart/mixed; boundary=${boundary}` }, body);
};
const PIXEL = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==';
const png = (fields: string) => `Content-Type: image/png\nContent-Transfer-Encoding: base64\n${fields}\n\n${PIXEL}`;

async function open(page: Page, subject: string): Promise<void> {
  await row(page, subject).click();
  await page.locator('.conversation').getByRole('heading', { name: subject, level: 2 }).waitFor();
  await page.locator('.message-body').first().waitFor();
}

async function choose(page: Page, item: string): Promise<void> {
  await button(page, 'Actions for this message').last().click();
  await page.getByRole('menuitem', { name: item, exact: true }).click();
}

function isLoaded(image: Locator): Promise<unknown> {
  return waitUntil('the image has loaded', () => image.evaluate((it: HTMLImageElement) => it.naturalWidth > 0));
}

function hasUnread(account: Account, count: number): Promise<unknown> {
  return waitUntil(`${count} are unread`, async () => (await account.folder('Inbox'))?.unreadEmails === count);
}

/** Waits until a field of the composer has this text. */
function composerHas(page: Page, text: string): Promise<unknown> {
  return page.waitForFunction((wanted) => {
    const composer = document.querySelector('.composer');
    const values = [...(composer?.querySelectorAll('input') ?? [])].map(({ value }) => value);
    return [composer?.textContent, ...values].join().includes(wanted);
  }, text);
}

describe('reading', () => {
  const site = useSite({ demoOptions: ['--sample-mail'] });

  it('shows a conversation across folders, in light and dark', async () => {
    const page = await site.signIn(1);
    await open(page, 'Three nights on the telescope');
    await page.getByText('minus eight in the dome').last().waitFor();
    await page.locator('.message-line', { hasText: 'Sent' }).filter({ hasText: 'Perfect.' }).waitFor();
    await button(page, /^to me, .Tomás/).click();
    await page.locator('.message-details').getByText('tomas@example.org').waitFor();
    await inspect(page, 'reading-thread');
    await button(page, 'Expand all').click();
    await waitUntil('all are expanded', async () => (await page.locator('.message-body').count()) === 5);

    await open(page, 'First light curve');
    await isLoaded(frameOf(page).getByAltText('Brightness'));
    assert.deepEqual(await page.locator('.message-file bdi').allTextContents(), [
      'observing-notes.pdf',
      'photométrie.csv',
    ]);
    await page.emulateMedia({ colorScheme: 'dark' });
    const colorOf = (element: Locator) => element.evaluate((it) => getComputedStyle(it).color);
    await waitUntil('the text follows the theme', async () => {
      return (await colorOf(frameOf(page).getByText('Hi Robin'))) === 'rgb(230, 233, 237)';
    });
    await inspect(page, 'reading-attachments-dark');
    await open(page, 'a comet before breakfast');
    await frameOf(page).getByAltText('The comet').waitFor();
    await page.locator('.message-html.is-paper').waitFor();
    await inspect(page, 'reading-newsletter-dark');
  });

  it('shows an invitation in the time zone of the user, and keeps its file', async () => {
    const page = await site.signIn(1, { timezoneId: 'Asia/Tokyo' });
    await open(page, 'Weather on other worlds');
    const card = page.locator('.message-invitation');
    await card.getByText(/22:00\s?–\s?23:00/).waitFor();
    await card.getByText('Seminar room 2').waitFor();
    await inspect(page, 'reading-invitation');
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Invitation.ics').click()]);
    assert.match(readFileSync(await download.path(), 'utf8'), /^BEGIN:VCALENDAR/);
  });

  it('fits a phone, and scales wide mail', async () => {
    await site.account(1).deliver(html('Wide', '<table width="700"><tr><td>Left<td align="right">Right</table>'));
    const page = await site.signIn(1, PHONE);
    await open(page, 'Wide');
    await frameOf(page).getByText('Right').waitFor();
    const box = await page.locator('.message iframe').boundingBox();
    assert.ok(box && box.x + box.width <= 390);
    assert.equal(
      await frameOf(page)
        .locator('html')
        .evaluate((root) => root.scrollWidth - root.clientWidth),
      0,
    );
    for (const [subject, name] of [
      ['a comet before breakfast', 'newsletter'],
      ['Three nights on the telescope', 'thread'],
    ] as const) {
      await button(page, 'Back').click();
      await open(page, subject);
      await inspect(page, `reading-${name}-phone`);
    }
  });

  it('folds a long conversation, starts at the first unread, and marks only what it shows', async () => {
    const account = site.account(2);
    const post = (number: number) =>
      message({ Subject: 'Long', 'Message-ID': `<long${number}@x>`, References: '<long0@x>' }, `Post ${number}.`);
    await account.deliver(...Array.from({ length: 120 }, (_, number) => post(number)));
    const emails = await account.emailsIn<{ id: string; preview: string }>('Inbox', ['preview']);
    const { list } = await account.call<{ list: { emailIds: string[] }[] }>('Thread/get', {
      ids: (await account.emailsIn<{ threadId: string }>('Inbox', ['threadId'])).slice(0, 1).map((it) => it.threadId),
    });
    const ids = list[0]?.emailIds ?? [];
    assert.equal(ids.length, emails.length);
    const mark = (chosen: string[], isSeen: true | null) =>
      account.call('Email/set', { update: Object.fromEntries(chosen.map((id) => [id, { 'keywords/$seen': isSeen }])) });
    await mark(ids.slice(0, 100), true);

    const page = await site.signIn(2, { viewport: { width: 1360, height: 500 } });
    const card = (index: number) => page.locator(`[data-email="${ids[index] ?? ''}"]`);
    await open(page, 'Long');
    await hasUnread(account, 9);
    assert.equal(await page.locator('.message-body').count(), 11);
    await waitUntil('the first unread is at the top', async () => ((await card(100).boundingBox())?.y ?? 999) < 130);
    await inspect(page, 'reading-long');

    await button(page, '98 more messages').click();
    await button(page, '48 more messages').waitFor();
    await card(60)
      .getByText(/Post \d+\./)
      .click();
    await card(60).locator('.message-body').waitFor();

    await mark(ids.slice(100, 101), null);
    await account.deliver(post(120));
    await page.locator('.message-body', { hasText: 'Post 120.' }).waitFor();
    await hasUnread(account, 10);
    await card(100).getByTitle('collapse this message').click();
    await card(100).locator('.message-line.is-unread').waitFor();
  });

  it('shows the next message without a request, and keys work in its frame', async () => {
    const account = site.account(3);
    await account.deliver(...['Alpha', 'Beta', 'Gamma'].map((name) => html(name, `<p>Body of ${name}</p>`)));
    const page = await site.signIn(3);
    const [first = '', second = '', third = ''] = await row(page, 'Body of')
      .first()
      .waitFor()
      .then(() => page.locator('.row-subject').allTextContents());
    const prefetch = page.waitForResponse(
      (response) => response.request().postData()?.includes('sanitizeHtml') ?? false,
    );
    await page.reload();
    await (await prefetch).finished();
    await hasUnread(account, 3);
    await page.route('**/jmap/api*', (route) =>
      route.request().postData()?.includes('sanitizeHtml') ? route.abort() : route.continue(),
    );
    await open(page, first);
    await frameOf(page).getByText(`Body of ${first}`).click();
    for (const next of [second, third]) {
      await page.keyboard.press('j');
      await frameOf(page).getByText(`Body of ${next}`).waitFor();
    }
    await page.unrouteAll();
    await page.keyboard.press('f');
    await composerHas(page, `Fwd: ${third}`);
  });

  it('folds trailing quotes, follows the height of HTML, and cuts long text until it is asked for', async () => {
    const quote = 'An old line that is quoted here.\n'.repeat(8);
    await site
      .account(4)
      .deliver(
        message(
          { Subject: 'Plain' },
          `See https://example.org/a_(b), or ask bob@example.org.\n\n${quote.replace(/^A/gm, '> A')}-- \nAnn`,
        ),
        html(
          'Rich',
          `<div style="min-height:100vh;padding:9px"><a href="mailto:eve@example.org?subject=Hi%20Eve">Write</a><blockquote type="cite" style="height:900px">${quote}</blockquote></div>`,
        ),
        message({ Subject: 'Huge' }, `${'A line of a very long log file.\n'.repeat(10_000)}The end.`),
      );
    const page = await site.signIn(4);
    const body = page.locator('.message-body');
    await open(page, 'Plain');
    assert.equal(await body.getByRole('link').first().getAttribute('href'), 'https://example.org/a_(b)');
    assert.equal(await body.getByText('An old line').isVisible(), false);
    await inspect(page, 'reading-plain');
    await body.getByText('Quoted text').click();
    await body.getByText('An old line').waitFor();

    await open(page, 'Huge');
    assert.doesNotMatch((await body.textContent()) ?? '', /The end/);
    await button(page, 'Show all').click();
    await page.waitForFunction(() => document.querySelector('.message-text')?.textContent.endsWith('The end.'));

    await open(page, 'Rich');
    const hasHeight = (min: number, max: number) =>
      waitUntil(`the frame is ${min} to ${max} high`, async () => {
        const height = (await page.locator('.message iframe').boundingBox())?.height ?? 0;
        return height >= min && height <= max;
      });
    await hasHeight(600, 640);
    await frameOf(page).getByText('Quoted text').click();
    await hasHeight(900, 1050);
    await frameOf(page).getByText('Quoted text').click();
    await hasHeight(600, 640);
    await frameOf(page).getByText('Write').click();
    await composerHas(page, 'Hi Eve');
  });

  it('opens attached messages and images, and shows, saves and prints a message', async () => {
    const attached = (content: string) => `Content-Type: message/rfc822\n\n${content}`;
    const middle = multipart('Middle', '\nSecond level', attached(html('Inner', '<p>Third level</p>')));
    const images = [png('Content-ID: <unused@x>'), png('Content-Disposition: attachment; filename=dot.png')];
    await site.account(4).deliver(multipart('Outer', '\nFirst level', ...images, attached(middle)));
    const page = await site.signIn(4);
    await open(page, 'Outer');
    await isLoaded(page.locator('.message-image img'));
    await button(page, /^dot\.png/).click();
    await isLoaded(page.getByRole('dialog').locator('img'));
    await page.keyboard.press('Escape');

    await choose(page, 'Show source');
    await page.getByRole('dialog').getByText('Subject: Outer').waitFor();
    await inspect(page, 'reading-source');
    await page.keyboard.press('Escape');
    const [download] = await Promise.all([page.waitForEvent('download'), choose(page, 'Download as .eml')]);
    assert.equal(download.suggestedFilename(), 'Outer.eml');
    assert.match(readFileSync(await download.path(), 'utf8'), /Third level/);

    await button(page, /^Middle\.eml/).click();
    await button(page.locator('.message-attached'), /^Inner\.eml/).click();
    await frameOf(page).getByText('Third level').waitFor();
    await inspect(page, 'reading-attached');
    await choose(page, 'Print');
    for (const text of ['Third level', 'ann@example.org']) {
      await page.frameLocator('.message-print').getByText(text).waitFor({ state: 'attached' });
    }
  });

  it('unsubscribes by one click without cookies, by mail or by a link, but not from a forged sender', async () => {
    const list = (Subject: string, urls: string, fields = {}) =>
      message({ Subject, To: 'user5@demo.test', 'List-Unsubscribe': urls, ...fields });
    await site.account(5).deliver(
      list('By click', '<mailto:a@example.org>, <https://list.test/leave?id=7>', {
        'List-Unsubscribe-Post': 'List-Unsubscribe=One-Click',
      }),
      list('Unanswered', '<https://down.test/leave>', { 'List-Unsubscribe-Post': 'List-Unsubscribe=One-Click' }),
      list('By mail', '<mailto:user3@demo.test?subject=Leave%20now>'),
      list('By link', '<https://list.test/page>'),
      list('Forged', '<https://list.test/page>'),
    );
    const page = await site.signIn(5);
    const check = (value: string) => ({ 'holdfast.invalid:senderCheck': value });
    const signed = { ...check('confirmed'), 'holdfast.invalid:isOneClickSigned': true };
    await changeJmap(page, {
      properties: { Forged: check('failed'), 'By link': check('unconfirmed'), 'By click': signed, Unanswered: signed },
    });
    await page.context().route('https://list.test/**', (route) => route.fulfill({ body: 'Done' }));
    await page.context().route('https://down.test/**', (route) => route.abort());
    const cookie = { name: 'member', value: '1', url: 'https://list.test', sameSite: 'None', secure: true } as const;
    await page.context().addCookies([cookie]);

    await open(page, 'By click');
    const posting = page.context().waitForEvent('request', (request) => request.url().includes('list.test'));
    await button(page, 'Unsubscribe').click();
    const post = await posting;
    assert.deepEqual(
      [post.method(), post.url(), post.postData(), post.headers().referer ?? ''],
      ['POST', 'https://list.test/leave?id=7', 'List-Unsubscribe=One-Click', ''],
    );
    assert.equal(await post.headerValue('cookie'), null);
    await page.getByText('Request to unsubscribe sent to list.test').waitFor();
    assert.equal(page.context().pages().length, 1);

    await open(page, 'Unanswered');
    await button(page, 'Unsubscribe').click();
    await page.getByText('down.test has not confirmed the request').waitFor();
    assert.equal(await page.getByRole('link', { name: 'Unsubscribe' }).getAttribute('href'), 'https://down.test/leave');

    await open(page, 'By mail');
    await button(page, 'Unsubscribe').click();
    const question = page.getByRole('dialog').filter({ hasText: 'Send “Leave now” to user3@demo.test?' });
    await question.getByRole('button', { name: 'Unsubscribe' }).click();
    await waitUntil('the request has arrived', async () =>
      (await site.account(3).emailsIn('Inbox')).some(({ subject }) => subject === 'Leave now'),
    );

    await open(page, 'By link');
    assert.equal(await page.getByRole('link', { name: 'Unsubscribe' }).getAttribute('href'), 'https://list.test/page');
    await button(page, 'Unconfirmed sender').click();
    await page.getByText('anybody could have used this address').waitFor();
    await inspect(page, 'reading-unconfirmed');

    await open(page, 'Forged');
    await page.getByText('This message may be forged.').waitFor();
    assert.equal(await page.locator('.message-unsubscribe').count(), 0);
    await inspect(page, 'reading-forged');
  });

  it('blocks a sender, until that is undone', async () => {
    const account = site.account(5);
    const isIn = (folder: string, subject: string) =>
      waitUntil(`${subject} is in ${folder}`, async () =>
        (await account.emailsIn(folder)).some((email) => email.subject === subject),
      );
    await account.deliver(message({ Subject: 'Buy this' }));
    const page = await site.signIn(5);
    await open(page, 'Buy this');
    await choose(page, 'Block the sender');
    const toast = page.locator('.toast', { hasText: 'New mail from ann@example.org goes to Junk' });
    await toast.waitFor();
    const rules = () => page.evaluate(async () => (await fetch('/account')).text());
    assert.match(await rules(), /ann@example\.org/);
    await button(toast, 'Undo').click();
    await page.getByText('is no longer blocked').waitFor();
    assert.doesNotMatch(await rules(), /ann@example\.org/);
    await isIn('Junk', 'Buy this');

    for (const [effect, words] of Object.entries({
      junk: 'goes to Junk',
      deny: 'is refused',
      allow: 'is not treated as spam',
    })) {
      const From = `${effect}@example.org`;
      await account.deliver(message({ From, Subject: `Rule ${effect}` }));
      await page.goto(`${site.url}/account/frame/senders`);
      await page.getByText('Add a rule').click();
      await page.getByLabel('Address or domain').fill(From);
      await page.getByLabel('Its mail').selectOption(effect);
      await button(page, 'Add the rule').click();
      await page.getByRole('rowheader', { name: From }).waitFor();
      await page.goto(site.url);
      await open(page, `Rule ${effect}`);
      await choose(page, 'Block the sender');
      const notice = page.locator('.toast', { hasText: From });
      if (effect === 'allow') {
        await button(notice, 'Undo').click();
        await notice.getByText('is no longer blocked').waitFor();
      } else {
        await notice.getByText('is already blocked').waitFor();
        assert.equal(await button(notice, 'Undo').count(), 0);
      }
      assert.ok((await rules()).includes(`${From}</bdi></th><td>${words}<`), `the rule still says: ${words}`);
    }
  });
});
