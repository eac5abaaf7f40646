// What the user can do with conversations. All but deleting permanently can be undone.
import { isInTrash, mayDelete } from '../compose';
import { JmapError } from '../jmap/errors';
import { OR_COPY } from '../jmap/request';
import type { Id, Mailbox, Role } from '../jmap/types';
import { allAccounts, fullName, mailAccount, type MailAccount } from '../store/accounts';
import { readStates, readThreadStates, type Row } from '../store/email-reads';
import { transferEmails, undoTransfer } from '../store/email-transfers';
import { asPendingWrite, changeEmails, stillValid, writesVisible, type EmailChange } from '../store/email-writes';
import type { EmailState } from '../store/emails';
import { mailboxName } from '../store/mailboxes';
import { text } from '../text';
import { UserError } from '../text/error';
import { confirm } from '../ui/dialog';
import { rememberUndo, showToast } from '../ui/toast';
import { pickFolder } from './folder-picker';
import type { ListState } from './list-state';
import { may, mayMoveTo, openTarget } from './rights';
import { moveChanges, visibleEmails } from './scope';

const messages = text.mail.actions;

/** Shows how far a large task is. */
async function withProgress<T>(task: (onProgress: (done: number, all: number) => void) => Promise<T>): Promise<T> {
  let dismiss: (() => void) | undefined;
  try {
    return await task((done, all) => {
      dismiss = showToast(messages.progress(done, all), { durationMs: Infinity, channel: 'progress' });
    });
  } finally {
    dismiss?.();
  }
}

/** Returns the changes that undo these. */
export function changeWithProgress(account: MailAccount, changes: EmailChange[]): Promise<EmailChange[]> {
  return withProgress((onProgress) => changeEmails(account, changes, onProgress));
}

/** Offers Undo at once. Writes keep their order, so it works before the server has answered. */
export async function offerUndo(account: MailAccount, message: string, write: Promise<EmailChange[]>): Promise<void> {
  showToast(message, { undo: async () => undoChanges(account, await write), task: write });
  await write;
}

/** Takes the result of a write. Minutes may have passed since, so it reads the emails again. */
export async function undoChanges(account: MailAccount, changes: EmailChange[]): Promise<void> {
  if (changes.length === 0) return;
  await writesVisible(account);
  const valid = stillValid(
    changes,
    await readStates(
      account,
      changes.map(({ email }) => email.id),
      OR_COPY,
    ),
  );
  if (valid.length === 0) throw new UserError(text.organize.undo.changedMeanwhile);
  await changeWithProgress(account, valid);
}

type ChangesOf = (emails: EmailState[], row: Row) => EmailChange[];

async function plan(account: MailAccount, rows: Row[], changesOf: ChangesOf): Promise<EmailChange[]> {
  const states = await readThreadStates(
    account,
    rows.map((row) => row.threadId),
  );
  return rows.flatMap((row) => changesOf(states.get(row.threadId) ?? [], row));
}

/** Returns the changes that undo it. */
export function change(account: MailAccount, rows: Row[], changesOf: ChangesOf): Promise<EmailChange[]> {
  return asPendingWrite(plan(account, rows, changesOf).then((changes) => changeWithProgress(account, changes)));
}

/** What the user may not remove is copied instead. */
export async function move(state: ListState, target: Mailbox, rows = state.targets): Promise<void> {
  await file(state, target, rows, may(state, 'mayRemoveItems', rows) ? 'move' : 'copy');
}

