// One conversation in the list.
import { Check, Flag, Paperclip, Reply } from 'lucide-preact';
import { ScheduledMark } from '../compose';
import { session } from '../jmap/session';
import type { Address } from '../jmap/types';
import { dropRows, Marks } from '../organize';
import { Highlighted, Preview } from '../search';
import type { MailAccount } from '../store/accounts';
import type { CachedEmail } from '../store/emails';
import { labelsOf } from '../store/labels';
import { mailboxName } from '../store/mailboxes';
import { text } from '../text';
import { displayName, fullDate, shortDate, withoutBidiControls } from '../text/format';
import { formatList, formatNumber, isolate } from '../text/locale';
import { Avatar } from '../ui/avatar';
import { inlineSign } from '../ui/direction';
import { screen } from '../ui/screen';
import { run } from '../ui/toast';
import { setFlagged } from './actions';
import { endDrag, startDrag } from './drag';
import { LabelChip } from './labels';
import type { ListState } from './list-state';
import { may } from './rights';

const messages = text.mail.list;
const NAMES_MAX = 3;
const LABELS_MAX = 2;

export const rowId = (index: number) => `row-${index}`;

interface RowProps {
  state: ListState;
  index: number;
  top: number;
  /** How far a finger has moved it to the right. */
  shift: number;
  /** As props, these render only two rows again when the user goes to the next one. */
  hasCursor: boolean;
  isOpen: boolean;
}

export function ThreadRow({ state, index, top, shift, hasCursor, isOpen }: RowProps) {
  const row = state.rowAt(index);
  const place = {
    id: rowId(index),
    style: { top: `${top}px`, translate: shift === 0 ? undefined : `${shift}px` },
    'aria-posinset': index + 1,
    'aria-setsize': state.list.total.value,
  };
  if (!row)
    return (
      <div {...place} class="row placeholder" role="option" aria-selected={false} aria-label={text.common.loading} />
    );

  const [head, emails] = [state.account.emails.get(row.emailId), state.emailsOf(row.threadId)];
  const isSelected = state.selection.value.has(row.threadId);
  const isUnread = emails.some(({ keywords }) => !keywords.$seen && !keywords.$draft);
  const isFlagged = emails.some(({ keywords }) => keywords.$flagged);
  const subject = withoutBidiControls(head?.subject ?? '').trim() || messages.noSubject;
  const folder = state.source.mailboxId
    ? undefined
    : state.account.mailboxes.get(Object.keys(head?.mailboxIds ?? {})[0]);
  const mayFlag = may(state, 'maySetKeywords', [row]);

  const onClick = (event: MouseEvent) => {
    const isOn = (selector: string) => (event.target as Element).closest(selector);
    const isAdding = screen.isTouch.value && state.selection.value.size > 0;
    if (mayFlag && !isAdding && isOn('.row-flag')) run(setFlagged(state, !isFlagged, [row]));
    else if (event.shiftKey) run(state.selectRange(state.cursorIndex, index));
    else if (event.ctrlKey || event.metaKey || isAdding || isOn('.row-check')) state.toggle(index);
    else {
      state.clearSelection();
      state.open(index);
    }
  };
  const onDragStart = (event: DragEvent) => {
    const rows = isSelected ? state.targets : [row];
    startDrag(event, rows.length > 1 ? state.texts.total(rows.length) : subject, (target) =>
      run(dropRows(state, rows, target)),
    );
  };
  const classes = ['row', isUnread && 'unread', isFlagged && 'flagged', hasCursor && 'cursor', shift !== 0 && 'swiped'];
  const person = personOf(state.account, head, emails);
  // An option cannot contain controls. The keyboard and the toolbar have the same actions as the check box and the flag.
  return (
    <div
      {...place}
      class={classes.filter(Boolean).join(' ')}
      role="option"
      aria-selected={isSelected}
      aria-current={isOpen || undefined}
      draggable={!screen.isTouch.value}
      onClick={onClick}
      onPointerEnter={() => state.prefetch(index)}
      onDragStart={onDragStart}
      onDragEnd={endDrag}
    >
      <span class="row-check" aria-hidden>
        <Avatar name={person ? displayName(person) : ''} email={person?.email ?? ''} />
        <span class="row-box">{isSelected && <Check />}</span>
      </span>
      {isUnread && <span class="visually-hidden">{messages.unread}</span>}
      <span class="row-line">
        <span class="row-people">
          <bdi class="row-names truncate">{names(state.account, head, emails)}</bdi>
          {emails.some(({ keywords }) => keywords.$draft) && <span class="row-draft">{messages.draft}</span>}
          {emails.length > 1 && (
            <span class="row-count" role="img" aria-label={messages.messages(emails.length)}>
              {formatNumber(emails.length)}
            </span>
          )}
        </span>
        <span class="spacer" />
        {head?.keywords.$answered && <Reply role="img" aria-label={messages.answered} />}
        {head?.hasAttachment && <Paperclip role="img" aria-label={messages.hasAttachment} />}
        <time dateTime={head?.receivedAt} title={fullDate(head?.receivedAt ?? '')}>
          {shortDate(head?.receivedAt ?? '')}
        </time>
      </span>
      <span class="row-line">
        <bdi class="row-subject truncate">
          <Highlighted value={subject} terms={state.source.terms?.subject} />
        </bdi>
        <span class="spacer" />
        <Marks account={state.account} threadId={row.threadId} />
        <ScheduledMark account={state.account} emails={emails} />
        {labelsOf(emails)
          .slice(0, LABELS_MAX)
          .map((label) => (
            <LabelChip key={label} label={label} />
          ))}
        {folder && <span class="chip plain truncate">{mailboxName(folder)}</span>}
      </span>
      <span class="row-line">
        <bdi class="row-preview truncate">{head && <Preview source={state.source} email={head} />}</bdi>
        <span class="spacer" />
        {(mayFlag || isFlagged) && (
          <span
            class="row-flag"
            title={!mayFlag ? text.mail.flagged : isFlagged ? text.mail.actions.unflag : text.mail.actions.flag}
            aria-hidden
          >
            <Flag />
          </span>
        )}
      </span>
      {isFlagged && <span class="visually-hidden">{text.mail.flagged}</span>}
    </div>
  );
}

