// Changes the keywords and folders of emails: at once on the screen, and in order on the server.
//
// Each change names single keywords and folders, so it is safe to repeat, and keeps what other clients do meanwhile.
import { signal } from '@preact/signals';
import { JmapError } from '../jmap/errors';
import { announce } from '../jmap/push';
import { call, chunks } from '../jmap/request';
import { coreLimit } from '../jmap/session';
import type { GetResponse, Id, IdSet, Patch, SetResponse } from '../jmap/types';
import type { MailAccount } from './accounts';
import { STATE_PROPERTIES, type EmailState } from './emails';

/** For each name, whether the email is to have it. */
type Members = Record<string, boolean>;

/** An email that ends up in no folder is deleted permanently. */
export interface EmailChange {
  email: EmailState;
  mailboxIds?: Members;
  keywords?: Members;
}

export const pendingWrites = signal(0);

/** Returns the changes that undo these. */
export async function changeEmails(
  account: MailAccount,
  changes: EmailChange[],
  onProgress?: (done: number, all: number) => void,
): Promise<EmailChange[]> {
  const effective = changes.flatMap(withoutNoOps);
  if (effective.length === 0) return [];
  const answered = account.emails.changeLocally(effective.map(stateAfter));
  pendingWrites.value++;
  const sending = account.writeQueue.then(async () => {
    let done = 0;
    for (const chunk of chunks(effective, coreLimit('maxObjectsInSet'))) {
      if (done > 0) onProgress?.(done, effective.length);
      await send(account.id, chunk);
      done += chunk.length;
    }
  });
  account.writeQueue = sending.catch(() => undefined);
  await sending
    .finally(() => {
      answered();
      pendingWrites.value--;
    })
    .catch((error: unknown) => {
      // Push says nothing about a change that was refused, so the screen would go on showing it.
      announce((type) => type === 'Email');
      throw error;
    });
  return effective.map(inverse);
}

/** Sets or clears a keyword, also of emails that are not in the cache. */
export async function setKeyword(account: MailAccount, ids: Id[], keyword: string, isSet: boolean): Promise<void> {
  const unknown = (id: Id): EmailState => ({
    id,
    threadId: '',
    mailboxIds: {},
    keywords: isSet ? {} : { [keyword]: true },
  });
  await changeEmails(
    account,
    ids.map((id) => ({ email: account.emails.get(id) ?? unknown(id), keywords: { [keyword]: isSet } })),
  );
}

export function withoutNoOps({ email, mailboxIds = {}, keywords = {} }: EmailChange): Required<EmailChange>[] {
  const differing = (members: Members, set: IdSet) =>
    Object.fromEntries(Object.entries(members).filter(([name, isSet]) => isSet !== Object.hasOwn(set, name)));
  const change = {
    email,
    mailboxIds: differing(mailboxIds, email.mailboxIds),
    keywords: differing(keywords, email.keywords),
  };
  return Object.keys({ ...change.mailboxIds, ...change.keywords }).length > 0 ? [change] : [];
}

export function stateAfter({ email, mailboxIds, keywords }: Required<EmailChange>): EmailState {
  const apply = (set: IdSet, members: Members) =>
    Object.fromEntries(Object.entries({ ...set, ...members }).filter(([, isSet]) => isSet)) as IdSet;
  return { ...email, mailboxIds: apply(email.mailboxIds, mailboxIds), keywords: apply(email.keywords, keywords) };
}

export function inverse(change: Required<EmailChange>): Required<EmailChange> {
  const flip = (members: Members) => Object.fromEntries(Object.entries(members).map(([name, isSet]) => [name, !isSet]));
  return { email: stateAfter(change), mailboxIds: flip(change.mailboxIds), keywords: flip(change.keywords) };
}

export function patchOf(change: Required<EmailChange>): Patch {
  const entries = (['mailboxIds', 'keywords'] as const).flatMap((property) =>
    Object.entries(change[property]).map(([name, isSet]): [string, true | null] => [
      `${property}/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`,
      isSet || null,
    ]),
  );
  return Object.fromEntries(entries);
}

async function send(accountId: Id, changes: Required<EmailChange>[]): Promise<void> {
  const isLeaving = (change: Required<EmailChange>) =>
    Object.keys(change.mailboxIds).length > 0 && Object.keys(stateAfter(change).mailboxIds).length === 0;
  if (!changes.some(isLeaving)) return set(accountId, changes, []);
  // Another client may have taken an email out of Trash since it was cached, so the server's state decides.
  for (;;) {
    const ids = changes.map(({ email }) => email.id);
    const { list, state } = await call<GetResponse<EmailState>>('Email/get', {
      accountId,
      ids,
      properties: STATE_PROPERTIES,
    });
    const current = new Map(list.map((email) => [email.id, email]));
    const fresh = changes.flatMap((change) => {
      const email = current.get(change.email.id);
      return email ? withoutNoOps({ ...change, email }) : [];
    });
    try {
      const updated = fresh.filter((change) => !isLeaving(change));
      await set(accountId, updated, fresh.filter(isLeaving), state);
      return;
    } catch (error) {
      if (!(error instanceof JmapError && error.type === 'stateMismatch')) throw error;
    }
  }
}

async function set(
  accountId: Id,
  updated: Required<EmailChange>[],
  destroyed: EmailChange[],
  ifInState?: string,
): Promise<void> {
  const update = Object.fromEntries(updated.map((change) => [change.email.id, patchOf(change)]));
  const destroy = destroyed.map(({ email }) => email.id);
  const { notUpdated, notDestroyed } = await call<SetResponse>('Email/set', { accountId, update, destroy, ifInState });
  // An email that another client has deleted needs no change.
  const error = Object.values({ ...notUpdated, ...notDestroyed }).find(({ type }) => type !== 'notFound');
  if (error) throw new JmapError(error.type, error.description);
}
