// Splits a search into words, phrases, operators and parentheses, as any keyboard types them. No I/O.

/** A part of the query. `start` and `end` are its place there. */
export type Token = { start: number; end: number } & (
  | { kind: 'open' | 'close' | 'not' | 'or' | 'and' }
  | { kind: 'operator'; name: string }
  | { kind: 'word' | 'phrase'; value: string }
);

/** The marks that start a phrase, and those that end it. Phones and input methods choose them by the language. */
const QUOTES = [
  ['"“”„‟＂', '"“”＂'],
  ['«', '»'],
  ['»', '«»'],
  ['「｢', '」｣'],
  ['『', '』'],
  ['〝', '〞〟'],
] as const;
/** These are also apostrophes, so they count only in pairs around whole words. */
const SINGLE_QUOTED = /['‘‚‹]([^]{1,200}?)['‘’›](?![^\s)）])/uy;
const SPACE = /[\s\p{Cf}]*/uy;
const NEGATION = /[-−－](?![-−－\s)）]|$)/uy;
const OPERATOR = /(\p{L}[\p{L}\p{M}_＿-]{1,30})[:：]/uy;
/** Chinese and Japanese have no space before a quotation. */
const WORD = /[^\s「『〝｢]+/uy;
/** Addresses, paths and the prefixes of subjects only look like operators. */
const TEXT_WITH_COLON = /^(?:.*[:：](?:$|[\s:/\\])|(?:mailto|tel|sips?|urn|xmpp|doi|arxiv|re|fwd?|aw)[:：])/i;
const KEYWORDS = new Map<string, 'or' | 'and' | 'not'>([
  ['OR', 'or'],
  ['|', 'or'],
  ['AND', 'and'],
  ['NOT', 'not'],
]);

/** The names of operators are in lower case. One for which `isOperator` fails is a token too, unless it is clearly text. */
export function tokensOf(query: string, isOperator: (name: string) => boolean): Token[] {
  const tokens: Token[] = [];
  let [start, depth] = [0, 0];
  const match = (pattern: RegExp) => {
    pattern.lastIndex = start;
    return pattern.exec(query) ?? undefined;
  };

  const next = (isValue: boolean): Token => {
    const [first, place] = [query.charAt(start), (length: number) => ({ start, end: start + length })];
    if ('(（'.includes(first)) return { kind: 'open', ...place(1) };
    if (')）'.includes(first) && depth > 0) return { kind: 'close', ...place(1) };
    const closers = QUOTES.find(([openers]) => openers.includes(first))?.[1];
    if (closers) {
      let end = start + 1;
      while (end < query.length && !closers.includes(query.charAt(end))) end++;
      return { kind: 'phrase', value: query.slice(start + 1, end).trim(), start, end: Math.min(end + 1, query.length) };
    }
    const quoted = match(SINGLE_QUOTED);
    if (quoted) return { kind: 'phrase', value: quoted[1]?.trim() ?? '', ...place(quoted[0].length) };
    const word = untilGroupEnds(match(WORD)?.[0] ?? first, depth);
    if (isValue) return { kind: 'word', value: word, ...place(word.length) };
    if (match(NEGATION)) return { kind: 'not', ...place(1) };
    const [prefix = '', typedName = ''] = match(OPERATOR) ?? [];
    const name = typedName.normalize('NFKC').toLowerCase();
    if (prefix && (isOperator(name) || !TEXT_WITH_COLON.test(query.slice(start, start + prefix.length + 1))))
      return { kind: 'operator', name, ...place(prefix.length) };
    const kind = KEYWORDS.get(word.normalize('NFKC'));
    return kind ? { kind, ...place(word.length) } : { kind: 'word', value: word, ...place(word.length) };
  };

  while ((start += match(SPACE)?.[0].length ?? 0) < query.length) {
    const token = next(tokens.at(-1)?.kind === 'operator');
    depth += token.kind === 'open' ? 1 : token.kind === 'close' ? -1 : 0;
    tokens.push(token);
    start = token.end;
  }
  return tokens;
}

/** A word keeps the parentheses that it opens itself, as a URL may. */
function untilGroupEnds(word: string, depth: number): string {
  for (let [index, open] = [0, 0]; depth > 0 && index < word.length; index++) {
    if ('(（'.includes(word.charAt(index))) open++;
    else if (')）'.includes(word.charAt(index)) && --open < 0) return word.slice(0, index);
  }
  return word;
}

/** A value as it has to be typed after an operator, or alone as a phrase. */
export function asPhrase(value: string): string {
  const [open, close] = /["“”＂]/.test(value) ? '«»' : '""';
  return `${open ?? ''}${value}${close ?? ''}`;
}
