// What the editor shows of a card, and the checks of what the user has typed. No I/O.
import type { Address, Id } from '../jmap/types';
import { text } from '../text';
import { componentText, kindOf, partsOf, valuesOf, type Card, type Composed, type Kind } from './card';

export const POSTAL_PARTS = ['name', 'postcode', 'locality', 'region', 'country'] as const;
export type PostalPart = (typeof POSTAL_PARTS)[number];

/** `key` is its id in the card. */
export interface Entry {
  key: Id;
  kind: Kind;
  value: string;
}

export type PostalEntry = Omit<Entry, 'value'> & Record<PostalPart, string>;

export interface Draft {
  given: string;
  surname: string;
  /** Empty if it follows from the other two. */
  full: string;
  nickname: string;
  organization: string;
  title: string;
  note: string;
  day: string;
  month: string;
  year: string;
  emails: Entry[];
  phones: Entry[];
  addresses: PostalEntry[];
}

let lastKeyMs = 0;

/** The server lists entries by their keys. Each new key sorts last, so the first address stays the one that is written to. */
export function newKey(): Id {
  lastKeyMs = Math.max(Date.now(), lastKeyMs + 1);
  return `z${lastKeyMs.toString(36)}`;
}

export function newEntry(value = ''): Entry {
  return { key: newKey(), kind: '', value };
}

/** One field stands for the name of the street and the number of the house. */
export function kindsOf(part: string): string[] {
  return part === 'name' ? ['number', 'name'] : [part];
}

export function postalEntry(key: Id, kind: Kind, address: Composed): PostalEntry {
  const parts = Object.fromEntries(POSTAL_PARTS.map((part) => [part, componentText(address, kindsOf(part))]));
  if (!address.components) parts.name = address.full?.replace(/\s*\n/g, ', ') ?? '';
  return { key, kind, ...(parts as Record<PostalPart, string>) };
}

export function joinedName({ given, surname }: Pick<Draft, 'given' | 'surname'>): string {
  return `${given.trim()} ${surname.trim()}`.trim();
}

export function draftOf(card: Omit<Card, 'id'>): Draft {
  const name = card.name ?? {};
  const names = { given: componentText(name, ['given']), surname: componentText(name, ['surname']) };
  const birthday = partsOf(valuesOf(card.anniversaries).find(({ kind }) => kind === 'birth')?.date ?? {});
  return {
    ...names,
    full: name.full === joinedName(names) ? '' : (name.full ?? ''),
    nickname: valuesOf(card.nicknames)[0]?.name ?? '',
    organization: valuesOf(card.organizations)[0]?.name ?? '',
    title: valuesOf(card.titles)[0]?.name ?? '',
    note: valuesOf(card.notes)[0]?.note ?? '',
    day: String(birthday.day ?? ''),
    month: String(birthday.month ?? ''),
    year: String(birthday.year ?? ''),
    emails: Object.entries(card.emails ?? {}).map(([key, it]) => ({ key, kind: kindOf(it), value: it.address })),
    phones: Object.entries(card.phones ?? {}).map(([key, it]) => ({ key, kind: kindOf(it), value: it.number })),
    addresses: Object.entries(card.addresses ?? {}).map(([key, it]) => postalEntry(key, kindOf(it), it)),
  };
}

/** A new contact for the sender of a message. It guesses the parts of "Ann Lee" and of "Lee, Ann". */
export function draftFor({ name, email }: Address): Draft {
  const whole = name?.includes('@') ? '' : (name?.trim() ?? '');
  const [, before, after] = /^([^,]+),\s*([^,]+)$/.exec(whole) ?? [];
  const words = whole.split(/\s+/);
  const surname = before ?? (words.length > 1 ? words.pop() : '') ?? '';
  return { ...draftOf({}), given: after ?? words.join(' '), surname, emails: [newEntry(email)] };
}

/** Why the draft cannot be saved. What another client has written is not checked, unless the user has changed it. */
export function problemOf(before: Draft, after: Draft): string | undefined {
  const messages = text.contacts;
  const values = [...after.emails, ...after.phones].map(({ value }) => value);
  if (![joinedName(after), after.full, after.nickname, after.organization, ...values].some((value) => value.trim()))
    return messages.isEmpty;
  const bad = after.emails.find(
    ({ value }) => !/^\s*([^\s@<>,]+@[^\s@<>,]+)?\s*$/.test(value) && before.emails.every((old) => old.value !== value),
  );
  if (bad) return messages.badAddress(bad.value.trim());
  return isBirthdayChanged(before, after) && !isDate(after) ? messages.badBirthday : undefined;
}

export function isBirthdayChanged(before: Draft, after: Draft): boolean {
  return (['day', 'month', 'year'] as const).some((part) => before[part] !== after[part]);
}

function isDate({ day, month, year }: Draft): boolean {
  if (!/^\d{0,2}$/.test(day) || !/^([1-9]\d{3})?$/.test(year)) return false;
  if (day === '') return month === '' || year !== '';
  const date = new Date(Date.UTC(Number(year || 2000), Number(month) - 1, Number(day)));
  return month !== '' && date.getUTCDate() === Number(day);
}
