// Follows a pointer that drags in a grid. A finger has to rest first, since it would otherwise scroll.
//
// Invariant: the element that is dragged stays where it is, and a ghost shows the new time. So it keeps the focus and the touch.
import { signal } from '@preact/signals';
import { DAY_MS, type Span, type Wall } from './clock';
import { isSameSpan, STEP_MS } from './moves';

export interface Ghost extends Span {
  /** The key of the entry that moves. A new event has none. */
  key?: string;
  state: 'pointer' | 'keys' | 'saving';
}

export const ghost = signal<Ghost | undefined>(undefined);

/** Less than this is a click. */
const SLACK_PX = 5;
const TOUCH_HOLD_MS = 350;
const SCROLL_EDGE_PX = 32;

let isDragging = false;

/** The listener for `touchmove` on a grid. A browser decides when the touch begins whether a page may stop it from scrolling. */
export function holdScrolling(event: Event): void {
  if (isDragging) event.preventDefault();
}

/** The time at a point, in the nearest day. Among whole days it is midnight. */
export function timeAt(area: HTMLElement, { clientX: x, clientY: y }: MouseEvent): Wall {
  const cells = Array.from(area.querySelectorAll<HTMLElement>('[data-day]'), (cell) => {
    const { left, right, top, bottom } = cell.getBoundingClientRect();
    const distance = Math.max(left - x, x - right, 0) + Math.max(top - y, y - bottom, 0);
    return { day: Number(cell.dataset.day), distance, share: (y - top) / (bottom - top) };
  });
  const { day, share } = cells.reduce((nearest, cell) => (cell.distance < nearest.distance ? cell : nearest));
  return hasHours(area) ? day + Math.min(Math.max(share * DAY_MS, 0), DAY_MS - 1) : day;
}

/** The days that one drag can reach. */
export function areaOf({ target }: Event): HTMLElement | null {
  return (target as Element).closest<HTMLElement>('[data-area]');
}

export function hasHours(area: HTMLElement | null): boolean {
  return area?.dataset.area === 'hours';
}

/** `onDrop` gets the last result of `spanAt`, unless it was a click or the user has cancelled. It has to end the ghost. */
export function startDrag(
  down: PointerEvent,
  key: string | undefined,
  spanAt: (from: Wall, to: Wall, stepMs: number) => Span,
  onDrop: (span: Span) => void,
): void {
  const area = areaOf(down);
  if (!area || down.button !== 0 || !down.isPrimary || ghost.peek()?.state === 'saving') return;
  const [from, isTouch, listening] = [timeAt(area, down), down.pointerType === 'touch', new AbortController()];
  let span: Span | undefined;
  let isCancelled = false;

  const follow = (event: PointerEvent) => {
    const next = spanAt(from, timeAt(area, event), hasHours(area) ? STEP_MS : DAY_MS);
    if (!span || !isSameSpan(span, next)) ghost.value = { ...next, key, state: 'pointer' };
    [span, isDragging] = [next, true];
  };
  const timer = isTouch ? setTimeout(() => follow(down), TOUCH_HOLD_MS) : undefined;
  const end = () => {
    clearTimeout(timer);
    listening.abort();
    isDragging = false;
  };
  const cancel = () => {
    if (span) ghost.value = undefined;
    isCancelled = true;
  };
  const onMove = (event: PointerEvent) => {
    if (isCancelled || event.pointerId !== down.pointerId) return;
    if (!span && Math.hypot(event.clientX - down.clientX, event.clientY - down.clientY) < SLACK_PX) return;
    if (!span && isTouch) end();
    else {
      if (hasHours(area)) scrollNear(area, event.clientY);
      follow(event);
    }
  };
  const onUp = (event: PointerEvent) => {
    if (event.pointerId !== down.pointerId) return;
    end();
    if (!span) return;
    ignoreClick();
    if (!isCancelled) onDrop(span);
  };
  const onCancel = () => {
    cancel();
    end();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === 'Escape') cancel();
  };
  const onMenu = (event: Event) => {
    // A phone opens its menu for a finger that rests.
    if (isTouch) event.preventDefault();
    else onCancel();
  };
  const options = { signal: listening.signal };
  addEventListener('pointermove', onMove, options);
  addEventListener('pointerup', onUp, options);
  addEventListener('pointercancel', onCancel, options);
  addEventListener('keydown', onKeyDown, options);
  addEventListener('contextmenu', onMenu, options);
}

/** The end of a drag also causes a click. */
function ignoreClick(): void {
  const stop = (event: Event) => event.stopPropagation();
  addEventListener('click', stop, true);
  setTimeout(() => removeEventListener('click', stop, true));
}

function scrollNear(area: HTMLElement, y: number): void {
  const scroller = area.closest('.scroller');
  if (!scroller) return;
  const { top, bottom } = scroller.getBoundingClientRect();
  // The names of the days cover the top.
  const covered = area.previousElementSibling?.getBoundingClientRect().bottom ?? top;
  const beyond = Math.max(y - bottom + SCROLL_EDGE_PX, 0) - Math.max(covered + SCROLL_EDGE_PX - y, 0);
  scroller.scrollBy({ top: beyond / 2 });
}
