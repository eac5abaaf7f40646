// The view of a folder or a search: the list and the open conversation.
import { Lock } from 'lucide-preact';
import { useLayoutEffect, useMemo } from 'preact/hooks';
import type { Route } from '../router';
import { ListError, LoadingSearch, SearchBox } from '../search';
import { mailAccount, type MailAccount } from '../store/accounts';
import { text } from '../text';
import { Link } from '../ui/button';
import { DrawerButton } from '../ui/drawer';
import { focusRegion, isFocusLost } from '../ui/regions';
import { screen } from '../ui/screen';
import { useShortcuts } from '../ui/shortcuts';
import { Splitter } from '../ui/splitter';
import { EmptyState, LoadingState } from '../ui/states';
import { run } from '../ui/toast';
import { useBackToClose } from '../ui/use-back';
import { commandsOf } from './action-bar';
import { remove } from './actions';
import { currentReadingPane } from './layout';
import { ListPane } from './list-pane';
import { ListState } from './list-state';
import { read, useReadingFocus } from './reading-focus';
import { sourceOf, type ListRoute, type Source } from './source';
import { ThreadPane } from './thread-pane';
import './list.css';

let preloaded: ListState | undefined;

/** Requests the first rows of a folder, so that they are on their way while the page is rendered. */
export function preloadList(route: Route): void {
  const source = route.view === 'mail' && !route.accountId && sourceOf(route);
  if (source) preloaded = new ListState(source);
}

function takeList(source: Source): ListState {
  const state = preloaded;
  preloaded = undefined;
  if (state && JSON.stringify(state.source) === JSON.stringify(source)) return state;
  state?.list.close();
  return new ListState(source);
}

/** Why a route into a shared account shows no mail, if so. Until the user's folders are loaded, the session may be outdated. */
function denialOf(account: MailAccount, route: ListRoute): string | undefined {
  const { mailboxes } = account;
  if (account.isOwn || !mailAccount().mailboxes.byId.value) return undefined;
  if (!account.isAvailable) return text.sharing.accessEnded;
  if (!mailboxes.byId.value || route.view === 'search') return undefined;
  const mailbox = mailboxes.get(route.mailboxId ?? mailboxes.defaultId);
  return !mailbox ? text.sharing.folderGone : mailbox.myRights.mayReadItems ? undefined : text.sharing.mayNotRead;
}

export function MailView({ route }: { route: ListRoute }) {
  const account = mailAccount(route.accountId);
  const denial = denialOf(account, route);
  useLayoutEffect(() => void account.open(), [account]);
  const query = route.view === 'search' ? route.query : undefined;
  // A search for the last two days must not become another one with every second.
  const now = useMemo(() => new Date(), [query]);
  let source: Source | undefined;
  let error = account.isOwn ? undefined : account.mailboxes.error.value;
  try {
    // Rights decide what a shared list offers, so it waits for its folders.
    source = denial || !(account.isOwn || account.mailboxes.byId.value) ? undefined : sourceOf(route, now);
  } catch (refusal) {
    error = refusal;
  }
  const key = JSON.stringify(source ?? null);
  const state = useMemo(() => source && takeList(source), [key]);
  useLayoutEffect(() => () => state?.list.close(), [state]);

  const [threadId, place] = [state && route.threadId, currentReadingPane()];
  const panes = useReadingFocus(threadId);

  return (
    <div ref={panes} class={`panes reading-${place} ${threadId ? 'has-detail' : ''}`}>
      <div class="pane list-pane" tabIndex={-1}>
        <div class="bar">
          <DrawerButton />
          <SearchBox account={account} query={query} />
        </div>
        {state ? (
          <ListPane key={key} state={state} route={route} />
        ) : denial ? (
          <EmptyState icon={Lock} title={denial}>
            <Link to={{ view: 'mail' }} class="button">
              {text.sharing.toOwnInbox}
            </Link>
          </EmptyState>
        ) : error ? (
          <ListError
            error={error}
            accountId={route.accountId}
            onRetry={account.mailboxes.byId.value ? undefined : () => run(account.mailboxes.load())}
          />
        ) : query !== undefined ? (
          <LoadingSearch />
        ) : (
          <LoadingState />
        )}
        {place !== 'off' && <Splitter of={place === 'below' ? 'listHeight' : 'listWidth'} />}
      </div>
      <section class="pane thread-pane" aria-label={(state?.texts ?? text.mail.list).openThread} tabIndex={-1}>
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
  const hasSelection = state.selection.value.size > 0 || state.isSelecting;
  useBackToClose(() => state.clearSelection(), hasSelection && (screen.isPhone.value || screen.isTouch.value));
  const pane = () => document.querySelector<HTMLElement>('.list-pane');
  const [enterList, isOnPage] = [() => focusRegion(pane()), () => isFocusLost() || document.activeElement === pane()];
  useShortcuts({ ArrowDown: enterList, ArrowUp: enterList }, () => isOnPage() && !state.openThreadId);
  useShortcuts({ Enter: () => read(state) }, isOnPage);
  useShortcuts({ n: () => state.step(1), p: () => state.step(-1) }, () => !state.isThreaded);
  useShortcuts({
    ...Object.fromEntries(commandsOf(state).map(({ shortcut }) => [shortcut, command(shortcut)])),
    Delete: () => run(remove(state)),
    j: () => state.step(1),
    k: () => state.step(-1),
    o: () => read(state),
    u: () => state.showThread(undefined),
    x: () => state.toggle(state.cursorIndex),
    'Ctrl+a': state.openThreadId ? undefined : () => run(state.selectAll()),
    Escape: () =>
      state.selection.value.size > 0 || state.isSelecting ? state.clearSelection() : state.showThread(undefined),
  });
  return null;
}
