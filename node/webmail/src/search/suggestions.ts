// Completes the last term in the search box: an operator, or its value. No I/O.
import { text } from '../text';
import { fold } from '../text/fold';
import { ANYWHERE, OPERATORS, STATES } from './operators';
import { asPhrase, tokensOf } from './tokens';

export interface Suggestion {
  /** What is shown. */
  term: string;
  meaning?: string;
  /** The whole search with it. */
  query: string;
}

export interface Value {
  value: string;
  meaning?: string;
}

const SUGGESTIONS_MAX = 8;
const { operators, states, values } = text.search;

/** The first ones are offered in the empty box. */
const OFFERED: [term: string, meaning: string][] = [
  ['from:', operators.from],
  ['to:', operators.to],
  ['subject:', operators.subject],
  ['has:attachment', operators.has],
  ['is:', operators.is],
  ['in:', operators.in],
  ['after:', operators.after],
  ['before:', operators.before],
  ['label:', operators.label],
  ['filename:', operators.filename],
  ['newer_than:', operators.newerThan],
  ['older_than:', operators.olderThan],
  ['on:', operators.on],
  ['body:', operators.body],
  ['cc:', operators.cc],
  ['bcc:', operators.bcc],
  ['list:', operators.list],
  ['larger:', operators.larger],
  ['smaller:', operators.smaller],
];

export const ADDRESS_OPERATORS = ['from', 'to', 'cc', 'bcc'];

/** The term that the user is typing. `before` is the search up to it. `undefined` if it is complete. */
export function lastTerm(typed: string): { before: string; operator?: string; value: string } | undefined {
  const tokens = tokensOf(typed, (name) => OPERATORS.has(name));
  const [last, previous] = [tokens.at(-1), tokens.at(-2)];
  if (!last) return { before: '', value: '' };
  if (last.kind === 'operator') return { before: typed.slice(0, last.start), operator: last.name, value: '' };
  if (last.end < typed.length || !('value' in last)) return undefined;
  if (previous?.kind === 'operator')
    return { before: typed.slice(0, previous.start), operator: previous.name, value: last.value };
  return last.kind === 'word' ? { before: typed.slice(0, last.start), value: last.value } : undefined;
}

function fixedValues(operator: string): Value[] {
  const plain = (...all: string[]) => all.map((value) => ({ value }));
  if (ADDRESS_OPERATORS.includes(operator)) return [{ value: 'me', meaning: values.me }];
  switch (operator) {
    case 'is':
      return (Object.keys(STATES) as (keyof typeof STATES)[]).map((value) => ({ value, meaning: states[value] }));
    case 'has':
      return [{ value: 'attachment', meaning: operators.has }];
    case 'in':
      return [{ value: ANYWHERE, meaning: values.anywhere }];
    case 'after':
    case 'before':
    case 'on':
      return plain('today', 'yesterday', 'last week', 'last month', 'last year');
    case 'newer_than':
    case 'older_than':
      return plain('2d', '1w', '1m', '1y');
    case 'larger':
    case 'smaller':
      return plain('100k', '1M', '10M');
    default:
      return [];
  }
}

/** `valuesOf` gives those that depend on the account. `found` are known to match. */
export function suggestionsFor(
  typed: string,
  valuesOf: (operator: string) => Value[],
  found: Value[] = [],
): Suggestion[] {
  const last = lastTerm(typed);
  if (!last) return [];
  const { before, operator } = last;
  const start = fold(last.value.normalize('NFKC'));
  if (operator === undefined) {
    return OFFERED.filter(([term]) => term.startsWith(start))
      .slice(0, SUGGESTIONS_MAX)
      .map(([term, meaning]) => ({ term, meaning, query: before + term + (term.endsWith(':') ? '' : ' ') }));
  }
  const matches = [...fixedValues(operator), ...valuesOf(operator)].filter(({ value }) =>
    `/${fold(value)}`.replaceAll(' ', '/').includes(`/${start.replaceAll(' ', '/')}`),
  );
  const all = [...matches, ...found].map(({ value, meaning }) => {
    const term = `${operator}:${/^[\p{L}\p{M}\p{N}@+./_-]+$/u.test(value) ? value : asPhrase(value)}`;
    return { term, meaning, query: `${before}${term} ` };
  });
  return operator === 'is' ? all : all.slice(0, SUGGESTIONS_MAX);
}
