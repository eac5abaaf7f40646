// The times of reminders, and which of them are due. No I/O.
import { DAY_MS, HOUR_MS, MINUTE_MS, toInstant, toWall } from './clock';
import { instantsOf, isOff, ownZone, type Alert, type Instance } from './event';

/** What the editor offers, in minutes from the start. For whole days that is nine in the morning. */
export const OFFSETS = [0, -5, -10, -15, -30, -60, -120, -1440, -2880, -10080];
export const ALL_DAY_OFFSETS = [0, -1, -2, -7].map((days) => days * 1440 + 540);

/** A reminder at the end of an event, or after it, is shown for this long. */
const LATE_MS_MAX = 10 * MINUTE_MS;
const DURATION = /^([+-])?P(?:(\d+)W)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)S)?)?$/;
/** No date is that far away. */
const OFFSET_MS_MAX = 100_000 * DAY_MS;

/** Days count on the clock, so one of them may have 23 or 25 hours. The rest is time that passes. */
function offsetOf({ trigger }: Alert): { onClock: number; passing: number } | undefined {
  const match = DURATION.exec(trigger.offset ?? '');
  if (!match) return undefined;
  const [, sign, weeks = '0', days = '0', hours = '0', minutes = '0', seconds = '0'] = match;
  const onClock = (Number(weeks) * 7 + Number(days)) * DAY_MS;
  const passing = Number(hours) * HOUR_MS + Number(minutes) * MINUTE_MS + Number(seconds) * 1000;
  if (onClock + passing > OFFSET_MS_MAX) return undefined;
  return sign === '-' ? { onClock: 0 - onClock, passing: 0 - passing } : { onClock, passing };
}

/** From the start or the end of the event. `undefined` for a reminder at a fixed time. */
export function minutesOf(alert: Alert): number | undefined {
  const offset = offsetOf(alert);
  return offset && Math.round((offset.onClock + offset.passing) / MINUTE_MS);
}

export function alertAt(minutes: number): Alert {
  const amount = Math.abs(minutes);
  const duration = amount > 0 && amount % 1440 === 0 ? `P${amount / 1440}D` : `PT${amount}M`;
  const offset = minutes < 0 ? `-${duration}` : duration;
  return { action: 'display', trigger: { '@type': 'OffsetTrigger', offset, relativeTo: 'start' } };
}

/** `NaN` if the alert cannot be read. */
function timeOf(alert: Alert, event: Instance, userZone: string): number {
  const [offset, instants] = [offsetOf(alert), instantsOf(event)];
  if (!offset || !instants) return Date.parse(alert.trigger.when ?? '');
  const [base, zone] = [alert.trigger.relativeTo === 'end' ? instants.end : instants.start, ownZone(event, userZone)];
  // "On the day at nine" is nine on the clock, also on the day of its change.
  if (event.showWithoutTime) return toInstant(toWall(base, zone) + offset.onClock + offset.passing, zone);
  return (offset.onClock === 0 ? base : toInstant(toWall(base, zone) + offset.onClock, zone)) + offset.passing;
}

/** The time of the latest reminder that is due. It stays due until the event is over. */
export function dueTime(event: Instance, now: number, userZone: string): number | undefined {
  if (isOff(event)) return undefined;
  const times = Object.values(event.alerts ?? {}).flatMap((alert) => {
    const time = timeOf(alert, event, userZone);
    // Another client has shown it, and the user has dismissed it there.
    const isDone = Date.parse(alert.acknowledged ?? '') >= time;
    return alert.action !== 'email' && time <= now && !isDone ? [time] : [];
  });
  const latest = Math.max(...times);
  return times.length > 0 && now < Math.max(instantsOf(event)?.end ?? 0, latest + LATE_MS_MAX) ? latest : undefined;
}
