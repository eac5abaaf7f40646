// Asks before scheduled mail is deleted, and cancels its sending. The server would send it all the same.
import { getAll } from '../jmap/request';
import type { Id } from '../jmap/types';
import { isReadingCopy } from '../offline/state';
import type { MailAccount } from '../store/accounts';
import type { EmailChange } from '../store/email-writes';
import { STATE_PROPERTIES, type EmailState } from '../store/emails';
import { loadScheduled, scheduled } from './scheduled-mail';
import { writing } from './writing';

/** Whether a folder is the Trash, or is below it. */
export function isInTrash(account: MailAccount, id: Id | null): boolean {
  const mailbox = account.mailboxes.get(id);
  return mailbox !== undefined && (mailbox.role === 'trash' || isInTrash(account, mailbox.parentId));
}

/**
 * Resolves to whether changes may go ahead. They delete an email if they leave it in no folder of the account but the Trash.
 * `plan` gives them, and is called only while some mail may be scheduled.
 */
export async function mayDelete(
  account: MailAccount,
  plan: () => EmailChange[] | Promise<EmailChange[]>,
): Promise<boolean> {
  if (!account.isOwn) return true;
  if (!scheduled.value && isReadingCopy.peek()) {
    // Scheduled mail is in Sent, so other mail need not wait for the server.
    const [changes, sentId] = [await plan(), account.mailboxes.byRole('sent')?.id ?? ''];
    if (changes.length > 0 && !changes.some(({ email }) => email.mailboxIds[sentId])) return true;
  }
  if (!scheduled.value) await loadScheduled();
  if (!scheduled.value?.length) return true;
  const isKept = ([id, isMember]: [Id, boolean]) => isMember && account.mailboxes.get(id) && !isInTrash(account, id);
  const isDeletion = ({ email, mailboxIds }: EmailChange) =>
    !Object.entries({ ...email.mailboxIds, ...mailboxIds }).some(isKept);
  const deletedIds = new Set((await plan()).filter(isDeletion).map(({ email }) => email.id));
  const affected = scheduled.value.filter(({ emailId }) => deletedIds.has(emailId));
  return affected.length === 0 || (await writing.load()).cancelForDeletion(affected);
}

/** Like `mayDelete`, for all mail in a folder. With `includesChildren`, also for that in the folders below it. */
export function mayDeleteFolder(
  account: MailAccount,
  folderId: Id,
  { includesChildren = false } = {},
): Promise<boolean> {
  const isAffected = (id: Id | null | undefined): boolean =>
    id === folderId || (includesChildren && Boolean(id) && isAffected(account.mailboxes.get(id)?.parentId));
  return mayDelete(account, async () => {
    const ids = [...new Set(scheduled.value?.map(({ emailId }) => emailId))];
    const emails = await getAll<EmailState>('Email', ids, { properties: STATE_PROPERTIES });
    return emails.flatMap((email) => {
      const leftIds = Object.keys(email.mailboxIds).filter(isAffected);
      return leftIds.length > 0 ? { email, mailboxIds: Object.fromEntries(leftIds.map((id) => [id, false])) } : [];
    });
  });
}
