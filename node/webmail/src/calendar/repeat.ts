// How an event repeats, in the form that the editor shows, and as a rule of JSCalendar. No I/O.
import { dateText, DAY_MS, dayOf, monthOf, parseDate, weekdayOf, type Wall } from './clock';
import type { Rule } from './event';

/** From Sunday. */
export const WEEKDAYS = ['su', 'mo', 'tu', 'we', 'th', 'fr', 'sa'];

const FREQUENCIES = ['daily', 'weekly', 'monthly', 'yearly'] as const;
const COMMON_PARTS = ['@type', 'frequency', 'interval', 'count', 'until', 'firstDayOfWeek'];
const DAY_PARTS = { daily: [], weekly: ['byDay'], monthly: ['byDay', 'byMonthDay', 'bySetPosition'], yearly: [] };

export interface Repeat {
  /** `other` stands for a rule that the editor cannot show, and leaves as it is. */
  frequency: 'none' | (typeof FREQUENCIES)[number] | 'other';
  interval: number;
  /** 0 is Sunday. */
  weekdays: number[];
  /** The 12th, the second Tuesday, or the last Tuesday. The start says which day that is. */
  monthly: 'day' | 'nth' | 'last';
  end: 'never' | 'count' | 'until';
  count: number;
  /** The last day. */
  until: Wall;
  firstDayOfWeek?: string;
}

export function noRepeat(start: Wall): Repeat {
  return {
    frequency: 'none',
    interval: 1,
    weekdays: [weekdayOf(start)],
    monthly: 'day',
    end: 'never',
    count: 10,
    until: monthOf(start, 4) - DAY_MS,
  };
}

/** The number of the weekday of `start` in its month, or -1 for the last. Not every month has a fifth. */
export function positionOf(start: Wall, prefersLast: boolean): number {
  const position = Math.ceil(new Date(start).getUTCDate() / 7);
  return position > 4 || (prefersLast && start + 7 * DAY_MS >= monthOf(start, 1)) ? -1 : position;
}

/** `start` is that of the instance that is edited. */
export function repeatOf(rule: Rule | null, start: Wall): Repeat {
  const [plain, frequency] = [noRepeat(start), FREQUENCIES.find((known) => known === rule?.frequency)];
  const other: Repeat = { ...plain, frequency: 'other' };
  if (!rule || !frequency) return other;
  const parts: string[] = [...COMMON_PARTS, ...DAY_PARTS[frequency]];
  const monthly = frequency === 'monthly' ? monthlyOf(rule, start) : 'day';
  const weekdays = (frequency === 'weekly' && rule.byDay) || [];
  const isPlain = weekdays.every(({ day, nthOfPeriod }) => WEEKDAYS.includes(day) && !nthOfPeriod);
  if (!monthly || !isPlain || !Object.keys(rule).every((part) => parts.includes(part))) return other;
  const until = parseDate(rule.until?.slice(0, 10));
  return {
    frequency,
    interval: rule.interval ?? 1,
    weekdays: weekdays.length > 0 ? weekdays.map(({ day }) => WEEKDAYS.indexOf(day)) : plain.weekdays,
    monthly,
    end: rule.count ? 'count' : until === undefined ? 'never' : 'until',
    count: rule.count ?? plain.count,
    until: until ?? plain.until,
    firstDayOfWeek: rule.firstDayOfWeek,
  };
}

function monthlyOf(rule: Rule, start: Wall): Repeat['monthly'] | undefined {
  const { byDay: [weekday, ...otherDays] = [], byMonthDay = [], bySetPosition = [] } = rule;
  if (!weekday) {
    const isStart = byMonthDay.every((day) => day === new Date(start).getUTCDate());
    return isStart && bySetPosition.length === 0 ? 'day' : undefined;
  }
  // Outlook gives the number as a position.
  const positions = [...(weekday.nthOfPeriod ? [weekday.nthOfPeriod] : []), ...bySetPosition];
  const isOneDay = otherDays.length + byMonthDay.length === 0 && positions.length === 1;
  const isLast = positions[0] === -1;
  if (!isOneDay || weekday.day !== WEEKDAYS[weekdayOf(start)] || positions[0] !== positionOf(start, isLast))
    return undefined;
  return isLast ? 'last' : 'nth';
}

/** `null` for an event that does not repeat, and `undefined` for a rule that stays as it is. */
export function ruleOf(repeat: Repeat, start: Wall): Rule | null | undefined {
  const { frequency, interval, weekdays, monthly, end, firstDayOfWeek } = repeat;
  if (frequency === 'none') return null;
  if (frequency === 'other') return undefined;
  const rule: Rule = { frequency };
  if (interval > 1) rule.interval = interval;
  if (firstDayOfWeek) rule.firstDayOfWeek = firstDayOfWeek;
  if (frequency === 'weekly')
    rule.byDay = WEEKDAYS.filter((_, index) => weekdays.includes(index)).map((day) => ({ day }));
  else if (frequency === 'monthly' && monthly === 'day') rule.byMonthDay = [new Date(start).getUTCDate()];
  else if (frequency === 'monthly')
    rule.byDay = [{ day: WEEKDAYS[weekdayOf(start)] ?? '', nthOfPeriod: positionOf(start, monthly === 'last') }];
  if (end === 'count') rule.count = repeat.count;
  if (end === 'until') rule.until = `${dateText(repeat.until)}T23:59:59`;
  return rule;
}

/**
 * The server moves the weekdays and the last day of a stored series with its start, so the editor shows the same. In a new
 * series only a single weekday follows: several were chosen on purpose.
 */
export function followStart(repeat: Repeat, from: Wall, to: Wall, isStored: boolean): Repeat {
  const days = (dayOf(to) - dayOf(from)) / DAY_MS;
  const later = (weekday: number) => (((weekday + days) % 7) + 7) % 7;
  return {
    ...repeat,
    weekdays: isStored || repeat.weekdays.length === 1 ? repeat.weekdays.map(later) : repeat.weekdays,
    until: isStored || repeat.end !== 'until' ? repeat.until + days * DAY_MS : repeat.until,
  };
}
