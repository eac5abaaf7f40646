// A cache of the emails and threads that are on the screen or near it.
//
// Invariants
// - It holds only what `keepOnly` was last given, and what came since. So it does not grow with the folder.
// - A response does not overwrite a local change that the server may not have seen when it answered.
import { signal } from '@preact/signals';
import type { Address, Id, IdSet } from '../jmap/types';

/** What can change. */
export interface EmailState {
  id: Id;
  threadId: Id;
  mailboxIds: IdSet;
  keywords: IdSet;
}

/** What a row shows of its newest message. */
export interface EmailSummary {
  to: Address[] | null;
  subject: string | null;
  preview: string;
  receivedAt: string;
  hasAttachment: boolean;
}

export type CachedEmail = EmailState & { from?: Address[] | null } & Partial<EmailSummary>;

export interface Thread {
  id: Id;
  /** Oldest first. */
  emailIds: Id[];
}

export const STATE_PROPERTIES = ['threadId', 'mailboxIds', 'keywords'];
export const MEMBER_PROPERTIES = [...STATE_PROPERTIES, 'from'];
export const SUMMARY_PROPERTIES = [...MEMBER_PROPERTIES, 'to', 'subject', 'preview', 'receivedAt', 'hasAttachment'];

const emails = new Map<Id, CachedEmail>();
const threads = new Map<Id, Id[]>();
/** For each email that was changed here: how many writes to it are unanswered, and when the last one was answered. */
const writes = new Map<Id, { pending: number; answeredAt: number }>();
const version = signal(0);

/** Like `threadEmails`, it makes a component or a computed signal follow the cache. */
export function cachedEmail(id: Id): CachedEmail | undefined {
  return version.value >= 0 ? emails.get(id) : undefined;
}

export function threadEmails(threadId: Id): CachedEmail[] | undefined {
  return version.value >= 0 ? threads.get(threadId)?.flatMap((id) => emails.get(id) ?? []) : undefined;
}

/** Takes a response to a request that was sent at `sentAt`, by `performance.now()`. */
export function storeResponse(sentAt: number, newEmails: CachedEmail[], newThreads: Thread[]): void {
  for (const email of newEmails) {
    const [old, write] = [emails.get(email.id), writes.get(email.id)];
    const isOutdated = write && (write.pending > 0 || write.answeredAt > sentAt);
    emails.set(email.id, isOutdated ? { ...email, ...old } : { ...old, ...email });
  }
  for (const thread of newThreads) threads.set(thread.id, thread.emailIds);
  version.value++;
}

/** Shows changes before the server has them. Returns the function to call once it has answered. */
export function changeLocally(changes: Pick<EmailState, 'id' | 'mailboxIds' | 'keywords'>[]): () => void {
  const begun = changes.flatMap(({ id, mailboxIds, keywords }) => {
    const email = emails.get(id);
    if (!email) return [];
    emails.set(id, { ...email, mailboxIds, keywords });
    const write = writes.get(id) ?? { pending: 0, answeredAt: 0 };
    writes.set(id, write);
    write.pending++;
    return [write];
  });
  version.value++;
  return () => {
    for (const write of begun) Object.assign(write, { pending: write.pending - 1, answeredAt: performance.now() });
  };
}

export function keepOnly(threadIds: Set<Id>): void {
  for (const id of threads.keys()) if (!threadIds.has(id)) threads.delete(id);
  for (const [id, { threadId }] of emails) {
    if (threadIds.has(threadId)) continue;
    emails.delete(id);
    writes.delete(id);
  }
}
