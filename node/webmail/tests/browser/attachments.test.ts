// Attachments: the viewer, downloading all, and files that have to be unpacked.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import { attachment, pdf, PNG, TAG, uuencode, winmail, withParts } from '../support/files';
import { message } from '../support/mail';
import { inspect, PHONE, row, useSite } from '../support/site';
import { waitUntil } from '../support/wait';

const button = (within: Page | Locator, name: string | RegExp) => within.getByRole('button', { name, exact: true });
const viewerOf = (page: Page, name: string) => page.getByRole('dialog', { name });
const REPORT = pdf(
  Array.from({ length: 40 }, (_, index) => `Chapter ${index + 1}`),
  { firstPage: '/Annots [<< /Subtype /Link /Rect [72 600 300 640] /Dest [61 0 R /Fit] >>]' },
);

async function saved(page: Page, control: Locator): Promise<[name: string, bytes: Buffer]> {
  const [download] = await Promise.all([page.waitForEvent('download'), control.click()]);
  return [download.suggestedFilename(), readFileSync(await download.path())];
}

/** The files of an archive that is not compressed, by its central directory. */
function unzip(zip: Buffer): Record<string, Buffer> {
  const files: Record<string, Buffer> = {};
  for (let at = zip.readUInt32LE(zip.length - 6); zip.readUInt32LE(at) === 0x02014b50;) {
    const [size, nameBytes, local] = [zip.readUInt32LE(at + 24), zip.readUInt16LE(at + 28), zip.readUInt32LE(at + 42)];
    assert.ok(zip.readUInt16LE(at + 8) & 0x800, 'the name is marked as UTF-8');
    const start = local + 30 + nameBytes;
    files[zip.toString('utf8', at + 46, (at += 46 + nameBytes))] = zip.subarray(start, start + size);
  }
  return files;
}

function hasInk(canvas: Locator): Promise<unknown> {
  return waitUntil('the page is drawn', () =>
    canvas.evaluate((it: HTMLCanvasElement) =>
      it
        .getContext('2d')
        ?.getImageData(0, 0, it.width, it.height / 4)
        .data.includes(0),
    ),
  );
}

