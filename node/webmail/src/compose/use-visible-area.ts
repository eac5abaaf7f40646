// Keeps a composer that fills a phone's screen above the keyboard.
import type { RefObject } from 'preact';
import { useLayoutEffect } from 'preact/hooks';

/** Sets `--visible-top` and `--visible-height`. Safari ignores `interactive-widget`, and lays its keyboard over the page. */
export function useVisibleArea(panel: RefObject<HTMLElement | null>, isOn: boolean): void {
  useLayoutEffect(() => {
    const [area, style] = [window.visualViewport, panel.current?.style];
    if (!isOn || !area || !style) return;
    const follow = () => {
      // Zooming also makes the area smaller, and must not change the layout.
      const isZoomed = area.scale > 1.01;
      style.setProperty('--visible-top', isZoomed ? null : `${area.offsetTop}px`);
      style.setProperty('--visible-height', isZoomed ? null : `${area.height}px`);
    };
    const listening = new AbortController();
    for (const type of ['resize', 'scroll']) area.addEventListener(type, follow, { signal: listening.signal });
    follow();
    return () => listening.abort();
  }, [isOn]);
}
