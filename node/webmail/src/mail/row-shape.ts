// Decides how many lines a row of the list has, and how high it is. No I/O.

export interface RowShape {
  lines: 1 | 2 | 3;
  heightRem: number;
}

/** From these widths on, the sender, the subject and the date fit on one line. */
const ONE_LINE_FROM_REM = { compact: 35, normal: 44 };
/** A finger needs this much. */
const TOUCH_HEIGHT_MIN_REM = 2.75;

export function rowShape(density: 'compact' | 'normal', widthRem: number, isTouch: boolean): RowShape {
  const isCompact = density === 'compact';
  if (widthRem >= ONE_LINE_FROM_REM[density])
    return { lines: 1, heightRem: isTouch ? TOUCH_HEIGHT_MIN_REM : isCompact ? 1.875 : 2.5 };
  return isCompact ? { lines: 2, heightRem: isTouch ? 3.5 : 3 } : { lines: 3, heightRem: isTouch ? 4.875 : 4.5 };
}
