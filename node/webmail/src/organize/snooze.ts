// Snoozes conversations, and ends that. The server brings them back, also while no browser is open.
import { utcDate } from '../date-values';
import { change, offerUndo } from '../mail/actions';
import type { ListState } from '../mail/list-state';
import type { Row } from '../store/email-reads';
import { mailboxName } from '../store/mailboxes';
import { pendingSnooze } from '../store/snooze';
import { text } from '../text';
import { UserError } from '../text/error';
import { fullDate } from '../text/format';
import { returnFolder, snoozeChanges, snoozeSource, unsnoozeChanges } from './snooze-changes';
import { pickSnoozeTime } from './snooze-dialog';

const messages = text.organize.snooze;

export async function snooze(state: ListState, rows: Row[]): Promise<void> {
  const { account, source, scope } = state;
  const { mailboxes } = account;
  const time = await pickSnoozeTime(describe(state, rows));
  if (!time) return;
  const snoozedId = (mailboxes.byRole('snoozed') ?? (await mailboxes.require('snoozed'))).id;
  const write = change(account, rows, (emails, row) => {
    const sourceId = snoozeSource(emails, row.emailId, source.mailboxId, mailboxes, scope.restoredIds);
    return sourceId ? snoozeChanges(emails, sourceId, snoozedId, utcDate(time), mailboxes) : [];
  });
  const isLeaving = source.mailboxId && !['snoozed', 'sent'].includes(mailboxes.roleOf(source.mailboxId) ?? '');
  if (isLeaving) state.removeRows(rows, write);
  state.clearSelection();
  const checked = write.then((changes) => {
    if (changes.length === 0) throw new UserError(messages.notHere);
    return changes;
  });
  await offerUndo(
    account,
    (state.isThreaded ? messages.done : messages.doneMessages)(rows.length, fullDate(time)),
    checked,
  );
}

/** The time that a single conversation has now, and where it returns. */
function describe({ account, source, scope }: ListState, rows: Row[]): { current?: Date; folder?: string } {
  const [[row], { mailboxes }] = [rows, account];
  const emails = row && rows.length === 1 ? (account.emails.threadEmails(row.threadId) ?? []) : [];
  const sourceId = snoozeSource(emails, row?.emailId ?? '', source.mailboxId, mailboxes, scope.restoredIds);
  const email = emails.findLast(({ mailboxIds }) => mailboxIds[sourceId ?? '']);
  if (!email || !sourceId) return {};
  const until = pendingSnooze(email, mailboxes.byRole('snoozed')?.id)?.until;
  const target = mailboxes.get(returnFolder(email, sourceId, mailboxes)) ?? mailboxes.byRole('inbox');
  return { current: until ? new Date(until) : undefined, folder: target && mailboxName(target) };
}

/** For the rows of the folder Snoozed. */
export async function unsnooze(state: ListState, rows: Row[]): Promise<void> {
  const { account, source } = state;
  const [snoozedId, inboxId] = [source.mailboxId, account.mailboxes.byRole('inbox')?.id];
  if (!snoozedId || !inboxId) return;
  const write = change(account, rows, (emails) => unsnoozeChanges(emails, snoozedId, inboxId, account.mailboxes));
  state.removeRows(rows, write);
  state.clearSelection();
  await offerUndo(account, (state.isThreaded ? messages.ended : messages.endedMessages)(rows.length), write);
}
