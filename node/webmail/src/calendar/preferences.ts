// The settings of the calendar.
import { weekOf } from '../date-values';
import { accountId } from '../jmap/session';
import type { Id, Patch } from '../jmap/types';
import { storedSignal } from '../storage';
import { accountPreference, isOneOf } from '../store/account-preferences';
import { locale } from '../text/locale';
import { alertAt, OFFSETS } from './alerts';
import type { Alert, Answer, Instance } from './event';

/** 0 is Sunday. */
export const WEEK_STARTS = [1, 0, 6];

/** `region` follows the browser's region. */
export const weekStart = accountPreference(
  'week-start',
  'region',
  isOneOf<number | 'region'>('region', ...WEEK_STARTS),
  { isCached: true },
);

/** In minutes from the start, for a new event that has a time, and for an invitation that is accepted. */
export const defaultReminder = accountPreference('default-reminder', -10, isOneOf<number | 'none'>('none', ...OFFSETS));

/** The kind of view that was last chosen in this browser. */
export const lastKind = storedSignal('preference calendar view', '');

export function firstWeekday(): number {
  const chosen = weekStart.value;
  return chosen === 'region' ? weekOf(locale).firstDay : chosen;
}

export function defaultAlerts(isAllDay: boolean): Alert[] {
  const minutes = defaultReminder.value;
  return isAllDay || minutes === 'none' ? [] : [alertAt(minutes)];
}

/** The patch that gives an invitation the default reminder, when the user first agrees to come. `before` is the earlier answer. */
export function reminderFor(event: Instance, account: Id, before: string | null | undefined, answer: Answer): Patch {
  const [alert] = defaultAlerts(Boolean(event.showWithoutTime));
  const isFirst = answer !== 'declined' && before !== 'accepted' && before !== 'tentative';
  return alert && isFirst && !event.alerts && account === accountId() ? { alerts: { 1: alert } } : {};
}
