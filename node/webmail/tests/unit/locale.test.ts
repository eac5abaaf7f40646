// Numbers, sizes, lists, plurals and errors in the language in use.
import assert from 'node:assert/strict';
import { afterEach, test } from 'node:test';
import { JmapError } from '../../src/jmap/errors';
import { describeError } from '../../src/text/error';
import { byteSize, dateFormatter } from '../../src/text/format';
import {
  compareText,
  formatList,
  formatNumber,
  languageOf,
  locale,
  pluralFor,
  setLocale,
  type Language,
} from '../../src/text/locale';
import { keyName } from '../../src/ui/shortcuts';

afterEach(() => setLocale('en', []));

test("the locale is the language with the browser's region", () => {
  const localeFor = (language: Language, ...tags: string[]) => {
    setLocale(language, tags);
    return locale;
  };
  assert.equal(localeFor('de', 'en-US', 'de', 'de-AT'), 'de-AT');
  assert.equal(localeFor('en', 'sv-SE', 'sv'), 'en-SE');
  assert.equal(localeFor('es', 'es-419'), 'es-419');
  assert.equal(localeFor('zh', 'zh-Hant-TW'), 'zh-Hans-TW');
  assert.equal(localeFor('fr', 'de', 'en-GB'), 'fr');
  assert.equal(localeFor('en', 'not a tag'), 'en');
  assert.deepEqual(['PT-br', 'sv', 'constructor', ''].map(languageOf), ['pt', undefined, undefined, undefined]);
});

test('formats follow it', () => {
  assert.deepEqual([1, 999, 1500, 25e6].map(byteSize), ['1\u00a0byte', '999\u00a0bytes', '1.5\u00a0kB', '25\u00a0MB']);
  setLocale('de', ['de-AT']);
  assert.equal(dateFormatter({ month: 'long' })(new Date(2026, 0, 15)), 'Jänner');
  setLocale('de', []);
  assert.equal(formatNumber(12345), '12.345');
  assert.equal(formatList(['A', 'B', 'C'], 'or'), 'A, B oder C');
  assert.equal(formatList(['A', 'B'], 'plain'), 'A, B');
  assert.deepEqual(['Zug', 'Ärger 10', 'Ärger 9'].sort(compareText), ['Ärger 9', 'Ärger 10', 'Zug']);
  setLocale('fr', []);
  assert.match(byteSize(1500), /^1,5\sko$/);
});

test('a plural takes the form of its count, or else the general one', () => {
  const polish = pluralFor<'one' | 'few' | 'many'>('pl');
  const files = (count: number) =>
    polish(count, (n) => ({ one: `${n} plik`, few: `${n} pliki`, many: `${n} plików`, other: `${n} pliku` }));
  assert.deepEqual([1, 22, 12].map(files), ['1 plik', '22 pliki', '12 plików']);
  assert.equal(
    pluralFor<'one'>('fr')(1e6, (n) => ({ one: `${n} jour`, other: `${n} jours` })),
    '1,000,000 jours',
  );
});

test("an error is put into words by its type, with the server's cause where the type says little", () => {
  const words = (type: string, description?: string) => describeError(new JmapError(type, description));
  assert.equal(words('fromAccountNotFound', 'no such account'), 'This is no longer shared with you.');
  assert.equal(words('forbidden', 'the folder is read-only'), 'This is not allowed. (the folder is read-only)');
  assert.equal(words('forbidden'), 'This is not allowed.');
  assert.equal(words('toString', 'unheard of'), 'That did not work: unheard of');
});

test('keys have the names of the catalogue', () => {
  assert.deepEqual(['Ctrl+a', 'Escape', 'j', '#', 'F6'].map(keyName), ['Ctrl+A', 'Esc', 'j', '#', 'F6']);
});
