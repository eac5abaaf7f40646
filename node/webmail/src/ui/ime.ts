// Tells the keys that belong to an input method, as for Japanese, from those that are commands.

const INPUT_METHOD_CODE = 229;

/** Safari ends the composition before it reports the Enter or Escape that has ended it. Only the old code shows that. */
export function isComposing(event: { isComposing: boolean; keyCode: number }): boolean {
  return event.isComposing || event.keyCode === INPUT_METHOD_CODE;
}
