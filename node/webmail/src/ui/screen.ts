// The kind of screen, as signals. The widths must match those in the style sheets.
import { signal, type ReadonlySignal } from '@preact/signals';

function matches(query: string): ReadonlySignal<boolean> {
  // Unit tests have no screen.
  const list = typeof matchMedia === 'undefined' ? undefined : matchMedia(query);
  const isMatching = signal(list?.matches ?? false);
  list?.addEventListener('change', (event) => (isMatching.value = event.matches));
  return isMatching;
}

export const screen = {
  /** One pane is shown at a time. */
  isPhone: matches('(max-width: 48rem)'),
  /** The sidebar is a drawer. */
  isNarrow: matches('(max-width: 64rem)'),
  isTouch: matches('(pointer: coarse)'),
};
