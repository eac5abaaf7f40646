// The result of a query, of any length. It holds only the rows near those that are shown.
import { batch, signal } from '@preact/signals';
import { onChange } from '../jmap/push';
import type { Id } from '../jmap/types';
import type { MailAccount } from './accounts';
import { readPage, type EmailQuery, type Page, type Row } from './email-reads';
import { FIRST_ROWS } from './first-requests';

const PAGE_ROWS = 50;
/** Rows beyond the screen that are loaded before they are needed. */
const LOOKAHEAD_ROWS = 25;
/** Rows beyond the screen that stay in memory. */
const KEPT_ROWS = 200;

export class ThreadList {
  /** By position. */
  readonly rows = signal<ReadonlyMap<number, Row>>(new Map());
  /** `undefined` until the first response. */
  readonly total = signal<number | undefined>(undefined);
  /** Damaged messages that the search could not read. */
  readonly unreadable = signal(0);
  readonly error = signal<unknown>(undefined);
  /** A thread that stays in the cache even if it leaves the list. */
  openThreadId: Id | undefined;

  private shown = { start: 0, end: FIRST_ROWS };
  private queryState = '';
  private isStale = false;
  private isLoading = false;
  /** Removals that the server has not confirmed. A response from meanwhile would bring their rows back. */
  private removals: Promise<unknown> | undefined;
  private readonly closing = new AbortController();
  private readonly unsubscribe: () => void;

  constructor(
    private readonly account: MailAccount,
    readonly query: EmailQuery,
  ) {
    this.unsubscribe = onChange(['Email'], () => this.refresh(), account.id);
    void this.load();
  }

  close(): void {
    this.unsubscribe();
    this.closing.abort();
  }

  /** Names the rows on the screen. */
  show(start: number, end: number): void {
    this.shown = { start, end };
    if (!this.error.peek()) void this.load();
  }

  isShown(index: number): boolean {
    return index >= this.shown.start && index < this.shown.end;
  }

  refresh(): void {
    this.isStale = true;
    void this.load();
  }

  indexOf(threadId: Id | undefined): number | undefined {
    for (const [index, row] of this.rows.value) if (row.threadId === threadId) return index;
    return undefined;
  }

  /** Takes rows out at once, and reads the list again once `write` has ended. */
  remove(threadIds: Set<Id>, write: Promise<unknown>): void {
    const rows = new Map<number, Row>();
    let removed = 0;
    for (const [index, row] of [...this.rows.peek()].sort(([a], [b]) => a - b)) {
      if (threadIds.has(row.threadId)) removed++;
      else rows.set(index - removed, row);
    }
    batch(() => {
      this.rows.value = rows;
      this.total.value = Math.max((this.total.peek() ?? 0) - threadIds.size, rows.size);
    });
    this.removals = Promise.allSettled([this.removals, write]).then(() => undefined);
    this.refresh();
  }

  /** Sends one request at a time, until nothing near the screen is missing or outdated. */
  private async load(): Promise<void> {
    if (this.isLoading) return;
    this.isLoading = true;
    try {
      while (this.nextWindow()) {
        const removals = this.removals;
        if (removals) await removals;
        const [window, isRefresh] = [this.nextWindow(), this.isStale && this.rows.peek().has(this.shown.start)];
        if (!window || removals !== this.removals) continue;
        this.isStale = false;
        const page = await readPage(this.account, this.query, window, { isRefresh, signal: this.closing.signal });
        if (removals === this.removals) this.accept(page);
      }
    } catch (error) {
      this.error.value = error;
    } finally {
      this.isLoading = false;
    }
  }

  private nextWindow(): { position: number; limit: number } | undefined {
    const [rows, total] = [this.rows.peek(), this.total.peek()];
    if (total === undefined) return { position: 0, limit: FIRST_ROWS };
    const start = Math.max(Math.min(this.shown.start, total) - LOOKAHEAD_ROWS, 0);
    const end = Math.min(this.shown.end, total) + LOOKAHEAD_ROWS;
    if (this.isStale) return { position: start, limit: end - start };
    const missing = [];
    for (let index = start; index < Math.min(end, total); index++) if (!rows.has(index)) missing.push(index);
    const [first, last] = [missing[0], missing.at(-1)];
    if (first === undefined || last === undefined) return undefined;
    const limit = Math.max(last + 1 - first, PAGE_ROWS);
    const isGoingUp = first === start && rows.has(last + 1);
    return { position: isGoingUp ? Math.max(last + 1 - limit, 0) : first, limit };
  }

  private accept({ queryState, position, total, unreadable, rows: newRows }: Page): void {
    const rows = new Map(newRows.map((row, offset) => [position + offset, row]));
    const isNear = (index: number) => index >= this.shown.start - KEPT_ROWS && index < this.shown.end + KEPT_ROWS;
    const newThreads = new Set(newRows.map((row) => row.threadId));
    // After a change the other rows may have moved. Those on the screen stay until the refresh, so that nothing flickers.
    const hasChanged = queryState !== this.queryState;
    for (const [index, row] of this.rows.peek()) {
      if (rows.has(index) || newThreads.has(row.threadId) || index >= total) continue;
      if (hasChanged ? this.isShown(index) : isNear(index)) {
        rows.set(index, row);
        this.isStale ||= hasChanged;
      }
    }
    this.queryState = queryState;
    batch(() => {
      this.rows.value = rows;
      this.total.value = total;
      this.unreadable.value = unreadable;
      this.error.value = undefined;
    });
    this.account.emails.keepOnly(new Set([...[...rows.values()].map((row) => row.threadId), this.openThreadId ?? '']));
  }
}
