// The times that Snooze offers, in the browser's time zone. No I/O.

const HOUR_MS = 3_600_000;
const LATER_HOURS = 3;
const MORNING_HOUR = 8;

export type Preset = 'today' | 'tomorrow' | 'weekend' | 'nextWeekend' | 'nextWeek';

/** In the same order on every day. */
export function snoozeTimes(now: Date, weekend: number[]): [Preset, Date][] {
  // Days are counted in the calendar, since one may have 23 or 25 hours.
  const morningAfter = (days: number) =>
    new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, MORNING_HOUR);
  const isWeekend = (days: number) => weekend.includes((now.getDay() + days) % 7);
  const nextChange = (toWeekend: boolean) =>
    [1, 2, 3, 4, 5, 6].find((days) => isWeekend(days) === toWeekend && isWeekend(days - 1) !== toWeekend) ?? 7;
  const times: [Preset, Date][] = [
    ['tomorrow', morningAfter(1)],
    [isWeekend(0) ? 'nextWeekend' : 'weekend', morningAfter(nextChange(true))],
    ['nextWeek', morningAfter(nextChange(false))],
  ];
  const pastTheHourMs = (now.getMinutes() * 60 + now.getSeconds()) * 1000 + now.getMilliseconds();
  const later = new Date(now.getTime() - pastTheHourMs + (LATER_HOURS + Math.round(pastTheHourMs / HOUR_MS)) * HOUR_MS);
  return later.getDate() === now.getDate() ? [['today', later], ...times] : times;
}
