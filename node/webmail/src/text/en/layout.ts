// Texts of the choices of layout, of moving around by keyboard, and of gestures.
import { plural } from './plural';

export const layout = {
  title: 'Layout',
  density: 'Density',
  densities: { normal: 'Normal', compact: 'Compact' },
  compact: 'Compact rows',
  readingPane: 'Reading pane',
  readingPanes: { beside: 'Beside the list', below: 'Below the list', off: 'Off' },
  readingPaneHint: 'A narrow screen always shows either the list or the message.',
  readingPaneChoices: {
    beside: 'Reading pane beside the list',
    below: 'Reading pane below the list',
    off: 'No reading pane',
  },
  conversations: 'Group into conversations',
  conversationsHint: 'Shows a message and the replies to it as one row.',
  swipe: {
    title: 'Touch screens',
    right: 'Swiping a row to the right',
    left: 'Swiping a row to the left',
    actions: { archive: 'Archive', delete: 'Delete', read: 'Mark read or unread', flag: 'Flag', none: 'Do nothing' },
  },
  /** The names of the handles between panes. */
  sizes: { sidebar: 'Width of the sidebar', listWidth: 'Width of the list', listHeight: 'Height of the list' },
  skip: { list: 'Skip to the list', reading: 'Skip to the reading pane', content: 'Skip to the content' },
  toolbars: { list: 'Toolbar of the list', reading: 'Toolbar of the reading pane' },
  /** What buttons of the toolbar show. Each is one word, if possible of the full name in `mail.actions`. */
  short: { junk: 'Junk', move: 'Move', copy: 'Copy', read: 'Read', unread: 'Unread', flag: 'Flag' },
  shortcuts: {
    group: 'Read',
    scrollDown: 'Scroll down',
    scrollUp: 'Scroll up',
    nextMessage: 'Next message of the conversation',
    previousMessage: 'Previous message of the conversation',
    nextPane: 'Next pane',
    previousPane: 'Previous pane',
  },
  /** With conversations off, these replace the texts of the same names in `mail.list` and `mail.actions`. */
  single: {
    label: 'Messages',
    total: (count: number) => plural(count, (n) => ({ one: `${n} message`, other: `${n} messages` })),
    openThread: 'Open message',
    nothingOpen: 'No message is open',
    threadGone: 'This message is no longer here',
    next: 'Next message',
    previous: 'Previous message',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({ one: 'Delete this message permanently?', other: `Delete ${n} messages permanently?` })),
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({ one: `Message moved to ${folder}`, other: `${n} messages moved to ${folder}` })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({ one: `Message copied to ${folder}`, other: `${n} messages copied to ${folder}` })),
    changed: (count: number) => plural(count, (n) => ({ one: 'Message changed', other: `${n} messages changed` })),
  },
};
