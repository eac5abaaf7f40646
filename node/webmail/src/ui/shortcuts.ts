// Keyboard shortcuts. They rest while the user types, and while a dialog is open.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { preferences } from '../preferences';
import { text } from '../text';

/** By `KeyboardEvent.key`, with the prefix `Ctrl+` for Control or Command. */
export type Shortcuts = Record<string, (() => void) | undefined>;

const active: { current: Shortcuts }[] = [];

/** The shortcuts work for as long as the component is shown. */
export function useShortcuts(shortcuts: Shortcuts): void {
  const latest = useRef(shortcuts);
  latest.current = shortcuts;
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
  return key.replace(/\w{2,}|(?<=\+)[a-z]$/g, (part) =>
    part.length === 1 ? part.toUpperCase() : (names[part] ?? part),
  );
}

/** The listener for `keydown`, in the page and in the frames of messages. */
export function handleShortcut(event: KeyboardEvent): void {
  const target = event.target as Partial<Element>;
  const isTyping = target.closest?.(
    'input:not([type=checkbox]), textarea, select, [contenteditable], [data-no-shortcuts]',
  );
  if (event.defaultPrevented || isTyping || document.querySelector('dialog:modal')) return;
  // AltGr, which some layouts need for # or /, arrives as Control with Alt.
  const hasControl = (event.ctrlKey && !event.altKey) || event.metaKey;
  if (event.key.length === 1 && !hasControl && !preferences.hasShortcuts.value) return;
  if (event.altKey && !event.ctrlKey && /^([a-z]|..+)$/i.test(event.key)) return;
  const key = hasControl ? `Ctrl+${event.key}` : event.key;
  const action = active.findLast(({ current }) => current[key])?.current[key];
  if (!action) return;
  event.preventDefault();
  // A key that is held a moment too long must not delete one conversation after another.
  if (!event.repeat || key === 'j' || key === 'k') action();
}
