// Days and times as a clock shows them, and their instants in a time zone. No I/O.
//
// Invariant: nothing here depends on the zone of the browser, except `userZone`. On a clock, every day has 24 hours.

/** What a clock shows, in milliseconds since 1970 as if that were UTC. A day is its midnight. */
export type Wall = number;

/** The end of whole days is the midnight after the last one. */
export interface Span {
  start: Wall;
  end: Wall;
  isAllDay: boolean;
}

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** The dates that a field or a URL may name. Somebody who types a year passes through 2, 20 and 202. */
export const DATE_LIMITS = { min: '1000-01-01', max: '8999-12-31' };

/** Chromium and Safari still report the former names, which many servers no longer have. */
const RENAMED_ZONES: Partial<Record<string, string>> = {
  'Africa/Asmera': 'Africa/Asmara',
  'America/Buenos_Aires': 'America/Argentina/Buenos_Aires',
  'America/Catamarca': 'America/Argentina/Catamarca',
  'America/Coral_Harbour': 'America/Atikokan',
  'America/Cordoba': 'America/Argentina/Cordoba',
  'America/Godthab': 'America/Nuuk',
  'America/Indianapolis': 'America/Indiana/Indianapolis',
  'America/Jujuy': 'America/Argentina/Jujuy',
  'America/Louisville': 'America/Kentucky/Louisville',
  'America/Mendoza': 'America/Argentina/Mendoza',
  'Asia/Calcutta': 'Asia/Kolkata',
  'Asia/Katmandu': 'Asia/Kathmandu',
  'Asia/Rangoon': 'Asia/Yangon',
  'Asia/Saigon': 'Asia/Ho_Chi_Minh',
  'Atlantic/Faeroe': 'Atlantic/Faroe',
  'Europe/Kiev': 'Europe/Kyiv',
  'Pacific/Enderbury': 'Pacific/Kanton',
  'Pacific/Ponape': 'Pacific/Pohnpei',
  'Pacific/Truk': 'Pacific/Chuuk',
};

const offsetFormats = new Map<string, Intl.DateTimeFormat | undefined>();

/** `undefined` if the browser does not know the zone. */
function offsetFormat(timeZone: string): Intl.DateTimeFormat | undefined {
  if (!offsetFormats.has(timeZone)) {
    try {
      offsetFormats.set(timeZone, new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' }));
    } catch {
      offsetFormats.set(timeZone, undefined);
    }
  }
  return offsetFormats.get(timeZone);
}

export function isKnownZone(zone: string): boolean {
  return offsetFormat(zone) !== undefined;
}

/** The name in the IANA database for what a browser reports, which may be nothing or a mere offset. */
export function zoneName(reported: string | undefined): string {
  if (!reported?.includes('/') || reported === 'Etc/Unknown') return 'UTC';
  return RENAMED_ZONES[reported] ?? reported;
}

export const userZone = zoneName(new Intl.DateTimeFormat('en').resolvedOptions().timeZone);

function offsetAt(instant: number, zone: string): number {
  const written = offsetFormat(zone)?.format(instant) ?? '';
  const [, sign = '+', hours = '0', minutes = '0', seconds = '0'] =
    /GMT([+−-])(\d+):(\d+)(?::(\d+))?/.exec(written) ?? [];
  return (sign === '+' ? 1 : -1) * (Number(hours) * HOUR_MS + Number(minutes) * MINUTE_MS + Number(seconds) * 1000);
}

export function toWall(instant: number, zone: string): Wall {
  return instant + offsetAt(instant, zone);
}

/** A time that a change of the clock repeats or skips has the offset from before the change (RFC 5545 3.3.5). */
export function toInstant(wall: Wall, zone: string): number {
  const [before, after] = [offsetAt(wall - DAY_MS, zone), offsetAt(wall + DAY_MS, zone)];
  const isAfter = offsetAt(wall - before, zone) !== before && offsetAt(wall - after, zone) === after;
  return wall - (isAfter ? after : before);
}

export function wallNow(): Wall {
  return toWall(Date.now(), userZone);
}

export function dayOf(wall: Wall): Wall {
  return Math.floor(wall / DAY_MS) * DAY_MS;
}

/** What ends at midnight does not reach into the next day. */
export function lastDayOf({ start, end }: Pick<Span, 'start' | 'end'>): Wall {
  return dayOf(Math.max(start, end - 1));
}

export function touchesDay(span: Span, day: Wall): boolean {
  return dayOf(span.start) <= day && day <= lastDayOf(span);
}

export function daysFrom(first: Wall, count: number): Wall[] {
  return Array.from({ length: count }, (_, index) => first + index * DAY_MS);
}

/** 0 is Sunday. */
export function weekdayOf(wall: Wall): number {
  return new Date(wall).getUTCDay();
}

/** The first day of the month that is `months` later. */
export function monthOf(wall: Wall, months = 0): Wall {
  const date = new Date(dayOf(wall));
  return date.setUTCMonth(date.getUTCMonth() + months, 1);
}

/** A LocalDateTime of JSCalendar. */
export function localText(wall: Wall): string {
  return new Date(wall).toISOString().slice(0, 19);
}

/** As in a `date` field. */
export function dateText(wall: Wall): string {
  return localText(wall).slice(0, 10);
}

/** As in a `time` field. */
export function timeText(wall: Wall): string {
  return localText(wall).slice(11, 16);
}

export function parseDate(value = ''): Wall | undefined {
  const day = Date.parse(`${value}T00:00:00Z`);
  const isValid = !Number.isNaN(day) && dateText(day) === value;
  return isValid && value >= DATE_LIMITS.min && value <= DATE_LIMITS.max ? day : undefined;
}

/** The milliseconds since midnight. */
export function parseTime(value: string): number | undefined {
  const [, hours, minutes] = /^(\d\d):(\d\d)/.exec(value) ?? [];
  return hours === undefined ? undefined : Number(hours) * HOUR_MS + Number(minutes) * MINUTE_MS;
}
