// Times around changes of the clock: showing, moving, reminders, and free times.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { alertAt, dueTime, minutesOf } from '../../src/calendar/alerts';
import { DAY_MS, HOUR_MS, parseDate, toInstant, toWall, zoneName } from '../../src/calendar/clock';
import { PARTICIPANT_ID, spanOf, type Alert, type WholeEvent } from '../../src/calendar/event';
import { nextFreeStart, without } from '../../src/calendar/free-times';
import { dragged, selected, shifted, STEP_MS, timePatch, type Grip } from '../../src/calendar/moves';
import { at, BERLIN, event, span } from '../support/events';

const between = (start: string, end: string) => event({ utcStart: `${start}:00Z`, utcEnd: `${end}:00Z` });

function moved(one: WholeEvent, grip: Grip, byMs: number) {
  const before = spanOf(one, BERLIN);
  assert.ok(before);
  return Object.values(timePatch(one, before, shifted(before, grip, byMs), BERLIN));
}

test('a time that occurs twice or never has the offset from before the change', () => {
  // The examples of RFC 5545 3.3.5.
  assert.equal(toInstant(at('2007-11-04T01:30'), 'America/New_York'), at('2007-11-04T05:30'));
  assert.equal(toInstant(at('2007-03-11T02:30'), 'America/New_York'), at('2007-03-11T07:30'));
  assert.equal(toInstant(at('2026-03-29T03:00'), BERLIN), at('2026-03-29T01:00'));
  assert.equal(toInstant(at('2026-10-25T03:00'), BERLIN), at('2026-10-25T02:00'));
  assert.equal(toWall(at('2026-07-01T12:00'), 'Asia/Kathmandu'), at('2026-07-01T17:45'));
  assert.equal(toWall(at('2026-01-01T12:00'), 'America/St_Johns'), at('2026-01-01T08:30'));
});

test('the server gets a zone that it knows, and a date that exists', () => {
  const reported = ['Asia/Calcutta', BERLIN, 'Etc/Unknown', '+02:00', undefined];
  assert.deepEqual(reported.map(zoneName), ['Asia/Kolkata', BERLIN, 'UTC', 'UTC', 'UTC']);
  assert.equal(parseDate('2028-02-29'), at('2028-02-29'));
  for (const wrong of ['2026-02-30', '0202-01-01', '2026-3-2', 'week', '']) assert.equal(parseDate(wrong), undefined);
});

test('an event is shown on the clock, and whole days stay whole', () => {
  const night = between('2026-03-29T00:30', '2026-03-29T01:30');
  assert.deepEqual(spanOf(night, BERLIN), span('2026-03-29T01:30', '2026-03-29T03:30'));
  const repeated = between('2026-10-25T00:45', '2026-10-25T01:15');
  assert.deepEqual(spanOf(repeated, BERLIN), span('2026-10-25T02:45', '2026-10-25T02:45'));
  // In Havana, 8 March 2026 begins at 01:00.
  const day = { ...between('2026-03-07T05:00', '2026-03-08T05:00'), showWithoutTime: true };
  assert.deepEqual(spanOf(day, 'America/Havana'), span('2026-03-07', '2026-03-08'));
  assert.equal(spanOf(event({ utcStart: null }), BERLIN), undefined);
});

test('an event that is moved across a change keeps its time of day and its length', () => {
  const saturday = between('2026-03-28T08:00', '2026-03-28T09:00');
  assert.deepEqual(moved(saturday, 'whole', DAY_MS), ['2026-03-29T07:00:00Z', '2026-03-29T08:00:00Z']);
  // To 01:30, so that the hour ends at 03:30.
  assert.deepEqual(moved(saturday, 'whole', 16.5 * HOUR_MS), ['2026-03-29T00:30:00Z', '2026-03-29T01:30:00Z']);
  const weekend = between('2026-03-20T17:00', '2026-03-22T17:00');
  assert.deepEqual(moved(weekend, 'whole', 7 * DAY_MS), ['2026-03-27T17:00:00Z', '2026-03-29T16:00:00Z']);
  const day = { ...between('2026-03-27T23:00', '2026-03-28T23:00'), showWithoutTime: true };
  assert.deepEqual(moved(day, 'end', DAY_MS), ['2026-03-28T00:00:00', 'P2D']);
});

