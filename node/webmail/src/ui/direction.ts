// The direction of the page, for what CSS does not mirror: keys and distances.

/** 1, or -1 if the page runs from right to left. A distance on the x axis times this is positive towards the end of a line. */
export function inlineSign(): number {
  return document.dir === 'rtl' ? -1 : 1;
}

/** 1 for the arrow key that points to the end of a line, and -1 for the opposite one. */
export function arrowStep(key: string): number | undefined {
  return key === 'ArrowRight' ? inlineSign() : key === 'ArrowLeft' ? -inlineSign() : undefined;
}
