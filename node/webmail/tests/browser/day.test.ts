// A day's work in Chromium and in Firefox: by mouse, by keyboard alone and at 390 px, in English, German and Arabic.
//
// A step that fails is reported with a picture, and the day goes on. "Roundcube 1" and "SnappyMail 1" name reports by their users.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { IdSet } from '../../src/jmap/types';
import { CATALOGUES } from '../../src/text/catalogues';
import { PASSWORD } from '../support/cluster';
import { composer, field, onlyOne, waitForCount } from '../support/composer';
import { attachment, pdf, PNG, withParts } from '../support/files';
import { message, type Account } from '../support/mail';
import { Person, type Input } from '../support/person';
import { PHONE, savePicture, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

interface Day {
  me: Person;
  account: Account;
  url: string;
  /** Saves a picture, and checks that nothing is wider than the window. */
  look: (name: string) => Promise<void>;
}

const COLLEAGUE = 'user5@demo.test';
const [FOLDER, LABEL] = ['Chor & Bühne', 'Büro'];
const [PLAN, INVOICE, NEWS, ARABIC] = ['Plan for Friday', 'Invoice 2041', 'Autumn news', 'موعد الاجتماع (غدًا)!'];

const post = (Subject: string) =>
  message({ Subject, From: 'Choir <choir@example.org>', 'List-Id': '<choir.example.org>' }, 'We sing at eight.');

function morningMail(To: string): string[] {
  const html = `<style>h1 { color: #036 } .hidden { display: none }</style><p class="hidden">Preheader</p>
    <h1>Apples are in</h1><img src="cid:logo" width="40" height="40"><p>Come and <a href="https://example.org/">taste</a>.`;
  const related = [
    'Content-Type: multipart/related; boundary=inner\n',
    `--inner\nContent-Type: text/html\n\n${html}`,
    `--inner\nContent-Type: image/png\nContent-ID: <logo>\nContent-Transfer-Encoding: base64\n\n${PNG.toString('base64')}`,
    '--inner--',
  ];
  const From = `"Schmidt, Heinrich" <${COLLEAGUE}>`;
  return [
    message({ To, Subject: 'Keys' }, `${'A line that says nothing.\n'.repeat(60)}Herr Müller has them.`),
    post('Rehearsal'),
    message({ To, Subject: ARABIC, From: 'ليلى حسن <layla@example.org>' }, 'نلتقي في الغرفة B12 عند العاشرة.'),
    withParts({ To, Subject: NEWS }, [related.join('\n'), attachment('Prices.txt', 'text/plain', 'Apples: 2')]),
    withParts({ To, Subject: INVOICE }, [
      '\nPlease pay by Monday.',
      attachment('Rechnung März.PDF', 'application/octet-stream', pdf(['Total 120'])),
      'Content-Type: text/plain; charset=UTF-16LE\nContent-Disposition: attachment; filename="G011.rdp"\n\nab',
    ]),
    message({ To, From, Subject: PLAN, 'Message-ID': '<plan@example.org>' }, 'Shall we meet?'),
    message({ To, From, Subject: `AW: ${PLAN}`, References: '<plan@example.org>' }, 'What does it cost?'),
  ];
}

function hasKeyword(account: Account, folder: string, subject: string, keyword: string, isSet = true) {
  return waitUntil(`“${subject}” in ${folder} ${isSet ? 'has' : 'lacks'} ${keyword}`, async () => {
    const emails = await account.emailsIn<{ subject: string; keywords: IdSet }>(folder, ['subject', 'keywords']);
    return emails.some((email) => email.subject === subject && keyword in email.keywords === isSet);
  });
}

const STEPS: Record<string, (day: Day) => Promise<void>> = {
  async 'signs in'({ me, account, url, look }) {
    await me.page.goto(url);
    await look('sign-in');
    await me.write(me.page.locator('[name=address]'), account.address);
    await me.write(me.page.locator('[name=password]'), `${PASSWORD}\n`);
    await me.row(PLAN).waitFor();
    await look('inbox');
  },

  // Roundcube 6821: a PDF without its type. Roundcube 9376: the character set of a file garbles its name.
  async 'reads, and opens a PDF'({ me, account, look }) {
    await me.open(INVOICE);
    await me.page.getByText('G011.rdp', { exact: true }).waitFor();
    await look('message');
    await me.use(me.page.locator('.message-file button', { hasText: 'Rechnung März.PDF' }));
    await me.page.locator('.viewer').getByText('Total 120').waitFor();
    await look('viewer');
    await me.use(me.button(me.text.common.close, '.viewer'), 'Escape');
    await me.page.locator('.viewer').waitFor({ state: 'detached' });
    await hasKeyword(account, 'Inbox', INVOICE, '$seen');
  },

  // SnappyMail 2027: Enter makes no line. SnappyMail 860: after a save or new mail, Space is lost. SnappyMail 252: Ctrl+S.
  // Roundcube 5311: a table from Excel becomes text. Roundcube 4978: the direction is not sent. Roundcube 4981: "Re: AW:".
  async 'replies below the conversation, with a pasted table'({ me, account, look }) {
    const { page, text } = me;
    await me.open(PLAN);
    await page.locator('.message-text', { hasText: 'What does it cost?' }).waitFor();
    await me.use(me.button(text.message.reply, '.conversation-answers'), 'r');
    await me.hasFocus(field(page, text.compose.body));
    assert.equal(await page.locator('.conversation .composer').count(), me.input === 'phone' ? 0 : 1);
    await page.keyboard.type('Hi,\nsee');
    await page.keyboard.press('Control+s');
    await account.deliver(message({ Subject: 'Noise' }));
    await composer(page).getByText(text.compose.saving.saved, { exact: true }).waitFor();
    await page.keyboard.type(' us:\n');
    await me.paste({
      'text/plain': 'Room\t80\r\nLunch\t40\r\n',
      'text/html': `<html xmlns:x="urn:schemas-microsoft-com:office:excel"><style>.xl65 { border: .5pt solid windowtext }</style>
        <table style="border-collapse:collapse"><!--StartFragment--><col width=80 span=2><tr><td class=xl65>Room<td class=xl65>80
        <tr><td class=xl65>Lunch<td class=xl65>40</tr><!--EndFragment--></table></html>`,
    });
    await composer(page).locator('td', { hasText: 'Lunch' }).waitFor();
    await page.keyboard.type('شكرًا!');
    await look('reply');
    await me.use(me.button(text.compose.sending.send), 'Control+Enter');
    const sent = await onlyOne(account, 'Sent', `Re: ${PLAN}`);
    assert.deepEqual(sent.to, [{ name: 'Schmidt, Heinrich', email: COLLEAGUE }]);
    assert.match(sent.text, /^Hi,\r?\nsee us:\s+Room\W+80\s+Lunch\W+40\s+شكرًا!/);
    assert.match(sent.html ?? '', /<td[^>]*border.*Lunch.*<\/table>.*<div dir="(auto|rtl)">شكرًا!/s);
    await composer(page).waitFor({ state: 'detached' });
  },

  // SnappyMail 1846 and 1989: a forward loses inline pictures, and attachments.
  async 'forwards HTML'({ me, account, look }) {
    const { page, text } = me;
    await me.open(NEWS);
    await me.use(me.button(text.message.forward, '.conversation-answers'), 'f');
    await me.hasFocus(field(page, text.compose.fields.to));
    await page.keyboard.type(`${COLLEAGUE}\n`);
    await look('forward');
    await me.use(me.button(text.compose.sending.send), 'Control+Enter');
    const { html = '', attachments } = await onlyOne(account, 'Sent', `Fwd: ${NEWS}`);
    assert.match(html, /color: ?(#036|#003366|rgb\(0, 51, 102\)).*Apples are in/s);
    assert.doesNotMatch(html, /Preheader/);
    assert.equal(html.includes('\u200e'), (await page.evaluate(() => document.dir)) === 'rtl');
    assert.ok(attachments.some(({ cid }) => cid && html.includes(`cid:${cid}`)));
    assert.ok(attachments.some(({ name }) => name === 'Prices.txt'));
    await composer(page).waitFor({ state: 'detached' });
  },

  // SnappyMail 624: a capital letter in the search field is a shortcut. Here it would mute.
  async 'searches, and opens the hit'({ me, look }) {
    const { page, text } = me;
    await me.showList();
    await me.use(page.getByRole('combobox', { name: text.search.label }), '/');
    await page.locator('.search-options').waitFor();
    await look('search');
    await page.keyboard.type('Müller\n');
    await me.row('Keys').locator('mark').waitFor();
    await me.open('Keys');
    await waitUntil('the hit is in view', async () => {
      const hit = await page.locator('.message-text mark').boundingBox();
      return hit && hit.y + hit.height < (page.viewportSize()?.height ?? 0);
    });
    await look('hit');
    await me.useSidebar('link', text.mail.roles.inbox);
    await me.row(NEWS).waitFor();
  },

  async labels({ me, account, look }) {
    await me.open(ARABIC);
    await me.command(me.text.mail.actions.editLabels, 'l');
    await me.write(me.page.getByLabel(me.text.organize.labels.findOrCreate), LABEL);
    await look('label');
    await me.use(me.page.locator('.label-picker button'), 'Enter');
    await me.use(me.button(me.text.common.close, '.dialog'), 'Escape');
    await hasKeyword(account, 'Inbox', ARABIC, 'b=c3=bcro');
    await look('labelled');
  },

  // Roundcube 8062 and 8085: a rule does not find a folder with "&" or an umlaut.
  async 'makes a filter'({ me, account, look }) {
    const { page, text } = me;
    await me.open('Rehearsal');
    await me.use(me.button(text.message.actions));
    await look('menu');
    await me.use(page.getByRole('menuitem', { name: text.organize.rules.fromMessage }));
    await me.select(page.locator('.settings-action select'), FOLDER);
    await look('rule');
    await me.use(me.button(text.common.save));
    await page.getByText(text.organize.rules.saved).waitFor();
    await account.deliver(post('Concert'));
    await onlyOne(account, FOLDER, 'Concert');
  },

  async 'snoozes, mutes, and undoes both'({ me, account, look }) {
    const { page, text } = me;
    await me.open(INVOICE);
    await me.command(text.organize.snooze.title, 'b');
    const nextWeek = page.locator('.choices button').last();
    await nextWeek.waitFor();
    await look('snooze');
    await me.use(nextWeek);
    await onlyOne(account, 'Snoozed', INVOICE);
    await me.open('Rehearsal');
    await me.command(text.organize.mute.title, 'Shift+M');
    await hasKeyword(account, 'Archive', 'Rehearsal', '$muted');
    await me.use(me.button(text.common.undo, '.toast:last-child'), 'z');
    await me.button(text.organize.undo.more).waitFor();
    await look('undo');
    await me.use(me.button(text.organize.undo.more), 'z');
    await hasKeyword(account, 'Inbox', 'Rehearsal', '$muted', false);
    await waitForCount(account, 'Snoozed', INVOICE, 0);
    await me.showList();
    await me.row(INVOICE).waitFor();
  },

  async 'looks at the settings'({ me, look }) {
    const { page, text } = me;
    const tab = (name: string) => page.locator('.settings-tabs').getByRole('link', { name });
    await me.useSidebar('link', text.common.settings);
    await me.use(tab(text.settings.tabs.filters));
    await page.locator('main').getByText(FOLDER).waitFor();
    await look('rules');
    await me.showList();
    await me.use(tab(text.settings.tabs.vacation));
    await page.frameLocator('.settings-frame').locator('textarea').waitFor();
    await look('vacation');
  },

  async 'looks at the account page'({ me, url, look }) {
    await me.page.goto(`${url}/account`);
    await look('account');
    await me.page.goto(url);
    await me.row(NEWS).waitFor();
  },

  async 'signs out'({ me, url, look }) {
    await me.useSidebar('button', me.text.common.signOut);
    await me.page.locator('[name=password]').waitFor();
    assert.deepEqual(await me.page.evaluate(() => [localStorage, sessionStorage].flatMap(Object.keys)), []);
    await me.page.goto(url);
    await me.page.locator('[name=password]').waitFor();
    await look('signed-out');
  },
};

const LOCALES = { en: 'en-GB', de: 'de-DE', ar: 'ar-EG' };
const DAYS: Record<'chromium' | 'firefox', [Input, keyof typeof LOCALES][]> = {
  chromium: [
    ['mouse', 'ar'],
    ['keyboard', 'en'],
    ['phone', 'de'],
  ],
  firefox: [
    ['mouse', 'de'],
    ['keyboard', 'en'],
    ['phone', 'ar'],
  ],
};

for (const browser of ['chromium', 'firefox'] as const) {
  describe(`a day in ${browser}`, () => {
    const site = useSite({ browser });
    for (const [index, [input, language]] of DAYS[browser].entries()) {
      const name = `${browser}-${input}-${language}`;
      it(name, async () => {
        const account = site.account(index + 1);
        await account.call('Mailbox/set', { create: { new: { name: FOLDER } } });
        await account.deliver(...morningMail(account.address));
        // Firefox cannot pose as a phone, so it gets a narrow window.
        const device = input !== 'phone' ? {} : browser === 'chromium' ? PHONE : { viewport: PHONE.viewport };
        const page = await site.newPage({ ...device, locale: LOCALES[language] });
        const me = new Person(page, input, (await CATALOGUES[language]()).catalogue, device === PHONE);
        const look = async (view: string) => {
          if (input !== 'keyboard') await savePicture(page, `day-${name}-${view}`, false);
          assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${view} fits`);
        };
        const failures: string[] = [];
        for (const [title, step] of Object.entries(STEPS)) {
          try {
            await step({ me, account, url: site.url, look });
          } catch (error) {
            failures.push(`${title}: ${(error as Error).stack ?? ''}`);
            await savePicture(page, `day-${name}-failed-${title.replace(/\W+/g, '-')}`, false);
            await page.goto(site.url);
          }
        }
        assert.equal(failures.length, 0, failures.join('\n\n'));
      });
    }
  });
}
