// Events as the server sends them, for unit tests of the calendar.
import type { Span } from '../../src/calendar/clock';
import { IS_MASKED, PARTICIPANT_ID, SERIES_RULE, type WholeEvent } from '../../src/calendar/event';

/** The clocks there go forward on 29 March 2026 at 02:00, and back on 25 October 2026 at 03:00. */
export const BERLIN = 'Europe/Berlin';

/** Reads `2026-03-02` or `2026-03-02T09:00`, as a time on a clock or as an instant in UTC. */
export function at(time: string): number {
  return Date.parse(time.includes('T') ? `${time}Z` : time);
}

/** Two dates give whole days. */
export function span(start: string, end: string): Span {
  return { start: at(start), end: at(end), isAllDay: !start.includes('T') };
}

/** On Monday, 2 March 2026, from 09:00 to 10:00 in Berlin. */
export function event(changes: Partial<WholeEvent> = {}): WholeEvent {
  return {
    id: 'E1',
    baseEventId: null,
    calendarIds: { C1: true },
    uid: 'uid-1',
    isOrigin: true,
    title: 'Review',
    description: '',
    status: 'confirmed',
    freeBusyStatus: 'busy',
    privacy: 'public',
    color: null,
    timeZone: BERLIN,
    utcStart: '2026-03-02T08:00:00Z',
    utcEnd: '2026-03-02T09:00:00Z',
    showWithoutTime: false,
    locations: null,
    virtualLocations: null,
    links: null,
    participants: null,
    alerts: null,
    recurrenceRule: null,
    [SERIES_RULE]: null,
    [PARTICIPANT_ID]: null,
    [IS_MASKED]: false,
    ...changes,
  };
}
