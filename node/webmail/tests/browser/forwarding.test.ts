// A forwarded or quoted message shows what the original has shown, and nothing that it has hidden.
//
// With `CORPUS`, a directory with .eml files, it also forwards 50 real messages. `CORPUS_MAX` gives another number.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import type { GetResponse, QueryResponse } from '../../src/jmap/types';
import type { BodyValue } from '../../src/message/message';
import { PIXEL } from '../support/clipboard';
import { button, composer, field, onlyOne, saved, setUndoSeconds, type StoredEmail } from '../support/composer';
import { CORPUS, filesIn, importFiles } from '../support/corpus';
import { message, type Account } from '../support/mail';
import { PHONE, row, savePicture, useSite } from '../support/site';
import { wordsIn } from '../support/visible-text';
import { waitUntil } from '../support/wait';
import { Leaks, sanitizedBodies } from '../support/walls';

/** Larger pages take too long to photograph. */
const CORPUS_BYTES_MAX = 200_000;

const HIDDEN = [
  'display:none',
  'visibility:hidden',
  'opacity:0',
  'font-size:0',
  'font-size:1px;line-height:1px',
  'max-height:0;overflow:hidden',
  'width:0;overflow:hidden',
  'position:absolute;left:-9999px',
  'position:absolute;top:-999px',
  'position:relative;left:9999px',
  'position:absolute;clip:rect(0,0,0,0)',
  'clip-path:inset(50%)',
  'text-indent:-9999px',
  'margin-left:-9999px;width:300px',
  'transform:scale(0)',
  'color:transparent',
  'color:#fff',
  'color:#123;background:#112234',
];

const BOOKING = `<style>
  .head { background: #12305a; padding: 16px } .head p { color: #fff; margin: 0 }
  a.button { display: inline-block; padding: 8px 16px; border-radius: 4px; background: #0b57d0; color: #fff }
  .mobile { display: none } .outlook { mso-hide: all }
  @media (max-width: 600px) { .mobile { display: block } .desktop { display: none } }
  @media (prefers-color-scheme: dark) { .desktop { display: none } .head { background: #fff } }
  blockquote .state, div > div > div > .state { display: block !important }
  ${HIDDEN.map((css, index) => `.h${index} { ${css} }`).join('\n')}
</style><body bgcolor="#ffffff">
<table width="100%" cellpadding="0" cellspacing="0"><tr><td class="head"><p>Reference ZX81</p></td></tr>
<tr><td height="4" bgcolor="#ff9900"></td></tr>
<tr><td background="https://images.example/sea.png" bgcolor="#000000"><font color="white">Seaside</font></td></tr></table>
<p class="desktop">Flight EX123</p><p class="mobile">SECRET</p><p class="state" style="display:none">SECRET</p>
${HIDDEN.map((_, index) => `<div class="h${index}">SECRET</div>`).join('')}
<p hidden>SECRET</p><div style="visibility:hidden">SECRET <b style="visibility:visible">Gate</b></div>
<div style="height:20px;line-height:20px;overflow:hidden;white-space:pre">Seat\nSECRET</div>
<div style="position:relative"><div style="height:30px;background:#000"></div>
<div style="position:absolute;top:4px;color:#fff">Boarding</div></div>
<center><a class="button outlook" href="https://air.example/">Check in</a></center>
<p>one<a href="https://air.example/SECRET" style="color:#fff">SECRET</a>two</p>
<img src="https://images.example/logo.png" width="80" height="20"><img src="data:image/png;base64,${PIXEL}">`;

const OUTLOOK = `<style><!-- p.MsoNormal { margin: 0cm; margin-bottom: .0001pt; font-size: 11.0pt; font-family: Calibri } --></style>
<div class=WordSection1><p class=MsoNormal>Hello Una,<o:p></o:p></p>\n<p class=MsoNormal><o:p>&nbsp;</o:p></p>
<p class=MsoNormal>Olga Berg<o:p></o:p></p>\n<p class=MsoNormal>Controller<o:p></o:p></p></div>`;

const COVERING = `<style>.cover { position: absolute; z-index: 999; inset: -500px; background: red; width: 5000px; height: 90000px }
  p { margin: 50000px 0 -300px } span { padding: 290px; background: red }</style>
<div class="cover"></div><div style="position:relative;z-index:1000"><span>Look</span><p>here</p></div>`;

