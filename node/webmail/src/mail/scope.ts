// Decides which messages of a conversation a view shows, and which of them an action changes. No I/O.
import type { Id } from '../jmap/types';
import type { EmailChange } from '../store/email-writes';
import type { EmailState } from '../store/emails';

export interface Scope {
  /** The folder of the view; `undefined` in a search of several. */
  mailboxId?: Id;
  /** Whether a search includes Junk and Trash. */
  includesDiscarded?: boolean;
  /** Junk and Trash. */
  discardedIds: Id[];
  /** Sent and Drafts. */
  ownIds: Id[];
  /** The folders from a backup. A copy there does not say where a message is now. */
  restoredIds: Id[];
}

/** Restored folders count only if it is in no other. An undo could not put a copy back there. */
function placesOf(email: EmailState, { restoredIds }: Scope): Id[] {
  const all = Object.keys(email.mailboxIds);
  const ordinary = all.filter((id) => !restoredIds.includes(id));
  return ordinary.length > 0 ? ordinary : all;
}

function isOnlyIn(email: EmailState, ids: Id[], scope: Scope): boolean {
  return placesOf(email, scope).every((id) => ids.includes(id));
}

/** A conversation spans folders, but Junk and Trash keep to themselves. */
export function visibleEmails<T extends EmailState>(emails: T[], scope: Scope): T[] {
  const { mailboxId, discardedIds, includesDiscarded } = scope;
  if (includesDiscarded) return emails;
  if (mailboxId && discardedIds.includes(mailboxId)) return emails.filter((email) => email.mailboxIds[mailboxId]);
  return emails.filter((email) => !isOnlyIn(email, discardedIds, scope));
}

/** Takes a conversation out of the view's folder. One's own replies stay in Sent, unless the search has found them. */
export function moveChanges(emails: EmailState[], foundId: Id, targetId: Id, scope: Scope): EmailChange[] {
  const { mailboxId, ownIds } = scope;
  if (mailboxId) {
    const inFolder = emails.filter((email) => email.mailboxIds[mailboxId]);
    return inFolder.map((email) => ({ email, mailboxIds: { [mailboxId]: false, [targetId]: true } }));
  }
  // A hit in Junk or Trash stands only for what is there, and a hit elsewhere for the rest.
  const isDiscarded = (email: EmailState | undefined) =>
    email !== undefined && isOnlyIn(email, scope.discardedIds, scope);
  const isFoundDiscarded = isDiscarded(emails.find(({ id }) => id === foundId));
  const visible = emails.filter((email) => isDiscarded(email) === isFoundDiscarded);
  const received = new Set(visible.filter((email) => !isOnlyIn(email, ownIds, scope)));
  const isDiscarding = scope.discardedIds.includes(targetId);
  const moved = visible.filter(
    (email) => received.has(email) || (email.id === foundId && (isDiscarding || received.size === 0)),
  );
  return moved.map((email) => {
    // Sent mail that was snoozed, or is also filed elsewhere, leaves only those other folders.
    const keptIds = received.has(email) && !isDiscarding ? ownIds : [];
    const sources = placesOf(email, scope)
      .filter((id) => !keptIds.includes(id))
      .map((id): [Id, boolean] => [id, false]);
    return { email, mailboxIds: { ...Object.fromEntries(sources), [targetId]: true } };
  });
}
