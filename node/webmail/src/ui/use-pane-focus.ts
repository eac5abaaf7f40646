// On a phone one pane hides the other, and the focus must not stay in the hidden one.
import { useLayoutEffect, useRef } from 'preact/hooks';

/** Returns the ref for `.panes`. Both panes need `tabIndex={-1}`. */
export function usePaneFocus(hasDetail: boolean) {
  const panes = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const shown = [...(panes.current?.querySelectorAll<HTMLElement>(':scope > .pane') ?? [])].filter(
      (pane) => getComputedStyle(pane).visibility === 'visible',
    );
    if (shown.length === 1) shown[0]?.focus({ preventScroll: true });
  }, [hasDetail]);
  return panes;
}
