// A cache of the emails and threads of one account that are on the screen or near it.
//
// Invariants
// - It holds only what `keepOnly` was last given, and what came since. So it does not grow with the folder.
// - A response does not overwrite a local change that the server may not have seen when it answered.
import { signal } from '@preact/signals';
import type { Address, Id, IdSet } from '../jmap/types';
import { singleThreadId } from './single-messages';

export interface Snooze {
  until: string;
  /** `null` for the inbox. */
  moveToMailboxId: Id | null;
}

/** What can change. */
export interface EmailState {
  id: Id;
  threadId: Id;
  mailboxIds: IdSet;
  keywords: IdSet;
  /** It is read only with `withSnoozed`. */
  snoozed?: Snooze | null;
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

export class EmailCache {
  private readonly emails = new Map<Id, CachedEmail>();
  private readonly threads = new Map<Id, Id[]>();
  /** For each email that was changed here: how many writes to it are unanswered, and when the last one was answered. */
  private readonly writes = new Map<Id, { pending: number; answeredAt: number }>();
  private readonly version = signal(0);

  /** Like `threadEmails`, it makes a component or a computed signal follow the cache. */
  get(id: Id): CachedEmail | undefined {
    return this.version.value >= 0 ? this.emails.get(id) : undefined;
  }

  threadEmails(threadId: Id): CachedEmail[] | undefined {
    return this.version.value >= 0 ? this.threads.get(threadId)?.flatMap((id) => this.emails.get(id) ?? []) : undefined;
  }

  /** Takes a response to a request that was sent at `sentAt`, by `performance.now()`. */
  storeResponse(sentAt: number, newEmails: CachedEmail[], newThreads: Thread[]): void {
    for (const email of newEmails) {
      const [old, write] = [this.emails.get(email.id), this.writes.get(email.id)];
      const isOutdated = write && (write.pending > 0 || write.answeredAt > sentAt);
      this.emails.set(email.id, isOutdated ? { ...email, ...old } : { ...old, ...email });
    }
    for (const thread of newThreads) this.threads.set(thread.id, thread.emailIds);
    this.version.value++;
  }

  /** Shows changes before the server has them. Returns the function to call once it has answered. */
  changeLocally(changes: Pick<EmailState, 'id' | 'mailboxIds' | 'keywords' | 'snoozed'>[]): () => void {
    const begun = changes.flatMap(({ id, mailboxIds, keywords, snoozed }) => {
      const email = this.emails.get(id);
      if (!email) return [];
      this.emails.set(id, { ...email, mailboxIds, keywords, snoozed: snoozed ?? email.snoozed });
      const write = this.writes.get(id) ?? { pending: 0, answeredAt: 0 };
      this.writes.set(id, write);
      write.pending++;
      return [write];
    });
    this.version.value++;
    return () => {
      for (const write of begun) Object.assign(write, { pending: write.pending - 1, answeredAt: performance.now() });
    };
  }

  keepOnly(threadIds: Set<Id>): void {
    for (const id of this.threads.keys()) if (!threadIds.has(id)) this.threads.delete(id);
    for (const [id, { threadId }] of this.emails) {
      if (threadIds.has(threadId) || threadIds.has(singleThreadId(id))) continue;
      this.emails.delete(id);
      this.writes.delete(id);
    }
  }
}
