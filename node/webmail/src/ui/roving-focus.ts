// Makes the links and buttons within an element one stop of the Tab key. The arrow keys go from one to the next.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { arrowStep } from './direction';
import { isVisible } from './regions';

const ITEMS = ':is(a[href], button, input[type=checkbox]):not(:disabled, .menu *, dialog *)';

/**
 * Returns the ref for the element. Tab arrives at the first match of `entries`, or else at the first item. In a column,
 * items with the same parent are one line, within which the left and right arrows move.
 */
export function useRovingFocus<T extends HTMLElement>(direction: 'line' | 'column', ...entries: string[]) {
  const ref = useRef<T>(null);
  useLayoutEffect(() => {
    const group = ref.current;
    if (!group) return;
    const items = () => [...group.querySelectorAll<HTMLElement>(ITEMS)];
    const setStop = (stop?: Element | null) => {
      for (const item of items()) item.tabIndex = item === stop ? 0 : -1;
    };
    const reset = () => setStop([...entries, ITEMS].map((selector) => group.querySelector(selector)).find(Boolean));
    const onKeyDown = (event: KeyboardEvent) => {
      const current = event.target as HTMLElement;
      if (!current.matches(ITEMS) || event.ctrlKey || event.altKey || event.metaKey) return;
      if (event.key === 'Tab') {
        // The browser then finds no other stop in the group.
        setStop(current);
        setTimeout(reset);
        return;
      }
      const shown = items().filter(isVisible);
      const next = (direction === 'line' ? inLine : inColumn)(shown, current, event.key);
      if (!next) return;
      event.preventDefault();
      next.focus();
    };
    const observer = new MutationObserver(reset);
    observer.observe(group, { subtree: true, childList: true, attributeFilter: ['disabled', 'aria-current'] });
    group.addEventListener('keydown', onKeyDown);
    reset();
    return () => observer.disconnect();
  }, []);
  return ref;
}

function inLine(items: HTMLElement[], current: HTMLElement, key: string, step = arrowStep(key)) {
  if (key === 'Home' || key === 'End') return items.at(key === 'Home' ? 0 : -1);
  return step === undefined ? undefined : items.at((items.indexOf(current) + step) % items.length);
}

function inColumn(items: HTMLElement[], current: HTMLElement, key: string) {
  const line = items.filter((item) => item.parentElement === current.parentElement);
  if (arrowStep(key)) return inLine(line, current, key);
  const firsts = items.filter((item, index) => item.parentElement !== items[index - 1]?.parentElement);
  return inLine(firsts, line[0] ?? current, key, { ArrowDown: 1, ArrowUp: -1 }[key]);
}
