// The conversions between plain text and HTML.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { quoted, textToHtml, treeToText, type TreeNode } from '../../src/compose/plain-text';
import { unflowed } from '../../src/text/flowed';

/** `tag` may have one attribute, as in `A href=…`. */
function node(tag: string, ...children: (TreeNode | string)[]): TreeNode {
  const [, nodeName = '', name, value = null] = /^(\w+)(?: (\w+)=(.*))?$/.exec(tag) ?? [];
  const childNodes = children.map((child) =>
    typeof child === 'string' ? { nodeName: '#text', nodeValue: child, childNodes: [] } : child,
  );
  return { nodeName, nodeValue: null, childNodes, getAttribute: (wanted) => (wanted === name ? value : null) };
}

const linesOf = (...children: (TreeNode | string)[]) => treeToText(node('BODY', ...children)).split('\n');

test("the editor's lines stay lines, and the signature keeps its separator", () => {
  const lines = [node('DIV', 'One ', node('B', ' two'), node('BR')), node('DIV', node('BR')), node('DIV', '--\u00a0')];
  assert.deepEqual(linesOf(...lines, '\n ', node('DIV', 'Ann\u00a0')), ['One two', '', '-- ', 'Ann']);
});

test('quotations, lists and tables keep their structure', () => {
  const quote = node('BLOCKQUOTE', node('P', 'a'), node('BLOCKQUOTE', 'b'));
  assert.deepEqual(linesOf(quote), ['> a', '>', '>> b']);
  const list = node('OL', node('LI', 'a', node('BR'), 'b'), node('UL', node('LI', 'c')), '\n', node('LI', 'd'));
  assert.deepEqual(linesOf(list), ['1. a', '   b', '  - c', '2. d']);
  assert.deepEqual(linesOf(node('TABLE', node('TR', node('TD', 'a'), node('TD', 'b')), node('TR', 'c'))), [
    'a\tb',
    'c',
  ]);
  assert.deepEqual(linesOf(node('PRE', ' a\n  b')), [' a', '  b']);
});

test('a paragraph without a margin below it is followed by no empty line', () => {
  for (const style of [
    'margin:0',
    'margin:0 4px',
    'margin:9px 0 0',
    'margin:1px 2px 0 3px',
    'color:red;margin-bottom:0',
  ]) {
    assert.deepEqual(linesOf(node(`P style=${style}`, 'a'), 'b'), ['a', 'b'], style);
  }
  assert.deepEqual(linesOf(node('P style=margin:0 0 8px', 'a'), node('P', 'b'), 'c'), ['a', '', 'b', '', 'c']);
});

test('cells of one line stay in their columns, and the cells of a layout follow each other', () => {
  const cell = (...lines: string[]) => node('TD', ...lines.map((line) => node('P', line)));
  const row = (...cells: TreeNode[]) => node('TR', '\n', ...cells);
  assert.deepEqual(linesOf(row(cell('a'), cell(), cell('b')), row(cell(), cell('c'))), ['a\t\tb', 'c']);
  assert.deepEqual(linesOf(row(cell('a', 'b'), cell('c'))), ['a', '', 'b', 'c']);
  assert.deepEqual(linesOf('a', node('SPAN style=display:block', 'b'), 'c', node('DIV style=display:inline', 'd')), [
    'a',
    'b',
    'cd',
  ]);
});

test('a link shows its target once, and an image its description', () => {
  const links = [node('A href=https://x.org/', 'x.org'), ' ', node('A href=https://x.org/p', 'here')];
  assert.deepEqual(linesOf(...links, node('IMG alt=plan'), node('IMG')), ['x.org here <https://x.org/p>[plan]']);
});

test('text stays text in HTML, and its quotations become elements', () => {
  assert.equal(
    textToHtml('<b>&  \n> a\n>> b\n').replaceAll(' dir="auto"', ''),
    '<div>&#60;b&#62;&#38;&nbsp;&nbsp;</div><blockquote><div>a</div><blockquote><div>b</div></blockquote></blockquote><div><br></div>',
  );
  assert.equal(quoted('a\n\n> b'), '> a\n>\n>> b');
});

test('flowed text is quoted by paragraphs, and other text by its lines', () => {
  const text = 'one \ntwo\n\n> three \n> four\n>\n >five\n-- \nAnn';
  assert.equal(
    quoted(unflowed(text, 'text/plain; format=flowed')),
    '> one two\n>\n>> three four\n>>\n>  >five\n> -- \n> Ann',
  );
  assert.equal(unflowed('ab \ncd', 'text/plain; format=flowed; delsp=yes'), 'abcd');
  assert.equal(unflowed(text, 'text/plain'), text);
});
