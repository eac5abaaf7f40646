// The editor: what office programs paste, moving in and out of tables, colors and fonts, and a logo in the signature.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Locator, Page } from 'playwright-core';
import type { GetResponse } from '../../src/jmap/types';
import { transfer } from '../support/clipboard';
import { button, field, onlyOne, saved, setUndoSeconds, stored, write } from '../support/composer';
import { inspect, PHONE, row, savePicture, useSite } from '../support/site';

const EXCEL = `<html xmlns:x="urn:schemas-microsoft-com:office:excel"><head><style><!--table {mso-displayed-decimal-separator:"\\.";}
td {padding-top:1px; padding-right:1px; padding-left:1px; color:black; font-size:11.0pt; border:none; white-space:nowrap;}
.xl65 {border:.5pt solid windowtext; background:yellow; font-weight:700;}
--></style></head><body link="#0563C1"><table border=0 cellpadding=0 cellspacing=0 width=128 style='border-collapse:collapse;width:96pt'>
<!--StartFragment--><col width=64 span=2 style='width:48pt'>
 <tr height=20><td class=xl65>Count</td><td class=xl65>State</td></tr>
 <tr height=20><td align=right>12</td><td>late</td></tr>
<!--EndFragment--></table></body></html>`;

const wordItem = (level: number, marker: string, words: string, list = 0) =>
  `<p class=MsoListParagraph style='text-indent:-18.0pt;mso-list:l${list} level${level} lfo1'><![if !supportLists]><span
  style='font-family:Wingdings'><span style='mso-list:Ignore'>${marker}<span style='font:7.0pt "Times New Roman"'>&nbsp;
  </span></span></span><![endif]>${words}<o:p></o:p></p>\n`;
const WORD = `<html><head><style><!-- p.MsoNormal {margin:0cm} p.MsoListParagraph {margin-left:36.0pt; font-family:Calibri}
@list l0:level1 {mso-level-text:\\F0B7;} --></style></head><body><p class=MsoNormal>Plan<o:p></o:p></p>
${wordItem(1, '·', 'Lenses')}${wordItem(2, 'o', 'Grind')}${wordItem(3, '§', 'Twice')}${wordItem(1, '·', 'Mirrors')}
${wordItem(1, '3.', 'Third', 1)}<p class=MsoNormal><img src="file:///C:/Temp/clip_image001.png">End</p></body></html>`;

const docsItem = (words: string) =>
  `<li style="list-style-type:disc;white-space:pre"><p style="margin-top:0pt;margin-bottom:0pt"><span style="font-weight:400;white-space:pre-wrap">${words}</span></p></li>`;
const GOOGLE_DOCS = `<meta charset="utf-8"><b style="font-weight:normal" id="docs-internal-guid-1"><ul>${docsItem('Outer')}<ul>${docsItem('Inner')}</ul></ul></b>`;

const LIBREOFFICE = `<!DOCTYPE html><html><head><title>SECRET</title><style>body,div,table,tr,td,p { font-family:"Liberation Sans" }
comment { display:none }</style></head><body><table cellspacing="0" border="0"><colgroup span="2" width="85"></colgroup>
<tr><td style="border-bottom: 1px solid #000000" bgcolor="#FF0000"><font color="#FFFFFF">Red</font></td><td align="left"><br></td></tr></table></body></html>`;

async function paste(editor: Locator, html: string, words: string): Promise<void> {
  await transfer(editor, 'paste', { 'text/html': html, 'text/plain': words });
  await editor.getByText(words).waitFor();
}

async function press(page: Page, ...keys: string[]): Promise<void> {
  for (const key of keys) await page.keyboard.press(key);
}

/** The text of each block of the document, with `|` between cells and `/` between rows. */
function outline(editor: Locator): Promise<string[]> {
  return editor.evaluate((root) =>
    [...root.children].map((block) =>
      block instanceof HTMLTableElement
        ? [...block.rows].map(({ cells }) => [...cells].map((cell) => cell.textContent).join('|')).join('/')
        : block.textContent,
    ),
  );
}

const styleOf = (element: Locator, name: string) =>
  element.evaluate((it, property) => getComputedStyle(it).getPropertyValue(property), name);

