// The scrolling list. Only the rows on the screen are in the document.
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Id } from '../jmap/types';
import type { Row } from '../store/email-reads';
import { labelsOf, rememberLabels } from '../store/labels';
import { inlineSign } from '../ui/direction';
import { keyOf } from '../ui/keys';
import { scrollPane } from '../ui/regions';
import { screen } from '../ui/screen';
import { run } from '../ui/toast';
import { density } from './layout';
import type { ListState } from './list-state';
import { read, readingPaneElement } from './reading-focus';
import { rowId, ThreadRow } from './row';
import { useRowGestures } from './row-gestures';
import { rowShape } from './row-shape';
import { swipeCommand, SwipeHint } from './swipe';
import './rows.css';

/** Browsers cannot scroll much more. A longer list moves faster than its scroll bar. */
const SCROLL_HEIGHT_MAX_PX = 15_000_000;
const OVERSCAN_ROWS = 4;

export function RowList({ state, total }: { state: ListState; total: number }) {
  const ref = useRef<HTMLDivElement>(null);
  const [{ scrollTop, height, width }, setViewport] = useState({ scrollTop: 0, height: innerHeight, width: 0 });
  const [rem] = useState(() => parseFloat(getComputedStyle(document.documentElement).fontSize));
  const { lines, heightRem } = rowShape(density.value, width / rem, screen.isTouch.value);
  const rowHeight = heightRem * rem;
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
    const list = ref.current;
    // The width includes the scroll bar, which comes and goes with the height of the rows.
    if (list) setViewport({ scrollTop: list.scrollTop, height: list.clientHeight, width: list.offsetWidth });
  };
  const scrollTo = (newOffset: number) => {
    ref.current?.scrollTo({ top: newOffset / scale });
    measure();
  };
  useLayoutEffect(() => {
    const observer = new ResizeObserver(measure);
    if (ref.current) observer.observe(ref.current);
    measure();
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
    if (anchor.current.index > 0) scrollTo(anchor.current.index * rowHeight);
  }, [rowHeight]);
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

  const { swipe, listeners } = useRowGestures<Row>({
    rowAt: (target) => state.rowAt(indexes.find((index) => rowId(index) === target.closest('.row')?.id)),
    canSwipe: (wanted) => swipeCommand(state, wanted) !== undefined,
    onSwipe: (done) => {
      const command = swipeCommand(state, done);
      if (command) run(command.task());
    },
    onLongPress: ({ threadId }) => state.toggle(state.list.indexOf(threadId) ?? -1),
  });
  const swipedIndex = swipe && state.list.indexOf(swipe.row.threadId);
  const topOf = (index: number) => index * rowHeight - (scale === 1 ? 0 : offset - scrollTop);

  const onKeyDown = (event: KeyboardEvent) => {
    const [page, key, isSelecting] = [Math.floor(height / rowHeight), keyOf(event), state.selection.value.size > 0];
    const direction = ({ ArrowDown: 1, ArrowUp: -1 } as Record<string, 1 | -1>)[event.key];
    const jump = { Home: 0, End: total - 1, PageDown: cursorIndex + page, PageUp: cursorIndex - page }[event.key];
    if (direction && !event.shiftKey) state.step(direction);
    else if (direction ?? jump !== undefined) {
      state.moveCursor(jump ?? cursorIndex + (direction ?? 0));
      if (event.shiftKey) run(state.selectRange(cursorIndex, state.cursorIndex));
    } else if (key.endsWith('Space') && state.openThreadId && !isSelecting) scrollPane(readingPaneElement(), key);
    else if (key.endsWith('Space')) state.toggle(cursorIndex);
    else if (key === 'Enter') read(state);
    else if (key === 'Ctrl+a') run(state.selectAll());
    else return;
    event.preventDefault();
  };
  return (
    <div
      ref={ref}
      class={`scroller rows lines-${lines} ${state.selection.value.size > 0 ? 'selecting' : ''}`}
      style={{ '--row-height': `${rowHeight}px` }}
      role="listbox"
      tabIndex={0}
      aria-label={state.texts.label}
      aria-multiselectable
      aria-activedescendant={indexes.includes(cursorIndex) ? rowId(cursorIndex) : undefined}
      onScroll={measure}
      onKeyDown={onKeyDown}
      {...listeners}
    >
      <div class="rows-extent" style={{ height: `${scrollHeight}px` }} role="none">
        {indexes.map((index) => (
          <ThreadRow
            key={rows.get(index)?.threadId ?? index}
            state={state}
            index={index}
            hasCursor={index === cursorIndex}
            isOpen={index === openIndex}
            top={topOf(index)}
            shift={swipe && index === swipedIndex ? swipe.distance * inlineSign() : 0}
          />
        ))}
        {swipe && swipedIndex !== undefined && <SwipeHint state={state} swipe={swipe} top={topOf(swipedIndex)} />}
      </div>
    </div>
  );
}
