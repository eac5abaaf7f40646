// Reads the dates of a search, in English and in the user's language and time zone. No I/O.
import { fold } from '../text/fold';

/** From `start` until just before `end`. */
export interface Period {
  start: Date;
  end: Date;
}

type Unit = 'day' | 'week' | 'month' | 'year';

const AGE = /^(\d{1,4}) ?(h|hours?|d|days?|w|weeks?|m|months?|y|years?)(?: ago)?$/;
const UNITS: Record<string, Unit> = { d: 'day', w: 'week', m: 'month', y: 'year' };
const HOUR_MS = 3_600_000;
/** What languages write between the parts of a date. */
const FILLERS = new Set(['st', 'nd', 'rd', 'th', 'of', 'de', 'er', '年', '月', '日', '号']);

/** A date without a year, or a day of the week, is the latest such day. `locale` decides what 03/04/2026 means. */
export function parsePeriod(typed: string, now: Date, locale: string): Period | undefined {
  const value = plain(typed);
  const [, amount, unit = ''] = AGE.exec(value) ?? [];
  if (amount === undefined) return namedPeriod(value, now, locale) ?? calendarPeriod(value, now, locale);
  const dateUnit = UNITS[unit.charAt(0)];
  const start = dateUnit ? shifted(now, dateUnit, -Number(amount)) : new Date(now.getTime() - Number(amount) * HOUR_MS);
  return start.getFullYear() < 1000 ? undefined : { start, end: shifted(start, 'day', 1) };
}

/** Folded, and with ASCII digits. */
function plain(value: string): string {
  return fold(value.normalize('NFKC'))
    .replace(/[\u0660-\u0669\u06f0-\u06f9]/g, (digit) => String(digit.charCodeAt(0) % 16))
    .trim();
}

function shifted(date: Date, unit: Unit, count: number): Date {
  const result = new Date(date);
  if (unit === 'day' || unit === 'week') result.setDate(date.getDate() + count * (unit === 'week' ? 7 : 1));
  else {
    result.setMonth(date.getMonth() + count * (unit === 'year' ? 12 : 1));
    // The month is shorter, and the date has run into the next one.
    if (result.getDate() !== date.getDate()) result.setDate(0);
  }
  return result;
}

/** The day, week, month or year that is `offset` away from the current one. A week starts on Monday. */
function periodAt(now: Date, unit: Unit, offset: number): Period {
  const day = { day: now.getDate(), week: now.getDate() - ((now.getDay() + 6) % 7), month: 1, year: 1 }[unit];
  const start = shifted(new Date(now.getFullYear(), unit === 'year' ? 0 : now.getMonth(), day), unit, offset);
  return { start, end: shifted(start, unit, 1) };
}

/** Such as `yesterday`, `last week` or `Monday`. */
function namedPeriod(value: string, now: Date, locale: string): Period | undefined {
  const simplified = (name: string) => name.replace(/[ _.-]/g, '');
  const isNamed = (name: string) => simplified(plain(name)) === simplified(value);
  if (/\d/.test(value)) return undefined;
  for (const tag of [locale, 'en']) {
    const relative = new Intl.RelativeTimeFormat(tag, { numeric: 'auto' });
    for (const unit of Object.values(UNITS)) {
      const offset = [-2, -1, 0, 1].find((other) => isNamed(relative.format(other, unit)));
      if (offset !== undefined) return periodAt(now, unit, offset);
    }
    const weekday = new Intl.DateTimeFormat(tag, { weekday: 'long' });
    const days = Array.from({ length: 7 }, (_, age) => periodAt(now, 'day', -age));
    const day = days.find(({ start }) => isNamed(weekday.format(start)));
    if (day) return day;
  }
  return undefined;
}

function calendarPeriod(value: string, now: Date, locale: string): Period | undefined {
  if (/[^\p{L}\p{M}\d ,./-]/u.test(value)) return undefined;
  const spaced = value.replace(/^(\d{4})(\d\d)(\d\d)$/, '$1 $2 $3');
  const parts = spaced.match(/\d+|[\p{L}\p{M}]+/gu)?.filter((part) => !FILLERS.has(part)) ?? [];
  const numbers = parts.filter((part) => /\d/.test(part));
  const [name, ...otherNames] = parts.filter((part) => !/\d/.test(part));
  const namedMonth = name === undefined ? undefined : monthNamed(name, locale);
  if (otherNames.length > 0 || (name !== undefined && namedMonth === undefined)) return undefined;

  // The orders in which the numbers can be the year, the month and the day, the most likely one first.
  const shape = numbers.map(({ length }) => (length === 4 ? 'Y' : length <= 2 ? 'n' : '?')).join('');
  const isMonthFirst = /月/.test(value) || (!value.includes('.') && writesMonthFirst(locale));
  const pair = isMonthFirst ? ['md', 'dm'] : ['dm', 'md'];
  const withYear = pair.map((order) => `${order}y`);
  const orders: Partial<Record<string, string[]>> =
    namedMonth === undefined
      ? { Y: ['y'], Yn: ['ym'], nY: ['my'], Ynn: ['ymd'], nnY: withYear, nn: pair, n: /月/.test(value) ? ['m'] : [] }
      : { '': [''], Y: ['y'], n: ['d'], nY: ['dy'], Yn: ['yd'], nn: ['dy'] };
  orders.nnn ??= namedMonth !== undefined ? [] : /^(ja|zh)/.test(locale) ? ['ymd'] : withYear;
  for (const order of orders[shape] ?? []) {
    const [year, month, day] = ['y', 'm', 'd'].map((part) => numbers[order.indexOf(part)]);
    const period = periodOf(year, month === undefined ? namedMonth : Number(month) - 1, day, now);
    if (period) return period;
  }
  return undefined;
}

function writesMonthFirst(locale: string): boolean {
  const types = new Intl.DateTimeFormat(locale).formatToParts(0).map(({ type }) => type);
  return types.indexOf('month') < types.indexOf('day');
}

/** From 0. The start of a name will do, if only one month has it. */
function monthNamed(name: string, locale: string): number | undefined {
  for (const tag of name.length < 2 ? [] : [locale, 'en']) {
    // Polish has another form beside a day.
    const formats = [undefined, 'numeric' as const].map((day) => new Intl.DateTimeFormat(tag, { month: 'long', day }));
    const namesOf = (month: number) =>
      formats.flatMap((format) =>
        format.formatToParts(new Date(2000, month, 15)).filter(({ type }) => type === 'month'),
      );
    const months = Array.from({ length: 12 }, (_, month) => month).filter((month) =>
      namesOf(month).some(({ value }) => plain(value) === name || (name.length > 2 && plain(value).startsWith(name))),
    );
    if (months.length === 1) return months[0];
  }
  return undefined;
}

function periodOf(
  typedYear: string | undefined,
  month: number | undefined,
  day: string | undefined,
  now: Date,
): Period | undefined {
  const startIn = (year: number) => new Date(year, month ?? 0, Number(day ?? 1));
  let year = Number(typedYear ?? now.getFullYear());
  if (typedYear?.length === 2) year += 2000 + year > now.getFullYear() + 1 ? 1900 : 2000;
  if (typedYear === undefined && startIn(year) > now) year--;
  const start = startIn(year);
  if (year < 1000 || year > 2999 || start.getMonth() !== (month ?? 0)) return undefined;
  return { start, end: shifted(start, day !== undefined ? 'day' : month !== undefined ? 'month' : 'year', 1) };
}
