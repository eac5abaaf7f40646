// What the copy of recent mail has and answers, and which mail is announced.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Invocation } from '../../src/jmap/request';
import type { Mailbox } from '../../src/jmap/types';
import type { CopiedEmail, CopyIndex } from '../../src/offline/copy';
import { answerCalls } from '../../src/offline/copy-answers';
import { fittingIds } from '../../src/offline/copy-bodies';
import { chooseThreads } from '../../src/offline/copy-index';
import * as limits from '../../src/offline/limits';
import { isPagePath } from '../../src/offline/worker/files';
import { describe, findNew, isWanted, type Arrival } from '../../src/offline/worker/new-mail';
import { asPendingWrite, pendingWrites, type FullChange } from '../../src/store/email-writes';

const range = (count: number) => Array.from({ length: count }, (_, index) => index);

function email(id: string, threadId: string, folder: string, day: number): CopiedEmail {
  const summary = { from: null, to: null, subject: id, preview: '', hasAttachment: false, size: 1 };
  const receivedAt = `2027-01-0${day}T00:00:00Z`;
  return { id, threadId, mailboxIds: { [folder]: true }, keywords: {}, receivedAt, ...summary };
}

const [a, b, c] = [email('a', 'T', 'inbox', 1), email('b', 'U', 'inbox', 2), email('c', 'T', 'inbox', 3)];
const index: CopyIndex = {
  madeAtMs: 0,
  properties: [],
  state: '',
  mailboxes: Object.entries({ inbox: 3, archive: 90, trash: 0 }).map(
    ([id, count]) => ({ id, totalEmails: count, unreadEmails: count }) as Mailbox,
  ),
  threads: [
    { id: 'T', emailIds: ['a', 'c'] },
    { id: 'U', emailIds: ['b'] },
  ],
  emails: [c, b, a],
};
const readBody = (id: string) =>
  Promise.resolve(id === 'c' ? undefined : { bodyValues: { 1: { isTruncated: id === 'b' } } });

async function answer(calls: [string, object][], changes: FullChange[] = []) {
  const invocations = calls.map(([name, args], position) => [name, args, String(position)] as Invocation);
  return (await answerCalls(invocations, index, changes, readBody))?.map(([, response]) => response);
}

async function idsOf(filter: object, changes?: FullChange[], collapseThreads = true) {
  const sort = [{ property: 'receivedAt', isAscending: false }];
  return (await answer([['Email/query', { filter, sort, collapseThreads, position: 0, limit: 9 }]], changes))?.[0]?.ids;
}

test('the copy answers a list with its threads', async () => {
  assert.deepEqual(await idsOf({ inMailbox: 'inbox' }), ['c', 'b']);
  assert.deepEqual(await idsOf({ inMailbox: 'inbox' }, [], false), ['c', 'b', 'a']);
  const responses = await answer([
    ['Email/get', { ids: ['c', 'a'], properties: ['threadId'] }],
    ['Thread/get', { '#ids': { resultOf: '0', path: '/list/*/threadId' } }],
    ['Email/get', { '#ids': { resultOf: '1', path: '/list/*/emailIds' }, properties: [] }],
  ]);
  assert.deepEqual(responses?.[2]?.list, [{ id: 'a' }, { id: 'c' }]);
});

test('the copy does not take what it lacks for nothing', async () => {
  assert.deepEqual(await idsOf({ inMailbox: 'trash' }), []);
  for (const filter of [
    { inMailbox: 'archive' },
    { hasKeyword: 'work' },
    { operator: 'OR', conditions: [{ text: 'a' }] },
  ])
    assert.equal(await idsOf(filter), undefined);
  const unknown: [string, object][] = [
    ['Thread/get', { ids: ['V'] }],
    ['Email/get', { ids: ['a', 'd'], properties: [] }],
    ['Email/get', { ids: ['a'], properties: ['blobId'] }],
    ['Email/get', { ids: ['c'], properties: ['bodyValues'] }],
    // An answer must not quote a part of the text as if it were all.
    ['Email/get', { ids: ['b'], properties: ['bodyValues'] }],
    ['Email/set', {}],
  ];
  for (const call of unknown) assert.equal(await answer([call]), undefined, JSON.stringify(call));
  assert.ok(await answer([['Email/get', { ids: ['b', 'c'], properties: ['bodyValues'], maxBodyValueBytes: 1 }]]));
});

test('the copy shows unsent changes in lists and counts', async () => {
  const changes = [
    { email: b, mailboxIds: { inbox: false, archive: true }, keywords: { $seen: true } },
    { email: c, mailboxIds: { inbox: false }, keywords: {} },
  ] as FullChange[];
  assert.deepEqual(await idsOf({ inMailbox: 'inbox' }, changes), ['a']);
  assert.deepEqual(await idsOf({ inMailbox: 'archive' }, changes), ['b']);
  const mailboxes = (await answer([['Mailbox/get', {}]], changes))?.[0]?.list as Mailbox[];
  assert.equal(mailboxes.map((it) => `${it.unreadEmails}/${it.totalEmails}`).join(), '1/1,90/91,0/0');
});

