// The icon of a folder.
import { AlarmClock, Archive, FilePen, Folder, Inbox, LayoutTemplate, OctagonAlert, Send, Trash2 } from 'lucide-preact';
import type { Mailbox } from '../jmap/types';
import { isTemplates, roleOf } from '../store/mailboxes';

const ICONS = {
  inbox: Inbox,
  snoozed: AlarmClock,
  drafts: FilePen,
  sent: Send,
  archive: Archive,
  junk: OctagonAlert,
  trash: Trash2,
};

export function FolderIcon({ mailbox }: { mailbox: Mailbox }) {
  const role = roleOf(mailbox);
  const Icon = role ? ICONS[role] : isTemplates(mailbox) ? LayoutTemplate : Folder;
  return <Icon aria-hidden />;
}
