// The buttons for the selection or for the open conversation.
import {
  Archive,
  Copy,
  Ellipsis,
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
import { sharedAccounts } from '../store/accounts';
import { text } from '../text';
import { IconButton } from '../ui/button';
import { Menu } from '../ui/menu';
import { run } from '../ui/toast';
import { areAllFlagged, fileInChosenFolder, hasUnread, moveToRole, remove, setFlagged, setRead } from './actions';
import { editLabels } from './labels';
import type { ListState } from './list-state';
import { may, mayMoveTo } from './rights';

export interface Command {
  label: string;
  icon: LucideIcon;
  shortcut: string;
  onSelect: () => void;
}

/** What can be done with the targets of `state`, most used first. Buttons, the menu and the keys share it. */
export function commandsOf(state: ListState): Command[] {
  const [role, messages] = [state.account.mailboxes.roleOf(state.source.mailboxId), text.mail.actions];
  const command = (label: string, icon: LucideIcon, shortcut: string, task: () => Promise<void>) => ({
    label,
    icon,
    shortcut,
    onSelect: () => run(task()),
  });
  const [isUnread, isFlagged] = [hasUnread(state), areAllFlagged(state)];
  const [mayRemove, mayMark] = [may(state, 'mayRemoveItems'), may(state, 'maySetKeywords')];
  return [
    mayMoveTo(state, 'archive') && command(messages.archive, Archive, 'e', () => moveToRole(state, 'archive')),
    mayRemove && command(role === 'trash' ? messages.destroy : messages.delete, Trash2, '#', () => remove(state)),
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
    mayMark && command(messages.editLabels, Tag, 'l', () => editLabels(state)),
    sharedAccounts().length > 0 && command(messages.copy, Copy, 'y', () => fileInChosenFolder(state, 'copy')),
  ].filter((offered) => offered !== false);
}

/** The commands after the first `buttons` go into a menu. */
export function ActionBar({ state, buttons }: { state: ListState; buttons: number }) {
  const commands = commandsOf(state);
  const rest = commands.slice(buttons);
  // The selection may reach beyond the loaded rows, so both directions are offered.
  if (state.selection.value.size > 1 && !hasUnread(state) && may(state, 'maySetSeen')) {
    rest.push({
      label: text.mail.actions.markRead,
      icon: MailOpen,
      shortcut: '',
      onSelect: () => run(setRead(state, true)),
    });
  }
  return (
    <div class="actions" role="group" aria-label={text.mail.actions.label}>
      {commands.slice(0, buttons).map(({ onSelect, ...command }) => (
        <IconButton key={command.shortcut} {...command} onClick={onSelect} />
      ))}
      {rest.length > 0 && <Menu icon={Ellipsis} label={text.common.more} items={rest} />}
    </div>
  );
}
