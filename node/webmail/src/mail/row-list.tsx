// The scrolling list. Only the rows on the screen are in the document.
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Id } from '../jmap/types';
import { labelsOf, rememberLabels } from '../store/labels';
import { text } from '../text';
import { run } from '../ui/toast';
import type { ListState } from './list-state';
import { rowId, ThreadRow } from './row';

/** Must match `.row` in `list.css`. */
const ROW_HEIGHT_REM = 4.625;
/** Browsers cannot scroll much more. A longer list moves faster than its scroll bar. */
const SCROLL_HEIGHT_MAX_PX = 15_000_000;
const OVERSCAN_ROWS = 4;

export function RowList({ state, total }: { state: ListState; total: number }) {
  const ref = useRef<HTMLDivElement>(null);
  const [{ scrollTop, height }, setViewport] = useState({ scrollTop: 0, height: innerHeight });
  const [rowHeight] = useState(() => ROW_HEIGHT_REM * parseFloat(getComputedStyle(document.documentElement).fontSize));
  const scrollHeight = Math.min(total * rowHeight, SCROLL_HEIGHT_MAX_PX);
  const scale = scrollHeight < total * rowHeight ? (total * rowHeight - height) / (scrollHeight - height) : 1;
  /** How much of the whole list is above the screen. */
  const offset = Math.min(scrollTop * scale, Math.max(total * rowHeight - height, 0));
  const first = Math.floor(offset / rowHeight);
  const [start, end] = [
    Math.max(first - OVERSCAN_ROWS, 0),
    Math.min(Math.ceil((offset + height) / rowHeight) + OVERSCAN_ROWS, total),
  ];

  const measure = () => {
    if (ref.current) setViewport({ scrollTop: ref.current.scrollTop, height: ref.current.clientHeight });
  };
  const scrollTo = (newOffset: number) => {
    ref.current?.scrollTo({ top: newOffset / scale });
    measure();
  };
  useLayoutEffect(() => {
    const observer = new ResizeObserver(measure);
    if (ref.current) observer.observe(ref.current);
    return () => observer.disconnect();
  }, []);
  useLayoutEffect(() => state.list.show(start, end), [start, end]);

  // Mail that arrives above the screen must not move what the user is looking at.
  const [anchor, rows] = [useRef<{ threadId?: Id; index: number }>({ index: 0 }), state.list.rows.value];
  useLayoutEffect(() => {
    const shift = (state.list.indexOf(anchor.current.threadId) ?? anchor.current.index) - anchor.current.index;
    if (offset > 0 && shift !== 0) scrollTo(offset + shift * rowHeight);
  }, [rows]);
  useLayoutEffect(() => {
    anchor.current = { threadId: rows.get(first)?.threadId, index: first };
  });

  const [cursor, cursorIndex, openIndex] = [
    state.cursor.value,
    state.cursorIndex,
    state.list.indexOf(state.openThreadId),
  ];
  useLayoutEffect(() => {
    const top = cursorIndex * rowHeight;
    if (top < offset) scrollTo(top);
    else if (top + rowHeight > offset + height) scrollTo(top + rowHeight - height);
  }, [cursor]);

  const indexes = Array.from({ length: Math.max(end - start, 0) }, (_, position) => start + position);
  const emails = indexes.flatMap((index) => state.emailsOf(rows.get(index)?.threadId ?? ''));
  useEffect(() => rememberLabels(labelsOf(emails), state.account.id));

  const onKeyDown = (event: KeyboardEvent) => {
    const page = Math.floor(height / rowHeight);
    const direction = ({ ArrowDown: 1, ArrowUp: -1 } as Record<string, 1 | -1>)[event.key];
    const jump = { Home: 0, End: total - 1, PageDown: cursorIndex + page, PageUp: cursorIndex - page }[event.key];
    if (direction && !event.shiftKey) state.step(direction);
    else if (direction ?? jump !== undefined) {
      state.moveCursor(jump ?? cursorIndex + (direction ?? 0));
      if (event.shiftKey) run(state.selectRange(cursorIndex, state.cursorIndex));
    } else if (event.key === ' ') state.toggle(cursorIndex);
    else if (event.key === 'Enter') state.open(cursorIndex);
    else if (event.key === 'a' && (event.ctrlKey || event.metaKey)) run(state.selectAll());
    else return;
    event.preventDefault();
  };
  return (
    <div
      ref={ref}
      class={state.selection.value.size > 0 ? 'scroller rows selecting' : 'scroller rows'}
      role="listbox"
      tabIndex={0}
      aria-label={text.mail.list.label}
      aria-multiselectable
      aria-activedescendant={indexes.includes(cursorIndex) ? rowId(cursorIndex) : undefined}
      onScroll={measure}
      onKeyDown={onKeyDown}
    >
      <div class="rows-extent" style={{ height: `${scrollHeight}px` }} role="none">
        {indexes.map((index) => (
          <ThreadRow
            key={rows.get(index)?.threadId ?? index}
            state={state}
            index={index}
            hasCursor={index === cursorIndex}
            isOpen={index === openIndex}
            top={index * rowHeight - (scale === 1 ? 0 : offset - scrollTop)}
          />
        ))}
      </div>
    </div>
  );
}
