// What the user can do with a folder.
import { CornerLeftUp, FolderInput, FolderPlus, MailOpen, Pencil, Trash2 } from 'lucide-preact';
import type { Id, Mailbox } from '../jmap/types';
import { changeWithProgress, offerUndo } from '../mail/actions';
import { pickFolder } from '../mail/folder-picker';
import { navigate, route } from '../router';
import { followRenamedFolders } from '../settings';
import { readResults } from '../store/email-reads';
import {
  createMailbox,
  destroyMailbox,
  mailboxes,
  mailboxName,
  roleOf,
  updateMailbox,
  type Folder,
} from '../store/mailboxes';
import { text } from '../text';
import { UserError } from '../text/error';
import { confirm, prompt } from '../ui/dialog';
import type { MenuItems } from '../ui/menu';
import { run, showToast } from '../ui/toast';

const messages = text.mail.folder;

export function folderMenu(folder: Folder): MenuItems {
  const { mailbox } = folder;
  const role = roleOf(mailbox.id);
  const isOwn = !role && mailbox.myRights.mayRename;
  return [
    mailbox.unreadEmails > 0 && { label: messages.markRead, icon: MailOpen, onSelect: () => run(markAllRead(mailbox)) },
    mailbox.myRights.mayCreateChild && {
      label: messages.createChild,
      icon: FolderPlus,
      onSelect: () => run(createFolder(mailbox.id)),
    },
    isOwn && { label: messages.rename, icon: Pencil, onSelect: () => run(rename(mailbox)) },
    isOwn && { label: messages.move, icon: FolderInput, onSelect: () => run(moveFolder(mailbox)) },
    isOwn &&
      mailbox.parentId !== null && {
        label: messages.moveToTop,
        icon: CornerLeftUp,
        onSelect: () => run(changePath(mailbox.id, { parentId: null })),
      },
    isOwn && { label: messages.delete, icon: Trash2, onSelect: () => run(deleteFolder(folder)) },
    (role === 'trash' || role === 'junk') &&
      mailbox.totalEmails > 0 && { label: messages.empty, icon: Trash2, onSelect: () => run(empty(mailbox)) },
  ];
}

export async function createFolder(parentId?: Id): Promise<void> {
  const name = await prompt(parentId ? messages.createChild : messages.create, messages.name);
  if (name) await createMailbox({ name, parentId });
}

/** Filter rules name a folder by its path. */
async function changePath(id: Id, patch: { name: string } | { parentId: Id | null }): Promise<void> {
  await updateMailbox(id, patch);
  await followRenamedFolders();
}

async function rename(mailbox: Mailbox): Promise<void> {
  const name = await prompt(messages.rename, messages.name, mailbox.name);
  if (name) await changePath(mailbox.id, { name });
}

async function moveFolder({ id, parentId }: Mailbox): Promise<void> {
  const isBelow = (other: Mailbox | undefined): boolean =>
    other !== undefined && (other.id === id || isBelow(mailboxes.value?.get(other.parentId ?? '')));
  const canBeParent = (other: Mailbox) => other.myRights.mayCreateChild && other.id !== parentId && !isBelow(other);
  const parent = await pickFolder(messages.move, canBeParent);
  if (parent) await changePath(id, { parentId: parent.id });
}

async function deleteFolder({ mailbox, hasChildren }: Folder): Promise<void> {
  if (hasChildren) throw new UserError(messages.hasChildren);
  if (!(await confirm(messages.delete, messages.deleteQuestion(mailbox.name, mailbox.totalEmails)))) return;
  await destroyMailbox(mailbox.id, mailbox.totalEmails > 0);
  if (route.value.view === 'mail' && route.value.mailboxId === mailbox.id) navigate({ view: 'mail' });
}

async function markAllRead({ id }: Mailbox): Promise<void> {
  const emails = await readResults({ filter: { inMailbox: id, notKeyword: '$seen' } });
  const write = changeWithProgress(emails.map((email) => ({ email, keywords: { $seen: true } })));
  await offerUndo(messages.markedRead(emails.length), write);
}

async function empty(mailbox: Mailbox): Promise<void> {
  const emails = await readResults({ filter: { inMailbox: mailbox.id } });
  if (!(await confirm(messages.empty, messages.emptyQuestion(mailboxName(mailbox), emails.length)))) return;
  await changeWithProgress(emails.map((email) => ({ email, mailboxIds: { [mailbox.id]: false } })));
  showToast(text.mail.actions.destroyed(emails.length));
}
