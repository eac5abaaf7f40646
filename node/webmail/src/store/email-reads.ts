// The requests that read rows, threads and whole results.
import { JmapError } from '../jmap/errors';
import { Batch, call, getAll, OR_COPY, type Call, type SendOptions } from '../jmap/request';
import { coreLimit } from '../jmap/session';
import type { GetResponse, Id, QueryResponse } from '../jmap/types';
import type { MailAccount } from './accounts';
import {
  MEMBER_PROPERTIES,
  STATE_PROPERTIES,
  SUMMARY_PROPERTIES,
  type CachedEmail,
  type EmailState,
  type Thread,
} from './emails';
import { singleEmailId, singleThreadId } from './single-messages';
import { withSnoozed } from './snooze';

/** The arguments of `Email/query` that define its result. */
export interface EmailQuery {
  filter: unknown;
  sort?: { property: string; isAscending: boolean; mailboxId?: Id }[];
  /** `false` makes each email a row and a thread of its own. */
  collapseThreads?: boolean;
}

/** A conversation in a list, with the message that stands for it. */
export interface Row {
  threadId: Id;
  emailId: Id;
}

interface RowRange {
  position: number;
  limit: number;
}

export interface Page {
  queryState: string;
  position: number;
  total: number;
  unreadable: number;
  rows: Row[];
}

/** Adds the calls of `readPage` to a batch. */
export function addPage(batch: Batch, query: EmailQuery, window: RowRange, isRefresh: boolean) {
  const found = batch.add<QueryResponse>('Email/query', { ...query, ...window, calculateTotal: true });
  const properties = withSnoozed(isRefresh ? STATE_PROPERTIES : SUMMARY_PROPERTIES);
  const heads = batch.add<GetResponse<CachedEmail>>('Email/get', { '#ids': found.ref('/ids'), properties });
  const threads =
    query.collapseThreads === false
      ? undefined
      : batch.add<GetResponse<Thread>>('Thread/get', { '#ids': heads.ref('/list/*/threadId') });
  const members = threads && addMembers(batch, threads, isRefresh ? STATE_PROPERTIES : MEMBER_PROPERTIES);
  return { found, heads, threads, members };
}

/** Reads rows into the cache. With `isRefresh`, it expects most of them to be there, and asks only for what can change. */
export async function readPage(
  account: MailAccount,
  query: EmailQuery,
  window: RowRange,
  { isRefresh, signal }: { isRefresh: boolean; signal: AbortSignal },
): Promise<Page> {
  const [batch, sentAt] = [new Batch(account.id), performance.now()];
  const { found, heads, threads, members } = addPage(batch, query, window, isRefresh);
  await batch.send({ ...OR_COPY, signal });
  const { queryState, position, total = 0, ids, 'holdfast.invalid:unreadable': unreadable = 0 } = found.result();
  const emails = [...(members ? await members(account) : []), ...heads.result().list];
  if (isRefresh) emails.push(...(await readMissing(account, ids, emails)));
  signal.throwIfAborted();
  account.emails.storeResponse(sentAt, emails, threads?.result().list ?? ids.map(singleThread));
  // A message that cannot be read keeps its place, so that the positions of the others stay right.
  const rows = ids.map((id) => rowOf(query, account.emails.get(id) ?? { id, threadId: id }));
  return { queryState, position, total, unreadable, rows };
}

/** The row of an email that `query` has found. */
export function rowOf(query: EmailQuery, { id, threadId }: Pick<EmailState, 'id' | 'threadId'>): Row {
  return { emailId: id, threadId: query.collapseThreads === false ? singleThreadId(id) : threadId };
}

function singleThread(emailId: Id): Thread {
  return { id: singleThreadId(emailId), emailIds: [emailId] };
}

/** Asks for the emails of `threads`. The returned function gives them, once the batch is sent. */
function addMembers(
  batch: Batch,
  threads: Call<GetResponse<Thread>>,
  properties: string[],
): (account: MailAccount) => Promise<CachedEmail[]> {
  const members = batch.add<GetResponse<CachedEmail>>('Email/get', {
    '#ids': threads.ref('/list/*/emailIds'),
    properties: withSnoozed(properties),
  });
  return async (account) => {
    try {
      return members.result().list;
    } catch (error) {
      if (!(error instanceof JmapError && error.type === 'requestTooLarge')) throw error;
      return readStates(
        account,
        threads.result().list.flatMap(({ emailIds }) => emailIds),
      );
    }
  };
}

