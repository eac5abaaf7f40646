// What a finger does to the rows of a list: a swipe along the line, and a long press.
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { inlineSign } from '../ui/direction';

/** A finger that moves less is resting. */
const SLOP_PX = 10;
const LONG_PRESS_MS = 450;
/** A shorter swipe does nothing. */
export const SWIPE_MIN_PX = 96;

export interface Swipe<T> {
  row: T;
  /** Positive towards the end of the line. */
  distance: number;
}

interface Gestures<T> {
  rowAt: (target: Element) => T | undefined;
  canSwipe: (swipe: Swipe<T>) => boolean;
  onSwipe: (swipe: Swipe<T>) => void;
  onLongPress: (row: T) => void;
}

interface Press<T> {
  row: T;
  x: number;
  y: number;
  phase: 'resting' | 'swiping' | 'ended';
  timer: ReturnType<typeof setTimeout>;
}

/** Returns the swipe that is under way, and the listeners for the list. The browser keeps scrolling to itself. */
export function useRowGestures<T>(gestures: Gestures<T>) {
  const [swipe, setSwipe] = useState<Swipe<T>>();
  const [press, latest] = [useRef<Press<T>>(undefined), useRef(gestures)];
  latest.current = gestures;
  useLayoutEffect(() => () => clearTimeout(press.current?.timer), []);

  const swipeOf = ({ row, x }: Press<T>, { clientX }: PointerEvent) => {
    const wanted = { row, distance: (clientX - x) * inlineSign() };
    return gestures.canSwipe(wanted) ? wanted : undefined;
  };
  const cancel = () => {
    clearTimeout(press.current?.timer);
    if (press.current) press.current.phase = 'ended';
    setSwipe(undefined);
  };
  const listeners = {
    onPointerDown: (event: PointerEvent) => {
      // A second finger ends the gesture of the first.
      if (press.current) cancel();
      const row =
        event.pointerType === 'touch' && event.isPrimary ? gestures.rowAt(event.target as Element) : undefined;
      press.current = undefined;
      if (row === undefined) return;
      const timer = setTimeout(() => {
        cancel();
        latest.current.onLongPress(row);
      }, LONG_PRESS_MS);
      press.current = { row, x: event.clientX, y: event.clientY, phase: 'resting', timer };
    },
    onPointerMove: (event: PointerEvent) => {
      const current = press.current;
      if (!current) return;
      const [along, across] = [Math.abs(event.clientX - current.x), Math.abs(event.clientY - current.y)];
      if (current.phase === 'resting' && Math.max(along, across) > SLOP_PX) {
        clearTimeout(current.timer);
        current.phase = along > across ? 'swiping' : 'ended';
      }
      if (current.phase === 'swiping') setSwipe(swipeOf(current, event));
    },
    onPointerUp: (event: PointerEvent) => {
      const current = press.current;
      if (!current) return;
      const done = current.phase === 'swiping' ? swipeOf(current, event) : undefined;
      const isTap = current.phase === 'resting';
      cancel();
      if (isTap) press.current = undefined;
      if (done && Math.abs(done.distance) >= SWIPE_MIN_PX) gestures.onSwipe(done);
    },
    onPointerCancel: cancel,
    // Chromium would take a quick swipe for a fling, and the next tap, as on Undo, for stopping it.
    onTouchMove: (event: TouchEvent) => {
      if (press.current?.phase === 'swiping' && event.cancelable) event.preventDefault();
    },
    // A gesture is no click, and opens no menu of the browser.
    onClickCapture: (event: MouseEvent) => {
      if (press.current) event.stopPropagation();
      press.current = undefined;
    },
    onContextMenu: (event: MouseEvent) => {
      if (press.current) event.preventDefault();
    },
  };
  return { swipe, listeners };
}
