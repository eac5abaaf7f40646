// Texts of keeping order: undoing, snoozing, muting, labels, and filter rules for existing mail.
import { formatList, formatNumber } from '../locale';
import { plural } from './plural';

export const organize = {
  undo: {
    /** `step` is the notice that an action has shown, such as "Conversation moved to Archive". */
    done: (step: string) => `Undone: ${step}`,
    expired: (step: string) => `It is too late to undo this: ${step}`,
    impossible: (step: string) => `This cannot be undone: ${step}`,
    more: 'Undo more',
    nothing: 'There is nothing to undo',
    changedMeanwhile: 'This mail has been moved or deleted meanwhile, so nothing was undone.',
    /** Steps that show no notice of their own. */
    steps: { read: 'Marked as read', unread: 'Marked as unread', flagged: 'Flag set', unflagged: 'Flag removed' },
  },
  snooze: {
    /** The action that hides mail until a chosen time. */
    title: 'Snooze',
    changeTime: 'Change the time',
    end: 'Unsnooze',
    presets: {
      today: 'Later today',
      tomorrow: 'Tomorrow',
      weekend: 'This weekend',
      nextWeekend: 'Next weekend',
      nextWeek: 'Next week',
    },
    time: 'Date and time',
    past: 'Choose a time in the future.',
    notHere: 'This mail cannot be snoozed here.',
    done: (count: number, time: string) =>
      plural(count, (n) => ({ one: `Snoozed until ${time}`, other: `${n} conversations snoozed until ${time}` })),
    doneMessages: (count: number, time: string) =>
      plural(count, (n) => ({ one: `Snoozed until ${time}`, other: `${n} messages snoozed until ${time}` })),
    ended: (count: number) =>
      plural(count, (n) => ({ one: 'Conversation unsnoozed', other: `${n} conversations unsnoozed` })),
    endedMessages: (count: number) =>
      plural(count, (n) => ({ one: 'Message unsnoozed', other: `${n} messages unsnoozed` })),
    until: (time: string) => `Snoozed until ${time}`,
    returnsTo: (folder: string) => `It returns to ${folder} at that time, or earlier if a reply arrives.`,
    /** Short marks in the list. Mail that another program has put into the folder Snoozed has no time. */
    noTime: 'No time set',
    hasWoken: 'Back from snooze',
  },
  mute: {
    /** The action that keeps further replies of a conversation out of the inbox. */
    title: 'Mute',
    end: 'Unmute',
    toggle: 'Mute or unmute',
    isMuted: 'Muted',
    done: (count: number) =>
      plural(count, (n) => ({
        one: 'Conversation muted: replies skip the inbox',
        other: `${n} conversations muted: replies skip the inbox`,
      })),
    ended: (count: number) =>
      plural(count, (n) => ({ one: 'Conversation unmuted', other: `${n} conversations unmuted` })),
  },
  labels: {
    create: 'New label',
    findOrCreate: 'Find or create a label',
    createNamed: (name: string) => `Create the label “${name}”`,
    edit: 'Edit label',
    name: 'Name',
    color: 'Colour',
    colors: {
      red: 'Red',
      orange: 'Orange',
      yellow: 'Yellow',
      green: 'Green',
      teal: 'Teal',
      blue: 'Blue',
      purple: 'Purple',
      pink: 'Pink',
    },
    noName: 'Enter a name.',
    nameIsTaken: 'You already have a label of this name.',
    mayNotSet: 'You may not label this mail.',
    added: (name: string) => `Label “${name}” added`,
    removed: (name: string) => `Label “${name}” removed`,
    delete: 'Delete label',
    deleteQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        one: `Delete the label “${name}”, and remove it from ${n} message? The message stays.`,
        other: `Delete the label “${name}”, and remove it from ${n} messages? The messages stay.`,
      })),
    isInRules: (name: string, rules: string[]) =>
      `Filter rules add the label “${name}”: ${formatList(rules)}. Change them first.`,
    deleted: (name: string) => `Label “${name}” deleted`,
  },
  rules: {
    fromMessage: 'Filter messages like this',
    saved: 'Rule saved',
    savedButOff: 'The rule is saved, but your rules are switched off. Switch them on in the settings.',
    areNotEditable: 'Your rules were edited as text. Look at “Filter rules” in the settings.',
    alsoApply: 'Also apply to existing mail',
    apply: 'Apply to existing mail',
    place: 'Look in',
    everywhere: 'All folders with received mail',
    nothingToApply: 'This rule neither moves nor marks mail, so it does nothing with existing mail.',
    folderIsGone: (path: string) => `The folder “${path}” no longer exists. Edit the rule first.`,
    noForwarding: 'Existing mail is never forwarded.',
    searching: 'Looking for matching messages…',
    checking: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `Checked ${formatNumber(done)} of ${n} message`,
        other: `Checked ${formatNumber(done)} of ${n} messages`,
      })),
    noMatch: 'No message matches.',
    matches: (count: number) => plural(count, (n) => ({ one: `${n} message matches.`, other: `${n} messages match.` })),
    unchecked: (count: number) =>
      plural(count, (n) => ({
        one: `${n} message could not be checked, and stays as it is.`,
        other: `${n} messages could not be checked, and stay as they are.`,
      })),
    start: 'Apply',
    applied: (count: number, rule: string) =>
      plural(count, (n) => ({
        one: `Rule “${rule}” applied to ${n} message`,
        other: `Rule “${rule}” applied to ${n} messages`,
      })),
    unchanged: 'No message needed a change',
  },
};
