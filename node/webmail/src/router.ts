// Maps the URL to what is shown. The node serves the page under each of these paths.
import { signal } from '@preact/signals';
import { PageHistory, type Move } from './history';
import type { Id } from './jmap/types';

export type Route =
  /** Without `mailboxId`, the inbox. `accountId` names a shared account, and never the user's own. */
  | { view: 'mail'; accountId?: Id; mailboxId?: Id; threadId?: Id }
  | { view: 'search'; accountId?: Id; query: string; threadId?: Id }
  | { view: 'scheduled' }
  /** The window of the draft with `draftKey`, or else a new message. */
  | { view: 'compose'; draftKey?: string; mailto?: string }
  /** Without `kind`, the one that was last chosen. Without `day`, today. `/calendar/` has the published links. */
  | { view: 'calendar'; kind?: string; day?: string }
  | { view: 'contacts'; cardId?: Id }
  | { view: 'settings'; tab?: string };

export const route = signal<Route>({ view: 'mail' });

export function parsePath(path: string): Route {
  const [view, first, second] = path.split('/').slice(1).map(decode);
  // An id has no `~`.
  const [, accountId, rest] = /^(?:([\w-]+)~)?(.+)$/s.exec(first ?? '') ?? [];
  switch (view) {
    case 'mail':
      return first === 'scheduled'
        ? { view: first }
        : { view, accountId, mailboxId: rest === 'inbox' ? undefined : rest, threadId: second };
    case 'search':
      return { view, accountId, query: rest?.replace(/^q=/, '') ?? '', threadId: second };
    case 'compose':
      return first === 'draft' ? { view, draftKey: second } : { view, mailto: decode(path.slice('/compose/'.length)) };
    case 'calendars':
      return { view: 'calendar', kind: first, day: second };
    case 'contacts':
      return { view, cardId: first };
    case 'settings':
      return { view, tab: first };
    default:
      return { view: 'mail' };
  }
}

function decode(segment: string): string | undefined {
  try {
    return decodeURIComponent(segment) || undefined;
  } catch {
    return undefined;
  }
}

export function pathOf(target: Route): string {
  const join = (...segments: (string | undefined)[]) =>
    segments.map((segment) => (segment === undefined ? '' : `/${encodeURIComponent(segment)}`)).join('');
  const account = 'accountId' in target && target.accountId ? `${target.accountId}~` : '';
  switch (target.view) {
    case 'mail':
      return (target.accountId ?? target.mailboxId ?? target.threadId)
        ? join('mail', account + (target.mailboxId ?? 'inbox'), target.threadId)
        : '/';
    case 'search':
      // The prefix keeps a query of dots from being resolved as a path.
      return `/search/${account}q=${encodeURIComponent(target.query)}${join(target.threadId)}`;
    case 'scheduled':
      return join('mail', 'scheduled');
    case 'compose':
      return target.draftKey ? join('compose', 'draft', target.draftKey) : join('compose', target.mailto);
    case 'calendar':
      return join('calendars', target.kind, target.day);
    case 'contacts':
      return join('contacts', target.cardId);
    case 'settings':
      return join('settings', target.tab);
  }
}

export const pageHistory = new PageHistory(globalThis, (path) => (route.value = parsePath(path)));

export function navigate(target: Route, { replace = false } = {}): void {
  show(target, replace ? 'replace' : 'push');
}

/** Goes from a detail to its list. Back does not return to the detail, which may be gone. */
export function navigateUp(target: Route): void {
  show(target, 'up');
}

function show(target: Route, move: Move): void {
  route.value = target;
  pageHistory.go(pathOf(target), move);
}

export function followHistory(): void {
  addEventListener('popstate', () => pageHistory.onArrival());
  pageHistory.onArrival();
}
