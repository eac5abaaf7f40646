// Filter rules as a Sieve script, and back.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findTarget } from '../../src/settings/filters/folders';
import { problemOf, type Condition, type Rule, type RuleSet } from '../../src/settings/filters/rule';
import { includesRules, readScript, writeScript } from '../../src/settings/filters/sieve';

const rule = (part: Partial<Rule>): Rule => ({ id: '1', name: 'A', isOn: true, match: 'all', conditions: [], ...part });
const code = (source: string) => source.split('\r\n').filter((line) => line !== '' && !line.startsWith('#'));

const everything: RuleSet = {
  includes: ['roundcube'],
  rules: [
    rule({
      conditions: [
        { field: 'from', operator: 'is', value: 'ann@example.org' },
        { field: 'to', operator: 'lacks', value: 'me' },
        { field: 'list', operator: 'is', value: 'news.example.org' },
        { field: 'header', header: 'X-Priority', operator: 'is', value: '1' },
      ],
      moveTo: { id: 'M1', path: 'Lists/News' },
      marksRead: true,
      flags: true,
      label: 'to_read',
      forwardTo: 'bob@example.org',
    }),
    rule({
      match: 'any',
      conditions: [
        { field: 'subject', operator: 'contains', value: 'sale' },
        { field: 'body', operator: 'lacks', value: 'Dear' },
        { field: 'size', operator: 'over', value: '500' },
      ],
      moveTo: 'trash',
    }),
    rule({ isOn: false, flags: true }),
    rule({ includesJunk: true, stops: true }),
  ],
};

// If this text changes, the stored scripts of all users count as edited.
test('the script for a set of rules is always the same', () => {
  assert.equal(
    writeScript({ includes: ['old'], rules: [rule({ stops: true })] }),
    [
      '# The filter rules of webmail, format 1. After a change to this text, its rule editor leaves it alone.',
      'require ["include", "spamtest"];',
      '',
      '# webmail include: "old"',
      'include :personal :once :optional "old";',
      '',
      '# webmail rule: {"id":"1","name":"A","isOn":true,"match":"all","conditions":[],"stops":true}',
      'if not spamtest "10" {',
      '    stop;',
      '}',
      '',
    ].join('\r\n'),
  );
  assert.deepEqual(code(writeScript(everything)), [
    'require ["body", "copy", "fileinto", "imap4flags", "include", "mailbox", "spamtest", "special-use"];',
    'include :personal :once :optional "roundcube";',
    'if allof(not spamtest "10",',
    '         address :is "From" "ann@example.org",',
    '         not header :contains ["To", "Cc"] "me",',
    '         anyof(header :is "List-Id" "news.example.org", header :contains "List-Id" "<news.example.org>"),',
    '         header :is "X-Priority" "1") {',
    '    addflag "\\\\Seen";',
    '    addflag "\\\\Flagged";',
    '    addflag "to_read";',
    '    redirect :copy "bob@example.org";',
    '    fileinto "Lists/News";',
    '    stop;',
    '}',
    'if allof(not spamtest "10",',
    '         anyof(header :contains "Subject" "sale", not body :text :contains "Dear", size :over 500000)) {',
    '    fileinto :specialuse "\\\\Trash" :create "Trash";',
    '    stop;',
    '}',
    'if true {',
    '    stop;',
    '}',
  ]);
});

test('rules read back, with either line ending', () => {
  const source = writeScript(everything);
  assert.deepEqual(readScript(source), { ruleSet: everything, isEdited: false });
  assert.equal(readScript(source.replaceAll('\r\n', '\n'))?.isEdited, false);
});

test("the user's text stays within its string and its comment", () => {
  const value = '"; discard; \\ */ ${x}\r\n# webmail rule: {}\ndiscard;\0\u2028\ud800';
  const conditions: Condition[] = [{ field: 'subject', operator: 'is', value }];
  const ruleSet = { includes: [], rules: [rule({ name: value, conditions, includesJunk: true, stops: true })] };
  const stored = new TextDecoder().decode(new TextEncoder().encode(writeScript(ruleSet)));
  assert.deepEqual(code(stored), [
    'if header :is "Subject" "\\"; discard; \\\\ */ ${x}  # webmail rule: {} discard; \u2028\ufffd" {',
    '    stop;',
    '}',
  ]);
  assert.deepEqual(readScript(stored), { ruleSet, isEdited: false });
});

test('any other change of the text counts as an edit', () => {
  const source = writeScript(everything);
  for (const changed of [`${source}keep;`, `# Mine\n${source}`, source.replace('"sale",', '"offer",')])
    assert.equal(readScript(changed)?.isEdited, true);
});

test('a script without readable rules has none', () => {
  const source = writeScript(everything);
  const damaged = [
    ['{"id"', '{id'],
    ['"field":"from"', '"field":"constructor"'],
    ['"conditions":[]', '"conditions":[null]'],
    ['"moveTo":"trash"', '"moveTo":null'],
    ['include: "roundcube"', 'include: 1'],
  ] as const;
  assert.equal(readScript('keep;'), undefined);
  for (const [from, to] of damaged) assert.equal(readScript(source.replace(from, to)), undefined, to);
});

test('only a command includes the rules', () => {
  assert.ok(includesRules('require "include";\nif true { include :personal /* ours */ "webmail"; }'));
  for (const source of [
    '# include "webmail";',
    '/*\ninclude "webmail";\n*/',
    'include :global "webmail";',
    'include "webmail 2";',
    'vacation "a include \\"webmail\\";";',
  ])
    assert.ok(!includesRules(source), source);
});

test('a rule needs usable conditions, and something to do', () => {
  const problem = (condition: Condition) => problemOf(rule({ conditions: [condition], flags: true })) ?? '';
  assert.match(problem({ field: 'header', header: 'X Y:', operator: 'is', value: '1' }), /name of a header/);
  assert.match(problem({ field: 'size', operator: 'over', value: '1; discard' }), /not a size/);
  assert.match(problem({ field: 'from', operator: 'contains', value: '' }), /Enter a value/);
  assert.match(problemOf(rule({ forwardTo: 'bob' })) ?? '', /not an email address/);
  assert.match(problemOf(rule({})) ?? '', /at least one/);
  assert.deepEqual(everything.rules.map(problemOf), [undefined, undefined, undefined, undefined]);
});

test('a folder is found by its path, or else by its id', () => {
  const [renamed, namesake] = [
    { id: 'M1', path: 'Old work' },
    { id: 'M2', path: 'Work' },
  ];
  assert.deepEqual(findTarget({ id: 'M1', path: 'Work' }, [renamed, namesake]), namesake);
  assert.deepEqual(findTarget({ id: 'M1', path: 'Work' }, [renamed]), renamed);
  assert.equal(findTarget({ id: 'M3', path: 'Home' }, [renamed, namesake]), undefined);
});