function isOwn({ mailboxes }: MailAccount, email: CachedEmail | undefined): boolean {
  return Object.keys(email?.mailboxIds ?? {}).some((id) => ['sent', 'drafts'].includes(mailboxes.roleOf(id) ?? ''));
}

/** The last other person who has written, or whom one's own message is to. */
function personOf(account: MailAccount, head: CachedEmail | undefined, emails: CachedEmail[]): Address | undefined {
  if (isOwn(account, head)) return head?.to?.[0];
  return (emails.findLast((email) => !isOwn(account, email)) ?? head)?.from?.[0];
}

/** Who has written in the conversation, or whom one's own message is to. */
function names(account: MailAccount, head: CachedEmail | undefined, emails: CachedEmail[]): string {
  if (isOwn(account, head)) return head?.to?.length ? messages.to(joinNames(head.to)) : messages.noRecipient;
  // Anybody can write the user's address into From, so only a message in Sent is from "me".
  const me = { name: messages.me, email: session().username };
  const authors = emails
    .filter(({ keywords }) => !keywords.$draft)
    .flatMap((email) => (account.isOwn && isOwn(account, email) ? [me] : (email.from ?? [])));
  return joinNames(authors.length > 0 ? authors : (head?.from ?? [])) || messages.noSender;
}

function joinNames(addresses: Address[]): string {
  const all = [...new Map(addresses.map((address) => [address.email.toLowerCase(), displayName(address)])).values()];
  if (all.length < 2) return all.join('');
  const short = all.map((name) => /^(?:[^,]+, +)?(?:\p{L}+\. +)*([^\s@]+)/u.exec(name)?.[1] ?? name);
  // In Arabic the names run from right to left, also if the first one is Latin.
  const [first = '', ...rest] = inlineSign() < 0 ? short.map((name) => `\u200f${isolate(name)}`) : short;
  return short.length > NAMES_MAX
    ? `${first} … ${formatList(rest.slice(1 - NAMES_MAX), 'plain')}`
    : formatList([first, ...rest], 'plain');
}
