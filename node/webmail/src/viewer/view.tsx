// What the views of all kinds of files share.
import { FileX } from 'lucide-preact';
import type { RefObject } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Part } from '../message/message';
import { text } from '../text';
import { inlineSign } from '../ui/direction';
import { EmptyState } from '../ui/states';

/** `part` does not change: give the view a new key. */
export interface ViewProps {
  part: Part;
  zoom: number;
}

export function CannotShow({ reason }: { reason: string }) {
  return (
    <EmptyState icon={FileX} title={text.message.viewer.cannotShow}>
      <p role="alert">{reason}</p>
    </EmptyState>
  );
}

export function scrollerOf(element: Element | null): HTMLElement | undefined {
  return element?.closest<HTMLElement>('.viewer-content') ?? undefined;
}

/** The size of the window around `ref`. It includes the scrollbars, so it does not depend on the content. */
export function useWindowSize(ref: RefObject<Element | null>): { width: number; height: number } | undefined {
  const [size, setSize] = useState<{ width: number; height: number }>();
  useLayoutEffect(() => {
    const scroller = scrollerOf(ref.current);
    if (!scroller) return;
    const observer = new ResizeObserver(() => setSize({ width: scroller.offsetWidth, height: scroller.offsetHeight }));
    observer.observe(scroller, { box: 'border-box' });
    return () => observer.disconnect();
  }, []);
  return size;
}

/** Keeps the same place of the content in view when `scale` changes. */
export function useKeptPlace(ref: RefObject<Element | null>, scale: number): void {
  const last = useRef(scale);
  const scroller = last.current === scale ? undefined : scrollerOf(ref.current);
  // This is measured before the content changes. A file that is at its top stays there.
  const before = scroller && {
    x: (scroller.scrollLeft + (scroller.clientWidth / 2) * inlineSign()) / scroller.scrollWidth,
    y: scroller.scrollTop && (scroller.scrollTop + scroller.clientHeight / 2) / scroller.scrollHeight,
  };
  useLayoutEffect(() => {
    last.current = scale;
    if (!scroller || !before) return;
    scroller.scrollTo(
      before.x * scroller.scrollWidth - (scroller.clientWidth / 2) * inlineSign(),
      before.y * scroller.scrollHeight - scroller.clientHeight / 2,
    );
  }, [scale]);
}
