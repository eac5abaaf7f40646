// What the user can do with a folder.
import { CornerLeftUp, FolderInput, FolderPlus, MailOpen, Pencil, Trash2, Users } from 'lucide-preact';
import { isInTrash, mayDeleteFolder } from '../compose';
import type { Id, Mailbox } from '../jmap/types';
import { changeWithProgress, offerUndo } from '../mail/actions';
import { pickFolder } from '../mail/folder-picker';
import { navigate, route } from '../router';
import { withRulesFollowing } from '../settings';
import { share } from '../sharing';
import { fullName, mailAccount, type MailAccount } from '../store/accounts';
import { readResults } from '../store/email-reads';
import { asPendingWrite } from '../store/email-writes';
import { roleOf, type Folder } from '../store/mailboxes';
import { text } from '../text';
import { UserError } from '../text/error';
import { confirm, prompt } from '../ui/dialog';
import type { MenuItems } from '../ui/menu';
import { run, showToast } from '../ui/toast';

const messages = text.mail.folder;

export function folderMenu(folder: Folder): MenuItems {
  const { mailbox, path } = folder;
  const [{ id, accountId, myRights }, role] = [mailbox, roleOf(mailbox)];
  const account = mailAccount(accountId);
  const [mayRename, place] = [!role && myRights.mayRename, { mailboxIds: { [id]: true as const } }];
  return [
    mailbox.unreadEmails > 0 &&
      account.may('maySetSeen', place) && {
        label: messages.markRead,
        icon: MailOpen,
        onSelect: () => run(asPendingWrite(markAllRead(mailbox))),
      },
    myRights.mayCreateChild && {
      label: messages.createChild,
      icon: FolderPlus,
      onSelect: () => run(createFolder(account, id)),
    },
    myRights.mayShare === true && {
      label: text.sharing.share,
      icon: Users,
      onSelect: () => run(share({ type: 'Mailbox', accountId, id, name: path })),
    },
    mayRename && { label: messages.rename, icon: Pencil, onSelect: () => run(rename(mailbox)) },
    mayRename && { label: messages.move, icon: FolderInput, onSelect: () => run(moveFolder(mailbox)) },
    mayRename &&
      account.isWhole &&
      mailbox.parentId !== null && {
        label: messages.moveToTop,
        icon: CornerLeftUp,
        onSelect: () => run(changePath(mailbox, { parentId: null })),
      },
    mayRename && { label: messages.delete, icon: Trash2, onSelect: () => run(deleteFolder(folder)) },
    (role === 'trash' || role === 'junk') &&
      mailbox.totalEmails > 0 &&
      account.may('mayRemoveItems', place) && {
        label: messages.empty,
        icon: Trash2,
        onSelect: () => run(empty(mailbox)),
      },
  ];
}

export async function createFolder(account: MailAccount, parentId?: Id): Promise<void> {
  const name = await prompt(parentId ? messages.createChild : messages.create, messages.name);
  if (name) await account.mailboxes.create({ name, parentId });
}

/** Filter rules name a folder by its path. */
async function changePath(
  { id, accountId }: Mailbox,
  patch: { name: string } | { parentId: Id | null },
): Promise<void> {
  const account = mailAccount(accountId);
  const change = () => account.mailboxes.update(id, patch);
  await (account.isOwn ? withRulesFollowing(change) : change());
}

async function rename(mailbox: Mailbox): Promise<void> {
  const name = await prompt(messages.rename, messages.name, mailbox.name);
  if (name) await changePath(mailbox, { name });
}

async function moveFolder(mailbox: Mailbox): Promise<void> {
  const [{ id, parentId }, account] = [mailbox, mailAccount(mailbox.accountId)];
  const isBelow = (other: Mailbox | undefined): boolean =>
    other !== undefined && (other.id === id || isBelow(account.mailboxes.get(other.parentId)));
  const canBeParent = (other: Mailbox) => other.myRights.mayCreateChild && other.id !== parentId && !isBelow(other);
  const parent = await pickFolder(messages.move, [account], canBeParent);
  if (!parent) return;
  if (isInTrash(account, parent.id) && !(await mayDeleteFolder(account, id, { includesChildren: true }))) return;
  await changePath(mailbox, { parentId: parent.id });
}

async function deleteFolder({ mailbox, hasChildren }: Folder): Promise<void> {
  const account = mailAccount(mailbox.accountId);
  if (hasChildren) throw new UserError(messages.hasChildren);
  if (!(await confirm(messages.delete, messages.deleteQuestion(fullName(mailbox), mailbox.totalEmails)))) return;
  if (!(await mayDeleteFolder(account, mailbox.id))) return;
  await account.mailboxes.destroy(mailbox.id, mailbox.totalEmails > 0);
  const current = route.value;
  if (current.view === 'mail' && current.accountId === account.routeId && current.mailboxId === mailbox.id)
    navigate({ view: 'mail' });
}

async function markAllRead({ id, accountId }: Mailbox): Promise<void> {
  const account = mailAccount(accountId);
  const emails = await readResults(account, { filter: { inMailbox: id, notKeyword: '$seen' } });
  const changeable = emails.filter((email) => account.may('maySetSeen', email));
  const write = changeWithProgress(
    account,
    changeable.map((email) => ({ email, keywords: { $seen: true } })),
  );
  await offerUndo(account, messages.markedRead(changeable.length), write);
}

async function empty(mailbox: Mailbox): Promise<void> {
  const account = mailAccount(mailbox.accountId);
  const emails = await readResults(account, { filter: { inMailbox: mailbox.id } });
  if (!(await confirm(messages.empty, messages.emptyQuestion(fullName(mailbox), emails.length)))) return;
  if (!(await mayDeleteFolder(account, mailbox.id))) return;
  await changeWithProgress(
    account,
    emails.map((email) => ({ email, mailboxIds: { [mailbox.id]: false } })),
  );
  showToast(text.mail.actions.destroyed(emails.length), { isFinal: true });
}