describe('attachments', () => {
  const site = useSite();
  let delivery: Promise<void> | undefined;
  const deliver = () =>
    (delivery ??= site
      .account(1)
      .deliver(
        withParts({ Subject: 'Papers: all/some' }, [
          '\nHere they are.',
          attachment('report.pdf', 'application/octet-stream', REPORT),
          attachment(
            'Größe.txt',
            'text/plain',
            Buffer.from(`Größe\n${'A line of a log.\n'.repeat(62_000)}The end.`, 'latin1'),
          ),
          attachment('dot.png', 'image/png', PNG),
          attachment('locked.pdf', 'application/pdf', pdf(['Salary'], { password: 'sesame' })),
          attachment('Report.pdf', 'application/pdf', 'no PDF'),
          attachment('sheet.ods', 'application/vnd.oasis.opendocument.spreadsheet', 'cells'),
        ]),
      ));

  it('shows PDF, text and pictures, by keyboard', async () => {
    await deliver();
    const page = await site.signIn(1);
    await row(page, 'Papers').click();
    await button(page, 'Download all').waitFor();
    await inspect(page, 'attachments');
    await button(page, /^report\.pdf/).press('Enter');
    const viewer = page.getByRole('dialog');
    await hasInk(viewer.locator('canvas').first());
    await viewer.getByText('Chapter 1', { exact: true }).dblclick({ position: { x: 20, y: 10 } });
    assert.match(await page.evaluate(() => String(getSelection())), /^Chapter/);
    assert.ok((await viewer.locator('canvas').count()) < 4);
    await inspect(page, 'viewer-pdf');
    await button(viewer, 'Go to another place in this document').click();
    await viewer.getByText('Page 30 of 40').waitFor();
    await viewer.getByText('Chapter 1', { exact: true }).waitFor({ state: 'detached' });
    const widthOfText = async () => (await viewer.getByText('Chapter 30').boundingBox())?.width ?? 0;
    const width = await widthOfText();
    await page.keyboard.press('+');
    await waitUntil('the text has grown', async () => Math.abs((await widthOfText()) / width - 1.25) < 0.02);
    await viewer.getByText('Page 30 of 40').waitFor();
    assert.deepEqual(await saved(page, viewer.getByRole('link', { name: 'Download' })), ['report.pdf', REPORT]);

    await page.keyboard.press('ArrowRight');
    await viewer.locator('pre').getByText('Größe').waitFor();
    await viewer.getByText('These are the first 1 MB.').waitFor();
    await inspect(page, 'viewer-text');
    await button(viewer, 'Show all').click();
    await page.waitForFunction(() => document.querySelector('.viewer pre')?.textContent.endsWith('The end.'));
    await viewer.getByLabel('Character set').selectOption('windows-1251');
    await page.waitForFunction(() => document.querySelector('.viewer pre')?.textContent.startsWith('GrцЯe'));

    await button(viewer, 'Next file').click();
    await viewer.getByAltText('dot.png').waitFor();
    await page.keyboard.press('Enter');
    await viewer.getByLabel('Password of the file').fill('wrong');
    await page.keyboard.press('Enter');
    await viewer.getByText('That password is wrong.').waitFor();
    await inspect(page, 'viewer-password');
    await viewer.getByLabel('Password of the file').fill('sesame');
    await page.keyboard.press('Enter');
    await viewer.getByText('Salary').waitFor();
    await page.keyboard.press('ArrowRight');
    await viewer.getByText('It is damaged').waitFor();
    await viewer.getByText('5 of 5').waitFor();
    await page.keyboard.press('Escape');
    await viewer.waitFor({ state: 'detached' });
    assert.match(await page.evaluate(() => document.activeElement?.textContent ?? ''), /^report\.pdf/);
    await waitUntil('the workers have ended', () => page.workers().length === 0);

    const [name, zip] = await saved(page, button(page, 'Download all'));
    const files = unzip(zip);
    assert.equal(name, 'Papers_ all some.zip');
    assert.deepEqual(Object.keys(files), [
      'report.pdf',
      'Größe.txt',
      'dot.png',
      'locked.pdf',
      'Report (2).pdf',
      'sheet.ods',
    ]);
    assert.deepEqual(files['report.pdf'], REPORT);
  });

  it('fits a phone, where a swipe changes the file and Back closes it', async () => {
    await deliver();
    const page = await site.signIn(1, { ...PHONE, colorScheme: 'dark' });
    await row(page, 'Papers').click();
    await button(page, /^report\.pdf/).click();
    await hasInk(page.locator('.viewer canvas').first());
    await inspect(page, 'viewer-pdf-phone');
    const input = await page.context().newCDPSession(page);
    for (const [type, x] of [
      ['touchStart', 300],
      ['touchMove', 200],
      ['touchMove', 100],
      ['touchEnd', 0],
    ] as const)
      await input.send('Input.dispatchTouchEvent', { type, touchPoints: x ? [{ x, y: 400 }] : [] });
    await viewerOf(page, 'Größe.txt').locator('pre').waitFor();
    await page.evaluate(() => history.back());
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await page.getByText('Here they are.').last().waitFor();
  });

  it('reads Japanese in a PDF without embedded fonts', async () => {
    await site
      .account(2)
      .deliver(withParts({ Subject: 'Tokyo' }, [attachment('a.pdf', 'application/pdf', pdf(['<65E5672C8A9E>']))]));
    const page = await site.signIn(2);
    await row(page, 'Tokyo').click();
    await button(page, /^a\.pdf/).click();
    await viewerOf(page, 'a.pdf').getByText('日本語').waitFor();
  });

  it('unpacks winmail.dat and uuencode, and keeps what only has that name', async () => {
    const packed = winmail({
      properties: { [TAG.html]: Buffer.from('<p>Dear <b>Bob</b></p><img src="https://image.hostile.test/">') },
      files: [
        { content: pdf(['Offer']), properties: { [TAG.longName]: 'Angebot März.pdf' } },
        { content: PNG, shortName: Buffer.from('DOT.PNG') },
      ],
    });
    const large = Buffer.alloc(300_000, 'large');
    const encoded = `Content-Type: image/png; name=old.png\nContent-Transfer-Encoding: x-uuencode\n\n${uuencode('x', PNG)}`;
    await site
      .account(3)
      .deliver(
        withParts({ Subject: 'Outlook' }, [attachment('winmail.dat', 'application/ms-tnef', packed)]),
        message({ Subject: 'Usenet' }, `Before\n\n${uuencode('large.bin', large)}\n${uuencode('dot.png', PNG)}After`),
        withParts({ Subject: 'Odd' }, [encoded, attachment('winmail.dat', 'application/ms-tnef', PNG)]),
      );
    const page = await site.signIn(3);
    const hasFiles = (...names: string[]) =>
      waitUntil(`the files are ${names.join()}`, async () => {
        return (await page.locator('.message-file bdi').allTextContents()).join() === names.join();
      });
    await row(page, 'Outlook').click();
    await hasFiles('Angebot März.pdf', 'DOT.PNG');
    await page.locator('.message-text').getByText('Dear Bob').waitFor();
    await inspect(page, 'attachments-winmail');
    assert.deepEqual(unzip((await saved(page, button(page, 'Download all')))[1])['DOT.PNG'], PNG);
    await button(page, /^Angebot/).click();
    await page.getByRole('dialog').getByText('Offer').waitFor();
    await page.keyboard.press('ArrowRight');
    await page.getByRole('dialog').getByAltText('DOT.PNG').waitFor();
    await page.keyboard.press('Escape');

    await row(page, 'Usenet').click();
    await hasFiles('large.bin', 'dot.png');
    assert.match(await page.locator('.message-text').innerText(), /^Before\s+After$/);
    assert.equal(await button(page, 'Show all').count(), 0);
    assert.deepEqual(await saved(page, page.getByRole('link', { name: /^large\.bin/ })), ['large.bin', large]);

    await row(page, 'Odd').click();
    await hasFiles('old.png', 'winmail.dat');
    assert.deepEqual(await saved(page, page.getByRole('link', { name: 'Download old.png' })), ['old.png', PNG]);
    assert.ok(!site.foreignConnections.some((bytes) => bytes.includes('hostile')));
  });
});
