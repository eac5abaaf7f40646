// What the requests for mail need to know about snoozing (draft-ietf-extra-email-snooze).
//
// An email is waiting while it has `snoozed` and is in the folder with that role. Elsewhere the property says when it has woken.
import { session } from '../jmap/session';
import type { Id } from '../jmap/types';
import type { EmailState, Snooze } from './emails';

const SNOOZE = 'urn:ietf:params:jmap:mail:snooze';

/** An older cluster refuses the property and the sort key. */
export function knowsSnooze(): boolean {
  return SNOOZE in session().capabilities;
}

/** Whether the user may snooze and mute in this account. */
export function offersSnooze(account: Id): boolean {
  return SNOOZE in (session().accounts[account]?.accountCapabilities ?? {});
}

export function withSnoozed(properties: string[]): string[] {
  return knowsSnooze() ? [...properties, 'snoozed'] : properties;
}

/** `undefined` unless the email is waiting. */
export function pendingSnooze({ snoozed, mailboxIds }: EmailState, snoozedId: Id | undefined): Snooze | undefined {
  return snoozed && mailboxIds[snoozedId ?? ''] ? snoozed : undefined;
}
