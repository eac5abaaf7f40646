// Unpacking `winmail.dat`, its RTF, and uuencode.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FILES_MAX, newBudget, TEXT_STEPS_MAX } from '../../src/message/unpack/budget';
import { flatHtml } from '../../src/message/unpack/flat-html';
import { textOfCompressedRtf, textOfRtf } from '../../src/message/unpack/rtf';
import { readTnef, TNEF_DEPTH_MAX, type Tnef } from '../../src/message/unpack/tnef';
import { takeUuencoded } from '../../src/message/unpack/uuencode';
import { PNG, TAG, uint32, uuencode, winmail } from '../support/files';

const FUZZ_ROUNDS = Number(process.env.FUZZ_ROUNDS ?? 3_000);

const filesOf = ({ files }: { files: { name: string; bytes: Uint8Array }[] } = { files: [] }) =>
  files.map(({ name, bytes }) => `${name}=${Buffer.from(bytes).toString()}`);
const embedded = (message: Buffer) => ({ properties: { [TAG.object]: Buffer.concat([Buffer.alloc(16), message]) } });
const rtf = (source: string) => textOfRtf(Buffer.from(source, 'latin1'));

/** In the compressed format, with literals only. */
function compressed(source: string): Buffer {
  const runs = Buffer.from(source.replace(/[^]{1,8}/g, '\0$&'), 'latin1');
  return Buffer.concat([uint32(runs.length + 12, source.length), Buffer.from('LZFu'), uint32(0), runs]);
}

const SAMPLE = winmail({
  codePage: 1251,
  properties: { [TAG.rtf]: compressed("{\\rtf1\\ansicpg1251{\\fonttbl{\\f0 Arial;}}\\'c4\\'e0\\par No}") },
  files: [
    {
      shortName: Buffer.from('REPORT~1.TXT\0'),
      content: Buffer.from('one'),
      properties: { [TAG.longName]: 'Größe 日本.txt' },
    },
    { shortName: Buffer.of(0xc4, 0xe0, 0), content: Buffer.from('two') },
    embedded(winmail({ properties: { [TAG.subject]: 'Inner', [TAG.body]: 'Hello' } })),
  ],
});

test('winmail.dat gives its files under their long names, its text, and its messages', () => {
  const tnef = readTnef(Buffer.concat([SAMPLE, Buffer.from('\r\n')]));
  assert.deepEqual(filesOf(tnef), ['Größe 日本.txt=one', 'Да=two']);
  assert.deepEqual([tnef?.body(), tnef?.isComplete], [{ text: 'Да\nNo' }, true]);
  assert.deepEqual([tnef?.messages[0]?.subject, tnef?.messages[0]?.body()], ['Inner', { text: 'Hello' }]);
  assert.deepEqual(readTnef(winmail({ properties: { [TAG.html]: Buffer.from('<p>Hi') } }))?.body(), { html: '<p>Hi' });
  assert.equal(readTnef(PNG), undefined);
});

test('a winmail.dat that is cut, too large or no mail is incomplete, and gives what it can', () => {
  const cut = readTnef(SAMPLE.subarray(0, SAMPLE.indexOf('two') + 1));
  assert.deepEqual([filesOf(cut), cut?.isComplete], [['Größe 日本.txt=one'], false]);
  assert.equal(readTnef(winmail({ messageClass: 'IPM.TaskRequest' }))?.isComplete, false);
  const many = readTnef(winmail({ files: Array.from({ length: FILES_MAX + 1 }, () => ({ content: PNG })) }));
  assert.deepEqual([many?.files.length, many?.isComplete], [FILES_MAX, false]);
  let nested = winmail({});
  for (let level = 0; level < 50; level++) nested = winmail({ files: [embedded(nested)] });
  const depthOf = (tnef?: Tnef): number => (tnef ? 1 + depthOf(tnef.messages[0]) : -1);
  assert.equal(depthOf(readTnef(nested)), TNEF_DEPTH_MAX);
});

test('RTF gives its visible text, in the code pages of its fonts', () => {
  assert.equal(rtf('{\\rtf1{\\*\\htmltag <p>}{\\pict 0102}a\\tab b\\{\\\\{\\v secret}\r\n c\\par}'), 'a\tb{\\ c');
  assert.equal(rtf("{\\fonttbl{\\f1\\fcharset128 Gothic;}}{\\f1\\'93\\'fa}\\'e9\xe9"), '日éé');
  assert.equal(rtf("\\u8364?\\uc2\\u-10179\\'3f\\'3f\\u-8704??x\\bin2 }}y"), '€😀xy');
});

test('compressed RTF is not read beyond its end', () => {
  const lying = compressed('{\\rtf1 Hi}');
  lying.writeUInt32LE(0x7fff_ffff);
  assert.equal(textOfCompressedRtf(lying), 'Hi');
});

