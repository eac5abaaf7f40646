// Decides which messages of a conversation are snoozed, and where they return. No I/O.
import type { Id } from '../jmap/types';
import type { EmailChange } from '../store/email-writes';
import type { EmailState } from '../store/emails';
import type { Mailboxes } from '../store/mailboxes';
import { pendingSnooze } from '../store/snooze';

export type Folders = Pick<Mailboxes, 'roleOf'>;

/** The folder that a conversation leaves: that of the list. In a search, Snoozed, the inbox, or that of the hit. */
export function snoozeSource(
  emails: EmailState[],
  foundId: Id,
  listedId: Id | undefined,
  folders: Folders,
  restoredIds: Id[] = [],
): Id | undefined {
  const all = emails.flatMap(({ mailboxIds }) => Object.keys(mailboxIds));
  const ofHit = Object.keys(emails.find(({ id }) => id === foundId)?.mailboxIds ?? {});
  return (
    listedId ??
    all.find((id) => folders.roleOf(id) === 'snoozed') ??
    all.find((id) => folders.roleOf(id) === 'inbox') ??
    ofHit.find((id) => !['drafts', 'junk', 'trash'].includes(folders.roleOf(id) ?? '') && !restoredIds.includes(id))
  );
}

/** Mail returns to a folder that the user has made. From all others it returns to the inbox, which is `null`. */
export function returnFolder(email: EmailState, sourceId: Id, folders: Folders): Id | null {
  const role = folders.roleOf(sourceId);
  if (role === 'snoozed') return pendingSnooze(email, sourceId)?.moveToMailboxId ?? null;
  return role ? null : sourceId;
}

/** `emails` is oldest first. */
export function snoozeChanges(
  emails: EmailState[],
  sourceId: Id,
  snoozedId: Id,
  until: string,
  folders: Folders,
): EmailChange[] {
  const inSource = emails.filter(({ mailboxIds }) => mailboxIds[sourceId]);
  // What one has sent stays in Sent, and its last message comes back as a reminder.
  const isSent = folders.roleOf(sourceId) === 'sent';
  return (isSent ? inSource.slice(-1) : inSource).map((email) => ({
    email,
    mailboxIds: { [sourceId]: isSent, [snoozedId]: true },
    snoozed: { until, moveToMailboxId: returnFolder(email, sourceId, folders) },
  }));
}

export function unsnoozeChanges(emails: EmailState[], snoozedId: Id, inboxId: Id, folders: Folders): EmailChange[] {
  return emails
    .filter(({ mailboxIds }) => mailboxIds[snoozedId])
    .map((email) => ({
      email,
      mailboxIds: { [snoozedId]: false, [returnFolder(email, snoozedId, folders) ?? inboxId]: true },
    }));
}
