// Writes dates for the server and for form fields. No I/O.

/** RFC 8620 1.4. */
export function utcDate(date: Date): string {
  return date.toISOString().replace(/\.\d+Z$/, 'Z');
}

/** The value of a `datetime-local` field. */
export function localInputValue(date: Date): string {
  return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
}
