// The event of a calendar file in a message: how it compares with the calendar, and what its card offers.
import { call } from '../jmap/request';
import type { Id } from '../jmap/types';
import type { Part } from '../message/message';
import { text } from '../text';
import { UserError } from '../text/error';
import { DAY_MS, dayOf, lastDayOf, userZone } from './clock';
import {
  instantsOf,
  isOff,
  organizerOf,
  PARTICIPANT_ID,
  spanOf,
  WHOLE_PROPERTIES,
  type Answer,
  type Entry,
  type WholeEvent,
} from './event';
import { overlaps } from './free-times';
import { byStart } from './layout';
import { reminderFor } from './preferences';
import { loadCalendars, loadEntries, loadEvent } from './reads';
import { summaryOf, type Summary } from './words';
import { change, updateEvent } from './writes';

export const STANDING = 'holdfast.invalid:invitation';

/** A larger file is a whole calendar. */
const FILE_BYTES_MAX = 500_000;
const CHECKED_DAYS_MAX = 14;

export interface Standing {
  /** `newer`: the message is newer than the stored event. */
  state: 'new' | 'current' | 'newer' | 'outdated';
  eventId: Id | null;
  /** These two describe the stored event. */
  participationStatus: string | null;
  isCancelled: boolean;
}

/** What only a stored event has is null in it. */
export interface ParsedEvent extends WholeEvent {
  method: string | null;
  recurrenceOverrides: object | null;
  /** Set if the message is about single instances of a series. */
  recurrenceId: string | null;
  /** Only if the user can use the calendars of the account. */
  [STANDING]?: Standing | null;
}

export interface Invitation extends Summary {
  kind: keyof typeof text.message.invitation.kinds;
  event: ParsedEvent;
  otherEvents: number;
}

export interface Offer {
  note?: 'isOutdated' | 'wasCancelled' | 'isNewer' | 'isStored' | 'cancellationIsStored' | 'replyIsStored';
  /** `answer` stands for Accept, Maybe and Decline. */
  action?: 'answer' | 'add' | 'addAll' | 'update';
}

/** `undefined` for a file that is too large. Fails for one that has no event, or is damaged. */
export async function loadInvitation({ accountId, blobId, size }: Part): Promise<Invitation | undefined> {
  if (size > FILE_BYTES_MAX) return undefined;
  const { parsed } = await call<{ parsed: Record<Id, ParsedEvent[]> | null }>('CalendarEvent/parse', {
    accountId,
    blobIds: [blobId],
    timeZone: userZone,
    properties: [...WHOLE_PROPERTIES, 'recurrenceOverrides', 'recurrenceId'],
  });
  const [event, ...others] = parsed?.[blobId] ?? [];
  if (!event) throw new UserError(text.message.invitation.unreadable);
  return invitationOf(event, others.length, userZone);
}

export function invitationOf(event: ParsedEvent, otherEvents: number, zone: string): Invitation {
  const { method, status } = event;
  const kind = method === 'reply' ? 'reply' : method === 'request' && organizerOf(event) ? 'invitation' : 'event';
  const isCancelled = method === 'cancel' || (status === 'cancelled' && kind !== 'reply');
  const summary = summaryOf(event, zone);
  if (event.recurrenceId && !summary.repeats) summary.repeats = text.message.invitation.oneDate;
  return { ...summary, kind: isCancelled ? 'cancellation' : kind, event, otherEvents };
}

export function offerOf({ kind, event, otherEvents }: Invitation): Offer {
  const standing = event[STANDING];
  // The calendar does not apply the others, such as a counter-proposal.
  if (!standing || ![null, 'publish', 'request', 'reply', 'cancel'].includes(event.method)) return {};
  const { state, isCancelled } = standing;
  if (kind === 'reply')
    return state === 'newer' ? { action: 'update' } : state === 'current' ? { note: 'replyIsStored' } : {};
  if (kind === 'cancellation' && state === 'new') return {};
  if (kind === 'cancellation' && state === 'current') return { note: 'cancellationIsStored' };
  if (kind !== 'cancellation' && isCancelled && state !== 'newer') return { note: 'wasCancelled' };
  if (state === 'outdated') return { note: 'isOutdated' };
  const isOwn = event.participants?.[event[PARTICIPANT_ID] ?? '']?.roles?.owner;
  const note = state === 'newer' ? 'isNewer' : undefined;
  if (kind === 'invitation' && !isOwn) return { note, action: 'answer' };
  if (kind === 'event' && otherEvents > 0) return { action: 'addAll' };
  if (state === 'current') return { note: 'isStored' };
  if (state === 'newer') return { note, action: 'update' };
  return instantsOf(event) && !isOwn ? { action: 'add' } : {};
}

/** Brings the calendar up to the message, and then sends the answer. Doing it again changes nothing. */
export async function applyInvitation({ accountId, blobId }: Part, event: ParsedEvent, answer?: Answer): Promise<void> {
  const args = { blobId, uid: event.uid ?? undefined, participationStatus: answer };
  const { eventId } = await change<{ eventId: Id | null }>('CalendarEvent/apply', accountId, args);
  if (!eventId || !answer) return;
  const patch = reminderFor(
    await loadEvent(accountId, eventId),
    accountId,
    event[STANDING]?.participationStatus,
    answer,
  );
  if (patch.alerts) await updateEvent(accountId, eventId, patch, 'instance');
}

/** The other events on the days of an invitation that make the account busy. A series counts with its first date. */
export async function loadNeighbours(
  account: Id,
  event: ParsedEvent,
): Promise<{ entry: Entry; isConflict: boolean }[]> {
  const [span, instants] = [spanOf(event, userZone), instantsOf(event)];
  if (!span || !instants) return [];
  const first = dayOf(span.start);
  const period = { first, count: Math.min((lastDayOf(span) - first) / DAY_MS + 1, CHECKED_DAYS_MAX) };
  const listed = await loadCalendars([account]);
  const counted = listed.calendars.filter(({ includeInAvailability }) => includeInAvailability !== 'none');
  const { entries, failed, isCut } = await loadEntries(counted, period);
  if (listed.failed.length + failed.length > 0 || isCut) throw new UserError(text.calendar.invitation.notChecked);
  return entries
    .filter(({ event: other }) => other.uid !== event.uid && other.freeBusyStatus !== 'free' && !isOff(other))
    .sort(byStart)
    .map((entry) => ({ entry, isConflict: overlaps(instantsOf(entry.event) ?? entry, instants) }));
}
