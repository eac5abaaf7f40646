// Keeps the open drafts safe through what happens to the page: an outage, other tabs, and its end.
import { effect } from '@preact/signals';
import { connection } from '../jmap/connection';
import { isOwnDevice } from '../own-device';
import { isStorageFrozen } from '../storage';
import { drafts, isUnfinished } from './dock';
import type { Draft } from './draft';
import { readRecord } from './local-drafts';
import { stateFacts, UNFINISHED } from './other-tabs';
import { messageIdOf } from './versions';

/** The page ends within this time after a click on a link. */
const LINK_DELAY_MS_MAX = 1_000;

/** For the lifetime of the page. */
export function watchPage(): void {
  effect(() => {
    if (connection.value !== 'online') return;
    for (const draft of drafts.peek()) if (draft.failure.peek()) queueMicrotask(() => void draft.advance());
  });
  effect(() => {
    const names = drafts.value.flatMap(({ savedId, versionKey }) =>
      [savedId.value ?? [], messageIdOf(versionKey)].flat(),
    );
    stateFacts(drafts.value.some(isUnfinished) ? [...names, UNFINISHED] : names);
  });
  // The records have another place then.
  isOwnDevice.subscribe(() => queueMicrotask(flush));
  addEventListener('pagehide', flush);
  // A phone ends a page in the background without any event.
  document.addEventListener('visibilitychange', () => {
    if (document.hidden) saveNow();
  });
  warnBeforeLeaving();
}

function flush(): void {
  for (const draft of drafts.value) draft.flush();
}

function saveNow(): void {
  flush();
  for (const draft of drafts.value)
    if (draft.phase.value.name === 'editing' && draft.isDirty.value) void draft.advance();
}

function warnBeforeLeaving(): void {
  let linkClickedAtMs = -Infinity;
  const noteLink = ({ target }: Event) => {
    if ((target as Partial<Element>).closest?.('a[href^="/account"]:not([target])')) linkClickedAtMs = Date.now();
  };
  addEventListener('click', noteLink, { capture: true });
  addEventListener('beforeunload', (event) => {
    // The user has signed out.
    if (isStorageFrozen()) return;
    flush();
    // A page cannot tell a reload from the closing of its tab. It knows only that the way to the sign-in stays in the tab.
    const keepsRecords = isOwnDevice.value || Date.now() - linkClickedAtMs < LINK_DELAY_MS_MAX;
    if (!drafts.value.some((draft) => isUnfinished(draft) && !(keepsRecords && isTextKept(draft)))) return;
    event.preventDefault();
    // This runs if the user stays.
    setTimeout(saveNow);
  });
}

/** Text comes back with the page. An upload does not, and a message would not leave until then. */
function isTextKept({ key, phase, uploads }: Draft): boolean {
  return ['editing', 'closing'].includes(phase.value.name) && readRecord(key) !== undefined && !uploads.isBusy;
}
