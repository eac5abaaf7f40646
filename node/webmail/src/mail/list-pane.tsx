// The pane with the list: its heading or the bar of the selection, and the rows or what stands in for them.
import { Inbox, ListFilter, SearchX, Users, X } from 'lucide-preact';
import { useEffect } from 'preact/hooks';
import { prefetchComposer } from '../compose';
import { isReadingCopy } from '../offline/state';
import { prefetchOrganize } from '../organize';
import { navigate } from '../router';
import { findSaved, SaveSearchButton, searching } from '../search';
import { fullName, mailAccount } from '../store/accounts';
import { labelIn, labelName, noteUnusedLabel } from '../store/labels';
import { mailboxName } from '../store/mailboxes';
import { text } from '../text';
import { Button, IconButton } from '../ui/button';
import { Menu, type MenuItems } from '../ui/menu';
import { EmptyState, ErrorState, LoadingState } from '../ui/states';
import { run } from '../ui/toast';
import { Toolbar } from '../ui/toolbar';
import { ActionBar } from './action-bar';
import { LayoutMenu } from './layout-menu';
import type { ListState } from './list-state';
import { isReadOnly } from './rights';
import { RowList } from './row-list';
import { showsUnreadOnly, sortOrder, SORTS, type ListRoute } from './source';

const messages = text.mail.list;

export const FLAGGED_QUERY = 'is:flagged';

export function listTitle(route: ListRoute, name = fullName): string {
  if (route.view === 'search') {
    const label = labelIn(route.query, route.accountId);
    const name = route.query === FLAGGED_QUERY ? text.mail.flagged : label && labelName(label);
    return findSaved(route)?.name ?? name ?? text.search.title;
  }
  const { mailboxes } = mailAccount(route.accountId);
  const mailbox = mailboxes.get(route.mailboxId ?? mailboxes.defaultId);
  if (mailbox) return name(mailbox);
  return (route.mailboxId ?? route.accountId) ? text.common.mail : text.mail.roles.inbox;
}

/** The user's own labels are there without being saved. */
function isInSidebar({ query, accountId }: { query: string; accountId?: string }): boolean {
  return !accountId && (query === FLAGGED_QUERY || labelIn(query) !== undefined);
}

export function ListPane({ state, route }: { state: ListState; route: ListRoute }) {
  const [total, error, unreadable] = [state.list.total.value, state.list.error.value, state.list.unreadable.value];
  useEffect(() => {
    if (total === undefined) return;
    prefetchComposer();
    prefetchOrganize();
    searching.prefetch();
  }, [total]);
  return (
    <>
      <Heading state={state} route={route} />
      {!state.account.isOwn && (
        <p class="list-account">
          <Users aria-hidden />
          <bdi class="truncate">{state.account.name}</bdi>
          {isReadOnly(state) && <span class="chip plain">{text.sharing.readOnly}</span>}
        </p>
      )}
      {isReadingCopy.value && total !== undefined && <p class="list-notice faint">{text.offline.onlyRecent}</p>}
      {unreadable > 0 && (
        <p class="list-notice" role="status">
          {text.search.unreadable(unreadable)}
        </p>
      )}
      {error !== undefined ? (
        <ErrorState error={error} onRetry={() => state.list.refresh()} />
      ) : total === undefined ? (
        <LoadingState />
      ) : total === 0 ? (
        <EmptyList state={state} route={route} />
      ) : (
        <RowList state={state} total={total} />
      )}
    </>
  );
}

function Heading({ state, route }: { state: ListState; route: ListRoute }) {
  const [total, selected, isSelecting] = [state.list.total.value, state.selection.value.size, state.isSelecting];
  const isAllSelected = selected > 0 && selected >= (total ?? 0);
  const viewItems: MenuItems = [
    {
      label: messages.unreadOnly,
      isChecked: showsUnreadOnly.value,
      onSelect: () => (showsUnreadOnly.value = !showsUnreadOnly.value),
    },
    'separator',
    ...(Object.keys(SORTS) as (keyof typeof SORTS)[]).map((order) => ({
      label: messages.sorts[order],
      isChecked: sortOrder.value === order,
      onSelect: () => (sortOrder.value = order),
    })),
  ];
  return (
    <Toolbar class="list-heading" label={text.layout.toolbars.list}>
      <label class="select-all" title={messages.selectAll}>
        <input
          type="checkbox"
          aria-label={messages.selectAll}
          checked={isAllSelected}
          indeterminate={selected > 0 && !isAllSelected}
          disabled={!total}
          onChange={() => (isAllSelected ? state.clearSelection() : run(state.selectAll()))}
        />
      </label>
      <h1 class={selected > 0 || isSelecting ? 'visually-hidden' : 'truncate'}>
        <bdi>{listTitle(route, mailboxName)}</bdi>
      </h1>
      <span class={selected > 0 ? 'list-count truncate selected' : 'list-count truncate'} role="status">
        {isSelecting
          ? messages.selecting
          : selected > 0
            ? messages.selected(selected)
            : total
              ? state.texts.total(total)
              : ''}
      </span>
      {selected > 0 ? (
        <>
          <ActionBar state={state} />
          <IconButton icon={X} label={messages.clearSelection} onClick={() => state.clearSelection()} />
        </>
      ) : (
        <>
          <span class="spacer" />
          {showsUnreadOnly.value && <span class="chip plain">{messages.unreadOnly}</span>}
          {route.view === 'search' && !isInSidebar(route) && <SaveSearchButton search={route} />}
          <Menu icon={ListFilter} label={messages.view} items={viewItems} />
          <LayoutMenu />
        </>
      )}
    </Toolbar>
  );
}

function EmptyList({ state, route }: { state: ListState; route: ListRoute }) {
  const { mailboxId, includesDiscarded } = state.source;
  const unusedLabel =
    route.view === 'search' && !showsUnreadOnly.value ? labelIn(route.query, route.accountId) : undefined;
  useEffect(() => {
    if (unusedLabel) noteUnusedLabel(unusedLabel, state.account.id);
  }, [unusedLabel]);
  if (showsUnreadOnly.value) return <EmptyState icon={Inbox} title={messages.noUnread} />;
  if (route.view === 'search') {
    const widen = () => navigate({ view: 'search', accountId: route.accountId, query: `${route.query} in:anywhere` });
    return (
      <EmptyState icon={SearchX} title={text.search.nothing}>
        {!includesDiscarded && !mailboxId && <Button onClick={widen}>{text.search.includeAll}</Button>}
      </EmptyState>
    );
  }
  if (state.account.mailboxes.byId.value?.has(mailboxId ?? '') === false)
    return <EmptyState icon={SearchX} title={text.mail.folder.missing} />;
  return (
    <EmptyState
      icon={Inbox}
      title={
        state.account.isOwn && state.account.mailboxes.roleOf(mailboxId) === 'inbox'
          ? messages.emptyInbox
          : messages.empty
      }
    />
  );
}
