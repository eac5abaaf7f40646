// Turns what the user types into the search box into a filter. No I/O.
//
// Terms side by side all have to match. `OR` joins its two neighbours, so `a b OR c` is `a (b OR c)`.
import type { Id } from '../jmap/types';
import { text } from '../text';
import { UserError } from '../text/error';
import { parsePeriod } from './dates';
import {
  anyText,
  combined,
  EVERYTHING,
  negated,
  OPERATORS,
  TIME_OPERATORS,
  type Context,
  type Field,
  type Filter,
} from './operators';
import { asPhrase, tokensOf, type Token } from './tokens';

/** What a search looks for in each part of a message. */
export type Terms = Record<Field, string[]>;

export interface Search {
  filter: Filter;
  /** The folder that all results are in. */
  mailboxId?: Id;
  /** The folders that it asks for, or `ANYWHERE`. Junk and Trash are searched only if they are among them. */
  places: Id[];
  /** Absent if it selects whole conversations, as by label or date. */
  terms?: Terms;
}

/** A part of the search cannot be understood. `asText` is the search with that part in quotes. */
export class SearchError extends UserError {
  constructor(
    message: string,
    readonly asText?: string,
  ) {
    super(message);
  }
}

type OperatorToken = Extract<Token, { kind: 'operator' }>;

/** Where a term stands. `operator` is the one before the parentheses around it. */
interface Position {
  depth: number;
  isNegated: boolean;
  operator?: OperatorToken;
}

/** Of parentheses and negations. */
const DEPTH_MAX = 16;
/** As in `31 de marzo de 2026`. */
const DATE_WORDS_MAX = 5;

const messages = text.search.problems;

/** Throws a `SearchError` rather than search for something else than the user means. */
export function parseSearch(query: string, context: Context): Search {
  const parser = new Parser(query, context);
  const conditions = parser.sequence({ depth: 0, isNegated: false });
  const mailboxId = conditions.map(({ inMailbox }) => inMailbox).find((id) => typeof id === 'string');
  return { filter: combined('AND', conditions), mailboxId, places: parser.places, terms: parser.terms };
}

class Parser {
  readonly places: Id[] = [];
  terms?: Terms;
  private readonly tokens: Token[];
  private index = 0;

  constructor(
    private readonly query: string,
    private readonly context: Context,
  ) {
    this.tokens = tokensOf(query, (name) => OPERATORS.has(name));
  }

  /** The conditions until the end of the group. A parenthesis that is not closed ends with the query. */
  sequence(position: Position): Filter[] {
    const conditions: Filter[] = [];
    while (this.isTermAt(0)) {
      if (this.peek(0)?.kind === 'and' && conditions.length > 0 && this.isTermAt(1)) this.index++;
      const alternatives = [this.term(position)];
      while (this.isOr()) {
        this.index++;
        alternatives.push(this.term(position));
      }
      conditions.push(combined('OR', alternatives));
    }
    return conditions.filter((condition) => condition !== EVERYTHING);
  }

  private peek(offset: number): Token | undefined {
    return this.tokens[this.index + offset];
  }

  private isTermAt(offset: number): boolean {
    return (this.peek(offset)?.kind ?? 'close') !== 'close';
  }

  /** In lower case it is a word, except between two operators. */
  private isOr(): boolean {
    const token = this.peek(0);
    if (token?.kind !== 'word') return token?.kind === 'or' && this.isTermAt(1);
    return /^or$/i.test(token.value) && this.peek(-2)?.kind === 'operator' && this.peek(1)?.kind === 'operator';
  }

  private term(position: Position): Filter {
    const token = this.tokens[this.index++];
    const depth = position.depth + 1;
    if (!token) return EVERYTHING;
    if (depth > DEPTH_MAX) throw new SearchError(messages.tooDeep);
    if (token.kind === 'not' && this.isTermAt(0))
      return negated(this.term({ ...position, depth, isNegated: !position.isNegated }));
    if (token.kind === 'open') {
      const conditions = this.sequence({ ...position, depth });
      this.index++;
      return combined('AND', conditions);
    }
    if (token.kind !== 'operator') return this.condition(token, position);

    const [value, name] = [this.peek(0), this.query.slice(token.start, token.end)];
    if (!OPERATORS.has(token.name))
      throw this.error(messages.unknownOperator(name), token, value?.kind === 'word' ? value : token);
    if (!this.isTermAt(0) || (value?.kind === 'phrase' && value.value === ''))
      throw this.error(messages.noValue(name), token, token);
    return this.term({ ...position, operator: token });
  }

  /** `OR` and the like are words where they join nothing. */
  private condition(first: Token, { operator, isNegated }: Position): Filter {
    const name = operator?.name ?? '';
    const token = TIME_OPERATORS.has(name) ? this.wholeDate(first) : first;
    const value = 'value' in token ? token.value : this.query.slice(token.start, token.end);
    if (value === '') return EVERYTHING;
    let condition;
    try {
      condition = (OPERATORS.get(name) ?? anyText)(value, this.context, token.kind === 'phrase');
    } catch (error) {
      if (!(error instanceof UserError) || !operator) throw error;
      const isAdjacent = this.query.slice(operator.end, token.start).trim() === '';
      throw this.error(error.message, operator, isAdjacent && token.kind === 'word' ? token : operator);
    }
    const { filter, place, looksFor } = condition;
    if (place && !isNegated) this.places.push(place);
    if (looksFor && !isNegated) {
      this.terms ??= { subject: [], body: [], fileName: [] };
      for (const field of looksFor.fields) this.terms[field].push(...looksFor.words);
    }
    return filter;
  }

  /** Takes as many of the next words as belong to the date. */
  private wholeDate(first: Token): Token {
    for (let count = DATE_WORDS_MAX; first.kind === 'word' && count > 1; count--) {
      const words = this.tokens.slice(this.index - 1, this.index - 1 + count);
      const end = words.at(-1)?.end ?? first.end;
      const value = this.query.slice(first.start, end);
      if (words.every(({ kind }) => kind === 'word') && parsePeriod(value, this.context.now, this.context.locale)) {
        this.index += words.length - 1;
        return { ...first, value, end };
      }
    }
    return first;
  }

  private error(message: string, { start }: Token, { end }: Token): SearchError {
    const { query } = this;
    const rest = query.slice(end).replace(/^(?=[^\s)）])/, ' ');
    return new SearchError(message, query.slice(0, start) + asPhrase(query.slice(start, end)) + rest);
  }
}
