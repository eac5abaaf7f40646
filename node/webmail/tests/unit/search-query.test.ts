// The syntax of the search box.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSearch } from '../../src/mail/search-query';
import { UserError } from '../../src/text/error';

const parse = (query: string) => parseSearch(query, (name) => (name === 'old mail' ? 'M7' : undefined));

test('operators become conditions, in any letter case and with any quotes', () => {
  assert.deepEqual(parse('From: ann has:Attachment subject:“big plan” -is:read larger:1.5M label:Work').conditions, [
    { from: '"ann"' },
    { hasAttachment: true },
    { subject: '"big plan"' },
    { operator: 'NOT', conditions: [{ hasKeyword: '$seen' }] },
    { minSize: 1_500_000 },
    { hasKeyword: 'work' },
  ]);
});

test('other text is searched as it is', () => {
  assert.deepEqual(parse(String.raw`https://a.org/x o'neil a\b "not closed`).conditions, [
    { text: '"https://a.org/x"' },
    { text: `"o'neil"` },
    { text: String.raw`"a\\b"` },
    { text: '"not closed"' },
  ]);
  assert.deepEqual(parse('Re: lunch').conditions, [{ text: '"Re: lunch"' }]);
});

test('only a named folder brings Junk and Trash in', () => {
  assert.deepEqual(parse('in:"Old Mail"'), { conditions: [{ inMailbox: 'M7' }], place: 'M7' });
  assert.deepEqual(parse('in:anywhere'), { conditions: [], place: 'anywhere' });
  assert.equal(parse('-in:"old mail"').place, undefined);
});

test('a date is the start of that day where the user is', () => {
  const [condition] = parse('after:2026/3/31').conditions;
  assert.deepEqual(new Date(String(condition?.after)), new Date(2026, 2, 31));
});

test('a value that an operator does not have is refused', () => {
  for (const query of ['before:2026-02-30', 'after:03/04/2026', 'is:constructor', 'has:fun', 'in:none', 'larger:big']) {
    assert.throws(() => parse(query), UserError, query);
  }
});
