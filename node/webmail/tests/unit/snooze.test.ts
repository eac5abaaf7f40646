// The times that Snooze offers, what it changes, and how that is undone.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { weekOf } from '../../src/date-values';
import type { Role } from '../../src/jmap/types';
import { snoozeChanges, snoozeSource, unsnoozeChanges } from '../../src/organize/snooze-changes';
import { snoozeTimes } from '../../src/organize/snooze-times';
import { inverse, patchOf, withoutNoOps, type EmailChange } from '../../src/store/email-writes';
import type { EmailState } from '../../src/store/emails';

process.env.TZ = 'Europe/Berlin';

const UNTIL = '2027-01-04T07:00:00Z';
const folders = { roleOf: (id?: string) => (id === 'project' ? undefined : (id as Role)) };
const email = (id: string, folder: string): EmailState => ({
  id,
  threadId: 'T',
  mailboxIds: { [folder]: true },
  keywords: {},
});
const waiting = { ...email('w', 'snoozed'), snoozed: { until: UNTIL, moveToMailboxId: 'project' } };

const timesAt = (now: string, weekend = [6, 0]) =>
  Object.fromEntries(
    snoozeTimes(new Date(now), weekend).map(([name, time]) => [name, time.toISOString().slice(5, 16)]),
  );
const patches = (changes: EmailChange[]) => changes.flatMap(withoutNoOps).map(patchOf);
const undoPatches = (changes: EmailChange[]) =>
  patches(changes.flatMap(withoutNoOps).map((change) => inverse(change, 'snoozed')));

test('mornings are at 8, also after the clocks have changed', () => {
  assert.deepEqual(timesAt('2027-03-26T10:20+01:00'), {
    today: '03-26T12:00',
    tomorrow: '03-27T07:00',
    weekend: '03-27T07:00',
    nextWeek: '03-29T06:00',
  });
  assert.deepEqual(timesAt('2027-10-30T22:00+02:00'), {
    tomorrow: '10-31T07:00',
    nextWeekend: '11-06T07:00',
    nextWeek: '11-01T07:00',
  });
});

test('later today is three hours later, also in the hour that comes twice', () => {
  assert.equal(timesAt('2027-10-31T02:40+02:00').today, '10-31T04:00');
  assert.equal(timesAt('2027-10-31T02:40+01:00').today, '10-31T05:00');
  assert.equal(timesAt('2027-03-28T01:10+01:00').today, '03-28T03:00');
});

test('the next week begins after the weekend of the region', () => {
  assert.deepEqual(
    [weekOf('de-AT').weekend.sort(), weekOf('ar-EG').weekend],
    [
      [0, 6],
      [5, 6],
    ],
  );
  assert.equal(timesAt('2027-01-04T06:00+01:00').nextWeek, '01-11T07:00');
  const { weekend, nextWeek } = timesAt('2027-01-04T06:00+01:00', [5, 6]);
  assert.deepEqual([weekend, nextWeek], ['01-08T07:00', '01-10T07:00']);
});

test('mail returns to the inbox or to a folder of the user, and sent mail stays in Sent', () => {
  const thread = [email('a', 'archive'), email('b', 'project'), email('c', 'sent'), email('d', 'sent')];
  const from = (folder: string) => patches(snoozeChanges(thread, folder, 'snoozed', UNTIL, folders));
  const snoozed = (moveToMailboxId: string | null) => ({
    'mailboxIds/snoozed': true,
    snoozed: { until: UNTIL, moveToMailboxId },
  });
  assert.deepEqual(from('archive'), [{ 'mailboxIds/archive': null, ...snoozed(null) }]);
  assert.deepEqual(from('project'), [{ 'mailboxIds/project': null, ...snoozed('project') }]);
  assert.deepEqual(from('sent'), [snoozed(null)]);
});

test('in a search, a conversation leaves the inbox rather than the folder of the hit', () => {
  const source = (...emails: EmailState[]) => snoozeSource(emails, 'hit', undefined, folders);
  assert.equal(source(email('hit', 'project'), email('b', 'inbox')), 'inbox');
  assert.equal(source(email('hit', 'project'), email('b', 'archive')), 'project');
  assert.equal(source(email('hit', 'trash')), undefined);
});

test('mail is not snoozed from a restored folder, to which it could not return', () => {
  const source = (hit: EmailState) => snoozeSource([hit], 'hit', undefined, folders, ['restored']);
  assert.equal(source({ ...email('hit', 'restored'), mailboxIds: { restored: true, project: true } }), 'project');
  assert.equal(source(email('hit', 'restored')), undefined);
});

test('another time keeps the folder, and its undo restores the former time', () => {
  const changes = snoozeChanges([waiting], 'snoozed', 'snoozed', '2027-02-01T07:00:00Z', folders);
  assert.deepEqual(patches(changes), [{ snoozed: { until: '2027-02-01T07:00:00Z', moveToMailboxId: 'project' } }]);
  assert.deepEqual(undoPatches(changes), [{ snoozed: waiting.snoozed }]);
});

test('mail that an undo puts back into Snoozed gets its time again', () => {
  const changes = unsnoozeChanges([waiting], 'snoozed', 'inbox', folders);
  assert.deepEqual(patches(changes), [{ 'mailboxIds/snoozed': null, 'mailboxIds/project': true }]);
  assert.deepEqual(undoPatches(changes), [
    { 'mailboxIds/snoozed': true, 'mailboxIds/project': null, snoozed: waiting.snoozed },
  ]);
  const woken = { ...waiting, mailboxIds: { inbox: true as const } };
  assert.deepEqual(undoPatches(snoozeChanges([woken], 'inbox', 'snoozed', UNTIL, folders)), [
    { 'mailboxIds/inbox': true, 'mailboxIds/snoozed': null },
  ]);
});