test('uuencoded files leave the text, also without the spaces at the ends of their lines', () => {
  for (const length of [0, 1, 2, 3, 44, 45, 46, 500]) {
    const bytes = Buffer.from(Array.from({ length }, (_, index) => (index % 9 > 3 ? 0 : index * 37)));
    const block = uuencode('a b.bin', bytes);
    for (const form of [block, block.replaceAll('`', ' ').replace(/ *\n/g, '\r\n')]) {
      const { text, files } = takeUuencoded(`Before\n${form}After`);
      assert.deepEqual([text, files], ['Before\nAfter', [{ name: 'a b.bin', bytes: Uint8Array.from(bytes) }]]);
    }
  }
});

test('what only resembles uuencode stays text, and takes linear time', () => {
  const block = uuencode('a', PNG);
  const texts = ['begin 644 units\nof work\nend', block.replace('end', 'AND'), block.replace(/^/gm, '>')];
  for (const text of [...texts, 'begin 644 a\nM\n'.repeat(100_000)])
    assert.deepEqual(takeUuencoded(text), { text: text.trimEnd(), files: [] });
});

test('the parts of a message share one budget of files and decoded bytes', () => {
  const [budget, block] = [{ ...newBudget(), files: 4, decodedBytes: 100 }, 'begin 644 a\n_\nend'];
  const { text, files } = takeUuencoded(`${block}\n${block}`, budget);
  assert.deepEqual([text, files], [block, [{ name: 'a', bytes: new Uint8Array(63) }]]);
  assert.equal(readTnef(SAMPLE, budget)?.isComplete, true);
  assert.deepEqual(
    [readTnef(SAMPLE, budget)?.isComplete, takeUuencoded(uuencode('a', Buffer.of(1)), budget).files],
    [false, []],
  );
});

test('RTF ends with the budget, of which a picture takes little', () => {
  const budget = { ...newBudget(), textSteps: 1_000 };
  assert.equal(textOfRtf(Buffer.from(`{\\pict ${'01'.repeat(100_000)}}after`), budget), 'after');
  assert.ok(budget.textSteps > 900);
  assert.ok(textOfRtf(Buffer.from(`\\ansicpg7 ${'a\\~'.repeat(1_000)}`), budget).length < 100);
  assert.equal(textOfCompressedRtf(compressed('{\\rtf1 Hi}'), budget), '');
});

test('the HTML in winmail.dat reaches the browser flat, without attributes, and within the budget', () => {
  const flat = (html: string) => flatHtml(html, newBudget()).replaceAll('</a><p style="margin:0">', '|');
  const head = '<!DOCTYPE html><style>p>b{}</style><!-- <p> --><SCRIPT>a<b</script>';
  assert.equal(flat(`${head}<b a=">" b c>1 < 2<o:p></o:p><BR/>&amp;<ul><li>x</ul>`), '" b c>1 &lt; 2<br>&amp;||- x|');
  assert.equal(flat("<a id=x href='https://a.org/\"x'>a<p onclick=f()>"), '<a href="https://a.org/">a</a><p>');
  for (const piece of ['<div>', '<b x=1>', '<!--', '<style', '<a href', 'text']) {
    const html = flatHtml(piece.repeat(600_000), newBudget());
    assert.ok(html.length <= TEXT_STEPS_MAX && html.split('<p').length <= 20_000 && !html.includes('<b'), piece);
  }
});

test('no changed input makes a reader fail, or gives more than is proportional to it', () => {
  let seed = Number(process.env.FUZZ_SEED ?? 1);
  const below = (bound: number) => (seed = (seed * 48_271) % 0x7fff_ffff) % bound;
  const mutated = (original: Buffer) => {
    const bytes = Buffer.from(original);
    for (let changes = 1 + below(4); changes > 0; changes--) {
      const at = below(bytes.length - 4);
      if (below(2) === 0) bytes[at] = below(256);
      else bytes.writeUInt32LE([0, 1, 0x7fff_ffff, 0xffff_ffff, below(bytes.length)][below(5)] ?? 0, at);
    }
    return below(4) === 0 ? bytes.subarray(0, below(bytes.length)) : bytes;
  };
  const sizeOf = (tnef: Tnef): number =>
    [...tnef.files.map(({ bytes }) => bytes.length), ...tnef.messages.map(sizeOf)].reduce(
      (sum, size) => sum + size,
      Object.values(tnef.body()).join('').length,
    );
  const block = Buffer.from(uuencode('a', PNG));
  for (let round = 0; round < FUZZ_ROUNDS; round++) {
    const tnef = readTnef(mutated(SAMPLE));
    assert.ok(!tnef || sizeOf(tnef) <= 9 * SAMPLE.length, `round ${round}`);
    const { files } = takeUuencoded(mutated(block).toString('latin1'));
    assert.ok(
      files.every(({ bytes }) => bytes.length <= 32 * block.length),
      `round ${round}`,
    );
  }
});
