// Invitations: time zones, whole days, recurrence and people.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readInvitation } from '../../src/message/invitation';

function read(event: string[], calendar: string[] = []) {
  const lines = ['BEGIN:VCALENDAR', ...calendar, 'BEGIN:VEVENT', ...event, 'END:VEVENT', 'END:VCALENDAR'];
  const invitation = readInvitation(lines.join('\r\n'), { locale: 'en-GB', timeZone: 'UTC' });
  assert.ok(invitation);
  return invitation;
}

function zone(summerRule: string): string[] {
  const observance = (name: string, from: string, to: string, rule: string) => [
    ...[`BEGIN:${name}`, 'DTSTART:16010101T020000', `TZOFFSETFROM:${from}`, `TZOFFSETTO:${to}`],
    ...[`RRULE:${rule}`, `END:${name}`],
  ];
  const winter = observance('STANDARD', '+0400', '+0300', 'FREQ=YEARLY;INTERVAL=1;BYDAY=-1SU;BYMONTH=10');
  const summer = observance('DAYLIGHT', '+0300', '+0400', summerRule);
  return ['BEGIN:VTIMEZONE', 'TZID:Custom', ...winter, ...summer, 'END:VTIMEZONE'];
}

test('a time is converted from a named, a defined or a Windows zone', () => {
  const at = (zoneId: string, time: string, calendar?: string[]) =>
    read([`DTSTART;TZID=${zoneId}:${time}`, 'DURATION:PT30M'], calendar).when;
  assert.match(at('Europe/Berlin', '20260701T180000'), /1 Jul 2026.*16:00.*16:30 UTC/);
  assert.match(at('Asia/Kolkata', '20260701T180000'), /12:30.*13:00/);
  assert.match(at('Pacific Standard Time', '20260115T090000'), /17:00.*17:30/);
  const ordinary = zone('FREQ=YEARLY;BYMONTH=3;BYDAY=-1SU');
  assert.match(at('Custom', '20260701T180000', ordinary), /14:00.*14:30/);
  assert.match(at('Custom', '20261201T180000', ordinary), /15:00.*15:30/);
  // The examples of RFC 5545 3.3.5: a time that occurs twice, and one that does not occur.
  assert.match(at('America/New_York', '20071104T013000'), /5:30.*6:00/);
  assert.match(at('America/New_York', '20070311T023000'), /7:30.*8:00/);
});

test('an unknown zone is named, and a rule that would never end is not expanded', () => {
  assert.match(read(['DTSTART;TZID=Mars:20260701T180000']).when, /18:00 \(time zone Mars\)/);
  assert.match(read(['DTSTART;TZID=Custom:20260701T180000'], zone('FREQ=SECONDLY')).when, /18:00 \(time zone Custom\)/);
  assert.match(read(['DTSTART:20260701T180000']).when, /18:00$/);
});

test('a zone that refers to itself is not expanded', () => {
  const lines = zone('FREQ=YEARLY;BYDAY=-1SU;BYMONTH=3').map((line) =>
    line.replace('DAYLIGHT', 'X').replace('DTSTART:', 'DTSTART;TZID=Custom:'),
  );
  assert.match(read(['DTSTART;TZID=Custom:20260701T180000'], lines).when, /18:00 \(time zone Custom\)/);
});

test('whole days end on the day before DTEND', () => {
  const days = (end: string) => read(['DTSTART;VALUE=DATE:20260701', `DTEND;VALUE=DATE:${end}`]).when;
  assert.match(days('20260702'), /^Wed,? 1 Jul 2026, all day$/);
  assert.match(days('20260704'), /^Wed,? 1.*Fri,? 3 Jul 2026, all day$/);
});

test('recurrence is put into words', () => {
  const repeats = (rule: string, ...more: string[]) => read([`RRULE:${rule}`, ...more]).repeats;
  assert.equal(repeats('FREQ=WEEKLY;INTERVAL=2;BYDAY=MO,TH;COUNT=6'), 'Every 2 weeks on Monday, Thursday, 6 times');
  assert.equal(repeats('FREQ=MONTHLY;BYDAY=-1FR;UNTIL=20261231'), 'Every month on the last Friday, until 31 Dec 2026');
  assert.equal(repeats('FREQ=YEARLY;BYDAY=TU;BYSETPOS=2;BYMONTH=5'), 'Every year on the second Tuesday in May');
  assert.equal(repeats('FREQ=DAILY', 'EXDATE:20260702T100000Z'), 'Every day, with exceptions');
  assert.equal(repeats('FREQ=YEARLY;BYWEEKNO=20'), 'On several dates');
});

test('people, answers and cancellations are read', () => {
  const people = ['ORGANIZER;CN=Ann:MAILTO:ann@a.org', 'ATTENDEE;PARTSTAT=DECLINED:mailto:bob@a.org'];
  const { kind, organizer, attendees } = read(people, ['METHOD:CANCEL']);
  assert.deepEqual([kind, organizer?.name, organizer?.email], ['cancellation', 'Ann', 'ann@a.org']);
  assert.deepEqual(attendees, [{ name: null, email: 'bob@a.org', answer: 'declined' }]);
});

test('a file without an event has no invitation, and a damaged one is an error', () => {
  assert.equal(readInvitation('BEGIN:VCALENDAR\r\nEND:VCALENDAR', { locale: 'en' }), undefined);
  assert.throws(() => readInvitation('BEGIN:VCALENDAR\r\nnonsense', { locale: 'en' }));
});
