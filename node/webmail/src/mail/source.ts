// What the list shows for a route: a folder or a search, in some order.
import { signal } from '@preact/signals';
import type { Id, Role } from '../jmap/types';
import type { Route } from '../router';
import { searching, type Filter, type Terms } from '../search';
import { storedSignal } from '../storage';
import { mailAccount } from '../store/accounts';
import type { EmailQuery } from '../store/email-reads';
import type { Mailboxes } from '../store/mailboxes';
import { knowsSnooze } from '../store/snooze';
import { showsConversations } from './layout';
import type { Scope } from './scope';

export type ListRoute = Extract<Route, { view: 'mail' | 'search' }>;

export const SORTS = {
  newest: { property: 'receivedAt', isAscending: false },
  oldest: { property: 'receivedAt', isAscending: true },
  from: { property: 'from', isAscending: true },
  subject: { property: 'subject', isAscending: true },
  size: { property: 'size', isAscending: false },
};

export const sortOrder = storedSignal<keyof typeof SORTS>('preference sort', 'newest');
export const showsUnreadOnly = signal(false);

export interface Source {
  accountId: Id;
  query: EmailQuery;
  /** `undefined` for a search in several folders. */
  mailboxId?: Id;
  includesDiscarded: boolean;
  /** What to highlight, if it is a search for single messages. */
  terms?: Terms;
}

const idsOf = (mailboxes: Mailboxes, ...roles: Role[]) => roles.flatMap((role) => mailboxes.byRole(role)?.id ?? []);

/** `undefined` until what it needs is loaded. Throws if a search is not valid. Its relative dates count from `now`. */
export function sourceOf(route: ListRoute, now = new Date()): Source | undefined {
  const account = mailAccount(route.accountId);
  const { id: accountId, mailboxes } = account;
  if (route.view === 'mail') {
    const mailboxId = route.mailboxId ?? mailboxes.defaultId;
    return mailboxId
      ? {
          accountId,
          query: withSnoozeOrder(queryOf([{ inMailbox: mailboxId }]), mailboxId, mailboxes),
          mailboxId,
          includesDiscarded: false,
        }
      : undefined;
  }
  const module = searching.loaded.value;
  if (!module || !mailboxes.byId.value) return undefined;
  const { filter, mailboxId, places, terms } = module.searchIn(account, route.query, now);
  const discarded = idsOf(mailboxes, 'junk', 'trash');
  const leftOut = places.includes(module.ANYWHERE) ? [] : discarded.filter((id) => !places.includes(id));
  return {
    accountId,
    query: queryOf(mailboxId || leftOut.length === 0 ? [filter] : [filter, { inMailboxOtherThan: leftOut }]),
    mailboxId,
    includesDiscarded: !mailboxId && (leftOut.length < discarded.length || places.includes(module.ANYWHERE)),
    terms,
  };
}

export function scopeOf({ accountId, mailboxId, includesDiscarded }: Source): Scope {
  const { mailboxes, isOwn } = mailAccount(accountId);
  const restored = isOwn ? mailboxes.all.filter(({ myRights }) => !myRights.mayCreateChild) : [];
  return {
    mailboxId,
    includesDiscarded,
    discardedIds: idsOf(mailboxes, 'junk', 'trash'),
    ownIds: idsOf(mailboxes, 'sent', 'drafts'),
    restoredIds: restored.map(({ id }) => id),
  };
}

function queryOf(filters: Filter[]): EmailQuery {
  const conditions = showsUnreadOnly.value ? [...filters, { notKeyword: '$seen' }] : filters;
  const sort = SORTS[sortOrder.value];
  return {
    filter: conditions.length > 1 ? { operator: 'AND', conditions } : (conditions[0] ?? null),
    sort: sort.property === 'receivedAt' ? [sort] : [sort, SORTS.newest],
    collapseThreads: showsConversations.value,
  };
}

/** Mail that has woken stands where it would if it had arrived then. In Snoozed, what returns next comes first. */
function withSnoozeOrder(query: EmailQuery, mailboxId: Id, mailboxes: Mailboxes): EmailQuery {
  const [sort] = query.sort ?? [];
  if (sort?.property !== 'receivedAt' || !knowsSnooze()) return query;
  const isAscending = sort.isAscending !== (mailboxes.roleOf(mailboxId) === 'snoozed');
  return { ...query, sort: [{ property: 'snoozedUntil', mailboxId, isAscending }] };
}
