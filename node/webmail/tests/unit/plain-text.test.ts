// Plain text: links, quotes, signatures and flowed paragraphs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { linkSpans } from '../../src/message/links';
import { LINKS_MAX, plainBlocks, RUNS_MAX, type Block } from '../../src/message/plain-blocks';

const hrefs = (text: string) => linkSpans(text, 99).flatMap((span) => (typeof span === 'string' ? [] : [span.href]));

/** Quotes in brackets, with `…` if folded, and a signature after `~`. */
function outline(blocks: Block[]): string {
  const one = (block: Block) =>
    block.kind === 'quote'
      ? `${block.isTrailing ? '…' : ''}[${outline(block.blocks)}]`
      : (block.kind === 'signature' ? '~' : '') +
        block.spans.map((span) => (typeof span === 'string' ? span : span.text)).join('');
  return blocks.map(one).join('|');
}
const read = (text: string, type = 'text/plain') => outline(plainBlocks(text, type));

test('links end before punctuation, and keep their own brackets', () => {
  assert.deepEqual(hrefs('(see https://a.org/x_(y)), <http://b.org/?q=1>. www.c.org! Ask d.e+f@g.org.'), [
    'https://a.org/x_(y)',
    'http://b.org/?q=1',
    'https://www.c.org/',
    'mailto:d.e+f@g.org',
  ]);
  assert.deepEqual(hrefs('javascript:alert(1) data:text/html,x http://. mailto: www.. a@b'), []);
  assert.deepEqual(hrefs('https://a.org/\u202egro.knab'), ['https://a.org/']);
});

test('quotes nest, and only a long one at the end is folded', () => {
  assert.equal(read('Hi\n\n> a\n> > b\n>> c\n>\n> d\n\nYes'), 'Hi|[a|[b\nc]|d]|Yes');
  const long = '> q\n'.repeat(5);
  assert.equal(read(`Hi\n${long}\n-- \nAnn`), 'Hi|…[q\nq\nq\nq\nq]|~-- \nAnn');
  for (const text of [long, `${long}Answer`, 'Hi\n> short']) assert.doesNotMatch(read(text), /…/);
});

test('a signature is short, and not quoted', () => {
  assert.doesNotMatch(read('Hi\n> -- \n> Bob'), /~/);
  assert.doesNotMatch(read(`Hi\n-- \n${'more\n'.repeat(30)}`), /~/);
});

test('flowed lines are joined within their quote level', () => {
  const text = 'one \ntwo\n > stuffed \n> three \n> four \n-- \nAnn';
  assert.equal(read(text, 'text/plain; Format="flowed"'), 'one two\n> stuffed|[three four]|~-- \nAnn');
  assert.equal(read('ab \ncd', 'text/plain; format=flowed; delsp=yes'), 'abcd');
  assert.equal(read('one \ntwo'), 'one \ntwo');
});

test('hostile text gives a bounded tree, and loses nothing', () => {
  // With quadratic time, this test would take minutes.
  for (const unit of ['>', '> ', 'a', 'a@', 'a.', ' ', '\n', 'a \n', ')', 'www.', 'a\n>b\n', 'a@b.c ']) {
    for (const type of ['text/plain', 'text/plain; format=flowed']) {
      const blocks = plainBlocks(`http://a.org/${unit}\n${unit.repeat(50_000)}end`, type);
      const links = JSON.stringify(blocks).split('"href"').length - 1;
      assert.ok(blocks.length <= RUNS_MAX + 1 && links <= LINKS_MAX, unit);
      assert.match(outline(blocks).slice(-20), /end\]*$/);
    }
  }
  assert.deepEqual(hrefs(`http://a.org/${')'.repeat(500_000)}`), ['http://a.org/']);
});
