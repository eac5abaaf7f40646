// What the user can do with conversations. All but deleting permanently can be undone.
import type { Id, Mailbox, Role } from '../jmap/types';
import { readThreadStates, type Row } from '../store/email-reads';
import { changeEmails, type EmailChange } from '../store/email-writes';
import type { EmailState } from '../store/emails';
import { mailboxByRole, mailboxName, requireMailbox, roleOf } from '../store/mailboxes';
import { text } from '../text';
import { confirm } from '../ui/dialog';
import { showToast, TOAST_DURATION_MS } from '../ui/toast';
import { pickFolder } from './folder-picker';
import type { ListState } from './list-state';
import { moveChanges, visibleEmails } from './scope';

const messages = text.mail.actions;

/** Shows how far a large change is. Returns the changes that undo it. */
export async function changeWithProgress(changes: EmailChange[]): Promise<EmailChange[]> {
  let dismiss: (() => void) | undefined;
  try {
    return await changeEmails(changes, (done, all) => {
      dismiss = showToast(messages.progress(done, all), { durationMs: Infinity, channel: 'progress' });
    });
  } finally {
    dismiss?.();
  }
}

/** Offers Undo at once. Writes keep their order, so it works before the server has answered. */
export async function offerUndo(message: string, write: Promise<EmailChange[]>): Promise<void> {
  const undo = async () => {
    await changeWithProgress(await write);
    showToast(text.common.undone);
  };
  const dismiss = showToast(message, { undo, durationMs: Infinity });
  await write.catch((error: unknown) => {
    dismiss();
    throw error;
  });
  // A large change takes longer than a toast lasts.
  setTimeout(dismiss, TOAST_DURATION_MS);
}

async function plan(rows: Row[], changesOf: (emails: EmailState[], row: Row) => EmailChange[]): Promise<EmailChange[]> {
  const states = await readThreadStates(rows.map((row) => row.threadId));
  return rows.flatMap((row) => changesOf(states.get(row.threadId) ?? [], row));
}

export async function move(state: ListState, target: Mailbox, rows = state.targets): Promise<void> {
  const [{ scope }, name] = [state, mailboxName(target)];
  if (rows.length === 0) return;
  if (target.id === scope.mailboxId) {
    showToast(messages.alreadyThere(name));
    return;
  }
  const junkId = mailboxByRole('junk')?.id;
  // Other mail clients read these keywords.
  const keywordsOf = (email: EmailState) => {
    const isJunk = target.id === junkId;
    const isRescued = junkId !== undefined && email.mailboxIds[junkId] && target.role !== 'trash';
    return isJunk || isRescued ? { $junk: isJunk, $notjunk: !isJunk } : undefined;
  };
  const changesOf = (emails: EmailState[], row: Row) =>
    moveChanges(emails, row.emailId, target.id, scope).map((change) => ({
      ...change,
      keywords: keywordsOf(change.email),
    }));
  const write = plan(rows, changesOf).then(changeWithProgress);
  const isHidden = scope.discardedIds.includes(target.id) && !scope.includesDiscarded;
  if (scope.mailboxId !== undefined || isHidden) state.removeRows(rows, write);
  state.clearSelection();
  await offerUndo(messages.moved(rows.length, name), write);
}

export async function moveToRole(state: ListState, role: Role): Promise<void> {
  const rows = state.targets;
  await move(state, await requireMailbox(role), rows);
}

export async function moveToChosenFolder(state: ListState): Promise<void> {
  const rows = state.targets;
  const target = rows.length > 0 && (await pickFolder(messages.move, ({ myRights }) => myRights.mayAddItems));
  if (target) await move(state, target, rows);
}

/** Moves to Trash. From there, it deletes permanently. */
export async function remove(state: ListState): Promise<void> {
  const [rows, { mailboxId }] = [state.targets, state.source];
  if (!mailboxId || roleOf(mailboxId) !== 'trash') return moveToRole(state, 'trash');
  if (rows.length === 0 || !(await confirm(messages.destroy, messages.destroyQuestion(rows.length)))) return;
  const write = plan(rows, (emails) => emails.map((email) => ({ email, mailboxIds: { [mailboxId]: false } }))).then(
    changeWithProgress,
  );
  state.removeRows(rows, write);
  state.clearSelection();
  showToast(messages.destroyed((await write).length));
}

/** `newest` changes only the message that stands for each conversation. */
export async function setKeywords(
  state: ListState,
  rows: Row[],
  keywords: Record<string, boolean>,
  which: 'all' | 'newest',
): Promise<void> {
  const { scope } = state;
  const chosen = (emails: EmailState[], emailId: Id) =>
    which === 'all' ? visibleEmails(emails, scope) : emails.filter(({ id }) => id === emailId);
  const write = plan(rows, (emails, row) => chosen(emails, row.emailId).map((email) => ({ email, keywords }))).then(
    changeWithProgress,
  );
  await (rows.length > 1 ? offerUndo(messages.changed(rows.length), write) : write);
}

/** The loaded rows decide for a selection that reaches beyond them. */
export function hasUnread(state: ListState, rows = state.targets): boolean {
  return rows.some((row) => state.emailsOf(row.threadId).some((email) => !email.keywords.$seen));
}

export function areAllFlagged(state: ListState, rows = state.targets): boolean {
  return rows.every((row) => state.emailsOf(row.threadId).some((email) => email.keywords.$flagged));
}

export async function setRead(state: ListState, isRead: boolean): Promise<void> {
  const rows = state.targets;
  if (!isRead && rows.some((row) => row.threadId === state.openThreadId)) state.showThread(undefined);
  await setKeywords(state, rows, { $seen: isRead }, isRead ? 'all' : 'newest');
}

export function setFlagged(state: ListState, isFlagged: boolean, rows = state.targets): Promise<void> {
  return setKeywords(state, rows, { $flagged: isFlagged }, isFlagged ? 'newest' : 'all');
}
