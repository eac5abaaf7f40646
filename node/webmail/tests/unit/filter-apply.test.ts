// The rule that a message suggests, and what a rule does to existing mail.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changeByRule, testScript } from '../../src/settings/filters/apply';
import { newRule, type Rule } from '../../src/settings/filters/rule';
import { ruleLike } from '../../src/settings/filters/suggestions';
import { patchOf, withoutNoOps } from '../../src/store/email-writes';

const rule: Rule = {
  ...newRule(),
  isOn: false,
  conditions: [{ field: 'subject', operator: 'contains', value: 'bill' }],
  moveTo: { id: 'bills', path: 'Bills' },
  marksRead: true,
  label: 'b=c3=bcro',
  forwardTo: 'ann@example.org',
};

test('the script for existing mail has the conditions, and neither forwards nor files', () => {
  const code = testScript(rule).replace(/^#.*$/gm, '').replace(/\s+/g, ' ').trim();
  assert.equal(code, 'require ["imap4flags"]; if header :contains "Subject" "bill" { addflag "match"; }');
});

test('a match leaves only the folders that were searched', () => {
  const patches = (...folders: string[]) => {
    const email = {
      id: 'E',
      threadId: 'T',
      mailboxIds: Object.fromEntries(folders.map((id) => [id, true as const])),
      keywords: {},
    };
    return changeByRule(email, rule, ['inbox', 'bills'], 'bills').flatMap(withoutNoOps).map(patchOf);
  };
  const keywords = { 'keywords/$seen': true, 'keywords/b=c3=bcro': true };
  assert.deepEqual(patches('inbox', 'sent'), [{ 'mailboxIds/inbox': null, 'mailboxIds/bills': true, ...keywords }]);
  assert.deepEqual(patches('bills'), [keywords]);
  assert.deepEqual(patches('trash'), []);
});

test('a message suggests its list, its sender and its subject', () => {
  const from = [{ name: 'Ann Lee', email: 'ann@example.org' }];
  const { rule: forList, suggestions } = ruleLike({
    from,
    subject: 'Re: AW: Rota: May',
    listId: 'Choir <choir.example.org>',
  });
  assert.deepEqual(
    suggestions.map(({ field, value }) => `${field} ${value}`),
    ['list choir.example.org', 'from ann@example.org', 'subject Rota: May'],
  );
  assert.deepEqual([forList.name, forList.conditions], ['choir.example.org', suggestions.slice(0, 1)]);
  const { name, conditions } = ruleLike({ from, subject: null, listId: null }).rule;
  assert.deepEqual([name, conditions], ['Ann Lee', [{ field: 'from', operator: 'is', value: 'ann@example.org' }]]);
  assert.deepEqual(ruleLike({ from: null, subject: '', listId: null }).rule.conditions, newRule().conditions);
});
