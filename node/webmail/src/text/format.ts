// Formats dates, sizes and addresses, in the browser's locale and time zone.
import type { Address } from '../jmap/types';

const formatter = (options: Intl.DateTimeFormatOptions) => {
  // Creating one takes milliseconds, which the first screen should not wait for.
  let format: Intl.DateTimeFormat | undefined;
  return (date: Date) => (format ??= new Intl.DateTimeFormat(undefined, options)).format(date);
};
const time = formatter({ timeStyle: 'short' });
const day = formatter({ day: 'numeric', month: 'short' });
const dayWithYear = formatter({ dateStyle: 'medium' });
const full = formatter({
  weekday: 'short',
  day: 'numeric',
  month: 'short',
  year: 'numeric',
  hour: 'numeric',
  minute: '2-digit',
});

/** As short as it can be: the time for today, and no year for this year. Empty for what is no date. */
export function shortDate(value: string | Date): string {
  const [date, now] = [new Date(value), new Date()];
  if (Number.isNaN(date.getTime())) return '';
  if (date.toDateString() === now.toDateString()) return time(date);
  return date.getFullYear() === now.getFullYear() ? day(date) : dayWithYear(date);
}

export function fullDate(value: string | Date): string {
  const date = new Date(value);
  return Number.isNaN(date.getTime()) ? '' : full(date);
}

export function byteSize(bytes: number): string {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  const power = Math.min(Math.floor(Math.log10(Math.max(bytes, 1)) / 3), units.length - 1);
  const amount = bytes / 1000 ** power;
  return `${amount.toLocaleString(undefined, { maximumFractionDigits: amount < 10 ? 1 : 0 })}\u00a0${units[power] ?? ''}`;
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
