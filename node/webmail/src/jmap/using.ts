// The capabilities that a request names (RFC 8620 3.3). No I/O.

const CALENDARS_PARSE = 'urn:ietf:params:jmap:calendars:parse';

/**
 * A node refuses a whole request that names a capability it lacks. A session has the one for parsing events before all nodes
 * are upgraded, so only the requests that need it name it.
 */
export function usingOf(capabilities: object, calls: [name: string, ...rest: unknown[]][]): string[] {
  const parsesEvents = calls.some(([name]) => name === 'CalendarEvent/parse');
  return Object.keys(capabilities).filter((name) => parsesEvents || name !== CALENDARS_PARSE);
}
