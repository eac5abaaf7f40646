// Shows the notification of new mail. Tabs and the push service only say when to look, so each message is announced once.
//
// Invariants
// - Notifications are on while the cache has the `Settings`. Those have no address, name, subject or id of the account.
// - One task runs at a time (`main.ts`). There is at most one notification, which sums up the new mail until the user closes it.
// - What arrives while a tab has the focus is never announced.
import { VERIFICATION_TIMEOUT_MS } from '../limits';
import type { NotificationTexts, OpenRequest } from '../protocol';
import { endNotifications, eraseStores, NOTIFICATIONS_CACHE, readJson, showBadge, writeJson } from '../stores';
import { isPagePath } from './files';
import { readInbox, withoutUnwanted } from './inbox';
import { describe, findNew, isUnread, type Known } from './new-mail';
import { scope, type WindowClient } from './scope';
import { digest, Server, SignedOut } from './server';
import { destroyAll, maintain, verify, type Schedule } from './subscription';

const SETTINGS_PATH = '/settings';
const TAG = 'new mail';

interface Settings {
  /** A digest of the account that has switched them on. */
  owner: string;
  texts: NotificationTexts;
  known?: Known;
  schedule: Schedule;
}

interface Opened {
  settings: Settings;
  save: () => Promise<unknown>;
}

/** What a notification carries. */
interface Shown {
  keys: string[];
  path: string;
}

type PushMessage = { '@type'?: string; pushSubscriptionId?: string; verificationCode?: string } | null;

const ownerOf = ({ accountId, session }: Server) => digest(`${accountId} ${session.username}`);

async function openSettings(initial?: Settings): Promise<Opened | undefined> {
  if (!initial && !(await caches.has(NOTIFICATIONS_CACHE))) return undefined;
  const cache = await caches.open(NOTIFICATIONS_CACHE);
  const stored = await readJson<Settings>(cache, SETTINGS_PATH);
  const settings = initial && initial.owner !== stored?.owner ? initial : stored;
  return settings && { settings, save: () => writeJson(cache, SETTINGS_PATH, settings) };
}

/** Fails if push cannot be set up. Tabs get their notifications all the same. */
export async function start(accountId: string, texts: NotificationTexts): Promise<void> {
  const server = await Server.open();
  if (server.accountId !== accountId) return;
  const opened = await openSettings({ owner: await ownerOf(server), texts, schedule: { createdAtMs: 0, dueAtMs: 0 } });
  if (!opened) return;
  opened.settings.texts = texts;
  await opened.save();
  await announce(server, opened).catch(console.error);
  await renew(server, opened);
}

export async function stop(): Promise<void> {
  if (!(await caches.delete(NOTIFICATIONS_CACHE))) return;
  await endNotifications(scope.registration);
  await destroyAll(await Server.open());
}

/** Runs `task` if notifications are on, and for the account that is signed in. */
async function withOwner(task: (server: Server, opened: Opened) => Promise<void>): Promise<void> {
  const opened = await openSettings();
  if (!opened) return endNotifications(scope.registration);
  try {
    const server = await Server.open();
    await ((await ownerOf(server)) === opened.settings.owner ? task(server, opened) : stop());
  } catch (error) {
    if (error instanceof SignedOut) await eraseStores(scope.registration);
    throw error;
  }
}

export function check(): Promise<void> {
  return withOwner(async (server, opened) => {
    await announce(server, opened);
    if (Date.now() >= opened.settings.schedule.dueAtMs) await renew(server, opened).catch(console.error);
  });
}

/** The browser has replaced its subscription, or has ended it. */
export function resubscribe(): Promise<void> {
  return withOwner(renew);
}

async function renew(server: Server, { settings, save }: Opened): Promise<void> {
  try {
    settings.schedule = await maintain(server, settings.schedule);
  } catch (error) {
    settings.schedule.dueAtMs = Date.now() + VERIFICATION_TIMEOUT_MS;
    throw error;
  } finally {
    await save();
  }
}

/** A browser ends a subscription after pushes that show nothing, so this shows a general notification if it cannot find out more. */
export async function receivePush(payload: string): Promise<void> {
  const texts = (await openSettings())?.settings.texts;
  const { pushSubscriptionId: id, verificationCode: code, '@type': type } = parse(payload) ?? {};
  if (type === 'PushVerification') {
    await withOwner((server) => verify(server, id ?? '', code ?? '')).catch(console.error);
  } else {
    try {
      await check();
    } catch (error) {
      // The end of the sign-in has removed the registration, which could show nothing more.
      if (texts && !(error instanceof SignedOut) && !(await hasFocus()) && !(await shownNow()))
        await show(texts, { title: texts.general, body: '' }, { keys: [], path: '/' });
    }
  }
  if (texts) await satisfySafari(texts);
}

function parse(payload: string): PushMessage {
  try {
    return JSON.parse(payload) as PushMessage;
  } catch {
    return null;
  }
}

/** Other browsers allow a few pushes without a notification, and any number while a tab is visible. */
async function satisfySafari(texts: NotificationTexts): Promise<void> {
  const endpoint = (await scope.registration.pushManager.getSubscription())?.endpoint;
  if (!endpoint || !new URL(endpoint).hostname.endsWith('.push.apple.com')) return;
  const tag = 'nothing new';
  await scope.registration.showNotification(texts.general, { tag, silent: true });
  for (const notification of await scope.registration.getNotifications({ tag })) notification.close();
}

async function announce(server: Server, { settings, save }: Opened): Promise<void> {
  const { unread, newest } = await readInbox(server);
  const { fresh, known } = findNew(newest, settings.known, Date.now());
  const isInFront = await hasFocus();
  const wanted = isInFront ? [] : await withoutUnwanted(server, fresh);
  // The user may have signed out meanwhile.
  if (!(await caches.has(NOTIFICATIONS_CACHE))) return;
  showBadge(unread);
  const shown = await shownNow();
  const shownKeys = (shown?.data as Shown | undefined)?.keys ?? [];
  const emails = newest.filter((email) => wanted.includes(email) || (shownKeys.includes(email.key) && isUnread(email)));
  if (wanted.length > 0) {
    const { path, ...content } = describe(emails, settings.texts);
    await show(settings.texts, content, { keys: emails.map(({ key }) => key), path });
  } else if (isInFront || emails.length === 0) shown?.close();
  settings.known = known;
  await save();
}

async function shownNow(): Promise<Notification | undefined> {
  return (await scope.registration.getNotifications({ tag: TAG }))[0];
}

function show(texts: NotificationTexts, { title, body }: { title: string; body: string }, data: Shown): Promise<void> {
  const options = {
    body,
    data,
    tag: TAG,
    renotify: true,
    icon: '/icon-192.png',
    lang: texts.locale,
    dir: texts.direction,
  };
  return scope.registration.showNotification(title, options);
}

async function tabs(): Promise<WindowClient[]> {
  const all = await scope.clients.matchAll({ type: 'window', includeUncontrolled: true });
  return all.filter(({ url, frameType }) => frameType !== 'nested' && isPagePath(new URL(url).pathname));
}

async function hasFocus(): Promise<boolean> {
  return (await tabs()).some(({ focused }) => focused);
}

export async function openNotification(notification: Notification): Promise<void> {
  notification.close();
  const path = (notification.data as Shown | null)?.path ?? '/';
  // A composer's own window stays with its draft.
  const tab = (await tabs()).find(({ url }) => !new URL(url).pathname.startsWith('/compose'));
  tab?.postMessage({ type: 'open', path } satisfies OpenRequest);
  await (tab ? tab.focus() : scope.clients.openWindow(path));
}
