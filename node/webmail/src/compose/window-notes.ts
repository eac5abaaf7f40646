// What the window of one draft and the page that has opened it tell each other.
//
// A note is an event in the other window, so its sender knows at once whether it was taken.
import { accountId } from '../jmap/session';
import type { Id } from '../jmap/types';
import type { Content } from './content';
import type { DraftRecord } from './local-drafts';
import { isOwnWindow } from './placement';
import type { SendOrder, Submission } from './submission';

export type Note =
  /** The window waits for the draft with this key. */
  | { kind: 'ready'; key: string }
  /** The answer to that. */
  | { kind: 'record'; record: DraftRecord }
  | { kind: 'kept' }
  | { kind: 'discarded'; content: Content; savedId?: Id }
  | { kind: 'submitted'; content: Content; order: SendOrder; submission?: Submission }
  /** The window has nothing more to do. */
  | { kind: 'ended' };

const eventName = () => `draft note ${accountId()}`;

/** Returns whether the other window has taken the note. */
export function tell(other: Window | null, note: Note): boolean {
  // The objects of a window that closes must not live on in the other.
  const event = new CustomEvent(eventName(), { detail: JSON.stringify(note), cancelable: true });
  try {
    return other !== null && !other.closed && !other.dispatchEvent(event);
  } catch {
    // It shows another site now.
    return false;
  }
}

export function tellOpener(note: Note): boolean {
  return isOwnWindow.peek() && tell(window.opener as Window | null, note);
}

/** `take` returns whether the note is for it. Returns the function that ends this. */
export function onNote(take: (note: Note) => boolean): () => void {
  const [name, listening] = [eventName(), new AbortController()];
  const listener = (event: Event) => {
    if (take(JSON.parse((event as CustomEvent<string>).detail) as Note)) event.preventDefault();
  };
  addEventListener(name, listener, { signal: listening.signal });
  return () => listening.abort();
}
