// Answers the calls of lists and conversations from the copy of recent mail, as the server would. No I/O.
//
// Invariant: it gives no answer that would say that something does not exist only because the copy lacks it. The exceptions are
// the end of a list, which says so, and bodies, of which the reader asks again for those that are missing.
import type { Invocation } from '../jmap/request';
import type { Id } from '../jmap/types';
import type { EmailQuery } from '../store/email-reads';
import { stateAfter, type FullChange } from '../store/email-writes';
import { displayName } from '../text/format';
import { compareText } from '../text/locale';
import type { CopiedEmail, CopyIndex } from './copy';

type Values = Record<string, unknown>;
type Comparator = NonNullable<EmailQuery['sort']>[number];
export type Body = Values & { bodyValues: Record<string, { isTruncated: boolean }> };

class NotInCopy extends Error {}

function required<T>(value: T | undefined): T {
  if (value === undefined) throw new NotInCopy();
  return value;
}

/** `changes` are those that the server does not have yet. Resolves to `undefined` unless it can answer all calls. */
export async function answerCalls(
  calls: Invocation[],
  index: CopyIndex,
  changes: FullChange[],
  readBody: (id: Id) => Promise<Body | undefined>,
): Promise<Invocation[] | undefined> {
  const [copy, responses] = [new Copy(index, changes, readBody), [] as Invocation[]];
  try {
    for (const [name, args, callId] of calls) {
      const response = await copy.answer(name, withReferences(args, responses));
      responses.push(response ? [name, response, callId] : ['error', { type: 'unknownMethod' }, callId]);
    }
  } catch (error) {
    if (error instanceof NotInCopy) return undefined;
    throw error;
  }
  return responses;
}

/** RFC 8620 3.7. */
function withReferences({ '#ids': reference, ...args }: Values, responses: Invocation[]): Values {
  if (!reference) return args;
  const { resultOf, path } = reference as { resultOf: string; path: string };
  let values: unknown[] = [required(responses.find(([, , callId]) => callId === resultOf))[1]];
  for (const name of path.split('/').filter((name) => name !== '' && name !== '*'))
    values = values.flatMap((value) => (value as Values)[name]);
  return { ...args, ids: [...new Set(values)] };
}

function picked(email: object, properties: string[]): Values {
  return Object.fromEntries(['id', ...properties].map((name) => [name, required((email as Values)[name])]));
}

class Copy {
  /** With the changes. One that is in no folder is deleted. */
  private readonly emails: Map<Id, CopiedEmail>;

  constructor(
    private readonly index: CopyIndex,
    changes: FullChange[],
    private readonly readBody: (id: Id) => Promise<Body | undefined>,
  ) {
    this.emails = new Map(index.emails.map((email) => [email.id, email]));
    for (const change of changes) {
      const email = this.emails.get(change.email.id);
      if (email) this.emails.set(email.id, { ...email, ...stateAfter({ ...change, email }) });
    }
  }

  /** `undefined` for a method that the server lacks. */
  async answer(method: string, args: Values): Promise<Values | undefined> {
    const [ids, properties] = [args.ids as Id[], args.properties as string[]];
    const got = (list: unknown[]) => ({ state: '', list, notFound: [] });
    switch (method) {
      case 'Preference/get':
        return this.index.preferences;
      case 'Mailbox/get':
        return got(this.mailboxes());
      case 'Thread/get':
        return got(ids.map((id) => this.thread(id)));
      case 'Email/query':
        return this.query(args as unknown as EmailQuery, args.position as number, args.limit as number);
      case 'Email/get':
        if (properties.includes('bodyValues')) return got(await this.bodies(ids, properties, args));
        return got(ids.filter((id) => this.exists(id)).map((id) => picked(required(this.emails.get(id)), properties)));
      default:
        throw new NotInCopy();
    }
  }

  private exists(id: Id): boolean {
    return Object.keys(required(this.emails.get(id)).mailboxIds).length > 0;
  }

  private mailboxes() {
    const [before, after] = [countsOf(this.index.emails), countsOf([...this.emails.values()])];
    return this.index.mailboxes.map((mailbox) => {
      const count = (name: keyof Counts) =>
        Math.max(mailbox[name] + (after.get(mailbox.id)?.[name] ?? 0) - (before.get(mailbox.id)?.[name] ?? 0), 0);
      return { ...mailbox, totalEmails: count('totalEmails'), unreadEmails: count('unreadEmails') };
    });
  }

  private thread(id: Id) {
    const { emailIds } = required(this.index.threads.find((thread) => thread.id === id));
    return { id, emailIds: emailIds.filter((emailId) => this.exists(emailId)) };
  }

