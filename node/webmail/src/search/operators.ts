// What each operator of a search means, as a filter of `Email/query` (RFC 8621 4.4.1). No I/O.
import { utcDate } from '../date-values';
import type { Id, Role } from '../jmap/types';
import { text } from '../text';
import { UserError } from '../text/error';
import { parsePeriod, type Period } from './dates';

export type Filter = Record<string, unknown>;

/** What the values of operators refer to. */
export interface Context {
  now: Date;
  locale: string;
  findFolder: (name: string) => Id | undefined;
  folderWithRole: (role: Role) => Id | undefined;
  keywordOf: (label: string) => string;
  ownAddresses: () => string[];
}

/** The places in which a term is highlighted. */
export type Field = 'subject' | 'body' | 'fileName';

export interface Condition {
  filter: Filter;
  /** The folder that it names, or `ANYWHERE`. */
  place?: Id;
  /** Present if it picks single messages of a conversation, which are then opened. */
  looksFor?: { words: string[]; fields: Field[] };
}

type Operator = (value: string, context: Context, isPhrase: boolean) => Condition;

export const ANYWHERE = 'anywhere';
export const EVERYTHING: Filter = {};
/** A filter has at most 256 conditions, and each address takes three. */
const OWN_ADDRESSES_MAX = 35;

const messages = text.search.problems;

export const combined = (operator: 'AND' | 'OR', conditions: Filter[]): Filter =>
  conditions.length > 1 ? { operator, conditions } : (conditions[0] ?? EVERYTHING);
export const negated = (filter: Filter): Filter => ({ operator: 'NOT', conditions: [filter] });

function refuse(message: string): never {
  throw new UserError(message);
}

function quoted(value: string): string {
  return `"${value.replace(/["\\]/g, '\\$&')}"`;
}

/** The server finds a text also within words, so `*` only separates parts that all have to occur. */
function inText(property: string, fields: Field[], toValue = (words: string): unknown => words): Operator {
  return (value, _, isPhrase) => {
    const parts = isPhrase ? [] : value.split(/[*＊]/).filter(Boolean);
    const words = parts.length > 0 ? parts : [value];
    return { filter: { [property]: toValue(words.map(quoted).join(' ')) }, looksFor: { words, fields } };
  };
}

function inAddresses(property: string): Operator {
  return (value, context, isPhrase) => {
    if (isPhrase || value.toLowerCase() !== 'me') return inText(property, [])(value, context, isPhrase);
    const addresses = context.ownAddresses().slice(0, OWN_ADDRESSES_MAX);
    const filters = addresses.flatMap((address) => {
      const [local, domain] = [address.slice(0, address.lastIndexOf('@')), address.slice(address.lastIndexOf('@'))];
      // The server compares with `Name <address>`, so this keeps ann@ from finding joann@.
      return [quoted(` <${address}`), `${quoted(` <${local}+`)} ${quoted(domain)}`];
    });
    const conditions = filters.map((words) => ({ [property]: words }));
    return { filter: combined('OR', conditions), looksFor: { words: [], fields: [] } };
  };
}

function inRole(role: Role): (context: Context) => Condition {
  return ({ folderWithRole }) => {
    const place = folderWithRole(role);
    return place ? { filter: { inMailbox: place }, place } : { filter: negated(EVERYTHING) };
  };
}

const having = (keyword: string) => () => ({ filter: { hasKeyword: keyword } });
const lacking = (keyword: string) => () => ({ filter: { notKeyword: keyword } });
const flagged = () => ({ filter: { hasKeyword: '$flagged' }, looksFor: { words: [], fields: [] } });

/** What `is:` takes. */
export const STATES = {
  unread: lacking('$seen'),
  read: having('$seen'),
  flagged,
  unflagged: lacking('$flagged'),
  answered: having('$answered'),
  unanswered: lacking('$answered'),
  forwarded: having('$forwarded'),
  draft: having('$draft'),
  sent: inRole('sent'),
  snoozed: inRole('snoozed'),
  muted: () => ({ filter: { someInThreadHaveKeyword: '$muted' } }),
} satisfies Record<string, (context: Context) => Condition>;

/** The words of other mail services. */
const STATE_SYNONYMS = new Map<string, keyof typeof STATES>([
  ['unseen', 'unread'],
  ['seen', 'read'],
  ['starred', 'flagged'],
  ['pinned', 'flagged'],
  ['unstarred', 'unflagged'],
  ['replied', 'answered'],
  ['unreplied', 'unanswered'],
]);

const lowerCase = (value: string) => value.normalize('NFKC').toLowerCase();

const is: Operator = (value, context) => {
  const names = Object.keys(STATES) as (keyof typeof STATES)[];
  const name = names.find((known) => known === lowerCase(value)) ?? STATE_SYNONYMS.get(lowerCase(value));
  return name ? STATES[name](context) : refuse(messages.unknownValue('is:', names));
};

const has: Operator = (value) =>
  /^attachments?$/.test(lowerCase(value))
    ? { filter: { hasAttachment: true }, looksFor: { words: [], fields: [] } }
    : refuse(messages.unknownValue('has:', ['attachment']));

const inFolder: Operator = (value, { findFolder }) => {
  const place = lowerCase(value) === ANYWHERE ? undefined : findFolder(value);
  if (place) return { filter: { inMailbox: place }, place };
  const isAnywhere = [ANYWHERE, 'all'].includes(lowerCase(value));
  return isAnywhere ? { filter: EVERYTHING, place: ANYWHERE } : refuse(messages.unknownFolder(value));
};

function inTime(filterOf: (period: Period) => Filter): Operator {
  return (value, { now, locale }) => ({
    filter: filterOf(parsePeriod(value, now, locale) ?? refuse(messages.badDate(value))),
  });
}

const after = inTime(({ start }) => ({ after: utcDate(start) }));
const before = inTime(({ start }) => ({ before: utcDate(start) }));
const during = inTime(({ start, end }) => ({ after: utcDate(start), before: utcDate(end) }));

function bySize(property: string): Operator {
  return (value) => {
    const [, amount, unit = ''] = /^(\d{1,6}(?:[.,]\d+)?|\d{1,12}(?=b?$)) ?([kmg]?)b?$/.exec(lowerCase(value)) ?? [];
    if (amount === undefined) refuse(messages.badSize(value));
    const bytes = Number(amount.replace(',', '.')) * 1000 ** ['', 'k', 'm', 'g'].indexOf(unit);
    return { filter: { [property]: Math.round(bytes) } };
  };
}

export const anyText = inText('text', ['subject', 'body', 'fileName']);

/** Their values may have several words without quotes. */
export const TIME_OPERATORS: ReadonlyMap<string, Operator> = new Map(
  Object.entries({
    after,
    since: after,
    newer: after,
    newer_than: after,
    before,
    older: before,
    older_than: before,
    on: during,
    date: during,
  }),
);

export const OPERATORS: ReadonlyMap<string, Operator> = new Map([
  ...TIME_OPERATORS,
  ...Object.entries<Operator>({
    from: inAddresses('from'),
    to: inAddresses('to'),
    cc: inAddresses('cc'),
    bcc: inAddresses('bcc'),
    subject: inText('subject', ['subject']),
    body: inText('body', ['body', 'fileName']),
    filename: inText('holdfast.invalid:attachmentName', ['fileName']),
    list: inText('header', [], (words) => ['List-Id', words]),
    label: (value, { keywordOf }) => ({ filter: { hasKeyword: keywordOf(value) } }),
    is,
    has,
    in: inFolder,
    folder: inFolder,
    larger: bySize('minSize'),
    smaller: bySize('maxSize'),
  }),
]);
