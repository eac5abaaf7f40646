// The actions of a swipe, and what shows beside the row meanwhile.
import { Archive, Flag, FlagOff, Mail, MailOpen, Trash2, type LucideIcon } from 'lucide-preact';
import type { Row } from '../store/email-reads';
import { text } from '../text';
import { areAllFlagged, hasUnread, moveToRole, remove, setKeywords } from './actions';
import { swipeActions, type SwipeAction } from './layout';
import type { ListState } from './list-state';
import { may, mayMoveTo } from './rights';
import { SWIPE_MIN_PX, type Swipe } from './row-gestures';

const messages = text.mail.actions;

interface SwipeCommand {
  action: SwipeAction;
  label: string;
  icon: LucideIcon;
  task: () => Promise<void>;
}

/** `undefined` if the swipe does nothing here. Each can be undone, or asks first. */
export function swipeCommand(state: ListState, { row, distance }: Swipe<Row>): SwipeCommand | undefined {
  const [action, rows] = [swipeActions[distance > 0 ? 'end' : 'start'].value, [row]];
  const command = (isAllowed: boolean, label: string, icon: LucideIcon, task: () => Promise<void>) =>
    isAllowed && state.selection.value.size === 0 ? { action, label, icon, task } : undefined;
  switch (action) {
    case 'archive': {
      const isThere = state.account.mailboxes.roleOf(state.source.mailboxId) === 'archive';
      const isAllowed = !isThere && mayMoveTo(state, 'archive', rows);
      return command(isAllowed, messages.archive, Archive, () => moveToRole(state, 'archive', rows));
    }
    case 'delete':
      return command(may(state, 'mayRemoveItems', rows), messages.delete, Trash2, () => remove(state, rows));
    case 'read': {
      const isRead = hasUnread(state, rows);
      const [label, icon] = isRead ? [text.layout.short.read, MailOpen] : [text.layout.short.unread, Mail];
      return command(may(state, 'maySetSeen', rows), label, icon, () =>
        setKeywords(state, rows, { $seen: isRead }, isRead ? 'all' : 'newest', { offersUndo: true }),
      );
    }
    case 'flag': {
      const isSet = !areAllFlagged(state, rows);
      const [label, icon] = isSet ? [messages.flag, Flag] : [messages.unflag, FlagOff];
      return command(may(state, 'maySetKeywords', rows), label, icon, () =>
        setKeywords(state, rows, { $flagged: isSet }, isSet ? 'newest' : 'all', { offersUndo: true }),
      );
    }
    case 'none':
      return undefined;
  }
}

/** It fills the room that the row has left, and takes on its colour once the swipe is long enough. */
export function SwipeHint({ state, swipe, top }: { state: ListState; swipe: Swipe<Row>; top: number }) {
  const [command, width] = [swipeCommand(state, swipe), Math.abs(swipe.distance)];
  if (!command) return null;
  const classes = ['swipe-hint', command.action, swipe.distance < 0 && 'at-end', width >= SWIPE_MIN_PX && 'is-ready'];
  return (
    <div class={classes.filter(Boolean).join(' ')} style={{ top: `${top}px`, width: `${width}px` }} aria-hidden>
      <span>
        <command.icon />
        {command.label}
      </span>
    </div>
  );
}
