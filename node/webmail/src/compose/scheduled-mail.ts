// The user's messages that wait on the server for their time. Lists mark them, so this is in the first load.
import { computed, signal } from '@preact/signals';
import { onChange } from '../jmap/push';
import { Batch } from '../jmap/request';
import { accountId } from '../jmap/session';
import type { GetResponse, Id, QueryResponse } from '../jmap/types';
import type { MailAccount } from '../store/accounts';
import { coalesced } from '../store/coalesced';
import { run } from '../ui/toast';
import type { Submission } from './submission';

/** A shorter delay is there for undoing. */
const UNDO_SECONDS_MAX = 120;

/** The earliest first. `undefined` until they are loaded. */
export const scheduled = signal<Submission[] | undefined>(undefined);
export const scheduledCount = computed(() => scheduled.value?.length ?? 0);

/** The earliest submission of one of these emails. */
export function scheduleOf(account: MailAccount, emails: { id: Id }[]): Submission | undefined {
  if (!account.isOwn || scheduledCount.value === 0) return undefined;
  return scheduled.value?.find(({ emailId }) => emails.some(({ id }) => id === emailId));
}

/** Whether the server keeps a scheduled message back: after a restore or a new password, or for an administrator. */
export function isHeld({ undoStatus, deliveryStatus }: Submission): boolean {
  const statuses = Object.values(deliveryStatus ?? {});
  return undoStatus === 'pending' && statuses.some(({ smtpReply }) => smtpReply.startsWith('450 '));
}

function isUndoDelay({ envelope }: Submission): boolean {
  return Number(envelope.mailFrom.parameters?.HOLDFOR ?? Infinity) <= UNDO_SECONDS_MAX;
}

export async function readScheduled(): Promise<Submission[]> {
  const batch = new Batch();
  const query = batch.add<QueryResponse>('EmailSubmission/query', { filter: { undoStatus: 'pending' } });
  const submissions = batch.add<GetResponse<Submission>>('EmailSubmission/get', { '#ids': query.ref('/ids') });
  await batch.send();
  return submissions
    .result()
    .list.filter((submission) => isHeld(submission) || !isUndoDelay(submission))
    .sort((a, b) => a.sendAt.localeCompare(b.sendAt));
}

export const loadScheduled = coalesced(async () => {
  scheduled.value = await readScheduled();
});

/** For the lifetime of the page. */
export function followScheduled(): void {
  run(loadScheduled());
  onChange(['EmailSubmission'], () => run(loadScheduled()), accountId());
}
