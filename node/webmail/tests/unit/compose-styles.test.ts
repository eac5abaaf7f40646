// The styles that may enter the editor, the colors that hide text, and the markers of Word's lists.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { blend, looksSame, parseColor, WHITE } from '../../src/compose/colors';
import { compactCss, isSafeDeclaration } from '../../src/compose/safe-style';
import { listKindOf } from '../../src/compose/word-lists';

const isSafe = (declaration: string) => isSafeDeclaration(...(declaration.split(/: (.*)/, 2) as [string, string]));

test('what gives a message its look is kept', () => {
  const ordinary = [
    'background-image: linear-gradient(rgb(1, 2, 3), rgba(0, 0, 0, 0.5))',
    'border-top-left-radius: 9999px',
    'display: inline-block',
    'font-family: "Segoe UI 400", sans-serif',
    'font-size: 0px',
    'font-weight: 900',
    'line-height: 150%',
    'margin-left: auto',
    'margin-left: 1.5in',
    'width: 100%',
  ];
  assert.deepEqual(ordinary.filter(isSafe), ordinary);
});

test('nothing can load, move, hide or cover', () => {
  const harmful = [
    'background-image: url("https://example.org/")',
    'background-image: image-set("a.png" 1x)',
    'border-image-source: linear-gradient(red, red)',
    'border-top-width: 500px',
    'display: none',
    'font-size: 90em',
    'height: 100vh',
    'height: 1e+06px',
    'line-height: 500',
    'margin-top: -1px',
    'margin-left: 90%',
    'opacity: 0',
    'padding-top: calc(1px + 2px)',
    'position: absolute',
    'text-indent: 9999px',
    'transform: none',
    'z-index: 9',
  ];
  assert.deepEqual(harmful.filter(isSafe), []);
  assert.deepEqual(
    [false, true].map((isInline) => isSafeDeclaration('padding-top', '100px', isInline)),
    [true, false],
  );
});

test('CSS is written in its shortest form', () => {
  assert.equal(
    compactCss('color: rgb(18, 48, 90) !important; margin: 0px 10px 0.000133333px; font-size: 14.6667px;'),
    'color:#12305a;margin:0 10px 0;font-size:14.67px',
  );
  assert.equal(compactCss('background-color: rgba(0, 0, 0, 0.5);'), 'background-color:rgba(0,0,0,0.5)');
});

test('text is hidden only by a color that is nearly that of its background', () => {
  const isHidden = (color: string, opacity = 1) => looksSame(blend(parseColor(color), WHITE, opacity), WHITE);
  assert.ok(isHidden('rgb(254, 254, 250)') && isHidden('rgba(0, 0, 0, 0)') && isHidden('rgb(0, 0, 0)', 0.02));
  assert.ok(!isHidden('rgb(221, 221, 221)') && !isHidden('rgb(255, 255, 0)'));
});

test("the marker of Word's first item gives the kind of its list", () => {
  for (const bullet of ['·\u00a0', 'o\u00a0\u00a0', '§', '-']) assert.deepEqual(listKindOf(bullet), { tag: 'ul' });
  assert.deepEqual(['3.\u00a0', '2.1', ' (b)\u00a0', 'IV.', 'i.'].map(listKindOf), [
    { tag: 'ol', start: 3 },
    { tag: 'ol', start: 1 },
    { tag: 'ol', type: 'a', start: 2 },
    { tag: 'ol', type: 'I', start: 4 },
    { tag: 'ol', type: 'i', start: 1 },
  ]);
});