async function file(state: ListState, target: Mailbox, rows: Row[], kind: 'move' | 'copy'): Promise<void> {
  const { account, scope } = state;
  if (rows.length === 0) return;
  const isLeaving = target.accountId !== account.id;
  if (kind === 'move' && (isLeaving || (isInTrash(account, target.id) && target.id !== scope.mailboxId))) {
    const removals = () =>
      plan(account, rows, (emails, row) => moveChanges(emails, row.emailId, isLeaving ? '' : target.id, scope));
    if (!(await mayDelete(account, removals))) return;
  }
  if (isLeaving) return fileInOtherAccount(state, target, rows, kind);
  if (target.id === scope.mailboxId) {
    showToast(messages.alreadyThere(mailboxName(target)));
    return;
  }
  const junkId = account.mailboxes.byRole('junk')?.id;
  // Other mail clients read these keywords.
  const keywordsOf = (email: EmailState) => {
    const isJunk = target.id === junkId;
    const isRescued = junkId !== undefined && email.mailboxIds[junkId] && target.role !== 'trash';
    const isAllowed = account.may('maySetKeywords', { mailboxIds: { ...email.mailboxIds, [target.id]: true } });
    return (isJunk || isRescued) && isAllowed ? { $junk: isJunk, $notjunk: !isJunk } : undefined;
  };
  const write = change(account, rows, (emails, row) =>
    moveChanges(emails, row.emailId, target.id, scope).map(({ email, mailboxIds }) =>
      kind === 'move' && mayLeave(state, email)
        ? { email, mailboxIds, keywords: keywordsOf(email) }
        : { email, mailboxIds: { [target.id]: true } },
    ),
  );
  const isHidden = scope.discardedIds.includes(target.id) && !scope.includesDiscarded;
  if (kind === 'move' && (scope.mailboxId !== undefined || isHidden)) state.removeRows(rows, write);
  state.clearSelection();
  await offerUndo(
    account,
    (kind === 'move' ? state.texts.moved : state.texts.copied)(rows.length, mailboxName(target)),
    write,
  );
}

/** A conversation that a search has found may reach into folders that the user can only read. */
function mayLeave({ account, source }: ListState, email: EmailState): boolean {
  return source.mailboxId !== undefined || account.may('mayRemoveItems', email);
}

/** Undo is offered only at the end, when the copies are known. */
async function fileInOtherAccount(state: ListState, target: Mailbox, rows: Row[], kind: 'move' | 'copy') {
  const [{ account, scope }, to] = [state, mailAccount(target.accountId)];
  const transfer = async () => {
    const changes = await plan(account, rows, (emails, row) => moveChanges(emails, row.emailId, '', scope));
    const transfers = changes.map(({ email, mailboxIds = {} }) => ({
      email,
      leftIds: kind === 'move' && mayLeave(state, email) ? Object.keys(mailboxIds).filter((id) => !mailboxIds[id]) : [],
    }));
    return withProgress((onProgress) => transferEmails(account, transfers, target, onProgress));
  };
  const write = asPendingWrite(transfer());
  if (kind === 'move') state.removeRows(rows, write);
  state.clearSelection();
  // It takes the place of an earlier Undo, which the user would take for that of this action.
  const dismiss = showToast(messages.copying, { durationMs: Infinity, isFinal: true });
  const transferred = await write.finally(dismiss).catch((error: unknown) => {
    const isFull = error instanceof JmapError && error.type === 'overQuota' && !to.isOwn;
    throw isFull ? new UserError(messages.full(to.name)) : error;
  });
  const undo = () => undoTransfer(account, to, transferred);
  const mayReturn = transferred.every(({ leftIds }) =>
    leftIds.every((id) => account.mailboxes.get(id)?.myRights.mayAddItems),
  );
  const canUndo = mayReturn && target.myRights.mayReadItems && target.myRights.mayRemoveItems;
  const name = to.isOwn ? text.sharing.ownFolder(mailboxName(target)) : fullName(target);
  showToast((kind === 'move' ? state.texts.moved : state.texts.copied)(rows.length, name), {
    undo: canUndo ? undo : undefined,
    isFinal: !canUndo,
  });
}

export async function moveToRole(state: ListState, role: Role, rows = state.targets): Promise<void> {
  if (!mayMoveTo(state, role, rows)) return;
  const shared = state.account.isOwn ? undefined : openTarget(state, role);
  await move(state, shared ?? (await mailAccount().mailboxes.require(role)), rows);
}

