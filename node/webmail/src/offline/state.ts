// Whether this tab reads from the server or from the device's copy of recent mail. `fallback.ts` changes that.
import { computed, effect, signal } from '@preact/signals';

/** While the tab reads from the copy, when that was made, by `Date.now()`. */
export const copiedAtMs = signal<number | undefined>(undefined);
export const isReadingCopy = computed(() => copiedAtMs.value !== undefined);

/** Resolves once `isMet`, which reads signals, holds. If `task` settles before, it does the same. */
export function until(isMet: () => boolean, task?: Promise<unknown>): Promise<unknown> {
  let stop: () => void;
  const met = new Promise<void>((resolve) => {
    stop = effect(() => {
      if (isMet()) resolve();
    });
  });
  return Promise.race(task ? [task, met] : [met]).finally(() => stop());
}