  private query({ filter, sort = [], collapseThreads }: EmailQuery, position: number, limit: number): Values {
    const isMatch = matcherOf(filter as Values | null);
    const found = [...this.emails.values()].filter((email) => this.exists(email.id) && isMatch(email));
    if (found.length === 0 && !this.index.emails.some(isMatch) && !this.hasWholeFolder(filter as Values | null))
      throw new NotInCopy();
    // The index is in the order of arrival, newest first, and sorting keeps the order of equal ones.
    if (sort.at(-1)?.isAscending) found.reverse();
    for (const comparator of [...sort].reverse()) found.sort(comparisonOf(comparator));
    const rows = new Map<Id, Id>();
    for (const { id, threadId } of found) {
      const key = collapseThreads ? threadId : id;
      if (!rows.has(key)) rows.set(key, id);
    }
    const ids = [...rows.values()];
    return { queryState: ids.join(), position, total: ids.length, ids: ids.slice(position, position + limit) };
  }

  private hasWholeFolder(filter: Values | null): boolean {
    const conditions = (filter?.operator === 'AND' ? filter.conditions : [filter]) as (Values | null)[];
    const mailbox = this.index.mailboxes.find(({ id }) => conditions.some((condition) => condition?.inMailbox === id));
    return (
      mailbox !== undefined && mailbox.totalEmails <= (countsOf(this.index.emails).get(mailbox.id)?.totalEmails ?? 0)
    );
  }

  private async bodies(ids: Id[], properties: string[], { maxBodyValueBytes }: Values): Promise<Values[]> {
    const list = [];
    for (const id of ids) {
      const [email, body] = [this.emails.get(id), await this.readBody(id)];
      const isCut = maxBodyValueBytes === undefined && Object.values(body?.bodyValues ?? {}).some((v) => v.isTruncated);
      // The node adds properties that nobody asks for.
      if (email && body && !isCut) list.push({ ...body, ...picked({ ...email, ...body }, properties) });
    }
    if (list.length === 0) throw new NotInCopy();
    return list;
  }
}

interface Counts {
  totalEmails: number;
  unreadEmails: number;
}

function countsOf(emails: CopiedEmail[]): Map<Id, Counts> {
  const counts = new Map<Id, Counts>();
  for (const { mailboxIds, keywords } of emails) {
    for (const id of Object.keys(mailboxIds)) {
      const { totalEmails = 0, unreadEmails = 0 } = counts.get(id) ?? {};
      const isUnread = !keywords.$seen && !keywords.$draft;
      counts.set(id, { totalEmails: totalEmails + 1, unreadEmails: unreadEmails + Number(isUnread) });
    }
  }
  return counts;
}

/** It knows folders and keywords. A search of the text would miss too much to be trusted. */
function matcherOf(filter: Values | null): (email: CopiedEmail) => boolean {
  if (filter?.operator) {
    const all = (filter.conditions as Values[]).map(matcherOf);
    if (filter.operator === 'AND') return (email) => all.every((isMatch) => isMatch(email));
    return (email) => all.some((isMatch) => isMatch(email)) === (filter.operator === 'OR');
  }
  const tests = Object.entries(filter ?? {}).map(([name, value]): ((email: CopiedEmail) => boolean) => {
    switch (name) {
      case 'inMailbox':
        return ({ mailboxIds }) => Object.hasOwn(mailboxIds, value as Id);
      case 'inMailboxOtherThan':
        return ({ mailboxIds }) => Object.keys(mailboxIds).some((id) => !(value as Id[]).includes(id));
      case 'hasKeyword':
      case 'notKeyword':
        return ({ keywords }) => Object.hasOwn(keywords, value as string) === (name === 'hasKeyword');
      default:
        throw new NotInCopy();
    }
  });
  return (email) => tests.every((isMatch) => isMatch(email));
}

function comparisonOf({ property, isAscending, mailboxId }: Comparator): (a: CopiedEmail, b: CopiedEmail) => number {
  const byNumber = (key: (email: CopiedEmail) => number) => (a: CopiedEmail, b: CopiedEmail) => key(a) - key(b);
  const byText = (key: (email: CopiedEmail) => string) => (a: CopiedEmail, b: CopiedEmail) =>
    compareText(key(a), key(b));
  const comparisons: Partial<Record<string, (a: CopiedEmail, b: CopiedEmail) => number>> = {
    receivedAt: byNumber(({ receivedAt }) => Date.parse(receivedAt)),
    snoozedUntil: byNumber(({ receivedAt, snoozed, mailboxIds }) =>
      Date.parse(snoozed && mailboxIds[mailboxId ?? ''] ? snoozed.until : receivedAt),
    ),
    size: byNumber(({ size }) => size),
    from: byText(({ from }) => (from?.[0] ? displayName(from[0]) : '')),
    subject: byText(({ subject }) => subject?.replace(/^((re|fwd?): *)+/i, '') ?? ''),
  };
  const compare = required(comparisons[property]);
  return isAscending ? compare : (a, b) => compare(b, a);
}
