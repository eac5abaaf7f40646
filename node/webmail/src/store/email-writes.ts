// Changes the keywords and folders of emails: at once on the screen, and in order on the server.
//
// Each change names single keywords and folders, so it is safe to repeat, and keeps what other clients do meanwhile.
import { signal } from '@preact/signals';
import { delay } from '../jmap/connection';
import { JmapError } from '../jmap/errors';
import { announce } from '../jmap/push';
import { call, chunks } from '../jmap/request';
import { coreLimit } from '../jmap/session';
import type { GetResponse, Id, IdSet, Patch, SetResponse } from '../jmap/types';
import { isReadingCopy, until } from '../offline/state';
import { sentOrKept, takeLeftChanges, unsentChanges } from '../offline/unsent-changes';
import type { MailAccount } from './accounts';
import { readStates } from './email-reads';
import { STATE_PROPERTIES, type EmailState, type Snooze } from './emails';
import { pendingSnooze } from './snooze';

/** For each name, whether the email is to have it. */
type Members = Record<string, boolean>;

/** An email that ends up in no folder is deleted permanently. */
export interface EmailChange {
  email: EmailState;
  mailboxIds?: Members;
  keywords?: Members;
  /** For an email that is in Snoozed after the change. */
  snoozed?: Snooze;
}

export type FullChange = EmailChange & { mailboxIds: Members; keywords: Members };

/** Signing out waits no longer for the server. */
const FINISH_TIMEOUT_MS = 5_000;

/** The actions that would be lost with the tab. */
export const pendingWrites = signal(0);

/** Counts an action among `pendingWrites` until it ends. That should include the reads which precede its changes. */
export function asPendingWrite<T>(action: Promise<T>): Promise<T> {
  pendingWrites.value++;
  return action.finally(() => pendingWrites.value--);
}

/** Resolves to false, within seconds, if the server lacks a change of this tab, or one that the browser has kept. */
export async function finishWrites(): Promise<boolean> {
  await until(() => pendingWrites.value === 0, delay(FINISH_TIMEOUT_MS));
  return pendingWrites.value === 0 && unsentChanges().length === 0;
}

/** Returns the changes that undo these. While the tab reads the device's copy, it does not wait for the server. */
export async function changeEmails(
  account: MailAccount,
  changes: EmailChange[],
  onProgress?: (done: number, all: number) => void,
): Promise<EmailChange[]> {
  const effective = changes.flatMap((change) => withoutNoOps(withoutWokenMark(account, change)));
  if (effective.length === 0) return [];
  const answered = account.emails.changeLocally(effective.map(stateAfter));
  const sending = account.writeQueue.then(async () => {
    let done = 0;
    for (const chunk of chunks(effective, coreLimit('maxObjectsInSet'))) {
      if (done > 0) onProgress?.(done, effective.length);
      await send(account.id, chunk);
      done += chunk.length;
    }
  });
  account.writeQueue = sending.catch(() => undefined);
  const sent = sending.finally(answered).catch((error: unknown) => {
    // Push says nothing about a change that was refused, so the screen would go on showing it.
    announce((type) => type === 'Email');
    throw error;
  });
  await asPendingWrite(account.isOwn ? sentOrKept(effective, sent) : sent);
  return effective.map((change) => inverse(change, account.mailboxes.byRole('snoozed')?.id));
}

/** Resolves once a read would see all changes so far. */
export function writesVisible(account: MailAccount): Promise<unknown> {
  return until(() => account.isOwn && isReadingCopy.value, account.writeQueue);
}

/** Sends the changes that closed tabs have left in the user's own account, before any later ones. */
export function sendLeftChanges(account: MailAccount): void {
  const sendValid = async (changes: FullChange[]) => {
    const ids = changes.map(({ email }) => email.id);
    const valid = stillValid(changes, await readStates(account, ids)).flatMap(withoutNoOps);
    for (const chunk of chunks(valid, coreLimit('maxObjectsInSet'))) await send(account.id, chunk);
  };
  account.writeQueue = account.writeQueue.then(() => takeLeftChanges(sendValid)).catch(console.error);
}

