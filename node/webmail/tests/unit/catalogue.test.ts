// Each catalogue is complete and translated, and no text for users is anywhere else.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { test } from 'node:test';
import ts from 'typescript';
import { CATALOGUES } from '../../src/text/catalogues';
import { catalogue as english } from '../../src/text/en';
import { LANGUAGE_NAMES, pluralFor, type Language } from '../../src/text/locale';
import { SAME_IN_ALL, SAME_WORDS } from '../support/same-words';
import { literalText, nodesOf, sourceFiles } from '../support/sources';

type Entry = string | ((...values: never[]) => string);

function entriesOf(value: unknown, path = ''): [string, Entry][] {
  if (typeof value === 'string' || typeof value === 'function') return [[path.slice(1), value as Entry]];
  assert.equal(Object.getPrototypeOf(value), Object.prototype, `${path} is no text, function or plain object`);
  return Object.entries(value as object).flatMap(([key, inner]) => entriesOf(inner, `${path}.${key}`));
}

/** What an entry can write. The other arguments of a call, such as the kind of a list, are not shown. */
function textsOf(entry: Entry): string[] {
  if (typeof entry === 'string') return [entry];
  const isShown = ({ parent }: ts.Node) => !ts.isCallExpression(parent) && !ts.isBinaryExpression(parent);
  return nodesOf(String(entry)).flatMap((node) => {
    const text = literalText(node);
    return text && isShown(node) ? [text] : [];
  });
}

/** Those of counts that people meet. French, for example, has one more for whole millions. */
function categoriesOf(language: Language): string[] {
  const rules = new Intl.PluralRules(language);
  return [...new Set(['other', ...Array.from({ length: 1000 }, (_, count) => rules.select(count))])].sort();
}

function functionProblems(source: string, language: Language): string[] {
  const [nodes, problems] = [nodesOf(source), [] as string[]];
  for (const { name, parent } of nodes.filter(ts.isParameter)) {
    const uses = nodes.filter((node) => ts.isIdentifier(node) && node.text === name.getText());
    if (!uses.some((use) => use !== name && use.pos >= parent.pos && use.end <= parent.end))
      problems.push(`does not use ${name.getText().replace(/\d+$/, '')}`);
  }
  // The only objects in a function are the forms of a plural.
  for (const { properties } of nodes.filter(ts.isObjectLiteralExpression)) {
    const forms = properties.map(({ name }) => name?.getText()).sort();
    if (forms.join() !== categoriesOf(language).join())
      problems.push(`has the forms ${forms.join()}, not ${categoriesOf(language).join()}`);
  }
  return problems;
}