/** Reads what the cache lacks of the emails that a refresh has found. */
async function readMissing(account: MailAccount, headIds: Id[], emails: CachedEmail[]): Promise<CachedEmail[]> {
  const heads = new Set(headIds.filter((id) => account.emails.get(id)?.receivedAt === undefined));
  const members = emails.filter(({ id }) => !account.emails.get(id) && !heads.has(id)).map(({ id }) => id);
  const lists = await Promise.all([
    getAll<CachedEmail>('Email', [...heads], { accountId: account.id, properties: SUMMARY_PROPERTIES }, OR_COPY),
    getAll<CachedEmail>('Email', members, { accountId: account.id, properties: MEMBER_PROPERTIES }, OR_COPY),
  ]);
  return lists.flat();
}

/** Reads one thread into the cache. One that is gone has no emails. */
export async function readThread(account: MailAccount, id: Id): Promise<void> {
  const [batch, sentAt] = [new Batch(account.id), performance.now()];
  const emailId = singleEmailId(id);
  if (emailId) {
    const emails = await getAll<CachedEmail>(
      'Email',
      [emailId],
      {
        accountId: account.id,
        properties: withSnoozed(SUMMARY_PROPERTIES),
      },
      OR_COPY,
    );
    account.emails.storeResponse(sentAt, emails, [{ id, emailIds: emails.map((email) => email.id) }]);
    return;
  }
  const threads = batch.add<GetResponse<Thread>>('Thread/get', { ids: [id] });
  const members = addMembers(batch, threads, MEMBER_PROPERTIES);
  await batch.send(OR_COPY);
  account.emails.storeResponse(sentAt, await members(account), [threads.result().list[0] ?? { id, emailIds: [] }]);
}

/** The states of `count` results from `position` on. They bypass the cache. */
export async function readResults(
  account: MailAccount,
  query: EmailQuery,
  position = 0,
  count = Infinity,
): Promise<EmailState[]> {
  return readStates(account, await readResultIds(account, query, { position, count }));
}

export async function readResultIds(
  account: MailAccount,
  query: EmailQuery,
  { position = 0, count = Infinity, signal }: { position?: number; count?: number; signal?: AbortSignal } = {},
): Promise<Id[]> {
  let ids: Id[] = [];
  while (ids.length < count) {
    const limit = Math.min(count - ids.length, coreLimit('maxObjectsInGet'));
    // With an anchor, mail that arrives meanwhile does not shift the next page.
    const start = ids.length === 0 ? { position } : { anchor: ids.at(-1), anchorOffset: 1 };
    const page = await call<QueryResponse>(
      'Email/query',
      { accountId: account.id, ...query, ...start, limit },
      { signal },
    );
    ids = ids.concat(page.ids);
    if (page.ids.length < limit) break;
  }
  return ids;
}

/** The emails of each thread. Those that the cache lacks bypass it. */
export async function readThreadStates(account: MailAccount, threadIds: Id[]): Promise<Map<Id, EmailState[]>> {
  const states = new Map<Id, EmailState[]>(threadIds.map((id) => [id, account.emails.threadEmails(id) ?? []]));
  const missing = threadIds.filter((id) => !account.emails.threadEmails(id));
  const threads = await getAll<Thread>(
    'Thread',
    missing.filter((id) => !singleEmailId(id)),
    { accountId: account.id },
    OR_COPY,
  );
  const emailIds = [
    ...threads.flatMap((thread) => thread.emailIds),
    ...missing.flatMap((id) => singleEmailId(id) ?? []),
  ];
  for (const email of await readStates(account, emailIds, OR_COPY))
    (states.get(singleThreadId(email.id)) ?? states.get(email.threadId))?.push(email);
  return states;
}

/** They bypass the cache. */
export function readStates(account: MailAccount, ids: Id[], options?: SendOptions): Promise<EmailState[]> {
  return getAll('Email', ids, { accountId: account.id, properties: withSnoozed(STATE_PROPERTIES) }, options);
}
