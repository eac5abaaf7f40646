// Turns what the user types into the search box into a filter of `Email/query` (RFC 8621 4.4.1). No I/O.
import type { Id } from '../jmap/types';
import { keywordOf } from '../store/labels';
import { text } from '../text';
import { UserError } from '../text/error';

export type Filter = Record<string, unknown>;

export const ANYWHERE = 'anywhere';

export interface Search {
  conditions: Filter[];
  /** Where it says to look: a folder, or `anywhere`. Otherwise Junk and Trash are left out. */
  place?: Id;
}

/** A word or a quoted phrase, perhaps after `-` and an operator. Phones type curly quotes. */
const TERM = /(-?)(?:([a-z]+):\s*(?=\S))?(?:["“„]([^"“”]*)["”“]?|(\S+))/giu;
const TEXT_FIELDS = ['from', 'to', 'cc', 'bcc', 'subject', 'body'];
const STATES: Record<string, Filter> = {
  unread: { notKeyword: '$seen' },
  read: { hasKeyword: '$seen' },
  flagged: { hasKeyword: '$flagged' },
  answered: { hasKeyword: '$answered' },
};

/** `findFolder` takes a name in lower case. Throws a `UserError` for a value that an operator does not have. */
export function parseSearch(query: string, findFolder: (name: string) => Id | undefined): Search {
  const search: Search = { conditions: [] };
  for (const [term, minus = '', operator = '', phrase, word] of query.matchAll(TERM)) {
    const [name, value] = [operator.toLowerCase(), phrase ?? word ?? ''];
    if (value.trim() === '') continue;
    if (name === 'in' && value.toLowerCase() === ANYWHERE) {
      search.place ??= ANYWHERE;
      continue;
    }
    if (name === 'in' && !minus) search.place = findFolder(value.toLowerCase());
    // What only looks like an operator, such as `https:`, is text.
    const condition = operatorFilter(name, value, findFolder) ?? {
      text: quoted(name ? term.slice(minus.length) : value),
    };
    search.conditions.push(minus ? { operator: 'NOT', conditions: [condition] } : condition);
  }
  return search;
}

function quoted(value: string): string {
  return `"${value.replace(/["\\]/g, '\\$&')}"`;
}

function operatorFilter(name: string, value: string, findFolder: (name: string) => Id | undefined): Filter | undefined {
  const [lower, messages] = [value.toLowerCase(), text.mail.search];
  const refuse = (message: string): never => {
    throw new UserError(message);
  };
  if (TEXT_FIELDS.includes(name)) return { [name]: quoted(value) };
  switch (name) {
    case 'has':
      return /^attachments?$/.test(lower)
        ? { hasAttachment: true }
        : refuse(messages.unknownValue(name, ['attachment']));
    case 'is':
      return Object.hasOwn(STATES, lower) ? STATES[lower] : refuse(messages.unknownValue(name, Object.keys(STATES)));
    case 'in':
      return { inMailbox: findFolder(lower) ?? refuse(messages.unknownFolder(value)) };
    case 'label':
      return { hasKeyword: keywordOf(value) };
    case 'before':
    case 'after':
      return { [name]: parseDay(value) ?? refuse(messages.badDate(value)) };
    case 'larger':
    case 'smaller':
      return { [name === 'larger' ? 'minSize' : 'maxSize']: parseSize(lower) ?? refuse(messages.badSize(value)) };
    default:
      return undefined;
  }
}

/** The start of a year, a month or a day in the user's time zone, as a UTCDate. */
function parseDay(value: string): string | undefined {
  const [, year, month = '1', day = '1'] = /^([12]\d{3})(?:[-/.](\d\d?)(?:[-/.](\d\d?))?)?$/.exec(value) ?? [];
  const date = new Date(Number(year), Number(month) - 1, Number(day));
  return date.getMonth() === Number(month) - 1 ? date.toISOString().replace('.000', '') : undefined;
}

function parseSize(value: string): number | undefined {
  const [, amount, unit = ''] = /^(\d{1,6}(?:\.\d+)?|\d{1,12}(?=b?$))([kmg]?)b?$/.exec(value) ?? [];
  return amount === undefined ? undefined : Math.round(Number(amount) * 1000 ** ['', 'k', 'm', 'g'].indexOf(unit));
}
