// Decides which messages of a conversation are expanded, which are one line, and which are folded away. No I/O.
import type { Id } from '../jmap/types';
import type { EmailState } from '../store/emails';

/** Each expanded message costs its body, and perhaps a frame. */
export const EXPANDED_UNREAD_MAX = 10;
/** Fewer lines than this are not worth a fold. */
const FOLDED_MIN = 3;

export type Item<T> = { email: T } | { folded: T[] };

export function isUnread({ keywords }: EmailState): boolean {
  return !keywords.$seen && !keywords.$draft;
}

/** The first unread messages, and the last message. A draft at the end does not hide the message that it answers. */
export function initiallyExpanded(emails: EmailState[]): Id[] {
  const last = [emails.findLast(({ keywords }) => !keywords.$draft), emails.at(-1)];
  const chosen = [...emails.filter(isUnread).slice(0, EXPANDED_UNREAD_MAX), ...last];
  return [...new Set(chosen.flatMap((email) => email?.id ?? []))];
}

/** The messages that start outside a fold: the first, the expanded ones, and the one before each of those. */
export function initiallyShown(emails: EmailState[]): Id[] {
  const expanded = new Set<Id | undefined>(initiallyExpanded(emails));
  const isShown = ({ id }: EmailState, index: number) =>
    index === 0 || expanded.has(id) || expanded.has(emails[index + 1]?.id);
  return emails.filter(isShown).map(({ id }) => id);
}

export function fold<T extends EmailState>(emails: T[], shown: ReadonlySet<Id>): Item<T>[] {
  const items: Item<T>[] = [];
  for (const email of emails) {
    const last = items.at(-1);
    if (shown.has(email.id)) items.push({ email });
    else if (last && 'folded' in last) last.folded.push(email);
    else items.push({ folded: [email] });
  }
  return items.flatMap((item): Item<T>[] =>
    'folded' in item && item.folded.length < FOLDED_MIN ? item.folded.map((email) => ({ email })) : [item],
  );
}
