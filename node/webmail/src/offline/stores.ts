// The caches that the page and the service worker keep in the browser, and their removal. `index.tsx` lists what each has.
//
// A handle of a removed cache stays usable, but nothing can reach what is written to it. So a task opens its caches before its
// first request, and what it writes after signing out is lost.

export const PAGE_CACHE = 'page';
export const ASSETS_CACHE_PREFIX = 'assets ';
export const MAIL_CACHE_PREFIX = 'mail ';
export const NOTIFICATIONS_CACHE = 'notifications';

export async function readJson<T>(cache: Cache, path: string): Promise<T | undefined> {
  return (await (await cache.match(path))?.json()) as T | undefined;
}

/** Returns the number of bytes. */
export async function writeJson(cache: Cache, path: string, value: unknown): Promise<number> {
  const content = new Blob([JSON.stringify(value)], { type: 'application/json' });
  await cache.put(path, new Response(content));
  return content.size;
}

/** It never fails: a browser that refuses this has stored nothing. */
export async function removeCaches(isRemoved: (name: string) => boolean): Promise<void> {
  const remove = async () => Promise.all((await caches.keys()).filter(isRemoved).map((name) => caches.delete(name)));
  await remove().catch(() => undefined);
}

/** For a page. */
export async function currentRegistration(): Promise<ServiceWorkerRegistration | undefined> {
  return 'serviceWorker' in navigator ? navigator.serviceWorker.getRegistration().catch(() => undefined) : undefined;
}

/** Shows the number on the icon of the installed app. */
export function showBadge(unread: number): void {
  if ('setAppBadge' in navigator) navigator.setAppBadge(unread).catch(() => undefined);
}

/** Closes the notifications, and ends the push subscription. It never fails: a browser may offer neither. */
export async function endNotifications(registration: ServiceWorkerRegistration): Promise<void> {
  const close = async () => (await registration.getNotifications()).forEach((shown) => shown.close());
  const unsubscribe = async () => (await registration.pushManager.getSubscription())?.unsubscribe();
  await Promise.allSettled([close(), unsubscribe()]);
}

/** Removes all caches, the notifications, the badge, and the service worker. It never fails. */
export async function eraseStores(registration: ServiceWorkerRegistration | undefined): Promise<void> {
  showBadge(0);
  await removeCaches(() => true);
  if (!registration) return;
  await endNotifications(registration);
  await registration.unregister().catch(() => undefined);
}
