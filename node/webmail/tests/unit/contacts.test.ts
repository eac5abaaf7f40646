// How a card reads, what the editor makes of the user's changes, and the order of suggestions.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addressesOf, dateText, postalText, titleOf, type Card } from '../../src/contacts/card';
import { draftFor, draftOf, newKey, problemOf, type Draft } from '../../src/contacts/draft';
import { groupOf, labelsOf, membersPatch } from '../../src/contacts/group';
import { patchOf } from '../../src/contacts/patch';
import { rankSuggestions, type Candidates } from '../../src/contacts/ranking';

const ann: Card = {
  id: 'ann',
  name: {
    full: 'Ann Lee',
    components: [
      { kind: 'surname', value: 'Lee' },
      { kind: 'given', value: 'Ann' },
      { kind: 'given2', value: 'May' },
    ],
  },
  organizations: { o: { name: 'Lab', units: [{ name: 'Optics' }] } },
  emails: { own: { address: 'ann@example.net', label: 'Old' }, work: { address: 'ann@example.org', pref: 1 } },
  phones: { p: { number: '1', contexts: { work: true }, features: { voice: true } } },
  addresses: {
    a: {
      full: '5 High Street, Leeds',
      components: [
        { kind: 'apartment', value: 'Flat 2' },
        { kind: 'number', value: '5' },
        { kind: 'name', value: 'High Street' },
        { kind: 'locality', value: 'Leeds' },
      ],
    },
  },
  anniversaries: { w: { kind: 'wedding', date: { year: 2001 } }, b: { kind: 'birth', date: { month: 2, day: 29 } } },
};

/** The patch for an edit of `ann`, when the server has `current`. */
function edited(edit: (draft: Draft) => void, current = ann) {
  const draft = draftOf(ann);
  edit(draft);
  return patchOf(current, draftOf(ann), draft);
}

function first<T>(items: T[]): T {
  assert.ok(items[0]);
  return items[0];
}

test('a card without a name is shown by its organisation, its address or its number', () => {
  assert.equal(titleOf({ ...ann, name: { components: ann.name?.components } }), 'Ann May Lee');
  assert.equal(titleOf({ ...ann, name: undefined }), 'Lab');
  assert.equal(titleOf({ id: '', emails: ann.emails }), 'ann@example.org');
  assert.equal(titleOf({ id: '', phones: ann.phones }), '1');
});

test('an ordered name keeps its order and its separators', () => {
  const components = [
    { kind: 'surname', value: 'Lee' },
    { kind: 'separator', value: ', ' },
    { kind: 'given', value: 'Ann' },
    { kind: 'given2', value: 'May' },
  ];
  assert.equal(titleOf({ id: '', name: { components, isOrdered: true } }), 'Lee, Ann May');
});

test('the addresses of a distribution list do not get its name', () => {
  assert.deepEqual(addressesOf(ann)[0], { name: 'Ann Lee', email: 'ann@example.org' });
  assert.equal(addressesOf({ ...ann, keywords: { 'distribution list': true } })[0]?.name, null);
});

test('dates and postal addresses show the parts that they have', () => {
  assert.equal(dateText({ month: 2, day: 29 }, 'en-GB'), '29 February');
  assert.equal(dateText({ utc: '1970-04-03T23:00:00Z' }, 'en-GB'), '3 April 1970');
  assert.equal(dateText({ year: 9e15 }), '9000000000000000');
  assert.equal(postalText({ components: ann.addresses?.a?.components }), 'Flat 2\n5 High Street\nLeeds');
});

test('an unchanged draft gives no patch', () => {
  assert.deepEqual(
    edited((draft) => draft.phones.push({ key: 'new', kind: 'work', value: ' ' })),
    {},
  );
});

test('a new surname keeps the other parts of the name, and changes the full name', () => {
  assert.deepEqual(
    edited((draft) => (draft.surname = 'Kim')),
    {
      'name/full': 'Ann Kim',
      'name/components': [{ kind: 'surname', value: 'Kim' }, ...(ann.name?.components?.slice(1) ?? [])],
    },
  );
});