const htmlMessage = (Subject: string, body: string) =>
  message({ Subject, From: 'user5@demo.test', 'Content-Type': 'text/html' }, body);
const answer = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).last().click();

async function sendTo(page: Page, address: string): Promise<void> {
  await field(page, 'To').fill(address);
  await page.keyboard.press('Control+Enter');
  await composer(page).waitFor({ state: 'detached' });
}

/** How the copy differs from the parts of the original, which are as the reader gets them. */
async function differences(
  page: Page,
  parts: BodyValue[],
  copy: Pick<StoredEmail, 'html' | 'text'>,
): Promise<string[]> {
  const [visible, hidden] = [[] as string[], [] as string[]];
  for (const { value, isHtml } of parts) {
    const escaped = value.replace(/[&<]/g, (sign) => `&#${sign.charCodeAt(0)};`);
    const words = await wordsIn(page, isHtml ? value : `<pre style="white-space:pre-wrap">${escaped}</pre>`);
    visible.push(...words.visible);
    hidden.push(...words.hidden);
  }
  // The header of the forwarded message comes before it.
  const copied = await wordsIn(page, copy.html ?? '', 'body > :last-child');
  const [wanted, shown] = [visible.join(''), copied.visible.join('')];
  let same = 0;
  while (same < wanted.length && wanted[same] === shown[same]) same++;
  const around = (value: string) => value.slice(Math.max(same - 10, 0), same + 30);
  const revealed = hidden.filter((word) => copy.text.includes(word) && !copy.html?.includes(word));
  return [
    wanted !== shown && `shows "${around(shown)}" for "${around(wanted)}"`,
    copied.hidden.length > 0 && `hides ${copied.hidden.slice(0, 5).join()}`,
    revealed.length > 0 && `has ${revealed.slice(0, 5).join()} in its plain text`,
  ].filter((difference) => difference !== false);
}

/** The parts of the body in their order, with the thread. */
async function bodiesOf(account: Account, ids: string[]) {
  type Email = { id: string; threadId: string; subject: string; htmlBody: { partId: string }[] };
  const { list } = await account.call<GetResponse<Email>>('Email/get', {
    ids,
    properties: ['threadId', 'subject', 'htmlBody'],
  });
  const values = new Map((await sanitizedBodies(account, ids)).map(({ id, bodyValues }) => [id, bodyValues]));
  return list.map((email) => ({
    ...email,
    parts: email.htmlBody.flatMap(({ partId }) => values.get(email.id)?.[partId] ?? []),
  }));
}

/** Waits for the email with this subject. Unlike `onlyOne`, it reads no other bodies. */
async function arrived(account: Account, subject: string): Promise<{ text: string; html: string }> {
  type Bodies = Record<'textBody' | 'htmlBody', { partId: string }[]> & { bodyValues: Record<string, BodyValue> };
  const id = await waitUntil(`“${subject}” has arrived`, async () => {
    const { ids } = await account.call<QueryResponse>('Email/query', { filter: { header: ['Subject', subject] } });
    return ids[0];
  });
  const args = { ids: [id], properties: ['textBody', 'htmlBody', 'bodyValues'], fetchAllBodyValues: true };
  const [email] = (await account.call<GetResponse<Bodies>>('Email/get', args)).list;
  const valueOf = (name: 'textBody' | 'htmlBody') => email?.bodyValues[email[name][0]?.partId ?? '']?.value ?? '';
  return { text: valueOf('textBody'), html: valueOf('htmlBody') };
}

/** The files of the corpus with the most markup, and no two with the same. */
function richestFiles(count: number): string[] {
  const byMarkup = new Map<string, string>();
  for (const file of filesIn(CORPUS ?? '').sort()) {
    const raw = readFileSync(file, 'latin1');
    if (raw.length > CORPUS_BYTES_MAX || !/text\/html/i.test(raw)) continue;
    const decoded = raw.replace(/(^[\w+/]{60,76}\r?\n)+/gm, (base64) =>
      Buffer.from(base64, 'base64').toString('latin1'),
    );
    byMarkup.set(decoded.match(/<(a|b|br|div|font|h\d|img|li|p|span|style|td)[\s>]/gi)?.join('') ?? '', file);
  }
  return [...byMarkup]
    .sort(([a], [b]) => b.length - a.length)
    .slice(0, count)
    .map(([, file]) => file);
}