describe('the editor', () => {
  const site = useSite();
  const start = async (user: number, subject: string, options = {}) => {
    const page = await site.signIn(user, options);
    await setUndoSeconds(page, 0);
    await write(page, 'user5@demo.test', subject, '');
    return [page, field(page, 'Message')] as const;
  };

  it('pastes tables and lists from office programs', async () => {
    const [page, editor] = await start(1, 'Office');
    await paste(editor, EXCEL, 'late');
    await paste(editor, WORD, 'Mirrors');
    await page.getByText('Pictures could not be pasted').waitFor();
    await press(page, 'Enter');
    await paste(editor, LIBREOFFICE, 'Red');
    await paste(editor, GOOGLE_DOCS, 'Inner');
    const heading = editor.getByRole('cell', { name: 'Count' });
    assert.deepEqual(
      await Promise.all(['background-color', 'border-top-style', 'font-weight'].map((name) => styleOf(heading, name))),
      ['rgb(255, 255, 0)', 'solid', '700'],
    );
    assert.equal(await styleOf(editor.getByRole('cell', { name: '12' }), 'padding-right'), '4px');
    assert.equal(await styleOf(editor.getByText('Red'), 'color'), 'rgb(255, 255, 255)');
    assert.equal(await styleOf(editor.getByText('Outer'), 'font-weight'), '400');
    await savePicture(page, 'editor-office', false);
    await button(page, 'Send').click();
    const { text, html } = await onlyOne(site.account(5), 'Inbox', 'Office');
    const lists = '- Lenses\n  - Grind\n    - Twice\n- Mirrors\n3. Third';
    assert.equal(text, `Count\tState\n12\tlate\nPlan\n${lists}\nEnd\nRed\n- Outer\n  - Inner`);
    assert.doesNotMatch(html ?? '', /file:|class=|mso-|Wingdings/);
  });

  it('leaves a table in every way, and keeps its cells', async () => {
    const [page, editor] = await start(2, 'Table');
    const table = 'Count|State/12|late';
    const cell = (name: string) => editor.getByRole('cell', { name });
    await paste(editor, EXCEL, 'late');
    assert.deepEqual(await outline(editor), [table, '']);
    const clickBeside = async (isAbove: boolean) => {
      const height = (await editor.boundingBox())?.height ?? 0;
      await editor.click({ position: { x: 200, y: isAbove ? 3 : height - 3 } });
    };
    const ways: [way: () => Promise<void>, from: string, outline: string[]][] = [
      [() => press(page, 'ArrowDown', 'ArrowDown'), 'late', [table, 'x']],
      [() => press(page, 'End', 'ArrowRight'), 'late', [table, 'x']],
      [() => press(page, 'End', 'Enter', 'Enter'), 'late', [table, 'x']],
      [() => press(page, 'Control+End'), 'Count', [table, 'x']],
      [() => clickBeside(false), 'Count', [table, 'x']],
      [() => press(page, 'ArrowUp', 'ArrowUp'), 'Count', ['x', table]],
      [() => clickBeside(true), 'late', ['x', table]],
    ];
    for (const [way, from, wanted] of ways) {
      await editor.evaluate((root) => root.querySelector(':scope > div')?.remove());
      await cell(from).click();
      await way();
      await page.keyboard.type('x');
      assert.deepEqual(await outline(editor), wanted, String(way));
    }

    await cell('Count').click();
    await press(page, 'Tab', '!', 'Tab', '3', 'Shift+Tab', '?', 'Delete', 'Home', 'Backspace');
    assert.deepEqual(await outline(editor), ['x', 'Count|State!?/123|late']);
    await press(page, 'End');
    await transfer(editor, 'paste', { 'text/plain': 'a\nb' });
    await cell('State!?a b').waitFor();
    await button(page, 'Bulleted list').click();
    assert.equal(await editor.locator('td li').textContent(), 'b');
    assert.deepEqual(await outline(editor), ['x', 'Count|State!?ab/123|late']);
    await press(page, 'Control+z');
    assert.equal(await editor.locator('li').count(), 0);
    assert.deepEqual(await outline(editor), ['x', 'Count|State!?ab/123|late']);
    await cell('late').click();
    await press(page, 'Tab');
    assert.ok(await editor.evaluate((root) => !root.contains(document.activeElement)));
    await cell('late').click();
    await press(page, 'Control+End', 'Control+a', 'Backspace');
    await page.keyboard.type('Gone\nnow');
    assert.deepEqual(await outline(editor), ['Gone', 'now']);
  });

  it('sets color, highlight, size and font on a phone, and changes them in a reopened draft', async () => {
    const [page, editor] = await start(3, 'Colors', PHONE);
    const choose = async (menu: string, name: string, group?: string) => {
      await button(page, menu).click();
      const scope = group ? page.getByRole('group', { name: group }) : page;
      await scope.getByRole('menuitemradio', { name, exact: true }).click();
    };
    const boxes = await Promise.all(
      (await page.getByRole('toolbar', { name: 'Formatting' }).getByRole('button').all()).map((it) => it.boundingBox()),
    );
    assert.ok(
      boxes.length > 10 &&
        boxes.every((box) => box && box.y === boxes[0]?.y && box.width >= 24 && box.x + box.width <= 390),
    );
    await choose('Colours', 'Red', 'Text colour');
    await page.keyboard.type('Urgent');
    await press(page, 'Shift+Home');
    await choose('Size and font', 'Large');
    await choose('Size and font', 'Serif');
    await button(page, 'Colours').click();
    await page.getByRole('menuitemradio', { name: 'Red', checked: true }).waitFor();
    await inspect(page, 'editor-colors-phone');
    await press(page, 'ArrowDown', 'ArrowRight', 'ArrowRight', 'ArrowRight', 'ArrowRight', 'Enter');
    await editor.locator('[style*="background-color"]').waitFor();
    await saved(page);
    await press(page, 'Escape');
    await page.getByText('Saved in Drafts').waitFor();
    const { html } = await onlyOne(site.account(3), 'Drafts', 'Colors');
    for (const css of ['color:#c5221f', 'font-size:18px', 'font-family:Georgia', 'background-color:#fef08a']) {
      assert.ok(html?.includes(`"${css}`), `${css} in ${html ?? ''}`);
    }

    await page.setViewportSize({ width: 1360, height: 850 });
    await page.goto(`${site.url}/mail/${(await site.account(3).folder('Drafts'))?.id ?? ''}`);
    await row(page, 'Colors').click();
    await editor.getByText('Urgent').click();
    await press(page, 'Control+a');
    await choose('Colours', 'Automatic');
    await choose('Size and font', 'Normal');
    await button(page, 'Size and font').click();
    await page.getByRole('menuitemradio', { name: 'Normal', checked: true }).waitFor();
    await inspect(page, 'editor-fonts');
    await press(page, 'Escape');
    await button(page, 'Send').click();
    const sent = await onlyOne(site.account(5), 'Inbox', 'Colors');
    assert.match(sent.html ?? '', /Georgia.*#fef08a/);
    assert.doesNotMatch(sent.html ?? '', /#c5221f|18px/);
  });

  it('scales a logo for the signature, and sends it as a part', async () => {
    const [page, account] = [await site.signIn(4), site.account(4)];
    await setUndoSeconds(page, 0);
    await page.goto(`${site.url}/settings/identities`);
    const signature = page.getByRole('textbox', { name: 'Signature' });
    await signature.pressSequentially('Dana\n');
    const photo = await page.evaluate(() => {
      const canvas = Object.assign(document.createElement('canvas'), { width: 1200, height: 400 });
      const pixels = new ImageData(1200, 400);
      pixels.data.forEach((_, index) => (pixels.data[index] = index % 4 === 3 ? 255 : (index * index) % 251));
      canvas.getContext('2d')?.putImageData(pixels, 0, 0);
      return canvas.toDataURL();
    });
    const [chooser] = await Promise.all([
      page.waitForEvent('filechooser'),
      page.getByRole('button', { name: 'Insert a picture' }).click(),
    ]);
    await chooser.setFiles({
      name: 'logo.png',
      mimeType: 'image/png',
      buffer: Buffer.from(photo.replace(/.*,/, ''), 'base64'),
    });
    await signature.locator('img[width="300"]').waitFor();
    await transfer(signature, 'paste', {}, 'dot.png');
    await transfer(signature, 'drop', {}, 'dot.png');
    await signature.locator('img').nth(2).waitFor();
    // Within HTML it keeps its pixels until the signature is saved.
    await transfer(signature, 'paste', { 'text/html': `<img width="90" src="${photo}">` });
    await signature.locator('img').nth(3).waitFor();
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByText('Saved', { exact: true }).waitFor();
    await inspect(page, 'editor-signature');
    const { list } = await account.call<GetResponse<{ htmlSignature: string }>>('Identity/get', { ids: null });
    assert.equal(list[0]?.htmlSignature.match(/src="data:image/g)?.length, 4);

    await page.goto(site.url);
    await write(page, 'user5@demo.test', 'Logo', 'Hello');
    await button(page, 'Send').click();
    const { html = '', text, attachments } = await onlyOne(site.account(5), 'Inbox', 'Logo');
    assert.equal(text, 'Hello\n\n-- \nDana');
    assert.doesNotMatch(html, /data:/);
    // The two dots are one part.
    assert.deepEqual(
      attachments.map(({ cid }) => html.includes(`src="cid:${cid ?? ''}"`)),
      [true, true, true],
    );
    assert.deepEqual(await stored(account, 'Drafts', 'Logo'), []);
  });
});
