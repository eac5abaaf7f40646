// The large parts of the page: moves the focus between them, and scrolls them by keyboard.
import { useShortcuts } from './shortcuts';

const REGIONS = '.sidebar, .pane, main:not(:has(.pane)), .composer, .toast';
const CONTROLS = ':is(a[href], button, input, select, textarea, iframe):not([tabindex="-1"], :disabled)';
/** Where the focus arrives in a region: the first of these that it has. */
const ENTRIES = [':scope > [role=listbox], .settings-tabs [aria-current]', ':scope.composer [contenteditable=true]'];

const LINE_PX = 48;
/** The last lines of a page stay in view. */
const PAGE_SHARE = 0.875;
/** For each key, how far it scrolls. */
const DISTANCES: Record<string, (scroller: Element) => number> = {
  ArrowDown: () => LINE_PX,
  ArrowUp: () => -LINE_PX,
  PageDown: ({ clientHeight }) => PAGE_SHARE * clientHeight,
  PageUp: ({ clientHeight }) => -PAGE_SHARE * clientHeight,
  Space: ({ clientHeight }) => PAGE_SHARE * clientHeight,
  'Shift+Space': ({ clientHeight }) => -PAGE_SHARE * clientHeight,
  End: ({ scrollHeight }) => scrollHeight,
  Home: ({ scrollHeight }) => -scrollHeight,
};

export function isVisible(element: Element): boolean {
  return element.getClientRects().length > 0 && getComputedStyle(element).visibility === 'visible';
}

/** Whether no control has the focus, as after the one that had it has been removed. */
export function isFocusLost(): boolean {
  return document.activeElement === document.body;
}

/** Those that show nothing to use are left out. */
export function visibleRegions(): HTMLElement[] {
  return [...document.querySelectorAll<HTMLElement>(REGIONS)].filter(
    (region) => isVisible(region) && !region.closest('[inert]') && region.querySelector(CONTROLS),
  );
}

export function focusRegion(region: HTMLElement | null | undefined): void {
  if (!region) return;
  const find = (selector: string) => [...region.querySelectorAll<HTMLElement>(selector)].find(isVisible);
  const entry = ENTRIES.map(find).find(Boolean) ?? (region.matches('.pane, main') ? region : find(CONTROLS));
  entry?.focus({ preventScroll: region.matches('.pane') });
}

/** Does to the content of `pane` what `key` does to a page. */
export function scrollPane(pane: Element | null | undefined, key: string): void {
  const scroller = pane?.querySelector('.scroller');
  scroller?.scrollBy({ top: DISTANCES[key]?.(scroller) });
}

function stepRegion(step: 1 | -1): void {
  const regions = visibleRegions();
  const index = regions.findLastIndex((region) => region.contains(document.activeElement));
  focusRegion(regions.at((index < 0 ? Math.min(step, 0) : index + step) % regions.length));
}

/** The browser scrolls only what surrounds the focus, and from within a frame not reliably. */
function paneToScroll(): Element | undefined {
  const focused = document.activeElement;
  if (isFocusLost()) return visibleRegions().findLast((region) => region.matches('.pane, main'));
  if (focused?.closest('.scroller') && !focused.matches('.scroller iframe')) return undefined;
  return focused?.closest('.pane, main') ?? undefined;
}

/** For the page as a whole. */
export function useRegionKeys(): void {
  useShortcuts({ F6: () => stepRegion(1), 'Shift+F6': () => stepRegion(-1) });
  useShortcuts(
    Object.fromEntries(Object.keys(DISTANCES).map((key) => [key, () => scrollPane(paneToScroll(), key)])),
    () => Boolean(paneToScroll()?.querySelector('.scroller')),
  );
}
