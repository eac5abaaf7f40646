// The syntax of the search box, and its suggestions.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parsePeriod } from '../../src/search/dates';
import type { Context } from '../../src/search/operators';
import { parseSearch, SearchError } from '../../src/search/query';
import { suggestionsFor } from '../../src/search/suggestions';

/** A Tuesday. */
const NOW = new Date(2026, 2, 31, 15, 30);
const context: Context = {
  now: NOW,
  locale: 'en-GB',
  findFolder: (name) => ({ 'old mail': 'M7', trash: 'M9' })[name.toLowerCase()],
  folderWithRole: (role) => (role === 'sent' ? 'M2' : undefined),
  keywordOf: (label) => label.toLowerCase(),
  ownAddresses: () => ['ann@a.org', 'info@b.org'],
};

const parse = (query: string) => parseSearch(query, context);
const filterOf = (query: string) => parse(query).filter;
const word = (value: string) => ({ text: `"${value}"` });
const [and, or, not] = ['AND', 'OR', 'NOT'].map((operator) => (...conditions: object[]) => ({
  operator,
  conditions,
})) as [Combine, Combine, Combine];
type Combine = (...conditions: object[]) => object;
const utc = (date: Date) => date.toISOString().replace('.000', '');

function problemOf(query: string): SearchError {
  try {
    parse(query);
  } catch (error) {
    if (error instanceof SearchError) return error;
    throw error;
  }
  assert.fail(`${query} is accepted`);
}

test('operators become conditions, in any letter case', () => {
  assert.deepEqual(
    filterOf('From: ann has:Attachment -is:read larger:1.5M label:Work filename:pdf is:muted is:replied list:dev'),
    and(
      { from: '"ann"' },
      { hasAttachment: true },
      not({ hasKeyword: '$seen' }),
      { minSize: 1_500_000 },
      { hasKeyword: 'work' },
      { 'holdfast.invalid:attachmentName': '"pdf"' },
      { someInThreadHaveKeyword: '$muted' },
      { hasKeyword: '$answered' },
      { header: ['List-Id', '"dev"'] },
    ),
  );
});

test('OR joins its neighbours, and parentheses group', () => {
  const [a, b, c] = [word('a'), word('b'), word('c')];
  const senders = or({ from: '"olga"' }, { from: '"priya"' });
  for (const [query, filter] of [
    ['a b OR c', and(a, or(b, c))],
    ['(a b) OR c', or(and(a, b), c)],
    ['a AND NOT b', and(a, not(b))],
    ['-(a | b) c', and(not(or(a, b)), c)],
    ['a (b OR -c', and(a, or(b, not(c)))],
    ['from:olga OR from:priya', senders],
    ['from:olga or from:priya', senders],
    ['from:(olga OR priya)', senders],
    ['a or b', and(a, word('or'), b)],
    ['OR a OR', and(word('OR'), a, word('OR'))],
  ] as const)
    assert.deepEqual(filterOf(query), filter, query);
});

test('the quotes, colons and parentheses of any keyboard work', () => {
  for (const [open, close] of ['""', '“”', '„“', '””', '«»', '»«', '「」', '『』', '＂＂', '‘’', "''"])
    assert.deepEqual(filterOf(`subject:${open}big plan${close}`), { subject: '"big plan"' }, open);
  assert.deepEqual(filterOf('« l’été »'), word('l’été'));
  assert.deepEqual(
    filterOf('ｆｒｏｍ：田中\u3000会議「予算 案」（a ＯＲ b）－c'),
    and({ from: '"田中"' }, word('会議'), word('予算 案'), or(word('a'), word('b')), not(word('c'))),
  );
});

test('a star stands for any letters, except in quotes', () => {
  assert.deepEqual(filterOf('telescop*'), word('telescop'));
  assert.deepEqual(filterOf('from:*@a.org "a*"'), and({ from: '"@a.org"' }, word('a*')));
  assert.deepEqual(filterOf('filename:plan*.pdf'), { 'holdfast.invalid:attachmentName': '"plan" ".pdf"' });
});

test('what only looks like syntax is searched as it is', () => {
  const urls = ['https://a.org/x?a=b:c', 'https://a.org/Lens_(optics)', 'mailto:ann@a.org', 'a.org:8080'];
  for (const query of [...urls, '10:30', 'Re:', 'std::vec', "o'neil", "'tis", 'e-mail', '--help', '-', '*', ':)'])
    assert.deepEqual(filterOf(query), word(query), query);
  assert.deepEqual(filterOf('(https://a.org/Lens_(optics))'), word('https://a.org/Lens_(optics)'));
  assert.deepEqual(filterOf(String.raw`C:\a "not closed`), and(word(String.raw`C:\\a`), word('not closed')));
});

test('me is each own address, also with a tag', () => {
  const texts = ['" <ann@a.org"', '" <ann+" "@a.org"', '" <info@b.org"', '" <info+" "@b.org"'];
  assert.deepEqual(filterOf('to:me'), or(...texts.map((to) => ({ to }))));
  assert.deepEqual(filterOf('from:"me"'), { from: '"me"' });
});

test('a search is in one folder only if all its results are', () => {
  const placesOf = (query: string) => [parse(query).mailboxId, ...parse(query).places];
  assert.deepEqual(placesOf('a in:"Old Mail"'), ['M7', 'M7']);
  assert.deepEqual(placesOf('is:sent'), ['M2', 'M2']);
  assert.deepEqual(placesOf('in:trash OR in:"old mail"'), [undefined, 'M9', 'M7']);
  assert.deepEqual(placesOf('-in:trash'), [undefined]);
  assert.deepEqual(placesOf('in:anywhere'), [undefined, 'anywhere']);
  assert.deepEqual(filterOf('a in:anywhere'), word('a'));
  assert.deepEqual(filterOf('is:snoozed'), not({}), 'nothing has been snoozed yet');
});

