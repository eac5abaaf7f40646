// Goes to the next or the previous file with one finger.
import { useRef } from 'preact/hooks';
import { inlineSign } from '../ui/direction';

const SWIPE_PX_MIN = 60;

export function scrollsSideways(element: Element | null): boolean {
  return element !== null && element.scrollWidth > element.clientWidth;
}

/** Returns the listeners for the scrolling element. `go` gets 1 or -1. */
export function useSwipe(go: (step: number) => void) {
  const start = useRef<{ x: number; y: number }>(undefined);
  return {
    onTouchStart: ({ touches, currentTarget }: TouchEvent) => {
      // In an enlarged file, the finger moves the content.
      const isEnlarged = scrollsSideways(currentTarget as Element) || (visualViewport?.scale ?? 1) > 1.01;
      const touch = touches.length === 1 && !isEnlarged ? touches[0] : undefined;
      start.current = touch && { x: touch.clientX, y: touch.clientY };
    },
    onTouchEnd: ({ changedTouches }: TouchEvent) => {
      const [from, to] = [start.current, changedTouches[0]];
      if (!from || !to || getSelection()?.type === 'Range') return;
      const [x, y] = [to.clientX - from.x, to.clientY - from.y];
      if (Math.abs(x) >= Math.max(SWIPE_PX_MIN, 2 * Math.abs(y))) go(-Math.sign(x) * inlineSign());
    },
  };
}