export async function fileInChosenFolder(state: ListState, kind: 'move' | 'copy'): Promise<void> {
  const [rows, accounts] = [state.targets, allAccounts(state.account)];
  // Mail that is only moved into Snoozed would never return.
  const isOffered = ({ myRights, role }: Mailbox) => myRights.mayAddItems && role !== 'snoozed';
  const target = rows.length > 0 && (await pickFolder(messages[kind], accounts, isOffered));
  if (target) await file(state, target, rows, kind);
}

/** Moves to Trash. From there, it deletes permanently. */
export async function remove(state: ListState, rows = state.targets): Promise<void> {
  const [{ account }, { mailboxId }] = [state, state.source];
  if (!mailboxId || account.mailboxes.roleOf(mailboxId) !== 'trash') return moveToRole(state, 'trash', rows);
  if (rows.length === 0 || !may(state, 'mayRemoveItems', rows)) return;
  if (!(await confirm(messages.destroy, state.texts.destroyQuestion(rows.length)))) return;
  const removals: ChangesOf = (emails) =>
    emails
      .filter((email) => email.mailboxIds[mailboxId])
      .map((email) => ({ email, mailboxIds: { [mailboxId]: false } }));
  if (!(await mayDelete(account, () => plan(account, rows, removals)))) return;
  const write = change(account, rows, removals);
  state.removeRows(rows, write);
  state.clearSelection();
  showToast(messages.destroyed((await write).length), { isFinal: true });
}

/** `newest` changes only the message that stands for each conversation. Without `offersUndo`, only the key undoes it. */
export async function setKeywords(
  state: ListState,
  rows: Row[],
  keywords: Record<string, boolean>,
  which: 'all' | 'newest',
  { offersUndo = rows.length > 1, message = stepName(state, rows, keywords) } = {},
): Promise<void> {
  const [{ account, scope }, right] = [state, '$seen' in keywords ? 'maySetSeen' : 'maySetKeywords'] as const;
  const chosen = (emails: EmailState[], emailId: Id) =>
    which === 'all' ? visibleEmails(emails, scope) : emails.filter(({ id }) => id === emailId);
  const write = change(account, rows, (emails, row) =>
    chosen(emails, row.emailId)
      .filter((email) => account.may(right, email))
      .map((email) => ({ email, keywords })),
  );
  if (offersUndo) return offerUndo(account, message, write);
  if (rows.length > 0) rememberUndo(message, { undo: async () => undoChanges(account, await write), task: write });
  await write;
}

function stepName(state: ListState, rows: Row[], keywords: Record<string, boolean>): string {
  const { read, unread, flagged, unflagged } = text.organize.undo.steps;
  if (rows.length === 1 && '$seen' in keywords) return keywords.$seen ? read : unread;
  if (rows.length === 1 && '$flagged' in keywords) return keywords.$flagged ? flagged : unflagged;
  return state.texts.changed(rows.length);
}

/** The loaded rows decide for a selection that reaches beyond them. */
export function hasUnread(state: ListState, rows = state.targets): boolean {
  return rows.some((row) => state.emailsOf(row.threadId).some((email) => !email.keywords.$seen));
}

/** Here too the loaded rows decide, or a long selection could never lose its flags. */
export function areAllFlagged(state: ListState, rows = state.targets): boolean {
  const loaded = rows.map((row) => state.emailsOf(row.threadId)).filter((emails) => emails.length > 0);
  return loaded.length > 0 && loaded.every((emails) => emails.some((email) => email.keywords.$flagged));
}

export async function setRead(state: ListState, isRead: boolean): Promise<void> {
  const rows = state.targets;
  if (!isRead && rows.some((row) => row.threadId === state.openThreadId)) state.showThread(undefined);
  await setKeywords(state, rows, { $seen: isRead }, isRead ? 'all' : 'newest');
}

export function setFlagged(state: ListState, isFlagged: boolean, rows = state.targets): Promise<void> {
  return setKeywords(state, rows, { $flagged: isFlagged }, isFlagged ? 'newest' : 'all');
}
