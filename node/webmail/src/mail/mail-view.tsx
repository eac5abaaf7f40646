// The view of a folder or a search: the list beside the open conversation.
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import type { Route } from '../router';
import { text } from '../text';
import { DrawerButton } from '../ui/drawer';
import { useShortcuts } from '../ui/shortcuts';
import { ErrorState, LoadingState } from '../ui/states';
import { run } from '../ui/toast';
import { commandsOf } from './action-bar';
import { remove } from './actions';
import { ListPane } from './list-pane';
import { isPhone, ListState } from './list-state';
import { SearchBox } from './search-box';
import { sourceOf, type ListRoute, type Source } from './source';
import { ThreadPane } from './thread-pane';
import './list.css';

let preloaded: ListState | undefined;

/** Requests the first rows of a folder, so that they are on their way while the page is rendered. */
export function preloadList(route: Route): void {
  const source = route.view === 'mail' && sourceOf(route);
  if (source) preloaded = new ListState(source);
}

function takeList(source: Source): ListState {
  const state = preloaded;
  preloaded = undefined;
  if (state && JSON.stringify(state.source) === JSON.stringify(source)) return state;
  state?.list.close();
  return new ListState(source);
}

export function MailView({ route }: { route: ListRoute }) {
  let source: Source | undefined;
  let error: unknown;
  try {
    source = sourceOf(route);
  } catch (refusal) {
    error = refusal;
  }
  const key = JSON.stringify(source ?? null);
  const state = useMemo(() => source && takeList(source), [key]);
  useLayoutEffect(() => () => state?.list.close(), [state]);

  // On a phone one pane hides the other, and the focus must not stay in the hidden one.
  const [panes, hasDetail] = [useRef<HTMLDivElement>(null), Boolean(state && route.threadId)];
  useLayoutEffect(() => {
    if (isPhone())
      panes.current?.querySelector<HTMLElement>(hasDetail ? '.thread-pane' : '.rows')?.focus({ preventScroll: true });
  }, [hasDetail]);

  return (
    <div ref={panes} class={hasDetail ? 'panes has-detail' : 'panes'}>
      <div class="pane list-pane">
        <div class="bar">
          <DrawerButton />
          <SearchBox query={route.view === 'search' ? route.query : undefined} />
        </div>
        {state ? (
          <ListPane key={key} state={state} route={route} />
        ) : error ? (
          <ErrorState error={error} />
        ) : (
          <LoadingState />
        )}
      </div>
      <section class="pane thread-pane" aria-label={text.mail.list.openThread} tabIndex={-1}>
        {state && <ThreadPane state={state} />}
      </section>
      {state && <ListShortcuts state={state} />}
    </div>
  );
}

function ListShortcuts({ state }: { state: ListState }) {
  // A command is looked up when its key is pressed, which may be before the last one is rendered.
  const command = (key: string) => () =>
    commandsOf(state)
      .find(({ shortcut }) => shortcut === key)
      ?.onSelect();
  const isOnPage = () => document.activeElement === document.body;
  useShortcuts({
    ...Object.fromEntries(commandsOf(state).map(({ shortcut }) => [shortcut, command(shortcut)])),
    Delete: () => run(remove(state)),
    j: () => state.step(1),
    k: () => state.step(-1),
    o: () => state.open(state.cursorIndex),
    get Enter() {
      return isOnPage() ? () => state.open(state.cursorIndex) : undefined;
    },
    u: () => state.showThread(undefined),
    x: () => state.toggle(state.cursorIndex),
    'Ctrl+a': state.openThreadId ? undefined : () => run(state.selectAll()),
    Escape: () =>
      state.selection.value.size > 0 || state.isSelecting ? state.clearSelection() : state.showThread(undefined),
  });
  return null;
}