test('a new surname keeps the given name that another client has stored meanwhile', () => {
  const current = { ...ann, name: { full: 'Anna', components: [{ kind: 'given', value: 'Anna' }] } };
  assert.equal(edited((draft) => (draft.surname = 'Kim'), current)['name/full'], 'Anna Kim');
});

test('a new note keeps the one that another client has added meanwhile', () => {
  const patch = edited((draft) => (draft.note = 'Mine'), { ...ann, notes: { other: { note: 'Theirs' } } });
  assert.match(Object.keys(patch).join(), /^notes\/z\w+$/);
});

test('new entries sort in the order in which they were added', () => {
  const keys = Array.from({ length: 50 }, newKey);
  assert.deepEqual([...new Set(keys)].sort(), keys);
});

test('a patch names single members of entries', () => {
  const patch = edited((draft) => {
    first(draft.emails).value = 'may@example.net';
    draft.emails.splice(1, 1, { key: 'new', kind: 'private', value: 'a@example.com' });
    first(draft.phones).kind = 'mobile';
    draft.organization = '';
    draft.year = '1972';
  });
  assert.deepEqual(patch, {
    'emails/own/address': 'may@example.net',
    'emails/work': null,
    'emails/new': { address: 'a@example.com', contexts: { private: true } },
    'phones/p/features': { voice: true, mobile: true },
    'organizations/o/name': null,
    'anniversaries/b/kind': 'birth',
    'anniversaries/b/date': { year: 1972, month: 2, day: 29 },
  });
});

test('a new city keeps the other components of the address, and drops its outdated text', () => {
  assert.deepEqual(
    edited((draft) => (first(draft.addresses).locality = 'York')),
    {
      'addresses/a/components': [
        ...(ann.addresses?.a?.components?.slice(0, 3) ?? []),
        { kind: 'locality', value: 'York' },
      ],
      'addresses/a/full': null,
    },
  );
});

test('an entry that another client has removed comes back only if the user has changed it', () => {
  const current = { ...ann, emails: undefined, phones: undefined };
  assert.deepEqual(
    edited((draft) => (first(draft.phones).value = '2'), current),
    { phones: { p: { number: '2', contexts: { work: true } } } },
  );
});

test('the name of a sender is split into its parts', () => {
  const parts = (name: string | null) => {
    const { given, surname } = draftFor({ name, email: 'a@example.org' });
    return [given, surname];
  };
  assert.deepEqual(parts('Ann May Lee'), ['Ann May', 'Lee']);
  assert.deepEqual(parts('Lee, Ann'), ['Ann', 'Lee']);
  assert.deepEqual(parts('Ann'), ['Ann', '']);
  assert.deepEqual(parts('a@example.org'), ['', '']);
  assert.deepEqual(parts(null), ['', '']);
});

test('only what the user has typed is checked', () => {
  const before = draftOf({ ...ann, emails: { e: { address: 'no address' } } });
  assert.equal(problemOf(before, before), undefined);
  assert.match(problemOf(draftOf(ann), before) ?? '', /not an email address/);
  assert.match(problemOf(before, draftOf({})) ?? '', /Enter a name/);
  for (const date of [{ year: '1971' }, { day: '' }, { month: '' }, { day: '0' }, { year: '72' }])
    assert.match(problemOf(before, { ...before, ...date }) ?? '', /not a date/);
  assert.equal(problemOf(before, { ...before, day: '', month: '', year: '' }), undefined);
});

const person = (full: string, address: string): Card => ({ id: '', name: { full }, emails: { e: { address } } });

function suggested(typed: string, candidates: Partial<Candidates>): (string | null)[] {
  const all = rankSuggestions(typed.split(' '), { cards: [], groups: [], written: [], ...candidates });
  return all.map((suggestion) => ('group' in suggestion ? suggestion.group : suggestion.address).name);
}

test('suggestions that begin with the text come first, and each address comes once', () => {
  const cards = [
    person('Joanne Park', 'park@example.org'),
    person('Bo Annan', 'bo@example.org'),
    person('Ann', 'lee@example.org'),
    person('Ann Lee', 'LEE@example.org'),
    person('Eve', 'eve@example.org'),
  ];
  assert.deepEqual(suggested('ANN', { cards }), ['Ann', 'Bo Annan', 'Joanne Park']);
  assert.deepEqual(suggested('park jo', { cards }), ['Joanne Park']);
});