test('only what the results have is highlighted, and where it is looked for', () => {
  assert.deepEqual(parse('tele* subject:plan -draft -(a -b) filename:pdf from:ann').terms, {
    subject: ['tele', 'plan', 'b'],
    body: ['tele', 'b'],
    fileName: ['tele', 'b', 'pdf'],
  });
  assert.equal(parse('label:work is:unread after:2026 -a').terms, undefined);
});

test('dates count in the time zone of the user, and may have several words', () => {
  assert.deepEqual(filterOf('newer_than:2d'), { after: utc(new Date(2026, 2, 29, 15, 30)) });
  assert.deepEqual(filterOf('older_than:1m'), { before: utc(new Date(2026, 1, 28, 15, 30)) });
  assert.deepEqual(filterOf('after:3 Feb 2026 plan'), and({ after: utc(new Date(2026, 1, 3)) }, word('plan')));
  assert.deepEqual(filterOf('on:last month'), { after: utc(new Date(2026, 1)), before: utc(new Date(2026, 2)) });
});

test('a date can be written as is usual in English or in the language of the user', () => {
  const spellings: [locale: string, day: string, ...typed: string[]][] = [
    ['en-GB', '2026-3-4', '2026-03-04', '2026/3/4', '20260304', '04/03/2026', '4.3.26', '4 March', 'March 4th, 2026'],
    ['en-US', '2026-3-4', '03/04/2026', '4.3.2026', '4-Mar-2026', '3/4'],
    ['en-US', '2026-3-13', '13/3/2026'],
    ['en', '2026-3-30', 'Yesterday', 'monday', 'this-week', '1 day ago'],
    ['en', '2025-12-1', 'december', '2025-12', '12/2025'],
    ['en', '2025-1-1', '2025', 'last year'],
    ['de', '2026-3-30', 'gestern', 'Montag', '30.3.', '30. März 2026', 'yesterday'],
    ['fr', '2026-3-31', "aujourd'hui", '31 mars'],
    ['es', '2026-3-4', '4 de marzo de 2026'],
    ['pl', '2026-3-4', '4 marca 2026'],
    ['ja', '2026-3-30', '昨日', '2026年3月30日', '3月30日', '２０２６／３／３０', '26/3/30'],
    ['ar', '2026-3-30', 'أمس', '٣٠/٣/٢٠٢٦'],
  ];
  for (const [locale, day, ...all] of spellings) {
    for (const typed of all) {
      const start = parsePeriod(typed, NOW, locale)?.start;
      assert.equal(start && [start.getFullYear(), start.getMonth() + 1, start.getDate()].join('-'), day, typed);
    }
  }
  for (const typed of ['2026-02-30', '13/13/2026', '31', 'soon', 'ju', '', '2026-3-4-5', '9999y', 'may june', '10:30'])
    assert.equal(parsePeriod(typed, NOW, 'en'), undefined, typed);
});

test('what is unknown is named, and can be searched for as text', () => {
  for (const [query, message, asText] of [
    ['a -form:ann b', /“form:” is not a known operator/, 'a -"form:ann" b'],
    ['(betreff:"big plan")', /“betreff:”/, '("betreff:" "big plan")'],
    ['件名：会議', /“件名：”/, '"件名：会議"'],
    ['check in: Monday', /no folder “Monday”/, 'check "in: Monday"'],
    ['before:soon', /“soon” is not a date/, '"before:soon"'],
    ['is:constructor', /unread, read/, '"is:constructor"'],
    ['has:fun', /attachment/, '"has:fun"'],
    ['larger:big', /not a size/, '"larger:big"'],
    ['a from:', /what to look for after “from:”/, 'a "from:"'],
  ] as const) {
    assert.match(problemOf(query).message, message);
    assert.equal(problemOf(query).asText, asText);
    assert.doesNotThrow(() => parse(asText));
  }
  for (const query of ['('.repeat(5_000), 'NOT '.repeat(5_000)]) assert.match(problemOf(query).message, /nested/);
});

test('any text gives a filter or a problem', () => {
  const pieces = [
    '(',
    ')',
    '"',
    '「',
    "'",
    '-',
    ' ',
    ' OR ',
    'NOT ',
    ' AND ',
    'from:',
    'in:',
    'on:',
    'x:',
    '1',
    'ab',
    '*',
  ];
  let seed = 1;
  const pick = () => pieces[(seed = (seed * 48_271) % 2_147_483_647) % pieces.length];
  for (let round = 0; round < 2_000; round++) {
    const query = Array.from({ length: round % 9 }, pick).join('');
    suggestionsFor(query, () => []);
    try {
      parse(query);
    } catch (error) {
      assert.ok(error instanceof SearchError, query);
    }
  }
});

test('the box completes operators and their values', () => {
  const folders = ['Inbox', 'Projects/Büro Köln'].map((value) => ({ value }));
  const completed = (typed: string) =>
    suggestionsFor(typed, (operator) => (operator === 'in' ? folders : [])).map(({ query }) => query);
  assert.deepEqual(completed('plan -FR'), ['plan -from:']);
  assert.deepEqual(completed('is:unr'), ['is:unread ']);
  assert.deepEqual(completed('a in:kol'), ['a in:"Projects/Büro Köln" ']);
  assert.deepEqual(completed('from:'), ['from:me ']);
  assert.deepEqual([...completed('plan'), ...completed('from:ann '), ...completed('"fr')], []);
  for (const query of ['', 'is:', 'has:', 'after:', 'older_than:', 'larger:'].flatMap(completed))
    assert.doesNotThrow(() => query.endsWith(':') || parse(query), query);
});
