// Lets the Back button of the browser or the phone close an overlay, and leave the page behind it as it is.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { pageHistory } from '../router';

/** While the component is shown and `isOpen`, Back calls `close`. The overlay that opened last closes first. */
export function useBackToClose(close: () => void, isOpen = true): void {
  const latest = useRef(close);
  latest.current = close;
  useLayoutEffect(() => (isOpen ? pageHistory.addOverlay(() => latest.current()) : undefined), [isOpen]);
}
