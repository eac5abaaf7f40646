// Changes events and calendars. The server sends the invitations, answers and cancellations that follow from a change.
import { checked, ConnectionError } from '../jmap/errors';
import { announce } from '../jmap/push';
import { call } from '../jmap/request';
import { accountId } from '../jmap/session';
import type { Id, Patch, SetResponse } from '../jmap/types';
import { text } from '../text';
import { UserError } from '../text/error';
import { userZone } from './clock';
import type { Calendar, Scope } from './event';

export interface ImportReport {
  created: number;
  /** Events that the account has already. */
  skipped: number;
  problemCount: number;
  problems: { line: number | null; title: string | null; description: string }[];
}

/** Calls a method that changes objects of its type. The views show that also while the push connection is broken. */
export async function change<T>(method: string, account: Id, args: Patch, isRepeatable = true): Promise<T> {
  try {
    return await call<T>(method, { ...args, accountId: account }, { retry: isRepeatable });
  } catch (error) {
    throw error instanceof ConnectionError ? new UserError(text.calendar.unknownOutcome) : error;
  } finally {
    announce((type, id = account) => id === account && method.startsWith(`${type}/`));
  }
}

function setEvents(account: Id, args: Patch, isRepeatable = true): Promise<SetResponse> {
  const all = { ...args, sendSchedulingMessages: true, timeZone: userZone };
  return change('CalendarEvent/set', account, all, isRepeatable);
}

/** An event whose uid the account already has is not created again, so the request can be repeated. */
export async function createEvent(calendar: Calendar, uid: string, properties: Patch): Promise<void> {
  const event = { ...properties, uid, calendarIds: { [calendar.id]: true } };
  const response = await setEvents(calendar.accountId, { create: { event } });
  if (response.notCreated?.event?.type !== 'alreadyExists') checked(response);
}

/** Once a series has moved, the id names another instance or none. So only the change of one instance is repeated. */
export async function updateEvent(account: Id, id: Id, patch: Patch, scope: Scope): Promise<void> {
  checked(await setEvents(account, { update: { [id]: patch }, scope }, scope === 'instance'));
}

export async function destroyEvent(account: Id, id: Id, scope: Scope): Promise<void> {
  const response = await setEvents(account, { destroy: [id], scope });
  if (response.notDestroyed?.[id]?.type !== 'notFound') checked(response);
}

/** Without `calendarId`, into the default calendar. It invites nobody, and a repeated import changes nothing. */
export function importEvents(account: Id, blobId: Id, calendarId?: Id, charset?: string): Promise<ImportReport> {
  return change('CalendarEvent/import', account, { blobId, calendarId, charset });
}

export async function createCalendar(calendar: Patch): Promise<void> {
  const response = await change<SetResponse>('Calendar/set', accountId(), { create: { calendar } }, false);
  if (response.notCreated?.calendar?.type === 'overQuota') throw new UserError(text.common.errors.tooManyEntries);
  checked(response);
}

export async function updateCalendar(calendar: Calendar, patch: Patch): Promise<void> {
  checked(await change<SetResponse>('Calendar/set', calendar.accountId, { update: { [calendar.id]: patch } }));
}

export async function destroyCalendar({ accountId: account, id }: Calendar): Promise<void> {
  const response = await change<SetResponse>('Calendar/set', account, { destroy: [id], onDestroyRemoveEvents: true });
  if (response.notDestroyed?.[id]?.type !== 'notFound') checked(response);
}
