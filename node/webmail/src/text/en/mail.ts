// Texts of the folders, the list of conversations and its actions.
import { formatNumber } from '../locale';
import { plural } from './plural';

export const mail = {
  write: 'Write',
  roles: {
    inbox: 'Inbox',
    snoozed: 'Snoozed',
    drafts: 'Drafts',
    sent: 'Sent',
    archive: 'Archive',
    junk: 'Junk',
    trash: 'Trash',
  },
  flagged: 'Flagged',
  scheduled: 'Scheduled',
  folders: 'Folders',
  labels: 'Labels',
  /** Thunderbird's names for its keywords. */
  knownLabels: { $label1: 'Important', $label2: 'Work', $label3: 'Personal', $label4: 'To do', $label5: 'Later' },
  unread: 'unread',
  folder: {
    actions: (name: string) => `Actions for ${name}`,
    expand: (name: string) => `Subfolders of ${name}`,
    create: 'New folder',
    createChild: 'New subfolder',
    name: 'Name',
    rename: 'Rename',
    move: 'Move folder',
    moveToTop: 'Move to the top level',
    markRead: 'Mark all as read',
    markedRead: (count: number) =>
      plural(count, (n) => ({ one: `${n} message marked as read`, other: `${n} messages marked as read` })),
    empty: 'Empty folder',
    emptyQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        one: `Delete ${n} message in ${name} permanently?`,
        other: `Delete ${n} messages in ${name} permanently?`,
      })),
    delete: 'Delete folder',
    deleteQuestion: (name: string, count: number) =>
      count === 0
        ? `Delete the folder ${name}?`
        : plural(count, (n) => ({
            one: `Delete the folder ${name} and its ${n} message?`,
            other: `Delete the folder ${name} and its ${n} messages?`,
          })),
    hasChildren: 'Move or delete its subfolders first.',
    goTo: 'Go to a folder',
    filter: 'Type to find a folder',
    noMatch: 'No folder matches.',
    missing: 'This folder no longer exists',
  },
  list: {
    label: 'Conversations',
    total: (count: number) => plural(count, (n) => ({ one: `${n} conversation`, other: `${n} conversations` })),
    selected: (count: number) => `${formatNumber(count)} selected`,
    selecting: 'Selecting…',
    selectAll: 'Select all',
    clearSelection: 'Clear the selection',
    view: 'Sort and filter',
    unreadOnly: 'Unread only',
    sorts: {
      newest: 'Newest first',
      oldest: 'Oldest first',
      from: 'By sender',
      subject: 'By subject',
      size: 'Largest first',
    },
    empty: 'Nothing here',
    emptyInbox: 'Your inbox is empty',
    noUnread: 'No unread mail here',
    noSubject: '(no subject)',
    noSender: '(no sender)',
    noRecipient: '(no recipient)',
    /** The user among the authors of a conversation. */
    me: 'me',
    to: (names: string) => `To: ${names}`,
    draft: 'Draft',
    unread: 'Unread',
    messages: (count: number) => plural(count, (n) => ({ one: `${n} message`, other: `${n} messages` })),
    hasAttachment: 'With attachment',
    answered: 'Answered',
    openThread: 'Open conversation',
    nothingOpen: 'No conversation is open',
    shortcutHint: 'Press ? for the keyboard shortcuts.',
    threadGone: 'This conversation is no longer here',
  },
  actions: {
    label: 'Actions',
    archive: 'Archive',
    delete: 'Delete',
    destroy: 'Delete permanently',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: 'Delete this conversation permanently?',
        other: `Delete ${n} conversations permanently?`,
      })),
    junk: 'Report as Junk',
    notJunk: 'Not Junk',
    move: 'Move to a folder',
    copy: 'Copy to a folder',
    markRead: 'Mark as read',
    markUnread: 'Mark as unread',
    flag: 'Flag',
    unflag: 'Remove the flag',
    editLabels: 'Labels',
    next: 'Next conversation',
    previous: 'Previous conversation',
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Conversation moved to ${folder}`,
        other: `${n} conversations moved to ${folder}`,
      })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Conversation copied to ${folder}`,
        other: `${n} conversations copied to ${folder}`,
      })),
    copying: 'Copying…',
    full: (account: string) => `${account} is full.`,
    alreadyThere: (folder: string) => `Already in ${folder}`,
    changed: (count: number) =>
      plural(count, (n) => ({ one: 'Conversation changed', other: `${n} conversations changed` })),
    destroyed: (count: number) =>
      plural(count, (n) => ({ one: `${n} message deleted`, other: `${n} messages deleted` })),
    progress: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `Working… ${formatNumber(done)} of ${n} message`,
        other: `Working… ${formatNumber(done)} of ${n} messages`,
      })),
  },
};
