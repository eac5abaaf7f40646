// Names the key of an event, so that shortcuts work with every keyboard layout. No I/O.

export type KeyEvent = Pick<KeyboardEvent, 'key' | 'code' | 'shiftKey' | 'ctrlKey' | 'altKey' | 'metaKey'>;

/** What the US layout has on the keys of shortcuts that are no letters: without Shift, and with it. */
const US_SIGNS: Partial<Record<string, string>> = { Digit1: '1!', Digit3: '3#', Period: '.>', Slash: '/?' };

/** A character of another script, or a key that an input method has taken. `§` and `é` are neither. */
const NOT_LATIN = /[^\p{sc=Latin}\p{sc=Common}]|^(?:[№؟ـ、。・\uff01-\uff5e]|Process)$/u;

/** Such as `j`, `#`, `Ctrl+a` or `Shift+Space`. `Ctrl+` stands for Control or Command. */
export function keyOf(event: KeyEvent): string {
  const { shiftKey, ctrlKey, altKey, metaKey } = event;
  // Autofill sends events without a key.
  let key = (event as Partial<KeyEvent>).key ?? '';
  if (key === ' ' || key === '\u3000') key = 'Space';
  else if (!altKey && NOT_LATIN.test(key))
    key = /^Key([A-Z])$/.exec(event.code)?.[1] ?? US_SIGNS[event.code]?.[Number(shiftKey)] ?? key;
  // Caps Lock does not count.
  if (/^[a-z]$/i.test(key)) key = shiftKey ? key.toUpperCase() : key.toLowerCase();
  else if (shiftKey && key.length > 1) key = `Shift+${key}`;
  // AltGr, which some layouts need for # or /, arrives as Control with Alt. On a Mac, Alt alone has that job.
  if (altKey && !ctrlKey && /^([a-z]|..+)$/i.test(key)) key = `Alt+${key}`;
  return (ctrlKey && !altKey) || metaKey ? `Ctrl+${key}` : key;
}
