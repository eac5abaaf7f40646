// The keywords of labels, and how names find them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  decodeLabel,
  encodeLabel,
  formerKeyword,
  isKeyword,
  isLabel,
  normalName,
} from '../../src/store/label-keywords';
import { keywordOf, labelName, labelsOf } from '../../src/store/labels';

test('a name gets the keyword that Thunderbird gives it', () => {
  assert.deepEqual(['Büro', 'To Read Later', '重要', 'عمل', 'R&D (50%)', 'a=b/c'].map(encodeLabel), [
    'b=c3=bcro',
    'to=20read=20later',
    '=e9=87=8d=e8=a6=81',
    '=d8=b9=d9=85=d9=84',
    'r=26d=20=2850=25=29',
    'a=3db/c',
  ]);
});

test('every name gives a label that IMAP can set, and comes back from it', () => {
  for (const name of [
    'Ärger',
    'Отчёт',
    '🙂 x_y',
    'old',
    'junk',
    '$100',
    '$label1',
    '$seen',
    '\\deleted',
    '=41',
    '"]*',
  ]) {
    const keyword = encodeLabel(name);
    assert.ok(isKeyword(keyword) && isLabel(keyword) && keyword === keyword.toLowerCase(), keyword);
    assert.equal(decodeLabel(keyword), name);
  }
  assert.equal(normalName(' Bu\u0308ro\t 2\n'), 'Büro 2');
});

test('long names keep different keywords within the limit of IMAP', () => {
  const keywords = ['甲', '乙'].map((end) => encodeLabel('重'.repeat(99) + end));
  assert.notEqual(keywords[0], keywords[1]);
  for (const keyword of keywords) {
    assert.ok(keyword.length <= 128 && isKeyword(keyword));
    assert.match(decodeLabel(keyword), /^重{12}…\w+$/);
  }
});

test('keywords of older releases and of other clients stay readable', () => {
  assert.deepEqual(['Büro', 'To read', '重要', 'R&D'].map(formerKeyword), ['b&apw-ro', 'to_read', '&kc2jgq-', 'r&-d']);
  for (const name of ['büro', 'größe', 'réseau privé', 'artykuły', 'r&d'])
    assert.equal(decodeLabel(formerKeyword(name)), name);
  for (const keyword of ['&kc2jgq-', 'a=b', 'x=ff', 'x=0a', 'x=e2=80=ae']) assert.equal(decodeLabel(keyword), keyword);
  assert.equal(labelName('$label4'), 'To do');
});

test('the keywords of clients and of the server are no labels', () => {
  const names = ['$muted', '$new', '$seen', 'nonjunk', 'zebra', '$label1', '=c3=84rger', 'constructor'];
  const keywords = Object.fromEntries(names.map((name) => [name, true as const]));
  assert.deepEqual(labelsOf([{ id: 'E', threadId: 'T', mailboxIds: {}, keywords }]).map(labelName), [
    'Ärger',
    'constructor',
    'Important',
    'zebra',
  ]);
});

test('a search takes a name or a keyword', () => {
  assert.deepEqual(
    ['Büro', 'Work', '$Label1', 'b=c3=bcro'].map((name) => keywordOf(name)),
    ['b=c3=bcro', 'work', '$label1', 'b=c3=bcro'],
  );
});
