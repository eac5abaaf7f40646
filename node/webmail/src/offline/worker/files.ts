// Answers requests for the page and its assets. The browser handles all others as if there were no service worker.
//
// Invariants
// - The stored page is used only if no node gives one. An asset never changes, so a stored one comes first.
// - A response is passed on whole, with its content security policy. Nothing is stored here: the page does that.
import { PAGE_TIMEOUT_MS } from '../limits';
import { eraseStores, PAGE_CACHE } from '../stores';
import { scope, type FetchEvent, type InstallEvent } from './scope';

/** The node serves the page at `/`, and at and below these. */
const VIEWS = ['mail', 'search', 'calendars', 'contacts', 'settings', 'compose'];

let hasRoutes = false;

export function isPagePath(path: string): boolean {
  return path === '/' || VIEWS.includes(path.split('/')[1] ?? '');
}

/** Lets all other requests go out without waking the worker, and the page's own while it wakes. */
export async function addRoutes(event: InstallEvent): Promise<void> {
  if (!event.addRoutes) return;
  const own = (pathname: string) => `${location.origin}${pathname}`;
  const pages = ['/', ...VIEWS.map((view) => `/${view}{/*}?`)];
  await event.addRoutes([
    ...pages.map((path) => ({
      condition: { urlPattern: own(path), requestMode: 'navigate' },
      source: 'fetch-event' as const,
    })),
    { condition: { urlPattern: own('/assets/*') }, source: 'fetch-event' },
    { condition: { urlPattern: '*://*:*/*' }, source: 'network' },
  ]);
  hasRoutes = true;
}

/** Without routes, a preload would send each other navigation twice, also that of a sign-in. */
export async function preloadPages(): Promise<void> {
  await scope.registration.navigationPreload[hasRoutes ? 'enable' : 'disable']();
}

export function handleFetch(event: FetchEvent): void {
  const { request } = event;
  const { origin, pathname } = new URL(request.url);
  if (origin !== location.origin || request.method !== 'GET') return;
  if (pathname.startsWith('/assets/')) event.respondWith(asset(request));
  else if (request.mode === 'navigate' && isPagePath(pathname)) event.respondWith(page(event));
}

async function asset(request: Request): Promise<Response> {
  return (await caches.match(request.url, { ignoreVary: true }).catch(() => undefined)) ?? fetch(request);
}

async function page(event: FetchEvent): Promise<Response> {
  const loading = Promise.resolve(event.preloadResponse).then((response) => response ?? fetch(event.request));
  const timeout = new Promise<undefined>((resolve) => setTimeout(resolve, PAGE_TIMEOUT_MS));
  const response = await Promise.race([loading.catch(() => undefined), timeout]);
  // The node leads to the sign-in only if the browser has no session.
  if (response?.type === 'opaqueredirect') await eraseStores(scope.registration);
  if (response && response.status < 500) return response;
  return (await caches.match('/', { cacheName: PAGE_CACHE, ignoreVary: true }).catch(() => undefined)) ?? loading;
}
