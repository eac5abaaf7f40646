// Decides how many commands of a toolbar get a button, and how many of those a label. No I/O.

export interface Fit {
  /** The first commands are buttons. The others are in a menu. */
  buttons: number;
  labels: number;
}

/** `labelWidths` is what the label of each command adds to its button. The menu's button is as wide as the others. */
export function fitToolbar(available: number, buttonWidth: number, labelWidths: number[], hasMenu: boolean): Fit {
  const slots = Math.floor(available / buttonWidth);
  const needsMenu = hasMenu || labelWidths.length > slots;
  const buttons = Math.max(Math.min(labelWidths.length, slots - Number(needsMenu)), 0);
  let free = available - (buttons + Number(needsMenu)) * buttonWidth;
  const tooWide = labelWidths.slice(0, buttons).findIndex((width) => (free -= width) < 0);
  return { buttons, labels: tooWide < 0 ? buttons : tooWide };
}