/** The file with a subject and a thread of its own. */
function readAlone(file: string): Buffer {
  const [, header = '', body = ''] = /^(?:From .*\n)?([^]*?\n)(\r?\n[^]*)$/.exec(readFileSync(file, 'latin1')) ?? [];
  const rest = header.replace(/^(subject|message-id|in-reply-to|references)\s*:.*\r?\n([ \t].*\r?\n)*/gim, '');
  return Buffer.from(`Subject: ${file.split('/').slice(-2).join(' ')}\r\n${rest}${body}`, 'latin1');
}

describe('forwarding and quoting', () => {
  const site = useSite();
  const signIn = async (user: number, options = {}) => {
    const page = await site.signIn(user, options);
    await setUndoSeconds(page, 0);
    return page;
  };
  const camera = () => site.newPage({ viewport: { width: 800, height: 200 } });

  it('keeps the look and drops what is hidden, from a dark phone, through a saved draft', async () => {
    const account = site.account(1);
    await account.deliver(htmlMessage('Booking', BOOKING));
    const page = await signIn(1, { ...PHONE, colorScheme: 'dark' });
    const leaks = new Leaks(site, page);
    await row(page, 'Booking').click();
    await answer(page, 'Forward');
    await field(page, 'Message').getByText('Reference ZX81').waitFor();
    await field(page, 'Message').focus();
    // Undo and the joining of lines make Squire rebuild a document.
    await page.keyboard.type('For you\n');
    await page.keyboard.press('Backspace');
    await page.keyboard.type(' only');
    await page.keyboard.press('Control+z');
    await saved(page);
    await savePicture(page, 'forward-phone-dark', false);
    const draft = await onlyOne(account, 'Drafts', 'Fwd: Booking');
    await page.keyboard.press('Escape');
    await page.getByText('Saved in Drafts').waitFor();
    await page.goto(`${site.url}/mail/${(await account.folder('Drafts'))?.id ?? ''}`);
    await row(page, 'Fwd: Booking').click();
    await sendTo(page, 'user2@demo.test');
    assert.deepEqual(await leaks.collect(), []);

    const copy = await onlyOne(site.account(2), 'Inbox', 'Fwd: Booking');
    const [original] = await bodiesOf(account, [
      (await account.emailsIn<{ id: string }>('Inbox', ['id']))[0]?.id ?? '',
    ]);
    const viewer = await camera();
    // Nobody scrolls that far to the side.
    const parts =
      original?.parts.map((part) => ({ ...part, value: `<div style="overflow-x:clip">${part.value}</div>` })) ?? [];
    assert.deepEqual(await differences(viewer, parts, copy), []);
    await savePicture(viewer, 'forward-copy', true);
    assert.doesNotMatch(`${copy.text} ${copy.html ?? ''}`, /SECRET|position|<style|class=|data:/);
    assert.match(copy.text, /Reference ZX81\nSeaside\nFlight EX123\n[^]*Gate\nSeat\nBoarding\nCheck in <[^]*one two/);
    assert.match(copy.html ?? '', /background-image:url\(&quot;https:\/\/images.example\/sea.png/);
    assert.match(copy.html ?? '', /src="https:\/\/images.example\/logo.png"/);
    assert.ok(copy.html?.includes(`src="cid:${copy.attachments[0]?.cid ?? 'none'}"`));
    const tags = (html = '') => html.match(/<\w+/g)?.join('');
    assert.equal(tags(copy.html), tags(draft.html));
    assert.equal((await viewer.locator('td[bgcolor="#ff9900"]').boundingBox())?.height, 4);
    assert.ok((copy.html?.length ?? 0) < 2500, copy.html);
  });

  it("adds no lines to Outlook's mail, and can be answered between its lines", async () => {
    await site.account(2).deliver(htmlMessage('Figures', `${OUTLOOK}<p style="mso-hide:all">SECRET</p>`));
    const page = await signIn(2);
    await row(page, 'Figures').click();
    await answer(page, 'Reply');
    const line = (words: string) => field(page, 'Message').getByText(words);
    const [first, second] = [await line('Olga Berg').boundingBox(), await line('Controller').boundingBox()];
    assert.ok(first && second && second.y - first.y < first.height * 1.5);
    await line('Olga Berg').click();
    await page.keyboard.press('End');
    await page.keyboard.type('\n\nWho?');
    await page.keyboard.press('Control+End');
    await page.keyboard.type('Thanks.');
    await savePicture(page, 'reply-outlook', false);
    await button(page, 'Send').click();
    const { text, html } = await onlyOne(site.account(5), 'Inbox', 'Re: Figures');
    assert.match(text, /wrote:\n> Hello Una,\n>\n> Olga Berg\nWho\?\n> Controller\nThanks\.$/);
    assert.match(html ?? '', /<p style="font-family:Calibri;font-size:14.67px;margin:0">Hello Una,<\/p>/);
  });

  it('quotes in plain text what the HTML has shown', async () => {
    const alternatives = `--b\n\nSECRET\n--b\nContent-Type: text/html\n\n<style>i{display:none}b:before{content:"EUR "}</style>Pay <i>SECRET</i><b>10</b>\n--b--`;
    await site
      .account(3)
      .deliver(message({ Subject: 'Bill', 'Content-Type': 'multipart/alternative; boundary=b' }, alternatives));
    const page = await signIn(3);
    await page.evaluate(() => localStorage.setItem('preference rich text', 'false'));
    await page.reload();
    await row(page, 'Bill').click();
    await answer(page, 'Reply');
    assert.match(await field(page, 'Message').inputValue(), /wrote:\n> Pay EUR 10\n$/);
  });

  it('lets no message cover the page or the answer', async () => {
    await site.account(3).deliver(htmlMessage('Cover', COVERING));
    const page = await signIn(3);
    await row(page, 'Cover').click();
    await answer(page, 'Reply');
    const editor = field(page, 'Message');
    await editor.getByText('Look').waitFor();
    assert.doesNotMatch(await editor.innerHTML(), /position|z-index|inset|000px|-300|290px/);
    await page.keyboard.type('Mine');
    await editor.getByText('Mine').click({ trial: true });
    await button(page, 'Send').click({ trial: true });
  });

  it('forwards real messages as they were shown', { skip: !CORPUS && 'set CORPUS' }, async (test) => {
    const [sender, recipient] = [site.account(4), site.account(5)];
    const wanted = Number(process.env.CORPUS_MAX ?? 50);
    // Some have their HTML only in an attached message.
    const imported = await importFiles(sender, richestFiles(Math.ceil(wanted * 1.5)), readAlone);
    const emails = await bodiesOf(sender, [...imported.keys()]);
    const samples = emails.filter(({ parts }) => parts.some(({ isHtml }) => isHtml)).slice(0, wanted);
    assert.equal(samples.length, wanted, 'CORPUS has too few HTML messages');

    const [page, viewer] = [await signIn(4, { viewport: { width: 800, height: 600 } }), await camera()];
    const [leaks, problems, lengths] = [new Leaks(site, page), [] as string[], { original: 0, copy: 0 }];
    const check = async ({ subject, parts }: (typeof samples)[number]) => {
      const copy = await arrived(recipient, `Fwd: ${subject}`);
      problems.push(...(await differences(viewer, parts, copy)).map((difference) => `${subject} ${difference}`));
      lengths.original += parts.reduce((sum, { value }) => sum + value.length, 0);
      lengths.copy += copy.html.length;
    };
    // Each copy is checked while the next message is forwarded.
    let checking = Promise.resolve();
    for (const sample of samples) {
      await page.evaluate((path) => {
        history.pushState(null, '', path);
        dispatchEvent(new PopStateEvent('popstate'));
      }, `/mail/inbox/${sample.threadId}`);
      await page.locator('.thread-pane h2', { hasText: sample.subject }).first().waitFor();
      await page.locator('.conversation .button', { hasText: 'Forward' }).last().click();
      await sendTo(page, recipient.address);
      checking = checking
        .then(() => check(sample))
        .catch((error: unknown) => void problems.push(`${sample.subject} ${String(error)}`));
    }
    await checking;
    test.diagnostic(`${samples.length} messages: ${lengths.original} characters have become ${lengths.copy}`);
    assert.deepEqual(problems, []);
    assert.deepEqual(await leaks.collect(), []);
  });
});
