// Places events that overlap: side by side in the hours of a day, and one below the other in a row of days. No I/O.
import { DAY_MS, dayOf, lastDayOf, MINUTE_MS, touchesDay, type Span, type Wall } from './clock';

/** A shorter event gets this much room, so that its title can be read and tapped. */
export const BLOCK_MS_MIN = 30 * MINUTE_MS;

export interface Block<T> {
  item: T;
  /** Milliseconds since midnight. */
  top: number;
  bottom: number;
  /** It takes `width` of `columns`, from `column` on. */
  column: number;
  width: number;
  columns: number;
}

export interface Bar<T> {
  item: T;
  /** Its days, counted from the first of the row. */
  from: number;
  to: number;
  lane: number;
}

/** Whether it is shown above the hours, and not in them. */
export function isLong({ start, end, isAllDay }: Span): boolean {
  return isAllDay || end - start >= DAY_MS;
}

/** The part of a day that a span is drawn in. */
export function extentInDay({ start, end }: Span, day: Wall): { top: number; bottom: number } {
  const top = Math.min(Math.max(start - day, 0), DAY_MS - BLOCK_MS_MIN);
  return { top, bottom: Math.max(Math.min(end - day, DAY_MS), top + BLOCK_MS_MIN) };
}

/** The blocks are in the order of their starts. No two cover each other. */
export function placeInDay<T extends Span>(items: T[], day: Wall): Block<T>[] {
  const blocks = items
    .filter((item) => touchesDay(item, day))
    .map((item) => ({ item, ...extentInDay(item, day), column: 0, width: 1, columns: 1 }))
    .sort((a, b) => a.top - b.top || b.bottom - a.bottom);
  // The columns of the blocks that overlap each other, directly or through others.
  let columns: Block<T>[][] = [];
  for (const block of blocks) {
    const hasEnded = (column: Block<T>[]) => (column.at(-1)?.bottom ?? 0) <= block.top;
    if (columns.every(hasEnded)) {
      widen(columns);
      columns = [];
    }
    const free = columns.findIndex(hasEnded);
    block.column = free < 0 ? columns.length : free;
    (columns[block.column] ??= []).push(block);
  }
  widen(columns);
  return blocks;
}

/** Each block also takes the next columns, as far as they are free beside it. */
function widen(columns: Block<unknown>[][]): void {
  for (const block of columns.flat()) {
    const overlaps = (other: Block<unknown>) => other.top < block.bottom && block.top < other.bottom;
    while (columns[block.column + block.width]?.some(overlaps) === false) block.width++;
    block.columns = columns.length;
  }
}

/**
 * The bars of `count` days, in the order of their first days. `hidden` has, for each day, how many of its items do not fit
 * into `lanesMax` lanes. The last lane of such a day stays empty, for a button that shows them.
 */
export function placeInRow<T extends Span>(
  items: T[],
  first: Wall,
  count: number,
  lanesMax: number,
): { bars: Bar<T>[]; hidden: number[] } {
  const all = items
    .map((item) => ({
      item,
      from: Math.max((dayOf(item.start) - first) / DAY_MS, 0),
      to: Math.min((lastDayOf(item) - first) / DAY_MS, count - 1),
      lane: 0,
    }))
    .filter(({ from, to }) => from <= to)
    .sort((a, b) => a.from - b.from || b.to - a.to || byStart(a.item, b.item));
  const lastDays: number[] = [];
  for (const bar of all) {
    const free = lastDays.findIndex((last) => last < bar.from);
    bar.lane = free < 0 ? lastDays.length : free;
    lastDays[bar.lane] = bar.to;
  }
  const days = Array.from({ length: count }, (_, index) => index);
  const covers = ({ from, to }: Bar<T>, day: number) => from <= day && day <= to;
  const crowded = days.filter((day) => all.some((bar) => bar.lane >= lanesMax && covers(bar, day)));
  const fits = (bar: Bar<T>) => bar.lane < lanesMax - Number(crowded.some((day) => covers(bar, day)));
  const left = all.filter((bar) => !fits(bar));
  return { bars: all.filter(fits), hidden: days.map((day) => left.filter((bar) => covers(bar, day)).length) };
}

/** The order within a day: whole days come first. */
export function byStart(a: Span, b: Span): number {
  return Number(b.isAllDay) - Number(a.isAllDay) || a.start - b.start || b.end - a.end;
}
