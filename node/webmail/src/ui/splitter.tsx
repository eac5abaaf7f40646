// The handle at the end of a pane that changes its size, by dragging or with the arrow keys. The browser keeps the sizes.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { storedSignal } from '../storage';
import { text } from '../text';
import { arrowStep, inlineSign } from './direction';

const STEP_PX = 16;

function size(variable: string, initial: number, min: number, max: number) {
  return { variable, initial, min, max, stored: storedSignal(`preference ${variable.slice(2)}`, initial) };
}

/** In pixels. The style sheets reduce them where the window is too small. */
const SIZES = {
  sidebar: size('--sidebar-width', 232, 176, 416),
  listWidth: size('--list-width', 416, 288, 1600),
  listHeight: size('--list-height', 320, 144, 1200),
};

/** It must be a child of the pane. Enter and a double click restore the initial size. */
export function Splitter({ of }: { of: keyof typeof SIZES }) {
  const [{ variable, initial, min, max, stored }, isHeight] = [SIZES[of], of === 'listHeight'];
  const clamp = (pixels: number) => Math.min(Math.max(Math.round(pixels) || initial, min), max);
  const apply = (pixels: number) => document.documentElement.style.setProperty(variable, `${pixels}px`);
  const [ref, grip, value] = [useRef<HTMLDivElement>(null), useRef(0), clamp(stored.value)];
  useLayoutEffect(() => apply(value), [variable, value]);

  const measure = () => ref.current?.parentElement?.[isHeight ? 'offsetHeight' : 'offsetWidth'] ?? value;
  const resize = (pixels: number) => {
    apply(clamp(pixels));
    stored.value = measure();
  };
  const position = ({ clientX, clientY }: PointerEvent) => (isHeight ? clientY : clientX * inlineSign());
  const onKeyDown = (event: KeyboardEvent) => {
    const step = isHeight ? { ArrowDown: 1, ArrowUp: -1 }[event.key] : arrowStep(event.key);
    const pixels = step ? measure() + step * STEP_PX : { Home: min, End: max, Enter: initial }[event.key];
    if (pixels === undefined || event.altKey) return;
    event.preventDefault();
    resize(pixels);
  };
  return (
    <div
      ref={ref}
      class="splitter"
      role="separator"
      tabIndex={0}
      aria-label={text.layout.sizes[of]}
      aria-orientation={isHeight ? 'horizontal' : 'vertical'}
      aria-valuemin={min}
      aria-valuemax={max}
      aria-valuenow={value}
      onKeyDown={onKeyDown}
      onDblClick={() => resize(initial)}
      onPointerDown={(event) => {
        if (event.button !== 0) return;
        // The focus stays where it is, and no text is selected.
        event.preventDefault();
        ref.current?.setPointerCapture(event.pointerId);
        grip.current = measure() - position(event);
      }}
      onPointerMove={(event) => {
        if (ref.current?.hasPointerCapture(event.pointerId)) resize(Math.max(grip.current + position(event), min));
      }}
    />
  );
}
