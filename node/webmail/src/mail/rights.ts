// What the user may do with conversations of a list. In their own account, everything.
import type { Mailbox, MailboxRight, Role } from '../jmap/types';
import type { ListState } from './list-state';

/** The right in the list's folder. In a search, that in the folders of every hit. */
export function may(state: ListState, right: MailboxRight, rows = state.targets): boolean {
  const { account, source } = state;
  if (source.mailboxId) return account.may(right, { mailboxIds: { [source.mailboxId]: true } });
  return rows.every(({ emailId }) => account.may(right, account.emails.get(emailId) ?? { mailboxIds: {} }));
}

/** The folder of a shared account that has this role, if the user can put mail there. */
export function openTarget({ account }: ListState, role: Role): Mailbox | undefined {
  const mailbox = account.mailboxes.byRole(role);
  return mailbox?.myRights.mayAddItems ? mailbox : undefined;
}

/** Without such a folder, deleted mail goes to the user's own Trash, and the others are not offered. */
export function mayMoveTo(state: ListState, role: Role, rows = state.targets): boolean {
  const hasTarget = state.account.isOwn || role === 'trash' || openTarget(state, role) !== undefined;
  return hasTarget && may(state, 'mayRemoveItems', rows);
}

/** Whether the list's folder lets the user change nothing. */
export function isReadOnly(state: ListState): boolean {
  const rights = ['maySetSeen', 'maySetKeywords', 'mayAddItems', 'mayRemoveItems'] as const;
  return (
    state.account.mailboxes.get(state.source.mailboxId) !== undefined && !rights.some((right) => may(state, right))
  );
}
