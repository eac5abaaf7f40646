// Which messages a move changes, and how a change is sent and undone.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { moveChanges, visibleEmails, type Scope } from '../../src/mail/scope';
import { inverse, patchOf, stateAfter, withoutNoOps } from '../../src/store/email-writes';
import type { EmailState } from '../../src/store/emails';

const email = (id: string, ...folders: string[]): EmailState => ({
  id,
  threadId: 'T',
  mailboxIds: Object.fromEntries(folders.map((folder) => [folder, true])),
  keywords: {},
});
const thread = [email('a', 'inbox', 'project'), email('b', 'sent'), email('c', 'trash'), email('d', 'archive')];
const scope = (mailboxId?: string): Scope => ({
  mailboxId,
  discardedIds: ['junk', 'trash'],
  ownIds: ['sent', 'drafts'],
  restoredIds: ['restored'],
});

function moved(mailboxId: string | undefined, foundId: string, target: string): string[] {
  const states = moveChanges(thread, foundId, target, scope(mailboxId)).flatMap(withoutNoOps).map(stateAfter);
  return states.map(({ id, mailboxIds }) => `${id} ${Object.keys(mailboxIds).sort().join()}`);
}

test('a conversation spans all folders but Junk and Trash', () => {
  const ids = (mailboxId: string) => visibleEmails(thread, scope(mailboxId)).map(({ id }) => id);
  assert.deepEqual([ids('inbox'), ids('trash')], [['a', 'b', 'd'], ['c']]);
});

test('a move from a folder leaves all other folders alone', () => {
  assert.deepEqual(moved('inbox', 'a', 'trash'), ['a project,trash']);
});

test('a move from a search keeps own replies in Sent, unless the found one is deleted', () => {
  assert.deepEqual(moved(undefined, 'b', 'archive'), ['a archive']);
  assert.deepEqual(moved(undefined, 'b', 'trash'), ['a trash', 'b trash', 'd trash']);
});

test('sent mail that has returned from Snoozed stays in Sent when a search archives it', () => {
  const patches = (target: string) =>
    moveChanges([email('a', 'sent', 'inbox')], 'a', target, scope())
      .flatMap(withoutNoOps)
      .map(patchOf);
  assert.deepEqual(patches('archive'), [{ 'mailboxIds/inbox': null, 'mailboxIds/archive': true }]);
  assert.deepEqual(patches('trash'), [{ 'mailboxIds/sent': null, 'mailboxIds/inbox': null, 'mailboxIds/trash': true }]);
});

test('a copy in a restored folder does not change where a message counts', () => {
  const copied = [email('a', 'inbox'), email('b', 'sent', 'restored'), email('c', 'trash', 'restored')];
  const changed = moveChanges(copied, 'a', 'archive', scope()).map((change) => change.email.id);
  assert.deepEqual(changed, ['a']);
});

test('a move from a search leaves a restored copy alone, unless there is no other', () => {
  const patches = (...folders: string[]) =>
    moveChanges([email('a', ...folders)], 'a', 'archive', scope())
      .flatMap(withoutNoOps)
      .map(patchOf);
  assert.deepEqual(patches('inbox', 'restored'), [{ 'mailboxIds/inbox': null, 'mailboxIds/archive': true }]);
  assert.deepEqual(patches('restored'), [{ 'mailboxIds/restored': null, 'mailboxIds/archive': true }]);
});

test('a hit in Trash stands only for what is there', () => {
  assert.deepEqual(moved(undefined, 'c', 'archive'), ['c archive']);
});

test('undo takes back only what the change has done', () => {
  const before = email('a', 'inbox', 'project');
  const [change] = withoutNoOps({
    email: before,
    mailboxIds: { inbox: false, project: true },
    keywords: { 'a/~b': true },
  });
  assert.ok(change);
  assert.deepEqual(patchOf(change), { 'mailboxIds/inbox': null, 'keywords/a~1~0b': true });
  assert.deepEqual(stateAfter(inverse(change)), before);
});
