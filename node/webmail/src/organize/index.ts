// What the rest of webmail uses of snoozing, muting and the dialogs of labels.
import { AlarmClock, AlarmClockOff, Bell, BellOff } from 'lucide-preact';
import { isInTrash } from '../compose';
import { lazyModule } from '../lazy-module';
import { move, setKeywords } from '../mail/actions';
import type { DropTarget } from '../mail/drag';
import type { ListState } from '../mail/list-state';
import { may } from '../mail/rights';
import type { Row } from '../store/email-reads';
import { labelName } from '../store/labels';
import { offersSnooze } from '../store/snooze';
import { text } from '../text';
import { UserError } from '../text/error';
import type { Command } from '../ui/command-bar';
import { run } from '../ui/toast';
import { isMuted } from './marks';
import './organize.css';

export { Marks } from './marks';

const organize = lazyModule(() => import('./on-demand'));

export const prefetchOrganize = organize.prefetch;

/** Mail cannot return to a folder that takes none, as one from a backup, nor to one in Trash. */
function mayPutAside(state: ListState, rows: Row[]): boolean {
  const { account, source } = state;
  const folder = account.mailboxes.get(source.mailboxId);
  const isFitting =
    !folder ||
    (folder.myRights.mayAddItems && !['drafts', 'junk'].includes(folder.role ?? '') && !isInTrash(account, folder.id));
  return offersSnooze(account.id) && isFitting && may(state, 'mayRemoveItems', rows);
}

export function snoozeCommands(state: ListState): Command[] {
  if (!mayPutAside(state, state.targets)) return [];
  const { title, changeTime, end } = text.organize.snooze;
  const snooze = { label: title, icon: AlarmClock, shortcut: 'b', onSelect: () => act(state, 'snooze') };
  if (state.account.mailboxes.roleOf(state.source.mailboxId) !== 'snoozed') return [snooze];
  return [
    { label: end, icon: AlarmClockOff, shortcut: 'B', onSelect: () => act(state, 'unsnooze') },
    { ...snooze, label: changeTime },
  ];
}

export function muteCommands(state: ListState): Command[] {
  const [rows, { title, end }] = [state.targets, text.organize.mute];
  if (!mayPutAside(state, rows)) return [];
  // The loaded rows decide for a selection that reaches beyond them.
  const loaded = rows
    .map((row) => state.account.emails.threadEmails(row.threadId))
    .filter((emails) => emails !== undefined);
  return loaded.length > 0 && loaded.every(isMuted)
    ? [{ label: end, oppositeLabel: title, icon: Bell, shortcut: 'M', onSelect: () => act(state, 'unmute') }]
    : [{ label: title, oppositeLabel: end, icon: BellOff, shortcut: 'M', onSelect: () => act(state, 'mute') }];
}

/** The rows are those of now, also if the code has to be loaded first. */
export function act(
  state: ListState,
  action: 'snooze' | 'unsnooze' | 'mute' | 'unmute' | 'pickLabels',
  rows = state.targets,
): void {
  const loaded = organize.loaded.peek();
  if (rows.length === 0) return;
  run(loaded ? loaded[action](state, rows) : organize.load().then((module) => module[action](state, rows)));
}

/** What happens to rows that the user has dragged to a folder or a label. */
export async function dropRows(state: ListState, rows: Row[], target: DropTarget): Promise<void> {
  if ('label' in target) {
    if (!may(state, 'maySetKeywords', rows)) throw new UserError(text.organize.labels.mayNotSet);
    const message = text.organize.labels.added(labelName(target.label));
    await setKeywords(state, rows, { [target.label]: true }, 'all', { offersUndo: true, message });
  } else if (target.role !== 'snoozed') await move(state, target, rows);
  else if (target.accountId === state.account.id && mayPutAside(state, rows)) act(state, 'snooze', rows);
  else throw new UserError(text.organize.snooze.notHere);
}

/** Without `keyword`, it creates one. */
export async function editLabel(keyword?: string): Promise<void> {
  await (await organize.load()).editLabel(keyword);
}

export async function deleteLabel(keyword: string): Promise<void> {
  await (await organize.load()).deleteLabel(keyword);
}
