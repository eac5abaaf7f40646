// What the rest of webmail uses of the calendar. The card of an invitation imports what it needs itself.
import { CALENDARS, session } from '../jmap/session';
import { lazyModule } from '../lazy-module';
import { lazyComponent } from '../ui/lazy';

/** By then the first screen and the composer have loaded. */
const REMINDERS_DELAY_MS = 3_000;

const calendar = lazyModule(() => import('./on-demand'));
const reminders = lazyModule(() => import('./reminders'));

export const CalendarView = lazyComponent(calendar, (module) => module.CalendarView, { isView: true });

export function hasCalendars(): boolean {
  return CALENDARS in session().capabilities;
}

/** For the lifetime of the page. */
export function startReminders(): void {
  if (!hasCalendars()) return;
  setTimeout(reminders.prefetch, REMINDERS_DELAY_MS);
  reminders.loaded.subscribe((module) => module?.followReminders());
}