test('a new end leaves a start in the repeated hour where it is', () => {
  const second = between('2026-10-25T01:30', '2026-10-25T02:30');
  assert.deepEqual(moved(second, 'end', HOUR_MS), ['2026-10-25T01:30:00Z', '2026-10-25T03:30:00Z']);
  assert.deepEqual(moved(second, 'whole', 0), [second.utcStart, second.utcEnd]);
});

test('dragging goes by steps, and leaves an event at least one', () => {
  const [odd, from] = [span('2026-03-02T09:05', '2026-03-02T10:05'), at('2026-03-02T09:30')];
  assert.deepEqual(
    dragged(odd, 'whole', from, at('2026-03-03T09:58'), STEP_MS),
    span('2026-03-03T09:35', '2026-03-03T10:35'),
  );
  assert.deepEqual(
    dragged(odd, 'end', from, at('2026-03-02T05:00'), STEP_MS),
    span('2026-03-02T09:05', '2026-03-02T09:20'),
  );
  assert.deepEqual(selected(at('2026-03-02T10:20'), from, STEP_MS), span('2026-03-02T09:30', '2026-03-02T10:30'));
  assert.deepEqual(selected(at('2026-03-02'), at('2026-03-04'), DAY_MS), span('2026-03-02', '2026-03-05'));
});

test('a reminder is due from its time until the event is over', () => {
  const due = (now: string, changes: Partial<WholeEvent> = {}) =>
    dueTime(event({ alerts: { 1: alertAt(-60), 2: alertAt(-10) }, ...changes }), at(`2026-03-02T${now}`), BERLIN);
  const [early, late] = [at('2026-03-02T07:00'), at('2026-03-02T07:50')];
  assert.deepEqual(
    ['06:59', '07:00', '07:50', '08:59', '09:00'].map((now) => due(now)),
    [undefined, early, late, late, undefined],
  );
  assert.equal(due('07:55', { status: 'cancelled' }), undefined);
  const participants = { me: { calendarAddress: 'mailto:me@a.org', participationStatus: 'declined' } };
  assert.equal(due('07:55', { isOrigin: false, participants, [PARTICIPANT_ID]: 'me' }), undefined);
  const only = (alert: Alert) => due('07:55', { alerts: { 1: alert } });
  assert.equal(only({ ...alertAt(-10), acknowledged: '2026-03-02T07:51:00Z' }), undefined);
  assert.equal(only({ trigger: { when: '2026-03-02T07:00:00Z' } }), early);
  assert.equal(only({ trigger: { offset: '-PT2H', relativeTo: 'end' } }), early);
  assert.equal(only({ trigger: { offset: '-P99999999999W' } }), undefined);
  for (const minutes of [0, -10, -900, 540, -10_080]) assert.equal(minutesOf(alertAt(minutes)), minutes);
});

test('a reminder counts days on the clock', () => {
  const sunday = { ...between('2026-03-29T07:00', '2026-03-29T08:00'), alerts: { 1: alertAt(-1440) } };
  assert.equal(dueTime(sunday, at('2026-03-29T06:00'), 'UTC'), at('2026-03-28T08:00'));
  const day = { ...between('2026-03-28T23:00', '2026-03-29T22:00'), showWithoutTime: true, timeZone: null };
  assert.equal(
    dueTime({ ...day, alerts: { 1: alertAt(540) } }, at('2026-03-29T12:00'), BERLIN),
    at('2026-03-29T07:00'),
  );
});

test('the next free time is within working hours', () => {
  const wanted = span('2026-03-06T14:00', '2026-03-06T15:00');
  const next = (busyUntil: string, knownUntil = '2026-03-20') =>
    nextFreeStart([span('2026-03-06T14:00', busyUntil)], wanted, at(knownUntil), [6, 0]);
  assert.equal(next('2026-03-06T16:10'), at('2026-03-06T16:30'));
  assert.equal(next('2026-03-06T17:10'), at('2026-03-09T08:00'));
  assert.equal(next('2026-03-06T17:10', '2026-03-09'), undefined);
  assert.deepEqual(without([{ start: 1, end: 9, isTentative: false }], { start: 1, end: 4 }), [
    { start: 4, end: 9, isTentative: false },
  ]);
});
