// Copies and moves emails from one account to another (RFC 8621 4.7).
//
// Invariant: an email leaves a folder only after the other account has confirmed its copy. A failure may leave it in both.
import { JmapError } from '../jmap/errors';
import { call, chunks } from '../jmap/request';
import type { Id, IdSet, Mailbox, SetError, SetResponse } from '../jmap/types';
import { mailAccount, type MailAccount } from './accounts';
import { asPendingWrite, changeEmails, stateAfter, type FullChange } from './email-writes';
import type { EmailState } from './emails';

/** The server copies whole messages, so few of them fit into the time for one request. */
const EMAILS_PER_COPY = 20;

export interface Transfer {
  email: EmailState;
  /** The folders that it leaves; none for a copy. */
  leftIds: Id[];
}

export interface Transferred extends Transfer {
  copy: EmailState;
  /** False if the folder had the email already. */
  isNew: boolean;
}

export function transferEmails(
  from: MailAccount,
  transfers: Transfer[],
  target: Pick<Mailbox, 'id' | 'accountId'>,
  onProgress?: (done: number, all: number) => void,
): Promise<Transferred[]> {
  const done: Transferred[] = [];
  const transferAll = async () => {
    // The copy gets the keywords that the user has just changed.
    await from.writeQueue;
    for (const chunk of chunks(transfers, EMAILS_PER_COPY)) {
      if (done.length > 0) onProgress?.(done.length, transfers.length);
      const wanted = chunk.map(({ email }) => ({ id: email.id, mailboxIds: setOf([target.id]) }));
      const { copies, refusal } = await copy(from, mailAccount(target.accountId), wanted);
      const copied = chunk.flatMap((transfer) => {
        const made = copies.get(transfer.email.id);
        return made ? [{ ...transfer, ...made }] : [];
      });
      await changeEmails(from, copied.map(removalOf));
      done.push(...copied);
      if (refusal) throw refusal;
    }
    return done;
  };
  return asPendingWrite(transferAll());
}

/** Puts the emails back where they were, and then removes the copies. */
export async function undoTransfer(from: MailAccount, to: MailAccount, transferred: Transferred[]): Promise<void> {
  const isGone = (transfer: Transfer) => Object.keys(stateAfter(removalOf(transfer)).mailboxIds).length === 0;
  for (const chunk of chunks(transferred, EMAILS_PER_COPY)) {
    const wanted = chunk.filter(isGone).map(({ copy, leftIds }) => ({ id: copy.id, mailboxIds: setOf(leftIds) }));
    const { refusal } = await copy(to, from, wanted);
    if (refusal) throw refusal;
    const returns = chunk
      .filter((transfer) => !isGone(transfer))
      .map((transfer) => ({ email: stateAfter(removalOf(transfer)), mailboxIds: setOf(transfer.leftIds) }));
    await changeEmails(from, returns);
    const added = chunk.filter(({ isNew }) => isNew);
    await changeEmails(
      to,
      added.map(({ copy }) => removalOf({ email: copy, leftIds: Object.keys(copy.mailboxIds) })),
    );
  }
}

function setOf(ids: Id[]): IdSet {
  return Object.fromEntries(ids.map((id) => [id, true]));
}

function removalOf({ email, leftIds }: Transfer): FullChange {
  return { email, mailboxIds: Object.fromEntries(leftIds.map((id) => [id, false])), keywords: {} };
}

/** The copies by the ids of their originals, and the first refusal. */
async function copy(from: MailAccount, to: MailAccount, wanted: { id: Id; mailboxIds: IdSet }[]) {
  const copies = new Map<Id, Pick<Transferred, 'copy' | 'isNew'>>();
  if (wanted.length === 0) return { copies };
  const create = Object.fromEntries(wanted.map((email) => [email.id, email]));
  // A repeated request could copy each email twice.
  const args = { fromAccountId: from.id, accountId: to.id, create };
  const { created, notCreated } = await call<SetResponse>('Email/copy', args, { retry: false });
  let refusal: JmapError | undefined;
  for (const { id, mailboxIds } of wanted) {
    const error: (SetError & { existingId?: Id }) | undefined = notCreated?.[id];
    const copyId = created?.[id]?.id;
    if (copyId) copies.set(id, { copy: { id: copyId, threadId: '', mailboxIds, keywords: {} }, isNew: true });
    else if (error?.existingId) {
      const existing = { id: error.existingId, threadId: '', mailboxIds, keywords: {} };
      await changeEmails(to, [{ email: { ...existing, mailboxIds: {} }, mailboxIds }]);
      copies.set(id, { copy: existing, isNew: false });
    } else refusal ??= new JmapError(error?.type ?? 'serverFail', error?.description);
  }
  return { copies, refusal };
}
