// Shows the reminders of the user's own calendars while webmail is open.
//
// Invariant: a tab shows each reminder once, also after a reload. An event that is moved has new reminders.
import { onChange } from '../jmap/push';
import { accountId, accountKey } from '../jmap/session';
import { areNotificationsOn } from '../offline/notifications';
import { currentRegistration } from '../offline/stores';
import { pathOf } from '../router';
import { readStored, writeStored } from '../storage';
import { isListOf, isString } from '../store/account-preferences';
import { coalesced } from '../store/coalesced';
import { text } from '../text';
import { isolate, locale } from '../text/locale';
import { showToast } from '../ui/toast';
import { dueTime } from './alerts';
import { dateText, DAY_MS, dayOf, HOUR_MS, userZone, wallNow } from './clock';
import type { Entry } from './event';
import { loadCalendars, loadEntries } from './reads';
import { describeHours, describeSpan, titleOf } from './words';

/** A reminder that is set earlier than this appears only then. */
const DAYS_AHEAD = 15;
/** A timer stands still while the device sleeps, so the clock is read again and again. */
const CHECK_INTERVAL_MS = 10_000;
const RELOAD_INTERVAL_MS = HOUR_MS;
const RETRY_INTERVAL_MS = 60_000;
/** More at once would cover the page. They share one notice. */
const NOTICES_MAX = 3;
const REMEMBERED_MAX = 1_000;

interface Due {
  key: string;
  entry: Entry;
}

let upcoming: Entry[] = [];
let reloadAtMs = 0;
/** For a browser that stores nothing. */
let shownHere: string[] = [];
/** The functions that withdraw the notices, by the keys of their reminders. */
const notices = new Map<string, () => void>();

const reload = coalesced(async () => {
  reloadAtMs = Date.now() + RELOAD_INTERVAL_MS;
  try {
    const { calendars } = await loadCalendars([accountId()]);
    const { entries } = await loadEntries(calendars, { first: dayOf(wallNow()) - DAY_MS, count: DAYS_AHEAD + 2 });
    upcoming = entries.filter(({ event }) => event.alerts);
    showDue();
  } catch (error) {
    console.error(error);
    reloadAtMs = Math.min(reloadAtMs, Date.now() + RETRY_INTERVAL_MS);
  }
});

/** For the lifetime of the page. */
export function followReminders(): void {
  const check = () => {
    // After a long sleep, what is known may have been cancelled.
    if (Date.now() >= reloadAtMs) void reload();
    else showDue();
  };
  // The next check serves a whole burst of changes, such as the answers to an invitation.
  onChange(['Calendar', 'CalendarEvent'], () => (reloadAtMs = 0), accountId());
  setInterval(check, CHECK_INTERVAL_MS);
  check();
}

function showDue(): void {
  const due = upcoming.flatMap((entry) => {
    const time = dueTime(entry.event, Date.now(), userZone);
    return time === undefined ? [] : [{ key: `${entry.event.id} ${time}`, entry }];
  });
  const dueKeys = new Set(due.map(({ key }) => key));
  for (const [key, withdraw] of notices) {
    if (dueKeys.has(key)) continue;
    withdraw();
    notices.delete(key);
  }
  const stored = readStored(accountKey('reminders'));
  const shown = new Set([...(isListOf(isString)(stored) ? stored : []), ...shownHere]);
  const fresh = due.filter(({ key }) => !shown.has(key));
  const [first] = fresh;
  if (!first) return;
  const old = [...shown].filter((key) => !dueKeys.has(key));
  shownHere = [...old.slice(-REMEMBERED_MAX), ...dueKeys];
  writeStored(accountKey('reminders'), shownHere);
  if (fresh.length > NOTICES_MAX) show(first, text.calendar.reminders.many(fresh.length));
  else for (const one of fresh) show(one, describe(one.entry));
}

function describe(entry: Entry): string {
  const isToday = !entry.isAllDay && dayOf(entry.start) === dayOf(wallNow());
  const time = isToday ? describeHours(entry) : describeSpan(entry);
  return text.calendar.reminders.one(isolate(titleOf(entry.event)), time);
}

function show({ key, entry }: Due, message: string): void {
  const tag = `reminder ${key}`;
  notices.set(key, showToast(message, { channel: tag, durationMs: Infinity }));
  if (document.hasFocus() || !areNotificationsOn.peek()) return;
  // The service worker opens the path. With the same tag, several tabs give one notification.
  const data = { keys: [], path: pathOf({ view: 'calendar', kind: 'day', day: dateText(entry.start) }) };
  currentRegistration()
    .then((worker) => worker?.showNotification(message, { tag, data, icon: '/icon-192.png', lang: locale }))
    .catch(console.error);
}
