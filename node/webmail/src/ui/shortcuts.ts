// Keyboard shortcuts. They rest while the user types, and while a dialog is open.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { preferences } from '../preferences';
import { text } from '../text';
import { keyOf } from './keys';

/** By the names that `keyOf` gives. */
export type Shortcuts = Record<string, (() => void) | undefined>;

/** Other keys act once however long they are held, so that none deletes one conversation after another. */
const REPEATING = /^([jknp]|Arrow.+|Page.+|(Shift\+)?Space)$/;
const FIELDS = 'input:not([type=checkbox]), textarea, select, [contenteditable], [data-no-shortcuts]';

const active: { current: { shortcuts: Shortcuts; isOn: () => boolean } }[] = [];

/** The shortcuts work for as long as the component is shown. `isOn` is asked when one of their keys is pressed. */
export function useShortcuts(shortcuts: Shortcuts, isOn = () => true): void {
  const latest = useRef({ shortcuts, isOn });
  latest.current = { shortcuts, isOn };
  useLayoutEffect(() => {
    active.push(latest);
    return () => {
      active.splice(active.indexOf(latest), 1);
    };
  }, []);
}

/** How the user's language writes a key such as `Ctrl+Enter`. */
export function keyName(key: string): string {
  const names: Partial<Record<string, string>> = text.common.keys;
  return key
    .replace(/^[A-Z]$/, 'Shift+$&')
    .replace(/\w{2,}|(?<=\+)[a-z]$/g, (part) => (part.length === 1 ? part.toUpperCase() : (names[part] ?? part)));
}

/** The listener for `keydown`, in the page and in the frames of messages. */
export function handleShortcut(event: KeyboardEvent): void {
  const [target, key] = [event.target as Partial<Element>, keyOf(event)];
  const isTyping = target.closest?.(FIELDS) && !key.endsWith('F6');
  const isPressing = key.endsWith('Space') && target.closest?.('button, summary, input');
  if (event.defaultPrevented || isTyping || isPressing || document.querySelector('dialog:modal')) return;
  if (key.length === 1 && !preferences.hasShortcuts.value) return;
  const action = active.findLast(({ current }) => current.shortcuts[key] && current.isOn())?.current.shortcuts[key];
  if (!action) return;
  event.preventDefault();
  if (!event.repeat || REPEATING.test(key)) action();
}
