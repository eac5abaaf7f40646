// The switch for notifications of new mail. The service worker finds that mail and shows them.
//
// The account lists the browsers in which they are on, by random ids. So the choice outlasts signing out, does not pass to the
// browser's next user, and leaves nothing of the account here.
import { computed, effect, signal } from '@preact/signals';
import { onChange } from '../jmap/push';
import { accountId } from '../jmap/session';
import { navigate, parsePath } from '../router';
import { storedSignal } from '../storage';
import { accountPreference, isListOf, isString } from '../store/account-preferences';
import { text } from '../text';
import { locale } from '../text/locale';
import { CHECKED_EMAILS_MAX, NOTIFIED_BROWSERS_MAX } from './limits';
import type { NotificationTexts, OpenRequest, WorkerRequest } from './protocol';
import { releaseWorker, requireWorker, supportsWorker } from './registration';
import { currentRegistration } from './stores';

const BROWSER_ID_KEY = 'browser id';
/** The worker renews its subscription when that is due. */
const CHECK_INTERVAL_MS = 15 * 60 * 1000;

const browsers = accountPreference<string[]>('notified-browsers', [], isListOf(isString));
const browserId = storedSignal(BROWSER_ID_KEY, '');

export const permission = signal<NotificationPermission | 'unsupported'>('unsupported');
export const areNotificationsOn = computed(
  () => permission.value === 'granted' && browsers.value.includes(browserId.value),
);
/** Whether the site has push, and this browser could not subscribe. */
export const hasPushFailed = signal(false);

/** Call it from a click, or the browser does not ask for its permission. */
export async function setNotifications(isOn: boolean): Promise<void> {
  if (isOn && (permission.value = await Notification.requestPermission()) !== 'granted') return;
  const id = (browserId.value ||= crypto.randomUUID());
  await browsers.update((ids) =>
    [...ids.filter((other) => other !== id), ...(isOn ? [id] : [])].slice(-NOTIFIED_BROWSERS_MAX),
  );
}

function texts(): NotificationTexts {
  const { general, count, tooManyToCount } = text.offline.notifications;
  const { noSender, noSubject } = text.mail.list;
  const counts = [...Array.from({ length: CHECKED_EMAILS_MAX }, (_, number) => count(number)), tooManyToCount];
  return { locale, direction: document.dir === 'rtl' ? 'rtl' : 'ltr', general, noSender, noSubject, counts };
}

/** Another tab may have switched them on, so the worker decides. */
async function check(): Promise<void> {
  (await currentRegistration())?.active?.postMessage({ type: 'check' } satisfies WorkerRequest);
}

async function start(): Promise<void> {
  const reply = await requireWorker({ type: 'start', accountId: accountId(), texts: texts() });
  hasPushFailed.value = reply?.hasFailed ?? false;
}

/** For the lifetime of the page, once the preferences are known. `isConnected` reads signals. */
export function followNotifications(isConnected: () => boolean): void {
  if (!supportsWorker() || !('Notification' in globalThis)) return;
  permission.value = Notification.permission;
  effect(() => {
    if (!isConnected()) return;
    // Either reads other signals, which this does not follow.
    const apply = areNotificationsOn.value ? start : () => releaseWorker({ type: 'stop' });
    Promise.resolve().then(apply).catch(console.error);
  });
  addEventListener('storage', ({ key, newValue }) => {
    if (key === BROWSER_ID_KEY && newValue) browserId.value = JSON.parse(newValue) as string;
  });
  addEventListener('focus', () => {
    permission.value = Notification.permission;
    void check();
  });
  onChange(['EmailDelivery'], () => void check(), accountId());
  setInterval(() => void check(), CHECK_INTERVAL_MS);
  navigator.serviceWorker.onmessage = ({ data }: MessageEvent<Partial<OpenRequest>>) => {
    if (data.type === 'open' && data.path) navigate(parsePath(data.path));
  };
}