const hasPlural = (entry: Entry) => typeof entry !== 'string' && /\bplural\d*\(/.test(String(entry));

function problemsOf(catalogue: object, model: object, language: Language): string[] {
  const [entries, models] = [new Map(entriesOf(catalogue)), new Map(entriesOf(model))];
  const sameWords = [...SAME_IN_ALL, ...(language === 'en' ? [] : SAME_WORDS[language])];
  const hasOtherWord = (text: string) =>
    text.match(/\p{L}{2,}/gu)?.some((word) => !sameWords.includes(word.toLowerCase()));
  const check = (entry?: Entry, original?: Entry): string[] => {
    if (!entry || !original) return [entry ? 'is surplus' : 'is missing'];
    if (typeof entry !== typeof original || (typeof entry !== 'string' && entry.length !== original.length))
      return ['has other parameters'];
    const copied = textsOf(entry).filter((text) => textsOf(original).includes(text) && hasOtherWord(text));
    const lacksPlural = hasPlural(original) && !hasPlural(entry) && categoriesOf(language).length > 1;
    return [
      ...(language === 'en' ? [] : copied.map((text) => `is in English: ${text}`)),
      ...(lacksPlural ? ['has no plural'] : []),
      ...(typeof entry === 'string' ? [] : functionProblems(String(entry), language)),
    ];
  };
  return [...new Set([...models.keys(), ...entries.keys()])].flatMap((key) =>
    check(entries.get(key), models.get(key)).map((problem) => `${key} ${problem}`),
  );
}

for (const [language, load] of Object.entries(CATALOGUES)) {
  test(`the catalogue ${language} is complete and translated`, async () => {
    assert.deepEqual(problemsOf((await load()).catalogue, english, language as Language), []);
  });
}

test('each of the eleven languages is offered and has a catalogue', () => {
  const languages = ['ar', 'de', 'en', 'es', 'fr', 'it', 'ja', 'nl', 'pl', 'pt', 'zh'];
  assert.deepEqual(Object.keys(LANGUAGE_NAMES).sort(), languages);
  assert.deepEqual(Object.keys(CATALOGUES).sort(), languages);
});

test('each catalogue is registered, and has the plural rules of its language', () => {
  const files = sourceFiles(/^src\/text\/\w+\/plural\.ts$/);
  assert.deepEqual(files.map((path) => basename(dirname(path))).sort(), Object.keys(CATALOGUES).sort());
  for (const path of files) assert.ok(readFileSync(path, 'utf8').includes(`('${basename(dirname(path))}')`), path);
});

test('the check finds each kind of fault in a translation', () => {
  const plural = pluralFor<'one'>('en');
  const model = {
    absent: 'Open',
    copied: 'Close',
    same: 'Cc',
    fewer: (name: string, date: string) => `${name} on ${date}`,
    partly: (count: number) => plural(count, (n) => ({ one: `${n} file`, other: `${n} files` })),
    flat: (count: number) => plural(count, (n) => ({ one: `${n} day`, other: `${n} days` })),
    unused: (name: string, date: string) => `${name} at ${date}`,
  };
  const translation = {
    copied: 'Close',
    same: 'Cc',
    fewer: (name: string) => `${name} dnia`,
    partly: (count: number) => plural(count, (n) => ({ one: `${n} plik`, other: `${n} files` })),
    flat: (count: number) => `${count} dni`,
    unused: (place: string, date: string) => `o ${date}`,
    more: 'Więcej',
  };
  assert.deepEqual(problemsOf(translation, model, 'pl'), [
    'absent is missing',
    'copied is in English: Close',
    'fewer has other parameters',
    'partly is in English: {} files',
    'partly has the forms one,other, not few,many,one,other',
    'flat has no plural',
    'unused does not use place',
    'more is surplus',
  ]);
});

const SHOWN_NAMES =
  /^['"]?(alt|aria-(description|label|placeholder|roledescription|valuetext)|hint|label|placeholder|title)['"]?$/;
const SHOWING_CALLS = /^(confirm|openDialog|prompt|showToast|NotSent|UserError)$/;

/** Whether the value of this expression goes into the page. */
function isShown(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isJsxElement(parent) || ts.isJsxFragment(parent))
    return !(ts.isJsxElement(parent) && parent.openingElement.tagName.getText() === 'style');
  if (ts.isJsxAttribute(parent) || ts.isPropertyAssignment(parent))
    return node === parent.initializer && SHOWN_NAMES.test(parent.name.getText());
  if (ts.isCallExpression(parent) || ts.isNewExpression(parent)) return SHOWING_CALLS.test(parent.expression.getText());
  if (ts.isConditionalExpression(parent)) return node !== parent.condition && isShown(parent);
  if (ts.isBinaryExpression(parent))
    return /^(&&|\|\||\?\?|\+)$/.test(parent.operatorToken.getText()) && isShown(parent);
  return (ts.isJsxExpression(parent) || ts.isParenthesizedExpression(parent)) && isShown(parent);
}

function literalsIn(source: string, path: string): string[] {
  return nodesOf(source, path).flatMap((node) => {
    const text = ts.isJsxText(node) ? node.text.trim() : literalText(node);
    return text && /\p{L}{2}/u.test(text) && isShown(node) ? [`${path}: ${text}`] : [];
  });
}

test('no text for users is outside the catalogue', () => {
  const source = '<p class="a b" title={isOn ? "Off" : name}>Hello {count > 0 && `${count} new`}</p>';
  assert.deepEqual(literalsIn(source, 'a.tsx'), ['a.tsx: Off', 'a.tsx: Hello', 'a.tsx: {} new']);
  const files = sourceFiles(/^src\/(?!text\/\w+\/).*\.tsx?$/);
  assert.deepEqual(
    files.flatMap((path) => literalsIn(readFileSync(path, 'utf8'), path)),
    [],
  );
});
