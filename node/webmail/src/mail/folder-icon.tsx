// The icon of a folder.
import { Archive, FilePen, Folder, Inbox, OctagonAlert, Send, Trash2 } from 'lucide-preact';
import type { Mailbox } from '../jmap/types';
import { roleOf } from '../store/mailboxes';

const ICONS = { inbox: Inbox, drafts: FilePen, sent: Send, archive: Archive, junk: OctagonAlert, trash: Trash2 };

export function FolderIcon({ mailbox }: { mailbox: Mailbox }) {
  const role = roleOf(mailbox);
  const Icon = role ? ICONS[role] : Folder;
  return <Icon aria-hidden />;
}
