// Moves the focus between the list and the reading pane.
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Id } from '../jmap/types';
import { focusRegion, isFocusLost } from '../ui/regions';
import { currentReadingPane } from './layout';
import type { ListState } from './list-state';

export const readingPaneElement = () => document.querySelector<HTMLElement>('.thread-pane');

/** Opens the cursor's row, and lets the keys act on its messages. */
export function read(state: ListState): void {
  state.open(state.cursorIndex);
  if (state.openThreadId && state.openThreadId === state.cursor.value.threadId) focusRegion(readingPaneElement());
}

/** Returns the ref for `.panes`. The focus stays neither in a hidden pane nor in a conversation that is closed. */
export function useReadingFocus(threadId: Id | undefined) {
  const [panes, shownId] = [useRef<HTMLDivElement>(null), useRef(threadId)];
  // This runs while the last conversation is still there.
  const wasReading = readingPaneElement()?.contains(document.activeElement);
  useLayoutEffect(() => {
    if (shownId.current === threadId) return;
    shownId.current = threadId;
    const target = panes.current?.querySelector<HTMLElement>(threadId ? '.thread-pane' : '.list-pane');
    const isOurs = isFocusLost() || panes.current?.contains(document.activeElement);
    if (isOurs && (wasReading || currentReadingPane() === 'off') && !target?.contains(document.activeElement))
      focusRegion(target);
  }, [threadId]);
  return panes;
}
