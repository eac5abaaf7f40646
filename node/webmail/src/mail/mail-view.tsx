// The view of a folder or a search: the list beside the open conversation.
import { Lock } from 'lucide-preact';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import type { Route } from '../router';
import { mailAccount, type MailAccount } from '../store/accounts';
import { text } from '../text';
import { Link } from '../ui/button';
import { DrawerButton } from '../ui/drawer';
import { useShortcuts } from '../ui/shortcuts';
import { EmptyState, ErrorState, LoadingState } from '../ui/states';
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
  let source: Source | undefined;
  let error = account.isOwn ? undefined : account.mailboxes.error.value;
  try {
    // Rights decide what a shared list offers, so it waits for its folders.
    source = denial || !(account.isOwn || account.mailboxes.byId.value) ? undefined : sourceOf(route);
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
          <SearchBox account={account} query={route.view === 'search' ? route.query : undefined} />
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
          <ErrorState
            error={error}
            onRetry={account.mailboxes.byId.value ? undefined : () => run(account.mailboxes.load())}
          />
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
