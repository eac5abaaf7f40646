// Finds the instant of a local time in an invitation (RFC 5545 3.2.19). No I/O.
import ICAL from 'ical.js';

const HOUR_MS = 3_600_000;
const OBSERVANCES_MAX = 200;
const RULES_MAX = 12;
const YEAR_MAX = 2200;

/** Outlook's names of the most used zones, without "Standard Time". Its invitations usually define the zone too. */
const WINDOWS_ZONES: Record<string, string> = {
  Hawaiian: 'Pacific/Honolulu',
  Alaskan: 'America/Anchorage',
  Pacific: 'America/Los_Angeles',
  Mountain: 'America/Denver',
  'US Mountain': 'America/Phoenix',
  Central: 'America/Chicago',
  Eastern: 'America/New_York',
  Atlantic: 'America/Halifax',
  'SA Pacific': 'America/Bogota',
  'Pacific SA': 'America/Santiago',
  'E. South America': 'America/Sao_Paulo',
  Argentina: 'America/Buenos_Aires',
  GMT: 'Europe/London',
  Greenwich: 'Atlantic/Reykjavik',
  'W. Europe': 'Europe/Berlin',
  Romance: 'Europe/Paris',
  'Central Europe': 'Europe/Budapest',
  'Central European': 'Europe/Warsaw',
  'W. Central Africa': 'Africa/Lagos',
  GTB: 'Europe/Bucharest',
  FLE: 'Europe/Helsinki',
  Israel: 'Asia/Jerusalem',
  Egypt: 'Africa/Cairo',
  'South Africa': 'Africa/Johannesburg',
  'E. Africa': 'Africa/Nairobi',
  Turkey: 'Europe/Istanbul',
  Russian: 'Europe/Moscow',
  Arab: 'Asia/Riyadh',
  Iran: 'Asia/Tehran',
  Arabian: 'Asia/Dubai',
  Pakistan: 'Asia/Karachi',
  India: 'Asia/Kolkata',
  'SE Asia': 'Asia/Bangkok',
  China: 'Asia/Shanghai',
  Singapore: 'Asia/Singapore',
  Taipei: 'Asia/Taipei',
  'W. Australia': 'Australia/Perth',
  Tokyo: 'Asia/Tokyo',
  Korea: 'Asia/Seoul',
  'Cen. Australia': 'Australia/Adelaide',
  'E. Australia': 'Australia/Brisbane',
  'AUS Eastern': 'Australia/Sydney',
  'New Zealand': 'Pacific/Auckland',
};

/** The fields of a time, read as if they were in UTC. */
export function wallClock({ year, month, day, hour, minute, second }: ICAL.Time): number {
  return Date.UTC(year, month - 1, day, hour, minute, second);
}

/** Milliseconds since 1970, or `undefined` if the zone is unknown. */
export function instantOf(time: ICAL.Time, zoneId: string): number | undefined {
  const wall = wallClock(time);
  // The library has found this definition in the file.
  const definition = time.zone.component as ICAL.Component | null;
  const defined = () =>
    definition && time.year <= YEAR_MAX && isOrdinary(definition) ? wall - time.utcOffset() * 1000 : undefined;
  const windowsZone = Object.entries(WINDOWS_ZONES).find(([name]) => zoneId === `${name} Standard Time`)?.[1];
  return inNamedZone(wall, zoneId) ?? defined() ?? (windowsZone ? inNamedZone(wall, windowsZone) : undefined);
}

/** The library expands any rule, even one for each second since the year 1. Real zones change on one weekday of a month. */
function isOrdinary(zone: ICAL.Component): boolean {
  const observances = zone.getAllSubcomponents();
  const rules = observances.flatMap((observance) => observance.getFirstPropertyValue('rrule') ?? []);
  const isYearly = (rule: unknown) =>
    rule instanceof ICAL.Recur &&
    rule.freq === 'YEARLY' &&
    rule.interval === 1 &&
    /^BYDAY=(-1|\+?[1-4])[A-Z]{2};BYMONTH=\d+$/.test(
      Object.entries(rule.parts)
        .map(([name, values]) => `${name}=${String(values)}`)
        .sort()
        .join(';'),
    );
  const isCounted = observances.length > 0 && observances.length <= OBSERVANCES_MAX && rules.length <= RULES_MAX;
  // In any other component, a time may name this same zone, and the library recurses without end.
  const areKnown = observances.every(({ name }) => name === 'standard' || name === 'daylight');
  return isCounted && areKnown && rules.every(isYearly);
}

/** By the browser's own database of zones. */
function inNamedZone(wall: number, timeZone: string): number | undefined {
  let format: Intl.DateTimeFormat;
  try {
    format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  } catch {
    return undefined;
  }
  const offsetAt = (instant: number) => {
    const [, sign = '+', hours = '0', minutes = '0'] = /GMT([+−-])(\d+):(\d+)/.exec(format.format(instant)) ?? [];
    return (sign === '+' ? 1 : -1) * (Number(hours) + Number(minutes) / 60) * HOUR_MS;
  };
  // A time that a change of offset repeats or skips has the offset from before the change (RFC 5545 3.3.5).
  const [before, after] = [offsetAt(wall - 24 * HOUR_MS), offsetAt(wall + 24 * HOUR_MS)];
  return wall - (offsetAt(wall - before) !== before && offsetAt(wall - after) === after ? after : before);
}
