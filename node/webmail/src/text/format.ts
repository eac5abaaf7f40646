// Formats dates, sizes and addresses, in the language in use and the browser's time zone.
import type { Address } from '../jmap/types';
import { locale } from './locale';

export function dateFormatter(options: Intl.DateTimeFormatOptions): (date: Date) => string {
  // Creating one takes milliseconds, which the first screen should not wait for.
  let format: Intl.DateTimeFormat | undefined;
  return (date) => (format ??= new Intl.DateTimeFormat(locale, options)).format(date);
}

export const timeOfDay = dateFormatter({ timeStyle: 'short' });
const day = dateFormatter({ day: 'numeric', month: 'short' });
const dayWithYear = dateFormatter({ dateStyle: 'medium' });
const full = dateFormatter({
  weekday: 'short',
  day: 'numeric',
  month: 'short',
  year: 'numeric',
  hour: 'numeric',
  minute: '2-digit',
});

/** Creates the formats of a row. Call it once the locale is set, while the code and the first rows are on their way. */
export function prepareDateFormats(): void {
  for (const format of [timeOfDay, day, dayWithYear, full]) format(new Date());
}

/** As short as it can be: the time for today, and no year for this year. Empty for what is no date. */
export function shortDate(value: string | Date): string {
  const [date, now] = [new Date(value), new Date()];
  if (Number.isNaN(date.getTime())) return '';
  if (date.toDateString() === now.toDateString()) return timeOfDay(date);
  return date.getFullYear() === now.getFullYear() ? day(date) : dayWithYear(date);
}

export function fullDate(value: string | Date): string {
  const date = new Date(value);
  return Number.isNaN(date.getTime()) ? '' : full(date);
}

export function byteSize(bytes: number): string {
  const units = ['byte', 'kilobyte', 'megabyte', 'gigabyte', 'terabyte'];
  const power = Math.min(Math.floor(Math.log10(Math.max(bytes, 1)) / 3), units.length - 1);
  const amount = bytes / 1000 ** power;
  const unit = { style: 'unit', unit: units[power], unitDisplay: power === 0 ? 'long' : 'short' } as const;
  return amount
    .toLocaleString(locale, { ...unit, maximumFractionDigits: amount < 10 ? 1 : 0 })
    .replaceAll(' ', '\u00a0');
}

/** Removes the characters that make text read in another order, such as `fdp.exe` as `exe.pdf`. */
export function withoutBidiControls(value: string): string {
  return value.replace(/[\u202a-\u202e\u2066-\u2069]/g, '');
}

/** A name that looks like an address is not shown, since it could pass for the real one. */
export function displayName({ name, email }: Address): string {
  const looksLikeAddress = email !== '' && /\S[@＠﹫]\S/.test(name ?? '');
  return withoutBidiControls((!looksLikeAddress && name?.trim()) || email);
}
