// The parts of a JSContact Card (RFC 9553) that webmail knows, and how they read as text. No I/O.
import type { Address, Id, IdSet } from '../jmap/types';
import { withoutBidiControls } from '../text/format';
import { locale as pageLocale } from '../text/locale';

export interface Component {
  kind: string;
  value: string;
}

/** What email addresses, phone numbers and postal addresses have in common. */
export interface Labelled {
  contexts?: IdSet;
  features?: IdSet;
  label?: string;
  /** 1 is the most preferred. */
  pref?: number;
}

export interface Composed {
  components?: Component[];
  full?: string;
  isOrdered?: boolean;
  defaultSeparator?: string;
}

export interface CardDate {
  year?: number;
  month?: number;
  day?: number;
  utc?: string;
}

export interface Card {
  id: Id;
  uid?: string;
  kind?: string;
  addressBookIds?: IdSet;
  name?: Composed;
  nicknames?: Record<Id, { name: string }>;
  organizations?: Record<Id, { name?: string; units?: { name: string }[] }>;
  titles?: Record<Id, { name: string }>;
  emails?: Record<Id, Labelled & { address: string }>;
  phones?: Record<Id, Labelled & { number: string }>;
  addresses?: Record<Id, Labelled & Composed>;
  anniversaries?: Record<Id, { kind: string; date: CardDate }>;
  notes?: Record<Id, { note: string }>;
  links?: Record<Id, { uri: string }>;
  media?: Record<Id, { kind: string; blobId?: Id; mediaType?: string }>;
  keywords?: IdSet;
  members?: IdSet;
  'holdfast.invalid:origins'?: { source: string; file: string; importedAt: string }[];
}

export type Kind = '' | 'work' | 'private' | 'mobile';

/** The properties that a row of the list, or a suggestion, needs. */
export const SUMMARY = ['uid', 'kind', 'name', 'nicknames', 'organizations', 'emails', 'phones', 'keywords'];

const NAME_ORDER = ['title', 'given', 'given2', 'surname', 'surname2', 'generation', 'credential'];
const ADDRESS_LINES = [
  ['room', 'apartment', 'floor', 'building'],
  ['postOfficeBox'],
  ['number', 'name', 'block', 'direction', 'landmark'],
  ['subdistrict', 'district'],
  ['postcode', 'locality'],
  ['region'],
  ['country'],
];

export function valuesOf<T>(map: Record<Id, T> | undefined): T[] {
  return Object.values(map ?? {});
}

export function byPreference<T extends Labelled>(map: Record<Id, T> | undefined): T[] {
  return valuesOf(map).sort((a, b) => (a.pref ?? 101) - (b.pref ?? 101));
}

/** The values of the components of these kinds, in the order of `kinds`. */
export function componentText({ components = [] }: Composed, kinds: string[]): string {
  return kinds.flatMap((kind) => components.filter((part) => part.kind === kind).map(({ value }) => value)).join(' ');
}

function orderedText({ components = [], defaultSeparator = ' ' }: Composed): string {
  const isValue = (index: number) => (components[index]?.kind ?? 'separator') !== 'separator';
  return components
    .map(({ value }, index) => (isValue(index - 1) && isValue(index) ? defaultSeparator : '') + value)
    .join('');
}

/** Empty if the card names neither a person nor an organisation. */
export function nameOf({ name = {}, organizations, nicknames }: Card): string {
  const own = name.full?.trim() || (name.isOrdered ? orderedText(name) : componentText(name, NAME_ORDER));
  return withoutBidiControls(own || (valuesOf(organizations)[0]?.name ?? valuesOf(nicknames)[0]?.name ?? ''));
}

/** The name, or else what stands for it. */
export function titleOf(card: Card): string {
  return nameOf(card) || (byPreference(card.emails)[0]?.address ?? byPreference(card.phones)[0]?.number ?? '');
}

/** An import turns a mailing list of an old address book into one card with all its addresses. */
export function isDistributionList(card: Card): boolean {
  return card.keywords?.['distribution list'] ?? false;
}

/** The preferred one first. */
export function addressesOf(card: Card): Address[] {
  const name = isDistributionList(card) ? '' : nameOf(card);
  return byPreference(card.emails).map(({ address }) => ({
    name: name === '' || name === address ? null : name,
    email: address.trim(),
  }));
}

export function kindOf({ contexts, features }: Labelled): Kind {
  return features?.mobile ? 'mobile' : contexts?.work ? 'work' : contexts?.private ? 'private' : '';
}

export function postalText(address: Composed): string {
  if (address.full) return address.full;
  return ADDRESS_LINES.map((kinds) => componentText(address, kinds))
    .filter(Boolean)
    .join('\n');
}

export function partsOf(date: CardDate): CardDate {
  if (!date.utc) return date;
  const time = new Date(date.utc);
  return { year: time.getUTCFullYear(), month: time.getUTCMonth() + 1, day: time.getUTCDate() };
}

/** With as many parts as the date has. */
export function dateText(date: CardDate, locale = pageLocale): string {
  const { year, month, day } = partsOf(date);
  // Without a year, 29 February has to exist.
  const time = new Date(Date.UTC(year ?? 2000, (month ?? 1) - 1, day ?? 1));
  if (Number.isNaN(time.getTime())) return String(year);
  return time.toLocaleDateString(locale, {
    timeZone: 'UTC',
    year: year === undefined ? undefined : 'numeric',
    month: month === undefined ? undefined : 'long',
    day: day === undefined ? undefined : 'numeric',
  });
}
