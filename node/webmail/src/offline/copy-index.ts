// Brings the index of the copy up to date. After a small change, it reads only the ids of the newest emails and what has changed.
import { JmapError } from '../jmap/errors';
import { Batch, call, chunks, type Call } from '../jmap/request';
import { coreLimit } from '../jmap/session';
import type { GetResponse, Id, Mailbox, QueryResponse } from '../jmap/types';
import { mailAccount } from '../store/accounts';
import { SUMMARY_PROPERTIES, type Thread } from '../store/emails';
import { knowsSnooze, withSnoozed } from '../store/snooze';
import type { CopiedEmail, CopyIndex } from './copy';
import { COPIED_EMAILS_MAX, INBOX_EMAILS_MAX, RECENT_EMAILS_MAX, THREAD_EMAILS_MAX } from './limits';

interface Changes {
  newState: string;
  hasMoreChanges: boolean;
  updated: Id[];
  destroyed: Id[];
}

/** Nobody waits for the copy, and its failures say nothing about the connection. */
const ONCE = { retry: false };

export async function readIndex(old: CopyIndex | undefined): Promise<CopyIndex> {
  const [madeAtMs, properties] = [Date.now(), withSnoozed([...SUMMARY_PROPERTIES, 'size'])];
  const batch = new Batch();
  // The state comes first, so that a change during the other calls is reported again.
  const first = batch.add<GetResponse<never>>('Email/get', { ids: [] });
  const changes =
    old?.properties.join() === properties.join()
      ? batch.add<Changes>('Email/changes', { sinceState: old.state, maxChanges: COPIED_EMAILS_MAX })
      : undefined;
  const mailboxes = batch.add<GetResponse<Mailbox>>('Mailbox/get', { ids: null });
  const preferences = batch.add<Record<string, unknown>>('Preference/get', { ids: null });
  const queries = addQueries(batch);
  await batch.send(ONCE);

  const { emails, threads } = unchanged(old, changes && optional(changes));
  const headIds = [...new Set(queries.flatMap((query) => query.result().ids))];
  const readMissing = async (ids: Id[]) => {
    const missing = ids.filter((id) => !emails.has(id));
    const read = await getOnce<CopiedEmail>('Email', missing, { properties });
    for (const email of read) emails.set(email.id, email);
    return read;
  };
  for (const { threadId } of await readMissing(headIds)) threads.delete(threadId);
  const heads = headIds.flatMap((id) => emails.get(id) ?? []);
  const unknownIds = [...new Set(heads.map(({ threadId }) => threadId))].filter((id) => !threads.has(id));
  for (const thread of await getOnce<Thread>('Thread', unknownIds)) threads.set(thread.id, thread);
  const chosen = chooseThreads(heads, threads);
  await readMissing(chosen.flatMap(({ emailIds }) => emailIds));

  const kept = chosen.map(({ id, emailIds }) => ({ id, emailIds: emailIds.filter((emailId) => emails.has(emailId)) }));
  const keptIds = new Set(kept.flatMap(({ emailIds }) => emailIds));
  const ordered = [...new Set([...headIds, ...keptIds])].filter((id) => keptIds.has(id));
  return {
    madeAtMs,
    properties,
    state: first.result().state,
    mailboxes: mailboxes.result().list,
    preferences: optional(preferences),
    threads: kept,
    emails: ordered.flatMap((id) => emails.get(id) ?? []),
  };
}

/** Those of the inbox come first. */
function addQueries(batch: Batch): Call<QueryResponse>[] {
  const { mailboxes } = mailAccount();
  const inMailbox = mailboxes.byRole('inbox')?.id;
  const inMailboxOtherThan = (['junk', 'trash'] as const).flatMap((role) => mailboxes.byRole(role)?.id ?? []);
  const newest = { property: 'receivedAt', isAscending: false };
  const inboxOrder = knowsSnooze() ? { ...newest, property: 'snoozedUntil', mailboxId: inMailbox } : newest;
  return [
    ...(inMailbox ? [{ filter: { inMailbox }, sort: [inboxOrder], limit: INBOX_EMAILS_MAX }] : []),
    { filter: { inMailboxOtherThan }, sort: [newest], limit: RECENT_EMAILS_MAX },
  ].map((query) => batch.add<QueryResponse>('Email/query', query));
}

/** The server may have forgotten an old state, and an older node lacks preferences. */
function optional<T>(request: Call<T>): T | undefined {
  try {
    return request.result();
  } catch (error) {
    if (error instanceof JmapError) return undefined;
    throw error;
  }
}

/** What of the old index is still true. A thread lists emails that may have changed, or are gone. */
function unchanged(old: CopyIndex | undefined, changes: Changes | undefined) {
  const { emails = [], threads = [] } = (changes?.hasMoreChanges === false ? old : undefined) ?? {};
  const changed = new Set([...(changes?.updated ?? []), ...(changes?.destroyed ?? [])]);
  return {
    emails: new Map(emails.filter(({ id }) => !changed.has(id)).map((email) => [email.id, email])),
    threads: new Map(threads.map((thread) => [thread.id, thread])),
  };
}

/** The threads of `heads`, in their order, as far as they fit. Each has its heads, and its newest other emails. */
export function chooseThreads(heads: Pick<CopiedEmail, 'id' | 'threadId'>[], threads: Map<Id, Thread>): Thread[] {
  const headIds = new Set(heads.map(({ id }) => id));
  // The heads always fit.
  let room = COPIED_EMAILS_MAX - headIds.size;
  return [...new Set(heads.map(({ threadId }) => threadId))].map((id) => {
    const all = threads.get(id)?.emailIds ?? [];
    const others = all.slice(-THREAD_EMAILS_MAX).filter((emailId) => !headIds.has(emailId));
    const fitting = new Set(others.slice(Math.max(others.length - room, 0)));
    room -= fitting.size;
    return { id, emailIds: all.filter((emailId) => headIds.has(emailId) || fitting.has(emailId)) };
  });
}

async function getOnce<T>(type: string, ids: Id[], args = {}): Promise<T[]> {
  const lists = [];
  for (const chunk of chunks(ids, coreLimit('maxObjectsInGet')))
    lists.push((await call<GetResponse<T>>(`${type}/get`, { ...args, ids: chunk }, ONCE)).list);
  return lists.flat();
}
