// The state of one list on the screen: its rows, the cursor, the selection, and the open conversation.
import { signal } from '@preact/signals';
import { openDraft } from '../compose';
import type { Id } from '../jmap/types';
import { prefetchConversation } from '../message';
import { navigate, navigateUp, route } from '../router';
import { mailAccount, type MailAccount } from '../store/accounts';
import { readResults, rowOf, type Row } from '../store/email-reads';
import type { CachedEmail } from '../store/emails';
import { ThreadList } from '../store/thread-list';
import { text } from '../text';
import { currentReadingPane } from './layout';
import { visibleEmails, type Scope } from './scope';
import { scopeOf, type Source } from './source';

const CONVERSATION_TEXTS: typeof text.layout.single = { ...text.mail.actions, ...text.mail.list };

export class ListState {
  readonly account: MailAccount;
  readonly list: ThreadList;
  /** The row that keys act on. It follows its thread when rows move. */
  readonly cursor = signal<{ index: number; threadId?: Id }>({ index: 0 });
  /** By thread. Mail that arrives later is never part of it. */
  readonly selection = signal<ReadonlyMap<Id, Row>>(new Map());
  /** The range whose rows are being read. Its result counts only if nothing has replaced it meanwhile. */
  private readonly pendingRange = signal<object | undefined>(undefined);

  constructor(readonly source: Source) {
    this.account = mailAccount(source.accountId);
    this.list = new ThreadList(this.account, source.query);
  }

  get isSelecting(): boolean {
    return this.pendingRange.value !== undefined;
  }

  /** False with conversations off, where each row is one message. */
  get isThreaded(): boolean {
    return this.source.query.collapseThreads !== false;
  }

  /** The texts that say what the rows are. */
  get texts(): typeof text.layout.single {
    return this.isThreaded ? CONVERSATION_TEXTS : text.layout.single;
  }

  get scope(): Scope {
    return scopeOf(this.source);
  }

  get openThreadId(): Id | undefined {
    return 'threadId' in route.value ? route.value.threadId : undefined;
  }

  get cursorIndex(): number {
    const { index, threadId } = this.cursor.value;
    return this.list.indexOf(threadId) ?? Math.max(Math.min(index, (this.list.total.value ?? 0) - 1), 0);
  }

  /** What an action applies to: the selection, or else the open conversation, or else the cursor's row if it is in sight. */
  get targets(): Row[] {
    if (this.isSelecting) return [];
    if (this.selection.value.size > 0) return [...this.selection.value.values()];
    const threadId = this.openThreadId;
    if (!threadId && !this.list.isShown(this.cursorIndex)) return [];
    const row = this.rowAt(threadId ? this.list.indexOf(threadId) : this.cursorIndex);
    if (row) return [row];
    const emailId = threadId && this.emailsOf(threadId).at(-1)?.id;
    return threadId && emailId ? [{ threadId, emailId }] : [];
  }

  rowAt(index: number | undefined): Row | undefined {
    return index === undefined ? undefined : this.list.rows.value.get(index);
  }

  emailsOf(threadId: Id): CachedEmail[] {
    return visibleEmails(this.account.emails.threadEmails(threadId) ?? [], this.scope);
  }

  moveCursor(index: number): void {
    const within = Math.max(Math.min(index, (this.list.total.value ?? 0) - 1), 0);
    this.cursor.value = { index: within, threadId: this.rowAt(within)?.threadId };
  }

  /** Opens a row. In the user's own Drafts that means to go on writing. */
  open(index: number): void {
    const row = this.rowAt(index);
    if (!row) return;
    this.moveCursor(index);
    const { isOwn, mailboxes, emails } = this.account;
    const isDraft =
      isOwn && mailboxes.roleOf(this.source.mailboxId) === 'drafts' && emails.get(row.emailId)?.keywords.$draft;
    if (isDraft) openDraft(row.emailId);
    else this.showThread(row.threadId);
  }

  showThread(threadId: Id | undefined): void {
    const current = route.value;
    if (current.view !== 'mail' && current.view !== 'search') return;
    // Going from one conversation to the next must not bury the list in the history.
    if (threadId) navigate({ ...current, threadId }, { replace: Boolean(current.threadId) });
    else navigateUp({ ...current, threadId });
  }

  /** Goes up or down by one row, and opens it if a conversation is open. */
  step(direction: 1 | -1): void {
    const { index, threadId } = this.cursor.value;
    // If the cursor's row has left the list, the next one is in its place already.
    const hasLeft = threadId !== undefined && this.list.indexOf(threadId) === undefined && this.rowAt(index);
    this.moveCursor(hasLeft && direction === 1 ? index : this.cursorIndex + direction);
    const next = this.cursor.value.threadId;
    if (this.openThreadId && next) this.showThread(next);
  }

  prefetch(index: number): void {
    const row = this.rowAt(index);
    if (row) prefetchConversation(this.account, this.emailsOf(row.threadId));
  }

  toggle(index: number): void {
    const [row, selection] = [this.rowAt(index), new Map(this.selection.value)];
    if (!row) return;
    this.pendingRange.value = undefined;
    if (!selection.delete(row.threadId)) selection.set(row.threadId, row);
    this.selection.value = selection;
    this.moveCursor(index);
  }

  /** Adds the rows from `first` to `last`, in either order. They need not be loaded. */
  async selectRange(first: number, last: number): Promise<void> {
    const [start, count] = [Math.min(first, last), Math.abs(last - first) + 1];
    const isWithin = ([index]: [number, Row]) => index >= start && index < start + count;
    let rows = [...this.list.rows.value].filter(isWithin).map(([, row]) => row);
    if (rows.length < count) {
      const range = (this.pendingRange.value = {});
      try {
        const emails = await readResults(this.account, this.list.query, start, count);
        if (this.pendingRange.value !== range) return;
        rows = emails.map((email) => rowOf(this.list.query, email));
      } finally {
        if (this.pendingRange.value === range) this.pendingRange.value = undefined;
      }
    }
    this.selection.value = new Map([...this.selection.value, ...rows.map((row) => [row.threadId, row] as const)]);
  }

  async selectAll(): Promise<void> {
    const total = this.list.total.value;
    if (total) await this.selectRange(0, total - 1);
  }

  clearSelection(): void {
    this.pendingRange.value = undefined;
    this.selection.value = new Map();
  }

  /** Takes rows out of the list while `write` runs. If the open conversation is among them, the next one opens. */
  removeRows(rows: Row[], write: Promise<unknown>): void {
    const threadIds = new Set(rows.map((row) => row.threadId));
    const above = [...this.list.rows.value].filter(
      ([index, row]) => index < this.cursorIndex && threadIds.has(row.threadId),
    );
    const index = this.cursorIndex - above.length;
    const cursorId = this.rowAt(this.cursorIndex)?.threadId ?? this.cursor.value.threadId;
    const isOpen = threadIds.has(this.openThreadId ?? '');
    this.list.remove(threadIds, write);
    // Moving the cursor scrolls to it, and after a swipe or a drag it may be far away.
    if (isOpen || threadIds.has(cursorId ?? '') || (above.length > 0 && !this.cursor.value.threadId))
      this.moveCursor(index);
    if (isOpen)
      this.showThread(currentReadingPane() === 'off' || rows.length > 1 ? undefined : this.cursor.value.threadId);
  }
}
