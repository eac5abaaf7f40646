// Notifications, installation and reading offline: what the page starts, and what it shows of them.
//
// | the browser has                    | while                                   | written by                |
// |------------------------------------|-----------------------------------------|---------------------------|
// | the page and its assets            | the device is marked as the user's own  | `app-files.ts`            |
// | a copy of recent mail              | the same, for 30 days after its update  | `copy-sync.ts`            |
// | changes that the server lacks      | they are unsent, on such a device       | `unsent-changes.ts`       |
// | texts, and digests of known emails | notifications are on                    | `worker/notifications.ts` |
// | the service worker                 | it is marked, or notifications are on   | `registration.ts`         |
//
// | a tab reads from | from when                                             | changes of emails                       |
// |------------------|-------------------------------------------------------|-----------------------------------------|
// | the server       | it starts, or has reached the server and sent all     | wait for the server                     |
// | the copy         | the server does not answer for the user's own account | are kept, and show as if they were sent |
//
// Invariants
// - Signing out removes all of that. The end of a sign-in leaves only the unsent changes, for the next sign-in of that account.
// - The copy is read only while the banner says so, and only for the account that it was made of. Each start removes any other.
// - The first screen waits for nothing here, unless the server does not answer.
// - The service worker stores no mail, and answers only for the page and its assets. Stored HTML takes the same way into its
//   frame as any other.
import { computed, effect, untracked } from '@preact/signals';
import { connection } from '../jmap/connection';
import { setFallback } from '../jmap/request';
import { isOwnDevice } from '../own-device';
import { mailAccount } from '../store/accounts';
import { sendLeftChanges } from '../store/email-writes';
import { text } from '../text';
import { fullDate } from '../text/format';
import { copyName } from './copy-name';
import { copying } from './copying';
import { probeServer, readOrFallBack } from './fallback';
import { followNotifications } from './notifications';
import { releaseWorker, requireWorker, supportsWorker } from './registration';
import { copiedAtMs, isReadingCopy } from './state';
import { MAIL_CACHE_PREFIX, NOTIFICATIONS_CACHE, removeCaches, showBadge } from './stores';
import './offline.css';

const isSignedIn = computed(() => connection.value !== 'signedOut');
const isConnected = computed(() => connection.value === 'online' && !isReadingCopy.value);

/** Call it before the first read. */
export function prepareOffline(): void {
  setFallback(readOrFallBack);
  sendLeftChanges(mailAccount());
}

/** For the lifetime of the page, once it has the folders. */
export function followDevice(): void {
  const unread = computed(() => (isSignedIn.value ? mailAccount().mailboxes.byRole('inbox')?.unreadEmails : 0));
  effect(() => showBadge(unread.value ?? 0));
  followNotifications(() => isConnected.value);
  if (!('caches' in globalThis)) return;
  effect(() => {
    if (isOwnDevice.value && connection.value === 'offline') queueMicrotask(probeServer);
  });
  effect(() => {
    if (!isOwnDevice.value) forget().catch(console.error);
    else if (isConnected.value) queueMicrotask(() => void storeApp().catch(console.error));
  });
  effect(() => {
    const module = isOwnDevice.value && isSignedIn.value ? copying.loaded.value : undefined;
    return module && untracked(module.keepCopy);
  });
}

async function forget(): Promise<void> {
  await removeCaches((name) => name !== NOTIFICATIONS_CACHE);
  await releaseWorker();
}

async function storeApp(): Promise<void> {
  await removeCaches((name) => name.startsWith(MAIL_CACHE_PREFIX) && name !== copyName());
  copying.prefetch();
  if (!supportsWorker()) return;
  await (await copying.load()).storeApp();
  await requireWorker();
}

/** What the banner says while there is no connection. */
export function OfflineText() {
  const time = copiedAtMs.value;
  if (time !== undefined) return <span>{text.offline.banner(fullDate(new Date(time)))}</span>;
  return (
    <span>
      {text.common.offline} {!isOwnDevice.value && <span class="offline-hint">{text.offline.bannerHint}</span>}
    </span>
  );
}
