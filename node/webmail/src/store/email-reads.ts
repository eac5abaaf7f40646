// The requests that read rows, threads and whole results.
import { JmapError } from '../jmap/errors';
import { Batch, call, getAll, type Call } from '../jmap/request';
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

/** The arguments of `Email/query` that define its result. */
export interface EmailQuery {
  filter: unknown;
  sort?: { property: string; isAscending: boolean }[];
  collapseThreads?: boolean;
}

/** A conversation in a list, with the message that stands for it. */
export interface Row {
  threadId: Id;
  emailId: Id;
}

export interface Page {
  queryState: string;
  position: number;
  total: number;
  unreadable: number;
  rows: Row[];
}

/** Reads rows into the cache. With `isRefresh`, it expects most of them to be there, and asks only for what can change. */
export async function readPage(
  account: MailAccount,
  query: EmailQuery,
  window: { position: number; limit: number },
  { isRefresh, signal }: { isRefresh: boolean; signal: AbortSignal },
): Promise<Page> {
  const [batch, sentAt] = [new Batch(account.id), performance.now()];
  const found = batch.add<QueryResponse>('Email/query', { ...query, ...window, calculateTotal: true });
  const properties = isRefresh ? STATE_PROPERTIES : SUMMARY_PROPERTIES;
  const heads = batch.add<GetResponse<CachedEmail>>('Email/get', { '#ids': found.ref('/ids'), properties });
  const threads = batch.add<GetResponse<Thread>>('Thread/get', { '#ids': heads.ref('/list/*/threadId') });
  const members = addMembers(account, batch, threads, isRefresh ? STATE_PROPERTIES : MEMBER_PROPERTIES);
  await batch.send({ signal });
  const { queryState, position, total = 0, ids, 'holdfast.invalid:unreadable': unreadable = 0 } = found.result();
  const emails = [...(await members()), ...heads.result().list];
  if (isRefresh) emails.push(...(await readMissing(account, ids, emails)));
  signal.throwIfAborted();
  account.emails.storeResponse(sentAt, emails, threads.result().list);
  // A message that cannot be read keeps its place, so that the positions of the others stay right.
  const rows = ids.map((emailId) => ({ emailId, threadId: account.emails.get(emailId)?.threadId ?? emailId }));
  return { queryState, position, total, unreadable, rows };
}

/** Asks for the emails of `threads`. The returned function gives them, once the batch is sent. */
function addMembers(
  account: MailAccount,
  batch: Batch,
  threads: Call<GetResponse<Thread>>,
  properties: string[],
): () => Promise<CachedEmail[]> {
  const members = batch.add<GetResponse<CachedEmail>>('Email/get', {
    '#ids': threads.ref('/list/*/emailIds'),
    properties,
  });
  return async () => {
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
    getAll<CachedEmail>('Email', [...heads], { accountId: account.id, properties: SUMMARY_PROPERTIES }),
    getAll<CachedEmail>('Email', members, { accountId: account.id, properties: MEMBER_PROPERTIES }),
  ]);
  return lists.flat();
}

/** Reads one thread into the cache. One that is gone has no emails. */
export async function readThread(account: MailAccount, id: Id): Promise<void> {
  const [batch, sentAt] = [new Batch(account.id), performance.now()];
  const threads = batch.add<GetResponse<Thread>>('Thread/get', { ids: [id] });
  const members = addMembers(account, batch, threads, MEMBER_PROPERTIES);
  await batch.send();
  account.emails.storeResponse(sentAt, await members(), [threads.result().list[0] ?? { id, emailIds: [] }]);
}

/** The states of `count` results from `position` on. They bypass the cache. */
export async function readResults(
  account: MailAccount,
  query: EmailQuery,
  position = 0,
  count = Infinity,
): Promise<EmailState[]> {
  let ids: Id[] = [];
  while (ids.length < count) {
    const limit = Math.min(count - ids.length, coreLimit('maxObjectsInGet'));
    // With an anchor, mail that arrives meanwhile does not shift the next page.
    const start = ids.length === 0 ? { position } : { anchor: ids.at(-1), anchorOffset: 1 };
    const page = await call<QueryResponse>('Email/query', { accountId: account.id, ...query, ...start, limit });
    ids = ids.concat(page.ids);
    if (page.ids.length < limit) break;
  }
  return readStates(account, ids);
}

/** The emails of each thread. Those that the cache lacks bypass it. */
export async function readThreadStates(account: MailAccount, threadIds: Id[]): Promise<Map<Id, EmailState[]>> {
  const states = new Map<Id, EmailState[]>(threadIds.map((id) => [id, account.emails.threadEmails(id) ?? []]));
  const missing = threadIds.filter((id) => !account.emails.threadEmails(id));
  const emailIds = (await getAll<Thread>('Thread', missing, { accountId: account.id })).flatMap(
    (thread) => thread.emailIds,
  );
  for (const email of await readStates(account, emailIds)) states.get(email.threadId)?.push(email);
  return states;
}

function readStates(account: MailAccount, ids: Id[]): Promise<EmailState[]> {
  return getAll('Email', ids, { accountId: account.id, properties: STATE_PROPERTIES });
}