test('the copy is bounded in emails and in bytes', () => {
  const threads = range(100).map((id) => ({ id: `T${id}`, emailIds: range(80).map((number) => `${id}-${number}`) }));
  const heads = threads.map(({ id, emailIds }) => ({ id: emailIds[0] ?? '', threadId: id }));
  const chosen = chooseThreads(heads, new Map(threads.map((thread) => [thread.id, thread])));
  assert.equal(chosen.flatMap(({ emailIds }) => emailIds).length, limits.COPIED_EMAILS_MAX);
  assert.equal(chosen[0]?.emailIds.length, limits.THREAD_EMAILS_MAX + 1);
  assert.deepEqual(chosen.at(-1)?.emailIds, ['99-0']);

  const half = limits.BODY_BYTES_MAX / 2;
  const sizes = { first: half, damaged: 0, second: half, third: 1 };
  assert.deepEqual(fittingIds(['new', ...Object.keys(sizes), 'older'], sizes), ['new', 'first', 'second']);
  assert.equal(fittingIds(range(5_000).map(String), {}).length, limits.BODIES_MAX);
});

const NOW_MS = 2 * limits.NEW_MAIL_AGE_MS_MAX;

function arrival(id: string, ageMs: number, rest: Partial<Arrival> = {}): Arrival {
  const from = [{ name: 'Ann', email: 'ann@a.org' }];
  return { id, threadId: id, key: id, timeMs: NOW_MS - ageMs, keywords: {}, from, subject: id, ...rest };
}

test('mail is new once, and not because it is imported, marked unread, or comes into view', () => {
  const inbox = range(limits.CHECKED_EMAILS_MAX).map((age) => arrival(String(age), 10 + age));
  const first = findNew(inbox, undefined, NOW_MS);
  assert.deepEqual(first.fresh, []);
  // A message may be delivered after a later one.
  const [late, read] = [arrival('late', 20), arrival('read', 0, { keywords: { $seen: true } })];
  const second = findNew([read, late, ...inbox.slice(9), arrival('below', 1_000)], first.known, NOW_MS);
  assert.deepEqual(second.fresh, [late]);
  assert.deepEqual(findNew([{ ...read, keywords: {} }, late, ...inbox], second.known, NOW_MS).fresh, []);
  assert.deepEqual(findNew([arrival('imported', NOW_MS - 1)], { keys: [], floorMs: 0 }, NOW_MS).fresh, []);
});

test('own and muted mail is announced only when it wakes', () => {
  assert.equal(isWanted(arrival('a', 0), ['bob@a.org'], ['b']), true);
  assert.equal(isWanted(arrival('a', 0), ['Ann@A.org'], []), false);
  assert.equal(isWanted(arrival('a', 0), [], ['a']), false);
  assert.equal(isWanted(arrival('a', 0, { keywords: { $new: true } }), ['ann@a.org'], []), true);
});

test('a notification names one message, sums up several, and cannot be made to lie', () => {
  const words = { general: '', noSender: 'Nobody', noSubject: 'Nothing', counts: ['0', '1', 'Two', 'Many'] };
  const texts = { ...words, locale: 'en', direction: 'ltr' as const };
  const forged = arrival('a', 0, { from: [{ name: 'boss@a.org', email: 'eve@b.org' }], subject: 'One\n\u202eTwo' });
  assert.deepEqual(describe([forged], texts), { title: 'eve@b.org', body: 'One Two', path: '/mail/inbox/~a' });
  const empty = arrival('b', 0, { from: null, subject: null });
  const two = { title: 'Two', body: 'Nobody – Nothing\nAnn – c', path: '/' };
  assert.deepEqual(describe([empty, arrival('c', 0)], texts), two);
  const many = describe(
    range(9).map((id) => arrival(String(id), 0, { threadId: 'T' })),
    texts,
  );
  assert.deepEqual([many.title, many.body.split('\n').length, many.path], ['Many', 4, '/mail/inbox/~0']);
});

test('the service worker takes only the paths of the page for it', () => {
  const paths = ['/', '/mail', '/search/q=a', '/mailbox', '//mail', '/account', '/jmap/download/mail', '/remote-frame'];
  assert.deepEqual(paths.filter(isPagePath), paths.slice(0, 3));
});

test('an action is pending until it has succeeded or failed', async () => {
  const actions = [asPendingWrite(Promise.resolve(1)), asPendingWrite(Promise.reject(new Error('refused')))];
  assert.equal(pendingWrites.value, 2);
  const outcomes = (await Promise.allSettled(actions)).map(({ status }) => status);
  assert.deepEqual(outcomes, ['fulfilled', 'rejected']);
  assert.equal(pendingWrites.value, 0);
});
