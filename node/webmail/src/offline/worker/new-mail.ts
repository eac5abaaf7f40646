// Decides which mail of the inbox is new, and what its notification says. No I/O.
import type { Address, Id, IdSet } from '../../jmap/types';
import { singleThreadId } from '../../store/single-messages';
import { displayName, withoutBidiControls } from '../../text/format';
import { CHECKED_EMAILS_MAX, KNOWN_EMAILS_MAX, NEW_MAIL_AGE_MS_MAX, NOTIFICATION_LINES_MAX } from '../limits';
import type { NotificationTexts } from '../protocol';

const LINE_CHARACTERS_MAX = 120;

export interface Arrival {
  id: Id;
  threadId: Id;
  keywords: IdSet;
  from: Address[] | null;
  subject: string | null;
  /** When it has arrived, or has woken. */
  timeMs: number;
  /** A digest of `id` and `timeMs`, so mail that wakes is new again. */
  key: string;
}

/** What earlier checks have found. */
export interface Known {
  /** The latest first. */
  keys: string[];
  /** Mail up to this time is old, also if it is not among `keys`: it shows only because newer mail has left. */
  floorMs: number;
}

export function isUnread({ keywords }: Arrival): boolean {
  return !keywords.$seen && !keywords.$draft && !keywords.$junk;
}

/** `newest` are the first emails of the inbox. Nothing is new at the first check. */
export function findNew(newest: Arrival[], old: Known | undefined, nowMs: number): { fresh: Arrival[]; known: Known } {
  const floorMs = Math.max(old?.floorMs ?? 0, nowMs - NEW_MAIL_AGE_MS_MAX);
  const isNew = (email: Arrival) => email.timeMs > floorMs && !old?.keys.includes(email.key) && isUnread(email);
  const keys = [...new Set([...newest.map(({ key }) => key), ...(old?.keys ?? [])])].slice(0, KNOWN_EMAILS_MAX);
  const lastMs = newest[CHECKED_EMAILS_MAX - 1]?.timeMs ?? 0;
  return { fresh: old ? newest.filter(isNew) : [], known: { keys, floorMs: Math.max(old?.floorMs ?? 0, lastMs) } };
}

/** What the user has snoozed is wanted, whoever wrote it. */
export function isWanted(email: Arrival, ownAddresses: string[], mutedThreadIds: Id[]): boolean {
  const isOwn = email.from?.some((sender) =>
    ownAddresses.some((own) => own.toLowerCase() === sender.email.toLowerCase()),
  );
  return email.keywords.$new ?? (!isOwn && !mutedThreadIds.includes(email.threadId));
}

/** `emails` are not empty, and the newest is first. A click opens `path`. */
export function describe(emails: Arrival[], texts: NotificationTexts): { title: string; body: string; path: string } {
  const line = (value: string) =>
    Array.from(withoutBidiControls(value).replace(/\s+/g, ' ').trim()).slice(0, LINE_CHARACTERS_MAX).join('');
  const senderOf = ({ from }: Arrival) => line(from?.[0] ? displayName(from[0]) : '') || texts.noSender;
  const subjectOf = ({ subject }: Arrival) => line(subject ?? '') || texts.noSubject;
  const [first] = emails;
  const isOneThread = first !== undefined && emails.every(({ threadId }) => threadId === first.threadId);
  const path = isOneThread ? `/mail/inbox/${singleThreadId(first.id)}` : '/';
  if (first && emails.length === 1) return { title: senderOf(first), body: subjectOf(first), path };
  const lines = emails.slice(0, NOTIFICATION_LINES_MAX).map((email) => `${senderOf(email)} – ${subjectOf(email)}`);
  return { title: texts.counts[emails.length] ?? texts.counts.at(-1) ?? '', body: lines.join('\n'), path };
}
