// The two walls around HTML mail: the node's sanitiser, and the frame. Each must hold alone.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import { SANDBOX } from '../../src/message/frame';
import { attachment, pdf, withParts } from '../support/files';
import { HOSTILE_HTML } from '../support/hostile-html';
import { message } from '../support/mail';
import { cachedContent, keepMailOffline, OFFLINE_BANNER, setReachable } from '../support/offline';
import { inspect, row, useSite } from '../support/site';
import { waitUntil } from '../support/wait';
import { changeJmap, Leaks, ordinaryPage, sanitizedBodies, SCRIPT_MARK, showUnprotected } from '../support/walls';

const html = (Subject: string, body: string) => message({ Subject, 'Content-Type': 'text/html' }, body);
const frameOf = (page: Page) => page.frameLocator('.message iframe');
const choose = async (page: Page, item: string) => {
  await page.getByRole('button', { name: 'Actions for this message' }).first().click();
  await page.getByRole('menuitem', { name: item }).click();
};

describe('the walls around HTML mail', () => {
  const site = useSite();
  const names = Object.keys(HOSTILE_HTML);
  const bodies = names.map((name) => `<p>Text of ${name}</p>${HOSTILE_HTML[name] ?? ''}`);
  let delivery: Promise<void> | undefined;
  const deliver = () =>
    (delivery ??= site.account(1).deliver(...names.map((name, index) => html(`[${name}]`, bodies[index] ?? ''))));

  /** Opens and prints each message, and clicks its hostile links. */
  async function readAll(page: Page): Promise<void> {
    // The list renders only the rows in view, and mail of the same second is in any order.
    await page.setViewportSize({ width: 1100, height: 200 + names.length * 80 });
    for (const name of [...names].reverse()) {
      await row(page, `[${name}]`).click();
      await frameOf(page).getByText(`Text of ${name}`).waitFor();
      for (const link of await frameOf(page)
        .getByText(/^Click/)
        .all())
        await link.click();
      await page.keyboard.press('Control+p');
      await page.frameLocator('.message-print').getByText(`Text of ${name}`).waitFor({ state: 'attached' });
      for (const frame of await page.locator('iframe').all()) {
        assert.doesNotMatch((await frame.getAttribute('sandbox')) ?? 'allow-scripts', /scripts|forms|top-navigation/);
      }
    }
    assert.equal(page.context().pages().length, 1);
  }

  it('the frame holds without the sanitiser', async (test) => {
    await deliver();
    const page = await ordinaryPage(test, site, 1);
    await changeJmap(page, { skipsSanitizer: true });
    const leaks = new Leaks(site, page);
    await readAll(page);
    assert.equal(await frameOf(page).locator('script').count(), 4, 'the sanitiser was off');
    assert.deepEqual(await leaks.collect(), []);
  });

  it('the sanitiser holds without the frame', async (test) => {
    await deliver();
    const [account, page] = [site.account(1), await ordinaryPage(test, site)];
    const ids = (await account.emailsIn<{ id: string }>('Inbox', ['id'])).map(({ id }) => id);
    const values = (await sanitizedBodies(account, ids)).flatMap(({ bodyValues }) => Object.values(bodyValues));
    assert.equal(values.filter(({ value }) => value.includes('Text of')).length, names.length);
    // What the sanitiser refuses comes as plain text.
    const htmls = values.flatMap(({ isHtml, value }) => (isHtml ? [value] : []));
    assert.equal(htmls.length, names.length - 1, 'only the mutated markup is refused');
    const leaks = new Leaks(site, page);
    await showUnprotected(page, leaks, htmls);
    await showUnprotected(page, leaks, [htmls.find((value) => value.includes('Text of links')) ?? '']);
    for (const link of await page.getByText(/^Click/).all()) await link.click();
    assert.deepEqual(await leaks.collect(), []);
  });

  it('without both, these tests notice scripts, requests and connections', async (test) => {
    const page = await ordinaryPage(test, site);
    const leaks = new Leaks(site, page);
    const withoutRefresh = bodies.filter((body) => !body.includes('http-equiv'));
    await showUnprotected(page, leaks, withoutRefresh);
    const found = await leaks.collect();
    const hosts = [
      'image',
      'srcset',
      'background',
      'import',
      'font',
      'stylesheet',
      'video',
      'iframe',
      'object',
      'base',
    ];
    const expected = [
      ...['script', 'onerror', 'svg', 'srcdoc'].map((name) => `${SCRIPT_MARK} ${name}`),
      ...[...hosts, 'preconnect'].map((name) => `connection ${name}.hostile.test`),
      'request https://image.hostile.test/x',
      'request /logo',
    ];
    assert.deepEqual(
      expected.filter((leak) => !found.includes(leak)),
      [],
    );
  });

  it('remote images load after the click, and nothing else does', async () => {
    const images = `<img src="https://image.remote.test/a.png" alt="A comet" width="200" height="100">
      <p style="background: url(https://style.remote.test/b.png)">Text</p>`;
    await site.account(2).deliver(html('Pictures', images + (HOSTILE_HTML.handlers ?? '')));
    const page = await site.signIn(2);
    const leaks = new Leaks(site, page);
    await row(page, 'Pictures').click();
    const box = await frameOf(page).getByAltText('A comet').boundingBox();
    assert.deepEqual([box?.width, box?.height], [200, 100]);
    assert.deepEqual(await leaks.collect(), []);

    await page.getByRole('button', { name: 'Show images' }).click();
    for (const host of ['image.remote.test', 'style.remote.test']) {
      await waitUntil(`${host} is asked`, () => site.foreignConnections.some((bytes) => bytes.includes(host)));
    }
    const others = (await leaks.collect()).filter((leak) => !/remote\.test|\/remote-frame$/.test(leak));
    assert.deepEqual(others, []);
  });

  it('the frame for remote images runs no script without the sanitiser either', async (test) => {
    const attempts = ['scripts', 'handlers', 'hints', 'frames', 'media', 'refresh'].map((name) => HOSTILE_HTML[name]);
    await site
      .account(3)
      .deliver(html('Pictures', `<img src="remote:https://image.remote.test/">${attempts.join('')}`));
    const page = await ordinaryPage(test, site, 3);
    await changeJmap(page, { skipsSanitizer: true });
    const leaks = new Leaks(site, page);
    await row(page, 'Pictures').click();
    await page.getByRole('button', { name: 'Show images' }).click();
    await waitUntil('the image is asked for', () => site.foreignConnections.some((bytes) => bytes.includes('remote')));
    // A video's poster is an image.
    const others = (await leaks.collect()).filter((leak) => !/remote\.test|poster\.|\/remote-frame$/.test(leak));
    assert.deepEqual(others, []);
  });

  it('the viewer runs nothing of PDF, SVG and HTML, and requests nothing', async (test) => {
    const [script, url] = [`console.log('${SCRIPT_MARK}')`, 'https://file.hostile.test/'];
    const actions = [
      `/S /JavaScript /JS (${script})`,
      '/S /Launch /F (calc.exe)',
      `/S /URI /URI (javascript:${script})`,
      `/S /SubmitForm /F << /FS /URL /F (${url}) >>`,
      `/S /URI /URI (${url})`,
    ].map((action) => `<< ${action} >>`);
    const links = actions.map((action) => `<< /Subtype /Link /Rect [0 0 99 99] /A ${action} >>`);
    const document = pdf(['Harmless'], {
      catalog: `/OpenAction << /S /Named /N /Print /Next [${actions.join(' ')}] >> /Names << /JavaScript << /Names [(a) ${actions[0] ?? ''}] >> >>`,
      firstPage: `/AA << /O ${actions[0] ?? ''} >> /Annots [${links.join(' ')}]`,
      objects: [`<< /Subtype /Form /BBox [0 0 9 9] /F << /FS /URL /F (${url}) >> /Length 0 >>\nstream\n\nendstream`],
    });
    const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="99" height="99" onload="${script}"><script>${script}</script>
      <style>@import "${url}";</style><image href="${url}" width="9" height="9"/></svg>`;
    await site
      .account(5)
      .deliver(
        withParts({ Subject: 'Files' }, [
          attachment('a.pdf', 'application/pdf', document),
          attachment('b.svg', 'image/svg+xml', svg),
          attachment('c.html', 'text/html', bodies.join('')),
        ]),
      );
    const page = await ordinaryPage(test, site, 5);
    const [leaks, viewer] = [new Leaks(site, page), page.getByRole('dialog')];
    await row(page, 'Files').click();
    await page.getByRole('button', { name: /^a\.pdf/ }).click();
    await viewer.getByText('Harmless').waitFor();
    // Only the link to the web is there, and it waits for a click.
    assert.equal(await viewer.locator('.viewer-page > :is(a, button)').getAttribute('href'), url);
    await page.keyboard.press('ArrowRight');
    await viewer.getByAltText('b.svg').waitFor();
    await page.keyboard.press('ArrowRight');
    await viewer.getByText('<script>').waitFor();
    assert.equal(page.context().pages().length, 1);
    assert.deepEqual(await leaks.collect(), []);
  });

  it('the service worker answers only for the page, whose policy and frame hold offline', async (test) => {
    const attempts = ['scripts', 'handlers', 'hints', 'frames', 'media'].map((name) => HOSTILE_HTML[name]);
    await site.account(3).deliver(html('Stored', `<p>Stored text</p>${attempts.join('')}`));
    const page = await ordinaryPage(test, site, 3);
    await changeJmap(page, { skipsSanitizer: true });
    const [leaks, answered] = [new Leaks(site, page), new Set<string>()];
    page.on('response', (response) => {
      if (response.fromServiceWorker()) answered.add(response.url().replace(/(\/assets\/).*/, '$1'));
    });
    await keepMailOffline(page);
    await page.goto(`${site.url}/account`);
    const policy = (await page.goto(site.url))?.headers()['content-security-policy'];
    assert.match(policy ?? '', /^default-src 'none'/);

    test.after(() => setReachable(site, true));
    setReachable(site, false);
    assert.equal((await page.reload())?.headers()['content-security-policy'], policy);
    await page.getByText(OFFLINE_BANNER).waitFor();
    await row(page, 'Stored').click();
    await frameOf(page).getByText('Stored text').waitFor();
    assert.ok((await frameOf(page).locator('script').count()) > 0, 'the sanitiser was off');
    assert.equal(await page.locator('.message iframe').getAttribute('sandbox'), SANDBOX);
    await assert.rejects(page.addScriptTag({ content: `console.log('${SCRIPT_MARK}')` }), /Content Security Policy/);
    assert.deepEqual([...answered].sort(), [`${site.url}/`, `${site.url}/assets/`]);
    for (const { url } of await cachedContent(page)) assert.equal(new URL(url).origin, site.url);
    assert.deepEqual(await leaks.collect(), []);
  });

  it('subjects, names, file names and invitations stay text', async () => {
    const markup = `<img src=//markup.hostile.test/ onerror=console.log('${SCRIPT_MARK}')>`;
    const calendar = ['BEGIN:VCALENDAR', 'BEGIN:VEVENT', `SUMMARY:${markup}`, 'END:VEVENT', 'END:VCALENDAR'];
    const parts = [
      `\n${markup} javascript:alert(1)`,
      `Content-Type: text/html\nContent-Disposition: attachment; filename="<b>x.html"\n\n${markup}`,
      'Content-Type: image/svg+xml; name="\u202efdp.svg"\n\n<svg xmlns="http://www.w3.org/2000/svg"/>',
      `Content-Type: text/calendar\n\n${calendar.join('\n')}`,
    ];
    const fields = {
      Subject: markup,
      From: '"boss@demo.test" <mallory@example.org>',
      To: `"${markup}" <ann@example.org>`,
      'List-Unsubscribe': `<javascript:alert(1)>, <${site.url}/account/action>`,
      'Content-Type': 'multipart/mixed; boundary=b',
    };
    await site.account(4).deliver(message(fields, `--b\n${parts.join('\n--b\n')}\n--b--`));
    const page = await site.signIn(4);
    const [leaks, conversation] = [new Leaks(site, page), page.locator('.conversation')];
    await row(page, markup).click();
    await conversation.getByRole('heading', { name: markup, level: 2 }).waitFor();
    await conversation.getByRole('heading', { name: markup, level: 3 }).waitFor();
    await conversation.getByRole('button', { name: /^to .*<img/ }).click();
    assert.equal((await page.locator('.message-from').innerText()).trim(), 'mallory@example.org');
    assert.deepEqual(await page.locator('.message-file bdi').allTextContents(), [
      'fdp.svg',
      '<b>x.html',
      'Invitation.ics',
    ]);
    assert.equal(await conversation.locator('img, iframe, b, form, a:not([download])').count(), 0);
    await inspect(page, 'walls-text');

    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByLabel('Download <b>x.html').click(),
    ]);
    assert.match(download.suggestedFilename(), /x\.html$/);
    await choose(page, 'Print');
    await page.frameLocator('.message-print').getByRole('heading', { name: markup }).waitFor({ state: 'attached' });
    await choose(page, 'Show source');
    await page.getByRole('dialog').getByText(`Subject: ${markup}`).waitFor();
    assert.deepEqual(await leaks.collect(), []);
  });
});