/** The server sets `$new` when snoozed mail returns, and leaves it to clients to clear it. */
function withoutWokenMark(account: MailAccount, change: EmailChange): EmailChange {
  const isCleared = change.keywords?.$seen && change.email.keywords.$new && account.may('maySetKeywords', change.email);
  return isCleared ? { ...change, keywords: { ...change.keywords, $new: false } } : change;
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

export function withoutNoOps({ email, mailboxIds = {}, keywords = {}, snoozed }: EmailChange): FullChange[] {
  const differing = (members: Members, set: IdSet) =>
    Object.fromEntries(Object.entries(members).filter(([name, isSet]) => isSet !== Object.hasOwn(set, name)));
  const change = {
    email,
    mailboxIds: differing(mailboxIds, email.mailboxIds),
    keywords: differing(keywords, email.keywords),
    ...(snoozed && { snoozed }),
  };
  return snoozed || Object.keys({ ...change.mailboxIds, ...change.keywords }).length > 0 ? [change] : [];
}

export function stateAfter({ email, mailboxIds, keywords, snoozed }: FullChange): EmailState {
  const apply = (set: IdSet, members: Members) =>
    Object.fromEntries(Object.entries({ ...set, ...members }).filter(([, isSet]) => isSet)) as IdSet;
  return {
    ...email,
    mailboxIds: apply(email.mailboxIds, mailboxIds),
    keywords: apply(email.keywords, keywords),
    ...(snoozed && { snoozed }),
  };
}

/** An email that returns to the folder `snoozedId` needs its time again, or it would stay there. */
export function inverse(change: FullChange, snoozedId?: Id): FullChange {
  const flip = (members: Members) => Object.fromEntries(Object.entries(members).map(([name, isSet]) => [name, !isSet]));
  const isChanged = change.snoozed !== undefined || change.mailboxIds[snoozedId ?? ''] === false;
  const snoozed = isChanged ? pendingSnooze(change.email, snoozedId) : undefined;
  return {
    email: stateAfter(change),
    mailboxIds: flip(change.mailboxIds),
    keywords: flip(change.keywords),
    ...(snoozed && { snoozed }),
  };
}

/** Puts changes that undo others on top of the `current` states. An email that has moved on since is not moved back. */
export function stillValid(changes: EmailChange[], current: EmailState[]): EmailChange[] {
  const byId = new Map(current.map((email) => [email.id, email]));
  return changes.flatMap((change) => {
    const email = byId.get(change.email.id);
    const isMove = change.snoozed !== undefined || Object.keys(change.mailboxIds ?? {}).length > 0;
    const hasLeft = Object.keys(change.email.mailboxIds).some((id) => !email?.mailboxIds[id]);
    return email && !(isMove && hasLeft) ? [{ ...change, email }] : [];
  });
}

export function patchOf(change: FullChange): Patch {
  const entries = (['mailboxIds', 'keywords'] as const).flatMap((property) =>
    Object.entries(change[property]).map(([name, isSet]): [string, true | null] => [
      `${property}/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`,
      isSet || null,
    ]),
  );
  return { ...Object.fromEntries(entries), ...(change.snoozed && { snoozed: change.snoozed }) };
}

async function send(accountId: Id, changes: FullChange[]): Promise<void> {
  const isLeaving = (change: FullChange) =>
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

async function set(accountId: Id, updated: FullChange[], destroyed: EmailChange[], ifInState?: string): Promise<void> {
  const update = Object.fromEntries(updated.map((change) => [change.email.id, patchOf(change)]));
  const destroy = destroyed.map(({ email }) => email.id);
  const { notUpdated, notDestroyed } = await call<SetResponse>('Email/set', { accountId, update, destroy, ifInState });
  // An email that another client has deleted needs no change.
  const error = Object.values({ ...notUpdated, ...notDestroyed }).find(({ type }) => type !== 'notFound');
  if (error) throw new JmapError(error.type, error.description);
}
