// Writes dates for the server and for form fields, and knows the week of a region. No I/O.

/** RFC 8620 1.4. */
export function utcDate(date: Date): string {
  return date.toISOString().replace(/\.\d+Z$/, 'Z');
}

/** The value of a `datetime-local` field. */
export function localInputValue(date: Date): string {
  return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
}

/** The first day of the week and the days of the weekend in a locale's region, as `getDay` counts them. */
export function weekOf(locale: string): { firstDay: number; weekend: number[] } {
  type Week = { firstDay: number; weekend: number[] };
  // Browsers have the method, the property, or neither.
  const tag: Intl.Locale & { getWeekInfo?: () => Week; weekInfo?: Week } = new Intl.Locale(locale);
  const { firstDay, weekend } = tag.getWeekInfo?.() ?? tag.weekInfo ?? { firstDay: 1, weekend: [6, 7] };
  return { firstDay: firstDay % 7, weekend: weekend.map((day) => day % 7) };
}
