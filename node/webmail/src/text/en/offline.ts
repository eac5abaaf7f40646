// Texts of notifications, installation and reading offline.
import { plural } from './plural';

export const offline = {
  /** The section of the settings. */
  device: 'This device',
  notifications: {
    label: 'Notify me of new mail',
    hintWithPush: 'For mail in the inbox, also while webmail is closed. A notification shows sender and subject.',
    hintWithoutPush: 'For mail in the inbox, while webmail is open in a tab. A notification shows sender and subject.',
    pushFailed: 'Notifications come only while webmail is open, because the push service could not be set up.',
    blocked: 'The browser blocks notifications. Allow them in its settings for this site.',
    unsupported: 'This browser cannot show notifications. On an iPhone or iPad, add webmail to the Home Screen first.',
    /** The title of a notification whose details are not known. */
    general: 'New mail',
    /** The title of a notification about several messages. */
    count: (count: number) => plural(count, (n) => ({ one: `${n} new message`, other: `${n} new messages` })),
    tooManyToCount: 'Many new messages',
  },
  ownDevice: {
    label: 'This is my own device',
    hint: 'It then keeps your recent mail for reading offline, and your unsent drafts. Whoever uses this browser can read them. Signing out removes them.',
    storing: 'Storing recent mail…',
    /** `size` is like "12 MB". */
    stored: (count: number, size: string) =>
      plural(count, (n) => ({
        one: `${n} message can be read offline (${size}).`,
        other: `${n} messages can be read offline (${size}).`,
      })),
    failed: 'The browser could not store mail for reading offline. Its storage may be full or switched off.',
  },
  install: 'Install as an app',
  installHint: 'Webmail gets a window of its own, and an icon with the number of unread messages.',
  /** `time` is a date with a time of day. */
  banner: (time: string) =>
    `No connection to the server. You see the recent mail as of ${time}. Your changes are sent later.`,
  bannerHint: 'To read mail offline next time, mark this device as your own in the settings.',
  onlyRecent: 'Only recent mail is stored on this device.',
  notStored: 'This is not stored on this device',
  notStoredHint: 'It appears when the connection is back.',
  filesNotStored: 'Attachments are not stored on this device.',
  changesFailed: (cause: string) => `A change that you made offline could not be saved. ${cause}`,
};
