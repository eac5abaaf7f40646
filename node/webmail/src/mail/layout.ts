// How the user wants the list and the reading pane to look. The choices follow the account.
import { accountPreference, isBoolean, isOneOf } from '../store/account-preferences';
import { screen } from '../ui/screen';

export const READING_PANES = ['beside', 'below', 'off'] as const;
export type ReadingPane = (typeof READING_PANES)[number];

export const SWIPE_ACTIONS = ['archive', 'delete', 'read', 'flag', 'none'] as const;
export type SwipeAction = (typeof SWIPE_ACTIONS)[number];

const CACHED = { isCached: true };

export const density = accountPreference('density', 'normal', isOneOf('normal', 'compact'), CACHED);
export const readingPane = accountPreference('reading-pane', 'beside', isOneOf(...READING_PANES), CACHED);
export const showsConversations = accountPreference('conversations', true, isBoolean, CACHED);

/** For a swipe towards the start of the line, and towards its end. */
export const swipeActions = {
  start: accountPreference('swipe-to-start', 'archive', isOneOf(...SWIPE_ACTIONS), CACHED),
  end: accountPreference('swipe-to-end', 'read', isOneOf(...SWIPE_ACTIONS), CACHED),
};

/** Where the reading pane is on this screen. With `off`, an open conversation hides the list. */
export function currentReadingPane(): ReadingPane {
  return screen.isPhone.value ? 'off' : readingPane.value;
}
