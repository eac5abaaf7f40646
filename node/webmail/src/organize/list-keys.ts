// The arrow keys in a dialog with a list of choices.
import { isComposing } from '../ui/ime';

/** The listener for `keydown` of the element around the choices. */
export function moveFocusByArrows(event: KeyboardEvent): void {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step === undefined || isComposing(event)) return;
  const choices = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>('button, input')];
  event.preventDefault();
  choices.at((choices.indexOf(event.target as HTMLElement) + step) % choices.length)?.focus();
}
