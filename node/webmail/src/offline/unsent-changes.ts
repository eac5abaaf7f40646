// On the user's own device, keeps each change of their emails until the server has it, so that it outlasts its tab.
//
// Invariants
// - A record exists from before the first attempt until the server has accepted or refused the change.
// - The tab that sends a record has its lock. One without a lock is left from a closed tab or an ended sign-in.
// - Records that are left go out in the order in which they were made. They name only ids, keywords and times.
import { connection } from '../jmap/connection';
import { announce } from '../jmap/push';
import { accountId, accountKey } from '../jmap/session';
import type { Id } from '../jmap/types';
import { isOwnDevice } from '../own-device';
import { readStored, removeStored, storedKeys, writeStored } from '../storage';
import type { FullChange } from '../store/email-writes';
import { text } from '../text';
import { describeError, UserError } from '../text/error';
import { showError } from '../ui/toast';
import { KEPT_CHANGE_EMAILS_MAX } from './limits';
import { isReadingCopy, until } from './state';

interface ChangeRecord {
  /** The key has only the address, which may pass to another account. */
  accountId: Id;
  changes: FullChange[];
}

let latestMs = 0;

const recordKeys = () => storedKeys(accountKey('changes ')).sort();

function changesIn(key: string): FullChange[] {
  const record = readStored(key) as ChangeRecord | undefined;
  return record?.accountId === accountId() ? record.changes : [];
}

/** Those of all tabs, the oldest first. */
export function unsentChanges(): FullChange[] {
  return recordKeys().flatMap(changesIn);
}

/** Returns the key of the record, if it is stored. */
function keep(changes: FullChange[]): string | undefined {
  if (!isOwnDevice.peek() || changes.length > KEPT_CHANGE_EMAILS_MAX) return undefined;
  latestMs = Math.max(Date.now(), latestMs + 1);
  const key = accountKey(`changes ${latestMs} ${crypto.randomUUID()}`);
  const bare = changes.map(({ email: { id, threadId, mailboxIds, keywords }, ...change }) => ({
    ...change,
    email: { id, threadId, mailboxIds, keywords },
  }));
  return writeStored(key, { accountId: accountId(), changes: bare } satisfies ChangeRecord) ? key : undefined;
}

/** Whether a failure is due to the sign-in, so that the next one can send the change. */
const mayPassLater = () => ['signedOut', 'restricted'].includes(connection.peek());

async function removeAfter(key: string, sending: Promise<void>): Promise<void> {
  try {
    await sending;
    removeStored(key);
  } catch (error) {
    if (!mayPassLater()) removeStored(key);
    throw error;
  }
}

function report(error: unknown): void {
  if (!mayPassLater()) showError(new UserError(text.offline.changesFailed(describeError(error))));
}

/** Settles with `sending`. While the tab reads from the copy, it resolves once the changes are kept. */
export async function sentOrKept(changes: FullChange[], sending: Promise<void>): Promise<void> {
  const key = keep(changes);
  if (!key) return sending;
  const sent = removeAfter(key, sending);
  void navigator.locks.request(key, () => sent.catch(() => undefined));
  await until(() => isReadingCopy.value, sent);
  sent.catch(report);
  if (isReadingCopy.peek()) announce((type, account) => account === accountId() && /^(Email|Mailbox)$/.test(type));
}

/** Passes each record that is left to `send`. It never fails. */
export async function takeLeftChanges(send: (changes: FullChange[]) => Promise<void>): Promise<void> {
  if (recordKeys().length === 0) return;
  await navigator.locks.request('left changes', async () => {
    for (const key of recordKeys()) {
      await navigator.locks.request(key, { ifAvailable: true }, async (lock) => {
        if (lock) await removeAfter(key, send(changesIn(key))).catch(report);
      });
    }
  });
}