test('completion ignores accents, and keeps distinct letters apart', () => {
  const matches = (typed: string, name: string) => suggested(typed, { cards: [person(name, '1@2')] }).length > 0;
  for (const [plain, accented] of [
    ['jerome', 'Jérôme'],
    ['zurich', 'Zu\u0308rich'],
    ['lodz', 'Łódź'],
    ['kjaer', 'Kjær'],
    ['isik', 'IŞIK'],
    ['istanbul', 'İstanbul'],
    ['strasse', 'Straße'],
    ["o'neil", 'O’Neil'],
    ['οδοσ', 'Οδός'],
    ['петр', 'Пётр'],
    ['احمد', 'أَحْمَد'],
  ] as const)
    assert.ok(matches(plain, accented) && matches(accented, plain), accented);
  for (const [one, other] of [
    ['мои', 'мой'],
    ['かき', 'かぎ'],
    ['사과', '사관'],
    ['कल', 'कुल'],
  ] as const)
    assert.ok(!matches(one, other) && !matches(other, one), other);
});

test('those written to come first, under the name of their card, and only the others can be removed', () => {
  const cards = [person('Ann Abel', 'abel@example.org'), person('Bo Annan', 'bo@example.org')];
  const written = [
    { name: 'Annette', email: 'net@example.org' },
    { name: 'annan, b.', email: 'BO@example.org' },
    { name: 'Joanne', email: 'jo@example.org' },
  ];
  assert.deepEqual(suggested('ann', { cards, written }), ['Annette', 'Bo Annan', 'Ann Abel', 'Joanne']);
  const all = rankSuggestions(['ann'], { cards, written, groups: [] });
  assert.deepEqual(
    all.map((suggestion) => 'isCollected' in suggestion && suggestion.isCollected),
    [true, false, false, true],
  );
});

test('the whole name of a group or a list means all of it', () => {
  const list = { ...person('Board', 'a@example.org'), keywords: { 'distribution list': true as const } };
  const candidates = {
    cards: [list],
    groups: [groupOf('Board', [list])],
    written: [{ name: 'Board Secretary', email: 'secretary@example.org' }],
  };
  assert.deepEqual(suggested('boa', candidates), ['Board Secretary', 'Board']);
  assert.deepEqual(suggested('board', candidates), ['Board', 'Board Secretary']);
});

test('a group has the preferred address of each member once, and names those without one', () => {
  const [nested, offline] = [{ id: '', kind: 'group' }, person('Cy', 'none')];
  const { addresses, leftOut } = groupOf('Choir', [ann, person('Bo', 'bo@example.org'), ann, nested, offline]);
  assert.deepEqual(
    addresses.map(({ email }) => email),
    ['ann@example.org', 'bo@example.org'],
  );
  assert.deepEqual(leftOut, ['Cy']);
});

test('labels that an import adds by itself are no groups', () => {
  const names = ['myContacts', 'starred', 'from Google', 'from school', 'Lab'];
  const card: Card = {
    id: '',
    keywords: Object.fromEntries(names.map((name) => [name, true])),
    'holdfast.invalid:origins': [{ source: 'Google', file: 'a.csv', importedAt: '' }],
  };
  assert.deepEqual(labelsOf(card), ['from school', 'Lab']);
});

test('a change of members keeps the others, and the form of their uids', () => {
  const card = (uid: string) => ({ id: uid, uid });
  const group = (...uids: string[]): Card => ({ id: '', members: Object.fromEntries(uids.map((uid) => [uid, true])) });
  assert.deepEqual(membersPatch(group('a', 'gone'), [card('urn:uuid:b'), card('c/~')], [card('urn:uuid:a')]), {
    'members/b': true,
    'members/c~1~0': true,
    'members/a': null,
  });
  assert.deepEqual(membersPatch(group('urn:uuid:a'), [card('a'), card('urn:uuid:b')], []), {
    'members/urn:uuid:b': true,
  });
  assert.deepEqual(membersPatch({ id: '' }, [card('a')], []), { members: { a: true } });
  assert.deepEqual(membersPatch(group('a'), [], [card('a')]), { members: null });
  assert.deepEqual(membersPatch(group('a'), [card('a')], [card('b')]), {});
});
