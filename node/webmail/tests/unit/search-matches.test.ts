// What is highlighted in a text, and in the snippet of a row.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findMatches, MATCHES_MAX, splitAt } from '../../src/search/matches';
import { snippetText } from '../../src/search/snippets';

const marked = (source: string, ...terms: string[]) =>
  splitAt(source, findMatches(source, terms))
    .map((part, index) => (index % 2 === 0 ? part : `[${part}]`))
    .join('');

test('a term is found in any letter case, and with or without accents', () => {
  assert.equal(marked('Herr MÜLLER, Mu\u0308ller', 'muller'), 'Herr [MÜLLER], [Mu\u0308ller]');
  assert.equal(marked('Die Straße, cafe\u0301s', 'strasse', 'café'), 'Die [Straße], [cafe\u0301]s');
  assert.equal(marked('İstanbul 😀 Οδός x', 'ISTANBUL', 'οδοσ'), '[İstanbul] 😀 [Οδός] x');
  assert.equal(marked('明日の会議 أَحْمَد', '会議', 'احمد'), '明日の[会議] [أَحْمَد]');
  assert.equal(marked('мой かぎ', 'мои', 'かき'), 'мой かぎ');
});

test('a phrase is found across lines and invisible characters', () => {
  assert.equal(marked('the door\r\n \u200b co\u00adde.', 'door code'), 'the [door\r\n \u200b co\u00adde].');
});

test('matches that overlap are one, and their number is bounded', () => {
  assert.equal(marked('telescope', 'scope', 'teles', ' '), '[telescope]');
  assert.equal(findMatches('a b '.repeat(5_000), ['a', 'b']).length, MATCHES_MAX);
});

test('a snippet is text, and has its match near the start', () => {
  assert.equal(snippetText('a &lt;b&gt; <mark>c</mark> &amp;lt;', 'a <b> c &lt;'), 'a <b> c &lt;');
  assert.equal(snippetText('so <mark>c</mark>', 'Hello'), '… so c');
  assert.equal(
    snippetText('As we have agreed, the door code is <mark>walrus</mark>.', ''),
    '… the door code is walrus.',
  );
});
