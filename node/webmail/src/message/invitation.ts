// Reads the event in a calendar file (RFC 5545, RFC 5546), and puts its times into words. No I/O.
import ICAL from 'ical.js';
import type { Address } from '../jmap/types';
import { text } from '../text';
import { instantOf, wallClock } from './time-zones';

const messages = text.message.invitation;
const DAY_MS = 86_400_000;
const WEEKDAYS = ['SU', 'MO', 'TU', 'WE', 'TH', 'FR', 'SA'];

export interface Attendee extends Address {
  answer?: string;
}

export interface Invitation {
  kind: keyof typeof messages.kinds;
  title: string;
  when: string;
  repeats: string;
  place: string;
  description: string;
  organizer?: Address;
  attendees: Attendee[];
  otherEvents: number;
}

/** The time zone is the browser's own, unless it is given. */
export interface Viewer {
  locale: string;
  timeZone?: string;
}

/** `undefined` if the file has no event. Throws if it is damaged. */
export function readInvitation(source: string, viewer: Viewer): Invitation | undefined {
  const parsed = ICAL.parse(source.trim()) as unknown[];
  const calendar = new ICAL.Component(Array.isArray(parsed[0]) ? parsed[0] : parsed);
  const events = calendar.getAllSubcomponents('vevent');
  // The others with the same UID change single dates of it.
  const event = events.find((one) => !one.hasProperty('recurrence-id')) ?? events[0];
  if (!event) return undefined;
  const method = textOf(calendar, 'method').toUpperCase();
  const isCancelled = method === 'CANCEL' || textOf(event, 'status').toUpperCase() === 'CANCELLED';
  const others = events.filter((other) => other !== event);
  const changes = others.filter((other) => other.hasProperty('recurrence-id')).length;
  return {
    kind: isCancelled ? 'cancellation' : method === 'REPLY' ? 'reply' : method === 'REQUEST' ? 'invitation' : 'event',
    title: textOf(event, 'summary'),
    when: describeTime(event, viewer),
    repeats: describeRecurrence(event, changes > 0, viewer),
    place: textOf(event, 'location'),
    description: textOf(event, 'description'),
    organizer: event.getAllProperties('organizer').map(personOf)[0],
    attendees: event.getAllProperties('attendee').map(personOf),
    otherEvents: others.length - changes,
  };
}

function textOf(component: ICAL.Component, name: string): string {
  const value = component.getFirstPropertyValue(name);
  return typeof value === 'string' ? value.trim() : '';
}

function parameterOf(property: ICAL.Property | null, name: string): string | undefined {
  return property?.getFirstParameter(name);
}

function personOf(property: ICAL.Property): Attendee {
  const value = property.getFirstValue();
  const answers: Partial<Record<string, string>> = messages.answers;
  return {
    name: parameterOf(property, 'cn') ?? null,
    email: typeof value === 'string' && /^mailto:/i.test(value) ? value.slice('mailto:'.length) : '',
    answer: answers[parameterOf(property, 'partstat')?.toUpperCase() ?? ''],
  };
}

/** Without `instant`, only the clock's reading is known: for a date, a floating time, or an unknown zone. */
function momentOf(event: ICAL.Component, name: string) {
  const property = event.getFirstProperty(name);
  const time = property?.getFirstValue();
  if (!(time instanceof ICAL.Time)) return undefined;
  const [wall, zoneId] = [wallClock(time), parameterOf(property, 'tzid')];
  if (time.isDate) return { wall, isDate: true };
  if (time.zone === ICAL.Timezone.utcTimezone) return { wall, instant: wall };
  return { wall, zoneId, instant: zoneId === undefined ? undefined : instantOf(time, zoneId) };
}

