// Counts in English.

/** `count(1200, 'message')` is "1,200 messages". */
export function count(number: number, singular: string, plural = `${singular}s`): string {
  return `${number.toLocaleString('en')} ${number === 1 ? singular : plural}`;
}
