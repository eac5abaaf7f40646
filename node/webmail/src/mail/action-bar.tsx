// The buttons for the selection or for the open conversation.
import {
  Archive,
  Copy,
  Flag,
  FlagOff,
  FolderInput,
  Inbox,
  Mail,
  MailOpen,
  OctagonAlert,
  Tag,
  Trash2,
  type LucideIcon,
} from 'lucide-preact';
import { act, muteCommands, snoozeCommands } from '../organize';
import { sharedAccounts } from '../store/accounts';
import { text } from '../text';
import { CommandBar, type Command } from '../ui/command-bar';
import { run } from '../ui/toast';
import { areAllFlagged, fileInChosenFolder, hasUnread, moveToRole, remove, setFlagged, setRead } from './actions';
import type { ListState } from './list-state';
import { may, mayMoveTo } from './rights';

const { short } = text.layout;

/** By the full label. */
const SHORT_LABELS: Record<string, Pick<Command, 'shortLabel' | 'oppositeLabel'>> = {
  [text.mail.actions.junk]: { shortLabel: short.junk },
  [text.mail.actions.move]: { shortLabel: short.move },
  [text.mail.actions.copy]: { shortLabel: short.copy },
  [text.mail.actions.markRead]: { shortLabel: short.read, oppositeLabel: short.unread },
  [text.mail.actions.markUnread]: { shortLabel: short.unread, oppositeLabel: short.read },
  [text.mail.actions.flag]: { shortLabel: short.flag },
  [text.mail.actions.unflag]: { shortLabel: short.flag },
};

/** What can be done with the targets of `state`, most used first. Buttons, the menu and the keys share it. */
export function commandsOf(state: ListState): Command[] {
  const [role, messages] = [state.account.mailboxes.roleOf(state.source.mailboxId), text.mail.actions];
  const command = (label: string, icon: LucideIcon, shortcut: string, task: () => Promise<void>) => ({
    label,
    ...SHORT_LABELS[label],
    icon,
    shortcut,
    onSelect: () => run(task()),
  });
  const [isUnread, isFlagged] = [hasUnread(state), areAllFlagged(state)];
  const [mayRemove, mayMark] = [may(state, 'mayRemoveItems'), may(state, 'maySetKeywords')];
  return [
    mayMoveTo(state, 'archive') && command(messages.archive, Archive, 'e', () => moveToRole(state, 'archive')),
    mayRemove && command(role === 'trash' ? messages.destroy : messages.delete, Trash2, '#', () => remove(state)),
    ...snoozeCommands(state),
    role === 'junk'
      ? mayMoveTo(state, 'inbox') && command(messages.notJunk, Inbox, '!', () => moveToRole(state, 'inbox'))
      : mayMoveTo(state, 'junk') && command(messages.junk, OctagonAlert, '!', () => moveToRole(state, 'junk')),
    mayRemove && command(messages.move, FolderInput, 'm', () => fileInChosenFolder(state, 'move')),
    may(state, 'maySetSeen') &&
      command(isUnread ? messages.markRead : messages.markUnread, isUnread ? MailOpen : Mail, '.', () =>
        setRead(state, isUnread),
      ),
    mayMark &&
      command(isFlagged ? messages.unflag : messages.flag, isFlagged ? FlagOff : Flag, 's', () =>
        setFlagged(state, !isFlagged),
      ),
    mayMark && { label: messages.editLabels, icon: Tag, shortcut: 'l', onSelect: () => act(state, 'pickLabels') },
    ...muteCommands(state),
    sharedAccounts().length > 0 && command(messages.copy, Copy, 'y', () => fileInChosenFolder(state, 'copy')),
  ].filter((offered) => offered !== false);
}

export function ActionBar({ state }: { state: ListState }) {
  const { label, markRead } = text.mail.actions;
  // The selection may reach beyond the loaded rows, so both directions are offered.
  const offersBoth = state.selection.value.size > 1 && !hasUnread(state) && may(state, 'maySetSeen');
  const extra = offersBoth ? [{ label: markRead, icon: MailOpen, onSelect: () => run(setRead(state, true)) }] : [];
  return <CommandBar label={label} commands={commandsOf(state)} extra={extra} />;
}