function describeTime(event: ICAL.Component, { locale, timeZone }: Viewer): string {
  const [start, end] = [momentOf(event, 'dtstart'), momentOf(event, 'dtend')];
  if (!start) return '';
  const duration = event.getFirstPropertyValue('duration');
  const durationMs = duration instanceof ICAL.Duration ? duration.toSeconds() * 1000 : 0;
  const wallMs = end ? end.wall - start.wall : durationMs;
  const range = (from: number, lengthMs: number, options: Intl.DateTimeFormatOptions) => {
    const day = { weekday: 'short', day: 'numeric', month: 'short', year: 'numeric' } as const;
    return new Intl.DateTimeFormat(locale, { ...day, ...options }).formatRange(from, from + Math.max(lengthMs, 0));
  };
  // The end of a range of dates is the first day after it.
  if (start.isDate) return messages.allDay(range(start.wall, wallMs - DAY_MS, { timeZone: 'UTC' }));
  const clock = { hour: 'numeric', minute: '2-digit' } as const;
  if (start.instant !== undefined) {
    const lengthMs = end?.instant === undefined ? wallMs : end.instant - start.instant;
    return range(start.instant, lengthMs, { ...clock, timeZone, timeZoneName: 'short' });
  }
  const reading = range(start.wall, wallMs, { ...clock, timeZone: 'UTC' });
  return start.zoneId === undefined ? reading : messages.inZone(reading, start.zoneId);
}

/** The rule is never expanded. Its days are those of the event's own zone. */
function describeRecurrence(event: ICAL.Component, hasChanges: boolean, { locale, timeZone }: Viewer): string {
  const rule = event.getFirstPropertyValue('rrule');
  if (!(rule instanceof ICAL.Recur)) return event.hasProperty('rdate') ? messages.irregular : '';
  const { BYDAY = [], BYMONTHDAY = [], BYMONTH = [], BYSETPOS = [], ...rest } = rule.parts as RuleParts;
  const [position] = BYSETPOS;
  const isPositionPlain = position === undefined || (BYSETPOS.length === 1 && BYDAY.length === 1);
  if (Object.keys(rest).length > 0 || !isPositionPlain || !(rule.freq as string | undefined)) return messages.irregular;
  const format = (ms: number, options: Intl.DateTimeFormatOptions) =>
    new Date(ms).toLocaleDateString(locale, { timeZone: 'UTC', ...options });
  const weekdays = BYDAY.map((day) => {
    // 1 January 2023 was a Sunday.
    const name = format(Date.UTC(2023, 0, 1 + WEEKDAYS.indexOf(day.slice(-2))), { weekday: 'long' });
    const nth = Number(day.slice(0, -2)) || position;
    return nth ? nthWeekday(nth, name) : name;
  });
  const days = [...weekdays, ...BYMONTHDAY.map(messages.monthDay)];
  const months = BYMONTH.map((month) => format(Date.UTC(2023, month - 1), { month: 'long' }));
  const { count, until } = rule;
  const untilZone = until?.zone === ICAL.Timezone.utcTimezone ? timeZone : 'UTC';
  let words = messages.every[rule.freq as keyof typeof messages.every](rule.interval);
  if (days.length > 0) words = messages.on(words, days);
  if (months.length > 0) words = messages.in(words, months);
  if (count) words = messages.times(words, count);
  if (until) words = messages.until(words, format(wallClock(until), { dateStyle: 'medium', timeZone: untilZone }));
  const hasExceptions = hasChanges || event.hasProperty('exdate') || event.hasProperty('rdate');
  return hasExceptions ? messages.withExceptions(words) : words;
}

/** A negative position counts from the end. */
function nthWeekday(position: number, day: string): string {
  const { first, second, third, fourth, last, fromStart, fromEnd } = messages.nth;
  if (position < 0) return position === -1 ? last(day) : fromEnd(-position, day);
  return [first, second, third, fourth][position - 1]?.(day) ?? fromStart(position, day);
}

interface RuleParts {
  BYDAY?: string[];
  BYMONTHDAY?: number[];
  BYMONTH?: number[];
  BYSETPOS?: number[];
}
